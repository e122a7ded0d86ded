// SPDX-License-Identifier: MIT
/*
 * Limits the load of samples, the extra checks that measure a partial outage. Their budgets are
 * separate from those of confirmations. A few samples each from many monitors would show nothing,
 * so a monitor gets all of its samples or none: it needs one of the *permits* of its target
 * address.
 *
 * A partial outage leads to a page in these steps:
 *
 * 1. Results alternate between failure and success, so core/partial/sampling.h orders samples.
 *    carry_out.c sends those that samples_try_charge() allows, and intake.c passes their results to
 *    the watch.
 * 2. core/partial/partial.h opens a `failures` alert, which only informs. It makes the alert
 *    critical when a quorum of seats has seen more than about a seventh of the checks fail for the
 *    long wait of core/outage/outage_clock.h: 8 minutes with a wake_after of 2.
 * 3. carry_out.c passes that change to the alerts, where the planner pages (alerts/plan.h). A page
 *    for the same host can include the outage earlier (hosts.h).
 * 4. The incident ends after wake_after without a failure and PARTIAL_RECOVERY_CHECKS consecutive
 *    successes (core/partial/partial.h, alerts/episodes.h). An outage that has become total can end
 *    without that many successes.
 */
#ifndef QUORATE_VERDICTS_SAMPLES_H
#define QUORATE_VERDICTS_SAMPLES_H

#include "coordinator/verdicts/internal.h"

/*
 * The number of permits for each address. More would add load to a failing server. A monitor
 * without a permit takes longer to detect the partial outage.
 */
#define SAMPLED_PER_ADDRESS 4

/* Records the target address of WD. Call for each result R that has become a vote. */
void samples_record_address(struct watched_monitor *wd, const struct result *r);
/* Charges the budgets for one sample by the voter INDEX. Returns false if it is not allowed. */
bool samples_try_charge(struct watched_monitor *wd, int index, int64_t now_ms);
/* Forgets the addresses that are no longer sampled at NOW_MS; with INT64_MAX, all. */
void samples_sweep(struct verdicts *v, int64_t now_ms);
/*
 * Synchronizes the pauses in sampling among the monitors of an address, because the target's rate
 * limit may count all their requests. Call after each evaluation.
 */
void samples_sync_pause(struct watched_monitor *wd);

#endif
