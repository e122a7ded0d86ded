// SPDX-License-Identifier: MIT
#ifndef QUORATE_DEBT_H
#define QUORATE_DEBT_H

#include <stdbool.h>
#include <stdint.h>

/* Admits BURST events at once, and one more every INTERVAL_MS. *DEBT_MS is the instant at which the whole burst is available again. */
static inline bool debt_admit(int64_t *debt_ms, int64_t now_ms, int64_t burst, int64_t interval_ms)
{
	if (*debt_ms < now_ms)
		*debt_ms = now_ms;
	if (*debt_ms > now_ms + burst * interval_ms) /* the clock was set back */
		*debt_ms = now_ms + burst * interval_ms;
	if (*debt_ms - now_ms > (burst - 1) * interval_ms)
		return false;
	*debt_ms += interval_ms;
	return true;
}

#endif
