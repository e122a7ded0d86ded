// SPDX-License-Identifier: MIT
/*
 * The limit of the state that waits in memory while commits fail. Beyond it, the batches are
 * condensed (condense.h), which leaves a gap in the history. A queue whose commits work has no
 * limit, however long it is: its producers are paced instead. A backlog belongs to the loop's
 * thread.
 */
#ifndef QUORATE_STORE_BACKLOG_H
#define QUORATE_STORE_BACKLOG_H

#include "coordinator/store/condense.h"

#define BACKLOG_BYTES ((size_t)64 << 20)

enum backlog_phase {
	BACKLOG_FINE,
	BACKLOG_NEAR,      /* half of the limit is used */
	BACKLOG_CONDENSED, /* something was dropped, and commits still fail */
	BACKLOG_GAP        /* commits work again, and the gap is reported for an hour */
};

struct write_backlog {
	size_t limit_bytes;
	bool degraded;     /* the queue, at the last call of backlog_limit() */
	size_t size_bytes; /* of the queue, if it is degraded */
	size_t left_bytes; /* after it was last condensed */
	struct gap gap;    /* since commits began to fail */
	enum backlog_phase phase;
	int64_t gap_ends_at_ms;
};

/* Measures QUEUE, and condenses it if it is beyond the limit. Returns how many operations were
 * dropped. */
size_t backlog_limit(struct write_backlog *b, struct write_queue *queue);
/* Updates the phase, and returns whether it has changed. *SENTENCE then describes it, and the
 * caller frees it; it is NULL for BACKLOG_FINE. */
bool backlog_update_phase(struct write_backlog *b, int64_t now_ms, char **sentence);

#endif
