// SPDX-License-Identifier: MIT
#include "coordinator/notify/deferred.h"

#include "coordinator/notify/notify_internal.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"

#include <stdlib.h>

struct deferred {
	char *channel, *key, alert[ID_TEXT_SIZE];
	struct content *content;
	struct deferred *next;
};

static struct store_message stored_form(const struct deferred *d)
{
	return (struct store_message){.channel = d->channel,
		.key = d->key,
		.body = d->content->text,
		.created_wall_ms = clock_wall_ms(),
		.waits_since_wall_ms = clock_wall_ms()};
}

bool deferred_has_pending_page(const struct notify *n, const char *channel, const char *alert)
{
	const struct channel *c = channel_find(n, channel);
	const struct delivery_queue *queue = NULL;

	if (c)
		HASH_FIND_STR(c->queues, alert, queue);
	for (const struct queued_message *m = queue ? queue->first : NULL; m; m = m->next)
		if (m->content->effect == EFFECT_WAKES && m->content->type != EVENT_REMINDER)
			return true;
	return false;
}

bool deferred_add(struct deferred **list, struct notify *n, struct store_batch *b, const char *key,
	const struct alert_event *message, const char *channel)
{
	const struct channel *c = channel_find(n, channel);

	if (!c || !channel_accepts_event(c, message) || message_is_added(b, key, c))
		return c != NULL;
	struct deferred *d = mem_alloc(sizeof(*d));
	char *data = alert_text(&message->alert);
	struct delivery_queue *queue;

	*d = (struct deferred){.channel = mem_strdup(c->name),
		.key = message_key(key, c->name),
		.content = content_new(alert_event_text(message, data), message),
		.next = *list};
	id_format(&message->alert.id, d->alert);
	*list = d;
	HASH_FIND_STR(c->queues, d->alert, queue);
	if (queue)
		queue->awaits_closing = true;
	free(data);
	const struct store_message m = stored_form(d);
	store_add_message(b, &m);
	return true;
}

void deferred_resume(struct deferred *list, struct notify *n)
{
	for (const struct deferred *d = list; d; d = d->next) {
		const struct store_message from = stored_form(d);
		struct queued_message *m =
			message_add(channel_get(n, d->channel), d->alert, &from, d->content, NULL);
		if (m == m->queue->first)
			delivery_queue_schedule(m->queue);
		else
			digests_note(m);
	}
	deferred_free(list);
}

void deferred_discard(struct deferred *list, struct notify *n)
{
	if (!list)
		return;
	struct store_batch *b = store_batch_new(n->store);

	/* The store deletes only dead letters. */
	for (const struct deferred *d = list; d; d = d->next) {
		store_mark_message(b, d->key, OUTBOX_DEAD, 0, NULL);
		store_forget_message(b, d->key);
	}
	store_submit(n->store, b, STORE_EVENTUALLY, NULL, NULL);
	deferred_free(list);
}

void deferred_free(struct deferred *list)
{
	for (struct deferred *next; list; list = next) {
		next = list->next;
		content_unref(list->content);
		free(list->channel);
		free(list->key);
		free(list);
	}
}
