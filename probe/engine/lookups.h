// SPDX-License-Identifier: MIT
/*
 * Remembers the addresses that the names of a check resolved to. A result lists them only if it
 * failed or was slow. The coordinator can then distinguish a changed DNS record from another
 * address of the same pool.
 */
#ifndef QUORATE_PROBE_LOOKUPS_H
#define QUORATE_PROBE_LOOKUPS_H

#include "probe/net/addresses.h"
#include "quorate/result.h"

struct lookup;

/*
 * Adds FOUND, the addresses of HOST, to the list *LOOKUPS. It ignores an address as a host, a list
 * that is incomplete, a host that it has already, and those beyond RESOLVED_HOSTS_MAX.
 */
void lookups_add(struct lookup **lookups, const char *host, const struct addresses *found);
/* Sets the member `resolved` of RESULT. */
void lookups_write(const struct lookup *lookups, struct result *result);
void lookups_free(struct lookup *lookups);

#endif
