// SPDX-License-Identifier: MIT
#include "coordinator/notify/unattempted.h"

#include "coordinator/notify/notify_internal.h"
#include "proto/base/clock.h"

/* A busy loop starts the next attempt a little later than the rate permits. */
#define LAG_MS 2000

static bool is_excused(const struct channel *c)
{
	const struct throttle *p = &c->throttle;
	int64_t since_ms = clock_now_ms() - LAG_MS;

	/* Near the end of a daily quota, quiet messages wait for longer than the digest period. */
	if (c->window_until_ms - channel_window_ms(c) > clock_now_ms() + LAG_MS)
		return true;
	return !c->state || c->trouble[0] || p->in_flight > 0 || p->pause_until_ms > since_ms ||
	       p->spent_until_ms > since_ms;
}

void notify_read_channels(const struct notify *n,
	void (*fn)(void *arg, const struct channel_backlog *channel), void *arg)
{
	bool may_send = notify_may_send(n);

	for (const struct channel *c = n->channels; c; c = c->next)
		fn(arg, &(struct channel_backlog){.name = c->name,
				.has_messages = c->pending > 0,
				.excused = !may_send || is_excused(c),
				.digest_ms = channel_window_ms(c)});
}

int64_t notify_unattempted(const struct notify *n, const char *channel, const char *alert)
{
	const struct channel *c = channel_find(n, channel);
	const struct delivery_queue *queue = NULL;

	if (c)
		HASH_FIND_STR(c->queues, alert, queue);
	if (queue && offline_message_holds(queue))
		return 0;
	return queue && queue->first && queue->first->attempts == 0 ? queue->first->number : 0;
}
