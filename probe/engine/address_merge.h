// SPDX-License-Identifier: MIT
/*
 * Merges the results of a monitor with `addresses: all`, one for each address, into one vote:
 *
 * - down, with the reason of the first failed address, when fewer than expect.working_addresses can
 *   work. With `family: both`, also when all addresses of one family fail;
 * - a warning of the threshold `addresses` when some fail and enough work;
 * - no vote when the outcome depends on an address that the probe could not check;
 * - otherwise the result of the worst address.
 *
 * Phases, status, hops and pings are those of the address that gives the reason, and with a warning
 * those of the worst working one. While enough addresses work, the thresholds of a failed one do
 * not count: one dead server is not a slow or lossy service, too.
 *
 * The same rules merge the hosts of a monitor with request.other_hosts. A host that only redirects
 * to another server counts as working, but gives the warning.
 */
#ifndef QUORATE_PROBE_ADDRESS_MERGE_H
#define QUORATE_PROBE_ADDRESS_MERGE_H

#include "probe/net/addresses.h"
#include "quorate/monitor.h"
#include "quorate/result.h"

/* PART[i] is the result of CHECKED->item[i]. Writes the merged result to *PART[0]. The others must
 * still be cleared. */
void address_merge(
	const struct monitor *m, const struct addresses *checked, struct result *const *part);
/* The same for the hosts of M, in their order. */
void host_merge(const struct monitor *m, struct result *const *part);

#endif
