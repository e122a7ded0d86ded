// SPDX-License-Identifier: MIT
/*
 * API keys: their fields, who may use them, their coming and going. A key is kept as a hash; its text is shown once, when it
 * is made.
 */
#include "coordinator/registry/internal.h"
#include "coordinator/registry/links.h"
#include "coordinator/registry/names.h"

#include "proto/base/clock.h"
#include "proto/base/i18n.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/fence.h"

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
	 .doc = "Who has it by single sign-on, as the provider or the proxy names the person. Only a key of all organizations can give it."},
	{.name = "subject", .type = FIELD_STRING, .offset = OF(subject), .flags = FIELD_WIRE | FIELD_SECRET, .max = 64},
	{.name = "group", .type = FIELD_STRING, .offset = OF(group), .flags = FIELD_READONLY, .max = 256,
	 .doc = "The group at the OpenID provider for which a login created the key. Each login renews such a key for 12 hours."},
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
	.size_bytes = sizeof(struct api_key)};

const struct api_key *registry_key_by_hash(struct registry *r, const char *hash)
{
	return objects_named(r, &key_type, hash);
}

const struct api_key *registry_next_key(struct registry *r, const struct api_key *after)
{
	return objects_next(r, &key_type, after);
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
	OBJECTS_FOREACH (r, &key_type, const struct api_key, key)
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
		tr_format(why, KEY_WHY_SIZE, "the API key '%.128s' has expired at %s", key->name,
			time_format(key->expires_wall_ms, at));
	else if (!is_from(&key->networks, client))
		tr_format(why, KEY_WHY_SIZE,
			"the API key '%.128s' may not be used from this address", key->name);
	else
		return true;
	return false;
}

void registry_key_used(struct registry *r, const struct api_key *key, int64_t wall_ms)
{
	struct api_key *used;
	struct store_batch *b;

	if (key->used_wall_ms != UNSET && wall_ms - key->used_wall_ms < KEY_USE_MS)
		return;
	/* This version would be stored after a removal or a renewal that is in flight, and undo it. */
	if (registry_is_leaving(r, STORE_KEY, &key->id) || change_reserves(r, STORE_KEY, key->hash))
		return;
	used = objects_get(r, &key_type, &key->id);
	used->used_wall_ms = wall_ms;
	b = store_batch_new(r->store);
	object_store(&key_type, used, b);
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
static void derive(void *object)
{
	struct api_key *key = object;

	if (key->organizations.n == 1 && !key->organization)
		key->organization = mem_strdup(key->organizations.item[0]);
	add_line(&key->scope, key->organization);
	for (size_t i = 0; i < key->organizations.n; i++)
		add_line(&key->scope, key->organizations.item[i]);
	key->rights = !key->scope && key->role == ROLE_ADMIN ? ROLE_OPERATOR : (enum role)key->role;
}

static void clear(void *key)
{
	mem_set(&((struct api_key *)key)->scope, NULL);
}

/* Whether the key opens nothing beyond SCOPE. */
static bool owned_by(const void *object, const char *scope)
{
	const struct api_key *key = object;

	if (!key->scope || !registry_sees(scope, key->organization))
		return false;
	for (size_t i = 0; i < key->organizations.n; i++)
		if (!registry_sees(scope, key->organizations.item[i]))
			return false;
	return true;
}

static void decode(const struct draft *d, struct problems *p)
{
	struct api_key *key = d->object;

	if (schema_decode(&api_key_schema, SCHEMA_STRICT, d->in, key, p) == -1)
		return;
	key->hash = registry_secret_hash(d->name);
	derive(key);
}

/* A person has one key, which says what this person may do. */
static void check_user(struct registry *r, const char *user, struct problems *p)
{
	const struct api_key *other = registry_key_of_user(r, user);

	if (other)
		problems_add(p, "user", "'%.128s' has the key '%.128s' already; remove that first",
			user, other->name);
	for (const struct change *change = r->changes; change; change = change->next)
		for (const struct staged *s = NULL;
			change->transaction && (s = transaction_next(change->transaction, s));)
			if (s->type == &key_type && s->now &&
				text_same(((const struct api_key *)s->now)->user, user))
				problems_add(p, "user", "'%.128s' is getting another key just now",
					user);
}

static void check(const struct draft *d, struct problems *p)
{
	const struct api_key *key = d->object;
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
	if (key->organizations.n != 1 || !text_same(key->organization, key->organizations.item[0]))
		registry_check_organization(d->registry, "organization", key->organization, p);
	for (size_t i = 0; i < key->organizations.n; i++)
		registry_check_organization(
			d->registry, "organizations", key->organizations.item[i], p);
	if (key->user)
		check_user(d->registry, key->user, p);
}

/* The log-outs of a key are needed for as long as the key is valid, and so until its removal is committed. */
static void applied(struct registry *r, void *key, bool removed)
{
	char owner[ID_TEXT_SIZE];
	struct store_batch *b;

	if (!removed || !r->links || links_count(r->links, id_format(key, owner)) == 0)
		return;
	b = store_batch_new(r->store);
	links_remove_owned(r->links, b, owner);
	store_submit(r->store, b, STORE_EVENTUALLY, NULL, NULL);
}

const struct object_type key_type = {
	.kind = STORE_KEY,
	.noun = "key",
	.plural = "keys",
	.schema = &api_key_schema,
	.size_bytes = sizeof(struct api_key),
	.owner = OF(organization),
	.name = OF(hash),
	.title = OF(name),
	.created = OF(created_wall_ms),
	.personal = {{OF(owner), PERSONAL_OPTIONAL, "owner of the key"},
		{OF(user), PERSONAL_OPTIONAL, "has by single sign-on the key"},
		{OF(name), PERSONAL_KEPT, "name of the key"}},
	.most = 10000,
	.quota = "keys",
	.decode = decode,
	.check = check,
	.applied = applied,
	.derive = derive,
	.clear = clear,
	.owned_by = owned_by,
};

void registry_key_text(char secret[KEY_TEXT_SIZE])
{
	registry_secret_make("qk_", secret, KEY_TEXT_SIZE);
}

int registry_add_key(struct registry *r, const json_t *in, char secret[KEY_TEXT_SIZE],
	struct problems *p, registry_done_fn done, void *arg)
{
	registry_key_text(secret);
	return registry_put(
		r, NULL, &(struct put){.type = &key_type, .in = in, .name = secret}, p, done, arg);
}
