// SPDX-License-Identifier: MIT
/* What a coordinator can find out when it has failed to open its PostgreSQL store. Both calls
 * block. */
#ifndef QUORATE_CLUSTER_WITHOUT_MEMBERSHIP_H
#define QUORATE_CLUSTER_WITHOUT_MEMBERSHIP_H

#include "coordinator/coordinator.h"
#include "coordinator/store/place.h"

/* Why the database at PLACE accepts no connection, which the caller frees. NULL: it accepts one, or
 * is no PostgreSQL. */
char *without_membership_database_error(const struct store_place *place);
/* Whether a coordinator says that it is active, at a key of ADDRESSES ("HOST:PORT") or at one of
 * door.addresses. This runs the loop of C. */
bool without_membership_finds_active(
	const struct coordinator *c, const struct store_place *place, const json_t *addresses);

#endif
