// SPDX-License-Identifier: MIT
/*
 * The stored format of results that are not packed yet. The log (recent.h) is a sequence of chunks,
 * and a row of the table staged (staged.h) has one. Numbers are little-endian. Nothing here has
 * input or output.
 *
 *   chunk:  "QrRC", version (1 byte), size of the content (4), CRC-32 of the content (4), content
 *   content: one Zstandard frame (RFC 8878) of records, compressed with the dictionary in chunk.c
 *   record: row, received_wall_ms, sequence, started_wall_ms (8 each), monitor, probe, boot
 *           (16 each), reason (4), verdict, late (1 each), size of the document with its NUL (4),
 *           document
 *
 * A record has the keys of its source and monitor, not their numbers, so a log also fits a
 * results.db that was replaced. A chunk of another version counts as damage, so a new version needs
 * new names for the log and the table.
 */
#ifndef QUORATE_STORE_SQLITE_CHUNK_H
#define QUORATE_STORE_SQLITE_CHUNK_H

#include "coordinator/store/store.h"
#include "proto/base/buf.h"

#define CHUNK_MAX_BYTES ((size_t)64 << 20) /* of its records */

struct chunk_record {
	int64_t row, received_wall_ms;
	struct store_result result;
};

/* Appends R to RECORDS. -1: the buffer is full, and may have a part of R. */
MUST_CHECK int chunk_put_record(struct buf *records, const struct chunk_record *r);
/* Reads the record at *AT, and advances *AT. OUT borrows its document. False: no complete record is
 * there. */
bool chunk_take_record(const struct buf *records, size_t *at, struct chunk_record *out);

/* The working memory of the compression, for one thread. All members are 0 at first. */
struct chunk_codec {
	struct ZSTD_CCtx_s *compressor;
	struct ZSTD_DCtx_s *decompressor;
};
void chunk_codec_clear(struct chunk_codec *c);

/* Returns a chunk of RECORDS, which the caller frees. */
uint8_t *chunk_encode(struct chunk_codec *c, const struct buf *records, size_t *size_bytes);
/* Appends the records of the chunk at the start of BYTES to RECORDS, and returns the chunk's size.
 * 0: it is incomplete or damaged. */
size_t chunk_decode(
	struct chunk_codec *c, const void *bytes, size_t size_bytes, struct buf *records);

/* A position in a file of results. */
struct chunk_cursor {
	const struct buf *file; /* borrowed */
	size_t at;              /* the end of the last intact part */
	/* bytes were skipped; an end that a crash has cut off or left as zeros is no damage */
	bool damaged;
};
/* Replaces RECORDS with those of the next intact chunk of a log. False: there is none. */
bool chunk_next(struct chunk_codec *c, struct chunk_cursor *log, struct buf *records);
/* Reads the next intact record of results.db-recent, the log of 0.5.0. OUT borrows its document.
 * False: there is none. */
bool chunk_next_legacy(struct chunk_cursor *log, struct chunk_record *out);

#endif
