// SPDX-License-Identifier: MIT
#include "coordinator/store/pack/bits.h"

#include "proto/base/mem.h"

#include <string.h>

#define RICE_DIGITS_MAX 40
/* A larger quotient is written as this many ones, followed by the number in the gamma code. */
#define RICE_ONES_MAX 20

static int log2_of(uint64_t n)
{
	return 63 - __builtin_clzll(n);
}

/* Appends the lowest COUNT binary digits of N. */
static void put(struct bits_out *out, uint64_t n, int count)
{
	size_t needed = (out->n_bits + (size_t)count + 7) / 8;

	if (needed > out->room_bytes) {
		size_t room = needed < 32 ? 64 : 2 * needed;
		out->byte = mem_resize(out->byte, room, 1);
		memset(out->byte + out->room_bytes, 0, room - out->room_bytes);
		out->room_bytes = room;
	}
	while (count > 0) {
		int free_bits = 8 - (int)(out->n_bits % 8),
		    now = count < free_bits ? count : free_bits;
		count -= now;
		out->byte[out->n_bits / 8] |=
			(uint8_t)((n >> count & ((1u << now) - 1)) << (free_bits - now));
		out->n_bits += (size_t)now;
	}
}

static bool read_bit(struct bits_in *in)
{
	bool bit = in->byte[in->at / 8] & (0x80 >> in->at % 8);

	in->at++;
	return bit;
}

/* Reads COUNT bits, at most 62, and appends them to N. -1: the input has fewer, or the number
 * overflows. */
static int64_t read_bits(struct bits_in *in, int64_t n, size_t count)
{
	if (in->end - in->at < count || n > INT64_MAX >> count)
		return -1;
	for (; count > 0; count--)
		n = 2 * n + read_bit(in);
	return n;
}

void bits_put_gamma(struct bits_out *out, uint64_t n)
{
	put(out, 0, log2_of(n));
	put(out, n, log2_of(n) + 1);
}

int64_t bits_read_gamma(struct bits_in *in)
{
	size_t digits = 0;

	for (;; digits++) {
		if (in->at == in->end)
			return 0;
		if (read_bit(in))
			break;
	}
	return digits > 62 ? -1 : read_bits(in, 1, digits);
}

void bits_put_rice(struct bits_out *out, uint64_t n, int digits)
{
	uint64_t ones = n >> digits;

	if (ones < RICE_ONES_MAX) {
		put(out, (UINT64_C(1) << (ones + 1)) - 2, (int)ones + 1);
		put(out, n, digits);
	} else {
		put(out, (UINT64_C(1) << RICE_ONES_MAX) - 1, RICE_ONES_MAX);
		bits_put_gamma(out, n);
	}
}

int64_t bits_read_rice(struct bits_in *in, int digits)
{
	int64_t ones = 0;

	while (ones < RICE_ONES_MAX) {
		if (in->at == in->end)
			return -1;
		if (!read_bit(in))
			return read_bits(in, ones, (size_t)digits);
		ones++;
	}
	int64_t n = bits_read_gamma(in);
	return n > 0 ? n : -1;
}

static size_t rice_bits(const uint64_t *number, size_t n, int digits)
{
	size_t bits = 0;

	for (size_t i = 0; i < n; i++) {
		uint64_t ones = number[i] >> digits;
		bits += ones < RICE_ONES_MAX ? (size_t)ones + 1 + (size_t)digits
					     : RICE_ONES_MAX + 2 * (size_t)log2_of(number[i]) + 1;
	}
	return bits;
}

int bits_rice_digits(const uint64_t *number, size_t n, size_t *cost)
{
	size_t all_digits = 0;

	for (size_t i = 0; i < n; i++)
		all_digits += (size_t)log2_of(number[i] | 1);
	int best = n > 0 ? (int)(all_digits / n) : 0;
	best = best < RICE_DIGITS_MAX ? best : RICE_DIGITS_MAX;
	*cost = rice_bits(number, n, best);
	/* The best parameter is near the average length of the numbers, and the size grows to both
	 * sides of it. */
	for (int step = -1; step <= 1; step += 2)
		for (size_t bits; best + step >= 0 && best + step <= RICE_DIGITS_MAX &&
				  (bits = rice_bits(number, n, best + step)) < *cost;
			best += step)
			*cost = bits;
	return best;
}
