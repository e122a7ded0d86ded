// SPDX-License-Identifier: MIT
/*
 * Adds outages to the periods for which the ledger has no state, because the coordinator was
 * stopped or cut off from its probes. They are reconstructed from the results that the probes have
 * buffered (core/availability/hindsight.h), and raise no alert.
 */
#ifndef QUORATE_VERDICTS_BACKFILL_H
#define QUORATE_VERDICTS_BACKFILL_H

#include "coordinator/verdicts/internal.h"

/*
 * Records a result of the voter KEY. IS_BUFFERED means that it arrived too late to determine the
 * state at the time of its check.
 */
void backfill_add_result(
	struct watched_monitor *wd, uint32_t key, const struct vote *vote, bool is_buffered);
/* Invalidates a ledger read in progress. Call when the ledger of WD changes. */
void backfill_invalidate_read(struct watched_monitor *wd);
/* Discards the results that were collected for WD. Call before freeing WD. */
void backfill_leave(struct watched_monitor *wd);
void backfill_stop(struct verdicts *v);

#endif
