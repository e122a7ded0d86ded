// SPDX-License-Identifier: MIT
/*
 * Counts how many of a voter's recent scheduled checks failed. This finds a site that fails one
 * request in ten but works at each confirmation. Pure. Each voter has a ring of buckets, so the
 * window moves on by a twentieth of its length, and no memory is allocated.
 *
 * The rates of several voters are not added up, because one probe with a broken path would then
 * make a third of all checks of three probes fail. Instead, each voter's own rate crosses the
 * thresholds or does not, and q seats are needed for a severity, as for any other threshold (see
 * failures_update_alert() in trends.c). A voter with fewer than FAILURE_SAMPLES_MIN checks in the
 * window counts as silent.
 */
#ifndef QUORATE_CORE_FAILURES_H
#define QUORATE_CORE_FAILURES_H

#include "quorate/limits.h"
#include "quorate/verdict.h"

#include <stdint.h>

/* More buckets would move the window more smoothly, at four bytes each for every voter. */
#define FAILURE_BUCKETS 20

struct failure_rule {
	/* 0: failures are not counted; otherwise at least FAILURE_BUCKETS */
	int64_t window_ms;
	double warning, critical; /* percent of the checks; negative: no threshold */
};

struct failure_ring {
	/* Number of the newest bucket; the oldest one is FAILURE_BUCKETS - 1 before it. */
	int64_t newest;
	uint16_t checks[FAILURE_BUCKETS], failed[FAILURE_BUCKETS];
	bool last_failed; /* whether the check counted last had failed */
};

struct failure_sum {
	int checks, failed;
};

/* Counts a check that ended ELAPSED_MS after the watch began to count. A check that arrives late is
 * counted in the newest bucket. */
void failures_add(struct failure_ring *ring, const struct failure_rule *rule, int64_t elapsed_ms,
	bool failed);
/* Undoes the count of the last check if it had failed. */
void failures_undo_last(struct failure_ring *ring);
/* The sum over the window that ends at ELAPSED_MS. */
struct failure_sum failures_in_window(
	const struct failure_ring *ring, const struct failure_rule *rule, int64_t elapsed_ms);
/*
 * When the next bucket begins. Without new checks, failures_in_window() returns the same until
 * then.
 */
int64_t failures_next_ms(const struct failure_rule *rule, int64_t elapsed_ms);
/* The severity of SUM according to RULE. */
enum severity failures_severity(const struct failure_rule *rule, const struct failure_sum *sum);

#endif
