// SPDX-License-Identifier: MIT
/*
 * proto/base/mem.h as clang-tidy sees it. The analyzer reads one file at a time, and would not
 * know that these functions allocate: it finds leaks only of what libc returns.
 */
#ifndef QUORATE_ANALYZER_MEM_H
#define QUORATE_ANALYZER_MEM_H

#include_next "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>

static inline void *analyzer_zeroed(size_t n, size_t size_bytes)
{
	void *memory = calloc(n + 1, size_bytes); /* mem_array() accepts 0 */

	ensure(memory != NULL);
	return memory;
}

static inline char *analyzer_string(const char *text)
{
	char *copy = strdup(text);

	ensure(copy != NULL);
	return copy;
}

static inline char *analyzer_optional_string(const char *text)
{
	return text != NULL ? analyzer_string(text) : NULL;
}

#define mem_alloc(size_bytes)     analyzer_zeroed(1, size_bytes)
#define mem_array(n, size_bytes)  analyzer_zeroed(n, size_bytes)
#define mem_strdup(text)          analyzer_optional_string(text)
#define mem_strndup(text, n)      analyzer_optional_string(mem_strndup(text, n))
#define mem_copy(text, n)         analyzer_string(mem_copy(text, n))
#define mem_printf(...)           analyzer_string(mem_printf(__VA_ARGS__))
#define mem_vprintf(format, args) analyzer_string(mem_vprintf(format, args))

#endif
