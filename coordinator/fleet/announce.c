// SPDX-License-Identifier: MIT
#include "coordinator/fleet/announce.h"

#include "proto/base/mem.h"
#include "proto/base/url.h"
#include "proto/joinstring.h"
#include "proto/policy.h"

#include <stdlib.h>

/*
 * Returns the address for a probe on loopback, or NULL if it should keep its own. The ports in
 * door.addresses may be those of a proxy or a router, so this uses the port that the door listens
 * on. A probe at a port that the door never had uses a tunnel, and gets NULL.
 */
static char *loopback_address(const struct coordinator_conf *conf, const char *reported)
{
	const struct url door = url_split(conf->door_listen), probe = url_split(reported);
	const struct strings *former = &conf->door_former_ports;
	int port = url_port(&door, -1), used = url_port(&probe, -1);

	for (size_t i = 0; port != -1 && i < former->n; i++)
		if (used == port || used == strtol(former->item[i], NULL, 10))
			return mem_printf("%.*s:%d", URL_PART(probe.written_host), port);
	return NULL;
}

struct strings announce_addresses(
	const struct coordinator_conf *conf, const char *reported, char **own)
{
	*own = NULL;
	if (reported && policy_host_is_loopback(reported)) {
		*own = loopback_address(conf, reported);
		return (struct strings){own, *own != NULL};
	}
	/*
	 * Announce no loopback address to a probe that has not reported its own yet. If it uses a
	 * tunnel, it would abandon that.
	 */
	for (size_t i = 0; !reported && i < conf->door_addresses.n; i++)
		if (policy_host_is_loopback(conf->door_addresses.item[i]))
			return (struct strings){0};
	return conf->door_addresses;
}
