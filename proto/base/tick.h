// SPDX-License-Identifier: MIT
/* Periodic work whose exact instant does not matter runs at whole seconds of the monotonic clock.
 * All of it then shares one wake-up, which costs more than most of the work. */
#ifndef QUORATE_BASE_TICK_H
#define QUORATE_BASE_TICK_H

#include "proto/base/clock.h"
#include "proto/base/loop.h"

/* Like timer_set(), but up to a second earlier, and never later. A period below one second is used
 * as it is. */
static inline void tick_set(struct timer *t, int64_t period_ms)
{
	int64_t due_at_ms = clock_now_ms() + period_ms;

	timer_set_at(t, (period_ms < 1000 ? due_at_ms : due_at_ms - due_at_ms % 1000) * 1000);
}

#endif
