// SPDX-License-Identifier: MIT
/*
 * The connections of a browser check. The browser has no network: the probe makes each connection,
 * under request.hosts and the address policy, and hands the socket over. A refused host is not even
 * looked up.
 *
 * The browser learns only that a connection has failed, so the causes are kept here for the result.
 */
#ifndef QUORATE_PROBE_BROWSER_CONNECTIONS_H
#define QUORATE_PROBE_BROWSER_CONNECTIONS_H

#include "probe/engine/check.h"
#include "proto/browser/message.h"

struct browser_connection;

struct browser_connections { /* zeroed: none */
	struct check *check;
	int fd; /* to quorate-browser, borrowed */
	struct browser_connection *newest;
	int n_tried, n_refused;
	/* Of the first connection that the target's host has accepted. */
	char *address;
	int64_t resolve_us, connect_us;
};

void browser_connections_init(struct browser_connections *all, struct check *check, int fd);
void browser_connections_clear(struct browser_connections *all);
/* Responds to REQUEST, at once or later. */
void browser_connections_open(
	struct browser_connections *all, const struct browser_connect *request);

struct browser_refusal {
	enum reason reason; /* as if the host were the target; REASON_OK: there was no failure */
	const char *detail; /* borrowed */
	/* The same without addresses, which a shared probe does not show to customers. */
	const char *summary;
};
/* Why the last connection for URL has failed, or has not been accepted so far. */
struct browser_refusal browser_connections_explain(
	const struct browser_connections *all, const char *url);

#endif
