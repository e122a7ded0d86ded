// SPDX-License-Identifier: MIT
#include "coordinator/core/outage/outage.h"

#include "coordinator/core/outage/dispute.h"
#include "coordinator/core/outage/unjudged.h"
#include "coordinator/core/watch.h"

static enum outage_phase phase_of(const struct watch *w, int64_t now_ms)
{
	if (w->slot[ALERT_DOWN].open)
		return w->down ? OUTAGE_DOWN : OUTAGE_ENDING;
	if (!w->down)
		return OUTAGE_NONE;
	bool delayed =
		watch_is_blocked(w) ||
		(!watch_timing(w)->worsening.is_announced &&
			(w->doubt_since_ms != 0 || w->decided_at_ms > now_ms - w->rule.after_ms));
	return w->slot[ALERT_FLAPPING].open && !delayed ? OUTAGE_DOWN : OUTAGE_HELD;
}

/*
 * Whether restored alerts still wait for votes after a restart. The wait is limited, since silent
 * probes must not hide an outage.
 */
static bool awaits_votes(const struct watch *w, int64_t started_at_ms, int64_t now_ms)
{
	int64_t limit_ms = w->rule.undetermined_after_ms;

	if (limit_ms == WATCH_NEVER_MS)
		limit_ms = watch_undetermined_after_ms(0, -1);
	if (watch_timing(w)->clock.failed_at_ms > started_at_ms &&
		outage_clock_read(w).failing_at_ms != 0)
		return false;
	return w->restored && now_ms - started_at_ms < limit_ms;
}

/* Once a certificate has expired and the monitor is down for that reason, the outage reports it. */
static bool is_certificate_unsupported(const struct watch *w, int64_t now_ms)
{
	return watch_certificate(w)->is_missed ||
	       (w->down && w->slot[ALERT_CERTIFICATE].open &&
		       watch_reason(w, ALERT_DOWN, now_ms) == REASON_TLS_EXPIRED);
}

static unsigned unsupported_kinds(const struct watch *w, int64_t now_ms)
{
	unsigned kinds = is_certificate_unsupported(w, now_ms) ? 1U << ALERT_CERTIFICATE : 0;

	/* The alert of a partial outage stays open for minutes after the last failure. */
	const struct partial *p = partial_of(w);
	if (partial_has_critical_alert(w) &&
		(p->phase < PARTIAL_OUTAGE ||
			(p->successes > 0 && now_ms - p->failed_at_ms > partial_steady_ms(w))))
		kinds |= 1U << ALERT_FAILURES;
	for (int kind = 0; kind < ALERT_VOTED_COUNT; kind++)
		if (w->damper[kind].holds && w->slot[kind].since_ms == 0)
			kinds |= 1U << kind;
	return kinds;
}

static unsigned damped_severity_kinds(const struct watch *w)
{
	unsigned kinds = 0;

	for (int kind = 0; kind < ALERT_VOTED_COUNT; kind++)
		kinds |= (unsigned)w->damper[kind].holds << kind;
	return kinds;
}

static bool has_regional_target_error(const struct watch *w)
{
	for (int i = 0; w->slot[ALERT_REGIONAL].open && i < w->n_voters; i++) {
		const struct vote *vote = &w->voter[i].scheduled;
		if (vote->verdict == VERDICT_DOWN && !w->voter[i].excluded &&
			!dispute_is_path_error(vote))
			return true;
	}
	return false;
}

static bool is_offline(const struct watch *w)
{
	for (int i = 0; !w->has_votes && i < w->n_voters; i++)
		if (w->voter[i].excluded == EXCLUDED_SELF_TEST ||
			w->voter[i].scheduled.reason == REASON_INTERNAL_SELF_TEST)
			return true;
	return false;
}

enum alert_kind outage_carrier(const struct watch *w)
{
	if (partial_is_carrier(w))
		return ALERT_FAILURES;
	if (w->slot[ALERT_DOWN].open)
		return ALERT_DOWN;
	if (watch_is_blocked(w))
		return ALERT_KIND_COUNT;
	return w->down && w->slot[ALERT_FLAPPING].open ? ALERT_FLAPPING : ALERT_UNDETERMINED;
}

/*
 * Whether the monitor is up after at least two recent outages. Each outage adds two changes, either
 * to the list for flapping or to that of brief outages.
 */
static bool is_up_after_relapse(const struct watch *w)
{
	const struct rare_notes *rare = watch_rare_notes(w);
	int changes = 0;

	for (int i = 0; i < 3; i++)
		changes += (w->flaps->changed_at_ms[i] != 0) +
			   (rare && rare->brief.changed_at_ms[i] != 0);
	return !w->down && changes > 2;
}

/*
 * Since when a partial outage is suspected: the start of the suspicion or of the series of down
 * votes, whichever is earlier. The former is reset by each run that looks like a total outage, and
 * the latter by a restart.
 */
static int64_t partial_suspected_since(const struct watch *w)
{
	int64_t since_ms = partial_of(w)->since_ms,
		series_ms = watch_timing(w)->clock.series_from_ms;

	if (partial_of(w)->phase == PARTIAL_NONE)
		return 0;
	return series_ms != 0 && series_ms < since_ms ? series_ms : since_ms;
}

static bool is_monitor_failing(const struct watch *w)
{
	return w->down || w->slot[ALERT_DOWN].open ||
	       w->slot[ALERT_UNDETERMINED].severity == SEVERITY_CRITICAL ||
	       outage_clock_read(w).failing_at_ms != 0;
}

struct outage outage_of(const struct watch *w, int64_t started_at_ms, int64_t now_ms)
{
	const struct worsening *worsening = &watch_timing(w)->worsening;
	bool has_relapsed = is_up_after_relapse(w);
	int reason = partial_is_carrier(w) ? partial_of(w)->reason : (int)worsening->reason;
	struct outage o = {.phase = phase_of(w, now_ms),
		.since_at_ms = w->down ? w->down_since_ms : 0,
		.severity = w->down ? SEVERITY_CRITICAL : SEVERITY_NONE,
		.damped = unsupported_kinds(w, now_ms),
		.overstated = damped_severity_kinds(w),
		.has_regional_target_error = has_regional_target_error(w),
		.has_expired = watch_certificate(w)->is_expired,
		.flapping = w->slot[ALERT_FLAPPING].open,
		.relapsed_at_ms = has_relapsed ? w->down_since_ms : 0,
		.recovered_at_ms = has_relapsed ? w->up_since_ms : 0,
		.is_watched = true,
		.has_votes = w->has_votes,
		.is_offline = is_offline(w),
		.has_lasted = watch_timing(w)->clock.was_full,
		.is_failing = is_monitor_failing(w),
		.blocked = worsening->is_blocked,
		.reason = reason != REASON_OK ? reason_code((enum reason)reason) : NULL,
		.break_ms = outage_clock_break_ms(w),
		.is_partial = partial_is_ongoing(w),
		.suspected_at_ms = partial_suspected_since(w),
		.partial_at_ms = outage_clock_partial_at(w),
		.clock_of_votes = outage_clock_read(w),
		.total_due_at_ms = partial_total_due_at(w),
		.least_wait_ms = w->slot[ALERT_DOWN].open ? 0 : w->rule.after_ms,
		.silent_since_ms = w->has_votes ? 0 : unjudged_silent_since(w),
		.rechecked_at_ms = recheck_done_at(w),
		.is_unchecked = recheck_has_timed_out(w),
		.unconfirmed = w->held || awaits_votes(w, started_at_ms, now_ms)};

	o.clock = o.clock_of_votes;
	int64_t worked_ms = outage_clock_last_success_at(w);
	o.follows_success =
		worked_ms != 0 && o.clock.total_at_ms - worked_ms < 2 * watch_fresh_ms(&w->rule);
	outage_set_carrier(&o, outage_carrier(w));
	return o;
}

/* The gauges `failing` and `partial` are full at the same level, so the fuller one is used. */
void outage_set_carrier(struct outage *o, enum alert_kind kind)
{
	o->view = kind;
	if (kind == ALERT_FAILURES && o->partial_at_ms != 0 &&
		(o->clock.failing_at_ms == 0 || o->partial_at_ms < o->clock.failing_at_ms))
		o->clock.failing_at_ms = o->partial_at_ms;
}

bool outage_is_down(const struct outage *o)
{
	return o->phase == OUTAGE_HELD || o->phase == OUTAGE_DOWN;
}

bool outage_is_handled(const struct outage *o)
{
	return o->acknowledged || o->muted || o->in_maintenance || o->parent_handled;
}

bool outage_has_added_up(const struct outage *o, int64_t wait_ms, int64_t now_ms)
{
	if (o->view == ALERT_FAILURES)
		return o->phase >= OUTAGE_DOWN &&
		       outage_clock_full_at(o->clock_of_votes, wait_ms) <= now_ms;
	return (o->view == ALERT_DOWN || o->view == ALERT_FLAPPING) &&
	       outage_clock_full_at(o->clock, wait_ms) <= now_ms;
}

/*
 * The clock is emptied when its alert closes, so it cannot be read here. Instead, an outage may
 * resume for as long as a full gauge would take to drain.
 */
bool outage_may_resume(const struct outage *o, int64_t wait_ms, int64_t now_ms)
{
	int64_t up_ms = now_ms - o->recovered_at_ms;

	if (o->flapping)
		return wait_ms > 0;
	return o->recovered_at_ms != 0 && o->recovered_at_ms - o->relapsed_at_ms < wait_ms &&
	       up_ms < CERTAIN_DRAIN * wait_ms && up_ms < DOWNTIME_WINDOW_MS;
}

static bool is_outage_kind(enum alert_kind kind)
{
	return alert_traits(kind)->relation == RELATION_OUTAGE;
}

static bool carries_partial(const struct outage *o, enum alert_kind kind)
{
	return kind == ALERT_FAILURES && o->view == ALERT_FAILURES;
}

bool outage_may_be_carried_by(enum alert_kind kind)
{
	return is_outage_kind(kind) || alert_traits(kind)->replaced_by_down ||
	       kind == ALERT_FAILURES;
}

bool outage_sets_wait_of(const struct outage *o, enum alert_kind kind)
{
	return o->is_watched && outage_may_be_carried_by(kind) && !outage_displaces(o, kind);
}

bool outage_makes_redundant(const struct outage *o, enum alert_kind kind, enum severity shown)
{
	if (o->view != ALERT_FAILURES || kind == ALERT_FAILURES)
		return false;
	return outage_may_be_carried_by(kind) &&
	       (is_outage_kind(kind) || shown == SEVERITY_CRITICAL);
}

bool outage_displaces(const struct outage *o, enum alert_kind kind)
{
	return alert_traits(kind)->yields && !carries_partial(o, kind);
}

bool outage_is_partial_kind(enum alert_kind kind)
{
	return kind == ALERT_FAILURES;
}

bool outage_is_carried_by(const struct outage *o, enum alert_kind kind, enum severity shown)
{
	if (o->view == ALERT_FAILURES)
		return kind == ALERT_FAILURES;
	if (alert_traits(kind)->stands_for_down)
		return o->phase == OUTAGE_DOWN;
	return is_outage_kind(kind) || (kind == ALERT_UNDETERMINED && shown == SEVERITY_CRITICAL &&
					       o->view != ALERT_FLAPPING);
}

bool outage_replaces_down_alert(const struct outage *o, enum alert_kind kind, enum severity shown)
{
	return !is_outage_kind(kind) && outage_is_carried_by(o, kind, shown);
}

unsigned outage_kinds_for_people(const struct outage *o, enum alert_kind kind, enum severity shown)
{
	bool lacks_quorum = kind == ALERT_UNDETERMINED && shown == SEVERITY_CRITICAL;

	return outage_kinds(o, kind) |
	       (lacks_quorum || carries_partial(o, kind) ? OUTAGE_KIND_BIT : 0);
}

unsigned outage_kinds(const struct outage *o, enum alert_kind kind)
{
	bool stands_for_down = alert_traits(kind)->stands_for_down && o->phase == OUTAGE_DOWN;

	return 1U << kind | (stands_for_down ? OUTAGE_KIND_BIT : 0);
}

enum severity outage_severity(const struct outage *o, enum alert_kind kind, enum severity shown)
{
	return is_outage_kind(kind) && o->severity > shown ? o->severity : shown;
}

bool outage_supports(const struct outage *o, enum alert_kind kind)
{
	return !o->unconfirmed && !(o->damped & 1U << kind) &&
	       !(is_outage_kind(kind) && o->phase == OUTAGE_ENDING);
}

bool outage_suspends(const struct outage *o, enum alert_kind kind)
{
	if (outage_displaces(o, kind) && o->phase != OUTAGE_NONE)
		return true;
	return o->in_maintenance || o->muted || o->parent_handled;
}

bool outage_contradicts_recovery(const struct outage *o, enum alert_kind kind)
{
	if (o->view == ALERT_FAILURES && alert_traits(kind)->relation == RELATION_PART)
		return true;
	return (o->phase != OUTAGE_NONE || o->flapping) &&
	       alert_traits(kind)->relation == RELATION_SYMPTOM;
}

bool outage_continues_after(const struct outage *o, enum alert_kind kind)
{
	/* Flapping must not end as a recovery while seats fail, even without a quorum. */
	bool fails = outage_is_down(o) || (o->is_failing && alert_traits(kind)->stands_for_down);

	return fails && alert_traits(kind)->relation == RELATION_PART;
}
