// SPDX-License-Identifier: MIT
/*
 * While the coordinator is offline, messages about that loss pile up: its probe is excluded, its
 * monitors are undetermined, and its channels fail. They are out of date when they can be
 * delivered. So a channel for people holds them in a bundle until their alerts have closed, and
 * then sends one digest with the member "offline". An alert that becomes critical, or outlasts the
 * loss, leaves the bundle, and is sent as usual.
 */
#include "coordinator/notify/offline_message.h"

#include "coordinator/explain/json.h"
#include "coordinator/notify/notify_internal.h"
#include "proto/base/clock.h"
#include "proto/base/text.h"
#include "quorate/duration.h"

/* The connection may work although the probe's self-test fails, so a channel is tried again after
 * this time. */
#define RETRY_MS (10 * MINUTE_MS)
/* After the loss, monitors with an interval of up to five minutes get the time to vote. */
#define SETTLE_MS      (6 * MINUTE_MS)
#define HOLD_REVIEW_MS SECOND_MS

static struct bundle *find_hold(const struct channel *c)
{
	struct bundle *b = c->bundles;

	while (b && b->offline != OFFLINE_HOLDS)
		b = b->next;
	return b;
}

/* ---- the messages that a loss causes */

bool offline_message_may_replace(const struct alert_event *message)
{
	const struct alert *alert = &message->alert;

	if (message->topic == TOPIC_COORDINATOR)
		return json_object_get(message->data, "channel") &&
		       !json_object_get(message->data, "critical_alert");
	return message->topic == TOPIC_ALERT && alert->comments.n == 0 &&
	       alert->severity != SEVERITY_CRITICAL &&
	       (text_same(alert->reason.code, "quorum.undetermined") ||
		       text_same(alert->reason.code, "probe.excluded"));
}

/* Whether the problem that M reports as over was announced earlier in its queue. */
static bool follows_its_report(const struct queued_message *m)
{
	const struct queued_message *earlier = m->queue->first;

	while (earlier != m && !text_same(earlier->content->problem, m->content->problem))
		earlier = earlier->next;
	return earlier != m;
}

/* Whether the loss explains all messages of QUEUE, and the recipient knows nothing of their
 * subject. */
static bool is_about_loss(const struct delivery_queue *queue)
{
	const struct notify *n = queue->channel->notify;
	const struct content *first = queue->first ? queue->first->content : NULL;

	if (!first || queue->aside || first->made_at_ms < n->offline_from_ms ||
		first->type != (queue->alert[0] ? EVENT_OPENED : EVENT_DEGRADED) ||
		(queue->alert[0] && n->offline_to_ms != 0 && first->cause_at_ms > n->offline_to_ms))
		return false;
	for (const struct queued_message *m = queue->first; m; m = m->next)
		if (!m->content->may_be_offline || m->receipts ||
			(m->content->type == EVENT_RECOVERED && !follows_its_report(m)))
			return false;
	return true;
}

/* Whether the alert of QUEUE has closed, or all channels that it reports work again. */
static bool has_ended(const struct delivery_queue *queue)
{
	for (const struct queued_message *m = queue->first; m; m = m->next)
		if (m->posting || (m->content->type == EVENT_DEGRADED && !m->content->settled) ||
			(!m->next && m->content->type !=
					     (queue->alert[0] ? EVENT_CLOSED : EVENT_RECOVERED)))
			return false;
	return true;
}

static bool gets_message(const struct channel *c)
{
	return c->notify->offline_from_ms != 0 && c->type && c->type->for_people &&
	       !c->type->answer;
}

bool offline_message_holds(const struct delivery_queue *queue)
{
	const struct channel *c = queue->channel;
	const struct notify *n = c->notify;

	if (!gets_message(c) || !is_about_loss(queue))
		return false;
	if (n->offline_to_ms == 0)
		return c->trouble[0] && c->failed_at_ms >= n->offline_from_ms &&
		       clock_now_ms() - c->failed_at_ms < RETRY_MS;
	/* Another channel recovers only when it sends its own digest. */
	return !(queue->bundle && queue->bundle->offline == OFFLINE_REPORTS) &&
	       clock_now_ms() - n->offline_to_ms < SETTLE_MS + (queue->alert[0] ? 0 : MINUTE_MS);
}

bool offline_message_is_pending(const struct channel *c)
{
	return find_hold(c) != NULL;
}

/* ---- the loss */

/* After a short loss, its messages may not have reached a hold yet. */
static bool is_unreported(const struct notify *n)
{
	for (const struct channel *c = n->channels; c; c = c->next)
		for (const struct delivery_queue *queue = c->queues; queue; queue = queue->hh.next)
			if (gets_message(c) && is_about_loss(queue))
				return true;
	return false;
}

/* A connection that fails again before its message is sent continues the same loss. */
void offline_message_begin(struct notify *n, int64_t from_at_ms)
{
	if (!is_unreported(n) || from_at_ms - n->offline_to_ms > SETTLE_MS)
		n->offline_from_ms = from_at_ms;
	n->offline_to_ms = 0;
}

void offline_message_end(struct notify *n)
{
	n->offline_to_ms = clock_now_ms();
}

/* ---- holding its messages */

/* Whether an alert of the loss is still open, or has not reached HOLD yet. */
static bool awaits_alerts(const struct bundle *hold)
{
	for (const struct delivery_queue *queue = hold->channel->queues; queue;
		queue = queue->hh.next)
		if (queue->alert[0] && offline_message_holds(queue) &&
			(queue->bundle != hold || !has_ended(queue)))
			return true;
	return false;
}

static void withdraw_reports(struct delivery_queue *queue)
{
	struct store *store = queue->channel->notify->store;
	struct store_batch *batch = store_batch_new(store);

	while (queue->first)
		message_withdraw(batch, queue);
	store_submit(store, batch, STORE_EVENTUALLY, NULL, NULL);
	delivery_queue_free(queue);
}

static void review_hold(void *arg)
{
	struct bundle *hold = arg, *digest = NULL;
	struct channel *c = hold->channel;
	bool is_over = c->notify->offline_to_ms != 0 && !awaits_alerts(hold);
	size_t kept = 0;

	for (size_t i = 0; i < hold->n; i++) {
		struct delivery_queue *queue = hold->queue[i];
		bool is_replaced = is_over && is_about_loss(queue) && has_ended(queue);
		if (is_replaced && queue->alert[0]) {
			digest = digest ? digest : bundle_new(c);
			bundle_add(digest, queue);
		} else if (is_replaced) {
			withdraw_reports(queue);
		} else if (offline_message_holds(queue)) {
			hold->queue[kept++] = queue;
		} else {
			queue->bundle = NULL;
			queue->bundled = 0;
			delivery_queue_schedule(queue);
		}
	}
	hold->n = kept;
	if (kept > 0)
		timer_set(&hold->timer, HOLD_REVIEW_MS);
	else
		bundle_free(hold);
	if (!digest)
		return;
	digest->digest = true;
	digest->offline = OFFLINE_REPORTS;
	bundle_commit(digest);
}

bool offline_message_gather(struct delivery_queue *queue)
{
	struct channel *c = queue->channel;

	if (!offline_message_holds(queue))
		return false;
	struct bundle *hold = find_hold(c);
	if (!hold) {
		hold = bundle_new(c);
		hold->offline = OFFLINE_HOLDS;
		timer_clear(&hold->timer);
		timer_init(&hold->timer, c->notify->loop, review_hold, hold);
		timer_set(&hold->timer, HOLD_REVIEW_MS);
	}
	bundle_add(hold, queue);
	queue->delayed = c->failed_at_ms >= c->notify->offline_from_ms;
	/* Its attempts have reached nobody, and would keep it out of a digest if it leaves the
	 * hold. */
	queue->first->attempts = 0;
	return true;
}

json_t *offline_message_period(const struct bundle *b)
{
	const struct notify *n = b->channel->notify;

	if (b->offline != OFFLINE_REPORTS || n->offline_to_ms == 0)
		return NULL;
	/* A failing channel merges its digests. */
	for (size_t i = 0; i < b->n; i++)
		if (!is_about_loss(b->queue[i]) || !has_ended(b->queue[i]))
			return NULL;
	return json_pack("{s:o, s:o}", "from", json_time(clock_to_wall_ms(n->offline_from_ms)),
		"to", json_time(clock_to_wall_ms(n->offline_to_ms)));
}
