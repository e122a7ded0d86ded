// SPDX-License-Identifier: MIT
/*
 * Acts on the outcome of an attempt: its messages end, or wait for another one.
 *
 * While a receiver fails, each new message is tried once. Of the messages that failed, one at a
 * time is tried again. As soon as the receiver accepts a message, all others are sent. A message
 * that fails while the receiver accepts others waits by itself, so that it does not hold up
 * messages about other alerts.
 *
 * A rejection of the account is such a failure, and is reported at once. The rejection of a message
 * may be one of the account that its type does not recognize, so a channel counts as failing from
 * any rejection until its receiver accepts a message.
 */
#include "coordinator/notify/notify_internal.h"

#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "quorate/duration.h"

#include <stdio.h>
#include <stdlib.h>
#include <utlist.h>

/* A receiver may ask for pauses. If they add up to more than this without an accepted message, the
 * channel is failing. */
#define PAUSE_USUAL_MS MINUTE_MS
/* After this many rejections of old messages in a row, the account counts as rejected again. */
#define REFUSED_ALONE_MAX 6

static const int64_t alone_ms[] = {
	5 * SECOND_MS, 30 * SECOND_MS, 5 * MINUTE_MS, 30 * MINUTE_MS, 2 * HOUR_MS};
static const struct throttle_waits alone = {alone_ms, ARRAY_LEN(alone_ms)};
static const int64_t doubtful_ms[] = {
	2 * MINUTE_MS, 5 * MINUTE_MS, 15 * MINUTE_MS, 30 * MINUTE_MS, HOUR_MS};
static const struct throttle_waits doubtful = {doubtful_ms, ARRAY_LEN(doubtful_ms)};
const struct outbox_times outbox_times_standard = {
	.again = &throttle_retry_waits,
	.alone = &alone,
	.give_up_ms = 72 * HOUR_MS,
	.look_ms = MINUTE_MS,
	.tell_ms = 5 * MINUTE_MS,
};

/* ---- state changes of messages */

/* The N queues whose messages are sent when *QUEUE sends: *QUEUE alone, or all queues of the bundle
 * that it leads. */
static struct delivery_queue **sent_by(struct delivery_queue **queue, size_t *n)
{
	struct bundle *bundle = (*queue)->bundle;
	*n = bundle ? bundle->n : 1;
	return bundle ? bundle->queue : queue;
}

/* How many of the first messages of QUEUE, one of those queues, are sent. */
static size_t count_sent(const struct delivery_queue *queue)
{
	return queue->bundled > 0 ? queue->bundled : 1;
}

void attempt_mark(struct store_batch *b, struct delivery_queue *queue, enum message_state state)
{
	size_t n;
	struct delivery_queue **sent = sent_by(&queue, &n);
	for (size_t i = 0; i < n; i++) {
		const struct queued_message *m = sent[i]->first;
		for (size_t k = count_sent(sent[i]); k > 0; k--, m = m->next)
			message_store_state(b, m, state, m->error);
	}
}

void attempt_unclaim(struct delivery_queue *queue)
{
	struct store *store = queue->channel->notify->store;
	struct store_batch *b = store_batch_new(store);
	attempt_mark(b, queue, OUTBOX_PENDING);
	store_submit(store, b, STORE_EVENTUALLY, NULL, NULL);
	delivery_queue_sort_head(queue);
}

/* The messages that QUEUE sends, and that have not ended, wait for their turn like new ones. */
static void release(struct delivery_queue *queue)
{
	if (queue->bundle)
		bundle_free(queue->bundle);
	else
		delivery_queue_advance(queue);
}

void attempt_end(struct delivery_queue *queue, const char *error)
{
	struct store *store = queue->channel->notify->store;
	struct store_batch *b = store_batch_new(store);
	size_t n;
	struct delivery_queue **sent = sent_by(&queue, &n);
	delivery_queue_move(queue, QUEUE_IDLE);
	for (size_t i = 0; i < n; i++)
		for (size_t k = count_sent(sent[i]); k > 0; k--)
			message_end(b, sent[i], error);
	store_submit(store, b, STORE_EVENTUALLY, NULL, NULL);
	release(queue);
}

static void note_failure(struct delivery_queue *queue, const char *error)
{
	struct queued_message *m = queue->first;
	for (size_t k = count_sent(queue); k > 0; k--, m = m->next) {
		m->attempts++;
		mem_set(&m->error, error);
	}
}

/* The messages that QUEUE sends have reached the recipients that RECEIPTS name. */
static void note_receipts(struct delivery_queue *queue, const char *receipts)
{
	size_t n;
	struct delivery_queue **sent = sent_by(&queue, &n);
	for (size_t i = 0; i < n; i++) {
		struct queued_message *m = sent[i]->first;
		for (size_t k = count_sent(sent[i]); k > 0; k--, m = m->next)
			mem_set(&m->receipts, receipts);
	}
}

static void wait_alone(struct delivery_queue *queue)
{
	delivery_queue_move(queue, QUEUE_ALONE);
	timer_set(&queue->timer,
		throttle_wait_ms(queue->channel->notify->times->alone, ++queue->first->refusals));
}

/* An attempt with the messages that QUEUE sends has failed because of ERROR. ALONE: the receiver
 * accepts other messages. */
static void fail_messages(struct delivery_queue *queue, const char *error, bool is_alone)
{
	size_t n;
	struct delivery_queue **sent = sent_by(&queue, &n);
	for (size_t i = 0; i < n; i++)
		note_failure(sent[i], error);
	attempt_unclaim(queue);
	if (is_alone)
		wait_alone(queue);
	else
		delivery_queue_move(queue, QUEUE_AGAIN);
}

/* The receiver of C has accepted a message, so the messages that had failed before are sent at
 * once. */
static void retry_all(struct channel *c)
{
	c->refused_alone = 0;
	while (c->again)
		delivery_queue_move(c->again, QUEUE_READY);
}

void channel_resume(struct channel *c)
{
	c->is_forbidden = false;
	throttle_resume(&c->throttle);
	retry_all(c);
	for (struct delivery_queue *queue = c->queues; queue; queue = queue->hh.next)
		if (queue->state == QUEUE_ALONE)
			delivery_queue_move(queue, QUEUE_READY);
	timer_set(&c->timer, 0);
	channel_set_trouble(c, NULL);
}

/* Of the messages that QUEUE sends, those with the newest state of an open alert wait until
 * UNTIL_MS. The others are given up. */
static void keep_newest(struct delivery_queue *queue, int64_t until_ms)
{
	struct store *store = queue->channel->notify->store;
	struct store_batch *b = store_batch_new(store);
	struct bundle *bundle = queue->bundle;
	size_t n, kept = 0, n_ended = 0;
	struct delivery_queue **sent = sent_by(&queue, &n),
			      **ended = mem_array(n, sizeof(struct delivery_queue *));
	delivery_queue_move(queue, QUEUE_IDLE);
	for (size_t i = 0; i < n; i++) {
		const struct queued_message *newest = due_newest(sent[i]);
		if (sent[i]->alert[0] && !newest->next && !newest->content->settled) {
			sent[i]->first->doubtful_until_ms = until_ms;
			sent[kept++] = sent[i];
			continue;
		}
		for (size_t k = count_sent(sent[i]); k > 0; k--)
			message_end(b, sent[i], sent[i]->first->error);
		sent[i]->bundle = NULL;
		ended[n_ended++] = sent[i];
	}
	if (bundle && kept < n) {
		bundle->n = kept;
		bundle_renew(bundle, b);
	}
	store_submit(store, b, STORE_EVENTUALLY, NULL, NULL);
	if (kept > 0) {
		int64_t left_ms = until_ms - clock_now_ms();
		delivery_queue_move(sent[0], QUEUE_ALONE);
		timer_set(&sent[0]->timer, left_ms > 0 ? left_ms : 0);
	} else if (bundle) {
		bundle_free(bundle);
	}
	for (size_t i = 0; i < n_ended; i++)
		delivery_queue_advance(ended[i]);
	free(ended);
}

void attempt_supersede(struct delivery_queue *queue)
{
	int64_t until_ms = queue->first->doubtful_until_ms;
	if (until_ms == 0)
		return;
	struct delivery_queue *leader = queue->bundle ? queue->bundle->queue[0] : queue;
	if (leader->state == QUEUE_ALONE)
		keep_newest(leader, until_ms);
}

/* Stops C because of WHY. Its messages wait until an operator reloads the configuration. */
static void stop_channel(struct channel *c, const char *why)
{
	if (c->state)
		c->type->close(c->state);
	c->state = NULL;
	log_error("notify.stopped channel=%s error=%s", log_quote(c->name), log_quote(why));
	channel_set_trouble(c, why);
}

/* ---- responses */

static void on_busy(struct channel *c, const struct delivery_result *result, int64_t now_ms)
{
	if (c->throttle.pauses == 0)
		c->paused_since_ms = now_ms;
	throttle_paused(&c->throttle, result->pause_ms, now_ms);
	if (c->throttle.pause_until_ms - c->paused_since_ms > PAUSE_USUAL_MS)
		channel_set_trouble(c, result->error);
}

/* Sets or clears the trouble of C. A stopped channel keeps its reason, whatever the outcome of
 * messages that were in flight. */
static void update_channel_health(struct channel *c, const char *why)
{
	if (c->state)
		channel_set_trouble(c, why);
}

/* The receiver has accepted the messages that QUEUE sends, or has rejected them permanently. */
static void on_final(
	struct delivery_queue *queue, const struct delivery_result *result, int64_t now_ms)
{
	struct channel *c = queue->channel;
	bool accepted = result->outcome == DELIVERY_DONE,
	     rejected = !accepted && !result->unanswered;
	size_t n;
	struct delivery_queue **sent = sent_by(&queue, &n);
	throttle_accepted(&c->throttle, now_ms);
	for (size_t i = 0; i < n; i++)
		due_report(sent[i], !rejected);
	if (accepted && !queue->direct)
		digests_note_sent(sent, n);
	if (queue->direct)
		mail_budget_spend(c);
	note_receipts(queue, result->confirmed ? RECEIPTS_CONFIRMED : result->receipts);
	attempt_end(queue, accepted ? NULL : result->error);
	c->rejections += rejected && c->rejections < REJECTIONS_MAX;
	if (result->is_failing)
		channel_set_denied(c, result->error);
	else
		update_channel_health(c, rejected ? result->error : NULL);
	retry_all(c);
}

/* A call has settled nothing. Messages that have had all their calls are given up, and they are the
 * oldest of their queues. */
static void on_unanswered(
	struct delivery_queue *queue, const struct delivery_result *result, int64_t now_ms)
{
	struct channel *c = queue->channel;
	struct store_batch *b = store_batch_new(c->notify->store);
	size_t n;
	struct delivery_queue **sent = sent_by(&queue, &n);
	throttle_accepted(&c->throttle, now_ms);
	delivery_queue_move(queue, QUEUE_IDLE);
	for (size_t i = 0; i < n; i++) {
		struct queued_message *m = sent[i]->first, *next;
		due_report(sent[i], !result->is_failing);
		for (size_t k = count_sent(sent[i]); k > 0; k--, m = next) {
			next = m->next;
			message_note_calls(m, result->calls, result->error);
			if (m == sent[i]->first && m->calls >= result->calls_max)
				message_end(b, sent[i], result->error);
			else
				message_store_state(b, m, OUTBOX_PENDING, m->error);
		}
	}
	store_submit(c->notify->store, b, STORE_EVENTUALLY, NULL, NULL);
	release(queue);
	if (result->is_failing)
		channel_set_denied(c, result->error);
	else
		update_channel_health(c, NULL);
	retry_all(c);
}

/* The receiver accepts other messages, so its rejection is not about the account. One alert must
 * not hold up a whole digest. */
static void on_refused_alone(struct delivery_queue *queue, const struct delivery_result *result)
{
	size_t n;
	struct delivery_queue **sent = sent_by(&queue, &n);
	queue->channel->refused_alone++;
	throttle_cancelled(&queue->channel->throttle);
	fail_messages(queue, result->error, true);
	if (n > 1 && queue->channel->type->for_people && !queue->first->receipts)
		bundle_split(queue->bundle);
	else
		for (size_t i = 0; i < n; i++)
			due_report(sent[i], false);
}

/* Some recipients still wait for the messages that QUEUE sends. The others must get newer messages
 * meanwhile. */
static void on_partial(
	struct delivery_queue *queue, const struct delivery_result *result, int64_t now_ms)
{
	struct channel *c = queue->channel;
	size_t n;
	struct delivery_queue **sent = sent_by(&queue, &n);
	/* Its only recipient was deferred, which shows nothing about the channel. */
	bool direct = queue->direct;
	if (direct)
		throttle_cancelled(&c->throttle);
	else
		throttle_accepted(&c->throttle, now_ms);
	if (!queue->first->receipts && !direct)
		digests_note_sent(sent, n);
	note_receipts(queue, result->receipts);
	for (size_t i = 0; i < n; i++) {
		note_failure(sent[i], result->error);
		delivery_queue_set_aside(sent[i], count_sent(sent[i]));
	}
	attempt_unclaim(queue);
	wait_alone(queue);
	if (direct)
		return;
	update_channel_health(c, NULL);
	retry_all(c);
}

static void on_doubtful(
	struct delivery_queue *queue, const struct delivery_result *result, int64_t now_ms)
{
	struct channel *c = queue->channel;
	throttle_accepted(&c->throttle, now_ms);
	fail_messages(queue, result->error, true);
	keep_newest(queue, now_ms + throttle_wait_ms(&doubtful, queue->first->refusals));
	channel_set_denied(c, result->error);
	retry_all(c);
}

static bool is_overdue(const struct delivery_queue *queue, int64_t now_ms)
{
	return queue->first && !queue->first->posting && queue->state != QUEUE_SENDING &&
	       now_ms >= queue->first->give_up_at_ms;
}

void attempt_done(void *arg, const struct delivery_result *result)
{
	struct delivery_queue *queue = arg;
	struct channel *c = queue->channel;
	int64_t now_ms = clock_now_ms();
	/* The receiver has accepted another message since this one has failed. */
	bool is_alone = c->throttle.accepts && queue->first->attempts > 0;
	bool is_pending = result->outcome == DELIVERY_FAILED ||
			  result->outcome == DELIVERY_DENIED || result->outcome == DELIVERY_BUSY;
	queue->sending = NULL;
	switch (result->outcome) {
	case DELIVERY_DONE:
	case DELIVERY_DEAD:
		on_final(queue, result, now_ms);
		break;
	case DELIVERY_UNANSWERED:
		on_unanswered(queue, result, now_ms);
		break;
	case DELIVERY_DOUBTFUL:
		on_doubtful(queue, result, now_ms);
		break;
	case DELIVERY_PARTIAL:
		on_partial(queue, result, now_ms);
		break;
	case DELIVERY_FAILED:
		throttle_failed(&c->throttle, now_ms);
		fail_messages(queue, result->error, is_alone);
		update_channel_health(c, result->error);
		break;
	case DELIVERY_DENIED:
		if (c->kept) { /* nobody is going to repair the account of a removed pager */
			on_final(queue, result, now_ms);
			is_pending = false;
			break;
		}
		if (is_alone && queue->first->error && !c->trouble[0] &&
			c->refused_alone < REFUSED_ALONE_MAX) {
			on_refused_alone(queue, result);
			break;
		}
		throttle_failed_for(&c->throttle, result->pause_ms, now_ms);
		fail_messages(queue, result->error, is_alone);
		channel_set_denied(c, result->error);
		break;
	case DELIVERY_BUSY:
		on_busy(c, result, now_ms);
		attempt_unclaim(queue);
		delivery_queue_move(queue, QUEUE_READY);
		break;
	case DELIVERY_GONE:
		throttle_failed(&c->throttle, now_ms);
		attempt_unclaim(queue);
		delivery_queue_move(queue, QUEUE_READY);
		stop_channel(c, result->error);
		break;
	}
	/* channel_give_up() skips messages in flight, and against a silent receiver a message is in
	 * flight nearly all the time. */
	if (is_pending && is_overdue(queue, now_ms))
		attempt_end(queue, result->error);
	if (c->trouble[0] && result->outcome != DELIVERY_DEAD)
		due_report_trouble(c, result);
	c->notify->counts.failed_attempts += result->outcome != DELIVERY_DONE &&
					     result->outcome != DELIVERY_BUSY &&
					     result->outcome != DELIVERY_UNANSWERED;
	channel_send(c);
}

/* ---- giving up */

static void give_up(struct delivery_queue *queue)
{
	const struct channel *c = queue->channel;
	const char *error = queue->first->error;
	char why[CHANNEL_WHY_SIZE];
	if (!error && queue->direct && c->budget.exhausted)
		error = BUDGET_EXHAUSTED;
	if (!error)
		error = c->trouble[0] ? c->trouble
				      : "messages of higher priority were always ahead of it";
	snprintf(why, sizeof(why), "%s", error);
	attempt_end(queue, why);
}

void channel_give_up(struct channel *c)
{
	int64_t now_ms = clock_now_ms();
	struct delivery_queue *queue, *next_queue;
	struct bundle *bundle, *next;
	DL_FOREACH_SAFE (c->bundles, bundle, next) {
		if (bundle->committed && is_overdue(bundle->queue[0], now_ms))
			give_up(bundle->queue[0]);
	}
	HASH_ITER (hh, c->queues, queue, next_queue) {
		if (!queue->bundle && is_overdue(queue, now_ms))
			give_up(queue);
	}
	if (!c->state)
		due_report_trouble(c, nullptr);
	channel_report_trouble(c); /* after a rejection, no retry would report it */
	digests_schedule(c);
}
