// SPDX-License-Identifier: MIT
/* The alerts of one monitor, in an installation with a chat and a pager. tests/fleet uses this too. */
#ifndef QUORATE_TESTS_OUTAGES_ROUTING_H
#define QUORATE_TESTS_OUTAGES_ROUTING_H

#include "coordinator/core/planner/planner.h"
#include "coordinator/core/watch.h"

enum routed_channel { CHAT, PAGER, CHANNELS };

struct routed_alert {
	bool is_open;
	struct planner_alert alert;
	struct planner_history history;
	struct planner_recipient recipients[2 * CHANNELS];
	struct planner_clock clocks[1];
	int64_t started_at_ms;
	int64_t sent_ms[CHANNELS]; /* the last message; 0: there was none */
};

struct routing {
	int64_t wake_after_ms;
	/* Is called when a message has ceased to be current, and may be NULL. */
	void (*outdated)(void *arg, enum routed_channel channel, int64_t sent_ms, int64_t now_ms);
	void *arg;
	/* The last routing_follow() sets a bit for each kind whose alert had a message, and whose alert had its first one. */
	unsigned sent[CHANNELS], opened[CHANNELS];
	struct routed_alert loose; /* a closed alert whose episode goes on */
	int64_t woken_wall_ms;     /* the beginning of the last episode */
	bool may_outlast;          /* the incident of the last episode can pass to another alert */
	struct routed_alert of_kind[ALERT_VOTED_COUNT];
};

/* Follows the ACTIONS of an evaluation of W. Returns when it has to be called again. */
int64_t routing_follow(
	struct routing *r, struct watch *w, const struct watch_actions *actions, int64_t now_ms);

#endif
