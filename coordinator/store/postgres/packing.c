// SPDX-License-Identifier: MIT
/*
 * Rolls up and packs the results of an hour when it is over: some hundred at a time, ordered by
 * monitor and time. The hour's row in the table packing records the progress. It changes in the
 * transaction that stores packs and roll-ups, so each result is counted once, even if the
 * process is killed. The result rows stay until the next hour is packed too, so that a result
 * that a probe repeats is still recognized.
 */
#include "coordinator/store/postgres/results.h"

#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>
#include <uthash.h>

#define ROWS_AT_ONCE 1000

/* ---- roll-ups of the results that were read */

struct bin {
	UT_hash_handle hh;
	struct bin_key {
		struct id monitor;
		int64_t daily, number; /* the number of the hour, or of the day, since 1970 */
		char region[NAME_MAX_BYTES + 1];
	} key;
	struct rollup rollup;
};

static struct bin *bin_of(
	struct bin **bins, const struct result_row *row, bool daily, int64_t number)
{
	struct bin *bin = mem_alloc(sizeof(*bin)), *found;

	bin->key.monitor = row->monitor;
	bin->key.daily = daily;
	bin->key.number = number;
	memcpy(bin->key.region, row->region, strlen(row->region));
	HASH_FIND(hh, *bins, &bin->key, sizeof(bin->key), found);
	if (found) {
		free(bin);
		return found;
	}
	HASH_ADD(hh, *bins, key, sizeof(bin->key), bin);
	return bin;
}

static void clear_bins(struct bin *bins)
{
	struct bin *bin, *next;

	HASH_ITER (hh, bins, bin, next) {
		HASH_DEL(bins, bin);
		rollup_clear(&bin->rollup);
		free(bin);
	}
}

/* ---- reasons have numbers in roll-ups */

static void cache_reason(void *store, const PGresult *row)
{
	struct postgres_store *s = store;
	int64_t number = pg_int(row, 0);

	if (number >= 1 && number <= ROLLUP_REASON_MAX)
		mem_set(&s->reason[number], pg_text(row, 1));
}

static int find_reason(const struct postgres_store *s, const char *code)
{
	for (int i = 1; i <= ROLLUP_REASON_MAX && s->reason[i]; i++)
		if (strcmp(s->reason[i], code) == 0)
			return i;
	return 0;
}

/* The number of CODE; 0: there are too many. */
static enum pg_end number_reason(
	struct postgres_store *s, const char *code, int *number, char why[WHY_SIZE])
{
	struct pg_session *session = &s->writer[QUEUE_RESULTS];

	*number = find_reason(s, code);
	if (*number)
		return PG_DONE;
	const struct sql_value args[] = {sql_text(code)};
	enum pg_end end = pg_query(session,
		"INSERT INTO reason SELECT 1 + coalesce(max(number), 0), $1::text FROM reason "
		"HAVING coalesce(max(number), 0) < 4095 ON CONFLICT(code) DO NOTHING",
		args, NULL, NULL, why);
	if (end == PG_DONE)
		end = pg_query(
			session, "SELECT number, code FROM reason", NULL, cache_reason, s, why);
	*number = find_reason(s, code);
	return end;
}

static enum pg_end count_row(struct postgres_store *s, struct bin **bins,
	const struct result_row *row, char why[WHY_SIZE])
{
	int64_t hour = row->result.member[PACKED_STARTED_WALL_MS] / HOUR_MS;
	char reason[ROLLUP_REASON_SIZE];
	struct rollup_facts facts;
	enum pg_end end = PG_DONE;

	rollup_read_result(
		&facts, reason, (int)row->result.member[PACKED_VERDICT], row->result.document);
	if (reason[0])
		end = number_reason(s, reason, &facts.reason, why);
	rollup_add(&bin_of(bins, row, false, hour)->rollup, &facts);
	rollup_add(&bin_of(bins, row, true, hour * HOUR_S / DAY_S)->rollup, &facts);
	return end;
}

/* ---- merging with the stored roll-ups */

/* A damaged stored roll-up is ignored. */
static void add_stored(void *rollup, const PGresult *row)
{
	struct rollup stored = {0};
	size_t size_bytes;
	const void *counts = pg_bytes(row, 0, &size_bytes);

	if (rollup_decode(&stored, counts, size_bytes) == 0)
		rollup_merge(rollup, &stored);
	rollup_clear(&stored);
}

static enum pg_end read_stored(struct pg_session *s, struct bin *bins, char why[WHY_SIZE])
{
	enum pg_end end = PG_DONE;
	int rc = pg_begin(s, why);

	if (rc == -1)
		return PG_LOST;
	for (struct bin *bin = bins; bin && rc == 0; bin = bin->hh.next) {
		const struct sql_value args[] = {sql_id(&bin->key.monitor), sql_int(bin->key.daily),
			sql_int(bin->key.number), sql_text(bin->key.region)};

		rc = pg_send(s,
			"SELECT counts FROM rollup WHERE monitor = $1 AND daily = $2 AND number = "
			"$3 AND region = $4",
			args);
	}
	if (rc == -1 || pg_send_commit(s) == -1) {
		pg_lose(s, why);
		return PG_LOST;
	}
	for (struct bin *bin = bins; bin && end == PG_DONE; bin = bin->hh.next)
		end = pg_read_result(s, add_stored, &bin->rollup, why);
	return pg_end_pipeline(s, end, why);
}

/* ---- writing */

static int send_bin(struct pg_session *s, const struct bin *bin)
{
	size_t size_bytes;
	uint8_t *counts = rollup_encode(&bin->rollup, &size_bytes);
	const struct sql_value args[] = {sql_id(&bin->key.monitor), sql_int(bin->key.daily),
		sql_int(bin->key.number), sql_text(bin->key.region), sql_bytes(counts, size_bytes)};
	int rc = pg_send(s,
		"INSERT INTO rollup VALUES($1, $2, $3, $4, $5) "
		"ON CONFLICT(monitor, daily, number, region) DO UPDATE SET counts = $5",
		args);
	free(counts);
	return rc;
}

/* Packs N results of one monitor, in the order of time. */
static int send_pack(struct pg_session *s, int64_t day, const struct result_row *row, size_t n)
{
	struct packed_result *results = mem_array(n, sizeof(*results));
	size_t size_bytes;

	for (size_t i = 0; i < n; i++)
		results[i] = row[i].result;
	uint8_t *content = pack_encode(results, n, &size_bytes);
	const struct sql_value args[] = {sql_int(day), sql_id(&row->monitor),
		sql_int(results[0].member[PACKED_STARTED_WALL_MS]),
		sql_int(results[n - 1].member[PACKED_STARTED_WALL_MS]),
		sql_bytes(content, size_bytes)};
	int rc = pg_send(s, "INSERT INTO pack VALUES($1, $2, $3, $4, $5)", args);
	free(content);
	free(results);
	return rc;
}

/* The progress of packing an hour. */
struct progress {
	int64_t hour, started_wall_ms, id;
	struct id monitor;
	bool done;
};

static int send_progress(struct pg_session *s, const struct progress *p)
{
	const struct sql_value args[] = {sql_int(p->hour), sql_int(p->done), sql_id(&p->monitor),
		sql_int(p->started_wall_ms), sql_int(p->id)};

	return pg_send(s,
		"UPDATE packing SET done = $2, monitor = $3, started_wall_ms = $4, id = $5 WHERE "
		"hour = $1",
		args);
}

static size_t end_of_monitor(const struct result_rows *rows, size_t i)
{
	size_t end = i + 1;

	while (end < rows->n && id_equal(&rows->row[end].monitor, &rows->row[i].monitor))
		end++;
	return end;
}

static enum pg_end write_all(struct pg_session *s, int64_t day, const struct result_rows *rows,
	const struct bin *bins, const struct progress *progress, char why[WHY_SIZE])
{
	enum pg_end end = PG_DONE;
	int sent = 0;

	if (pg_begin(s, why) == -1)
		return PG_LOST;
	int rc = send_progress(s, progress);
	for (size_t i = 0, next; rc == 0 && i < rows->n; i = next, sent++) {
		next = end_of_monitor(rows, i);
		rc = send_pack(s, day, &rows->row[i], next - i);
	}
	for (const struct bin *bin = bins; bin && rc == 0; bin = bin->hh.next, sent++)
		rc = send_bin(s, bin);
	if (rc == -1 || pg_send_commit(s) == -1) {
		pg_lose(s, why);
		return PG_LOST;
	}
	for (int i = 0; i <= sent && end == PG_DONE; i++)
		end = pg_read_result(s, NULL, NULL, why);
	return pg_end_pipeline(s, end, why);
}

/* ---- the next results */

static void read_progress(void *progress, const PGresult *row)
{
	*(struct progress *)progress = (struct progress){.hour = pg_int(row, 0),
		.monitor = pg_id(row, 1),
		.started_wall_ms = pg_int(row, 2),
		.id = pg_int(row, 3)};
}

/* Reads the next rows, and advances P past them. */
static enum pg_end read_rows(
	struct pg_session *s, struct progress *p, struct result_rows *rows, char why[WHY_SIZE])
{
	const struct sql_value args[] = {sql_int(p->hour), sql_int(ROWS_AT_ONCE)};
	enum pg_end end = pg_query(s,
		SELECT_RESULTS "AND p.hour = $1 AND r.hour = $1 "
			       "ORDER BY r.monitor, r.started_wall_ms, r.id LIMIT $2",
		args, result_rows_add, rows, why);
	p->done = rows->n < ROWS_AT_ONCE;
	if (end != PG_DONE || rows->n == 0)
		return end;
	const struct result_row *last = &rows->row[rows->n - 1];
	p->monitor = last->monitor;
	p->started_wall_ms = last->result.member[PACKED_STARTED_WALL_MS];
	p->id = last->result.member[PACKED_ROW];
	return result_rows_drop_packed(s, rows, why);
}

static enum pg_end pack_some(
	struct postgres_store *s, struct progress *p, int64_t day, char why[WHY_SIZE])
{
	struct pg_session *session = &s->writer[QUEUE_RESULTS];
	struct result_rows rows = {0};
	struct bin *bins = NULL;

	enum pg_end end = read_rows(session, p, &rows, why);
	for (size_t i = 0; end == PG_DONE && i < rows.n; i++)
		end = count_row(s, &bins, &rows.row[i], why);
	if (end == PG_DONE && bins)
		end = read_stored(session, bins, why);
	if (end == PG_DONE)
		end = write_all(session, day, &rows, bins, p, why);
	clear_bins(bins);
	result_rows_clear(&rows);
	return end;
}

bool postgres_roll_up(void *backend, int64_t now_wall_ms)
{
	struct postgres_store *s = backend;
	struct pg_session *session = &s->writer[QUEUE_RESULTS];
	int64_t day = now_wall_ms / 1000 / DAY_S;
	struct progress next = {0};
	char why[WHY_SIZE];

	if (postgres_open_results(s, why) == -1)
		return false;
	if (now_wall_ms / HOUR_MS > s->hour)
		s->hour_ends_at_ms = 0; /* the next result begins another partition */
	const struct sql_value args[] = {
		sql_int(s->hour_ends_at_ms ? s->hour : now_wall_ms / HOUR_MS)};

	if (pg_query(session,
		    "SELECT hour, monitor, started_wall_ms, id FROM packing WHERE NOT done AND "
		    "hour < $1 ORDER BY hour LIMIT 1",
		    args, read_progress, &next, why) != PG_DONE ||
		next.hour == 0)
		return false;
	if (day != s->day &&
		postgres_make_partition(session, "pack", "pack_day", "day", day, why) == -1)
		return false;
	s->day = day;
	return pack_some(s, &next, day, why) == PG_DONE;
}
