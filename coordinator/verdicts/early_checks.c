// SPDX-License-Identifier: MIT
#include "coordinator/verdicts/early_checks.h"

#include "proto/base/clock.h"

/*
 * The time between staggered checks: one second, for a limit of one request per second, plus a
 * margin for the probes' different latencies.
 */
#define EARLY_STAGGER_MS 1500

/*
 * Whether the staggered checks overlap at most one scheduled check. Otherwise several seats could
 * get status 429 as a vote, and the scheduled checks give a first state soon anyway.
 */
static bool has_time_to_stagger(const struct watch *w)
{
	return w->rule.interval_ms / w->n_voters >= (w->n_voters + 1) * EARLY_STAGGER_MS;
}

int64_t early_checks_delay_ms(const struct watched_monitor *wd, int i)
{
	if (wd->w->pace == PACE_TOGETHER)
		return 0;
	/* A probe skips an early check that would follow its first scheduled one. */
	return has_time_to_stagger(wd->w) ? i * EARLY_STAGGER_MS : wd->w->rule.interval_ms;
}

void early_checks_reschedule(struct watched_monitor *wd, int i)
{
	const struct verdicts_hooks *probes = &wd->v->hooks;
	const struct watch *w = wd->w;
	bool were_simultaneous = w->pace == PACE_STAGGERED && w->paced_at_ms >= wd->seated_at_ms;
	/*
	 * Measure each voter's delay from the first rejection of any voter, because their own
	 * results arrive at different times.
	 */
	int64_t in_ms = w->paced_at_ms + (i + 1) * EARLY_STAGGER_MS - clock_now_ms();

	if (w->voter[i].scheduled.reason == REASON_INTERNAL_RATE_LIMITED && were_simultaneous &&
		has_time_to_stagger(w) && in_ms > 0)
		probes->assign(probes->arg, w->voter[i].key, &wd->id, wd->seats[i].seat,
			wd->n_seats, in_ms);
}
