// SPDX-License-Identifier: MIT
/*
 * What the browser keeps between the two requests of a login, in a cookie. The coordinator keeps
 * nothing, so strangers cannot fill a table, and another coordinator with the same secret can
 * finish the login. Pure.
 *
 * A ticket is END.RANDOM.PAGE.SIGNATURE, with the page in hexadecimal digits. The state, the nonce
 * and the PKCE verifier are derived from it with the secret, so the browser cannot read the
 * verifier.
 */
#ifndef QUORATE_SIGNON_TICKET_H
#define QUORATE_SIGNON_TICKET_H

#include "quorate/attr.h"

#include <stddef.h>
#include <stdint.h>

#define TICKET_MS             INT64_C(600000)
#define TICKET_PAGE_MAX_BYTES 1024
#define TICKET_TEXT_SIZE      (2 * TICKET_PAGE_MAX_BYTES + 128)
#define TICKET_VALUE_SIZE     44 /* SHA-256 in base64url */
#define TICKET_RANDOM_BYTES   16

struct ticket {
	char text[TICKET_TEXT_SIZE];
	char page[TICKET_PAGE_MAX_BYTES + 1]; /* where the browser goes after the login */
	char state[TICKET_VALUE_SIZE], nonce[TICKET_VALUE_SIZE];
	char verifier[TICKET_VALUE_SIZE], challenge[TICKET_VALUE_SIZE]; /* RFC 7636, S256 */
};

/* Whether PAGE is a path of the dashboard, with or without a query, that no browser takes for
 * another site. */
bool ticket_accepts_page(const char *page);
/* PAGE must be accepted. RANDOM is TICKET_RANDOM_BYTES in hexadecimal digits. */
void ticket_make(struct ticket *out, const char *secret, const char *random, const char *page,
	int64_t now_wall_ms);
/* Reads the SIZE_BYTES at TEXT, which anybody may have written. Returns -1 if they are no ticket of
 * SECRET, or one that has expired. */
MUST_CHECK int ticket_read(struct ticket *out, const char *secret, const char *text,
	size_t size_bytes, int64_t now_wall_ms);

#endif
