// SPDX-License-Identifier: MIT
/* Compresses a text as gzip (RFC 1952), piece by piece, so that a long one does not hold the loop; and unfolds it again. */
#ifndef QUORATE_BASE_GZIP_H
#define QUORATE_BASE_GZIP_H

#include "proto/base/buf.h"

#include <stdint.h>

struct gzip;
struct gzip *gzip_new(void);
void gzip_add(struct gzip *g, const char *data, size_t size_bytes);
/* Ends the text, and frees G. OUT, which is empty, gets all of it. */
void gzip_end(struct gzip *g, struct buf *out);
/* For a text that is not needed any more; G may be NULL. */
void gzip_free(struct gzip *g);

/* Appends to OUT the text that was compressed. -1: it is damaged, or longer than OUT may be. */
MUST_CHECK int gzip_unfold(const void *data, size_t size_bytes, struct buf *out);

/*
 * For texts of about a kilobyte, which resemble a DICTIONARY of at most 1,700 bytes. The result has no header, and only the same
 * dictionary unfolds it. The first function returns its size, or 0 if it would exceed ROOM_BYTES. The second one writes exactly
 * TEXT_BYTES.
 */
size_t gzip_fold_short(
	const char *dictionary, const char *text, size_t text_bytes, void *out, size_t room_bytes);
void gzip_unfold_short(
	const char *dictionary, const void *data, size_t size_bytes, char *out, size_t text_bytes);

/* Continues the CRC-32 of gzip, which begins with 0. */
uint32_t gzip_crc32(uint32_t crc, const void *data, size_t size_bytes);

#endif
