// SPDX-License-Identifier: MIT
#include "coordinator/notify/unqueued.h"

#include "coordinator/notify/notify_internal.h"
#include "proto/alert_view.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/schema/wire.h"

#include <stdlib.h>

/* With the attempts to reach the database, this fits the 90 s that systemd allows for a start. */
#define UNQUEUED_DEADLINE_MS 45000

struct unqueued_attempt {
	struct unqueued *all;
	char *channel;
	const struct channel_type *type;
	struct delivery *delivery; /* NULL: it has ended */
};

struct unqueued {
	struct channel_tools tools;
	json_t *progress;
	struct unqueued_attempt *attempt;
	size_t n, running;
	bool has_failed;
	struct timer end;
	void (*done)(void *arg, bool is_complete);
	void *arg;
};

void unqueued_stop(struct unqueued *u)
{
	if (!u)
		return;
	for (struct unqueued_attempt *a = u->attempt; a < u->attempt + u->n; a++) {
		if (a->delivery)
			a->type->cancel(a->delivery);
		free(a->channel);
	}
	timer_clear(&u->end);
	json_decref(u->progress);
	free(u->attempt);
	free(u);
}

static void unqueued_end_cb(void *arg)
{
	struct unqueued *u = arg;
	const struct unqueued ended = *u;

	unqueued_stop(u);
	ended.done(ended.arg, !ended.has_failed && ended.running == 0);
}

static void note_unsent(const char *channel, const char *error)
{
	log_error("notify.failing channel=%s error=%s", log_quote(channel), log_quote(error));
}

/* A retry after DELIVERY_DOUBTFUL would repeat the message to those who have it. */
static void unqueued_response_cb(void *attempt, const struct delivery_result *result)
{
	struct unqueued_attempt *a = attempt;
	struct unqueued *u = a->all;
	bool is_final = result->outcome == DELIVERY_DONE || result->outcome == DELIVERY_DEAD ||
			result->outcome == DELIVERY_DOUBTFUL || result->outcome == DELIVERY_GONE;

	a->delivery = NULL;
	if (result->outcome == DELIVERY_DONE)
		log_info("notify.without_store channel=%s", log_quote(a->channel));
	else
		note_unsent(a->channel, result->error);
	if (is_final || result->receipts)
		json_object_set_new(u->progress, a->channel,
			is_final ? json_true() : json_string(result->receipts));
	u->has_failed |= !is_final;
	if (--u->running == 0)
		timer_set(&u->end, 0);
}

/* The member is the one that due.c adds. */
static json_t *page_message(const struct alert_event *event)
{
	char *data = wire_tree(event->data), *text = alert_event_text(event, data);
	json_t *message = message_parse(text, false);

	json_object_set_new(
		message, EVENT_WAKES_MEMBER, json_boolean(event->type == EVENT_DEGRADED));
	free(text);
	free(data);
	return message;
}

static void start_attempt(struct unqueued *u, const struct channel *c,
	const struct alert_event *event, const char *event_key)
{
	char why[CHANNEL_WHY_SIZE], *key;
	void *state = c->type->open(c->conf->to.object, &u->tools, why);

	if (!state) {
		note_unsent(c->name, why);
		u->has_failed = true;
		return;
	}
	struct unqueued_attempt *a = &u->attempt[u->n++];
	const struct outgoing out = {.key = key = message_key(event_key, c->name),
		.message = page_message(event),
		.timeout_ms = c->conf->timeout_ms,
		.receipts = member_text(u->progress, c->name),
		.one_way = true};

	*a = (struct unqueued_attempt){u, mem_strdup(c->name), c->type, NULL};
	a->delivery = c->type->start(state, &out, unqueued_response_cb, a);
	u->running += a->delivery != NULL;
	c->type->close(state);
	json_decref(out.message);
	free(key);
}

struct unqueued *unqueued_start(const struct unqueued_setup *s)
{
	struct unqueued *u = mem_alloc(sizeof(*u));
	struct alert_event event = {.type = s->type,
		.topic = event_topic_of(event_type_names[s->type]),
		.wall_ms = clock_wall_ms(),
		.data = s->data};

	*u = (struct unqueued){.tools = {.loop = s->loop, .curl = s->curl},
		.progress = json_incref(s->progress),
		.attempt = mem_array(s->n_channels + 1, sizeof(*u->attempt)),
		.done = s->done,
		.arg = s->arg};
	alert_init(&event.alert);
	for (const struct channel_conf *conf = s->channels; conf < s->channels + s->n_channels;
		conf++) {
		const struct channel c = {
			.type = channel_type_of(conf), .conf = conf, .name = conf->name};
		bool has_reach =
			s->is_quiet ? c.type->reach != REACH_WAKES : c.type->reach >= REACH_BOTH;
		if (has_reach && channel_wants(&c, &event) && !member_is_true(s->progress, c.name))
			start_attempt(u, &c, &event, s->key);
	}
	timer_init(&u->end, s->loop, unqueued_end_cb, u);
	timer_set(&u->end, u->running > 0 ? UNQUEUED_DEADLINE_MS : 0);
	return u;
}
