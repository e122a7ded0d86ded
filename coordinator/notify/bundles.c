// SPDX-License-Identifier: MIT
/*
 * Bundles. People get the alerts that a mass flip held back as one message for each organization
 * and channel. Messages gather in a bundle until no further one comes. If only one came, it is sent
 * as usual.
 *
 * The store gets the list of a bundle's messages before the bundle is sent, so that it is repeated
 * with the same key and text after a crash. Each message also keeps its own row until the bundle
 * has been delivered or given up.
 */
#include "coordinator/notify/notify_internal.h"

#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>
#include <utlist.h>

/* The database may have failed since the timer was set. */
static void gathered_cb(void *bundle)
{
	struct bundle *b = bundle;

	if (!b->digest || !digests_hold(b))
		bundle_commit(b);
}

struct bundle *bundle_new(struct channel *c)
{
	struct bundle *b = mem_alloc(sizeof(*b));

	b->notify = c->notify;
	b->channel = c;
	timer_init(&b->timer, c->notify->loop, gathered_cb, b);
	DL_APPEND(c->bundles, b);
	return b;
}

void bundle_add(struct bundle *b, struct delivery_queue *queue)
{
	if (b->n == b->room) {
		b->room = b->room ? 2 * b->room : 16;
		b->queue = mem_resize(b->queue, b->room, sizeof(struct delivery_queue *));
	}
	b->queue[b->n++] = queue;
	queue->bundle = b;
	queue->bundled = 1;
}

static void destroy(struct bundle *b)
{
	timer_clear(&b->timer);
	free(b->topic);
	free(b->queue);
	free(b->key);
	json_decref(b->message);
	free(b->link);
	free(b);
}

/* Removes all messages from B, and B from its channel. The queues stay as they are. */
static void detach(struct bundle *b)
{
	for (size_t i = 0; i < b->n; i++) {
		b->queue[i]->bundle = NULL;
		b->queue[i]->bundled = 0;
	}
	b->n = 0;
	DL_DELETE(b->channel->bundles, b);
	b->channel = NULL;
}

void bundle_free(struct bundle *b)
{
	size_t n = b->n;

	detach(b);
	for (size_t i = 0; i < n; i++)
		delivery_queue_advance(b->queue[i]);
	destroy(b);
}

void bundles_clear(struct channel *c)
{
	struct bundle *b, *next;

	DL_FOREACH_SAFE (c->bundles, b, next) {
		detach(b);
		timer_stop(&b->timer);
		if (b->committing)
			DL_APPEND(b->notify->orphans, b);
		else
			destroy(b);
	}
}

void bundles_free_orphans(struct notify *n)
{
	struct bundle *b, *next;

	DL_FOREACH_SAFE (n->orphans, b, next)
		destroy(b);
	n->orphans = NULL;
}

/* ---- gathering */

static void extend_gathering(struct bundle *b)
{
	const struct gather_times *times = &b->channel->notify->gather;
	int64_t left_ms = b->began_at_ms + times->max_ms - clock_now_ms();

	if (left_ms > times->quiet_ms)
		left_ms = times->quiet_ms;
	timer_set(&b->timer, left_ms > 0 ? left_ms : 0);
}

static struct bundle *find_gathering(const struct channel *c, const char *topic)
{
	for (struct bundle *b = c->bundles; b; b = b->next)
		if (b->topic && strcmp(b->topic, topic) == 0)
			return b;
	return NULL;
}

bool bundle_gather(struct delivery_queue *queue)
{
	struct channel *c = queue->channel;
	const struct queued_message *head = queue->first;
	struct bundle *b;

	if (channel_is_single(c))
		return false;
	if (offline_message_gather(queue))
		return true;
	if (channel_window_ms(c) > 0)
		return digest_gather(queue);
	if (!head->topic || head->attempts > 0 || !c->conf ||
		c->conf->mass_flips != MASS_FLIPS_GROUPED)
		return false;
	b = find_gathering(c, head->topic);
	if (!b) {
		b = bundle_new(c);
		b->topic = mem_strdup(head->topic);
		b->began_at_ms = clock_now_ms();
	}
	bundle_add(b, queue);
	extend_gathering(b);
	return true;
}

/* ---- from gathered to sent */

static void on_committed(void *arg, enum store_error error UNUSED)
{
	struct bundle *b = arg;

	/* If the store is broken, the bundle is sent anyway. */
	b->committing = false;
	if (!b->channel) {
		DL_DELETE(b->notify->orphans, b);
		destroy(b);
		return;
	}
	b->committed = true;
	delivery_queue_schedule(b->queue[0]);
}

/* Only one message came: it is sent as usual, and waits for no other. */
static void send_unbundled(struct bundle *b)
{
	struct delivery_queue *queue = b->queue[0];

	mem_set(&queue->first->topic, NULL);
	detach(b);
	destroy(b);
	delivery_queue_move(queue, QUEUE_READY);
}

static int by_number(const void *a, const void *b)
{
	int64_t x = (*(struct delivery_queue *const *)a)->first->number,
		y = (*(struct delivery_queue *const *)b)->first->number;

	return (x > y) - (x < y);
}

void bundle_renew(struct bundle *b, struct store_batch *batch)
{
	b->id = id_new();
	message_forget(&b->message);
	mem_set(&b->link, NULL);
	for (size_t i = 0; i < b->n; i++) {
		const struct queued_message *m = b->queue[i]->first;

		for (size_t k = 0; k < b->queue[i]->bundled; k++, m = m->next)
			store_bundle_message(batch, m->key, &b->id);
	}
}

/* The next attempt finds that the list has changed, and stores it. */
void bundle_merge(struct delivery_queue *leader, struct delivery_queue *other)
{
	struct bundle *from = other->bundle;

	if (!leader->bundle) {
		bundle_add(bundle_new(leader->channel), leader);
		leader->bundle->digest = leader->bundle->committed = true;
	}
	leader->bundled = 0;
	delivery_queue_move(other, QUEUE_IDLE);
	for (size_t i = 0; i < (from ? from->n : 1); i++)
		bundle_add(leader->bundle, from ? from->queue[i] : other);
	if (!from)
		return;
	from->n = 0;
	bundle_free(from);
}

void bundle_split(struct bundle *b)
{
	struct store *store = b->channel->notify->store;
	struct store_batch *batch = store_batch_new(store);
	struct bundle *half = bundle_new(b->channel);

	for (size_t i = b->n / 2; i < b->n; i++) {
		size_t bundled = b->queue[i]->bundled;

		bundle_add(half, b->queue[i]);
		b->queue[i]->bundled = bundled;
	}
	b->n /= 2;
	half->digest = b->digest;
	half->committed = true;
	bundle_renew(b, batch);
	bundle_renew(half, batch);
	store_submit(store, batch, STORE_EVENTUALLY, NULL, NULL);
	delivery_queue_schedule(half->queue[0]);
	delivery_queue_move(b->queue[0], QUEUE_READY);
}

/* Whether ORGANIZATION is among the N in NAMED, or can be added. */
static bool has_room(const char **named, size_t *n, const char *organization)
{
	for (size_t i = 0; i < *n; i++)
		if (strcmp(named[i], organization) == 0)
			return true;
	if (*n == CALL_ORGANIZATIONS_MAX)
		return false;
	named[(*n)++] = organization;
	return true;
}

/* Whether all alerts of B are outages or critical, and of one host; or all lack votes. Whoever
 * acknowledges one of them takes care of the others too. */
static bool has_one_cause(const struct bundle *b)
{
	const char *host = b->queue[0]->first->content->facts.host;
	bool share_host = host != NULL, lack_votes = true;

	for (size_t i = 0; i < b->n; i++)
		for (const struct queued_message *m = b->queue[i]->first; m; m = m->next) {
			const struct digest_facts *facts = &m->content->facts;
			share_host &= (facts->is_outage || facts->severity == SEVERITY_CRITICAL) &&
				      text_same(facts->host, host);
			lack_votes &= facts->lacks_votes;
		}
	return share_host || lack_votes;
}

/* Leaves the alerts of the organizations that a call cannot name to the next one. */
static void fit_into_call(struct bundle *b)
{
	const char *named[CALL_ORGANIZATIONS_MAX];
	size_t n = b->n, n_named = 0;

	b->n = 0;
	for (size_t i = 0; i < n; i++) {
		struct delivery_queue *queue = b->queue[i];
		const char *organization = queue->first->content->facts.organization;

		if (!organization || has_room(named, &n_named, organization)) {
			b->queue[b->n++] = queue;
			continue;
		}
		queue->bundle = NULL;
		queue->bundled = 0;
		delivery_queue_schedule(queue);
	}
}

/* The list is committed in the order in which a restart would read it. */
void bundle_commit(struct bundle *b)
{
	struct store *store = b->channel->notify->store;
	struct store_batch *batch;

	if (b->digest)
		digests_merge_failed(b->channel);
	if (b->n == 1 && (!b->digest || delivery_queue_count_ready(b->queue[0]) == 1)) {
		send_unbundled(b);
		return;
	}
	qsort(b->queue, b->n, sizeof(struct delivery_queue *), by_number);
	free(b->topic);
	b->topic = NULL;
	b->committing = true;
	if (b->channel->type && b->channel->type->answer && !has_one_cause(b))
		fit_into_call(b);
	for (size_t i = 0; b->digest && i < b->n; i++)
		b->queue[i]->bundled = delivery_queue_count_ready(b->queue[i]);
	batch = store_batch_new(store);
	bundle_renew(b, batch);
	log_info("notify.bundle channel=%s messages=%zu", log_quote(b->channel->name), b->n);
	store_submit(store, batch, STORE_EVENTUALLY, on_committed, b);
}

void bundle_restore(struct queued_message *m, const struct id *id)
{
	struct delivery_queue *queue = m->queue;
	struct channel *c = queue->channel;
	struct bundle *b = c->bundles;

	if (channel_is_single(c))
		return;
	while (b && id_compare(&b->id, id) != 0)
		b = b->next;
	if (m != queue->first) {
		queue->bundled += b && queue->bundle == b;
		return;
	}
	if (!b) {
		b = bundle_new(c);
		b->id = *id;
		b->committed = true;
	}
	bundle_add(b, queue);
}

/* ---- sending */

bool bundle_leads(const struct delivery_queue *queue)
{
	return queue->bundle->committed && queue->bundle->queue[0] == queue;
}

/* Whether all messages of B are the first ones of their alerts, have one topic, and so can be
 * reported as a mass flip. */
static bool is_mass_flip(const struct bundle *b)
{
	const char *topic = b->queue[0]->first->topic;

	for (size_t i = 0; i < b->n && topic; i++) {
		const struct delivery_queue *queue = b->queue[i];

		if (queue->bundled > 1 || !queue->first->topic ||
			strcmp(queue->first->topic, topic) != 0)
			topic = NULL;
	}
	return topic && channel_window_ms(b->channel) == 0;
}

static json_t *mass_message(const struct bundle *b)
{
	const char **body = mem_array(b->n, sizeof(*body));
	int64_t held_ms = 0;
	bool repeated = false, wakes = false;

	for (size_t i = 0; i < b->n; i++) {
		const struct queued_message *m = b->queue[i]->first;

		body[i] = m->content->text;
		held_ms = m->held_ms > held_ms ? m->held_ms : held_ms;
		repeated = repeated || m->repeated;
		wakes = wakes || b->queue[i]->due.wakes;
	}
	char *text = bundle_compose(body, b->n, held_ms);
	json_t *message = message_parse(text, repeated);
	if (b->channel->type->reach >= REACH_BOTH)
		json_object_set_new(message, EVENT_WAKES_MEMBER, json_boolean(wakes));
	free(text);
	free(body);
	return message;
}

json_t *bundle_message(struct bundle *b)
{
	char text[ID_TEXT_SIZE];

	if (!b->message) {
		/* The channel may have another name after a restart, so the name is no part of the
		 * key. */
		mem_set(&b->key, id_format(&b->id, text));
		b->message = is_mass_flip(b) ? mass_message(b) : digest_message(b);
	}
	return json_deep_copy(b->message);
}
