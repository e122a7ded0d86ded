// SPDX-License-Identifier: MIT
/*
 * The door's certificates from ACME (`door.acme`). Each host name has a certificate of its own, so
 * that a name that fails validation does not affect the others. One order or query runs at a time.
 * A standby orders nothing: it serves the certificates and the challenge in the file that it
 * receives from the active coordinator.
 */
#ifndef QUORATE_DOOR_ACME_H
#define QUORATE_DOOR_ACME_H

#include <jansson.h>
#include <openssl/types.h>

struct coordinator_conf;
struct door;

/* ---- for the other files of the door */

/* Starts, restarts or stops ACME as CONF says. Failed orders are retried at once. */
void door_acme_configure(struct door *d, const struct coordinator_conf *conf);
void door_acme_stop(struct door *d);
/* The context for a client that asks for NAME, or for the CA that validates it (CHALLENGE).
 * Borrowed; NULL: there is none. */
SSL_CTX *door_acme_context(const struct door *d, const char *name, bool challenge);
/* The pin of the certificates' key, which is known before they are issued. NULL: ACME is off. */
const char *door_acme_pin(const struct door *d);
/* The first problem of any name; NULL: there is none. */
const char *door_acme_problem(const struct door *d);

/* ---- for the coordinator */

/* A new list with the name, the expiry and the problem of each certificate. */
json_t *door_acme_status(const struct door *d);
/* Whether NAME should have a certificate, and has none or one whose renewal is overdue. D may be
 * NULL. */
bool door_acme_is_urgent(const struct door *d, const char *name);

#endif
