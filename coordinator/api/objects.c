// SPDX-License-Identifier: MIT
#include "coordinator/api/objects.h"

#include "coordinator/api/warnings/review.h"
#include "coordinator/registry/by_provider.h"
#include "coordinator/registry/receivers/customer_guard.h"
#include "coordinator/registry/names/empty_selectors.h"
#include "coordinator/statuspages/statuspages.h"
#include "proto/base/clock.h"
#include "proto/base/json_edit.h"
#include "proto/base/mem.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define ETAG_SIZE 24

/* A channel that no route leads to any more still gets its queued messages and recoveries, so it
 * stays guarded until then. */
static void check_guard(const struct coordinator *c, const struct object_type *type,
	const struct draft *d, struct problems *p)
{
	if (!d->scope || !registry_owns(d->scope, ORGANIZATION_DEFAULT))
		return;
	json_t *held = alerts_provider_channels(c->alerts, d->scope);

	notify_add_provider_channels(c->notify, d->scope, held);
	if (type == &secret_type)
		guard_check_secret(
			d->registry, d->scope, object_name(type, d->object), held, "name", p);
	else if (json_object_size(held) > 0)
		guard_check_receivers(d->scope, d->old, d->object, held, p);
	json_decref(held);
}

static void check(
	void *arg, const struct object_type *type, const struct draft *d, struct problems *p)
{
	const struct receivers *receivers = d->object;
	const struct secret *secret = d->object;

	if (type == &receivers_type || type == &secret_type)
		check_guard(arg, type, d, p);
	if (p->total)
		return;
	if (type == &receivers_type)
		notify_check_receivers(d->registry, receivers, p);
	else if (type == &secret_type)
		notify_check_secret(d->registry, secret, p);
	else if (type == &status_page_type)
		statuspages_check_host(arg, d->object, d->old, p);
	if (type == &status_page_type)
		statuspages_check_channel(arg, d, p);
}

static void check_removal(
	void *arg, const struct object_type *type, const void *old, struct problems *p)
{
	if (type == &status_page_type)
		statuspages_refuse_loss(arg, old, p);
}

struct actor api_actor(const struct api_request *r)
{
	return (struct actor){.scope = caller_scope(r),
		.name = r->by,
		.check = check,
		.check_removal = check_removal,
		.arg = r->coordinator};
}

/* ---- conditional requests */

/* A hash of the stored definition without secrets, so that it does not change with computed
 * members. */
static void format_etag(const struct object_type *type, const void *object, char etag[ETAG_SIZE])
{
	json_t *document = schema_encode(type->schema, SCHEMA_REDACT | SCHEMA_FULL, object);
	char *text = json_text(document, JSON_SORT_KEYS);

	snprintf(etag, ETAG_SIZE, "\"%016" PRIx64 "\"", hash_text(text));
	free(text);
}

void object_set_etag(struct api_request *r, const struct object_type *type, const void *object)
{
	char etag[ETAG_SIZE];

	if (!object)
		return;
	format_etag(type, object, etag);
	api_set_header(r, "ETag", etag);
}

/* RFC 9110, section 13.1.1: a list of entity tags, or "*". */
bool etag_is_listed(const char *header, const char *etag)
{
	for (const char *p = header; *p; p += strcspn(p, ","), p += *p == ',') {
		p += strspn(p, " \t");
		size_t n = strcspn(p, ", \t");

		if ((n == 1 && *p == '*') || (n == strlen(etag) && memcmp(p, etag, n) == 0))
			return true;
	}
	return false;
}

bool object_check_if_match(
	struct api_request *r, const struct object_type *type, const void *object)
{
	const char *header = api_header(r, "If-Match");
	char etag[ETAG_SIZE];

	if (!header)
		return true;
	if (object) {
		format_etag(type, object, etag);
		if (etag_is_listed(header, etag))
			return true;
	}
	object_set_etag(r, type, object);
	api_refuse(r, 412, "changed-meanwhile",
		"the object was changed or removed since it was read, so nothing was stored: read it again (If-Match was %.60s)",
		header);
	return false;
}

/* ---- handlers */

json_t *object_json(struct api_request *r, const void *object, bool listed)
{
	const struct object_view *view = r->view;

	if (view->to_json)
		return view->to_json(r, object, listed);
	json_t *out = schema_encode(
		view->type->schema, SCHEMA_REDACT | (view->full ? SCHEMA_FULL : 0), object);

	if (view->about)
		coverage_describe(r, (const void *)((const char *)object + view->about), out);
	return out;
}

static void reply_object(struct api_request *r, int status, const void *object)
{
	json_t *out = object_json(r, object, false);

	json_add_warnings_of(out, r->warnings);
	object_set_etag(r, r->view->type, object);
	api_reply_json(r, status, out);
}

static json_t *list_item(struct listing *l, const struct id *id)
{
	const struct object_view *view = l->r->view;
	const void *object = objects_get(l->r->coordinator->registry, view->type, id);

	return object ? object_json(l->r, object, true) : NULL;
}

void object_list(struct api_request *r)
{
	const struct object_type *type = r->view->type;
	struct buf ids;

	buf_init(&ids, LIST_MAX_BYTES);
	OBJECTS_FOREACH (r->coordinator->registry, type, const void, object)
		if (object_is_visible(type, object, caller_scope(r)) &&
			!(r->view->has_expired && r->view->has_expired(object, clock_wall_ms())))
			ensure(buf_add(&ids, object, sizeof(struct id)) == 0);
	listing_start_ids(r, &ids, list_item);
}

void *object_of_path(struct api_request *r)
{
	const struct object_type *type = r->view->type;
	void *object = objects_find(r->coordinator->registry, type, caller_scope(r), r->params[0]);

	if (!object)
		reply_not_found(r, type->noun);
	return object;
}

void object_get(struct api_request *r)
{
	const void *object = object_of_path(r);

	if (object)
		reply_object(r, 200, object);
}

const void *object_stored(struct api_request *r, enum store_error error, const struct id *id)
{
	const void *object =
		error == STORE_OK ? objects_get(r->coordinator->registry, r->view->type, id) : NULL;

	if (!object)
		reply_store_error(r);
	return object;
}

void object_stored_cb(void *request, enum store_error error, const struct id *id)
{
	struct api_request *r = request;
	const void *object = object_stored(r, error, id);

	if (object)
		reply_object(r, r->status, object);
}

static void note_warnings(struct api_request *r, const struct staged *staged)
{
	json_t *changes = staged->old ? staged_changes(staged) : NULL;
	bool is_same = changes && json_array_size(changes) == 0;

	json_decref(changes);
	if (is_same)
		return;
	json_decref(r->warnings);
	r->warnings = json_object();
	empty_selectors_warn(r->coordinator->registry, staged->type, staged->now, r->warnings);
	if (staged->type->coverage)
		coverage_warn_of_defaults(r->coordinator->registry, caller_scope(r),
			(const void *)((const char *)staged->now + staged->type->coverage), r->body,
			r->warnings);
	review_warn_of_installation(r->coordinator, staged, r->warnings);
}

void object_put(struct api_request *r, const struct put *put, registry_done_fn done)
{
	const struct actor actor = api_actor(r);
	struct transaction *t = transaction_new(r->coordinator->registry, &actor);
	bool replaces = strcmp(r->method, "PUT") == 0;
	json_t *in = json_copy((json_t *)(uintptr_t)put->in);
	struct problems problems = {0};
	const struct staged *staged;
	struct put own = *put;

	for (size_t i = 0;
		replaces && r->view && i < ARRAY_LEN(r->view->computed) && r->view->computed[i];
		i++)
		json_object_del(in, r->view->computed[i]);
	own.in = in;
	own.force = true;
	staged = transaction_put(t, &own, &problems);
	json_decref(in);
	if (transaction_check(t, &problems) == -1) {
		reply_invalid(r, &problems);
	} else if (!replaces || object_check_if_match(r, put->type, staged->old)) {
		note_warnings(r, staged);
		ensure(transaction_commit(t, done, r) == 0);
		return;
	}
	transaction_free(t);
}

void object_dry_run(struct api_request *r, const struct put *put,
	json_t *(*show)(struct api_request *r, const struct staged *staged))
{
	const struct actor actor = api_actor(r);
	struct transaction *t = transaction_new(r->coordinator->registry, &actor);
	struct problems problems = {0};
	const struct staged *staged = transaction_put(t, put, &problems);

	if (transaction_check(t, &problems) == 0)
		api_reply_json(r, 200, show(r, staged));
	else
		reply_invalid(r, &problems);
	transaction_free(t);
}

void object_create(struct api_request *r)
{
	object_put(r, &(struct put){.type = r->view->type, .in = r->body, .fresh = true},
		object_stored_cb);
}

void object_delete(struct api_request *r)
{
	struct registry *registry = r->coordinator->registry;
	const struct object_type *type = r->view->type;
	const struct id *id = object_of_path(r);
	struct problems problems = {0};

	if (!id)
		return;
	if (!object_is_owned(type, id, caller_scope(r)) ||
		registry_is_leaving(registry, type->kind, id)) {
		reply_not_found(r, type->noun);
		return;
	}
	by_provider_check(registry, type, caller_scope(r), id, nullptr, &problems);
	if (problems.total ||
		(object_check_if_match(r, type, id) &&
			registry_remove(registry, type, id, &problems, reply_removed, r) == -1))
		reply_invalid(r, &problems);
}
