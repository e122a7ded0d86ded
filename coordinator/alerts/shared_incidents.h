// SPDX-License-Identifier: MIT
/*
 * Tracks the incidents in a pager, such as PagerDuty, that several alerts share: the successive
 * alerts of an episode (episodes.h), and, with `incidents: per_cause`, the outages of one page.
 * Each of these outages triggers the incident, so the page does not depend on one alert staying
 * open until the pager responds. An incident ends when no alert or detached episode is left in it,
 * or when it is *abandoned*: none of those that remain would have paged the channel by now, because
 * they have a longer wait, or are routed elsewhere.
 *
 * An outage that missed the grouped page joins the incident of its host when it is due to page,
 * provided that it began before the incident opened, and fails in the same way. Another outage
 * never joins, because the incident may be acknowledged in the pager. Only the incident keys are
 * stored, in the histories.
 */
#ifndef QUORATE_ALERTS_SHARED_INCIDENTS_H
#define QUORATE_ALERTS_SHARED_INCIDENTS_H

#include "coordinator/alerts/internal.h"

/*
 * Assigns incident keys to the openings that the last planner run made due for ALERT. O is the
 * outage of its monitor.
 */
void shared_incidents_join(struct alerts *a, struct open_alert *alert, const struct outage *o);
/*
 * Lets an incident page again only once, instead of once for each of its alerts. To page again, the
 * pager's incident is resolved and triggered anew. For the other alerts whose page was pending at
 * that time, this function replaces the page by an opening, which the pager merges into the open
 * incident. It does the same for an outage that was already total at that time, even in another
 * incident of its host.
 *
 * NEXT is the result of a planner run, and is about to become the history of ALERT.
 */
void shared_incidents_merge_repeated_pages(const struct alerts *a, const struct open_alert *alert,
	struct planner_history *next, const struct outage *o);
/*
 * Recounts ALERT in its incidents. Call when its history or state has changed. An alert without a
 * history is removed from them.
 */
void shared_incidents_recount(struct alerts *a, struct open_alert *alert);
size_t shared_incidents_count_abandoned(const struct open_alert *alert);
/* Sets `is_abandoned` in H, the history for the next planner run of ALERT. */
void shared_incidents_mark_abandoned(const struct open_alert *alert, struct planner_history *h);
/*
 * Returns the field `incident` of a message about ALERT to CHANNEL, as a new reference; NULL if the
 * alert shares no incident there.
 */
json_t *shared_incidents_encode(
	const struct alerts *a, const struct open_alert *alert, const char *channel);
/* Whether an alert or an episode still has the incident KEY. */
bool shared_incidents_is_open(const struct alerts *a, int64_t key);

#endif
