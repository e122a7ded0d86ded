// SPDX-License-Identifier: MIT
/*
 * Detects that the machine was disturbed: the loop stalled (the process was stopped, or had no
 * CPU), or the two clocks moved apart (the machine slept, or the wall clock was set). A check that
 * ran at that time gives no vote.
 */
#ifndef QUORATE_PROBE_CLOCK_JUMP_H
#define QUORATE_PROBE_CLOCK_JUMP_H

#include <stdint.h>

#define CLOCK_JUMP_TICK_MS 500  /* the interval of clock_jump_detect() while checks run */
#define CLOCK_JUMP_IDLE_MS 5000 /* and while none runs */
#define CLOCK_JUMP_JUMP_MS 2000 /* a larger difference is a jump */

enum clock_jump_kind { CLOCK_JUMP_NONE, CLOCK_JUMP_STALL, CLOCK_JUMP_CLOCK };
extern const char *const clock_jump_names[]; /* none stall clock */

struct clock_jump {
	int64_t sampled_at_ms, sampled_wall_ms;
	/* Time of the last jump. Checks that began before it do not count. INT64_MIN: there was
	 * none. */
	int64_t jumped_at_ms;
	enum clock_jump_kind kind; /* kind of the last jump */
	/* No check runs, so a jump falsifies none. To be changed only just after a detection. */
	bool is_idle;
};

static inline int64_t clock_jump_interval_ms(const struct clock_jump *t)
{
	return t->is_idle ? CLOCK_JUMP_IDLE_MS : CLOCK_JUMP_TICK_MS;
}

void clock_jump_init(struct clock_jump *t, int64_t now_ms, int64_t now_wall_ms);
/*
 * To be called at least every clock_jump_interval_ms(), and before a result is used. *GAP_MS is
 * how long the loop stalled, or how far the wall clock moved ahead of the monotonic one (negative:
 * back).
 */
enum clock_jump_kind clock_jump_detect(
	struct clock_jump *t, int64_t now_ms, int64_t now_wall_ms, int64_t *gap_ms);

#endif
