// SPDX-License-Identifier: MIT
/* Ids are UUIDv7 (RFC 9562, section 5.7): 128 bits, ordered by creation time. */
#ifndef QUORATE_ID_H
#define QUORATE_ID_H

#include "quorate/attr.h"

#include <stddef.h>
#include <stdint.h>
#include <string.h>

#define ID_TEXT_SIZE 37 /* 36 characters and NUL */

struct id {
	uint8_t byte[16];
};

/* Writes ID in the canonical lower-case form. Returns TEXT. */
char *id_format(const struct id *id, char text[ID_TEXT_SIZE]);
/* Accepts the canonical form in either case. Returns 0, or -1 when TEXT is not a UUID. */
MUST_CHECK int id_parse(const char *text, struct id *out);
/* This is inline so that it compiles to two comparisons: tables of ids are searched very often. */
static inline bool id_equal(const struct id *a, const struct id *b)
{
	return memcmp(a->byte, b->byte, sizeof(a->byte)) == 0;
}
bool id_is_zero(const struct id *id);
int id_compare(const struct id *a, const struct id *b);
/* A well-mixed 64-bit hash of the id, the same on every machine (used by rendezvous hashing). */
uint64_t id_hash(const struct id *id);

/* The 64-bit FNV-1a hash, which is the same on every machine. The coordinator uses it to assign
 * probes to seats, and `quorate rehearse` must compute the same seats. */
uint64_t hash_bytes(const void *bytes, size_t n);
uint64_t hash_text(const char *text);

#endif
