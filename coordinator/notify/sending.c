// SPDX-License-Identifier: MIT
/* Begins the attempts of a channel, as fast as its throttle allows. */
#include "coordinator/notify/notify_internal.h"

#include "coordinator/notify/channel_view.h"
#include "coordinator/notify/pagers.h"
#include "coordinator/registry/shown.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <utlist.h>

/*
 * A message is marked as claimed in the store before it is sent. So after a crash only the
 * messages that were in flight are sent again. If the store is broken, the message is sent
 * anyway, unless another coordinator might send it too.
 */
struct claim {
	struct notify *notify;
	struct claim *prev, *next; /* in notify.claims */
	/* the queue that waits for the commit; NULL: it waits no more */
	struct delivery_queue *queue;
};

static struct claim *claim_new(struct delivery_queue *queue)
{
	struct claim *claim = mem_alloc(sizeof(*claim));
	claim->notify = queue->channel->notify;
	claim->queue = queue;
	DL_APPEND(claim->notify->claims, claim);
	return claim;
}

static void claim_free(struct claim *claim)
{
	DL_DELETE(claim->notify->claims, claim);
	free(claim);
}

void claims_free(struct notify *n)
{
	struct claim *claim, *next;

	DL_FOREACH_SAFE (n->claims, claim, next)
		claim_free(claim);
}

/* A receiver that needs repeats identifies an alert by its monitor and labels, whose keys were
 * hidden when the alert opened. */
json_t *message_without_keys(const struct channel *c, json_t *take)
{
	return shown_alerts(c->notify->registry, take, c->type->repeat_ms != 0);
}

/* The message that QUEUE sends: its head, or the bundle that it leads. FROM_MEMORY: the database
 * does not know of it yet. */
static struct outgoing next_outgoing(struct delivery_queue *queue, bool from_memory)
{
	queue->message = message_without_keys(queue->channel, queue->message);
	channel_view_apply(queue->channel, queue->message);
	if (from_memory)
		json_object_set_new(queue->message, "from_memory", json_true());
	return (struct outgoing){.key = queue->bundle ? queue->bundle->key : due_newest(queue)->key,
		.message = queue->message,
		.receipts = queue->first->receipts,
		.error = queue->first->error,
		.calls = queue->first->calls,
		.timeout_ms = queue->channel->conf->timeout_ms};
}

/* The message has nothing for this receiver. It counts as sent, or as dead with ERROR, but shows
 * nothing about the channel's health. */
static void skip_delivery(struct delivery_queue *queue, const char *error)
{
	struct channel *c = queue->channel;
	throttle_cancelled(&c->throttle);
	attempt_end(queue, error);
	channel_send(c);
}

static void start_delivery(struct delivery_queue *queue, bool from_memory)
{
	struct channel *c = queue->channel;
	const char *obstacle = queue->direct && !c->type->start_direct
				       ? "the channel is not an email channel"
				       : removed_pager_obstacle(c);
	struct outgoing out;

	if (obstacle) {
		message_forget(&queue->message);
		skip_delivery(queue, obstacle);
		return;
	}
	if (queue->direct) {
		queue->sending = direct_start(queue, attempt_done);
	} else {
		out = next_outgoing(queue, from_memory);
		queue->sending = c->type->start(c->state, &out, attempt_done, queue);
		message_forget(&queue->message);
	}
	if (!queue->sending)
		skip_delivery(queue, NULL);
}

bool notify_may_send(const struct notify *n)
{
	return !n->may_send || n->may_send(n->may_send_arg);
}

/* Requeues the message of QUEUE without sending it. The claim is undone, so that the next sender
 * knows that it was not delivered. */
static void requeue(struct delivery_queue *queue)
{
	struct channel *c = queue->channel;
	throttle_cancelled(&c->throttle);
	attempt_unclaim(queue);
	delivery_queue_move(queue, QUEUE_READY);
	if (c->state)
		timer_set(&c->timer, SEND_BLOCKED_RETRY_MS);
}

static void on_claimed(void *arg, enum store_error error)
{
	struct claim *claim = arg;
	struct delivery_queue *queue = claim->queue;
	claim_free(claim);
	if (!queue)
		return;
	struct channel *c = queue->channel;
	queue->claim = NULL;
	if (!c->state || (c->notify->may_send && error != STORE_OK) ||
		!notify_may_send(c->notify)) {
		requeue(queue);
		return;
	}
	start_delivery(queue, false);
}

/* Adds to B the claim of what is due now. Returns the queue that sends it; NULL: nothing is due. */
static struct delivery_queue *claim_due(
	struct store_batch *b, struct delivery_queue *queue, int64_t now_ms)
{
	if (!(queue = due_settle(b, queue)))
		return NULL;
	delivery_queue_move(queue, QUEUE_SENDING);
	throttle_began(&queue->channel->throttle, now_ms);
	attempt_mark(b, queue, OUTBOX_CLAIMED);
	if (queue->direct)
		return queue;
	json_decref(queue->message);
	queue->message = queue->bundle ? bundle_message(queue->bundle) : due_message(queue);
	ack_link_add(queue, b);
	return queue;
}

/* Sends without waiting for the commit. The store writes the claim, and then the outcome, as soon
 * as the database responds. */
static void deliver_from_memory(struct delivery_queue *queue, int64_t now_ms)
{
	struct store *store = queue->channel->notify->store;
	struct store_batch *b = store_batch_new(store);
	queue = claim_due(b, queue, now_ms);
	store_submit(store, b, STORE_EVENTUALLY, NULL, NULL);
	if (!queue)
		return;
	log_warning("notify.from_memory channel=%s alert=%s", log_quote(queue->channel->name),
		queue->alert[0] ? queue->alert : "none");
	start_delivery(queue, true);
}

/* When C may begin its next attempt, as for throttle_next_at(). A second call would find the line
 * busy, and would be composed too early. */
static int64_t next_attempt_at_ms(const struct channel *c, bool again, int64_t now_ms)
{
	return c->type->answer && c->throttle.in_flight > 0
		       ? THROTTLE_AFTER_RESPONSE
		       : throttle_next_at(&c->throttle, again, now_ms);
}

/* The database does not respond, and another coordinator may be sending the other messages. */
static void send_from_memory(struct channel *c, int64_t now_ms)
{
	struct delivery_queue *queue;
	digests_commit_from_memory(c);
	while (c->state && next_attempt_at_ms(c, false, now_ms) <= now_ms &&
		(queue = order_next(c, true)))
		deliver_from_memory(queue, now_ms);
	while (c->state && next_attempt_at_ms(c, true, now_ms) <= now_ms &&
		(queue = from_memory_find(c->again)))
		deliver_from_memory(queue, now_ms);
}

static void begin_delivery(struct delivery_queue *queue, int64_t now_ms)
{
	struct store *store = queue->channel->notify->store;
	struct store_batch *b = store_batch_new(store);
	if ((queue = claim_due(b, queue, now_ms)))
		queue->claim = claim_new(queue);
	store_submit(
		store, b, STORE_EVENTUALLY, queue ? on_claimed : NULL, queue ? queue->claim : NULL);
}

/* The first queue of LIST, unless it has direct mails and their budget is used up. Alerts precede
 * all direct mails. */
static struct delivery_queue *first_allowed(struct delivery_queue *list)
{
	return list && (!list->direct || mail_budget_admits(list->channel)) ? list : NULL;
}

/* Starts what the throttle of C allows, and sets the timer for the rest. */
static void send_ready(struct channel *c)
{
	while (c->state && (c->ready || c->again || c->bundles)) {
		int64_t now_ms = clock_now_ms();
		if (!notify_may_send(c->notify)) {
			timer_set(&c->timer, SEND_BLOCKED_RETRY_MS);
			send_from_memory(c, now_ms);
			return;
		}
		if (!c->ready && !c->again)
			return;
		struct delivery_queue *ready = first_allowed(order_next(c, false)),
				      *next = ready ? ready : first_allowed(c->again);
		int64_t at_ms =
			next ? next_attempt_at_ms(c, !ready, now_ms) : now_ms + BUDGET_RECHECK_MS;
		if (at_ms == THROTTLE_AFTER_RESPONSE)
			return;
		if (at_ms > now_ms) {
			timer_set(&c->timer, at_ms - now_ms);
			return;
		}
		begin_delivery(next, now_ms);
	}
}

void channel_send(void *channel)
{
	send_ready(channel);
	digests_schedule(channel);
}

/* The receiver may have got the messages. */
static void cancel_attempt(struct delivery_queue *queue)
{
	const struct bundle *b = queue->bundle;
	queue->channel->type->cancel(queue->sending);
	queue->first->repeated = true;
	for (size_t i = 0; b && i < b->n; i++)
		b->queue[i]->first->repeated = true;
}

void channel_interrupt(struct channel *c)
{
	struct delivery_queue *queue, *next;
	HASH_ITER (hh, c->queues, queue, next) {
		if (queue->state != QUEUE_SENDING)
			continue;
		if (queue->sending)
			cancel_attempt(queue);
		if (queue->claim)
			queue->claim->queue = NULL;
		queue->sending = NULL;
		queue->claim = NULL;
		throttle_cancelled(&c->throttle);
		delivery_queue_move(queue, QUEUE_READY);
	}
}
