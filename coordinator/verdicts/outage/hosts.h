// SPDX-License-Identifier: MIT
/*
 * Indexes monitors by their target's host (messages/cause.h), so that a page for one outage can
 * include the host's other outages, even those without an alert yet (alerts/companions.h).
 */
#ifndef QUORATE_VERDICTS_HOSTS_H
#define QUORATE_VERDICTS_HOSTS_H

#include "coordinator/verdicts/internal.h"

/* Records that VOTER of WD has contacted ADDRESS, which may be NULL. */
void hosts_record_address(struct watched_monitor *wd, int voter, const char *address);
/*
 * When an outage begins, requests checks of the host's other monitors whose interval is too long to
 * detect it before the page. Call after each evaluation.
 */
void hosts_update(struct watched_monitor *wd);
void hosts_remove_monitor(struct watched_monitor *wd);
/*
 * Evaluates the other failing monitors on the host of MONITOR at once, so that their alerts can
 * join its page. This is the alert_invite_fn of alerts/alerts.h.
 */
void hosts_report_outages(void *verdicts, const struct id *monitor, bool all_organizations);

#endif
