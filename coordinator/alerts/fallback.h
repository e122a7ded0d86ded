// SPDX-License-Identifier: MIT
/*
 * Chooses the channels of an organization that are notified when another of its channels fails. The
 * planner decides, with the organization's routes, hours and rotas. Nobody can acknowledge such a
 * problem, so it has no delay and no escalation.
 */
#ifndef QUORATE_ALERTS_FALLBACK_H
#define QUORATE_ALERTS_FALLBACK_H

#include "coordinator/core/planner/planner.h"

#include <jansson.h>

/* Whether CHANNEL works and accepts the message. */
typedef bool (*fallback_usable_fn)(void *arg, const char *channel);

/*
 * Returns the names of usable channels in a new array. CRITICAL is a critical alert that depends on
 * the failing channel, or NULL.
 *
 * With NULL, the result is the first steps of the routes for a warning, and may be empty. Otherwise
 * it is the first non-empty set among: the first steps of the routes for CRITICAL, their later
 * steps, whoever is on call in any rota, and all channels.
 */
json_t *fallback_recipients(const struct planner_routing *routing,
	const struct planner_alert *critical, fallback_usable_fn usable, void *arg,
	int64_t wall_ms);

#endif
