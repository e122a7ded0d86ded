// SPDX-License-Identifier: MIT
#include "coordinator/store/sqlite/export.h"

#include "coordinator/store/sqlite/sqlite.h"
#include "proto/base/mem.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#define COLUMNS_MAX 12

const char sqlite_export_results[] =
	"SELECT r.id, m.key, r.started_wall_ms, r.source, r.sequence, r.verdict, r.reason, r.late, "
	"r.document FROM result r JOIN ident m ON m.id = r.monitor "
	"WHERE r.id > " SQLITE_ROLLED("r.monitor") " ORDER BY r.id";

int sqlite_export_open(void **out, const char *folder, char why[WHY_SIZE])
{
	const struct store_place place = {.location = folder};
	char *state = mem_printf("%s/state.db", folder);
	int found = access(state, F_OK);

	if (found == -1)
		snprintf(why, WHY_SIZE, "%s is missing: a store on SQLite has this file", state);
	free(state);
	if (found == -1 || sqlite_backend.open(out, &place, why) == -1)
		return -1;
	if (sqlite_check_whole_state(*out, why) == 0 && recent_settle(*out, why) == SQLITE_OK)
		return 0;
	sqlite_close(*out);
	*out = NULL;
	return -1;
}

const struct seal_key *sqlite_export_key(const void *backend)
{
	return &((const struct sqlite_store *)backend)->key;
}

static void read_value(sqlite3_stmt *stmt, int column, struct export_value *out)
{
	int type = sqlite3_column_type(stmt, column);

	*out = (struct export_value){.null = type == SQLITE_NULL};
	if (type == SQLITE_INTEGER) {
		out->number = sqlite3_column_int64(stmt, column);
		return;
	}
	out->bytes = sqlite3_column_blob(stmt, column);
	out->size_bytes = (size_t)sqlite3_column_bytes(stmt, column);
}

int64_t sqlite_export(void *backend, enum queue_kind queue, const char *sql, int n_columns,
	export_fn fn, void *arg, char why[WHY_SIZE])
{
	struct export_value row[COLUMNS_MAX];
	struct sqlite_store *s = backend;
	sqlite3 *db = s->reader[queue];
	sqlite3_stmt *stmt = NULL;
	int64_t n = 0;

	ensure(n_columns <= COLUMNS_MAX);
	int rc = sqlite3_prepare_v2(db, sql, -1, &stmt, NULL);
	while (rc == SQLITE_OK && (rc = sqlite3_step(stmt)) == SQLITE_ROW) {
		for (int i = 0; i < n_columns; i++)
			read_value(stmt, i, &row[i]);
		rc = fn(arg, row) ? SQLITE_OK : SQLITE_ABORT;
		n++;
	}
	if (rc != SQLITE_DONE && rc != SQLITE_ABORT)
		sqlite_why(why, queue == QUEUE_STATE ? "state.db" : "results.db", db);
	(void)sqlite3_finalize(stmt);
	return rc == SQLITE_DONE ? n : -1;
}
