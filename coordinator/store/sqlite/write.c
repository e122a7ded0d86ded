// SPDX-License-Identifier: MIT
/*
 * The writing half of the SQLite backend. commit returns 0 only after SQLite's COMMIT has succeeded.
 * After a failure no transaction is open.
 */
#include "coordinator/store/sqlite/sqlite.h"

#include "proto/base/clock.h"
#include "proto/base/mem.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const char *const write_sql[OP_KIND_COUNT] = {
	[OP_PUT] = "INSERT INTO object(kind, id, name, document) VALUES(?1, ?2, ?3, ?4) "
		   "ON CONFLICT(kind, id) DO UPDATE SET name = ?3, document = ?4",
	[OP_REMOVE] = "DELETE FROM object WHERE kind = ?1 AND id = ?2",
	[OP_ALERT] =
		"INSERT INTO alert(id, case_id, open, opened_wall_ms, kind, monitor_id, document) "
		"VALUES(?1, ?2, ?3, ?4, ?5, ?6, ?7) ON CONFLICT(id) DO UPDATE SET case_id = ?2, "
		"open = ?3, opened_wall_ms = ?4, kind = ?5, monitor_id = ?6, document = ?7",
	/* The number of an event is the number of its row: SQLite takes the next one. Nobody may delete the newest event. */
	[OP_EVENT] = "INSERT INTO event(type, alert, wall_ms, document) VALUES(?1, ?2, ?3, ?4)",
	[OP_MESSAGE] = "INSERT INTO message(key, sequence, channel, body, created_wall_ms, state, "
		       "attempts, waits_since_wall_ms, last_error) VALUES(?1, ?2, ?3, ?4, ?5, 0, "
		       "?6, ?7, ?8)",
	[OP_BUNDLE] = "UPDATE message SET bundle = ?2 WHERE key = ?1",
	/* A message that was stored without a text gets that of its event. */
	[OP_REVIVE] = "UPDATE message SET state = 0, attempts = 0, waits_since_wall_ms = ?2, "
		      "last_error = NULL, bundle = NULL, body = " MESSAGE_BODY
		      " WHERE key = ?1 AND state = 2",
	[OP_FORGET] = "DELETE FROM message WHERE key = ?1 AND state = 2",
	[OP_MOVE] = "UPDATE message SET channel = ?2 WHERE channel = ?1 AND state IN (0, 2, 3)",
	[OP_AUDIT] =
		"INSERT INTO audit(wall_ms, organization, object, document) VALUES(?1, ?2, ?3, ?4)",
	/* After a clock was set back, a span may end before it has begun: it is empty then. */
	[OP_SPAN_END] = "UPDATE span SET to_wall_s = max(from_wall_s, ?2) "
			"WHERE monitor = ?1 AND to_wall_s IS NULL AND state <> ?3",
	[OP_SPAN_ADD] =
		"INSERT INTO span SELECT ?1, 1 + coalesce((SELECT max(number) FROM span WHERE "
		"monitor = ?1), 0), ?2, NULL, ?3, ?4 WHERE NOT EXISTS (SELECT 1 FROM span WHERE "
		"monitor = ?1 AND to_wall_s IS NULL)",
	[OP_SPAN_NAME] = "UPDATE span SET alert_case = ?4 "
			 "WHERE monitor = ?1 AND to_wall_s IS NULL AND alert_case IS NULL",
	[OP_BEAT] = "UPDATE beat SET wall_s = ?1",
	[OP_SPANS_END] = "UPDATE span SET to_wall_s = max(from_wall_s, (SELECT wall_s FROM beat)) "
			 "WHERE to_wall_s IS NULL",
	/* A message that was sent is kept without its text for some days. */
	[OP_MARK] = "UPDATE message SET state = ?2, attempts = ?3, last_error = ?4, "
		    "body = CASE WHEN ?2 = 1 THEN '' ELSE body END WHERE key = ?1",
};

static const char *const result_sql[RESULT_STATEMENT_COUNT] = {
	[RESULT_IDENT_FIND] = "SELECT id FROM ident WHERE key = ?1",
	[RESULT_IDENT_ADD] = "INSERT INTO ident(key) VALUES(?1)",
	[RESULT_ADD] =
		"INSERT INTO result(source, sequence, monitor, started_wall_ms, verdict, reason, "
		"late, document) VALUES(?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8) "
		"ON CONFLICT(source, sequence) DO NOTHING",
};

int sqlite_prepare(sqlite3 *db, const char *const *sql, sqlite3_stmt **out, size_t n)
{
	for (size_t i = 0; i < n; i++)
		if (sql[i] && sqlite3_prepare_v3(db, sql[i], -1, SQLITE_PREPARE_PERSISTENT, &out[i],
				      NULL) != SQLITE_OK)
			return -1;
	return 0;
}

int sqlite_prepare_state(struct sqlite_store *s)
{
	return sqlite_prepare(s->db[QUEUE_STATE], write_sql, s->write, OP_KIND_COUNT);
}

int sqlite_prepare_results(struct sqlite_store *s)
{
	return sqlite_prepare(s->db[QUEUE_RESULTS], result_sql, s->result, RESULT_STATEMENT_COUNT);
}

/* ---- commit */

static void bind_id(sqlite3_stmt *stmt, int i, const struct id *id)
{
	(void)sqlite3_bind_blob(stmt, i, id, sizeof(*id), SQLITE_STATIC);
}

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

static void bind_alert(sqlite3_stmt *stmt, const struct op *op)
{
	bind_id(stmt, 1, &op->u.alert.id);
	bind_text(stmt, 2, op->u.alert.case_id);
	bind_int(stmt, 3, op->u.alert.open);
	bind_int(stmt, 4, op->u.alert.opened_wall_ms);
	bind_text(stmt, 5, op->u.alert.kind);
	bind_text(stmt, 6, op->u.alert.monitor_id);
	bind_text(stmt, 7, op->u.alert.document);
}

/* SEQUENCE is the number of the last event in the batch. */
static void bind_message(sqlite3_stmt *stmt, const struct store_message *m, int64_t sequence)
{
	bind_text(stmt, 1, m->key);
	bind_int(stmt, 2, m->sequence ? m->sequence : sequence);
	bind_text(stmt, 3, m->channel);
	bind_text(stmt, 4, m->body);
	bind_int(stmt, 5, m->created_wall_ms);
	bind_int(stmt, 6, m->attempts);
	bind_int(stmt, 7, m->waits_since_wall_ms);
	bind_text(stmt, 8, m->last_error);
}

/* Parameters that the statement of an operation does not have are ignored. */
static void bind_span(sqlite3_stmt *stmt, const struct store_span *span)
{
	bind_id(stmt, 1, &span->monitor);
	bind_int(stmt, 2, span->from_wall_s);
	bind_int(stmt, 3, span->state);
	bind_text(stmt, 4, span->alert_case);
}

static void bind_sealed(
	const struct sqlite_store *s, sqlite3_stmt *stmt, int i, const struct op *op)
{
	struct sqlite_object_row row = {(uint8_t)op->u.object.kind, op->u.object.id};
	size_t size_bytes = strlen(op->u.object.document);
	uint8_t *sealed = mem_alloc(size_bytes + SEAL_ROOM);
	seal(&s->key, &row, sizeof(row), op->u.object.document, size_bytes, sealed);
	(void)sqlite3_bind_blob64(stmt, i, sealed, size_bytes + SEAL_ROOM, free);
}

/* Replaces the name of a person in COLUMN of TABLE. This reads the whole table. */
static int rename_person(sqlite3 *db, const char *table, const char *column, const struct op *op)
{
	char *sql = mem_printf("UPDATE %s SET %s = replace(%s, ?1, ?2) WHERE instr(%s, ?1)", table,
		column, column, column);
	sqlite3_stmt *stmt = NULL;
	int rc = sqlite3_prepare_v2(db, sql, -1, &stmt, NULL);
	for (int i = 0; rc == SQLITE_OK && i < PERSON_MEMBERS; i++) {
		char *from = person_text(i, op->u.move.from), *to = person_text(i, op->u.move.to);
		bind_text(stmt, 1, from);
		bind_text(stmt, 2, to);
		rc = sqlite_finish(stmt);
		free(from);
		free(to);
	}
	sqlite3_finalize(stmt);
	free(sql);
	return rc;
}

static int apply_person(struct sqlite_store *s, const struct op *op)
{
	static const char *const places[][2] = {{"alert", "document"}, {"event", "document"},
		{"audit", "document"}, {"message", "body"}};
	int rc = SQLITE_OK;
	for (size_t i = 0; rc == SQLITE_OK && i < ARRAY_LEN(places); i++)
		rc = rename_person(s->db[QUEUE_STATE], places[i][0], places[i][1], op);
	return rc;
}

static int apply_expire(sqlite3 *db, const struct op *op)
{
	static const char *const sql[] = {
		"DELETE FROM audit WHERE organization = ?1 AND wall_ms < ?2",
		"UPDATE alert SET document = json_remove(document, '$.comments', '$.past_acts', "
		"'$.acknowledged_by', '$.closed_by', '$.reopened_by') WHERE open = 0 AND "
		"opened_wall_ms < ?2 AND json_extract(document, '$.organization') = ?1 AND "
		"coalesce(json_extract(document, '$.comments'), json_extract(document, "
		"'$.past_acts'), json_extract(document, '$.acknowledged_by'), "
		"json_extract(document, '$.closed_by'), json_extract(document, '$.reopened_by')) "
		"NOT NULL"};
	int rc = SQLITE_OK;
	for (size_t i = 0; rc == SQLITE_OK && i < ARRAY_LEN(sql); i++) {
		sqlite3_stmt *stmt = NULL;
		rc = sqlite3_prepare_v2(db, sql[i], -1, &stmt, NULL);
		if (rc == SQLITE_OK) {
			bind_text(stmt, 1, op->u.audit.organization);
			bind_int(stmt, 2, op->u.audit.wall_ms);
			rc = sqlite_finish(stmt);
		}
		sqlite3_finalize(stmt);
	}
	return rc;
}

static int apply_state(struct sqlite_store *s, struct store_batch *b, const struct op *op)
{
	if (op->kind == OP_PERSON)
		return apply_person(s, op);
	if (op->kind == OP_EXPIRE)
		return apply_expire(s->db[QUEUE_STATE], op);
	sqlite3_stmt *stmt = s->write[op->kind];
	switch (op->kind) {
	case OP_PUT:
	case OP_REMOVE:
		bind_int(stmt, 1, op->u.object.kind);
		bind_id(stmt, 2, &op->u.object.id);
		if (op->kind == OP_REMOVE)
			break;
		bind_text(stmt, 3, op->u.object.name);
		bind_sealed(s, stmt, 4, op);
		break;
	case OP_ALERT:
		bind_alert(stmt, op);
		break;
	case OP_EVENT:
		bind_text(stmt, 1, op->u.event.type);
		bind_id(stmt, 2, &op->u.event.alert);
		bind_int(stmt, 3, op->u.event.wall_ms);
		bind_text(stmt, 4, op->u.event.document);
		break;
	case OP_MESSAGE:
		bind_message(stmt, &op->u.message, b->sequence);
		break;
	case OP_MARK:
		bind_text(stmt, 1, op->u.mark.key);
		bind_int(stmt, 2, op->u.mark.state);
		bind_int(stmt, 3, op->u.mark.attempts);
		bind_text(stmt, 4, op->u.mark.last_error);
		break;
	case OP_BUNDLE:
		bind_text(stmt, 1, op->u.bundle.key);
		bind_id(stmt, 2, &op->u.bundle.id);
		break;
	case OP_REVIVE:
		bind_int(stmt, 2, op->u.revive.wall_ms);
		bind_text(stmt, 1, op->u.revive.key);
		break;
	case OP_FORGET:
		bind_text(stmt, 1, op->u.revive.key);
		break;
	case OP_MOVE:
		bind_text(stmt, 1, op->u.move.from);
		bind_text(stmt, 2, op->u.move.to);
		break;
	case OP_AUDIT:
		bind_int(stmt, 1, op->u.audit.wall_ms);
		bind_text(stmt, 2, op->u.audit.organization);
		bind_id(stmt, 3, &op->u.audit.object);
		bind_text(stmt, 4, op->u.audit.document);
		break;
	case OP_SPAN_END:
	case OP_SPAN_ADD:
	case OP_SPAN_NAME:
		bind_span(stmt, &op->u.span);
		break;
	case OP_BEAT:
		bind_int(stmt, 1, op->u.span.from_wall_s);
		break;
	case OP_SPANS_END:
		break;
	case OP_PERSON:
	case OP_EXPIRE:
	case OP_RESULT:
	case OP_KIND_COUNT:
		ensure(false);
	}
	int rc = sqlite_finish(stmt);
	if (op->kind == OP_EVENT)
		b->sequence = sqlite3_last_insert_rowid(s->db[QUEUE_STATE]);
	return rc;
}

static int apply_result(struct sqlite_store *s, const struct op *op)
{
	const struct store_result *r = &op->u.result;
	int64_t source = 0, monitor = 0;
	int rc = sqlite_number_of_source(s, &r->probe, &r->boot, &source);
	if (rc == SQLITE_OK)
		rc = sqlite_number_of_monitor(s, &r->monitor, &monitor);
	if (rc != SQLITE_OK)
		return rc;
	if (r->late && sqlite_is_packed(s, source, r->sequence))
		return SQLITE_OK; /* the probe repeats it */
	sqlite3_stmt *stmt = s->result[RESULT_ADD];
	bind_int(stmt, 1, source);
	bind_int(stmt, 2, r->sequence);
	bind_int(stmt, 3, monitor);
	bind_int(stmt, 4, r->started_wall_ms);
	bind_int(stmt, 5, r->verdict);
	bind_int(stmt, 6, r->reason);
	bind_int(stmt, 7, r->late);
	bind_text(stmt, 8, r->document);
	return sqlite_finish(stmt);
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
	for (size_t i = 0; rc == SQLITE_OK && i < b->n_ops; i++)
		rc = queue == QUEUE_RESULTS ? apply_result(s, &b->ops[i])
					    : apply_state(s, b, &b->ops[i]);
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
	char sql[200];
	int64_t step_wall_ms = clock_wall_ms() / RECEIVED_STEP_MS * RECEIVED_STEP_MS;
	snprintf(sql, sizeof(sql),
		"INSERT INTO received SELECT %lld, id FROM result WHERE id = (SELECT max(id) FROM "
		"result) " /* by the index; max() with HAVING would read all rows */
		"ON CONFLICT(wall_ms) DO UPDATE SET last_id = excluded.last_id",
		(long long)step_wall_ms);
	return sqlite_run(db, sql);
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

int sqlite_commit(
	void *backend, enum queue_kind queue, struct store_batch *first, char why[WHY_SIZE])
{
	struct sqlite_store *s = backend;
	if (queue == QUEUE_RESULTS && !s->results_indexed) {
		sqlite_index_results(s->db[queue]);
		s->results_indexed = true;
	}
	int rc = commit_once(s, queue, first, why);
	if ((rc & 0xff) == SQLITE_FULL && queue == QUEUE_STATE) {
		/* The writer of results may have given the reserve back a moment ago: there is room then, too. */
		(void)sqlite_release_reserve(s);
		rc = commit_once(s, queue, first, why);
	}
	return rc == SQLITE_OK ? 0 : -1;
}
