// SPDX-License-Identifier: MIT
#include "tests/planner/world.h"

#include <stdarg.h>

static const enum alert_kind kinds[] = {
	ALERT_DOWN, ALERT_REGIONAL, ALERT_OBJECTIVE, ALERT_FLAPPING, ALERT_SLOW};

int world_minute(int64_t wall_ms)
{
	return (int)((wall_ms - ORIGIN_WALL_MS) / MINUTE_MS);
}

void world_trace(const struct world *w, const char *format, ...)
{
	va_list arguments;

	if (!w->traces)
		return;
	printf("  minute %3d: ", world_minute(w->now_wall_ms));
	va_start(arguments, format);
	vprintf(format, arguments);
	va_end(arguments);
	putchar('\n');
}

/* ---- random values */

static int below(struct world *w, int limit)
{
	return rng_below(&w->rng, limit);
}

bool world_chance(struct world *w, int percent)
{
	return below(w, 100) < percent;
}

static enum severity any_severity(struct world *w)
{
	return (enum severity)(SEVERITY_UNKNOWN + below(w, 3));
}

static unsigned any_targets(struct world *w)
{
	unsigned set = BIT(below(w, TARGETS));

	return world_chance(w, 30) ? set | BIT(below(w, TARGETS)) : set;
}

/* ---- the configuration */

static void trace_route(const struct world *w, const struct world_route *route)
{
	world_trace(w,
		"route %d: default %d, kinds %#x, severities %#x, services %#x, labels %#x, "
		"reasons %d, hours %d, recoveries %d, reminders %d",
		route->name, route->fallback, route->kinds, route->severities, route->services,
		route->labels, route->reasons, route->has_hours, route->recoveries,
		route->reminders);
	for (int i = 0; i < route->n_steps; i++)
		world_trace(w, "  after %d minutes to targets %#x",
			(int)(route->steps[i].delay_ms / MINUTE_MS), route->steps[i].to);
}

static void choose_hours(struct world *w, struct world_route *route)
{
	int length = 2 + below(w, 20), period = length + 1 + below(w, 20), phase = below(w, period);

	for (int i = 0; i < MINUTES; i++)
		route->hours[i] = (i + phase) % period < length;
	world_trace(w, "route %d has hours while (minute + %d) %% %d < %d", route->name, phase,
		period, length);
}

static void choose_selectors(struct world *w, struct world_route *route)
{
	*route = (struct world_route){.name = route->name, .revision = route->revision};
	route->recoveries = world_chance(w, 70);
	route->reminders = world_chance(w, 70);
	route->fallback = world_chance(w, 15);
	if (route->fallback)
		return;
	route->kinds = world_chance(w, 30) ? BIT(kinds[below(w, 3)]) : 0;
	route->severities = world_chance(w, 30) ? BIT(any_severity(w)) | BIT(SEVERITY_CRITICAL) : 0;
	route->services = world_chance(w, 20) ? (unsigned)below(w, BIT(SERVICES)) : 0;
	route->labels = world_chance(w, 20) ? (unsigned)below(w, BIT(LABELS)) : 0;
	route->reasons =
		world_chance(w, 20) ? (enum selection)below(w, SELECTION_COUNT) : SELECTS_ANY;
	route->has_hours = world_chance(w, 30);
	if (route->has_hours)
		choose_hours(w, route);
}

static void choose_steps(struct world *w, struct world_route *route)
{
	int64_t delay_ms = world_chance(w, 30) ? below(w, 8) * MINUTE_MS : 0;

	route->revision++;
	route->n_steps = 1 + below(w, STEPS);
	for (int i = 0; i < route->n_steps; i++, delay_ms += below(w, 10) * MINUTE_MS) {
		route->steps[i].delay_ms = delay_ms;
		route->steps[i].to = any_targets(w);
	}
}

static void add_route(struct world *w, struct world_route *route)
{
	route->name = ++w->last_route_name;
	choose_selectors(w, route);
	choose_steps(w, route);
	trace_route(w, route);
}

static void change_selectors(struct world *w, struct world_route *route)
{
	const struct world_route old = *route;

	choose_selectors(w, route);
	/* Law 8: this changes when its steps are due, as an edit of their delays does. */
	route->revision += ((route->kinds ^ old.kinds) & BIT(ALERT_REGIONAL)) != 0;
	route->n_steps = old.n_steps;
	for (int i = 0; i < old.n_steps; i++)
		route->steps[i] = old.steps[i];
}

static void change_route(struct world *w)
{
	struct world_route *route = &w->routes[below(w, ROUTES)];
	int what = below(w, 5);

	if (!route->name) {
		add_route(w, route);
	} else if (what == 0) {
		world_trace(w, "route %d is removed", route->name);
		route->name = 0;
	} else if (what == 1) {
		world_trace(w, "route %d is renamed to %d", route->name, w->last_route_name + 1);
		route->name = ++w->last_route_name;
	} else {
		(what == 2 ? change_selectors : choose_steps)(w, route);
		trace_route(w, route);
	}
}

static void reorder_routes(struct world *w)
{
	struct world_route *other = &w->routes[1 + below(w, ROUTES - 1)], first = w->routes[0];

	world_trace(w, "routes %d and %d change places", first.name, other->name);
	w->routes[0] = *other;
	*other = first;
}

static void choose_channel(struct world *w, int i)
{
	struct world_channel *channel = &w->channels[i];

	channel->unrouted = world_chance(w, 5);
	channel->ignored_kinds = world_chance(w, 15) ? BIT(kinds[below(w, 3)]) : 0;
	channel->waits = world_chance(w, 60);
	world_trace(w, "channel %d: unrouted %d, waits %d, ignores kinds %#x", i, channel->unrouted,
		channel->waits, channel->ignored_kinds);
}

static void change_channel(struct world *w)
{
	int i = below(w, CHANNELS), what = below(w, 3);
	struct world_channel *channel = &w->channels[i];

	if (channel->removed || what == 0) {
		channel->removed = !channel->removed;
		world_trace(w, "channel %d is %s", i, channel->removed ? "removed" : "added again");
	} else if (what == 1 && channel->renames < RENAMES_MAX) {
		channel->renames++;
		world_trace(w, "channel %d is renamed", i);
	} else {
		choose_channel(w, i);
	}
}

static void choose_group(struct world *w, int i)
{
	w->groups[i] = any_targets(w);
	w->groups[i] |= BIT(below(w, CHANNELS));
	world_trace(w, "group %d has the targets %#x", FIRST_GROUP + i, w->groups[i]);
}

static void choose_rota(struct world *w, int i)
{
	int turn = 3 + below(w, 25), members[3];

	for (int k = 0; k < 3; k++)
		members[k] = world_chance(w, 10) ? NOBODY : below(w, FIRST_ROTA);
	for (int minute = 0; minute < MINUTES; minute++)
		w->on_call[i][minute] = members[minute / turn % 3];
	world_trace(w, "rota %d: targets %d, %d and %d, each for %d minutes", FIRST_ROTA + i,
		members[0], members[1], members[2], turn);
}

static void take_over(struct world *w)
{
	int rota = below(w, ROTAS), who = below(w, FIRST_ROTA);
	int from = world_minute(w->now_wall_ms) + below(w, 3), to = from + 1 + below(w, 20);

	for (int minute = from; minute < to && minute < MINUTES; minute++)
		w->on_call[rota][minute] = who;
	world_trace(w, "target %d takes over rota %d from minute %d to %d", who, FIRST_ROTA + rota,
		from, to);
}

static void change_configuration(struct world *w)
{
	int what = below(w, 12);

	w->revision++;
	if (what < 4)
		change_route(w);
	else if (what < 7)
		change_channel(w);
	else if (what < 9)
		take_over(w);
	else if (what == 9)
		choose_rota(w, below(w, ROTAS));
	else if (what == 10)
		choose_group(w, below(w, GROUPS));
	else
		reorder_routes(w);
}

/* ---- the alert */

static void trace_alert(const struct world *w)
{
	world_trace(w, "the alert is %s, %s: services %#x, labels %#x, reminders every %d minutes",
		alert_kind_names[w->kind], severity_names[w->severity], w->services, w->labels,
		(int)(w->remind_ms / MINUTE_MS));
}

static void choose_monitor(struct world *w)
{
	w->services = (unsigned)below(w, BIT(SERVICES));
	w->labels = (unsigned)below(w, BIT(LABELS));
	w->remind_ms = world_chance(w, 70) ? (2 + below(w, 12)) * MINUTE_MS : 0;
}

static void change_verdict(struct world *w)
{
	if (alert_traits(w->kind)->outage && world_chance(w, 40))
		w->kind = w->kind == ALERT_DOWN ? ALERT_REGIONAL : ALERT_DOWN;
	w->severity = any_severity(w);
	trace_alert(w);
}

static void change_cause(struct world *w)
{
	static const char *const names[] = {"over", "open", "acknowledged or in maintenance"};
	int i = below(w, CAUSES);

	w->causes[i] = (enum cause)below(w, 3);
	world_trace(w, "outage %d is %s", i, names[w->causes[i]]);
}

static void act(struct world *w)
{
	if (w->state != ALERT_CLOSED && world_chance(w, 25)) {
		w->state = ALERT_CLOSED;
		world_trace(w, "closed by hand");
	} else if (w->state == ALERT_OPEN) {
		w->state = ALERT_ACKNOWLEDGED;
		world_trace(w, "acknowledged");
	} else {
		world_trace(w, "%s", w->state == ALERT_CLOSED ? "reopened" : "taken back");
		w->state = ALERT_OPEN;
	}
}

void world_end(struct world *w, const char *why)
{
	w->state = ALERT_CLOSED;
	w->ended = true;
	world_trace(w, "%s", why);
}

bool world_change(struct world *w)
{
	int what = below(w, 100);

	w->by_person = what >= 75 && what < 99;
	if (w->unconfirmed && world_chance(w, 30)) {
		w->unconfirmed = false;
		world_trace(w, "the votes confirm the alert");
		return false;
	}
	if (what < 6) {
		w->muted = !w->muted && world_chance(w, 50);
		world_trace(w, "%s", w->muted ? "muted" : "not muted");
		return false;
	}
	if (what < 9) {
		w->parent_handled = !w->parent_handled && world_chance(w, 30);
		world_trace(w, "%s parent's outage is handled", w->parent_handled ? "a" : "no");
		return false;
	}
	if (what < 35) {
		change_configuration(w);
		return false;
	}
	if (what < 42) {
		w->in_maintenance = !w->in_maintenance && world_chance(w, 50);
		world_trace(w, "%s maintenance", w->in_maintenance ? "in" : "not in");
		return false;
	}
	if (what < 47) {
		choose_monitor(w);
		trace_alert(w);
		return world_chance(w, 50);
	}
	if (what < 62 && w->kind == ALERT_OBJECTIVE) {
		change_cause(w);
		return false;
	}
	if (what < 62 && (w->kind == ALERT_FLAPPING || w->kind == ALERT_SLOW)) {
		w->down = !w->down;
		world_trace(w, "the monitor is %s", w->down ? "down" : "up");
		return false;
	}
	if (what < 75)
		change_verdict(w);
	else if (what < 83 || w->ended)
		world_trace(w, "a comment");
	else if (what < 99)
		act(w);
	else
		world_end(w, "the monitor is paused");
	return true;
}

void world_init(struct world *w, uint64_t seed, bool traces)
{
	*w = (struct world){.rng = {seed},
		.traces = traces,
		.now_wall_ms = ORIGIN_WALL_MS + 20 * MINUTE_MS,
		.revision = 1};
	w->regional_delay_ms = below(w, 16) * MINUTE_MS;
	world_trace(w, "the regional delay is %d minutes", (int)(w->regional_delay_ms / MINUTE_MS));
	for (int i = 0; i < CHANNELS; i++)
		choose_channel(w, i);
	for (int i = 0; i < GROUPS; i++)
		choose_group(w, i);
	for (int i = 0; i < ROTAS; i++)
		choose_rota(w, i);
	for (int i = 0; i < ROUTES; i++)
		if (world_chance(w, 60))
			add_route(w, &w->routes[i]);
	w->kind = kinds[below(w, 5)];
	w->down = w->kind != ALERT_OBJECTIVE && world_chance(w, 30);
	world_trace(w, "the monitor is %s", w->down ? "down" : "not down");
	w->reason = (enum code)below(w, CODE_COUNT);
	world_trace(w, "the alert opens with reason %d", w->reason);
	w->severity = any_severity(w);
	choose_monitor(w);
	trace_alert(w);
	if (w->kind == ALERT_OBJECTIVE)
		change_cause(w);
}
