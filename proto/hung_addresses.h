// SPDX-License-Identifier: MIT
/*
 * The addresses at which a transfer has timed out. libcurl tries the next address of a name only if
 * it cannot connect, so one that accepts and hangs would get every retry.
 */
#ifndef QUORATE_PROTO_HUNG_ADDRESSES_H
#define QUORATE_PROTO_HUNG_ADDRESSES_H

#include <stdint.h>
#include <sys/socket.h>

constexpr int HUNG_ADDRESSES_MAX = 32; /* the bits of a set of them */

/* Zeroed at first. A further address replaces the oldest. */
struct hung_addresses {
	struct {
		struct sockaddr_storage address;
		int64_t until_ms;
	} item[HUNG_ADDRESSES_MAX];
};

/* ADDRESS includes the port, and is zeroed beyond its length. */
void hung_addresses_add(struct hung_addresses *all, const struct sockaddr_storage *address);
/* Returns the set that has only ADDRESS; 0: it has not hung lately. */
uint32_t hung_addresses_find(
	const struct hung_addresses *all, const struct sockaddr_storage *address);
void hung_addresses_forget(struct hung_addresses *all, uint32_t set);

#endif
