// SPDX-License-Identifier: MIT
/* The delivery status of the messages about an alert. Sent messages are kept for some days. */
#ifndef QUORATE_STORE_DELIVERIES_H
#define QUORATE_STORE_DELIVERIES_H

#include "coordinator/store/store.h"

/*
 * Responds with the messages about ALERT, the oldest first: [{"channel", "type" (of its event),
 * "created_wall_ms", "state" (an enum message_state), "attempts" (failed ones), "last_error",
 * "woke"}].
 */
void store_query_deliveries(
	struct store *store, const struct id *alert, int limit, store_list_fn done, void *arg);
/* Like store_mark_message() with OUTBOX_SENT, for a message that has woken its recipient. */
void store_mark_message_woke(
	struct store_batch *b, const char *key, int64_t attempts, const char *last_error);

#endif
