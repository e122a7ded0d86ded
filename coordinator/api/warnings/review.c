// SPDX-License-Identifier: MIT
#include "coordinator/api/warnings/internal.h"

#include "proto/base/json_edit.h"
#include "proto/base/mem.h"
#include "proto/base/task.h"

#include <stdlib.h>
#include <string.h>

struct review *review_new(struct api_request *r)
{
	struct review *v = mem_alloc(sizeof(*v));

	*v = (struct review){.r = r, .c = r->coordinator, .by_monitor = json_object()};
	v->reach = reach_change_new(v->c, r->scope, unnotified_note_loss, v);
	return v;
}

static void review_forget(struct review *v)
{
	reach_change_free(v->reach);
	findings_clear(v);
	unnotified_clear(v);
}

void review_free(struct review *v)
{
	if (!v)
		return;
	review_forget(v);
	unreachable_clear(v);
	json_decref(v->by_monitor);
	free(v);
}

void review_begin_apply(struct review *v, const json_t *results)
{
	review_forget(v);
	unreachable_restart(v);
	v->reach = reach_change_new(v->c, v->r->scope, unnotified_note_loss, v);
	v->is_apply = true;
	v->results = results;
}

void review_add_receivers(
	struct review *v, const struct receivers *old, const struct receivers *now)
{
	unreachable_examine(v, old, now, NULL);
	unused_examine(v, old, now);
	incidents_examine_receivers(v, old, now);
	reach_change_add_receivers(v->reach, old, now);
}

void review_add_monitor(struct review *v, const struct monitor *old, const struct monitor *now)
{
	if (now)
		unchecked_examine(v, old, now);
	if (old)
		links_examine(v, old, now);
	reach_change_add_monitor(v->reach, old, now);
}

void review_add_secret(struct review *v, const struct secret *secret, bool is_replaced)
{
	const char *slash = strchr(secret->name, '/');
	char *owner = slash ? mem_strndup(secret->name, (size_t)(slash - secret->name))
			    : mem_strdup(ORGANIZATION_DEFAULT);
	const struct receivers *rc = registry_receivers(v->c->registry, owner);

	if (rc)
		unreachable_examine(v, NULL, rc, secret->name);
	if (rc && is_replaced)
		incidents_examine_secret(v, rc, secret->name);
	free(owner);
}

bool review_step(struct review *v)
{
	return reach_change_step(v->reach);
}

void review_finish(struct review *v, json_t *out)
{
	unnotified_finish(v);
	unreachable_finish(v);
	findings_write(v, out);
}

void review_warn_of_monitor(const struct review *v, const struct id *id, json_t *out)
{
	char text[ID_TEXT_SIZE];

	if (json_object_size(v->by_monitor) > 0)
		json_add_warnings_of(out, json_object_get(v->by_monitor, id_format(id, text)));
}

/* ---- the response to a single change */

struct review_response {
	struct review *review;
	struct task task;
	int status;
	json_t *body;
};

static bool response_step(void *response);

static void resume_response(void *response)
{
	struct review_response *p = response;

	api_start_task(p->review->r, &p->task, response_step, p);
}

static bool response_step(void *response)
{
	struct review_response *p = response;

	if (review_step(p->review))
		return true;
	if (review_wait(p->review, resume_response, p))
		return false;
	review_finish(p->review, p->body);
	api_reply_json(p->review->r, p->status, json_incref(p->body));
	return false;
}

static void response_free(void *response)
{
	struct review_response *p = response;

	task_stop(&p->task);
	review_free(p->review);
	json_decref(p->body);
	free(p);
}

void review_reply(struct api_request *r, struct review *v, int status, json_t *body)
{
	struct review_response *p = mem_alloc(sizeof(*p));

	*p = (struct review_response){.review = v, .status = status, .body = body};
	api_keep(r, p, response_free);
	resume_response(p);
}
