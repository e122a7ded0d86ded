// SPDX-License-Identifier: MIT
/* Follows what each site does, and what its checks show of that. */
#include "tests/whole/waking/bench.h"

#include <sys/param.h>

#define ROUNDS_S                                                                                   \
	5 /* for which a target has to work after a successful check, to pass the confirmation */

struct seats targets_count(const struct world *w, const enum finding *findings)
{
	struct seats s = {.shared = w->with[WITH_SHARED]};

	for (int p = 0; p < w->given[GIVEN_PROBES]; p++) {
		if (w->probe[p] == PROBE_SILENT)
			continue;
		s.running++;
		s.failing += findings[p] >= FINDS_503;
		s.certain |= findings[p] == FINDS_503;
		s.banned += findings[p] == FINDS_403;
		s.slow += findings[p] == FINDS_SLOW || findings[p] == FINDS_CRAWLING;
		s.crawling += findings[p] == FINDS_CRAWLING;
		s.shared &= findings[p] < FINDS_503 || p < world_seats(w, EXTENT_MOST);
	}
	return s;
}

unsigned targets_traits(const struct world *w, const enum finding *findings)
{
	struct seats s = targets_count(w, findings);

	if (2 * s.failing <= s.running)
		return 0;
	return IS_OUTAGE | (s.banned < s.failing ? IS_NO_BAN : 0) |
	       (s.failing == s.running || s.certain ? IS_UNDISPUTED : 0);
}

int targets_threshold_hold_s(const struct bench *b, const struct target *t)
{
	return MAX(2 * bench_wait_s(b), t->falls >= 3 ? MAX(DAMPED_S, 3 * bench_interval_s(b)) : 0);
}

void targets_init(struct target *t)
{
	t->failed_at_s = t->crawled_at_s = t->may_fail_at_s = t->may_crawl_at_s = LONG_AGO;
	t->banned_at_s = t->partly_at_s = t->relapsed_at_s = t->no_ban_at_s = t->acknowledged_at_s =
		LONG_AGO;
	t->all_banned_at_s = t->partly_banned_at_s = t->restarted_at_s = t->undecided_at_s =
		LONG_AGO;
	t->series.calm_s = t->unmuted.calm_s = t->before_outage.calm_s = HISTORY_MAX_S;
}

static int counted(int so_far_s, bool holds)
{
	return holds ? so_far_s + 1 : 0;
}

/* An outage that a quorum has confirmed needs a quorum to end. */
static bool can_recover(const struct bench *b, const struct target *t, struct seats found)
{
	return bench_is_watching(b) &&
	       (found.running - found.failing >= world_seats(&b->world, EXTENT_MOST) ||
		       (!t->had_quorum && found.failing == 0));
}

/* The last vote of a lost probe counts until it expires. */
static bool may_have_quorum(const struct bench *b)
{
	return b->now_s - b->quorum_at_s < 3 * bench_interval_s(b) + CHECKS_S;
}

static void follow_certainties(
	struct bench *b, struct target *t, struct seats real, struct seats found)
{
	bool has_quorum = b->quorum_at_s == b->now_s,
	     knows = bench_is_watching(b) && has_quorum == may_have_quorum(b);

	/* Samples are no votes, so they begin no confirmation. */
	t->failing_s = counted(t->failing_s,
		knows && found.failing == found.running && real.failing == real.running &&
			targets_count(&b->world, t->voted).failing > 0);
	t->working_s = counted(
		t->working_s, can_recover(b, t, found) && found.failing + real.failing == 0);
	t->crawling_s = counted(t->crawling_s,
		knows && has_quorum && found.crawling + real.crawling == 2 * real.running);
	/* Split votes lose the quorum too, and damping then discards the improvement. */
	bool is_damped_anew = t->falls >= 3 && MAX(found.slow, found.running - found.slow) <
						       world_seats(&b->world, EXTENT_MOST);
	t->below_critical_s =
		counted(t->below_critical_s, has_quorum && !is_damped_anew && t->working_s > 0 &&
						     found.crawling + real.crawling == 0);
	if (t->failing_s == CONFIRM_S)
		t->is_unsteady = t->worked_at_s > t->failed_at_s &&
				 b->now_s - t->failed_at_s < bench_wait_s(b);
	if (t->failing_s >= CONFIRM_S)
		t->failed_at_s = b->now_s;
	if (t->working_s >= TIMEOUT_S)
		t->worked_at_s = b->now_s;
	if (t->working_s >= TIMEOUT_S && t->is_confirmed)
		t->recovered_at_s = b->now_s;
	if (t->below_critical_s > targets_threshold_hold_s(b, t) + bench_interval_s(b) + CHECKS_S)
		t->relieved_at_s = b->now_s;
	if (t->crawling_s >= CONFIRM_S)
		t->crawled_at_s = b->now_s;
	t->is_covered &= real.failing == real.running && !(t->had & ~t->acknowledged);
}

static void follow_beliefs(struct bench *b, struct target *t, struct seats real, struct seats found)
{
	if (real.failing + found.failing > 0 ||
		(real.running == 0 && t->may_fail_at_s == b->now_s - 1)) {
		if (t->may_fail_at_s < b->now_s - 1)
			t->may_fail_from_s = b->now_s;
		t->failures += t->may_fail_from_s == b->now_s;
		if (b->now_s < b->blind_until_s) /* a gap in the checks looks like a break */
			t->relapsed_at_s = b->now_s;
		t->may_fail_at_s = b->now_s;
		t->had_quorum |= may_have_quorum(b);
	}
	if (t->may_fail_at_s == b->now_s || targets_count(&b->world, t->voted).failing > 0) {
		if (t->may_be_down_at_s < b->now_s - ROUNDS_S)
			t->may_be_down_from_s = b->now_s;
		t->may_be_down_at_s = b->now_s;
	}
	if (real.failing > 0 && real.failing < real.running)
		t->partly_at_s = b->now_s;
	if (b->now_s == b->world.started_s && 2 * real.failing > real.running &&
		real.failing < real.running)
		t->restarted_at_s = b->now_s;
	if (real.banned + found.banned > 0)
		t->banned_at_s = b->now_s;
	if (real.banned > 0 && (real.banned == real.running || found.banned == found.running))
		t->all_banned_at_s = b->now_s;
	if (real.banned > 0 && real.banned < real.running)
		t->partly_banned_at_s = b->now_s;
	if (real.failing + found.failing > real.banned + found.banned)
		t->no_ban_at_s = b->now_s;
}

static void follow_slowness(
	struct bench *b, struct target *t, struct seats real, struct seats found)
{
	int level = (real.slow > 0) + (real.crawling > 0), gap_s = b->now_s - t->may_crawl_at_s;

	t->falls += level < t->level;
	t->level = level;
	if (real.crawling + found.crawling == 0)
		return;
	t->may_crawl_s =
		gap_s > targets_threshold_hold_s(b, t) + CHECKS_S ? 1 : t->may_crawl_s + gap_s;
	t->may_crawl_at_s = b->now_s;
}

/* Call this before follow_slowness(), which replaces the level of the last second. */
static void follow_waves(const struct bench *b, struct target *t, struct seats real)
{
	bool is_critical = real.crawling > 0, turns = is_critical != (t->level == 2);
	bool is_regular = is_critical || (turns ? t->wave_s >= WAVE_S : t->wave_s < WAVE_S);

	t->wave_s = turns ? 1 : t->wave_s + 1;
	t->wavering_s = counted(t->wavering_s,
		is_regular && (is_critical || t->wavering_s > 0) && real.slow == real.running &&
			(!is_critical || real.crawling == real.running) &&
			b->quorum_at_s == b->now_s);
}

static void follow_traits(struct bench *b, int monitor, struct seats found)
{
	struct target *t = &b->target[monitor];
	unsigned real = targets_traits(&b->world, b->world.finds[monitor]);

	if (found.running > 0)
		t->was_last_seen_down = targets_traits(&b->world, t->found) != 0;
	t->had |= targets_traits(&b->world, t->found);
	t->lacked |= real ? ALL_TRAITS & ~real : 0;
	t->healthy_s = counted(t->healthy_s, !real && can_recover(b, t, found));
	if (t->healthy_s > CONFIRM_S) {
		t->had = t->lacked = t->acknowledged = 0;
		t->is_hindered = t->had_quorum = false;
	}
}

/* Call this after follow_series(). */
static void follow_runs(const struct bench *b, struct target *t)
{
	if (t->series.calm_s > 4 * bench_wait_s(b) + CHECKS_S)
		t->runs = 0;
	if (t->runs >= PARTIAL_RUNS && !t->had_quorum)
		t->undecided_at_s = b->now_s;
}

static void extend_series(const struct bench *b, struct series *s)
{
	if (s->calm_s > 4 * bench_wait_s(b) + CHECKS_S)
		s->from_s = b->now_s;
	s->until_s = b->now_s + 1;
	s->calm_s = 0;
}

/* Time without any probe counts as a failure, since no check can then refute a page. */
static void follow_series(struct bench *b, int monitor)
{
	const struct world *w = &b->world;
	struct target *t = &b->target[monitor];
	bool is_calm = !targets_traits(w, t->found) && b->now_s >= b->stopped_until_s;
	int failing = 0;

	for (int p = 0; p < w->given[GIVEN_PROBES]; p++)
		failing += w->finds[monitor][p] >= FINDS_503;
	if (targets_traits(w, w->finds[monitor]) || failing >= world_seats(w, EXTENT_MOST) ||
		b->now_s < b->blind_until_s) {
		if (t->series.until_s < b->now_s && t->series.calm_s < bench_wait_s(b) + CONFIRM_S)
			t->relapsed_at_s = b->now_s;
		extend_series(b, &t->series);
		extend_series(b, &t->unmuted);
		return;
	}
	t->series.calm_s += is_calm;
	t->unmuted.calm_s += is_calm;
	if (t->working_s == TIMEOUT_S && bench_is_muted(b, monitor))
		t->unmuted = t->before_outage;
	else if (is_calm && !bench_is_muted(b, monitor))
		t->before_outage = t->unmuted;
}

void targets_follow(struct bench *b, int monitor)
{
	struct target *t = &b->target[monitor];
	struct seats real = targets_count(&b->world, b->world.finds[monitor]),
		     found = targets_count(&b->world, t->found);

	follow_beliefs(b, t, real, found);
	follow_waves(b, t, real);
	follow_slowness(b, t, real, found);
	follow_certainties(b, t, real, found);
	follow_traits(b, monitor, found);
	follow_series(b, monitor);
	follow_runs(b, t);
}
