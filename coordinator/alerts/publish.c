// SPDX-License-Identifier: MIT
/*
 * Publishes events: first they are committed together with the rest of their batch, then the
 * listeners get them, and the channels may send their messages.
 */
#include "coordinator/alerts/internal.h"

#include "coordinator/explain/json.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"
#include "proto/schema/wire.h"

#include <stdlib.h>
#include <utlist.h>

struct alert_listener {
	alert_event_fn fn;
	void *arg;
	struct alert_listener *prev, *next;
};

/* An event that the store is committing. */
struct publication {
	struct alerts *alerts;
	/* to the channels, for each type of message; borrowed until they are released */
	struct notify_posting *postings[MESSAGE_TYPES];
	json_t *event; /* NULL: TEXT has it */
	char *text;
	alert_done_fn done; /* NULL: nobody waits for the commit */
	void *arg;
	struct publication *prev, *next;
};

static void publish(struct publication *p, int64_t sequence)
{
	struct alert_listener *l, *next;

	p->alerts->ahead_of_store = sequence == 0;
	if (!p->event)
		ensure((p->event = json_loads(p->text, JSON_ALLOW_NUL, NULL)));
	DL_FOREACH_SAFE (p->alerts->listeners, l, next)
		l->fn(l->arg, sequence, p->event);
	for (size_t i = 0; i < MESSAGE_TYPES; i++)
		if (p->postings[i])
			notify_release(p->alerts->notify, p->postings[i]);
}

static void publication_free(struct publication *p)
{
	json_decref(p->event);
	free(p->text);
	free(p);
}

static void publication_done(void *arg, enum store_error error, int64_t sequence)
{
	struct publication *p = arg;

	/* A broken store does not hold an alert back: it goes on from memory. */
	DL_DELETE(p->alerts->publications, p);
	p->alerts->n_publications--;
	publish(p, sequence);
	if (p->done)
		p->done(p->arg, error);
	publication_free(p);
}

/* What DATA says now. An alert replaces the members of its document, which can be shared therefore, except for a few lists
 * that grow. */
static json_t *snapshot(const json_t *data)
{
	static const char *const growing[] = {"holds_back", "past_acts", "comments"};
	json_t *out = json_copy((json_t *)(uintptr_t)data);

	for (size_t i = 0; i < ARRAY_LEN(growing); i++) {
		const json_t *list = json_object_get(data, growing[i]);
		if (list)
			json_object_set_new(out, growing[i], json_deep_copy(list));
	}
	return out;
}

/* One event can be a different message for each channel: to those that have not seen the alert, it opens. */
static void post(
	struct publication *p, struct store_batch *b, const char *key, const struct transition *t)
{
	for (size_t i = 0; i < MESSAGE_TYPES; i++) {
		const struct notify_choice choice = {.channels = t->plan->to[i]};
		if (choice.channels.n == 0)
			continue;
		enum event_type type = i == MESSAGE_OPENING    ? EVENT_OPENED
				       : i == MESSAGE_REMINDER ? EVENT_REMINDER
							       : t->type;
		json_t *message = json_copy(p->event);
		json_object_set_new(message, "type", json_string(event_type_names[type]));
		p->postings[i] = notify_add(p->alerts->notify, b, key, t->kind, message, &choice);
		json_decref(message);
	}
}

/*
 * Channels name an event by an id of its own. The number that the store gives it would not do: an event
 * that a full disk cannot take yet is sent without one.
 */
void alerts_publish(struct alerts *a, struct store_batch *b, const struct transition *t)
{
	struct id id = id_is_zero(&t->event) ? id_new() : t->event;
	char key[ID_TEXT_SIZE];
	struct publication *p = mem_alloc(sizeof(*p));
	int64_t wall_ms = t->wall_ms;

	p->alerts = a;
	p->event = json_pack("{s:s, s:o, s:o}", "type", event_type_names[t->type], "timestamp",
		json_time(wall_ms), "data", snapshot(t->data));
	if (t->mass_flip)
		json_object_set(p->event, "mass_flip", t->mass_flip);
	if (t->lapsed || (t->plan && t->plan->result.lapsed))
		json_object_set_new(p->event, "acknowledgement_lapsed", json_true());
	p->done = t->done;
	p->arg = t->arg;
	store_add_event(b, event_type_names[t->type], &t->id, wall_ms, p->event);
	id_format(&id, key);
	if (t->plan)
		post(p, b, key, t);
	else
		p->postings[MESSAGE_UPDATE] =
			notify_add(a->notify, b, key, t->kind, p->event, NULL);
	/* In a large outage the disk can be many thousand events behind, and a tree takes several times as much as its text. */
	if (a->n_publications++ >= EVENT_TREES_MAX) {
		p->text = wire_tree(p->event);
		json_decref(p->event);
		p->event = NULL;
	}
	DL_APPEND(a->publications, p);
	store_submit_event(a->store, b, STORE_EVENTUALLY, publication_done, p);
}

void alerts_announce(struct alerts *a, enum event_type type, json_t *data)
{
	struct transition t = {.type = type,
		.wall_ms = clock_wall_ms(),
		.kind = NOTIFY_KIND_COORDINATOR,
		.data = data};

	alerts_publish(a, store_batch_new(a->store), &t);
	json_decref(data);
}

struct alert_listener *alerts_listen(struct alerts *a, alert_event_fn fn, void *arg)
{
	struct alert_listener *l = mem_alloc(sizeof(*l));

	l->fn = fn;
	l->arg = arg;
	DL_APPEND(a->listeners, l);
	return l;
}

void alerts_unlisten(struct alerts *a, struct alert_listener *l)
{
	DL_DELETE(a->listeners, l);
	free(l);
}

bool alerts_ahead_of_store(const struct alerts *a)
{
	return a->ahead_of_store;
}

void alerts_publish_end(struct alerts *a)
{
	struct publication *p, *p_next;
	struct alert_listener *l, *l_next;

	DL_FOREACH_SAFE (a->publications, p, p_next)
		publication_free(p);
	DL_FOREACH_SAFE (a->listeners, l, l_next)
		free(l);
}
