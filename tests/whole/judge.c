// SPDX-License-Identifier: MIT
#include "tests/whole/laws.h"

#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

const char *const law_names[] = {"none", "notified", "undisturbed", "true", "agreed", "ordered",
	"runs", "reached", "spared", "obeyed", "current", "unalarmed", "total", "majority", "brief",
	"unhindered", "alike", "once", "again", "unassuming", "muted", "over", "resolved", "kept",
	NULL};

void ruling_require(
	struct ruling *r, int now_s, enum law law, bool holds, const char *rule, va_list args)
{
	r->judged[law]++;
	r->all_broken |= holds ? 0 : BIT(law);
	if (holds || r->broken)
		return;
	r->broken = law;
	r->at_s = now_s;
	r->rule = rule;
	vsnprintf(r->why, sizeof(r->why), rule, args);
}

void judge_require(struct judge *j, enum law law, bool holds, const char *rule, ...)
{
	va_list args;

	va_start(args, rule);
	ruling_require(j->ruling, j->now_s, law, holds, rule, args);
	va_end(args);
}

struct case_file *judge_case(struct judge *j, const char *id)
{
	struct case_file *c = j->cases;

	while (c < j->cases + j->n_cases && strcmp(c->id, id) != 0)
		c++;
	if (c == j->cases + j->n_cases) {
		ensure(j->n_cases++ < CASES_MAX);
		*c = (struct case_file){.subject = -1, .kind = KINDS, .since_s = -1};
		c->opened_s = c->touched_s = c->reopened_s = c->closed_s = NEVER;
		duty_init(&c->duty, 0);
		c->restored = j->restored_s != NEVER;
		snprintf(c->id, sizeof(c->id), "%s", id);
	}
	return c;
}

const struct case_file *judge_open_alert(
	const struct judge *j, int monitor, enum kind kind, int channel)
{
	for (int i = j->n_cases - 1; i >= 0; i--) {
		const struct case_file *c = &j->cases[i];
		if (c->subject == monitor && c->kind == kind && c->open & BIT(channel))
			return c;
	}
	return NULL;
}

bool judge_is_settled(const struct judge *j)
{
	return j->now_s >= j->world.started_s + UNDETERMINED_S + SLACK_S;
}

static void trace(const struct message *m)
{
	static const char *const severities[] = {"", " warning", " critical"};

	printf("#%8d %s: %s %s %s %s%s%s%s%s", m->at_s, recipient_names[m->to], m->case_id, m->name,
		m->kind == KINDS ? "?" : kind_names[m->kind], event_names[m->event],
		m->unknown ? " unknown" : severities[m->severity],
		m->good_news ? " (good news)" : "", m->lapsed ? " (lapsed)" : "",
		m->informs ? " (informs)" : "");
	if (m->since_s != -1)
		printf(" since %d", m->since_s);
	if (m->until_s != -1)
		printf(" until %d", m->until_s);
	printf(" %.*s\n", (int)strcspn(m->reason, "\n"), m->reason);
}

static void take_message(struct judge *j, struct message *m, bool traces)
{
	struct case_file *c = judge_case(j, m->case_id);
	bool unknown = c->subject == -1 || c->kind == KINDS;

	if (m->subject != -1)
		c->subject = m->subject;
	if (m->kind != KINDS && (c->kind != KIND_DOWN || m->to == TO_LOG))
		c->kind = m->kind;
	if (m->to == TO_LOG && m->event == EVENT_OPENING && m->opened_s > j->restored_s)
		c->restored = false;
	if (m->to == TO_LOG && m->kind == KIND_DOWN && c->opened_s == NEVER)
		c->opened_s = j->now_s;
	if (unknown && c->subject != -1 && c->kind != KINDS)
		cases_begin(j, c);
	m->subject = c->subject;
	if (m->kind == KINDS)
		m->kind = c->kind;
	if (traces)
		trace(m);
	/* A spent budget is news to somebody who closed the alert about its rate. */
	for (struct case_file *old = j->cases; m->exhausted && old < j->cases + j->n_cases; old++)
		if (old != c && old->kind == KIND_OBJECTIVE && old->dismissed && !old->exhausted)
			old->taken = NO;
	laws_of_message(j, m, c);
	cases_take(j, m, c);
}

static void take_action(struct judge *j, struct action a, const json_t *saw, bool traces)
{
	a.at_s = j->now_s; /* a crash happens later than it is written */
	if (traces) {
		printf("#");
		history_print_action(stdout, &a);
	}
	if (a.verb >= DO_STOP && j->now_s >= j->world.started_s + RESEND_S)
		j->stopped_s = j->now_s;
	world_apply(&j->world, &a);
	j->killed[j->now_s] |= a.verb == DO_KILL || a.verb == DO_CRASH;
	cases_act(j, &a, saw);
	knowledge_act(j, &a, saw);
	causes_act(j, &a);
}

static bool is_now(const struct judge *j, const json_t *entry)
{
	return entry && value_int(entry, "at_ms", 0) / 1000 <= j->now_s;
}

/* The entries from FIRST up to END are those of this second. Actions come first, since they are at its start. */
static void judge_second(struct judge *j, const struct history *h, const json_t *record,
	size_t first, size_t end, bool traces)
{
	struct message messages[MESSAGES_MAX];

	for (size_t i = first; i < end; i++) {
		const json_t *entry = json_array_get(record, i);
		if (json_object_get(entry, "action"))
			take_action(j, h->action[value_int(entry, "action", 0)],
				json_object_get(entry, "saw"), traces);
	}
	for (int m = 0; m < MONITORS; m++)
		knowledge_step(j, m);
	causes_step(j);
	cases_step(j);
	for (size_t i = first; i < end; i++) {
		const json_t *entry = json_array_get(record, i),
			     *saw = json_object_get(entry, "saw");
		int n = json_object_get(entry, "to") ? message_read(entry, messages) : 0;
		for (int k = 0; k < n; k++)
			take_message(j, &messages[k], traces);
		for (size_t m = 0; m < json_array_size(saw); m++)
			if (!json_is_null(json_array_get(saw, m)))
				laws_of_look(j, (int)m, json_array_get(saw, m), record);
	}
	laws_each_second(j);
}

void judge_record(const struct history *h, const json_t *record, bool traces, struct ruling *out)
{
	struct judge *j = mem_alloc(sizeof(*j));
	size_t next = 0;

	j->ruling = out;
	world_begin(&j->world, h);
	knowledge_init(j);
	causes_init(j);
	for (; j->now_s < h->end_s && !out->broken; j->now_s++) {
		size_t first = next;
		while (is_now(j, json_array_get(record, next)))
			next++;
		judge_second(j, h, record, first, next, traces);
	}
	free(j);
}
