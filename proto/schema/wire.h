// SPDX-License-Identifier: MIT
/*
 * Reads and writes objects as JSON text by their tables (proto/schema/schema.h), without a tree of JSON values in
 * between. A coordinator does this with every result, and the tree would take most of its time.
 *
 * The meaning is that of schema.h. Tables with variants or forms cannot be used here.
 */
#ifndef QUORATE_WIRE_H
#define QUORATE_WIRE_H

#include "proto/base/buf.h"
#include "proto/schema/schema.h"

#include <jansson.h>

/* Adds the text that dump_json(JSON_COMPACT) would make of schema_encode(SCHEMA_WIRE). Returns 0, or -1 when OUT
 * would exceed its limit; then it may have a part of the text. */
MUST_CHECK int wire_write(struct buf *out, const struct schema *schema, const void *object);

/* Owns all that an object from wire_read() points to. A report has a thousand short texts, which malloc() would scatter over
 * the gaps of the whole heap. */
struct wire_memory {
	char *texts; /* one behind the other; NULL: nothing was read */
	size_t used_bytes;
	void **others; /* from malloc() */
	size_t n_others;
};
void wire_memory_clear(struct wire_memory *memory);

/*
 * Reads the members of an object from TEXT, which begins behind the opening brace, up to the end of TEXT. Returns 0,
 * and OUT is what schema_decode(SCHEMA_WIRE) would have made of it, except that it is released with MEMORY, and never by
 * schema_clear(). Returns -1 for text that is wrong, and for some
 * that is only unusual, such as unknown members: schema_decode() has to judge it then. MEMORY is cleared in this
 * case.
 */
MUST_CHECK int wire_read(const struct schema *schema, const char *text, size_t size_bytes,
	void *out, struct wire_memory *memory);
/* The same, if OUT has what schema_defaults() sets. To copy that for each of many objects is much faster. */
MUST_CHECK int wire_read_over(const struct schema *schema, const char *text, size_t size_bytes,
	void *out, struct wire_memory *memory);

/* The text that dump_json(JSON_COMPACT | JSON_ENCODE_ANY) makes of VALUE, which has no circles. The caller frees it. */
char *wire_tree(const json_t *value);

/* Whether C stands in a JSON text as itself, without an escape, and is ASCII. */
static inline bool wire_is_plain(char c)
{
	return (signed char)c >= ' ' && c != '"' && c != '\\';
}

#endif
