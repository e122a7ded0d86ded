// SPDX-License-Identifier: MIT
/*
 * The exchange of data after a request has upgraded the connection to another protocol (status
 * 101 of HTTP/1.1). The connection, its certificate and its limits stay those of the request.
 * For libcurl, sent data is the body of the request, and received data is the body of the
 * response.
 */
#ifndef QUORATE_PROBE_HTTP_UPGRADE_H
#define QUORATE_PROBE_HTTP_UPGRADE_H

#include <stddef.h>

/* ARG is the request's talk_arg. */
struct http_upgrade {
	/* Handles the N received bytes at DATA. N is 0 right after the upgrade. */
	void (*receive)(void *arg, const char *data, size_t n);
	/* Writes to OUT what has to be sent, at most ROOM bytes, and returns its length; 0:
	 * nothing. */
	size_t (*send)(void *arg, char *out, size_t room);
	/* Whether the exchange is complete and everything is sent. The request then ends, as if the
	 * server had ended it. */
	bool (*is_over)(void *arg);
};

struct http_hop;
/* Prepares the transfer of a request that asks for an upgrade. */
void http_upgrade_prepare(struct http_hop *hop);
/* To be called at the end of a response's headers. */
void http_upgrade_headers_ended(struct http_hop *hop);
/* Handles a piece of the body. Returns false when the exchange is over. */
bool http_upgrade_take(struct http_hop *hop, const char *data, size_t n);

#endif
