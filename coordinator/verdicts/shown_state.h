// SPDX-License-Identifier: MIT
/*
 * The state that all views and the ledger show. It is that of the votes, except that a partial outage turns up into degraded.
 * Alerts are decided by the state of the watch, never by this one.
 */
#ifndef QUORATE_VERDICTS_SHOWN_STATE_H
#define QUORATE_VERDICTS_SHOWN_STATE_H

#include "coordinator/verdicts/internal.h"

/* Whether the votes say that the target works, during a partial outage that has an alert. Closing that by hand changes nothing. */
bool shown_state_is_partial(const struct watched_monitor *wd);
enum monitor_state shown_state(const struct watched_monitor *wd);
int64_t shown_state_since_wall_ms(const struct watched_monitor *wd);

#endif
