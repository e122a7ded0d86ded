// SPDX-License-Identifier: MIT
/*
 * Enters outages into time that the ledger could not decide, because the coordinator was stopped or cut off from its probes. The
 * source is the results that the probes have buffered (core/hindsight.h). No alert follows from this.
 */
#ifndef QUORATE_VERDICTS_BACKFILL_H
#define QUORATE_VERDICTS_BACKFILL_H

#include "coordinator/verdicts/internal.h"

/* Takes a result of the voter KEY. IS_BUFFERED: it was too late to decide the time of its check. */
void backfill_take(
	struct watched_monitor *wd, uint32_t key, const struct vote *vote, bool is_buffered);
/* The ledger of WD has got another span. */
void backfill_outdate(struct watched_monitor *wd);
void backfill_leave(struct watched_monitor *wd);
void backfill_stop(struct verdicts *v);

#endif
