// SPDX-License-Identifier: MIT
/*
 * The format of a segment: a line "quorate-spool-1 PROBE", then records. Each record is
 *
 *   length  32 bits, little endian, of the text
 *   crc     32 bits, little endian, CRC-32 (IEEE 802.3) of the length's four bytes and the text
 *   state   one byte; 'x': the coordinator has stored the result, otherwise it waits.
 *           Changed in place.
 *   text    a result as in the protocol
 *
 * Pure: converts bytes to records and back. The data may be damaged, so it is read as carefully as
 * untrusted input.
 */
#ifndef QUORATE_PROBE_SPOOL_RECORD_H
#define QUORATE_PROBE_SPOOL_RECORD_H

#include "proto/base/buf.h"
#include "quorate/limits.h"

#include <stdint.h>

#define SPOOL_HEADER_MAX          (NAME_MAX_BYTES + 24)
#define SPOOL_RECORD_HEADER_BYTES 9
#define SPOOL_STATE_AT            8 /* offset in a record */
#define SPOOL_STATE_WAITS         'w'
#define SPOOL_STATE_STORED        'x' /* differs from 'w' in four bits */
#define SPOOL_TEXT_MAX            MESSAGE_MAX_BYTES

/* Writes the first line of PROBE's segments. Returns its length. */
size_t spool_header(char out[SPOOL_HEADER_MAX], const char *probe);

/* Adds a waiting record. Returns 0, or -1 if the text is empty or too long, or B is full. */
MUST_CHECK int spool_record_add(struct buf *b, const char *text, size_t size_bytes);

struct spool_record {
	size_t at;        /* offset of the record */
	const char *text; /* borrowed from the data, without a NUL at the end */
	size_t size_bytes;
	bool stored;  /* the coordinator has stored it */
	bool damaged; /* the checksum is wrong, so the text must not be used */
};

/* Reads the record at *AT, and advances *AT past it. Returns false at the end, and where there is
 * no valid record: then everything from *AT on is to be cut off. */
bool spool_record_next(const char *data, size_t size_bytes, size_t *at, struct spool_record *out);

#endif
