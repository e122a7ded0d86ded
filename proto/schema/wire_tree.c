// SPDX-License-Identifier: MIT
/*
 * Writes a tree of JSON values as text. json_dumps() does the same, but spends most of its time
 * on detecting cycles: it records the address of each object and array as a string in a hash
 * table. The program's own trees have no cycles.
 */
#include "proto/schema/wire.h"

#include "proto/base/mem.h"
#include "proto/schema/text_writer.h"

#define USUAL_BYTES 500 /* malloc() is slow for large blocks */

static void write_value(struct text_writer *writer, const json_t *value);

/* Non-ASCII characters need no escape. */
static bool has_escapes(const char *text, size_t size_bytes)
{
	for (size_t i = 0; i < size_bytes; i++)
		if ((unsigned char)text[i] < ' ' || text[i] == '"' || text[i] == '\\')
			return true;
	return false;
}

static void write_text(struct text_writer *writer, const json_t *value)
{
	const char *text = json_string_value(value);
	size_t size_bytes = json_string_length(value);

	if (has_escapes(text, size_bytes))
		text_writer_json(writer, value);
	else
		text_writer_quoted(writer, text, size_bytes);
}

static void write_name(struct text_writer *writer, const char *name)
{
	size_t size_bytes = strlen(name);
	json_t *value;

	if (!has_escapes(name, size_bytes)) {
		text_writer_quoted(writer, name, size_bytes);
		return;
	}
	value = json_string(name);
	ensure(value != NULL);
	text_writer_json(writer, value);
	json_decref(value);
}

static void write_members(struct text_writer *writer, const json_t *object)
{
	json_t *in = (json_t *)(uintptr_t)object; /* jansson's iterators are not const */

	text_writer_put(writer, "{", 1);
	for (void *at = json_object_iter(in); at != NULL; at = json_object_iter_next(in, at)) {
		if (at != json_object_iter(in))
			text_writer_put(writer, ",", 1);
		const char *name = json_object_iter_key(at);
		const json_t *value = json_object_iter_value(at);
		if (name[0] == WIRE_VERBATIM[0]) {
			text_writer_put(
				writer, json_string_value(value), json_string_length(value));
			continue;
		}
		write_name(writer, name);
		text_writer_put(writer, ":", 1);
		write_value(writer, value);
	}
	text_writer_put(writer, "}", 1);
}

static void write_items(struct text_writer *writer, const json_t *list)
{
	text_writer_put(writer, "[", 1);
	for (size_t i = 0; i < json_array_size(list); i++) {
		if (i > 0)
			text_writer_put(writer, ",", 1);
		write_value(writer, json_array_get(list, i));
	}
	text_writer_put(writer, "]", 1);
}

static void write_value(struct text_writer *writer, const json_t *value)
{
	switch (json_typeof(value)) {
	case JSON_OBJECT:
		write_members(writer, value);
		break;
	case JSON_ARRAY:
		write_items(writer, value);
		break;
	case JSON_STRING:
		write_text(writer, value);
		break;
	case JSON_INTEGER:
		text_writer_number(writer, json_integer_value(value));
		break;
	default:
		text_writer_json(writer, value);
		break;
	}
}

char *wire_tree(const json_t *value)
{
	struct buf out;
	struct text_writer writer = {.out = &out};

	buf_init(&out, SIZE_MAX / 2);
	buf_expect(&out, USUAL_BYTES);
	write_value(&writer, value);
	ensure(!writer.full && buf_add(&out, "", 0) == 0);
	return mem_resize(out.data, out.size_bytes + 1, 1);
}
