// SPDX-License-Identifier: MIT
/*
 * Channels that people read get the first message at once. What comes within the window after it
 * waits, and is sent as one digest. A message that wakes waits only for a window that another such
 * message began. While a message is on its way, or the receiver fails, the digest goes on
 * gathering. So it does while the database does not respond; the messages that may be sent from
 * memory then leave it, and form digests of their own.
 *
 * A digest is a bundle (bundles.c), which takes all messages of an alert, and not only the first
 * one. This file only decides when the channel is ready; due.c decides what it sends then.
 */
#include "coordinator/notify/notify_internal.h"

#include "coordinator/registry/registry.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/url.h"
#include "quorate/duration.h"

#include <stdlib.h>
#include <string.h>
#include <utlist.h>

#define WINDOW_MS     60000
#define WINDOW_MAX_MS 600000 /* no window is longer, even if an earlier run had a wrong clock */
#define WAVE_MS       62000  /* the default interval of a monitor, and some slack */
#define HOLD_MS       1000   /* for the commits of the messages of one wake-up */
#define RESUME_MS     5000   /* after a start, what waited before comes as one message */
/* Without the database, the outages of one host are confirmed one by one within this time. */
#define CONFIRMATIONS_MS 2000
/* After this share of a daily quota, quiet messages use at most 48 more a day, and the rest is left
 * for those that wake. */
#define QUOTA_LOW_PERCENT   60
#define QUOTA_LOW_WINDOW_MS (30 * MINUTE_MS)

int64_t channel_window_ms(const struct channel *c)
{
	if (!c->conf)
		return 0;
	if (c->conf->digest_ms != UNSET)
		return c->conf->digest_ms;
	return c->type && c->type->for_people ? WINDOW_MS : 0;
}

bool notify_has_digests(const struct notify *n, const char *channel)
{
	const struct channel *c = channel_find(n, channel);
	return c && !channel_is_single(c) && channel_window_ms(c) > 0;
}

bool notify_shares_incidents(const struct notify *n, const char *channel)
{
	const struct channel *c = channel_find(n, channel);
	return c && c->conf && c->type && c->type->shares_incidents &&
	       c->type->shares_incidents(c->conf->to.object);
}

/* ---- gathering */

static bool can_wake(const struct channel *c)
{
	return c->type && c->type->reach >= REACH_BOTH;
}

static struct bundle *digest_gathering(const struct channel *c)
{
	struct bundle *b = c->bundles;
	while (b && (!b->digest || b->committing || b->committed))
		b = b->next;
	return b;
}

static bool has_several_failed(const struct channel *c)
{
	return c->again && c->again->next && !c->again->next->direct;
}

/* Other receivers must get the same message again, and a call has room for only a few
 * organizations. */
static bool can_merge_failed(const struct channel *c)
{
	return c->type && c->type->for_people && !c->type->deduplicates && !c->type->answer;
}

static bool is_sending(const struct channel *c)
{
	const struct bundle *b = c->bundles;
	while (b && !b->committing)
		b = b->next;
	return b || c->throttle.in_flight > c->direct_sending;
}

/* Whether another message must end before a new one is sent. Failed ones do not count unless
 * they pile up: if the receiver rejects only these, they must not block the others. */
static bool is_busy(const struct channel *c)
{
	return is_sending(c) || (c->ready && !c->ready->direct) ||
	       (has_several_failed(c) && !can_merge_failed(c));
}

/* The same without the database. Messages that wait for it do not count. */
static bool is_busy_from_memory(const struct channel *c)
{
	const struct delivery_queue *failed = from_memory_find(c->again);

	return is_sending(c) || from_memory_find(c->ready) ||
	       (failed && from_memory_find(failed->next) && !can_merge_failed(c));
}

/* When probes fail, the votes of their monitors expire over one interval, and they return in the
 * same way. So the first of these messages waits for the others, unless a critical one joins it. */
static void follow_wave(struct bundle *b, const struct content *content)
{
	int64_t window_ms = channel_window_ms(b->channel);

	if (content->facts.severity == SEVERITY_CRITICAL)
		b->wave_until_ms = clock_now_ms();
	else if (content->in_wave && b->wave_until_ms == 0)
		b->wave_until_ms = clock_now_ms() + (window_ms < WINDOW_MS ? window_ms : WAVE_MS);
}

void digests_note(const struct queued_message *m)
{
	struct bundle *b = m->queue->bundle;

	if (!b)
		return;
	b->wakes |= order_wakes_from(m);
	if (b->wave_until_ms != 0)
		follow_wave(b, m->content);
	digests_schedule(b->channel);
}

/* After a call that has settled nothing, the next one is about all alerts that wait. */
bool digest_gather(struct delivery_queue *queue)
{
	struct channel *c = queue->channel;
	struct bundle *b = digest_gathering(c);
	bool was_called = queue->first->calls > 0;
	if (queue->first->attempts > 0 && !was_called)
		return false;
	if (!b && !was_called && !queue->first->content->in_wave && !is_busy(c) &&
		!has_several_failed(c) && clock_now_ms() >= c->window_until_ms &&
		notify_may_send(c->notify))
		return false;
	if (!b) {
		b = bundle_new(c);
		b->digest = true;
	}
	bundle_add(b, queue);
	b->wakes |= order_wakes_from(queue->first);
	follow_wave(b, queue->first->content);
	digests_schedule(c);
	return true;
}

static void extend_window(struct channel *c, int64_t for_ms)
{
	int64_t until_ms = clock_now_ms() + for_ms;
	if (c->window_until_ms < until_ms)
		c->window_until_ms = until_ms;
	if (c->wake_window_until_ms < until_ms)
		c->wake_window_until_ms = until_ms;
}

void notify_hold(struct notify *n, const char *channel)
{
	struct channel *c = channel_find(n, channel);
	const struct bundle *b = c ? digest_gathering(c) : NULL;

	/* A stream of wake-ups must not postpone the first one. */
	if (c && !(b && b->wakes))
		extend_window(c, HOLD_MS);
}

bool notify_hurry(struct notify *n, const char *channel, const char *alert)
{
	struct channel *c = channel_find(n, channel);
	const struct delivery_queue *queue = NULL;

	if (c)
		HASH_FIND_STR(c->queues, alert, queue);
	if (!queue || !queue->bundle || queue->bundle != digest_gathering(c) ||
		queue->first->calls > 0 || !order_wakes_from(queue->first))
		return false;
	c->wake_window_until_ms = queue->bundle->wave_until_ms = clock_now_ms();
	digests_schedule(c);
	return true;
}

void digests_merge_failed(struct channel *c)
{
	struct delivery_queue *leader = NULL, *queue, *next;
	if (!has_several_failed(c) || !can_merge_failed(c))
		return;
	DL_FOREACH_SAFE (c->again, queue, next) {
		if (queue->direct || queue->first->receipts)
			continue;
		if (leader)
			bundle_merge(leader, queue);
		else
			leader = queue;
	}
	extend_window(c, channel_window_ms(c));
}

/* The longer window is not stored, because a restored one also delays messages that wake. */
static void spend_quota(struct channel *c)
{
	int quota = c->type->daily_quota ? c->type->daily_quota(c->conf->to.object) : 0;
	int64_t day = clock_wall_ms() / DAY_MS;

	c->sent_in_day = day == c->day ? c->sent_in_day + 1 : 1;
	c->day = day;
	if (quota > 0 && c->sent_in_day >= quota * QUOTA_LOW_PERCENT / 100)
		c->window_until_ms = clock_now_ms() + QUOTA_LOW_WINDOW_MS;
}

void digests_note_sent(struct delivery_queue *const *sent, size_t n)
{
	struct channel *c = sent[0]->channel;
	int64_t for_ms = channel_window_ms(c);
	if (for_ms == 0)
		return;
	c->window_until_ms = clock_now_ms() + for_ms;
	for (size_t i = 0; i < n; i++)
		if (sent[i]->due.wakes)
			c->wake_window_until_ms = c->window_until_ms;
	const struct id id = channel_id(c);
	int64_t until_wall_ms = clock_wall_ms() + c->window_until_ms - clock_now_ms();
	json_t *window = json_pack("{s:I}", "until_wall_ms", (json_int_t)until_wall_ms);
	struct store_batch *b = store_batch_new(c->notify->store);
	store_put(b, STORE_DIGEST_WINDOW, &id, "", window);
	store_submit(c->notify->store, b, STORE_EVENTUALLY, NULL, NULL);
	json_decref(window);
	spend_quota(c);
}

struct loading {
	struct notify *notify;
	struct store_batch *ended; /* removes the windows that are over */
};

static void load_window(void *arg, const struct id *id, const json_t *window)
{
	const struct loading *l = arg;
	int64_t left_ms =
		json_integer_value(json_object_get(window, "until_wall_ms")) - clock_wall_ms();
	if (left_ms <= 0) {
		store_remove(l->ended, STORE_DIGEST_WINDOW, id);
		return;
	}
	for (struct channel *c = l->notify->channels; c; c = c->next) {
		const struct id own = channel_id(c);
		if (id_equal(&own, id))
			extend_window(c, left_ms < WINDOW_MAX_MS ? left_ms : WINDOW_MAX_MS);
	}
}

int digests_load(struct notify *n)
{
	struct loading l = {n, store_batch_new(n->store)};
	int rc = store_each(n->store, STORE_DIGEST_WINDOW, load_window, &l);
	if (store_batch_is_empty(l.ended))
		store_batch_free(l.ended);
	else
		store_submit(n->store, l.ended, STORE_EVENTUALLY, NULL, NULL);
	return rc;
}

bool digests_hold(struct bundle *b)
{
	struct channel *c = b->channel;
	if (notify_may_send(c->notify))
		return false;
	timer_stop(&b->timer);
	if (!timer_is_set(&c->timer) ||
		c->timer.due_at_us - clock_now_us() > SEND_BLOCKED_RETRY_MS * INT64_C(1000))
		timer_set(&c->timer, SEND_BLOCKED_RETRY_MS);
	return true;
}

void digests_schedule(struct channel *c)
{
	struct bundle *b = digest_gathering(c);
	if (!b || digests_hold(b))
		return;
	int64_t until_ms = b->wakes ? c->wake_window_until_ms : c->window_until_ms;
	int64_t left_ms =
		(until_ms > b->wave_until_ms ? until_ms : b->wave_until_ms) - clock_now_ms();
	if (is_busy(c))
		timer_stop(&b->timer);
	else
		timer_set(&b->timer, left_ms > 0 ? left_ms : 0);
}

/* Moves the queues of B that may be sent from memory to a new digest. B may be freed. */
static struct bundle *split_from_memory(struct bundle *b)
{
	struct bundle *part = bundle_new(b->channel);
	size_t n = b->n;

	part->digest = true;
	b->n = 0;
	b->wakes = false;
	b->from_memory_since_ms = 0;
	for (size_t i = 0; i < n; i++) {
		struct delivery_queue *queue = b->queue[i];
		struct bundle *to = queue->first->from_memory ? part : b;

		bundle_add(to, queue);
		to->wakes |= order_wakes_from(queue->first);
	}
	if (b->n == 0)
		bundle_free(b);
	return part;
}

void digests_commit_from_memory(struct channel *c)
{
	struct bundle *b = digest_gathering(c);
	int64_t now_ms = clock_now_ms();
	bool has_any = false, wakes = false;

	for (size_t i = 0; b && i < b->n && !wakes; i++) {
		const struct queued_message *head = b->queue[i]->first;

		has_any |= head->from_memory;
		wakes = head->from_memory && order_wakes_from(head);
	}
	if (!has_any)
		return;
	if (b->from_memory_since_ms == 0)
		b->from_memory_since_ms = now_ms;
	if (now_ms - b->from_memory_since_ms >= CONFIRMATIONS_MS && !is_busy_from_memory(c) &&
		now_ms >= (wakes ? c->wake_window_until_ms : c->window_until_ms))
		bundle_commit(split_from_memory(b));
}

void digests_resume(struct channel *c)
{
	int64_t window_ms = channel_window_ms(c);
	extend_window(c, window_ms < RESUME_MS ? window_ms : RESUME_MS);
}

void digests_regather(struct channel *c)
{
	struct delivery_queue *queue, *next, **waiting;
	size_t n = 0;
	if (channel_window_ms(c) == 0)
		return;
	waiting = mem_array(HASH_COUNT(c->queues) + 1, sizeof(struct delivery_queue *));
	DL_FOREACH_SAFE (c->ready, queue, next) {
		if (queue->bundle || queue->first->attempts > 0)
			continue;
		delivery_queue_move(queue, QUEUE_IDLE);
		waiting[n++] = queue;
	}
	for (size_t i = 0; i < n; i++)
		delivery_queue_schedule(waiting[i]);
	free(waiting);
}

/* ---- the message of a digest */

/* Whether most monitors that have TRAIT have an alert. Otherwise the trait is merely common, and
 * says nothing about the cause. This can be evaluated only for traits that the registry knows
 * for all monitors. */
static bool is_significant_trait(void *arg, const struct common_trait *trait)
{
	struct registry *r = arg;
	const struct registered *entry = NULL;
	size_t all = 0;
	if (!r || (trait->trait != TRAIT_HOST && trait->trait != TRAIT_SERVICE))
		return true;
	while ((entry = registry_follow_monitor(r, entry))) {
		if (trait->trait == TRAIT_SERVICE) {
			all += entry->m.service && strcmp(entry->m.service, trait->text) == 0;
			continue;
		}
		char host[URL_HOST_SIZE];
		url_host(entry->m.target, host);
		all += host_ends_in(host, trait->text);
	}
	return 2 * trait->n >= all;
}

/* Adds what QUEUE has in the digest to ITEMS: an alert, whose messages become one item, or notices,
 * which are items of their own. Returns how many items these are. */
static size_t add_items(struct digest_item *items, const struct delivery_queue *queue)
{
	const struct queued_message *m = queue->first;
	size_t n = 0;
	for (size_t k = 0; k < queue->bundled; k++, m = m->next) {
		if (k == 0 || queue->alert[0] == '\0')
			items[n++] = (struct digest_item){.first = &m->content->facts};
		items[n - 1].last = &m->content->facts;
		items[n - 1].body = m->content->text;
		items[n - 1].wakes = queue->due.wakes && can_wake(queue->channel);
		items[n - 1].wakes_as_outage = items[n - 1].wakes && m->content->facts.is_outage;
		items[n - 1].number = m->number;
	}
	return n;
}

json_t *digest_message(const struct bundle *b)
{
	struct digest_frame frame = {.id = b->key,
		.stands_out = is_significant_trait,
		.arg = b->channel->notify->registry};
	struct digest_item *items;
	size_t room = 0, n = 0;
	bool wakes = false;
	for (size_t i = 0; i < b->n; i++) {
		wakes = wakes || b->queue[i]->due.wakes;
		room += b->queue[i]->bundled;
		frame.repeated = frame.repeated || b->queue[i]->first->repeated;
	}
	items = mem_array(room, sizeof(*items));
	for (size_t i = 0; i < b->n; i++)
		n += add_items(items + n, b->queue[i]);
	json_t *offline = offline_message_period(b);
	char *text = n == 1 && !offline ? NULL : digest_compose(items, n, &frame);
	json_t *message = text ? message_parse(text, false) : due_message(b->queue[0]);
	if (offline)
		json_object_set_new(json_object_get(message, "data"), "offline", offline);
	if (text && b->channel->type->for_people)
		json_object_set_new(message, EVENT_WAKES_MEMBER, json_boolean(wakes));
	free(text);
	free(items);
	return message;
}
