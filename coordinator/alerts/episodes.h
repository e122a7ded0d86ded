// SPDX-License-Identifier: MIT
/*
 * Keeps an incident open from one alert to the next. The sources call the manual's incident an
 * *episode*: it lasts from a page until the failure is over. core/planner/episode.h defines how
 * long the monitor must have worked by then, and core/partial/partial.h when a partial outage is
 * over.
 *
 * While an alert holds the episode, the planner ends it (plan.c). When that alert closes:
 * 1. episodes_detach() tests whether the episode is over. After a single outage it is, and the
 *    recovery is sent at once. Otherwise the episode becomes *detached*: it continues without an
 *    alert.
 * 2. episodes_defer_closing() withholds the closing from the recipients that were paged. Other
 *    recipients get it as usual.
 * 3. If the failure resumes, episodes_continue() moves these recipients to the new alert, with
 *    their pager incidents, the escalation and the acknowledgement. The withheld closings are
 *    discarded.
 * 4. Otherwise episodes_review() ends the episode once the monitor has worked long enough and no
 *    partial outage continues. The closings are then sent, which resolves the pager incidents.
 *
 * An episode ends early if its alert is withdrawn for a reason other than an outage or an edit, as
 * when the monitor is removed. It also ends if it has paged because the target banned the probes,
 * and a real outage follows.
 *
 * A detached episode exists only in memory, but its closings are stored as pending messages. After
 * a restart, a failover or a rollback, the next coordinator sends them, so no incident stays open.
 */
#ifndef QUORATE_ALERTS_EPISODES_H
#define QUORATE_ALERTS_EPISODES_H

#include "coordinator/alerts/internal.h"

/* Whether ALERT, which may have no history yet, has an open episode. */
bool episodes_is_open(const struct open_alert *alert);
/*
 * Call after a planner run in which the failure of ALERT has become a continuous outage. The
 * resulting page then also counts for the other alerts of its cause.
 */
void episodes_share_repeated_page(struct alerts *a, const struct open_alert *alert);
/* Call before closing ALERT. Detaches its episode, unless that ends with the alert. */
void episodes_detach(struct alerts *a, const struct open_alert *alert);
/*
 * If MESSAGE closes the alert of a detached episode that has paged CHANNEL, adds it to B as a
 * deferred message and returns true. KEY is as for notify_add().
 */
bool episodes_defer_closing(struct alerts *a, struct store_batch *b, const char *key,
	const struct alert_event *message, const char *channel);
/*
 * If ALERT reports a failure whose episode is detached or held by another alert, moves the episode
 * into the history of ALERT and returns true. The caller stores ALERT. Sets *ACK if ALERT inherits
 * an acknowledgement.
 */
bool episodes_continue(struct alerts *a, struct open_alert *alert, struct inherited_ack *ack);
/*
 * Returns the alert that now holds an episode of MONITOR, or NULL if the episode has ended. The
 * episode is identified by the time of its first page, WOKEN_WALL_MS, and by FIRST, the kind of any
 * alert that has held it.
 *
 * For a detached episode, the result is a *stub* of its last alert. A stub has no case id, accepts
 * only acknowledgements and comments, and is never committed.
 */
struct open_alert *episodes_find_current_alert(const struct alerts *a, enum alert_kind first,
	const struct id *monitor, int64_t woken_wall_ms);
/*
 * Rebuilds the document of the closed alert that STUB represents. Its state is that of the episode,
 * open or acknowledged. OUT needs alert_clear().
 */
void episodes_stub_document(
	const struct alerts *a, const struct open_alert *stub, struct alert *out);
/* The number of detached episodes that have paged CHANNEL. */
size_t episodes_count_detached(const struct alerts *a, const char *channel);
void episodes_rename_person(struct alerts *a, const char *person, const char *somebody);
/* Ends the detached episodes that are over, and sends their deferred closings. */
void episodes_review(struct alerts *a, int64_t wall_ms);
void episodes_clear(struct alerts *a);

#endif
