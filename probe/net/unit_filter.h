// SPDX-License-Identifier: MIT
/*
 * The addresses that the kernel lets this process contact (IPAddressAllow= of its systemd unit).
 * The kernel drops any other SYN without an error, which looks like a target that is down. A
 * process cannot read its own filter, so the unit repeats the list in QUORATE_EGRESS.
 *
 * Unlike the address policy, the filter concerns the next hop: a proxy, not the target behind it.
 */
#ifndef QUORATE_PROBE_UNIT_FILTER_H
#define QUORATE_PROBE_UNIT_FILTER_H

#include "quorate/attr.h"

#include <sys/socket.h>

#define UNIT_FILTER_VARIABLE "QUORATE_EGRESS"

/* Reads the variable, once for the life of the process. Returns 0, or prints an error and returns
 * -1. */
MUST_CHECK int unit_filter_load(void);
/* ADDRESS is IPv4 or IPv6. Without the variable, every address is permitted. */
bool unit_filter_permits(const struct sockaddr *address);

#endif
