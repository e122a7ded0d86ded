// SPDX-License-Identifier: MIT
/* Lets the voters of a monitor that is down check once more, before its outage is told without the database. */
#include "coordinator/core/lease.h"
#include "coordinator/verdicts/internal.h"

#include "proto/base/clock.h"

#define ASK_AGAIN_MS 10000

bool verdicts_confirm_down(struct verdicts *v, const struct id *monitor, int64_t from_ms)
{
	struct watched_monitor *wd = verdicts_find(v, monitor);
	int64_t now_ms = clock_now_ms();

	if (!wd || wd->w->held)
		return false;
	if (away_confirms(wd->w, from_ms, now_ms))
		return true;
	if (now_ms - wd->w->burst.started_at_ms >= ASK_AGAIN_MS)
		carry_out_recheck(v, monitor, now_ms);
	return false;
}
