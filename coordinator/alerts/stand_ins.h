// SPDX-License-Identifier: MIT
/*
 * When many monitors lack votes, a pager gets only one of their `undetermined` alerts, the
 * *stand-in* (core/planner/stand_in.h). This file tracks the stand-in of each pager. Nothing is
 * stored: the first review after startup finds the stand-ins in the histories, while the startup
 * hold still delays all openings.
 */
#ifndef QUORATE_ALERTS_STAND_INS_H
#define QUORATE_ALERTS_STAND_INS_H

#include "coordinator/alerts/internal.h"

/*
 * Counts the channels of ROUTING on which another alert stands in for ALERT. Their names are added
 * to OUT, unless it is NULL. They are borrowed from ROUTING, and the caller frees OUT->item.
 */
size_t stand_ins_find(const struct alerts *a, const struct open_alert *alert,
	const struct planner_routing *routing, int64_t wall_ms, struct strings *out);
/* Updates the stand-ins of the pagers in ROUTING. Call after each planner run for ALERT. */
void stand_ins_update(struct alerts *a, const struct open_alert *alert,
	const struct planner_routing *routing, int64_t wall_ms);
void stand_ins_clear(struct alerts *a);

#endif
