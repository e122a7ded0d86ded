// SPDX-License-Identifier: MIT
/* Decides which addresses of the door a single coordinator announces to a probe. */
#ifndef QUORATE_FLEET_ANNOUNCE_H
#define QUORATE_FLEET_ANNOUNCE_H

#include "coordinator/conf.h"

/*
 * Returns the addresses to announce. REPORTED is the address that the probe is connected to; NULL:
 * it has not reported one. The result points into CONF, or to *OWN, which the caller frees.
 */
struct strings announce_addresses(
	const struct coordinator_conf *conf, const char *reported, char **own);

#endif
