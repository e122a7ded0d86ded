// SPDX-License-Identifier: MIT
/*
 * The credentials of a request. A stream or a slow response outlasts the initial authorization
 * check, so the server keeps them and repeats the check.
 */
#ifndef QUORATE_API_ACCESS_H
#define QUORATE_API_ACCESS_H

#include "coordinator/api/api.h"

/* All zero: the route needs no key. The strings are owned. */
struct access {
	char *key_hash;
	char *session; /* the value of the cookie; NULL: the request had none */
	int64_t session_until_wall_ms;
	char *scope;
	enum role rights;
	struct in6_addr client;
};

/* Records the API key of R. The code that reads the cookie sets the session. */
void access_grant(struct access *a, const struct api_request *r);
/*
 * Whether A is still valid. False if the key was removed, has expired or has other rights, or if
 * the session has ended.
 */
bool access_holds(const struct access *a, const struct coordinator *c);
void access_clear(struct access *a);

#endif
