// SPDX-License-Identifier: MIT
/* Regions: their fields, their rules, their coming and going. Secrets for probes and API keys. The removal of every object. */
#include "coordinator/registry/exclusions.h"
#include "coordinator/registry/former.h"
#include "coordinator/registry/internal.h"
#include "coordinator/registry/references.h"
#include "coordinator/registry/names.h"
#include "coordinator/registry/objectives.h"

#include "proto/base/clock.h"
#include "proto/base/encoding.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"

#include <ctype.h>
#include <openssl/sha.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <utlist.h>

/* Names that stand in URLs, labels and host names. */
int registry_check_name(const void *value, const char **why)
{
	const char *name = *(char *const *)value;

	*why = "lower-case letters, digits, '.', '_' and '-', beginning with a letter or digit";
	if (!name || !(islower((unsigned char)name[0]) || isdigit((unsigned char)name[0])))
		return -1;
	for (const char *c = name; *c; c++) {
		if (!islower((unsigned char)*c) && !isdigit((unsigned char)*c) &&
			!strchr("._-", *c))
			return -1;
	}
	return 0;
}

static const struct field region_fields[] = {
	{.name = "id",
		.type = FIELD_ID,
		.offset = offsetof(struct region, id),
		.flags = FIELD_READONLY,
		.doc = "Made by the coordinator."},
	{.name = "name",
		.type = FIELD_STRING,
		.offset = offsetof(struct region, name),
		.flags = FIELD_REQUIRED,
		.min = 1,
		.max = 64,
		.check = registry_check_name,
		.doc = "Unique name, for example ap-northeast-1."},
	{.name = "title",
		.type = FIELD_STRING,
		.offset = offsetof(struct region, title),
		.max = 128,
		.doc = "Name for people, for example Tokyo."},
	{.name = "provider",
		.type = FIELD_STRING,
		.offset = offsetof(struct region, provider),
		.max = 64,
		.check = NULL,
		.doc = "Whose network it is in; the default for its probes."},
	{.name = "organization",
		.type = FIELD_STRING,
		.offset = offsetof(struct region, organization),
		.min = 1,
		.max = ORGANIZATION_MAX_BYTES,
		.check = organization_check,
		.doc = "The only organization that may use it; shared if left out."},
	{.name = "sets",
		.type = FIELD_STRINGS,
		.offset = offsetof(struct region, sets),
		.max = 16,
		.doc = "Names of sets: monitors say @NAME for all regions of a set."},
};
const struct schema region_schema = {.name = "region",
	.fields = region_fields,
	.n_fields = ARRAY_LEN(region_fields),
	.size_bytes = offsetof(struct region, hh)};

/* ---- secrets: 176 random bits, kept as their SHA-256. Being random, they need no slow hash. */

#define SECRET_BYTES 22 /* 44 hex digits */

void registry_secret_make(const char *prefix, char *out, size_t room)
{
	char hex[2 * SECRET_BYTES + 1];

	rand_hex(hex, SECRET_BYTES);
	ensure(strlen(prefix) + strlen(hex) < room);
	stpcpy(stpcpy(out, prefix), hex);
}

char *registry_secret_hash(const char *secret)
{
	unsigned char digest[SHA256_DIGEST_LENGTH];
	char *hex = mem_alloc(2 * sizeof(digest) + 1);

	SHA256((const unsigned char *)secret, strlen(secret), digest);
	hex_encode(hex, digest, sizeof(digest));
	return hex;
}

/* ---- regions */

static void apply_region(struct change *change)
{
	struct region *region = registry_insert_region(change->registry, change->object);

	free(change->object);
	registry_tell(change->registry, CHANGED_REGION, region);
}

static void drop_region(struct change *change)
{
	schema_clear(&region_schema, change->object);
	free(change->object);
}

int registry_add_region(
	struct registry *r, const json_t *in, struct problems *p, registry_done_fn done, void *arg)
{
	struct region *region = mem_alloc(sizeof(*region));
	struct store_batch *b;
	struct change *change;
	json_t *doc;

	if (schema_decode(&region_schema, SCHEMA_STRICT, in, region, p) == -1)
		goto refuse;
	registry_check_organization(r, "organization", region->organization, p);
	if (p->total)
		goto refuse;
	if (registry_region(r, region->name) || change_reserves(r, STORE_REGION, region->name)) {
		problems_add(p, "name", "'%s' is a registered region already", region->name);
		goto refuse;
	}
	region->id = id_new();
	change = change_new(r, STORE_REGION, &region->id, done, arg);
	change->object = region;
	change->name = mem_strdup(region->name);
	change->apply = apply_region;
	change->drop = drop_region;
	b = store_batch_new(r->store);
	doc = schema_encode(&region_schema, SCHEMA_WIRE, region);
	store_put(b, STORE_REGION, &region->id, region->name, doc);
	json_decref(doc);
	change_submit(change, b);
	return 0;
refuse:
	schema_clear(&region_schema, region);
	free(region);
	return -1;
}

void registry_region_problem(struct registry *r, const char *path, const char *name,
	const char *organization, struct problems *p)
{
	const char *near = registry_nearest(r, STORE_REGION, name, organization);

	if (near)
		problems_add(
			p, path, "'%s' is not a registered region; did you mean '%s'?", name, near);
	else
		problems_add(p, path, "'%s' is not a registered region; %s", name,
			r->regions ? "'quorate region list' shows them"
				   : "none is registered yet: 'quorate region add NAME'");
}

/* ---- removal: by identity again when it is committed, for the object may have been replaced
 * meanwhile */

static void drop_nothing(struct change *change)
{
	(void)change;
}

void registry_drop_monitor(struct registry *r, const struct id *id)
{
	struct registered *entry = registry_monitor(r, id);

	if (!entry)
		return;
	registry_tell(r, REMOVED_MONITOR, entry);
	registry_forget_monitor(r, entry);
}

static void apply_removal(struct change *change)
{
	struct registry *r = change->registry;
	struct api_key *key, *next;
	struct organization *organization;
	struct excluded_period *exclusion;
	struct objective *objective;
	struct region *region;
	struct secret *secret;
	struct probe *probe;

	switch (change->kind) {
	case STORE_REGION:
		if ((region = registry_region(r, change->name))) {
			registry_tell(r, REMOVED_REGION, region);
			registry_forget_region(r, region);
		}
		break;
	case STORE_PROBE:
		if ((probe = registry_probe(r, change->name))) {
			registry_tell(r, REMOVED_PROBE, probe);
			registry_forget_probe(r, probe);
		}
		break;
	case STORE_MONITOR:
		registry_drop_monitor(r, &change->id);
		break;
	case STORE_SECRET:
		HASH_FIND(hh, r->secrets, change->name, strlen(change->name), secret);
		if (secret) {
			log_info("secret.removed name=%s", log_quote(secret->name));
			registry_forget_secret(r, secret);
		}
		break;
	case STORE_ORGANIZATION:
		if ((organization = registry_organization(r, change->name)))
			registry_forget_organization(r, organization);
		break;
	case STORE_EXCLUSION:
		if ((exclusion = registry_exclusion(r, &change->id)))
			registry_forget_exclusion(r, exclusion);
		break;
	case STORE_OBJECTIVE:
		if ((objective = registry_objective(r, &change->id))) {
			registry_tell(r, REMOVED_OBJECTIVE, objective);
			registry_forget_objective(r, objective);
		}
		break;
	default:
		HASH_ITER (hh, r->keys, key, next) {
			if (id_equal(&key->id, &change->id))
				registry_forget_key(r, key);
		}
	}
}

bool registry_is_leaving(const struct registry *r, enum store_kind kind, const struct id *id)
{
	const struct change *change;

	DL_FOREACH (r->changes, change)
		if (change->kind == kind && change->apply == apply_removal &&
			id_equal(&change->id, id))
			return true;
	return false;
}

void registry_submit_removal(struct registry *r, enum store_kind kind, const struct id *id,
	const char *name, registry_done_fn done, void *arg)
{
	struct change *change = change_new(r, kind, id, done, arg);
	struct store_batch *b = store_batch_new(r->store);

	change->name = mem_strdup(name);
	change->apply = apply_removal;
	change->drop = drop_nothing;
	if (kind == STORE_MONITOR)
		former_store(b, &registry_monitor(r, id)->m);
	else
		store_remove(b, kind, id);
	change_submit(change, b);
}

static bool is_in_region(const struct monitor *m, const char *region)
{
	return strings_have(&m->regions, region);
}

/* What is on its way to the disk counts, too. */
static void refuse_awaited(struct registry *r, const char *region, struct problems *p)
{
	const struct change *change;

	DL_FOREACH (r->changes, change) {
		const struct plan *plan = change_plan(change);
		const struct probe *probe = change->kind == STORE_PROBE ? change->object : NULL;
		if (probe && probe->region && strcmp(probe->region, region) == 0)
			problems_add(p, "name",
				"probe '%s', which is being registered just now, is in region '%s'",
				probe->name, region);
		for (size_t i = 0; plan && i < plan->n; i++)
			if (is_in_region(&plan->item[i].m, region))
				problems_add(p, "name",
					"monitor '%s', which is being registered just now, names "
					"region '%s'",
					plan->item[i].m.name, region);
	}
}

int registry_remove_region(
	struct registry *r, const char *name, struct problems *p, registry_done_fn done, void *arg)
{
	const struct region *region = registry_region(r, name);
	const struct probe *probe = NULL;

	if (!region || registry_is_leaving(r, STORE_REGION, &region->id)) {
		registry_region_problem(r, "name", name, NULL, p);
		return -1;
	}
	while ((probe = registry_next_probe(r, probe))) {
		if (strcmp(probe->region, name) == 0)
			problems_add(p, "name", "probe '%s' is in region '%s'; remove it first",
				probe->name, name);
	}
	for (const struct reference *at = references_first(r, REFERENT_REGION, name); at;
		at = at->next)
		problems_add(p, "name", "monitor '%s' names region '%s'; change it first",
			at->entry->m.name, name);
	refuse_awaited(r, name, p);
	if (p->total)
		return -1;
	registry_submit_removal(r, STORE_REGION, &region->id, name, done, arg);
	return 0;
}

int registry_remove_monitor(
	struct registry *r, const struct id *id, registry_done_fn done, void *arg)
{
	if (!registry_monitor(r, id) || change_gathers(r, id))
		return -1;
	registry_submit_removal(r, STORE_MONITOR, id, NULL, done, arg);
	return 0;
}
