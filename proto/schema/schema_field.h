// SPDX-License-Identifier: MIT
/* For files that read or write the fields of a table one by one. Others have schema.h. */
#ifndef QUORATE_BASE_SCHEMA_FIELD_H
#define QUORATE_BASE_SCHEMA_FIELD_H

#include "proto/schema/schema.h"

size_t field_max(const struct field *f); /* the limit of a text or list */
/* Whether a number has bounds, that is, min and max are not both 0. */
bool field_bounded(const struct field *f);

/* Encode or decode a single value of any type, without the rules that involve other fields.
 * Encoding returns NULL if the value is not set. Decoding returns 0, or -1 after adding a
 * problem. */
json_t *schema_encode_value(const struct field *f, unsigned flags, const void *in);
MUST_CHECK int schema_decode_value(const struct field *f, unsigned flags, const json_t *in,
	void *out, struct problems *problems);

/* The JSON text of B (block.h), which the caller frees; NULL: B is not set. */
struct json_block;
char *json_block_text(const struct json_block *b);

static inline void *field_at(const struct field *f, void *object)
{
	return (f->behind ? *(char **)((char *)object + f->behind) : (char *)object) + f->offset;
}

static inline const void *field_in(const struct field *f, const void *object)
{
	return field_at(f, (void *)(uintptr_t)object);
}

#endif
