// SPDX-License-Identifier: MIT
/*
 * The outbox: messages in memory, mirrored to the store. configure.c has the channels that they go to, and sending.c
 * sends them.
 */
#include "coordinator/notify/notify_internal.h"

#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/schema/wire.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <utlist.h>

#define ROOM_BYTES (INT64_C(256) << 20)

#define GATHER_QUIET_MS 5000
#define GATHER_MAX_MS   30000

/* ---- the outbox */

/* The id of the alert that BODY is about, "" for none. Messages with the same id stay in order. */
static const char *alert_of(const json_t *body)
{
	struct id id;
	const char *text = json_string_value(json_object_get(json_object_get(body, "data"), "id"));
	return text && id_parse(text, &id) == 0 ? text : "";
}

/* Sets the members of M that decide with which other messages it can be told. BODY is the text of M. */
static void describe(struct queued_message *m, const json_t *body)
{
	const json_t *data = json_object_get(body, "data");
	const char *type = json_string_value(json_object_get(body, "type")),
		   *organization = json_string_value(json_object_get(data, "organization"));
	if (!type || !organization || !json_object_get(body, "mass_flip"))
		return;
	m->topic = mem_printf("%s %s", type, organization);
	m->held_ms = json_integer_value(json_object_get(data, "held_ms"));
}

/* A dead letter has no text: if it is sent again later, the text is read from its event. */
static void add_dead(
	struct notify *n, struct store_batch *b, struct store_message m, const char *why)
{
	m.body = "";
	store_add_message(b, &m);
	store_mark_message(b, m.key, OUTBOX_DEAD, 0, why);
	n->counts.dead++;
	log_error("notify.dead channel=%s key=%s error=%s", log_quote(m.channel), log_quote(m.key),
		log_quote(why));
}

/* BODY as text, with what a digest has to know of it. */
static struct content *make_content(const json_t *body)
{
	char *text = wire_tree(body);
	struct content *content = content_new(text, body);
	free(text);
	return content;
}

/* One call of notify_add(). */
struct addition {
	struct notify *notify;
	struct store_batch *batch;
	struct notify_posting *posting;
	const char *event;
	const json_t *body;
	struct content *content; /* made for the first channel */
};

/* C is the channel NAME; NULL: it was removed. */
static void add_message(struct addition *a, const char *name, struct channel *c)
{
	if (!a->content)
		a->content = make_content(a->body);
	char *key = message_key(a->event, name);
	int64_t now_wall_ms = clock_wall_ms();
	const struct store_message m = {.channel = name,
		.key = key,
		.body = a->content->text,
		.created_wall_ms = now_wall_ms,
		.waits_since_wall_ms = now_wall_ms};
	const char *refusal = c ? channel_refuses(c, m.body, 0)
				: "the channel was removed while the alert was open";
	if (refusal) {
		add_dead(a->notify, a->batch, m, refusal);
	} else {
		store_add_message(a->batch, &m);
		describe(message_add(c, alert_of(a->body), &m, a->content, a->posting), a->body);
	}
	free(key);
}

struct notify_posting *notify_add(struct notify *n, struct store_batch *b, const char *event,
	const char *kind, const json_t *body, const struct notify_choice *choice)
{
	struct addition a = {n, b, mem_alloc(sizeof(*a.posting)), event, body, NULL};
	DL_APPEND(n->postings, a.posting);
	for (size_t i = 0; choice && i < choice->channels.n; i++) {
		struct channel *c = channel_find(n, choice->channels.item[i]);
		if (!c || channel_hears(c, body))
			add_message(&a, c ? c->name : choice->channels.item[i], c);
	}
	for (struct channel *c = n->channels; c && !choice; c = c->next)
		if (channel_wants(c, kind, body))
			add_message(&a, c->name, c);
	content_unref(a.content);
	return a.posting;
}

void notify_release(struct notify *n, struct notify_posting *posting)
{
	for (struct queued_message *m = posting->first, *next; m; m = next) {
		next = m->next_posted;
		m->posting = NULL;
		if (m == m->queue->first)
			delivery_queue_schedule(m->queue);
		else
			digests_follow(m);
	}
	DL_DELETE(n->postings, posting);
	free(posting);
}

/* The content of the message FROM, whose text is that of BODY. Messages of one event follow each other, and share it. */
static struct content *load_content(
	struct notify *n, const struct store_message *from, const json_t *body)
{
	char *text = from->claimed ? message_repeat(from->body) : mem_strdup(from->body);
	if (!n->loaded || strcmp(n->loaded->text, text) != 0) {
		content_unref(n->loaded);
		n->loaded = content_new(text, body);
	}
	free(text);
	return n->loaded;
}

void message_load(struct notify *n, const struct store_message *from)
{
	struct channel *c = channel_get(n, from->channel);
	json_t *body = json_loads(from->body, 0, NULL);
	struct queued_message *m =
		message_add(c, alert_of(body), from, load_content(n, from, body), NULL);
	describe(m, body);
	json_decref(body);
	if (!m->content->direct)
		digests_resume(c);
	if (!id_is_zero(&from->bundle))
		bundle_restore(m, &from->bundle);
	if (m == m->queue->first)
		delivery_queue_schedule(m->queue);
	else
		digests_follow(m);
}

static void load_message(void *arg, const struct store_message *from)
{
	message_load(arg, from);
}

static void look_for_old(void *arg)
{
	struct notify *n = arg;
	for (struct channel *c = n->channels; c; c = c->next)
		channel_give_up(c);
	channels_sweep(n);
	timer_set(&n->look, n->times->look_ms);
}

static bool permits(void *policy, const struct sockaddr *address)
{
	return channel_may_contact(policy, address);
}

/* Channels of organizations have connections of their own, so that none is used that the policy would not permit. */
static void make_tools(struct notify *n, const struct notify_setup *setup)
{
	n->tools = (struct channel_tools){.loop = setup->loop,
		.curl = setup->curl,
		.needs_people = callbacks_need_people,
		.arg = n};
	if (!setup->registry)
		return;
	n->own_tools = n->tools;
	n->own_tools.curl = curl_loop_new(setup->loop);
	n->own_tools.policy = setup->policy;
	n->own_tools.proxy = setup->proxy;
	n->way = (struct way_rules){permits, (void *)(uintptr_t)setup->policy, setup->proxy};
	curl_loop_fence(n->own_tools.curl, &n->way);
}

int notify_open(struct notify **out, struct loop *loop, struct store *store, struct curl_loop *curl,
	const struct channel_conf *channels, size_t count)
{
	const struct notify_setup setup = {.loop = loop, .store = store, .curl = curl};
	return notify_open_with(out, &setup, channels, count);
}

int notify_open_with(struct notify **out, const struct notify_setup *setup,
	const struct channel_conf *channels, size_t count)
{
	struct notify *n = mem_alloc(sizeof(*n));
	struct loop *loop = setup->loop;
	struct store *store = setup->store;
	n->loop = loop;
	n->store = store;
	n->registry = setup->registry;
	n->links = setup->links;
	n->url = setup->url ? mem_strdup(setup->url) : NULL;
	n->may_send = setup->may_send;
	n->may_send_arg = setup->may_send_arg;
	make_tools(n, setup);
	n->room_bytes = ROOM_BYTES;
	n->counts.dead = store_count_dead(store);
	n->times = &outbox_times_standard;
	timer_init(&n->look, loop, look_for_old, n);
	timer_set(&n->look, n->times->look_ms);
	n->gather = (struct gather_times){GATHER_QUIET_MS, GATHER_MAX_MS};
	notify_configure(n, channels, count);
	if (n->registry)
		registered_open(n);
	if (digests_load(n) == -1 || mail_budgets_load(n) == -1 ||
		store_each_pending_message(store, load_message, n) == -1) {
		log_error("notify.open error=\"the pending messages cannot be read\"");
		notify_close(n);
		return -1;
	}
	if (n->counts.pending > 0)
		log_info("notify.resumed pending=%" PRId64, n->counts.pending);
	*out = n;
	return 0;
}

void notify_close(struct notify *n)
{
	struct notify_posting *posting, *next_posting;
	if (!n)
		return;
	for (struct channel *c = n->channels, *next; c; c = next) {
		next = c->next;
		channel_free(c);
	}
	trials_free(n);
	treatment_free(n->treatment);
	claims_free(n);
	DL_FOREACH_SAFE (n->postings, posting, next_posting)
		free(posting);
	content_unref(n->loaded);
	timer_clear(&n->look);
	registered_close(n);
	curl_loop_free(n->own_tools.curl);
	free(n->url);
	free(n);
}

void notify_set_times(struct notify *n, const struct outbox_times *times)
{
	n->times = times;
	for (struct channel *c = n->channels; c; c = c->next)
		c->pace.again = times->again;
	timer_set(&n->look, times->look_ms);
}

void notify_on_trouble(struct notify *n, notify_trouble_fn fn, void *arg)
{
	n->on_trouble = fn;
	n->arg = arg;
	for (struct channel *c = n->channels; c; c = c->next)
		channel_tell_trouble(c);
}

void notify_set_open_alerts(
	struct notify *n, notify_open_alerts_fn fn, notify_whole_alert_fn whole, void *arg)
{
	n->open_alerts = fn;
	n->whole_alert = whole;
	n->open_alerts_arg = arg;
}

void notify_set_gather(struct notify *n, const struct gather_times *times)
{
	n->gather = *times;
}

void notify_set_room(struct notify *n, int64_t size_bytes)
{
	n->room_bytes = size_bytes;
}

void notify_counts(const struct notify *n, struct notify_counts *out)
{
	*out = n->counts;
}

const char *notify_sending(const struct notify *n)
{
	for (const struct channel *c = n->channels; c; c = c->next)
		if (c->pace.in_flight > 0)
			return c->name;
	return NULL;
}

/* The key with the name of the type says whom a channel reaches. It is a list only for addresses and numbers, never for a credential. */
static const struct strings *recipients_of(const struct schema_form *to)
{
	for (const struct field *f = to->schema->fields;
		f < to->schema->fields + to->schema->n_fields; f++)
		if (strcmp(f->name, to->schema->name) == 0 && f->type == FIELD_STRINGS)
			return (const void *)((const char *)to->object + f->offset);
	return NULL;
}

void notify_each_channel(
	const struct notify *n, void (*fn)(void *arg, const struct channel_facts *facts), void *arg)
{
	int64_t now_ms = clock_now_ms();
	for (const struct channel *c = n->channels; c; c = c->next) {
		const struct channel_facts facts = {.name = c->name,
			.type = c->conf ? c->type->options->name : NULL,
			.pending = c->pending,
			.trouble = c->trouble[0] ? c->trouble : NULL,
			.trouble_ms = c->trouble[0] ? now_ms - c->trouble_since_ms : 0,
			.stopped = !c->state,
			.recipients = c->conf ? recipients_of(&c->conf->to) : NULL};
		fn(arg, &facts);
	}
}

uint64_t notify_revision(const struct notify *n)
{
	return n->revision;
}
