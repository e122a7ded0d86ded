// SPDX-License-Identifier: MIT
/*
 * A record of the file results.db-recent (recent.h): this head, in the byte order of the machine, then the document and a NUL. A
 * record has the keys of its source and monitor, not their numbers, so it also fits a results.db that was replaced. A later
 * version may find the file after a crash, so the layout must not change.
 */
#ifndef QUORATE_STORE_SQLITE_RECENT_RECORD_H
#define QUORATE_STORE_SQLITE_RECENT_RECORD_H

#include "coordinator/store/store.h"
#include "proto/base/buf.h"

struct recent_record {
	uint32_t checksum;   /* CRC-32 of the rest of the record */
	uint32_t size_bytes; /* of the whole record */
	int64_t row, received_wall_ms, sequence, started_wall_ms;
	struct id probe, boot, monitor;
	int32_t reason;
	int16_t verdict, late;
	char document[];
};

/* Appends a record to OUT. -1: OUT is full. */
MUST_CHECK int recent_record_add(
	struct buf *out, const struct store_result *r, int64_t row, int64_t received_wall_ms);
/* Reads the record at AT, which must end before END. The caller frees it. NULL: it is incomplete or damaged. */
struct recent_record *recent_record_read(int fd, int64_t at, int64_t end);
/* Counts the records of FD in *N. Returns whether the file is undamaged. A crash may have cut off its last record, which is no damage. */
bool recent_record_count(int fd, int64_t *n);

#endif
