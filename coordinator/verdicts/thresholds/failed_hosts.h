// SPDX-License-Identifier: MIT
/*
 * Follows the single hosts of a monitor with request.other_hosts, or its addresses with
 * `addresses: all`. A vote is about all of them, so the watch cannot tell which one has changed.
 */
#ifndef QUORATE_VERDICTS_FAILED_HOSTS_H
#define QUORATE_VERDICTS_FAILED_HOSTS_H

#include "coordinator/verdicts/internal.h"

/*
 * Call when R has become the newest result of VOTER. If a quorum of seats finds a further host
 * down, the open `addresses` alert changes, which informs its recipients.
 */
void failed_hosts_report(struct watched_monitor *wd, int voter, const struct result *r);
/* Returns 1 << threshold for each open alert about a host that R could not check. */
unsigned failed_hosts_unchecked_alerts(const struct watched_monitor *wd, const struct result *r);

#endif
