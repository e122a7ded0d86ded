// SPDX-License-Identifier: MIT
/*
 * Sends the messages of a channel, as fast as its pace allows, and judges the receiver's answers.
 *
 * While a receiver fails, each new message is tried once. Of the messages that failed, one at a time is tried again. As
 * soon as the receiver accepts a message, all others are sent. A message that fails while the receiver accepts others
 * waits by itself, so that it does not hold up messages about other alerts.
 *
 * A refusal of the account is such a failure, and is reported at once. The rejection of a message may be a refusal of the
 * account that its type does not recognize, so a channel counts as failing from any rejection until its receiver accepts a message.
 */
#include "coordinator/notify/notify_internal.h"

#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "quorate/duration.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <utlist.h>

/* A receiver may ask for pauses. If they add up to more than this without an accepted message, the channel is failing. */
#define PAUSE_USUAL_MS MINUTE_MS
/* After this many rejections in a row the channel is reported at once. */
#define REJECTIONS_MAX 3
/* After this many refusals of old messages in a row, it is the account that is refused again. */
#define REFUSED_ALONE_MAX 6
/* When other coordinators may send as well, and this one must not at the moment, it looks again after this time. */
#define NOT_NOW_MS 500

static const int64_t alone_ms[] = {
	5 * SECOND_MS, 30 * SECOND_MS, 5 * MINUTE_MS, 30 * MINUTE_MS, 2 * HOUR_MS};
static const struct pace_waits alone = {alone_ms, ARRAY_LEN(alone_ms)};
const struct outbox_times outbox_times_standard = {
	.again = &pace_again,
	.alone = &alone,
	.give_up_ms = 72 * HOUR_MS,
	.look_ms = MINUTE_MS,
	.tell_ms = 5 * MINUTE_MS,
};

/* ---- a channel's trouble */

static void tell_operator(struct channel *c, const char *why)
{
	const struct notify *n = c->notify;
	c->trouble_told = why && n->on_trouble;
	if (n->on_trouble)
		n->on_trouble(n->arg, c->name, why);
}

void channel_tell_trouble(struct channel *c)
{
	int64_t lasted_ms = clock_now_ms() - c->trouble_since_ms;
	if (c->trouble[0] && !c->trouble_told &&
		(!c->state || c->rejections >= REJECTIONS_MAX ||
			lasted_ms >= c->notify->times->tell_ms))
		tell_operator(c, c->trouble);
}

void channel_set_trouble(struct channel *c, const char *why)
{
	if (!why)
		c->rejections = 0;
	if (!why && c->trouble[0]) {
		c->trouble[0] = '\0';
		log_info("notify.recovered channel=%s", log_quote(c->name));
		if (c->trouble_told)
			tell_operator(c, NULL);
	}
	if (!why)
		return;
	if (!c->trouble[0]) {
		c->trouble_since_ms = clock_now_ms();
		log_warning(
			"notify.failing channel=%s error=%s", log_quote(c->name), log_quote(why));
	}
	snprintf(c->trouble, sizeof(c->trouble), "%s", why);
	channel_tell_trouble(c);
}

void channel_set_denied(struct channel *c, const char *why)
{
	if (!c->state)
		return;
	c->rejections = REJECTIONS_MAX;
	channel_set_trouble(c, why);
}

void notify_resume_trouble(struct notify *n, const char *channel, const char *why)
{
	struct channel *c = channel_find(n, channel);
	if (!c || c->trouble[0] || strcmp(c->name, channel) != 0)
		return;
	c->trouble_told = true;
	channel_set_trouble(c, why);
}

bool notify_has_trouble(const struct notify *n, const char *channel)
{
	const struct channel *c = channel_find(n, channel);
	return c && c->trouble[0] && strcmp(c->name, channel) == 0;
}

const char *notify_part_of(const json_t *data)
{
	static const char *const parts[] = {
		"channel", "store", "backup", "standby", "certificate", "notifications"};
	for (size_t i = 0; i < ARRAY_LEN(parts); i++)
		if (json_is_string(json_object_get(data, parts[i])))
			return parts[i];
	return NULL;
}

void channel_note_success(struct channel *c)
{
	if (c->state && c->pace.failures == 0)
		channel_set_trouble(c, NULL);
}

/* ---- what becomes of messages */

/* The N queues whose messages are sent when *QUEUE sends: *QUEUE alone, or all queues of the bundle that it leads. */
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

/* Notes in B that the messages that QUEUE sends are in STATE. */
static void mark_messages(
	struct store_batch *b, struct delivery_queue *queue, enum message_state state)
{
	size_t n;
	struct delivery_queue **sent = sent_by(&queue, &n);
	for (size_t i = 0; i < n; i++) {
		const struct queued_message *m = sent[i]->first;
		for (size_t k = count_sent(sent[i]); k > 0; k--, m = m->next)
			message_store_state(b, m, state, m->error);
	}
}

/* Notes in the store that the messages of QUEUE are not being sent any more, and will be tried again. */
static void unclaim(struct delivery_queue *queue)
{
	struct store *store = queue->channel->notify->store;
	struct store_batch *b = store_batch_new(store);
	mark_messages(b, queue, OUTBOX_PENDING);
	store_submit(store, b, STORE_EVENTUALLY, NULL, NULL);
	delivery_queue_sort_head(queue);
}

/* The messages that QUEUE sends, and that have not ended, wait for their turn like new ones. */
static void release(struct delivery_queue *queue)
{
	if (queue->bundle)
		bundle_free(queue->bundle);
	else
		delivery_queue_go_on(queue);
}

/* Ends the messages that QUEUE sends. They were accepted (ERROR NULL) or are given up. */
static void end_messages(struct delivery_queue *queue, const char *error)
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
		pace_wait_ms(queue->channel->notify->times->alone, ++queue->first->refusals));
}

/* An attempt with the messages that QUEUE sends has failed because of ERROR. ALONE: the receiver accepts other messages. */
static void fail_messages(struct delivery_queue *queue, const char *error, bool is_alone)
{
	size_t n;
	struct delivery_queue **sent = sent_by(&queue, &n);
	for (size_t i = 0; i < n; i++)
		note_failure(sent[i], error);
	unclaim(queue);
	if (is_alone)
		wait_alone(queue);
	else
		delivery_queue_move(queue, QUEUE_AGAIN);
}

/* The receiver of C has accepted a message, so the messages that had failed before are sent at once. */
static void wake_all(struct channel *c)
{
	c->refused_alone = 0;
	while (c->again)
		delivery_queue_move(c->again, QUEUE_READY);
}

/* Stops C because of WHY. Its messages wait until an operator has the configuration read again. */
static void stop_channel(struct channel *c, const char *why)
{
	if (c->state)
		c->type->close(c->state);
	c->state = NULL;
	log_error("notify.stopped channel=%s error=%s", log_quote(c->name), log_quote(why));
	channel_set_trouble(c, why);
}

/* ---- answers */

static void on_busy(struct channel *c, const struct delivery_result *result, int64_t now_ms)
{
	if (c->pace.pauses == 0)
		c->paused_since_ms = now_ms;
	pace_paused(&c->pace, result->pause_ms, now_ms);
	if (c->pace.pause_until_ms - c->paused_since_ms > PAUSE_USUAL_MS)
		channel_set_trouble(c, result->error);
}

/* A channel that has stopped keeps the reason, whatever becomes of messages that were on their way. */
static void judge_channel(struct channel *c, const char *why)
{
	if (c->state)
		channel_set_trouble(c, why);
}

/* The receiver has accepted the messages that QUEUE sends, or has rejected them for good. */
static void on_final(
	struct delivery_queue *queue, const struct delivery_result *result, int64_t now_ms)
{
	struct channel *c = queue->channel;
	bool accepted = result->outcome == DELIVERY_DONE,
	     rejected = !accepted && !result->unanswered;
	size_t n;
	struct delivery_queue **sent = sent_by(&queue, &n);
	pace_taken(&c->pace, now_ms);
	for (size_t i = 0; i < n; i++)
		due_report(sent[i], !rejected);
	if (accepted && !queue->direct)
		digests_told(c);
	if (queue->direct)
		mail_budget_spend(c);
	note_receipts(queue, result->confirmed ? RECEIPTS_CONFIRMED : result->receipts);
	end_messages(queue, accepted ? NULL : result->error);
	c->rejections += rejected && c->rejections < REJECTIONS_MAX;
	if (result->partly_denied)
		channel_set_denied(c, result->error);
	else
		judge_channel(c, rejected ? result->error : NULL);
	wake_all(c);
}

/* A call has settled nothing. Messages that have had all their calls are given up, and they are the oldest of their queues. */
static void on_unanswered(
	struct delivery_queue *queue, const struct delivery_result *result, int64_t now_ms)
{
	struct channel *c = queue->channel;
	struct store_batch *b = store_batch_new(c->notify->store);
	size_t n;
	struct delivery_queue **sent = sent_by(&queue, &n);
	pace_taken(&c->pace, now_ms);
	delivery_queue_move(queue, QUEUE_IDLE);
	for (size_t i = 0; i < n; i++) {
		struct queued_message *m = sent[i]->first, *next;
		due_report(sent[i], true);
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
	judge_channel(c, NULL);
	wake_all(c);
}

/* The receiver accepts other messages, so its refusal is not about the account. One alert must not hold up a whole digest. */
static void on_refused_alone(struct delivery_queue *queue, const struct delivery_result *result)
{
	size_t n;
	struct delivery_queue **sent = sent_by(&queue, &n);
	queue->channel->refused_alone++;
	pace_cancelled(&queue->channel->pace);
	fail_messages(queue, result->error, true);
	if (n > 1 && queue->channel->type->for_people && !queue->first->receipts)
		bundle_split(queue->bundle);
	else
		for (size_t i = 0; i < n; i++)
			due_report(sent[i], false);
}

/* Some recipients still wait for the messages that QUEUE sends. The others must get newer messages meanwhile. */
static void on_partial(
	struct delivery_queue *queue, const struct delivery_result *result, int64_t now_ms)
{
	struct channel *c = queue->channel;
	size_t n;
	struct delivery_queue **sent = sent_by(&queue, &n);
	bool direct =
		queue->direct; /* its only recipient was deferred, which shows nothing about the channel */
	if (direct)
		pace_cancelled(&c->pace);
	else
		pace_taken(&c->pace, now_ms);
	if (!queue->first->receipts && !direct)
		digests_told(c);
	note_receipts(queue, result->receipts);
	for (size_t i = 0; i < n; i++) {
		note_failure(sent[i], result->error);
		delivery_queue_set_aside(sent[i], count_sent(sent[i]));
	}
	unclaim(queue);
	wait_alone(queue);
	if (direct)
		return;
	judge_channel(c, NULL);
	wake_all(c);
}

static bool is_overdue(const struct delivery_queue *queue, int64_t now_ms)
{
	return queue->first && !queue->first->posting && queue->state != QUEUE_SENDING &&
	       now_ms >= queue->first->give_up_at_ms;
}

static void on_delivery(void *arg, const struct delivery_result *result)
{
	struct delivery_queue *queue = arg;
	struct channel *c = queue->channel;
	int64_t now_ms = clock_now_ms();
	/* The receiver has accepted another message since this one has failed. */
	bool is_alone = c->pace.failures == 0 && queue->first->attempts > 0;
	queue->sending = NULL;
	mem_set(&queue->linked, NULL);
	switch (result->outcome) {
	case DELIVERY_DONE:
	case DELIVERY_DEAD:
		on_final(queue, result, now_ms);
		break;
	case DELIVERY_UNANSWERED:
		on_unanswered(queue, result, now_ms);
		break;
	case DELIVERY_PARTIAL:
		on_partial(queue, result, now_ms);
		break;
	case DELIVERY_FAILED:
		pace_failed(&c->pace, now_ms);
		fail_messages(queue, result->error, is_alone);
		judge_channel(c, result->error);
		break;
	case DELIVERY_DENIED:
		if (is_alone && queue->first->error && !c->trouble[0] &&
			c->refused_alone < REFUSED_ALONE_MAX) {
			on_refused_alone(queue, result);
			break;
		}
		pace_failed_for(&c->pace, result->pause_ms, now_ms);
		fail_messages(queue, result->error, is_alone);
		channel_set_denied(c, result->error);
		break;
	case DELIVERY_BUSY:
		on_busy(c, result, now_ms);
		unclaim(queue);
		delivery_queue_move(queue, QUEUE_READY);
		break;
	case DELIVERY_GONE:
		pace_failed(&c->pace, now_ms);
		unclaim(queue);
		delivery_queue_move(queue, QUEUE_READY);
		stop_channel(c, result->error);
		break;
	}
	/* channel_give_up() skips messages in flight, and against a silent receiver a message is in flight nearly all the time. */
	if ((result->outcome == DELIVERY_FAILED || result->outcome == DELIVERY_DENIED ||
		    result->outcome == DELIVERY_BUSY) &&
		is_overdue(queue, now_ms))
		end_messages(queue, result->error);
	if (c->trouble[0] && result->outcome != DELIVERY_DEAD)
		due_report_trouble(c, result->outcome == DELIVERY_DENIED);
	c->notify->counts.failed_attempts += result->outcome != DELIVERY_DONE &&
					     result->outcome != DELIVERY_BUSY &&
					     result->outcome != DELIVERY_UNANSWERED;
	channel_send(c);
}

/* ---- sending */

/*
 * The store is told that a message is being sent before this begins. So after a crash only the messages that were being
 * sent are sent again. If the store is broken, the message is sent all the same, unless another coordinator might send it, too.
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

/* The message that QUEUE sends: its head, or the bundle that it leads. FROM_MEMORY: the database does not know of it yet. */
static struct outgoing next_outgoing(struct delivery_queue *queue, bool from_memory)
{
	struct outgoing out = queue->bundle ? bundle_outgoing(queue)
					    : (struct outgoing){.key = due_newest(queue)->key};
	out.body = ack_link_body(queue);
	if (from_memory) {
		char *marked = message_mark(out.body, "from_memory");
		free(queue->linked);
		out.body = queue->linked = marked;
	}
	out.receipts = queue->first->receipts;
	out.calls = queue->first->calls;
	out.timeout_ms = queue->channel->conf->timeout_ms;
	return out;
}

/* The message has nothing for this receiver. It counts as sent, or as dead with ERROR, but shows nothing about the channel's health. */
static void skip_delivery(struct delivery_queue *queue, const char *error)
{
	struct channel *c = queue->channel;
	mem_set(&queue->linked, NULL);
	pace_cancelled(&c->pace);
	end_messages(queue, error);
	channel_send(c);
}

static void start_delivery(struct delivery_queue *queue, bool from_memory)
{
	struct channel *c = queue->channel;
	struct outgoing out;

	if (queue->direct && !c->type->start_direct) {
		skip_delivery(queue, "the channel is not an email channel");
		return;
	}
	if (queue->direct) {
		queue->sending = direct_start(queue, on_delivery);
	} else {
		out = next_outgoing(queue, from_memory);
		queue->sending = c->type->start(c->state, &out, on_delivery, queue);
	}
	if (!queue->sending)
		skip_delivery(queue, NULL);
}

bool notify_may_send(const struct notify *n)
{
	return !n->may_send || n->may_send(n->may_send_arg);
}

/* The message of QUEUE is not sent now, and has its turn again later. Whoever sends it then has to know that nobody has got it. */
static void put_back(struct delivery_queue *queue)
{
	struct channel *c = queue->channel;
	pace_cancelled(&c->pace);
	unclaim(queue);
	delivery_queue_move(queue, QUEUE_READY);
	if (c->state)
		timer_set(&c->timer, NOT_NOW_MS);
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
		put_back(queue);
		return;
	}
	start_delivery(queue, false);
}

/* Whether QUEUE has something to send that need not wait for the database. A digest has one of these messages at least. */
static bool has_memory(struct delivery_queue *queue)
{
	size_t n;
	struct delivery_queue **sent = sent_by(&queue, &n);
	for (size_t i = 0; i < n; i++)
		if (sent[i]->first->from_memory)
			return true;
	return false;
}

static struct delivery_queue *find_memory(struct delivery_queue *list)
{
	while (list && !has_memory(list))
		list = list->next;
	return list;
}

/* Adds to B the claim of what is due now. Returns the queue that sends it; NULL: nothing is due. */
static struct delivery_queue *claim_due(
	struct store_batch *b, struct delivery_queue *queue, int64_t now_ms)
{
	if (!(queue = due_settle(b, queue)))
		return NULL;
	delivery_queue_move(queue, QUEUE_SENDING);
	pace_began(&queue->channel->pace, now_ms);
	mark_messages(b, queue, OUTBOX_CLAIMED);
	ack_link_make(queue, b);
	return queue;
}

/* The store gets the claim, and later what became of the message, in its order, as soon as the database answers. */
static void tell_from_memory(struct delivery_queue *queue, int64_t now_ms)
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

/* The database does not answer, and another coordinator may be sending the other messages. */
static void send_from_memory(struct channel *c, int64_t now_ms)
{
	struct delivery_queue *queue;
	while (c->state && pace_next_at(&c->pace, false, now_ms) <= now_ms &&
		(queue = find_memory(c->ready)))
		tell_from_memory(queue, now_ms);
	while (c->state && pace_next_at(&c->pace, true, now_ms) <= now_ms &&
		(queue = find_memory(c->again)))
		tell_from_memory(queue, now_ms);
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

/* The first queue of LIST, unless it has direct mails and their budget is used up. Alerts stand before all direct mails. */
static struct delivery_queue *first_allowed(struct delivery_queue *list)
{
	return list && (!list->direct || mail_budget_admits(list->channel)) ? list : NULL;
}

/* Starts what the pace of C allows, and sets the timer for the rest. */
static void send_ready(struct channel *c)
{
	while (c->state && (c->ready || c->again)) {
		int64_t now_ms = clock_now_ms();
		if (!notify_may_send(c->notify)) {
			timer_set(&c->timer, NOT_NOW_MS);
			send_from_memory(c, now_ms);
			return;
		}
		struct delivery_queue *ready = first_allowed(c->ready),
				      *next = ready ? ready : first_allowed(c->again);
		int64_t at_ms =
			next ? pace_next_at(&c->pace, !ready, now_ms) : now_ms + BUDGET_RECHECK_MS;
		/* A second call would find the line busy, and would be worded too early. */
		if (at_ms == PACE_AFTER_ANSWER || (c->type->answer && c->pace.in_flight > 0))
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
	digests_look(channel);
}

/* The receiver may have got M. Other channels share its content, so it gets one of its own. */
static void mark_repeated(struct queued_message *m)
{
	if (m->repeated || m->content->direct)
		return;
	json_t *body = json_loads(m->content->text, JSON_ALLOW_NUL, NULL);
	struct alert_event message;
	alert_event_decode(body, &message);
	struct content *marked = content_new(message_repeat(m->content->text), &message);
	content_unref(m->content);
	m->content = marked;
	m->repeated = true;
	alert_event_clear(&message);
	json_decref(body);
}

static void cancel_attempt(struct delivery_queue *queue)
{
	const struct bundle *b = queue->bundle;
	queue->channel->type->cancel(queue->sending);
	mark_repeated(queue->first);
	for (size_t i = 0; b && i < b->n; i++)
		mark_repeated(b->queue[i]->first);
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
		pace_cancelled(&c->pace);
		delivery_queue_move(queue, QUEUE_READY);
	}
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
	end_messages(queue, why);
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
		due_report_trouble(c, false);
	channel_tell_trouble(c); /* after a rejection, no retry would report it */
	digests_look(c);
}
