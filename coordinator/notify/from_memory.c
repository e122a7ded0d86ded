// SPDX-License-Identifier: MIT
/* Messages that do not wait for the database: news of outages, when the database has not answered for long. */
#include "coordinator/notify/notify_internal.h"

#include <string.h>

static bool is_news(const struct queued_message *m)
{
	enum event_type type = m->content->type;

	return !m->repeated &&
	       (type == EVENT_OPENED || type == EVENT_CHANGED || type == EVENT_DEGRADED);
}

/* The news about ALERT that waits for C; NULL: there is none. */
static struct queued_message *find_news(const struct channel *c, const char *alert)
{
	struct delivery_queue *queue;

	HASH_FIND_STR(c->queues, alert, queue);
	if (!queue || !queue->first || queue->first->posting || queue->first->from_memory ||
		!is_news(queue->first))
		return NULL;
	return queue->first;
}

bool notify_has_news(const struct notify *n, const char *alert)
{
	for (const struct channel *c = n->channels; c; c = c->next)
		if (find_news(c, alert))
			return true;
	return false;
}

void notify_tell_from_memory(struct notify *n, const char *alert)
{
	for (const struct channel *c = n->channels; c; c = c->next) {
		struct queued_message *m = find_news(c, alert);
		if (m)
			m->from_memory = true;
	}
}

void notify_each_waiting(const struct notify *n, const char *alert,
	void (*fn)(void *arg, const char *channel, bool opening), void *arg)
{
	const struct delivery_queue *queue;

	for (const struct channel *c = n->channels; c; c = c->next) {
		HASH_FIND_STR(c->queues, alert, queue);
		if (queue && queue->first)
			fn(arg, c->name,
				queue->first->content->type == EVENT_OPENED &&
					!queue->first->repeated);
	}
}
