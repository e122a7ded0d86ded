// SPDX-License-Identifier: MIT
/*
 * Queries a WHOIS server for a domain, and follows one referral. Each server is subject to the
 * address policy, and each response is limited to WHOIS_RESPONSE_MAX_BYTES. A query is embedded in
 * the state of a check.
 */
#ifndef QUORATE_PROBE_WHOIS_H
#define QUORATE_PROBE_WHOIS_H

#include "probe/checks/connect.h"
#include "probe/checks/whois_message.h"
#include "proto/base/buf.h"

#define WHOIS_RESPONSE_MAX_BYTES 65536

/* RESPONSE is NULL after a failure, which ERROR describes. */
typedef void (*whois_fn)(void *arg, const struct whois_response *response, const char *error);

struct whois {
	struct check *check; /* NULL: never started */
	const char *domain;
	whois_fn done;
	void *arg;
	char host[MONITOR_HOST_SIZE]; /* of the server that is queried now */
	bool referred;
	struct connect connect;
	int fd; /* -1: there is none */
	struct loop_fd watch;
	struct buf response;
};

/*
 * W must be zeroed. SERVER is "host" or "host:port". DOMAIN is normalized, and borrowed until
 * whois_stop(). DONE is called at most once, possibly before this function returns, and never after
 * whois_stop().
 */
void whois_start(struct whois *w, struct check *check, const char *server, const char *domain,
	whois_fn done, void *arg);
void whois_stop(struct whois *w);

#endif
