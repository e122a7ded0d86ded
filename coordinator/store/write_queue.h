// SPDX-License-Identifier: MIT
/* The batches that wait for a writer, in the order in which they came. Only one thread at a time
 * uses a queue. */
#ifndef QUORATE_STORE_WRITE_QUEUE_H
#define QUORATE_STORE_WRITE_QUEUE_H

#include "coordinator/store/backend.h"

struct batches {
	struct store_batch *first, **end;
};
void batches_init(struct batches *q);
void batches_add(struct batches *q, struct store_batch *b);
/* Appends all of FROM to TO and leaves FROM empty. */
void batches_move(struct batches *to, struct batches *from);

struct write_queue {
	struct batches pending; /* in the order in which they came */
	bool degraded;
	int64_t retry_at_ms;
};
/* Moves the next batches for one transaction from QUEUE to GROUP: at least one if there is any. */
void write_queue_cut(struct write_queue *queue, struct batches *group);

#endif
