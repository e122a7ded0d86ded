// SPDX-License-Identifier: MIT
/*
 * When an alert informs, and when it may wake: the table of docs/waking.md as functions. Pure. The
 * planner adds the delays of the routes.
 */
#ifndef QUORATE_CORE_WAKING_H
#define QUORATE_CORE_WAKING_H

#include "coordinator/core/planner/planner.h"

/*
 * The longest delay of a regional alert about a target error, from the start of that error. It is
 * shorter than the usual regional delay, which gives a network path time to recover.
 */
#define REGIONAL_FAULT_DELAY_MS (5 * MINUTE_MS)
/*
 * An alert that reaches no quiet channel pages after this time, whatever its severity. A shorter
 * time would page for more transient warnings; a longer one leaves them unnoticed.
 */
#define UNINFORMED_WAKE_MS (15 * MINUTE_MS)
/*
 * The planner requests a recheck again after this time. It covers a check with the default timeout
 * of 10 s, and its delivery.
 */
#define WAKING_RECHECK_MS 15000
#define WAKING_NEVER      INT64_MAX

/* The regional delay that applies to ALERT (law 8 of planner.h); 0: none. */
int64_t waking_regional_delay_ms(
	const struct planner_alert *alert, const struct planner_routing *routing);
/* The severities that routes match, as 1 << severity for each. */
unsigned waking_severities(const struct planner_alert *alert);
/*
 * Whether ALERT is `undetermined`, and ROUTE selects the reason "probe.quorum", as routes in users'
 * files do. No migration can change them, because the next `apply` writes them again.
 */
bool waking_selects_legacy_reason(
	const struct planner_alert *alert, const struct planner_route *route);

/* One path from an alert to a channel that can wake. */
struct waking_path {
	const struct planner_routing *routing;
	const struct planner_route *route; /* NULL: the channel is unrouted */
	const struct planner_target *channel;
	const struct episode *episode; /* of the alert; NULL: it has had none */
	int64_t skipped_ms;            /* of the alert's critical phase (critical_phase.h) */
	bool has_woken;                /* the route has woken somebody already */
	bool has_joined;     /* it has done so only together with another alert (law 12) */
	bool is_last_resort; /* no route takes the outage (law 6) */
	bool informs_nobody; /* no recipient of the alert can be informed */
};

/* The value of wake_after that applies to ALERT on ROUTE, which may be NULL. */
int64_t waking_after_ms(const struct planner_alert *alert, const struct planner_routing *routing,
	const struct planner_route *route);
/* The earliest wall time at which ALERT may page through PATH; 0: at once; or WAKING_NEVER. */
int64_t waking_earliest_wall_ms(const struct planner_alert *alert, const struct waking_path *path);
/*
 * The earliest wall time of a page after a failed delivery; 0: no limit. waking_earliest_wall_ms()
 * includes this limit, but it also applies to an alert that joins another one's page.
 */
int64_t waking_retry_wall_ms(const struct planner_alert *alert, const struct waking_path *path);
/* Whether ALERT is about a number that each check measures anew. */
bool waking_is_threshold_alert(const struct planner_alert *alert);
/* Whether ALERT is a critical threshold, and PATH does not name its warning. */
bool waking_requires_critical(const struct planner_alert *alert, const struct waking_path *path);
/* Whether a page that is due at WALL_MS still needs a recheck (recheck.h). */
bool waking_awaits_recheck(const struct planner_alert *alert, int64_t wall_ms);
/* Whether ALERT is an SLO alert that pages through PATH only while an outage continues. */
bool waking_requires_outage(const struct planner_alert *alert, const struct waking_path *path);
/* Whether ALERT is an SLO alert whose outages are over. */
bool waking_outlasts_causes(const struct planner_alert *alert);

#endif
