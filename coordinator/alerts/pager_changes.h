// SPDX-License-Identifier: MIT
/* Connects the planner with the outbox for pagers that are edited or removed during an incident. */
#ifndef QUORATE_ALERTS_PAGER_CHANGES_H
#define QUORATE_ALERTS_PAGER_CHANGES_H

#include "coordinator/alerts/internal.h"

/* Before a planner run: marks the removed pagers in H that the outbox can still reach. */
void pager_changes_mark_removed(const struct alerts *a, struct planner_history *h);
/* After that run: warns of each incident of ALERT that may have stayed at another service. */
void pager_changes_log(const struct open_alert *alert, const struct planner_history *h);
/* Whether a current pager has an incident whose key is the id of ALERT. */
bool pager_changes_is_key_held(const struct alerts *a, const struct open_alert *alert);

#endif
