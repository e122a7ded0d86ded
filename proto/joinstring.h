// SPDX-License-Identifier: MIT
/*
 * The join string: one line that carries everything a new probe needs to find its coordinator, to
 * recognise it, and to authenticate once. The coordinator creates it, and `quorate-probe join`
 * reads it.
 *
 *   quorate-join-1:BASE64URL({"addresses": […], "pin": […] or "ca_name", "probe",
 *                             "organization", "secret", "expires"})
 *
 * A join string contains a secret: wipe it after use, and never log it. Errors never show its
 * content.
 */
#ifndef QUORATE_PROTO_JOINSTRING_H
#define QUORATE_PROTO_JOINSTRING_H

#include "proto/schema/schema.h"

#define JOIN_STRING_PREFIX    "quorate-join-1:"
#define JOIN_STRING_MAX_BYTES 4096
#define JOIN_ADDRESSES_MAX    8
#define JOIN_PINS_MAX         4
#define JOIN_SECRET_MAX_BYTES 128
#define JOIN_TOKEN_MIN_BYTES  16
#define JOIN_TOKEN_MAX_BYTES  256

struct join_string {
	/* "coordinator.example.net:443", "[2001:db8::1]:443"; tried in turn */
	struct strings addresses;
	struct strings pins; /* "sha256//BASE64" of the coordinator's public key: any of them */
	char *ca_name;       /* instead of pins: the name in its certificate; NULL: none */
	char *probe;
	/* The only organization that the probe serves, permanently; NULL: it is shared. */
	char *organization;
	char *secret; /* SECRET */
	int64_t expires_wall_ms;
};
extern const struct schema join_string_schema;

/* Returns the join string without a newline, or NULL if it would be too long. The caller frees
 * it. */
char *join_string_encode(const struct join_string *j);
/*
 * Decodes SIZE_BYTES of TEXT, which may be surrounded by whitespace. Returns 0, or -1 with
 * errors in P. Clear OUT in both cases.
 */
MUST_CHECK int join_string_decode(
	const char *text, size_t size_bytes, struct join_string *out, struct problems *p);
void join_string_clear(struct join_string *j); /* wipes the secret */

/*
 * The body of POST /api/v1/join: it proves the secret and registers the token that the probe has
 * made.
 */
struct join_request {
	char *probe;
	char *secret; /* SECRET */
	char *token;  /* SECRET */
};
extern const struct schema join_request_schema;
void join_request_clear(struct join_request *r); /* wipes both */

/* Validates a FIELD_STRINGS: each item is HOST:PORT or [IPV6]:PORT. */
int join_check_addresses(const void *value, const char **why);
/* Validates a FIELD_STRINGS: each item is "sha256//" and the base64 of 32 bytes. */
int join_check_pins(const void *value, const char **why);

#endif
