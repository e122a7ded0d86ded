// SPDX-License-Identifier: MIT
#include "coordinator/core/planner/stand_in.h"

bool stand_in_covers(const struct stand_in *s, int64_t opened_wall_ms, int64_t now_wall_ms)
{
	if (s->opened_wall_ms == 0 || opened_wall_ms > s->opened_wall_ms + STAND_IN_MS)
		return false;
	return s->ended_wall_ms == 0 ||
	       (opened_wall_ms <= s->ended_wall_ms && now_wall_ms < s->ended_wall_ms + STAND_IN_MS);
}
