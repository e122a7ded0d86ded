// SPDX-License-Identifier: MIT
/* Short requests to the door of another coordinator, which accepts or rejects them. Nothing is sent
 * to a door that does not have this installation's key. */
#ifndef QUORATE_DOOR_PEER_REQUEST_H
#define QUORATE_DOOR_PEER_REQUEST_H

#include <sys/socket.h>

struct coordinator;
struct door;
struct peer_request;

/* Called within 2 s. The request is invalid from then on. */
typedef void (*peer_request_fn)(void *arg, bool accepted);

/* Sends LINE (copied, without a newline), as snapshot_link.h describes. D is used during the call
 * only. */
struct peer_request *peer_request_send_snapshots(const struct door *d,
	const struct sockaddr_storage *address, socklen_t address_bytes, const char *line,
	peer_request_fn done, void *arg);
/*
 * Opens a connection as a standby does for an API client, which only the active coordinator
 * accepts. C needs no door, and is used during the call only. SECRET is that of the cluster. NULL:
 * the door's keys cannot be read, and DONE is not called.
 */
struct peer_request *peer_request_ask_active(const struct coordinator *c, const char *secret,
	const struct sockaddr *address, socklen_t address_bytes, peer_request_fn done, void *arg);
/* DONE is not called. R may be NULL. */
void peer_request_stop(struct peer_request *r);

#endif
