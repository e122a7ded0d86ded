// SPDX-License-Identifier: MIT
/* Runs the shared SQL of the state (store/sql.h) on PostgreSQL, and has the statements that
 * differ. */
#include "coordinator/store/postgres/libpq.h"
#include "coordinator/store/postgres/results.h"

#include <stdio.h>

/* ---- reading */

struct row_target {
	sql_row_fn fn;
	void *arg;
};

static void pass_row(void *target, const PGresult *row)
{
	const struct row_target *to = target;

	to->fn(to->arg, row);
}

static int select_rows(void *backend, bool at_start, const char *sql, const struct sql_args *args,
	sql_row_fn fn, void *arg)
{
	struct postgres_store *s = backend;
	struct pg_session *session = at_start ? &s->opener : &s->reader[QUEUE_STATE];
	struct row_target to = {fn, arg};
	char why[WHY_SIZE];

	return pg_query(session, sql, args->value, pass_row, &to, why) == PG_DONE ? 0 : -1;
}

static int64_t column_integer(const void *row, int column)
{
	return pg_int(row, column);
}

static const char *column_text(const void *row, int column)
{
	return pg_text(row, column);
}

static const void *column_bytes(const void *row, int column, size_t *size_bytes)
{
	return pg_bytes(row, column, size_bytes);
}

#define PERSONAL_MEMBERS "'comments', 'past_acts', 'acknowledged_by', 'closed_by', 'reopened_by'"

/* clang-format off */
static const struct sql_dialect dialect = {
	.write[OP_EVENT][0] =
		"WITH next AS (UPDATE counter SET n = n + 1 WHERE name = 'event' RETURNING n) "
		"INSERT INTO event(sequence, type, alert, wall_ms, document, organization) "
		"SELECT n, $1::text, $2::uuid, $3::bigint, $4::text, $5::text "
		"FROM next RETURNING sequence",
	/* The members stay in their order, and are written without blanks, as everywhere. */
	.write[OP_EXPIRE][1] =
		"UPDATE alert SET document = (SELECT '{' || coalesce(string_agg(to_json(key)::text "
		"|| ':' || value::text, ',' ORDER BY n), '') || '}' FROM json_each(document::json) "
		"WITH ORDINALITY AS member(key, value, n) WHERE key NOT IN (" PERSONAL_MEMBERS ")) "
		"WHERE organization = $1 AND NOT open AND opened_wall_ms < $2 "
		"AND document::jsonb ?| ARRAY[" PERSONAL_MEMBERS "]",
	.write[OP_MIN_VERSION][0] = "SELECT require_version($1::int)",
	/* postgres_send_op() adds $2. */
	.write[OP_BEAT][0] = "UPDATE node SET beat_wall_s = $1 WHERE id = $2",
	.write[OP_SPANS_END][0] =
		"UPDATE span SET to_wall_s = greatest(from_wall_s, "
		"(SELECT max(beat_wall_s) FROM node)) WHERE to_wall_s IS NULL",
	.in_scope = "organization = ANY(string_to_array($1, E'\\n'))",
	.has_case_id = "upper(case_id) = upper($1)",
	.last_sequence = "SELECT n FROM counter WHERE name = 'event'",
	.select = select_rows,
	.integer = column_integer,
	.text = column_text,
	.bytes = column_bytes,
};
/* clang-format on */

struct sql_reader postgres_start_reader(void *backend)
{
	return (struct sql_reader){
		&dialect, backend, &((struct postgres_store *)backend)->key, true};
}

static json_t *query_once(struct postgres_store *s, const struct query *q)
{
	if (q->kind == QUERY_RESULTS)
		return postgres_query_results(s, &q->results, q->limit);
	if (q->kind == QUERY_HISTORY)
		return postgres_query_history(s, &q->history);
	return sql_query(&(struct sql_reader){&dialect, s, &s->key, false}, q);
}

/* If the server restarted while the session was idle, the next query fails, so it is retried
 * once. */
json_t *postgres_query(void *backend, const struct query *q)
{
	struct postgres_store *s = backend;
	bool results = q->kind == QUERY_RESULTS || q->kind == QUERY_HISTORY;
	const struct pg_session *session = &s->reader[results ? QUEUE_RESULTS : QUEUE_STATE];
	bool idle = session->conn != NULL;
	json_t *list = query_once(s, q);

	return list || !idle || session->conn ? list : query_once(s, q);
}

/* ---- writing. Statements are sent without waiting for their results. */

#define NAME_SIZE 32

static const char *statement_name(char name[NAME_SIZE], int kind, int i)
{
	snprintf(name, NAME_SIZE, "o%d_%d", kind, i);
	return name;
}

static int prepare(struct pg_session *s, const char *name, const char *sql, char why[WHY_SIZE])
{
	enum pg_end end = PG_DONE;
	bool lost = false;
	PGresult *result;

	if (!libpq.PQsendPrepare(s->conn, name, sql, 0, NULL))
		return -1;
	while ((result = pg_next(s, &lost, why))) {
		end = end == PG_DONE ? pg_end_of(result, why) : end;
		libpq.PQclear(result);
	}
	return lost || end != PG_DONE ? -1 : 0;
}

int postgres_prepare(struct pg_session *s, char why[WHY_SIZE])
{
	char name[NAME_SIZE];
	const char *sql;

	for (int kind = 0; kind < OP_KIND_COUNT && !s->prepared; kind++)
		for (int i = 0; (sql = sql_statement(&dialect, (enum op_kind)kind, i)); i++)
			if (prepare(s, statement_name(name, kind, i), sql, why) == -1)
				return -1;
	s->prepared = true;
	return 0;
}

int postgres_count_statements(const struct op *op)
{
	int n = 0;

	while (sql_statement(&dialect, op->kind, n))
		n++;
	return n;
}

int postgres_send_op(struct postgres_store *s, const struct op *op, bool after_event)
{
	struct sql_args args = {0};
	char name[NAME_SIZE];
	const char *sql;
	int rc = 0;

	sql_add_op(&args, op, &s->key, after_event);
	if (op->kind == OP_BEAT)
		sql_add_int(&args, s->node);
	for (int i = 0; rc == 0 && (sql = sql_statement(&dialect, op->kind, i)); i++)
		rc = pg_send_prepared(&s->writer[QUEUE_STATE],
			statement_name(name, (int)op->kind, i), sql, args.value);
	sql_args_clear(&args);
	return rc;
}
