// SPDX-License-Identifier: MIT
/*
 * A session at the PostgreSQL server. Each thread has one of its own. A session that is broken is
 * opened anew when it is needed the next time. No call waits longer than PATIENCE_MS for the
 * server, so that a thread never hangs with it.
 *
 * A statement that fails ends its transaction: it is rolled back before the call returns. So a
 * session is never left in an aborted transaction, and the caller must not send the rest of that
 * transaction.
 */
#ifndef QUORATE_STORE_POSTGRES_SESSION_H
#define QUORATE_STORE_POSTGRES_SESSION_H

#include "coordinator/store/sql.h"

#define PG_PASSWORD_SIZE 1024

#define PATIENCE_MS 10000

/* Declared as in libpq-fe.h, so that users of sessions need not include it. */
typedef struct pg_conn PGconn;
typedef struct pg_result PGresult;

/* How sessions are opened; shared by all sessions of a store, and constant after its start. */
struct pg_place {
	char *address;       /* "postgresql://…" */
	char *password;      /* NULL: the server wants none, or libpq finds it */
	char *password_file; /* from which it was read, or NULL */
	char *boot;          /* the random id of this run of the program */
	/* The SQL that fails when another run has replaced this one; NULL: nobody can. */
	char *check;
};

struct pg_session {
	const struct pg_place *place;
	const char *part;  /* "state writer": the server shows it with the connection */
	const char *setup; /* the SQL with which a connection begins */
	const char *check; /* like that of the place, for this session only */
	/* whether a statement may open the session; the state writer's is opened together with its
	 * lock only */
	bool may_open;
	int64_t patience_ms; /* 0: PATIENCE_MS */
	PGconn *conn;        /* NULL: there is none */
	int64_t connection;  /* the number of conn, from 1 */
	bool is_pooled;      /* a connection pool is between conn and the server */
	bool begun;          /* whether the result of a pipeline's BEGIN was read */
	bool prepared;       /* whether the connection knows the statements of state.c */
	bool not_replicated; /* the server gave up waiting for its standby during a commit */
	bool saw_damage; /* a statement has failed because data on the server's disk is damaged */
};

/* Loads PostgreSQL's library; to be called before anything else. */
MUST_CHECK int pg_load(char why[WHY_SIZE]);
/* The application_name of S; the caller frees it. */
char *pg_name(const struct pg_session *s);
/* Opens the session unless it is open. */
MUST_CHECK int pg_open(struct pg_session *s, char why[WHY_SIZE]);
/* Opens S. -1 and WHY: that failed, or a pool between S and the server shares sessions between its
 * clients. */
MUST_CHECK int pg_check_unshared(struct pg_session *s, char why[WHY_SIZE]);
void pg_close(struct pg_session *s);
/* Closes a session in which something could not be sent, and puts the reason into WHY if it is
 * empty. */
void pg_lose(struct pg_session *s, char why[WHY_SIZE]);
/* False and WHY: the server has ended a commit of S without its standby, so a failover may forget
 * it. The session is closed then. */
MUST_CHECK bool pg_replicated(struct pg_session *s, char why[WHY_SIZE]);

/* ---- statements */
enum pg_end {
	PG_DONE,
	PG_REFUSED,  /* the server rejects the data: a duplicate, or invalid text */
	PG_REPLACED, /* another coordinator has taken over */
	PG_FAILED,   /* any other error of the server; nothing was changed */
	/* The connection broke or the server timed out: the outcome is unknown. The session is
	 * closed. */
	PG_LOST,
};
/* ROW is a result with one row. */
typedef void (*pg_row_fn)(void *arg, const PGresult *row);
/* A pg_row_fn that stores the first column in an int64_t. */
void pg_read_number(void *number, const PGresult *row);
/* Runs one statement, whose parameters $1 to $N are the first N of ARGS, and calls FN (NULL:
 * nothing) for each row that it returns. */
MUST_CHECK enum pg_end pg_query(struct pg_session *s, const char *sql, const struct sql_value *args,
	pg_row_fn fn, void *arg, char why[WHY_SIZE]);
/* Runs statements without parameters, in one transaction unless they say otherwise. */
MUST_CHECK enum pg_end pg_run(struct pg_session *s, const char *sql, char why[WHY_SIZE]);
/* Ends the transaction that the caller has begun, if it is still open. */
void pg_roll_back(struct pg_session *s);

/* Runs COPY … FROM STDIN with these rows. */
MUST_CHECK enum pg_end pg_copy(struct pg_session *s, const char *sql, const char *rows,
	size_t size_bytes, char why[WHY_SIZE]);

/*
 * ---- a pipeline: a transaction whose statements are all sent before the first result is read. So
 * it takes one round trip, and a client that is stopped meanwhile leaves nothing half done. After
 * an error the server skips the rest, and nothing is committed. Call pg_read_result() for each
 * statement in order, until one fails; BEGIN and COMMIT are sent and read automatically.
 */
MUST_CHECK int pg_begin(struct pg_session *s, char why[WHY_SIZE]);
MUST_CHECK int pg_send(struct pg_session *s, const char *sql, const struct sql_value *args);
/* The same for SQL that was prepared as NAME. */
MUST_CHECK int pg_send_prepared(
	struct pg_session *s, const char *name, const char *sql, const struct sql_value *args);
/* Sends COMMIT, which ends the pipeline's statements. */
MUST_CHECK int pg_send_commit(struct pg_session *s);
MUST_CHECK enum pg_end pg_read_result(
	struct pg_session *s, pg_row_fn fn, void *arg, char why[WHY_SIZE]);
/* Ends the pipeline. END is the outcome of its statements. Returns END if that is a failure, or
 * else the outcome of the commit; PG_LOST if the rollback fails. */
MUST_CHECK enum pg_end pg_end_pipeline(struct pg_session *s, enum pg_end end, char why[WHY_SIZE]);

/*
 * For callers that use libpq directly: waits for the session's next result and returns it, or NULL.
 * *LOST: the session was closed.
 */
PGresult *pg_next(struct pg_session *s, bool *lost, char why[WHY_SIZE]);
/* The outcome of the statement that returned RESULT. */
enum pg_end pg_end_of(const PGresult *result, char why[WHY_SIZE]);

/* ---- columns of the only row of a result; all results are binary */
int64_t pg_int(const PGresult *row, int column);      /* of integers and booleans; 0: NULL */
const char *pg_text(const PGresult *row, int column); /* NULL: NULL */
struct id pg_id(const PGresult *row, int column);
const void *pg_bytes(const PGresult *row, int column, size_t *size_bytes);

#endif
