// SPDX-License-Identifier: MIT
/* Goes through the record second by second. It goes on after a broken law, so that a survey can count each law. */
#include "tests/whole/waking/bench.h"

#include "proto/base/text.h"

#include <string.h>
#include <sys/param.h>

void bench_require(
	struct bench *b, const struct concern *c, enum law law, bool holds, const char *rule, ...)
{
	struct ruling *r = b->ruling;
	bool is_first = !holds && !r->broken;
	va_list args;

	va_start(args, rule);
	ruling_require(r, b->now_s, law, holds, rule, args);
	va_end(args);
	if (!is_first)
		return;
	size_t length = strlen(r->why);
	snprintf(r->why + length, sizeof(r->why) - length, " (%s, %s%s)",
		c->receiver == PAGER ? "pager" : "push", monitor_names[c->monitor],
		c->problem == PROBLEM_THRESHOLD ? ", slow" : "");
	if (b->traces)
		printf("#%4d BROKEN: %s\n", b->now_s, r->why);
}

/* ---- actions */

/* Without a quorum, an alert shows the outage only when it wakes. */
static void take_acknowledgement(struct bench *b, int monitor)
{
	struct target *t = &b->target[monitor];

	t->acknowledged |= t->had;
	t->acknowledged_at_s = b->now_s;
	for (enum receiver r = 0; r < RECEIVERS; r++)
		debts_settle(b, &b->concern[r][monitor][PROBLEM_OUTAGE]);
	t->is_covered |= t->failing_s >= CONFIRM_S &&
			 (b->now_s - b->no_quorum_at_s > CHECKS_S ||
				 b->concern[PAGER][monitor][PROBLEM_OUTAGE].is_woken);
}

/* The last vote of a lost probe has to expire if it disputes the outage, or makes a quorum that no round can confirm. */
static void take_loss(struct bench *b, int monitor, int probe)
{
	const enum finding *found = b->target[monitor].found;
	int running = targets_count(&b->world, found).running;

	if (running > 1 &&
		(found[probe] < FINDS_503 || running == world_seats(&b->world, EXTENT_MOST)))
		for (enum receiver r = 0; r < RECEIVERS; r++)
			b->concern[r][monitor][PROBLEM_OUTAGE].total = (struct debt){0};
}

static bool is_hindrance(const struct action *a)
{
	if (a->verb >= DO_FINDS && a->verb <= DO_SERVES)
		return a->value == FINDS_403;
	return a->verb > DO_GIVEN && a->verb != DO_POWER && a->verb != DO_PAGERDUTY;
}

/* An acknowledgement in PagerDuty changes nothing here, since the laws allow for one at any time. */
static void take_action(struct bench *b, const struct action *a)
{
	bool resolves = a->verb == DO_PAGERDUTY && a->object == PAGERDUTY_RESOLVE;

	if (a->verb == DO_ACK)
		take_acknowledgement(b, a->object);
	if (a->verb == DO_STALL || a->verb >= DO_STOP)
		b->stopped_until_s = b->now_s + a->value + RETURN_S;
	if (resolves)
		json_object_clear(b->incidents);
	for (int m = 0; m < MONITORS; m++) {
		if (a->verb == DO_POWER && !a->value)
			take_loss(b, m, a->object);
		b->target[m].is_hindered |= is_hindrance(a);
		for (enum problem p = 0; p < PROBLEMS; p++)
			b->concern[PAGER][m][p].is_resolved_by_hand |= resolves;
	}
	world_apply(&b->world, a);
}

/* ---- the record */

static void take_finding(struct bench *b, const json_t *entry)
{
	struct target *t = &b->target[value_int(entry, "monitor", 0)];
	enum finding finding = (enum finding)value_int(entry, "finds", 0);
	int64_t seat = value_int(entry, "seat", 0);

	if (finding >= FINDS_503 && finding != t->found[seat])
		t->seen_at_s = b->now_s;
	t->runs += finding >= FINDS_503 && t->found[seat] < FINDS_503;
	t->found[seat] = finding;
	t->is_confirmed &= finding < FINDS_503;
	if (json_is_true(json_object_get(entry, "votes")))
		t->voted[seat] = finding;
}

static void trace_push(const json_t *body)
{
	const char *text = value_text(body, "message", "");
	size_t length = strstr(text, "\nCase: ") ? strcspn(text, "\n") : strlen(text);

	printf("    push, %s: ", value_int(body, "priority", 0) == 5 ? "LOUD" : "quiet");
	for (size_t i = 0; i < length; i++)
		putchar(text[i] == '\n' ? '|' : text[i]);
	putchar('\n');
}

static void trace(const struct bench *b, const struct history *h, const json_t *entry)
{
	const char *key = value_text(entry, "event.dedup_key", ""),
		   *action = value_text(entry, "event.event_action", "");

	if (json_object_get(entry, "action")) {
		printf("#");
		history_print_action(stdout, &h->action[value_int(entry, "action", 0)]);
	} else if (json_object_get(entry, "seat")) {
		printf("#%4d   %s from %s: %s\n", b->now_s,
			monitor_names[value_int(entry, "monitor", 0)],
			seat_names[value_int(entry, "seat", 0)],
			finding_details[value_int(entry, "finds", 0)]);
	} else if (*key) {
		printf("#%4d     pager %s: %s %s %s\n", b->now_s,
			service_names[value_int(entry, "service", 0)],
			text_same(action, "trigger") && !json_object_get(b->incidents, key)
				? "PAGE"
				: action,
			key + strlen(key) - 4, value_text(entry, "event.payload.summary", ""));
	} else if (value_int(entry, "to", 0) == TO_BOSS) {
		printf("#%4d ", b->now_s);
		trace_push(json_object_get(entry, "body"));
	} else if (json_object_get(entry, "to")) {
		printf("#%4d     log: %s %s %s %s\n", b->now_s, value_text(entry, "body.type", ""),
			value_text(entry, "body.data.monitor.name", "-"),
			value_text(entry, "body.data.kind", ""),
			value_text(entry, "body.data.severity", ""));
	}
}

static void take_entry(struct bench *b, const struct history *h, const json_t *record, size_t index)
{
	const json_t *entry = json_array_get(record, index);

	if (b->traces)
		trace(b, h, entry);
	if (json_object_get(entry, "action"))
		take_action(b, &h->action[value_int(entry, "action", 0)]);
	else if (json_object_get(entry, "seat"))
		take_finding(b, entry);
	else if (json_object_get(entry, "recovered"))
		b->target[value_int(entry, "recovered", 0)].is_confirmed = true;
	else
		receivers_take(b, record, index);
}

/* ---- time */

static void follow_installation(struct bench *b)
{
	const struct world *w = &b->world;
	int running = targets_count(w, w->finds[SHOP]).running;

	*(running >= world_seats(w, EXTENT_MOST) ? &b->quorum_at_s : &b->no_quorum_at_s) = b->now_s;
	if (running == 0)
		b->blind_until_s = b->now_s + RETURN_S;
	if (w->service[WAY_PAGER] != SERVICE_WORKS)
		b->refused_until_s[PAGER] = b->now_s + RETURN_S;
	if (w->service[WAY_CHAT] != SERVICE_WORKS)
		b->refused_until_s[PUSH] = b->now_s + RETURN_S;
	if (running == 0 && w->service[WAY_PAGER] != SERVICE_WORKS &&
		w->service[WAY_CHAT] != SERVICE_WORKS)
		b->cut_off_until_s = b->now_s + RETURN_S + CHECKS_S;
	b->has_page_failed &= b->now_s < b->cut_off_until_s;
}

static void follow_concern(struct bench *b, struct concern *c)
{
	bool is_ready = bench_is_watching(b) && b->now_s >= b->refused_until_s[c->receiver] &&
			!bench_is_muted(b, c->monitor);
	unsigned traits = targets_traits(&b->world, b->world.finds[c->monitor]);

	c->ready_s = is_ready ? c->ready_s + 1 : 0;
	c->lacked |= traits ? ALL_TRAITS & ~traits : 0;
	c->was_left_out &= traits != 0;
	endings_each_second(b, c);
	debts_each_second(b, c);
}

static void follow_monitor(struct bench *b, int monitor)
{
	targets_follow(b, monitor);
	for (enum problem p = 0; p < PROBLEMS; p++) {
		follow_concern(b, &b->concern[PAGER][monitor][p]);
		if (b->world.with[WITH_PUSH])
			follow_concern(b, &b->concern[PUSH][monitor][p]);
	}
}

static void begin_monitor(struct bench *b, int monitor)
{
	targets_init(&b->target[monitor]);
	for (enum receiver r = 0; r < RECEIVERS; r++)
		for (enum problem p = 0; p < PROBLEMS; p++)
			b->concern[r][monitor][p] = (struct concern){.receiver = r,
				.monitor = monitor,
				.problem = p,
				.first_woken_at_s = LONG_AGO,
				.woken_at_s = LONG_AGO};
}

void guarantees_judge(
	const struct history *h, const json_t *record, bool traces, struct ruling *out)
{
	struct bench b = {.ruling = out,
		.history = h,
		.traces = traces,
		.incidents = json_object(),
		.pushed_at_s = LONG_AGO};
	const json_t *entry;

	world_begin(&b.world, h);
	for (int m = 0; m < MONITORS; m++)
		begin_monitor(&b, m);
	for (size_t next = 0; b.now_s < h->end_s; b.now_s++) {
		while ((entry = json_array_get(record, next)) &&
			value_int(entry, "at_ms", 0) / 1000 <= b.now_s)
			take_entry(&b, h, record, next++);
		follow_installation(&b);
		for (int m = 0; m < MONITORS; m++)
			if (world_has(&b.world, m))
				follow_monitor(&b, m);
	}
	json_decref(b.incidents);
}
