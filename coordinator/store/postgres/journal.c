// SPDX-License-Identifier: MIT
#include "coordinator/store/postgres/journal.h"

#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>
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

static size_t size_of(const struct store_batch *b)
{
	size_t size_bytes = sizeof(*b) + b->room_ops * sizeof(*b->ops);

	for (size_t i = 0; i < b->n_ops; i++)
		for (size_t k = 0; k < b->ops[i].n_owned; k++)
			size_bytes += strlen(b->ops[i].owned[k]) + 1;
	return size_bytes;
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
			end = &(*end)->next;
			e->size_bytes += size_of(b);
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
	/* The newest transaction stays whatever its size, so that each loss leaves one to write again. */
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
