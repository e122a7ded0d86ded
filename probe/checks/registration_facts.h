// SPDX-License-Identifier: MIT
/* What a registry says of a domain, by RDAP or WHOIS, and the spellings of statuses and dates that
 * registries use. Pure. */
#ifndef QUORATE_PROBE_REGISTRATION_FACTS_H
#define QUORATE_PROBE_REGISTRATION_FACTS_H

#include "quorate/monitor.h"

struct registration {
	int64_t ends_wall_ms; /* by the registry; UNSET: not published */
	/* Until when the customer has paid. After an automatic renewal by the registry, this is a
	 * year earlier. May be UNSET. */
	int64_t registrar_ends_wall_ms;
	/* The status for which the domain is not in the DNS, in the words of RFC 8056; NULL: there
	 * is none. */
	const char *hold;
	const char *ending; /* a status that announces the deletion; NULL: there is none */
	bool auto_renewed;  /* the domain is in the grace period after expiry (RFC 3915) */
};
#define REGISTRATION_NONE                                                                          \
	((struct registration){.ends_wall_ms = UNSET, .registrar_ends_wall_ms = UNSET})

/* Adds STATUS to R, whether it is spelled "client hold" or "clientHold". Text after the status is
 * ignored. */
void registration_add_status(struct registration *r, const char *status);
/*
 * Reads an RFC 3339 time, or a date such as 2027/03/31, 20270331, 31.3.2027 or 31-Mar-2027, which
 * means the end of that day in UTC. Returns UNSET for anything else, including 03/04/2027, whose
 * month is ambiguous.
 */
int64_t registration_parse_date(const char *text);

#endif
