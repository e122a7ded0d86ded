// SPDX-License-Identifier: MIT
/* A cursor walks over the text. WANTED has a bit for each pointer that leads to the present value,
 * or into it. */
#include "probe/http/http_json.h"

#include "proto/base/mem.h"
#include "proto/base/utf8.h"

#include <ctype.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#define MARK "\xef\xbb\xbf" /* the byte order mark, U+FEFF */

struct cursor {
	const char *p, *end;
	int depth;
	/* Of each wanted pointer, what remains of it at the present value: "" at its own. */
	const char *rest[HTTP_JSON_POINTERS_MAX];
	struct http_json_value *found;
};

static_assert(HTTP_JSON_POINTERS_MAX < 32);
#define EACH_BIT(i, bits)                                                                          \
	for (unsigned left_ = (bits), i; left_ != 0 && (i = (unsigned)__builtin_ctz(left_), true); \
		left_ &= left_ - 1)

static int read_value(struct cursor *c, unsigned wanted);

static void skip_blanks(struct cursor *c)
{
	while (c->p < c->end && memchr(" \t\r\n", *c->p, 4) != NULL)
		c->p++;
}

static bool is_next(struct cursor *c, char wanted)
{
	skip_blanks(c);
	if (c->p == c->end || *c->p != wanted)
		return false;
	c->p++;
	return true;
}

/* ---- scalars */

static int read_escape(struct cursor *c)
{
	size_t n = c->p < c->end && *c->p == 'u' ? 5 : 1;

	if ((size_t)(c->end - c->p) < n || *c->p == '\0' || strchr("\"\\/bfnrtu", *c->p) == NULL)
		return -1;
	for (size_t i = 1; i < n; i++)
		if (!isxdigit((unsigned char)c->p[i]))
			return -1;
	c->p += n;
	return 0;
}

/* Reads a string. The cursor is after its first quote. */
static int read_string(struct cursor *c)
{
	while (c->p < c->end && *c->p != '"') {
		unsigned char byte = (unsigned char)*c->p;
		size_t n = byte < 0x80 ? 1 : utf8_length(c->p, (size_t)(c->end - c->p));

		if (byte < ' ' || n == 0)
			return -1;
		c->p += n;
		if (byte == '\\' && read_escape(c) == -1)
			return -1;
	}
	if (c->p == c->end)
		return -1;
	c->p++;
	return 0;
}

static int read_digits(struct cursor *c)
{
	const char *first = c->p;

	while (c->p < c->end && isdigit((unsigned char)*c->p))
		c->p++;
	return c->p > first ? 0 : -1;
}

static bool accept_one_of(struct cursor *c, const char *accepted)
{
	if (c->p == c->end || *c->p == '\0' || strchr(accepted, *c->p) == NULL)
		return false;
	c->p++;
	return true;
}

static int read_number(struct cursor *c)
{
	(void)accept_one_of(c, "-");
	if (!accept_one_of(c, "0") && read_digits(c) == -1)
		return -1;
	if (accept_one_of(c, ".") && read_digits(c) == -1)
		return -1;
	if (!accept_one_of(c, "eE"))
		return 0;
	(void)accept_one_of(c, "+-");
	return read_digits(c);
}

static int read_word(struct cursor *c, const char *word)
{
	size_t n = strlen(word);

	if ((size_t)(c->end - c->p) < n || memcmp(c->p, word, n) != 0)
		return -1;
	c->p += n;
	return 0;
}

/* ---- finding the values */

/* The next part of a pointer, between two slashes. */
struct part {
	const char *text;
	size_t size_bytes;
	size_t name_bytes; /* with "~1" and "~0" decoded */
	size_t index;      /* in a list; SIZE_MAX: it is no number as RFC 6901 writes it */
};

static struct part part_at(const char *text)
{
	size_t n = strcspn(text, "/");
	struct part part = {text, n, 0, SIZE_MAX};

	for (size_t i = 0; i < n; i += text[i] == '~' && i + 1 < n ? 2 : 1)
		part.name_bytes++;
	if (n > 0 && strspn(text, "0123456789") == n && (n == 1 || *text != '0'))
		part.index = strtoul(text, NULL, 10);
	return part;
}

/* Fills PARTS for the pointers that lead into the present value, and returns these. */
static unsigned read_parts(const struct cursor *c, unsigned wanted, struct part *parts)
{
	unsigned inner = 0;

	EACH_BIT (i, wanted) {
		if (*c->rest[i] != '/')
			continue;
		parts[i] = part_at(c->rest[i] + 1);
		inner |= 1U << i;
	}
	return inner;
}

static bool is_name(const struct part *part, const char *name, size_t n)
{
	const char *at = part->text, *end = at + part->size_bytes;

	if (n != part->name_bytes)
		return false;
	if (n == part->size_bytes) /* numbered names differ at the end */
		return n == 0 || (name[n - 1] == end[-1] && memcmp(name, at, n) == 0);
	for (; at < end; at++, name++) {
		char meant = *at;

		if (*at == '~' && at + 1 < end)
			meant = *++at == '1' ? '/' : '~';
		if (*name != meant)
			return false;
	}
	return true;
}

/* Those of WANTED that name the string between FROM and TO, which includes its quotes. */
static unsigned match_name(
	const struct part *parts, unsigned wanted, const char *from, const char *to)
{
	const char *name = from + 1;
	size_t n = (size_t)(to - from) - 2;
	json_t *decoded = NULL;
	unsigned ours = 0;

	if (memchr(name, '\\', n) != NULL) {
		if ((decoded = json_loadb(from, n + 2, JSON_DECODE_ANY, NULL)) == NULL)
			return 0;
		name = json_string_value(decoded);
		n = json_string_length(decoded);
	}
	EACH_BIT (i, wanted)
		ours |= (unsigned)is_name(&parts[i], name, n) << i;
	json_decref(decoded);
	return ours;
}

/* Reads a member or an element, which the parts of OURS name. */
static int read_child(struct cursor *c, const struct part *parts, unsigned ours)
{
	EACH_BIT (i, ours) {
		c->rest[i] = parts[i].text + parts[i].size_bytes;
		c->found[i].text = NULL; /* the last member with this name counts */
	}
	int rc = read_value(c, ours);
	EACH_BIT (i, ours)
		c->rest[i] = parts[i].text - 1;
	return rc;
}

static int read_object(struct cursor *c, const struct part *parts, unsigned wanted)
{
	if (is_next(c, '}'))
		return 0;
	do {
		skip_blanks(c);
		const char *from = c->p;
		if (!is_next(c, '"') || read_string(c) == -1)
			return -1;
		unsigned ours = wanted != 0 ? match_name(parts, wanted, from, c->p) : 0;
		if (!is_next(c, ':') || read_child(c, parts, ours) == -1)
			return -1;
	} while (is_next(c, ','));
	return is_next(c, '}') ? 0 : -1;
}

static int read_list(struct cursor *c, const struct part *parts, unsigned wanted)
{
	size_t index = 0, next = 0; /* no index before NEXT is wanted */

	if (is_next(c, ']'))
		return 0;
	do {
		unsigned ours = 0;

		if (index == next) {
			next = SIZE_MAX;
			EACH_BIT (i, wanted) {
				ours |= (unsigned)(parts[i].index == index) << i;
				if (parts[i].index > index && parts[i].index < next)
					next = parts[i].index;
			}
		}
		index++;
		if (read_child(c, parts, ours) == -1)
			return -1;
	} while (is_next(c, ','));
	return is_next(c, ']') ? 0 : -1;
}

static int read_container(struct cursor *c, unsigned wanted)
{
	struct part parts[HTTP_JSON_POINTERS_MAX];

	if (++c->depth > HTTP_JSON_DEPTH_MAX)
		return -1;
	wanted = read_parts(c, wanted, parts);
	int rc = *c->p++ == '{' ? read_object(c, parts, wanted) : read_list(c, parts, wanted);
	if (rc == 0) /* otherwise the depth shows whether the limit was the cause */
		c->depth--;
	return rc;
}

static int read_inner(struct cursor *c, unsigned wanted)
{
	char first = *c->p;

	return first == '{' || first == '[' ? read_container(c, wanted)
	       : first == '"'               ? (c->p++, read_string(c))
	       : first == 't'               ? read_word(c, "true")
	       : first == 'f'               ? read_word(c, "false")
	       : first == 'n'               ? read_word(c, "null")
					    : read_number(c);
}

static int read_value(struct cursor *c, unsigned wanted)
{
	const char *from;

	skip_blanks(c);
	from = c->p;
	if (from == c->end || read_inner(c, wanted) == -1)
		return -1;
	EACH_BIT (i, wanted)
		if (*c->rest[i] == '\0')
			c->found[i] = (struct http_json_value){from, (size_t)(c->p - from)};
	return 0;
}

enum http_json http_json_find_all(const char *text, size_t size_bytes, const char *const *pointers,
	size_t n, struct http_json_value *values)
{
	bool marked = size_bytes >= 3 && memcmp(text, MARK, 3) == 0;
	struct cursor c = {.p = text + (marked ? 3 : 0), .end = text + size_bytes, .found = values};

	ensure(n <= HTTP_JSON_POINTERS_MAX);
	for (size_t i = 0; i < n; i++) {
		c.rest[i] = pointers[i];
		values[i] = (struct http_json_value){};
	}
	if (size_bytes == 0 || read_value(&c, (1U << n) - 1) == -1)
		return c.depth > HTTP_JSON_DEPTH_MAX ? HTTP_JSON_TOO_DEEP : HTTP_JSON_INVALID;
	skip_blanks(&c);
	return c.p == c.end ? HTTP_JSON_FOUND : HTTP_JSON_INVALID;
}

enum http_json http_json_find(
	const char *text, size_t size_bytes, const char *pointer, struct http_json_value *value)
{
	struct http_json_value found;
	enum http_json state = http_json_find_all(text, size_bytes, &pointer, 1, &found);

	if (state != HTTP_JSON_FOUND)
		return state;
	if (found.text == NULL)
		return HTTP_JSON_ABSENT;
	*value = found;
	return HTTP_JSON_FOUND;
}

json_t *http_json_scalar(const struct http_json_value *value)
{
	if (*value->text == '{' || *value->text == '[')
		return NULL;
	return json_loadb(value->text, value->size_bytes, JSON_DECODE_ANY, NULL);
}
