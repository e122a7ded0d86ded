// SPDX-License-Identifier: MIT
/*
 * A deferred message is stored with its event like any other, but is not queued until the caller
 * resumes it. The next start of a coordinator finds it pending, and sends it.
 */
#ifndef QUORATE_NOTIFY_DEFERRED_H
#define QUORATE_NOTIFY_DEFERRED_H

#include "coordinator/notify/notify.h"

/* A list, which is NULL while it is empty. */
struct deferred;

/* Like notify_add() for one CHANNEL, but adds the message to *LIST. False: there is no such
 * channel, and nothing was done. */
bool deferred_add(struct deferred **list, struct notify *notify, struct store_batch *b,
	const char *key, const struct alert_event *message, const char *channel);
/* Each of these frees LIST. The messages are then queued, deleted from the store, or left for the
 * next start. */
void deferred_resume(struct deferred *list, struct notify *notify);
void deferred_discard(struct deferred *list, struct notify *notify);
void deferred_free(struct deferred *list);
/* Whether a page for the alert with the id ALERT is queued for CHANNEL. Its closing must not be
 * deferred then. Reminders do not count, since they only repeat a page. */
bool deferred_has_pending_page(const struct notify *n, const char *channel, const char *alert);

#endif
