// SPDX-License-Identifier: MIT
/*
 * Small allocations of fixed size. They abort the program when there is no memory: systemd restarts
 * it, and its state is in the store. Data whose size a peer can choose belongs into a struct buf,
 * which has a limit.
 */
#ifndef QUORATE_BASE_MEM_H
#define QUORATE_BASE_MEM_H

#include "quorate/attr.h"

#include <stdarg.h>
#include <stddef.h>

void *mem_alloc(size_t size_bytes);           /* zeroed */
void *mem_array(size_t n, size_t size_bytes); /* zeroed; aborts on overflow */
/* Zeroed; returns NULL like calloc(), but is faster. */
void *mem_try_array(size_t n, size_t size_bytes);
void *mem_resize(void *old, size_t n, size_t size_bytes);
char *mem_strdup(const char *text); /* NULL gives NULL */
char *mem_strndup(const char *text, size_t n);
/* Copies the N bytes of TEXT, none of which is 0, and adds a NUL. */
char *mem_copy(const char *text, size_t n);
char *mem_printf(const char *format, ...) PRINTF_LIKE(1, 2);
char *mem_vprintf(const char *format, va_list args) PRINTF_LIKE(1, 0);
/* Replaces *PLACE, which is freed, by a copy of TEXT. */
void mem_set(char **place, const char *text);
/* Adds to the end of the allocated *TEXT, which may be NULL. The arguments may point into it. */
void mem_append(char **text, const char *format, ...) PRINTF_LIKE(2, 3);
/* Overwrites the secret TEXT, which may be NULL, and frees it. */
void mem_free_secret(char *text);

/* An assertion against programming errors, which is never compiled out. */
#define ensure(condition) ((condition) ? (void)0 : ensure_failed(#condition, __FILE__, __LINE__))
NORETURN void ensure_failed(const char *condition, const char *file, int line);

#endif
