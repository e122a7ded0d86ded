// SPDX-License-Identifier: MIT
#include "coordinator/core/partial/sampling.h"

#include "coordinator/core/confirm_pace.h"
#include "coordinator/core/outage/dispute.h"
#include "coordinator/core/watch_internal.h"
#include "quorate/minmax.h"

/*
 * The sample rate of one voter. It trades the load on the target against the time to a page, which
 * "Partial outages" in docs/benchmarks.md lists.
 */
#define SAMPLES_PER_INTERVAL 6
#define PERIOD_MIN_MS        10000
/* The least mean gap between samples of all voters, so that more voters do not add load. */
#define GAP_MIN_MS 2000
/* The distance from a scheduled check. It satisfies a limit of one request a second. */
#define CLEARANCE_MS 1500
/* Skipping more turns would mix the order better, but leave longer gaps for each voter. */
#define SKIP_ONE_IN 4
/* The pause after a rejection. A shorter one risks another ban; a longer one delays detection. */
#define REJECTED_PAUSE_MS HOUR_MS

#define LIMIT_WINDOW_MS MINUTE_MS /* how long a rate limit is assumed to count a request */
/*
 * The period of rests, and the time from a suspicion to the first one: EARLY if the monitor has
 * been down since, otherwise LATE. These two equal the default waits before a total and a partial
 * outage page. More rests would expose a rate limit sooner, but slow down the measurement.
 */
#define REST_EVERY_MS (15 * MINUTE_MS)
#define REST_EARLY_MS (2 * MINUTE_MS)
#define REST_LATE_MS  (8 * MINUTE_MS)

/*
 * The period is at least the timeout. Otherwise a success could arrive before an earlier timeout,
 * and separate runs would be counted as one.
 */
int64_t sampling_period_ms(const struct watch *w)
{
	int64_t least_ms = max_i64(PERIOD_MIN_MS, (int64_t)w->n_voters * GAP_MIN_MS);
	int64_t wanted_ms = max_i64(w->rule.interval_ms / SAMPLES_PER_INTERVAL, w->rule.timeout_ms);

	return max_i64(least_ms, wanted_ms);
}

bool sampling_is_rejected(const struct vote *vote)
{
	return vote_is_ban(vote) || reason_cause(vote->reason) == REASON_CAUSE_REJECTION;
}

bool sampling_is_resting(const struct sampling_rest *rest, int64_t now_ms)
{
	return rest->from_ms > rest->ended_at_ms && now_ms < rest->from_ms + REST_EVERY_MS;
}

void sampling_share_rest(struct watch *w, struct sampling_rest *shared)
{
	struct sampling_rest *own = &watch_notes(w)->timing.sampling.rest;

	shared->from_ms = max_i64(shared->from_ms, own->from_ms);
	shared->ended_at_ms = max_i64(shared->ended_at_ms, own->ended_at_ms);
	*own = *shared;
}

/*
 * Whether the samples should pause now. A rest would delay the `failures` alert, so the first one
 * waits until that is open, but no longer than REST_EARLY_MS or REST_LATE_MS.
 */
static bool is_rest_due(const struct watch *w, const struct sampling_rest *rest, int64_t now_ms)
{
	const struct partial *p = partial_of(w);

	if (p->phase == PARTIAL_NONE || sampling_is_resting(rest, now_ms))
		return false;
	if (rest->from_ms > p->since_ms)
		return now_ms >= rest->from_ms + REST_EVERY_MS;
	if (p->phase >= PARTIAL_LIKELY && w->slot[ALERT_FAILURES].open &&
		partial_has_measured_share(w))
		return true;
	return now_ms - max_i64(p->since_ms, p->resumed_at_ms) >=
	       (w->down_since_ms >= p->since_ms ? REST_EARLY_MS : REST_LATE_MS);
}

/* Whether the failed scheduled check VOTE shows that the target also fails without samples. */
static bool failure_ends_rest(
	const struct sampling_rest *rest, const struct watch_voter *v, const struct vote *vote)
{
	bool may_be_broken_path = dispute_is_path_error(vote) && v->is_in_run;

	return sampling_is_resting(rest, vote->ended_at_ms) &&
	       vote->started_at_ms >= rest->from_ms + LIMIT_WINDOW_MS && !may_be_broken_path;
}

static void start_or_end_rest(
	struct watch *w, const struct watch_voter *v, int64_t round, const struct vote *vote)
{
	struct sampling_rest *rest = &watch_notes(w)->timing.sampling.rest;
	bool is_path_error = dispute_is_path_error(vote);

	if (vote->verdict != VERDICT_DOWN || v->excluded != EXCLUDED_NOT ||
		sampling_is_rejected(vote))
		return;
	if (round_is_sample(round) && !is_path_error && is_rest_due(w, rest, vote->ended_at_ms))
		rest->from_ms = vote->ended_at_ms;
	else if (round == 0 && failure_ends_rest(rest, v, vote))
		rest->ended_at_ms = vote->ended_at_ms;
}

bool sampling_filter_vote(
	struct watch *w, const struct watch_voter *v, int64_t round, const struct vote *vote)
{
	if (!watch_notes(w))
		return true;
	struct sampling *sampling = &watch_notes(w)->timing.sampling;
	start_or_end_rest(w, v, round, vote);
	if (round_is_sample(round))
		sampling->sampled_at_ms = vote->ended_at_ms;
	if (!sampling_is_rejected(vote) || sampling_is_rejected(&v->scheduled) ||
		sampling->sampled_at_ms == 0 ||
		vote->started_at_ms - sampling->sampled_at_ms >= LIMIT_WINDOW_MS)
		return true;
	sampling->paused_until_ms = vote->ended_at_ms + REJECTED_PAUSE_MS;
	return round != 0 || !vote_is_throttled(vote);
}

static bool may_sample(const struct watch *w, int64_t now_ms)
{
	if (!w->rule.takes_samples || !confirm_pace_allows_bursts(w))
		return false;
	if (w->n_voters <= 0 || sampling_period_ms(w) >= w->rule.interval_ms)
		return false;
	return !watch_is_blocked(w) && w->doubt_since_ms == 0 &&
	       now_ms >= watch_timing(w)->sampling.paused_until_ms;
}

/*
 * The time, from NOW_MS on, at which a sample disturbs no other check. Scheduled checks are not
 * avoided if they are too close together for that.
 */
static int64_t next_free_time(const struct watch *w, int64_t now_ms)
{
	int64_t at_ms = max_i64(now_ms, watch_certificate(w)->verify_until_ms),
		interval_ms = w->rule.interval_ms;

	if (w->burst.rounds > 0)
		at_ms = max_i64(at_ms, burst_round_at(w, w->burst.rounds - 1) + ROUND_SLACK_MS);
	for (int i = 0; i < w->n_voters && interval_ms / w->n_voters >= 4 * CLEARANCE_MS; i++) {
		int64_t offset_ms =
			(at_ms + CLEARANCE_MS - w->voter[i].regular_started_ms) % interval_ms;
		if (offset_ms < 2 * CLEARANCE_MS)
			return at_ms + 2 * CLEARANCE_MS - offset_ms;
	}
	return at_ms;
}

/* Hashes SEED to a number in [0, BELOW). The core has no source of randomness. */
static int64_t pseudo_random(int64_t seed, int64_t below)
{
	uint64_t x = (uint64_t)seed * UINT64_C(0x9e3779b97f4a7c15);

	return (int64_t)((x ^ x >> 32) * UINT64_C(0x9e3779b97f4a7c15) >> 32) % below;
}

static void order_sample(struct watch *w, struct evaluation *s, struct sampling *sampling)
{
	sampling->voter =
		(sampling->voter + 1 + (pseudo_random(-s->now_ms, SKIP_ONE_IN) == 0)) % w->n_voters;
	if (!fate_is_valid_vote(s->fate[sampling->voter]) ||
		sampling_is_rejected(&w->voter[sampling->voter].scheduled))
		return;
	struct watch_action *action = evaluation_act(s, WATCH_ORDER_SAMPLE);
	sampling->ordered_at_ms = s->now_ms;
	action->voter = sampling->voter;
	action->rounds = 1;
	action->first_round = SAMPLE_ROUND_MIN + w->next_round++;
}

void sampling_order_if_due(struct watch *w, struct evaluation *s)
{
	struct sampling *sampling = &watch_notes(w)->timing.sampling;
	/* One extra request shifts the rotation of a round-robin balancer. */
	bool is_wanted = partial_needs_samples(w, s) ||
			 partial_may_be_round_robin(w, s, sampling->ordered_at_ms);

	if (!is_wanted || sampling_is_resting(&sampling->rest, s->now_ms) ||
		!may_sample(w, s->now_ms)) {
		sampling->due_at_ms = 0;
		return;
	}
	if (sampling->due_at_ms != 0 && s->now_ms >= sampling->due_at_ms)
		sampling->due_at_ms = next_free_time(w, s->now_ms);
	if (s->now_ms < sampling->due_at_ms)
		return;
	if (sampling->due_at_ms != 0)
		order_sample(w, s, sampling);
	int64_t gap_ms = sampling_period_ms(w) / w->n_voters;
	sampling->due_at_ms = s->now_ms + gap_ms * 3 / 4 + pseudo_random(s->now_ms, gap_ms / 2);
}
