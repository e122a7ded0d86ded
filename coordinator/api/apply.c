// SPDX-License-Identifier: MIT
/*
 * Registers many monitors in one request, all or none: {"monitors": [...], "dry_run": bool}. The
 * answer says for each monitor what has happened (or would happen), and for an update what
 * changes. Secrets are compared, but shown as "[redacted]".
 *
 * This is the largest piece of work that a client can ask for. So it is a chore: one monitor at a time,
 * while the loop goes on.
 */
#include "coordinator/api/handlers.h"

#include "coordinator/explain/rule_words.h"
#include "proto/base/buf.h"
#include "proto/base/chore.h"
#include "proto/base/mem.h"
#include "quorate/limits.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <utlist.h>

/* IN: the monitor as it was written. */
static json_t *item_json(struct registry *registry, const struct plan_item *item, const json_t *in)
{
	const struct registered *old =
		item->kind == PLAN_UPDATE ? registry_monitor(registry, &item->m.id) : NULL;
	char id[ID_TEXT_SIZE];
	json_t *out = json_pack("{s:s, s:s, s:s, s:s, s:o}", "kind", plan_kind_names[item->kind],
		"name", item->m.name, "organization", item->m.organization, "id",
		id_format(&item->m.id, id), "changes",
		old ? monitor_changes(&old->m, &item->m) : json_array());

	if (item->kind == PLAN_REMOVE)
		return out;
	if (item->kind != PLAN_UNCHANGED)
		json_object_set_new(out, "rule", rule_of_monitor(registry, &item->m));
	monitor_set_warnings(out, &item->m, in);
	return out;
}

/* ---- the request, step by step */

#define REPLANS_MAX            5 /* because others keep changing monitors */
#define APPLY_ANSWER_MAX_BYTES (64 << 20)
#define END_BYTES              16 /* of the answer */

/* What the API is doing for one request. Each pass takes one monitor after the other. */
struct apply {
	struct api_request *r;
	struct chore chore;
	const json_t *monitors; /* of the request's body */
	char *scope;            /* of the sender's key, see registry_sees() */
	struct plan_source source;
	bool dry_run, changes;
	int replans;
	json_t *inputs; /* the monitors as the registry takes them */
	struct problems problems;
	struct planning *planning;
	struct plan *plan;
	size_t shown, cleared;
	bool settled; /* the plan is what is done: from here on the inputs are not needed any more */
	bool storing; /* the change is on its way to the disk */
	enum store_error error;
	struct buf answer;
	struct apply *prev, *next; /* in coordinator.applying */
};

static bool is_source(const json_t *value)
{
	const char *text = json_string_value(value), *c = text;

	while (c && (unsigned char)*c >= ' ')
		c++;
	return c && *c == '\0' && c > text && c - text <= NAME_MAX_BYTES;
}

static void read_option(
	const char *name, const json_t *value, struct plan_source *source, struct problems *p)
{
	if (strcmp(name, "dry_run") == 0 || strcmp(name, "prune") == 0 ||
		strcmp(name, "own_only") == 0) {
		if (!json_is_boolean(value))
			problems_add(p, name, "accepted: true or false");
		else if (*name == 'p')
			source->prune = json_is_true(value);
		else if (*name == 'o')
			source->own_only = json_is_true(value);
	} else if (strcmp(name, "source") == 0) {
		source->name = json_string_value(value);
		if (!is_source(value))
			problems_add(p, name, "accepted: a text of 1 to %d bytes in one line",
				NAME_MAX_BYTES);
	} else if (strcmp(name, "prune_max") == 0) {
		source->prune_max = json_integer_value(value);
		if (!json_is_integer(value) || source->prune_max < 0)
			problems_add(p, name, "accepted: a number of monitors");
	} else {
		problems_add(p, name,
			"unknown option; accepted: monitors, dry_run, source, prune, prune_max, "
			"own_only");
	}
}

/* Checks the members of the body itself; the registry checks the monitors. */
static bool read_body(struct api_request *r, const json_t **monitors, struct plan_source *source)
{
	struct problems problems = {0};
	const char *name;
	json_t *value;

	*monitors = json_object_get(r->body, "monitors");
	if (!json_is_object(r->body))
		problems_add(&problems, "",
			"accepted: an object {\"monitors\": [...], \"dry_run\": true or false}");
	else if (!json_is_array(*monitors))
		problems_add(&problems, "monitors", "%s; accepted: a list of monitors",
			*monitors ? "not a list" : "missing");
	json_object_foreach ((json_t *)(uintptr_t)r->body, name, value)
		if (strcmp(name, "monitors") != 0)
			read_option(name, value, source, &problems);
	if ((source->prune || source->own_only) && !source->name)
		problems_add(&problems, "source", "missing: which source the monitors are %s",
			source->prune ? "pruned by" : "of");
	if (problems.total == 0)
		return true;
	reply_invalid(r, &problems);
	return false;
}

static void apply_free(void *arg)
{
	struct apply *a = arg;

	chore_stop(&a->chore);
	if (a->planning)
		registry_planning_free(a->planning);
	if (a->plan)
		registry_plan_free(a->plan);
	DL_DELETE(a->r->coordinator->applying, a);
	json_decref(a->inputs);
	buf_clear(&a->answer);
	free(a->scope);
	free(a);
}

/* The stored monitor that IN describes, in the organization that it names. */
static const struct monitor *stored_for(const struct apply *a, const json_t *in)
{
	struct registry *registry = a->r->coordinator->registry;
	const char *external_id = json_string_value(json_object_get(in, "external_id"));
	const char *name = json_string_value(json_object_get(in, "name"));
	const char *owner = json_string_value(json_object_get(in, "organization"));
	const struct registered *found = NULL;

	if (!owner)
		owner = a->scope ? a->scope : ORGANIZATION_DEFAULT;
	if (!registry_sees(a->scope, owner)) /* or it is missing, and there are several */
		return NULL;
	if (external_id)
		found = registry_monitor_by_external_id(registry, owner, external_id);
	if (!found && name)
		found = registry_monitor_by_name(registry, owner, name);
	return found ? &found->m : NULL;
}

static void read_one(struct apply *a)
{
	size_t i = json_array_size(a->inputs);
	const json_t *in = json_array_get(a->monitors, i);
	char path[32];

	snprintf(path, sizeof(path), "monitors[%zu]", i);
	json_array_append_new(a->inputs, monitor_input(a->r->coordinator->registry, a->scope, in,
						 stored_for(a, in), path, &a->problems));
}

static void show_one(struct apply *a)
{
	const struct plan_item *item = &a->plan->item[a->shown];
	json_t *shown =
		item_json(a->r->coordinator->registry, item, json_array_get(a->inputs, a->shown));
	char *text = json_dumps(shown, JSON_COMPACT);

	ensure(text);
	a->changes = a->changes || item->kind != PLAN_UNCHANGED;
	if (buf_printf(&a->answer, "%s%s", a->shown > 0 ? "," : "{\"items\":[", text) == -1 ||
		a->answer.size_bytes + END_BYTES > APPLY_ANSWER_MAX_BYTES)
		problems_add(&a->problems, "monitors",
			"the answer would be larger than %d MiB; apply them in several parts",
			APPLY_ANSWER_MAX_BYTES >> 20);
	a->shown++;
	free(text);
	json_decref(shown);
}

/* Whether the plan is not needed any more when all of it was shown. */
static bool is_only_shown(const struct apply *a)
{
	return a->dry_run || !a->changes;
}

/* To free everything at the end would hold the loop. */
static void clear_one(struct apply *a)
{
	if (is_only_shown(a))
		registry_plan_empty(&a->plan->item[a->cleared]);
	json_array_set_new(a->inputs, a->cleared, json_null());
	json_array_set_new((json_t *)(uintptr_t)a->monitors, a->cleared, json_null());
	a->cleared++;
}

static void answer_items(struct api_request *r)
{
	struct apply *a = r->context;

	ensure(buf_printf(&a->answer, "%s", a->shown > 0 ? "]}\n" : "{\"items\":[]}\n") == 0);
	api_reply_parts(r, 200, "application/json", &a->answer, 1);
}

/* The answer waits for the disk, and until the inputs are cleared. */
static void answer_when_done(struct apply *a)
{
	if (a->storing || a->cleared < a->shown)
		return;
	if (a->error == STORE_OK)
		answer_items(a->r);
	else
		reply_store_error(a->r);
}

static void applied_cb(void *arg, enum store_error error, const struct id *id UNUSED)
{
	struct api_request *r = arg;
	struct apply *a = r->context;

	a->storing = false;
	a->error = error;
	answer_when_done(a);
}

/* Returns false after answering that this is not possible now. */
static bool commit(struct apply *a)
{
	struct registry *registry = a->r->coordinator->registry;
	struct plan *plan = a->plan;
	int committed;

	a->plan = NULL;
	a->storing = true;
	registry_set_author(registry, &(struct author){a->r->by, a->r->client_text, a->r->scope});
	committed = registry_commit(registry, plan, applied_cb, a->r);
	registry_set_author(registry, NULL);
	if (committed == 0)
		return true;
	api_problem(a->r, 409, "conflict",
		"somebody else is changing one of these monitors right now; nothing was "
		"stored: try again",
		NULL);
	return false;
}

/* The plan is complete, and so is the answer. */
static bool settle(struct apply *a)
{
	a->settled = true;
	return is_only_shown(a) || commit(a);
}

/* Somebody has changed a monitor since the plan was made: its rules have to be looked at again. */
static void plan_again(struct apply *a)
{
	a->replans++;
	registry_plan_free(a->plan);
	a->plan = NULL;
	json_array_clear(a->inputs);
	buf_clear(&a->answer);
	buf_init(&a->answer, APPLY_ANSWER_MAX_BYTES);
	a->shown = 0;
	a->changes = false;
}

static bool clear_step(struct apply *a)
{
	if (a->cleared < a->shown) {
		clear_one(a);
		return true;
	}
	answer_when_done(a);
	return false;
}

/* Returns false when the request is answered, or waits for the disk. */
static bool apply_step(void *arg)
{
	struct apply *a = arg;
	struct registry *registry = a->r->coordinator->registry;

	api_still_working(a->r);
	if (a->settled)
		return clear_step(a);
	if (registry_is_changing(registry))
		return true;
	if (json_array_size(a->inputs) < json_array_size(a->monitors)) {
		read_one(a);
		return true;
	}
	if (!a->plan && !a->planning && a->problems.total == 0) {
		a->planning = registry_plan_begin(registry, a->inputs, NULL, "monitors");
		registry_plan_from(a->planning, &a->source);
	}
	if (a->planning && registry_plan_step(a->planning, &a->problems))
		return true;
	if (a->problems.total) {
		reply_invalid(a->r, &a->problems);
		return false;
	}
	if (a->planning)
		a->plan = registry_plan_end(a->planning);
	a->planning = NULL;
	if (a->shown < a->plan->n) {
		show_one(a);
		return true;
	}
	if (!a->dry_run && a->replans < REPLANS_MAX &&
		!registry_plan_is_current(registry, a->plan)) {
		plan_again(a);
		return true;
	}
	return settle(a);
}

static bool same_text(const char *a, const char *b)
{
	return a == b || (a && b && strcmp(a, b) == 0);
}

/* Whether N more monitors have to wait. An organization waits for its own requests, and hardly ever for those of others. */
static bool is_busy(const struct api_request *r, size_t n)
{
	const struct apply *a;
	size_t own = 0, all = 0;

	DL_FOREACH (r->coordinator->applying, a) {
		size_t more = json_array_size(a->monitors);
		all += more;
		own += same_text(a->scope, caller_scope(r)) ? more : 0;
	}
	return (own > 0 && own + n > APPLY_MAX) || (all > 0 && all + n > 4 * APPLY_MAX);
}

/* Refuses what is too much, before any work is done for it. */
static bool check_size(struct api_request *r, const json_t *monitors)
{
	size_t n = json_array_size(monitors);
	char detail[160];

	if (n > APPLY_MAX) {
		snprintf(detail, sizeof(detail),
			"%zu monitors in one request; accepted: at most %d: apply them in several "
			"parts",
			n, APPLY_MAX);
		api_problem(r, 413, "too-large", detail, NULL);
		return false;
	}
	if (is_busy(r, n)) {
		api_set_header(r, "Retry-After", "5");
		api_problem(
			r, 503, "busy", "other large requests are being applied; try again", NULL);
		return false;
	}
	return true;
}

static void handle_apply(struct api_request *r)
{
	struct plan_source source = {.prune_max = UNSET};
	const json_t *monitors;
	struct apply *a;

	if (!read_body(r, &monitors, &source) || !check_size(r, monitors))
		return;
	a = mem_alloc(sizeof(*a));
	a->r = r;
	a->monitors = monitors;
	a->dry_run = json_is_true(json_object_get(r->body, "dry_run"));
	a->scope = mem_strdup(caller_scope(r));
	a->source = source;
	a->source.scope = a->scope;
	a->inputs = json_array();
	buf_init(&a->answer, APPLY_ANSWER_MAX_BYTES);
	DL_APPEND(r->coordinator->applying, a);
	r->context = a;
	r->context_free = apply_free;
	api_start_chore(r, &a->chore, apply_step, a);
}

static const struct route routes[] = {
	{"POST", API_V1 "/apply", "applyMonitors", ROLE_EDITOR, handle_apply,
		.by_organization = true, .takes = "apply", .body_max_bytes = API_BODY_MAX_BYTES,
		.gives = "applied", .statuses = "409 422 503",
		.summary = "Creates and updates many monitors, all or nothing."},
	{0},
};
const struct api_resource apply_resource = {"monitors", routes};
