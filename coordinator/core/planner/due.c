// SPDX-License-Identifier: MIT
#include "coordinator/core/planner/due.h"

struct due due_reduce_backlog(
	enum planner_reach reach, const struct due_backlog *backlog, bool needed)
{
	struct due due = {.sends = true,
		.wakes = backlog->wakes && needed && !backlog->closes,
		.brief = backlog->opens && backlog->closes};

	if (due.wakes || !backlog->wakes || reach < REACH_BOTH)
		return due;
	due.retraction = RETRACT_WAKING;
	if (reach == REACH_BOTH)
		return due;
	/*
	 * If a failing channel has delayed the opening, the outage is reported even after its end.
	 */
	if (backlog->opens && !backlog->attempted && !(due.brief && backlog->delayed))
		return (struct due){.retraction = RETRACT_OPENING};
	due.sends = backlog->informs;
	return due;
}
