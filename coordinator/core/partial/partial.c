// SPDX-License-Identifier: MIT
/* Moves a partial outage through its phases. partial_evidence.c counts the checks. */
#include "coordinator/core/partial/partial.h"

#include "coordinator/core/confirm_pace.h"
#include "coordinator/core/partial/partial_evidence.h"
#include "quorate/minmax.h"

/* The pause between rechecks, per voter. It limits them to 40 requests a minute. */
#define RECHECK_GAP_MS 1500

const struct partial *partial_of(const struct watch *w)
{
	return &watch_timing(w)->partial;
}

bool partial_is_ongoing(const struct watch *w)
{
	const struct partial *p = partial_of(w);

	if (p->phase == PARTIAL_OUTAGE || partial_has_critical_alert(w))
		return true;
	return p->sum >= LIKELY_OF(SUM_FULL) &&
	       (p->phase == PARTIAL_LIKELY || outage_clock_partial_at(w) != 0);
}

bool partial_has_critical_alert(const struct watch *w)
{
	return w->slot[ALERT_FAILURES].severity == SEVERITY_CRITICAL &&
	       failure_share_of(w)->has_alert;
}

bool partial_is_carrier(const struct watch *w)
{
	return partial_has_critical_alert(w) &&
	       (partial_of(w)->phase == PARTIAL_OUTAGE || !(w->down || w->slot[ALERT_DOWN].open));
}

bool partial_has_measured_share(const struct watch *w)
{
	return partial_of(w)->checks >= SHARE_CHECKS_MIN && partial_is_ongoing(w) &&
	       partial_of(w)->failed > 0 && !partial_of(w)->became_total;
}

void partial_resume(struct watch *w, int64_t now_ms)
{
	struct partial *p = &watch_notes(w)->timing.partial;

	if (p->phase == PARTIAL_NONE)
		return;
	p->phase = min_i64(p->phase, PARTIAL_OUTAGE);
	p->resumed_at_ms = p->failed_at_ms = now_ms;
	p->chance_failures_left = CHANCE_RUN_UNKNOWN;
	p->has_recurred = true;
	p->sum = p->phase >= PARTIAL_LIKELY ? SUM_ASSUMED : 0;
}

static int64_t earliest_recovery_at(const struct watch *w, const struct partial *p)
{
	return p->failed_at_ms + w->wake_after_ms;
}

int64_t partial_steady_ms(const struct watch *w)
{
	return min_i64(max_i64(outage_clock_wait_ms(w), partial_change_window_ms(w)),
		PARTIAL_STEADY_DOWN_MS);
}

int64_t partial_total_due_at(const struct watch *w)
{
	int64_t at_ms = outage_clock_read(w).total_at_ms;

	return at_ms != 0 ? at_ms + partial_steady_ms(w) : INT64_MAX;
}

/*
 * When the partial outage ends because the monitor has stayed down; the down alert then carries the
 * outage. w->down alone does not show this, because the recoveries within a partial outage are
 * rarely confirmed.
 */
static int64_t steadily_down_at(const struct watch *w)
{
	const struct outage_gauge *g = &watch_timing(w)->clock.partial;

	if (!w->down || g->from_ms != 0)
		return INT64_MAX;
	return max_i64(w->down_since_ms, g->until_ms - partial_change_window_ms(w)) +
	       PARTIAL_STEADY_DOWN_MS;
}

static bool is_over(const struct watch *w, const struct partial *p, int64_t now_ms)
{
	if (!failure_share_applies(w) || now_ms >= steadily_down_at(w))
		return true;
	if (p->phase != PARTIAL_OUTAGE && w->block >= BLOCK_PARENT)
		return true;
	if (p->phase <= PARTIAL_SUSPECTED &&
		(partial_outage_explains_runs(w, now_ms) ||
			(p->sum == 0 && p->successes >= SUSPICION_END_CHECKS)))
		return true;
	bool no_failure_since_total = p->became_total && p->failed == 0;
	return (no_failure_since_total || p->successes >= PARTIAL_RECOVERY_CHECKS) &&
	       now_ms >= earliest_recovery_at(w, p) && !w->down;
}

static bool lacks_samples(const struct watch *w, const struct partial *p, int64_t now_ms)
{
	const struct sampling_rest *rest = &watch_timing(w)->sampling.rest;
	int64_t resumed_at_ms = max_i64(p->resumed_at_ms, rest->ended_at_ms);

	if (sampling_is_resting(rest, now_ms))
		return now_ms < rest->from_ms + RUN_MEMORY_WINDOWS * partial_change_window_ms(w);
	return resumed_at_ms != 0 && now_ms < resumed_at_ms + 2 * partial_change_window_ms(w);
}

/*
 * Whether the gauge `partial` fills now. After a restart or a pause of the samples, a filling gauge
 * continues until the voters have had time for new runs.
 */
static bool should_fill_gauge(
	const struct watch *w, const struct evaluation *s, const struct partial *p)
{
	if (lacks_samples(w, p, s->now_ms) && watch_timing(w)->clock.partial.from_ms != 0)
		return true;
	return partial_is_quorum_unsteady(w, s, true) || partial_is_quorum_unsteady(w, s, false);
}

/*
 * The phase that the evidence justifies. The gauge is read as of the newest failure, so time alone
 * never advances the phase.
 */
static enum partial_phase justified_phase(const struct watch *w, const struct partial *p)
{
	int64_t zero_at_ms = outage_clock_partial_at(w), level_ms = p->failed_at_ms - zero_at_ms;
	int64_t full_ms = outage_clock_long_wait_ms(outage_clock_wait_ms(w));

	if (zero_at_ms == 0 || level_ms < LIKELY_OF(full_ms) || p->sum < LIKELY_OF(SUM_FULL))
		return PARTIAL_SUSPECTED;
	bool are_both_full = level_ms >= full_ms && p->sum >= SUM_FULL;
	if (are_both_full && !sampling_is_resting(&watch_timing(w)->sampling.rest, p->failed_at_ms))
		return PARTIAL_OUTAGE;
	bool joins_page_for_host = w->is_invited && level_ms >= w->rule.after_ms;
	return joins_page_for_host ? PARTIAL_OUTAGE : PARTIAL_LIKELY;
}

static void begin_suspicion(const struct watch *w, struct partial *p, const struct watch_voter *v)
{
	*p = (struct partial){.phase = PARTIAL_SUSPECTED,
		.since_ms = v->changed_at_ms,
		.failed_at_ms = v->changed_at_ms,
		.sum = RUN_WEIGHT,
		/* A single voter would take too long to see a second run. */
		.has_recurred = partial_run_has_path_error(v) || w->down || w->n_voters == 1};
}

/*
 * Records that the outage has become total. Part of the sum is kept, because the next successes may
 * only mean that it is partial again.
 */
static void mark_total(struct partial *p)
{
	p->phase = min_i64(p->phase, PARTIAL_LIKELY);
	if (p->phase == PARTIAL_LIKELY || p->sum > SUM_ASSUMED)
		p->sum = SUM_ASSUMED;
	p->checks = p->failed = 0;
	p->became_total = true;
}

/*
 * When to recheck whether a run of failures is chance. Without samples, scheduled checks would be
 * too slow for that. Rechecks do not begin before wake_after, to limit the load.
 */
static int64_t next_recheck_at(const struct watch *w, const struct partial *p)
{
	int64_t gap_ms = (int64_t)w->n_voters * RECHECK_GAP_MS;
	int64_t spare_ms = max_i64(partial_steady_ms(w) - outage_clock_wait_ms(w), 0);
	int64_t lead_ms = min_i64((int64_t)p->chance_failures_left * RECHECK_GAP_MS, spare_ms);

	return max_i64(p->worked_at_ms + partial_steady_ms(w) - lead_ms, p->failed_at_ms + gap_ms);
}

void partial_update_phase(struct watch *w, struct evaluation *s)
{
	struct watch_timing *t = &watch_notes(w)->timing;
	struct partial *p = &t->partial;

	/* 1. Begin a suspicion at a suitable new run. */
	if (p->phase == PARTIAL_NONE) {
		const struct watch_voter *v = partial_find_suspicious_voter(w, s->now_ms);
		if (!v || is_over(w, p, s->now_ms))
			return;
		begin_suspicion(w, p, v);
	}
	/* 2. Discard the evidence when the partial outage is over. */
	if (is_over(w, p, s->now_ms)) {
		*p = (struct partial){.since_ms = s->now_ms,
			.failed_at_ms = p->failed_at_ms,
			.worked_at_ms = p->worked_at_ms,
			.resumed_at_ms = p->resumed_at_ms};
		t->clock.partial = (struct outage_gauge){0};
		return;
	}
	/*
	 * 3. If the outage has become total, the down alert takes over. After a restart, chance
	 *    need not be ruled out once a rate limit has stopped the rechecks: scheduled checks
	 *    would take too long for CHANCE_RUN_UNKNOWN.
	 */
	if (p->resumed_at_ms != 0 && w->was_throttled && !confirm_pace_allows_bursts(w))
		p->chance_failures_left = 0;
	if (w->down && recheck_confirm_due(w, partial_total_due_at(w), s->now_ms)) {
		mark_total(p);
		outage_clock_update_partial(w, false, s->now_ms);
		return;
	}
	/* 4. If the monitor may be down only by chance, order rechecks to find out. */
	if (w->down && p->chance_failures_left > 0)
		(void)recheck_confirm_due(w, next_recheck_at(w, p), s->now_ms);
	/* 5. Fill or drain the gauge. */
	outage_clock_update_partial(w, should_fill_gauge(w, s, p), s->now_ms);
	/* 6. Advance the phase as far as both measures justify. */
	int64_t justified = justified_phase(w, p);
	/*
	 * The alert is critical already if the outage was total in between. The recovery from that
	 * was notified, so report that requests fail again.
	 */
	if (justified > p->phase && partial_has_critical_alert(w))
		worsening_report(w, s, ALERT_FAILURES, 0)->reason = p->reason;
	p->phase = max_i64(p->phase, justified);
}

void partial_next_at(const struct watch *w, int64_t now_ms, int64_t *next_ms)
{
	if (partial_of(w)->phase == PARTIAL_NONE)
		return;
	next_at(steadily_down_at(w), now_ms, next_ms);
	next_at(earliest_recovery_at(w, partial_of(w)), now_ms, next_ms);
	for (int i = 0; i < w->n_voters; i++)
		next_at(w->voter[i].changed_at_ms + partial_change_window_ms(w), now_ms, next_ms);
}
