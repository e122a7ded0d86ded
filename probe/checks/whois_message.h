// SPDX-License-Identifier: MIT
/*
 * Queries and responses of WHOIS (RFC 3912). Pure. The protocol defines no format, so this reads
 * the common ones: lines of "key: value", and JPRS's "[Key] value". A response that is not
 * understood has no facts; it never means "not registered".
 */
#ifndef QUORATE_PROBE_WHOIS_MESSAGE_H
#define QUORATE_PROBE_WHOIS_MESSAGE_H

#include "probe/checks/registration_facts.h"
#include "proto/monitor/domain.h"

#define WHOIS_ROOT       "whois.iana.org" /* refers to the server of each top-level domain */
#define WHOIS_QUERY_SIZE (DOMAIN_SIZE + 16)
#define WHOIS_LINE_SIZE  256 /* longer lines are cut */

/* Writes the line with which to query the server HOST for the normalized DOMAIN. */
void whois_query_write(const char *host, const char *domain, char out[WHOIS_QUERY_SIZE]);

struct whois_response {
	bool found;        /* there is a record of the domain; without one there are no facts */
	bool unregistered; /* the server says that there is none */
	struct registration facts;
	bool unreadable_date;           /* the record has an expiry date in an unknown format */
	char referral[WHOIS_LINE_SIZE]; /* the server to query instead, not validated; "": none */
};
/* Reads the N bytes at DATA, the response to a query for DOMAIN. */
void whois_response_read(
	const char *data, size_t n, const char *domain, struct whois_response *out);

#endif
