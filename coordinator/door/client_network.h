// SPDX-License-Identifier: MIT
/* The key for limits per client: an IPv4 address, or an IPv6 network of 64 bits, which one customer
 * usually has. */
#ifndef QUORATE_CLIENT_NETWORK_H
#define QUORATE_CLIENT_NETWORK_H

#include <netinet/in.h>
#include <string.h>

/* IPv4 addresses are mapped (::ffff:192.0.2.1). */
static inline struct in6_addr client_network(const struct in6_addr *address)
{
	struct in6_addr network = *address;

	if (!IN6_IS_ADDR_V4MAPPED(address))
		memset(&network.s6_addr[8], 0, 8);
	return network;
}

#endif
