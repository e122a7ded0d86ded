// SPDX-License-Identifier: MIT
#include "proto/base/mem.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* glibc keeps blocks up to this size for the next malloc(), but not for calloc(). */
#define SMALL_BYTES 1024

void ensure_failed(const char *condition, const char *file, int line)
{
	fprintf(stderr, "<2>level=fatal msg=ensure.failed at=%s:%d condition=\"%s\"\n", file, line,
		condition);
	abort();
}

void *mem_alloc(size_t size_bytes)
{
	return mem_array(1, size_bytes);
}

/* A function of its own, because gcc would turn malloc() and memset() into calloc(). */
static NOINLINE void zero(void *memory, size_t size_bytes)
{
	memset(memory, 0, size_bytes);
}

void *mem_try_array(size_t n, size_t size_bytes)
{
	void *memory;

	if (n == 0 || size_bytes == 0)
		n = size_bytes = 1;
	if (n > SMALL_BYTES || size_bytes > SMALL_BYTES || n * size_bytes > SMALL_BYTES)
		return calloc(n, size_bytes);
	memory = malloc(n * size_bytes);
	if (memory != NULL)
		zero(memory, n * size_bytes);
	return memory;
}

void *mem_array(size_t n, size_t size_bytes)
{
	void *memory = mem_try_array(n, size_bytes);

	ensure(memory != NULL);
	return memory;
}

void *mem_resize(void *old, size_t n, size_t size_bytes)
{
	void *memory;

	if (n == 0 || size_bytes == 0)
		n = size_bytes = 1;
	memory = reallocarray(old, n, size_bytes);
	ensure(memory != NULL);
	return memory;
}

char *mem_strdup(const char *text)
{
	char *copy;

	if (text == NULL)
		return NULL;
	copy = strdup(text);
	ensure(copy != NULL);
	return copy;
}

char *mem_strndup(const char *text, size_t n)
{
	char *copy;

	if (text == NULL)
		return NULL;
	copy = strndup(text, n);
	ensure(copy != NULL);
	return copy;
}

char *mem_copy(const char *text, size_t n)
{
	char *copy = malloc(n + 1);

	ensure(copy != NULL);
	memcpy(copy, text, n);
	copy[n] = '\0';
	return copy;
}

char *mem_vprintf(const char *format, va_list args)
{
	char *text = NULL;

	ensure(vasprintf(&text, format, args) != -1);
	return text;
}

char *mem_printf(const char *format, ...)
{
	va_list args;

	va_start(args, format);
	char *text = mem_vprintf(format, args);
	va_end(args);
	return text;
}

void mem_set(char **place, const char *text)
{
	char *copy = mem_strdup(text); /* copied first, since TEXT may be a part of *PLACE */

	free(*place);
	*place = copy;
}

void mem_append(char **text, const char *format, ...)
{
	size_t n = *text ? strlen(*text) : 0;
	va_list args;

	va_start(args, format);
	char *more = mem_vprintf(format, args);
	va_end(args);
	*text = mem_resize(*text, n + strlen(more) + 1, 1);
	memcpy(*text + n, more, strlen(more) + 1);
	free(more);
}

void mem_free_secret(char *text)
{
	if (text != NULL)
		explicit_bzero(text, strlen(text));
	free(text);
}
