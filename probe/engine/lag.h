// SPDX-License-Identifier: MIT
/* Measures how late the event loop runs its timers while checks are running. A result carries this
 * delay, so that a slow probe is not mistaken for a slow target. */
#ifndef QUORATE_PROBE_LAG_H
#define QUORATE_PROBE_LAG_H

#include "proto/base/loop.h"

struct lag {
	struct timer tick;
	/* When the newest of the running checks began. The engine corrects it when one ends. */
	int64_t newest_at_us;
	int64_t worst_us, worst_at_us;
};
void lag_init(struct lag *lag, struct loop *loop);
/* Starts measuring. To be called when a check starts. */
void lag_watch(struct lag *lag, int64_t now_us);
/* To be called when the last check has ended, and before LAG is freed. */
void lag_rest(struct lag *lag);
/* The largest delay since the instant SINCE_US, as of NOW_US. SINCE_US must not be older than
 * TIMEOUT_MAX_MS, the longest check. */
int64_t lag_since(struct lag *lag, int64_t now_us, int64_t since_us);

#endif
