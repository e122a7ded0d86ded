// SPDX-License-Identifier: MIT
/*
 * The door is the only TCP port exposed to the network. It accepts only TLS 1.3. A client that
 * offers `quorate/1` in the handshake (ALPN) is a probe, and first sends a preface
 * (proto/link/preface.h); any other is an API client. Once a connection is sufficiently identified,
 * it is spliced to the API's unix socket or to the nanomsg ipc endpoint of its stream.
 *
 * An unidentified connection (a stranger) is cheap: it has no TLS object before its first byte, few
 * handshakes run at a time, the handshake and the preface time out after 5 s each, and connections
 * are limited in total and per address. When all slots are taken, the stranger that has waited
 * longest is closed.
 */
#ifndef QUORATE_DOOR_H
#define QUORATE_DOOR_H

#include "quorate/attr.h"

#include <stddef.h>
#include <stdint.h>

struct coordinator;
struct coordinator_conf;
struct door;
struct in6_addr;
struct sockaddr_storage;
struct sockaddr_un;

#define DOOR_FRONTS_MAX       64
#define DOOR_FORMER_PORTS_MAX 8

/* Why a connection ended; the names are labels of metrics. */
#define DOOR_ENDS(X)                                                                               \
	X(CLOSED, "closed")       /* by one of the two peers */                                    \
	X(FULL, "full")           /* the connection limit, in total or for its address */          \
	X(LATE, "late")           /* a timeout */                                                  \
	X(PLAIN, "plain")         /* its first byte is not TLS */                                  \
	X(FRONT, "front")         /* a reverse proxy sent no valid PROXY header */                 \
	X(HANDSHAKE, "handshake") /* the handshake failed */                                       \
	X(MALFORMED, "malformed") /* a rejected preface, as are the next three */                  \
	X(VERSION, "version")                                                                      \
	X(UNAUTHORIZED, "unauthorized")                                                            \
	X(BUSY, "busy")                                                                            \
	X(REPLACED, "replaced") /* by a newer one of the same probe and stream */                  \
	X(CUT, "cut")           /* the probe was removed or has another token */                   \
	X(SILENT, "silent")     /* a link without a heartbeat */                                   \
	X(STANDBY, "standby")   /* this coordinator is a standby */

enum door_end {
#define DOOR_END_ENUM(e, name) DOOR_END_##e,
	DOOR_ENDS(DOOR_END_ENUM)
#undef DOOR_END_ENUM
		DOOR_END_COUNT
};
extern const char *const door_end_names[];

struct door_counts {
	size_t strangers, links, api; /* currently open */
	int64_t accepted;
	int64_t ended[DOOR_END_COUNT];
};

/* Opens the door as configured under `door:`; *OUT is NULL if none is configured. COORDINATOR is
 * borrowed and must have its loop, registry and fleet. Returns 0, or -1 after logging the error. */
MUST_CHECK int door_open(struct door **out, struct coordinator *coordinator);
void door_close(struct door *d);
/* Reloads the keys and certificates that CONF names, for future handshakes; no connection is
 * dropped. On failure, logs the error, keeps the old ones and returns -1. D may be NULL. */
int door_reload(struct door *d, const struct coordinator_conf *conf);

/* The pin (proto/pin.h) of the door's self-generated key, which probes verify. Valid until the next
 * reload. */
const char *door_pin(const struct door *d);
/* The certificate of the door's own key in PEM format, owned by the caller. */
char *door_certificate(const struct door *d);
/* The pin of the operator's certificate, which clients of the API see; NULL: they see the door's
 * own. D may be NULL. */
const char *door_public_pin(const struct door *d);

/* Whether a client that requests URL sees the door's own certificate now. D may be NULL. */
bool door_shows_own(const struct door *d, const char *url);

/* Warns if CONF changes the certificate that clients of the door have seen so far. */
void door_warn_of_change(const struct coordinator_conf *conf);
/* The reason why the operator's current certificate files are not in use; NULL: there is no
 * problem. */
const char *door_certificate_problem(const struct door *d);
/* The pins of the door's own keys, now and next; returns how many: 0 for no door. */
#define DOOR_PINS 2
size_t door_pins(const struct door *d, char *pins[DOOR_PINS]);
/* Switches to the next key. Existing connections stay open; new ones use the new key. Returns -1
 * after logging the error if the change cannot be written to disk. */
MUST_CHECK int door_rotate(struct door *d, const struct coordinator_conf *conf);
/* Whether the probe is connected and has accepted the operator's certificate, so that it needs no
 * pins. */
bool door_probe_uses_ca(const struct door *d, uint32_t probe_key);
int door_port(const struct door *d); /* the port that is actually bound */
/* Finds the client address behind the API connection from the door's own socket PEER. Returns false
 * if no current connection matches. D may be NULL. */
bool door_client(const struct door *d, const struct sockaddr_un *peer, struct in6_addr *client);
/* D may be NULL. */
void door_counts(const struct door *d, struct door_counts *out);

/* Parses a listen address such as "0.0.0.0:7443" or "[::]:7443"; port 0 is any free port. Returns
 * the size of the address, or 0 if TEXT is invalid. */
unsigned door_parse_address(const char *text, struct sockaddr_storage *out);

#endif
