// SPDX-License-Identifier: MIT
/*
 * API keys, for operators and the admins of organizations. A key's secret is shown once and its hash never. The last
 * operator's key cannot be removed.
 */
#include "coordinator/api/objects.h"
#include "coordinator/api/people.h"

#include "proto/base/clock.h"
#include "proto/base/json_edit.h"
#include "proto/base/text.h"

#include <string.h>

struct new_key {
	char secret[KEY_TEXT_SIZE];
	bool inherits_expiry;
};

static void created_cb(void *arg, enum store_error error, const struct id *id)
{
	struct api_request *r = arg;
	const struct new_key *made = r->context; /* first: a response frees R */
	const struct api_key *key = object_stored(r, error, id);
	char at[TIME_TEXT_SIZE];
	json_t *out;

	if (!key)
		return;
	out = object_json(r, key, false);
	json_object_set_new(out, "secret", json_string(made->secret));
	if (made->inherits_expiry)
		json_add_warning(out, "expires_at",
			json_sprintf("the new key expires at %s, with the key that created it",
				time_format(key->expires_wall_ms, at)));
	api_reply_json(r, 201, out);
}

/* Whether a caller with SCOPE may give a key for the organization NAME. */
static void check_given(const char *scope, const char *path, const json_t *name, struct problems *p)
{
	/* What is no text is refused later. */
	if (json_is_string(name) && !registry_sees(scope, json_string_value(name)))
		scope_refuse(scope, false, "", path, p);
}

/* What a caller with SCOPE asked for. Without a word about organizations, the new key has the caller's. A new reference. */
static json_t *within_scope(const char *scope, const json_t *body, struct problems *p)
{
	json_t *out = json_copy((json_t *)(uintptr_t)body);
	const json_t *one = json_object_get(out, "organization"),
		     *several = json_object_get(out, "organizations"), *name;
	size_t i;

	if (!scope || !json_is_object(out))
		return out;
	if (json_object_get(out, "user")) /* else it could take the place of somebody else's */
		problems_add(p, "user", "only a key for all organizations can grant this");
	check_given(scope, "organization", one, p);
	check_given(scope, "organizations", several, p); /* one text is taken as a list, too */
	json_array_foreach (several, i, name)
		check_given(scope, "organizations", name, p);
	if (json_is_string(one) || json_is_string(several) || json_array_size(several) > 0)
		return out;
	json_t *own = json_array();
	for (const char *at = scope; *at; at += strcspn(at, "\n"), at += *at == '\n')
		json_array_append_new(own, json_stringn(at, strcspn(at, "\n")));
	json_object_set_new(out, "organizations", own);
	return out;
}

/* A key must not outlive its CREATOR. Returns whether IN had no expiry and has got the creator's. */
static bool within_lifetime(const struct api_key *creator, json_t *in, struct problems *p)
{
	const json_t *given = json_object_get(in, "expires_at");
	char at[TIME_TEXT_SIZE];
	int64_t wall_ms;

	if (creator->group) /* it is removed when the person leaves the group, and the new key would stay */
		problems_add(p, "",
			"a key that single sign-on created for a group cannot create keys or invitations; use a key from 'quorate key add'");
	if (creator->expires_wall_ms == UNSET || !json_is_object(in))
		return false;
	time_format(creator->expires_wall_ms, at);
	if (!given || json_is_null(given)) {
		json_object_set_new(in, "expires_at", json_string(at));
		return true;
	}
	/* The decoder refuses what is not a time. */
	if (json_is_string(given) && time_parse(json_string_value(given), &wall_ms) == 0 &&
		wall_ms > creator->expires_wall_ms)
		problems_add(p, "expires_at",
			"'%.64s' is after the expiry of the key that creates it; accepted: at most %s",
			json_string_value(given), at);
	return false;
}

json_t *key_request_within(const struct api_key *creator, const json_t *body, bool *inherits_expiry,
	struct problems *p)
{
	json_t *in = within_scope(creator->scope, body, p);

	*inherits_expiry = within_lifetime(creator, in, p);
	return in;
}

static void handle_keys_create(struct api_request *r)
{
	struct problems problems = {0};
	struct new_key *made = api_keep_secret(r, sizeof(*made));
	json_t *in = key_request_within(r->key, r->body, &made->inherits_expiry, &problems);

	registry_key_text(made->secret);
	if (problems.total > 0)
		reply_invalid(r, &problems);
	else
		object_put(r, &(struct put){.type = &key_type, .in = in, .name = made->secret},
			created_cb);
	json_decref(in);
}

/* A key that is being removed just now does not count. */
static bool is_last_operator(struct registry *registry, const struct api_key *key)
{
	if (key->rights != ROLE_OPERATOR)
		return false;
	OBJECTS_FOREACH (registry, &key_type, const struct api_key, other)
		if (other != key && other->rights == ROLE_OPERATOR &&
			other->expires_wall_ms == UNSET &&
			!registry_is_leaving(registry, STORE_KEY, &other->id))
			return false;
	return true;
}

static void handle_key_delete(struct api_request *r)
{
	struct registry *registry = r->coordinator->registry;
	const struct api_key *key = object_of_path(r);
	struct problems problems = {0};

	if (!key || !object_check_if_match(r, &key_type, key))
		return;
	if (is_last_operator(registry, key))
		api_refuse(r, 422, "last-admin-key",
			"this is the last key of role operator that does not expire; create "
			"another one first");
	else if (registry_remove(registry, &key_type, &key->id, &problems, reply_removed, r) == -1)
		api_refuse(r, 409, "conflict",
			"the key is being changed by another request; try again");
}

/* ---- changing the role */

struct role_change {
	int role;
};

// clang-format off
static const struct field role_fields[] = {
	{.name = "role", .type = FIELD_ENUM, .offset = offsetof(struct role_change, role), .flags = FIELD_REQUIRED, .names = role_names,
	 .doc = "The new role. It applies at once, also to the sessions of the key."},
};
const struct schema role_change_schema = {.name = "role_change", .fields = role_fields, .n_fields = ARRAY_LEN(role_fields),
	.size_bytes = sizeof(struct role_change)};
// clang-format on

/* Raising a role must give nothing that the caller could not give with a new key. */
static void check_role(
	const struct api_request *r, const struct api_key *key, int role, struct problems *p)
{
	const struct api_key *own = r->key;
	bool outlives =
		own->expires_wall_ms != UNSET &&
		(key->expires_wall_ms == UNSET || key->expires_wall_ms > own->expires_wall_ms);

	if (key->group)
		problems_add(p, "role",
			"the role comes from the single sign-on group '%.128s'; change it there",
			key->group);
	else if (text_same(key->purpose, KEY_PURPOSE_SCREEN) && role != ROLE_VIEWER)
		problems_add(p, "role", "'%s': a wall screen is read-only; accepted: viewer",
			role_names[role]);
	else if (key->scope && role == ROLE_OPERATOR)
		problems_add(p, "role",
			"'operator' is for all organizations; accepted for some: viewer, "
			"responder, editor, admin");
	else if (role > key->role && (own->group || outlives))
		problems_add(p, "role",
			"this key lasts longer than yours, so yours cannot raise its role");
	else if (role < ROLE_ADMIN && is_last_operator(r->coordinator->registry, key))
		problems_add(p, "role",
			"this is the last key of role operator that does not expire; create "
			"another one first");
}

static void handle_key_role(struct api_request *r)
{
	const struct api_key *key = object_of_path(r);
	struct problems problems = {0};
	struct role_change in = {0};

	if (!key)
		return;
	if (schema_decode(&role_change_schema, SCHEMA_STRICT, r->body, &in, &problems) == 0)
		check_role(r, key, in.role, &problems);
	if (problems.total == 0) {
		struct api_key *changed = object_copy(&key_type, key);

		changed->role = in.role;
		(void)registry_replace(r->coordinator->registry, &key_type, changed, &problems,
			object_stored_cb, r);
	}
	if (problems.total)
		reply_invalid(r, &problems);
}

static json_t *key_json(struct api_request *r, const void *key, bool listed UNUSED)
{
	json_t *out = schema_encode(&api_key_schema, SCHEMA_REDACT | SCHEMA_FULL, key);

	key_describe_holder(r->coordinator, key, out);
	return out;
}

static const struct object_view view = {.type = &key_type, .to_json = key_json};

static const struct route routes[] = {
	{"GET", API_V1 "/keys", "listKeys", ROLE_ADMIN, object_list, .by_organization = true,
		.gives = "[key]", .view = &view, .summary = "All API keys, without their secrets."},
	{"POST", API_V1 "/keys", "createKey", ROLE_ADMIN, handle_keys_create,
		.by_organization = true, .takes = "key", .body_max_bytes = BODY_SMALL_BYTES,
		.gives = "key", .status = 201, .statuses = "422 503", .view = &view,
		.summary = "Creates an API key; only this response has its secret."},
	{"PUT", API_V1 "/keys/{key}/role", "setKeyRole", ROLE_ADMIN, handle_key_role,
		.by_organization = true, .takes = "role_change", .body_max_bytes = BODY_SMALL_BYTES,
		.gives = "key", .statuses = "422 503", .view = &view,
		.summary = "Changes the role of an API key, by id."},
	{"DELETE", API_V1 "/keys/{key}", "deleteKey", ROLE_ADMIN, handle_key_delete,
		.by_organization = true, .statuses = "409 412 422 503", .view = &view,
		.summary = "Removes an API key, by id."},
	{0},
};
const struct api_resource keys_resource = {"keys", routes};
