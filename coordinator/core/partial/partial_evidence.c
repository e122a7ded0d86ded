// SPDX-License-Identifier: MIT
/* Collects the evidence for a partial outage (partial.h): runs, the CUSUM and unsteady seats. */
#include "coordinator/core/partial/partial_evidence.h"

#include "coordinator/core/outage/dispute.h"
#include "coordinator/core/outage/shared_fault.h"
#include "coordinator/core/outage/unjudged.h"
#include "quorate/minmax.h"

/*
 * The runs that a total outage adds to the sum. Its other runs begin in confirmation rounds, which
 * the sum ignores.
 */
#define CONFIRMED_RUNS 2
/* A voter is unsteady after two runs, since one can be a broken path or a total outage. */
#define UNSTEADY_RUNS 2
/*
 * A change of a voter's result is recent for this many sampling periods. Six periods are an
 * interval, so seven also span two scheduled checks of a monitor without samples.
 */
#define CHANGE_WINDOW_PERIODS 7
/* With fewer seats, path errors cannot be attributed to the target. */
#define PATH_ERROR_SEATS_MIN 3

/* ---- runs */

int64_t partial_change_window_ms(const struct watch *w)
{
	return CHANGE_WINDOW_PERIODS * sampling_period_ms(w);
}

static bool has_changed_within(
	const struct watch *w, const struct watch_voter *v, int windows, int64_t at_ms)
{
	return v->runs > 0 && at_ms < v->changed_at_ms + windows * partial_change_window_ms(w);
}

static int recent_runs(const struct watch *w, const struct watch_voter *v, int64_t at_ms)
{
	return v->excluded == EXCLUDED_NOT && has_changed_within(w, v, RUN_MEMORY_WINDOWS, at_ms)
		       ? v->runs
		       : 0;
}

/*
 * Updates the runs of V, and returns whether VOTE begins one. A timeout that arrives after the
 * recovery belongs to the previous run.
 */
static bool update_runs(const struct watch *w, struct watch_voter *v, const struct vote *vote)
{
	bool fails = vote->verdict == VERDICT_DOWN;

	if (fails == v->is_in_run || (v->runs > 0 && vote->started_at_ms < v->changed_at_ms))
		return false;
	if (fails) {
		v->runs = recent_runs(w, v, vote->started_at_ms) > 0 ? UNSTEADY_RUNS : 1;
		v->run_reason = vote->reason;
	}
	v->is_in_run = fails;
	v->changed_at_ms = vote->started_at_ms;
	return fails;
}

static void count_share(struct partial *p, bool fails)
{
	if (p->checks == SHARE_CHECKS_MAX) {
		p->checks /= 2;
		p->failed /= 2;
	}
	p->checks++;
	p->failed = (int16_t)(p->failed + fails);
}

static void update_cusum(struct partial *p, bool fails, bool begins_run)
{
	if (begins_run)
		p->sum = (int16_t)min_i64(p->sum + RUN_WEIGHT, SUM_MAX);
	if (!fails) {
		p->sum = (int16_t)max_i64(p->sum - 1, 0);
		p->successes = (int16_t)min_i64(p->successes + 1, PARTIAL_RECOVERY_CHECKS);
	}
}

static bool has_recent_failures(const struct partial *p)
{
	return p->sum > 0 || p->successes < SAMPLING_END_CHECKS;
}

/*
 * The longest run of failures that chance can explain, given the measured share. A fixed length is
 * assumed where the share is unknown: after a restart, and when the budget denies the samples
 * because other monitors are failing too.
 */
static int64_t longest_chance_run(const struct watch *w, const struct partial *p)
{
	const struct sampling *sampling = &watch_timing(w)->sampling;

	if (p->resumed_at_ms != 0 && p->checks < PARTIAL_RECOVERY_CHECKS)
		return CHANCE_RUN_UNKNOWN;
	if (p->sum >= LIKELY_OF(SUM_FULL))
		return CHANCE_RUN_MIN +
		       CHANCE_RUN_PER_ODDS * p->failed / (p->checks - p->failed + 1);
	return sampling->ordered_at_ms > sampling->sampled_at_ms + partial_change_window_ms(w)
		       ? SAMPLING_END_CHECKS
		       : 0;
}

static void record_failure(const struct watch *w, struct partial *p, const struct watch_voter *v,
	const struct vote *vote, bool begins_run)
{
	bool follows_success = begins_run && p->worked_at_ms != 0;

	if (follows_success && (has_recent_failures(p) || w->n_voters == 1))
		p->has_recurred = true;
	p->successes = 0;
	p->failed_at_ms = max_i64(p->failed_at_ms, vote->started_at_ms);
	p->seats |= UINT32_C(1) << v->seat;
	/* Routes select by the reason, so it stays fixed in the phase OUTAGE. */
	if (p->phase != PARTIAL_OUTAGE || p->reason == REASON_OK)
		p->reason = vote->reason;
}

void partial_count_check(
	struct watch *w, struct watch_voter *v, const struct vote *vote, bool is_round)
{
	bool fails = vote->verdict == VERDICT_DOWN;

	if (vote->verdict == VERDICT_NONE || v->excluded != EXCLUDED_NOT ||
		sampling_is_rejected(vote))
		return;
	bool begins_run = update_runs(w, v, vote);
	/* A voter that fails steadily may have a broken path, which must not prolong the outage. */
	if (partial_of(w)->phase == PARTIAL_NONE ||
		(fails && !w->down && !has_changed_within(w, v, 1, vote->started_at_ms)))
		return;
	struct partial *p = &watch_notes(w)->timing.partial;
	if (fails)
		record_failure(w, p, v, vote, begins_run);
	else
		p->worked_at_ms = max_i64(p->worked_at_ms, vote->started_at_ms);
	/*
	 * The rounds of a single voter count for the share: they cannot overload the target, and a
	 * round-robin balancer may give them all the successes.
	 */
	if (!is_round || w->n_voters == 1)
		count_share(p, fails);
	if (!is_round)
		update_cusum(p, fails, begins_run);
	if (!has_recent_failures(p))
		p->has_recurred = false;
	if (!fails && p->sum > SUM_ASSUMED)
		p->became_total = false; /* new runs show that the outage is partial again */
	if (fails)
		p->chance_failures_left = (int16_t)max_i64(p->chance_failures_left - 1, 0);
	else
		p->chance_failures_left = (int16_t)longest_chance_run(w, p);
}

void partial_discount_outage(struct watch *w)
{
	struct partial *p = &watch_notes(w)->timing.partial;

	p->sum = (int16_t)max_i64(p->sum - CONFIRMED_RUNS * RUN_WEIGHT, 0);
	if (p->sum == 0)
		p->has_recurred = false;
}

/* ---- seats */

bool partial_run_has_path_error(const struct watch_voter *v)
{
	return dispute_is_path_error(&(struct vote){.reason = v->run_reason});
}

bool partial_is_quorum_unsteady(
	const struct watch *w, const struct evaluation *s, bool with_path_errors)
{
	const struct quorum_rule *rule = &w->rule.quorum;
	struct quorum_view view = watch_view(w, s->now_ms);
	struct ballot ballots[VOTERS_MAX];
	enum fate fates[VOTERS_MAX];
	struct tally tally;

	for (int i = 0; i < w->n_voters; i++) {
		const struct watch_voter *v = &w->voter[i];
		bool is_unsteady = v->runs == UNSTEADY_RUNS &&
				   has_changed_within(w, v, 1, s->now_ms) &&
				   (with_path_errors || !partial_run_has_path_error(v));
		ballots[i] = (struct ballot){v->seat, v->excluded,
			{.present = fate_is_valid_vote(s->fate[i]),
				.verdict = is_unsteady ? VERDICT_DOWN : VERDICT_UP,
				.reason = v->run_reason,
				.ended_at_ms = s->now_ms,
				.revision = w->rule.revision}};
	}
	quorum_count(rule, &view, ballots, w->n_voters, fates, &tally);
	if (!with_path_errors)
		return tally.down >= rule->down || unjudged_most_fail(w, &tally);
	return rule->seats >= PATH_ERROR_SEATS_MIN && tally.down >= rule->down &&
	       2 * tally.down > rule->seats &&
	       shared_fault_of(w, ballots, fates).place == SHARED_NOTHING;
}

bool partial_outage_explains_runs(const struct watch *w, int64_t now_ms)
{
	if (partial_of(w)->resumed_at_ms != 0 && partial_of(w)->chance_failures_left > 0)
		return false;
	for (int i = 0; w->down && i < w->n_voters; i++)
		if (recent_runs(w, &w->voter[i], now_ms) == UNSTEADY_RUNS)
			return false;
	return w->down;
}

static bool has_other_seat_failed(const struct watch *w, int seat, int64_t now_ms)
{
	for (int i = 0; i < w->n_voters; i++)
		if (w->voter[i].seat != seat && recent_runs(w, &w->voter[i], now_ms) > 0)
			return true;
	return false;
}

/* Whether V is in a recent run that began after the last suspicion ended. */
static bool is_in_new_run(const struct watch *w, const struct watch_voter *v, int64_t now_ms)
{
	return v->is_in_run && v->excluded == EXCLUDED_NOT && has_changed_within(w, v, 1, now_ms) &&
	       v->changed_at_ms > partial_of(w)->since_ms;
}

const struct watch_voter *partial_find_suspicious_voter(const struct watch *w, int64_t now_ms)
{
	for (const struct watch_voter *v = w->voter; v < w->voter + w->n_voters; v++) {
		if (!is_in_new_run(w, v, now_ms))
			continue;
		if (!partial_run_has_path_error(v))
			return v;
		if (w->rule.quorum.seats >= PATH_ERROR_SEATS_MIN &&
			has_other_seat_failed(w, v->seat, now_ms))
			return v;
	}
	return NULL;
}

bool partial_may_be_round_robin(const struct watch *w, const struct evaluation *s, int64_t after_ms)
{
	bool votes_disagree = s->down != 0 && s->working != 0;

	if (!votes_disagree || w->down)
		return false;
	if (!failure_share_applies(w) || w->rule.quorum.seats < PATH_ERROR_SEATS_MIN)
		return false;
	for (const struct watch_voter *v = w->voter; v < w->voter + w->n_voters; v++)
		if (v->is_in_run && recent_runs(w, v, s->now_ms) > 0 &&
			v->changed_at_ms > after_ms &&
			v->regular_started_ms - v->changed_at_ms > w->rule.interval_ms / 2)
			return true;
	return false;
}

bool partial_needs_samples(const struct watch *w, const struct evaluation *s)
{
	if (partial_of(w)->phase <= PARTIAL_SUSPECTED && !partial_of(w)->has_recurred)
		return false;
	for (int i = 0; i < w->n_voters; i++)
		if (has_changed_within(w, &w->voter[i], 1, s->now_ms))
			return true;
	if (!w->down)
		return s->working != 0;
	int64_t due_at_ms = partial_total_due_at(w);
	return partial_of(w)->chance_failures_left > 0 ||
	       (due_at_ms != INT64_MAX && s->now_ms < due_at_ms);
}
