// SPDX-License-Identifier: MIT
/* Runs the shared SQL of the state (store/sql.h) on SQLite, and has the statements that differ. */
#include "coordinator/store/sqlite/sqlite.h"

#include "proto/base/buf.h"
#include "proto/base/mem.h"

#include <ctype.h>
#include <string.h>

/* ---- statements */

/* Appends the first token or character of SQL in SQLite's spelling. Returns the rest. */
static const char *translate(struct buf *out, const char *sql)
{
	static const char *const words[][2] = {
		{"strpos(", "instr("}, {"greatest(", "max("},
		{"= true", "= 1"}, /* the condition of a partial index has to match literally */
	};

	for (size_t i = 0; i < ARRAY_LEN(words); i++)
		if (*sql == words[i][0][0] && strncmp(sql, words[i][0], strlen(words[i][0])) == 0) {
			ensure(buf_add(out, words[i][1], strlen(words[i][1])) == 0);
			return sql + strlen(words[i][0]);
		}
	if (sql[0] == ':' && sql[1] == ':') /* a cast: values are bound with their types */
		return sql + 2 + strspn(sql + 2, "abcdefghijklmnopqrstuvwxyz");
	/* SQLite would number $2 and $1 in the order in which they appear. */
	ensure(buf_add(out, sql[0] == '$' && isdigit((unsigned char)sql[1]) ? "?" : sql, 1) == 0);
	return sql + 1;
}

/* Prepares a statement of sql.h. Returns SQLite's code. */
static int sqlite_prepare_shared(sqlite3 *db, const char *sql, sqlite3_stmt **out)
{
	struct buf own;

	buf_init(&own, 2 * strlen(sql));
	while (*sql)
		sql = translate(&own, sql);
	int rc = sqlite3_prepare_v2(db, buf_text(&own), -1, out, NULL);
	buf_clear(&own);
	return rc;
}

static int bind_args(sqlite3_stmt *stmt, const struct sql_args *a)
{
	int rc = SQLITE_OK;

	for (int i = 1; rc == SQLITE_OK && i <= sqlite3_bind_parameter_count(stmt); i++) {
		const struct sql_value *v = &a->value[i - 1];
		rc = v->type == SQL_INT ? sqlite3_bind_int64(stmt, i, v->number)
		     : v->type == SQL_TEXT
			     ? sqlite3_bind_text(stmt, i, v->data, -1, SQLITE_STATIC)
			     : sqlite3_bind_blob64(stmt, i, v->data, v->size_bytes, SQLITE_STATIC);
	}
	return rc;
}

/* ---- reading */

static int each_row(struct sqlite_store *s, sqlite3 *db, const char *sql,
	const struct sql_args *args, sql_row_fn fn, void *arg)
{
	sqlite3_stmt *stmt = NULL;

	sqlite_lock(db);
	int rc = sqlite_prepare_shared(db, sql, &stmt);
	if (rc == SQLITE_OK && (rc = bind_args(stmt, args)) == SQLITE_OK)
		while ((rc = sqlite3_step(stmt)) == SQLITE_ROW)
			fn(arg, &stmt);
	sqlite3_finalize(stmt);
	sqlite_unlock(db);
	sqlite_log_damage(s, rc);
	return rc == SQLITE_DONE ? 0 : -1;
}

static int select_rows(void *backend, bool at_start, const char *sql, const struct sql_args *args,
	sql_row_fn fn, void *arg)
{
	struct sqlite_store *s = backend;

	if (!at_start || !s->folder)
		return each_row(s, s->reader[QUEUE_STATE], sql, args, fn, arg);
	sqlite3 *db = sqlite_open_reader(s, QUEUE_STATE);
	int rc = db ? each_row(s, db, sql, args, fn, arg) : -1;
	sqlite3_close(db);
	return rc;
}

static sqlite3_stmt *statement_of(const void *row)
{
	return *(sqlite3_stmt *const *)row;
}

static int64_t column_integer(const void *row, int column)
{
	return sqlite3_column_int64(statement_of(row), column);
}

static const char *column_text(const void *row, int column)
{
	return (const char *)sqlite3_column_text(statement_of(row), column);
}

static const void *column_bytes(const void *row, int column, size_t *size_bytes)
{
	const void *bytes = sqlite3_column_blob(statement_of(row), column);

	*size_bytes = (size_t)sqlite3_column_bytes(statement_of(row), column);
	return bytes;
}

/* clang-format off */
static const struct sql_dialect dialect = {
	/* The number of an event is the number of its row: SQLite takes the next one. Nobody may
	 * delete the newest event. */
	.write[OP_EVENT][0] =
		"INSERT INTO event(type, alert, wall_ms, document, organization) "
		"VALUES($1, $2, $3, $4, $5)",
	.write[OP_EXPIRE][1] =
		"UPDATE alert SET document = json_remove(document, '$.comments', '$.past_acts', "
		"'$.acknowledged_by', '$.closed_by', '$.reopened_by') "
		"WHERE organization = $1 AND NOT open AND opened_wall_ms < $2 AND coalesce("
		"json_extract(document, '$.comments'), json_extract(document, '$.past_acts'), "
		"json_extract(document, '$.acknowledged_by'), json_extract(document, '$.closed_by'), "
		"json_extract(document, '$.reopened_by')) NOT NULL",
	/* A pragma has no parameters: see sqlite_require_version(). */
	.write[OP_MIN_VERSION][0] = "",
	.write[OP_BEAT][0] = "UPDATE beat SET wall_s = $1",
	.write[OP_SPANS_END][0] =
		"UPDATE span SET to_wall_s = max(from_wall_s, (SELECT wall_s FROM beat)) "
		"WHERE to_wall_s IS NULL",
	/* The lines become a JSON array. Backslashes are replaced first, so that only a line break
	 * matches \n. */
	.in_scope = "organization IN (SELECT value FROM json_each('[' || replace(replace("
		"json_quote($1), '\\\\', '\\u005c'), '\\n', '\",\"') || ']'))",
	.has_case_id = "case_id = $1",
	.last_sequence = "SELECT coalesce(max(sequence), 0) FROM event",
	.plain_objects = true,
	.select = select_rows,
	.integer = column_integer,
	.text = column_text,
	.bytes = column_bytes,
};
/* clang-format on */

struct sql_reader sqlite_start_reader(void *backend)
{
	return (struct sql_reader){&dialect, backend, &((struct sqlite_store *)backend)->key, true};
}

json_t *sqlite_query(void *backend, const struct query *q)
{
	struct sqlite_store *s = backend;
	sqlite3 *db = s->reader[QUEUE_RESULTS];

	if (q->kind != QUERY_HISTORY && q->kind != QUERY_RESULTS)
		return sql_query(&(struct sql_reader){&dialect, s, &s->key, false}, q);
	sqlite_lock(db);
	json_t *list = q->kind == QUERY_HISTORY ? sqlite_query_history(s, &q->history)
						: sqlite_query_results(s, &q->results, q->limit);
	sqlite_unlock(db);
	return list;
}

static void read_region_cb(void *region, const struct id *id UNUSED, const json_t *probe)
{
	mem_set(region, json_string_value(json_object_get(probe, "region")));
}

char *sqlite_region_of(struct sqlite_store *s, const struct id *probe)
{
	static const struct id witness = STORE_WITNESS_ID;
	struct sql_reader reader = sqlite_start_reader(s);
	char *region = NULL;

	if (id_equal(probe, &witness))
		return mem_strdup(STORE_WITNESS_REGION);
	if (s->db[QUEUE_STATE]) /* a backup's copy of results.db has no state beside it */
		(void)sql_each_object(&reader, STORE_PROBE, probe, read_region_cb, &region);
	return region;
}

/* ---- writing */

int sqlite_prepare_state(struct sqlite_store *s)
{
	const char *sql;

	for (int kind = 0; kind < OP_KIND_COUNT; kind++)
		for (int i = 0; (sql = sql_statement(&dialect, (enum op_kind)kind, i)); i++)
			if (sqlite_prepare_shared(s->db[QUEUE_STATE], sql, &s->write[kind][i]) !=
				SQLITE_OK)
				return -1;
	return 0;
}

int sqlite_apply_state(struct sqlite_store *s, struct store_batch *b, const struct op *op)
{
	struct sql_args args = {0};
	int rc = SQLITE_OK;

	if (op->kind == OP_MIN_VERSION)
		return sqlite_require_version(s->db[QUEUE_STATE], op->u.min_version);
	sql_add_op(&args, op, &s->key, b->sequence != 0);
	for (int i = 0; rc == SQLITE_OK && i < OP_STATEMENTS_MAX && s->write[op->kind][i]; i++)
		if ((rc = bind_args(s->write[op->kind][i], &args)) == SQLITE_OK)
			rc = sqlite_finish(s->write[op->kind][i]);
	sql_args_clear(&args);
	if (op->kind == OP_EVENT)
		b->sequence = sqlite3_last_insert_rowid(s->db[QUEUE_STATE]);
	return rc;
}
