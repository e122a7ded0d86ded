// SPDX-License-Identifier: MIT
/* Removes expired rows from both databases of the SQLite backend, some hundred at a time. */
#include "coordinator/store/sqlite/sqlite.h"

#define PRUNE_ROWS  500
#define PRUNE_PACKS 20

/*
 * The number up to which all results came before CUTOFF_WALL_MS; 0: none did. Old results can have
 * high numbers: after a clock was behind, or when a log is read after an older version has run.
 * They wait for the younger ones before them. Of the times in the future only the first counts, or
 * a clock that was years ahead would stop the retention. The plus signs choose the index by number.
 */
static int64_t age_limit(sqlite3 *db, int64_t cutoff_wall_ms, int64_t now_wall_ms)
{
	long long step_wall_ms = cutoff_wall_ms - RECEIVED_STEP_MS;

	return sqlite_number(db,
		"SELECT max(+last_id) FROM received WHERE wall_ms < %lld AND last_id <= coalesce("
		"(SELECT last_id FROM received WHERE +wall_ms BETWEEN %lld AND "
		"max(%lld, (SELECT min(wall_ms) FROM received WHERE wall_ms >= %lld)) ORDER BY last_id LIMIT 1), last_id)",
		step_wall_ms, step_wall_ms, (long long)now_wall_ms, step_wall_ms);
}

/* A pack has results of an hour, and their sources are needed as long as its newest result is kept.
 * So sources are removed two hours later. */
static int64_t unused_limit(sqlite3 *db, const struct expiry *expiry)
{
	return age_limit(db, expiry->results_wall_ms - 2 * HOUR_S * 1000, expiry->now_wall_ms);
}

static void is_recent_cb(sqlite3_context *call, int n UNUSED, sqlite3_value **argument)
{
	sqlite3_result_int(
		call, recent_uses(sqlite3_user_data(call), sqlite3_value_int64(argument[0]),
			      sqlite3_value_bytes(argument[1]) == sizeof(struct id)));
}

int sqlite_prepare_retention(struct sqlite_store *s)
{
	return sqlite3_create_function(s->db[QUEUE_RESULTS], "is_recent", 2,
		       SQLITE_UTF8 | SQLITE_DIRECTONLY, &s->recent, is_recent_cb, NULL,
		       NULL) == SQLITE_OK
		       ? 0
		       : -1;
}

void sqlite_prune_unused(struct sqlite_store *s, const struct expiry *expiry)
{
	sqlite3 *db = s->db[QUEUE_RESULTS];
	long long limit = unused_limit(db, expiry);

	if (sqlite_runf(db,
		    "DELETE FROM received WHERE last_id <= %lld; DELETE FROM packed WHERE last_id <= %lld;"
		    "DELETE FROM ident WHERE NOT is_recent(id, key) "
		    "AND NOT EXISTS (SELECT 1 FROM pack WHERE monitor = ident.id) "
		    "AND NOT EXISTS (SELECT 1 FROM packed WHERE source = ident.id) "
		    "AND NOT EXISTS (SELECT 1 FROM result WHERE source = ident.id) "
		    "AND NOT EXISTS " SQLITE_RESULTS_OF("ident.id",
			    "(SELECT min(id) - 1 FROM result)", "(SELECT max(id) FROM result)", ""),
		    limit, limit) == SQLITE_OK &&
		sqlite3_changes(db) > 0) /* of the last statement */
		sqlite_forget_numbers(s);
}

static bool prune_messages(sqlite3 *db, const struct expiry *expiry)
{
	return sqlite_runf(db,
		       "DELETE FROM message WHERE key IN (SELECT key FROM message WHERE state = %d "
		       "ORDER BY sequence LIMIT %d) AND created_wall_ms < %lld",
		       OUTBOX_SENT, PRUNE_ROWS, (long long)expiry->results_wall_ms) == SQLITE_OK &&
	       sqlite3_changes(db) > 0;
}

static bool prune_audit(sqlite3 *db, const struct expiry *expiry)
{
	return sqlite_runf(db,
		       "DELETE FROM audit WHERE number IN (SELECT number FROM audit ORDER BY number LIMIT "
		       "%d) AND wall_ms < %lld",
		       PRUNE_ROWS, (long long)expiry->audit_wall_ms) == SQLITE_OK &&
	       sqlite3_changes(db) > 0;
}

/* Returns free pages to the file system. IN_NEED: also truncates the write-ahead log. */
static void release_free_pages(sqlite3 *db, bool in_need)
{
	(void)sqlite_run(db, "PRAGMA incremental_vacuum(200)");
	if (in_need)
		(void)sqlite_run(db, "PRAGMA wal_checkpoint(TRUNCATE)");
}

/* Removes some of the oldest packs, if all of their results have numbers up to LIMIT. */
static int remove_packs(sqlite3 *db, int64_t limit, int *deleted)
{
	int rc = sqlite_runf(db,
		"DELETE FROM pack WHERE last_id <= %lld "
		"AND id IN (SELECT id FROM pack ORDER BY id LIMIT %d)",
		(long long)limit, PRUNE_PACKS);
	*deleted = rc == SQLITE_OK ? sqlite3_changes(db) : 0;
	return rc;
}

/* Removes the oldest results up to LIMIT, some hundred at most. Their roll-ups stay. */
static int remove_results(struct sqlite_store *s, int64_t limit, int *deleted)
{
	sqlite3 *db = s->db[QUEUE_RESULTS];
	int64_t last = sqlite_number(db, "SELECT min(id) FROM result") + PRUNE_ROWS - 1;
	last = last < limit ? last : limit;
	int rc = sqlite_run(db, "BEGIN IMMEDIATE");
	if (rc == SQLITE_OK)
		rc = sqlite_roll_up_slice(s, last);
	if (rc == SQLITE_OK)
		rc = sqlite_runf(db, "DELETE FROM result WHERE id <= %lld", (long long)last);
	*deleted = rc == SQLITE_OK ? sqlite3_changes(db) : 0;
	rc = sqlite_end(db, rc);
	if (rc != SQLITE_OK)
		*deleted = 0;
	return rc;
}

static bool has_recent_to_remove(
	const struct sqlite_store *s, const struct expiry *expiry, bool too_large)
{
	int64_t oldest_wall_ms = recent_oldest_wall_ms(s);

	return oldest_wall_ms > 0 && (too_large || oldest_wall_ms < expiry->results_wall_ms);
}

/* Removes some old results. A failure is ignored here, because the next commit reports it. Removing
 * rows needs some space, too, so on a full disk the reserve is used for it. */
static bool prune_results(struct sqlite_store *s, const struct expiry *expiry)
{
	sqlite3 *db = s->db[QUEUE_RESULTS];
	int64_t limit = age_limit(db, expiry->results_wall_ms, expiry->now_wall_ms);
	bool too_large = sqlite_used_bytes(db) - sqlite_rollup_bytes(db) + s->recent.size_bytes >
			 expiry->size_bytes;
	int deleted, rc = remove_packs(db, too_large ? INT64_MAX : limit, &deleted);
	if (rc == SQLITE_OK && deleted == 0 && (too_large || limit > 0))
		rc = remove_results(s, too_large ? INT64_MAX : limit, &deleted);
	if (rc == SQLITE_OK && deleted == 0 && has_recent_to_remove(s, expiry, too_large)) {
		rc = recent_advance(s, expiry->now_wall_ms, true); /* they are removed as packs */
		deleted = rc == SQLITE_OK;
	}
	if ((rc & 0xff) == SQLITE_FULL)
		return sqlite_release_reserve(s);
	if (deleted > 0) {
		release_free_pages(db, expiry->short_of_room);
		return true;
	}
	if (limit > 0 && unused_limit(db, expiry) > 0)
		sqlite_prune_unused(s, expiry);
	sqlite_forget_old_hours(s, expiry->hours_wall_ms);
	return false;
}

#define MONITOR "(SELECT id FROM ident WHERE key = ?1)"
#define ROLLUPS "FROM rollup WHERE series IN (SELECT id FROM series WHERE monitor = ?1)"

int sqlite_purge_results(sqlite3 *db, const struct id *monitor)
{
	static const char *const sql[] = {
		"DELETE FROM result WHERE id IN " SQLITE_RESULTS_OF(MONITOR,
			"(SELECT min(id) - 1 FROM result)", "(SELECT max(id) FROM result)", ""),
		"DELETE FROM pack WHERE monitor = " MONITOR,
		"UPDATE roll SET bytes = bytes - "
		"(SELECT coalesce(sum((?2 + length(counts)) * 4 / 3), 0) " ROLLUPS ")",
		"DELETE " ROLLUPS, "DELETE FROM series WHERE monitor = ?1"};
	int rc = SQLITE_OK;

	for (size_t i = 0; rc == SQLITE_OK && i < ARRAY_LEN(sql); i++) {
		sqlite3_stmt *stmt = NULL;
		rc = sqlite3_prepare_v2(db, sql[i], -1, &stmt, NULL);
		if (rc == SQLITE_OK) {
			(void)sqlite3_bind_blob(stmt, 1, monitor, sizeof(*monitor), SQLITE_STATIC);
			(void)sqlite3_bind_int(stmt, 2, ROLLUP_ROW_BYTES);
			rc = sqlite_finish(stmt);
		}
		sqlite3_finalize(stmt);
	}
	return rc;
}

bool sqlite_prune(void *backend, enum queue_kind queue, const struct expiry *expiry)
{
	struct sqlite_store *s = backend;
	if (queue == QUEUE_RESULTS)
		return prune_results(s, expiry);
	return prune_messages(s->db[QUEUE_STATE], expiry) ||
	       prune_audit(s->db[QUEUE_STATE], expiry);
}
