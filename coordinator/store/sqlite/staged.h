// SPDX-License-Identifier: MIT
/*
 * The table staged of results.db: the results between the log (recent.h) and their packs. A row has
 * a chunk of results of one bucket, which is a group of monitors with neighboring numbers. With a
 * row for each monitor, a large installation would write one for each result.
 *
 * A head is written in several short transactions. Its rows count only once the last one has
 * published them in the table staging, and has noted their sequence numbers in the table packed.
 * The transaction that packs a row deletes it. So a result is always in one place.
 *
 * The tables are no step of the schema: files of the same version exist with and without them. The
 * functions are for the writer of results, within its transaction. Those that can fail return
 * SQLite's code.
 */
#ifndef QUORATE_STORE_SQLITE_STAGED_H
#define QUORATE_STORE_SQLITE_STAGED_H

#include "coordinator/store/sqlite/head.h"

#include <sqlite3.h>

/* Both numbers are part of the stored format. */
#define STAGED_MONITORS 32
#define STAGED_BUCKETS  8192
/* SQL for the rows that count. */
#define STAGED_PUBLISHED "main.staged WHERE id <= (SELECT published FROM main.staging)"

struct sqlite_store;

/* MONITOR is a number of the table ident. */
int staged_bucket(int64_t monitor);
bool staged_exists(sqlite3 *db);
MUST_CHECK int staged_create(sqlite3 *db);

/* Writes about SIZE_BYTES of H from *BUCKET on, and advances *BUCKET, up to STAGED_BUCKETS. */
MUST_CHECK int staged_write(
	struct sqlite_store *s, const struct head *h, int *bucket, size_t size_bytes);
MUST_CHECK int staged_publish(struct sqlite_store *s, const struct head *h);

/* Gives the bucket and the arrival of the oldest row. False: there is none. */
bool staged_oldest(sqlite3 *db, int *bucket, int64_t *received_wall_ms);
/* Counts the results, but stops once they are more than MAX. */
int64_t staged_count(sqlite3 *db, int64_t max);
/* Sums up and packs some thousand results of BUCKET, except those that came in OPEN_HOUR (since
 * 1970; -1: none). */
MUST_CHECK int staged_pack(struct sqlite_store *s, int bucket, int64_t open_hour);
/* Packs all results of the bucket of MONITOR. */
MUST_CHECK int staged_pack_monitor(struct sqlite_store *s, const struct id *monitor);
/* Moves all results to the table result. */
MUST_CHECK int staged_make_rows(struct sqlite_store *s);

#endif
