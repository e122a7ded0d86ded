// SPDX-License-Identifier: MIT
#include "coordinator/core/probes/participation.h"

/*
 * A discarded result shows a failed self-test for this long, whatever other checks return: some
 * names resolve without the name servers. Afterwards a newer vote overrides it, so that a monitor
 * with a long interval does not keep a recovered probe excluded. The value spans a default interval
 * and its timeout.
 */
#define SELF_TEST_MEMORY_MS 90000

static bool is_own_failure(enum reason reason)
{
	return reason == REASON_INTERNAL_RESOURCES || reason == REASON_INTERNAL_PERMISSION ||
	       reason == REASON_INTERNAL_OVERLOAD || reason == REASON_INTERNAL_CLOCK ||
	       reason == REASON_INTERNAL_NETWORK || reason == REASON_INTERNAL_ERROR;
}

static void keep_latest(int64_t *latest_ms, int64_t at_ms)
{
	if (at_ms > *latest_ms)
		*latest_ms = at_ms;
}

void participation_add(struct participation *p, const struct watch *w, int index, bool by_name,
	int64_t since_ms, int64_t heard_at_ms)
{
	const struct vote *vote = &w->voter[index].scheduled;
	bool has_own_vote = vote->present && !w->voter[index].inherited;
	int64_t fresh_ms = watch_fresh_ms(&w->rule);

	if (!has_own_vote || heard_at_ms - vote->ended_at_ms > fresh_ms) {
		if (has_own_vote)
			keep_latest(&since_ms, vote->ended_at_ms);
		p->missing++;
		/* One missed check, as during a restart of the probe, is tolerated. */
		p->overdue += heard_at_ms - since_ms > 2 * fresh_ms;
	} else if (vote->verdict != VERDICT_NONE) {
		p->votes++;
		keep_latest(&p->voted_at_ms[0], vote->ended_at_ms);
		keep_latest(&p->voted_at_ms[by_name], vote->ended_at_ms);
	} else if (vote->reason == REASON_INTERNAL_SELF_TEST) {
		keep_latest(&p->discarded_at_ms[by_name], vote->ended_at_ms);
	} else if (is_own_failure((enum reason)vote->reason)) {
		p->failure = (enum reason)vote->reason;
	}
}

enum reason participation_exclusion_reason(
	const struct participation *p, bool self_test_failed, int64_t heard_at_ms)
{
	for (int i = 0; i < 2; i++) {
		int64_t at_ms = p->discarded_at_ms[i];
		if (at_ms != 0 &&
			(at_ms > p->voted_at_ms[i] || heard_at_ms - at_ms < SELF_TEST_MEMORY_MS))
			self_test_failed = true;
	}
	if (self_test_failed)
		return REASON_INTERNAL_SELF_TEST;
	if (p->votes > 0)
		return REASON_OK;
	return p->failure == REASON_OK && p->overdue > 0 ? REASON_INTERNAL_OVERLOAD : p->failure;
}
