// SPDX-License-Identifier: MIT
/*
 * The retention clock (retention_clock.h) of an open store, on real time. All code that deletes by
 * age takes its cutoff from here. Until store_clock_start(), the clock is in memory only, and is
 * set to the wall clock.
 */
#ifndef QUORATE_STORE_STORE_CLOCK_H
#define QUORATE_STORE_STORE_CLOCK_H

#include "coordinator/store/retention_clock.h"
#include "coordinator/store/store.h"

#define PICTURES_KEPT_MS (30 * INT64_C(86400000))

struct store_clock;

struct store_clock *store_clock_of(const struct store *store);

/* Reads the stored clock, and keeps it stored from now on. To be called before
 * store_set_retention(). The call blocks. */
MUST_CHECK int store_clock_start(struct store_clock *c);
/* Data with an earlier timestamp is older than AGE_MS. Any thread may call this. */
int64_t store_clock_cutoff(struct store_clock *c, int64_t age_ms);
struct retention_status store_clock_status(struct store_clock *c);
/* For tests: as if the store had run for MS longer, and the wall clock had advanced as much. */
void store_clock_skip(struct store_clock *c, int64_t ms);

/* ---- private to coordinator/store */

/* The clock is an object of the store's own, so that backups and imports carry it. Its kind is none
 * of those that callers have. */
#define STORE_CLOCK_KIND ((enum store_kind)255)

struct store_clock *store_clock_new(struct store *store, struct loop *loop);
/* Notes the wall clock, because data with its timestamps is about to be written. Any thread may
 * call this. */
void store_clock_observe(struct store_clock *c);
/* Submits the clock for the last time. */
void store_clock_stop(struct store_clock *c);
void store_clock_free(struct store_clock *c);

#endif
