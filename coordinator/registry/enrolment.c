// SPDX-License-Identifier: MIT
/*
 * A key has max_probes numbered slots, and the id of an enrolled probe is made from its key and slot. The store keeps a row for each
 * id that ever had results, so new ids for short-lived probes would let it grow without a limit.
 */
#include "coordinator/registry/enrolment.h"

#include "coordinator/registry/internal.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"
#include "proto/base/text.h"
#include "proto/enrolment_string.h"

#include <stdlib.h>
#include <string.h>
#include <utlist.h>

#define SLOT_BYTE 15 /* of an id */
_Static_assert(ENROLLED_PROBES_MAX <= 256, "the number of a slot is one byte");

// clang-format off
#define OF(member) offsetof(struct enrolment_key, member)
static const struct field fields[] = {
	{.name = "id", .type = FIELD_ID, .offset = OF(id), .flags = FIELD_READONLY, .doc = "Made by the coordinator."},
	{.name = "name", .type = FIELD_STRING, .offset = OF(name), .flags = FIELD_REQUIRED, .min = 1, .max = ENROLMENT_NAME_MAX_BYTES,
	 .check = registry_check_name, .doc = "Unique name; the names of its probes begin with it."},
	{.name = "region", .type = FIELD_STRING, .offset = OF(region), .flags = FIELD_REQUIRED, .min = 1, .max = 64,
	 .doc = "The region of its probes."},
	{.name = "organization", .type = FIELD_STRING, .offset = OF(organization), .min = 1, .max = ORGANIZATION_MAX_BYTES,
	 .check = organization_check, .doc = "The only organization that its probes serve; default: that of the region."},
	{.name = "max_probes", .type = FIELD_INT, .offset = OF(max_probes), .min = 1, .max = ENROLLED_PROBES_MAX, .fallback = "20",
	 .doc = "How many probes can be enrolled at the same time."},
	{.name = "remove_after", .type = FIELD_DURATION, .offset = OF(remove_after_ms), .min = 30000, .max = 86400000, .fallback = "\"5m\"",
	 .doc = "A probe that is silent for this long is removed."},
	{.name = "expires_at", .type = FIELD_TIME, .offset = OF(expires_wall_ms), .doc = "No probe can enrol after this time; never if left out."},
	{.name = "hash", .type = FIELD_STRING, .offset = OF(hash), .flags = FIELD_WIRE | FIELD_SECRET, .max = 64},
	{.name = "by", .type = FIELD_STRING, .offset = OF(by), .flags = FIELD_READONLY, .doc = "The name of the API key that created it."},
	{.name = "created_at", .type = FIELD_TIME, .offset = OF(created_wall_ms), .flags = FIELD_READONLY, .doc = "When it was created."},
};
// clang-format on
const struct schema enrolment_key_schema = {.name = "enrolment key",
	.fields = fields,
	.n_fields = ARRAY_LEN(fields),
	.size_bytes = sizeof(struct enrolment_key)};

/* ---- slots */

/* The time and the version bits are those of the key's id. */
static struct id slot_id(const struct enrolment_key *key, int slot)
{
	uint64_t hash = id_hash(&key->id);
	struct id id = key->id;
	uint8_t *bytes = (uint8_t *)&id;

	for (int i = 9; i < SLOT_BYTE; i++, hash >>= 8)
		bytes[i] = (uint8_t)hash;
	bytes[SLOT_BYTE] = (uint8_t)slot;
	return id;
}

/* -1: PROBE does not belong to KEY. A later key with the same name does not inherit probes. */
static int slot_of(const struct enrolment_key *key, const struct probe *probe)
{
	int slot = ((const uint8_t *)&probe->id)[SLOT_BYTE];
	struct id id = slot_id(key, slot);

	return probe->enrolment_key && id_equal(&id, &probe->id) ? slot : -1;
}

static bool is_slot_taken(struct registry *r, const struct enrolment_key *key, int slot)
{
	const struct id id = slot_id(key, slot);
	const struct change *change;

	for (const struct probe *probe = r->probes; probe; probe = probe->hh.next)
		if (id_equal(&probe->id, &id))
			return true;
	DL_FOREACH (r->changes, change)
		if (id_equal(&change->id, &id))
			return true;
	return false;
}

const struct enrolment_key *enrolment_key_of(struct registry *r, const struct probe *probe)
{
	const struct enrolment_key *key =
		probe->enrolment_key ? objects_named(r, &enrolment_key_type, probe->enrolment_key)
				     : NULL;

	return key && slot_of(key, probe) >= 0 ? key : NULL;
}

int enrolment_count_probes(struct registry *r, const struct enrolment_key *key)
{
	int n = 0;

	for (const struct probe *probe = r->probes; probe; probe = probe->hh.next)
		n += slot_of(key, probe) >= 0;
	return n;
}

/* ---- the kind of object */

void enrolment_secret_make(char secret[JOIN_TEXT_SIZE])
{
	registry_secret_make(ENROLMENT_SECRET_PREFIX, secret, JOIN_TEXT_SIZE);
}

static void decode(const struct draft *d, struct problems *p)
{
	struct enrolment_key *key = d->object;
	const struct region *region;

	if (schema_decode(&enrolment_key_schema, SCHEMA_STRICT, d->in, key, p) == -1)
		return;
	key->hash = registry_secret_hash(d->name);
	region = registry_region(d->registry, key->region);
	if (!region || registry_is_leaving(d->registry, STORE_REGION, &region->id))
		registry_region_problem(d->registry, "region", key->region, NULL, p);
	else if (region->organization && !key->organization)
		key->organization = mem_strdup(region->organization);
	else if (region->organization && !text_same(region->organization, key->organization))
		problems_add(p, "organization", "region '%s' is private to '%s'", region->name,
			region->organization);
}

static void check(const struct draft *d, struct problems *p)
{
	const struct enrolment_key *key = d->object;

	registry_check_organization(d->registry, "organization", key->organization, p);
	if (key->expires_wall_ms != UNSET && key->expires_wall_ms <= key->created_wall_ms)
		problems_add(p, "expires_at", "this time is over");
}

static void cascade(struct registry *r, const void *old, const void *now, struct store_batch *b)
{
	for (const struct probe *probe = r->probes; probe && !now; probe = probe->hh.next)
		if (slot_of(old, probe) >= 0)
			store_remove(b, STORE_PROBE, &probe->id);
}

/* A probe may have been stored again while the revocation was committed, so the probes are removed from the store once more. */
static void applied(struct registry *r, void *key, bool removed)
{
	struct probe *probe, *next;
	struct store_batch *b;

	if (!removed || enrolment_count_probes(r, key) == 0)
		return;
	b = store_batch_new(r->store);
	cascade(r, key, NULL, b);
	store_submit(r->store, b, STORE_EVENTUALLY, NULL, NULL);
	HASH_ITER (hh, r->probes, probe, next) {
		if (slot_of(key, probe) < 0)
			continue;
		log_info(
			"probe.removed name=%s why=\"its enrolment key was revoked\"", probe->name);
		registry_tell(r, REMOVED_PROBE, probe);
		registry_forget_probe(r, probe);
	}
}

const struct object_type enrolment_key_type = {
	.kind = STORE_ENROLMENT_KEY,
	.noun = "enrolment key",
	.plural = "enrolment keys",
	.schema = &enrolment_key_schema,
	.size_bytes = sizeof(struct enrolment_key),
	.owner = OF(organization),
	.name = OF(name),
	.created = OF(created_wall_ms),
	.sorted = true,
	.pins_owner = true,
	.personal = {{OF(by), PERSONAL_AUTHOR, "created the enrolment key"}},
	.decode = decode,
	.check = check,
	.cascade = cascade,
	.applied = applied,
};

/* ---- probes come and go */

static const struct enrolment_key *key_with_secret(struct registry *r, const char *secret)
{
	const struct enrolment_key *found = NULL;
	char *hash = registry_secret_hash(secret);

	OBJECTS_FOREACH (r, &enrolment_key_type, const struct enrolment_key, key)
		if (key->hash && strlen(key->hash) == strlen(hash) &&
			bytes_equal(hash, key->hash, strlen(hash)))
			found = key;
	free(hash);
	return found && !registry_is_leaving(r, STORE_ENROLMENT_KEY, &found->id) ? found : NULL;
}

/* The prefix keeps a probe from posing as one of another group. */
static bool is_name_of(const struct enrolment_key *key, const char *name)
{
	size_t n = strlen(key->name);

	return strncmp(name, key->name, n) == 0 && name[n] == '-';
}

enum join_outcome enrolment_join(struct registry *r, const struct join_request *request, bool *full,
	registry_done_fn done, void *arg)
{
	const struct enrolment_key *key = key_with_secret(r, request->secret);
	const struct probe *probe = registry_probe(r, request->probe);
	int slot = 0;

	*full = false;
	if (!key || !is_name_of(key, request->probe))
		return JOIN_REFUSED;
	if (change_reserves(r, STORE_PROBE, request->probe))
		return JOIN_BUSY;
	if (probe)
		return slot_of(key, probe) >= 0 && registry_token_fits(probe, request->token)
			       ? JOIN_AGAIN
			       : JOIN_USED;
	if (key->expires_wall_ms != UNSET && clock_wall_ms() >= key->expires_wall_ms)
		return JOIN_EXPIRED;
	while (slot < key->max_probes && is_slot_taken(r, key, slot))
		slot++;
	*full = slot == key->max_probes;
	if (*full)
		return JOIN_BUSY;
	const struct id id = slot_id(key, slot);

	return registry_admit_enrolled(r, key, request, &id, done, arg) == 0 ? JOIN_TAKEN
									     : JOIN_REFUSED;
}

bool enrolment_proves(struct registry *r, const struct join_request *request)
{
	const struct enrolment_key *key = key_with_secret(r, request->secret);
	const struct probe *probe = registry_probe(r, request->probe);

	return key && probe && slot_of(key, probe) >= 0 &&
	       registry_token_fits(probe, request->token);
}

void enrolment_expire(struct registry *r, const struct probe *probe, int64_t silent_ms)
{
	const struct enrolment_key *key = enrolment_key_of(r, probe);

	if ((key && silent_ms < key->remove_after_ms) ||
		change_reserves(r, STORE_PROBE, probe->name))
		return;
	log_info("probe.expired name=%s silent_ms=%lld", probe->name, (long long)silent_ms);
	registry_submit_removal(r, STORE_PROBE, &probe->id, probe->name, NULL, NULL);
}
