// SPDX-License-Identifier: MIT
/*
 * Publishes events: first they are committed together with the rest of their batch, then the
 * listeners get them, and the channels may send their messages.
 */
#include "coordinator/alerts/internal.h"

#include "coordinator/alerts/episodes.h"
#include "coordinator/alerts/own_recipients.h"
#include "coordinator/alerts/position.h"
#include "coordinator/alerts/provider.h"
#include "coordinator/alerts/shared_incidents.h"
#include "coordinator/explain/audience.h"
#include "coordinator/messages/effect.h"
#include "proto/alert_closing.h"
#include "proto/base/clock.h"
#include "proto/base/lists.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"
#include "proto/schema/wire.h"
#include "quorate/attr.h"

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
	/* The event's entries in the outbox; borrowed until notify_release(). */
	struct notify_posting **postings;
	size_t n_postings;
	enum event_type type;
	char *organization;
	char *text; /* the event as JSON; NULL: notifications without an event */
	bool urgent;
	alert_done_fn done; /* NULL: nobody waits for the commit */
	void *arg;
	struct publication *prev, *next;
};

static void release_postings(const struct publication *p)
{
	for (size_t k = 0; k < p->n_postings; k++)
		if (p->postings[k])
			notify_release(p->alerts->notify, p->postings[k]);
}

static void notify_listeners(struct publication *p, int64_t sequence)
{
	const struct published_event event = {p->type, p->organization, p->urgent, p->text};
	struct alert_listener *l, *next;

	p->alerts->ahead_of_store = sequence == 0;
	if (sequence != 0)
		position_advance(p->alerts, p->organization, sequence);
	DL_FOREACH_SAFE (p->alerts->listeners, l, next)
		l->fn(l->arg, sequence, &event);
}

static void publication_free(struct publication *p)
{
	free(p->organization);
	free(p->text);
	free(p->postings);
	free(p);
}

static void publication_done(void *arg, enum store_error error, int64_t sequence)
{
	struct publication *p = arg;

	/* Publish even if the commit has failed: alerting then continues from memory. */
	DL_DELETE(p->alerts->publications, p);
	p->alerts->n_publications--;
	if (p->text)
		notify_listeners(p, sequence);
	release_postings(p);
	if (p->done)
		p->done(p->arg, error);
	publication_free(p);
}

/* Adds EVENT, whose data has the JSON text DATA, to B. */
static struct publication *publication_new(
	struct alerts *a, struct store_batch *b, const struct alert_event *event, const char *data)
{
	struct publication *p = mem_alloc(sizeof(*p));

	p->alerts = a;
	p->type = event->type;
	p->organization = mem_strdup(event->alert.organization);
	p->urgent = event->alert.severity == SEVERITY_CRITICAL && effect_of(event) == EFFECT_WAKES;
	p->text = alert_event_text(event, data);
	DL_APPEND(a->publications, p);
	a->n_publications++;
	store_add_event(b, event, p->text);
	return p;
}

static void add_posting(struct publication *p, struct notify_posting *posting)
{
	p->postings = mem_resize(p->postings, p->n_postings + 1, sizeof(struct notify_posting *));
	p->postings[p->n_postings++] = posting;
}

/*
 * Queues a separate MESSAGE for CHANNEL, if that pager needs one, and returns whether it does.
 * No other channel must see its incident.
 */
static bool queue_for_pager(struct publication *p, struct store_batch *b, const char *key,
	struct alert_event message, const char *data, char **channel)
{
	const struct open_alert *alert = alert_find_by_id_or_case(p->alerts, message.alert.case_id);
	const struct planner_recipient *one = alert ? history_find(alert->history, *channel) : NULL;
	const struct notify_choice pager = {.channels = {channel, 1}};

	if (!one)
		return false;
	json_t *incident = shared_incidents_encode(p->alerts, alert, *channel);
	char *own_data = NULL, removed[] = CLOSED_CHANNEL_REMOVED,
	     abandoned[] = CLOSED_INCIDENT_OVER;

	message.incident = incident;
	message.repeats_trigger = message.type == EVENT_OPENED && one->repeats_opening;
	/* Without a reason, the closing would report a recovery. */
	if (message.type == EVENT_CLOSED && (one->is_removed_pager || one->is_abandoned) &&
		message.alert.state != ALERT_CLOSED) {
		message.alert.closed_because = one->is_removed_pager ? removed : abandoned;
		data = own_data = alert_text(&message.alert);
	}
	bool is_separate = incident || message.repeats_trigger || own_data;
	if (is_separate)
		add_posting(p, notify_add(p->alerts->notify, b, key, &message, data, &pager));
	json_decref(incident);
	free(own_data);
	return is_separate;
}

static void queue_for_channels(struct publication *p, struct store_batch *b, const char *key,
	const struct alert_event *message, const char *data, const struct strings *channels)
{
	struct notify_choice others = {0};

	for (size_t i = 0; i < channels->n; i++)
		if (!episodes_defer_closing(p->alerts, b, key, message, channels->item[i]) &&
			!queue_for_pager(p, b, key, *message, data, &channels->item[i]))
			strings_add(&others.channels, channels->item[i]);
	add_posting(p, notify_add(p->alerts->notify, b, key, message, data, &others));
	free(others.channels.item);
}

/*
 * If only the customer has acknowledged the alert, the provider's channels get provider_view(). Its
 * pagers and phones learn of that acknowledgement only with their next page.
 */
static void queue_for_customer_and_provider(struct publication *p, struct store_batch *b,
	const char *key, const struct open_alert *alert, struct alert_event message,
	const char *data, const struct strings *channels)
{
	struct strings providers = {0}, others = {0};

	if (!alert || !alert_awaits_provider(&alert->doc)) {
		queue_for_channels(p, b, key, &message, data, channels);
		return;
	}
	bool is_ack = message.type == EVENT_ACKNOWLEDGED;
	for (size_t i = 0; i < channels->n; i++) {
		char *channel = channels->item[i];
		if (provider_state_for_recipient(alert, history_find(alert->history, channel)) !=
			ALERT_OPEN)
			strings_add(&others, channel);
		else if (!is_ack || message.wakes || !notify_only_wakes(p->alerts->notify, channel))
			strings_add(&providers, channel);
	}
	queue_for_channels(p, b, key, &message, data, &others);
	/* If an escalation step is due in the same planner run, send its page as a reminder. */
	if (is_ack && message.wakes)
		message.type = EVENT_REMINDER;
	message.alert = provider_view(&alert->doc);
	char *view = alert_text(&message.alert);
	queue_for_channels(p, b, key, &message, view, &providers);
	free(view);
	free(providers.item);
	free(others.item);
}

/* Outsiders (law 6 of planner.h) get neither the details of the alert nor its comments. */
static void queue_by_audience(struct publication *p, struct store_batch *b, const char *key,
	struct alert_event message, const char *data, const struct strings *channels)
{
	const struct open_alert *alert = alert_find_by_id_or_case(p->alerts, message.alert.case_id);
	struct strings outsiders = {}, others = {};

	for (size_t i = 0; i < channels->n; i++) {
		const struct planner_recipient *one =
			alert ? history_find(alert->history, channels->item[i]) : nullptr;
		strings_add(one && one->is_outsider ? &outsiders : &others, channels->item[i]);
	}
	queue_for_customer_and_provider(p, b, key, alert, message, data, &others);
	if (outsiders.n > 0 && !audience_is_comment(&message)) {
		message.alert = audience_without_details(&message.alert);
		char *view = alert_text(&message.alert);
		queue_for_channels(p, b, key, &message, view, &outsiders);
		free(view);
	}
	free(outsiders.item);
	free(others.item);
}

/* An update has the type of the EVENT that caused it. */
static enum event_type event_type_of_message(enum planner_message message, enum event_type event)
{
	switch (message) {
	case MESSAGE_OPENING:
		return EVENT_OPENED;
	case MESSAGE_REMINDER:
		return EVENT_REMINDER;
	case MESSAGE_CLOSING:
		return EVENT_CLOSED;
	case MESSAGE_WAKING:
		return EVENT_CHANGED;
	default:
		return event;
	}
}

/*
 * The message type can differ by channel. For example, a channel that has not seen the alert gets
 * an opening, whatever the event.
 */
static void queue_planned_messages(struct publication *p, struct store_batch *b,
	struct alert_event message, const char *data, const struct transition *t)
{
	/*
	 * The store's sequence number cannot serve as the key, because an event has none while the
	 * disk is full.
	 */
	const struct id id = id_is_zero(&t->event) ? id_new() : t->event;
	char key[ID_TEXT_SIZE];

	id_format(&id, key);
	for (size_t i = 0; i < (size_t)2 * MESSAGE_TYPES; i++) {
		const enum planner_message type = i / 2;
		const bool wakes = i % 2 == 0;
		const struct notify_choice choice = {.channels = t->plan->to[type][wakes]};
		if (choice.channels.n == 0)
			continue;
		message.type = event_type_of_message(type, t->type);
		effect_mark(&message, wakes);
		queue_by_audience(p, b, key, message, data, &choice.channels);
	}
}

void alerts_publish(struct alerts *a, struct store_batch *b, const struct alert *alert,
	const char *data, const struct transition *t)
{
	struct alert_event event = {.type = t->type,
		.topic = TOPIC_ALERT,
		.wall_ms = t->wall_ms,
		.alert = *alert,
		.mass_flip = t->mass_flip,
		.lapsed = t->lapsed || t->plan->result.lapsed || t->plan->result.caught_up_lapse};
	char *plain = NULL;

	if (alert->seen_by_customer) { /* events do not expose this flag */
		event.alert.seen_by_customer = false;
		data = plain = alert_text(&event.alert);
	}
	struct publication *p = publication_new(a, b, &event, data);

	p->done = t->done;
	p->arg = t->arg;
	queue_planned_messages(p, b, event, data, t);
	free(plain);
	store_submit_event(a->store, b, STORE_EVENTUALLY, publication_done, p);
}

static void posted_cb(void *p, enum store_error error)
{
	publication_done(p, error, 0);
}

/* DATA is the JSON text of the data of MESSAGE. */
static void post(struct alerts *a, const struct alert_event *message, const char *data,
	const struct notify_choice *choice)
{
	struct publication *p = mem_alloc(sizeof(*p));
	struct store_batch *b = store_batch_new(a->store);
	const struct id id = id_new();
	char key[ID_TEXT_SIZE];

	p->alerts = a;
	DL_APPEND(a->publications, p);
	a->n_publications++;
	add_posting(p, notify_add(a->notify, b, id_format(&id, key), message, data, choice));
	store_submit(a->store, b, STORE_EVENTUALLY, posted_cb, p);
}

void alerts_post(
	struct alerts *a, const struct alert_event *message, const struct strings *channels)
{
	char *data = alert_text(&message->alert);

	post(a, message, data, &(struct notify_choice){.channels = *channels});
	free(data);
}

static struct alert_event coordinator_event(enum event_type type, json_t *data)
{
	struct alert_event event = {.type = type,
		.topic = event_topic_of(event_type_names[type]),
		.wall_ms = clock_wall_ms(),
		.data = data};

	alert_init(&event.alert);
	return event;
}

/* The recipients in `default`, which DATA may list, are only informed in any case. */
static void publish_coordinator_event(
	struct alerts *a, enum event_type type, json_t *data, bool is_quiet)
{
	const struct notify_choice readers = {.reaches = 1U << REACH_PROGRAM | 1U << REACH_INFORMS},
				   pushes = {.reaches = 1U << REACH_BOTH};
	struct alert_event event = coordinator_event(type, data);
	struct store_batch *b = store_batch_new(a->store);
	const struct id id = id_new();
	char key[ID_TEXT_SIZE], *text;

	own_recipients_add(a, data);
	is_quiet = is_quiet && !json_object_get(data, "recipients");
	text = wire_tree(data);
	struct publication *p = publication_new(a, b, &event, text);

	id_format(&id, key);
	add_posting(p, notify_add(a->notify, b, key, &event, text, is_quiet ? &readers : NULL));
	if (is_quiet) {
		effect_mark(&event, false);
		add_posting(p, notify_add(a->notify, b, key, &event, text, &pushes));
	}
	store_submit_event(a->store, b, STORE_EVENTUALLY, publication_done, p);
	free(text);
	json_decref(data);
}

void alerts_publish_coordinator_event(struct alerts *a, enum event_type type, json_t *data)
{
	publish_coordinator_event(a, type, data, false);
}

void alerts_publish_quiet_coordinator_event(struct alerts *a, enum event_type type, json_t *data)
{
	publish_coordinator_event(a, type, data, true);
}

void alerts_post_coordinator_page(struct alerts *a, enum event_type type, json_t *data)
{
	struct alert_event message = coordinator_event(type, data);
	struct notify_choice choice = {.reaches = 1U << REACH_WAKES};

	/* In `default`, a channel that only wakes is a recipient only if no other one is. */
	own_recipients_add(a, data);
	if (!json_object_get(data, "recipients"))
		choice.reaches |= 1U << REACH_BOTH;
	effect_mark(&message, type == EVENT_DEGRADED);
	char *text = wire_tree(data);

	post(a, &message, text, &choice);
	free(text);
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

bool alerts_has_backlog(const struct alerts *a)
{
	return a->n_publications >= ALERTS_BACKLOG_EVENTS;
}

void alerts_publish_cleanup(struct alerts *a)
{
	struct publication *p, *p_next;
	struct alert_listener *l, *l_next;

	DL_FOREACH_SAFE (a->publications, p, p_next)
		publication_free(p);
	DL_FOREACH_SAFE (a->listeners, l, l_next)
		free(l);
}
