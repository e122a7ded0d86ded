// SPDX-License-Identifier: MIT
/*
 * A door that has moved to another address or port. Its former ports stay open until the operator
 * removes them, because enrolment keys, heartbeat scripts and saved logins contain them too.
 */
#ifndef QUORATE_DOOR_MOVE_H
#define QUORATE_DOOR_MOVE_H

#include <jansson.h>

struct door;

/* Adds former_ports (those that are open) and not_moved (names of probes) to the object STATUS. */
void door_move_status(const struct door *d, json_t *status);

#endif
