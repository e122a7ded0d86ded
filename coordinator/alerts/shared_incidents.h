// SPDX-License-Identifier: MIT
/*
 * On a pager with an incident for each cause, the alerts of one wake-up share an incident. Each of them triggers it, so the page does not
 * depend on one alert staying open until the provider responds.
 *
 * Without a quorum, an outage has no critical alert until it wakes, so it cannot be a companion. Instead it joins a recent incident of its
 * host, if it was already failing when that opened. A later failure never joins, because the incident may be acknowledged in the pager.
 */
#ifndef QUORATE_ALERTS_SHARED_INCIDENTS_H
#define QUORATE_ALERTS_SHARED_INCIDENTS_H

#include "coordinator/alerts/companions.h"

/* To be called after the planner has run for ALERT and all of C, and before any of them is committed. */
void shared_incidents_open(struct alerts *a, struct open_alert *alert, const struct companions *c);
/* To be called after each run of the planner for ALERT. */
void shared_incidents_join(struct alerts *a, struct open_alert *alert);
/* The `incident` of a message about ALERT to CHANNEL, a new reference; NULL: it shares none. */
json_t *shared_incidents_encode(
	const struct alerts *a, const struct open_alert *alert, const char *channel);

#endif
