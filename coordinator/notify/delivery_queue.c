// SPDX-License-Identifier: MIT
/* Messages and their queues. A message ends in message_end(), when it was sent or is given up. */
#include "coordinator/notify/notify_internal.h"

#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <utlist.h>

/* ---- queues */

static void delivery_queue_due(void *arg)
{
	delivery_queue_move(arg, QUEUE_READY);
}

static void add_to_channel(struct delivery_queue *queue)
{
	const char *key = queue->aside ? queue->aside : queue->alert;
	HASH_ADD_KEYPTR(hh, queue->channel->queues, key, strlen(key), queue);
}

/* ASIDE: see struct delivery_queue. */
static struct delivery_queue *delivery_queue_get(
	struct channel *c, const char *alert, const char *aside)
{
	struct delivery_queue *queue;
	const char *key = aside ? aside : alert;
	HASH_FIND_STR(c->queues, key, queue);
	if (queue)
		return queue;
	queue = mem_alloc(sizeof(*queue));
	queue->channel = c;
	queue->end = &queue->first;
	snprintf(queue->alert, sizeof(queue->alert), "%s", alert);
	timer_init(&queue->timer, c->notify->loop, delivery_queue_due, queue);
	queue->aside = mem_strdup(aside);
	add_to_channel(queue);
	return queue;
}

void delivery_queue_free(struct delivery_queue *queue)
{
	ensure(!queue->first && queue->state == QUEUE_IDLE);
	timer_clear(&queue->timer);
	order_forget(queue);
	HASH_DEL(queue->channel->queues, queue);
	json_decref(queue->message);
	free(queue->aside);
	free(queue);
}

/* Adds QUEUE to LIST. Alerts precede all direct mails. */
static void enlist(struct delivery_queue **list, struct delivery_queue *queue)
{
	struct delivery_queue *before = *list;

	if (queue->direct || !before || !before->prev->direct) {
		DL_APPEND(*list, queue);
		return;
	}
	while (!before->direct)
		before = before->next;
	DL_PREPEND_ELEM(*list, before, queue);
}

void delivery_queue_move(struct delivery_queue *queue, enum queue_state state)
{
	struct channel *c = queue->channel;
	if (queue->state == QUEUE_READY)
		DL_DELETE(c->ready, queue);
	if (queue->state == QUEUE_AGAIN)
		DL_DELETE(c->again, queue);
	timer_stop(&queue->timer);
	if (queue->direct)
		c->direct_sending += (state == QUEUE_SENDING) - (queue->state == QUEUE_SENDING);
	queue->state = state;
	if (state == QUEUE_READY)
		enlist(&c->ready, queue);
	if (state == QUEUE_AGAIN)
		enlist(&c->again, queue);
	order_update(queue);
	if (state == QUEUE_READY || state == QUEUE_AGAIN)
		timer_set(&c->timer, 0);
}

void delivery_queue_schedule(struct delivery_queue *queue)
{
	const struct queued_message *head = queue->first;
	order_update(queue);
	if (queue->state != QUEUE_IDLE || !head || head->posting ||
		(queue->bundle && !bundle_leads(queue)))
		return;
	if (queue->bundle || queue->direct || !bundle_gather(queue))
		delivery_queue_move(queue, QUEUE_READY);
}

void delivery_queue_advance(struct delivery_queue *queue)
{
	queue->bundled = 0;
	queue->delayed = false;
	if (queue->first)
		delivery_queue_schedule(queue);
	else
		delivery_queue_free(queue);
}

size_t delivery_queue_count_ready(const struct delivery_queue *queue)
{
	size_t n = 0;
	for (const struct queued_message *m = queue->first; m && !m->posting; m = m->next)
		n++;
	return n;
}

/* ---- messages */

/* A signature covers the key and other texts, joined by dots, so the key itself must have none. A
 * dot in the name of a channel becomes '~', which no such name contains. */
char *message_key(const char *event, const char *channel)
{
	char *key = mem_printf("%s_%s", event, channel);
	/* A dot separates the parts of a signed webhook, and a Message-ID cannot have a colon. */
	for (char *c = key; *c; c++)
		if (*c == '.' || *c == ':')
			*c = '~';
	return key;
}

bool message_is_added(const struct store_batch *b, const char *event, const struct channel *c)
{
	if (!c->conf || c->conf->formerly.n == 0)
		return false;
	char *key = message_key(event, c->name);
	bool is_added = store_batch_has_message(b, key);
	free(key);
	return is_added;
}

json_t *message_parse(const char *text, bool repeated)
{
	json_t *message = json_pack("{s:o*}", "repeated", repeated ? json_true() : NULL);
	json_object_update_new(message, json_loads(text, JSON_ALLOW_NUL, NULL));
	return message;
}

void message_forget(json_t **message)
{
	json_decref(*message);
	*message = NULL;
}

/* When the message FROM is given up. The wall clock may have jumped, so a message from an earlier
 * run gets at least a tenth of the usual time. */
static int64_t give_up_at_ms(const struct notify *n, const struct store_message *from)
{
	int64_t max_wait_ms = n->times->give_up_ms,
		left_ms = from->waits_since_wall_ms + max_wait_ms - clock_wall_ms();
	if (left_ms > max_wait_ms)
		left_ms = max_wait_ms;
	if (left_ms < max_wait_ms / 10)
		left_ms = max_wait_ms / 10;
	return clock_now_ms() + left_ms;
}

/* The approximate size of a row in the table besides its text, including its index entries. */
#define ROW_BYTES 256

int64_t message_size(const char *body)
{
	return (int64_t)strlen(body) + ROW_BYTES;
}

static void count_pending(struct channel *c, const struct queued_message *m, int sign)
{
	c->pending += sign;
	c->pending_bytes += sign * m->size_bytes;
}

/* The queue for FROM. A message with receipts gets a separate queue (see `aside`), shared with the
 * messages about ALERT that were sent together with it. */
static struct delivery_queue *queue_for(
	struct channel *c, const char *alert, const struct store_message *from, bool has_receipts)
{
	char bundle[ID_TEXT_SIZE], *aside = NULL;
	if (has_receipts)
		aside = id_is_zero(&from->bundle)
				? mem_strdup(from->key)
				: mem_printf("%s/%s", id_format(&from->bundle, bundle), alert);
	struct delivery_queue *queue = delivery_queue_get(c, alert, aside);
	free(aside);
	return queue;
}

/* The count of calls is stored with the last error, where people see it too. */
#define CALL_PREFIX "call "

void message_note_calls(struct queued_message *m, int n, const char *error)
{
	m->calls += n;
	free(m->error);
	m->error = mem_printf(CALL_PREFIX "%d: %s", m->calls, error);
}

static void load_calls(struct queued_message *m, const char *stored)
{
	if (!stored || strncmp(stored, CALL_PREFIX, strlen(CALL_PREFIX)) != 0)
		return;
	long calls = strtol(stored + strlen(CALL_PREFIX), NULL, 10);
	m->calls = calls > 0 && calls <= INT16_MAX ? (int)calls : 0;
	m->error = mem_strdup(stored);
}

struct queued_message *message_add(struct channel *c, const char *alert,
	const struct store_message *from, struct content *content, struct notify_posting *posting)
{
	struct notify *n = c->notify;
	struct queued_message *m = mem_alloc(sizeof(*m));
	m->number = ++n->last_number;
	m->key = mem_strdup(from->key);
	m->repeated = from->claimed;
	m->content = content_ref(content);
	m->size_bytes = message_size(from->body);
	m->attempts = from->attempts;
	load_calls(m, from->last_error);
	m->give_up_at_ms = give_up_at_ms(n, from);
	m->posting = posting;
	if (posting) {
		m->next_posted = posting->first;
		posting->first = m;
	}
	m->receipts = from->attempts > 0 ? receipts_find(from->last_error) : NULL;
	m->queue = queue_for(c, alert, from, m->receipts != NULL);
	m->queue->direct = content->direct;
	m->queue->delayed |= m->attempts > 0;
	*m->queue->end = m;
	m->queue->end = &m->next;
	count_pending(c, m, 1);
	n->counts.pending++;
	return m;
}

static void message_free(struct queued_message *m)
{
	if (m->posting)
		LL_DELETE2(m->posting->first, m, next_posted);
	free(m->key);
	content_unref(m->content);
	free(m->error);
	free(m->receipts);
	free(m->link);
	free(m->topic);
	free(m);
}

void message_drop(struct delivery_queue *queue)
{
	struct queued_message *m = queue->first;
	ensure(m);
	queue->first = m->next;
	if (!queue->first)
		queue->end = &queue->first;
	count_pending(queue->channel, m, -1);
	queue->channel->notify->counts.pending--;
	message_free(m);
}

void message_end(struct store_batch *b, struct delivery_queue *queue, const char *error)
{
	struct channel *c = queue->channel;
	struct notify *n = c->notify;
	const struct queued_message *m = queue->first;
	message_store_state(b, m, error ? OUTBOX_DEAD : OUTBOX_SENT, error);
	if (error) {
		n->counts.dead++;
		log_error("notify.dead channel=%s key=%s attempts=%" PRId64 " error=%s",
			log_quote(c->name), log_quote(m->key), m->attempts, log_quote(error));
	} else {
		n->counts.sent++;
	}
	message_drop(queue);
}

void message_withdraw(struct store_batch *b, struct delivery_queue *queue)
{
	mem_set(&queue->first->receipts, RECEIPTS_WITHDRAWN);
	message_store_state(b, queue->first, OUTBOX_SENT, queue->first->error);
	message_drop(queue);
}

/* ---- moving messages to another queue or channel */

/* Puts M into QUEUE by its number, at AT or later. */
static void insert_message(
	struct delivery_queue *queue, struct queued_message **at, struct queued_message *m)
{
	while (*at && (*at)->number < m->number)
		at = &(*at)->next;
	m->next = *at;
	*at = m;
	if (!m->next)
		queue->end = &m->next;
	m->queue = queue;
}

/* The first position at which other messages may be inserted: after those that may be in flight. */
static struct queued_message **first_free_position(struct delivery_queue *queue)
{
	size_t taken = queue->bundled > 0 ? queue->bundled : queue->state == QUEUE_SENDING;
	struct queued_message **at = &queue->first;
	for (; taken > 0 && *at; taken--)
		at = &(*at)->next;
	return at;
}

void delivery_queue_sort_head(struct delivery_queue *queue)
{
	struct queued_message *head = queue->first;
	if (queue->bundle || queue->bundled > 1 || !head->next || head->number < head->next->number)
		return;
	queue->first = head->next;
	insert_message(queue, &queue->first, head);
}

void delivery_queue_set_aside(struct delivery_queue *queue, size_t n)
{
	struct queued_message **rest = &queue->first;
	if (queue->aside || queue->direct)
		return;
	HASH_DEL(queue->channel->queues, queue);
	queue->aside = mem_strdup(queue->first->key);
	add_to_channel(queue);
	for (; n > 0; n--)
		rest = &(*rest)->next;
	if (!*rest)
		return;
	struct delivery_queue *usual = delivery_queue_get(queue->channel, queue->alert, NULL);
	usual->first = *rest;
	usual->end = queue->end;
	*rest = NULL;
	queue->end = rest;
	for (struct queued_message *m = usual->first; m; m = m->next)
		m->queue = usual;
	delivery_queue_schedule(usual);
}

void delivery_queue_hand_over(struct delivery_queue *queue, struct channel *to)
{
	struct delivery_queue *target = delivery_queue_get(to, queue->alert, queue->aside);
	target->direct = queue->direct;
	for (struct queued_message *m; (m = queue->first);) {
		queue->first = m->next;
		count_pending(queue->channel, m, -1);
		insert_message(target, first_free_position(target), m);
		count_pending(to, m, 1);
	}
	queue->end = &queue->first;
	delivery_queue_free(queue);
	delivery_queue_schedule(target);
}
