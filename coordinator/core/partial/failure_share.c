// SPDX-License-Identifier: MIT
/* Decisions depend only on failures and time. Successes are counted for the text of the alert. */
#include "coordinator/core/partial/failure_share.h"

#include "coordinator/core/outage/dispute.h"
#include "coordinator/core/partial/packet_loss.h"
#include "coordinator/core/watch_internal.h"

#include "quorate/duration.h"
#include "quorate/minmax.h"

/*
 * The least size of the window. 45 checks are 15 intervals of three seats, and 150 s are 15
 * intervals of 10 s. A longer window is less sensitive to stray errors, but reacts later.
 */
#define WINDOW_INTERVALS 15
#define WINDOW_CHECKS    45
#define WINDOW_MIN_MS    150000
/*
 * Hysteresis: a tenth of the checks in a window must fail to open the alert. It closes after at
 * least CLEAR_MIN_MS with a tenth of that number, so that a varying share opens only one alert.
 */
#define OPEN_DIVISOR  10
#define CLEAR_DIVISOR 10
#define CLEAR_MIN_MS  (15 * MINUTE_MS)
/* Failures must span this time. Less would report restarts; more would delay the alert. */
#define SUSTAINED_INTERVALS 4
#define SUSTAINED_MIN_MS    30000
/* A longer outage explains the failures before it. A shorter one may be a run by chance. */
#define OUTAGE_INTERVALS 3
/* One earlier failure may be a stray error, so it takes two to suppress a regional alert. */
#define INTERMITTENT_FAILURES 2

static_assert(SEATS_MAX <= 32, "a bit for each seat");

/* ---- the rule */

bool failure_share_applies(const struct watch *w)
{
	return w->rule.failures.window_ms == 0 && !w->rule.witnessed;
}

bool failure_share_counts(const struct vote *vote)
{
	return vote->verdict == VERDICT_DOWN && !dispute_is_path_error(vote);
}

static int64_t window_ms(const struct watch *w)
{
	int64_t intervals = max_i64(WINDOW_INTERVALS, WINDOW_CHECKS / max_i64(w->n_voters, 1));

	return max_i64(intervals * w->rule.interval_ms, WINDOW_MIN_MS);
}

static struct failure_rule ring_rule(const struct watch *w)
{
	return (struct failure_rule){.window_ms = window_ms(w)};
}

static int failures_needed(const struct watch *w)
{
	int64_t expected_checks =
		max_i64(w->n_voters * window_ms(w) / w->rule.interval_ms, WINDOW_CHECKS);

	return (int)((expected_checks + OPEN_DIVISOR - 1) / OPEN_DIVISOR);
}

static int64_t clear_ms(const struct watch *w)
{
	return max_i64(window_ms(w), CLEAR_MIN_MS);
}

/* ---- counting */

const struct failure_share *failure_share_of(const struct watch *w)
{
	return &((const struct watch_notes *)(const void *)w->slot)->share;
}

static bool has_alert(const struct watch *w)
{
	return w->slot[ALERT_FAILURES].open && failure_share_of(w)->has_alert;
}

static bool is_series_active(const struct watch *w, int64_t now_ms)
{
	const struct failure_share *share = failure_share_of(w);

	return share->first_ms != 0 && (now_ms - share->last_ms < window_ms(w) || has_alert(w));
}

void failure_share_record_vote(const struct watch *w, struct watch_voter *v, bool is_scheduled)
{
	const struct vote *vote = &v->scheduled;

	if (is_scheduled && failure_share_applies(w))
		packet_loss_record_vote(v);
	if (!failure_share_applies(w) || w->down || v->excluded != EXCLUDED_NOT ||
		v->suspect == SUSPECT_WRONG) {
		v->share_run = 0;
	} else if (vote->verdict == VERDICT_UP || vote->verdict == VERDICT_WARNING) {
		if (v->share_run > 0 && v->share_run < SHARE_STEADY_CHECKS)
			v->share_ended = v->share_run & 3U;
		v->share_run = 0;
		if (is_scheduled)
			v->share_worked = true;
	} else if (is_scheduled && failure_share_counts(vote) &&
		   v->share_run < SHARE_STEADY_CHECKS) {
		v->share_run++;
	}
}

static void restart_series(struct failure_share *share, int64_t first_ms)
{
	share->ring = (struct failure_ring){0};
	share->first_ms = share->last_ms = first_ms;
	share->seats = 0;
}

static void count_check(
	const struct watch *w, struct failure_share *share, int64_t now_ms, bool failed)
{
	struct failure_rule rule = ring_rule(w);

	failures_add(&share->ring, &rule, now_ms - share->first_ms, failed);
}

static void count_voter(struct watch *w, struct watch_voter *v, int64_t now_ms)
{
	struct failure_share *share = &watch_notes(w)->share;

	if (v->share_run > 0 && failure_share_counts(&v->scheduled))
		share->reason = v->scheduled.reason;
	if (v->share_ended > 0) {
		if (!is_series_active(w, now_ms))
			restart_series(
				share, v->failing.first_ms != 0 ? v->failing.first_ms : now_ms);
		share->last_ms = max_i64(share->last_ms, v->failing.last_ms);
		share->seats |= UINT32_C(1) << v->seat;
	}
	for (; v->share_ended > 0; v->share_ended--)
		count_check(w, share, now_ms, true);
	if (v->share_worked && is_series_active(w, now_ms))
		count_check(w, share, now_ms, false);
	v->share_worked = false;
}

void failure_share_update(struct watch *w, const struct evaluation *s)
{
	struct failure_share *share = &watch_notes(w)->share;

	if (has_alert(w) && share->first_ms == 0) /* the counts do not survive a restart */
		restart_series(share, s->now_ms);
	if (w->down && w->slot[ALERT_DOWN].open && !has_alert(w) &&
		s->now_ms - w->down_since_ms >= OUTAGE_INTERVALS * w->rule.interval_ms)
		restart_series(share, 0);
	if (packet_loss_seats(w, PACKET_LOSS_OPENS, s->now_ms) > 0 &&
		!is_series_active(w, s->now_ms))
		restart_series(share, s->now_ms);
	for (int i = 0; i < w->n_voters; i++)
		count_voter(w, &w->voter[i], s->now_ms);
}

void failure_share_forget(struct watch *w, bool all)
{
	for (int i = 0; i < w->n_voters; i++)
		w->voter[i].share_run = w->voter[i].share_ended = 0;
	for (int i = 0; all && i < w->n_voters; i++)
		w->voter[i].lost_per_mille = 0;
	if (all && watch_notes(w))
		restart_series(&watch_notes(w)->share, 0);
}

static struct failure_sum sum_at(const struct watch *w, int64_t now_ms)
{
	const struct failure_share *share = failure_share_of(w);

	if (!is_series_active(w, now_ms))
		return (struct failure_sum){0, 0};
	struct failure_rule rule = ring_rule(w);
	return failures_in_window(&share->ring, &rule, now_ms - share->first_ms);
}

struct failure_sum failure_share_sum(const struct watch *w, int64_t now_ms, int64_t *period_ms)
{
	int64_t minutes = (now_ms - failure_share_of(w)->first_ms) / MINUTE_MS + 1;

	*period_ms = min_i64(minutes * MINUTE_MS, window_ms(w));
	return sum_at(w, now_ms);
}

bool failure_share_needs_notes(const struct watch *w, int64_t now_ms)
{
	for (int i = 0; i < w->n_voters; i++)
		if (w->voter[i].share_run > 0)
			return true;
	return is_series_active(w, now_ms);
}

/* ---- alerts */

struct alert_signal failure_share_signal(const struct watch *w, const struct evaluation *s)
{
	const struct failure_share *share = failure_share_of(w);

	if (!is_series_active(w, s->now_ms))
		return (struct alert_signal){0};
	int failed = sum_at(w, s->now_ms).failed, needed = failures_needed(w);
	bool is_sustained = share->last_ms - share->first_ms >=
			    max_i64(SUSTAINED_INTERVALS * w->rule.interval_ms, SUSTAINED_MIN_MS);
	bool is_lossy = packet_loss_seats(w, PACKET_LOSS_OPENS, s->now_ms) > 0;

	bool warns = (failed >= needed && is_sustained) || is_lossy;
	return (struct alert_signal){
		.severity = warns ? SEVERITY_WARNING : SEVERITY_NONE,
		.held = w->flapping || w->slot[ALERT_DOWN].open,
		.clear = failed <= needed / CLEAR_DIVISOR && s->decision != DECISION_UNDETERMINED &&
			 packet_loss_seats(w, PACKET_LOSS_CLEARS, s->now_ms) == 0,
		.clear_after_ms = clear_ms(w),
	};
}

/* When V will have failed SHARE_STEADY_CHECKS scheduled checks in a row, if it goes on failing. */
static int64_t fails_steadily_at(const struct watch *w, const struct watch_voter *v)
{
	return v->failing.first_ms + (SHARE_STEADY_CHECKS - 1) * w->rule.interval_ms +
	       w->rule.timeout_ms;
}

/* A silent voter counts with its last vote, so that silence closes no regional alert. */
bool failure_share_explains(const struct watch *w, int64_t now_ms)
{
	bool any = false;

	if (!has_alert(w) && sum_at(w, now_ms).failed < INTERMITTENT_FAILURES)
		return false;
	for (int i = 0; i < w->n_voters; i++) {
		const struct watch_voter *v = &w->voter[i];
		if (v->last_counted.verdict != VERDICT_DOWN)
			continue;
		if (!failure_share_counts(&v->last_counted) || now_ms >= fails_steadily_at(w, v))
			return false;
		any = true;
	}
	return any;
}

void failure_share_next_at(const struct watch *w, int64_t now_ms, int64_t *next_ms)
{
	const struct failure_share *share = failure_share_of(w);

	if (!is_series_active(w, now_ms))
		return;
	struct failure_rule rule = ring_rule(w);
	next_at(alert_next_at(&w->slot[ALERT_FAILURES], 0, clear_ms(w)), now_ms, next_ms);
	if (sum_at(w, now_ms).failed < INTERMITTENT_FAILURES && !has_alert(w))
		return;
	next_at(share->last_ms + window_ms(w), now_ms, next_ms);
	if (sum_at(w, now_ms).failed > 0)
		next_at(share->first_ms + failures_next_ms(&rule, now_ms - share->first_ms), now_ms,
			next_ms);
	for (int i = 0; i < w->n_voters; i++)
		if (w->voter[i].last_counted.verdict == VERDICT_DOWN)
			next_at(fails_steadily_at(w, &w->voter[i]), now_ms, next_ms);
}
