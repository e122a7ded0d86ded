// SPDX-License-Identifier: MIT
/*
 * Runs core/unusual.c for the monitors with alert.unusual: keeps the usual times of their regions and the state of their voters.
 * Nothing of this is stored. The usual times are read from the roll-ups after a start and once a day, one monitor at a time, so that
 * other queries of the store wait for one monitor at most. Until then the times of the day before apply.
 */
#ifndef QUORATE_VERDICTS_BASELINES_H
#define QUORATE_VERDICTS_BASELINES_H

#include "coordinator/core/unusual.h"
#include "coordinator/store/history.h"
#include "coordinator/verdicts/verdicts.h"

struct watched_monitor;

/* Responds with the usual times that apply to checks of M at WALL_MS, as store_query_history() lists them. */
void baselines_query(struct store *store, const struct monitor *m, int64_t wall_ms,
	store_list_fn done, void *arg);

/* ---- for the files of this folder */

/* To be called when WD is new, or its monitor has changed, and before WD is removed. */
void baselines_changed(struct watched_monitor *wd);
void baselines_leave(struct watched_monitor *wd);
/* To be called after all monitors have left. */
void baselines_stop(struct verdicts *v);

/* Adds a warning to VOTE, which was made of R, while its PROBE finds the monitor slower than usual. WD must have a baseline. */
void baselines_judge(struct watched_monitor *wd, const struct probe *probe, const struct result *r,
	struct vote *vote);
/* Whether a slow alert that closes now does so because a limit has risen, and not because responses are faster. */
bool baselines_are_outgrown(const struct watched_monitor *wd);

/* Since when all voters that are slow have been above their limits; OTHERWISE_MS if that is not known. */
int64_t baselines_slow_since_ms(const struct watched_monitor *wd, int64_t otherwise_ms);
/* Writes the reason of an alert with the code slow.unusual to TEXT. TEXT stays as it is if no voter is slow. */
void baselines_reason(const struct watched_monitor *wd, char *text, size_t room);
/* The detail of a vote of the probe KEY with that code, a new reference; NULL: there is none. */
json_t *baselines_detail(const struct watched_monitor *wd, uint32_t key);
/* [{"region", "usual_us", "limit_us", "slow", "words"}] for the regions that vote, at this hour; a new reference. */
json_t *baselines_explain(const struct watched_monitor *wd);

#endif
