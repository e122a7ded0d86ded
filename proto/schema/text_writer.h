// SPDX-License-Identifier: MIT
/* Writes pieces of JSON text one after the other. */
#ifndef QUORATE_WIRE_TEXT_WRITER_H
#define QUORATE_WIRE_TEXT_WRITER_H

#include "proto/base/buf.h"
#include "proto/base/dump.h"
#include "proto/base/mem.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#define NUMBER_SIZE 21 /* of the longest int64_t */

struct text_writer {
	struct buf *out;
	bool full; /* the limit of `out` was reached, and something is missing */
};

static inline void text_writer_put(struct text_writer *writer, const char *text, size_t size_bytes)
{
	struct buf *b = writer->out;

	if (b->room_bytes - b->size_bytes > size_bytes) {
		memcpy(b->data + b->size_bytes, text, size_bytes);
		b->size_bytes += size_bytes;
	} else if (buf_add(b, text, size_bytes) == -1) {
		writer->full = true;
	}
}

static inline void text_writer_number(struct text_writer *writer, int64_t value)
{
	char text[NUMBER_SIZE], *at = text + sizeof(text);
	uint64_t left = value < 0 ? -(uint64_t)value : (uint64_t)value;

	do {
		*--at = (char)('0' + left % 10);
		left /= 10;
	} while (left > 0);
	if (value < 0)
		*--at = '-';
	text_writer_put(writer, at, (size_t)(text + sizeof(text) - at));
}

/* TEXT must be plain: see wire_is_plain(). */
static inline void text_writer_quoted(
	struct text_writer *writer, const char *text, size_t size_bytes)
{
	text_writer_put(writer, "\"", 1);
	text_writer_put(writer, text, size_bytes);
	text_writer_put(writer, "\"", 1);
}

/* For json_dump_callback(). */
static inline int text_writer_chunk(const char *text, size_t size_bytes, void *writer)
{
	text_writer_put(writer, text, size_bytes);
	return 0;
}

/* Any value, for the rare ones such as texts with escapes. Only what may have a decimal needs a
 * copy. */
static inline void text_writer_json(struct text_writer *writer, const json_t *value)
{
	const size_t flags = JSON_COMPACT | JSON_ENCODE_ANY;

	if (json_is_real(value) || json_is_object(value) || json_is_array(value)) {
		char *text = dump_json(value, flags);
		ensure(text != NULL);
		text_writer_put(writer, text, strlen(text));
		free(text);
	} else {
		ensure(json_dump_callback(value, text_writer_chunk, writer, flags) == 0);
	}
}

#endif
