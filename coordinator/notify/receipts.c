// SPDX-License-Identifier: MIT
/*
 * Messages that some recipients of a channel have, and others have not. The channel type describes
 * this in receipts, and gets them back at the next attempt. They are stored with the last error, so
 * they survive a restart, and they appear in the status of the message: "450 try again later
 * [recipients: a@example.com: delivered, b@example.com: waiting (450)]".
 */
#include "coordinator/notify/notify_internal.h"

#include "coordinator/store/deliveries.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>

#define OPENING "[recipients: "

char *receipts_join(const char *error, const char *receipts)
{
	if (!receipts)
		return mem_strdup(error);
	return mem_printf("%s%s" OPENING "%s]", error ? error : "", error ? " " : "", receipts);
}

char *receipts_find(const char *stored)
{
	const char *last = NULL;
	for (const char *at = stored; at && (at = strstr(at, OPENING));)
		last = at += strlen(OPENING);
	size_t n = last ? strlen(last) : 0;
	return n > 1 && last[n - 1] == ']' ? mem_strndup(last, n - 1) : NULL;
}

bool notify_is_confirmed(const char *last_error)
{
	return last_error && strcmp(last_error, OPENING RECEIPTS_CONFIRMED "]") == 0;
}

bool notify_is_withdrawn(const char *last_error)
{
	return last_error && strstr(last_error, OPENING RECEIPTS_WITHDRAWN "]");
}

/* A message that was queued to wake can be sent quietly in the end, or be withdrawn. */
static bool is_waking(const struct queued_message *m)
{
	const struct channel_type *type = m->queue->channel->type;

	return type && type->reach >= REACH_BOTH && m->queue->due.wakes &&
	       m->content->effect == EFFECT_WAKES;
}

void message_store_state(struct store_batch *b, const struct queued_message *m,
	enum message_state state, const char *error)
{
	char *stored = receipts_join(error, m->receipts);
	if (state == OUTBOX_SENT && is_waking(m) && !notify_is_withdrawn(stored))
		store_mark_message_woke(b, m->key, m->attempts, stored);
	else
		store_mark_message(b, m->key, state, m->attempts, stored);
	free(stored);
}
