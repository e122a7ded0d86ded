// SPDX-License-Identifier: MIT
#include "proto/schema/block.h"

#include "proto/base/gzip.h"
#include "proto/base/mem.h"
#include "proto/schema/schema_field.h"
#include "proto/schema/wire.h"

#include <stdlib.h>
#include <string.h>

/* A text of this length is compressed; for a shorter one, zlib takes too long to start. JSON text
 * never begins with the mark. */
#define COMPRESS_FROM_BYTES 200
#define COMPRESS_MAX_BYTES  UINT16_MAX
#define COMPRESSED_MARK     '\1'

struct compressed {
	char mark;
	uint16_t text_bytes, size_bytes;
	char data[];
};

/* Resembles the evidence of an alert, which is most of the memory of a large outage. It is never
 * stored, so it may change. */
static const char dictionary[] =
	"{\"seats\":3,\"down\":2,\"up\":2,\"counted\":{\"down\":3,\"up\":0,\"warning\":0,\"split\":0,\"absent\":0},"
	"\"rounds\":2,\"policy_revision\":1}{\"address\":null,\"status\":null,\"value\":null,\"body_excerpt\":null,"
	"\"certificate\":null,\"ping\":null,\"dns\":null,\"hops\":null,\"journey\":null}"
	"[{\"probe\":\"\",\"region\":\"\",\"seat\":0,\"verdict\":\"down\",\"reason\":\"tcp.\",\"at\":\"20Z\",\"age_ms\":0,"
	"\"fate\":\"counted\",\"detail\":\"connection \",\"address\":\":443\",\"duration_ms\":0,\"phases\":{\"resolve_us\":0,"
	"\"connect_us\":0,\"tls_us\":0,\"first_byte_us\":0,\"transfer_us\":0,\"total_us\":0}},";

static const struct compressed *as_compressed(const char *stored)
{
	return stored[0] == COMPRESSED_MARK ? (const void *)stored : NULL;
}

static size_t size_of(const char *stored)
{
	if (!stored)
		return 0;
	return as_compressed(stored) ? sizeof(struct compressed) + as_compressed(stored)->size_bytes
				     : strlen(stored) + 1;
}

/* Takes ownership of TEXT. Returns its compressed form, or TEXT itself if compression does not
 * pay. */
static char *compress_text(char *text)
{
	size_t text_bytes = strlen(text);

	if (text_bytes < COMPRESS_FROM_BYTES || text_bytes > COMPRESS_MAX_BYTES)
		return text;
	size_t size_bytes;
	char *data = mem_resize(NULL, text_bytes, 1);
	if ((size_bytes = gzip_compress_short(dictionary, text, text_bytes, data, text_bytes)) ==
		0) {
		free(data);
		return text;
	}
	struct compressed *out = mem_resize(NULL, sizeof(*out) + size_bytes, 1);
	memset(out, 0, sizeof(*out)); /* blocks are compared bytewise */
	out->mark = COMPRESSED_MARK;
	out->text_bytes = (uint16_t)text_bytes;
	out->size_bytes = (uint16_t)size_bytes;
	memcpy(out->data, data, size_bytes);
	free(data);
	free(text);
	return (char *)out;
}

static char *stored_form(const json_t *value)
{
	return value && !json_is_null(value) ? compress_text(wire_tree(value)) : NULL;
}

void json_block_set(struct json_block *b, const json_t *value)
{
	free(b->text);
	b->text = stored_form(value);
}

bool json_block_take(struct json_block *b, json_t *value)
{
	char *old = b->text;

	b->text = stored_form(value);
	bool changed = size_of(old) != size_of(b->text) ||
		       (old && memcmp(old, b->text, size_of(old)) != 0);
	free(old);
	json_decref(value);
	return changed;
}

void json_block_copy(struct json_block *to, const struct json_block *from)
{
	size_t size_bytes = size_of(from->text);

	free(to->text);
	to->text =
		from->text ? memcpy(mem_resize(NULL, size_bytes, 1), from->text, size_bytes) : NULL;
}

char *json_block_text(const struct json_block *b)
{
	const struct compressed *f = b->text ? as_compressed(b->text) : NULL;

	if (!f)
		return mem_strdup(b->text);
	char *text = mem_resize(NULL, f->text_bytes + 1U, 1);
	gzip_decompress_short(dictionary, f->data, f->size_bytes, text, f->text_bytes);
	text[f->text_bytes] = '\0';
	return text;
}

json_t *json_block_load(const struct json_block *b)
{
	char *text = json_block_text(b);

	if (!text)
		return NULL;
	json_t *value = json_loads(text, JSON_DECODE_ANY | JSON_ALLOW_NUL, NULL);
	ensure(value);
	free(text);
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
