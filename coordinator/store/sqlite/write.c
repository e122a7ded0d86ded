// SPDX-License-Identifier: MIT
/*
 * The writing half of the SQLite backend. commit returns 0 only after SQLite's COMMIT, or the write to the log of results, has succeeded.
 * After a failure no transaction is open.
 */
#include "coordinator/store/sqlite/folder.h"
#include "coordinator/store/sqlite/sqlite.h"

#include "proto/base/clock.h"

#include <malloc.h>
#include <stdio.h>

#define TRIM_FROM_BYTES (16 << 20)

static const char *const result_sql[RESULT_STATEMENT_COUNT] = {
	[RESULT_IDENT_FIND] = "SELECT id FROM ident WHERE key = ?1",
	[RESULT_IDENT_ADD] = "INSERT INTO ident(key) VALUES(?1)",
	[RESULT_ADD] =
		"INSERT INTO result(id, source, sequence, started_wall_ms, verdict, reason, late, document, monitor) "
		"VALUES(nullif(?, 0), ?, ?, ?, ?, ?, ?, ?, ?) ON CONFLICT(source, sequence) DO NOTHING",
	[RESULT_FIND] =
		"SELECT EXISTS (SELECT 1 FROM result WHERE source = ?1 AND sequence = ?2) OR "
		"(SELECT last >= ?2 FROM packed WHERE source = ?1 AND first <= ?2 ORDER BY first DESC LIMIT 1)",
	[RESULT_HIGHEST] =
		"SELECT max(coalesce((SELECT max(sequence) FROM result WHERE source = ?1), 0), "
		"coalesce((SELECT last FROM packed WHERE source = ?1 ORDER BY first DESC LIMIT 1), 0))",
	[RESULT_LAST_ROW] = "SELECT max(seq) FROM sqlite_sequence WHERE name = 'result'",
	[RESULT_BEGIN] = "BEGIN IMMEDIATE",
	[RESULT_COMMIT] = "COMMIT",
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
	if (sqlite_prepare_retention(s) == -1)
		return -1;
	return sqlite_prepare(s->db[QUEUE_RESULTS], result_sql, s->result, RESULT_STATEMENT_COUNT);
}

int sqlite_finish(sqlite3_stmt *stmt)
{
	int rc = sqlite3_step(stmt);
	(void)sqlite3_reset(stmt);
	(void)sqlite3_clear_bindings(stmt);
	return rc == SQLITE_DONE || rc == SQLITE_ROW ? SQLITE_OK : rc;
}

int sqlite_ask(sqlite3_stmt *stmt, int64_t first, int64_t second, int64_t *out)
{
	for (int i = sqlite3_bind_parameter_count(stmt); i > 0; i--)
		(void)sqlite3_bind_int64(stmt, i, i == 1 ? first : second);
	int rc = sqlite3_step(stmt);
	*out = rc == SQLITE_ROW ? sqlite3_column_int64(stmt, 0) : 0;
	(void)sqlite3_reset(stmt);
	return rc == SQLITE_ROW ? SQLITE_OK : rc;
}

/* ---- results.db */

int sqlite_end_results(struct sqlite_store *s, int rc, char *why)
{
	if (rc == SQLITE_OK)
		rc = sqlite_finish(s->result[RESULT_COMMIT]);
	if (rc == SQLITE_OK)
		return rc;
	if (why && sqlite3_errcode(s->db[QUEUE_RESULTS]) != SQLITE_OK)
		sqlite_why(why, "results.db", s->db[QUEUE_RESULTS]);
	else if (why) /* a later call has cleared SQLite's message */
		snprintf(why, WHY_SIZE, "results.db: %s", sqlite3_errstr(rc));
	sqlite_forget_numbers(s);
	return sqlite_end(s->db[QUEUE_RESULTS], rc);
}

/* The pulse makes sure that the commit writes, and so syncs. */
int sqlite_begin_durable(struct sqlite_store *s)
{
	return sqlite_run(s->db[QUEUE_RESULTS],
		"PRAGMA synchronous=FULL; BEGIN IMMEDIATE; UPDATE pulse SET n = n + 1");
}

int sqlite_end_durable(struct sqlite_store *s, int rc, char why[WHY_SIZE])
{
	rc = sqlite_end_results(s, rc, why);
	(void)sqlite_run(s->db[QUEUE_RESULTS], "PRAGMA synchronous=NORMAL");
	return rc;
}

int sqlite_has_result(struct sqlite_store *s, const struct store_result *r, bool *out)
{
	int64_t source, monitor, found = 0;
	int rc = sqlite_numbers_of(s, r, &source, &monitor);

	if (rc == SQLITE_OK)
		rc = sqlite_ask(s->result[RESULT_FIND], source, r->sequence, &found);
	*out = found != 0;
	return rc;
}

int sqlite_add_row(struct sqlite_store *s, const struct store_result *r, int64_t row)
{
	sqlite3_stmt *add = s->result[RESULT_ADD];
	int64_t source, monitor;
	int rc = sqlite_numbers_of(s, r, &source, &monitor);

	if (rc != SQLITE_OK)
		return rc;
	struct packed_result columns =
		sqlite_packed_result(&(struct chunk_record){.row = row, .result = *r}, source);
	for (int m = 0; m < PACKED_MEMBER_COUNT; m++)
		(void)sqlite3_bind_int64(add, m + 1, columns.member[m]);
	(void)sqlite3_bind_text(add, PACKED_MEMBER_COUNT + 1, r->document, -1, SQLITE_STATIC);
	(void)sqlite3_bind_int64(add, PACKED_MEMBER_COUNT + 2, monitor);
	return sqlite_finish(add);
}

int sqlite_note_received(sqlite3 *db, int64_t wall_ms, int64_t last_id)
{
	return sqlite_runf(db,
		"INSERT INTO received VALUES(%lld, %lld) "
		"ON CONFLICT(wall_ms) DO UPDATE SET last_id = max(last_id, excluded.last_id)",
		(long long)(wall_ms / RECEIVED_STEP_MS * RECEIVED_STEP_MS), (long long)last_id);
}

int sqlite_note_rows(sqlite3 *db, int64_t wall_ms)
{
	return sqlite_note_received(db, wall_ms,
		sqlite_number(db, "SELECT seq FROM sqlite_sequence WHERE name = 'result'"));
}

/* ---- commit */

static int apply_result(struct sqlite_store *s, const struct op *op)
{
	const struct store_result *r = &op->u.result;
	bool stored;
	int rc;

	if (op->kind == OP_PURGE_RESULTS) {
		rc = staged_pack_monitor(s, &r->monitor);
		return rc == SQLITE_OK ? sqlite_purge_results(s->db[QUEUE_RESULTS], &r->monitor)
				       : rc;
	}
	rc = sqlite_has_result(s, r, &stored);
	return rc != SQLITE_OK || stored ? rc : sqlite_add_row(s, r, 0);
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
	int rc = sqlite_run(db, "SAVEPOINT batch");
	b->sequence = 0; /* an earlier attempt may have set it */
	for (size_t i = 0; rc == SQLITE_OK && i < b->n_ops; i++)
		rc = queue == QUEUE_RESULTS ? apply_result(s, &b->ops[i])
					    : sqlite_apply_state(s, b, &b->ops[i]);
	b->error = STORE_OK;
	if (rc != SQLITE_OK && is_refusal(rc)) {
		b->error = STORE_FAILED;
		rc = sqlite_run(db, "ROLLBACK TO batch");
		if (queue == QUEUE_RESULTS)
			sqlite_forget_numbers(s);
	}
	return rc == SQLITE_OK ? sqlite_run(db, "RELEASE batch") : rc;
}

/*
 * SQLite keeps the old content of each page that a batch changes in memory. Forgetting a person can change years of history, and
 * malloc would keep that memory for this thread forever. Trimming blocks other threads for a moment, so it follows only a large peak.
 */
static void return_memory(void)
{
	if (sqlite3_memory_highwater(false) - sqlite3_memory_used() < TRIM_FROM_BYTES)
		return;
	(void)sqlite3_memory_highwater(true); /* resets the peak */
	(void)malloc_trim(0);
}

/* Commits the batches from FIRST on and before END. Returns SQLite's code; WHY is set unless it is SQLITE_OK. */
static int commit_once(struct sqlite_store *s, enum queue_kind queue, struct store_batch *first,
	const struct store_batch *end, char why[WHY_SIZE])
{
	sqlite3 *db = s->db[queue];
	int rc = sqlite_run(db, "BEGIN IMMEDIATE");
	if (rc == SQLITE_OK && !first)
		rc = sqlite_run(db, "UPDATE pulse SET n = n + 1");
	for (struct store_batch *b = first; rc == SQLITE_OK && b != end; b = b->next)
		rc = apply_batch(s, queue, b);
	if (rc == SQLITE_OK && first && queue == QUEUE_RESULTS)
		rc = sqlite_note_rows(db, clock_wall_ms());
	if (rc == SQLITE_OK)
		rc = sqlite_run(db, "COMMIT");
	if (rc == SQLITE_OK) {
		return_memory();
		return SQLITE_OK;
	}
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

/* After a failure, earlier batches stay stored. That does no harm, since their repetition is recognized. */
static int commit_results(struct sqlite_store *s, struct store_batch *first, char why[WHY_SIZE])
{
	size_t n = 0;

	for (const struct store_batch *b = first; b; b = b->next)
		n += b->n_ops;
	int rc = recent_make_room(s, n, why);
	if (rc == SQLITE_OK && !first)
		return commit_once(s, QUEUE_RESULTS, NULL, NULL, why);
	for (struct store_batch *b = first; rc == SQLITE_OK && b; b = b->next) {
		b->error = STORE_OK;
		if (!recent_append(s, b) && (rc = recent_flush(s, why)) == SQLITE_OK)
			rc = commit_once(s, QUEUE_RESULTS, b, b->next, why);
	}
	return rc;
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
	if (queue == QUEUE_RESULTS && s->recent.path[RECENT_ACTIVE])
		return commit_results(s, first, why) == SQLITE_OK ? 0 : -1;
	int rc = commit_once(s, queue, first, NULL, why);
	if ((rc & 0xff) == SQLITE_FULL && queue == QUEUE_STATE && s->folder) {
		/* The writer of results may have given the reserve back a moment ago: there is room then, too. */
		(void)sqlite_release_reserve(s);
		rc = commit_once(s, queue, first, NULL, why);
	}
	return rc == SQLITE_OK ? 0 : -1;
}
