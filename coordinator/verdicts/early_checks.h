// SPDX-License-Identifier: MIT
/*
 * A probe checks a new or changed monitor at once, so these *early checks* reach the target
 * together. A target with a rate limit rejects most of them, and a rejection is not a vote
 * (core/confirm_pace.h). The voters then repeat them one after the other. After the next change of
 * the monitor, they are staggered from the start.
 */
#ifndef QUORATE_VERDICTS_EARLY_CHECKS_H
#define QUORATE_VERDICTS_EARLY_CHECKS_H

#include "coordinator/verdicts/internal.h"

/* The delay of the early check of voter I, for an assignment that is sent now. */
int64_t early_checks_delay_ms(const struct watched_monitor *wd, int i);
/* Reschedules the early check of voter I. Call after watch_take() of a result with status 429. */
void early_checks_reschedule(struct watched_monitor *wd, int i);

#endif
