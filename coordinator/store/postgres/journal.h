// SPDX-License-Identifier: MIT
/*
 * The newest transactions of the state writer, kept in memory after their commit. A database that
 * went backwards, as a promoted asynchronous standby does, gets them again (write.c). The journal
 * does no I/O, and belongs to the state writer's thread.
 */
#ifndef QUORATE_STORE_POSTGRES_JOURNAL_H
#define QUORATE_STORE_POSTGRES_JOURNAL_H

#include "coordinator/store/backend.h"

#define JOURNAL_BYTES ((size_t)32 << 20)

/* A point in the history of the database: the number of a transaction, and that of the newest event
 * after it. */
struct journal_point {
	int64_t attempt, last_event;
};

struct journal_entry {
	struct journal_entry *prev, *next;
	int64_t attempt;
	struct journal_point before;
	struct store_batch *batches; /* owned */
	size_t size_bytes;
};

struct journal {
	struct journal_entry *entries; /* utlist, oldest first */
	struct journal_entry *sent;    /* not known to be committed; NULL: there is none */
	struct journal_point end;      /* of the newest transaction that is known to be committed */
	size_t size_bytes, limit_bytes;
};

/* Notes that the transaction ATTEMPT is being sent, with those batches of the list FIRST that
 * TAKES_PART accepts. */
void journal_send(struct journal *j, int64_t attempt, const struct store_batch *first,
	bool (*takes_part)(const struct store_batch *b));
/* Records that the database is at NOW. The sent transaction is kept if NOW shows it as committed,
 * and is dropped otherwise. */
void journal_settle(struct journal *j, struct journal_point now);
/* The oldest transaction after ATTEMPT that the journal still has; NULL: there is none.
 * Borrowed. */
struct journal_entry *journal_after(const struct journal *j, int64_t attempt);
void journal_clear(struct journal *j);

#endif
