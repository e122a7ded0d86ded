// SPDX-License-Identifier: MIT
/*
 * A pack has the compressed, NUL-terminated texts of all shapes, and then groups of results with
 * the same source and shape. A group has a column for each member of struct packed_result and
 * for each number of the shape. A column is stored as a constant, as offsets from its minimum,
 * or as deltas between successive numbers, whichever is smallest.
 */
#include "coordinator/store/pack/pack.h"

#include "coordinator/store/pack/bits.h"
#include "coordinator/store/pack/shape.h"
#include "proto/base/gzip.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>

#define SIZE_BYTES     4 /* of the length prefix of the compressed texts */
#define TEXT_MAX_BYTES ((size_t)64 << 20)
#define RESULTS_MAX    (1 << 20)

enum column { COLUMN_CONSTANT = 1, COLUMN_ABOVE_LEAST, COLUMN_STEPS };

/* ---- columns */

static uint64_t zigzag_encode(int64_t n) /* 0, -1, 1, -2, 2 … become 0, 1, 2, 3, 4 … */
{
	return n < 0 ? 2 * (uint64_t) - (n + 1) + 1 : 2 * (uint64_t)n;
}

static int64_t zigzag_decode(int64_t n)
{
	return n & 1 ? -(n / 2) - 1 : n / 2;
}

static int64_t least_of(const int64_t *n, size_t count)
{
	int64_t least = n[0];

	for (size_t i = 1; i < count; i++)
		least = n[i] < least ? n[i] : least;
	return least;
}

static void put_distances(struct bits_out *out, const uint64_t *distance, size_t n, int digits)
{
	bits_put_gamma(out, (uint64_t)digits + 1);
	for (size_t i = 0; i < n; i++)
		bits_put_rice(out, distance[i], digits);
}

/* ROOM is scratch space for 3 × N numbers. */
static void put_column(struct bits_out *out, const int64_t *value, size_t n, int64_t *room)
{
	int64_t *step = room, least = least_of(value, n);
	uint64_t *above = (uint64_t *)room + n, *steps = (uint64_t *)room + 2 * n;
	size_t cost_above, cost_steps = SIZE_MAX;
	int64_t least_step = 0;
	int digits_steps = 0;
	bool constant = true;

	for (size_t i = 0; i < n; i++) {
		above[i] = (uint64_t)(value[i] - least);
		constant &= above[i] == 0;
		step[i] = i > 0 ? value[i] - value[i - 1] : 0;
	}
	if (constant) {
		bits_put_gamma(out, COLUMN_CONSTANT);
		bits_put_gamma(out, (uint64_t)least + 1);
		return;
	}
	least_step = least_of(step + 1, n - 1);
	for (size_t i = 1; i < n; i++)
		steps[i] = (uint64_t)(step[i] - least_step);
	int digits_above = bits_rice_digits(above, n, &cost_above);
	digits_steps = bits_rice_digits(steps + 1, n - 1, &cost_steps);
	if (cost_above <= cost_steps) {
		bits_put_gamma(out, COLUMN_ABOVE_LEAST);
		bits_put_gamma(out, (uint64_t)least + 1);
		put_distances(out, above, n, digits_above);
	} else {
		bits_put_gamma(out, COLUMN_STEPS);
		bits_put_gamma(out, (uint64_t)value[0] + 1);
		bits_put_gamma(out, zigzag_encode(least_step) + 1);
		put_distances(out, steps + 1, n - 1, digits_steps);
	}
}

static int64_t checked(int64_t n, int *rc)
{
	if (n <= 0)
		*rc = -1;
	return n - 1;
}

/* Reads a column of N numbers. */
static int read_column(struct bits_in *in, int64_t *value, size_t n)
{
	int rc = 0;
	int64_t kind = bits_read_gamma(in), first = checked(bits_read_gamma(in), &rc), step = 0;

	if (kind == COLUMN_STEPS)
		step = zigzag_decode(checked(bits_read_gamma(in), &rc));
	else if (kind != COLUMN_CONSTANT && kind != COLUMN_ABOVE_LEAST)
		return -1;
	int64_t digits = kind == COLUMN_CONSTANT ? 0 : checked(bits_read_gamma(in), &rc);
	if (rc == -1 || digits > 62)
		return -1;
	for (size_t i = 0; i < n; i++) {
		bool stored = kind == COLUMN_ABOVE_LEAST || (kind == COLUMN_STEPS && i > 0);
		int64_t distance = stored ? bits_read_rice(in, (int)digits) : 0;
		if (distance < 0)
			return -1;
		value[i] = kind == COLUMN_STEPS && i > 0
				   ? (int64_t)((uint64_t)value[i - 1] + (uint64_t)step +
					       (uint64_t)distance)
				   : (int64_t)((uint64_t)first + (uint64_t)distance);
	}
	return 0;
}

/* ---- packing */

struct piece {
	const struct packed_result *result;
	size_t shape;
	struct numbers numbers;
};

struct shapes {
	char **text; /* owned */
	size_t n;
};

static size_t shape_index(struct shapes *shapes, struct buf *candidate)
{
	size_t i = 0;

	while (i < shapes->n && strcmp(shapes->text[i], buf_text(candidate)) != 0)
		i++;
	if (i == shapes->n) {
		shapes->text = mem_resize(shapes->text, ++shapes->n, sizeof(*shapes->text));
		shapes->text[i] = buf_take(candidate);
	}
	buf_clear(candidate);
	return i;
}

static int64_t source_of(const struct piece *p)
{
	return p->result->member[PACKED_SOURCE];
}

static int by_group(const void *a, const void *b)
{
	const struct piece *x = a, *y = b;

	if (source_of(x) != source_of(y))
		return source_of(x) < source_of(y) ? -1 : 1;
	if (x->shape != y->shape)
		return x->shape < y->shape ? -1 : 1;
	return (x->result > y->result) - (x->result < y->result);
}

/* PIECE: the N results of a group. */
static void put_group(struct bits_out *out, const struct piece *piece, size_t n)
{
	int64_t *value = mem_array(4 * n, sizeof(*value));

	bits_put_gamma(out, n);
	bits_put_gamma(out, piece->shape + 1);
	for (int m = 0; m < PACKED_MEMBER_COUNT; m++) {
		for (size_t i = 0; i < n; i++)
			value[i] = piece[i].result->member[m];
		put_column(out, value, n, value + n);
	}
	for (size_t k = 0; k < piece->numbers.n; k++) {
		for (size_t i = 0; i < n; i++)
			value[i] = (int64_t)piece[i].numbers.item[k];
		put_column(out, value, n, value + n);
	}
	free(value);
}

/* Compresses the texts of SHAPES into OUT, and frees them. */
static void put_shapes(struct shapes *shapes, struct buf *out)
{
	struct gzip *gzip = gzip_new();

	for (size_t i = 0; i < shapes->n; i++) {
		gzip_add(gzip, shapes->text[i], strlen(shapes->text[i]) + 1);
		free(shapes->text[i]);
	}
	free(shapes->text);
	gzip_end(gzip, out);
}

static uint8_t *join(struct buf *texts, struct bits_out *groups, size_t *size_bytes)
{
	size_t groups_bytes = (groups->n_bits + 7) / 8;
	uint8_t *out = mem_alloc(SIZE_BYTES + texts->size_bytes + groups_bytes);

	for (int i = 0; i < SIZE_BYTES; i++)
		out[i] = (uint8_t)(texts->size_bytes >> 8 * i);
	memcpy(out + SIZE_BYTES, texts->data, texts->size_bytes);
	if (groups_bytes > 0)
		memcpy(out + SIZE_BYTES + texts->size_bytes, groups->byte, groups_bytes);
	*size_bytes = SIZE_BYTES + texts->size_bytes + groups_bytes;
	buf_clear(texts);
	free(groups->byte);
	return out;
}

uint8_t *pack_encode(const struct packed_result *results, size_t n, size_t *size_bytes)
{
	struct piece *piece = mem_array(n + 1, sizeof(*piece));
	struct shapes shapes = {0};
	struct bits_out groups = {0};
	struct buf text;

	for (size_t i = 0; i < n; i++) {
		buf_init(&text, TEXT_MAX_BYTES);
		piece[i] = (struct piece){.result = &results[i]};
		shape_divide(&results[i], &text, &piece[i].numbers);
		piece[i].shape = shape_index(&shapes, &text);
	}
	qsort(piece, n, sizeof(*piece), by_group);
	for (size_t i = 0, end; i < n; i = end) {
		for (end = i + 1; end < n && source_of(&piece[end]) == source_of(&piece[i]) &&
				  piece[end].shape == piece[i].shape;)
			end++;
		put_group(&groups, &piece[i], end - i);
	}
	for (size_t i = 0; i < n; i++)
		free(piece[i].numbers.item);
	free(piece);
	put_shapes(&shapes, &text);
	return join(&text, &groups, size_bytes);
}

/* ---- unpacking */

/* The text number INDEX of those in TEXTS; NULL: there are fewer. */
static const char *find_shape(const struct buf *texts, int64_t index)
{
	const char *at = texts->data, *end = at + texts->size_bytes;

	for (; at < end && index > 0; index--)
		at += strlen(at) + 1;
	return at < end ? at : NULL;
}

typedef void (*result_fn)(void *arg, const struct packed_result *result);

/* VALUES has the columns of N results, one column after another. */
static int rebuild_group(
	const char *shape, const int64_t *values, size_t n, size_t columns, result_fn fn, void *arg)
{
	size_t n_numbers = columns - PACKED_MEMBER_COUNT;
	uint64_t *numbers = mem_array(n_numbers + 1, sizeof(*numbers));
	struct packed_result r;
	struct buf document;
	int rc = 0;

	buf_init(&document, TEXT_MAX_BYTES);
	for (size_t i = 0; rc == 0 && i < n; i++) {
		for (size_t c = 0; c < PACKED_MEMBER_COUNT; c++)
			r.member[c] = values[c * n + i];
		for (size_t c = 0; c < n_numbers; c++)
			numbers[c] = (uint64_t)values[(c + PACKED_MEMBER_COUNT) * n + i];
		buf_reset(&document);
		rc = shape_unite(&r, shape, numbers, n_numbers, &document);
		r.document = buf_text(&document);
		if (rc == 0 && fn)
			fn(arg, &r);
	}
	buf_clear(&document);
	free(numbers);
	return rc;
}

static int read_group(
	struct bits_in *in, size_t n, const struct buf *texts, result_fn fn, void *arg)
{
	const char *shape = find_shape(texts, bits_read_gamma(in) - 1);
	size_t columns = PACKED_MEMBER_COUNT + (shape ? shape_numbers(shape) : 0);
	int rc = shape ? 0 : -1;

	if (rc == -1 || n > RESULTS_MAX || n * columns > TEXT_MAX_BYTES)
		return -1;
	/* Results differ in some column, which takes at least a bit for each. Without this test a
	 * damaged count invents results. */
	if (n > in->end - in->at)
		return -1;
	int64_t *values = mem_array(n * columns, sizeof(*values));
	for (size_t c = 0; rc == 0 && c < columns; c++)
		rc = read_column(in, values + c * n, n);
	if (rc == 0 && (fn || !shape_always_unites(shape, TEXT_MAX_BYTES)))
		rc = rebuild_group(shape, values, n, columns, fn, arg);
	free(values);
	return rc;
}

int pack_decode(const uint8_t *bytes, size_t size_bytes,
	void (*fn)(void *arg, const struct packed_result *result), void *arg)
{
	size_t texts_bytes = 0;
	struct buf texts;
	int64_t n = -1;
	int rc = 0;

	for (size_t i = 0; i < SIZE_BYTES && i < size_bytes; i++)
		texts_bytes |= (size_t)bytes[i] << 8 * i;
	if (size_bytes < SIZE_BYTES || texts_bytes > size_bytes - SIZE_BYTES)
		return -1;
	buf_init(&texts, TEXT_MAX_BYTES);
	if (gzip_decompress(bytes + SIZE_BYTES, texts_bytes, &texts) == -1)
		rc = -1;
	struct bits_in in = {.byte = bytes + SIZE_BYTES + texts_bytes,
		.end = 8 * (size_bytes - SIZE_BYTES - texts_bytes)};
	while (rc == 0 && (n = bits_read_gamma(&in)) > 0)
		rc = read_group(&in, (size_t)n, &texts, fn, arg);
	buf_clear(&texts);
	return rc == 0 && n == 0 ? 0 : -1;
}
