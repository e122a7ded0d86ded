// SPDX-License-Identifier: MIT
#include "proto/base/gzip.h"

#include "proto/base/mem.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <zlib.h>

#define LEVEL       4 /* a higher level takes twice the time, and saves a tenth */
#define MEMORY      8
#define GZIP_WINDOW (15 + 16)
/* With larger tables, clearing them would take longer than compressing a short text. */
#define SHORT_MEMORY 4
#define SHORT_WINDOW (-11)
#define PIECE_BYTES  16384

struct gzip {
	z_stream z;
	struct buf out;
};

static struct gzip *gzip_open(int level)
{
	struct gzip *g = mem_alloc(sizeof(*g));

	ensure(deflateInit2(&g->z, level, Z_DEFLATED, GZIP_WINDOW, MEMORY, Z_DEFAULT_STRATEGY) ==
		Z_OK);
	buf_init(&g->out, SIZE_MAX / 2);
	return g;
}

struct gzip *gzip_new(void)
{
	return gzip_open(LEVEL);
}

struct gzip *gzip_new_fast(void)
{
	return gzip_open(Z_BEST_SPEED);
}

/* Compresses the pending input. FLUSH: Z_NO_FLUSH, or Z_FINISH for the end. */
static void compress_piece(struct gzip *g, int flush)
{
	unsigned char piece[PIECE_BYTES];

	do {
		g->z.next_out = piece;
		g->z.avail_out = sizeof(piece);
		ensure(deflate(&g->z, flush) != Z_STREAM_ERROR);
		ensure(buf_add(&g->out, piece, sizeof(piece) - g->z.avail_out) == 0);
	} while (g->z.avail_out == 0);
}

void gzip_add(struct gzip *g, const char *data, size_t size_bytes)
{
	g->z.next_in = (unsigned char *)(uintptr_t)data;
	g->z.avail_in = (unsigned)size_bytes;
	compress_piece(g, Z_NO_FLUSH);
}

struct buf *gzip_output(struct gzip *g)
{
	return &g->out;
}

void gzip_end(struct gzip *g, struct buf *out)
{
	g->z.avail_in = 0;
	compress_piece(g, Z_FINISH);
	*out = g->out;
	g->out = (struct buf){0};
	gzip_free(g);
}

void gzip_free(struct gzip *g)
{
	if (!g)
		return;
	(void)deflateEnd(&g->z);
	buf_clear(&g->out);
	free(g);
}

int gzip_decompress(const void *data, size_t size_bytes, struct buf *out)
{
	unsigned char piece[PIECE_BYTES];
	z_stream z = {
		.next_in = (unsigned char *)(uintptr_t)data, .avail_in = (unsigned)size_bytes};
	int rc = inflateInit2(&z, GZIP_WINDOW);

	ensure(rc == Z_OK);
	while (rc == Z_OK) {
		z.next_out = piece;
		z.avail_out = sizeof(piece);
		rc = inflate(&z, Z_NO_FLUSH);
		if (rc >= 0 && buf_add(out, piece, sizeof(piece) - z.avail_out) == -1)
			rc = Z_MEM_ERROR;
	}
	(void)inflateEnd(&z);
	return rc == Z_STREAM_END ? 0 : -1;
}

size_t gzip_compress_short(
	const char *dictionary, const char *text, size_t text_bytes, void *out, size_t room_bytes)
{
	z_stream z = {.next_in = (Bytef *)(uintptr_t)text,
		.avail_in = (uInt)text_bytes,
		.next_out = out,
		.avail_out = (uInt)room_bytes};

	ensure(deflateInit2(&z, Z_BEST_SPEED, Z_DEFLATED, SHORT_WINDOW, SHORT_MEMORY, Z_FIXED) ==
		Z_OK);
	ensure(deflateSetDictionary(&z, (const Bytef *)dictionary, (uInt)strlen(dictionary)) ==
		Z_OK);
	bool fits = deflate(&z, Z_FINISH) == Z_STREAM_END;
	deflateEnd(&z);
	return fits ? room_bytes - z.avail_out : 0;
}

void gzip_decompress_short(
	const char *dictionary, const void *data, size_t size_bytes, char *out, size_t text_bytes)
{
	z_stream z = {.next_in = (Bytef *)(uintptr_t)data,
		.avail_in = (uInt)size_bytes,
		.next_out = (Bytef *)out,
		.avail_out = (uInt)text_bytes};

	ensure(inflateInit2(&z, SHORT_WINDOW) == Z_OK);
	ensure(inflateSetDictionary(&z, (const Bytef *)dictionary, (uInt)strlen(dictionary)) ==
		Z_OK);
	ensure(inflate(&z, Z_FINISH) == Z_STREAM_END && z.avail_out == 0);
	inflateEnd(&z);
}

uint32_t gzip_crc32(uint32_t crc, const void *data, size_t size_bytes)
{
	return (uint32_t)crc32_z(crc, data, size_bytes);
}
