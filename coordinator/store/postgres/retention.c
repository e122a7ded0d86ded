// SPDX-License-Identifier: MIT
/*
 * Removes expired data. State is removed some hundred rows at a time. Results are removed as
 * whole partitions: the rows of an hour when the next hour is packed, and the packs of a day
 * when all of them have expired, or when results use too much space.
 */
#include "coordinator/store/postgres/results.h"

#include <stdio.h>

#define PRUNE_ROWS 500

static void count_rows(void *n, const PGresult *row UNUSED)
{
	++*(int *)n;
}

/* The first column of the only row that SQL gives for its parameter $1; -1: there is none. A
 * failure is not reported here: the next commit does this. */
static int64_t number_of(struct pg_session *s, const char *sql, int64_t parameter)
{
	int64_t number = -1;
	char why[WHY_SIZE];
	const struct sql_value args[] = {sql_int(parameter)};

	return pg_query(s, sql, args, pg_read_number, &number, why) == PG_DONE ? number : -1;
}

/* ---- state */

static bool prune_state(struct postgres_store *s, const struct expiry *expiry)
{
	static const char *const sql[] = {
		"DELETE FROM message WHERE key IN (SELECT key FROM message WHERE state = 1 "
		"ORDER BY sequence LIMIT $1) AND created_wall_ms < $2 RETURNING 1",
		"DELETE FROM audit WHERE number IN (SELECT number FROM audit ORDER BY number LIMIT "
		"$1) AND wall_ms < $2 RETURNING 1"};
	const int64_t cutoff_wall_ms[] = {expiry->results_wall_ms, expiry->audit_wall_ms};
	char why[WHY_SIZE];
	int n = 0;

	for (size_t i = 0; n == 0 && i < ARRAY_LEN(sql); i++) {
		const struct sql_value args[] = {sql_int(PRUNE_ROWS), sql_int(cutoff_wall_ms[i])};

		if (pg_query(&s->writer[QUEUE_STATE], sql[i], args, count_rows, &n, why) != PG_DONE)
			return false;
	}
	return n > 0;
}

/* ---- results */

/*
 * Returns whether the partition is gone. Dropping it needs the strongest lock on TABLE, which
 * cannot be had while pg_dump runs. Waiting for this lock would stop results and their readers, and
 * make a parallel pg_dump fail, so the partition stays until a later attempt then.
 */
static bool drop_partition(struct pg_session *s, const char *table, const char *list,
	const char *column, int64_t number)
{
	char sql[PARTITION_SQL_SIZE], why[WHY_SIZE];

	snprintf(sql, sizeof(sql),
		"DO $$ BEGIN LOCK TABLE ONLY %s NOWAIT; DROP TABLE IF EXISTS %s_%lld; "
		"DELETE FROM %s WHERE %s = %lld; "
		"EXCEPTION WHEN lock_not_available THEN NULL; END $$",
		table, table, (long long)number, list, column, (long long)number);
	if (pg_run(s, sql, why) != PG_DONE)
		return false;
	snprintf(sql, sizeof(sql), "SELECT count(*) FROM %s WHERE %s = $1", list, column);
	return number_of(s, sql, number) == 0;
}

/* The size of the packs. The rows of the last hours are not counted, because they cannot be removed
 * before they are packed. */
#define ROOM                                                                                       \
	"SELECT coalesce(sum(pg_total_relation_size(inhrelid)), 0)::bigint FROM pg_inherits "      \
	"WHERE inhparent = 'pack'::regclass AND $1::int = 0"

/* The oldest day that has expired; -1: none is. The present day is not removed because of its size:
 * this would leave nothing. */
static int64_t old_day(struct pg_session *s, const struct expiry *expiry)
{
	int64_t oldest = number_of(s, "SELECT min(day) FROM pack_day WHERE $1::int = 0", 0);

	if (oldest <= 0)
		return -1;
	if ((oldest + 1) * DAY_S <= expiry->results_wall_ms / 1000)
		return oldest;
	return oldest < expiry->now_wall_ms / 1000 / DAY_S &&
			       number_of(s, ROOM, 0) > expiry->size_bytes
		       ? oldest
		       : -1;
}

static bool prune_results(struct postgres_store *s, const struct expiry *expiry)
{
	struct pg_session *session = &s->writer[QUEUE_RESULTS];
	int64_t hour = number_of(session,
		"SELECT min(hour) FROM packing WHERE done AND hour < "
		"(SELECT max(hour) FROM packing WHERE done) AND $1::int = 0",
		0);
	if (hour > 0 && drop_partition(session, "result", "packing", "hour", hour))
		return true;
	int64_t day = old_day(session, expiry);
	if (day > 0) {
		s->day = 0; /* it may have been the present one */
		if (drop_partition(session, "pack", "pack_day", "day", day))
			return true;
	}
	return number_of(session,
		       "WITH gone AS (DELETE FROM rollup WHERE ctid IN (SELECT ctid FROM rollup "
		       "WHERE NOT daily AND number < $1 LIMIT 500) RETURNING 1) SELECT count(*) "
		       "FROM gone",
		       expiry->hours_wall_ms / HOUR_MS) > 0;
}

bool postgres_prune(void *backend, enum queue_kind queue, const struct expiry *expiry)
{
	return queue == QUEUE_STATE ? prune_state(backend, expiry) : prune_results(backend, expiry);
}

/* ---- disk space */

/* The disk is the server's, and cannot be measured from here. */
int postgres_space(void *backend UNUSED, struct disk_space *out)
{
	*out = (struct disk_space){0};
	return 0;
}

/* No index has the oldest time of a partition, but its first rows are those that were written
 * first. A probe's clock may be wrong. */
static int64_t oldest_in_partition(struct pg_session *s, bool packed, int64_t number)
{
	int64_t span_ms = packed ? DAY_S * 1000 : HOUR_MS;
	int64_t wall_ms = number_of(s,
		packed ? "SELECT min(from_wall_ms) FROM (SELECT from_wall_ms FROM pack WHERE day = $1 LIMIT 100) p"
		       : "SELECT min(started_wall_ms) FROM (SELECT started_wall_ms FROM result WHERE hour = $1 LIMIT 100) r",
		number);

	return wall_ms / span_ms == number ? wall_ms : number * span_ms;
}

void postgres_measure_results(void *backend, struct results_room *out)
{
	struct postgres_store *s = backend;
	struct pg_session *session = &s->writer[QUEUE_RESULTS];
	int64_t day = number_of(session, "SELECT min(day) FROM pack_day WHERE $1::int = 0", 0),
		hour = number_of(session, "SELECT min(hour) FROM packing WHERE $1::int = 0", 0);

	out->used_bytes = number_of(session, ROOM, 0);
	out->used_bytes = out->used_bytes > 0 ? out->used_bytes : 0;
	out->rollups_bytes =
		number_of(session, "SELECT pg_total_relation_size('rollup') WHERE $1::int = 0", 0);
	out->rollups_bytes = out->rollups_bytes > 0 ? out->rollups_bytes : 0;
	out->oldest_wall_ms = day > 0    ? oldest_in_partition(session, true, day)
			      : hour > 0 ? oldest_in_partition(session, false, hour)
					 : 0;
}
