// SPDX-License-Identifier: MIT
#include "coordinator/store/postgres/journal.h"

#include "proto/base/mem.h"

#include <stdlib.h>
#include <utlist.h>

static void entry_free(struct journal_entry *e)
{
	if (!e)
		return;
	for (struct store_batch *b = e->batches, *next; b; b = next) {
		next = b->next;
		store_batch_free(b);
	}
	free(e);
}

void journal_send(struct journal *j, int64_t attempt, const struct store_batch *first,
	bool (*takes_part)(const struct store_batch *b))
{
	struct journal_entry *e = mem_alloc(sizeof(*e));
	struct store_batch **end = &e->batches;

	e->attempt = attempt;
	e->before = j->end;
	e->size_bytes = sizeof(*e);
	for (const struct store_batch *b = first; b; b = b->next)
		if (takes_part(b)) {
			*end = store_batch_share(b);
			e->size_bytes += store_batch_size(*end);
			end = &(*end)->next;
		}
	entry_free(j->sent);
	j->sent = e;
}

static void drop_oldest(struct journal *j)
{
	struct journal_entry *e = j->entries;

	DL_DELETE(j->entries, e);
	j->size_bytes -= e->size_bytes;
	entry_free(e);
}

void journal_settle(struct journal *j, struct journal_point now)
{
	struct journal_entry *e = j->sent;

	j->sent = NULL;
	if (!e || e->attempt != now.attempt) {
		entry_free(e);
		return;
	}
	/* The newest transaction stays whatever its size, so that each loss leaves one to write
	 * again. */
	while (j->entries && j->size_bytes + e->size_bytes > j->limit_bytes)
		drop_oldest(j);
	DL_APPEND(j->entries, e);
	j->size_bytes += e->size_bytes;
	j->end = now;
}

struct journal_entry *journal_after(const struct journal *j, int64_t attempt)
{
	struct journal_entry *e = j->entries;

	while (e && e->attempt <= attempt)
		e = e->next;
	return e;
}

void journal_clear(struct journal *j)
{
	while (j->entries)
		drop_oldest(j);
	entry_free(j->sent);
	j->sent = NULL;
}
