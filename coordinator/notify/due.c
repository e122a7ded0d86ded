// SPDX-License-Identifier: MIT
/*
 * The messages that wait for a channel for people record what its recipients have not received yet.
 * Before each attempt, this file describes them to the planner (core/planner/due.h), and builds one
 * message for each alert from its decision. It decides nothing itself.
 *
 * Programs get their events as they are. So does a provider that may have a part of an attempt, and
 * recognizes its repetition.
 */
#include "coordinator/notify/notify_internal.h"

#include "coordinator/explain/json.h"
#include "coordinator/notify/channel_view.h"
#include "coordinator/notify/pagers.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "quorate/duration.h"

#include <stdlib.h>
#include <string.h>

/* A channel that has been failing for so long cannot reach its people. */
#define UNREACHABLE_MS MINUTE_MS

static enum planner_reach reach_of(const struct channel *c)
{
	return c->type ? c->type->reach : REACH_PROGRAM;
}

struct queued_message *due_newest(const struct delivery_queue *queue)
{
	struct queued_message *m = queue->first;

	for (size_t k = 1; k < queue->bundled; k++)
		m = m->next;
	return m;
}

/* ---- consulting the planner */

static bool is_repetition(const struct delivery_queue *queue)
{
	const struct queued_message *head = queue->first;

	return head->receipts ||
	       (queue->channel->type->deduplicates && (head->attempts > 0 || head->repeated));
}

/* Without digests, each message is sent by itself as long as the channel works. */
static size_t count_merged(const struct delivery_queue *queue)
{
	bool merges = queue->bundle ? channel_window_ms(queue->channel) > 0 ||
					      queue->bundle->offline == OFFLINE_REPORTS
				    : queue->channel->type->for_people && queue->alert[0] &&
					      (queue->delayed || queue->first->calls > 0);

	return merges ? delivery_queue_count_ready(queue) : 1;
}

static struct due_backlog backlog_of(const struct delivery_queue *queue)
{
	const struct queued_message *head = queue->first, *m = head, *last = due_newest(queue);
	struct due_backlog backlog = {.opens = head->content->type == EVENT_OPENED,
		.closes = last->content->type == EVENT_CLOSED,
		.informs = last->content->effect == EFFECT_INFORMS,
		.attempted = head->receipts || head->calls > 0 || head->repeated ||
			     head->content->shares_incident || head->content->repeats_trigger,
		.delayed = queue->delayed};

	/* An attempt that failed may have opened an incident. For a person, an update would most
	 * likely be the first message. */
	if (backlog.closes || !queue->channel->type->for_people)
		backlog.attempted |= head->attempts > 0;
	for (; m != last->next; m = m->next)
		backlog.wakes |= m->content->effect == EFFECT_WAKES;
	return backlog;
}

static bool is_urgent_problem(const struct channel *c, const struct content *report)
{
	const struct notify *n = c->notify;

	if (report->effect != EFFECT_WAKES || report->settled)
		return false;
	if (!report->critical || !n->whole_alert)
		return true;
	const struct alert *alert = n->whole_alert(n->open_alerts_arg, report->critical);
	return alert && alert_state_for(alert, channel_view_is_limited(c)) == ALERT_OPEN;
}

static bool has_urgent_problem(const struct delivery_queue *queue)
{
	const struct queued_message *m = queue->first, *end = due_newest(queue)->next;

	while (m != end && !is_urgent_problem(queue->channel, m->content))
		m = m->next;
	return m != end;
}

static bool is_needed(const struct delivery_queue *queue)
{
	const struct channel *c = queue->channel;
	const struct notify_planner *planner = &c->notify->planner;

	if (c->kept)
		return false;
	if (!queue->alert[0])
		return has_urgent_problem(queue);
	if (due_newest(queue)->content->settled)
		return false;
	/* The planner repeats a wake-up that was retracted, so the push that was left over stays
	 * quiet. */
	if (reach_of(c) == REACH_BOTH && planner->has_woken &&
		!planner->has_woken(planner->arg, queue->alert, c->name))
		return false;
	return !planner->needs || reach_of(c) < REACH_BOTH ||
	       planner->needs(planner->arg, queue->alert, c->name);
}

/* A pager gets a change as a trigger, which opens an incident if the first trigger was
 * withdrawn. */
static bool may_open_incident(const struct delivery_queue *queue)
{
	const struct channel *c = queue->channel;
	const struct notify_planner *planner = &c->notify->planner;
	const struct content *last = due_newest(queue)->content;

	return channel_is_pager(c) && last->type == EVENT_CHANGED && !last->settled &&
	       planner->has_woken && !planner->has_woken(planner->arg, queue->alert, c->name);
}

static bool resolves_too_early(const struct delivery_queue *queue)
{
	const struct notify_planner *planner = &queue->channel->notify->planner;
	int64_t key = due_newest(queue)->content->resolves;

	return key != 0 && planner->has_incident && planner->has_incident(planner->arg, key);
}

/* Ends the messages that QUEUE was about to send. Without their opening, the later ones of the
 * alert are withdrawn too. */
static void withdraw(struct store_batch *b, struct delivery_queue *queue)
{
	bool whole = queue->due.retraction == RETRACT_OPENING, closed = false;

	for (size_t k = queue->bundled; queue->first && (k > 0 || (whole && !closed)); k -= k > 0) {
		closed = queue->first->content->type == EVENT_CLOSED;
		message_withdraw(b, queue);
	}
}

/* Decides what QUEUE sends, and notes the consequences in B. Returns whether it has other messages
 * than at its last attempt. */
static bool decide_due(struct store_batch *b, struct delivery_queue *queue, bool repeats)
{
	const struct channel *c = queue->channel;
	const struct notify_planner *planner = &c->notify->planner;
	size_t before = queue->bundled;

	if (offline_message_holds(queue)) {
		queue->due.sends = false;
		return true;
	}
	if (!repeats || before == 0)
		queue->bundled = repeats ? 1 : count_merged(queue);
	const struct due_backlog backlog = backlog_of(queue);
	bool needed = repeats || is_needed(queue);
	queue->due = due_reduce_backlog(reach_of(c), &backlog, needed);
	queue->due.sends &= needed || !may_open_incident(queue);
	queue->due.sends &= !resolves_too_early(queue);
	/* The closing would have replaced these messages, which still say that the monitor is
	 * down. */
	queue->due.sends &= !queue->awaits_closing || backlog.closes || !c->type->for_people;
	/* Only a new incident undoes an acknowledgement. */
	queue->due.wakes |= needed && channel_is_pager(c) && due_newest(queue)->content->reopens;
	queue->due.sends |= repeats;
	bool is_planned = queue->alert[0] && !repeats;
	if (is_planned && queue->due.retraction != RETRACT_NOTHING && planner->retract)
		planner->retract(planner->arg, b, queue->alert, c->name, queue->due.retraction);
	if (is_planned && queue->due.wakes && !backlog.attempted && queue->first->attempts == 0 &&
		planner->waking && reach_of(c) >= REACH_BOTH &&
		queue->first->content->type != EVENT_REMINDER)
		planner->waking(planner->arg, b, queue->alert, c->name);
	if (!queue->due.sends)
		withdraw(b, queue);
	return !queue->due.sends || queue->bundled != before;
}

static struct delivery_queue *decide_due_single(struct store_batch *b, struct delivery_queue *queue)
{
	if (decide_due(b, queue, is_repetition(queue)) && queue->first)
		mem_set(&queue->first->link, NULL);
	if (queue->due.sends)
		return queue;
	delivery_queue_move(queue, QUEUE_IDLE);
	delivery_queue_advance(queue);
	return NULL;
}

static struct delivery_queue *decide_due_bundle(struct store_batch *b, struct bundle *bundle)
{
	struct delivery_queue **left = mem_array(bundle->n, sizeof(struct delivery_queue *));
	bool repeats = is_repetition(bundle->queue[0]), changed = false;
	size_t kept = 0, n_left = 0;

	delivery_queue_move(bundle->queue[0], QUEUE_IDLE);
	for (size_t i = 0; i < bundle->n; i++) {
		struct delivery_queue *queue = bundle->queue[i];
		changed |= decide_due(b, queue, repeats);
		if (queue->due.sends)
			bundle->queue[kept++] = queue;
		else
			left[n_left++] = queue;
	}
	bundle->n = kept;
	if (!repeats)
		message_forget(&bundle->message);
	if (changed && kept > 0)
		bundle_renew(bundle, b);
	for (size_t i = 0; i < n_left; i++) {
		left[i]->bundle = NULL;
		delivery_queue_advance(left[i]);
	}
	free(left);
	if (kept > 0)
		return bundle->queue[0];
	bundle_free(bundle);
	return NULL;
}

struct delivery_queue *due_settle(struct store_batch *b, struct delivery_queue *queue)
{
	if (queue->direct || reach_of(queue->channel) == REACH_PROGRAM) {
		queue->bundled = queue->bundle ? queue->bundled : 0;
		return queue;
	}
	if (removed_pager_postpones(queue))
		return NULL;
	return queue->bundle ? decide_due_bundle(b, queue->bundle) : decide_due_single(b, queue);
}

/* ---- the message */

/* The newest message has the facts, but an earlier one may say better why the recipient is
 * notified. */
static enum event_type type_of(const struct delivery_queue *queue)
{
	const struct queued_message *m = queue->first, *last = due_newest(queue);

	if (last->content->settled)
		return last->content->type;
	if (m->content->type == EVENT_OPENED)
		return EVENT_OPENED;
	while (m != last && !(queue->due.wakes && m->content->effect == EFFECT_WAKES))
		m = m->next;
	return m->content->type;
}

/* A call or an SMS says for how long the problem has lasted. */
static bool has_present_time(const struct delivery_queue *queue)
{
	const struct channel_type *type = queue->channel->type;

	return queue->due.wakes && type->for_people && type->reach == REACH_WAKES;
}

json_t *due_message(const struct delivery_queue *queue)
{
	const struct content *newest = due_newest(queue)->content;
	json_t *message = message_parse(newest->text, queue->first->repeated);

	if (reach_of(queue->channel) == REACH_PROGRAM || newest->type == EVENT_UNKNOWN)
		return message;
	json_object_set_new(message, "type", json_string(event_type_names[type_of(queue)]));
	json_object_set_new(message, EVENT_WAKES_MEMBER, json_boolean(queue->due.wakes));
	if (queue->due.brief)
		json_object_set_new(message, "brief", json_true());
	if (queue->alert[0] && has_present_time(queue))
		json_object_set_new(message, "timestamp", json_time(clock_wall_ms()));
	return message;
}

/* ---- information for the planner */

void due_end_problem(struct notify *n, const struct alert_event *message)
{
	char *problem = content_problem(message);

	for (const struct channel *c = n->channels; problem && c; c = c->next) {
		const struct delivery_queue *queue;
		HASH_FIND_STR(c->queues, "", queue);
		for (const struct queued_message *m = queue ? queue->first : NULL; m; m = m->next)
			m->content->settled |= text_same(m->content->problem, problem);
	}
	free(problem);
}

static const struct delivery_queue *find_queue(
	const struct notify *n, const char *channel, const char *alert)
{
	const struct channel *c = channel_find(n, channel);
	const struct delivery_queue *queue = NULL;

	if (c)
		HASH_FIND_STR(c->queues, alert, queue);
	return queue;
}

bool notify_has_opening(const struct notify *n, const char *channel, const char *alert)
{
	const struct delivery_queue *queue = find_queue(n, channel, alert);

	return queue && queue->first && queue->first->content->type == EVENT_OPENED;
}

bool notify_only_wakes(const struct notify *n, const char *channel)
{
	const struct channel *c = channel_find(n, channel);

	return c && reach_of(c) == REACH_WAKES;
}

bool notify_is_pager(const struct notify *n, const char *channel)
{
	const struct channel *c = channel_find(n, channel);

	return c && channel_is_pager(c);
}

static bool has_waking(const struct delivery_queue *queue)
{
	const struct queued_message *m = queue->first;

	while (m && m->content->effect != EFFECT_WAKES)
		m = m->next;
	return m != NULL;
}

bool notify_has_waking(const struct notify *n, const char *channel, const char *alert)
{
	const struct delivery_queue *queue = find_queue(n, channel, alert);

	return queue && has_waking(queue);
}

static int64_t failure_wall_ms(const struct channel *c, int64_t at_ms)
{
	if (offline_message_is_pending(c)) /* it makes no attempts that could fail */
		return clock_wall_ms();
	return at_ms != 0 ? clock_to_wall_ms(at_ms) : 0;
}

int64_t notify_failed_wall_ms(const struct notify *n, const char *channel)
{
	const struct channel *c = channel_find(n, channel);

	return c ? failure_wall_ms(c, c->failed_at_ms) : 0;
}

int64_t notify_cut_off_wall_ms(const struct notify *n, const char *channel)
{
	const struct channel *c = channel_find(n, channel);

	return c ? failure_wall_ms(c, c->cut_off_at_ms) : 0;
}

void due_report(const struct delivery_queue *queue, bool reached)
{
	const struct channel *c = queue->channel;
	const struct notify_planner *planner = &c->notify->planner;

	if (planner->reached && queue->alert[0] && !queue->direct && reach_of(c) != REACH_PROGRAM &&
		(reached || has_waking(queue)))
		planner->reached(planner->arg, queue->alert, c->name, reached);
}

void due_report_trouble(struct channel *c, const struct delivery_result *result)
{
	bool is_refused = result && (result->outcome == DELIVERY_DENIED ||
					    result->outcome == DELIVERY_DOUBTFUL);
	bool unreachable =
		is_refused || !c->state || clock_now_ms() - c->trouble_since_ms >= UNREACHABLE_MS;

	if (reach_of(c) == REACH_PROGRAM)
		return;
	if (result && !is_refused && c->state) {
		c->failed_at_ms = clock_now_ms();
		if (!result->is_public_error)
			c->cut_off_at_ms = c->failed_at_ms;
	}
	for (struct delivery_queue *queue = c->queues; queue; queue = queue->hh.next) {
		queue->delayed = true;
		if (unreachable)
			due_report(queue, false);
	}
}
