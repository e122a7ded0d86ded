// SPDX-License-Identifier: MIT
/*
 * Keeps an alert escalating for the provider, the company that operates quorate, when its customer
 * acts on it (law 14 in core/planner/planner.h). The alert stores one state, which the customer and
 * software such as webhooks see. The provider's staff get a view in which an alert that only the
 * customer has acknowledged is still open.
 */
#ifndef QUORATE_ALERTS_PROVIDER_H
#define QUORATE_ALERTS_PROVIDER_H

#include "coordinator/alerts/internal.h"

/* Whether ALERT stays open for the provider if its customer acknowledges it now. */
bool provider_needs_own_ack(struct alerts *a, const struct open_alert *alert);
/* The state of ALERT for its recipient ONE, which may be NULL. */
enum alert_state provider_state_for_recipient(
	const struct open_alert *alert, const struct planner_recipient *one);
/* Whether ALERT is unacknowledged for the customer or for a recipient of the provider. */
bool provider_or_customer_must_acknowledge(const struct open_alert *alert);
/* Returns a shallow copy of DOC as the provider's staff see it. */
struct alert provider_view(const struct alert *doc);
/*
 * Call before committing a manual close by the customer. Ensures that the provider is informed,
 * regardless of the delays and `recoveries` of its routes.
 */
void provider_force_closings(const struct alerts *a, struct open_alert *alert);
/* Informs the provider that the customer has suspended ALERT, BY_MUTE or else by maintenance. */
void provider_report_mute(struct alerts *a, const struct open_alert *alert, bool by_mute);

#endif
