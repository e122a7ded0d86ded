// SPDX-License-Identifier: MIT
/*
 * Single sign-on: a proxy knows who somebody is, and says so in a header. It is believed on one
 * unix socket only, which nobody else can open; everywhere else the header is thrown away. The
 * person's rights are those of the key that was made for this name. Logging in and out is the
 * proxy's task.
 */
#include "coordinator/api/http/server.h"

#include "coordinator/registry/registry.h"
#include "proto/base/mem.h"

#include <arpa/inet.h>
#include <event2/http.h>
#include <event2/keyvalq_struct.h>
#include <event2/util.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>

bool sign_on_vouches(const struct api *api, int fd)
{
	const char *path = api->coordinator->conf.sign_on.socket;
	union {
		struct sockaddr any;
		struct sockaddr_un local;
		/* The kernel may leave out the last NUL. */
		char room[sizeof(struct sockaddr_un) + 1];
	} own;
	socklen_t size = sizeof(own.local);

	memset(&own, 0, sizeof(own));
	return path && getsockname(fd, &own.any, &size) == 0 && own.any.sa_family == AF_UNIX &&
	       strcmp(own.local.sun_path, path) == 0;
}

/* The proxy adds the address of the browser at the end; what stands before it may be anybody's
 * word. */
static void take_origin(struct exchange *rq, const struct evkeyvalq *headers)
{
	unsigned char address[sizeof(struct in6_addr)];
	const char *last = NULL;

	for (const struct evkeyval *h = headers->tqh_first; h; h = h->next.tqe_next)
		if (evutil_ascii_strcasecmp(h->key, "X-Forwarded-For") == 0)
			last = h->value;
	if (!last)
		return;
	if (strrchr(last, ','))
		last = strrchr(last, ',') + 1;
	last += strspn(last, " ");
	if (inet_pton(AF_INET, last, address) == 1 || inet_pton(AF_INET6, last, address) == 1)
		snprintf(rq->client_text, sizeof(rq->client_text), "%s", last);
}

bool sign_on_take(struct exchange *rq)
{
	const char *name = rq->api->coordinator->conf.sign_on.header, *value;
	struct evkeyvalq *headers = evhttp_request_get_input_headers(rq->ev);
	int found = 0;

	for (; name && (value = evhttp_find_header(headers, name)); found++) {
		if (rq->conn->vouched && *value)
			mem_set(&rq->user, value);
		evhttp_remove_header(headers, name);
	}
	rq->r.user = rq->user;
	if (rq->conn->vouched)
		take_origin(rq, headers);
	if (found <= 1 || !rq->conn->vouched)
		return true;
	exchange_refuse(rq, 400, "bad-request",
		"the header %s was sent %d times; the proxy must replace the value that "
		"its clients send",
		name, found);
	return false;
}

bool sign_on_find_key(struct exchange *rq)
{
	const struct api_key *key = registry_key_of_user(rq->api->coordinator->registry, rq->user);
	char why[KEY_WHY_SIZE];

	if (!key) {
		exchange_refuse(rq, 403, "unknown-user",
			"single sign-on identifies you as '%.256s', who has no access; an "
			"operator can grant it with 'quorate key add --user'",
			rq->user);
	} else if (!exchange_key_permits(rq, key, why)) {
		exchange_refuse(rq, 403, "unknown-user", "%s", why);
	} else {
		rq->r.key = key;
		return exchange_from_own_page(rq);
	}
	return false;
}
