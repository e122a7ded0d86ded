// SPDX-License-Identifier: MIT
/*
 * The writing half of the SQLite backend. commit returns 0 only after SQLite's COMMIT has succeeded.
 * After a failure no transaction is open.
 */
#include "coordinator/store/sqlite/folder.h"
#include "coordinator/store/sqlite/sqlite.h"

#include "proto/base/clock.h"

/* Each statement opens the table and its indexes, and updates sqlite_sequence, which takes a third of the time for a single row.
 * With OR FAIL a statement keeps no journal of its own; the savepoint of the batch undoes it. */
#define ADD(rows)                                                                                  \
	"INSERT OR FAIL INTO result(source, sequence, monitor, started_wall_ms, verdict, reason, " \
	"late, document) VALUES" rows " ON CONFLICT(source, sequence) DO NOTHING"
#define ROW       "(?, ?, ?, ?, ?, ?, ?, ?)"
#define ROWS_5    ROW "," ROW "," ROW "," ROW "," ROW
#define MANY_ROWS 20

static const char *const result_sql[RESULT_STATEMENT_COUNT] = {
	[RESULT_IDENT_FIND] = "SELECT id FROM ident WHERE key = ?1",
	[RESULT_IDENT_ADD] = "INSERT INTO ident(key) VALUES(?1)",
	[RESULT_ADD] = ADD(ROW),
	[RESULT_ADD_MANY] = ADD(ROWS_5 "," ROWS_5 "," ROWS_5 "," ROWS_5),
	[RESULT_ADD_RECENT] =
		"INSERT INTO result(id, source, sequence, started_wall_ms, verdict, reason, late, "
		"document, monitor) VALUES(?, ?, ?, ?, ?, ?, ?, ?, ?) ON CONFLICT DO NOTHING",
	[RESULT_FIND] = "SELECT 1 FROM result WHERE source = ?1 AND sequence = ?2",
};

int sqlite_prepare(sqlite3 *db, const char *const *sql, sqlite3_stmt **out, size_t n)
{
	for (size_t i = 0; i < n; i++)
		if (sql[i] && sqlite3_prepare_v3(db, sql[i], -1, SQLITE_PREPARE_PERSISTENT, &out[i],
				      NULL) != SQLITE_OK)
			return -1;
	return 0;
}

int sqlite_prepare_results(struct sqlite_store *s)
{
	return sqlite_prepare(s->db[QUEUE_RESULTS], result_sql, s->result, RESULT_STATEMENT_COUNT);
}

/* ---- commit */

static void bind_text(sqlite3_stmt *stmt, int i, const char *text)
{
	(void)sqlite3_bind_text(stmt, i, text, -1, SQLITE_STATIC);
}

static void bind_int(sqlite3_stmt *stmt, int i, int64_t value)
{
	(void)sqlite3_bind_int64(stmt, i, value);
}

int sqlite_finish(sqlite3_stmt *stmt)
{
	int rc = sqlite3_step(stmt);
	(void)sqlite3_reset(stmt);
	(void)sqlite3_clear_bindings(stmt);
	return rc == SQLITE_DONE || rc == SQLITE_ROW ? SQLITE_OK : rc;
}

/* Results that wait to be inserted together. */
struct rows {
	struct row {
		const struct store_result *result;
		int64_t source, monitor;
	} row[MANY_ROWS];
	int n;
};

/* Inserts the N rows that STMT has room for. */
static int insert(sqlite3_stmt *stmt, const struct row *row, int n)
{
	for (int i = 0, column = 0; i < n; i++) {
		const struct store_result *r = row[i].result;
		bind_int(stmt, ++column, row[i].source);
		bind_int(stmt, ++column, r->sequence);
		bind_int(stmt, ++column, row[i].monitor);
		bind_int(stmt, ++column, r->started_wall_ms);
		bind_int(stmt, ++column, r->verdict);
		bind_int(stmt, ++column, r->reason);
		bind_int(stmt, ++column, r->late);
		bind_text(stmt, ++column, r->document);
	}
	return sqlite_finish(stmt);
}

static int flush(struct sqlite_store *s, struct rows *rows)
{
	int rc = SQLITE_OK, n = rows->n;
	rows->n = 0;
	if (n == MANY_ROWS)
		return insert(s->result[RESULT_ADD_MANY], rows->row, n);
	for (int i = 0; rc == SQLITE_OK && i < n; i++)
		rc = insert(s->result[RESULT_ADD], &rows->row[i], 1);
	return rc;
}

static int apply_result(struct sqlite_store *s, struct rows *rows, const struct op *op)
{
	const struct store_result *r = &op->u.result;
	struct row row = {.result = r};
	int rc;
	if (op->kind == OP_PURGE_RESULTS) {
		rc = flush(s, rows);
		return rc == SQLITE_OK ? sqlite_purge_results(s->db[QUEUE_RESULTS], &r->monitor)
				       : rc;
	}
	rc = sqlite_number_of_source(s, &r->probe, &r->boot, &row.source);
	if (rc == SQLITE_OK)
		rc = sqlite_number_of_monitor(s, &r->monitor, &row.monitor);
	if (rc != SQLITE_OK)
		return rc;
	if (r->late && sqlite_is_packed(s, row.source, r->sequence))
		return SQLITE_OK; /* the probe repeats it */
	rows->row[rows->n++] = row;
	return rows->n == MANY_ROWS ? flush(s, rows) : SQLITE_OK;
}

/* Whether an error was caused by the content of a batch (true) or by the disk. */
static bool is_refusal(int rc)
{
	switch (rc & 0xff) {
	case SQLITE_CONSTRAINT:
	case SQLITE_TOOBIG:
	case SQLITE_MISMATCH:
		return true;
	default:
		return false;
	}
}

/* Applies all of B or nothing. Only an error of the disk is returned. */
static int apply_batch(struct sqlite_store *s, enum queue_kind queue, struct store_batch *b)
{
	sqlite3 *db = s->db[queue];
	struct rows rows = {.n = 0};
	int rc = sqlite_run(db, "SAVEPOINT batch");
	b->sequence = 0; /* an earlier attempt may have set it */
	for (size_t i = 0; rc == SQLITE_OK && i < b->n_ops; i++)
		rc = queue == QUEUE_RESULTS ? apply_result(s, &rows, &b->ops[i])
					    : sqlite_apply_state(s, b, &b->ops[i]);
	if (rc == SQLITE_OK)
		rc = flush(s, &rows);
	b->error = STORE_OK;
	if (rc != SQLITE_OK && is_refusal(rc)) {
		b->error = STORE_FAILED;
		rc = sqlite_run(db, "ROLLBACK TO batch");
		if (queue == QUEUE_RESULTS)
			sqlite_forget_numbers(s);
	}
	return rc == SQLITE_OK ? sqlite_run(db, "RELEASE batch") : rc;
}

/* Notes the number of the newest result with the present time, for the retention. */
static int note_received(sqlite3 *db)
{
	int64_t step_wall_ms = clock_wall_ms() / RECEIVED_STEP_MS * RECEIVED_STEP_MS;
	return sqlite_runf(db,
		"INSERT INTO received SELECT %lld, id FROM result WHERE id = (SELECT max(id) FROM "
		"result) " /* by the index; max() with HAVING would read all rows */
		"ON CONFLICT(wall_ms) DO UPDATE SET last_id = excluded.last_id",
		(long long)step_wall_ms);
}

/* Returns SQLite's code; WHY is set unless it is SQLITE_OK. */
static int commit_once(struct sqlite_store *s, enum queue_kind queue, struct store_batch *first,
	char why[WHY_SIZE])
{
	sqlite3 *db = s->db[queue];
	int rc = sqlite_run(db, "BEGIN IMMEDIATE");
	if (rc == SQLITE_OK && !first)
		rc = sqlite_run(db, "UPDATE pulse SET n = n + 1");
	for (struct store_batch *b = first; rc == SQLITE_OK && b; b = b->next)
		rc = apply_batch(s, queue, b);
	if (rc == SQLITE_OK && first && queue == QUEUE_RESULTS)
		rc = note_received(db);
	if (rc == SQLITE_OK)
		rc = sqlite_run(db, "COMMIT");
	if (rc == SQLITE_OK)
		return SQLITE_OK;
	sqlite_why(why, queue == QUEUE_STATE ? "state.db" : "results.db", db);
	if (!sqlite3_get_autocommit(db))
		(void)sqlite_run(db, "ROLLBACK");
	if (queue == QUEUE_RESULTS)
		sqlite_forget_numbers(s);
	return rc;
}

/*
 * Makes the copy for a rollback before a batch raises the minimum version. A failure fails one commit, which reports it. Later
 * commits go without the copy, since alerts must not stay unsaved for its sake.
 */
static int keep_readable(
	struct sqlite_store *s, const struct store_batch *first, char why[WHY_SIZE])
{
	int version = 0;

	for (const struct store_batch *b = first; b; b = b->next)
		version = b->min_version > version ? b->min_version : version;
	if (version <= sqlite_state_schema.n_steps || !s->folder || s->copy_failed)
		return 0;
	s->copy_failed = sqlite_copy_for_rollback(s, version, why) == -1;
	return s->copy_failed ? -1 : 0;
}

int sqlite_commit(
	void *backend, enum queue_kind queue, struct store_batch *first, char why[WHY_SIZE])
{
	struct sqlite_store *s = backend;
	if (queue == QUEUE_RESULTS && !s->results_indexed) {
		sqlite_index_results(s->db[queue]);
		s->results_indexed = true;
	}
	if (folder_check_in_place(s, queue, why) == -1 || keep_readable(s, first, why) == -1)
		return -1;
	if (queue == QUEUE_RESULTS && recent_commit(s, first))
		return 0;
	if (queue == QUEUE_RESULTS && recent_flush(s, why) != SQLITE_OK)
		return -1;
	int rc = commit_once(s, queue, first, why);
	if ((rc & 0xff) == SQLITE_FULL && queue == QUEUE_STATE && s->folder) {
		/* The writer of results may have given the reserve back a moment ago: there is room then, too. */
		(void)sqlite_release_reserve(s);
		rc = commit_once(s, queue, first, why);
	}
	return rc == SQLITE_OK ? 0 : -1;
}
