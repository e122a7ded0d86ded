// SPDX-License-Identifier: MIT
/* Messages that do not wait for the database: news of outages, when the database has not answered for long. */
#include "coordinator/notify/notify_internal.h"

#include <string.h>

#define OPENING "{\"type\":\"alert.opened\""

/* Whether M is of one of the types that are told from memory. Each text begins with its type. */
static bool is_news(const struct queued_message *m)
{
	static const char *const beginnings[] = {
		OPENING, "{\"type\":\"alert.changed\"", "{\"type\":\"coordinator.degraded\""};

	for (size_t i = 0; i < ARRAY_LEN(beginnings); i++)
		if (strncmp(m->content->text, beginnings[i], strlen(beginnings[i])) == 0)
			return true;
	return false;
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
				strncmp(queue->first->content->text, OPENING, strlen(OPENING)) ==
					0);
	}
}
