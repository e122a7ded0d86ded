// SPDX-License-Identifier: MIT
/* Reads a source: its files, its URL, or the output of its program. Each reader has a size limit
 * and a timeout, and fails as a whole. */
#ifndef QUORATE_DISCOVER_READER_H
#define QUORATE_DISCOVER_READER_H

#include "cli/discover/conf.h"
#include "cli/discover/targets.h"

/* The last response from a URL. The server sends a new one only if the content has changed. */
struct reader_cache {
	char *etag; /* NULL: the server gave none */
	char *body;
};
void reader_cache_clear(struct reader_cache *memory);

/* Reads SOURCE into OUT, which is empty. Returns 0, or -1 and WHY. OUT must be cleared in both
 * cases. */
MUST_CHECK int reader_read(const struct discover_source *source, struct reader_cache *memory,
	struct texts *out, char why[DISCOVER_WHY_SIZE]);

/* The sources other than files. */
MUST_CHECK int reader_http(const struct discover_source *source, struct reader_cache *memory,
	struct texts *out, char why[DISCOVER_WHY_SIZE]);
MUST_CHECK int reader_program(
	const struct discover_source *source, struct texts *out, char why[DISCOVER_WHY_SIZE]);

/* Writes an error message to WHY. Returns -1. */
PRINTF_LIKE(2, 3) int reader_fail(char why[DISCOVER_WHY_SIZE], const char *format, ...);
/* Like reader_fail(), with the message for an exceeded size limit. */
int reader_too_large(char why[DISCOVER_WHY_SIZE], const char *name);

#endif
