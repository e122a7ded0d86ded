// SPDX-License-Identifier: MIT
/*
 * In a shape, these characters are placeholders for extracted values. JSON text never contains
 * them; a document that does is stored verbatim, after MARK_LITERAL.
 */
#include "coordinator/store/pack/shape.h"

#include "proto/base/clock.h"
#include "proto/base/grow.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

enum mark {
	MARK_NUMBER = 1, /* digits that do not begin with 0, or 0 alone */
	MARK_ZEROS,      /* digits that begin with 0: they are stored with a 1 before them */
	MARK_STARTED,    /* the start of the check, as a time in UTC */
	MARK_SEQUENCE,
	MARK_LITERAL, /* at the beginning: nothing was extracted */
	MARK_END
};

#define DIGITS_MAX          17
#define MARK_TEXT_MAX_BYTES 64 /* no mark stands for a longer text */

static void put(struct buf *out, const char *text, size_t size_bytes)
{
	ensure(buf_add(out, text, size_bytes) == 0);
}

static void put_mark(struct buf *out, enum mark mark)
{
	char c = (char)mark;

	put(out, &c, 1);
}

static void add_number(struct numbers *out, uint64_t n)
{
	out->item = mem_grow(out->item, out->n, &out->room, 64, sizeof(*out->item));
	out->item[out->n++] = n;
}

static bool has_marks(const char *text)
{
	static const char marks[] = {1, 2, 3, 4, 5, 0};

	return text[strcspn(text, marks)] != '\0';
}

static bool is_digit(char c)
{
	return c >= '0' && c <= '9';
}

/* Extracts the digits at the start of TEXT into OUT, writes their mark at *TO, and advances that.
 * Returns the number of digits. */
static size_t divide_digits(const char *text, char **to, struct numbers *out)
{
	bool zeros = text[0] == '0' && is_digit(text[1]);
	uint64_t value = zeros;
	size_t n = 0;

	for (; is_digit(text[n]); n++)
		value = 10 * value + (uint64_t)(text[n] - '0');
	if (n > DIGITS_MAX) {
		*to = mempcpy(*to, text, n);
	} else {
		*(*to)++ = zeros ? MARK_ZEROS : MARK_NUMBER;
		add_number(out, value);
	}
	return n;
}

void shape_divide(const struct packed_result *r, struct buf *shape, struct numbers *out)
{
	char started[TIME_TEXT_SIZE], sequence[48];
	const char *at = r->document;
	bool literal = has_marks(at);

	if (literal)
		put_mark(shape, MARK_LITERAL);
	put(shape, at, strlen(at));
	if (literal)
		return;
	time_format(r->member[PACKED_STARTED_WALL_MS], started);
	size_t started_bytes = strlen(started),
	       sequence_bytes = (size_t)snprintf(sequence, sizeof(sequence),
		       "\"sequence\":%" PRId64 ",", r->member[PACKED_SEQUENCE]);
	const char *sequence_at = strstr(at, sequence);
	/* A shape is never longer than the document, whose copy it overwrites. */
	char *to = shape->data;
	while (*at) {
		if (at == sequence_at) {
			*to++ = MARK_SEQUENCE;
			at += sequence_bytes;
		} else if (!is_digit(*at)) {
			*to++ = *at++;
		} else if (*at == started[0] && strncmp(at, started, started_bytes) == 0) {
			*to++ = MARK_STARTED;
			at += started_bytes;
		} else {
			at += divide_digits(at, &to, out);
		}
	}
	*to = '\0';
	shape->size_bytes = (size_t)(to - shape->data);
}

static int unite_number(uint64_t n, bool zeros, struct buf *document)
{
	char text[24], *end = text + sizeof(text), *at = end;

	do
		*--at = (char)('0' + n % 10);
	while ((n /= 10) > 0);
	return buf_add(document, at + zeros, (size_t)(end - at) - zeros);
}

int shape_unite(const struct packed_result *r, const char *shape, const uint64_t *item, size_t n,
	struct buf *document)
{
	char started[TIME_TEXT_SIZE];
	size_t used = 0;
	int rc = 0;

	if (shape[0] == MARK_LITERAL)
		return buf_add(document, shape + 1, strlen(shape + 1));
	for (size_t plain; rc == 0 && *shape; shape += plain > 0 ? plain : 1) {
		for (plain = 0; (unsigned char)shape[plain] >= MARK_LITERAL;)
			plain++;
		if (plain > 0)
			rc = buf_add(document, shape, plain);
		else if (*shape == MARK_STARTED)
			rc = buf_printf(document, "%s",
				time_format(r->member[PACKED_STARTED_WALL_MS], started));
		else if (*shape == MARK_SEQUENCE)
			rc = buf_printf(
				document, "\"sequence\":%" PRId64 ",", r->member[PACKED_SEQUENCE]);
		else if (used < n)
			rc = unite_number(item[used++], *shape == MARK_ZEROS, document);
		else
			rc = -1;
	}
	return rc;
}

/* shape_numbers() does not count the marks after MARK_LITERAL. */
bool shape_always_unites(const char *shape, size_t limit_bytes)
{
	return !strchr(shape, MARK_LITERAL) && strlen(shape) < limit_bytes / MARK_TEXT_MAX_BYTES;
}

size_t shape_numbers(const char *shape)
{
	size_t n = 0;

	for (; shape[0] != MARK_LITERAL && *shape; shape++)
		n += *shape == MARK_NUMBER || *shape == MARK_ZEROS;
	return n;
}
