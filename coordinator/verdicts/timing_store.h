// SPDX-License-Identifier: MIT
/*
 * Keeps the outage clock of a monitor across restarts and failovers. An unbroken outage that all seats see is not stored, since its
 * alert or the ledger has its beginning. So a mass outage causes no writes.
 */
#ifndef QUORATE_VERDICTS_TIMING_STORE_H
#define QUORATE_VERDICTS_TIMING_STORE_H

#include <stdint.h>

struct verdicts;
struct watched_monitor;

/* At the start, after the alerts are restored. */
void timing_store_load(struct verdicts *v);
/* After each evaluation. */
void timing_store_follow(struct watched_monitor *wd, int64_t now_ms);
/* For a monitor that is paused or removed. */
void timing_store_remove(struct watched_monitor *wd);

#endif
