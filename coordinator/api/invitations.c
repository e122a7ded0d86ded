// SPDX-License-Identifier: MIT
/*
 * Invitations: a link that creates an API key and logs a browser in, once. Its secret follows the
 * '#' and is used by a POST, so neither a log nor a link preview sees or spends it.
 *
 * An invitation is a link (registry/access/secret_urls.h) that the inviter's key owns, and ends
 * with that key. Its details are {"id", "inviter", "wall", "until", "key"}, where "key" is the body
 * of a POST /keys.
 */
#include "coordinator/api/people.h"

#include "coordinator/api/pages/pages.h"
#include "coordinator/registry/transaction.h"
#include "proto/base/clock.h"
#include "proto/base/json_edit.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"
#include "proto/base/text.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define WHAT         "invitation"
#define PER_KEY_MAX  100
#define VALID_MAX_MS (INT64_C(30) * 86400000)

struct invitation_request {
	char *name, *owner;
	int role;
	struct strings organizations;
	bool wall;
	int64_t valid_ms;
};

struct invitation_use {
	char *secret;
	bool stay;
};

// clang-format off
#define OF(member) offsetof(struct invitation_request, member)
static const struct field request_fields[] = {
	{.name = "name", .type = FIELD_STRING, .offset = OF(name), .flags = FIELD_REQUIRED, .min = 1, .max = 128,
	 .doc = "The name of the person or screen, and of the API key that it gets."},
	{.name = "owner", .type = FIELD_STRING, .offset = OF(owner), .min = 1, .max = 128,
	 .doc = "The owner of that key. With the name of a person of the receivers, the dashboard shows both as one person."},
	{.name = "role", .type = FIELD_ENUM, .offset = OF(role), .names = role_names, .fallback = "\"viewer\"",
	 .doc = "The role of that key."},
	{.name = "organizations", .type = FIELD_STRINGS, .refers = "organization", .offset = OF(organizations), .max = 256,
	 .doc = "The organizations that it sees; those of the inviter if omitted."},
	{.name = "wall", .type = FIELD_BOOL, .offset = OF(wall),
	 .doc = "For a wall screen: the session is read-only, and lasts until it is revoked."},
	{.name = "valid", .type = FIELD_DURATION, .offset = OF(valid_ms), .min = 1000, .max = VALID_MAX_MS, .fallback = "\"7d\"",
	 .doc = "For how long the link can be used."},
};
static const struct field use_fields[] = {
	{.name = "secret", .type = FIELD_STRING, .offset = offsetof(struct invitation_use, secret),
	 .flags = FIELD_REQUIRED | FIELD_SECRET, .min = 1, .max = 128, .doc = "What follows #invitation= in the link."},
	{.name = "stay", .type = FIELD_BOOL, .offset = offsetof(struct invitation_use, stay),
	 .doc = "The session lasts 30 days instead of 12 hours."},
};
// clang-format on
const struct schema invitation_request_schema = {.name = "invitation_request",
	.fields = request_fields,
	.n_fields = ARRAY_LEN(request_fields),
	.size_bytes = sizeof(struct invitation_request)};
const struct schema invitation_use_schema = {.name = "invitation_use",
	.fields = use_fields,
	.n_fields = ARRAY_LEN(use_fields),
	.size_bytes = sizeof(struct invitation_use)};

/* ---- stored invitations */

static struct id id_at(const json_t *invitation, const char *member)
{
	struct id id = {{0}};

	(void)id_parse(value_text(invitation, member, ""), &id);
	return id;
}

static const struct api_key *inviter_of(const struct coordinator *c, const json_t *invitation)
{
	struct id id = id_at(invitation, "inviter");

	return objects_get(c->registry, &key_type, &id);
}

static bool is_for_wall(const json_t *invitation)
{
	return json_is_true(json_object_get(invitation, "wall"));
}

static void put(
	struct coordinator *c, struct store_batch *b, const json_t *invitation, const char *secret)
{
	struct id id = id_at(invitation, "id");

	secret_urls_put(c->links, b, &id,
		&(struct secret_url_use){WHAT, invitation, value_int(invitation, "until", 0),
			value_text(invitation, "inviter", "")},
		secret);
}

/* Returns the number of all open invitations. IDS is initialized, and gets their ids. */
static size_t all_ids(struct coordinator *c, struct buf *ids)
{
	char owner[ID_TEXT_SIZE];
	size_t n = 0;

	buf_init(ids, LIST_MAX_BYTES);
	OBJECTS_FOREACH (c->registry, &key_type, const struct api_key, key)
		n += secret_urls_owned_ids(c->links, WHAT, id_format(&key->id, owner), ids);
	return n;
}

/* Whether the invited key would open nothing beyond SCOPE. */
static bool is_within(const json_t *invitation, const char *scope)
{
	json_t *organizations = value_at(invitation, "key.organizations"), *name;
	size_t i;

	json_array_foreach (organizations, i, name)
		if (!registry_sees(scope, json_string_value(name)))
			return false;
	return !scope || organizations;
}

static json_t *invited_person(struct registry *registry, const json_t *key)
{
	json_t *name, *person;
	char *scope = NULL;
	size_t i;

	json_array_foreach (json_object_get(key, "organizations"), i, name)
		mem_append(&scope, "%s%s", scope ? "\n" : "", json_string_value(name));
	person = key_person(
		registry, scope, value_text(key, "name", ""), value_text(key, "owner", NULL));
	free(scope);
	return person;
}

static json_t *invitation_json(struct registry *registry, const json_t *invitation)
{
	json_t *key = json_object_get(invitation, "key");
	char until[TIME_TEXT_SIZE];

	return json_pack("{s:O, s:O, s:O, s:O?, s:O, s:s, s:O*, s:O*, s:o*}", "id",
		json_object_get(invitation, "id"), "name", json_object_get(key, "name"), "role",
		json_object_get(key, "role"), "organizations",
		json_object_get(key, "organizations"), "wall", json_object_get(invitation, "wall"),
		"until", time_format(value_int(invitation, "until", 0), until), "key_expires_at",
		json_object_get(key, "expires_at"), "networks", json_object_get(key, "networks"),
		"person", is_for_wall(invitation) ? NULL : invited_person(registry, key));
}

/* The entry belongs to no organization unless the invitation is for exactly one. */
static void audit(
	struct coordinator *c, struct store_batch *b, const json_t *invitation, bool removed)
{
	json_t *key = json_object_get(invitation, "key");
	struct invitation_request shown = {0};
	json_t *in = json_pack("{s:O, s:O, s:O*, s:O}", "name", json_object_get(key, "name"),
		"role", json_object_get(key, "role"), "organizations",
		json_object_get(key, "organizations"), "wall", json_object_get(invitation, "wall"));

	if (schema_decode(&invitation_request_schema, SCHEMA_STRICT, in, &shown,
		    &(struct problems){0}) == 0) {
		shown.valid_ms = UNSET;
		registry_audit(c->registry, b,
			&(struct audited){.what = WHAT,
				.name = shown.name,
				.organization = shown.organizations.n == 1
							? shown.organizations.item[0]
							: NULL,
				.schema = &invitation_request_schema,
				.old = removed ? &shown : NULL,
				.now = removed ? NULL : &shown,
				.id = id_at(invitation, "id")});
	}
	schema_clear(&invitation_request_schema, &shown);
	json_decref(in);
}

static void withdraw(struct api_request *r, const json_t *invitation, store_done_fn done)
{
	struct coordinator *c = r->coordinator;
	struct store_batch *b = store_batch_new(c->store);
	const struct id id = id_at(invitation, "id");

	secret_urls_remove_id(c->links, b, &id);
	audit(c, b, invitation, true);
	store_submit(c->store, b, STORE_EVENTUALLY, done, r);
}

/* The open invitations of PERSON; a new reference. */
static json_t *invitations_of(struct coordinator *c, const char *person)
{
	json_t *out = json_array();
	struct buf ids;

	for (size_t i = 0, n = all_ids(c, &ids); i < n; i++) {
		json_t *invitation =
			secret_urls_details(c->links, WHAT, (const struct id *)ids.data + i);

		if (text_same(value_text(invitation, "key.name", NULL), person) ||
			text_same(value_text(invitation, "key.owner", NULL), person))
			json_array_append(out, invitation);
		json_decref(invitation);
	}
	buf_clear(&ids);
	return out;
}

/* ---- the invited key */

static json_t *texts_json(const struct strings *texts)
{
	return texts->n ? json_strings(texts) : NULL;
}

/* Returns KEY within the rights of INVITER, as a new reference, and adds the problems that creating
 * it would have. */
static json_t *check_key(struct registry *registry, const struct api_key *inviter,
	const json_t *key, struct problems *p)
{
	bool inherits_expiry;
	json_t *in = key_request_within(inviter, key, &inherits_expiry, p);

	if (p->total == 0)
		(void)registry_put(registry, &(struct actor){.scope = inviter->scope},
			&(struct put){.type = &key_type, .in = in, .name = WHAT, .dry_run = true},
			p, NULL, NULL);
	return in;
}

/* ---- inviting */

/* The context of a request that creates or accepts an invitation. */
struct pending {
	json_t *invitation;
	char secret[LINK_SECRET_SIZE], key_secret[KEY_TEXT_SIZE];
	bool stay;
};

static void pending_free(void *context)
{
	json_decref(((struct pending *)context)->invitation);
	explicit_bzero(context, sizeof(struct pending));
	free(context);
}

static struct pending *pending_new(struct api_request *r, json_t *take_invitation)
{
	struct pending *pending = api_keep(r, mem_alloc(sizeof(*pending)), pending_free);

	pending->invitation = take_invitation;
	return pending;
}

/* A new reference, or NULL after adding problems. */
static json_t *draft(struct api_request *r, const struct invitation_request *in, struct problems *p)
{
	int64_t until_wall_ms = clock_wall_ms() + in->valid_ms;
	char id_text[ID_TEXT_SIZE], inviter[ID_TEXT_SIZE];
	struct id id = id_new();
	json_t *asked = json_pack("{s:s, s:s*, s:s, s:o*, s:o*, s:s}", "name", in->name, "owner",
		in->owner, "role", role_names[in->role], "organizations",
		texts_json(&in->organizations), "networks", texts_json(&r->key->networks),
		"purpose", in->wall ? KEY_PURPOSE_SCREEN : KEY_PURPOSE_PERSON);
	json_t *key = check_key(r->coordinator->registry, r->key, asked, p);

	json_decref(asked);
	if (in->wall && in->role != ROLE_VIEWER)
		problems_add(p, "role", "'%s': a wall screen is read-only; accepted: viewer",
			role_names[in->role]);
	if (secret_urls_owned_ids(r->coordinator->links, WHAT, id_format(&r->key->id, inviter),
		    NULL) >= PER_KEY_MAX)
		problems_add(
			p, "", "this key has %d open invitations; remove one first", PER_KEY_MAX);
	if (p->total) {
		json_decref(key);
		return NULL;
	}
	if (r->key->expires_wall_ms != UNSET && r->key->expires_wall_ms < until_wall_ms)
		until_wall_ms = r->key->expires_wall_ms;
	return json_pack("{s:s, s:s, s:b, s:I, s:o}", "id", id_format(&id, id_text), "inviter",
		inviter, "wall", in->wall, "until", (json_int_t)until_wall_ms, "key", key);
}

static void created_cb(void *arg, enum store_error error)
{
	struct api_request *r = arg;
	struct coordinator *c = r->coordinator;
	const struct pending *pending = r->context;
	struct id id = id_at(pending->invitation, "id");
	json_t *out;

	if (error != STORE_OK) {
		secret_urls_revoke(c->links, &id, NULL, NULL);
		reply_store_error(r);
		return;
	}
	out = invitation_json(c->registry, pending->invitation);
	json_object_set_new(
		out, "url", json_sprintf("%s/#invitation=%s", c->conf.url, pending->secret));
	api_reply_json(r, 201, out);
}

static void handle_invitations_create(struct api_request *r)
{
	struct coordinator *c = r->coordinator;
	struct invitation_request in = {0};
	struct problems problems = {0};
	json_t *invitation = NULL;

	if (schema_decode(&invitation_request_schema, SCHEMA_STRICT, r->body, &in, &problems) == 0)
		invitation = draft(r, &in, &problems);
	schema_clear(&invitation_request_schema, &in);
	if (!invitation) {
		reply_invalid(r, &problems);
		return;
	}
	struct pending *pending = pending_new(r, invitation);
	struct store_batch *b = store_batch_new(c->store);

	rand_hex(pending->secret, LINK_SECRET_BYTES);
	put(c, b, invitation, pending->secret);
	audit(c, b, invitation, false);
	store_submit(c->store, b, STORE_OR_FAIL, created_cb, r);
}

static json_t *invitation_item(struct listing *l, const struct id *id)
{
	json_t *invitation = secret_urls_details(l->r->coordinator->links, WHAT, id);
	json_t *out = invitation && is_within(invitation, l->scope)
			      ? invitation_json(l->r->coordinator->registry, invitation)
			      : NULL;

	json_decref(invitation);
	return out;
}

static void handle_invitations_list(struct api_request *r)
{
	struct buf ids;

	(void)all_ids(r->coordinator, &ids);
	listing_start_ids(r, &ids, invitation_item);
}

/* The request may repeat one that has revoked the invitation in memory only. */
static void missing_cb(void *request, enum store_error error)
{
	if (error == STORE_OK)
		reply_not_found(request, WHAT);
	else
		reply_not_stored(request);
}

static void handle_invitation_delete(struct api_request *r)
{
	struct coordinator *c = r->coordinator;
	struct id id;
	json_t *invitation =
		id_parse(r->params[0], &id) == 0 ? secret_urls_details(c->links, WHAT, &id) : NULL;

	if (invitation && is_within(invitation, r->scope))
		withdraw(r, invitation, reply_revoked);
	else
		when_stored(r, missing_cb);
	json_decref(invitation);
}

/* ---- accepting: the invitation is spent first, so that neither two requests nor a crash can make
 * two keys of it */

/* An organization that was registered after the invitation may be another customer with the same
 * name. */
static bool names_newer_organization(struct registry *registry, const json_t *invitation)
{
	struct id id = id_at(invitation, "id");
	json_t *name;
	size_t i;

	json_array_foreach (value_at(invitation, "key.organizations"), i, name) {
		const struct organization *o =
			registry_organization(registry, json_string_value(name));

		if (o && o->created_wall_ms > id_wall_ms(&id))
			return true;
	}
	return false;
}

/* Checks the invitation of R against the present rights of its inviter. NULL after responding. */
static struct pending *find_usable(struct api_request *r)
{
	struct coordinator *c = r->coordinator;
	struct problems problems = {0};
	struct invitation_use use = {0};
	struct pending *pending = pending_new(r, NULL);

	if (schema_decode(&invitation_use_schema, SCHEMA_STRICT, r->body, &use, &problems) == 0) {
		pending->invitation = secret_urls_find(c->links, WHAT, use.secret);
		pending->stay = use.stay;
		snprintf(pending->secret, sizeof(pending->secret), "%s", use.secret);
	}
	schema_clear(&invitation_use_schema, &use);
	const struct api_key *inviter = inviter_of(c, pending->invitation);
	bool valid = inviter && inviter->rights >= ROLE_ADMIN &&
		     is_within(pending->invitation, inviter->scope) &&
		     !names_newer_organization(c->registry, pending->invitation);

	if (valid)
		json_object_set_new(pending->invitation, "key",
			check_key(c->registry, inviter, json_object_get(pending->invitation, "key"),
				&problems));
	if (problems.total)
		reply_invalid(r, &problems);
	else if (!valid)
		api_refuse(r, 403, "forbidden",
			"the invitation was already used, has expired or was revoked; ask for a new one");
	else
		return pending;
	return NULL;
}

static void handle_invitation_preview(struct api_request *r)
{
	const struct pending *pending = find_usable(r);

	if (pending)
		api_reply_json(
			r, 200, invitation_json(r->coordinator->registry, pending->invitation));
}

/* No key was made, so the link can be used again. */
static void give_back(struct api_request *r)
{
	const struct pending *pending = r->context;
	struct store_batch *b = store_batch_new(r->coordinator->store);

	if (inviter_of(r->coordinator, pending->invitation))
		put(r->coordinator, b, pending->invitation, pending->secret);
	store_submit(r->coordinator->store, b, STORE_EVENTUALLY, NULL, NULL);
	reply_store_error(r);
}

/* Nobody gets the key of a wall screen: its session is the only access. */
static void begun_cb(struct api_request *r, json_t *session)
{
	const struct pending *pending = r->context;

	if (!is_for_wall(pending->invitation))
		json_object_set_new(session, "secret", json_string(pending->key_secret));
	api_reply_json(r, 201, session);
}

/* Equal names in different organizations are different people. */
static bool has_organizations_of(const json_t *invitation, const struct api_key *key)
{
	return is_within(invitation, key->scope) &&
	       json_array_size(value_at(invitation, "key.organizations")) == key->organizations.n;
}

/* Another open invitation would let the holder of KEY in again after the key is removed. */
static void revoke_duplicates(struct api_request *r, const struct api_key *key)
{
	struct coordinator *c = r->coordinator;
	json_t *found = invitations_of(c, key->name), *invitation;
	size_t i;

	registry_set_author(c->registry, &(struct author){key->name, r->client_text, key->scope});
	json_array_foreach (found, i, invitation)
		if (has_organizations_of(invitation, key))
			withdraw(r, invitation, NULL);
	registry_set_author(c->registry, NULL);
	json_decref(found);
}

static void key_made_cb(void *arg, enum store_error error, const struct id *id)
{
	struct api_request *r = arg;
	const struct pending *pending = r->context;
	const struct api_key *key =
		error == STORE_OK ? objects_get(r->coordinator->registry, &key_type, id) : NULL;
	enum session_kind kind = pending->stay ? SESSION_LONG : SESSION_SHORT;

	if (!key) {
		give_back(r);
		return;
	}
	revoke_duplicates(r, key);
	session_begin(r, key, is_for_wall(pending->invitation) ? SESSION_WALL : kind,
		api_header(r, "Origin"), begun_cb);
}

static void spent_cb(void *arg, enum store_error error)
{
	struct api_request *r = arg;
	struct registry *registry = r->coordinator->registry;
	struct pending *pending = r->context;
	const struct api_key *inviter = inviter_of(r->coordinator, pending->invitation);
	int result = -1;

	if (error == STORE_OK && inviter) {
		registry_set_author(
			registry, &(struct author){inviter->name, r->client_text, inviter->scope});
		result = registry_add_key(registry, json_object_get(pending->invitation, "key"),
			pending->key_secret, &(struct problems){0}, key_made_cb, r);
		registry_set_author(registry, NULL);
	}
	if (result == -1)
		give_back(r);
}

static void handle_invitation_accept(struct api_request *r)
{
	const struct pending *pending = find_usable(r);

	if (!pending)
		return;
	struct id id = id_at(pending->invitation, "id");

	secret_urls_revoke(r->coordinator->links, &id, spent_cb, r);
}

/* ---- personal data */

void invitations_mention(struct coordinator *c, const char *person, json_t *mentions)
{
	json_t *found = invitations_of(c, person), *invitation;
	size_t i;

	json_array_foreach (found, i, invitation)
		json_array_append_new(
			mentions, json_pack("{s:s, s:O}", "what", "has the invitation", "name",
					  json_object_get(invitation, "id")));
	json_decref(found);
}

void invitations_forget(
	struct coordinator *c, const char *person, const char *somebody, struct store_batch *b)
{
	json_t *found = invitations_of(c, person), *invitation;
	char *from = json_quote("\"name\":", person, ""),
	     *to = json_quote("\"name\":", somebody, "");
	size_t i;

	json_array_foreach (found, i, invitation) {
		struct id id = id_at(invitation, "id");

		secret_urls_remove_id(c->links, b, &id);
	}
	store_replace_in_audit(b, "\"what\":\"" WHAT "\"", from, to);
	free(from);
	free(to);
	json_decref(found);
}

// clang-format off
static const struct route routes[] = {
	{"GET", API_V1 "/invitations", "listInvitations", ROLE_ADMIN, handle_invitations_list, .by_organization = true,
		.gives = "[invitation]", .summary = "The invitations that can still be accepted, without their links."},
	{"POST", API_V1 "/invitations", "createInvitation", ROLE_ADMIN, handle_invitations_create, .by_organization = true,
		.takes = "invitation_request", .body_max_bytes = BODY_SMALL_BYTES, .gives = "invitation", .status = 201,
		.statuses = "422", .summary = "Invites a person or a wall screen; only this response has the link."},
	{"DELETE", API_V1 "/invitations/{invitation}", "deleteInvitation", ROLE_ADMIN, handle_invitation_delete,
		.by_organization = true, .summary = "Revokes an invitation."},
	{"POST", API_V1 "/invitation/preview", "previewInvitation", NO_KEY, handle_invitation_preview, .takes = "invitation_use",
		.body_max_bytes = BODY_SMALL_BYTES, .gives = "invitation", .statuses = "403 422",
		.summary = "Shows an invitation to anyone with its link, without using it."},
	{"POST", API_V1 "/invitation/accept", "acceptInvitation", NO_KEY, handle_invitation_accept, .takes = "invitation_use",
		.body_max_bytes = BODY_SMALL_BYTES, .gives = "session", .status = 201, .statuses = "403 422",
		.summary = "Uses an invitation: creates its API key, and logs the browser in."},
	{0},
};
// clang-format on
const struct api_resource invitations_resource = {"keys", routes};
