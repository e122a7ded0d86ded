// SPDX-License-Identifier: MIT
/* Variable-length bit codes for integers in long-term storage. No I/O. */
#ifndef QUORATE_STORE_BITS_H
#define QUORATE_STORE_BITS_H

#include "quorate/attr.h"

#include <stddef.h>
#include <stdint.h>

/* An output bit stream, which grows as needed. The caller frees `byte`. */
struct bits_out {
	uint8_t *byte;
	size_t n_bits, room_bytes;
};
/* An input bit stream over borrowed bytes. */
struct bits_in {
	const uint8_t *byte;
	size_t at, end; /* in bits */
};

/* Elias's gamma code: as many zeros as N, which is at least 1, has binary digits after the first
 * one, and then its digits. */
void bits_put_gamma(struct bits_out *out, uint64_t n);
/*
 * Reads a gamma code. 0: only the zero padding of the last byte is left; -1: the number is
 * truncated or too large.
 */
int64_t bits_read_gamma(struct bits_in *in);

/* N in Rice's code, which suits numbers that are mostly smaller than 2^DIGITS. */
void bits_put_rice(struct bits_out *out, uint64_t n, int digits);
/* Reads a Rice code. -1: the number is truncated or too large. */
int64_t bits_read_rice(struct bits_in *in, int digits);
/* Returns a Rice parameter (0 … 40) that encodes the N numbers in few bits, and that size in
 * *COST. */
int bits_rice_digits(const uint64_t *number, size_t n, size_t *cost);

#endif
