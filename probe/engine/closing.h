// SPDX-License-Identifier: MIT
/*
 * Connections whose checks have ended. Each sends its goodbye and TLS's close_notify, and reads
 * until the server closes: a socket that is closed with data on the way, such as a banner or a
 * session ticket, resets the connection, and a reset ends a server that does not handle socket
 * errors.
 *
 * A closing connection has no reference to its check, so it cannot change or delay the result.
 */
#ifndef QUORATE_PROBE_CLOSING_H
#define QUORATE_PROBE_CLOSING_H

#include "probe/dialogue/goodbye.h"
#include "probe/engine/check.h"
#include "proto/monitor/login_services.h"

#include <openssl/types.h>

/* The most connections that close at a time, or in_flight_max if that is less. A further one
 * replaces the oldest that has nothing left to send, or else the oldest. */
#define CLOSING_MAX       128
#define CLOSING_MAX_BYTES 65536 /* read from one connection */
/* For one connection, or the monitor's timeout if that is less. */
#define CLOSING_MAX_US    10000000
#define CLOSING_LINGER_US 2000000 /* of these, the wait for the server after the last message */
#define GREETINGS_MAX     100000  /* recognized targets; a further one replaces the oldest */

/* Embedded in the engine; zeroed at first. */
struct closings {
	struct closing *first; /* the oldest */
	int64_t n;
	struct greeting *greetings; /* by target, so that tests and edited monitors benefit too */
	bool stops_loop;            /* closings_wait() is running */
};

/* Takes ownership of FD and SSL (NULL: none), and copies GOODBYE (NULL: none). SSL refers to no
 * check any more, and its handshake may be unfinished. */
void closing_start(const struct check *check, int fd, SSL *ssl, const struct goodbye *goodbye);
/* The service whose greeting an earlier connection to the target of CHECK has received. */
enum login_service closing_greeted_as(const struct check *check);
/* Closes FD without waiting for the server. What has arrived is discarded first, so that it causes
 * no reset. */
void closing_now(int fd);
/* Runs the engine's loop until all connections are closed. For a program that is about to exit. */
void closings_wait(struct engine *engine);
void closings_clear(struct closings *all);

#endif
