// SPDX-License-Identifier: MIT
/*
 * Stores a monitor's outage clock (core/outage/outage_clock.h) and partial outage, so that a
 * restart or failover does not reset the wait before a page. A continuous outage that all seats see
 * is not stored, since its alert or the ledger has its start. A mass outage therefore causes no
 * writes.
 */
#ifndef QUORATE_VERDICTS_TIMING_STORE_H
#define QUORATE_VERDICTS_TIMING_STORE_H

#include <stdint.h>

struct verdicts;
struct watched_monitor;

/* Loads the stored clocks. Call at startup, after the alerts are restored. */
void timing_store_load(struct verdicts *v);
/* Stores or deletes the clock of WD as needed. Call after each evaluation. */
void timing_store_update(struct watched_monitor *wd, int64_t now_ms);
/* Deletes the stored clock of a monitor that is paused or removed. */
void timing_store_remove(struct watched_monitor *wd);

#endif
