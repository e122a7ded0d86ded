// SPDX-License-Identifier: MIT
/* Compresses text as gzip (RFC 1952), incrementally, so that a long text does not block the event
 * loop. Also decompresses it. */
#ifndef QUORATE_BASE_GZIP_H
#define QUORATE_BASE_GZIP_H

#include "proto/base/buf.h"

#include <stdint.h>

struct gzip;
struct gzip *gzip_new(void);
struct gzip *gzip_new_fast(void); /* for what is sent often, and not kept */
void gzip_add(struct gzip *g, const char *data, size_t size_bytes);
/* The compressed data so far. The caller may empty it, to pass a long stream on in parts. */
struct buf *gzip_output(struct gzip *g);
/* Finishes the stream, moves the compressed data to OUT, which must be empty, and frees G. */
void gzip_end(struct gzip *g, struct buf *out);
/* Discards an unfinished stream. G may be NULL. */
void gzip_free(struct gzip *g);

/* Appends the decompressed DATA to OUT. Returns -1 if DATA is corrupt, or the limit of OUT is
 * exceeded. */
MUST_CHECK int gzip_decompress(const void *data, size_t size_bytes, struct buf *out);

/*
 * For texts of about a kilobyte, which resemble a DICTIONARY of at most 1,700 bytes. The result has
 * no header, and only the same dictionary decompresses it. The first function returns its size, or
 * 0 if it would exceed ROOM_BYTES. The second one writes exactly TEXT_BYTES.
 */
size_t gzip_compress_short(
	const char *dictionary, const char *text, size_t text_bytes, void *out, size_t room_bytes);
void gzip_decompress_short(
	const char *dictionary, const void *data, size_t size_bytes, char *out, size_t text_bytes);

/* Continues the CRC-32 of gzip, which begins with 0. */
uint32_t gzip_crc32(uint32_t crc, const void *data, size_t size_bytes);

#endif
