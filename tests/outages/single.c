// SPDX-License-Identifier: MIT
/* A model of monitors that check from one place and count results in a row, as Uptime Kuma and Gatus do. */
#include "tests/outages/outages.h"

/* Checks from AT_MS on until the site works and no alert is open. Returns the time of the last check. */
static int64_t play_fault(
	const struct site *s, const struct single_rule *rule, int64_t at_ms, struct sent *out)
{
	int64_t opened_ms = 0;
	int failures = 0, successes = 0;

	for (;; at_ms += INTERVAL_MS) {
		struct check check = world_check(s, 0, at_ms, rule->timeout_ms);
		bool works = check.status == STATUS_OK;

		failures = works ? 0 : failures + 1;
		successes = works ? successes + 1 : 0;
		if (opened_ms == 0 && failures >= rule->failures)
			opened_ms = at_ms + check.took_ms;
		if (opened_ms == 0 && works)
			return at_ms;
		if (successes >= rule->successes) {
			struct span alert = {.from_ms = opened_ms, .to_ms = at_ms + check.took_ms};
			spans_add(&out->to_chat, alert);
			spans_add(&out->to_pager, alert);
			return at_ms;
		}
	}
}

void single_play(
	const struct site *s, const struct single_rule *rule, struct rng *rng, struct sent *out)
{
	int64_t at_ms = 0, fault_ms;

	while ((fault_ms = world_next_fault(s, at_ms)) != INT64_MAX) {
		if (fault_ms > at_ms) /* the phase of the schedule is unknown */
			at_ms = fault_ms + rng_ms(rng, INTERVAL_MS);
		at_ms = play_fault(s, rule, at_ms, out) + INTERVAL_MS;
	}
}
