// SPDX-License-Identifier: MIT
/* Private to the partial outage: its parameters and evidence. partial.h explains the method. */
#ifndef QUORATE_CORE_PARTIAL_EVIDENCE_H
#define QUORATE_CORE_PARTIAL_EVIDENCE_H

#include "coordinator/core/watch_internal.h"

/*
 * The parameters of the CUSUM. If a quarter of the checks fail, about 100 checks fill the sum. At
 * 5 % it takes more than 100 million. SUM_MAX limits how long old failures keep the sum full.
 */
#define RUN_WEIGHT 7
#define SUM_FULL   (8 * RUN_WEIGHT)
#define SUM_MAX    (12 * RUN_WEIGHT)

/* The level of the phase LIKELY: 3 of the gauge's 8 minutes by default, and 3 of 8 runs. */
#define LIKELY_OF(full) ((full)*3 / 8)
/* The sum after a restart or a total outage: above LIKELY, but three runs short of full. */
#define SUM_ASSUMED (SUM_FULL - LIKELY_OF(SUM_FULL))
/*
 * A run is remembered for this many change windows (280 s by default). A longer memory detects
 * smaller shares, but combines more unrelated failures.
 */
#define RUN_MEMORY_WINDOWS 4
/*
 * Chance explains a run of up to MIN + PER_ODDS x (failures / successes) checks. At any share, less
 * than one run in a million is longer.
 */
#define CHANCE_RUN_MIN      6
#define CHANCE_RUN_PER_ODDS 16
/* The length for 80 % (6 + 16 x 4), which is assumed when a restart has lost the share. */
#define CHANCE_RUN_UNKNOWN 70
/*
 * The checks behind the reported share. With fewer, one check would move it by more than ten
 * points. At the maximum both counts are halved, so that the share follows a change.
 */
#define SHARE_CHECKS_MIN 10
#define SHARE_CHECKS_MAX 400
/*
 * Consecutive successes that end a suspicion, and that stop its samples. Higher numbers miss fewer
 * partial outages, but send more requests after a stray error.
 */
#define SUSPICION_END_CHECKS 20
#define SAMPLING_END_CHECKS  12

/* How long a change of a voter's result counts as recent: 70 s by default. */
int64_t partial_change_window_ms(const struct watch *w);
/* Whether the newest run of V began with a path error (dispute.h). */
bool partial_run_has_path_error(const struct watch_voter *v);
/*
 * Whether a quorum of seats is unsteady. Unsteady voters are counted as down and the others as up,
 * so that the usual rules for seats apply.
 */
bool partial_is_quorum_unsteady(
	const struct watch *w, const struct evaluation *s, bool with_path_errors);
/* Whether a confirmed outage explains all recent runs. Runs before a restart are unknown. */
bool partial_outage_explains_runs(const struct watch *w, int64_t now_ms);
/* Returns a voter whose new run justifies the phase SUSPECTED, or NULL. */
const struct watch_voter *partial_find_suspicious_voter(const struct watch *w, int64_t now_ms);

#endif
