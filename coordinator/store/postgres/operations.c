// SPDX-License-Identifier: MIT
/* The statements that write the operations of a batch. They are sent without waiting for their results. */
#include "coordinator/store/postgres/libpq.h"
#include "coordinator/store/postgres/postgres.h"

#include "proto/base/mem.h"
#include "proto/base/utf8.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define LAST_EVENT "(SELECT n FROM counter WHERE name = 'event')"

static const char *const write_sql[OP_KIND_COUNT] = {
	[OP_PUT] = "INSERT INTO object VALUES($1, $2, $3, $4) "
		   "ON CONFLICT(kind, id) DO UPDATE SET name = $3, document = $4",
	[OP_REMOVE] = "DELETE FROM object WHERE kind = $1 AND id = $2",
	[OP_ALERT] = "INSERT INTO alert VALUES($1, $2, $3, $4, $5, $6, "
		     "$7::text::json->>'organization', $7) "
		     "ON CONFLICT(id) DO UPDATE SET case_id = $2, open = $3, opened_wall_ms = $4, "
		     "kind = $5, monitor_id = $6, organization = excluded.organization, "
		     "document = $7",
	[OP_EVENT] =
		"WITH next AS (UPDATE counter SET n = n + 1 WHERE name = 'event' RETURNING n) "
		"INSERT INTO event SELECT n, $1::text, $2::uuid, $3::bigint, $4::text FROM next "
		"RETURNING sequence",
	/* -1 stands for the number of the event before it. */
	[OP_MESSAGE] =
		"INSERT INTO message(key, sequence, channel, body, created_wall_ms, state, "
		"attempts, waits_since_wall_ms, last_error) VALUES($1, "
		"coalesce(nullif($2::bigint, -1), " LAST_EVENT "), $3, $4, $5, 0, $6, $7, $8)",
	[OP_BUNDLE] = "UPDATE message SET bundle = $2 WHERE key = $1",
	/* A message that was stored without a text gets that of its event. */
	[OP_REVIVE] = "UPDATE message SET state = 0, attempts = 0, waits_since_wall_ms = $2, "
		      "last_error = NULL, bundle = NULL, body = " MESSAGE_BODY
		      " WHERE key = $1 AND state = 2",
	[OP_FORGET] = "DELETE FROM message WHERE key = $1 AND state = 2",
	[OP_MOVE] = "UPDATE message SET channel = $2 WHERE channel = $1 AND state IN (0, 2, 3)",
	[OP_AUDIT] = "INSERT INTO audit(wall_ms, organization, object, document) "
		     "VALUES($1, $2, $3, $4)",
	/* After a clock was set back, a span may end before it has begun: it is empty then. */
	[OP_SPAN_END] = "UPDATE span SET to_wall_s = greatest(from_wall_s, $2) "
			"WHERE monitor = $1 AND to_wall_s IS NULL AND state <> $3",
	[OP_SPAN_ADD] =
		"INSERT INTO span SELECT $1::uuid, "
		"1 + coalesce((SELECT max(number) FROM span WHERE monitor = $1), 0), "
		"$2::bigint, NULL, $3::smallint, $4::text "
		"WHERE NOT EXISTS (SELECT 1 FROM span WHERE monitor = $1 AND to_wall_s IS NULL)",
	[OP_SPAN_NAME] = "UPDATE span SET alert_case = $2 "
			 "WHERE monitor = $1 AND to_wall_s IS NULL AND alert_case IS NULL",
	[OP_BEAT] = "UPDATE node SET beat_wall_s = $1 WHERE id = $2",
	[OP_SPANS_END] = "UPDATE span SET to_wall_s = greatest(from_wall_s, "
			 "(SELECT max(beat_wall_s) FROM node)) WHERE to_wall_s IS NULL",
	/* A message that was sent is kept without its text for some days. */
	[OP_MARK] = "UPDATE message SET state = $2::smallint, attempts = $3, last_error = $4, "
		    "body = CASE WHEN $2::smallint = 1 THEN '' ELSE body END WHERE key = $1",
};

#define NAMED(column)                                                                              \
	"strpos(" column ", $1) + strpos(" column ", $3) + strpos(" column ", $5) + "              \
	"strpos(" column ", $7) > 0"
#define RENAME(table, column)                                                                      \
	"UPDATE " table " SET " column " = replace(replace(replace(replace(" column                \
	", $1, $2), $3, $4), $5, $6), $7, $8) WHERE " NAMED(column)
/* Replace the name of a person. Each reads a whole table. */
static const char *const person_sql[] = {RENAME("alert", "document"), RENAME("event", "document"),
	RENAME("audit", "document"), RENAME("message", "body")};

/* The members stay in their order, and are written without blanks, as everywhere. */
static const char *const expire_sql[] = {
	"DELETE FROM audit WHERE organization = $1 AND wall_ms < $2",
	"UPDATE alert SET document = (SELECT '{' || coalesce(string_agg(to_json(key)::text || ':' "
	"|| value::text, ',' ORDER BY n), '') || '}' FROM json_each(document::json) WITH "
	"ORDINALITY AS member(key, value, n) WHERE key NOT IN ('comments', 'past_acts', "
	"'acknowledged_by', 'closed_by', 'reopened_by')) WHERE NOT open AND opened_wall_ms < $2 "
	"AND organization = $1 AND document::jsonb ?| ARRAY['comments', 'past_acts', "
	"'acknowledged_by', 'closed_by', 'reopened_by']",
};

int postgres_prepare(struct pg_session *s, char why[WHY_SIZE])
{
	char name[16];
	bool lost = false;

	for (int i = 0; i < OP_KIND_COUNT && !s->prepared; i++) {
		PGresult *result;
		enum pg_end end = PG_DONE;
		snprintf(name, sizeof(name), "o%d", i);
		if (!write_sql[i])
			continue;
		if (!libpq.PQsendPrepare(s->conn, name, write_sql[i], 0, NULL))
			return -1;
		while ((result = pg_next(s, &lost, why))) {
			end = end == PG_DONE ? pg_end_of(result, why) : end;
			libpq.PQclear(result);
		}
		if (lost || end != PG_DONE)
			return -1;
	}
	s->prepared = true;
	return 0;
}

/* ---- parameters */

static void add_object(
	const struct postgres_store *s, struct pg_args *a, const struct op *op, void **owned)
{
	struct postgres_object_row row = {(uint8_t)op->u.object.kind, op->u.object.id};

	(void)pg_add_int(a, op->u.object.kind);
	(void)pg_add_id(a, &op->u.object.id);
	if (op->kind == OP_REMOVE)
		return;
	size_t size_bytes = strlen(op->u.object.document);
	uint8_t *sealed = *owned = mem_alloc(size_bytes + SEAL_ROOM);
	seal(&s->key, &row, sizeof(row), op->u.object.document, size_bytes, sealed);
	(void)pg_add_text(a, op->u.object.name);
	(void)pg_add_bytes(a, sealed, size_bytes + SEAL_ROOM);
}

static void add_alert(struct pg_args *a, const struct op *op)
{
	(void)pg_add_id(a, &op->u.alert.id);
	(void)pg_add_text(a, op->u.alert.case_id);
	(void)pg_add_int(a, op->u.alert.open);
	(void)pg_add_int(a, op->u.alert.opened_wall_ms);
	(void)pg_add_text(a, op->u.alert.kind);
	(void)pg_add_text(a, op->u.alert.monitor_id);
	(void)pg_add_text(a, op->u.alert.document);
}

/* What a server has said, for example as its reason to refuse a message, need not be UTF-8. */
static void add_foreign_text(struct pg_args *a, const char *text, void **owned)
{
	(void)pg_add_text(a, text ? (*owned = utf8_clean(text, strlen(text), strlen(text))) : NULL);
}

static void add_message(
	struct pg_args *a, const struct store_message *m, bool after_event, void **owned)
{
	(void)pg_add_text(a, m->key);
	(void)pg_add_int(a, m->sequence || !after_event ? m->sequence : -1);
	(void)pg_add_text(a, m->channel);
	(void)pg_add_text(a, m->body);
	(void)pg_add_int(a, m->created_wall_ms);
	(void)pg_add_int(a, m->attempts);
	(void)pg_add_int(a, m->waits_since_wall_ms);
	add_foreign_text(a, m->last_error, owned);
}

static void add_span(struct pg_args *a, const struct op *op)
{
	(void)pg_add_id(a, &op->u.span.monitor);
	if (op->kind == OP_SPAN_NAME) {
		(void)pg_add_text(a, op->u.span.alert_case);
		return;
	}
	(void)pg_add_int(a, op->u.span.from_wall_s);
	(void)pg_add_int(a, op->u.span.state);
	if (op->kind == OP_SPAN_ADD)
		(void)pg_add_text(a, op->u.span.alert_case);
}

/* Puts the parameters of OP into A. OWNED gets memory that the caller frees. */
static void add_args(const struct postgres_store *s, struct pg_args *a, const struct op *op,
	bool after_event, void **owned)
{
	switch (op->kind) {
	case OP_PUT:
	case OP_REMOVE:
		add_object(s, a, op, owned);
		break;
	case OP_ALERT:
		add_alert(a, op);
		break;
	case OP_EVENT:
		(void)pg_add_text(a, op->u.event.type);
		(void)pg_add_id(a, &op->u.event.alert);
		(void)pg_add_int(a, op->u.event.wall_ms);
		(void)pg_add_text(a, op->u.event.document);
		break;
	case OP_MESSAGE:
		add_message(a, &op->u.message, after_event, owned);
		break;
	case OP_MARK:
		(void)pg_add_text(a, op->u.mark.key);
		(void)pg_add_int(a, op->u.mark.state);
		(void)pg_add_int(a, op->u.mark.attempts);
		add_foreign_text(a, op->u.mark.last_error, owned);
		break;
	case OP_BUNDLE:
		(void)pg_add_text(a, op->u.bundle.key);
		(void)pg_add_id(a, &op->u.bundle.id);
		break;
	case OP_REVIVE:
	case OP_FORGET:
		(void)pg_add_text(a, op->u.revive.key);
		if (op->kind == OP_REVIVE)
			(void)pg_add_int(a, op->u.revive.wall_ms);
		break;
	case OP_MOVE:
		(void)pg_add_text(a, op->u.move.from);
		(void)pg_add_text(a, op->u.move.to);
		break;
	case OP_AUDIT:
		(void)pg_add_int(a, op->u.audit.wall_ms);
		(void)pg_add_text(a, op->u.audit.organization);
		(void)pg_add_id(a, &op->u.audit.object);
		(void)pg_add_text(a, op->u.audit.document);
		break;
	case OP_SPAN_END:
	case OP_SPAN_ADD:
	case OP_SPAN_NAME:
		add_span(a, op);
		break;
	case OP_BEAT:
		(void)pg_add_int(a, op->u.span.from_wall_s);
		(void)pg_add_int(a, s->node);
		break;
	case OP_SPANS_END:
		break;
	case OP_PERSON:
	case OP_EXPIRE:
	case OP_RESULT:
	case OP_KIND_COUNT:
		ensure(false);
	}
}

/* ---- sending */

static int send_person(struct pg_session *s, const struct op *op)
{
	char *text[2 * PERSON_MEMBERS];
	struct pg_args args = {0};
	int rc = 0;

	for (int i = 0; i < PERSON_MEMBERS; i++) {
		text[2 * i] = person_text(i, op->u.move.from);
		text[2 * i + 1] = person_text(i, op->u.move.to);
	}
	for (size_t i = 0; i < ARRAY_LEN(text); i++)
		(void)pg_add_text(&args, text[i]);
	for (size_t i = 0; rc == 0 && i < ARRAY_LEN(person_sql); i++)
		rc = pg_send(s, person_sql[i], &args);
	for (size_t i = 0; i < ARRAY_LEN(text); i++)
		free(text[i]);
	return rc;
}

static int send_expire(struct pg_session *s, const struct op *op)
{
	struct pg_args args = {0};
	int rc = 0;

	(void)pg_add_text(&args, op->u.audit.organization);
	(void)pg_add_int(&args, op->u.audit.wall_ms);
	for (size_t i = 0; rc == 0 && i < ARRAY_LEN(expire_sql); i++)
		rc = pg_send(s, expire_sql[i], &args);
	return rc;
}

int postgres_count_statements(const struct op *op)
{
	return op->kind == OP_PERSON   ? (int)ARRAY_LEN(person_sql)
	       : op->kind == OP_EXPIRE ? (int)ARRAY_LEN(expire_sql)
				       : 1;
}

int postgres_send_op(struct postgres_store *s, const struct op *op, bool after_event)
{
	struct pg_session *session = &s->writer[QUEUE_STATE];
	struct pg_args a = {0};
	void *owned = NULL;
	char name[16];

	if (op->kind == OP_PERSON)
		return send_person(session, op);
	if (op->kind == OP_EXPIRE)
		return send_expire(session, op);
	add_args(s, &a, op, after_event, &owned);
	snprintf(name, sizeof(name), "o%d", op->kind);
	int sent =
		libpq.PQsendQueryPrepared(session->conn, name, a.n, a.value, a.length, a.format, 1);
	free(owned);
	return sent ? 0 : -1;
}
