// SPDX-License-Identifier: MIT
/* Runs the planner with memory from the heap, and encodes its recipients for the API. */
#include "coordinator/alerts/routing.h"

#include "coordinator/explain/json.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>

static int compare_opening_times(const void *a, const void *b)
{
	const struct planner_recipient *x = a, *y = b;
	bool x_in_organization = strchr(x->channel, '/'),
	     y_in_organization = strchr(y->channel, '/');

	if (x->at_wall_ms != y->at_wall_ms)
		return x->at_wall_ms < y->at_wall_ms ? -1 : 1;
	return x_in_organization != y_in_organization ? x_in_organization - y_in_organization
						      : strcmp(x->channel, y->channel);
}

struct planner_result routing_run(const struct planner_routing *routing,
	const struct planner_alert *alert, struct planner_history *h, int64_t wall_ms)
{
	struct planner_mark *marks = mem_array(routing->n_targets + 1, sizeof(*marks));

	h->recipients = mem_resize(
		h->recipients, h->n_recipients + routing->n_targets + 1, sizeof(*h->recipients));
	h->clocks = mem_resize(h->clocks, h->n_clocks + routing->n_routes + 1, sizeof(*h->clocks));
	struct planner_result result = planner_run(alert, routing, h, marks, wall_ms);
	free(marks);
	qsort(h->recipients, h->n_recipients, sizeof(*h->recipients), compare_opening_times);
	return result;
}

void routing_clear_history(struct planner_history *history)
{
	free(history->recipients);
	free(history->clocks);
}

json_t *routing_recipient_json(const struct planner_recipient *one)
{
	return json_pack("{s:s, s:s?, s:o, s:o*, s:b, s:b}", "channel", one->channel, "route",
		one->route, "at", json_time(one->at_wall_ms), "wakes_at",
		one->wakes_wall_ms ? json_time(one->wakes_wall_ms) : NULL, "recoveries",
		one->recoveries, "reminders", one->reminders);
}

static void add_shift(
	json_t *out, const struct planner_routing *routing, const struct planner_recipient *one)
{
	const char *who = routing->targets[one->shift->target].name, *slash = strchr(who, '/');

	json_object_set_new(out, "rota", json_string(one->rota->name));
	json_object_set_new(out, "on_call",
		json_pack("{s:s, s:o, s:o}", "who", slash ? slash + 1 : who, "from",
			json_time(one->shift->from_wall_ms), "to",
			json_time(one->shift->to_wall_ms)));
}

json_t *routing_preview(
	const struct planner_routing *routing, const struct planner_alert *alert, int64_t wall_ms)
{
	struct planner_history h = {0};
	struct planner_alert opened = *alert;
	json_t *list = json_array();

	opened.began_wall_ms = opened.opened_wall_ms = wall_ms;
	opened.blind = alert->kind == ALERT_UNDETERMINED;
	if (alert_traits(alert->kind)->stands_for_down && alert->severity == SEVERITY_CRITICAL)
		opened.outage.phase = OUTAGE_DOWN;
	(void)routing_run(routing, &opened, &h, wall_ms);
	for (size_t i = 0; i < h.n_recipients; i++) {
		json_t *one = routing_recipient_json(&h.recipients[i]);
		if (h.recipients[i].rota)
			add_shift(one, routing, &h.recipients[i]);
		json_array_append_new(list, one);
	}
	routing_clear_history(&h);
	return list;
}
