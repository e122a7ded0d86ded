// SPDX-License-Identifier: MIT
/* Walks through the record of a history of the last mile, second by second. */
#include "tests/whole/last_mile/laws.h"

#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>

void court_require(struct court *c, enum law law, bool holds, const char *rule, ...)
{
	va_list args;

	va_start(args, rule);
	ruling_require(c->ruling, c->now_s, law, holds, rule, args);
	va_end(args);
}

static int second_of(const json_t *entry)
{
	return (int)(value_int(entry, "at_ms", 0) / 1000);
}

static void print_line(const char *text)
{
	for (; *text; text++)
		if (*text != '\r')
			putchar(*text == '\n' ? '|' : *text);
	putchar('\n');
}

static void trace(const json_t *entry)
{
	const json_t *body = json_object_get(entry, "body");
	enum service service = (enum service)value_int(entry, "service", SERVICE_WORKS);
	int way = (int)value_int(entry, "way", value_int(entry, "call", 0));
	const char *key = value_text(entry, "key", NULL),
		   *text = value_text(entry, "text", "(the call ends)");

	printf("#%8d ", second_of(entry));
	if (body) {
		printf("log: %s %s %s %s\n", value_text(body, "type", ""),
			value_text(body, "data.monitor.name", ""),
			value_text(body, "data.kind", ""), value_text(body, "data.state", ""));
		return;
	}
	printf("%s%s%s: ", way_names[way], service ? " " : "",
		service ? service_names[service] : "");
	if (key)
		printf("(presses %s)\n", key);
	else if (way == WAY_PAGER)
		printf("%s %s %s\n", value_text(entry, "event.event_action", ""),
			value_text(entry, "event.dedup_key", ""),
			value_text(entry, "event.payload.summary", ""));
	else
		print_line(*text || json_object_get(entry, "call") ? text : "(rings)");
}

/* A call does not outlast the coordinator, and has to be repeated. A message that was in flight may be. */
static void take_stop(struct court *c)
{
	for (struct line *line = c->line; line < c->line + WAYS; line++) {
		line->calling = false;
		line->repeats |= c->now_s <= line->accepted_s + 1 || c->now_s <= line->failed_s + 1;
	}
}

static void take_action(struct court *c, struct action a, bool traces)
{
	a.at_s = c->now_s; /* a crash happens later than it is written */
	if (traces) {
		printf("#");
		history_print_action(stdout, &a);
	}
	world_apply(&c->world, &a);
	if (a.verb == DO_ACK && a.object < MONITORS &&
		!(a.object == WIKI && c->world.with[WITH_CUSTOMER_ACKS]))
		c->trouble[a.object].ack_may_s = c->now_s;
	if (a.verb == DO_RECEIVER)
		c->line[a.object].working_s = c->now_s;
	if (a.verb >= DO_STOP)
		take_stop(c);
}

static void take_event(struct court *c, const json_t *body)
{
	const char *type = value_text(body, "type", "");

	if (strncmp(type, "alert.", strlen("alert.")) == 0)
		needs_take_event(c, body);
	if (strcmp(type, "alert.action") == 0 && c->actions_due > 0)
		c->actions_due--;
}

/* Within a second, causes are judged before their effects, although an action is recorded after its request. */
enum turn { TURN_CAUSE, TURN_EVENT, TURN_MESSAGE, TURN_STOP, TURNS };

static enum turn turn_of(const json_t *entry, const struct action *a)
{
	if (a)
		return a->verb >= DO_STOP ? TURN_STOP : TURN_CAUSE;
	return json_object_get(entry, "key")    ? TURN_CAUSE
	       : json_object_get(entry, "body") ? TURN_EVENT
						: TURN_MESSAGE;
}

static void take_entry(struct court *c, const json_t *entry, bool traces)
{
	if (traces)
		trace(entry);
	if (json_object_get(entry, "way"))
		delivery_take(c, entry);
	else if (json_object_get(entry, "call"))
		keys_take_call(c, entry);
	else
		take_event(c, json_object_get(entry, "body"));
}

static void judge_second(struct court *c, const struct history *h, const json_t *record,
	size_t first, size_t end, bool traces)
{
	if (c->now_s == HANDOVER_S) /* it may precede the actions of its second */
		needs_follow(c);
	for (enum turn turn = 0; turn < TURNS; turn++) {
		for (size_t i = first; i < end; i++) {
			const json_t *entry = json_array_get(record, i);
			int64_t index = value_int(entry, "action", -1);
			const struct action *a = index == -1 ? NULL : &h->action[index];
			if (turn_of(entry, a) != turn)
				continue;
			if (a)
				take_action(c, *a, traces);
			else
				take_entry(c, entry, traces);
			if (turn == TURN_MESSAGE || json_object_get(entry, "key"))
				needs_follow(c);
		}
		if (c->has_partial_outage)
			return;
		if (turn == TURN_EVENT)
			needs_follow(c);
	}
	delivery_each_second(c);
	keys_each_second(c);
	needs_pass_second(c);
}

/* The watchdog reports only after a message has been overdue for minutes, so its report replaces an earlier ruling. */
static void judge_watchdog(struct court *c, const json_t *record)
{
	const json_t *entry;
	size_t i;

	c->ruling->judged[LAW_UNALARMED]++;
	json_array_foreach (record, i, entry) {
		if (strcmp(value_text(entry, "body.type", ""), "coordinator.degraded") != 0 ||
			!value_at(entry, "body.data.notifications"))
			continue;
		c->ruling->broken = LAW_NONE;
		c->now_s = second_of(entry);
		court_require(
			c, LAW_UNALARMED, false, "the watchdog reports overdue notifications");
		return;
	}
}

void last_mile_judge(const struct history *h, const json_t *record, bool traces, struct ruling *out)
{
	struct court *c = mem_alloc(sizeof(*c));
	size_t next = 0;

	c->ruling = out;
	world_begin(&c->world, h);
	for (enum way way = 0; way < WAYS; way++) {
		c->line[way].accepted_s = c->line[way].failed_s = NEVER;
		for (struct trouble *t = c->trouble; t < c->trouble + MONITORS; t++)
			t->tie[way].needed_s = t->closed_s = t->ack_may_s = t->ack_due_s = NEVER;
	}
	for (; c->now_s < h->end_s && !out->broken && !c->has_partial_outage; c->now_s++) {
		size_t first = next;
		while (next < json_array_size(record) &&
			second_of(json_array_get(record, next)) <= c->now_s)
			next++;
		judge_second(c, h, record, first, next, traces);
	}
	judge_watchdog(c, record);
	free(c);
}
