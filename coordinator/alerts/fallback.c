// SPDX-License-Identifier: MIT
#include "coordinator/alerts/fallback.h"

#include "coordinator/alerts/routing.h"
#include "proto/base/mem.h"

#include <stdlib.h>

/* The state of a search. Each attempt replaces the routes in its copy of the routing. */
struct search {
	struct planner_routing routing;
	const struct planner_alert *alert;
	int64_t wall_ms;
	json_t *found;
};

static bool has_found(const struct search *s)
{
	return json_array_size(s->found) > 0;
}

static void try_routes(struct search *s, const struct planner_route *routes, size_t n)
{
	struct planner_history h = {0};

	s->routing.routes = routes;
	s->routing.n_routes = n;
	(void)routing_run(&s->routing, s->alert, &h, s->wall_ms);
	for (size_t i = 0; i < h.n_recipients; i++)
		json_array_append_new(s->found, json_string(h.recipients[i].channel));
	routing_clear_history(&h);
}

/* Tries the step STEP of all routes of FROM. Returns whether one of them has a later step. */
static bool try_step(struct search *s, const struct planner_routing *from, size_t step)
{
	struct planner_route *routes = mem_array(from->n_routes + 1, sizeof(*routes));
	struct planner_step *steps = mem_array(from->n_routes + 1, sizeof(*steps));
	bool more = false;

	for (size_t i = 0; i < from->n_routes; i++) {
		routes[i] = from->routes[i];
		if (step + 1 < routes[i].n_steps)
			more = true;
		if (step < routes[i].n_steps)
			steps[i].to = routes[i].steps[step].to;
		routes[i].steps = &steps[i];
		routes[i].n_steps = 1;
	}
	try_routes(s, routes, from->n_routes);
	free(steps);
	free(routes);
	return more;
}

static void try_all_targets(struct search *s, enum planner_target_type type)
{
	size_t *all = mem_array(s->routing.n_targets + 1, sizeof(*all)), n = 0;

	for (size_t i = 0; i < s->routing.n_targets; i++)
		if (s->routing.targets[i].type == type)
			all[n++] = i;
	const struct planner_step step = {.to = {all, n}};
	try_routes(s, &(struct planner_route){.name = "", .steps = &step, .n_steps = 1}, 1);
	free(all);
}

json_t *fallback_recipients(const struct planner_routing *routing,
	const struct planner_alert *critical, fallback_usable_fn usable, void *arg, int64_t wall_ms)
{
	/* This alert has no valid kind, so it matches only routes that do not filter by kind. */
	static const struct planner_alert warning = {
		.kind = ALERT_KIND_COUNT, .severity = SEVERITY_WARNING};
	struct planner_target *targets = mem_array(routing->n_targets + 1, sizeof(*targets));
	struct search s = {.routing = {.targets = targets,
				   .n_targets = routing->n_targets,
				   .wakes_at_once = true},
		.alert = critical ? critical : &warning,
		.wall_ms = wall_ms,
		.found = json_array()};

	for (size_t i = 0; i < routing->n_targets; i++) {
		targets[i] = routing->targets[i];
		if (targets[i].type == TARGET_CHANNEL)
			targets[i].ignored_kinds = usable(arg, targets[i].name) ? 0 : ~0U;
	}
	for (size_t step = 0; try_step(&s, routing, step) && critical && !has_found(&s);)
		step++;
	if (critical && !has_found(&s))
		try_all_targets(&s, TARGET_ROTA);
	if (critical && !has_found(&s))
		try_all_targets(&s, TARGET_CHANNEL);
	free(targets);
	return s.found;
}
