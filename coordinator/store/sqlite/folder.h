// SPDX-License-Identifier: MIT
/* The directory of the SQLite backend, and whether its files are the ones that were in use. All
 * functions return 0, or -1 and WHY. */
#ifndef QUORATE_STORE_SQLITE_FOLDER_H
#define QUORATE_STORE_SQLITE_FOLDER_H

#include "coordinator/store/sqlite/sqlite.h"

/* Creates and locks the directory, and checks that it has a state or is new. */
MUST_CHECK int folder_open(struct sqlite_store *s, char why[WHY_SIZE]);
/* Opens the file NAME, or creates it, for its owner alone. Returns a descriptor instead of 0. */
MUST_CHECK int folder_make_file(const struct sqlite_store *s, const char *name, char why[WHY_SIZE]);
/* Decides whether a state.db that is missing or empty, as CONDITION says, is that of a new
 * installation. */
MUST_CHECK int folder_check_new(
	const struct sqlite_store *s, const char *condition, char why[WHY_SIZE]);
/*
 * Checks that the open database of QUEUE is still at its path. Commits to a deleted file succeed,
 * but are lost at the next start.
 */
MUST_CHECK int folder_check_in_place(
	const struct sqlite_store *s, enum queue_kind queue, char why[WHY_SIZE]);

#endif
