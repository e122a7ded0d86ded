// SPDX-License-Identifier: MIT
/*
 * API keys: their fields, who may use them, their coming and going. A key is kept as a hash; its text is shown once, when it
 * is made.
 */
#include "coordinator/registry/internal.h"
#include "coordinator/registry/names.h"

#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"
#include "proto/base/text.h"
#include "proto/fence.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define SEVERAL_MAX 256 /* organizations of one key */

const char *const role_names[] = {"viewer", "responder", "editor", "admin", "operator", NULL};

// clang-format off
#define OF(member) offsetof(struct api_key, member)
static const struct field key_fields[] = {
	{.name = "id", .type = FIELD_ID, .offset = OF(id), .flags = FIELD_READONLY, .doc = "Made by the coordinator."},
	{.name = "name", .type = FIELD_STRING, .offset = OF(name), .flags = FIELD_REQUIRED, .min = 1, .max = 128,
	 .doc = "Its name. It says who acknowledged an alert."},
	{.name = "owner", .type = FIELD_STRING, .offset = OF(owner), .min = 1, .max = 128, .doc = "Who is responsible for it."},
	{.name = "purpose", .type = FIELD_STRING, .offset = OF(purpose), .min = 1, .max = 512, .doc = "What it is for."},
	{.name = "user", .type = FIELD_STRING, .offset = OF(user), .min = 1, .max = 256,
	 .doc = "Who has it by single sign-on, as the proxy says it. Only a key of all organizations can give it."},
	{.name = "role", .type = FIELD_ENUM, .offset = OF(role), .names = role_names, .fallback = "\"viewer\"",
	 .doc = "viewer reads; responder also acts on alerts and plans maintenance; editor also changes monitors; admin also "
		"manages keys and secrets; operator everything. An admin of all organizations is an operator."},
	{.name = "organization", .type = FIELD_STRING, .offset = OF(organization), .min = 1, .max = ORGANIZATION_MAX_BYTES,
	 .check = organization_check, .doc = "The only organization whose things it sees; all if left out."},
	{.name = "organizations", .type = FIELD_STRINGS, .offset = OF(organizations), .max = SEVERAL_MAX,
	 .check = fence_check_organizations, .doc = "The organizations whose things it sees, if there are several."},
	{.name = "networks", .type = FIELD_STRINGS, .offset = OF(networks), .max = 64, .check = fence_check_allow,
	 .doc = "Networks (CIDR) from which it may be used; everywhere if left out."},
	{.name = "expires_at", .type = FIELD_TIME, .offset = OF(expires_wall_ms), .doc = "Until when it is valid; without an end if left out."},
	{.name = "hash", .type = FIELD_STRING, .offset = OF(hash), .flags = FIELD_WIRE | FIELD_SECRET, .max = 64},
	{.name = "created_at", .type = FIELD_TIME, .offset = OF(created_wall_ms), .flags = FIELD_READONLY, .doc = "When it was made."},
	{.name = "used_at", .type = FIELD_TIME, .offset = OF(used_wall_ms), .flags = FIELD_READONLY,
	 .doc = "When it was used last, exact to an hour."},
};
// clang-format on
const struct schema api_key_schema = {.name = "key",
	.fields = key_fields,
	.n_fields = ARRAY_LEN(key_fields),
	.size_bytes = offsetof(struct api_key, hh)};

const struct api_key *registry_key_by_hash(struct registry *r, const char *hash)
{
	struct api_key *key;

	HASH_FIND(hh, r->keys, hash, strlen(hash), key);
	return key;
}

/* Finding by the hash of a random secret tells an attacker nothing useful by its timing. */
const struct api_key *registry_key(struct registry *r, const char *secret)
{
	char *hash = registry_secret_hash(secret);
	const struct api_key *key = registry_key_by_hash(r, hash);

	free(hash);
	return key;
}

const struct api_key *registry_key_of_user(struct registry *r, const char *user)
{
	for (const struct api_key *key = r->keys; key; key = key->hh.next)
		if (text_same(key->user, user))
			return key;
	return NULL;
}

/* ---- who may use a key */

static bool is_from(const struct strings *networks, const struct in6_addr *client)
{
	struct cidr network;
	const char *why;

	for (size_t i = 0; i < networks->n; i++)
		if (cidr_parse(networks->item[i], &network, &why) == 0 &&
			cidr_has(&network, client))
			return true;
	return networks->n == 0;
}

bool registry_key_permits(const struct api_key *key, const struct in6_addr *client, int64_t wall_ms,
	char why[KEY_WHY_SIZE])
{
	char at[TIME_TEXT_SIZE];

	if (key->expires_wall_ms != UNSET && wall_ms >= key->expires_wall_ms)
		snprintf(why, KEY_WHY_SIZE, "the API key '%.128s' has expired at %s", key->name,
			time_format(key->expires_wall_ms, at));
	else if (!is_from(&key->networks, client))
		snprintf(why, KEY_WHY_SIZE,
			"the API key '%.128s' may not be used from this address", key->name);
	else
		return true;
	return false;
}

static json_t *stored(const struct api_key *key)
{
	return schema_encode(&api_key_schema, SCHEMA_WIRE, key);
}

void registry_key_used(struct registry *r, const struct api_key *key, int64_t wall_ms)
{
	struct api_key *used;
	struct store_batch *b;
	json_t *doc;

	if (key->used_wall_ms != UNSET && wall_ms - key->used_wall_ms < KEY_USE_MS)
		return;
	if (registry_is_leaving(r, STORE_KEY, &key->id)) /* it would be there again */
		return;
	HASH_FIND(hh, r->keys, key->hash, strlen(key->hash), used);
	used->used_wall_ms = wall_ms;
	b = store_batch_new(r->store);
	doc = stored(used);
	store_put(b, STORE_KEY, &used->id, used->name, doc);
	json_decref(doc);
	store_submit(r->store, b, STORE_EVENTUALLY, NULL, NULL);
}

/* ---- coming and going */

static void add_line(char **lines, const char *line)
{
	char *longer;

	if (!line || (*lines && text_has_line(*lines, line)))
		return;
	longer = *lines ? mem_printf("%s\n%s", *lines, line) : mem_strdup(line);
	free(*lines);
	*lines = longer;
}

/* What follows from the fields of KEY, which may have been stored by an older version. */
static void complete(struct api_key *key)
{
	if (key->organizations.n == 1 && !key->organization)
		key->organization = mem_strdup(key->organizations.item[0]);
	add_line(&key->scope, key->organization);
	for (size_t i = 0; i < key->organizations.n; i++)
		add_line(&key->scope, key->organizations.item[i]);
	key->rights = !key->scope && key->role == ROLE_ADMIN ? ROLE_OPERATOR : (enum role)key->role;
}

struct api_key *registry_insert_key(struct registry *r, struct api_key *take)
{
	struct api_key *key = mem_alloc(sizeof(*key));

	*key = *take;
	memset(take, 0, sizeof(*take));
	complete(key);
	HASH_ADD_KEYPTR(hh, r->keys, key->hash, strlen(key->hash), key);
	return key;
}

void registry_forget_key(struct registry *r, struct api_key *key)
{
	HASH_DELETE(hh, r->keys, key);
	free(key->scope);
	schema_clear(&api_key_schema, key);
	free(key);
}

static void apply_key(struct change *change)
{
	registry_insert_key(change->registry, change->object);
	free(change->object);
}

static void drop_key(struct change *change)
{
	schema_clear(&api_key_schema, change->object);
	free(change->object);
}

static void check(const struct api_key *key, struct problems *p)
{
	char why[NAME_WHY_SIZE];

	if (key->name && name_hides(key->name, why)) /* it says who acknowledged an alert */
		problems_add(p, "name", "'%s': %s", key->name, why);
	if ((key->organization || key->organizations.n > 0) && key->role == ROLE_OPERATOR)
		problems_add(p, "role",
			"'operator' is for all organizations; accepted for some: viewer, "
			"responder, editor, admin");
	if (key->expires_wall_ms != UNSET && key->expires_wall_ms <= clock_wall_ms())
		problems_add(p, "expires_at", "this time is over");
	if (key->user && key->networks.n > 0)
		problems_add(p, "networks",
			"single sign-on does not tell from where somebody comes; accepted: either "
			"user or networks");
}

struct api_key *registry_make_key(const json_t *in, char secret[KEY_TEXT_SIZE], struct problems *p)
{
	struct api_key *key = mem_alloc(sizeof(*key));

	if (schema_decode(&api_key_schema, SCHEMA_STRICT, in, key, p) == 0)
		check(key, p);
	if (p->total) {
		schema_clear(&api_key_schema, key);
		free(key);
		return NULL;
	}
	key->id = id_new();
	key->created_wall_ms = clock_wall_ms();
	key->used_wall_ms = UNSET;
	registry_secret_make("qk_", secret, KEY_TEXT_SIZE);
	key->hash = registry_secret_hash(secret);
	return key;
}

void registry_store_key(struct registry *r, struct api_key *take, registry_done_fn done, void *arg)
{
	struct change *change = change_new(r, STORE_KEY, &take->id, done, arg);
	struct store_batch *b = store_batch_new(r->store);
	json_t *doc = stored(take);

	change->object = take;
	change->apply = apply_key;
	change->drop = drop_key;
	mem_set(&change->name, take->user);
	store_put(b, STORE_KEY, &take->id, take->name, doc);
	json_decref(doc);
	change_submit(change, b);
}

/* A person has one key, which says what this person may do. */
static void check_user(struct registry *r, const char *user, struct problems *p)
{
	const struct api_key *other = user ? registry_key_of_user(r, user) : NULL;

	if (other)
		problems_add(p, "user", "'%.128s' has the key '%.128s' already; remove that first",
			user, other->name);
	else if (user && change_reserves(r, STORE_KEY, user))
		problems_add(p, "user", "'%.128s' is getting another key just now", user);
}

int registry_add_key(struct registry *r, const json_t *in, char secret[KEY_TEXT_SIZE],
	struct problems *p, registry_done_fn done, void *arg)
{
	struct api_key *key = registry_make_key(in, secret, p);

	if (!key)
		return -1;
	registry_check_organization(r, "organization", key->organization, p);
	for (size_t i = 0; i < key->organizations.n; i++)
		registry_check_organization(r, "organizations", key->organizations.item[i], p);
	check_user(r, key->user, p);
	if (p->total) {
		schema_clear(&api_key_schema, key);
		free(key);
		return -1;
	}
	registry_store_key(r, key, done, arg);
	return 0;
}

int registry_remove_key(struct registry *r, const struct id *id, registry_done_fn done, void *arg)
{
	for (const struct api_key *key = r->keys; key; key = key->hh.next) {
		if (!id_equal(&key->id, id))
			continue;
		registry_submit_removal(r, STORE_KEY, id, NULL, done, arg);
		return 0;
	}
	return -1;
}
