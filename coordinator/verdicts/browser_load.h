// SPDX-License-Identifier: MIT
/*
 * Keeps the browser checks that a probe is assigned within the rate that it has announced. Monitors that have a seat keep it, so
 * a new monitor never displaces another one. Loads are in thousandths of a check per minute.
 */
#ifndef QUORATE_VERDICTS_BROWSER_LOAD_H
#define QUORATE_VERDICTS_BROWSER_LOAD_H

#include "coordinator/verdicts/internal.h"

/* Adds the load of WD, whose monitor is M, to its voters; and takes it away again, before they change. */
void browser_load_add(struct watched_monitor *wd, const struct monitor *m);
void browser_load_remove(struct watched_monitor *wd);
/* Whether PROBE has room for M besides its present load. Always true for other types. */
bool browser_load_fits(
	const struct verdicts *v, const struct probe *probe, const struct monitor *m);
/* Why PROBE has no room for M: {"probe", "region", "why", "remedy"}, a new reference. NULL: it has room, or checks M. */
json_t *browser_load_explain(
	const struct verdicts *v, const struct probe *probe, const struct monitor *m);

#endif
