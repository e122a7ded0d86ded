// SPDX-License-Identifier: MIT
/* A policy is accepted for the registered probes (registry_count_seats()), but only probes that
 * have connected once hold seats. */
#ifndef QUORATE_REGISTRY_FAILURE_DOMAINS_H
#define QUORATE_REGISTRY_FAILURE_DOMAINS_H

#include "coordinator/registry/registry.h"

/* How many seats of M the probes that have ever joined can fill. */
int registry_count_joined_seats(struct registry *r, const struct monitor *m);
/* The argument AWAITED of quorum_reserve() for M, of which FILLED seats have a probe. */
int registry_count_awaited_seats(struct registry *r, const struct monitor *m, int filled);

#endif
