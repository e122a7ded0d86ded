// SPDX-License-Identifier: MIT
/*
 * What a request was authorized with. A stream or a slow response lasts longer than the check at its beginning, so the server
 * keeps this and repeats the check.
 */
#ifndef QUORATE_API_ACCESS_H
#define QUORATE_API_ACCESS_H

#include "coordinator/api/api.h"

/* All zero: the route needs no key. The texts are owned. */
struct access {
	char *key_hash;
	char *session; /* the text of the cookie; NULL: the request had none */
	int64_t session_until_wall_ms;
	char *scope;
	enum role rights;
	struct in6_addr client;
};

/* Records the key of R. The session is set by whoever reads the cookie. */
void access_grant(struct access *a, const struct api_request *r);
/* False when the key was removed, has expired or has other rights, or when the session has ended. */
bool access_holds(const struct access *a, const struct coordinator *c);
void access_clear(struct access *a);

#endif
