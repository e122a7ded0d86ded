// SPDX-License-Identifier: MIT
/* The headers by which web firewalls mark a challenge. The site behind the firewall got no
 * request. */
#ifndef QUORATE_PROTO_CHALLENGE_H
#define QUORATE_PROTO_CHALLENGE_H

#include <stdint.h>

struct challenge {
	const char *header, *value, *vendor;
};

/* Returns the value of the response header NAME, borrowed; or NULL. */
typedef const char *(*challenge_header_fn)(const char *name, const void *arg);
/* Returns the challenge that a response with STATUS and these headers contains, or NULL. */
const struct challenge *challenge_find(int64_t status, challenge_header_fn header, const void *arg);

#endif
