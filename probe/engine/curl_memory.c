// SPDX-License-Identifier: MIT
#include "probe/engine/curl_memory.h"

#include "proto/base/mem.h"

#include <curl/curl.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#define LARGE_BLOCK_BYTES 32768 /* the smaller of the two receive buffers */

void *curl_memory_alloc(size_t size_bytes)
{
	char *block = malloc(size_bytes);
	if (block == NULL || size_bytes < LARGE_BLOCK_BYTES)
		return block;
	/* The first and the last page may be shared with other blocks. */
	size_t page = (size_t)sysconf(_SC_PAGESIZE), skipped = -(uintptr_t)block % page;
	if (skipped < size_bytes)
		(void)madvise(block + skipped, (size_bytes - skipped) / page * page, MADV_DONTNEED);
	return block;
}

void curl_memory_init(void)
{
	CURLcode code = curl_global_init_mem(
		CURL_GLOBAL_DEFAULT, curl_memory_alloc, free, realloc, strdup, mem_try_array);
	ensure(code == CURLE_OK);
}
