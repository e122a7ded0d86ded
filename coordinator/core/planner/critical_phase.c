// SPDX-License-Identifier: MIT
#include "coordinator/core/planner/critical_phase.h"

#include "quorate/minmax.h"

void critical_phase_count(struct critical_phase *p, bool is_critical, int64_t age_ms)
{
	if (is_critical && p->is_paused)
		p->skipped_ms = max_i64(age_ms - p->counted_ms, 0);
	if (!is_critical && !p->is_paused)
		p->counted_ms = p->is_open ? max_i64(age_ms - p->skipped_ms, 0) : 0;
	p->is_paused = !is_critical;
}

bool critical_phase_update(struct critical_phase *p, bool is_beyond, int64_t wall_ms)
{
	if (is_beyond)
		p->below_wall_ms = 0;
	else if (p->below_wall_ms == 0 ||
		 p->below_wall_ms > wall_ms) /* a clock that was set back */
		p->below_wall_ms = wall_ms;
	if (!p->is_paused || wall_ms < p->below_wall_ms + p->calm_ms)
		return false;
	*p = (struct critical_phase){.is_paused = true};
	return true;
}
