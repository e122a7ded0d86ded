// SPDX-License-Identifier: MIT
/* Fills a new store on SQLite, for a move from another database. After a failure its files are of
 * no use. */
#ifndef QUORATE_STORE_SQLITE_LOAD_H
#define QUORATE_STORE_SQLITE_LOAD_H

#include "coordinator/store/sqlite/export.h"

struct sqlite_load;

/* Makes the store in FOLDER, which has nothing but state.key. NULL and WHY: that failed. WHY is
 * borrowed, and gets later errors, too. */
struct sqlite_load *sqlite_load_open(const char *folder, char why[WHY_SIZE]);
void sqlite_load_close(struct sqlite_load *load);

/* Runs SQL on the database of QUEUE with the values of ROW. TYPES has a letter for each: a digit
 * for an integer, t for text, any other for bytes. */
MUST_CHECK int sqlite_load_row(struct sqlite_load *load, enum queue_kind queue, const char *sql,
	const char *types, const struct export_value *row);
/* Adds a pack. ROW has its monitor, which the table ident has to know, the start of its first and
 * of its last result, and its content. */
MUST_CHECK int sqlite_load_pack(struct sqlite_load *load, const struct export_value *row);
/* Derives the tables that only SQLite has, and commits. The rows of the table result are those that
 * are not summed up yet. */
MUST_CHECK int sqlite_load_commit(struct sqlite_load *load, int64_t now_wall_ms);
/* Raises the minimum version of the new store (min_version.h). */
MUST_CHECK int sqlite_load_version(struct sqlite_load *load, int version);

#endif
