// SPDX-License-Identifier: MIT
/* Regions, and the rules for names and tokens that several kinds of objects share. */
#include "coordinator/registry/enrolment.h"
#include "coordinator/registry/internal.h"
#include "coordinator/registry/references.h"

#include "proto/base/encoding.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"

#include <ctype.h>
#include <openssl/sha.h>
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
	SOURCE_FIELD(offsetof(struct region, source)),
};
const struct schema region_schema = {.name = "region",
	.fields = region_fields,
	.n_fields = ARRAY_LEN(region_fields),
	.size_bytes = sizeof(struct region)};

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

struct region *registry_region(struct registry *r, const char *name)
{
	return objects_named(r, &region_type, name);
}

struct region *registry_next_region(struct registry *r, const struct region *after)
{
	return objects_next(r, &region_type, after);
}

int registry_add_region(
	struct registry *r, const json_t *in, struct problems *p, registry_done_fn done, void *arg)
{
	return registry_put(r, NULL, &(struct put){.type = &region_type, .in = in, .fresh = true},
		p, done, arg);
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
			registry_next_region(r, NULL)
				? "'quorate region list' shows them"
				: "none is registered yet: 'quorate region add NAME'");
}

static void check(const struct draft *d, struct problems *p)
{
	registry_check_organization(
		d->registry, "organization", object_owner(&region_type, d->object), p);
}

static void refuse_monitor(
	const struct monitor *m, bool in_flight, const char *region, struct problems *p)
{
	if (!strings_have(&m->regions, region))
		return;
	if (in_flight)
		problems_add(p, "name",
			"monitor '%s', which is being registered just now, names region '%s'",
			m->name, region);
	else
		problems_add(p, "name", "monitor '%s' names region '%s'; change it first", m->name,
			region);
}

static void refuse_removal(struct registry *r, const void *object, struct problems *p)
{
	const char *name = object_name(&region_type, object);
	const struct change *change;

	OBJECTS_FOREACH (r, &enrolment_key_type, const struct enrolment_key, key)
		if (strcmp(key->region, name) == 0)
			problems_add(p, "name",
				"enrolment key '%s' is for region '%s'; revoke it first", key->name,
				name);
	OBJECTS_FOREACH (r, &probe_type, const struct probe, probe)
		if (strcmp(probe->region, name) == 0)
			problems_add(p, "name", "probe '%s' is in region '%s'; remove it first",
				probe->name, name);
	for (const struct reference *at = references_first(r, REFERENT_REGION, name); at;
		at = at->next)
		if (!staged_supersedes(r, &at->entry->m))
			refuse_monitor(&at->entry->m, false, name, p);
	staged_each_monitor(r, refuse_monitor, name, p);
	DL_FOREACH (r->changes, change) {
		const struct probe *probe = change->kind == STORE_PROBE ? change->object : NULL;

		if (probe && probe->region && strcmp(probe->region, name) == 0)
			problems_add(p, "name",
				"probe '%s', which is being registered just now, is in region '%s'",
				probe->name, name);
	}
}

static void applied(struct registry *r, void *region, bool removed)
{
	registry_tell(r, removed ? REMOVED_REGION : CHANGED_REGION, region);
}

const struct object_type region_type = {
	.kind = STORE_REGION,
	.noun = "region",
	.plural = "regions",
	.schema = &region_schema,
	.size_bytes = sizeof(struct region),
	.owner = offsetof(struct region, organization),
	.name = offsetof(struct region, name),
	.sorted = true,
	.shared = true,
	.check = check,
	.refuse_removal = refuse_removal,
	.applied = applied,
	.list = "regions",
	.source = offsetof(struct region, source),
	.unscoped = true,
};
