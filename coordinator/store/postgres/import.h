// SPDX-License-Identifier: MIT
/* Moves a store from SQLite to PostgreSQL (import.c), and back (export.c): the command
 * `quorate-coordinator import`. */
#ifndef QUORATE_STORE_POSTGRES_IMPORT_H
#define QUORATE_STORE_POSTGRES_IMPORT_H

#include "coordinator/store/backend.h"

/* Called after each table with its number of rows. */
typedef void (*import_fn)(void *arg, const char *what, int64_t n);

/*
 * Copies everything from FOLDER, which no coordinator may be using, into the empty database at TO.
 * FOLDER is unchanged, except that its schema is migrated first. All of it is one transaction:
 * after an error the database is as empty as before. -1 and WHY: nothing was imported.
 */
MUST_CHECK int postgres_import(const char *folder, const struct store_place *to, import_fn report,
	void *arg, char why[WHY_SIZE]);

/* Copies everything from the database at FROM, which no coordinator may be using, into a new store
 * in FOLDER, which has nothing but the same state.key. */
MUST_CHECK int postgres_export(const struct store_place *from, const char *folder, import_fn report,
	void *arg, char why[WHY_SIZE]);

/* ---- shared by both directions */
#define MOVE_PATIENCE_MS 600000

/* TYPES has a letter for each column: 1, 2, 4, 8: an integer of so many bytes; t: text; b: an id or
 * other bytes; s: the document of an object. */
struct move_table {
	const char *what; /* the display name; NULL: the table is not reported */
	enum queue_kind queue;
	const char *from, *to, *types;
};
/* The rows of QUEUE_STATE have to be valid in both databases. */
extern const struct move_table import_tables[];
extern const size_t import_tables_n;

#endif
