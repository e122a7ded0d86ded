// SPDX-License-Identifier: MIT
/* Messages that do not wait for the database: new outages, when the database has not responded for
 * a long time. */
#include "coordinator/notify/notify_internal.h"

#include <string.h>

static bool is_news(const struct queued_message *m)
{
	enum event_type type = m->content->type;

	return !m->repeated &&
	       (type == EVENT_OPENED || type == EVENT_CHANGED || type == EVENT_DEGRADED);
}

/* A page that may have been sent before a restart is repeated. A reminder waits. */
static bool is_page(const struct queued_message *m)
{
	return m->content->effect == EFFECT_WAKES && m->content->type != EVENT_REMINDER &&
	       !m->content->settled;
}

/*
 * The last message of QUEUE that may go without the database, or NULL. Messages keep their order,
 * so a page takes along whatever waits before it, such as a comment.
 */
static const struct queued_message *find_news(const struct delivery_queue *queue)
{
	const struct queued_message *last = NULL;

	for (const struct queued_message *m = queue ? queue->first : NULL; m && !m->posting;
		m = m->next)
		if (!m->from_memory && (is_page(m) || (m == queue->first && is_news(m))))
			last = m;
	return last;
}

json_t *notify_alerts_with_news(const struct notify *n)
{
	json_t *ids = json_object();

	for (const struct channel *c = n->channels; c; c = c->next)
		for (const struct delivery_queue *queue = c->queues; queue; queue = queue->hh.next)
			if (!queue->aside && find_news(queue))
				json_object_set_new(ids, queue->alert, json_true());
	return ids;
}

void notify_tell_from_memory(struct notify *n, const char *alert)
{
	struct delivery_queue *queue;

	for (const struct channel *c = n->channels; c; c = c->next) {
		HASH_FIND_STR(c->queues, alert, queue);
		const struct queued_message *last = find_news(queue);

		for (struct queued_message *m = last ? queue->first : NULL; last && m != last->next;
			m = m->next)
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
