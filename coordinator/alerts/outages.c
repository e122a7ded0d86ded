// SPDX-License-Identifier: MIT
/*
 * Adds acknowledgements, mutes and the parent's state to the outage of a monitor
 * (core/outage/outage.h), and finds the outages that cause an SLO alert. Only monitors that are or
 * recently were down use memory.
 */
#include "coordinator/alerts/internal.h"

#include "coordinator/alerts/episodes.h"
#include "coordinator/alerts/provider.h"
#include "coordinator/alerts/shown_cause.h"
#include "coordinator/registry/mutes.h"
#include "coordinator/registry/reporting/objectives.h"
#include "coordinator/messages/notification_words.h"
#include "proto/base/clock.h"
#include "proto/base/lists.h"
#include "proto/base/mem.h"

#include <stdlib.h>

/*
 * How long an ended outage still counts as a cause. Objectives are evaluated periodically, so their
 * alert can open after the outage has ended. A longer time would blame unrelated outages.
 */
#define RECENT_OUTAGE_MS 120000

/* How an outage counts as a cause of an SLO alert; see struct planner_causes. */
enum cause { CAUSE_NONE, CAUSE_HANDLED, CAUSE_UNCONFIRMED, CAUSE_UNHANDLED };

struct known_outage {
	struct id monitor;
	enum cause last;     /* the latest value other than CAUSE_NONE */
	int64_t ended_at_ms; /* 0: the monitor is down */
	UT_hash_handle hh;
};

/*
 * The alert that reports that MONITOR is down, even if it was closed by hand; NULL: there is none.
 */
static const struct open_alert *find_reporting_alert(
	const struct alerts *a, const struct id *monitor)
{
	const struct outage confirmed = {
		.phase = OUTAGE_DOWN, .view = alerts_outage(a, monitor).view};
	const struct open_alert *alert = NULL;

	for (enum alert_kind kind = 0; kind < ALERT_VOTED_COUNT && !alert; kind++)
		if (outage_is_carried_by(&confirmed, kind, SEVERITY_NONE) &&
			!(alert = alert_find(a->open, kind, monitor)))
			alert = alert_find(a->dismissed, kind, monitor);
	return alert;
}

struct outage alerts_outage(const struct alerts *a, const struct id *monitor)
{
	return a->condition ? a->condition(a->condition_arg, monitor).outage : (struct outage){0};
}

/*
 * Whether MONITOR has an alert that can report its outage in place of an open down alert. This is
 * cheaper than looking up the outage.
 */
static bool has_other_outage_alert(const struct alerts *a, const struct id *monitor)
{
	for (enum alert_kind kind = 0; kind < ALERT_VOTED_COUNT; kind++)
		if (alert_traits(kind)->yields && outage_may_be_carried_by(kind) &&
			(alert_find(a->open, kind, monitor) ||
				alert_find(a->dismissed, kind, monitor)))
			return true;
	return false;
}

bool alerts_would_carry_outage(const struct alerts *a, enum alert_kind kind,
	const struct id *subject, enum severity severity)
{
	bool needs_outage = outage_may_be_carried_by(kind) &&
			    (alert_traits(kind)->relation != RELATION_OUTAGE ||
				    has_other_outage_alert(a, subject));
	const struct outage o = needs_outage ? alerts_outage(a, subject) : (struct outage){0};

	return outage_is_carried_by(&o, kind, severity);
}

bool alert_carries_outage(const struct alerts *a, const struct open_alert *alert)
{
	return alerts_would_carry_outage(a, alert->kind, &alert->subject, alert->doc.severity);
}

bool alerts_has_pending_page(const struct alerts *a, enum alert_kind kind, const struct id *monitor)
{
	const struct open_alert *alert = alert_find(a->open, kind, monitor);

	return alert && alert->is_first_page_pending &&
	       provider_or_customer_must_acknowledge(alert);
}

static struct subject_state state_without_parent(
	const struct alerts *a, const struct id *subject, int64_t wall_ms)
{
	const struct registered *entry =
		a->registry ? registry_monitor(a->registry, subject) : NULL;
	const struct mute *mute = entry ? registry_mute_of(a->registry, &entry->m, wall_ms) : NULL;
	struct subject_state s = {.monitor = entry ? &entry->m : NULL,
		.muted_by_customer = mute && mute->by_customer,
		.is_own_side_muted = mute && mute->own_side,
		.muted_until_wall_ms = mute ? mute->to_wall_ms : 0};

	if (a->condition)
		s.condition = a->condition(a->condition_arg, subject);
	s.condition.outage.muted = mute && !mute->own_side;
	s.view = outage_is_down(&s.condition.outage) ? find_reporting_alert(a, subject) : NULL;
	s.condition.outage.acknowledged = s.view && s.view->doc.state != ALERT_OPEN;
	return s;
}

struct subject_state alerts_subject_state(
	const struct alerts *a, const struct id *subject, int64_t wall_ms)
{
	struct subject_state s = state_without_parent(a, subject, wall_ms);

	if (s.condition.parent) {
		struct subject_state parent = state_without_parent(a, s.condition.parent, wall_ms);
		s.condition.outage.parent_handled = outage_is_handled(&parent.condition.outage);
		parent.condition.outage.acknowledged = false;
		s.customer_handles_parent = parent.view &&
					    alert_awaits_provider(&parent.view->doc) &&
					    !outage_is_handled(&parent.condition.outage);
		s.is_own_side_muted = s.is_own_side_muted || parent.is_own_side_muted;
		s.view = s.view ? s.view : parent.view;
	}
	return s;
}

/* ---- the causes of an objective's alert */

static enum cause classify_cause(const struct subject_state *s)
{
	const struct outage *o = &s->condition.outage;

	if (o->in_maintenance && !s->view) /* maintenance uses no error budget */
		return CAUSE_NONE;
	if (s->view && s->view->doc.reason.unconfirmed && notification_is_about_job(&s->view->doc))
		return CAUSE_NONE; /* nor does the excused report of a job */
	if (outage_is_handled(o) || s->is_own_side_muted)
		return CAUSE_HANDLED;
	if (!s->view) /* the alert is about to open, or the outage is about to end */
		return CAUSE_NONE;
	return o->unconfirmed ? CAUSE_UNCONFIRMED : CAUSE_UNHANDLED;
}

static void free_known_outage(struct alerts *a, struct known_outage *known)
{
	HASH_DEL(a->outages, known);
	free(known);
}

static bool has_ended_recently(const struct known_outage *known)
{
	return clock_now_ms() - known->ended_at_ms < RECENT_OUTAGE_MS;
}

void alerts_record_outage(struct alerts *a, const struct id *monitor, bool down)
{
	struct known_outage *known;

	HASH_FIND(hh, a->outages, monitor, sizeof(*monitor), known);
	if (!known && !down)
		return;
	if (!known) {
		known = mem_alloc(sizeof(*known));
		known->monitor = *monitor;
		HASH_ADD(hh, a->outages, monitor, sizeof(known->monitor), known);
	}
	struct subject_state s = alerts_subject_state(a, monitor, clock_wall_ms());
	if (!down) { /* the alert has not closed yet */
		s.view = find_reporting_alert(a, monitor);
		s.condition.outage.acknowledged = s.view && s.view->doc.state != ALERT_OPEN;
	}
	enum cause cause = classify_cause(&s);
	if (cause != CAUSE_NONE || (down && known->ended_at_ms != 0))
		known->last = cause;
	known->ended_at_ms = down ? 0 : clock_now_ms();
}

static bool is_in_objective(
	const struct alerts *a, const struct objective *objective, const struct known_outage *known)
{
	const struct registered *entry = registry_monitor(a->registry, &known->monitor);

	return entry && coverage_has(&objective->about, &entry->m);
}

/* A visit of the known outages of one objective. VISIT sets `is_done` to end it early. */
struct outage_visit {
	const struct alerts *a;
	void (*visit)(struct outage_visit *v, const struct known_outage *known);
	bool is_done;
	/* For alerts_count_causes(). */
	bool opens;
	int64_t wall_ms;
	size_t n[CAUSE_UNHANDLED + 1];
	/* For alerts_list_woken(). */
	struct strings *woken;
};

static void visit_outage_of(void *arg, const struct registered *entry)
{
	struct outage_visit *v = arg;
	const struct known_outage *known;

	HASH_FIND(hh, v->a->outages, &entry->m.id, sizeof(entry->m.id), known);
	if (known && !v->is_done)
		v->visit(v, known);
}

/* In a large outage, an objective has far fewer monitors than there are outages. */
static void visit_outages(struct outage_visit *v, const struct objective *objective)
{
	const struct alerts *a = v->a;

	if (coverage_cost(a->registry, &objective->about) < HASH_COUNT(a->outages)) {
		(void)coverage_each(a->registry, &objective->about, visit_outage_of, v);
		return;
	}
	for (const struct known_outage *known = a->outages; known && !v->is_done;
		known = known->hh.next)
		if (is_in_objective(a, objective, known))
			v->visit(v, known);
}

/* One unhandled outage determines the planner's decision, so counting stops at the first. */
static void count_cause(struct outage_visit *v, const struct known_outage *known)
{
	bool ended = known->ended_at_ms != 0;

	if (ended && !(v->opens && has_ended_recently(known)))
		return;
	const struct subject_state s = alerts_subject_state(v->a, &known->monitor, v->wall_ms);
	enum cause cause = ended ? CAUSE_NONE : classify_cause(&s);

	v->n[cause != CAUSE_NONE ? cause : known->last]++;
	v->is_done = v->n[CAUSE_UNHANDLED] > 0;
}

struct planner_causes alerts_count_causes(
	const struct alerts *a, const struct objective *objective, bool opens, int64_t wall_ms)
{
	struct outage_visit v = {.a = a, .visit = count_cause, .opens = opens, .wall_ms = wall_ms};

	visit_outages(&v, objective);
	return (struct planner_causes){.handled = v.n[CAUSE_HANDLED],
		.unconfirmed = v.n[CAUSE_UNCONFIRMED],
		.unhandled = v.n[CAUSE_UNHANDLED]};
}

static void add_woken(struct outage_visit *v, const struct known_outage *known)
{
	const struct open_alert *view = find_reporting_alert(v->a, &known->monitor);

	for (size_t i = 0; view && episodes_is_open(view) && i < view->history->n_recipients; i++) {
		const struct planner_recipient *one = &view->history->recipients[i];
		if (planner_is_woken(one) && !strings_have(v->woken, one->channel))
			strings_add(v->woken, (char *)(uintptr_t)one->channel);
	}
}

void alerts_list_woken(
	const struct alerts *a, const struct objective *objective, struct strings *out)
{
	visit_outages(&(struct outage_visit){.a = a, .visit = add_woken, .woken = out}, objective);
}

/*
 * Returns no cause in a large outage: each overview calls this for every objective, which would
 * take too long.
 */
struct shown_cause shown_cause_of_objective(const struct alerts *a, const struct id *id)
{
	const struct objective *objective = objects_get(a->registry, &objective_type, id);
	struct shown_cause common = {0};

	if (!objective || HASH_COUNT(a->outages) > LARGE_OUTAGE_ALERTS)
		return common;
	for (const struct known_outage *known = a->outages; known; known = known->hh.next) {
		if (known->ended_at_ms != 0 || !is_in_objective(a, objective, known))
			continue;
		const struct shown_cause cause = shown_cause_of_monitor(a, &known->monitor);
		if (!common.type)
			common = cause;
		else if (cause.type && !shown_cause_is_same(&common, &cause))
			return (struct shown_cause){0};
	}
	return common;
}

void alerts_prune_outages(struct alerts *a, bool all)
{
	struct known_outage *known, *next;

	if (!all && clock_now_ms() - a->outages_pruned_at_ms < RECENT_OUTAGE_MS)
		return;
	a->outages_pruned_at_ms = clock_now_ms();
	HASH_ITER (hh, a->outages, known, next)
		if (all || (known->ended_at_ms != 0 && !has_ended_recently(known)))
			free_known_outage(a, known);
}
