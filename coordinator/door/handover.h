// SPDX-License-Identifier: MIT
/*
 * The door of a standby coordinator. Probes are sent on to their next address. API clients are
 * proxied to the door of the active coordinator, which learns their address and sees their keys:
 * permissions, limits and the audit log work as for a direct connection. The coordinators
 * authenticate each other by a secret derived from the key of their database, and by the key of
 * the door, which they share.
 */
#ifndef QUORATE_DOOR_HANDOVER_H
#define QUORATE_DOOR_HANDOVER_H

#include "quorate/attr.h"

#include <stdint.h>
#include <sys/socket.h>

struct coordinator;
struct door;

struct handover {
	/* Finds the door of the active coordinator. False: none is active, or its name cannot be
	 * resolved now. */
	bool (*find)(void *arg, struct sockaddr_storage *out, socklen_t *size_bytes);
	/* The address that find() returned at FOUND_AT_MS does not respond. */
	void (*failed)(void *arg, int64_t found_at_ms);
	void *arg;
	/* Whether this standby reaches the database, without which it cannot take over. */
	bool (*has_database)(void *database_arg);
	void *database_arg;
};

/*
 * Opens the door and the API's listeners (api.listen, api.socket) as configured in C, which has
 * no registry and no fleet. HANDOVER is borrowed until door_close(). Returns -1 after logging
 * the error.
 */
MUST_CHECK int door_open_standby(
	struct door **out, struct coordinator *c, const struct handover *handover);

#endif
