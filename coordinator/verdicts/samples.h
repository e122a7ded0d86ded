// SPDX-License-Identifier: MIT
/*
 * The budgets of samples (core/sampling.h), which are apart from those of confirmations. A few samples of many monitors would show
 * nothing, so a monitor gets either all of its samples or none.
 */
#ifndef QUORATE_VERDICTS_SAMPLES_H
#define QUORATE_VERDICTS_SAMPLES_H

#include "coordinator/verdicts/internal.h"

#define SAMPLED_PER_ADDRESS 4 /* monitors at a time */

/* Follows each result R that has become a vote. */
void samples_note_address(struct watched_monitor *wd, const struct result *r);
/* Takes one sample by the voter with this INDEX from the budgets, if they have it. */
bool samples_afford(struct watched_monitor *wd, int index, int64_t now_ms);
/* Forgets the addresses that are no longer sampled at NOW_MS; with INT64_MAX, all. */
void samples_sweep(struct verdicts *v, int64_t now_ms);
/* After each evaluation. A rate limit may count all requests to an address, so its monitors rest together. */
void samples_follow(struct watched_monitor *wd);

#endif
