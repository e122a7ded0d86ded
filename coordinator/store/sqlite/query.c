// SPDX-License-Identifier: MIT
/*
 * The reading half of the SQLite backend: queries on the connection of a reader, and walks through a table at the start,
 * each on a new connection. Both see only what was committed.
 */
#include "coordinator/store/sqlite/sqlite.h"

#include "proto/base/mem.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const char *column_text(sqlite3_stmt *stmt, int column)
{
	return (const char *)sqlite3_column_text(stmt, column);
}

static json_t *column_document(sqlite3_stmt *stmt, int column)
{
	const char *text = sqlite3_column_blob(stmt, column);
	return row_document(text, (size_t)sqlite3_column_bytes(stmt, column));
}

static struct id column_id(sqlite3_stmt *stmt, int column)
{
	struct id id = {0};
	if (sqlite3_column_bytes(stmt, column) >= (int)sizeof(id))
		memcpy(&id, sqlite3_column_blob(stmt, column), sizeof(id));
	return id;
}

/* The document of the object ID; NULL: it cannot be decrypted. Documents that schema 1 has stored are not encrypted: they
 * begin with a brace. */
static json_t *column_sealed(const struct sqlite_store *s, enum store_kind kind,
	const struct id *id, sqlite3_stmt *stmt, int column)
{
	struct sqlite_object_row row = {(uint8_t)kind, *id};
	const uint8_t *sealed = sqlite3_column_blob(stmt, column);
	size_t size_bytes = (size_t)sqlite3_column_bytes(stmt, column);
	if (size_bytes > 0 && sealed[0] == '{')
		return column_document(stmt, column);
	char *text = mem_alloc(size_bytes + 1);
	int64_t n = unseal(&s->key, &row, sizeof(row), sealed, size_bytes, text);
	json_t *document = n == -1 ? NULL : row_document(text, (size_t)n);
	free(text);
	return document;
}

static void bind_id(sqlite3_stmt *stmt, int i, const struct id *id)
{
	(void)sqlite3_bind_blob(stmt, i, id, sizeof(*id), SQLITE_STATIC);
}

static void bind_text(sqlite3_stmt *stmt, int i, const char *text)
{
	(void)sqlite3_bind_text(stmt, i, text, -1, SQLITE_STATIC);
}

static void read_message(sqlite3_stmt *stmt, struct store_message *m)
{
	m->sequence = sqlite3_column_int64(stmt, 0);
	m->channel = column_text(stmt, 1);
	m->key = column_text(stmt, 2);
	m->body = column_text(stmt, 3);
	m->created_wall_ms = sqlite3_column_int64(stmt, 4);
	m->attempts = sqlite3_column_int64(stmt, 5);
	m->waits_since_wall_ms = sqlite3_column_int64(stmt, 6);
	m->last_error = column_text(stmt, 7);
	m->bundle = column_id(stmt, 8);
	m->claimed = sqlite3_column_int(stmt, 9) == OUTBOX_CLAIMED;
}

#define SELECT_MESSAGE                                                                             \
	"SELECT sequence, channel, key, " MESSAGE_BODY                                             \
	", created_wall_ms, attempts, waits_since_wall_ms, "                                       \
	"last_error, bundle, state "                                                               \
	"FROM message "

/* ---- queries: their SQL, their parameters, and the rows of the answer */

/* One of the organizations in ?5, each in its line, is in COLUMN. */
#define OF_SCOPE(column)                                                                           \
	" AND instr(char(10) || ?5 || char(10), char(10) || " column " || char(10)) > 0"

/* Filters that are not used are left out of the SQL, so that SQLite chooses the right index. */
static void alerts_sql(const struct query *q, char *sql, size_t size_bytes)
{
	snprintf(sql, size_bytes,
		"SELECT document FROM alert WHERE 1%s%s%s%s%s%s ORDER BY id DESC LIMIT ?4",
		q->state == -1 ? ""
		: q->state     ? " AND open = 1"
			       : " AND open = 0",
		q->text ? " AND kind = ?1" : "", q->monitor_text ? " AND monitor_id = ?2" : "",
		id_is_zero(&q->before) ? "" : " AND id < ?3",
		q->scope ? OF_SCOPE("json_extract(document, '$.organization')") : "",
		id_is_zero(&q->bundle)
			? ""
			: " AND id IN (SELECT event.alert FROM message JOIN event ON "
			  "event.sequence = message.sequence WHERE message.bundle = ?6)");
}

/* Parameters: ?1 is the channel, ?2 the key, ?5 and ?6 the key and the sequence of the cursor. */
static void dead_sql(const struct query *q, char *sql, size_t size_bytes)
{
	const char *order = q->oldest_first ? "ASC" : "DESC";

	snprintf(sql, size_bytes,
		SELECT_MESSAGE "WHERE state = 2%s%s%s%s%s ORDER BY sequence %s, key %s LIMIT ?4",
		q->text ? " AND channel = ?1" : "", q->key ? " AND key = ?2" : "",
		q->after_key ? " AND (sequence, key) " : "",
		!q->after_key     ? ""
		: q->oldest_first ? ">"
				  : "<",
		q->after_key ? " (coalesce((SELECT sequence FROM message WHERE key = ?5), ?6), ?5)"
			     : "",
		order, order);
}

static void audit_sql(const struct query *q, char *sql, size_t size_bytes)
{
	snprintf(sql, size_bytes,
		"SELECT number, document FROM audit WHERE 1%s%s%s ORDER BY number DESC LIMIT ?4",
		q->scope ? OF_SCOPE("organization") : "",
		id_is_zero(&q->before) ? "" : " AND object = ?3",
		q->after_sequence ? " AND number < ?2" : "");
}

/* ?11 … ?14 are the texts that person_text() makes. */
#define NAMES_PERSON                                                                               \
	"(instr(document, ?11) OR instr(document, ?12) OR instr(document, ?13) OR "                \
	"instr(document, "                                                                         \
	"?14))"
#define PERSON_SQL                                                                                 \
	"SELECT * FROM (SELECT 1, document FROM alert WHERE " NAMES_PERSON                         \
	" ORDER BY id DESC LIMIT ?4) UNION ALL SELECT * FROM (SELECT 0, document FROM audit "      \
	"WHERE " NAMES_PERSON " ORDER BY number DESC LIMIT ?4)"

static const char *query_sql(const struct query *q, char *sql, size_t size_bytes)
{
	struct id id;
	switch (q->kind) {
	case QUERY_ALERTS:
		alerts_sql(q, sql, size_bytes);
		return sql;
	case QUERY_ALERT:
		if (id_parse(q->text, &id) == 0)
			return "SELECT document FROM alert WHERE id = ?3 LIMIT ?4";
		return "SELECT document FROM alert WHERE case_id = ?1 ORDER BY id DESC LIMIT ?4";
	case QUERY_EVENTS:
		return "SELECT sequence, type, document FROM event WHERE sequence > ?2 ORDER BY "
		       "sequence LIMIT ?4";
	case QUERY_DEAD:
		dead_sql(q, sql, size_bytes);
		return sql;
	case QUERY_AUDIT:
		audit_sql(q, sql, size_bytes);
		return sql;
	case QUERY_PERSON:
		return PERSON_SQL;
	case QUERY_SPANS:
		return "SELECT number, from_wall_s, to_wall_s, state, alert_case FROM span "
		       "WHERE monitor = ?3 AND number > ?2 AND from_wall_s < ?6 "
		       "AND (to_wall_s IS NULL OR to_wall_s > ?5) ORDER BY number LIMIT ?4";
	case QUERY_DELIVERIES:
		return "SELECT m.channel, m.created_wall_ms, m.state, m.attempts, m.last_error, "
		       "e.type FROM event e JOIN message m ON m.state IN (0, 1, 2, 3) AND "
		       "m.sequence = e.sequence WHERE e.alert = ?3 ORDER BY e.sequence, m.channel "
		       "LIMIT ?4";
	case QUERY_OBJECTS:
		return "SELECT id, document FROM object WHERE kind = ?2 AND id > ?3 ORDER BY id "
		       "LIMIT ?4";
	case QUERY_RESULTS:
	/* have files of their own */
	case QUERY_HISTORY:
		break;
	}
	return NULL;
}

static void bind_spans(sqlite3_stmt *stmt, const struct span_filter *f)
{
	(void)sqlite3_bind_int64(stmt, 2, f->after);
	(void)sqlite3_bind_int64(stmt, 5, f->from_wall_s);
	(void)sqlite3_bind_int64(stmt, 6, f->to_wall_s);
}

/* Binds the parameters of Q. The statement uses the memory of ID until it is finalized. */
static void query_bind(sqlite3_stmt *stmt, const struct query *q, struct id *id)
{
	*id = q->kind == QUERY_SPANS ? q->spans.monitor : q->before;
	if (q->kind == QUERY_ALERT && id_parse(q->text, id) == -1)
		memset(id, 0, sizeof(*id));
	if (q->text)
		bind_text(stmt, 1, q->text);
	if (q->after_key) {
		bind_text(stmt, 5, q->after_key);
		(void)sqlite3_bind_int64(stmt, 6, q->after_sequence);
	}
	if (q->scope)
		bind_text(stmt, 5, q->scope);
	if (q->kind == QUERY_EVENTS || q->kind == QUERY_AUDIT)
		(void)sqlite3_bind_int64(stmt, 2, q->after_sequence);
	else if (q->key)
		bind_text(stmt, 2, q->key);
	else if (q->monitor_text)
		bind_text(stmt, 2, q->monitor_text);
	bind_id(stmt, 3, id);
	if (q->kind == QUERY_ALERTS)
		bind_id(stmt, 6, &q->bundle);
	(void)sqlite3_bind_int(stmt, 4, q->limit);
	for (int i = 0; q->kind == QUERY_PERSON && i < PERSON_MEMBERS; i++)
		(void)sqlite3_bind_text(stmt, 11 + i, person_text(i, q->text), -1, free);
	if (q->kind == QUERY_SPANS)
		bind_spans(stmt, &q->spans);
	if (q->kind == QUERY_OBJECTS)
		(void)sqlite3_bind_int(stmt, 2, q->state);
}

static json_t *object_row(const struct sqlite_store *s, sqlite3_stmt *stmt, const struct query *q)
{
	struct id id = column_id(stmt, 0);
	json_t *document = column_sealed(s, (enum store_kind)q->state, &id, stmt, 1);
	return row_object(&id, document ? document : json_null());
}

static json_t *query_row(const struct sqlite_store *s, sqlite3_stmt *stmt, const struct query *q)
{
	struct store_message message;
	switch (q->kind) {
	case QUERY_ALERTS:
	case QUERY_ALERT:
		return column_document(stmt, 0);
	case QUERY_EVENTS:
		return row_event(
			sqlite3_column_int64(stmt, 0), column_text(stmt, 1), column_text(stmt, 2));
	case QUERY_DEAD:
		read_message(stmt, &message);
		return row_dead(&message);
	case QUERY_AUDIT:
		return row_audit(sqlite3_column_int64(stmt, 0), column_text(stmt, 1));
	case QUERY_PERSON:
		return row_person(sqlite3_column_int(stmt, 0) != 0, column_text(stmt, 1));
	case QUERY_DELIVERIES:
		message = (struct store_message){.channel = column_text(stmt, 0),
			.created_wall_ms = sqlite3_column_int64(stmt, 1),
			.attempts = sqlite3_column_int64(stmt, 3),
			.last_error = column_text(stmt, 4)};
		return row_delivery(&message, (enum message_state)sqlite3_column_int(stmt, 2),
			column_text(stmt, 5));
	case QUERY_SPANS:
		return row_span(sqlite3_column_int64(stmt, 0), sqlite3_column_int64(stmt, 1),
			sqlite3_column_type(stmt, 2) == SQLITE_NULL ? SPAN_LASTS
								    : sqlite3_column_int64(stmt, 2),
			sqlite3_column_int(stmt, 3), column_text(stmt, 4));
	case QUERY_OBJECTS:
		return object_row(s, stmt, q);
	case QUERY_RESULTS:
	case QUERY_HISTORY:
		break;
	}
	return NULL;
}

json_t *sqlite_query(void *backend, const struct query *q)
{
	struct sqlite_store *s = backend;
	if (q->kind == QUERY_HISTORY)
		return sqlite_query_history(s->reader[QUEUE_RESULTS], &q->history);
	if (q->kind == QUERY_RESULTS)
		return sqlite_query_results(s->reader[QUEUE_RESULTS], &q->results, q->limit);
	sqlite3 *db = s->reader[QUEUE_STATE];
	sqlite3_stmt *stmt = NULL;
	char sql[768];
	struct id id;
	int rc = sqlite3_prepare_v2(db, query_sql(q, sql, sizeof(sql)), -1, &stmt, NULL);
	if (rc != SQLITE_OK)
		return NULL;
	query_bind(stmt, q, &id);
	json_t *list = json_array();
	while ((rc = sqlite3_step(stmt)) == SQLITE_ROW)
		(void)json_array_append_new(list, query_row(s, stmt, q));
	sqlite3_finalize(stmt);
	if (rc == SQLITE_DONE)
		return list;
	json_decref(list);
	return NULL;
}

/* ---- walks at start-up */

typedef void (*walk_fn)(sqlite3_stmt *stmt, void *arg);

/* Calls ROW for each row of SQL with ?1 = PARAMETER and, unless ID is NULL, ?2 = ID. */
static int walk_by(struct sqlite_store *s, const char *sql, int parameter, const struct id *id,
	walk_fn row, void *arg)
{
	sqlite3 *db = sqlite_open_reader(s, QUEUE_STATE);
	sqlite3_stmt *stmt = NULL;
	int rc = db ? sqlite3_prepare_v2(db, sql, -1, &stmt, NULL) : SQLITE_CANTOPEN;
	if (rc == SQLITE_OK) {
		(void)sqlite3_bind_int(stmt, 1, parameter);
		if (id)
			bind_id(stmt, 2, id);
		while ((rc = sqlite3_step(stmt)) == SQLITE_ROW)
			row(stmt, arg);
	}
	sqlite3_finalize(stmt);
	sqlite3_close(db);
	return rc == SQLITE_DONE ? 0 : -1;
}

static int walk(struct sqlite_store *s, const char *sql, int parameter, walk_fn row, void *arg)
{
	return walk_by(s, sql, parameter, NULL, row, arg);
}

struct document_walk {
	const struct sqlite_store *store;
	enum store_kind kind;
	document_fn fn;
	void *arg;
	bool damaged; /* a document could not be decrypted */
};

static void walk_alert(sqlite3_stmt *stmt, void *arg)
{
	const struct document_walk *to = arg;
	struct id id = column_id(stmt, 0);
	json_t *document = column_document(stmt, 1);
	to->fn(to->arg, &id, document);
	json_decref(document);
}

static void walk_object(sqlite3_stmt *stmt, void *arg)
{
	struct document_walk *to = arg;
	struct id id = column_id(stmt, 0);
	json_t *document = column_sealed(to->store, to->kind, &id, stmt, 1);
	if (document)
		to->fn(to->arg, &id, document);
	to->damaged |= !document;
	json_decref(document);
}

int sqlite_each_object(void *backend, enum store_kind kind, document_fn fn, void *arg)
{
	struct document_walk to = {backend, kind, fn, arg, false};
	int rc = walk(backend, "SELECT id, document FROM object WHERE kind = ?1 ORDER BY id",
		(int)kind, walk_object, &to);
	return to.damaged ? -1 : rc;
}

static void take_region(void *arg, const struct id *id, const json_t *probe)
{
	(void)id;
	mem_set(arg, json_string_value(json_object_get(probe, "region")));
}

char *sqlite_region_of(struct sqlite_store *s, const struct id *probe)
{
	char *region = NULL;
	static const struct id witness = STORE_WITNESS_ID;
	struct document_walk to = {s, STORE_PROBE, take_region, &region, false};
	if (id_equal(probe, &witness))
		return mem_strdup(STORE_WITNESS_REGION);
	(void)walk_by(s, "SELECT id, document FROM object WHERE kind = ?1 AND id = ?2", STORE_PROBE,
		probe, walk_object, &to);
	return region;
}

int sqlite_each_open_alert(void *backend, document_fn fn, void *arg)
{
	struct document_walk to = {backend, 0, fn, arg, false};
	return walk(backend, "SELECT id, document FROM alert WHERE open = ?1 ORDER BY id", 1,
		walk_alert, &to);
}

struct message_walk {
	message_fn fn;
	void *arg;
};

static void walk_message(sqlite3_stmt *stmt, void *arg)
{
	const struct message_walk *to = arg;
	struct store_message m;
	read_message(stmt, &m);
	to->fn(to->arg, &m);
}

int sqlite_each_pending(void *backend, message_fn fn, void *arg)
{
	struct message_walk to = {fn, arg};
	return walk(backend, SELECT_MESSAGE "WHERE state IN (0, ?1) ORDER BY sequence, key",
		OUTBOX_CLAIMED, walk_message, &to);
}

static void walk_number(sqlite3_stmt *stmt, void *arg)
{
	*(int64_t *)arg = sqlite3_column_int64(stmt, 0);
}

int64_t sqlite_count_dead(void *backend)
{
	int64_t n = 0;
	(void)walk(backend, "SELECT count(*) FROM message WHERE state = 2", 0, walk_number, &n);
	return n;
}

int64_t sqlite_last_sequence(void *backend)
{
	int64_t sequence = 0;
	if (walk(backend, "SELECT coalesce(max(sequence), 0) FROM event", 0, walk_number,
		    &sequence) == -1)
		return -1;
	return sequence;
}
