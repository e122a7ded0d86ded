// SPDX-License-Identifier: MIT
/*
 * Spares people further calls for alerts that they know of. Whoever is called hears how many more alerts wait for the channel.
 * Once this person has pressed a key that settles the call, these alerts are told, and the channel calls nobody for a while: the
 * person is looking at the outage by then. What opens meanwhile comes as one call, if it still needs somebody.
 */
#include "coordinator/notify/notify_internal.h"

#include "proto/alert_view.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>

#define CALM_MS 600000

size_t heard_count(const struct channel *c)
{
	const struct bundle *b = digest_gathering(c);
	size_t n = 0;
	for (size_t i = 0; b && i < b->n; i++)
		n += b->queue[i]->alert[0] != '\0';
	return n;
}

/* Adds the alert of QUEUE to those that the person acknowledges. */
static void add_alert(struct callback_reaction *reaction, const struct delivery_queue *queue)
{
	const char *case_id = queue->first->content->facts.case_id;
	if (reaction->act != CALLBACK_ACKNOWLEDGE || case_id[0] == '\0')
		return;
	if (!reaction->more)
		reaction->more = json_array();
	json_array_append_new(reaction->more, json_string(case_id));
}

/* Ends the messages of QUEUE up to the number UNTIL, as if they were sent. */
static void end_until(struct store_batch *batch, struct delivery_queue *queue, int64_t until)
{
	while (queue->first && !queue->first->posting && queue->first->number <= until)
		message_end(batch, queue, NULL);
}

/* Ends what the person was told to wait. */
static void end_counted(struct channel *c, struct callback_reaction *reaction)
{
	struct bundle *b = digest_gathering(c);
	struct store *store = c->notify->store;
	if (!b || c->counted_until == 0)
		return;
	struct store_batch *batch = store_batch_new(store);
	for (size_t i = 0; i < b->n; i++)
		if (b->queue[i]->first->number <= c->counted_until) {
			add_alert(reaction, b->queue[i]);
			end_until(batch, b->queue[i], c->counted_until);
		}
	store_submit(store, batch, STORE_EVENTUALLY, NULL, NULL);
	digests_hold(c, CALM_MS);
	bundle_free(b); /* what came later gathers anew */
}

void heard_react(struct delivery_queue *queue, struct callback_reaction *reaction)
{
	struct channel *c = queue->channel;
	if (reaction->counted)
		c->counted_until = c->notify->last_number;
	if (reaction->act == CALLBACK_NOTHING)
		return;
	for (size_t i = 0; queue->bundle && i < queue->bundle->n; i++)
		add_alert(reaction, queue->bundle->queue[i]);
	end_counted(c, reaction);
	c->counted_until = 0;
}

/* ---- alerts that need nobody any more */

/* Takes QUEUE out of its digest, and ends its messages. */
static void settle(struct store_batch *batch, struct delivery_queue *queue)
{
	queue->bundle = NULL;
	queue->bundled = 0;
	end_until(batch, queue, INT64_MAX);
	delivery_queue_go_on(queue);
}

void heard_drop_settled(struct bundle *b)
{
	struct notify *n = b->channel->notify;
	size_t kept = 0;
	if (!b->channel->type || !b->channel->type->answer)
		return;
	struct store_batch *batch = store_batch_new(n->store);
	for (size_t i = 0; i < b->n; i++) {
		struct delivery_queue *queue = b->queue[i];
		if (queue->alert[0] && !callbacks_need_people(n, queue->alert))
			settle(batch, queue);
		else
			b->queue[kept++] = queue;
	}
	b->n = kept;
	store_submit(n->store, batch, STORE_EVENTUALLY, NULL, NULL);
}
