// SPDX-License-Identifier: MIT
/*
 * Alerts as documents. Each alert has one document, which is in memory while the alert is open.
 * Every change makes an event, which is committed in one transaction with the document and the
 * outgoing messages, and published afterwards.
 */
#include "coordinator/alerts/internal.h"

#include "coordinator/explain/bulletin_words.h"
#include "coordinator/explain/json.h"
#include "proto/alert_view.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/monitor/monitor.h"
#include "proto/base/rand.h"
#include "quorate/monitor.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define HELD_NAMES_MAX 50 /* so that a message stays small */

/* ---- names */

#define KEY_BYTES offsetof(struct open_alert, id)
_Static_assert(KEY_BYTES == sizeof(enum alert_kind) + sizeof(struct id), "a key has no padding");

struct open_alert *alert_find(
	struct open_alert *table, enum alert_kind kind, const struct id *subject)
{
	struct open_alert key, *alert;

	key.kind = kind;
	key.subject = *subject;
	HASH_FIND(hh, table, &key, KEY_BYTES, alert);
	return alert;
}

static struct open_alert *find_open(
	struct alerts *a, enum alert_kind kind, const struct id *subject)
{
	return alert_unpack(a, alert_find(a->open, kind, subject));
}

/* Six characters that cannot be mistaken for each other on the phone. */
static void make_case(const struct alerts *a, char case_id[ALERT_CASE_SIZE])
{
	static const char letters[] = "23456789ABCDEFGHJKMNPQRSTVWXYZ";
	const size_t n = sizeof(letters) - 1;
	const struct open_alert *other;

	do {
		uint64_t digits = rand_below(UINT64_MAX); /* each call is a system call */
		for (int i = 0; i < ALERT_CASE_SIZE - 1; i++, digits /= n)
			case_id[i] = i == 3 ? '-' : letters[digits % n];
		case_id[ALERT_CASE_SIZE - 1] = '\0';
		HASH_FIND(hh_case, a->cases, case_id, ALERT_CASE_SIZE - 1, other);
	} while (other);
}

const char *alert_text_of_subject(const json_t *document, const char *name)
{
	static const char *const subjects[] = {"monitor", "probe", "objective"};
	const char *text = NULL;

	for (size_t i = 0; i < ARRAY_LEN(subjects) && !text; i++)
		text = json_string_value(
			json_object_get(json_object_get(document, subjects[i]), name));
	return text;
}

void alert_put_hush_mark(struct store_batch *b, const struct id *alert)
{
	json_t *empty = json_object();

	store_put(b, STORE_HUSHED, alert, NULL, empty);
	json_decref(empty);
}

static void keep_hush(struct store_batch *b, struct open_alert *alert)
{
	if (alert->hushed)
		alert_put_hush_mark(b, &alert->id);
	else if (alert->kept)
		store_remove(b, STORE_HUSHED, &alert->id);
	alert->kept = alert->hushed;
}

/* Adds the alert's present state to B. */
static void put_alert(struct store_batch *b, struct open_alert *alert)
{
	const char *monitor = NULL,
		   *opened = json_string_value(json_object_get(alert->document, "opened_at"));
	bool closed = alert_view_of(alert->document).state == ALERT_CLOSED;
	int64_t opened_wall_ms = 0;

	(void)json_unpack(alert->document, "{s:{s:s}}", "monitor", "id", &monitor);
	if (time_parse(opened, &opened_wall_ms) == -1)
		opened_wall_ms = clock_wall_ms();
	store_put_alert(b, &alert->id, alert->case_id, !closed, opened_wall_ms,
		alert_kind_names[alert->kind], monitor, alert->document);
	keep_hush(b, alert);
	if (!alert->hushed && closed)
		store_remove(b, STORE_NOTIFIED, &alert->id);
	else if (alert->history)
		store_put(b, STORE_NOTIFIED, &alert->id, alert->case_id, alert->history);
}

void alert_save(struct alerts *a, struct open_alert *alert)
{
	struct store_batch *b = store_batch_new(a->store);

	put_alert(b, alert);
	store_submit(a->store, b, STORE_EVENTUALLY, NULL, NULL);
}

void alert_publish(struct alerts *a, struct open_alert *alert, struct transition *t)
{
	struct store_batch *b = store_batch_new(a->store);

	t->kind = alert_kind_names[alert->kind];
	t->id = alert->id;
	t->data = alert->document;
	put_alert(b, alert);
	alerts_publish(a, b, t);
}

static void commit(struct alerts *a, struct open_alert *alert, struct transition t)
{
	struct alert_plan plan = alert_plan_event(a, alert, t.by_person, t.wall_ms);

	t.plan = &plan;
	alert_publish(a, alert, &t);
	alert_plan_clear(&plan);
}

void alert_commit(struct alerts *a, struct open_alert *alert, enum event_type type,
	alert_done_fn done, void *arg)
{
	struct transition t = {.type = type,
		.wall_ms = clock_wall_ms(),
		.by_person = true,
		.done = done,
		.arg = arg};

	if (a->restate)
		a->restate(a->condition_arg, alert->kind, &alert->subject);
	commit(a, alert, t);
}

void alert_commit_plan(struct alerts *a, struct open_alert *alert, enum event_type type,
	const struct alert_plan *plan, int64_t wall_ms)
{
	struct transition t = {.type = type, .wall_ms = wall_ms, .plan = plan};

	alert_publish(a, alert, &t);
}

/* MASS_FLIP is the one that has held the alert back; borrowed, NULL when there is none. */
static void commit_transition(
	struct alerts *a, struct open_alert *alert, enum event_type type, json_t *mass_flip)
{
	struct transition t = {.type = type, .wall_ms = clock_wall_ms(), .mass_flip = mass_flip};

	commit(a, alert, t);
}

bool alerts_hold_back(
	struct alerts *a, enum alert_kind kind, const struct id *subject, const char *name)
{
	struct open_alert *alert = find_open(a, kind, subject);
	json_t *list;

	if (!alert)
		return false;
	list = json_object_get(alert->document, "holds_back");
	if (!list) {
		list = json_array();
		json_object_set_new(alert->document, "holds_back", list);
	}
	if (json_array_size(list) >= HELD_NAMES_MAX)
		return true;
	json_array_append_new(list, json_string(name));
	alert_save(a, alert);
	return true;
}

struct open_alert *alert_find_outage(struct alerts *a, const struct id *subject)
{
	struct open_alert *alert = find_open(a, ALERT_DOWN, subject);

	return alert ? alert : find_open(a, ALERT_REGIONAL, subject);
}

void alerts_add_paths(struct alerts *a, const struct id *subject, json_t *paths)
{
	struct open_alert *alert = alert_find_outage(a, subject);

	if (!alert)
		return;
	json_object_set(alert->document, "paths", paths);
	alert_save(a, alert);
}

json_t *alerts_paths(struct alerts *a, const struct id *subject)
{
	const struct open_alert *alert = alert_find_outage(a, subject);

	return alert ? json_object_get(alert->document, "paths") : NULL;
}

/* ---- what is open, what was closed by hand */

void alert_log(const struct open_alert *alert, const char *what, const char *from, const char *by)
{
	const char *subject = alert_text_of_subject(alert->document, "name"), *severity = NULL,
		   *code = NULL;

	(void)json_unpack(
		alert->document, "{s:s, s:{s:s}}", "severity", &severity, "reason", "code", &code);
	log_info("%s case=%s kind=%s%s%s severity=%s of=%s reason=%s%s%s", what, alert->case_id,
		alert_kind_names[alert->kind], from ? " was=" : "", from ? from : "",
		severity ? severity : "none", log_quote(subject), code ? code : "none",
		by ? " by=" : "", by ? log_quote(by) : "");
}

void alert_count_unreached(struct alerts *a, struct open_alert *alert)
{
	a->n_unreached -= alert->unreached;
	alert->unreached =
		!alert->hushed && json_is_true(json_object_get(alert->document, "reaches_nobody"));
	a->n_unreached += alert->unreached;
}

static void take_out(struct alerts *a, struct open_alert *alert)
{
	if (a->next_look == alert)
		a->next_look = alert->hh.next;
	HASH_DEL(a->open, alert);
}

void alert_hush(struct alerts *a, struct open_alert *alert)
{
	take_out(a, alert);
	HASH_ADD_KEYPTR(hh, a->hushed, alert, KEY_BYTES, alert);
	alert->hushed = true;
	alert_count_unreached(a, alert);
}

void alert_unhush(struct alerts *a, struct open_alert *alert)
{
	HASH_DEL(a->hushed, alert);
	HASH_ADD_KEYPTR(hh, a->open, alert, KEY_BYTES, alert);
	alert->hushed = false;
	alert_count_unreached(a, alert);
}

void alert_free_open(struct alerts *a, struct open_alert *alert)
{
	if (alert->hushed)
		HASH_DEL(a->hushed, alert);
	else
		take_out(a, alert);
	HASH_DELETE(hh_case, a->cases, alert);
	HASH_DELETE(hh_id, a->ids, alert);
	a->n_unreached -= alert->unreached;
	alert_packing_remove(a, alert);
	free(alert->organization);
	free(alert);
}

struct open_alert *alert_add_open(struct alerts *a, enum alert_kind kind, const struct id *subject,
	const struct id *id, const char *case_id, json_t *take)
{
	struct open_alert *alert = mem_alloc(sizeof(*alert));

	alert->kind = kind;
	alert->id = *id;
	snprintf(alert->case_id, sizeof(alert->case_id), "%s", case_id);
	alert->subject = *subject;
	alert->document = take;
	alert->organization = mem_strdup(member_text(take, "organization"));
	alert_packing_add(a, alert);
	HASH_ADD_KEYPTR(hh, a->open, alert, KEY_BYTES, alert);
	HASH_ADD(hh_case, a->cases, case_id, strlen(alert->case_id), alert);
	HASH_ADD(hh_id, a->ids, id, sizeof(alert->id), alert);
	alert_count_unreached(a, alert);
	return alert;
}

/* The cause of an alert that was closed by hand has ended, so the next one opens as usual. */
static void end_hush(struct alerts *a, enum alert_kind kind, const struct id *subject)
{
	struct open_alert *alert = alert_find(a->hushed, kind, subject);
	struct store_batch *b;

	if (!alert)
		return;
	log_info("alert.over case=%s kind=%s msg=\"closed manually earlier\"", alert->case_id,
		alert_kind_names[kind]);
	b = store_batch_new(a->store);
	store_remove(b, STORE_HUSHED, &alert->id);
	store_remove(b, STORE_NOTIFIED, &alert->id);
	store_submit(a->store, b, STORE_EVENTUALLY, NULL, NULL);
	alert_free_open(a, alert);
}

/*
 * The cause of an alert that was closed by hand has become worse since then; for a probe's alert:
 * the fault is another one.
 */
static bool hush_is_outgrown(struct alerts *a, const struct alert_facts *f)
{
	const struct open_alert *alert =
		alert_unpack(a, alert_find(a->hushed, f->kind, &f->subject));
	const char *code;

	if (!alert)
		return false;
	code = member_text(json_object_get(alert->document, "reason"), "code");
	if (f->kind == ALERT_PROBE && f->reason_code && code && strcmp(f->reason_code, code) != 0)
		return true;
	if (json_is_true(json_object_get(f->objective, "exhausted")) &&
		!json_is_true(json_object_get(
			json_object_get(alert->document, "objective"), "exhausted")))
		return true;
	return f->severity > alert_view_of(alert->document).severity;
}

/* ---- transitions */

/*
 * Closes the alerts that the down alert of F replaces. They close first, so that the last message of each recipient says that the
 * monitor is down. Returns the history with which the escalation of a flapping alert continues; NULL: there is none.
 */
static json_t *close_replaced(struct alerts *a, const struct alert_facts *f)
{
	struct open_alert *alert;
	json_t *history = NULL;

	if (f->kind != ALERT_DOWN)
		return NULL;
	if ((alert = find_open(a, ALERT_UNDETERMINED, &f->subject)))
		alert_withdraw(a, alert, CLOSED_WHILE_DOWN);
	if ((alert = find_open(a, ALERT_FLAPPING, &f->subject))) {
		history = history_continue(alert->history);
		alert_withdraw(a, alert, CLOSED_WHILE_DOWN);
	}
	return history;
}

const char *alerts_raise(struct alerts *a, const struct alert_facts *f)
{
	struct open_alert *alert = find_open(a, f->kind, &f->subject);
	char text[ID_TEXT_SIZE], case_id[ALERT_CASE_SIZE];
	struct id id;

	if (alert)
		return alert->case_id;
	end_hush(a, f->kind, &f->subject);
	json_t *history = close_replaced(a, f);
	id = id_new();
	make_case(a, case_id);
	alert = alert_add_open(a, f->kind, &f->subject, &id, case_id,
		json_pack("{s:s, s:s, s:s, s:s}", "id", id_format(&id, text), "case", case_id,
			"organization", f->organization ? f->organization : ORGANIZATION_DEFAULT,
			"state", alert_state_names[ALERT_OPEN]));
	alert->history = history;
	alert->opened_at_ms = clock_now_ms();
	alert_fill_document(a, alert, f);
	alert_log(alert, event_type_names[EVENT_OPENED], NULL, NULL);
	alert->opening_event = id_new();
	commit(a, alert,
		(struct transition){.type = EVENT_OPENED,
			.wall_ms = clock_wall_ms(),
			.event = alert->opening_event,
			.mass_flip = f->mass_flip});
	/* Packing is much faster while the document is still in the processor's cache. */
	if (HASH_CNT(hh_id, a->ids) > a->packing_from)
		(void)alert_pack(a, alert);
	return alert->case_id;
}

/* Whether F reports another value than the one for which ALERT was acknowledged. Such a value is no worse, but it is news. */
static bool replaces_acknowledged_value(const struct open_alert *alert, const struct alert_facts *f)
{
	return f->kind == ALERT_CHANGED &&
	       alert_view_of(alert->document).state == ALERT_ACKNOWLEDGED &&
	       !json_equal(json_object_get(f->observed, "seen"),
		       json_object_get(json_object_get(alert->document, "observed"), "seen"));
}

void alerts_change(struct alerts *a, const struct alert_facts *f)
{
	struct open_alert *alert = find_open(a, f->kind, &f->subject);

	if (hush_is_outgrown(a, f))
		(void)alerts_raise(a, f);
	if (!alert)
		return;
	struct transition t = {.type = EVENT_CHANGED,
		.wall_ms = clock_wall_ms(),
		.mass_flip = f->mass_flip,
		.lapsed = replaces_acknowledged_value(alert, f)};
	if (t.lapsed)
		alert_lapse_acknowledgement(alert);
	alert_change_document(a, alert, f);
	alert_log(alert, event_type_names[EVENT_CHANGED], NULL, NULL);
	commit(a, alert, t);
}

void alerts_refresh(struct alerts *a, const struct alert_facts *f)
{
	struct open_alert *alert = find_open(a, f->kind, &f->subject);

	if (alert && alert_refresh_document(alert, f))
		alert_save(a, alert);
}

void alerts_promote(struct alerts *a, enum alert_kind from, const struct alert_facts *f)
{
	struct open_alert *alert = find_open(a, from, &f->subject);

	end_hush(a, from, &f->subject);
	if (!alert || find_open(a, f->kind, &f->subject)) {
		alerts_raise(a, f);
		return;
	}
	json_decref(close_replaced(a, f));
	take_out(a, alert);
	alert->kind = f->kind;
	alert->opened_at_ms = clock_now_ms();
	HASH_ADD_KEYPTR(hh, a->open, alert, KEY_BYTES, alert);
	alert_change_document(a, alert, f);
	alert_log(alert, event_type_names[EVENT_CHANGED], alert_kind_names[from], NULL);
	commit_transition(a, alert, EVENT_CHANGED, f->mass_flip);
}

static void close_alert(struct alerts *a, struct open_alert *alert, json_t *mass_flip)
{
	json_object_set_new(alert->document, "state", json_string(alert_state_names[ALERT_CLOSED]));
	json_object_set_new(alert->document, "closed_at", json_time(clock_wall_ms()));
	alert_log(alert, event_type_names[EVENT_CLOSED], NULL, NULL);
	commit_transition(a, alert, EVENT_CLOSED, mass_flip);
	alert_free_open(a, alert);
}

void alerts_resolve(struct alerts *a, const struct alert_facts *f)
{
	struct open_alert *alert = find_open(a, f->kind, &f->subject);
	struct alert_facts kept = *f;

	end_hush(a, f->kind, &f->subject);
	if (!alert)
		return;
	const struct subject_state subject = alerts_subject_state(a, &f->subject, clock_wall_ms());
	if (outage_outlasts(&subject.condition.outage, f->kind)) {
		alert_withdraw(a, alert, CLOSED_WHILE_DOWN);
		return;
	}
	if (outage_overshadows(&subject.condition.outage, f->kind)) {
		alert_withdraw(a, alert, CLOSED_IN_OUTAGE);
		return;
	}
	/*
	 * A closed alert keeps the evidence of its failure; the evidence of the recovery stands
	 * beside it.
	 */
	if (f->votes)
		json_object_set_new(alert->document, "recovery",
			json_pack("{s:O, s:O}", "quorum", f->quorum, "votes", f->votes));
	kept.votes = kept.quorum = NULL;
	kept.severity = alert_view_of(alert->document).severity;
	kept.reason_code = NULL;
	kept.observed = NULL;
	kept.started_wall_ms = UNSET;
	alert_fill_document(a, alert, &kept);
	close_alert(a, alert, f->mass_flip);
}

void alert_withdraw(struct alerts *a, struct open_alert *alert, const char *why)
{
	if (a->condition)
		alert_rename_monitor(
			a, alert, a->condition(a->condition_arg, &alert->subject).name);
	json_object_set_new(alert->document, "closed_because", json_string(why));
	close_alert(a, alert, NULL);
}

void alerts_withdraw(
	struct alerts *a, enum alert_kind kind, const struct id *subject, const char *why)
{
	struct open_alert *alert = find_open(a, kind, subject);

	end_hush(a, kind, subject);
	if (alert)
		alert_withdraw(a, alert, why);
}

const char *alerts_case(const struct alerts *a, enum alert_kind kind, const struct id *subject)
{
	const struct open_alert *alert = alert_find(a->open, kind, subject);

	return alert ? alert->case_id : NULL;
}

typedef void (*each_fn)(void *arg, enum alert_kind kind, const struct id *subject,
	enum severity severity, const json_t *document);

static void each_in(struct open_alert *table, enum alert_subject about, each_fn fn, void *arg)
{
	struct open_alert *alert, *next;

	HASH_ITER (hh, table, alert, next) {
		if (alert_traits(alert->kind)->subject != about)
			continue;
		json_t *document = alert_peek(alert);
		enum severity severity = alert_view_of(document).severity;
		fn(arg, alert->kind, &alert->subject,
			severity == SEVERITY_NONE ? SEVERITY_WARNING : severity, document);
		json_decref(document);
	}
}

void alerts_each_lasting(const struct alerts *a, enum alert_subject about, each_fn fn, void *arg)
{
	each_in(a->open, about, fn, arg);
	each_in(a->hushed, about, fn, arg);
}

void alerts_each_outage(const struct alerts *a, int64_t since_ms,
	void (*fn)(void *arg, const struct id *monitor, const char *alert), void *arg)
{
	char text[ID_TEXT_SIZE];

	for (const struct open_alert *alert = a->open; alert; alert = alert->hh.next)
		if (alert->kind == ALERT_DOWN && alert->opened_at_ms >= since_ms)
			fn(arg, &alert->subject, id_format(&alert->id, text));
}
