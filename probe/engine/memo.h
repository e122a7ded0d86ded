// SPDX-License-Identifier: MIT
/*
 * A small cache in which checks leave values for later checks, such as a server's request to back off. Values expire, and
 * the oldest ones are evicted at the limits, so a check must also work when its value is gone.
 */
#ifndef QUORATE_PROBE_MEMO_H
#define QUORATE_PROBE_MEMO_H

#include <stddef.h>
#include <stdint.h>

#define MEMOS_MAX       1024
#define MEMOS_MAX_BYTES (1024 * 1024) /* of all keys and values */

struct memo;
struct memos { /* zeroed: empty */
	struct memo *by_key;
	size_t bytes;
};

/* Copies KEY and the N bytes at VALUE, and replaces an earlier value. A value beyond the limit is not kept. */
void memos_put(struct memos *memos, const char *key, const void *value, size_t n, int64_t for_ms);
/* The value of KEY, borrowed until the next call for MEMOS, and its size in *N (N may be NULL). NULL: there is none. */
const void *memos_find(struct memos *memos, const char *key, size_t *n);
void memos_remove(struct memos *memos, const char *key);
void memos_clear(struct memos *memos);

struct engine;
struct memos *engine_memos(struct engine *engine); /* borrowed */

#endif
