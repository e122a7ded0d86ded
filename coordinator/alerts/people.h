// SPDX-License-Identifier: MIT
/* What people can do with an alert. alerts_act() in alerts.h does it. */
#ifndef QUORATE_ALERTS_PEOPLE_H
#define QUORATE_ALERTS_PEOPLE_H

#include "coordinator/alerts/alerts.h"

/* Whether alerts_act() would accept VERB for this alert, and change something. Only VERB_COMMENT is taken to have a comment. */
bool alerts_can(struct alerts *a, const char *id_or_case, enum alert_verb verb, bool by_customer);
/*
 * The alert that an acknowledgement of ID_OR_CASE applies to, as the CUSTOMER or else the provider sees it; a new reference, or NULL.
 * That is a later alert if one continues its episode. Between two alerts it is the last one, with `closed_at` but the episode's state.
 */
json_t *alerts_find_current(const struct alerts *a, const char *id_or_case, bool customer);

/* Whether alerts_find_current() finds one and the same alert for X and Y. */
bool alerts_lead_to_same(const struct alerts *a, const char *x, const char *y);

#endif
