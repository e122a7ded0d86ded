// SPDX-License-Identifier: MIT
/* Several slow requests at a time, with the settings of one client. Errors are returned, not
 * printed. */
#ifndef QUORATE_CLI_POOL_H
#define QUORATE_CLI_POOL_H

#include "cli/client/client.h"

struct pool;

struct pool_response {
	void *arg;              /* of pool_post() */
	int status;             /* -1: there is no response */
	bool sent;              /* the request may have reached the coordinator */
	int64_t retry_after_ms; /* 0: the response has no Retry-After */
	json_t *body;           /* a new reference; may be NULL */
	char *error;            /* allocated; NULL if the status is 2xx */
};

/* CLIENT is borrowed until pool_free(). */
struct pool *pool_new(struct client *client, int64_t timeout_ms);
/* No request may be running. */
void pool_free(struct pool *pool);
/* BODY is borrowed, and may be NULL. */
void pool_post(struct pool *pool, const char *path, const json_t *body, void *arg);
/* Waits at most WAIT_MS for the end of a request. Returns false if none has ended, which may also
 * happen earlier. */
MUST_CHECK bool pool_wait(struct pool *pool, int wait_ms, struct pool_response *out);

#endif
