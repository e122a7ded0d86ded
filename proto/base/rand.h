// SPDX-License-Identifier: MIT
/* Randomness from the kernel (getrandom). */
#ifndef QUORATE_BASE_RAND_H
#define QUORATE_BASE_RAND_H

#include "quorate/id.h"

#include <stddef.h>
#include <stdint.h>

void rand_bytes(void *out, size_t size_bytes);
uint64_t rand_below(uint64_t limit); /* 0 … limit-1, all equally likely */
/* Returns a new UUIDv7 with the present time. The ids of one process are strictly increasing. */
struct id id_new(void);
/* When id_new() made ID. */
int64_t id_wall_ms(const struct id *id);
/* Writes SIZE_BYTES random bytes in lower-case hexadecimal. OUT has room for 2*SIZE_BYTES+1. */
void rand_hex(char *out, size_t size_bytes);
/* Compares in constant time. */
bool bytes_equal(const void *a, const void *b, size_t size_bytes);

#endif
