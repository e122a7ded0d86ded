// SPDX-License-Identifier: MIT
/*
 * Secrets: named values for the credentials of monitors. They are written and never read: no route
 * and no error shows a value. With the key of an organization, NAME means its secret
 * ORGANIZATION/NAME.
 */
#include "coordinator/api/objects.h"

#include "coordinator/api/warnings/review.h"
#include "coordinator/registry/files/leftovers.h"
#include "coordinator/registry/references.h"
#include "coordinator/registry/secrets/secret_fitting.h"
#include "coordinator/registry/shown.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/member.h"
#include "proto/base/task.h"
#include "quorate/limits.h"

#include <openssl/crypto.h>
#include <stdlib.h>
#include <string.h>

#define USED_BY_MAX 100

/* ---- whose it is */

static bool sees(const struct api_request *r, const char *name)
{
	return registry_owns_named(caller_scope(r), name, ORGANIZATION_DEFAULT);
}

/* The whole name of the secret that the address names; NULL: the caller does not see it. A new
 * text. */
static char *whole_name(const struct api_request *r)
{
	const char *name = r->params[0], *scope = caller_scope(r);

	if (!strchr(name, '/') && !scope_is_wide(scope) && strcmp(scope, ORGANIZATION_DEFAULT) != 0)
		return mem_printf("%s/%s", scope, name);
	return sees(r, name) ? mem_strdup(name) : NULL;
}

/* Keeps the whole name as the request's context. Returns false after answering. */
static bool name_secret(struct api_request *r)
{
	char *name = whole_name(r);

	if (!name) {
		reply_not_found(r, "secret");
		return false;
	}
	api_keep(r, name, free);
	return true;
}

bool may_change_secrets(struct api_request *r)
{
	if (!caller_scope(r) || r->key->rights >= ROLE_ADMIN)
		return true;
	api_refuse(r, 403, "forbidden",
		"changing the secrets of an organization needs a key of role admin");
	return false;
}

/* ---- who uses what */

static json_t *secret_json_counted(struct registry *registry, const struct secret *secret)
{
	json_t *out = schema_encode(&secret_schema, SCHEMA_FULL, secret);

	json_object_set_new(out, "monitors",
		json_integer(
			(json_int_t)references_count(registry, REFERENT_SECRET, secret->name)));
	return out;
}

/* With the names of its monitors. */
static json_t *secret_json_whole(struct registry *registry, const struct secret *secret)
{
	json_t *out = secret_json_counted(registry, secret), *used_by = json_array();

	for (const struct reference *at = references_first(registry, REFERENT_SECRET, secret->name);
		at && json_array_size(used_by) < USED_BY_MAX; at = at->next)
		json_array_append_new(used_by, json_string(shown_monitor(&at->entry->m)->name));
	json_object_set_new(out, "used_by", used_by);
	return out;
}

/* ---- the routes */

static bool list_secrets(struct listing *l)
{
	struct registry *registry = l->r->coordinator->registry;

	OBJECTS_FOREACH (registry, &secret_type, const struct secret, s)
		if (sees(l->r, s->name))
			json_array_append_new(l->items, secret_json_counted(registry, s));
	return false;
}

static void handle_secrets_list(struct api_request *r)
{
	listing_start(mem_alloc(sizeof(struct listing)), r, list_secrets);
}

static void handle_secret_get(struct api_request *r)
{
	struct registry *registry = r->coordinator->registry;
	const struct secret *secret;

	if (!name_secret(r))
		return;
	secret = registry_secret(registry, r->context);
	object_set_etag(r, &secret_type, secret);
	if (secret)
		api_reply_json(r, 200, secret_json_whole(registry, secret));
	else
		reply_not_found(r, "secret");
}

static void reply_set(struct api_request *r, enum store_error error, bool is_replaced)
{
	struct registry *registry = r->coordinator->registry;
	const struct secret *secret =
		error == STORE_OK ? registry_secret(registry, r->context) : NULL;

	object_set_etag(r, &secret_type, secret);
	if (!secret) {
		reply_store_error(r);
		return;
	}
	struct review *review = review_new(r);

	review_add_secret(review, secret, is_replaced);
	review_reply(
		r, review, secret->revision == 1 ? 201 : 200, secret_json_whole(registry, secret));
}

static void set_cb(void *r, enum store_error error, const struct id *id UNUSED)
{
	reply_set(r, error, false);
}

static void replaced_cb(void *r, enum store_error error, const struct id *id UNUSED)
{
	reply_set(r, error, true);
}

static bool has_value(const struct secret *secret, const char *value)
{
	size_t n = strlen(secret->value);

	return strlen(value) == n && CRYPTO_memcmp(secret->value, value, n) == 0;
}

/* Values cannot be read, so a client needs this to find out whether it has anything to change. */
static json_t *staged_json(struct api_request *r, const struct staged *staged)
{
	bool same =
		staged->old && has_value(staged->old, ((const struct secret *)staged->now)->value);
	const char *kind = !staged->old ? "create" : same ? "unchanged" : "update";
	json_t *out = secret_json_whole(r->coordinator->registry, same ? staged->old : staged->now);

	json_object_set_new(out, "kind", json_string(kind));
	return out;
}

/* FITTING may be NULL. */
static void put_secret(struct api_request *r, bool dry_run, const struct secret_fitting *fitting)
{
	const struct put put = {.type = &secret_type,
		.in = r->body,
		.name = r->context,
		.prepared = fitting,
		.force = true};
	const struct secret *old = registry_secret(r->coordinator->registry, r->context);
	bool is_replaced = old && !has_value(old, member_text_or_empty(r->body, "value"));

	if (dry_run)
		object_dry_run(r, &put, staged_json);
	else
		object_put(r, &put, is_replaced ? replaced_cb : set_cb);
}

/* A request that sets a secret with too many users for one turn of the loop. */
struct secret_request {
	struct api_request *r;
	struct task task;
	struct secret_fitting *fitting;
	bool dry_run;
};

static void secret_request_free(void *arg)
{
	struct secret_request *s = arg;

	task_stop(&s->task);
	secret_fitting_free(s->fitting);
	free(s);
}

static bool fit_next(void *arg)
{
	struct secret_request *s = arg;
	const struct secret_request own = *s;
	struct api_request *r = s->r;
	struct registry *registry = r->coordinator->registry;

	if (secret_fitting_step(s->fitting))
		return true;
	s->fitting = NULL;
	if (name_secret(r)) { /* this frees S */
		registry_set_author(registry, &(struct author){r->by, r->client_text, r->scope});
		put_secret(r, own.dry_run, own.fitting);
		registry_set_author(registry, NULL);
	}
	secret_fitting_free(own.fitting);
	return false;
}

static void handle_secret_put(struct api_request *r)
{
	bool dry_run;

	if (!query_bool(r, "dry_run", &dry_run) || !may_change_secrets(r) || !name_secret(r))
		return;
	struct secret_fitting *fitting = secret_fitting_new(
		r->coordinator->registry, r->context, member_text(r->body, "value"));

	if (!fitting) {
		put_secret(r, dry_run, NULL);
		return;
	}
	struct secret_request *s = api_keep(r, mem_alloc(sizeof(*s)), secret_request_free);

	*s = (struct secret_request){.r = r, .fitting = fitting, .dry_run = dry_run};
	api_start_task(r, &s->task, fit_next, s);
}

static void leftovers_deleted_cb(void *arg, enum store_error error)
{
	reply_removed(arg, error, &(struct id){{0}});
}

static void handle_secret_delete(struct api_request *r)
{
	struct registry *registry = r->coordinator->registry;
	struct problems problems = {0};

	if (!may_change_secrets(r) || !name_secret(r))
		return;
	const struct secret *secret = registry_secret(registry, r->context);
	if (!secret && leftovers_delete_secret(registry, r->context, leftovers_deleted_cb, r))
		return;
	if (!secret)
		reply_not_found(r, "secret");
	else if (object_check_if_match(r, &secret_type, secret) &&
		 registry_remove(
			 registry, &secret_type, &secret->id, &problems, reply_removed, r) == -1)
		reply_invalid(r, &problems);
}

/* JSON may take six bytes for one. */
#define SECRET_BODY_BYTES ((size_t)6 * SECRET_VALUE_MAX_BYTES + 64)

// clang-format off
static const struct route routes[] = {
	{"GET", API_V1 "/secrets", "listSecrets", ROLE_VIEWER, handle_secrets_list, .by_organization = true, .gives = "[secret]",
		.summary = "All secrets, without their values, and how many monitors use each."},
	{"GET", API_V1 "/secrets/{secret}", "getSecret", ROLE_VIEWER, handle_secret_get, .by_organization = true, .gives = "secret",
		.summary = "One secret, by name (a slash in it as %2F), without its value; and who uses it."},
	{"PUT", API_V1 "/secrets/{secret}", "setSecret", ROLE_EDITOR, handle_secret_put, .by_organization = true,
		.query = "dry_run", .takes = "secret_value", .body_max_bytes = SECRET_BODY_BYTES, .gives = "secret",
		.statuses = "201 412 422 503",
		.summary = "Sets the value of a secret, and creates it if necessary (201); the probes that use it get the value immediately."},
	{"DELETE", API_V1 "/secrets/{secret}", "deleteSecret", ROLE_EDITOR, handle_secret_delete, .by_organization = true,
		.statuses = "412 422 503", .summary = "Removes a secret that no monitor or channel uses."},
	{0},
};
// clang-format on
const struct api_resource secrets_resource = {"secrets", routes};
