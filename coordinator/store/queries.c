// SPDX-License-Identifier: MIT
/*
 * Reads state: for each kind of query, one function builds the statement and one converts a row.
 * Filters that are not used are left out of the SQL, so that the database chooses the right index.
 * Every value is a parameter.
 */
#include "coordinator/store/sql.h"

#include "proto/base/json_edit.h"
#include "proto/base/buf.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"

#include <string.h>

/* A statement that is being built or run. */
struct select {
	const struct sql_reader *reader;
	const struct sql_dialect *db;
	struct buf sql;
	struct sql_args args;
	const struct query *query; /* of sql_query(), as is `list` */
	json_t *list;
	struct id monitor; /* LEDGERS: that of the previous row, and its spans in the list */
	json_t *spans;
	enum store_kind kind; /* of objects */
	document_fn document_fn;
	message_fn message_fn;
	void *arg;
	bool damaged; /* a document could not be decrypted */
};

#define ADD(s, ...)    ensure(buf_printf(&(s)->sql, __VA_ARGS__) == 0)
#define INT(s, number) sql_add_int(&(s)->args, number)
#define TEXT(s, text)  sql_add_text(&(s)->args, text)
#define ID(s, id)      sql_add_id(&(s)->args, id)

#define SELECT_MESSAGE                                                                             \
	"SELECT sequence, channel, key, " MESSAGE_BODY ", created_wall_ms, attempts, "             \
	"waits_since_wall_ms, last_error, bundle, state FROM message "

static struct select select_begin(const struct sql_reader *r)
{
	struct select s = {.reader = r, .db = r->dialect};

	buf_init(&s.sql, 4096);
	return s;
}

/* Calls FN with S for each row, and frees the statement. */
static int select_run(struct select *s, sql_row_fn fn)
{
	int rc = s->db->select(
		s->reader->backend, s->reader->at_start, buf_text(&s->sql), &s->args, fn, s);

	buf_clear(&s->sql);
	sql_args_clear(&s->args);
	return rc;
}

/* ---- statements. sql_query() appends the limit. */

/* Adds the first condition of a statement. With a single organization, the index also provides the
 * order. */
static void where_in_scope(struct select *s, const char *scope)
{
	ADD(s, " WHERE %s",
		!scope                ? "true"
		: strchr(scope, '\n') ? s->db->in_scope
				      : "organization = $1");
	if (scope)
		ensure(TEXT(s, scope) == 1);
}

static void select_alerts(struct select *s, const struct query *q)
{
	ADD(s, "SELECT document FROM alert");
	where_in_scope(s, q->scope);
	if (q->state != -1)
		ADD(s, " AND %s", q->state ? "open = true" : "NOT open");
	if (q->text)
		ADD(s, " AND kind = $%d", TEXT(s, q->text));
	if (q->monitor_text)
		ADD(s, " AND monitor_id = $%d", TEXT(s, q->monitor_text));
	if (!id_is_zero(&q->before))
		ADD(s, " AND id < $%d", ID(s, &q->before));
	if (!id_is_zero(&q->bundle))
		ADD(s,
			" AND id IN (SELECT e.alert FROM message m JOIN event e "
			"ON e.sequence = m.sequence WHERE m.bundle = $%d)",
			ID(s, &q->bundle));
	ADD(s, " ORDER BY id DESC");
}

static void select_alert(struct select *s, const struct query *q)
{
	ADD(s, "SELECT document FROM alert WHERE %s ORDER BY id DESC",
		q->text ? s->db->has_case_id : "id = $1");
	if (q->text)
		TEXT(s, q->text);
	else
		ID(s, &q->before);
}

#define SELECT_EVENT "SELECT sequence, type, document FROM event"
/* An empty document is what a purge leaves of the newest event. */
#define NOT_PURGED "document <> '{}'"

/* With a scope there are two ranges of the index, each of which is read up to the limit. */
static void select_events(struct select *s, const struct query *q)
{
	if (!q->scope) {
		ADD(s, SELECT_EVENT " WHERE sequence > $%d AND " NOT_PURGED " ORDER BY sequence",
			INT(s, q->after_sequence));
		return;
	}
	ADD(s, "SELECT * FROM (" SELECT_EVENT);
	where_in_scope(s, q->scope);
	INT(s, q->after_sequence);
	INT(s, q->limit);
	ADD(s, " AND sequence > $2 AND " NOT_PURGED " ORDER BY sequence LIMIT $3) AS a UNION "
	       "SELECT * FROM (" SELECT_EVENT " WHERE organization = '' AND sequence > $2 "
	       "AND " NOT_PURGED " ORDER BY sequence LIMIT $3) AS b ORDER BY sequence");
}

static void select_dead(struct select *s, const struct query *q)
{
	const char *order = q->oldest_first ? "ASC" : "DESC";

	ADD(s, SELECT_MESSAGE "WHERE state = 2");
	if (q->text)
		ADD(s, " AND channel = $%d", TEXT(s, q->text));
	if (q->key)
		ADD(s, " AND key = $%d", TEXT(s, q->key));
	if (q->after_key) {
		int key = TEXT(s, q->after_key);

		ADD(s,
			" AND (sequence, key) %s "
			"(coalesce((SELECT sequence FROM message WHERE key = $%d), $%d), $%d)",
			q->oldest_first ? ">" : "<", key, INT(s, q->after_sequence), key);
	}
	ADD(s, " ORDER BY sequence %s, key %s", order, order);
}

static void select_audit(struct select *s, const struct query *q)
{
	ADD(s, "SELECT number, document FROM audit");
	where_in_scope(s, q->scope);
	if (!id_is_zero(&q->before))
		ADD(s, " AND object = $%d", ID(s, &q->before));
	if (q->after_sequence)
		ADD(s, " AND number < $%d", INT(s, q->after_sequence));
	ADD(s, " ORDER BY number DESC");
}

#define NAMES_PERSON                                                                               \
	"strpos(document, $1) + strpos(document, $2) + strpos(document, $3) + "                    \
	"strpos(document, $4) > 0"

// clang-format off
#define NOTIFIES_PERSON \
	"strpos(document, " PERSON_WAY("$6", "email") ") + strpos(document, " PERSON_WAY("$6", "sms") ") + " \
	"strpos(document, " PERSON_WAY("$6", "phone") ") > 0"
/* An entry about receivers or a tested channel that has the text as a string ($7), as the start of
 * one, or in a path. The caller decides what it means. */
#define RECEIVERS_HAVE_PERSON \
	"(strpos(document, '\"what\":\"receivers\"') + strpos(document, '\"what\":\"channel\"') > 0 " \
	"AND strpos(document, $7) + " \
	"strpos(document, '\"' || $6::text || '.') + strpos(document, '\"people[' || $6::text || ']') > 0)"
// clang-format on

/* The limit applies to each of both tables. */
static void select_person(struct select *s, const struct query *q)
{
	for (int i = 0; i < PERSON_MEMBERS; i++)
		sql_take_text(&s->args, person_text(i, q->text));
	INT(s, q->limit);
	TEXT(s, q->text);
	sql_take_text(&s->args, json_quote("", q->text, ""));
	ADD(s, "SELECT * FROM (SELECT 1, document FROM alert WHERE " NAMES_PERSON
	       " OR " NOTIFIES_PERSON " ORDER BY id DESC LIMIT $5) AS a UNION ALL "
	       "SELECT * FROM (SELECT 0, document FROM audit WHERE " NAMES_PERSON
	       " OR " RECEIVERS_HAVE_PERSON " ORDER BY number DESC LIMIT $5) AS b");
}

static void select_spans(struct select *s, const struct query *q)
{
	ID(s, &q->spans.monitor);
	INT(s, q->spans.after);
	INT(s, q->spans.to_wall_s);
	INT(s, q->spans.from_wall_s);
	ADD(s, "SELECT number, from_wall_s, to_wall_s, state, alert_case FROM span "
	       "WHERE monitor = $1 AND number > $2 AND from_wall_s < $3 "
	       "AND (to_wall_s IS NULL OR to_wall_s > $4) ORDER BY number");
}

static void select_ledgers(struct select *s, const struct query *q)
{
	ID(s, &q->spans.monitor);
	ID(s, &q->last);
	INT(s, q->spans.to_wall_s);
	INT(s, q->spans.from_wall_s);
	ADD(s, "SELECT monitor, from_wall_s, coalesce(to_wall_s, -1), state FROM span "
	       "WHERE monitor BETWEEN $1 AND $2 AND from_wall_s < $3 "
	       "AND (to_wall_s IS NULL OR to_wall_s > $4) ORDER BY monitor, number");
}

/* CROSS JOIN makes SQLite begin with the alert's events. All states are listed so that the index
 * message_state can be used. */
static void select_deliveries(struct select *s, const struct query *q)
{
	ADD(s,
		"SELECT m.channel, e.type, m.created_wall_ms, m.state, m.attempts, m.last_error, "
		"m.waits_since_wall_ms FROM event e CROSS JOIN message m WHERE e.alert = $%d AND m.state IN (0, 1, 2, 3) "
		"AND m.sequence = e.sequence ORDER BY e.sequence, m.channel",
		ID(s, &q->before));
}

static void select_objects(struct select *s, const struct query *q)
{
	s->kind = (enum store_kind)q->state;
	INT(s, s->kind);
	ID(s, &q->before);
	ADD(s, "SELECT id, document FROM object WHERE kind = $1 AND id > $2 ORDER BY id");
}

static void select_dead_count(struct select *s, const struct query *q UNUSED)
{
	ADD(s, "SELECT count(*) FROM message WHERE state = 2");
}

/* The condition for removals is that of the index audit_removal. */
static void select_organizations(struct select *s, const struct query *q UNUSED)
{
	ADD(s, "SELECT organization, wall_ms, CASE WHEN EXISTS (SELECT 1 FROM audit l "
	       "WHERE l.organization = a.organization AND l.number > a.number) THEN 1 ELSE 0 END, number FROM audit a "
	       "WHERE strpos(substr(document, 1, 100), '\"what\":\"organization\",\"verb\":\"removed\"') > 0 "
	       "UNION ALL SELECT DISTINCT organization, 0, 0, 0 FROM audit "
	       "UNION ALL SELECT DISTINCT organization, 0, 0, 0 FROM alert WHERE organization IS NOT NULL ORDER BY 4");
}

/* ---- columns */

static json_int_t int_at(const struct select *s, const void *row, int column)
{
	return s->db->integer(row, column);
}

static const char *text_at(const struct select *s, const void *row, int column)
{
	return s->db->text(row, column);
}

static struct id id_at(const struct select *s, const void *row, int column)
{
	struct id id = {0};
	size_t size_bytes;
	const void *bytes = s->db->bytes(row, column, &size_bytes);

	if (size_bytes >= sizeof(id))
		memcpy(&id, bytes, sizeof(id));
	return id;
}

static json_t *document_at(const struct select *s, const void *row, int column)
{
	size_t size_bytes;
	const char *text = s->db->bytes(row, column, &size_bytes);

	return row_document(text, size_bytes);
}

/* The document of the object ID in column 1; NULL: it cannot be decrypted. */
static json_t *unseal_object(const struct select *s, const void *row, const struct id *id)
{
	size_t size_bytes;
	const char *sealed = s->db->bytes(row, 1, &size_bytes);

	if (s->db->plain_objects && size_bytes > 0 && sealed[0] == '{')
		return row_document(sealed, size_bytes);
	return sql_unseal_object(s->reader->key, s->kind, id, sealed, size_bytes);
}

/* ---- rows of responses */

static json_t *alert_row(const struct select *s, const void *row)
{
	return document_at(s, row, 0);
}

static json_t *event_row(const struct select *s, const void *row)
{
	return json_pack("{s:I, s:s, s:o}", "sequence", int_at(s, row, 0), "type",
		text_at(s, row, 1), "document", document_at(s, row, 2));
}

static json_t *dead_row(const struct select *s, const void *row)
{
	return json_pack("{s:I, s:s, s:s, s:s, s:I, s:I, s:s?}", "sequence", int_at(s, row, 0),
		"channel", text_at(s, row, 1), "key", text_at(s, row, 2), "body",
		text_at(s, row, 3), "created_wall_ms", int_at(s, row, 4), "attempts",
		int_at(s, row, 5), "last_error", text_at(s, row, 7));
}

static json_t *audit_row(const struct select *s, const void *row)
{
	return json_pack(
		"{s:I, s:o}", "number", int_at(s, row, 0), "document", document_at(s, row, 1));
}

static json_t *person_row(const struct select *s, const void *row)
{
	return json_pack("{s:o}", int_at(s, row, 0) ? "alert" : "change", document_at(s, row, 1));
}

static json_t *span_row(const struct select *s, const void *row)
{
	json_int_t to_wall_s = int_at(s, row, 2);

	return json_pack("{s:I, s:I, s:o, s:I, s:s?}", "number", int_at(s, row, 0), "from",
		int_at(s, row, 1), "to", text_at(s, row, 2) ? json_integer(to_wall_s) : json_null(),
		"state", int_at(s, row, 3), "case", text_at(s, row, 4));
}

/* The rows of one monitor become one item. */
static void append_ledger_row(void *select, const void *row)
{
	struct select *s = select;
	struct id monitor = id_at(s, row, 0);
	char text[ID_TEXT_SIZE];

	if (!s->spans || !id_equal(&monitor, &s->monitor)) {
		s->monitor = monitor;
		s->spans = json_array();
		ensure(json_array_append_new(s->list,
			       json_pack("{s:s, s:o}", "monitor", id_format(&monitor, text),
				       "spans", s->spans)) == 0);
	}
	for (int column = 1; column <= 3; column++)
		ensure(json_array_append_new(s->spans, json_integer(int_at(s, row, column))) == 0);
}

static json_t *delivery_row(const struct select *s, const void *row)
{
	return json_pack("{s:s, s:s, s:I, s:I, s:I, s:s?, s:b}", "channel", text_at(s, row, 0),
		"type", text_at(s, row, 1), "created_wall_ms", int_at(s, row, 2), "state",
		int_at(s, row, 3), "attempts", int_at(s, row, 4), "last_error", text_at(s, row, 5),
		"woke", int_at(s, row, 6) == -1);
}

static json_t *object_row(const struct select *s, const void *row)
{
	char text[ID_TEXT_SIZE];
	struct id id = id_at(s, row, 0);

	return json_pack(
		"{s:s, s:o?}", "id", id_format(&id, text), "document", unseal_object(s, row, &id));
}

static json_t *number_row(const struct select *s, const void *row)
{
	return json_integer(int_at(s, row, 0));
}

static json_t *organization_row(const struct select *s, const void *row)
{
	return json_pack("{s:s, s:I, s:I}", "organization", text_at(s, row, 0), "removed_wall_ms",
		int_at(s, row, 1), "later", int_at(s, row, 2));
}

static const struct {
	void (*build)(struct select *s, const struct query *q);
	json_t *(*row)(const struct select *s, const void *row);
	sql_row_fn append; /* instead of `row`, if a row is not an item of its own */
} queries[] = {
	[QUERY_ALERTS] = {select_alerts, .row = alert_row},
	[QUERY_ALERT] = {select_alert, .row = alert_row},
	[QUERY_EVENTS] = {select_events, .row = event_row},
	[QUERY_DEAD] = {select_dead, .row = dead_row},
	[QUERY_AUDIT] = {select_audit, .row = audit_row},
	[QUERY_PERSON] = {select_person, .row = person_row},
	[QUERY_SPANS] = {select_spans, .row = span_row},
	[QUERY_LEDGERS] = {select_ledgers, .append = append_ledger_row},
	[QUERY_OBJECTS] = {select_objects, .row = object_row},
	[QUERY_DELIVERIES] = {select_deliveries, .row = delivery_row},
	[QUERY_DEAD_COUNT] = {select_dead_count, .row = number_row},
	[QUERY_ORGANIZATIONS] = {select_organizations, .row = organization_row},
};

static void append_row(void *select, const void *row)
{
	const struct select *s = select;

	(void)json_array_append_new(s->list, queries[s->query->kind].row(s, row));
}

json_t *sql_query(const struct sql_reader *r, const struct query *q)
{
	struct select s = select_begin(r);

	s.query = q;
	s.list = json_array();
	queries[q->kind].build(&s, q);
	if (q->kind != QUERY_PERSON && q->kind != QUERY_ORGANIZATIONS)
		ADD(&s, " LIMIT $%d", INT(&s, q->limit));
	if (select_run(&s, queries[q->kind].row ? append_row : queries[q->kind].append) == 0)
		return s.list;
	json_decref(s.list);
	return NULL;
}

/* ---- reading at the start. Rows arrive one by one, so a large table needs little memory. */

static void visit_object(void *select, const void *row)
{
	struct select *s = select;
	struct id id = id_at(s, row, 0);
	json_t *document = unseal_object(s, row, &id);
	char text[ID_TEXT_SIZE];

	if (document)
		s->document_fn(s->arg, &id, document);
	else if (!s->damaged)
		log_error(
			"store.object_damaged kind=%d id=%s detail=\"the stored state is damaged, and this object cannot be decrypted: restore a backup\"",
			(int)s->kind, id_format(&id, text));
	s->damaged |= !document;
	json_decref(document);
}

int sql_each_object(const struct sql_reader *r, enum store_kind kind, const struct id *id,
	document_fn fn, void *arg)
{
	struct select s = select_begin(r);

	s.kind = kind;
	s.document_fn = fn;
	s.arg = arg;
	ADD(&s, "SELECT id, document FROM object WHERE kind = $%d", INT(&s, kind));
	if (id)
		ADD(&s, " AND id = $%d", ID(&s, id));
	ADD(&s, " ORDER BY id");
	return select_run(&s, visit_object) == -1 || s.damaged ? -1 : 0;
}

static void visit_alert(void *select, const void *row)
{
	const struct select *s = select;
	struct id id = id_at(s, row, 0);
	json_t *document = document_at(s, row, 1);

	s->document_fn(s->arg, &id, document);
	json_decref(document);
}

int sql_each_open_alert(const struct sql_reader *r, document_fn fn, void *arg)
{
	struct select s = select_begin(r);

	s.document_fn = fn;
	s.arg = arg;
	ADD(&s, "SELECT id, document FROM alert WHERE open = true ORDER BY id");
	return select_run(&s, visit_alert);
}

int sql_each_dismissed_alert(const struct sql_reader *r, document_fn fn, void *arg)
{
	struct select s = select_begin(r);

	s.document_fn = fn;
	s.arg = arg;
	ADD(&s,
		"SELECT id, document FROM alert "
		"WHERE id IN (SELECT id FROM object WHERE kind = $%d) ORDER BY id",
		INT(&s, STORE_DISMISSED));
	return select_run(&s, visit_alert);
}

static void visit_message(void *select, const void *row)
{
	const struct select *s = select;
	struct store_message m = {.sequence = int_at(s, row, 0),
		.channel = text_at(s, row, 1),
		.key = text_at(s, row, 2),
		.body = text_at(s, row, 3),
		.created_wall_ms = int_at(s, row, 4),
		.attempts = int_at(s, row, 5),
		.waits_since_wall_ms = int_at(s, row, 6),
		.last_error = text_at(s, row, 7),
		.bundle = id_at(s, row, 8),
		.claimed = int_at(s, row, 9) == OUTBOX_CLAIMED};

	s->message_fn(s->arg, &m);
}

int sql_each_pending(const struct sql_reader *r, message_fn fn, void *arg)
{
	struct select s = select_begin(r);

	s.message_fn = fn;
	s.arg = arg;
	ADD(&s, SELECT_MESSAGE "WHERE state IN (0, 3) ORDER BY sequence, key");
	return select_run(&s, visit_message);
}

static void visit_number(void *select, const void *row)
{
	const struct select *s = select;

	*(int64_t *)s->arg = int_at(s, row, 0);
}

static int64_t select_number(const struct sql_reader *r, const char *sql, int64_t on_error)
{
	struct select s = select_begin(r);
	int64_t number = 0;

	s.arg = &number;
	ADD(&s, "%s", sql);
	return select_run(&s, visit_number) == 0 ? number : on_error;
}

int64_t sql_last_sequence(const struct sql_reader *r)
{
	return select_number(r, r->dialect->last_sequence, -1);
}

int64_t sql_count_dead(const struct sql_reader *r)
{
	return select_number(r, "SELECT count(*) FROM message WHERE state = 2", 0);
}
