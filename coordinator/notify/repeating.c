// SPDX-License-Identifier: MIT
/*
 * Some receivers forget an alert that is not resent periodically. Their channels get their open
 * alerts at regular times, in messages of the type "alerts.open". These messages bypass the outbox:
 * the next round has everything again, so nothing is stored or tried again.
 */
#include "coordinator/notify/notify_internal.h"

#include "coordinator/notify/channel_view.h"
#include "proto/alert_view.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "quorate/duration.h"
#include "quorate/minmax.h"

#include <stdlib.h>

#define SLICE_MAX 50 /* alerts in a message, so that making it does not hold up the loop */
/* A round that had to wait for the database is tried again after this time. */
#define BLOCKED_ROUND_MS (5 * SECOND_MS)

/* A channel whose receiver needs open alerts resent. */
struct repeating {
	struct channel *channel;
	const struct channel_type *type;
	int64_t every_ms;
	struct timer timer; /* runs until the next round begins */
	/* Of this round: their cases, or their documents; NULL: there is no round. */
	json_t *alerts;
	size_t sent;               /* how many of them the receiver has */
	size_t n;                  /* how many are in the message that is on its way */
	bool open[SLICE_MAX];      /* which of these were open when the message was made */
	struct delivery *delivery; /* the message that is on its way; NULL: there is none */
};

static bool is_open(const json_t *alert)
{
	return alert && alert_view_of(alert).state != ALERT_CLOSED;
}

static void end_round(struct repeating *r)
{
	json_decref(r->alerts);
	r->alerts = NULL;
	r->sent = 0;
	timer_set(&r->timer, r->every_ms);
}

/* The first message about ALERT that waits for the database, or NULL. */
static const struct queued_message *first_held(const struct channel *c, const struct alert *alert)
{
	char id[ID_TEXT_SIZE];
	const struct delivery_queue *queue = NULL;
	id_format(&alert->id, id);
	if (!notify_may_send(c->notify))
		HASH_FIND_STR(c->queues, id, queue);
	return queue ? queue->first : NULL;
}

static int64_t wall_ms_of(const json_t *object, const char *name)
{
	int64_t wall_ms;
	return time_parse(value_text(object, name, ""), &wall_ms) == 0 ? wall_ms : 0;
}

/* The alert as the receiver has it before HELD; a new reference. With another kind or
 * severity, it would be a new alert there. */
static json_t *document_before(const struct queued_message *held)
{
	json_t *message = message_parse(held->content->text, false),
	       *document = json_incref(json_object_get(message, "data")),
	       *superseded = json_object_get(document, "superseded");
	size_t last = json_array_size(superseded) - 1;
	json_t *before = json_array_get(superseded, last);
	/* A change and its event read the clock separately. */
	if (held->content->type == EVENT_CHANGED && before &&
		wall_ms_of(before, "until") >= wall_ms_of(message, "timestamp") - SECOND_MS) {
		json_object_del(before, "until");
		json_object_update_recursive(document, before);
		json_array_remove(superseded, last);
	}
	json_decref(message);
	return document;
}

/* ITEM is a case or a document. A new reference; NULL: the alert has ended, or its opening waits
 * for the database. */
static json_t *document_of(const struct channel *c, json_t *item)
{
	const struct notify *n = c->notify;
	if (!json_is_string(item))
		return json_incref(item);
	const struct alert *alert = n->whole_alert(n->open_alerts_arg, json_string_value(item));
	const struct queued_message *held = alert ? first_held(c, alert) : NULL;
	if (!alert || (held && held->content->type == EVENT_OPENED))
		return NULL;
	json_t *document = held ? document_before(held) : alert_encode(alert);
	json_object_del(document, "seen_by_customer"); /* as in events */
	return document;
}

/* Replaces the next items of the round by whole documents, and removes those of which there are
 * none. */
static void complete_slice(struct repeating *r)
{
	json_t *item;
	for (r->n = 0; r->n < SLICE_MAX && (item = json_array_get(r->alerts, r->sent + r->n));) {
		json_t *alert = document_of(r->channel, item);
		if (alert) {
			json_array_set_new(r->alerts, r->sent + r->n++, alert);
			continue;
		}
		size_t last = json_array_size(r->alerts) - 1;
		json_array_set(r->alerts, r->sent + r->n, json_array_get(r->alerts, last));
		json_array_remove(r->alerts, last);
	}
}

/* The next alerts of the round as a message. */
static json_t *make_body(struct repeating *r)
{
	char now[TIME_TEXT_SIZE];
	json_t *slice = json_array();
	for (size_t i = 0; i < r->n; i++) {
		json_t *alert = json_array_get(r->alerts, r->sent + i);
		r->open[i] = is_open(alert);
		json_array_append(slice, alert);
	}
	json_t *body = json_pack("{s:s, s:s, s:{s:o}}", "type", event_type_names[EVENT_STILL_OPEN],
		"timestamp", time_format(clock_wall_ms(), now), "data", "alerts", slice);
	channel_view_apply(r->channel, body);
	return body;
}

/* An alert may have closed while the message said that it is open, and the receiver may have got
 * this message after the one about the end. So the end is sent once more. */
static void repeat_ends(struct repeating *r)
{
	for (size_t i = 0; i < r->n; i++) {
		json_t *alert = json_array_get(r->alerts, r->sent + i);
		if (r->open[i] && !is_open(alert))
			json_array_append(r->alerts, alert);
		json_array_set_new(r->alerts, r->sent + i, json_null()); /* saves memory */
	}
}

void repeating_note_end(struct channel *c, const char *case_id, const char *data)
{
	struct repeating *r = c->repeating;
	for (size_t i = 0; r && r->delivery && i < r->n; i++)
		if (text_same(member_text(json_array_get(r->alerts, r->sent + i), "case"), case_id))
			json_array_set_new(
				r->alerts, r->sent + i, json_loads(data, JSON_ALLOW_NUL, NULL));
}

static void send_slice(struct repeating *r);

static void on_slice_done(void *arg, const struct delivery_result *result)
{
	struct repeating *r = arg;
	struct channel *c = r->channel;
	r->delivery = NULL;
	if (result->outcome != DELIVERY_DONE) {
		if (c->state)
			channel_set_trouble(c, result->error);
		end_round(r);
		return;
	}
	channel_note_success(c);
	repeat_ends(r);
	r->sent += r->n;
	send_slice(r);
}

static void send_slice(struct repeating *r)
{
	struct channel *c = r->channel;
	if (!notify_may_send(c->notify) && !c->notify->repeats_from_memory) {
		end_round(r);
		timer_set(&r->timer, min_i64(r->every_ms, BLOCKED_ROUND_MS));
		return;
	}
	complete_slice(r);
	if (!c->state || r->n == 0) {
		end_round(r);
		return;
	}
	struct outgoing out = {.key = event_type_names[EVENT_STILL_OPEN],
		.message = message_without_keys(c, make_body(r)),
		.timeout_ms = c->conf->timeout_ms};
	r->delivery = r->type->start(c->state, &out, on_slice_done, r);
	json_decref(out.message);
	ensure(r->delivery); /* a type with repeat_ms always sends such messages */
}

static void begin_round(void *arg)
{
	struct repeating *r = arg;
	const struct notify *n = r->channel->notify;
	/* An alert that the planner has not sent to the channel would get no closing there. */
	r->alerts = n->open_alerts ? n->open_alerts(n->open_alerts_arg, r->channel->name)
				   : json_array();
	send_slice(r);
}

void repeating_start(struct channel *c)
{
	if (!c->type->repeat_ms)
		return;
	struct repeating *r = mem_alloc(sizeof(*r));
	r->channel = c;
	r->type = c->type;
	r->every_ms = c->type->repeat_ms(c->conf->to.object);
	timer_init(&r->timer, c->notify->loop, begin_round, r);
	timer_set(&r->timer, r->every_ms);
	c->repeating = r;
}

void repeating_stop(struct channel *c)
{
	struct repeating *r = c->repeating;
	if (!r)
		return;
	if (r->delivery)
		r->type->cancel(r->delivery);
	timer_clear(&r->timer);
	json_decref(r->alerts);
	free(r);
	c->repeating = NULL;
}
