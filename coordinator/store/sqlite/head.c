// SPDX-License-Identifier: MIT
#include "coordinator/store/sqlite/head.h"

#include "coordinator/store/sqlite/staged.h"
#include "proto/base/grow.h"

#include <stdlib.h>
#include <string.h>

void head_clear(struct head *h)
{
	buf_clear(&h->records);
	free(h->entry);
	free(h->bucket);
	free(h->range);
	*h = (struct head){0};
}

/* The number of ranges that begin at or before SEQUENCE of SOURCE. */
static size_t ranges_until(const struct head *h, int64_t source, int64_t sequence)
{
	size_t low = 0, high = h->n_ranges;

	while (low < high) {
		size_t middle = (low + high) / 2;
		const struct head_range *r = &h->range[middle];
		if (r->source < source || (r->source == source && r->first <= sequence))
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

bool head_has(const struct head *h, int64_t source, int64_t sequence)
{
	size_t i = ranges_until(h, source, sequence);

	return i > 0 && h->range[i - 1].source == source && h->range[i - 1].last >= sequence;
}

bool head_has_source(const struct head *h, int64_t source)
{
	size_t i = ranges_until(h, source, INT64_MAX);

	return i > 0 && h->range[i - 1].source == source;
}

static void add_sequence(struct head *h, int64_t source, int64_t sequence)
{
	size_t i = ranges_until(h, source, sequence);

	if (i > 0 && h->range[i - 1].source == source && h->range[i - 1].last == sequence - 1) {
		h->range[i - 1].last = sequence;
		return;
	}
	h->range = mem_grow(h->range, h->n_ranges, &h->room_ranges, 16, sizeof(*h->range));
	memmove(&h->range[i + 1], &h->range[i], (h->n_ranges++ - i) * sizeof(*h->range));
	h->range[i] = (struct head_range){source, sequence, sequence};
}

void head_add(struct head *h, const struct chunk_record *r, int64_t source, int bucket)
{
	if (head_has(h, source, r->result.sequence))
		return;
	if (h->n == 0) {
		buf_init(&h->records, INT32_MAX);
		h->bucket = mem_array(STAGED_BUCKETS, sizeof(*h->bucket));
		h->first_row = r->row;
		h->first_wall_ms = r->received_wall_ms;
	}
	h->last_row = r->row;
	if (r->received_wall_ms > h->last_wall_ms)
		h->last_wall_ms = r->received_wall_ms;
	add_sequence(h, source, r->result.sequence);
	h->entry = mem_grow(h->entry, h->n, &h->room, 256, sizeof(*h->entry));
	h->entry[h->n++] = (struct head_entry){.at = (uint32_t)h->records.size_bytes};
	ensure(chunk_put_record(&h->records, r) == 0);

	struct head_bucket *b = &h->bucket[bucket];
	if (b->last)
		h->entry[b->last - 1].next = (uint32_t)h->n;
	else
		b->first = (uint32_t)h->n;
	b->last = (uint32_t)h->n;
}

uint32_t head_first(const struct head *h, int bucket)
{
	return h->n > 0 ? h->bucket[bucket].first : 0;
}

uint32_t head_read(const struct head *h, uint32_t entry, struct chunk_record *out)
{
	size_t at = h->entry[entry - 1].at;

	ensure(chunk_take_record(&h->records, &at, out));
	return h->entry[entry - 1].next;
}
