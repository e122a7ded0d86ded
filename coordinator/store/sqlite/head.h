// SPDX-License-Identifier: MIT
/* The results of one log file in memory, indexed by bucket (staged.h) and by sequence number.
 * Nothing here locks, or has input or output. */
#ifndef QUORATE_STORE_SQLITE_HEAD_H
#define QUORATE_STORE_SQLITE_HEAD_H

#include "coordinator/store/sqlite/chunk.h"

/* All members are 0 while it is empty. Entries are numbered from 1, and 0 ends a list. */
struct head {
	struct buf records;
	struct head_entry {
		uint32_t at, next; /* the offset of the record; the next entry of its bucket */
	} * entry;
	size_t n, room;
	struct head_bucket {
		uint32_t first, last;
	} * bucket;
	struct head_range {
		int64_t source, first, last; /* sequence numbers without a gap */
	} * range;                           /* sorted */
	size_t n_ranges, room_ranges;
	int64_t first_row, last_row;
	/* The arrival times of the first and of the latest result. */
	int64_t first_wall_ms, last_wall_ms;
};

void head_clear(struct head *h);
/* Copies R, unless H has that result. SOURCE is the number of its probe and boot in the table
 * ident. */
void head_add(struct head *h, const struct chunk_record *r, int64_t source, int bucket);
bool head_has(const struct head *h, int64_t source, int64_t sequence);
bool head_has_source(const struct head *h, int64_t source);
uint32_t head_first(const struct head *h, int bucket);
/* Reads ENTRY, and returns the next one of its bucket. OUT borrows its document until H changes. */
uint32_t head_read(const struct head *h, uint32_t entry, struct chunk_record *out);

#endif
