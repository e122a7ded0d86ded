// SPDX-License-Identifier: MIT
#include "proto/schema/block.h"

#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/schema/wire.h"

#include <stdlib.h>

static char *text_of(const json_t *value)
{
	return value && !json_is_null(value) ? wire_tree(value) : NULL;
}

void json_block_set(struct json_block *b, const json_t *value)
{
	free(b->text);
	b->text = text_of(value);
}

bool json_block_take(struct json_block *b, json_t *value)
{
	char *old = b->text;

	b->text = text_of(value);
	bool changed = !text_same(old, b->text);
	free(old);
	json_decref(value);
	return changed;
}

void json_block_copy(struct json_block *to, const struct json_block *from)
{
	mem_set(&to->text, from->text);
}

json_t *json_block_load(const struct json_block *b)
{
	if (!b->text)
		return NULL;
	json_t *value = json_loads(b->text, JSON_DECODE_ANY | JSON_ALLOW_NUL, NULL);
	ensure(value);
	return value;
}

static int decode(const json_t *in, void *out, const char **why UNUSED)
{
	json_block_set(out, in);
	return 0;
}

static json_t *encode(const void *in)
{
	return json_block_load(in);
}

static void unset(void *out)
{
	*(struct json_block *)out = (struct json_block){0};
}

static void clear(void *out)
{
	json_block_set(out, NULL);
}

const struct field_custom json_block_custom = {
	.decode = decode, .encode = encode, .unset = unset, .clear = clear, .json_schema = "{}"};
