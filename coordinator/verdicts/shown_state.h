// SPDX-License-Identifier: MIT
/*
 * The state that the API, the dashboard and the ledger show. It equals the state of the watch,
 * except that a partial outage turns up into degraded. Alerts never depend on it.
 */
#ifndef QUORATE_VERDICTS_SHOWN_STATE_H
#define QUORATE_VERDICTS_SHOWN_STATE_H

#include "coordinator/verdicts/internal.h"

/*
 * Whether the monitor is up or degraded by its votes, but has a partial outage with an alert.
 * Closing that alert manually does not change the result.
 */
bool shown_state_is_partial(const struct watched_monitor *wd);
enum monitor_state shown_state(const struct watched_monitor *wd);
int64_t shown_state_since_wall_ms(const struct watched_monitor *wd);

#endif
