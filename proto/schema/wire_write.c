// SPDX-License-Identifier: MIT
/* Writes an object as text. A member with its default value is written first and then removed,
 * because comparing the text is the simplest way to recognize the default. */
#include "proto/schema/wire.h"

#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/schema/block.h"
#include "proto/schema/schema_field.h"
#include "proto/schema/text_writer.h"
#include "quorate/id.h"

#include <string.h>

static int write_object(struct text_writer *writer, const struct schema *schema, const void *in);

/* The length of TEXT if it can be written as it is; otherwise -1. */
static ssize_t plain_length(const char *text)
{
	const char *at = text;

	for (; *at != '\0'; at++)
		if (!wire_is_plain(*at))
			return -1;
	return at - text;
}

/* Any type, by way of a JSON value. Returns -1 if it is not set. */
static int write_tree(struct text_writer *writer, const struct field *f, const void *in)
{
	json_t *value = schema_encode_value(f, SCHEMA_WIRE, in);

	if (value == NULL)
		return -1;
	if (json_is_object(value)) { /* such as a monitor in an order; jansson would take longer */
		char *text = wire_tree(value);
		text_writer_put(writer, text, strlen(text));
		free(text);
	} else {
		text_writer_json(writer, value);
	}
	json_decref(value);
	return 0;
}

static int write_text(struct text_writer *writer, const struct field *f, const void *in)
{
	const char *text = *(char *const *)in;
	ssize_t n = text == NULL ? -1 : plain_length(text);

	if (n == -1)
		return write_tree(writer, f, in);
	text_writer_quoted(writer, text, (size_t)n);
	return 0;
}

static int write_list(struct text_writer *writer, const struct schema *sub, const struct list *in)
{
	text_writer_put(writer, "[", 1);
	for (size_t i = 0; i < in->n; i++) {
		if (i > 0)
			text_writer_put(writer, ",", 1);
		write_object(writer, sub, (const char *)in->item + i * sub->size_bytes);
	}
	text_writer_put(writer, "]", 1);
	return 0;
}

static int write_time(struct text_writer *writer, int64_t wall_ms)
{
	char text[TIME_TEXT_SIZE];

	if (wall_ms == -1)
		return -1;
	text_writer_quoted(writer, time_format(wall_ms, text), TIME_TEXT_SIZE - 1);
	return 0;
}

static int write_id(struct text_writer *writer, const struct id *id)
{
	char text[ID_TEXT_SIZE];

	if (id_is_zero(id))
		return -1;
	text_writer_quoted(writer, id_format(id, text), ID_TEXT_SIZE - 1);
	return 0;
}

static int write_enum(struct text_writer *writer, const struct field *f, int value)
{
	if (value < 0)
		return -1;
	text_writer_quoted(writer, f->names[value], strlen(f->names[value]));
	return 0;
}

/* Leaves out MARGIN characters at each end. */
static int write_block(struct text_writer *writer, const struct json_block *block, size_t margin)
{
	char *text = json_block_text(block);

	if (text == NULL)
		return -1;
	text_writer_put(writer, text + margin, strlen(text) - 2 * margin);
	free(text);
	return 0;
}

/* Returns -1 if the value is not set. */
static int write_value(struct text_writer *writer, const struct field *f, const void *in)
{
	switch (f->type) {
	case FIELD_INT:
		if (*(const int64_t *)in == -1 && (f->flags & FIELD_REQUIRED) == 0)
			return -1;
		text_writer_number(writer, *(const int64_t *)in);
		return 0;
	case FIELD_STRING:
		return write_text(writer, f, in);
	case FIELD_ENUM:
		return write_enum(writer, f, *(const int *)in);
	case FIELD_TIME:
		return write_time(writer, *(const int64_t *)in);
	case FIELD_ID:
		return write_id(writer, in);
	case FIELD_LIST:
		return write_list(writer, f->sub, in);
	case FIELD_OBJECT:
		return write_object(writer, f->sub, in);
	case FIELD_CUSTOM:
		return f->custom == &json_block_custom ? write_block(writer, in, 0)
						       : write_tree(writer, f, in);
	default:
		return write_tree(writer, f, in);
	}
}

/* Whether it is clear from the value alone that F is left out. Most members of a result are. */
static bool is_unset(const struct field *f, const void *in)
{
	if ((f->flags & FIELD_REQUIRED) != 0 || f->fallback != NULL)
		return false;
	switch (f->type) {
	case FIELD_INT:
	case FIELD_TIME:
		return *(const int64_t *)in == -1;
	case FIELD_STRING:
		return *(char *const *)in == NULL;
	case FIELD_STRINGS:
		return ((const struct strings *)in)->n == 0;
	case FIELD_LIST:
		return ((const struct list *)in)->n == 0;
	default:
		return false;
	}
}

static bool same_text(const char *text, size_t size_bytes, const char *other)
{
	return strlen(other) == size_bytes && memcmp(text, other, size_bytes) == 0;
}

/* Whether TEXT is the value that a reader assumes if F is absent. */
static bool is_default(const struct field *f, const char *text, size_t size_bytes)
{
	if ((f->flags & FIELD_REQUIRED) != 0)
		return false;
	if (f->fallback != NULL)
		return same_text(text, size_bytes, f->fallback);
	return f->type != FIELD_CUSTOM &&
	       (same_text(text, size_bytes, "{}") || same_text(text, size_bytes, "[]") ||
		       same_text(text, size_bytes, "false"));
}

static void write_name(struct text_writer *writer, const struct field *f)
{
	text_writer_quoted(writer, f->name, strlen(f->name));
	text_writer_put(writer, ":", 1);
}

/* Returns whether F is set. Otherwise the caller removes what was written. */
static bool write_member(struct text_writer *writer, const struct field *f, const void *in)
{
	const struct buf *b = writer->out;

	if ((f->flags & FIELD_OTHERS) != 0)
		return write_block(writer, in, 1) == 0; /* without its braces */
	write_name(writer, f);
	size_t value_at = b->size_bytes;
	return write_value(writer, f, in) == 0 &&
	       !is_default(f, b->data + value_at, b->size_bytes - value_at);
}

static int write_object(struct text_writer *writer, const struct schema *schema, const void *in)
{
	struct buf *b = writer->out;
	bool is_set = false;

	ensure(schema->selector == NULL && schema->form == NULL);
	text_writer_put(writer, "{", 1);
	const size_t members_at = b->size_bytes;
	for (size_t i = 0; i < schema->n_fields; i++) {
		const struct field *f = &schema->fields[i];
		const bool always = (f->flags & FIELD_ALWAYS) != 0;
		const size_t before = b->size_bytes;

		if (!always && is_unset(f, field_in(f, in)))
			continue;
		if (before > members_at)
			text_writer_put(writer, ",", 1);
		const size_t name_at = b->size_bytes;
		if (write_member(writer, f, field_in(f, in))) {
			is_set = true;
			continue;
		}
		b->size_bytes = always ? name_at : before;
		if (always) {
			const char *filler = f->type == FIELD_BOOL ? "false" : "null";
			write_name(writer, f);
			text_writer_put(writer, filler, strlen(filler));
		}
	}
	if (!is_set)
		b->size_bytes = members_at;
	text_writer_put(writer, "}", 1);
	return 0;
}

int wire_write(struct buf *out, const struct schema *schema, const void *object)
{
	struct text_writer writer = {.out = out};

	write_object(&writer, schema, object);
	return writer.full || buf_add(out, "", 0) == -1 ? -1 : 0; /* buf_add() appends the NUL */
}
