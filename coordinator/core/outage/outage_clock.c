// SPDX-License-Identifier: MIT
/* Times before the boot of this machine are negative, so 0 ("none") needs a separate test. */
#include "coordinator/core/outage/outage_clock.h"

#include "coordinator/core/outage/dispute.h"
#include "coordinator/core/outage/second_opinion.h"
#include "coordinator/core/outage/shared_fault.h"
#include "coordinator/core/outage/unjudged.h"
#include "coordinator/core/watch_internal.h"
#include "quorate/minmax.h"

static bool is_after(int64_t at_ms, int64_t other_ms)
{
	return at_ms != 0 && (other_ms == 0 || at_ms > other_ms);
}

static int64_t latest_time(int64_t a_ms, int64_t b_ms)
{
	return is_after(a_ms, b_ms) ? a_ms : b_ms;
}

/* ---- one gauge */

static int64_t drained_level_ms(const struct outage_gauge *g, int drain, int64_t at_ms)
{
	return g->level_ms == 0 ? 0
				: g->level_ms - min_i64(g->level_ms, (at_ms - g->until_ms) / drain);
}

/* When an unbroken outage would have had to start to give G its level; 0: G is draining. */
static int64_t effective_start(const struct outage_gauge *g, int drain)
{
	if (g->from_ms == 0)
		return 0;
	int64_t at_ms = g->from_ms - drained_level_ms(g, drain, g->from_ms);
	return at_ms != 0 ? at_ms : -1;
}

/*
 * SINCE_MS is the start of the failure according to the checks. Late results can move the start
 * back, but not before the time at which G last stopped filling.
 */
static void start_filling(struct outage_gauge *g, int64_t since_ms, int64_t now_ms)
{
	if (!is_after(since_ms, g->until_ms))
		since_ms = now_ms;
	if (g->from_ms == 0 || since_ms < g->from_ms)
		g->from_ms = since_ms;
}

static void stop_filling(struct outage_gauge *g, int drain, int64_t at_ms)
{
	if (g->from_ms == 0)
		return;
	at_ms = latest_time(at_ms, g->from_ms);
	*g = (struct outage_gauge){
		.until_ms = at_ms, .level_ms = at_ms - effective_start(g, drain)};
}

/* ---- reading */

int64_t outage_clock_last_success_at(const struct watch *w)
{
	int64_t at_ms = partial_of(w)->worked_at_ms;

	for (const struct watch_voter *v = w->voter; v < w->voter + w->n_voters; v++)
		at_ms = v->excluded == EXCLUDED_NOT ? latest_time(v->working.last_ms, at_ms)
						    : at_ms;
	return at_ms;
}

/*
 * Since when all checks have failed; 0: the outage is not total. Normally this is FROM_MS, when the
 * gauge `failing` began to fill. That gauge can keep filling through a single success, and the
 * result is then the time at which the last voter began to fail again.
 */
static int64_t total_outage_since(const struct watch *w, int64_t from_ms)
{
	if (from_ms == 0 || watch_timing(w)->worsening.is_blocked ||
		partial_of(w)->chance_failures_left > 0)
		return 0;
	int64_t worked_ms = outage_clock_last_success_at(w), run_ms = 0;
	for (const struct watch_voter *v = w->voter; v < w->voter + w->n_voters; v++)
		run_ms = v->is_in_run ? latest_time(v->changed_at_ms, run_ms) : run_ms;
	if (is_after(partial_of(w)->resumed_at_ms, worked_ms)) /* a restart has lost the runs */
		run_ms = worked_ms + 1;
	if (is_after(from_ms, worked_ms))
		return from_ms;
	return is_after(run_ms, worked_ms) ? run_ms : 0;
}

struct outage_reading outage_clock_read(const struct watch *w)
{
	const struct outage_clock *c = &watch_timing(w)->clock;

	return (struct outage_reading){effective_start(&c->failing, FAILING_DRAIN),
		effective_start(&c->certain, CERTAIN_DRAIN),
		total_outage_since(w, c->failing.from_ms)};
}

int64_t outage_clock_partial_at(const struct watch *w)
{
	return effective_start(&watch_timing(w)->clock.partial, FAILING_DRAIN);
}

int64_t outage_clock_long_wait_ms(int64_t wait_ms)
{
	return wait_ms + min_i64((DISPUTED_WAKE_TIMES - 1) * wait_ms, DISPUTED_EXTRA_MAX_MS);
}

int64_t outage_clock_full_at(struct outage_reading reading, int64_t wait_ms)
{
	if (reading.failing_at_ms == 0)
		return INT64_MAX;
	return min_i64(reading.failing_at_ms + outage_clock_long_wait_ms(wait_ms),
		reading.certain_at_ms != 0 ? reading.certain_at_ms + wait_ms : INT64_MAX);
}

bool outage_clock_is_empty(const struct watch *w, int64_t now_ms)
{
	const struct outage_clock *c = &watch_timing(w)->clock;

	return c->failing.from_ms == 0 &&
	       drained_level_ms(&c->failing, FAILING_DRAIN, now_ms) == 0 &&
	       drained_level_ms(&c->certain, CERTAIN_DRAIN, now_ms) == 0;
}

/*
 * Whether a sample succeeded between two down votes. Samples do not vote, so that does not stop the
 * clock. It only begins another run (partial.h).
 */
static bool has_sampled_break(const struct watch *w)
{
	for (const struct watch_voter *v = w->voter; v < w->voter + w->n_voters; v++)
		if (v->is_in_run && is_after(v->failing.last_ms, v->working.last_ms) &&
			v->changed_at_ms > v->failing.first_ms &&
			partial_of(w)->worked_at_ms > v->failing.first_ms)
			return true;
	return false;
}

int64_t outage_clock_break_ms(const struct watch *w)
{
	const struct outage_gauge *g = &watch_timing(w)->clock.failing;

	if (g->from_ms == 0)
		return 0;
	int64_t break_ms = g->until_ms != 0 ? g->from_ms - g->until_ms : 0;
	return has_sampled_break(w) ? 1 : break_ms;
}

bool outage_clock_is_unsteady(int64_t break_ms, int64_t wait_ms)
{
	return break_ms > 0 && break_ms < wait_ms;
}

int64_t outage_clock_wait_ms(const struct watch *w)
{
	return max_i64(w->wake_after_ms, w->rule.after_ms);
}

bool outage_clock_confirm_due(struct watch *w, int64_t at_ms, int64_t now_ms)
{
	int64_t since_ms = outage_clock_read(w).failing_at_ms;

	return (w->is_invited && lasted(since_ms, w->rule.after_ms, now_ms)) ||
	       recheck_confirm_due(w, at_ms, now_ms);
}

/* ---- what the votes say */

static bool is_overruled(const struct watch *w)
{
	return w->rule.opinions == OPINIONS_DECIDE && w->opinions && w->opinions->overruled;
}

/*
 * Whether a success of V can dispute an outage. It cannot if V has failed recently, because an
 * overloaded target gives such mixed results.
 */
static bool can_dispute(const struct watch *w, const struct watch_voter *v)
{
	return v->failing.last_ms == 0 ||
	       v->scheduled.started_at_ms - v->failing.last_ms > 2 * watch_fresh_ms(&w->rule);
}

/* Whether a seat sees a target error (dispute.h). */
static bool has_target_error(const struct watch *w, const struct evaluation *s)
{
	for (int i = 0; i < w->n_voters; i++)
		if (s->fate[i] == FATE_COUNTED && evaluation_has_vote(s, i, true) &&
			!dispute_is_path_error(&s->ballot[i].vote))
			return true;
	return false;
}

/* Whether no seat disputes the outage. A target error cannot be disputed. */
static bool is_certain(const struct watch *w, const struct evaluation *s)
{
	for (int i = 0; i < w->n_voters; i++)
		if (s->fate[i] == FATE_COUNTED && evaluation_has_vote(s, i, false) &&
			can_dispute(w, &w->voter[i]))
			return w->rule.dispute_ms == 0 || has_target_error(w, s);
	return true;
}

/*
 * The start of the current failure. Without a quorum, that is when the last of the failing voters
 * began to fail, or now if a check has succeeded since.
 */
static int64_t failing_since(const struct watch *w, const struct evaluation *s)
{
	int64_t since_ms = w->onset_ms;

	if (w->down)
		return w->down_since_ms;
	for (int i = 0; w->onset_ms == 0 && i < w->n_voters; i++)
		if (evaluation_has_vote(s, i, true))
			since_ms = latest_time(w->voter[i].failing.first_ms, since_ms);
	if (w->onset_ms == 0 && !is_after(since_ms, watch_timing(w)->clock.reached_at_ms))
		return s->now_ms;
	return outage_times_clamp_start(w, since_ms);
}

static void record_newest_checks(const struct watch *w, struct outage_clock *c)
{
	for (int i = 0; i < w->n_voters; i++) {
		if (w->voter[i].excluded != EXCLUDED_NOT)
			continue;
		c->failed_at_ms = latest_time(w->voter[i].failing.last_ms, c->failed_at_ms);
		c->reached_at_ms = latest_time(w->voter[i].working.last_ms, c->reached_at_ms);
	}
}

/* The end of the failure: now, but at most an interval after the last failed check. */
static int64_t failed_until(const struct watch *w, const struct outage_clock *c, int64_t now_ms)
{
	return c->failed_at_ms == 0 ? 0 : min_i64(now_ms, c->failed_at_ms + w->rule.interval_ms);
}

static void fill_gauges(const struct watch *w, const struct evaluation *s, struct outage_clock *c)
{
	bool begins = c->failing.from_ms == 0, is_unanimous = s->working == 0;

	start_filling(&c->failing, failing_since(w, s), s->now_ms);
	if (!is_certain(w, s))
		stop_filling(&c->certain, CERTAIN_DRAIN, failed_until(w, c, s->now_ms));
	else if ((begins && !is_unanimous) || !is_after(c->reached_at_ms, c->failing.from_ms))
		start_filling(&c->certain, c->failing.from_ms, s->now_ms);
	else
		start_filling(&c->certain, s->now_ms, s->now_ms);
}

/*
 * Whether the gauges keep filling because votes are still missing after a start or an edit. If the
 * outage was disputed, this holds even when only successes have arrived, since they may come from
 * the seat that disputed it.
 */
static bool awaits_votes(const struct watch *w, const struct evaluation *s)
{
	if (w->state != STATE_PENDING || s->decision != DECISION_UNDETERMINED)
		return false;
	return s->working == 0 || (s->down == 0 && watch_timing(w)->clock.certain.from_ms == 0);
}

static bool votes_show_outage(const struct watch *w, const struct evaluation *s)
{
	if (s->decision == DECISION_DOWN || unjudged_most_fail(w, &s->tally))
		return true;
	return w->down && s->decision != DECISION_UNDETERMINED && has_target_error(w, s);
}

void outage_clock_update(struct watch *w, const struct evaluation *s)
{
	struct outage_clock *c = &watch_notes(w)->timing.clock;
	bool fails = votes_show_outage(w, s);

	if (s->down != 0) {
		if (c->series_from_ms == 0 ||
			s->now_ms - c->series_until_ms > PARTIAL_STEADY_DOWN_MS)
			c->series_from_ms = s->now_ms;
		c->series_until_ms = s->now_ms;
	}
	if (!fails && !w->down && c->failing.from_ms == 0)
		return;
	record_newest_checks(w, c);
	if (is_overruled(w)) {
		c->failing = c->certain = (struct outage_gauge){.until_ms = s->now_ms};
	} else if (fails) {
		fill_gauges(w, s, c);
	} else if (w->down && !w->has_votes) {
		start_filling(&c->failing, s->now_ms, s->now_ms);
	} else if (!awaits_votes(w, s)) {
		stop_filling(&c->failing, FAILING_DRAIN, failed_until(w, c, s->now_ms));
		stop_filling(&c->certain, CERTAIN_DRAIN, failed_until(w, c, s->now_ms));
	}
}

void outage_clock_update_partial(struct watch *w, bool fills, int64_t now_ms)
{
	struct outage_gauge *g = &watch_notes(w)->timing.clock.partial;

	if (fills)
		start_filling(g, now_ms, now_ms);
	else
		stop_filling(g, FAILING_DRAIN, now_ms);
}

/* ---- emptying */

/* The clock keeps running during a mute, because status pages read it and ignore mutes. */
void outage_clock_set_paging_state(struct watch *w, bool is_muted, bool has_pending_page)
{
	struct outage_clock *c = &watch_notes(w)->timing.clock;

	if (c->is_muted && !is_muted)
		c->failing.level_ms = c->certain.level_ms = 0;
	c->is_muted = is_muted;
	c->has_pending_page = has_pending_page;
}

int64_t outage_clock_over_at(const struct watch *w)
{
	const struct outage_clock *c = &watch_timing(w)->clock;

	if (!c->was_full || c->failing.from_ms != 0)
		return INT64_MAX;
	return c->failing.until_ms + (c->was_unsteady ? w->wake_after_ms : 0);
}

static bool has_outage_alert(const struct watch *w, int64_t now_ms)
{
	if (w->slot[ALERT_FLAPPING].open && now_ms < outage_clock_over_at(w))
		return true;
	return w->slot[ALERT_DOWN].open ||
	       w->slot[ALERT_UNDETERMINED].severity == SEVERITY_CRITICAL;
}

/* The levels are capped, so that hours of unconfirmed failures do not take hours to drain. */
void outage_clock_reset_if_over(struct watch *w, int64_t now_ms)
{
	struct outage_clock *c = &watch_notes(w)->timing.clock;

	if (w->down || has_outage_alert(w, now_ms))
		return;
	/* Keep the levels if a new outage has begun, or if the page is still pending. */
	if (c->failing.from_ms != 0 || c->has_pending_page)
		c->was_full = false;
	c->failing.level_ms = c->was_full ? 0 : min_i64(c->failing.level_ms, SHARED_FAULT_WAIT_MS);
	c->certain.level_ms =
		c->was_full ? 0 : min_i64(c->certain.level_ms, outage_clock_wait_ms(w));
	c->was_full = false;
}
