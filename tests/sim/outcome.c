// SPDX-License-Identifier: MIT
/*
 * Alerts are taken from the coordinator's events, and states and seats from its API. Neither shows
 * the bursts of a monitor or an alert that was left out, so those are counted where they are decided.
 */
#include "tests/sim/outcome.h"

#include "coordinator/verdicts/internal.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "tests/sim/scn_reader.h"
#include "tests/sim/setup.h"
#include "tests/whole/client.h"
#include "tests/whole/machine.h"

#include <dlfcn.h>
#include <stdio.h>
#include <string.h>

static const struct scn *scn;
static struct outcome *out;
static struct alerts *alerts;
static struct alert_listener *listener;

void outcome_begin(const struct scn *s, struct outcome *o)
{
	scn = s;
	out = o;
}

static void require(bool holds, const char *otherwise)
{
	if (!holds && !out->broken[0])
		snprintf(out->broken, sizeof(out->broken), "at %.3f s: %s",
			(double)machine_now_ms() / 1000, otherwise);
}

/* ---- alerts */

static bool is_in_maintenance(int monitor)
{
	int64_t now_ms = machine_now_ms();

	for (const struct scn_step *step = scn->step; step < scn->step + scn->n_steps; step++)
		if (step->what == AT_MAINTENANCE && step->at_ms < now_ms &&
			now_ms < step->at_ms + step->duration_ms &&
			(step->monitor == SCN_ALL || step->monitor == monitor))
			return true;
	return false;
}

static struct record *record_open(const struct alert *a)
{
	struct record new = {.id = a->id,
		.kind = a->kind,
		.monitor = a->monitor.name ? reader_find_monitor(scn, a->monitor.name) : SCN_ALL,
		.probe = setup_find_probe(a->probe.name),
		.opened_at_ms = machine_now_ms(),
		.closed_at_ms = INT64_MAX};

	for (const struct record *r = out->record; r < out->record + out->n_records; r++)
		require(r->closed_at_ms != INT64_MAX || r->kind != new.kind ||
				r->monitor != new.monitor || r->probe != new.probe,
			"a second alert opens while one is open");
	require(new.monitor == SCN_ALL || !is_in_maintenance(new.monitor),
		"an alert opens in maintenance");
	ensure(out->n_records < OUTCOME_RECORDS_MAX);
	out->record[out->n_records] = new;
	return &out->record[out->n_records++];
}

static void follow_alert(enum event_type type, const struct alert *a)
{
	struct record *r = NULL;

	for (int i = 0; i < out->n_records; i++)
		if (id_equal(&out->record[i].id, &a->id) &&
			out->record[i].closed_at_ms == INT64_MAX)
			r = &out->record[i];
	require((type == EVENT_OPENED) == !r,
		"the events of an alert do not begin with one opening");
	if (r && r->kind != a->kind) {
		r->closed_at_ms = machine_now_ms();
		r->promoted = true;
		r = NULL;
	}
	if (!r)
		r = record_open(a);
	if (type == EVENT_CLOSED) {
		r->closed_at_ms = machine_now_ms();
		return;
	}
	r->severity = a->severity;
	r->severities |= 1U << a->severity;
}

static void event_cb(void *arg UNUSED, int64_t sequence UNUSED, const struct published_event *event)
{
	json_t *message = json_loads(event->text, 0, NULL);
	struct alert_event e;

	alert_event_decode(message, &e);
	if (e.topic == TOPIC_ALERT)
		follow_alert(e.type, &e.alert);
	alert_event_clear(&e);
	json_decref(message);
}

REPLACES void verdicts_start(struct verdicts *v)
{
	alerts = v->c->alerts;
	listener = alerts_listen(alerts, event_cb, NULL);
	((void (*)(struct verdicts *))dlsym(RTLD_NEXT, __func__))(v);
}

void outcome_pause(void)
{
	alerts_unlisten(alerts, listener);
}

/* ---- decisions */

REPLACES void carry_out_actions(struct watched_monitor *wd, const struct watch_actions *actions)
{
	static void (*real)(struct watched_monitor * wd, const struct watch_actions *actions);

	for (const struct watch_action *a = actions->item; a < actions->item + actions->n; a++) {
		int monitor = reader_find_monitor(scn, wd->entry->m.name);
		bool alerts_people =
			a->type == WATCH_OPEN || a->type == WATCH_CHANGE || a->type == WATCH_CLOSE;
		require(!alerts_people || !wd->w->held, "an alert changes during a hold");
		if (monitor == SCN_ALL) /* a command has added it */
			continue;
		out->bursts[monitor] += a->type == WATCH_ORDER_BURST;
		if (a->type == WATCH_OPEN && a->explained)
			out->explained[monitor][a->kind]++;
	}
	if (!real)
		real = (void (*)(struct watched_monitor *, const struct watch_actions *))dlsym(
			RTLD_NEXT, __func__);
	real(wd, actions);
}

/* ---- the API */

static bool shows(const struct scn_expect *e, int monitor)
{
	json_t *explanation = setup_explain(monitor);
	const json_t *case_ = setup_entry(explanation, "quarantine", e->probe);
	bool replaced = json_is_true(json_object_get(case_, "replaced")), is;

	if (e->what == EXPECT_STATE)
		is = text_same(value_text(explanation, "state", ""), monitor_state_names[e->state]);
	else if (e->what == EXPECT_SEAT)
		is = (setup_entry(explanation, "votes", e->probe) && !replaced) == e->number;
	else
		is = (json_is_true(json_object_get(case_, "set_aside")) || replaced) == e->number;
	if (!is)
		printf("  %s:%d: %s: %s\n", scn->file, e->line, scn->monitor[monitor].name,
			value_text(explanation, "sentence", ""));
	json_decref(explanation);
	return is;
}

void outcome_look(const struct scn_expect *e)
{
	bool is = true;

	for (int m = 0; is && m < scn->n_monitors; m++)
		is = (e->monitor != SCN_ALL && e->monitor != m) || shows(e, m);
	out->was_shown[e - scn->expect] = is;
}
