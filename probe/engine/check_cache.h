// SPDX-License-Identifier: MIT
/*
 * A small cache in which checks leave values for later checks, such as a server's request to back
 * off. Values expire, and the oldest ones are evicted at the limits, so a check must also work when
 * its value is gone.
 */
#ifndef QUORATE_PROBE_CHECK_CACHE_H
#define QUORATE_PROBE_CHECK_CACHE_H

#include <stddef.h>
#include <stdint.h>

#define CHECK_CACHE_MAX       1024
#define CHECK_CACHE_MAX_BYTES (1024 * 1024) /* of all keys and values */

struct cache_entry;
struct check_cache { /* zeroed: empty */
	struct cache_entry *by_key;
	size_t bytes;
};

/* Copies KEY and the N bytes at VALUE, and replaces an earlier value. A value beyond the limit is
 * not kept. */
void check_cache_put(
	struct check_cache *cache, const char *key, const void *value, size_t n, int64_t for_ms);
/* The value of KEY, borrowed until the next call for CACHE, and its size in *N (N may be NULL).
 * NULL: there is none. */
const void *check_cache_find(struct check_cache *cache, const char *key, size_t *n);
void check_cache_remove(struct check_cache *cache, const char *key);
void check_cache_clear(struct check_cache *cache);

struct engine;
struct check_cache *engine_cache(struct engine *engine); /* borrowed */

#endif
