// SPDX-License-Identifier: MIT
/*
 * The SQL of the state, written once for all backends: statements.c writes, queries.c reads.
 * Results, retention and transactions differ between the databases, and are left to each backend.
 *
 * Statements are written for PostgreSQL, in the subset that SQLite understands after sqlite/state.c
 * has translated parameters and a few words. The parameters of a statement are $1 to $N without a
 * gap.
 */
#ifndef QUORATE_STORE_SQL_H
#define QUORATE_STORE_SQL_H

#include "coordinator/store/backend.h"
#include "coordinator/store/seal.h"

/* ---- parameters. Values are borrowed until the statement has run, unless they are in owned[]. */
#define SQL_ARGS_MAX 10
struct sql_args {
	int n;
	struct sql_value {
		enum { SQL_INT, SQL_TEXT, SQL_BYTES } type;
		int64_t number;
		const void *data;  /* TEXT, BYTES; NULL: NULL */
		size_t size_bytes; /* BYTES */
	} value[SQL_ARGS_MAX];
	void *owned[SQL_ARGS_MAX];
};
struct sql_value sql_int(int64_t number);
struct sql_value sql_text(const char *text);
struct sql_value sql_bytes(const void *bytes, size_t size_bytes);
struct sql_value sql_id(const struct id *id);
/* Each adds a parameter and returns its number: 1 for $1. sql_take_text() takes ownership of its
 * text. */
int sql_add_int(struct sql_args *a, int64_t number);
int sql_add_text(struct sql_args *a, const char *text);
int sql_take_text(struct sql_args *a, char *taken);
int sql_add_id(struct sql_args *a, const struct id *id);
void sql_args_clear(struct sql_args *a);

/* ---- what a backend provides */
#define OP_STATEMENTS_MAX 8
/* ROW is the backend's handle of one row, valid during the call. */
typedef void (*sql_row_fn)(void *arg, const void *row);
struct sql_dialect {
	/* The statements that statements.c leaves to the backend. */
	const char *write[OP_KIND_COUNT][OP_STATEMENTS_MAX];
	/* Conditions on $1: the organization is one of its lines; the case id equals it, ignoring
	 * case. */
	const char *in_scope, *has_case_id;
	const char *last_sequence; /* selects the number of the newest event */
	bool plain_objects; /* an old schema has left documents of objects that are not encrypted */
	/* Calls FN for each row. AT_START: see struct sql_reader. */
	int (*select)(void *backend, bool at_start, const char *sql, const struct sql_args *args,
		sql_row_fn fn, void *arg);
	int64_t (*integer)(const void *row, int column);
	const char *(*text)(const void *row, int column); /* NULL: NULL */
	const void *(*bytes)(const void *row, int column, size_t *size_bytes);
};

struct sql_reader {
	const struct sql_dialect *dialect;
	void *backend;
	const struct seal_key *key;
	/* The caller is not the thread that reads state, and must not use its connection. */
	bool at_start;
};

/* The text of a message. A message that is stored with "" has the document of its event. */
#define MESSAGE_BODY                                                                               \
	"CASE WHEN body <> '' OR state = 1 THEN body ELSE coalesce((SELECT document FROM event "   \
	"WHERE event.sequence = message.sequence), '') END"

/* ---- statements.c */
/* Statement number I of an operation; NULL: it has no more. All statements of an operation get the
 * same parameters. */
const char *sql_statement(const struct sql_dialect *dialect, enum op_kind kind, int i);
/* Adds the parameters of OP to A. AFTER_EVENT: its batch has an event before it. */
void sql_add_op(
	struct sql_args *a, const struct op *op, const struct seal_key *key, bool after_event);

/* ---- queries.c */
/* Returns a new reference to the response to Q, which is about state; NULL: the query failed. */
json_t *sql_query(const struct sql_reader *r, const struct query *q);
/* Calls FN for the objects of KIND, or only for ID unless it is NULL. -1 also if a document cannot
 * be decrypted. */
int sql_each_object(const struct sql_reader *r, enum store_kind kind, const struct id *id,
	document_fn fn, void *arg);
int sql_each_open_alert(const struct sql_reader *r, document_fn fn, void *arg);
int sql_each_dismissed_alert(const struct sql_reader *r, document_fn fn, void *arg);
int sql_each_pending(const struct sql_reader *r, message_fn fn, void *arg);
int64_t sql_last_sequence(const struct sql_reader *r); /* -1: cannot be read */
int64_t sql_count_dead(const struct sql_reader *r);

/* ---- sql.c: documents of objects, each of which can be decrypted only for its own kind and id */
/* Returns SIZE_BYTES + SEAL_ROOM bytes, which the caller frees. */
uint8_t *sql_seal_object(const struct seal_key *key, enum store_kind kind, const struct id *id,
	const char *document, size_t size_bytes);
/* Returns a new reference; NULL: the document cannot be decrypted. */
json_t *sql_unseal_object(const struct seal_key *key, enum store_kind kind, const struct id *id,
	const void *sealed, size_t size_bytes);

#endif
