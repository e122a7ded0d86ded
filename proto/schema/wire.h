// SPDX-License-Identifier: MIT
/*
 * Reads and writes objects as JSON text by their tables (proto/schema/schema.h), without a tree of
 * JSON values in between. A coordinator does this with every result, and the tree would take most
 * of its time.
 *
 * The meaning is that of schema.h. Tables with variants or forms cannot be used here.
 */
#ifndef QUORATE_WIRE_H
#define QUORATE_WIRE_H

#include "proto/base/buf.h"
#include "proto/schema/schema.h"

#include <jansson.h>

/* Adds the text that dump_json(JSON_COMPACT) would make of schema_encode(SCHEMA_WIRE). Returns 0,
 * or -1 when OUT would exceed its limit; then it may have a part of the text. */
MUST_CHECK int wire_write(struct buf *out, const struct schema *schema, const void *object);

/* Owns all memory that an object from wire_read() points to. A report has a thousand short
 * strings, which malloc() would scatter over the whole heap. */
struct wire_memory {
	char *texts; /* stored consecutively; NULL: nothing was read */
	size_t used_bytes;
	void **others; /* from malloc() */
	size_t n_others;
};
void wire_memory_clear(struct wire_memory *memory);

/*
 * Reads the members of an object from TEXT, which begins after the opening brace, up to the end
 * of TEXT. Returns 0, and OUT equals the result of schema_decode(SCHEMA_WIRE), except that it is
 * freed with MEMORY, never by schema_clear(). Returns -1 and clears MEMORY for invalid input,
 * and for some that is only unusual, such as unknown members. The caller then falls back to
 * schema_decode().
 */
MUST_CHECK int wire_read(const struct schema *schema, const char *text, size_t size_bytes,
	void *out, struct wire_memory *memory);
/* Like wire_read(), for an OUT that already has the values of schema_defaults(). Copying those
 * is much faster when there are many objects. */
MUST_CHECK int wire_read_over(const struct schema *schema, const char *text, size_t size_bytes,
	void *out, struct wire_memory *memory);

/* Encodes VALUE, which must have no cycles, like dump_json(JSON_COMPACT | JSON_ENCODE_ANY). The
 * caller frees the result. */
char *wire_tree(const json_t *value);
/*
 * In place of a member with this name, wire_tree() writes its string, which is the JSON text of one
 * or more members. The name is not UTF-8, so no input has it, and it needs
 * json_object_set_new_nocheck().
 */
#define WIRE_VERBATIM "\xff"

/* Whether C is ASCII and needs no escape in a JSON string. */
static inline bool wire_is_plain(char c)
{
	return (signed char)c >= ' ' && c != '"' && c != '\\';
}

#endif
