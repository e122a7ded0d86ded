// SPDX-License-Identifier: MIT
/*
 * On a pager with an incident for each cause, the outages of one wake-up share an incident. Each of them triggers it, so the page does not
 * depend on one alert staying open until the provider responds.
 *
 * An outage that the wake-up could not take along joins the incident of its host when it wakes, if it had begun when that opened.
 * A later one never joins, because the incident may be acknowledged in the pager. Only the keys are stored, in the histories.
 */
#ifndef QUORATE_ALERTS_SHARED_INCIDENTS_H
#define QUORATE_ALERTS_SHARED_INCIDENTS_H

#include "coordinator/alerts/internal.h"

/* Gives keys to the openings that the last run of the planner has made due for ALERT, whose monitor has the outage O. */
void shared_incidents_join(struct alerts *a, struct open_alert *alert, const struct outage *o);
/*
 * A further wake-up resolves its incident and triggers it again. That page stands for all members whose wake-up was owed by then, so
 * theirs become openings, which only trigger. So does the wake-up for an outage that was total by then, also in another incident of its host.
 * NEXT is the result of a run, and is about to become the history of ALERT.
 */
void shared_incidents_renew(const struct alerts *a, const struct open_alert *alert,
	struct planner_history *next, const struct outage *o);
/* To be called when the history or the state of ALERT has changed. Without a history, it leaves its incidents. */
void shared_incidents_count(struct alerts *a, struct open_alert *alert);
/* The `incident` of a message about ALERT to CHANNEL, a new reference; NULL: it shares none. */
json_t *shared_incidents_encode(
	const struct alerts *a, const struct open_alert *alert, const char *channel);
/* Whether an alert or an episode still has the incident KEY. */
bool shared_incidents_is_open(const struct alerts *a, int64_t key);

#endif
