// SPDX-License-Identifier: MIT
/*
 * DNS messages: writes queries and parses responses. Pure: no socket, no clock. The data comes from
 * a peer, so all lengths are checked, here or by ns_parserr() of libc, and a response must match
 * the query (RFC 5452, section 9).
 */
#ifndef QUORATE_PROBE_DNS_MESSAGE_H
#define QUORATE_PROBE_DNS_MESSAGE_H

#include "quorate/attr.h"
#include "quorate/list.h"
#include "quorate/monitor.h"

#include <stddef.h>
#include <stdint.h>

#define DNS_QUERY_MAX 512
#define DNS_NAME_SIZE 1026 /* as text with all bytes escaped, and a NUL */
/* The size offered with EDNS, which passes all networks without fragmentation. */
#define DNS_UDP_PAYLOAD 1232
#define DNS_RECORDS_MAX 256    /* more records are counted, but not kept */
#define DNS_NODATA      0xffff /* used like an rcode: NOERROR without a record of the wanted kind */

struct dns_question {
	char name[DNS_NAME_SIZE]; /* absolute, without the final dot; "" is the root */
	enum dns_record record;
	bool recursion; /* the bit RD */
	/* The bit AD: asks whether the answer was validated (RFC 6840, section 5.7). */
	bool authenticated;
	bool edns;
	uint16_t id;
};

/* Makes the question of a check. If TARGET is an address and the record is PTR, the name under
 * in-addr.arpa or ip6.arpa is asked for. */
void dns_question_init(struct dns_question *q, const char *target, enum dns_record record);
/* Returns the size; 0 when the name is invalid, which the schema prevents. */
size_t dns_question_write(const struct dns_question *q, unsigned char out[DNS_QUERY_MAX]);

struct dns_answer {
	int rcode; /* includes the upper bits from EDNS; never DNS_NODATA */
	bool aa, tc, rd, ra, ad, cd, edns;
	struct strings records; /* those of the wanted kind, as text */
	size_t n_records;       /* includes those beyond DNS_RECORDS_MAX */
	/* Of these records and the aliases that lead to them; UNSET: there are none. */
	int64_t ttl_min_s, ttl_max_s;
	int aliases; /* number of CNAMEs that were followed */
	bool alias_loop;
	/* The server has no records and does not deny them either: it leaves OWNER to other
	 * servers. */
	bool referral;
	/* The zone whose name servers a referral names; "": none, or the root. */
	char zone[DNS_NAME_SIZE];
	char owner[DNS_NAME_SIZE]; /* the name at the end of the aliases */
};

enum dns_parsed {
	DNS_PARSED,  /* OUT has the answer */
	DNS_FOREIGN, /* not a response to this query: it belongs to another one, or is forged */
	DNS_BAD      /* a response to this query, but invalid; *WHY is static */
};
/* OUT must be cleared in each case. */
MUST_CHECK enum dns_parsed dns_answer_parse(const struct dns_question *q, const void *data,
	size_t size_bytes, struct dns_answer *out, const char **why);
void dns_answer_clear(struct dns_answer *a);

/* Writes "NOERROR", "NXDOMAIN" or "RCODE42". Returns OUT. */
#define DNS_RCODE_SIZE 16
char *dns_rcode_name(int rcode, char out[DNS_RCODE_SIZE]);

#endif
