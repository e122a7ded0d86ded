// SPDX-License-Identifier: MIT
#include "probe/engine/memo.h"

#include "probe/engine/engine_internal.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>
#include <uthash.h>

struct memo {
	UT_hash_handle hh;
	char *key;
	int64_t expires_at_ms;
	size_t value_bytes;
	max_align_t value[];
};

static void drop(struct memos *memos, struct memo *m)
{
	HASH_DEL(memos->by_key, m);
	memos->bytes -= strlen(m->key) + m->value_bytes;
	free(m->key);
	free(m);
}

static struct memo *find(struct memos *memos, const char *key)
{
	struct memo *m;

	HASH_FIND_STR(memos->by_key, key, m);
	return m;
}

void memos_remove(struct memos *memos, const char *key)
{
	struct memo *m = find(memos, key);

	if (m != NULL)
		drop(memos, m);
}

void memos_put(struct memos *memos, const char *key, const void *value, size_t n, int64_t for_ms)
{
	size_t bytes = strlen(key) + n;

	memos_remove(memos, key);
	if (bytes > MEMOS_MAX_BYTES)
		return;
	while (memos->by_key != NULL &&
		(HASH_COUNT(memos->by_key) == MEMOS_MAX || memos->bytes + bytes > MEMOS_MAX_BYTES))
		drop(memos, memos->by_key);
	struct memo *m = mem_alloc(sizeof(*m) + n);
	m->key = mem_strdup(key);
	m->expires_at_ms = clock_now_ms() + for_ms;
	m->value_bytes = n;
	memcpy(m->value, value, n);
	memos->bytes += bytes;
	HASH_ADD_KEYPTR(hh, memos->by_key, m->key, strlen(m->key), m);
}

const void *memos_find(struct memos *memos, const char *key, size_t *n)
{
	struct memo *m = find(memos, key);

	if (m == NULL)
		return NULL;
	if (clock_now_ms() >= m->expires_at_ms) {
		drop(memos, m);
		return NULL;
	}
	if (n != NULL)
		*n = m->value_bytes;
	return m->value;
}

void memos_clear(struct memos *memos)
{
	while (memos->by_key != NULL)
		drop(memos, memos->by_key);
}

struct memos *engine_memos(struct engine *engine)
{
	return &engine->memos;
}
