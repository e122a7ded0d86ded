// SPDX-License-Identifier: MIT
/*
 * Tracks the *places* of a monitor's voters: their provider, host and source address. Passes them
 * to the watch, and reports places that several seats share. A place *holds the quorum* if its
 * seats alone can declare the monitor down.
 */
#ifndef QUORATE_VERDICTS_PLACES_H
#define QUORATE_VERDICTS_PLACES_H

#include "coordinator/verdicts/verdicts.h"

struct watched_monitor;

/* Call after each seat assignment of WD, even if no voter changed, since a probe may have moved. */
void places_update(struct watched_monitor *wd);
/* To be called before WD is removed. */
void places_remove_monitor(struct watched_monitor *wd);
/* Adds `shared_places` and `tolerance_left` to the EXPLANATION of WD, if seats share a place. */
void places_explain(const struct watched_monitor *wd, json_t *explanation);

/* Counts MONITOR in the object COUNTS, for each place that holds its quorum. */
void places_count(struct verdicts *v, const struct id *monitor, json_t *counts);
/*
 * Lists the places in COUNTS as the organizations in SCOPE may see them, as a new reference. A NULL
 * SCOPE is an operator.
 */
json_t *places_list(struct verdicts *v, json_t *counts, const char *scope);
/* places_count() for all monitors, followed by places_list() for an operator. */
json_t *places_list_all(struct verdicts *v);

#endif
