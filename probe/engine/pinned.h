// SPDX-License-Identifier: MIT
/* For check types that have the option `addresses: all`. The engine starts one check for each
 * address of the target's name, and such a check must not look up that name again. */
#ifndef QUORATE_PROBE_PINNED_H
#define QUORATE_PROBE_PINNED_H

#include "probe/engine/check.h"

/* Whether CHECK has to reach the target at one address, and HOST is the target's host. If so, FOUND
 * receives it. */
bool check_pinned(const struct check *check, const char *host, struct addresses *found);
/*
 * FOUND has the addresses of a redirect's host. If they include that one, removes the rest. For a
 * host of request.other_hosts, the same applies to FIRST, the "address:port" of the check's first
 * request, which may be NULL.
 */
void check_keep_pinned(const struct check *check, const char *first, struct addresses *found);

#endif
