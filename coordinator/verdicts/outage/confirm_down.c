// SPDX-License-Identifier: MIT
/*
 * While the database is unavailable, an outage is notified only if recent checks confirm it. This
 * file tests that condition, and requests those checks.
 */
#include "coordinator/core/failover/lease.h"
#include "coordinator/verdicts/internal.h"

#include "proto/base/clock.h"

/* The minimum time between these rechecks. It trades load on the target against delay. */
#define RECHECK_INTERVAL_MS 10000

bool verdicts_confirm_down(struct verdicts *v, const struct id *monitor, int64_t from_ms)
{
	struct watched_monitor *wd = verdicts_find(v, monitor);
	int64_t now_ms = clock_now_ms();

	if (!wd || wd->w->held)
		return false;
	if (db_outage_confirms_down(wd->w, from_ms, now_ms))
		return true;
	if (now_ms - wd->w->burst.started_at_ms >= RECHECK_INTERVAL_MS)
		carry_out_recheck(v, monitor, now_ms);
	return false;
}
