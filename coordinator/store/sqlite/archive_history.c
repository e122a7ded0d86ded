// SPDX-License-Identifier: MIT
/* The history in a backup: the roll-ups of results.db, which are small and are kept much longer
 * than the raw results. */
#include "coordinator/store/history.h"
#include "coordinator/store/sqlite/archive.h"
#include "coordinator/store/sqlite/sqlite.h"

#include "proto/base/mem.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define BUSY_MS 5000
/* The migration to this version of results.db makes all roll-ups anew. */
#define ROLLUPS_SINCE_SCHEMA 3

/* Opens the results.db at PATH, with the present schema, and the one at OTHER as "other". NULL and
 * WHY: that failed. */
static sqlite3 *open_both(const char *path, const char *other, char why[WHY_SIZE])
{
	char *attach = sqlite3_mprintf("ATTACH %Q AS other", other);
	sqlite3 *db = NULL;
	int rc = sqlite3_open_v2(path, &db, SQLITE_OPEN_READWRITE, NULL);

	why[0] = '\0';
	if (rc == SQLITE_OK)
		rc = sqlite3_busy_timeout(db, BUSY_MS);
	if (rc == SQLITE_OK)
		rc = sqlite_run(db, "PRAGMA trusted_schema=OFF; PRAGMA auto_vacuum=INCREMENTAL");
	if (rc == SQLITE_OK)
		rc = sqlite_migrate(db, &sqlite_results_schema, why) == 0 ? sqlite_run(db, attach)
									  : SQLITE_ERROR;
	sqlite3_free(attach);
	if (rc == SQLITE_OK)
		return db;
	if (!why[0])
		sqlite_why(why, other, db);
	sqlite3_close(db);
	return NULL;
}

static bool other_has_rollups(sqlite3 *db)
{
	return sqlite_number(db, "PRAGMA other.user_version") >= ROLLUPS_SINCE_SCHEMA;
}

/* ---- into a backup */

#define COPY_HISTORY                                                                               \
	"BEGIN; INSERT INTO main.series SELECT * FROM other.series; "                              \
	"INSERT INTO main.reason SELECT * FROM other.reason; "                                     \
	"INSERT INTO main.rollup SELECT * FROM other.rollup; "                                     \
	"UPDATE main.roll SET bytes = (SELECT bytes FROM other.roll); COMMIT"

int archive_copy_history(const char *from, const char *to, char why[WHY_SIZE])
{
	int fd = open(to, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC | O_NOFOLLOW, 0600), rc = -1;

	if (fd == -1) {
		snprintf(why, WHY_SIZE, "%s: %s", to, strerrordesc_np(errno));
		return -1;
	}
	close(fd);
	sqlite3 *db = open_both(to, from, why);
	if (db && other_has_rollups(db) && sqlite_run(db, COPY_HISTORY) != SQLITE_OK)
		sqlite_why(why, from, db);
	else if (db)
		rc = sqlite_number(db, "SELECT EXISTS(SELECT 1 FROM main.rollup)") ? 0 : 1;
	sqlite3_close(db);
	if (rc != 0)
		(void)unlink(to);
	return rc;
}

/* ---- from a backup. Each file has its own numbers for series and reasons. */

enum { FIND, PUT, STATEMENT_COUNT };

struct merge {
	sqlite3_stmt *stmt[STATEMENT_COUNT];
	/* The destination's number for each reason of the backup; 0: none. */
	int reason[ROLLUP_REASON_MAX + 1];
};

/*
 * The roll-ups of the backup that the destination lacks: hours from the day ?1 on, and days before
 * it, whose hours may have been removed. An hour with results that are not summed up yet is left
 * out, since these would count twice.
 */
#define PREPARE_MERGE                                                                                   \
	"INSERT OR IGNORE INTO main.series(monitor, region) SELECT monitor, region FROM other.series; " \
	"INSERT OR IGNORE INTO main.reason(code) SELECT code FROM other.reason; "                       \
	"CREATE TEMP TABLE open_hour AS SELECT DISTINCT started_wall_ms / 3600000 AS number "           \
	"FROM main.result WHERE id > " SQLITE_ROLLED("result.monitor")
#define STAGED_HOURS                                                                                                       \
	"WITH RECURSIVE span(number, last) AS (SELECT from_wall_ms / 3600000, to_wall_ms / 3600000 FROM " STAGED_PUBLISHED \
	" UNION SELECT number + 1, last FROM span WHERE number < last LIMIT 1000000) "                                     \
	"INSERT INTO open_hour SELECT DISTINCT number FROM span"
#define MISSING                                                                                                  \
	"SELECT s.id, r.daily, r.number, r.counts FROM other.rollup r "                                          \
	"JOIN other.series o ON o.id = r.series JOIN main.series s USING (monitor, region) "                     \
	"WHERE CASE WHEN r.daily THEN r.number < ?1 ELSE r.number >= ?1 * 24 AND r.number NOT IN open_hour END " \
	"AND NOT EXISTS (SELECT 1 FROM main.rollup WHERE series = s.id AND daily = r.daily AND number = r.number)"

static int read_reasons(sqlite3 *db, struct merge *m)
{
	sqlite3_stmt *rows = NULL;
	int rc = sqlite3_prepare_v2(db,
		"SELECT o.number, r.number FROM other.reason o JOIN main.reason r USING (code)", -1,
		&rows, NULL);

	while (rc == SQLITE_OK && (rc = sqlite3_step(rows)) == SQLITE_ROW) {
		int theirs = sqlite3_column_int(rows, 0), own = sqlite3_column_int(rows, 1);
		if (theirs >= 1 && theirs <= ROLLUP_REASON_MAX && own <= ROLLUP_REASON_MAX)
			m->reason[theirs] = own;
		rc = SQLITE_OK;
	}
	sqlite3_finalize(rows);
	return rc == SQLITE_DONE ? SQLITE_OK : rc;
}

/* Adds THEIRS to SUM, with the destination's numbers for its reasons. */
static void add_renumbered(const struct merge *m, struct rollup *sum, const struct rollup *theirs)
{
	for (size_t i = 0; i < theirs->n; i++) {
		struct rollup_count count = theirs->count[i];
		if (count.key > ROLLUP_REASON(0) && count.key <= ROLLUP_REASON(ROLLUP_REASON_MAX))
			count.key = ROLLUP_REASON(m->reason[count.key - ROLLUP_REASON(0)]);
		rollup_merge(sum, &(struct rollup){.count = &count, .n = 1});
	}
}

static int add_to(const struct merge *m, int64_t series, bool daily, int64_t number,
	const struct rollup *theirs)
{
	sqlite3_stmt *find = m->stmt[FIND];
	struct rollup sum = {0};
	size_t size_bytes;

	for (int i = 0; i < STATEMENT_COUNT; i++) {
		(void)sqlite3_bind_int64(m->stmt[i], 1, series);
		(void)sqlite3_bind_int(m->stmt[i], 2, daily);
		(void)sqlite3_bind_int64(m->stmt[i], 3, number);
	}
	int rc = sqlite3_step(find);
	if (rc == SQLITE_ROW && rollup_decode(&sum, sqlite3_column_blob(find, 0),
					(size_t)sqlite3_column_bytes(find, 0)) == -1)
		rollup_clear(&sum);
	(void)sqlite3_reset(find);
	if (rc != SQLITE_ROW && rc != SQLITE_DONE)
		return rc;
	add_renumbered(m, &sum, theirs);
	uint8_t *counts = rollup_encode(&sum, &size_bytes);
	rollup_clear(&sum);
	(void)sqlite3_bind_blob64(m->stmt[PUT], 4, counts, size_bytes, free);
	return sqlite_finish(m->stmt[PUT]);
}

/* An hour is added to its day, too. A roll-up that is damaged is left out. */
static int add_row(const struct merge *m, sqlite3_stmt *row)
{
	int64_t series = sqlite3_column_int64(row, 0), number = sqlite3_column_int64(row, 2);
	bool daily = sqlite3_column_int(row, 1) != 0;
	struct rollup theirs = {0};
	int rc = SQLITE_OK;

	if (rollup_decode(&theirs, sqlite3_column_blob(row, 3),
		    (size_t)sqlite3_column_bytes(row, 3)) == 0) {
		rc = add_to(m, series, daily, number, &theirs);
		if (rc == SQLITE_OK && !daily)
			rc = add_to(m, series, true, number * HOUR_S / DAY_S, &theirs);
	}
	rollup_clear(&theirs);
	return rc;
}

static int add_missing(sqlite3 *db, int64_t now_wall_ms)
{
	static const char *const sql[STATEMENT_COUNT] = {
		[FIND] =
			"SELECT counts FROM main.rollup WHERE series = ?1 AND daily = ?2 AND number = ?3",
		[PUT] = "REPLACE INTO main.rollup VALUES(?1, ?2, ?3, ?4)"};
	struct merge *m = mem_alloc(sizeof(*m));
	sqlite3_stmt *rows = NULL;
	int rc = sqlite_prepare(db, sql, m->stmt, STATEMENT_COUNT) == 0 ? read_reasons(db, m)
									: SQLITE_ERROR;

	if (rc == SQLITE_OK)
		rc = sqlite3_prepare_v2(db, MISSING, -1, &rows, NULL);
	if (rc == SQLITE_OK)
		rc = sqlite3_bind_int64(
			rows, 1, (now_wall_ms / 1000 / HOUR_S - HOURS_KEPT) * HOUR_S / DAY_S + 1);
	while (rc == SQLITE_OK && (rc = sqlite3_step(rows)) == SQLITE_ROW)
		rc = add_row(m, rows);
	sqlite3_finalize(rows);
	for (int i = 0; i < STATEMENT_COUNT; i++)
		sqlite3_finalize(m->stmt[i]);
	free(m);
	return rc == SQLITE_DONE ? SQLITE_OK : rc;
}

int archive_add_history(const char *from, const char *to, int64_t now_wall_ms, char why[WHY_SIZE])
{
	sqlite3 *db = open_both(to, from, why);
	int rc = db ? SQLITE_OK : SQLITE_ERROR;

	if (db && other_has_rollups(db)) {
		rc = sqlite_run(db, "BEGIN; " PREPARE_MERGE);
		if (rc == SQLITE_OK && staged_exists(db))
			rc = sqlite_run(db, STAGED_HOURS);
		if (rc == SQLITE_OK)
			rc = add_missing(db, now_wall_ms);
		if (rc == SQLITE_OK)
			rc = sqlite_measure_rollups(db);
		if (rc == SQLITE_OK)
			rc = sqlite_run(db, "COMMIT");
		if (rc != SQLITE_OK)
			sqlite_why(why, to, db);
	}
	sqlite3_close(db); /* rolls back what was not committed */
	return rc == SQLITE_OK ? 0 : -1;
}
