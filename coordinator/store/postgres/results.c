// SPDX-License-Identifier: MIT
/*
 * Writes results with COPY, into the partition of the current hour. Duplicates are not detected
 * here: readers and packing skip them. So a group whose response was lost is simply written
 * again.
 */
#include "coordinator/store/postgres/copy.h"
#include "coordinator/store/postgres/results.h"

#include "proto/base/clock.h"
#include "proto/base/mem.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <uthash.h>

#define SOURCES_MAX 100000 /* in memory */

/* ---- partitions */

/* CREATE TABLE … PARTITION OF needs the strongest lock on TABLE, and would wait for pg_dump. ATTACH
 * PARTITION does not. */
void postgres_partition_sql(char sql[PARTITION_SQL_SIZE], const char *table, const char *list,
	const char *column, int64_t number)
{
	char name[40];

	snprintf(name, sizeof(name), "%s_%lld", table, (long long)number);
	snprintf(sql, PARTITION_SQL_SIZE,
		"DO $$ BEGIN IF to_regclass('%s') IS NULL THEN "
		"CREATE TABLE %s(LIKE %s INCLUDING DEFAULTS INCLUDING STORAGE); "
		"ALTER TABLE %s ATTACH PARTITION %s FOR VALUES IN (%lld); END IF; END $$; "
		"INSERT INTO %s(%s) VALUES(%lld) ON CONFLICT DO NOTHING",
		name, name, table, table, name, (long long)number, list, column, (long long)number);
}

/* Both statements are one transaction, since they are sent together. */
int postgres_make_partition(struct pg_session *s, const char *table, const char *list,
	const char *column, int64_t number, char why[WHY_SIZE])
{
	char sql[PARTITION_SQL_SIZE];

	postgres_partition_sql(sql, table, list, column, number);
	return pg_run(s, sql, why) == PG_DONE ? 0 : -1;
}

/* ---- sources: a number stands for a probe and its boot */

struct pg_source {
	UT_hash_handle hh;
	struct id key[2]; /* probe, boot */
	int64_t number;
	int64_t connection; /* the connection in which the number was read */
	char *region;       /* owned; NULL: not known */
};

void postgres_forget_sources(struct postgres_store *s)
{
	struct pg_source *source, *next;

	HASH_ITER (hh, s->sources, source, next) {
		HASH_DEL(s->sources, source);
		free(source->region);
		free(source);
	}
}

struct region_search {
	const struct postgres_store *store;
	const struct id *probe;
	char *region; /* owned */
};

static void read_probe_region(void *search, const PGresult *row)
{
	struct region_search *to = search;
	size_t size_bytes;
	const void *sealed = pg_bytes(row, 0, &size_bytes);
	json_t *document =
		sql_unseal_object(&to->store->key, STORE_PROBE, to->probe, sealed, size_bytes);

	mem_set(&to->region, json_string_value(json_object_get(document, "region")));
	json_decref(document);
}

/* A source keeps the probe's current region until the probe restarts. It is remembered, because a
 * database that went backwards may lack the probe for a moment. */
static int add_source(struct postgres_store *s, struct pg_source *source, char why[WHY_SIZE])
{
	const struct id *key = source->key;
	struct pg_session *session = &s->writer[QUEUE_RESULTS];
	static const struct id witness = STORE_WITNESS_ID;
	struct region_search search = {.store = s, .probe = &key[0]};
	const struct sql_value find[] = {sql_int(STORE_PROBE), sql_id(&key[0])};
	enum pg_end end =
		pg_query(session, "SELECT document FROM object WHERE kind = $1 AND id = $2", find,
			read_probe_region, &search, why);
	if (id_equal(&key[0], &witness))
		mem_set(&search.region, STORE_WITNESS_REGION);
	if (!source->region)
		mem_set(&source->region, search.region);
	const struct sql_value args[] = {
		sql_id(&key[0]), sql_id(&key[1]), sql_text(source->region ? source->region : "")};

	if (end == PG_DONE)
		end = pg_query(session,
			"INSERT INTO source(probe, boot, region) VALUES($1, $2, $3) "
			"ON CONFLICT(probe, boot) DO UPDATE SET boot = excluded.boot RETURNING id",
			args, pg_read_number, &source->number, why);
	free(search.region);
	return end == PG_DONE ? 0 : -1;
}

static int number_source(
	struct postgres_store *s, const struct store_result *r, int64_t *number, char why[WHY_SIZE])
{
	const struct id key[2] = {r->probe, r->boot};
	struct pg_source *source;

	HASH_FIND(hh, s->sources, key, sizeof(key), source);
	if (!source) {
		if (HASH_COUNT(s->sources) >= SOURCES_MAX)
			postgres_forget_sources(s);
		source = mem_alloc(sizeof(*source));
		memcpy(source->key, key, sizeof(key));
		HASH_ADD(hh, s->sources, key, sizeof(source->key), source);
	}
	if (source->connection != s->connection && add_source(s, source, why) == -1)
		return -1;
	source->connection = s->connection;
	*number = source->number;
	return 0;
}

/* ---- rows */

static void put_result(struct buf *b, int64_t hour, int64_t source, const struct store_result *r)
{
	copy_row(b, 9);
	copy_int(b, hour, 4);
	copy_bytes(b, r->monitor.byte, sizeof(r->monitor.byte));
	copy_int(b, r->started_wall_ms, 8);
	copy_int(b, source, 8);
	copy_int(b, r->sequence, 8);
	copy_int(b, r->verdict, 2);
	copy_int(b, r->reason, 4);
	copy_int(b, r->late, 1);
	copy_text(b, r->document, strlen(r->document));
}

/* This is a transaction of its own, which may be repeated. */
static int purge(struct postgres_store *s, const struct id *monitor, char why[WHY_SIZE])
{
	const struct sql_value args[] = {sql_id(monitor)};

	return pg_query(&s->writer[QUEUE_RESULTS],
		       "WITH results AS (DELETE FROM result WHERE monitor = $1), "
		       "packs AS (DELETE FROM pack WHERE monitor = $1) DELETE FROM rollup WHERE monitor = $1",
		       args, NULL, NULL, why) == PG_DONE
		       ? 0
		       : -1;
}

static int put_batches(struct postgres_store *s, struct buf *b, int64_t hour,
	const struct store_batch *first, char why[WHY_SIZE])
{
	int64_t source = 0;

	copy_begin(b);
	for (; first; first = first->next)
		for (size_t i = 0; i < first->n_ops; i++) {
			const struct store_result *r = &first->ops[i].u.result;
			bool purges = first->ops[i].kind == OP_PURGE_RESULTS;
			if ((purges ? purge(s, &r->monitor, why)
				    : number_source(s, r, &source, why)) == -1)
				return -1;
			if (!purges)
				put_result(b, hour, source, r);
		}
	copy_end(b);
	return 0;
}

/* ---- commit */

int postgres_open_results(struct postgres_store *s, char why[WHY_SIZE])
{
	struct pg_session *session = &s->writer[QUEUE_RESULTS];

	if (pg_open(session, why) == -1)
		return -1;
	if (s->connection == session->connection)
		return 0;
	s->connection = session->connection;
	s->hour = s->hour_ends_at_ms = s->day = 0;
	for (size_t i = 0; i < ARRAY_LEN(s->reason); i++)
		mem_set(&s->reason[i], NULL);
	return 0;
}

/*
 * A partition is for an hour of this program's time. Its number is the hour since 1970, but never
 * one that is already being packed: so after the clock was set back, no result goes into a
 * partition that nobody reads any more.
 */
static int begin_hour(struct postgres_store *s, char why[WHY_SIZE])
{
	struct pg_session *session = &s->writer[QUEUE_RESULTS];
	int64_t now_wall_ms = clock_wall_ms(), hour = now_wall_ms / HOUR_MS, free_hour = 0;

	if (clock_now_ms() < s->hour_ends_at_ms)
		return 0;
	if (pg_query(session,
		    "SELECT coalesce(max(hour + CASE WHEN done OR id > 0 THEN 1 ELSE 0 END), 0) "
		    "FROM packing",
		    NULL, pg_read_number, &free_hour, why) != PG_DONE)
		return -1;
	free_hour = s->hour + 1 > free_hour && s->hour ? s->hour + 1 : free_hour;
	hour = free_hour > hour ? free_hour : hour;
	if (postgres_make_partition(session, "result", "packing", "hour", hour, why) == -1)
		return -1;
	s->hour = hour;
	s->hour_ends_at_ms = clock_now_ms() + HOUR_MS - now_wall_ms % HOUR_MS;
	return 0;
}

static int commit_once(
	struct postgres_store *s, const struct store_batch *first, char why[WHY_SIZE])
{
	struct pg_session *session = &s->writer[QUEUE_RESULTS];
	struct buf rows;

	if (postgres_open_results(s, why) == -1 || begin_hour(s, why) == -1)
		return -1;
	if (!first) /* only to find out whether something can be written */
		return pg_run(session, "UPDATE packing SET hour = hour", why) == PG_DONE ? 0 : -1;
	buf_init(&rows, SIZE_MAX / 2);
	int rc = put_batches(s, &rows, s->hour, first, why);
	if (rc == 0 &&
		pg_copy(session,
			"COPY result(hour, monitor, started_wall_ms, source, sequence, verdict, "
			"reason, late, document) FROM STDIN (FORMAT binary)",
			rows.data, rows.size_bytes, why) != PG_DONE)
		rc = -1;
	buf_clear(&rows);
	return pg_replicated(session, why) ? rc : -1;
}

/* If the server restarted while the session was idle, the next commit fails, so it is retried
 * once. */
int postgres_commit_results(struct postgres_store *s, struct store_batch *first, char why[WHY_SIZE])
{
	const struct pg_session *session = &s->writer[QUEUE_RESULTS];
	bool idle = session->conn != NULL;

	for (struct store_batch *b = first; b; b = b->next)
		b->error = STORE_OK;
	int rc = commit_once(s, first, why);
	return rc == 0 || !idle || session->conn ? rc : commit_once(s, first, why);
}
