// SPDX-License-Identifier: MIT
/* The value that seats compare (quorate/seen.h) as JSON: {"hash", "text", "mixed"}, and in
 * sentences. */
#ifndef QUORATE_PROTO_SEEN_H
#define QUORATE_PROTO_SEEN_H

#include "proto/schema/schema.h"
#include "quorate/seen.h"

extern const struct field_custom seen_custom;

bool seen_is_empty(const struct seen_value *seen);
/* A new reference; NULL: SEEN is empty. */
json_t *seen_encode(const struct seen_value *seen);
/* The hash in IN, which may be NULL; zero: there is none. */
struct seen_hash seen_hash_in(const json_t *in);
void seen_clear(struct seen_value *seen);
/* The TEXT of a value for a sentence: in quotes, unless it is MIXED and so has its own. The caller
 * frees it. */
char *seen_quote(const char *text, bool mixed);

#endif
