// SPDX-License-Identifier: MIT
/*
 * Finds outages in results that arrived too late to vote, in whatever order. Pure.
 *
 * A failed check counts for one interval. The target was down while q seats failed and none
 * succeeded. That is stricter than the quorum, because nothing can be confirmed afterwards. All
 * instants are starts of checks.
 */
#ifndef QUORATE_CORE_HINDSIGHT_H
#define QUORATE_CORE_HINDSIGHT_H

#include "coordinator/core/availability/ledger.h"
#include "coordinator/core/watch.h"

/* Consecutive checks of one seat with the same outcome. */
struct seat_run {
	int64_t first_ms, last_ms;
	int seat;
	bool failed;
};

/* Merges RUN into the N RUNS, which have room for one more. Returns their new number. */
size_t hindsight_add(
	const struct watch_rule *rule, struct seat_run *runs, size_t n, struct seat_run run);
/*
 * The state at AT_MS: DOWN, UP or UNDETERMINED. It lasts at least until *NEXT_MS, which may be
 * INT64_MAX.
 */
enum ledger_state hindsight_state(const struct watch_rule *rule, const struct seat_run *runs,
	size_t n, int64_t at_ms, int64_t *next_ms);

#endif
