// SPDX-License-Identifier: MIT
/*
 * Runs core/thresholds/unusual.c for the monitors with alert.unusual. Keeps their baselines, the
 * usual response times by region and hour of day, and the state of their voters. None of this is
 * stored. Baselines are read from the roll-ups at startup and once a day, one monitor at a time, so
 * that other queries wait for one monitor at most. Until then the previous day's baseline applies.
 */
#ifndef QUORATE_VERDICTS_BASELINES_H
#define QUORATE_VERDICTS_BASELINES_H

#include "coordinator/core/thresholds/unusual.h"
#include "coordinator/store/history.h"
#include "coordinator/verdicts/verdicts.h"

struct watched_monitor;

/*
 * Queries the usual response times for checks of M at WALL_MS. DONE receives them in the format of
 * store_query_history().
 */
void baselines_query(struct store *store, const struct monitor *m, int64_t wall_ms,
	store_list_fn done, void *arg);

/* ---- internal to this directory */

/* Call the first when WD is new or its monitor has changed, and the second before freeing WD. */
void baselines_update_monitor(struct watched_monitor *wd);
void baselines_remove_monitor(struct watched_monitor *wd);
/* Call after all monitors are freed. */
void baselines_stop(struct verdicts *v);

/*
 * Adds a warning to VOTE, the vote for the result R, while PROBE finds the target slower than
 * usual. WD must have a baseline.
 */
void baselines_check_result(struct watched_monitor *wd, const struct probe *probe,
	const struct result *r, struct vote *vote);
/*
 * Whether a slow alert that closes now does so because a limit has risen, and not because responses
 * are faster.
 */
bool baselines_limit_has_risen(const struct watched_monitor *wd);

/*
 * Since when all voters that are slow have been above their limits; OTHERWISE_MS if that is not
 * known.
 */
int64_t baselines_slow_since_ms(const struct watched_monitor *wd, int64_t otherwise_ms);
/*
 * Writes the reason of an alert with the code slow.unusual to TEXT. TEXT stays as it is if no voter
 * is slow.
 */
void baselines_format_reason(const struct watched_monitor *wd, char *text, size_t text_size);
/* The detail text of a slow.unusual vote by the probe KEY, as a new reference, or NULL. */
json_t *baselines_vote_detail_json(const struct watched_monitor *wd, uint32_t key);
/*
 * [{"region", "usual_us", "limit_us", "slow", "words"}] for the regions that vote, at this hour; a
 * new reference.
 */
json_t *baselines_explain(const struct watched_monitor *wd);

#endif
