// SPDX-License-Identifier: MIT
/* Reads both databases, see verifier.h. Each table of results.db has a transaction of its own, so
 * that the log can be reused between them. */
#include "coordinator/store/sqlite/sqlite.h"
#include "coordinator/store/verifier.h"

#include <stdio.h>
#include <string.h>

#define PROGRESS_STEPS 10000 /* of SQLite's virtual machine, between two tests for the stop */

struct scan {
	struct verification *v;
	enum queue_kind queue;
	sqlite3 *db;
};

#define STATE_DAMAGED                                                                              \
	STORE_STATE_DAMAGED ": restore a backup (quorate-coordinator restore --replace BACKUP)"

/* TABLE is NULL for state.db as a whole. */
static void note_damage(const struct scan *scan, const char *table)
{
	if (!table) {
		snprintf(scan->v->damage, WHY_SIZE, STATE_DAMAGED);
		return;
	}
	snprintf(scan->v->damage, WHY_SIZE,
		scan->queue == QUEUE_STATE
			? "the table %s of " STATE_DAMAGED
			: "the table %s of results.db is damaged, so results or their history are missing: stop the coordinator, "
			  "move results.db* away, and restore a backup to get the history back",
		table);
}

/* Finalizes STMT, whose last step has returned RC. -1: it has failed for another reason than
 * damage. */
static int end_statement(const struct scan *scan, sqlite3_stmt *stmt, int rc, const char *table)
{
	int code = rc & 0xff;

	sqlite3_finalize(stmt);
	if (code == SQLITE_CORRUPT || code == SQLITE_NOTADB || rc == SQLITE_IOERR_READ)
		note_damage(scan, table);
	return code == SQLITE_DONE || code == SQLITE_ROW || scan->v->damage[0] ? 0 : -1;
}

/*
 * The pages of TABLE and of its indexes; NULL: all pages. In state.db, the indexes are also
 * compared with their tables, because a wrong entry hides an object, an open alert or a message.
 */
static int check_pages(const struct scan *scan, const char *table)
{
	const char *check = scan->queue == QUEUE_STATE ? "integrity_check" : "quick_check";
	char *sql = sqlite3_mprintf(table ? "PRAGMA %s(%Q)" : "PRAGMA %s(1)", check, table);
	sqlite3_stmt *stmt = NULL;
	int rc = sqlite3_prepare_v2(scan->db, sql, -1, &stmt, NULL);

	sqlite3_free(sql);
	if (rc == SQLITE_OK)
		rc = sqlite3_step(stmt);
	const char *found = rc == SQLITE_ROW ? (const char *)sqlite3_column_text(stmt, 0) : NULL;
	if (found && strcmp(found, "ok") != 0)
		note_damage(scan, table);
	return end_statement(scan, stmt, rc, table);
}

static int check_tables(const struct scan *scan)
{
	char table[64] = "";
	int rc = 0;

	while (rc == 0 && !verification_is_over(scan->v)) {
		sqlite3_stmt *next = NULL;
		int step = sqlite3_prepare_v2(scan->db,
			"SELECT name FROM sqlite_schema WHERE type = 'table' AND name > ?1 ORDER BY name",
			-1, &next, NULL);
		if (step == SQLITE_OK) {
			(void)sqlite3_bind_text(next, 1, table, -1, SQLITE_TRANSIENT);
			step = sqlite3_step(next);
		}
		if (step != SQLITE_ROW)
			return end_statement(scan, next, step, "sqlite_schema");
		snprintf(table, sizeof(table), "%s", (const char *)sqlite3_column_text(next, 0));
		sqlite3_finalize(next);
		rc = check_pages(scan, table);
	}
	return rc;
}

/* Only a check of the whole file finds pages that no table refers to. The checks of single tables
 * then name the damaged one. */
static int check_state_file(const struct scan *scan)
{
	int rc = check_pages(scan, NULL);

	if (!scan->v->damage[0])
		return rc;
	scan->v->damage[0] = '\0';
	(void)check_tables(scan);
	if (!scan->v->damage[0])
		note_damage(scan, NULL);
	return 0;
}

/* SQLite cannot see damage inside of a value. SQL gives a key and a value of some rows after the
 * key ?1. */
static int check_values(const struct scan *scan, const char *table, const char *sql)
{
	int rc = 0;

	for (int64_t key = 0, before = -1;
		rc == 0 && key != before && !verification_is_over(scan->v);) {
		sqlite3_stmt *rows = NULL;
		int step = sqlite3_prepare_v2(scan->db, sql, -1, &rows, NULL);
		before = key;
		if (step == SQLITE_OK)
			step = sqlite3_bind_int64(rows, 1, key);
		while (step == SQLITE_OK && (step = sqlite3_step(rows)) == SQLITE_ROW) {
			key = sqlite3_column_int64(rows, 0);
			const void *value = sqlite3_column_blob(rows, 1);
			step = verification_decode(scan->v, strcmp(table, "pack") == 0, value,
				       (size_t)sqlite3_column_bytes(rows, 1))
				       ? SQLITE_OK
				       : SQLITE_CORRUPT;
		}
		rc = end_statement(scan, rows, step, table);
		verification_pause(scan->v);
	}
	return rc;
}

static int has_to_stop(void *verification)
{
	return verification_is_over(verification);
}

static int check_database(
	const struct sqlite_store *s, enum queue_kind queue, struct verification *v)
{
	const struct scan scan = {v, queue, sqlite_open_reader(s, queue)};

	if (!scan.db)
		return -1;
	sqlite3_progress_handler(scan.db, PROGRESS_STEPS, has_to_stop, v);
	int rc = queue == QUEUE_STATE ? check_state_file(&scan) : check_tables(&scan);
	if (rc == 0 && queue == QUEUE_RESULTS)
		rc = check_values(&scan, "rollup",
			"SELECT series, counts FROM rollup WHERE series = (SELECT min(series) FROM rollup WHERE series > ?1)");
	if (rc == 0 && queue == QUEUE_RESULTS)
		rc = check_values(&scan, "pack",
			"SELECT id, content FROM pack WHERE id > ?1 ORDER BY id LIMIT 50");
	sqlite3_close(scan.db);
	return rc;
}

int sqlite_verify(void *backend, struct verification *v)
{
	int state = check_database(backend, QUEUE_STATE, v);

	return check_database(backend, QUEUE_RESULTS, v) == 0 ? state : -1;
}
