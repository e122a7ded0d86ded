// SPDX-License-Identifier: MIT
/*
 * Looks up the addresses of the coordinator at the start and regularly afterwards, so that checks
 * of these addresses can be refused. A failed look-up changes nothing.
 */
#ifndef QUORATE_PROBE_COORDINATOR_ADDRESSES_H
#define QUORATE_PROBE_COORDINATOR_ADDRESSES_H

#include "probe/net/resolver.h"
#include "quorate/list.h"

#define COORDINATOR_ADDRESSES_MS 300000 /* time between two look-ups */

struct coordinator_addresses;

/* Called for each address. ADDRESS is borrowed. */
typedef void (*coordinator_addresses_fn)(void *arg, const struct sockaddr *address);

/* ADDRESSES ("HOST:PORT", …) and RESOLVER are borrowed. FOUND is called from the loop. */
struct coordinator_addresses *coordinator_addresses_new(struct loop *loop,
	struct resolver *resolver, const struct strings *addresses, coordinator_addresses_fn found,
	void *arg);
/* accepts NULL; to be called before RESOLVER is freed */
void coordinator_addresses_free(struct coordinator_addresses *w);

#endif
