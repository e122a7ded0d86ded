// SPDX-License-Identifier: MIT
/*
 * Reads tables of another system's SQLite database as JSON. The file is opened read-only, and may
 * be in use. It is not trusted: only plain tables are read, and their total size is limited.
 */
#include "cli/import/import_internal.h"

#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/percent.h"

#include <sqlite3.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define MAX_BYTES       ((size_t)IMPORT_MAX_MIB << 20)
#define VALUE_BYTES     16 /* what each value counts besides its text */
#define BUSY_TIMEOUT_MS 5000

bool import_is_sqlite(const char *path)
{
	static const char magic[] = "SQLite format 3";
	char head[sizeof(magic)];
	struct stat st;
	/* Reading from a pipe would consume bytes that the text parser needs. */
	FILE *in = stat(path, &st) == 0 && S_ISREG(st.st_mode) ? fopen(path, "re") : NULL;
	bool is = in && fread(head, sizeof(head), 1, in) == 1 &&
		  memcmp(head, magic, sizeof(head)) == 0;

	if (in)
		fclose(in);
	return is;
}

static bool exists(const char *path, const char *suffix)
{
	char *name = mem_printf("%s%s", path, suffix);
	bool found = access(name, F_OK) == 0;

	free(name);
	return found;
}

/* Even a reader creates files beside a database in WAL mode, and fails if it may not. A database
 * without a log is complete and not in use, so it is opened as immutable, which creates nothing. */
static char *uri_of(const char *path)
{
	char *real = realpath(path, NULL);
	const char *name = real ? real : path;
	char *escaped = percent_encode(name), *uri;

	uri = mem_printf("file:%s?mode=ro%s", escaped,
		exists(name, "-wal") || exists(name, "-journal") ? "" : "&immutable=1");
	free(escaped);
	free(real);
	return uri;
}

/* Returns NULL for a text that is not UTF-8. */
static json_t *value_of(sqlite3_stmt *row, int column, size_t *bytes)
{
	const char *text;

	*bytes += VALUE_BYTES;
	switch (sqlite3_column_type(row, column)) {
	case SQLITE_NULL:
		return json_null();
	case SQLITE_INTEGER:
		return json_integer(sqlite3_column_int64(row, column));
	case SQLITE_FLOAT:
		return json_real(sqlite3_column_double(row, column));
	default:
		text = (const char *)sqlite3_column_text(row, column);
		*bytes += (size_t)sqlite3_column_bytes(row, column);
		return json_string(text ? text : "");
	}
}

/* Appends the rows that SQL selects. Returns NULL, or the error, which the caller frees. */
static char *read_rows(sqlite3 *db, const char *sql, json_t *rows, size_t *bytes)
{
	sqlite3_stmt *statement;
	char *error = NULL;
	int rc = sqlite3_prepare_v2(db, sql, -1, &statement, NULL);

	while (!error && (rc == SQLITE_OK || rc == SQLITE_ROW) &&
		(rc = sqlite3_step(statement)) == SQLITE_ROW) {
		json_t *row = json_object();
		json_array_append_new(rows, row);
		for (int i = 0; !error && i < sqlite3_column_count(statement); i++) {
			const char *name = sqlite3_column_name(statement, i);
			if (json_object_set_new(row, name, value_of(statement, i, bytes)) == -1)
				error = mem_printf(
					"row %zu, column %s: expected: a number or text in UTF-8",
					json_array_size(rows), name);
			else if (*bytes > MAX_BYTES)
				error = mem_printf(
					"more than %d MiB of settings, which is the limit",
					IMPORT_MAX_MIB);
		}
	}
	if (!error && rc != SQLITE_DONE)
		error = mem_strdup(sqlite3_errmsg(db));
	sqlite3_finalize(statement);
	return error;
}

/* A view or a virtual table is skipped, since it could compute rows without end. */
static char *read_table(sqlite3 *db, const char *name, json_t *tables, size_t *bytes)
{
	char *find = mem_printf(
		     "SELECT name FROM sqlite_master WHERE type = 'table' AND rootpage > 0 AND name = '%s'",
		     name),
	     *select = mem_printf("SELECT * FROM \"%s\"", name);
	json_t *rows = json_array();
	char *error = read_rows(db, find, rows, bytes);

	if (!error && json_array_size(rows) > 0) {
		json_array_clear(rows);
		error = read_rows(db, select, rows, bytes);
		json_object_set(tables, name, rows);
	}
	json_decref(rows);
	free(find);
	free(select);
	return error;
}

json_t *import_load_sqlite(const char *path, const char *const *tables, FILE *err)
{
	char *uri = uri_of(path), *error = NULL;
	json_t *found = json_object();
	size_t bytes = 0;
	sqlite3 *db;

	if (sqlite3_open_v2(uri, &db, SQLITE_OPEN_READONLY | SQLITE_OPEN_URI, NULL) == SQLITE_OK) {
		sqlite3_db_config(db, SQLITE_DBCONFIG_TRUSTED_SCHEMA, 0, NULL);
		sqlite3_db_config(db, SQLITE_DBCONFIG_ENABLE_VIEW, 0, NULL);
		sqlite3_limit(db, SQLITE_LIMIT_LENGTH, (int)MAX_BYTES);
		sqlite3_busy_timeout(db, BUSY_TIMEOUT_MS);
	}
	/* One transaction gives all tables the same state. */
	if (sqlite3_errcode(db) != SQLITE_OK ||
		sqlite3_exec(db, "BEGIN", NULL, NULL, NULL) != SQLITE_OK)
		error = mem_strdup(sqlite3_errmsg(db));
	for (; !error && *tables; tables++)
		error = read_table(db, *tables, found, &bytes);
	sqlite3_close(db);
	free(uri);
	if (!error)
		return json_pack("{s:o}", "sqlite", found);
	text_printf(err, "%s: the database cannot be read: %s\n", path, error);
	free(error);
	json_decref(found);
	return NULL;
}
