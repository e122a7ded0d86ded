// SPDX-License-Identifier: MIT
/*
 * Which channels of its organization get an alert, and when. The routes are looked at when the alert opens or changes, and the
 * result is kept in the alert's document ("receivers"). So neither a restart nor a kill -9 loses a later step or repeats it,
 * and whoever was told of an alert also learns of its end.
 */
#include "coordinator/alerts/internal.h"

#include "coordinator/explain/json.h"
#include "coordinator/registry/receivers.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"

#include <stdlib.h>
#include <string.h>

void alerts_set_registry(struct alerts *a, struct registry *registry)
{
	a->registry = registry;
}

static bool is_open(const struct open_alert *alert)
{
	const char *state = member_text(alert->document, "state");
	return state && strcmp(state, alert_state_names[ALERT_OPEN]) == 0;
}

static int64_t due_at(const json_t *one)
{
	int64_t wall_ms;
	const char *at = member_text(one, "at");
	return at && time_parse(at, &wall_ms) == 0 ? wall_ms : INT64_MAX;
}

/* ---- the plan */

static json_t *find(const json_t *list, const char *channel)
{
	json_t *one;
	size_t i;
	json_array_foreach (list, i, one)
		if (strcmp(member_text(one, "channel"), channel) == 0)
			return one;
	return NULL;
}

/* Notes in LIST that ONE is to be told. What was planned before stays, unless it would come later. */
static void plan_one(
	json_t *list, const char *organization, const struct routed *one, int64_t wall_ms)
{
	char *channel = mem_printf("%s/%s", organization, one->channel);
	json_t *old = find(list, channel);
	if (!old) {
		json_t *new = json_pack("{s:s, s:s?, s:o, s:b, s:b, s:b}", "channel", channel,
			"route", one->route, "at", json_time(wall_ms + one->after_ms), "told", 0,
			"recoveries", one->recoveries, "reminders", one->reminders);
		if (one->customer_links)
			json_object_set_new(new, "customer_links", json_true());
		json_array_append_new(list, new);
	} else if (due_at(old) > wall_ms + one->after_ms)
		json_object_set_new(old, "at", json_time(wall_ms + one->after_ms));
	free(channel);
}

static void plan(const struct alerts *a, struct open_alert *alert, int64_t wall_ms)
{
	const char *organization = member_text(alert->document, "organization");
	const struct receivers *rc =
		a->registry && organization ? registry_receivers(a->registry, organization) : NULL;
	json_t *list = json_object_get(alert->document, "receivers");
	struct routing routing;
	if (!rc)
		return;
	routing_decide(rc, alert->document, wall_ms, &routing);
	if (!list && routing.n > 0) {
		list = json_array();
		json_object_set_new(alert->document, "receivers", list);
	}
	for (size_t i = 0; i < routing.n; i++)
		plan_one(list, organization, &routing.item[i], wall_ms);
	routing_clear(&routing);
}

/* ---- one event */

/* Whether a receiver that knows of the alert gets an event of TYPE. */
static bool wants(const json_t *one, const char *type)
{
	if (strcmp(type, ALERT_ESCALATED) == 0)
		return false;
	if (strcmp(type, "alert.closed") == 0)
		return json_is_true(json_object_get(one, "recoveries"));
	if (strcmp(type, "alert.reminder") == 0)
		return json_is_true(json_object_get(one, "reminders"));
	return true;
}

void alert_choose(struct alerts *a, struct open_alert *alert, const char *type, int64_t wall_ms,
	struct notify_choice *out)
{
	bool open = is_open(alert);
	json_t *list, *one;
	size_t i;
	*out = (struct notify_choice){.only = strcmp(type, ALERT_ESCALATED) == 0};
	if (open && !out->only)
		plan(a, alert, wall_ms);
	list = json_object_get(alert->document, "receivers");
	out->channels.item = mem_array(json_array_size(list) + 1, sizeof(*out->channels.item));
	alert->escalate_wall_ms = INT64_MAX;
	json_array_foreach (list, i, one) {
		bool told = json_is_true(json_object_get(one, "told")),
		     due = open && !told && due_at(one) <= wall_ms;
		if (due)
			json_object_set_new(one, "told", json_true());
		if (due || (told && wants(one, type)))
			out->channels.item[out->channels.n++] =
				(char *)(uintptr_t)member_text(one, "channel");
		if (!told && !due && due_at(one) < alert->escalate_wall_ms)
			alert->escalate_wall_ms = due_at(one);
	}
}

/* ---- later steps */

/* When the next receiver of ALERT is to be told. After a start only the document knows it. */
static int64_t next_step(struct open_alert *alert)
{
	const json_t *one;
	size_t i;
	if (alert->escalate_wall_ms != 0)
		return alert->escalate_wall_ms;
	alert->escalate_wall_ms = INT64_MAX;
	json_array_foreach (json_object_get(alert->document, "receivers"), i, one)
		if (!json_is_true(json_object_get(one, "told")) &&
			due_at(one) < alert->escalate_wall_ms)
			alert->escalate_wall_ms = due_at(one);
	return alert->escalate_wall_ms;
}

void alert_escalate(struct alerts *a, struct open_alert *alert, int64_t wall_ms)
{
	if (next_step(alert) > wall_ms || !is_open(alert))
		return;
	alert_log(alert, ALERT_ESCALATED, NULL, NULL);
	alert_commit_step(a, alert, wall_ms);
}
