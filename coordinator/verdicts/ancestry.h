// SPDX-License-Identifier: MIT
/*
 * The ancestors of the watched monitors. A change marks the monitors whose ancestors it can affect
 * as outdated, and ancestry_refresh() finds those again. No watch points to a freed one, because an
 * outdated monitor has no ancestors. parents.c applies the ancestors to alerts.
 */
#ifndef QUORATE_VERDICTS_ANCESTRY_H
#define QUORATE_VERDICTS_ANCESTRY_H

#include "coordinator/verdicts/internal.h"

/* To be called when WD is new, or its monitor has changed. */
void ancestry_update_monitor(struct watched_monitor *wd);
/* To be called before WD is freed. */
void ancestry_leave(struct watched_monitor *wd);
/* To be called when MONITOR, which has no watch, is removed. */
void ancestry_remove_paused(struct verdicts *v, const struct id *monitor);
/* To be called when the routes of ORGANIZATION have changed: a silent one can hide an ancestor. */
void ancestry_update_routes(struct verdicts *v, const char *organization);

/* To be called before the ancestors of any monitor are read. */
void ancestry_refresh(struct verdicts *v);
/* Calls VISIT, which must not change a monitor, with each monitor that has WD as an ancestor. */
void ancestry_each_descendant(
	struct watched_monitor *wd, void (*visit)(struct watched_monitor *wd));

#endif
