// SPDX-License-Identifier: MIT
#include "coordinator/verdicts/shown_state.h"

#include "proto/base/clock.h"
#include "quorate/minmax.h"

bool shown_state_is_partial(const struct watched_monitor *wd)
{
	const struct watch *w = wd->w;
	const struct partial *p = partial_of(w);

	if (p->phase == PARTIAL_NONE || !w->slot[ALERT_FAILURES].open ||
		(w->state != STATE_UP && w->state != STATE_DEGRADED))
		return false;
	/*
	 * With short intervals, the alert opens while a partial outage is only suspected, and
	 * partial_has_measured_share() can then alternate. To keep the state stable, an outage that
	 * was once shown as partial stays so.
	 */
	return p->phase >= PARTIAL_LIKELY || partial_has_measured_share(w) ||
	       wd->partial_until_wall_ms > clock_to_wall_ms(p->since_ms);
}

enum monitor_state shown_state(const struct watched_monitor *wd)
{
	return shown_state_is_partial(wd) ? STATE_DEGRADED : wd->w->state;
}

int64_t shown_state_since_wall_ms(const struct watched_monitor *wd)
{
	if (shown_state_is_partial(wd))
		return clock_to_wall_ms(partial_of(wd->w)->since_ms);
	if (wd->w->state == STATE_UP)
		return max_i64(wd->partial_until_wall_ms, wd->state_since_wall_ms);
	return wd->state_since_wall_ms;
}

bool verdicts_is_partial(const struct verdicts *v, const struct id *monitor)
{
	const struct watched_monitor *wd = verdicts_find(v, monitor);

	return wd && shown_state_is_partial(wd);
}
