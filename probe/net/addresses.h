// SPDX-License-Identifier: MIT
/* The addresses of one host name, without repetitions. */
#ifndef QUORATE_PROBE_ADDRESSES_H
#define QUORATE_PROBE_ADDRESSES_H

#include "quorate/limits.h"

#include <sys/socket.h>

/* The delay between the starts of two attempts, unless the first fails earlier (RFC 8305, section
 * 5). */
#define ADDRESSES_ATTEMPT_DELAY_MS 250

struct addresses {
	struct sockaddr_storage item[ADDRESSES_MAX]; /* the port of each is 0 */
	int n;
	int left_out; /* addresses for which there was no room */
};

/*
 * Adds the IPv4 or IPv6 ADDRESS, with port 0. A repeated address, and one for which there is no
 * room, is left out. Each family can claim half of the list, so that many addresses of a family
 * that does not work do not displace the other.
 */
void addresses_add(struct addresses *list, const struct sockaddr *address);
/* The same for a sorted list, IPv4 first. A full list drops the highest address of the family that
 * has more, so the content does not depend on the order of the calls. */
void addresses_add_sorted(struct addresses *list, const struct sockaddr *address);
/* Puts LIST into the order of attempts (RFC 8305, section 4): the families alternate, beginning
 * with that of the first address, and each keeps its order. */
void addresses_interleave(struct addresses *list);

#endif
