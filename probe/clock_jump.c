// SPDX-License-Identifier: MIT
/* Compares the two clocks with their previous readings. */
#include "probe/clock_jump.h"

const char *const clock_jump_names[] = {"none", "stall", "clock"};

void clock_jump_init(struct clock_jump *t, int64_t now_ms, int64_t now_wall_ms)
{
	*t = (struct clock_jump){.sampled_at_ms = now_ms,
		.sampled_wall_ms = now_wall_ms,
		.jumped_at_ms = INT64_MIN,
		.kind = CLOCK_JUMP_NONE};
}

static enum clock_jump_kind classify_jump(
	const struct clock_jump *t, int64_t passed_ms, int64_t ahead_ms, int64_t *gap_ms)
{
	if (passed_ms > clock_jump_interval_ms(t) + CLOCK_JUMP_JUMP_MS) {
		*gap_ms = passed_ms;
		return CLOCK_JUMP_STALL;
	}
	if (ahead_ms > CLOCK_JUMP_JUMP_MS || ahead_ms < -CLOCK_JUMP_JUMP_MS) {
		*gap_ms = ahead_ms;
		return CLOCK_JUMP_CLOCK;
	}
	*gap_ms = 0;
	return CLOCK_JUMP_NONE;
}

enum clock_jump_kind clock_jump_detect(
	struct clock_jump *t, int64_t now_ms, int64_t now_wall_ms, int64_t *gap_ms)
{
	int64_t passed_ms = now_ms - t->sampled_at_ms;
	int64_t ahead_ms = now_wall_ms - t->sampled_wall_ms - passed_ms;
	enum clock_jump_kind kind = classify_jump(t, passed_ms, ahead_ms, gap_ms);
	t->sampled_at_ms = now_ms;
	t->sampled_wall_ms = now_wall_ms;
	if (kind != CLOCK_JUMP_NONE && !t->is_idle) {
		t->kind = kind;
		t->jumped_at_ms = now_ms;
	}
	return kind;
}
