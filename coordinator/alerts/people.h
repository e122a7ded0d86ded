// SPDX-License-Identifier: MIT
/* Queries about user actions on alerts. alerts_apply_action() in alerts.h performs the actions. */
#ifndef QUORATE_ALERTS_PEOPLE_H
#define QUORATE_ALERTS_PEOPLE_H

#include "coordinator/alerts/alerts.h"

/*
 * Whether alerts_apply_action() would accept VERB for this alert, and change something. Assumes
 * that only VERB_COMMENT has a comment.
 */
bool alerts_can_apply_action(
	struct alerts *a, const char *id_or_case, enum alert_verb verb, bool by_customer);
/*
 * Returns the alert to which an acknowledgement of ID_OR_CASE applies, as a new reference, or NULL.
 * CUSTOMER selects the customer's view instead of the provider's. The result is a later alert if
 * one continues the incident. If the incident is open without an alert, the result is that of
 * episodes_stub_document().
 */
json_t *alerts_find_current(const struct alerts *a, const char *id_or_case, bool customer);

/* Whether alerts_find_current() finds one and the same alert for X and Y. */
bool alerts_resolve_to_same(const struct alerts *a, const char *x, const char *y);

#endif
