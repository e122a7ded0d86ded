// SPDX-License-Identifier: MIT
/* Keeps the maximum of the loop's delay for as long as a check that it affected can still be
 * running. */
#include "probe/engine/lag.h"

#include "proto/base/clock.h"
#include "quorate/limits.h"

#define TICK_US 50000
/* A check that waits for its timeout needs fewer ticks: a delay can be missed only if it is below
 * this part of the check's time. */
#define TICK_PART 10

static void note(struct lag *lag, int64_t now_us)
{
	int64_t late_us = now_us - lag->tick.due_at_us;
	if (late_us < 0)
		late_us = 0;
	if (late_us >= lag->worst_us ||
		now_us - lag->worst_at_us > (int64_t)TIMEOUT_MAX_MS * 1000) {
		lag->worst_us = late_us;
		lag->worst_at_us = now_us;
	}
}

static void tick(void *arg)
{
	struct lag *lag = arg;
	int64_t now_us = clock_now_us(), part_us = (now_us - lag->newest_at_us) / TICK_PART;
	note(lag, now_us);
	timer_set_at(&lag->tick, now_us + (part_us > TICK_US ? part_us : TICK_US));
}

void lag_init(struct lag *lag, struct loop *loop)
{
	*lag = (struct lag){0};
	timer_init(&lag->tick, loop, tick, lag);
}

void lag_watch(struct lag *lag, int64_t now_us)
{
	lag->newest_at_us = now_us;
	if (!timer_is_set(&lag->tick) || lag->tick.due_at_us > now_us + TICK_US)
		timer_set_us(&lag->tick, TICK_US);
}

void lag_rest(struct lag *lag)
{
	timer_stop(&lag->tick);
}

int64_t lag_since(struct lag *lag, int64_t now_us, int64_t since_us)
{
	if (timer_is_set(&lag->tick))
		note(lag, now_us); /* the timer may be late at this moment */
	return lag->worst_at_us >= since_us ? lag->worst_us : 0;
}
