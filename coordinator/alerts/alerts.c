// SPDX-License-Identifier: MIT
/* Opens, changes and closes alerts as the verdicts demand. Every change makes an event. */
#include "coordinator/alerts/internal.h"

#include "coordinator/alerts/acknowledge.h"
#include "coordinator/alerts/cause_end.h"
#include "coordinator/alerts/causes.h"
#include "coordinator/alerts/companions.h"
#include "coordinator/alerts/episodes.h"
#include "coordinator/explain/alert_paths.h"
#include "coordinator/explain/host_findings.h"
#include "coordinator/messages/cause.h"
#include "proto/alert_closing.h"
#include "proto/base/clock.h"
#include "proto/base/lists.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/monitor/monitor.h"
#include "proto/base/rand.h"
#include "quorate/monitor.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define HELD_NAMES_MAX 50 /* so that a message stays small */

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

static void commit(struct alerts *a, struct open_alert *alert, struct transition t)
{
	struct alert_plan plan = alert_plan_event(a, alert, &t);
	struct companions c =
		t.by_person ? (struct companions){0} : companions_gather(a, alert, true);

	t.plan = &plan;
	alert_publish(a, alert, &t);
	companions_commit(a, &c);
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

/* Takes ACK. One from the episode was given before the failure resumed, so it still ends if that failure lasts. */
static void commit_cover(struct alerts *a, struct open_alert *alert, struct inherited_ack ack)
{
	const struct episode before = alert->history->episode;

	if (ack.by && alert_state_for(&alert->doc, ack.by_customer) == ALERT_OPEN) {
		alert_set_acknowledged(a, alert, ack.by, ack.by_customer);
		alert_log(alert, event_type_names[EVENT_ACKNOWLEDGED], NULL, ack.by);
		commit(a, alert,
			(struct transition){.type = EVENT_ACKNOWLEDGED,
				.wall_ms = clock_wall_ms(),
				.by_person = !ack.is_known});
	}
	if (ack.of_episode && !ack.is_known) {
		alert->history->episode.resumed_wall_ms = before.resumed_wall_ms;
		alert->history->episode.known_wall_ms = before.known_wall_ms;
		alert->next_wall_ms = 0;
		alert_save(a, alert);
	}
	free(ack.by);
}

/* Commits T, by which ALERT opens or becomes an outage. If somebody has acknowledged its episode, or just now its cause, T only
 * informs, and the acknowledgement follows. */
static void commit_opening(struct alerts *a, struct open_alert *alert, struct transition t)
{
	struct inherited_ack ack = {0};

	(void)episodes_continue(a, alert, &ack);
	causes_find_cover(a, alert, &ack);
	/* No further run follows a cover that the alert has already. */
	alert->covered = ack.by && !(ack.by_customer && alert_awaits_provider(&alert->doc));
	alert->covered_by_customer = ack.by_customer;
	commit(a, alert, t);
	commit_cover(a, alert, ack);
}

bool alert_continue_episode(struct alerts *a, struct open_alert *alert)
{
	struct inherited_ack ack = {0};

	if (!episodes_continue(a, alert, &ack))
		return false;
	alert_save(a, alert);
	commit_cover(a, alert, ack);
	return true;
}

bool alerts_hold_back(
	struct alerts *a, enum alert_kind kind, const struct id *subject, const char *name)
{
	struct open_alert *alert = alert_find(a->open, kind, subject);

	if (!alert)
		return false;
	if (alert->doc.holds_back.n >= HELD_NAMES_MAX)
		return true;
	for (size_t i = 0; i < alert->doc.holds_back.n; i++)
		if (strcmp(alert->doc.holds_back.item[i], name) == 0)
			return true;
	strings_add(&alert->doc.holds_back, mem_strdup(name));
	alert_save(a, alert);
	return true;
}

struct open_alert *alert_find_outage(struct alerts *a, const struct id *subject)
{
	struct open_alert *alert = alert_find(a->open, ALERT_DOWN, subject);

	return alert ? alert : alert_find(a->open, ALERT_REGIONAL, subject);
}

void alerts_add_paths(struct alerts *a, const struct id *subject, json_t *paths)
{
	struct open_alert *alert = alert_find_outage(a, subject);

	if (!alert)
		return;
	json_block_set(&alert->doc.paths, paths);
	(void)json_block_take(&alert->doc.paths, alert_paths_load(&alert->doc));
	alert_save(a, alert);
}

json_t *alerts_paths(struct alerts *a, const struct id *subject)
{
	const struct open_alert *alert = alert_find_outage(a, subject);

	return alert ? json_block_load(&alert->doc.paths) : NULL;
}

json_t *alerts_changes(const struct alerts *a, enum alert_kind kind, const struct id *subject)
{
	const struct open_alert *alert = alert_find(a->open, kind, subject);

	return alert ? json_block_load(&alert->doc.changes) : NULL;
}

/* ---- the log, and what was closed by hand */

void alert_log(const struct open_alert *alert, const char *what, const char *from, const char *by)
{
	const struct alert *doc = &alert->doc;

	log_info("%s case=%s kind=%s%s%s severity=%s of=%s reason=%s%s%s", what, alert->doc.case_id,
		alert_kind_names[alert->kind], from ? " was=" : "", from ? from : "",
		severity_names[doc->severity], log_quote(alert_subject_name(doc)),
		doc->reason.code ? doc->reason.code : "none", by ? " by=" : "",
		by ? log_quote(by) : "");
}

/* The cause of an alert that was closed by hand has ended, so the next one opens as usual. */
static void end_dismissal(struct alerts *a, enum alert_kind kind, const struct id *subject)
{
	struct open_alert *alert = alert_find(a->dismissed, kind, subject);
	struct store_batch *b;

	if (!alert)
		return;
	log_info("alert.over case=%s kind=%s detail=\"closed manually earlier\"",
		alert->doc.case_id, alert_kind_names[kind]);
	b = store_batch_new(a->store);
	store_remove(b, STORE_DISMISSED, &alert->doc.id);
	store_remove(b, STORE_NOTIFIED, &alert->doc.id);
	store_submit(a->store, b, STORE_EVENTUALLY, NULL, NULL);
	alert_free_open(a, alert);
}

/*
 * The cause of an alert that was closed by hand has become worse since then; for a probe's alert:
 * the fault is another one.
 */
static bool dismissal_is_outgrown(struct alerts *a, const struct alert_facts *f)
{
	const struct open_alert *alert = alert_find(a->dismissed, f->kind, &f->subject);

	if (!alert)
		return false;
	const char *code = alert->doc.reason.code;
	if (alert_traits(f->kind)->cause_is_reason && f->reason_code && code &&
		strcmp(f->reason_code, code) != 0)
		return true;
	if (json_is_true(json_object_get(f->objective, "exhausted")) &&
		!alert->doc.objective.exhausted)
		return true;
	return f->severity > alert->doc.severity || f->worse_wall_ms > alert->doc.closed.wall_ms ||
	       (alert->doc.reason.unconfirmed && f->reason_code && !f->unconfirmed);
}

/* ---- transitions */

/*
 * Closes the alerts that the down alert of F replaces. They close first, so that the last message of each recipient says that the
 * monitor is down. Returns the history with which the escalation of a flapping alert continues; NULL: there is none.
 */
static struct planner_history *close_replaced(struct alerts *a, const struct alert_facts *f)
{
	struct planner_history *history = NULL;

	if (alert_traits(f->kind)->relation != RELATION_OUTAGE)
		return NULL;
	for (enum alert_kind kind = 0; kind < ALERT_KIND_COUNT; kind++) {
		const struct alert_traits *traits = alert_traits(kind);
		struct open_alert *alert =
			traits->replaced_by_down ? alert_find(a->open, kind, &f->subject) : NULL;
		if (!alert)
			continue;
		if (traits->stands_for_down)
			history = history_copy_escalation(alert->history);
		alert_withdraw(a, alert, CLOSED_WHILE_DOWN);
	}
	return history;
}

const char *alerts_raise(struct alerts *a, const struct alert_facts *f)
{
	struct open_alert *alert = alert_find(a->open, f->kind, &f->subject);
	char case_id[ALERT_CASE_SIZE];
	struct alert doc;

	if (alert)
		return alert->doc.case_id;
	end_dismissal(a, f->kind, &f->subject);
	struct planner_history *history = close_replaced(a, f);
	alert_init(&doc);
	doc.id = id_new();
	doc.kind = f->kind;
	doc.own_group = true;
	make_case(a, case_id);
	doc.case_id = mem_strdup(case_id);
	doc.organization = mem_strdup(f->organization ? f->organization : ORGANIZATION_DEFAULT);
	alert = alert_add_open(a, &f->subject, &doc);
	alert->history = history;
	alert->opened_at_ms = clock_now_ms();
	alert_fill_document(a, alert, f);
	alert_log(alert, event_type_names[EVENT_OPENED], NULL, NULL);
	alert->opening_event = id_new();
	commit_opening(a, alert,
		(struct transition){.type = EVENT_OPENED,
			.wall_ms = clock_wall_ms(),
			.event = alert->opening_event,
			.mass_flip = f->mass_flip});
	return alert->doc.case_id;
}

/* Whether F reports another value than the one for which ALERT was acknowledged. Such a value is no worse, but it is news. */
static bool replaces_acknowledged_value(const struct open_alert *alert, const struct alert_facts *f)
{
	if (!alert_traits(f->kind)->close_accepts || alert->doc.state != ALERT_ACKNOWLEDGED)
		return false;
	json_t *observed = json_block_load(&alert->doc.observed);
	bool same =
		json_equal(json_object_get(f->observed, "seen"), json_object_get(observed, "seen"));

	json_decref(observed);
	return !same;
}

/* Whether ALERT was acknowledged before the worse failure of F began. A higher severity is left to law 3 of the planner. */
static bool outgrows_acknowledgement(const struct open_alert *alert, const struct alert_facts *f)
{
	return alert->doc.state == ALERT_ACKNOWLEDGED &&
	       f->worse_wall_ms > alert->doc.acknowledged.wall_ms &&
	       !(f->is_relapse && episodes_is_open(alert)) && alert->history &&
	       alert->history->acknowledged.severity >= f->severity;
}

/* A failure after a recovery is a new outage. */
static void end_covers(struct alerts *a, const struct open_alert *alert)
{
	if (alert->doc.acknowledged.wall_ms > clock_wall_ms() - CAUSE_COVER_MS)
		causes_remove_covers(a, alert);
}

void alerts_change(struct alerts *a, const struct alert_facts *f)
{
	struct open_alert *alert = alert_find(a->open, f->kind, &f->subject);

	if (dismissal_is_outgrown(a, f))
		(void)alerts_raise(a, f);
	if (!alert)
		return;
	struct transition t = {.type = EVENT_CHANGED,
		.wall_ms = clock_wall_ms(),
		.mass_flip = f->mass_flip,
		.lapsed = replaces_acknowledged_value(alert, f) ||
			  outgrows_acknowledgement(alert, f)};
	if (t.lapsed)
		alert_lapse_acknowledgement(alert);
	/* An alert that outlasts its outages reports their beginning and their end as changes. */
	bool was_outage = cause_is_outage(&alert->doc),
	     is_outage = alerts_would_carry_outage(a, f->kind, &f->subject, f->severity);
	bool becomes_outage = is_outage && !causes_has_reported_outage(alert);
	if (was_outage && !is_outage)
		end_covers(a, alert);
	alert_change_document(a, alert, f);
	bool is_worse = f->worse_wall_ms > history_woken_wall_ms(alert->history);
	alert->got_worse |= is_worse;
	alert->is_worse_than_relapse |= (is_worse || t.lapsed) && !f->is_relapse;
	alert_log(alert, event_type_names[EVENT_CHANGED], NULL, NULL);
	(becomes_outage ? commit_opening : commit)(a, alert, t);
}

void alerts_refresh(struct alerts *a, const struct alert_facts *f)
{
	struct open_alert *alert = alert_find(a->open, f->kind, &f->subject);

	if (alert && alert_refresh_document(alert, f))
		alert_save(a, alert);
}

void alerts_promote(struct alerts *a, enum alert_kind from, const struct alert_facts *f)
{
	struct open_alert *alert = alert_find(a->open, from, &f->subject);

	end_dismissal(a, from, &f->subject);
	/* The down alert has to continue the escalation of the alert that has stood for it. */
	if (alert && alert_find(a->open, ALERT_FLAPPING, &f->subject)) {
		alert_withdraw(a, alert, CLOSED_WHILE_DOWN);
		alert = NULL;
	}
	if (!alert || alert_find(a->open, f->kind, &f->subject)) {
		alerts_raise(a, f);
		return;
	}
	alert_unlink_open(a, alert);
	free(close_replaced(a, f));
	/* Whoever has acknowledged it as critical knows of this outage. */
	if (alert->history && alert->history->acknowledged.severity == SEVERITY_CRITICAL)
		alert->history->acknowledged.kind = f->kind;
	alert->kind = f->kind;
	alert->ended_wall_ms = 0;
	alert->opened_at_ms = clock_now_ms();
	alert_link_open(a, alert);
	alert_change_document(a, alert, f);
	alert_log(alert, event_type_names[EVENT_CHANGED], alert_kind_names[from], NULL);
	commit_opening(a, alert,
		(struct transition){.type = EVENT_CHANGED,
			.wall_ms = clock_wall_ms(),
			.mass_flip = f->mass_flip});
}

static void close_alert(struct alerts *a, struct open_alert *alert, json_t *mass_flip)
{
	episodes_detach(a, alert);
	alert->doc.state = ALERT_CLOSED;
	alert->doc.closed.wall_ms = clock_wall_ms();
	alert_force_closings(a, alert);
	alert_log(alert, event_type_names[EVENT_CLOSED], NULL, NULL);
	commit(a, alert,
		(struct transition){
			.type = EVENT_CLOSED, .wall_ms = clock_wall_ms(), .mass_flip = mass_flip});
	alert_free_open(a, alert);
}

void alerts_note_cause_end(
	struct alerts *a, enum alert_kind kind, const struct id *subject, int64_t at_ms)
{
	struct open_alert *alert = alert_find(a->open, kind, subject);
	int64_t wall_ms = at_ms != 0 ? clock_to_wall_ms(at_ms) : 0;

	if (!alert)
		alert = alert_find(a->dismissed, kind, subject);
	/* The conversion varies slightly, which is no reason to store the alert again. */
	if (!alert || llabs(wall_ms - alert->ended_wall_ms) < 1000)
		return;
	alert->ended_wall_ms = wall_ms;
	alert_save(a, alert);
}

static void record_recovery(struct open_alert *alert, const struct alert_facts *f)
{
	json_block_take(&alert->doc.recovery,
		json_pack("{s:O, s:O}", "quorum", f->quorum, "votes", f->votes));
	/* The findings in F are still text. Loading them is rarely needed, and slow in a large outage. */
	if (!alert_traits(alert->kind)->outage || !f->has_several_hosts)
		return;
	json_t *recovery = json_block_load(&alert->doc.recovery),
	       *failed = host_findings_of_failed(json_object_get(recovery, "votes"));
	if (failed)
		json_object_set_new(recovery, "addresses", failed);
	json_block_take(&alert->doc.recovery, recovery);
}

void alerts_resolve(struct alerts *a, const struct alert_facts *f)
{
	struct open_alert *alert = alert_find(a->open, f->kind, &f->subject);
	struct alert_facts kept = *f;

	end_dismissal(a, f->kind, &f->subject);
	if (!alert)
		return;
	const struct subject_state subject = alerts_subject_state(a, &f->subject, clock_wall_ms());
	if (outage_continues_after(&subject.condition.outage, f->kind)) {
		alert_withdraw(a, alert, CLOSED_WHILE_DOWN);
		return;
	}
	if (outage_contradicts_recovery(&subject.condition.outage, f->kind)) {
		alert_withdraw(a, alert, CLOSED_IN_OUTAGE);
		return;
	}
	/*
	 * A closed alert keeps the evidence of its failure; the evidence of the recovery stands
	 * beside it.
	 */
	if (f->votes)
		record_recovery(alert, f);
	kept.votes = kept.quorum = NULL;
	kept.severity = alert->doc.severity;
	kept.reason_code = NULL;
	kept.observed = NULL;
	kept.started_wall_ms = UNSET;
	alert_fill_document(a, alert, &kept);
	int64_t ended_wall_ms = alert->ended_wall_ms != 0 ? alert->ended_wall_ms : f->ended_wall_ms;
	if (f->ended_wall_ms > 0) /* the wall clock may have been set back */
		alert->doc.ended_wall_ms = ended_wall_ms > alert->doc.started_wall_ms
						   ? ended_wall_ms
						   : alert->doc.started_wall_ms;
	end_covers(a, alert);
	close_alert(a, alert, f->mass_flip);
}

void alert_withdraw(struct alerts *a, struct open_alert *alert, const char *why)
{
	mem_set(&alert->doc.closed_because, why);
	close_alert(a, alert, NULL);
}

void alerts_withdraw(
	struct alerts *a, enum alert_kind kind, const struct id *subject, const char *why)
{
	struct open_alert *alert = alert_find(a->open, kind, subject);

	end_dismissal(a, kind, subject);
	if (alert)
		alert_withdraw(a, alert, why);
}

const char *alerts_case(const struct alerts *a, enum alert_kind kind, const struct id *subject)
{
	const struct open_alert *alert = alert_find(a->open, kind, subject);

	return alert ? alert->doc.case_id : NULL;
}

typedef void (*each_fn)(void *arg, const struct alert *alert);

/* FN withdraws by kind and subject. If the store had two such alerts, that can free either, so no pointer is kept. */
static void each_in(
	struct open_alert *const *table, enum alert_subject about, each_fn fn, void *arg)
{
	struct lasting {
		enum alert_kind kind;
		struct id subject;
	} *keys = mem_array(HASH_COUNT(*table) + 1, sizeof(*keys));
	const struct open_alert *alert;
	size_t n = 0;

	for (alert = *table; alert; alert = alert->hh.next)
		if (alert_traits(alert->kind)->subject == about)
			keys[n++] = (struct lasting){alert->kind, alert->subject};
	for (size_t i = 0; i < n; i++)
		if ((alert = alert_find(*table, keys[i].kind, &keys[i].subject)))
			fn(arg, &alert->doc);
	free(keys);
}

void alerts_each_lasting(const struct alerts *a, enum alert_subject about, each_fn fn, void *arg)
{
	each_in(&a->open, about, fn, arg);
	each_in(&a->dismissed, about, fn, arg);
}

void alerts_each_outage(const struct alerts *a,
	void (*fn)(void *arg, const struct id *monitor, const char *alert, enum alert_kind kind),
	void *arg)
{
	char text[ID_TEXT_SIZE];

	for (const struct open_alert *alert = a->open; alert; alert = alert->hh.next)
		if (alert_traits(alert->kind)->relation == RELATION_OUTAGE ||
			alert_traits(alert->kind)->relation == RELATION_PART)
			fn(arg, &alert->subject, id_format(&alert->doc.id, text), alert->kind);
}
