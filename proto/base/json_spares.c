// SPDX-License-Identifier: MIT
#include "proto/base/json_spares.h"

#include <jansson.h>
#include <malloc.h>

#define CLASSES     20 /* class N has blocks of at least N words */
#define WORD        sizeof(void *)
#define SPARE_BYTES ((size_t)4 << 20)

/* A spare block begins with the address of the next one. */
static _Thread_local void *first[CLASSES];
static _Thread_local size_t room_bytes; /* 0 in other threads */
static bool keeping;

static void *obtain(size_t size_bytes)
{
	/* The blocks of glibc have an odd number of words, and at least three. */
	size_t n = size_bytes <= 3 * WORD ? 3 : ((size_bytes + WORD - 1) / WORD) | 1;
	void **block = n < CLASSES ? first[n] : NULL;

	if (!block)
		return malloc(size_bytes);
	first[n] = *block;
	room_bytes += n * WORD;
	return block;
}

static void release(void *block)
{
	size_t n = malloc_usable_size(block) / WORD;

	if (n == 0 || n >= CLASSES || room_bytes < n * WORD) {
		free(block);
		return;
	}
	*(void **)block = first[n];
	first[n] = block;
	room_bytes -= n * WORD;
}

void json_spares_start(void)
{
	json_set_alloc_funcs(obtain, release);
}

void json_spares_keep(bool keep)
{
	if (keep == keeping)
		return;
	for (size_t n = 0; n < CLASSES; n++)
		for (void **block; (block = first[n]); free(block))
			first[n] = *block;
	keeping = keep;
	room_bytes = keep ? SPARE_BYTES : 0;
}
