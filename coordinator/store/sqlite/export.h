// SPDX-License-Identifier: MIT
/* Reads the tables of a store on SQLite, for a move to another database. */
#ifndef QUORATE_STORE_SQLITE_EXPORT_H
#define QUORATE_STORE_SQLITE_EXPORT_H

#include "coordinator/store/backend.h"
#include "coordinator/store/seal.h"

struct export_value {
	bool null;
	int64_t number;
	const void *bytes; /* of a text or a blob; borrowed during the call */
	size_t size_bytes;
};
/* Called for each row; returns false to stop. */
typedef bool (*export_fn)(void *arg, const struct export_value *row);

/* Opens the store in FOLDER, which has to exist. `sqlite_backend.close` closes it. */
MUST_CHECK int sqlite_export_open(void **out, const char *folder, char why[WHY_SIZE]);
const struct seal_key *sqlite_export_key(const void *backend);
/* Calls FN for each row of SQL, which reads N_COLUMNS of the tables of QUEUE. Returns how many rows
 * there were; -1: see WHY, which FN may have set. */
MUST_CHECK int64_t sqlite_export(void *backend, enum queue_kind queue, const char *sql,
	int n_columns, export_fn fn, void *arg, char why[WHY_SIZE]);

/* SQL for the results that have no pack. */
extern const char sqlite_export_results[];

#endif
