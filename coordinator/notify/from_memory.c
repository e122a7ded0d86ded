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

/* Otherwise people would get the end of a monitor's earlier outage after the page for its present
 * one. */
static void take_earlier_outages_along(const struct queued_message *news)
{
	const struct monitor_queues *siblings = news->queue->siblings;

	for (const struct delivery_queue *other = siblings ? siblings->first : NULL; other;
		other = other->next_sibling) {
		const struct queued_message *end = other->first;

		while (end && end->content->type != EVENT_CLOSED)
			end = end->next;
		if (!end || end->number > news->number || !end->content->facts.is_outage)
			continue;
		for (struct queued_message *m = other->first; m != end->next; m = m->next)
			m->from_memory = true;
	}
}

void notify_tell_from_memory(struct notify *n, const char *alert)
{
	struct delivery_queue *queue;

	for (const struct channel *c = n->channels; c; c = c->next) {
		HASH_FIND_STR(c->queues, alert, queue);
		const struct queued_message *last = queue ? find_news(queue) : NULL;

		if (!last)
			continue;
		for (struct queued_message *m = queue->first; m != last->next; m = m->next)
			m->from_memory = true;
		take_earlier_outages_along(last);
	}
}

void notify_repeat_from_memory(struct notify *n, bool is_permitted)
{
	n->repeats_from_memory = is_permitted;
}

/* A digest has one such message at least. */
bool from_memory_permits(const struct delivery_queue *queue)
{
	const struct bundle *b = queue->bundle;

	for (size_t i = 0; b && i < b->n; i++)
		if (b->queue[i]->first->from_memory)
			return true;
	return queue->first->from_memory;
}

struct delivery_queue *from_memory_find(struct delivery_queue *list)
{
	while (list && !from_memory_permits(list))
		list = list->next;
	return list;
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
