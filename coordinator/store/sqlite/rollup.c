// SPDX-License-Identifier: MIT
/*
 * Rolls up and packs results in the background, when the hour of their arrival is over: monitor
 * by monitor, some hundred results in one transaction. The row of the table `roll` records the
 * progress. It changes together with the roll-ups, so each result is counted exactly once, even
 * if the process is killed. This pass is for rows, which a stop, an import or an older version
 * has left. Staged results (staged.h) need no such record.
 */
#include "coordinator/store/sqlite/sqlite.h"

#include "proto/base/mem.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <uthash.h>

#define ROLL_ROWS      500  /* in one transaction; the last monitor may have more */
#define PACK_ROWS      1000 /* in one pack */
#define SERIES_AT_ONCE 1000
#define COLUMNS                                                                                    \
	"SELECT id, source, sequence, started_wall_ms, verdict, reason, late, document, monitor "  \
	"FROM result "
enum { COLUMN_DOCUMENT = PACKED_MEMBER_COUNT, COLUMN_MONITOR };
#define REGION_OF_SOURCE                                                                           \
	"coalesce((SELECT region FROM place WHERE probe = "                                        \
	"(SELECT substr(key, 1, 16) FROM ident WHERE id = ?2)), '')"

static const char *const roll_sql[ROLL_STATEMENT_COUNT] = {
	[ROLL_OF_MONITOR] = COLUMNS
	"WHERE id IN " SQLITE_RESULTS_OF("?1", "?2", "?3", "ORDER BY r.id LIMIT ?4") " ORDER BY id",
	[ROLL_OF_SLICE] = COLUMNS "WHERE id <= ?1 AND id > " SQLITE_ROLLED("result.monitor"),
	[ROLL_SERIES_FIND] =
		"SELECT id FROM series WHERE monitor = (SELECT key FROM ident WHERE id = ?1) "
		"AND region = " REGION_OF_SOURCE,
	[ROLL_SERIES_ADD] = "INSERT INTO series(monitor, region) "
			    "SELECT key, " REGION_OF_SOURCE " FROM ident WHERE id = ?1",
	[ROLL_FIND] = "SELECT counts FROM rollup WHERE series = ?1 AND daily = ?2 AND number = ?3",
	[ROLL_PUT] = "INSERT INTO rollup VALUES(?1, ?2, ?3, ?4) "
		     "ON CONFLICT(series, daily, number) DO UPDATE SET counts = ?4",
	[ROLL_REASON_FIND] = "SELECT number FROM reason WHERE code = ?1",
	[ROLL_REASON_ADD] = "INSERT INTO reason(code) VALUES(?1)",
	[ROLL_PACK_ADD] =
		"INSERT INTO pack(monitor, from_wall_ms, to_wall_ms, last_id, n, content) "
		"VALUES(?1, ?2, ?3, ?4, ?5, ?6)",
	/* Consecutive sequence numbers have the same difference from their row numbers, which
	 * groups them into ranges. */
	[ROLL_RANGES] =
		"SELECT source, min(sequence), max(sequence), max(id) FROM "
		"(SELECT source, sequence, id, sequence - row_number() OVER "
		"(PARTITION BY source ORDER BY sequence) AS range FROM result WHERE id <= ?1) "
		"GROUP BY source, range",
	/* Rows that were staged are noted twice. No range may lie inside another, because a search
	 * reads only the nearest one. */
	[ROLL_RANGE_ABSORB] =
		"DELETE FROM packed WHERE source = ?1 AND first > ?2 AND first <= ?3 AND last <= ?3",
	[ROLL_RANGE_EXTEND] =
		"UPDATE packed SET last = max(last, ?3), last_id = max(last_id, ?4) WHERE source = ?1 AND last >= ?2 - 1 "
		"AND first = (SELECT max(first) FROM packed WHERE source = ?1 AND first <= ?2)",
	[ROLL_RANGE_ADD] = "INSERT INTO packed VALUES(?1, ?2, ?3, ?4) ON CONFLICT DO NOTHING",
	[ROLL_PLACE_ADD] = "INSERT INTO place VALUES(?1, ?2) ON CONFLICT(probe) DO NOTHING",
};

int sqlite_prepare_rollups(struct sqlite_store *s)
{
	return sqlite_prepare(s->db[QUEUE_RESULTS], roll_sql, s->roll, ROLL_STATEMENT_COUNT);
}

/* ---- the regions of probes */

int sqlite_add_place(struct sqlite_store *s, const struct id *probe)
{
	sqlite3_stmt *stmt = s->roll[ROLL_PLACE_ADD];
	char *region = sqlite_region_of(s, probe);

	(void)sqlite3_bind_blob(stmt, 1, probe, sizeof(*probe), SQLITE_STATIC);
	(void)sqlite3_bind_text(stmt, 2, region ? region : "", -1, region ? free : SQLITE_STATIC);
	return sqlite_finish(stmt);
}

/* For results that were stored before there was a table of places. A failure is ignored: these
 * results have no region then. */
void sqlite_add_places(struct sqlite_store *s)
{
	sqlite3_stmt *stmt = NULL;
	struct id probe;

	(void)sqlite3_prepare_v2(s->db[QUEUE_RESULTS],
		"SELECT DISTINCT substr(key, 1, 16) FROM ident WHERE length(key) = 32 "
		"AND substr(key, 1, 16) NOT IN (SELECT probe FROM place)",
		-1, &stmt, NULL);
	while (stmt && sqlite3_step(stmt) == SQLITE_ROW) {
		memcpy(&probe, sqlite3_column_blob(stmt, 0), sizeof(probe));
		(void)sqlite_add_place(s, &probe);
	}
	sqlite3_finalize(stmt);
}

/* ---- results that were read, summed up by monitor, source and hour */

struct bin {
	UT_hash_handle hh;
	struct bin_key {
		int64_t monitor, source; /* numbers of the table ident */
		int64_t hour;            /* since 1970 */
	} key;
	struct rollup rollup;
};

static struct bin *bin_of(struct bin **bins, int64_t monitor, const struct packed_result *r)
{
	struct bin_key key = {monitor, r->member[PACKED_SOURCE],
		r->member[PACKED_STARTED_WALL_MS] / (HOUR_S * 1000)};
	struct bin *bin;

	HASH_FIND(hh, *bins, &key, sizeof(key), bin);
	if (bin)
		return bin;
	bin = mem_alloc(sizeof(*bin));
	bin->key = key;
	HASH_ADD(hh, *bins, key, sizeof(bin->key), bin);
	return bin;
}

/* The number of the row that FIND gives for what is bound to ?1 and ?2 of both statements; ADD
 * makes it if it is missing. */
static int find_or_add(struct sqlite_store *s, sqlite3_stmt *find, sqlite3_stmt *add, int64_t *out)
{
	int rc = sqlite3_step(find);

	if (rc == SQLITE_ROW)
		*out = sqlite3_column_int64(find, 0);
	(void)sqlite3_reset(find);
	if (rc != SQLITE_DONE)
		return rc == SQLITE_ROW ? SQLITE_OK : rc;
	rc = sqlite_finish(add);
	*out = sqlite3_last_insert_rowid(s->db[QUEUE_RESULTS]);
	return rc;
}

static int reason_number(struct sqlite_store *s, const char *code, int *out)
{
	sqlite3_stmt *find = s->roll[ROLL_REASON_FIND], *add = s->roll[ROLL_REASON_ADD];
	int64_t number = 0;

	(void)sqlite3_bind_text(find, 1, code, -1, SQLITE_STATIC);
	(void)sqlite3_bind_text(add, 1, code, -1, SQLITE_STATIC);
	int rc = find_or_add(s, find, add, &number);
	*out = (int)number;
	return rc;
}

struct accumulator {
	struct sqlite_store *store;
	struct bin **bins;
	struct sqlite_packing *packing; /* NULL: the results are only summed up */
	int64_t monitor;
	int64_t last_id; /* of the results that were read */
	int n, rc;
};

static void accumulate_result(void *accumulator, const struct packed_result *r)
{
	struct accumulator *t = accumulator;
	char reason[ROLLUP_REASON_SIZE];
	struct rollup_facts facts;

	if (t->packing)
		sqlite_pack_add(t->packing, r);
	rollup_read_result(&facts, reason, (int)r->member[PACKED_VERDICT], r->document);
	if (reason[0] && t->rc == SQLITE_OK)
		t->rc = reason_number(t->store, reason, &facts.reason);
	rollup_add(&bin_of(t->bins, t->monitor, r)->rollup, &facts);
	t->last_id = r->member[PACKED_ROW];
	t->n++;
}

static void accumulate_rows(struct accumulator *t, sqlite3_stmt *rows)
{
	int rc = SQLITE_DONE;

	while (t->rc == SQLITE_OK && (rc = sqlite3_step(rows)) == SQLITE_ROW) {
		const char *document = (const char *)sqlite3_column_text(rows, COLUMN_DOCUMENT);
		struct packed_result r = {.document = document ? document : ""};
		for (int m = 0; m < PACKED_MEMBER_COUNT; m++)
			r.member[m] = sqlite3_column_int64(rows, m);
		t->monitor = sqlite3_column_int64(rows, COLUMN_MONITOR);
		accumulate_result(t, &r);
	}
	(void)sqlite3_reset(rows);
	if (t->rc == SQLITE_OK && rc != SQLITE_DONE)
		t->rc = rc;
}

/* ---- stored roll-ups */

/* The approximate disk space of a roll-up: its row, and the part of a page that stays empty. */
static int64_t stored_bytes_of(size_t counts_bytes)
{
	return (ROLLUP_ROW_BYTES + (int64_t)counts_bytes) * 4 / 3;
}

/* A damaged stored roll-up is restarted from zero. */
static void add_stored(struct rollup *sum, sqlite3_stmt *row, int64_t *bytes)
{
	size_t size_bytes = (size_t)sqlite3_column_bytes(row, 0);

	if (rollup_decode(sum, sqlite3_column_blob(row, 0), size_bytes) == -1)
		rollup_clear(sum);
	*bytes -= stored_bytes_of(size_bytes);
}

/* Adds R to the stored roll-up of an hour or a day. *BYTES is adjusted by the change in size. */
static int merge(struct sqlite_store *s, int64_t series, bool daily, int64_t number,
	const struct rollup *r, int64_t *bytes)
{
	sqlite3_stmt *stmt[] = {s->roll[ROLL_FIND], s->roll[ROLL_PUT]};
	struct rollup sum = {0};
	size_t size_bytes;

	for (size_t i = 0; i < ARRAY_LEN(stmt); i++) {
		(void)sqlite3_bind_int64(stmt[i], 1, series);
		(void)sqlite3_bind_int(stmt[i], 2, daily);
		(void)sqlite3_bind_int64(stmt[i], 3, number);
	}
	int rc = sqlite3_step(stmt[0]);
	if (rc == SQLITE_ROW)
		add_stored(&sum, stmt[0], bytes);
	(void)sqlite3_reset(stmt[0]);
	if (rc != SQLITE_ROW && rc != SQLITE_DONE)
		return rc;
	rollup_merge(&sum, r);
	uint8_t *counts = rollup_encode(&sum, &size_bytes);
	rollup_clear(&sum);
	*bytes += stored_bytes_of(size_bytes);
	(void)sqlite3_bind_blob64(stmt[1], 4, counts, size_bytes, free);
	return sqlite_finish(stmt[1]);
}

static int put_bin(struct sqlite_store *s, const struct bin *bin, int64_t *bytes)
{
	sqlite3_stmt *find = s->roll[ROLL_SERIES_FIND], *add = s->roll[ROLL_SERIES_ADD];
	int64_t series = 0;

	(void)sqlite3_bind_int64(find, 1, bin->key.monitor);
	(void)sqlite3_bind_int64(find, 2, bin->key.source);
	(void)sqlite3_bind_int64(add, 1, bin->key.monitor);
	(void)sqlite3_bind_int64(add, 2, bin->key.source);
	int rc = find_or_add(s, find, add, &series);
	if (rc == SQLITE_OK)
		rc = merge(s, series, false, bin->key.hour, &bin->rollup, bytes);
	if (rc == SQLITE_OK)
		rc = merge(s, series, true, bin->key.hour * HOUR_S / DAY_S, &bin->rollup, bytes);
	return rc;
}

/* Stores BINS, unless RC is an error already, and frees them. */
static int put_bins(struct sqlite_store *s, struct bin *bins, int rc, int64_t *bytes)
{
	struct bin *bin, *next;

	HASH_ITER (hh, bins, bin, next) {
		if (rc == SQLITE_OK)
			rc = put_bin(s, bin, bytes);
		HASH_DEL(bins, bin);
		rollup_clear(&bin->rollup);
		free(bin);
	}
	return rc;
}

int sqlite_roll_up_results(struct sqlite_store *s, int64_t monitor,
	const struct packed_result *results, size_t n, int64_t *bytes)
{
	struct bin *bins = NULL;
	struct accumulator t = {.store = s, .bins = &bins, .monitor = monitor};

	for (size_t i = 0; i < n; i++)
		accumulate_result(&t, &results[i]);
	for (size_t i = 0; t.rc == SQLITE_OK && i < n; i += PACK_ROWS)
		t.rc = sqlite_put_pack(
			s, monitor, results + i, n - i < PACK_ROWS ? n - i : PACK_ROWS);
	return put_bins(s, bins, t.rc, bytes);
}

/*
 * ---- a pass over all monitors. The results up to `done` are summed up. During a pass, those of
 * monitors before `monitor` are summed up to `top`, and those of this monitor up to `reached`.
 * Between two passes `top` is `done`, and `monitor` is 0.
 */

struct pass {
	int64_t done, top, monitor, reached;
	int64_t bytes; /* the approximate size of all roll-ups */
};

static struct pass read_pass(sqlite3 *db)
{
	sqlite3_stmt *row =
		sqlite_first_row(db, "SELECT done, top, monitor, reached, bytes FROM roll");
	struct pass p = {0};

	if (row)
		p = (struct pass){sqlite3_column_int64(row, 0), sqlite3_column_int64(row, 1),
			sqlite3_column_int64(row, 2), sqlite3_column_int64(row, 3),
			sqlite3_column_int64(row, 4)};
	sqlite3_finalize(row);
	return p;
}

static int write_pass(sqlite3 *db, const struct pass *p)
{
	return sqlite_runf(db,
		"UPDATE roll SET done = %lld, top = %lld, monitor = %lld, reached = %lld, bytes = "
		"%lld",
		(long long)p->done, (long long)p->top, (long long)p->monitor, (long long)p->reached,
		(long long)p->bytes);
}

/* Idents are monitors and sources. Some monitors may have no results in this pass. */
static void next_monitor(sqlite3 *db, struct pass *p)
{
	p->monitor = sqlite_number(db,
		"SELECT id FROM ident WHERE id > %lld AND length(key) = %zu ORDER BY id LIMIT 1",
		(long long)p->monitor, sizeof(struct id));
	if (p->monitor == 0)
		p->done = p->top;
	p->reached = p->done;
}

/* Sums up and packs the next results of one monitor. Returns how many, and SQLite's code in RC. */
static int roll_monitor(struct sqlite_store *s, struct pass *p, struct bin **bins, int *rc)
{
	sqlite3_stmt *rows = s->roll[ROLL_OF_MONITOR];
	struct sqlite_packing packing = {0};
	struct accumulator t = {.store = s,
		.bins = bins,
		.packing = &packing,
		.monitor = p->monitor,
		.last_id = p->reached};

	(void)sqlite3_bind_int64(rows, 1, p->monitor);
	(void)sqlite3_bind_int64(rows, 2, p->reached);
	(void)sqlite3_bind_int64(rows, 3, p->top);
	(void)sqlite3_bind_int(rows, 4, PACK_ROWS);
	accumulate_rows(&t, rows);
	p->reached = t.last_id;
	*rc = sqlite_pack_end(s, p->monitor, &packing, t.rc);
	if (*rc == SQLITE_OK && t.n < PACK_ROWS)
		next_monitor(s->db[QUEUE_RESULTS], p);
	return t.n;
}

static int roll_some(struct sqlite_store *s, struct pass *p)
{
	struct bin *bins = NULL;
	int rc = SQLITE_OK;

	for (int n = 0; rc == SQLITE_OK && n < ROLL_ROWS && p->done < p->top; n++)
		n += roll_monitor(s, p, &bins, &rc);
	return put_bins(s, bins, rc, &p->bytes);
}

/* The newest result that arrived before the present hour. */
static int64_t newest_of_past_hours(sqlite3 *db, int64_t now_wall_ms)
{
	return sqlite_number(db, "SELECT max(last_id) FROM received WHERE +wall_ms < %lld",
		(long long)(now_wall_ms / (HOUR_S * 1000) * (HOUR_S * 1000)));
}

void sqlite_forget_old_hours(struct sqlite_store *s, int64_t cutoff_wall_ms)
{
	sqlite3 *db = s->db[QUEUE_RESULTS];
	char old[240];

	snprintf(old, sizeof(old),
		"FROM series CROSS JOIN rollup ON series = id AND daily = 0 AND number < %lld "
		"WHERE id > %lld AND id <= %lld",
		(long long)(cutoff_wall_ms / (HOUR_S * 1000)), (long long)s->series_tidied,
		(long long)s->series_tidied + SERIES_AT_ONCE);
	s->series_tidied += SERIES_AT_ONCE;
	if (s->series_tidied >= sqlite_number(db, "SELECT max(id) FROM series"))
		s->series_tidied = 0;
	int64_t bytes = sqlite_number(
		db, "SELECT sum((%d + length(counts)) * 4 / 3) %s", ROLLUP_ROW_BYTES, old);
	if (bytes == 0 || sqlite_run(db, "BEGIN IMMEDIATE") != SQLITE_OK)
		return;
	(void)sqlite_end(
		db, sqlite_runf(db,
			    "UPDATE roll SET bytes = bytes - %lld; DELETE FROM rollup "
			    "WHERE (series, daily, number) IN (SELECT series, daily, number %s)",
			    (long long)bytes, old));
}

int sqlite_end(sqlite3 *db, int rc)
{
	if (rc == SQLITE_OK)
		rc = sqlite_run(db, "COMMIT");
	if (rc != SQLITE_OK && !sqlite3_get_autocommit(db))
		(void)sqlite_run(db, "ROLLBACK");
	return rc;
}

/* Limits a new pass to the numbers that rows have. Without any rows, it is over at once. */
static int narrow_pass(sqlite3 *db, struct pass *p)
{
	sqlite3_stmt *row = sqlite_first_row(db,
		"SELECT (SELECT min(id) FROM result WHERE id > done), (SELECT max(id) FROM result) FROM roll");

	if (!row)
		return SQLITE_IOERR;
	int64_t first = sqlite3_column_int64(row, 0), last = sqlite3_column_int64(row, 1);
	bool has_rows = first > 0 && first <= p->top;
	sqlite3_finalize(row);
	p->done = p->reached = has_rows ? first - 1 : p->top;
	if (has_rows && last < p->top)
		p->top = last;
	return SQLITE_OK;
}

static bool roll_up_rows(struct sqlite_store *s, int64_t now_wall_ms)
{
	sqlite3 *db = s->db[QUEUE_RESULTS];
	struct pass p = read_pass(db);
	bool is_new = p.done == p.top;

	if (is_new)
		p.top = newest_of_past_hours(db, now_wall_ms);
	if (p.done >= p.top)
		return sqlite_sweep(s, now_wall_ms);
	int rc = sqlite_run(db, "BEGIN IMMEDIATE");
	if (rc == SQLITE_OK && is_new)
		rc = narrow_pass(db, &p);
	if (rc == SQLITE_OK)
		rc = roll_some(s, &p);
	if (rc == SQLITE_OK)
		rc = write_pass(db, &p);
	return sqlite_end(db, rc) == SQLITE_OK;
}

bool sqlite_roll_up(void *backend, int64_t now_wall_ms)
{
	struct sqlite_store *s = backend;
	char why[WHY_SIZE];

	if (recent_load(s, why) != SQLITE_OK) /* a pass of 0.5.0 must not go on without its log */
		return false;
	bool more = roll_up_rows(s, now_wall_ms);
	return recent_advance(s, now_wall_ms, false) == SQLITE_OK || more;
}

int64_t sqlite_rollup_bytes(sqlite3 *db)
{
	return read_pass(db).bytes;
}

int sqlite_measure_rollups(sqlite3 *db)
{
	return sqlite_runf(db,
		"UPDATE roll SET bytes = (SELECT coalesce(sum((%d + length(counts)) * 4 / 3), 0) FROM rollup)",
		ROLLUP_ROW_BYTES);
}

int sqlite_roll_up_slice(struct sqlite_store *s, int64_t last_id)
{
	struct pass p = read_pass(s->db[QUEUE_RESULTS]);
	sqlite3_stmt *rows = s->roll[ROLL_OF_SLICE];
	struct bin *bins = NULL;
	struct accumulator t = {.store = s, .bins = &bins};

	if (last_id <= p.done)
		return SQLITE_OK;
	(void)sqlite3_bind_int64(rows, 1, last_id);
	accumulate_rows(&t, rows);
	int rc = put_bins(s, bins, t.rc, &p.bytes);
	return rc == SQLITE_OK ? write_pass(s->db[QUEUE_RESULTS], &p) : rc;
}
