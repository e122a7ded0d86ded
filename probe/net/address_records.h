// SPDX-License-Identifier: MIT
/*
 * Collects the addresses of one host from the answer section of a DNS response. Aliases (CNAME) are
 * followed in the order of the records, and records of other names are ignored.
 *
 * ares_getaddrinfo() could do this, but its time is quadratic in the number of records: one
 * response of 64 KiB would block the event loop for 30 ms.
 */
#ifndef QUORATE_PROBE_ADDRESS_RECORDS_H
#define QUORATE_PROBE_ADDRESS_RECORDS_H

#include "probe/net/addresses.h"
#include "quorate/attr.h"

#include <arpa/nameser.h>
#include <stddef.h>

struct address_records {
	int family;             /* AF_INET or AF_INET6 */
	char name[NS_MAXDNAME]; /* the host, or the target of its last alias; no final dot */
	bool sorted; /* the whole response is read, with addresses_add_sorted(); false at first */
	struct addresses found;
};

void address_records_init(struct address_records *r, const char *host, int family);
/* Adds a CNAME record of the class IN. */
void address_records_add_alias(struct address_records *r, const char *owner, const char *target);
/* Adds an A or AAAA record of the class IN. BYTES has 4 or 16 bytes, as FAMILY says. */
void address_records_add_address(
	struct address_records *r, const char *owner, int family, const void *bytes);
/* Adds the records of a whole MESSAGE in wire format. Returns 0, or -1 if it is malformed. */
MUST_CHECK int address_records_add_message(
	struct address_records *r, const unsigned char *message, size_t size_bytes);

#endif
