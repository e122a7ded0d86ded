// SPDX-License-Identifier: MIT
/* Translates the settings of a monitor into the rule of its watch. */
#include "coordinator/core/rule.h"

#include "coordinator/core/outage/dispute.h"

/* Returns a bit for each threshold whose critical severity counts as down. */
static unsigned counts_as_down(const struct monitor *m)
{
	const struct expect *e = m->expect;
	bool slow = e->response_time.counts_as == COUNTS_AS_DOWN ||
		    e->connect_time.counts_as == COUNTS_AS_DOWN ||
		    e->rtt.counts_as == COUNTS_AS_DOWN || e->jitter.counts_as == COUNTS_AS_DOWN ||
		    e->largest_paint.counts_as == COUNTS_AS_DOWN;
	unsigned set = slow ? 1U << THRESHOLD_SLOW : 0;

	if (e->certificate_days.counts_as == COUNTS_AS_DOWN)
		set |= 1U << THRESHOLD_CERTIFICATE;
	if (e->loss.counts_as == COUNTS_AS_DOWN)
		set |= 1U << THRESHOLD_LOSS;
	if (e->value.counts_as == COUNTS_AS_DOWN)
		set |= 1U << THRESHOLD_VALUE;
	return set;
}

/*
 * For monitors that the coordinator observes itself, such as jobs. Their results need no
 * confirmation, and the time before the first one opens no `undetermined` alert.
 */
static void disable_confirmation(struct watch_rule *rule)
{
	rule->witnessed = true;
	rule->rounds = 0;
	rule->gap_ms = 0;
	rule->undetermined_after_ms = WATCH_NEVER_MS;
}

void rule_of(const struct monitor *m, int n_seats, struct watch_rule *rule)
{
	*rule = (struct watch_rule){
		.revision = m->revision,
		.interval_ms = m->interval_ms,
		.timeout_ms = m->timeout_ms + check_traits(m->type)->max_delay_ms,
		.rounds = (int)m->quorum.rounds,
		.gap_ms = m->quorum.gap_ms,
		.after_ms = m->alert.after_ms,
		.recovered_after_ms = m->alert.recovered_after_ms,
		.flap_changes = (int)m->alert.flapping.changes,
		.flap_window_ms = m->alert.flapping.window_ms,
		.takes_samples = !check_traits(m->type)->needs_browser,
		.counts_as_down = counts_as_down(m),
		.undetermined_after_ms = watch_undetermined_after_ms(
			m->interval_ms, m->quorum.undetermined_after_ms),
	};
	if (check_traits(m->type)->witnessed)
		disable_confirmation(rule);
	dispute_resolve_policy(&m->quorum, rule);
	if (m->expect->failures.window_ms != UNSET)
		rule->failures = (struct failure_rule){m->expect->failures.window_ms,
			m->expect->failures.warning, m->expect->failures.critical};
	/* The policy was accepted for the number of seats that it asks for. If the registered
	 * domains give fewer, q and u are limited to them. */
	(void)quorum_resolve(&m->quorum, n_seats > 0 ? n_seats : 1, &rule->quorum);
	if (!rule->witnessed)
		rule->proof = proof_rule_of(&m->quorum, rule->quorum.seats);
}
