// SPDX-License-Identifier: MIT
/*
 * A JSON value that is kept as text in one allocation, compressed unless it is short. It suits
 * parts of a document that are passed on much more often than they are read: it takes a fraction of
 * the memory of a tree, and wire_write() does not parse it.
 */
#ifndef QUORATE_SCHEMA_BLOCK_H
#define QUORATE_SCHEMA_BLOCK_H

#include "proto/schema/schema.h"

struct json_block {
	char *text; /* NULL: not set. Possibly compressed, so only block.c reads it. */
};
extern const struct field_custom json_block_custom;

/* VALUE is borrowed; NULL and JSON null clear B. */
void json_block_set(struct json_block *b, const json_t *value);
/* Like json_block_set(), but takes ownership of VALUE. Returns whether the text has changed. */
bool json_block_take(struct json_block *b, json_t *value);
void json_block_copy(struct json_block *to, const struct json_block *from);
/* A new reference; NULL: B is not set. */
json_t *json_block_load(const struct json_block *b);

#endif
