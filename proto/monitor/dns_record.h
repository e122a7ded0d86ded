// SPDX-License-Identifier: MIT
/*
 * The data of DNS records as people write it: as in a zone file, or as dig prints it. One record
 * has many spellings (case, final dots, white space, quotes, escapes, international names, the
 * order of parameters), so records are compared in their wire format.
 */
#ifndef QUORATE_PROTO_DNS_RECORD_H
#define QUORATE_PROTO_DNS_RECORD_H

#include "proto/base/buf.h"
#include "quorate/monitor.h"

/*
 * The fields of a record, a letter for each: 1, 2 and 4 are numbers with so many bytes; d is a time
 * of four bytes; n is a name; a and 6 are addresses; s is a string. The others take the remaining
 * data: t are strings that form one text; h and b are hexadecimal and base64; g is the tag and the
 * value of CAA; p are the parameters of SVCB and HTTPS.
 */
struct dns_record_form {
	int type; /* the number on the wire */
	const char *fields;
	const char *example;
};
extern const struct dns_record_form dns_record_forms[RECORD_COUNT];

/* The keys of the parameters of SVCB and HTTPS records (RFC 9460, section 14.3.2; RFC 9461; RFC
 * 9540). */
enum svcb_key {
	SVCB_MANDATORY,
	SVCB_ALPN,
	SVCB_NO_DEFAULT_ALPN,
	SVCB_PORT,
	SVCB_IPV4HINT,
	SVCB_ECH,
	SVCB_IPV6HINT,
	SVCB_DOHPATH,
	SVCB_OHTTP,
	SVCB_KEY_COUNT
};
extern const char *const svcb_key_names[SVCB_KEY_COUNT];

/*
 * Initializes OUT with bytes that are the same for all spellings of a record: the wire format with
 * names in lower case, and the strings of a TXT record joined. Returns whether TEXT is a record of
 * this kind. The caller clears OUT in each case.
 */
bool dns_record_read(enum dns_record record, const char *text, struct buf *out);

#endif
