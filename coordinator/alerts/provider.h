// SPDX-License-Identifier: MIT
/*
 * Keeps the provider on duty when a customer acts on an alert (law 14 of planner.h). The document has one state, which programs and
 * the customer see. The provider's people get a view of it, in which an alert that only the customer has acknowledged is open.
 */
#ifndef QUORATE_ALERTS_PROVIDER_H
#define QUORATE_ALERTS_PROVIDER_H

#include "coordinator/alerts/internal.h"

/* Whether ALERT stays open for the provider if its customer acknowledges it now. */
bool provider_stays_on_duty(struct alerts *a, const struct open_alert *alert);
/* The state of ALERT for its recipient ONE, which may be NULL. */
enum alert_state provider_state_at(
	const struct open_alert *alert, const struct planner_recipient *one);
/* Whether ALERT is open, at least for a recipient of the provider. */
bool provider_or_customer_is_needed(const struct open_alert *alert);
/* A shallow copy of DOC for the provider's people. */
struct alert provider_view(const struct alert *doc);
/* Precedes a manual close by the customer. The provider is informed of it whatever its routes say about delays and recoveries. */
void provider_owe_closings(const struct alerts *a, struct open_alert *alert);
/* Informs the provider that the customer has silenced ALERT: by a mute, or without muted_until by a maintenance. */
void provider_report_mute(struct alerts *a, const struct open_alert *alert);

#endif
