// SPDX-License-Identifier: MIT
#ifndef QUORATE_BASE_LEAKY_BUCKET_H
#define QUORATE_BASE_LEAKY_BUCKET_H

#include <netinet/in.h>
#include <stdint.h>
#include <string.h>

/* Admits BURST events at once, and one more every INTERVAL_MS. *DEBT_MS is the instant at which the
 * whole burst is available again. */
static inline bool leaky_bucket_admit(
	int64_t *debt_ms, int64_t now_ms, int64_t burst, int64_t interval_ms)
{
	if (*debt_ms < now_ms)
		*debt_ms = now_ms;
	if (*debt_ms > now_ms + burst * interval_ms) /* the clock was set back */
		*debt_ms = now_ms + burst * interval_ms;
	if (*debt_ms - now_ms > (burst - 1) * interval_ms)
		return false;
	*debt_ms += interval_ms;
	return true;
}

struct debtor {
	struct in6_addr network;
	int64_t debt_until_ms;
};

/* The debt of NETWORK among the N entries of ALL. A new network replaces the one with the smallest
 * debt. */
static inline int64_t *debt_of(struct debtor *all, size_t n, const struct in6_addr *network)
{
	struct debtor *least = all;

	for (struct debtor *d = all; d < all + n; d++) {
		if (memcmp(&d->network, network, sizeof(*network)) == 0)
			return &d->debt_until_ms;
		if (d->debt_until_ms < least->debt_until_ms)
			least = d;
	}
	*least = (struct debtor){.network = *network};
	return &least->debt_until_ms;
}

#endif
