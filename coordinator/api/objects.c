// SPDX-License-Identifier: MIT
#include "coordinator/api/objects.h"

#include "coordinator/registry/receivers.h"
#include "coordinator/statuspages/statuspages.h"
#include "proto/base/mem.h"

static void check(
	void *arg, const struct object_type *type, const struct draft *d, struct problems *p)
{
	const struct receivers *receivers = d->object;
	const struct secret *secret = d->object;

	if (type == &receivers_type)
		notify_check_channels(d->registry, receivers->channels, p);
	else if (type == &secret_type)
		notify_check_secret(d->registry, secret->name, secret->value, p);
	else if (type == &status_page_type)
		statuspages_check_host(arg, d->object, d->old, p);
}

struct actor api_actor(const struct api_request *r)
{
	return (struct actor){
		.scope = caller_scope(r), .name = r->by, .check = check, .arg = r->coordinator};
}

static json_t *list_item(struct listing *l, const struct id *id)
{
	const struct object_view *view = l->r->view;
	const void *object = objects_get(l->r->coordinator->registry, view->type, id);

	return object ? view->to_json(l->r, object, true) : NULL;
}

void object_list(struct api_request *r)
{
	const struct object_type *type = r->view->type;
	struct buf ids;

	buf_init(&ids, LIST_MAX_BYTES);
	OBJECTS_FOREACH (r->coordinator->registry, type, const void, object)
		if (object_is_visible(type, object, caller_scope(r)))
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
		api_reply_json(r, 200, r->view->to_json(r, object, false));
}

static void reply_stored(
	struct api_request *r, int status, enum store_error error, const struct id *id)
{
	const struct object_view *view = r->view;
	const void *object =
		error == STORE_OK ? objects_get(r->coordinator->registry, view->type, id) : NULL;

	if (object)
		api_reply_json(r, status, view->to_json(r, object, false));
	else
		reply_store_error(r);
}

void object_created_cb(void *request, enum store_error error, const struct id *id)
{
	reply_stored(request, 201, error, id);
}

void object_changed_cb(void *request, enum store_error error, const struct id *id)
{
	reply_stored(request, 200, error, id);
}

void object_put(struct api_request *r, const struct put *put, registry_done_fn done)
{
	const struct actor actor = api_actor(r);
	struct problems problems = {0};

	if (registry_put(r->coordinator->registry, &actor, put, &problems, done, r) == -1)
		reply_invalid(r, &problems);
}

void object_create(struct api_request *r)
{
	object_put(r, &(struct put){.type = r->view->type, .in = r->body, .fresh = true},
		object_created_cb);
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
		registry_is_leaving(registry, type->kind, id))
		reply_not_found(r, type->noun);
	else if (registry_remove(registry, type, id, &problems, reply_removed, r) == -1)
		reply_invalid(r, &problems);
}
