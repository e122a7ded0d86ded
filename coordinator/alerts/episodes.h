// SPDX-License-Identifier: MIT
/*
 * Lets an episode (core/planner/episode.h) outlast its alert. The closing of that alert is deferred for the woken recipients. If the
 * failure resumes, the alert that carries it takes them over, with their incidents, the escalation and the acknowledgement.
 * Otherwise they get the closing when the episode ends.
 *
 * Between two alerts, the episode is only in memory, and the closings are pending messages in the store. So the next coordinator sends
 * them after a crash, a failover or a rollback, and no incident stays open.
 */
#ifndef QUORATE_ALERTS_EPISODES_H
#define QUORATE_ALERTS_EPISODES_H

#include "coordinator/alerts/internal.h"

/* Whether ALERT, which may have no history yet, has an open episode. */
bool episodes_is_open(const struct open_alert *alert);
/* Follows a run in which the failure of ALERT has become an unbroken outage. */
void episodes_share_worsening(struct alerts *a, const struct open_alert *alert);
/* Precedes the closing of ALERT, and keeps its episode if that goes on. */
void episodes_detach(struct alerts *a, const struct open_alert *alert);
/* If MESSAGE is such a closing, and CHANNEL has to wait for it, adds it to B and returns true. KEY is as for notify_add(). */
bool episodes_defer(struct alerts *a, struct store_batch *b, const char *key,
	const struct alert_event *message, const char *channel);
/*
 * If ALERT reports a failure whose episode is open elsewhere, moves that into its history, and returns true. The caller stores ALERT.
 * *ACK is set if an acknowledgement then covers it.
 */
bool episodes_continue(struct alerts *a, struct open_alert *alert, struct inherited_ack *ack);
/*
 * The alert that has the episode of MONITOR which an alert of the kind FIRST began at WOKEN_WALL_MS; NULL: it has ended. Between
 * two alerts, this is what is left of the last one: it has no case, and takes only an acknowledgement and comments, without a commit.
 */
struct open_alert *episodes_holder(const struct alerts *a, enum alert_kind first,
	const struct id *monitor, int64_t woken_wall_ms);
/* The whole document of such a REST, with a time of closing but the state of its episode. OUT needs alert_clear(). */
void episodes_describe_rest(
	const struct alerts *a, const struct open_alert *rest, struct alert *out);
void episodes_rename_person(struct alerts *a, const char *person, const char *somebody);
/* Sends the closings that have become due. */
void episodes_review(struct alerts *a, int64_t wall_ms);
void episodes_clear(struct alerts *a);

#endif
