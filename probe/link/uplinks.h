// SPDX-License-Identifier: MIT
/* The uplinks of both streams, and what they share: libcurl, the password of the proxy, and a
 * private directory for the unix sockets of the relays. */
#ifndef QUORATE_PROBE_UPLINKS_H
#define QUORATE_PROBE_UPLINKS_H

#include "probe/conf/conf.h"
#include "proto/base/loop.h"
#include "proto/link/link.h"

#include <sys/socket.h>

struct uplinks;

/* Called with each address of the coordinator to which a connection was made. */
typedef void (*uplinks_connected_fn)(void *arg, const struct sockaddr *address);

/* Dials at once. CONF (with at least one address), PROBE and TOKEN are borrowed until
 * uplinks_close(). Returns 0, or -1 after logging why. */
MUST_CHECK int uplinks_open(struct uplinks **out, struct loop *loop,
	const struct door_address *conf, const char *probe, const char *token,
	uplinks_connected_fn connected, void *arg);
void uplinks_close(struct uplinks *u); /* accepts NULL */
/* The address "ipc:///…" of the stream for the agent. */
const char *uplinks_address(const struct uplinks *u, enum link_stream stream);
/* There is no response on STREAM; see uplink_cut(). */
void uplinks_cut(struct uplinks *u, enum link_stream stream);
/* For a late response: checks whether another coordinator is active now, and moves to that one. */
void uplinks_find_active(struct uplinks *u);
/* The address of the door that the reports go to, borrowed; NULL: there is no connection. */
const char *uplinks_working_address(const struct uplinks *u);
/* To be called after the addresses in CONF may have changed. */
void uplinks_relist(struct uplinks *u);
/* The token has changed: streams without a connection dial at once. */
void uplinks_retry(struct uplinks *u);
/* Reads the proxy's password again. If that fails, the reason is logged, and the old one stays. */
void uplinks_reread_password(struct uplinks *u);

#endif
