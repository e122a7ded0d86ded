// SPDX-License-Identifier: MIT
/*
 * The results of the present hour, while few arrive. A commit of one result would write 20 kB to SQLite's log, so they are appended to
 * the file results.db-recent instead, and are packed from there. Like that log, the file survives kill -9 and is not synced.
 *
 * A recent result is a row of the table result that was not inserted: it has its number, which is above those of all rows. A flush
 * inserts those that are not packed, and deletes the file. It precedes every other write to that table and the close of the store, so
 * only a crash leaves the file behind, and the next start continues it.
 *
 * All functions are for the writer of results, except those of a view.
 */
#ifndef QUORATE_STORE_SQLITE_RECENT_H
#define QUORATE_STORE_SQLITE_RECENT_H

#include "coordinator/store/backend.h"
#include "coordinator/store/pack/pack.h"

#include <sqlite3.h>

#define RECENT_SUFFIX "-recent"
/* With more results in this window or the previous one, about ten a second, they become rows at once. */
#define RECENT_WINDOW_MS  900000
#define RECENT_WINDOW_MAX 9000

struct sqlite_store;

/* All members are 0 if the store does without the file. */
struct recent {
	char *path;
	int fd;             /* with a path; -1: there is no file */
	int64_t size_bytes; /* of its complete records */
	struct recent_entry {
		int64_t row, source, sequence, monitor, started_wall_ms;
		int64_t highest; /* sequence number of this source, up to this entry */
		int64_t at;      /* in the file */
	} * entry;               /* in the order of their rows */
	size_t n, room;
	int64_t first_wall_ms, last_wall_ms; /* when the entries came */
	int64_t window, arrived, arrived_before;
};

/* Continues the file that a crash has left. If that fails, the store does without the file, and leaves it for the next start. */
void recent_open(struct sqlite_store *s);
void recent_close(struct sqlite_store *s);
/* Stores the batches from FIRST on. False: none is stored, and the caller has to flush and to write rows. */
bool recent_commit(struct sqlite_store *s, struct store_batch *first);
/* Returns SQLite's code, and sets WHY unless it is SQLITE_OK. */
MUST_CHECK int recent_flush(struct sqlite_store *s, char why[WHY_SIZE]);
/* Adds the records of FD up to SIZE_BYTES, as rows, to a copy of results.db that was made after they were written. */
MUST_CHECK int recent_add_to_copy(sqlite3 *copy, int fd, int64_t size_bytes);

/* The row of the newest entry, if it is time to pack them all; otherwise 0. */
int64_t recent_due(const struct recent *r, int64_t now_wall_ms);
/* These belong into the first and the last transaction of a pass that packs the entries up to TOP. */
MUST_CHECK int recent_begin_pass(struct sqlite_store *s);
MUST_CHECK int recent_end_pass(struct sqlite_store *s, int64_t top);

/* Some entries of one monitor. A view stays valid after a flush, so a reader opens it before its transaction, and skips the entries
 * that it finds in the database. */
struct recent_view {
	int fd;
	int64_t size_bytes;
	struct recent_entry *entry;
	size_t n;
};
typedef void (*recent_fn)(void *arg, const struct packed_result *result);
/* MONITOR is its number in the table ident. The times limit the start of the checks, inclusively. */
MUST_CHECK int recent_view_open(struct recent_view *v, const struct recent *r, int64_t monitor,
	int64_t from_wall_ms, int64_t to_wall_ms);
/* Calls FN for up to MAX results with rows above AFTER, and up to UNTIL. A damaged record is left out, as a damaged pack is. */
void recent_view_each(const struct recent_view *v, int64_t after, int64_t until, size_t max,
	recent_fn fn, void *arg);
void recent_view_close(struct recent_view *v);
/* Opens the view of MONITOR, begins a transaction of the reader, and gives the row after which the database has no results. */
MUST_CHECK int recent_begin_reading(struct sqlite_store *s, const struct id *monitor,
	int64_t from_wall_ms, int64_t to_wall_ms, struct recent_view *v, int64_t *after);

#endif
