// SPDX-License-Identifier: MIT
/*
 * An organization without routes sends all alerts to all of its channels, and its first route ends
 * that. This file warns an apply of the monitors that lose recipients by it.
 */
#ifndef QUORATE_API_FIRST_ROUTE_H
#define QUORATE_API_FIRST_ROUTE_H

#include "coordinator/coordinator.h"
#include "coordinator/registry/transaction.h"

struct first_route;
/* T is checked. RESULTS are those of apply_results(), and get the warnings. Both are borrowed. */
struct first_route *first_route_new(
	struct coordinator *c, struct transaction *t, const json_t *results);
void first_route_free(struct first_route *f);
/* Does a small part of the work, and returns false when none is left. T is current, and not
 * entered. */
bool first_route_step(struct first_route *f);

#endif
