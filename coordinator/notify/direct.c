// SPDX-License-Identifier: MIT
#include "coordinator/notify/notify_internal.h"

#include "proto/alert_view.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/rand.h"
#include "proto/schema/wire.h"
#include "quorate/minmax.h"

#include <stdlib.h>
#include <utlist.h>

void direct_set_resolver(struct notify *n, direct_resolve_fn fn, void *arg)
{
	n->resolve = fn;
	n->resolve_arg = arg;
}

static int64_t count_in_queue(const struct delivery_queue *queue)
{
	int64_t n = 0;

	for (const struct queued_message *m = queue && queue->direct ? queue->first : nullptr; m;
		m = m->next)
		n++;
	return n;
}

static int64_t count_in_channel(const struct channel *c)
{
	int64_t n = 0;

	for (const struct delivery_queue *queue = c->queues; queue; queue = queue->hh.next)
		n += count_in_queue(queue);
	return n;
}

int64_t direct_budget_low_until(struct notify *n, const char *channel)
{
	struct channel *c = channel_find(n, channel);

	return c && mail_budget_is_low(c) ? mail_budget_half_free_wall_ms(c, count_in_channel(c))
					  : 0;
}

struct direct_delay direct_delay(struct notify *n, const char *channel, int64_t more)
{
	struct channel *c = channel_find(n, channel);

	if (!c || c->pending + more <= mail_budget_left(c))
		return (struct direct_delay){};
	int64_t mails = count_in_channel(c) + more;

	return (struct direct_delay){.mails = max_i64(mails - mail_budget_left(c), 0),
		.until_wall_ms = mail_budget_sent_wall_ms(c, mails)};
}

int64_t direct_count_queued(const struct notify *n, const char *channel, const struct id *to)
{
	const struct channel *c = channel_find(n, channel);
	const struct delivery_queue *queue = nullptr;
	char person[ID_TEXT_SIZE];

	id_format(to, person);
	if (c)
		HASH_FIND_STR(c->queues, person, queue);
	return count_in_queue(queue);
}

/* The person's id takes the place of an alert's, so the mails to one person stay in order. Returns
 * false if C has no room. */
static bool add(struct channel *c, struct store_batch *b, struct notify_posting *posting,
	const struct direct_mail *mail, const struct id *to)
{
	struct id id = id_new();
	char person[ID_TEXT_SIZE], event[ID_TEXT_SIZE], at[TIME_TEXT_SIZE];
	int64_t now_wall_ms = clock_wall_ms();
	json_t *body = json_pack("{s:s, s:s, s:{s:s, s:s, s:s, s:s, s:b, s:s*}}", "type",
		event_type_names[EVENT_DIRECT_MAIL], "timestamp", time_format(now_wall_ms, at),
		"data", "id", id_format(to, person), "sender", mail->sender, "subject",
		mail->subject, "text", mail->text, "unconfirmed", mail->unconfirmed, "html",
		mail->html);

	ensure(body);
	char *text = wire_tree(body), *key = message_key(id_format(&id, event), c->name);
	const struct store_message m = {.channel = c->name,
		.key = key,
		.body = text,
		.created_wall_ms = now_wall_ms,
		.waits_since_wall_ms = now_wall_ms};
	/* The other half is for alerts. */
	bool fits = !channel_rejection_reason(c, text, c->notify->room_bytes / 2);

	if (fits) {
		struct alert_event message;
		alert_event_decode(body, &message);
		struct content *content = content_new(mem_strdup(text), &message);
		alert_event_clear(&message);
		store_add_message(b, &m);
		message_add(c, person, &m, content, posting);
		content_unref(content);
	}
	free(key);
	free(text);
	json_decref(body);
	return fits;
}

static void committed_cb(void *arg, enum store_error error UNUSED)
{
	struct notify_posting *posting = arg;

	notify_release(posting->notify, posting);
}

void direct_submit(struct notify *n, struct store_batch *b, const char *channel,
	const struct direct_mail *mail, const struct id *to, size_t count)
{
	struct channel *c = channel_get(n, channel);
	struct notify_posting *posting = mem_alloc(sizeof(*posting));
	size_t added = 0;

	posting->notify = n;
	DL_APPEND(n->postings, posting);
	while (added < count && add(c, b, posting, mail, &to[added]))
		added++;
	if (added < count)
		log_error(
			"notify.dropped channel=%s mails=%zu error=\"the outbox is too full for emails to subscribers\"",
			log_quote(c->name), count - added);
	store_submit(n->store, b, STORE_EVENTUALLY, committed_cb, posting);
}

struct delivery *direct_start(struct delivery_queue *queue, delivery_fn done)
{
	const struct channel *c = queue->channel;
	const struct notify *n = c->notify;
	json_t *body = json_loads(queue->first->content->text, 0, NULL),
	       *data = json_object_get(body, "data");
	const struct direct_mail mail = {member_text_or_empty(data, "sender"),
		member_text_or_empty(data, "subject"), member_text_or_empty(data, "text"),
		json_is_true(json_object_get(data, "unconfirmed")), member_text(data, "html")};
	const struct outgoing out = {.key = queue->first->key, .timeout_ms = c->conf->timeout_ms};
	struct direct_recipient to = {0};
	struct delivery *d = NULL;
	struct id id;

	if (n->resolve && id_parse(queue->alert, &id) == 0 &&
		n->resolve(n->resolve_arg, &id, mail.unconfirmed, &to))
		d = c->type->start_direct(c->state, &out, &mail, &to, done, queue);
	free(to.address);
	free(to.unsubscribe_url);
	free(to.footer);
	free(to.html_header);
	free(to.html_footer);
	free(to.image);
	json_decref(body);
	return d;
}
