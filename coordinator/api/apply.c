// SPDX-License-Identifier: MIT
/*
 * Applies files: monitors and the other objects in one request and one transaction. The response says for each object what has
 * happened (or would happen), and for an update what changes. Secrets are compared, but shown as "[redacted]".
 *
 * This is the largest piece of work that a client can ask for. So it is an incremental task: one object at a time,
 * while the loop goes on.
 */
#include "coordinator/api/handlers.h"

#include "coordinator/api/first_results.h"
#include "coordinator/api/hidden_keys.h"
#include "coordinator/api/objects.h"
#include "coordinator/api/omissions.h"
#include "coordinator/api/warnings/apply_review.h"
#include "coordinator/explain/json.h"
#include "coordinator/explain/rule_words.h"
#include "coordinator/registry/files/apply.h"
#include "coordinator/registry/files/emptied.h"
#include "coordinator/registry/reporting/listings.h"
#include "coordinator/registry/mutes.h"
#include "coordinator/verdicts/probes/browser_load.h"
#include "coordinator/registry/receivers/receivers_people.h"
#include "proto/base/buf.h"
#include "proto/base/task.h"
#include "proto/base/dump.h"
#include "proto/base/i18n.h"
#include "proto/base/json_edit.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "quorate/limits.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <utlist.h>

/* The page behind a redirect may fail where the redirect has passed, and the file IN shows no cause. */
static void warn_of_following(
	const struct monitor *old, const struct monitor *now, const json_t *in, json_t *out)
{
	if (old->type == CHECK_HTTP && now->type == CHECK_HTTP && old->expect->follow <= 0 &&
		now->expect->follow > 0 && !value_at(in, "expect.follow"))
		json_add_warning(out, "expect.follow",
			json_string(tr(
				"it now follows redirects by default, and judges the last response; 'follow: false' keeps judging the first")));
}

/* IN: the monitor as it was written. */
static json_t *item_json(struct registry *registry, const struct plan_item *item, const json_t *in)
{
	const struct registered *old =
		item->kind == PLAN_UPDATE ? registry_monitor(registry, &item->m.id) : NULL;
	json_t *out = json_pack("{s:s, s:s, s:s, s:o, s:o}", "kind", plan_kind_names[item->kind],
		"name", item->m.name, "organization", item->m.organization, "id",
		json_id(&item->m.id), "changes",
		old ? monitor_changes(&old->m, &item->m) : json_array());

	if (item->kind == PLAN_REMOVE)
		return out;
	if (item->kind != PLAN_UNCHANGED)
		json_object_set_new(out, "rule", rule_of_monitor(registry, &item->m));
	monitor_set_warnings(registry, out, &item->m, in, item->kind == PLAN_CREATE);
	if (old)
		warn_of_following(&old->m, &item->m, in, out);
	apply_warn_of_takeover(out);
	return out;
}

/* ---- the request, step by step */

#define REPLANS_MAX            5 /* because others keep changing monitors */
#define RESTARTS_MAX           20 /* of a transaction, which any change of the registry invalidates */
#define APPLY_ANSWER_MAX_BYTES (64 << 20)

/* Objects that monitors refer to are staged before them, and those that refer to monitors afterwards. */
enum phase { PHASE_EARLY, PHASE_MONITORS, PHASE_LATE, PHASE_EMPTIED, PHASE_REVIEW, PHASE_SHOW };

/* What the API is doing for one request. Each pass takes one object after the other. */
struct apply {
	struct api_request *r;
	struct task task;
	const json_t *monitors; /* of the request's body; NULL: it has none, and none are pruned */
	size_t n_objects;       /* in its other lists */
	bool has_lists;         /* it has other lists, which may be empty */
	enum role rights;       /* of the sender's key */
	enum phase phase;
	/* Both are NULL without other lists or mutes: a plan alone is not invalidated by changes of other objects. */
	struct transaction *transaction;
	struct applying *objects;
	char *scope; /* of the sender's key, see registry_sees() */
	struct plan_source source;
	bool dry_run, changes;
	bool mute_new;
	bool waits;         /* for the first results */
	bool lists_altered; /* the client waits for them itself */
	struct buf awaited; /* the ids of their monitors */
	json_t *mutes;      /* those of `mute_new`, once they are staged; else NULL */
	int replans;
	json_t *inputs; /* the monitors as the registry takes them */
	struct problems problems;
	struct planning *planning;
	struct plan *plan;       /* the transaction owns it, if there is one */
	struct emptied *emptied; /* NULL before its phase */
	struct apply_review review;
	json_t *browser_load; /* of the items that were shown; NULL before the first browser monitor */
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
	if (apply_has_list(name)) {
		if (!json_is_array(value))
			problems_add(p, name, "accepted: a list");
	} else if (strcmp(name, "dry_run") == 0 || strcmp(name, "prune") == 0 ||
		   strcmp(name, "own_only") == 0 || strcmp(name, "mute_new") == 0) {
		if (!json_is_boolean(value))
			problems_add(p, name, "accepted: true or false");
		else if (*name == 'p')
			source->prune = json_is_true(value);
		else if (*name == 'o')
			source->own_only = json_is_true(value);
	} else if (strcmp(name, "source") == 0) {
		source->name = json_string_value(value);
		if (!is_source(value))
			problems_add(p, name, "accepted: a single line of 1 to %d bytes",
				NAME_MAX_BYTES);
	} else if (strcmp(name, "prune_max") == 0) {
		source->prune_max = json_integer_value(value);
		if (!json_is_integer(value) || source->prune_max < 0)
			problems_add(p, name, "accepted: a number of objects");
	} else {
		problems_add(p, name,
			"unknown option; accepted: monitors, dry_run, source, prune, prune_max, "
			"own_only, mute_new, and the other lists of a file");
	}
}

/* Whether BODY has lists other than monitors. *N gets the number of their items. */
static bool count_objects(const json_t *body, size_t *n)
{
	bool has_lists = false;
	const char *name;
	json_t *value;

	*n = 0;
	json_object_foreach ((json_t *)(uintptr_t)body, name, value)
		if (apply_has_list(name)) {
			has_lists = true;
			*n += json_array_size(value);
		}
	return has_lists;
}

/* Checks the members of the body itself; the registry checks the monitors. */
static bool read_body(struct api_request *r, const json_t **monitors, struct plan_source *source)
{
	struct problems problems = {0};
	const char *name;
	json_t *value;
	size_t n;

	*monitors = json_object_get(r->body, "monitors");
	if (!json_is_object(r->body))
		problems_add(&problems, "",
			"accepted: an object {\"monitors\": [...], \"dry_run\": true or false}");
	else if (*monitors ? !json_is_array(*monitors) : !count_objects(r->body, &n))
		problems_add(&problems, "monitors", "%s; accepted: a list of monitors",
			*monitors ? "not a list" : "missing");
	json_object_foreach ((json_t *)(uintptr_t)r->body, name, value)
		if (strcmp(name, "monitors") != 0)
			read_option(name, value, source, &problems);
	if ((source->prune || source->own_only) && !source->name)
		problems_add(&problems, "source", "missing: %s needs the name of a source",
			source->prune ? "prune" : "own_only");
	if (problems.total == 0)
		return true;
	reply_invalid(r, &problems);
	return false;
}

static void drop_plans(struct apply *a)
{
	if (a->emptied)
		emptied_free(a->emptied);
	apply_review_reset(&a->review);
	if (a->planning)
		registry_planning_free(a->planning);
	if (a->objects)
		apply_free(a->objects);
	if (a->transaction)
		transaction_free(a->transaction);
	else if (a->plan)
		registry_plan_free(a->plan);
	json_decref(a->browser_load);
	json_decref(a->mutes);
	a->browser_load = NULL;
	a->mutes = NULL;
	a->emptied = NULL;
	a->planning = NULL;
	a->objects = NULL;
	a->transaction = NULL;
	a->plan = NULL;
}

static void request_free(void *arg)
{
	struct apply *a = arg;

	task_stop(&a->task);
	drop_plans(a);
	review_free(a->review.review);
	DL_DELETE(a->r->coordinator->applying, a);
	json_decref(a->inputs);
	buf_clear(&a->answer);
	buf_clear(&a->awaited);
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

static void refuse_size(struct apply *a)
{
	problems_add(&a->problems, "monitors",
		"the response would be larger than %d MiB; apply them in several parts",
		APPLY_ANSWER_MAX_BYTES >> 20);
}

/* The monitors of one request compete for the room of probes, and those that it removes leave theirs. */
static void plan_browser(struct apply *a, const struct monitor *m, json_t *shown)
{
	const struct verdicts *v = a->r->coordinator->verdicts;

	if (!a->browser_load) {
		a->browser_load = json_object();
		for (size_t i = 0; i < a->plan->n; i++)
			if (a->plan->item[i].kind == PLAN_REMOVE)
				browser_load_plan_removal(
					v, &a->plan->item[i].m.id, a->browser_load);
	}
	browser_load_plan(v, m, a->browser_load, shown);
}

/* The same request may change or remove the objects that list the monitor. */
static void warn_of_listings(struct apply *a, const struct monitor *m, json_t *shown)
{
	if (a->transaction)
		transaction_enter(a->transaction);
	listings_warn(a->r->coordinator->registry, &m->id, "prune", shown);
	if (a->transaction)
		transaction_leave(a->transaction);
}

static void show_one(struct apply *a)
{
	const struct plan_item *item = &a->plan->item[a->shown];
	json_t *shown =
		item_json(a->r->coordinator->registry, item, json_array_get(a->inputs, a->shown));

	if (item->kind == PLAN_REMOVE)
		warn_of_listings(a, &item->m, shown);
	else if (check_traits(item->m.type)->needs_browser)
		plan_browser(a, &item->m, shown);
	if ((a->waits || a->lists_altered) && !a->dry_run &&
		first_results_are_due(a->r->coordinator->registry, item))
		ensure(buf_add(&a->awaited, &item->m.id, sizeof(item->m.id)) == 0);
	emptied_warn(a->emptied, a->shown, shown);
	review_warn_of_monitor(a->review.review, &item->m.id, shown);
	char *text = json_text(shown, 0);
	a->changes = a->changes || item->kind != PLAN_UNCHANGED;
	if (buf_printf(&a->answer, "%s%s", a->shown > 0 ? "," : "", text) == -1)
		refuse_size(a);
	a->shown++;
	free(text);
}

static int add_altered(struct apply *a)
{
	char text[ID_TEXT_SIZE];
	struct id id;
	int error = buf_printf(&a->answer, ",\"altered\":[");

	for (size_t at = 0; !error && at < a->awaited.size_bytes; at += sizeof(id)) {
		memcpy(&id, a->awaited.data + at, sizeof(id));
		error = buf_printf(&a->answer, "%s\"%s\"", at > 0 ? "," : "", id_format(&id, text));
	}
	return error ? error : buf_printf(&a->answer, "]");
}

static void end_answer(struct apply *a)
{
	char *objects =
		a->objects ? dump_json(apply_results(a->objects), JSON_COMPACT) : mem_strdup("[]");
	char *mutes = a->mutes ? dump_json(a->mutes, JSON_COMPACT) : NULL;

	ensure(objects);
	a->changes = a->changes || (a->objects && apply_changes_anything(a->objects));
	if (buf_printf(&a->answer, "],\"objects\":%s%s%s", objects, mutes ? ",\"mutes\":" : "",
		    mutes ? mutes : "") == -1 ||
		(a->lists_altered && add_altered(a) == -1) ||
		buf_printf(&a->answer, "%s", a->waits ? "," : "}\n") == -1)
		refuse_size(a);
	free(mutes);
	free(objects);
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

/* The answer waits for the disk, and until the inputs are cleared. */
static void answer_when_done(struct apply *a)
{
	if (a->storing || a->cleared < a->shown)
		return;
	if (a->error != STORE_OK)
		reply_store_error(a->r);
	else if (a->waits)
		first_results_reply(a->r, 200, &a->answer, &a->awaited);
	else
		api_reply_parts(a->r, 200, "application/json", &a->answer, 1);
}

static void applied_cb(void *arg, enum store_error error, const struct id *id UNUSED)
{
	struct api_request *r = arg;
	struct apply *a = r->context;

	a->storing = false;
	a->error = error;
	answer_when_done(a);
}

static void set_author(struct apply *a)
{
	registry_set_author(a->r->coordinator->registry,
		&(struct author){a->r->by, a->r->client_text, a->r->scope});
}

static void reply_conflict(struct apply *a)
{
	api_refuse(a->r, 409, "conflict",
		"another request is changing one of these objects; nothing was stored: try again");
}

/* Returns false after answering that this is not possible now. */
static bool commit(struct apply *a)
{
	struct registry *registry = a->r->coordinator->registry;
	struct transaction *transaction = a->transaction;
	struct plan *plan = a->plan;
	int committed;

	a->plan = NULL;
	a->transaction = NULL;
	a->storing = true;
	set_author(a);
	committed = transaction ? transaction_commit(transaction, applied_cb, a->r)
				: registry_commit(registry, plan, applied_cb, a->r);
	registry_set_author(registry, NULL);
	if (committed == -1)
		reply_conflict(a);
	return committed == 0;
}

/* Begins, or begins again because the registry has changed: the rules have to be checked against its new state. */
static void begin(struct apply *a)
{
	struct registry *registry = a->r->coordinator->registry;
	struct actor actor = api_actor(a->r);

	actor.from_file = true;
	drop_plans(a);
	json_array_clear(a->inputs);
	buf_clear(&a->answer);
	buf_init(&a->answer, APPLY_ANSWER_MAX_BYTES);
	buf_clear(&a->awaited);
	buf_init(&a->awaited, APPLY_MAX * sizeof(struct id));
	ensure(buf_printf(&a->answer, "{\"items\":[") == 0);
	a->problems = (struct problems){0};
	a->phase = PHASE_EARLY;
	a->shown = 0;
	a->changes = false;
	if (!a->has_lists && !a->mute_new)
		return;
	set_author(a);
	a->transaction = transaction_new(registry, &actor);
	registry_set_author(registry, NULL);
	a->objects = apply_new(registry, &(struct apply_request){.lists = a->r->body,
						 .source = &a->source,
						 .rights = a->rights,
						 .transaction = a->transaction});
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

/* Reads or plans one monitor. Returns false when there is a plan, or problems. */
static bool plan_step(struct apply *a)
{
	if (json_array_size(a->inputs) < json_array_size(a->monitors)) {
		read_one(a);
		return true;
	}
	if (!a->planning && a->problems.total == 0) {
		a->planning = registry_plan_begin(
			a->r->coordinator->registry, a->inputs, NULL, "monitors");
		if (a->monitors)
			registry_plan_from(a->planning, &a->source);
	}
	if (a->planning && registry_plan_step(a->planning, &a->problems))
		return true;
	if (a->problems.total)
		return false;
	a->plan = registry_plan_end(a->planning);
	a->planning = NULL;
	if (a->transaction)
		transaction_join(a->transaction, a->plan);
	return false;
}

static bool find_emptied_step(struct apply *a)
{
	if (a->problems.total)
		return false;
	if (!a->emptied)
		a->emptied = emptied_new(a->r->coordinator->registry, a->plan, a->scope, "prune");
	return emptied_step(a->emptied);
}

static bool show_step(struct apply *a)
{
	if (a->problems.total || a->shown == a->plan->n)
		return false;
	show_one(a);
	return true;
}

/* Monitors see the organizations and regions of the same request. */
static bool in_transaction(struct apply *a, bool (*step)(struct apply *a))
{
	bool more;

	if (!a->transaction)
		return step(a);
	transaction_enter(a->transaction);
	more = step(a);
	transaction_leave(a->transaction);
	return more;
}

/* Returns false at the end of the present phase. */
static bool phase_step(struct apply *a)
{
	switch (a->phase) {
	case PHASE_EARLY:
		return a->objects && apply_step_early(a->objects);
	case PHASE_MONITORS:
		return in_transaction(a, plan_step);
	case PHASE_LATE:
		if (a->objects && apply_step_late(a->objects, a->plan != NULL))
			return true;
		if (a->mute_new && a->plan)
			a->mutes = mutes_stage_for_created(a->transaction, a->plan);
		if (a->objects)
			apply_check(a->objects, &a->problems);
		return false;
	case PHASE_EMPTIED:
		return in_transaction(a, find_emptied_step);
	case PHASE_REVIEW:
		return a->problems.total == 0 &&
		       apply_review_step(&a->review, a->transaction, a->plan,
			       a->objects ? apply_results(a->objects) : NULL);
	case PHASE_SHOW:
		return in_transaction(a, show_step);
	}
	return false;
}

/* After the last phase. Returns false when the request is answered. */
static bool settle(struct apply *a)
{
	if (a->problems.total == 0)
		end_answer(a);
	if (a->problems.total) {
		reply_invalid(a->r, &a->problems);
		return false;
	}
	if (!a->dry_run && a->replans < REPLANS_MAX &&
		!registry_plan_is_current(a->r->coordinator->registry, a->plan)) {
		a->replans++;
		begin(a);
		return true;
	}
	a->settled = true;
	return is_only_shown(a) || commit(a);
}

static bool apply_step(void *arg);

static void resume(void *apply)
{
	struct apply *a = apply;

	api_start_task(a->r, &a->task, apply_step, a);
}

/* Returns false when the request is answered, or waits for the disk or a name server. */
static bool apply_step(void *arg)
{
	struct apply *a = arg;

	if (a->settled)
		return clear_step(a);
	if (registry_is_changing(a->r->coordinator->registry))
		return true;
	if (a->transaction && !transaction_is_current(a->transaction)) {
		if (a->replans++ == RESTARTS_MAX) {
			reply_conflict(a);
			return false;
		}
		begin(a);
	}
	if (phase_step(a))
		return true;
	if (a->phase == PHASE_SHOW)
		return settle(a);
	if (a->phase == PHASE_REVIEW && a->problems.total == 0) {
		if (review_wait(a->review.review, resume, a))
			return false;
		review_finish(a->review.review, NULL);
	}
	a->phase++;
	return true;
}

/* Whether N more objects have to wait. An organization waits for its own requests, and hardly ever for those of others. */
static bool is_busy(const struct api_request *r, size_t n)
{
	const struct apply *a;
	size_t own = 0, all = 0;

	DL_FOREACH (r->coordinator->applying, a) {
		size_t more = json_array_size(a->monitors) + a->n_objects;
		all += more;
		own += text_same(a->scope, caller_scope(r)) ? more : 0;
	}
	return (own > 0 && own + n > APPLY_MAX) || (all > 0 && all + n > 4 * APPLY_MAX);
}

/* Refuses what is too much, before any work is done for it. */
static bool check_size(struct api_request *r, const json_t *monitors, size_t n_objects)
{
	size_t n = json_array_size(monitors);

	if (n > APPLY_MAX) {
		api_refuse(r, 413, "too-large",
			"%zu monitors in one request; accepted: at most %d: apply them in several "
			"parts",
			n, APPLY_MAX);
		return false;
	}
	if (n_objects > APPLY_MAX) {
		api_refuse(r, 413, "too-large",
			"%zu objects besides monitors in one request; accepted: at most %d: apply "
			"them in several parts",
			n_objects, APPLY_MAX);
		return false;
	}
	if (is_busy(r, n + n_objects)) {
		api_set_header(r, "Retry-After", "5");
		api_refuse(r, 503, "busy", "other large requests are being applied; try again");
		return false;
	}
	return true;
}

static void handle_apply(struct api_request *r)
{
	struct plan_source source = {.prune_max = UNSET};
	const json_t *monitors;
	size_t n_objects;
	bool has_lists = count_objects(r->body, &n_objects), waits, lists_altered;
	struct apply *a;

	if (!query_bool(r, "wait", &waits) || !query_bool(r, "altered", &lists_altered) ||
		!read_body(r, &monitors, &source) || !check_size(r, monitors, n_objects))
		return;
	a = api_keep(r, mem_alloc(sizeof(*a)), request_free);
	a->r = r;
	a->waits = waits;
	a->lists_altered = lists_altered;
	a->monitors = monitors;
	a->n_objects = n_objects;
	a->has_lists = has_lists;
	a->rights = r->key->rights;
	a->dry_run = json_is_true(json_object_get(r->body, "dry_run"));
	a->mute_new = json_is_true(json_object_get(r->body, "mute_new"));
	a->scope = mem_strdup(caller_scope(r));
	a->source = source;
	a->source.scope = a->scope;
	a->inputs = json_array();
	a->review = (struct apply_review){.c = r->coordinator, .review = review_new(r)};
	buf_init(&a->answer, APPLY_ANSWER_MAX_BYTES);
	DL_APPEND(r->coordinator->applying, a);
	begin(a);
	resume(a);
}

/* OMISSIONS may be NULL. */
static void reply_export(
	struct api_request *r, const char *scope, bool redacts_people, struct omissions *omissions)
{
	json_t *out = registry_export(r->coordinator->registry, scope, api_hides_keys(r));

	if (redacts_people)
		people_redact(json_object_get(out, "people"));
	if (omissions)
		json_object_set_new(
			out, "omissions", omissions_list(omissions, r->coordinator, scope));
	api_reply_json(r, 200, out);
}

/* An export with omissions, for which each monitor has to be examined. */
struct export_request {
	struct api_request *r;
	char *scope;
	bool redacts_people;
	struct task task;
	struct omissions omissions;
};

static void export_request_free(void *arg)
{
	struct export_request *e = arg;

	task_stop(&e->task);
	omissions_clear(&e->omissions);
	free(e->scope);
	free(e);
}

static bool export_step(void *arg)
{
	struct export_request *e = arg;

	if (omissions_step(&e->omissions, e->r->coordinator, e->scope))
		return true;
	reply_export(e->r, e->scope, e->redacts_people, &e->omissions);
	return false;
}

static void handle_export(struct api_request *r)
{
	const char *organization = api_query(r, "organization"),
		   *scope = organization ? organization : caller_scope(r);
	bool omissions = false, redacts_people = r->key->rights < ROLE_EDITOR;

	if (!query_bool(r, "omissions", &omissions))
		return;
	if (organization &&
		(scope_is_wide(organization) || !registry_owns(caller_scope(r), organization))) {
		api_reply_json(r, 200, json_object());
		return;
	}
	if (!omissions) {
		reply_export(r, scope, redacts_people, NULL);
		return;
	}
	struct export_request *e = api_keep(r, mem_alloc(sizeof(*e)), export_request_free);

	*e = (struct export_request){
		.r = r, .scope = mem_strdup(scope), .redacts_people = redacts_people};
	api_start_task(r, &e->task, export_step, e);
}

static const struct route routes[] = {
	{"POST", API_V1 "/apply", "applyMonitors", ROLE_EDITOR, handle_apply,
		.by_organization = true, .query = "defaults wait altered", .takes = "apply",
		.body_max_bytes = API_BODY_MAX_BYTES, .gives = "applied", .statuses = "409 422 503",
		.summary =
			"Creates, updates and prunes monitors and other objects in one transaction."},
	{"GET", API_V1 "/export", "exportObjects", ROLE_VIEWER, handle_export,
		.by_organization = true, .query = "organization omissions", .gives = "exported",
		.summary =
			"Returns all objects other than monitors, in the form that apply takes."},
	{0},
};
const struct api_resource apply_resource = {"monitors", routes};
