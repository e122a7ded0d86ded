// SPDX-License-Identifier: MIT
/*
 * When an alert informs, and when it may wake: the table of docs/waking.md as functions. Pure. The
 * planner adds the delays of the routes.
 */
#ifndef QUORATE_CORE_WAKING_H
#define QUORATE_CORE_WAKING_H

#include "coordinator/core/planner/planner.h"

/* A regional alert about a fault of the target waits at most so long from the beginning of that fault. */
#define REGIONAL_FAULT_DELAY_MS (5 * MINUTE_MS)
/* An alert that informs nobody wakes after this time, whatever its severity. */
#define UNINFORMED_WAKE_MS (15 * MINUTE_MS)
/* The planner expects a recheck within this time, and requests it again afterwards. */
#define WAKING_RECHECK_MS 15000
#define WAKING_NEVER      INT64_MAX

/* The delay before channels that wait are notified of ALERT (law 8 of the planner). */
int64_t waking_delay_ms(const struct planner_alert *alert, const struct planner_routing *routing);
/* The severities that routes match, as 1 << severity for each. */
unsigned waking_severities(const struct planner_alert *alert);
/* Whether ROUTE selects a monitor that cannot be judged by the reason with which versions up to 0.3 reported it. */
bool waking_selects_old_code(const struct planner_alert *alert, const struct planner_route *route);

/* One path from an alert to a channel that can wake. */
struct waking_way {
	const struct planner_routing *routing;
	const struct planner_route *route; /* NULL: the channel is unrouted */
	const struct planner_target *channel;
	const struct episode *episode; /* of the alert; NULL: it has had none */
	bool has_woken;                /* the route has woken somebody already */
	bool has_joined;     /* it has done so only together with another alert (law 12) */
	bool informs_nobody; /* no recipient of the alert can be informed */
};

/* The value of wake_after that applies to ALERT on ROUTE, which may be NULL. */
const struct planner_wake *waking_option(const struct planner_alert *alert,
	const struct planner_routing *routing, const struct planner_route *route);
/* The earliest time at which ALERT may wake by WAY: a wall time, 0 or WAKING_NEVER. */
int64_t waking_wall_ms(const struct planner_alert *alert, const struct waking_way *way);
/* The part of that time which a failed delivery imposes; 0: none. It also holds for an alert that joins another one. */
int64_t waking_retry_wall_ms(const struct planner_alert *alert, const struct waking_way *way);
/* Whether ALERT is about a number that each check measures anew. */
bool waking_is_measured(const struct planner_alert *alert);
/* Whether WALL_MS, such a time, still needs the checks of recheck.h. */
bool waking_awaits_recheck(const struct planner_alert *alert, int64_t wall_ms);
/* Whether ALERT is about an objective, and wakes through WAY only for an outage that lasts. */
bool waking_follows_outages(const struct planner_alert *alert, const struct waking_way *way);
/* Whether ALERT is about an objective, and the outages that have caused it are over. */
bool waking_outlasts_causes(const struct planner_alert *alert);

#endif
