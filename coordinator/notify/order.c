// SPDX-License-Identifier: MIT
/*
 * Chooses the ready queue that a channel sends next. For programs, it is the one that has been
 * ready longest. For people, a queue that wakes goes first, because a receiver's rate can make a
 * backlog last for minutes. The messages about one monitor keep their order, so the earlier ones of
 * that monitor go first too. Messages that have failed hold back no others.
 */
#include "coordinator/notify/notify_internal.h"

#include "proto/base/mem.h"

#include <stdlib.h>
#include <utlist.h>

bool order_wakes_from(const struct queued_message *m)
{
	while (m && m->content->effect != EFFECT_WAKES)
		m = m->next;
	return m && !m->posting && m->queue->channel->type &&
	       m->queue->channel->type->reach >= REACH_BOTH;
}

/* A page wakes nobody if the alert has been acknowledged or closed since. */
static bool will_wake(const struct delivery_queue *queue)
{
	const struct queued_message *last = queue->first;

	while (last->next)
		last = last->next;
	return !last->content->settled && order_wakes_from(queue->first);
}

static bool sends_waking(const struct delivery_queue *queue)
{
	const struct bundle *b = queue->bundle;

	for (size_t i = 0; b && i < b->n; i++)
		if (will_wake(b->queue[i]))
			return true;
	return will_wake(queue);
}

static void join_siblings(struct delivery_queue *queue)
{
	struct channel *c = queue->channel;
	const struct id *monitor = &queue->first->content->monitor;
	struct monitor_queues *all;

	HASH_FIND(hh, c->monitors, monitor, sizeof(*monitor), all);
	if (!all) {
		all = mem_alloc(sizeof(*all));
		all->monitor = *monitor;
		HASH_ADD(hh, c->monitors, monitor, sizeof(all->monitor), all);
	}
	DL_APPEND2(all->first, queue, prev_sibling, next_sibling);
	queue->siblings = all;
}

void order_update(struct delivery_queue *queue)
{
	struct channel *c = queue->channel;
	bool applies = c->type && c->type->for_people && queue->first && !queue->direct,
	     goes_first = applies && queue->state == QUEUE_READY && sends_waking(queue);

	if (applies && !queue->siblings && !id_is_zero(&queue->first->content->monitor))
		join_siblings(queue);
	if (goes_first && !queue->prev_waking)
		DL_APPEND2(c->waking, queue, prev_waking, next_waking);
	if (!goes_first && queue->prev_waking) {
		DL_DELETE2(c->waking, queue, prev_waking, next_waking);
		queue->prev_waking = NULL;
	}
}

void order_forget(struct delivery_queue *queue)
{
	struct monitor_queues *all = queue->siblings;

	if (!all)
		return;
	DL_DELETE2(all->first, queue, prev_sibling, next_sibling);
	if (all->first)
		return;
	HASH_DEL(queue->channel->monitors, all);
	free(all);
}

/* QUEUE, or the ready sibling with the oldest message. NULL: an older one is in flight, or QUEUE
 * has to wait for the database. */
static struct delivery_queue *oldest_sibling(struct delivery_queue *queue, bool from_memory)
{
	struct delivery_queue *oldest = queue;

	if (from_memory && !from_memory_permits(queue))
		return NULL;
	for (struct delivery_queue *other = queue->siblings ? queue->siblings->first : NULL; other;
		other = other->next_sibling) {
		bool is_ready =
			other->state == QUEUE_READY && (!from_memory || from_memory_permits(other));

		if ((is_ready || other->state == QUEUE_SENDING) &&
			other->first->number < oldest->first->number)
			oldest = other;
	}
	return oldest->state == QUEUE_READY ? oldest : NULL;
}

struct delivery_queue *order_next(struct channel *c, bool from_memory)
{
	struct delivery_queue *next = NULL;

	for (struct delivery_queue *queue = c->waking; queue && !next; queue = queue->next_waking)
		next = oldest_sibling(queue, from_memory);
	for (struct delivery_queue *queue = c->ready; queue && !next; queue = queue->next)
		next = oldest_sibling(queue, from_memory);
	return next;
}
