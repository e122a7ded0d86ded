// SPDX-License-Identifier: MIT
/* Where the voters of a monitor run: tells its watch, and tells people if several seats share a provider, a host or an address. */
#ifndef QUORATE_VERDICTS_PLACES_H
#define QUORATE_VERDICTS_PLACES_H

#include "coordinator/verdicts/verdicts.h"

struct watched_monitor;

/* Follows each seating of WD, also one that changes no voter, since a probe may have moved. */
void places_update(struct watched_monitor *wd);
/* To be called before WD is removed. */
void places_leave(struct watched_monitor *wd);
/* Adds `shared_places` and `tolerance_left` to the EXPLANATION of WD, if seats share a place. */
void places_explain(const struct watched_monitor *wd, json_t *explanation);

/* Counts MONITOR in the object COUNTS, for each place that holds its quorum. */
void places_count(struct verdicts *v, const struct id *monitor, json_t *counts);
/* Lists the places in COUNTS for the organizations in SCOPE; NULL: for an operator. A new reference. */
json_t *places_list(struct verdicts *v, json_t *counts, const char *scope);
/* Both, over all monitors and for an operator. */
json_t *places_list_all(struct verdicts *v);

#endif
