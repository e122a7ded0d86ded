// SPDX-License-Identifier: MIT
/*
 * In a shape, these characters stand for what was taken out. They are not in any JSON text; a document that has one of them
 * nevertheless is its own shape, behind a mark.
 */
#include "coordinator/store/pack/shape.h"

#include "proto/base/clock.h"
#include "proto/base/grow.h"

#include <inttypes.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>

enum mark {
	MARK_NUMBER = 1, /* digits that do not begin with 0, or 0 alone */
	MARK_ZEROS,      /* digits that begin with 0: they are stored with a 1 before them */
	MARK_STARTED,    /* the start of the check, as a time in UTC */
	MARK_SEQUENCE,
	MARK_LITERAL, /* at the beginning: nothing was taken out */
	MARK_END
};

#define DIGITS_MAX 17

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

/* Takes the digits at the beginning of TEXT out. Returns how many there are. */
static size_t divide_digits(const char *text, struct buf *shape, struct numbers *out)
{
	size_t n = strspn(text, "0123456789");
	uint64_t value = text[0] == '0' && n > 1;

	if (n > DIGITS_MAX) {
		put(shape, text, n);
		return n;
	}
	put_mark(shape, value ? MARK_ZEROS : MARK_NUMBER);
	for (size_t i = 0; i < n; i++)
		value = 10 * value + (uint64_t)(text[i] - '0');
	add_number(out, value);
	return n;
}

void shape_divide(const struct packed_result *r, struct buf *shape, struct numbers *out)
{
	char started[TIME_TEXT_SIZE], sequence[48];
	const char *at = r->document;

	if (has_marks(at)) {
		put_mark(shape, MARK_LITERAL);
		put(shape, at, strlen(at));
		return;
	}
	time_format(r->member[PACKED_STARTED_WALL_MS], started);
	size_t started_bytes = strlen(started),
	       sequence_bytes = (size_t)snprintf(sequence, sizeof(sequence),
		       "\"sequence\":%" PRId64 ",", r->member[PACKED_SEQUENCE]);
	while (*at) {
		if (strncmp(at, started, started_bytes) == 0) {
			put_mark(shape, MARK_STARTED);
			at += started_bytes;
		} else if (strncmp(at, sequence, sequence_bytes) == 0) {
			put_mark(shape, MARK_SEQUENCE);
			at += sequence_bytes;
		} else if (*at >= '0' && *at <= '9') {
			at += divide_digits(at, shape, out);
		} else {
			put(shape, at++, 1);
		}
	}
}

static int unite_number(uint64_t n, bool zeros, struct buf *document)
{
	char text[24];
	int size = snprintf(text, sizeof(text), "%" PRIu64, n);

	return buf_add(document, text + zeros, (size_t)size - zeros);
}

int shape_unite(const struct packed_result *r, const char *shape, const uint64_t *item, size_t n,
	struct buf *document)
{
	char started[TIME_TEXT_SIZE];
	size_t used = 0;
	int rc = 0;

	if (shape[0] == MARK_LITERAL)
		return buf_add(document, shape + 1, strlen(shape + 1));
	for (; rc == 0 && *shape; shape++) {
		if (*shape == MARK_STARTED)
			rc = buf_printf(document, "%s",
				time_format(r->member[PACKED_STARTED_WALL_MS], started));
		else if (*shape == MARK_SEQUENCE)
			rc = buf_printf(
				document, "\"sequence\":%" PRId64 ",", r->member[PACKED_SEQUENCE]);
		else if (*shape != MARK_NUMBER && *shape != MARK_ZEROS)
			rc = buf_add(document, shape, 1);
		else if (used < n)
			rc = unite_number(item[used++], *shape == MARK_ZEROS, document);
		else
			rc = -1;
	}
	return rc;
}

size_t shape_numbers(const char *shape)
{
	size_t n = 0;

	for (; shape[0] != MARK_LITERAL && *shape; shape++)
		n += *shape == MARK_NUMBER || *shape == MARK_ZEROS;
	return n;
}
