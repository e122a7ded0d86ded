// SPDX-License-Identifier: MIT
/*
 * Remembers the alerts that have passed their episode on (episodes.h). The people whom such an alert has woken know only its case and
 * its link, so these have to lead to the present alert. Nothing is stored.
 */
#ifndef QUORATE_ALERTS_FORMER_ALERTS_H
#define QUORATE_ALERTS_FORMER_ALERTS_H

#include "coordinator/alerts/internal.h"

void former_alerts_add(struct alerts *a, const struct open_alert *alert);
/* The result of episodes_holder() for the episode that the alert ID_OR_CASE has passed on; NULL if it has passed none on. */
struct open_alert *former_alerts_find_holder(const struct alerts *a, const char *id_or_case);
/* Forgets the alerts whose episode has ended. */
void former_alerts_review(struct alerts *a);
void former_alerts_clear(struct alerts *a);

#endif
