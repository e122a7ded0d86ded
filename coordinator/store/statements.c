// SPDX-License-Identifier: MIT
/* One row for each operation that writes state: its statements, and the members of struct op that
 * are their parameters. */
#include "coordinator/store/sql.h"

#include "proto/base/mem.h"
#include "proto/base/utf8.h"

#include <string.h>

enum parameter_type {
	P_END,
	P_TEXT,
	P_INT64,
	P_INT, /* int or enum */
	P_BOOL,
	P_ID,
	P_FOREIGN,  /* a text from a server, which need not be UTF-8 */
	P_SEALED,   /* the document of u.object, encrypted */
	P_SEQUENCE, /* of u.message; -1 stands for the event before it in the batch */
	P_PERSONS,  /* u.move as PERSON_MEMBERS pairs of parameters, see person_text() */
};

struct parameter {
	enum parameter_type type;
	size_t offset;
};

/* clang-format off */
#define AT(member) offsetof(struct op, u.member)
#define TEXT(member) {P_TEXT, AT(member)}
#define FOREIGN(member) {P_FOREIGN, AT(member)}
#define ID(member) {P_ID, AT(member)}
#define INT(member) \
	{_Generic(((struct op *)0)->u.member, int64_t: P_INT64, int: P_INT, unsigned: P_INT, \
		bool: P_BOOL), AT(member)}

/* Marks a statement that each backend has in its dialect, at the same position. */
static const char of_backend[] = "";

/* Replaces the name of a person. This reads the whole table. */
#define RENAME(table, column) \
	"UPDATE " table " SET " column " = replace(replace(replace(replace(" column ", $1, $2), " \
	"$3, $4), $5, $6), $7, $8) WHERE strpos(" column ", $1) + strpos(" column ", $3) + " \
	"strpos(" column ", $5) + strpos(" column ", $7) > 0"

/* The same for the channels of a person of receivers: as recipients, and as those whose link has
 * acknowledged. */
#define WAY_LINK(name, way) "'\"' || " name "::text || '." way " (link)\"'"
#define PAIR(form, way) ", " form("$1", way) ", " form("$2", way) ")"
#define RENAME_WAYS(table, column) \
	"UPDATE " table " SET " column " = replace(replace(replace(replace(replace(" column \
	PAIR(PERSON_WAY, "email") PAIR(PERSON_WAY, "sms") PAIR(PERSON_WAY, "phone") \
	PAIR(WAY_LINK, "email") PAIR(WAY_LINK, "sms") \
	" WHERE strpos(" column ", '/' || $1::text || '.') + strpos(" column ", '\"' || $1::text || '.') > 0"

/* In an event about a problem of such a channel, its name precedes "detail". */
#define WAY_TROUBLE(name, way) "'/' || " name "::text || '." way "\",\"detail\":'"
#define RENAME_TROUBLES(table, column) \
	"UPDATE " table " SET " column " = replace(replace(replace(" column \
	PAIR(WAY_TROUBLE, "email") PAIR(WAY_TROUBLE, "sms") PAIR(WAY_TROUBLE, "phone") \
	" WHERE strpos(" column ", '/' || $1::text || '.') > 0"

/* The organization $1 in a document, and with its channels' prefix. Documents are written without
 * blanks. */
#define OWNER(name) "'\"organization\":\"' || " name "::text || '\"'"
#define CHANNEL(name) "'\"channel\":\"' || " name "::text || '/'"
#define RENAMED "replace(document, " OWNER("$1") ", " OWNER("$3") ")"
#define NAMES_OWNER "strpos(document, " OWNER("$1") ") + strpos(document, " CHANNEL("$1") ") > 0"
#define OWN_CHANNEL "substr(channel, 1, length($1::text) + 1) = $1::text || '/'"

/* The newest event is emptied instead of deleted, since the next number follows from it. */
#define DELETE_EVENTS(where) \
	"DELETE FROM message WHERE state IN (0, 1, 2, 3) " \
	"AND sequence IN (SELECT sequence FROM event WHERE " where ")", \
	"DELETE FROM event WHERE " where " AND sequence < (SELECT max(sequence) FROM event)", \
	"UPDATE event SET type = '', organization = '', document = '{}' WHERE " where
#define SOME_ALERTS "(SELECT id FROM alert WHERE organization = $1 ORDER BY id LIMIT 200)"
#define PICTURES "object WHERE kind = 29"
static_assert(STORE_PICTURE == 29, "the kind in PICTURES");

static const struct {
	const char *sql[OP_STATEMENTS_MAX];
	struct parameter parameter[SQL_ARGS_MAX];
} operations[OP_KIND_COUNT] = {
	[OP_PUT] = {
		{"INSERT INTO object(kind, id, name, document) VALUES($1, $2, $3, $4) "
		 "ON CONFLICT(kind, id) DO UPDATE SET name = $3, document = $4"},
		{INT(object.kind), ID(object.id), TEXT(object.name), {P_SEALED, 0}}},
	[OP_REMOVE] = {
		{"DELETE FROM object WHERE kind = $1 AND id = $2"},
		{INT(object.kind), ID(object.id)}},
	[OP_ALERT] = {
		{"INSERT INTO alert(id, case_id, open, opened_wall_ms, kind, monitor_id, "
		 "organization, document) VALUES($1, $2, $3, $4, $5, $6, $7, $8) "
		 "ON CONFLICT(id) DO UPDATE SET case_id = $2, open = $3, opened_wall_ms = $4, "
		 "kind = $5, monitor_id = $6, organization = $7, document = $8"},
		{ID(alert.id), TEXT(alert.case_id), INT(alert.open), INT(alert.opened_wall_ms),
		 TEXT(alert.kind), TEXT(alert.monitor_id), TEXT(alert.organization),
		 TEXT(alert.document)}},
	[OP_EVENT] = {
		{of_backend},
		{TEXT(event.type), ID(event.alert), INT(event.wall_ms), TEXT(event.document),
		 TEXT(event.organization)}},
	[OP_MESSAGE] = {
		{"INSERT INTO message(key, sequence, channel, body, created_wall_ms, state, "
		 "attempts, waits_since_wall_ms, last_error) VALUES($1, "
		 "coalesce(nullif($2::bigint, -1), (SELECT max(sequence) FROM event)), "
		 "$3, $4, $5, 0, $6, $7, $8)"},
		{TEXT(message.key), {P_SEQUENCE, 0}, TEXT(message.channel), TEXT(message.body),
		 INT(message.created_wall_ms), INT(message.attempts),
		 INT(message.waits_since_wall_ms), FOREIGN(message.last_error)}},
	/*
	 * A message that was sent is kept without its text for some days. No version reads its
	 * waits_since_wall_ms, so the value -1 there records that it woke its recipient.
	 */
	[OP_MARK] = {
		{"UPDATE message SET state = $2::smallint, attempts = $3, last_error = $4, "
		 "waits_since_wall_ms = CASE WHEN $5::smallint = 1 THEN -1 ELSE waits_since_wall_ms END, "
		 "body = CASE WHEN $2::smallint = 1 THEN '' ELSE body END WHERE key = $1"},
		{TEXT(mark.key), INT(mark.state), INT(mark.attempts), FOREIGN(mark.last_error),
		 INT(mark.woke)}},
	[OP_BUNDLE] = {
		{"UPDATE message SET bundle = $2 WHERE key = $1"},
		{TEXT(bundle.key), ID(bundle.id)}},
	/* A message that was stored without a text gets that of its event. */
	[OP_REVIVE] = {
		{"UPDATE message SET state = 0, attempts = 0, waits_since_wall_ms = $2, "
		 "last_error = NULL, bundle = NULL, body = " MESSAGE_BODY
		 " WHERE key = $1 AND state = 2"},
		{TEXT(revive.key), INT(revive.wall_ms)}},
	[OP_FORGET] = {
		{"DELETE FROM message WHERE key = $1 AND state = 2"},
		{TEXT(revive.key)}},
	[OP_MOVE] = {
		{"UPDATE message SET channel = $2 WHERE channel = $1 AND state IN (0, 2, 3)"},
		{TEXT(move.from), TEXT(move.to)}},
	[OP_AUDIT] = {
		{"INSERT INTO audit(wall_ms, organization, object, document) "
		 "VALUES($1, $2, $3, $4)"},
		{INT(audit.wall_ms), TEXT(audit.organization), ID(audit.object),
		 TEXT(audit.document)}},
	[OP_PERSON] = {
		{RENAME("alert", "document"), RENAME("event", "document"),
		 RENAME("audit", "document"), RENAME("message", "body")},
		{{P_PERSONS, 0}}},
	[OP_PERSON_WAYS] = {
		{RENAME_WAYS("alert", "document"), RENAME_WAYS("event", "document"), RENAME_WAYS("message", "body"),
		 RENAME_TROUBLES("event", "document"), RENAME_TROUBLES("message", "body"),
		 "UPDATE message SET channel = replace(channel, '/' || $1::text || '.', '/' || $2::text || '.') "
		 "WHERE strpos(channel, '/') > 0 AND substr(channel, strpos(channel, '/') + 1) "
		 "IN ($1::text || '.email', $1::text || '.sms', $1::text || '.phone')"},
		{TEXT(move.from), TEXT(move.to)}},
	/* A message that is neither sent nor dead keeps its key, because the outbox still refers to
	 * it by that. */
	[OP_PERSON_KEYS] = {
		{"UPDATE message SET key = replace(key, $1::text, $2::text) WHERE state IN (1, 2) "
		 "AND substr(key, strpos(key, '/')) IN ($1::text || 'email', $1::text || 'sms', $1::text || 'phone')"},
		{TEXT(move.from), TEXT(move.to)}},
	[OP_AUDIT_REPLACE] = {
		{"UPDATE audit SET document = replace(document, $2, $3) "
		 "WHERE strpos(document, $1) > 0 AND strpos(document, $2) > 0"},
		{TEXT(replace.marker), TEXT(replace.from), TEXT(replace.to)}},
	[OP_EXPIRE] = {
		{"DELETE FROM audit WHERE organization = $1 AND wall_ms < $2", of_backend},
		{TEXT(audit.organization), INT(audit.wall_ms)}},
	/* After a clock was set back, a span may end before it has begun: it is empty then. */
	[OP_SPAN_END] = {
		{"UPDATE span SET to_wall_s = greatest(from_wall_s, $2) "
		 "WHERE monitor = $1 AND to_wall_s IS NULL AND state <> $3"},
		{ID(span.monitor), INT(span.from_wall_s), INT(span.state)}},
	[OP_SPAN_ADD] = {
		{"INSERT INTO span(monitor, number, from_wall_s, to_wall_s, state, alert_case) "
		 "SELECT $1::uuid, "
		 "1 + coalesce((SELECT max(number) FROM span WHERE monitor = $1), 0), "
		 "$2::bigint, NULL, $3::smallint, $4::text "
		 "WHERE NOT EXISTS (SELECT 1 FROM span WHERE monitor = $1 AND to_wall_s IS NULL)"},
		{ID(span.monitor), INT(span.from_wall_s), INT(span.state), TEXT(span.alert_case)}},
	[OP_SPAN_NAME] = {
		{"UPDATE span SET alert_case = $2 "
		 "WHERE monitor = $1 AND to_wall_s IS NULL AND alert_case IS NULL"},
		{ID(span.monitor), TEXT(span.alert_case)}},
	[OP_RENAME] = {
		{"UPDATE event SET organization = $3::text, document = " RENAMED
		 " WHERE organization = $1 AND wall_ms <= $2",
		 /* Older versions stored events without their organization. */
		 "UPDATE event SET document = " RENAMED " WHERE alert IN "
		 "(SELECT id FROM alert WHERE organization = $1 AND opened_wall_ms <= $2)",
		 "UPDATE event SET document = replace(" RENAMED ", " CHANNEL("$1") ", "
		 CHANNEL("$3") ") WHERE alert = $4 AND wall_ms <= $2 AND " NAMES_OWNER,
		 "UPDATE alert SET organization = $3::text, document = " RENAMED
		 " WHERE organization = $1 AND opened_wall_ms <= $2",
		 "UPDATE audit SET organization = $3::text, document = " RENAMED
		 " WHERE organization = $1 AND wall_ms <= $2",
		 "UPDATE message SET channel = $3::text || substr(channel, length($1::text) + 1) "
		 "WHERE " OWN_CHANNEL " AND created_wall_ms <= $2"},
		{TEXT(organization.name), INT(organization.until_wall_ms), TEXT(organization.to),
		 ID(organization.no_alert)}},
	[OP_PURGE_RECORDS] = {
		{DELETE_EVENTS("alert IN " SOME_ALERTS),
		 "DELETE FROM " PICTURES " AND id IN " SOME_ALERTS,
		 "DELETE FROM alert WHERE id IN " SOME_ALERTS,
		 "DELETE FROM audit WHERE number IN "
		 "(SELECT number FROM audit WHERE organization = $1 ORDER BY number LIMIT 500)"},
		{TEXT(organization.name)}},
	[OP_PURGE_CHANNELS] = {
		{DELETE_EVENTS("alert = $2 AND " NAMES_OWNER), DELETE_EVENTS("organization = $1"),
		 "DELETE FROM message WHERE " OWN_CHANNEL},
		{TEXT(organization.name), ID(organization.no_alert)}},
	[OP_PURGE_LEDGER] = {{"DELETE FROM span WHERE monitor = $1"}, {ID(span.monitor)}},
	/* The name of a picture is its organization. */
	[OP_EXPIRE_PICTURES] = {
		{"DELETE FROM " PICTURES " AND (id < $1 OR name = $2 AND id NOT IN "
		 "(SELECT id FROM " PICTURES " AND name = $2 ORDER BY id DESC LIMIT 200))"},
		{ID(object.id), TEXT(object.name)}},
	[OP_MIN_VERSION] = {{of_backend}, {INT(min_version)}},
	[OP_BEAT] = {{of_backend}, {INT(span.from_wall_s)}},
	[OP_SPANS_END] = {{of_backend}, {{P_END, 0}}},
};
/* clang-format on */

const char *sql_statement(const struct sql_dialect *dialect, enum op_kind kind, int i)
{
	const char *sql = i < OP_STATEMENTS_MAX ? operations[kind].sql[i] : NULL;

	if (sql != of_backend)
		return sql;
	ensure(dialect->write[kind][i]);
	return dialect->write[kind][i];
}

static void add_foreign(struct sql_args *a, const char *text)
{
	sql_take_text(a, text ? utf8_clean(text, strlen(text), strlen(text)) : NULL);
}

static void add_sealed(struct sql_args *a, const struct op *op, const struct seal_key *key)
{
	size_t size_bytes = strlen(op->u.object.document);

	a->owned[a->n] = sql_seal_object(
		key, op->u.object.kind, &op->u.object.id, op->u.object.document, size_bytes);
	a->value[a->n] = sql_bytes(a->owned[a->n], size_bytes + SEAL_ROOM);
	a->n++;
}

static void add_persons(struct sql_args *a, const struct op *op)
{
	for (int i = 0; i < PERSON_MEMBERS; i++) {
		sql_take_text(a, person_text(i, op->u.move.from));
		sql_take_text(a, person_text(i, op->u.move.to));
	}
}

void sql_add_op(
	struct sql_args *a, const struct op *op, const struct seal_key *key, bool after_event)
{
	for (int i = 0; i < SQL_ARGS_MAX; i++) {
		const struct parameter *p = &operations[op->kind].parameter[i];
		const void *member = (const char *)op + p->offset;

		switch (p->type) {
		case P_END:
			return;
		case P_TEXT:
			sql_add_text(a, *(const char *const *)member);
			break;
		case P_INT64:
			sql_add_int(a, *(const int64_t *)member);
			break;
		case P_INT:
			sql_add_int(a, *(const int *)member);
			break;
		case P_BOOL:
			sql_add_int(a, *(const bool *)member);
			break;
		case P_ID:
			sql_add_id(a, member);
			break;
		case P_FOREIGN:
			add_foreign(a, *(const char *const *)member);
			break;
		case P_SEALED:
			add_sealed(a, op, key);
			break;
		case P_SEQUENCE:
			sql_add_int(a, op->u.message.sequence || !after_event
					       ? op->u.message.sequence
					       : -1);
			break;
		case P_PERSONS:
			add_persons(a, op);
			break;
		}
	}
}
