// SPDX-License-Identifier: MIT
/*
 * Compresses the results of one monitor losslessly.
 *
 * Most documents of a monitor differ only in their numbers. Their common text, the "shape", is
 * stored once, and each position of a number in it has a column: its numbers, in the order of time.
 * A result that is unlike the others has a shape of its own, so all of its evidence is kept.
 * Nothing here has input or output.
 */
#ifndef QUORATE_STORE_PACK_H
#define QUORATE_STORE_PACK_H

#include "quorate/attr.h"

#include <stddef.h>
#include <stdint.h>

enum packed_member {
	PACKED_ROW,    /* the number of its row */
	PACKED_SOURCE, /* the number of its probe and boot in the table ident */
	PACKED_SEQUENCE,
	PACKED_STARTED_WALL_MS,
	PACKED_VERDICT,
	PACKED_REASON,
	PACKED_LATE,
	PACKED_MEMBER_COUNT
};
/* All numbers are from 0 to 2^60. */
struct packed_result {
	int64_t member[PACKED_MEMBER_COUNT];
	const char *document;
};

/* Encodes the N results, no two of which may be equal in all members. The caller frees the returned
 * bytes. */
uint8_t *pack_encode(const struct packed_result *results, size_t n, size_t *size_bytes);
/* Calls FN with each result; it is borrowed during the call. -1: BYTES are damaged. Results before
 * the damage were given to FN. If FN is NULL, BYTES are only validated, which is faster. */
int pack_decode(const uint8_t *bytes, size_t size_bytes,
	void (*fn)(void *arg, const struct packed_result *result), void *arg);

#endif
