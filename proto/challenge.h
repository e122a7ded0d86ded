// SPDX-License-Identifier: MIT
/* The headers by which web firewalls mark a challenge. The site behind the firewall got no
 * request. */
#ifndef QUORATE_PROTO_CHALLENGE_H
#define QUORATE_PROTO_CHALLENGE_H

#include <stddef.h>
#include <stdint.h>

struct challenge {
	const char *header, *value, *vendor;
	/* For a cookie, `value` is the beginning of its name. */
	enum { CHALLENGE_HEADER, CHALLENGE_SETS_COOKIE, CHALLENGE_DELETES_COOKIE } mark;
};

/* Returns the value of the response header NAME, borrowed; or NULL.
 * INDEX counts the lines of that name from 0. */
typedef const char *(*challenge_header_fn)(const char *name, size_t index, const void *arg);
/* Returns the challenge that a response with STATUS and these headers contains, or NULL. */
const struct challenge *challenge_find(int64_t status, challenge_header_fn header, const void *arg);

#endif
