// SPDX-License-Identifier: MIT
#include "coordinator/store/sqlite/staged.h"

#include "coordinator/store/sqlite/sqlite.h"
#include "proto/base/grow.h"

#include <stdlib.h>

#define ROW_BYTES (128 << 10) /* of records; the last one may exceed this */
/* The limits of one transaction. An hour of a bucket fits if five regions check each monitor every
 * minute. */
#define STEP_RESULTS 10000
#define STEP_BYTES   (16 << 20)

int staged_bucket(int64_t monitor)
{
	return (int)((uint64_t)monitor / STAGED_MONITORS % STAGED_BUCKETS);
}

bool staged_exists(sqlite3 *db)
{
	return sqlite_number(db, "SELECT count(*) FROM main.sqlite_schema WHERE name = 'staged'") >
	       0;
}

/* The trigger also keeps an older version from removing the number by which a monitor's bucket is
 * found. */
int staged_create(sqlite3 *db)
{
	return sqlite_runf(db,
		"CREATE TABLE staged(id INTEGER PRIMARY KEY AUTOINCREMENT, bucket INTEGER NOT NULL, "
		"received_wall_ms INTEGER NOT NULL, from_wall_ms INTEGER NOT NULL, to_wall_ms INTEGER NOT NULL, "
		"n INTEGER NOT NULL, content BLOB NOT NULL) STRICT;"
		"CREATE INDEX staged_bucket ON staged(bucket);"
		"CREATE TABLE staging(id INTEGER PRIMARY KEY CHECK(id = 1), published INTEGER NOT NULL, "
		"last_row INTEGER NOT NULL) STRICT;"
		"INSERT INTO staging VALUES(1, 0, 0);"
		"CREATE INDEX received_last ON received(last_id);"
		"CREATE TRIGGER staged_monitor BEFORE DELETE ON ident WHEN length(old.key) = 16 AND EXISTS "
		"(SELECT 1 FROM staged WHERE bucket = old.id / %d %% %d) BEGIN SELECT RAISE(IGNORE); END",
		STAGED_MONITORS, STAGED_BUCKETS);
}

/* ---- writing */

/* Binds a chunk of the results from ENTRY on, and returns the entry after them. */
static uint32_t bind_chunk(struct chunk_codec *codec, sqlite3_stmt *add, const struct head *h,
	uint32_t entry, struct buf *records)
{
	int64_t from_wall_ms = INT64_MAX, to_wall_ms = INT64_MIN, n = 0;
	struct chunk_record r;
	size_t size_bytes;

	for (buf_reset(records); entry && records->size_bytes < ROW_BYTES; n++) {
		entry = head_read(h, entry, &r);
		ensure(chunk_put_record(records, &r) == 0);
		int64_t started = r.result.started_wall_ms;
		from_wall_ms = started < from_wall_ms ? started : from_wall_ms;
		to_wall_ms = started > to_wall_ms ? started : to_wall_ms;
	}
	uint8_t *content = chunk_encode(codec, records, &size_bytes);
	(void)sqlite3_bind_int64(add, 2, h->first_wall_ms);
	(void)sqlite3_bind_int64(add, 3, from_wall_ms);
	(void)sqlite3_bind_int64(add, 4, to_wall_ms);
	(void)sqlite3_bind_int64(add, 5, n);
	(void)sqlite3_bind_blob64(add, 6, content, size_bytes, free);
	return entry;
}

int staged_write(struct sqlite_store *s, const struct head *h, int *bucket, size_t size_bytes)
{
	sqlite3 *db = s->db[QUEUE_RESULTS];
	sqlite3_stmt *add = NULL;
	struct buf records;
	int rc = sqlite3_prepare_v2(
		db, "INSERT INTO staged VALUES(NULL, ?1, ?2, ?3, ?4, ?5, ?6)", -1, &add, NULL);

	if (rc == SQLITE_OK && *bucket == 0) /* a crash may have interrupted an earlier attempt */
		rc = sqlite_run(
			db, "DELETE FROM staged WHERE id > (SELECT published FROM staging)");
	buf_init(&records, ROW_BYTES + CHUNK_MAX_BYTES);
	for (size_t done = 0; rc == SQLITE_OK && *bucket < STAGED_BUCKETS && done < size_bytes;
		++*bucket)
		for (uint32_t entry = head_first(h, *bucket); rc == SQLITE_OK && entry;) {
			(void)sqlite3_bind_int(add, 1, *bucket);
			entry = bind_chunk(&s->recent.codec, add, h, entry, &records);
			rc = sqlite_finish(add);
			done += records.size_bytes;
		}
	buf_clear(&records);
	sqlite3_finalize(add);
	return rc;
}

/* The numbers of the results are taken from those of the table result, so that no version gives one
 * of them to a row. */
int staged_publish(struct sqlite_store *s, const struct head *h)
{
	sqlite3 *db = s->db[QUEUE_RESULTS];

	if (h->n == 0)
		return SQLITE_OK;
	int rc = sqlite_runf(db,
		"UPDATE staging SET published = (SELECT max(id) FROM staged), last_row = %lld;"
		"INSERT INTO sqlite_sequence SELECT 'result', 0 WHERE 'result' NOT IN (SELECT name FROM sqlite_sequence);"
		"UPDATE sqlite_sequence SET seq = max(seq, (SELECT last_row FROM staging)) WHERE name = 'result'",
		(long long)h->last_row);
	if (rc == SQLITE_OK)
		rc = sqlite_note_received(db, h->first_wall_ms, h->first_row);
	if (rc == SQLITE_OK)
		rc = sqlite_note_received(db, h->last_wall_ms, h->last_row);
	for (size_t i = 0; rc == SQLITE_OK && i < h->n_ranges; i++)
		rc = sqlite_note_range(
			s, h->range[i].source, h->range[i].first, h->range[i].last, h->last_row);
	return rc;
}

/* ---- removing results */

bool staged_oldest(sqlite3 *db, int *bucket, int64_t *received_wall_ms)
{
	sqlite3_stmt *row = sqlite_first_row(db,
		"SELECT bucket, received_wall_ms FROM " STAGED_PUBLISHED " ORDER BY id LIMIT 1");

	if (!row)
		return false;
	*bucket = sqlite3_column_int(row, 0);
	*received_wall_ms = sqlite3_column_int64(row, 1);
	sqlite3_finalize(row);
	return true;
}

int64_t staged_count(sqlite3 *db, int64_t max)
{
	sqlite3_stmt *rows = sqlite_first_row(db, "SELECT n FROM " STAGED_PUBLISHED);
	int64_t n = 0;

	for (bool more = rows != NULL; more && n <= max; more = sqlite3_step(rows) == SQLITE_ROW)
		n += sqlite3_column_int64(rows, 0);
	sqlite3_finalize(rows);
	return n;
}

/* Moves the oldest rows of BUCKET into RECORDS, which the caller clears. */
static int remove_oldest_rows(
	struct sqlite_store *s, int bucket, int64_t open_hour, struct buf *records)
{
	sqlite3 *db = s->db[QUEUE_RESULTS];
	char *which = mem_printf(STAGED_PUBLISHED
		" AND bucket = %d AND received_wall_ms / 3600000 <> %lld",
		bucket, (long long)open_hour);
	char *sql = mem_printf("SELECT id, n, content FROM %s ORDER BY id", which);
	sqlite3_stmt *rows = NULL;
	int64_t last_id = 0, n = 0;
	int rc = sqlite3_prepare_v2(db, sql, -1, &rows, NULL);

	buf_init(records, STEP_BYTES + CHUNK_MAX_BYTES);
	while (rc == SQLITE_OK && n < STEP_RESULTS && records->size_bytes < STEP_BYTES &&
		(rc = sqlite3_step(rows)) == SQLITE_ROW) {
		const void *content = sqlite3_column_blob(rows, 2);
		size_t size_bytes = (size_t)sqlite3_column_bytes(rows, 2);
		if (chunk_decode(&s->recent.codec, content, size_bytes, records) == 0)
			recent_note_damage(s, "results.db", content, size_bytes);
		last_id = sqlite3_column_int64(rows, 0);
		n += sqlite3_column_int64(rows, 1);
		rc = SQLITE_OK;
	}
	sqlite3_finalize(rows);
	/* callers know of a row, and would try forever if the index lacked it */
	if (rc == SQLITE_OK || rc == SQLITE_DONE)
		rc = last_id == 0 ? SQLITE_CORRUPT
				  : sqlite_runf(db, "DELETE FROM %s AND id <= %lld", which,
					    (long long)last_id);
	free(sql);
	free(which);
	return rc;
}

/* The results of a bucket, grouped by monitor. */
struct division {
	struct share {
		int64_t monitor;
		struct packed_result *result; /* the documents are borrowed */
		size_t n, room;
	} * share;
	size_t n, room;
};

static int group_by_monitor(
	struct sqlite_store *s, struct division *d, const struct chunk_record *r)
{
	int64_t source, monitor;
	size_t i = 0;
	int rc = sqlite_numbers_of(s, &r->result, &source, &monitor);

	if (rc != SQLITE_OK)
		return rc;
	while (i < d->n && d->share[i].monitor != monitor)
		i++;
	if (i == d->n) {
		d->share = mem_grow(d->share, d->n, &d->room, STAGED_MONITORS, sizeof(*d->share));
		d->share[d->n++] = (struct share){.monitor = monitor};
	}
	struct share *of = &d->share[i];
	of->result = mem_grow(of->result, of->n, &of->room, 256, sizeof(*of->result));
	of->result[of->n++] = sqlite_packed_result(r, source);
	return SQLITE_OK;
}

int staged_pack(struct sqlite_store *s, int bucket, int64_t open_hour)
{
	struct division d = {0};
	struct chunk_record r;
	struct buf records;
	int64_t rollup_bytes = 0;
	int rc = remove_oldest_rows(s, bucket, open_hour, &records);

	for (size_t at = 0; rc == SQLITE_OK && chunk_take_record(&records, &at, &r);)
		rc = group_by_monitor(s, &d, &r);
	for (size_t i = 0; i < d.n; i++) {
		const struct share *of = &d.share[i];
		if (rc == SQLITE_OK)
			rc = sqlite_roll_up_results(
				s, of->monitor, of->result, of->n, &rollup_bytes);
		free(of->result);
	}
	free(d.share);
	buf_clear(&records);
	if (rc != SQLITE_OK)
		return rc;
	return sqlite_runf(s->db[QUEUE_RESULTS], "UPDATE roll SET bytes = bytes + %lld",
		(long long)rollup_bytes);
}

int staged_pack_monitor(struct sqlite_store *s, const struct id *monitor)
{
	sqlite3 *db = s->db[QUEUE_RESULTS];
	int64_t number = sqlite_find_number(db, monitor, sizeof(*monitor));
	int bucket = staged_bucket(number), rc = SQLITE_OK;

	while (rc == SQLITE_OK && number > 0 &&
		sqlite_number(db, "SELECT 1 FROM " STAGED_PUBLISHED " AND bucket = %d", bucket))
		rc = staged_pack(s, bucket, -1);
	return rc;
}

/* A result gets a new number if a row with its own would count as summed up. */
int staged_make_rows(struct sqlite_store *s)
{
	sqlite3 *db = s->db[QUEUE_RESULTS];
	int64_t unused = sqlite_number(db,
			"SELECT 1 + max(top, coalesce((SELECT max(id) FROM result), 0)) FROM roll"),
		received_wall_ms, renumbered_wall_ms = 0;
	int bucket, rc = unused > 0 ? SQLITE_OK : SQLITE_IOERR;

	while (rc == SQLITE_OK && staged_oldest(db, &bucket, &received_wall_ms)) {
		struct chunk_record r;
		struct buf records;
		rc = remove_oldest_rows(s, bucket, -1, &records);
		for (size_t at = 0; rc == SQLITE_OK && chunk_take_record(&records, &at, &r);) {
			if (r.row < unused && r.received_wall_ms > renumbered_wall_ms)
				renumbered_wall_ms = r.received_wall_ms;
			rc = sqlite_add_row(s, &r.result, r.row < unused ? 0 : r.row);
		}
		buf_clear(&records);
	}
	return rc == SQLITE_OK && renumbered_wall_ms > 0 ? sqlite_note_rows(db, renumbered_wall_ms)
							 : rc;
}
