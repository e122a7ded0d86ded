// SPDX-License-Identifier: MIT
/*
 * Keeps the incidents of both services as PagerDuty does, and reads nothing but its requests.
 *
 * resolved  In the end, no incident is open. No request has a key that was replaced.
 * kept      An outage has an incident at each service that a route leads to. During the first
 *           outage, a service that never lacks a channel gets no resolve, and no second page
 *           through the same channel. A new key or name is followed by a trigger. After the
 *           removal of a pager, a resolve for a key that has no incident is allowed.
 *
 * The coordinator cannot reach a removed channel after its key was replaced, or after a stop that
 * came before its copy was stored. Incidents that are open at either may stay open.
 */
#include "tests/whole/incidents/incidents.h"

#include "proto/base/text.h"

#include <string.h>

#define PAGE_S    300 /* the interval, wake_after, the confirmation, and a retry */
#define REPEAT_S  90  /* for a repeated trigger, also after a restart */
#define SETTLED_S 1400

struct service_state {
	json_t *open;     /* by key: whether the incident may stay open */
	json_t *pages;    /* by monitor: its key in the first outage */
	int served_s;     /* for how long the coordinator has had to page it, and could */
	int changed_at_s; /* a new key or name still lacks its trigger; 0: none does */
	int changed_served_s;
	int token_at_s, replaced_at_s; /* of the last CHANGE_TOKEN and CHANGE_REPLACE */
	bool has_removed_pager;
	bool has_lost_channel; /* one was removed, or renamed without a trace */
	bool has_new_channel;  /* which pages by itself */
};

struct tool {
	struct ruling *ruling;
	struct world world;
	struct service_state service[PAGERS];
	int now_s, outages, works_s;
	bool is_acknowledged, traces;
};

static void PRINTF_LIKE(4, 5)
	require(struct tool *t, enum law law, bool holds, const char *rule, ...)
{
	va_list args;

	va_start(args, rule);
	ruling_require(t->ruling, t->now_s, law, holds, rule, args);
	va_end(args);
}

static bool is_failing(const struct tool *t)
{
	return t->world.finds[SHOP][0] >= FINDS_503;
}

static bool is_routed(const struct world *w, int service)
{
	for (int i = 0; i < PAGERS; i++)
		if (pagers_service(w, i) == service && w->pager[i].is_configured &&
			!w->pager[i].is_unrouted)
			return true;
	return false;
}

static void excuse_open_incidents(struct service_state *s)
{
	const char *key;
	json_t *may_stay;

	json_object_foreach (s->has_lost_channel ? s->open : NULL, key, may_stay)
		json_object_set_new(s->open, key, json_true());
}

static void take_change(struct tool *t, const struct action *a)
{
	struct service_state *s = &t->service[pagers_service(&t->world, a->object)];
	const struct pager *p = &t->world.pager[a->object];
	bool is_new =
		a->value == CHANGE_TOKEN || a->value == CHANGE_RENAME || a->value == CHANGE_REPLACE;

	if (a->value == CHANGE_TOKEN)
		excuse_open_incidents(s);
	s->has_removed_pager |= a->value == CHANGE_REMOVE;
	s->has_lost_channel |= a->value == CHANGE_REMOVE || a->value == CHANGE_REPLACE;
	s->has_new_channel |= json_object_size(s->pages) > 0 && !is_new;
	s->has_new_channel |= a->value == CHANGE_ADD;
	s->token_at_s = a->value == CHANGE_TOKEN ? t->now_s : s->token_at_s;
	s->replaced_at_s = a->value == CHANGE_REPLACE ? t->now_s : s->replaced_at_s;
	/* With both a new name and a new address, and no `formerly`, it is another channel. */
	s->has_new_channel |= t->now_s - s->token_at_s <= 1 && t->now_s - s->replaced_at_s <= 1;
	s->changed_at_s = is_new && !p->is_unrouted && json_object_size(s->open) > 0 ? t->now_s : 0;
	s->changed_served_s = 0;
}

static void take_action(struct tool *t, const struct action *a)
{
	bool was_failing = is_failing(t);

	if (t->traces) {
		printf("#");
		history_print_action(stdout, a);
	}
	if (a->verb == DO_PAGER)
		take_change(t, a);
	for (int i = 0; a->verb >= DO_STOP && i < PAGERS; i++)
		excuse_open_incidents(&t->service[i]);
	t->is_acknowledged |= a->verb == DO_ACK;
	world_apply(&t->world, a);
	t->outages += is_failing(t) && !was_failing;
}

static void take_trigger(struct tool *t, struct service_state *s, const json_t *event)
{
	const char *key = value_text(event, "dedup_key", ""),
		   *monitor = value_text(event, "payload.source", "");
	const char *first = json_string_value(json_object_get(s->pages, monitor));

	if (first && t->outages == 1 && !s->has_new_channel)
		require(t, LAW_KEPT, text_same(first, key), "an outage pages under a second key");
	json_object_set_new(s->pages, monitor, json_string(key));
	json_object_set_new(s->open, key, json_false());
	s->changed_at_s = 0;
}

static void take_request(struct tool *t, const json_t *entry)
{
	const json_t *event = json_object_get(entry, "event");
	const char *action = value_text(event, "event_action", ""),
		   *key = value_text(event, "dedup_key", ""),
		   *routing_key = value_text(event, "routing_key", "");
	int service = routing_key[0] - 'a';
	struct service_state *s = &t->service[service];
	char present[ROUTING_KEY_SIZE];

	if (t->traces)
		printf("#%4d     service %c, key %s, %s: %s %s %s\n", t->now_s, routing_key[0],
			routing_key + ROUTING_KEY_SIZE - 3,
			service_names[value_int(entry, "service", 0)], action, key,
			value_text(event, "payload.summary", ""));
	/* The change of a secret is recorded before the coordinator gets it. */
	if (t->now_s > s->token_at_s)
		require(t, LAW_RESOLVED,
			text_same(routing_key, pagers_routing_key(&t->world, service, present)),
			"a request has a routing key that was replaced");
	/* A request that hangs has arrived, and only its response is lost. */
	if (value_int(entry, "service", 0) == SERVICE_FAILS)
		return;
	if (text_same(action, "trigger"))
		take_trigger(t, s, event);
	if (!text_same(action, "resolve"))
		return;
	/* A failed trigger may have opened an incident, so a removed pager resolves its key. */
	bool is_precaution = s->has_removed_pager && !json_object_get(s->open, key);
	if (t->outages == 1 && is_failing(t) && !s->has_new_channel && !is_precaution)
		require(t, LAW_KEPT, false, "the incident of an outage is resolved");
	json_object_del(s->open, key);
}

static void judge_second(struct tool *t, int service)
{
	struct service_state *s = &t->service[service];
	bool is_served = is_failing(t) && is_routed(&t->world, service) && !t->is_acknowledged &&
			 t->world.service[WAY_PAGER] == SERVICE_WORKS &&
			 t->now_s >= t->world.started_s;

	s->served_s = is_served ? s->served_s + 1 : 0;
	s->changed_served_s = is_served ? s->changed_served_s + 1 : 0;
	if (s->served_s > PAGE_S)
		require(t, LAW_KEPT, json_object_size(s->open) > 0, "an outage has no incident");
	if (s->changed_at_s != 0 && t->outages == 1)
		require(t, LAW_KEPT, s->changed_served_s < REPEAT_S,
			"the change in second %d is followed by no trigger", s->changed_at_s);
}

static void judge_end(struct tool *t, const struct service_state *s)
{
	const char *key;
	json_t *may_stay;

	require(t, LAW_RESOLVED, true, "the end is judged");
	json_object_foreach (s->open, key, may_stay)
		require(t, LAW_RESOLVED, json_is_true(may_stay), "the incident %s stays open", key);
}

void incidents_judge(const struct history *h, const json_t *record, bool traces, struct ruling *out)
{
	struct tool t = {.ruling = out, .traces = traces};
	const json_t *entry;

	world_begin(&t.world, h);
	for (int i = 0; i < PAGERS; i++)
		t.service[i] =
			(struct service_state){.open = json_object(), .pages = json_object()};
	for (size_t next = 0; t.now_s < h->end_s; t.now_s++) {
		for (; (entry = json_array_get(record, next)) &&
			value_int(entry, "at_ms", 0) / 1000 <= t.now_s;
			next++)
			if (json_object_get(entry, "action"))
				take_action(&t, &h->action[value_int(entry, "action", 0)]);
			else if (json_object_get(entry, "event"))
				take_request(&t, entry);
		bool works = !is_failing(&t) && t.world.service[WAY_PAGER] == SERVICE_WORKS;
		t.works_s = works ? t.works_s + 1 : 0;
		for (int i = 0; i < PAGERS; i++)
			judge_second(&t, i);
	}
	for (int i = 0; i < PAGERS; i++) {
		if (t.works_s >= SETTLED_S)
			judge_end(&t, &t.service[i]);
		json_decref(t.service[i].open);
		json_decref(t.service[i].pages);
	}
}
