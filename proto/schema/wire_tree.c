// SPDX-License-Identifier: MIT
/*
 * Writes a tree of JSON values as text. json_dumps() does the same, but looks for circles on the way, which takes most of its
 * time: it notes the address of each object and list as a text in a table. A program's own trees have no circles.
 */
#include "proto/schema/wire.h"

#include "proto/base/mem.h"
#include "proto/schema/pen.h"

#define USUAL_BYTES 8000 /* of the document of an alert */

static void write_value(struct pen *pen, const json_t *value);

/* A character beyond ASCII stands for itself. */
static bool has_escapes(const char *text, size_t size_bytes)
{
	for (size_t i = 0; i < size_bytes; i++)
		if ((unsigned char)text[i] < ' ' || text[i] == '"' || text[i] == '\\')
			return true;
	return false;
}

static void write_text(struct pen *pen, const json_t *value)
{
	const char *text = json_string_value(value);
	size_t size_bytes = json_string_length(value);

	if (has_escapes(text, size_bytes))
		pen_json(pen, value);
	else
		pen_quoted(pen, text, size_bytes);
}

static void write_name(struct pen *pen, const char *name)
{
	size_t size_bytes = strlen(name);
	json_t *value;

	if (!has_escapes(name, size_bytes)) {
		pen_quoted(pen, name, size_bytes);
		return;
	}
	value = json_string(name);
	ensure(value != NULL);
	pen_json(pen, value);
	json_decref(value);
}

static void write_members(struct pen *pen, const json_t *object)
{
	json_t *in = (json_t *)(uintptr_t)object; /* jansson's iterators want it like this */

	pen_put(pen, "{", 1);
	for (void *at = json_object_iter(in); at != NULL; at = json_object_iter_next(in, at)) {
		if (at != json_object_iter(in))
			pen_put(pen, ",", 1);
		write_name(pen, json_object_iter_key(at));
		pen_put(pen, ":", 1);
		write_value(pen, json_object_iter_value(at));
	}
	pen_put(pen, "}", 1);
}

static void write_items(struct pen *pen, const json_t *list)
{
	pen_put(pen, "[", 1);
	for (size_t i = 0; i < json_array_size(list); i++) {
		if (i > 0)
			pen_put(pen, ",", 1);
		write_value(pen, json_array_get(list, i));
	}
	pen_put(pen, "]", 1);
}

static void write_value(struct pen *pen, const json_t *value)
{
	switch (json_typeof(value)) {
	case JSON_OBJECT:
		write_members(pen, value);
		break;
	case JSON_ARRAY:
		write_items(pen, value);
		break;
	case JSON_STRING:
		write_text(pen, value);
		break;
	case JSON_INTEGER:
		pen_number(pen, json_integer_value(value));
		break;
	default:
		pen_json(pen, value);
		break;
	}
}

char *wire_tree(const json_t *value)
{
	struct buf out;
	struct pen pen = {.out = &out};

	buf_init(&out, SIZE_MAX / 2);
	buf_expect(&out, USUAL_BYTES);
	write_value(&pen, value);
	ensure(!pen.full && buf_add(&out, "", 0) == 0);
	return mem_resize(out.data, out.size_bytes + 1, 1);
}
