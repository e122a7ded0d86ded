// SPDX-License-Identifier: MIT
#include "coordinator/store/rollup.h"

#include "coordinator/store/pack/bits.h"
#include "proto/base/grow.h"

#include <stdlib.h>
#include <string.h>

#define BUCKETS_OF_DOUBLING 8
#define DOUBLING_BITS       3 /* 2^3 = 8 */

void rollup_clear(struct rollup *r)
{
	free(r->count);
	*r = (struct rollup){0};
}

/* ---- counters */

/* The index of the first counter whose key is not smaller than KEY. */
static size_t counter_index(const struct rollup *r, uint32_t key)
{
	size_t low = 0, high = r->n;

	while (low < high) {
		size_t middle = (low + high) / 2;
		if (r->count[middle].key < key)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

static void add(struct rollup *r, uint32_t key, int64_t n)
{
	size_t at = counter_index(r, key);

	if (at < r->n && r->count[at].key == key) {
		r->count[at].n += n;
		return;
	}
	r->count = mem_grow(r->count, r->n, &r->room, 16, sizeof(*r->count));
	memmove(&r->count[at + 1], &r->count[at], (r->n - at) * sizeof(*r->count));
	r->count[at] = (struct rollup_count){key, n};
	r->n++;
}

void rollup_add(struct rollup *r, const struct rollup_facts *facts)
{
	add(r, ROLLUP_VERDICT(facts->verdict), 1);
	if (facts->reason > 0 && facts->reason <= ROLLUP_REASON_MAX)
		add(r, ROLLUP_REASON(facts->reason), 1);
	if (facts->verdict != VERDICT_UP && facts->verdict != VERDICT_WARNING)
		return;
	for (int phase = 0; phase < ROLLUP_PHASE_COUNT; phase++)
		if (facts->phase_us[phase] >= 0)
			add(r, ROLLUP_BUCKET(phase, rollup_bucket_of(facts->phase_us[phase])), 1);
}

void rollup_merge(struct rollup *into, const struct rollup *from)
{
	for (size_t i = 0; i < from->n; i++)
		add(into, from->count[i].key, from->count[i].n);
}

int64_t rollup_get(const struct rollup *r, uint32_t key)
{
	size_t at = counter_index(r, key);

	return at < r->n && r->count[at].key == key ? r->count[at].n : 0;
}

int64_t rollup_results(const struct rollup *r)
{
	int64_t n = 0;

	for (int verdict = VERDICT_NONE; verdict <= VERDICT_DOWN; verdict++)
		n += rollup_get(r, ROLLUP_VERDICT(verdict));
	return n;
}

enum verdict rollup_worst(const struct rollup *r)
{
	int verdict = VERDICT_DOWN;

	while (verdict > VERDICT_NONE && rollup_get(r, ROLLUP_VERDICT(verdict)) == 0)
		verdict--;
	return (enum verdict)verdict;
}

/* ---- histograms */

static int log2_of(uint64_t n)
{
	return 63 - __builtin_clzll(n);
}

int rollup_bucket_of(int64_t us)
{
	if (us < BUCKETS_OF_DOUBLING)
		return us < 0 ? 0 : (int)us;
	int shift = log2_of((uint64_t)us) - DOUBLING_BITS;
	int64_t bucket = shift * BUCKETS_OF_DOUBLING + (us >> shift);
	return bucket < ROLLUP_BUCKETS ? (int)bucket : ROLLUP_BUCKETS - 1;
}

int64_t rollup_bucket_us(int bucket)
{
	if (bucket < BUCKETS_OF_DOUBLING)
		return bucket;
	int shift = bucket / BUCKETS_OF_DOUBLING - 1;
	int64_t first_us = (int64_t)(BUCKETS_OF_DOUBLING + bucket % BUCKETS_OF_DOUBLING) << shift;
	return first_us + (INT64_C(1) << shift) / 2;
}

int64_t rollup_quantile_us(const struct rollup *r, enum rollup_phase phase, int percent)
{
	size_t first = counter_index(r, ROLLUP_BUCKET(phase, 0)),
	       end = counter_index(r, ROLLUP_BUCKET(phase + 1, 0));
	int64_t all = 0, seen = 0;

	for (size_t i = first; i < end; i++)
		all += r->count[i].n;
	for (size_t i = first; i < end; i++) {
		seen += r->count[i].n;
		if (seen * 100 >= all * percent)
			return rollup_bucket_us((int)(r->count[i].key - ROLLUP_BUCKET(phase, 0)));
	}
	return -1;
}

/*
 * ---- stored bytes: for each counter the distance of its key from the one before, and the number.
 * Neighbouring buckets and small numbers, which are the usual ones, take a few bits.
 */

/* A stored roll-up has a day at most, so a larger count is damage. Sums of such counts could
 * overflow. */
#define STORED_COUNT_MAX INT64_C(0xffffffff)

uint8_t *rollup_encode(const struct rollup *r, size_t *size_bytes)
{
	struct bits_out out = {.byte = mem_alloc(1), .room_bytes = 1};
	uint32_t next = 0; /* the smallest key that the next counter can have */

	for (size_t i = 0; i < r->n; next = r->count[i++].key + 1) {
		bits_put_gamma(&out, r->count[i].key - next + 1);
		bits_put_gamma(&out, (uint64_t)r->count[i].n);
	}
	*size_bytes = (out.n_bits + 7) / 8;
	return out.byte;
}

int rollup_decode_below(struct rollup *r, const uint8_t *bytes, size_t size_bytes, uint32_t key)
{
	struct bits_in in = {.byte = bytes, .end = 8 * size_bytes};
	const int64_t end = ROLLUP_REASON(ROLLUP_REASON_MAX) + 1;
	int64_t next = 0, distance;

	while ((distance = bits_read_gamma(&in)) > 0) {
		int64_t n = bits_read_gamma(&in);
		if (n <= 0 || n > STORED_COUNT_MAX || distance > end - next)
			return -1;
		if (next + distance > key)
			return 0;
		if (r)
			add(r, (uint32_t)(next + distance - 1), n);
		next += distance;
	}
	return (int)distance;
}

int rollup_decode(struct rollup *r, const uint8_t *bytes, size_t size_bytes)
{
	return rollup_decode_below(r, bytes, size_bytes, UINT32_MAX);
}
