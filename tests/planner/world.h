// SPDX-License-Identifier: MIT
/*
 * One alert and the configuration around it, as users see them, and the events that change both.
 * Channels keep their number when they are renamed or removed, so the judge can tell who has got a
 * message without trusting the planner's names. Events happen at whole minutes of the wall clock.
 */
#ifndef QUORATE_TESTS_PLANNER_WORLD_H
#define QUORATE_TESTS_PLANNER_WORLD_H

#include "quorate/duration.h"
#include "quorate/verdict.h"
#include "tests/prop/rng.h"

/* Targets are numbered: channels, then groups, then rotas. A set of them is a bit mask. */
enum {
	CHANNELS = 6,
	GROUPS = 2,
	ROTAS = 2,
	FIRST_GROUP = CHANNELS,
	FIRST_ROTA = FIRST_GROUP + GROUPS,
	TARGETS = FIRST_ROTA + ROTAS,
	ROUTES = 4,
	STEPS = 3,
	CAUSES = 2,
	SERVICES = 2,
	LABELS = 2,
	RENAMES_MAX = 3,
	MINUTES = 160, /* that hours and rotas are known for */
	NOBODY = -1
};
#define BIT(n)         (1U << (n))
#define ORIGIN_WALL_MS INT64_C(1767225600000) /* minute 0 */

/* The reason of the alert, and what a route selects of them. */
enum code { CODE_NONE, CODE_DNS_TIMEOUT, CODE_DNS_REFUSED, CODE_TCP_TIMEOUT, CODE_COUNT };
enum selection { SELECTS_ANY, SELECTS_DNS_CLASS, SELECTS_TIMEOUTS, SELECTION_COUNT };

struct world_channel {
	bool removed, unrouted, waits;
	int renames;
	unsigned ignored_kinds;
};

struct world_route {
	int name; /* 0: there is no such route */
	bool fallback, recoveries, reminders, has_hours;
	unsigned kinds, severities, services, labels;
	enum selection reasons;
	bool hours[MINUTES];
	int n_steps;
	struct {
		int64_t delay_ms;
		unsigned to;
	} steps[STEPS];
	int revision; /* +1 with each change of the steps */
};

/* An outage that causes the alert of an objective. */
enum cause { CAUSE_NONE, CAUSE_UNHANDLED, CAUSE_HANDLED };

struct world {
	struct rng rng;
	bool traces; /* events and messages are printed */
	int64_t now_wall_ms;

	enum alert_state state;
	enum alert_kind kind;
	enum severity severity;
	enum code reason;
	unsigned services, labels;
	bool in_maintenance, muted;
	bool parent_handled; /* a parent is down, and its outage is handled */
	bool down;           /* the monitor was last confirmed as down */
	bool unconfirmed;    /* no votes have arrived since a restart */
	bool by_person;      /* the latest event */
	bool ended;          /* it has recovered or its monitor is paused: nobody can reopen it */
	int64_t remind_ms;
	enum cause causes[CAUSES];

	int64_t regional_delay_ms;
	struct world_channel channels[CHANNELS];
	unsigned groups[GROUPS];
	int on_call[ROTAS][MINUTES]; /* a channel, a group, or NOBODY */
	struct world_route routes[ROUTES];
	int last_route_name;
	int revision; /* +1 with each change of the configuration */
};

void world_init(struct world *w, uint64_t seed, bool traces);
/* A random event. Returns whether it is news: an event of the alert, which its recipients get. */
bool world_change(struct world *w);
/* The alert ends for good. */
void world_end(struct world *w, const char *why);

bool world_chance(struct world *w, int percent);
int world_minute(int64_t wall_ms);
__attribute__((format(printf, 2, 3))) void world_trace(
	const struct world *w, const char *format, ...);

#endif
