// SPDX-License-Identifier: MIT
/*
 * The door of a coordinator that stands by. Probes are sent on to the next address. Clients of the API are connected with the door of the
 * coordinator that works, which learns their address and sees their keys: rights, limits and the audit log are as if they had come there.
 *
 * The coordinators know each other by a secret that follows from the key of their database, and by the key of the door, which all of them
 * have.
 */
#ifndef QUORATE_DOOR_HANDOVER_H
#define QUORATE_DOOR_HANDOVER_H

#include "quorate/attr.h"

#include <stdbool.h>
#include <stdint.h>
#include <sys/socket.h>

struct coordinator;
struct door;

struct handover {
	/* The door of the coordinator that works. False: nobody does, or its name cannot be resolved now. */
	bool (*find)(void *arg, struct sockaddr_storage *out, socklen_t *size_bytes);
	/* The address that find() returned at FOUND_AT_MS does not respond. */
	void (*failed)(void *arg, int64_t found_at_ms);
	void *arg;
	/* Whether this standby reaches the database, without which it cannot take over. */
	bool (*has_database)(void *database_arg);
	void *database_arg;
};

/*
 * Opens the door and the places of the API (api.listen, api.socket) as C's configuration says. C has no registry and no fleet. HANDOVER is
 * borrowed until door_close(). -1 after logging why.
 */
MUST_CHECK int door_open_standby(
	struct door **out, struct coordinator *c, const struct handover *handover);

#endif
