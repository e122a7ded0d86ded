// SPDX-License-Identifier: MIT
#include "coordinator/core/availability/hindsight.h"

#include "coordinator/core/watch_internal.h"

/* Whether A and B are of one seat, and no scheduled check is missing between them. */
static bool are_adjacent(
	const struct watch_rule *rule, const struct seat_run *a, const struct seat_run *b)
{
	int64_t gap_ms = rule->interval_ms * 3 / 2;

	return a->seat == b->seat && a->first_ms - b->last_ms <= gap_ms &&
	       b->first_ms - a->last_ms <= gap_ms;
}

size_t hindsight_add(
	const struct watch_rule *rule, struct seat_run *runs, size_t n, struct seat_run run)
{
	for (size_t i = n; i-- > 0;) {
		if (runs[i].failed != run.failed || !are_adjacent(rule, &runs[i], &run))
			continue;
		if (runs[i].first_ms < run.first_ms)
			run.first_ms = runs[i].first_ms;
		if (runs[i].last_ms > run.last_ms)
			run.last_ms = runs[i].last_ms;
		runs[i] = runs[--n];
	}
	runs[n] = run;
	return n + 1;
}

/*
 * Whether the successful RUN also counts for AT_MS, which is within an interval of it. It does
 * unless the seat's adjacent check in that direction failed.
 */
static bool success_covers(const struct watch_rule *rule, const struct seat_run *runs, size_t n,
	const struct seat_run *run, int64_t at_ms)
{
	for (const struct seat_run *other = runs; other < runs + n; other++) {
		if (!other->failed || !are_adjacent(rule, run, other))
			continue;
		if (at_ms < run->first_ms && other->first_ms < run->first_ms)
			return false;
		if (at_ms >= run->last_ms && other->last_ms > run->last_ms)
			return false;
	}
	return true;
}

enum ledger_state hindsight_state(const struct watch_rule *rule, const struct seat_run *runs,
	size_t n, int64_t at_ms, int64_t *next_ms)
{
	bool fails[SEATS_MAX] = {0}, works[SEATS_MAX] = {0};
	int failing = 0, working = 0;

	*next_ms = INT64_MAX;
	for (const struct seat_run *run = runs; run < runs + n; run++) {
		int64_t from_ms = run->first_ms - (run->failed ? 0 : rule->interval_ms),
			to_ms = run->last_ms + rule->interval_ms;
		next_at(from_ms, at_ms, next_ms);
		next_at(run->first_ms, at_ms, next_ms);
		next_at(run->last_ms, at_ms, next_ms);
		next_at(to_ms, at_ms, next_ms);
		if (at_ms < from_ms || at_ms >= to_ms)
			continue;
		if (run->failed)
			fails[run->seat] = true;
		else if (success_covers(rule, runs, n, run, at_ms))
			works[run->seat] = true;
	}
	for (int seat = 0; seat < SEATS_MAX; seat++) {
		failing += fails[seat];
		working += works[seat];
	}
	if (failing >= rule->quorum.down)
		return working == 0 ? LEDGER_DOWN : LEDGER_UNDETERMINED;
	return working >= rule->quorum.up ? LEDGER_UP : LEDGER_UNDETERMINED;
}
