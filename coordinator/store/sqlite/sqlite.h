// SPDX-License-Identifier: MIT
/*
 * Internals of the SQLite backend. It has two databases in one directory: state.db (synchronous=FULL, safe against
 * a power cut) and results.db (NORMAL, safe against kill -9). Both use a write-ahead log, and have one connection for
 * writing and one for reading.
 */
#ifndef QUORATE_STORE_SQLITE_H
#define QUORATE_STORE_SQLITE_H

#include "coordinator/store/pack/pack.h"
#include "coordinator/store/sql.h"
#include "coordinator/store/sqlite/recent.h"

#include <sqlite3.h>
#include <stdatomic.h>

/* ---- schema.c. A schema is the list of steps that lead to it, and their number is its version. */
struct sqlite_schema {
	const char *file; /* "state.db" */
	const char *const *steps;
	int n_steps;
};
/* The steps of state.db from this version to SINCE_FLOOR change nothing but the number. */
#define STATE_BEFORE_FLOOR 13
extern const struct sqlite_schema sqlite_state_schema, sqlite_results_schema;

/* The version of the schema that DB has. -1 and WHY: the schema is newer than SCHEMA, or DB belongs to another program. */
MUST_CHECK int sqlite_version(sqlite3 *db, const struct sqlite_schema *schema, char why[WHY_SIZE]);
/* Migrates DB to SCHEMA, with all steps in one transaction. -1 and WHY: as sqlite_version(), or a step has failed; DB is
 * unchanged then. */
MUST_CHECK int sqlite_migrate(sqlite3 *db, const struct sqlite_schema *schema, char why[WHY_SIZE]);
/* Raises the minimum version of state.db, within the caller's transaction. Returns SQLite's code. */
MUST_CHECK int sqlite_require_version(sqlite3 *db, int version);

/*
 * The numbers of the results of a monitor, as a part of a query. MONITOR is SQL for its number in the table ident, AFTER and
 * UNTIL are numbers of results, and MORE goes on with the condition for the row r.
 *
 * An index divides results into blocks by their numbers. Results of all monitors come at once, so in an index by monitor
 * alone each of them would change another page.
 */
#define ROLLUP_ROW_BYTES 14 /* besides its counts */
#define RESULT_BLOCK     "65536"
#define SQLITE_RESULTS_OF(monitor, after, until, more)                                             \
	"(WITH RECURSIVE block(n) AS (SELECT " after " / " RESULT_BLOCK                            \
	" UNION ALL SELECT n + 1 FROM block WHERE n < " until " / " RESULT_BLOCK                   \
	") SELECT r.id FROM block CROSS JOIN result r ON r.id / " RESULT_BLOCK                     \
	" = n AND r.monitor = " monitor " AND r.id > " after " AND r.id <= " until " " more ")"
/* Makes this index, if DB has an older one. For the thread that writes results. After a failure, on a full disk for example,
 * queries are slower. */
void sqlite_index_results(sqlite3 *db);

/* ---- sqlite.c */
#define RESULTS_DAMAGED "results.damaged" /* the name of a results.db that was put aside */
enum {
	RESULT_IDENT_FIND,
	RESULT_IDENT_ADD,
	RESULT_ADD,
	RESULT_FIND,
	RESULT_HIGHEST,
	RESULT_LAST_ROW,
	RESULT_BEGIN,
	RESULT_COMMIT,
	RESULT_STATEMENT_COUNT
};
enum {
	ROLL_OF_MONITOR,
	ROLL_OF_SLICE,
	ROLL_SERIES_FIND,
	ROLL_SERIES_ADD,
	ROLL_FIND,
	ROLL_PUT,
	ROLL_REASON_FIND,
	ROLL_REASON_ADD,
	ROLL_PLACE_ADD,
	ROLL_PACK_ADD,
	ROLL_RANGES,
	ROLL_RANGE_EXTEND,
	ROLL_RANGE_ADD,
	ROLL_RANGE_ABSORB,
	ROLL_STATEMENT_COUNT
};

/* The cache of numbers.c. */
struct sqlite_numbers {
	struct sqlite_number_table {
		struct sqlite_known {
			struct id key[2]; /* a probe and its boot, or a monitor and zeros */
			int64_t number;
		} * known;
		size_t used, room;
		uint32_t *place; /* an index into `known` from 1 on; 0: the place is free */
		size_t places;   /* a power of two */
	} sources, monitors;
};

struct sqlite_store {
	char *folder; /* NULL: in memory */
	int lock_fd;
	atomic_bool reserve; /* whether the file "reserve" exists; both writers may remove it */
	struct seal_key key; /* encrypts documents; does not change after open */
	/* of the writers; each queue has its own */
	sqlite3 *db[QUEUE_COUNT];
	sqlite3_stmt *write[OP_KIND_COUNT][OP_STATEMENTS_MAX];
	sqlite3_stmt *result[RESULT_STATEMENT_COUNT];
	sqlite3_stmt *roll[ROLL_STATEMENT_COUNT];
	struct sqlite_numbers numbers;
	struct recent recent;
	bool copy_failed; /* the copy for a rollback could not be made, and is not tried again */
	bool results_indexed;  /* sqlite_index_results() was called */
	int64_t series_tidied; /* up to here, old hours were removed a short time ago */
	/* of the readers */
	sqlite3 *reader[QUEUE_COUNT];
	atomic_bool damage_logged;
};
void sqlite_close(void *backend);
/* Checks all pages of state.db, including the alerts and events that opening it skips. */
MUST_CHECK int sqlite_check_whole_state(const struct sqlite_store *s, char why[WHY_SIZE]);
/* Logs the remedy once if RC, the result of reading state.db, means damage. A start that fails never runs the verifier. */
void sqlite_log_damage(struct sqlite_store *s, int rc);
/* Reserves DB for the calling thread, if threads share it (in_memory.c). Other connections have no mutex. */
void sqlite_lock(sqlite3 *db);
void sqlite_unlock(sqlite3 *db);
/* The size of the file NAME in the folder of the store; -1: there is no such file. */
int64_t sqlite_file_bytes(const struct sqlite_store *s, const char *name);
/* Copies state.db to state.db.schema-N if its version N is below VERSION, so that an operator can roll back. */
MUST_CHECK int sqlite_copy_for_rollback(struct sqlite_store *s, int version, char why[WHY_SIZE]);
/* A connection for reading only; NULL on failure. */
sqlite3 *sqlite_open_reader(const struct sqlite_store *s, enum queue_kind queue);
/* Writes a message for the last error of DB to WHY. */
void sqlite_why(char why[WHY_SIZE], const char *file, sqlite3 *db);

int sqlite_run(sqlite3 *db, const char *sql);
/* Like sqlite_run(), with a statement built from FORMAT. No argument may be an untrusted string. */
int sqlite_runf(sqlite3 *db, const char *format, ...) PRINTF_LIKE(2, 3);
/* Commits the open transaction if RC is SQLITE_OK, or rolls it back. Returns RC, or the error of the commit. */
int sqlite_end(sqlite3 *db, int rc);
/* The statement SQL at its first row, which the caller finalizes; NULL: it has none, or has failed. */
sqlite3_stmt *sqlite_first_row(sqlite3 *db, const char *sql);
/* The first column of the first row, as a number; 0 when there is none. FORMAT is as for sqlite_runf(). */
int64_t sqlite_number(sqlite3 *db, const char *format, ...) PRINTF_LIKE(2, 3);
/* Whether the documents in state.db were encrypted with KEY: 1 yes, 0 no, -1 unknown. */
int sqlite_key_fits(sqlite3 *db, const struct seal_key *key);

/* ---- write.c */
MUST_CHECK int sqlite_prepare_results(struct sqlite_store *s);
MUST_CHECK int sqlite_prepare(sqlite3 *db, const char *const *sql, sqlite3_stmt **out, size_t n);
/* Runs STMT, which returns no row that matters, and makes it ready for the next time. */
int sqlite_finish(sqlite3_stmt *stmt);
int sqlite_commit(
	void *backend, enum queue_kind queue, struct store_batch *first, char why[WHY_SIZE]);
/* Runs STMT, which gives one number for up to two parameters. */
MUST_CHECK int sqlite_ask(sqlite3_stmt *stmt, int64_t first, int64_t second, int64_t *out);
/* As sqlite_end() for results.db. After a failure it sets WHY, which may be NULL, and forgets the numbers that were rolled back. */
MUST_CHECK int sqlite_end_results(struct sqlite_store *s, int rc, char *why);
/* A transaction of results.db that survives a power cut, as do all before it. */
MUST_CHECK int sqlite_begin_durable(struct sqlite_store *s);
MUST_CHECK int sqlite_end_durable(struct sqlite_store *s, int rc, char why[WHY_SIZE]);
/* Whether results.db has R: as a row, staged or packed. */
MUST_CHECK int sqlite_has_result(struct sqlite_store *s, const struct store_result *r, bool *out);
/* Inserts R into the table result as ROW; 0: as the next one. */
MUST_CHECK int sqlite_add_row(struct sqlite_store *s, const struct store_result *r, int64_t row);
#define RECEIVED_STEP_MS 10000 /* a row of the table received is about so much time */
/* Notes for the retention that the results up to LAST_ID, or up to the newest row, had come at WALL_MS. */
MUST_CHECK int sqlite_note_received(sqlite3 *db, int64_t wall_ms, int64_t last_id);
MUST_CHECK int sqlite_note_rows(sqlite3 *db, int64_t wall_ms);

/* ---- numbers.c: the numbers of the table ident */
/* For the writer. The numbers are made if they are missing. */
MUST_CHECK int sqlite_numbers_of(
	struct sqlite_store *s, const struct store_result *r, int64_t *source, int64_t *monitor);
/* For any connection; 0: KEY has no number. */
int64_t sqlite_find_number(sqlite3 *db, const void *key, int size_bytes);
/* To be called after numbers were removed, by a rollback for example, and at the end. */
void sqlite_forget_numbers(struct sqlite_store *s);

/* ---- retention.c */
MUST_CHECK int sqlite_prepare_retention(struct sqlite_store *s);
/* Deletes the results, packs and roll-ups of MONITOR, within the caller's transaction. */
MUST_CHECK int sqlite_purge_results(sqlite3 *db, const struct id *monitor);
bool sqlite_prune(void *backend, enum queue_kind queue, const struct expiry *expiry);
/* Removes rows of other tables that belong to no result any more. */
void sqlite_prune_unused(struct sqlite_store *s, const struct expiry *expiry);

/* ---- rollup.c */
/* The number up to which the results of MONITOR (SQL for its number in the table ident) are summed up. */
#define SQLITE_ROLLED(monitor)                                                                     \
	"(SELECT CASE WHEN " monitor " < c.monitor THEN c.top WHEN " monitor                       \
	" = c.monitor THEN c.reached ELSE c.done END FROM roll c)"
/* As SQLITE_RESULTS_OF(), those that are not summed up yet. */
#define SQLITE_RESULTS_LEFT(monitor, more)                                                         \
	SQLITE_RESULTS_OF(monitor,                                                                 \
		"max(" SQLITE_ROLLED(monitor) ", (SELECT min(id) - 1 FROM result))",               \
		"(SELECT max(id) FROM result)", more)
MUST_CHECK int sqlite_prepare_rollups(struct sqlite_store *s);
bool sqlite_roll_up(void *backend, int64_t now_wall_ms);
/* Sums up and packs the N results of MONITOR, which have no rows. *BYTES changes by the room that roll-ups take. */
MUST_CHECK int sqlite_roll_up_results(struct sqlite_store *s, int64_t monitor,
	const struct packed_result *results, size_t n, int64_t *bytes);
/* Removes the hours before CUTOFF_WALL_MS of some series. Each call goes on with the next series. */
void sqlite_forget_old_hours(struct sqlite_store *s, int64_t cutoff_wall_ms);
/* Sums up the results until LAST_ID that are not summed up yet. The caller removes them in the same transaction. */
MUST_CHECK int sqlite_roll_up_slice(struct sqlite_store *s, int64_t last_id);
/* The approximate disk space that roll-ups use. */
int64_t sqlite_rollup_bytes(sqlite3 *db);
/* Recomputes the disk space of roll-ups, after they were written from elsewhere. Returns SQLite's code. */
MUST_CHECK int sqlite_measure_rollups(sqlite3 *db);
/* Remembers the region of PROBE. */
int sqlite_add_place(struct sqlite_store *s, const struct id *probe);
void sqlite_add_places(struct sqlite_store *s);

/* ---- pack.c */
/* Results of one monitor that are about to be packed. It begins with all members 0. */
struct sqlite_packing {
	struct packed_result *result; /* owned, with the documents */
	size_t n, room;
};
void sqlite_pack_add(struct sqlite_packing *p, const struct packed_result *r);
struct packed_result sqlite_packed_result(const struct chunk_record *r, int64_t source);
MUST_CHECK int sqlite_put_pack(
	struct sqlite_store *s, int64_t monitor, const struct packed_result *results, size_t n);
/* Stores a pack of the results, unless RC is an error already, and clears P. */
MUST_CHECK int sqlite_pack_end(
	struct sqlite_store *s, int64_t monitor, struct sqlite_packing *p, int rc);
/* Notes that the sequence numbers FIRST to LAST of SOURCE are staged or packed. LAST_ID is the newest of their rows. */
MUST_CHECK int sqlite_note_range(
	struct sqlite_store *s, int64_t source, int64_t first, int64_t last, int64_t last_id);
/* Removes some rows of packed results. Returns whether there are more. */
bool sqlite_sweep(struct sqlite_store *s, int64_t now_wall_ms);

/* ---- results.c */
json_t *sqlite_query_results(struct sqlite_store *s, const struct result_filter *filter, int limit);

/* ---- history.c */
json_t *sqlite_query_history(struct sqlite_store *s, const struct history_filter *filter);

/* ---- disk.c: the disk of the folder. The file "reserve" holds disk space for state and messages. */
int sqlite_space(void *backend, struct disk_space *out);
void sqlite_measure_results(void *backend, struct results_room *out);
const char *sqlite_damage(void *backend);
/* The bytes of the pages of DB that have content. */
int64_t sqlite_used_bytes(sqlite3 *db);
/* Removes the reserve file; false: there is none. It is recreated when there is enough disk space. */
bool sqlite_release_reserve(struct sqlite_store *s);

/* ---- outbox_index.c */
/* Rebuilds the index of the outbox if it differs from its table about the waiting messages. */
void sqlite_repair_outbox_index(sqlite3 *db);

/* ---- verify.c */
int sqlite_verify(void *backend, struct verification *v);

/* ---- state.c */
MUST_CHECK int sqlite_prepare_state(struct sqlite_store *s);
/* Writes OP, which is a part of B. Returns SQLite's code. */
MUST_CHECK int sqlite_apply_state(
	struct sqlite_store *s, struct store_batch *b, const struct op *op);
struct sql_reader sqlite_start_reader(void *backend);
json_t *sqlite_query(void *backend, const struct query *q);
/* The region of a registered probe, from a new connection; NULL: unknown. The caller frees it. */
char *sqlite_region_of(struct sqlite_store *s, const struct id *probe);

#endif
