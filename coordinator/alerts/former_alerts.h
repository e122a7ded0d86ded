// SPDX-License-Identifier: MIT
/*
 * Maps earlier alerts of an open episode (episodes.h) to its current alert. A person who was paged
 * knows only the case id and the link of that page, so these must keep working. The map is not
 * stored.
 */
#ifndef QUORATE_ALERTS_FORMER_ALERTS_H
#define QUORATE_ALERTS_FORMER_ALERTS_H

#include "coordinator/alerts/internal.h"

void former_alerts_add(struct alerts *a, const struct open_alert *alert);
/*
 * Returns episodes_find_current_alert() for the episode that the alert ID_OR_CASE used to hold;
 * NULL if the alert is not in the map.
 */
struct open_alert *former_alerts_find_holder(const struct alerts *a, const char *id_or_case);
/* Once a minute, removes the entries that have expired or whose episode has ended. */
void former_alerts_prune(struct alerts *a);
void former_alerts_clear(struct alerts *a);

#endif
