// SPDX-License-Identifier: MIT
#include "proto/schema/block.h"

#include "proto/base/mem.h"
#include "proto/schema/schema_field.h"
#include "proto/schema/wire.h"

#include <stdlib.h>
#include <string.h>

/*
 * A text is compressed into pieces. Each is a byte below REPEAT with the number of characters that follow, or a byte from REPEAT on
 * with a length, and the place in two bytes at which the dictionary or the text had these characters before. zlib takes longer to
 * start than this takes for a whole block. JSON text never begins with the mark.
 */
#define REPEAT            0x80
#define REPEAT_MIN_BYTES  4
#define PIECE_MAX_BYTES   (REPEAT - 1)
#define PLACES_BITS       10
#define FOLDED_FROM_BYTES 64
#define FOLDED_MAX_BYTES  (UINT16_MAX - sizeof(dictionary))
#define FOLDED_MARK       '\1'

struct folded {
	char mark;
	uint16_t text_bytes, size_bytes;
	unsigned char data[];
};

/* Resembles the evidence of an alert, which is most of the memory of a large outage. It is never stored, so it may change. */
static const char dictionary[] =
	"{\"seats\":3,\"down\":2,\"up\":2,\"counted\":{\"down\":3,\"up\":0,\"warning\":0,\"split\":0,\"absent\":0},"
	"\"rounds\":2,\"policy_revision\":1}{\"address\":null,\"status\":null,\"value\":null,\"body_excerpt\":null,"
	"\"certificate\":null,\"ping\":null,\"dns\":null,\"hops\":null,\"journey\":null}"
	"[{\"probe\":\"\",\"region\":\"\",\"seat\":0,\"verdict\":\"down\",\"reason\":\"tcp.\",\"at\":\"20Z\",\"age_ms\":0,"
	"\"fate\":\"counted\",\"detail\":\"connection \",\"address\":\":443\",\"duration_ms\":0,\"phases\":{\"resolve_us\":0,"
	"\"connect_us\":0,\"tls_us\":0,\"first_byte_us\":0,\"transfer_us\":0,\"total_us\":0}},";

static const struct folded *folded_of(const char *stored)
{
	return stored[0] == FOLDED_MARK ? (const void *)stored : NULL;
}

static size_t size_of(const char *stored)
{
	if (!stored)
		return 0;
	return folded_of(stored) ? sizeof(struct folded) + folded_of(stored)->size_bytes
				 : strlen(stored) + 1;
}

/* Returns where ALL had the same four bytes as at AT, or others with the same hash, and notes AT for them. */
static size_t swap_place(uint16_t *places, const char *all, size_t at)
{
	uint32_t bytes;

	memcpy(&bytes, all + at, sizeof(bytes));
	uint16_t *place = &places[bytes * UINT32_C(2654435761) >> (32 - PLACES_BITS)];
	size_t before = *place;
	*place = (uint16_t)at;
	return before;
}

/* ALL has the dictionary, the text up to END, and four zeros. Returns the size of OUT, which has room for twice the text. */
static size_t write_pieces(const char *all, size_t end, unsigned char *out)
{
	uint16_t places[1 << PLACES_BITS] = {0};
	unsigned char *to = out,
		      *plain = NULL; /* the first byte of a piece that can be continued */
	size_t at = 0;

	for (; at < sizeof(dictionary); at++)
		(void)swap_place(places, all, at);
	while (at < end) {
		size_t from = swap_place(places, all, at), n = 0;
		while (n < PIECE_MAX_BYTES && at + n < end && all[from + n] == all[at + n])
			n++;
		if (n < REPEAT_MIN_BYTES) {
			if (!plain || *plain == PIECE_MAX_BYTES)
				*(plain = to++) = 0;
			++*plain;
			*to++ = (unsigned char)all[at++];
			continue;
		}
		plain = NULL;
		*to++ = (unsigned char)(REPEAT + n);
		*to++ = (unsigned char)(from >> 8);
		*to++ = (unsigned char)from;
		for (at++; --n > 0; at++)
			(void)swap_place(places, all, at);
	}
	return (size_t)(to - out);
}

/* Takes TEXT. */
static char *fold(char *text)
{
	size_t text_bytes = strlen(text), end = sizeof(dictionary) + text_bytes;

	if (text_bytes < FOLDED_FROM_BYTES || text_bytes > FOLDED_MAX_BYTES)
		return text;
	char *all = mem_resize(NULL, end + sizeof(uint32_t) + 2 * text_bytes, 1);
	unsigned char *data = (unsigned char *)all + end + sizeof(uint32_t);

	memcpy(mempcpy(all, dictionary, sizeof(dictionary)), text, text_bytes);
	memset(all + end, 0, sizeof(uint32_t));
	size_t size_bytes = write_pieces(all, end, data);
	if (size_bytes < text_bytes) {
		/* Blocks are compared bytewise, so the padding has to be zero. */
		struct folded *out = mem_alloc(sizeof(*out) + size_bytes);
		out->mark = FOLDED_MARK;
		out->text_bytes = (uint16_t)text_bytes;
		out->size_bytes = (uint16_t)size_bytes;
		memcpy(out->data, data, size_bytes);
		free(text);
		text = (char *)out;
	}
	free(all);
	return text;
}

static char *unfold(const struct folded *f)
{
	char *all = mem_resize(NULL, sizeof(dictionary) + f->text_bytes + 1, 1);
	char *to = mempcpy(all, dictionary, sizeof(dictionary));

	for (const unsigned char *at = f->data; at < f->data + f->size_bytes;) {
		size_t n = *at % REPEAT;
		const char *from = *at < REPEAT ? (const char *)at + 1 : all + (at[1] << 8 | at[2]);
		at += *at < REPEAT ? 1 + n : 3;
		while (n-- > 0) /* a repetition may overlap with its source */
			*to++ = *from++;
	}
	*to = '\0';
	return memmove(all, all + sizeof(dictionary), f->text_bytes + 1U);
}

static char *stored_form(const json_t *value)
{
	return value && !json_is_null(value) ? fold(wire_tree(value)) : NULL;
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
	const struct folded *f = b->text ? folded_of(b->text) : NULL;

	return f ? unfold(f) : mem_strdup(b->text);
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
