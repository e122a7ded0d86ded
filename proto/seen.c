// SPDX-License-Identifier: MIT
/* A custom field and not an object of the table, so that a result without a value is encoded with
 * one test. */
#include "proto/seen.h"

#include "proto/base/encoding.h"
#include "proto/base/mem.h"
#include "proto/base/utf8.h"

#include <stdlib.h>

bool seen_is_empty(const struct seen_value *seen)
{
	return seen->text == NULL && !seen_hash_is_set(&seen->hash);
}

json_t *seen_encode(const struct seen_value *seen)
{
	char hash[2 * sizeof(seen->hash) + 1];

	if (seen_is_empty(seen))
		return NULL;
	hex_encode(hash, seen->hash.byte, sizeof(seen->hash));
	return json_pack("{s:s*, s:s*, s:o*}", "hash", seen_hash_is_set(&seen->hash) ? hash : NULL,
		"text", seen->text, "mixed", seen->mixed ? json_true() : NULL);
}

struct seen_hash seen_hash_in(const json_t *in)
{
	const json_t *member = json_object_get(in, "hash");
	const char *digits = json_string_value(member);
	struct seen_hash hash = {{0}};

	if (json_string_length(member) != 2 * sizeof(hash))
		return hash;
	for (size_t i = 0; i < sizeof(hash); i++) {
		int high = hex_digit(digits[2 * i]), low = hex_digit(digits[2 * i + 1]);
		if (high < 0 || low < 0)
			return (struct seen_hash){{0}};
		hash.byte[i] = (uint8_t)(high << 4 | low);
	}
	return hash;
}

void seen_clear(struct seen_value *seen)
{
	free(seen->text);
	*seen = (struct seen_value){0};
}

char *seen_quote(const char *text, bool mixed)
{
	if (text == NULL)
		return mem_strdup("(absent)");
	return utf8_replace_controls(mixed ? mem_strdup(text) : mem_printf("\"%s\"", text), ' ');
}

static int decode(const json_t *in, void *out, const char **why)
{
	const json_t *text = json_object_get(in, "text"), *mixed = json_object_get(in, "mixed");
	struct seen_value seen = {.hash = seen_hash_in(in), .mixed = json_is_true(mixed)};

	*why = "an object with a hash of 32 hexadecimal digits and a text of at most 128 bytes";
	if (!json_is_object(in) || (json_object_get(in, "hash") && !seen_hash_is_set(&seen.hash)) ||
		(text && !json_is_string(text)) || (mixed && !json_is_boolean(mixed)) ||
		json_string_length(text) > SEEN_TEXT_MAX_BYTES)
		return -1;
	seen.text = mem_strdup(json_string_value(text));
	*(struct seen_value *)out = seen;
	return 0;
}

static json_t *encode(const void *in)
{
	return seen_encode(in);
}

static void unset(void *out)
{
	*(struct seen_value *)out = (struct seen_value){0};
}

static void clear(void *out)
{
	seen_clear(out);
}

const struct field_custom seen_custom = {.decode = decode,
	.encode = encode,
	.unset = unset,
	.clear = clear,
	.json_schema =
		"{\"type\": \"object\", \"properties\": {"
		"\"hash\": {\"type\": \"string\", \"description\": \"The first 32 hexadecimal digits "
		"of the value's SHA-256; omitted if there is no value.\"}, "
		"\"text\": {\"type\": \"string\", \"description\": \"The value, shortened; omitted "
		"for an absent header or JSON member. Without a hash: why there is no value.\"}, "
		"\"mixed\": {\"type\": \"boolean\", \"description\": \"The addresses of the target "
		"returned different values.\"}}}"};
