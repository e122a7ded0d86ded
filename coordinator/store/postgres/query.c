// SPDX-License-Identifier: MIT
/* Answers queries about state. Filters that are not used are left out of the SQL, and what is given is always a parameter. */
#include "coordinator/store/postgres/results.h"

#include "proto/base/buf.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>

/* A statement that is put together from parts, each with the parameter that it names. */
struct statement {
	struct buf sql;
	struct pg_args args;
};

#define ADD(statement, ...) ensure(buf_printf(&(statement)->sql, __VA_ARGS__) == 0)

static void limit(struct statement *st, int n)
{
	ADD(st, " LIMIT $%d", pg_add_int(&st->args, n));
}

/* SCOPE has an organization in each line. */
static void of_scope(struct statement *st, const char *scope)
{
	if (scope)
		ADD(st, " AND organization = ANY(string_to_array($%d, E'\\n'))",
			pg_add_text(&st->args, scope));
}

static void ask_alerts(struct statement *st, const struct query *q)
{
	ADD(st, "SELECT document FROM alert WHERE true");
	if (q->state != -1)
		ADD(st, q->state ? " AND open" : " AND NOT open");
	if (q->text)
		ADD(st, " AND kind = $%d", pg_add_text(&st->args, q->text));
	if (q->monitor_text)
		ADD(st, " AND monitor_id = $%d", pg_add_text(&st->args, q->monitor_text));
	if (!id_is_zero(&q->before))
		ADD(st, " AND id < $%d", pg_add_id(&st->args, &q->before));
	if (!id_is_zero(&q->bundle))
		ADD(st,
			" AND id IN (SELECT e.alert FROM message m JOIN event e ON e.sequence = "
			"m.sequence WHERE m.bundle = $%d)",
			pg_add_id(&st->args, &q->bundle));
	of_scope(st, q->scope);
	ADD(st, " ORDER BY id DESC");
	limit(st, q->limit);
}

static void ask_alert(struct statement *st, const struct query *q)
{
	struct id ignored;

	if (id_parse(q->text, &ignored) == 0)
		ADD(st, "SELECT document FROM alert WHERE id = $%d",
			pg_add_text(&st->args, q->text));
	else
		ADD(st,
			"SELECT document FROM alert WHERE upper(case_id) = upper($%d) ORDER BY id "
			"DESC",
			pg_add_text(&st->args, q->text));
	limit(st, 1);
}

static void ask_events(struct statement *st, const struct query *q)
{
	ADD(st, "SELECT sequence, type, document FROM event WHERE sequence > $%d ORDER BY sequence",
		pg_add_int(&st->args, q->after_sequence));
	limit(st, q->limit);
}

static void ask_dead(struct statement *st, const struct query *q)
{
	const char *order = q->oldest_first ? "ASC" : "DESC";

	ADD(st, SELECT_MESSAGE "WHERE state = 2");
	if (q->text)
		ADD(st, " AND channel = $%d", pg_add_text(&st->args, q->text));
	if (q->key)
		ADD(st, " AND key = $%d", pg_add_text(&st->args, q->key));
	if (q->after_key) {
		int key = pg_add_text(&st->args, q->after_key);
		int sequence = pg_add_int(&st->args, q->after_sequence);

		ADD(st,
			" AND (sequence, key) %s "
			"(coalesce((SELECT sequence FROM message WHERE key = $%d), $%d), $%d)",
			q->oldest_first ? ">" : "<", key, sequence, key);
	}
	ADD(st, " ORDER BY sequence %s, key %s", order, order);
	limit(st, q->limit);
}

static void ask_audit(struct statement *st, const struct query *q)
{
	ADD(st, "SELECT number, document FROM audit WHERE true");
	of_scope(st, q->scope);
	if (!id_is_zero(&q->before))
		ADD(st, " AND object = $%d", pg_add_id(&st->args, &q->before));
	if (q->after_sequence)
		ADD(st, " AND number < $%d", pg_add_int(&st->args, q->after_sequence));
	ADD(st, " ORDER BY number DESC");
	limit(st, q->limit);
}

#define NAMES_PERSON                                                                               \
	"strpos(document, $1) + strpos(document, $2) + strpos(document, $3) + "                    \
	"strpos(document, $4) > 0"

/* The texts of the person belong to the caller, who frees them after the statement was sent. */
static void ask_person(struct statement *st, const struct query *q, char *text[PERSON_MEMBERS])
{
	for (int i = 0; i < PERSON_MEMBERS; i++)
		(void)pg_add_text(&st->args, text[i] = person_text(i, q->text));
	(void)pg_add_int(&st->args, q->limit);
	ADD(st, "(SELECT true, document FROM alert WHERE " NAMES_PERSON
		" ORDER BY id DESC LIMIT $5) UNION ALL (SELECT false, document FROM audit "
		"WHERE " NAMES_PERSON " ORDER BY number DESC LIMIT $5)");
}

static void ask_spans(struct statement *st, const struct query *q)
{
	(void)pg_add_id(&st->args, &q->spans.monitor);
	(void)pg_add_int(&st->args, q->spans.after);
	(void)pg_add_int(&st->args, q->spans.to_wall_s);
	(void)pg_add_int(&st->args, q->spans.from_wall_s);
	ADD(st, "SELECT number, from_wall_s, to_wall_s, state, alert_case FROM span "
		"WHERE monitor = $1 AND number > $2 AND from_wall_s < $3 "
		"AND (to_wall_s IS NULL OR to_wall_s > $4) ORDER BY number");
	limit(st, q->limit);
}

static void ask_deliveries(struct statement *st, const struct query *q)
{
	ADD(st,
		"SELECT m.channel, m.created_wall_ms, m.state, m.attempts, m.last_error, e.type "
		"FROM event e JOIN message m ON m.sequence = e.sequence WHERE e.alert = $%d "
		"ORDER BY e.sequence, m.channel",
		pg_add_id(&st->args, &q->before));
	limit(st, q->limit);
}

static void ask_objects(struct statement *st, const struct query *q)
{
	(void)pg_add_int(&st->args, q->state);
	(void)pg_add_id(&st->args, &q->before);
	ADD(st, "SELECT id, document FROM object WHERE kind = $1 AND id > $2 ORDER BY id");
	limit(st, q->limit);
}

static void ask(struct statement *st, const struct query *q, char *person[PERSON_MEMBERS])
{
	switch (q->kind) {
	case QUERY_ALERTS:
		ask_alerts(st, q);
		break;
	case QUERY_ALERT:
		ask_alert(st, q);
		break;
	case QUERY_EVENTS:
		ask_events(st, q);
		break;
	case QUERY_DEAD:
		ask_dead(st, q);
		break;
	case QUERY_AUDIT:
		ask_audit(st, q);
		break;
	case QUERY_PERSON:
		ask_person(st, q, person);
		break;
	case QUERY_SPANS:
		ask_spans(st, q);
		break;
	case QUERY_DELIVERIES:
		ask_deliveries(st, q);
		break;
	case QUERY_OBJECTS:
		ask_objects(st, q);
		break;
	case QUERY_RESULTS:
	/* have files of their own */
	case QUERY_HISTORY:
		ensure(false);
	}
}

/* ---- rows */

struct answer {
	const struct postgres_store *store;
	const struct query *query;
	json_t *list;
};

static json_t *document_of(const PGresult *row, int column)
{
	const char *text = pg_text(row, column);

	return row_document(text, text ? strlen(text) : 0);
}

static json_t *object_of(const struct answer *a, const PGresult *row)
{
	struct id id = pg_id(row, 0);
	json_t *document = postgres_unseal(a->store, (enum store_kind)a->query->state, &id, row, 1);

	return row_object(&id, document ? document : json_null());
}

static json_t *delivery_of(const PGresult *row)
{
	struct store_message m = {.channel = pg_text(row, 0),
		.created_wall_ms = pg_int(row, 1),
		.attempts = pg_int(row, 3),
		.last_error = pg_text(row, 4)};

	return row_delivery(&m, (enum message_state)pg_int(row, 2), pg_text(row, 5));
}

static json_t *dead_of(const PGresult *row)
{
	struct store_message m;

	postgres_read_message(row, &m);
	return row_dead(&m);
}

static void take_row(void *answer, const PGresult *row)
{
	const struct answer *a = answer;
	json_t *value = NULL;

	switch (a->query->kind) {
	case QUERY_ALERTS:
	case QUERY_ALERT:
		value = document_of(row, 0);
		break;
	case QUERY_EVENTS:
		value = row_event(pg_int(row, 0), pg_text(row, 1), pg_text(row, 2));
		break;
	case QUERY_DEAD:
		value = dead_of(row);
		break;
	case QUERY_AUDIT:
		value = row_audit(pg_int(row, 0), pg_text(row, 1));
		break;
	case QUERY_PERSON:
		value = row_person(pg_int(row, 0) != 0, pg_text(row, 1));
		break;
	case QUERY_DELIVERIES:
		value = delivery_of(row);
		break;
	case QUERY_SPANS:
		value = row_span(pg_int(row, 0), pg_int(row, 1),
			pg_text(row, 2) ? pg_int(row, 2) : SPAN_LASTS, (int)pg_int(row, 3),
			pg_text(row, 4));
		break;
	case QUERY_OBJECTS:
		value = object_of(a, row);
		break;
	case QUERY_RESULTS:
	case QUERY_HISTORY:
		break;
	}
	(void)json_array_append_new(a->list, value);
}

static json_t *query_state(struct postgres_store *s, const struct query *q)
{
	struct answer answer = {s, q, json_array()};
	struct statement st = {0};
	char *person[PERSON_MEMBERS] = {NULL}, why[WHY_SIZE];

	buf_init(&st.sql, 4096);
	ask(&st, q, person);
	enum pg_end end = pg_ask(
		&s->reader[QUEUE_STATE], buf_text(&st.sql), &st.args, take_row, &answer, why);
	buf_clear(&st.sql);
	for (int i = 0; i < PERSON_MEMBERS; i++)
		free(person[i]);
	if (end == PG_DONE)
		return answer.list;
	json_decref(answer.list);
	return NULL;
}

static json_t *query_once(struct postgres_store *s, const struct query *q)
{
	if (q->kind == QUERY_RESULTS)
		return postgres_query_results(s, &q->results, q->limit);
	if (q->kind == QUERY_HISTORY)
		return postgres_query_history(s, &q->history);
	return query_state(s, q);
}

/* A session that was idle while the server was restarted is noticed by its next query, which is asked once more. */
json_t *postgres_query(void *backend, const struct query *q)
{
	struct postgres_store *s = backend;
	bool results = q->kind == QUERY_RESULTS || q->kind == QUERY_HISTORY;
	const struct pg_session *session = &s->reader[results ? QUEUE_RESULTS : QUEUE_STATE];
	bool idle = session->conn != NULL;
	json_t *list = query_once(s, q);

	return list || !idle || session->conn ? list : query_once(s, q);
}
