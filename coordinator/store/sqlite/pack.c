// SPDX-License-Identifier: MIT
/*
 * Packed results. When results are summed up, those of one monitor are packed together in the same
 * transaction: from then on the pack is what readers see. The rows stay for an hour after the
 * results came, and are removed in the order of their numbers, which costs least. What remains of
 * them besides the packs are ranges of sequence numbers, so that a probe's repeat is still known.
 */
#include "coordinator/store/pack/pack.h"
#include "coordinator/store/sqlite/sqlite.h"

#include "proto/base/grow.h"

#include <stdlib.h>

#define SWEEP_ROWS 1000

/* ---- writing */

void sqlite_pack_add(struct sqlite_packing *p, const struct packed_result *r)
{
	p->result = mem_grow(p->result, p->n, &p->room, 512, sizeof(*p->result));
	p->result[p->n] = *r;
	p->result[p->n++].document = mem_strdup(r->document);
}

struct packed_result sqlite_packed_result(const struct chunk_record *r, int64_t source)
{
	const struct store_result *of = &r->result;

	return (struct packed_result){{r->row, source, of->sequence, of->started_wall_ms,
					      of->verdict, of->reason, of->late},
		of->document};
}

int sqlite_put_pack(
	struct sqlite_store *s, int64_t monitor, const struct packed_result *results, size_t n)
{
	sqlite3_stmt *stmt = s->roll[ROLL_PACK_ADD];
	int64_t from_wall_ms = INT64_MAX, to_wall_ms = 0, last_id = 0;
	size_t size_bytes;

	for (size_t i = 0; i < n; i++) {
		const int64_t *member = results[i].member, started = member[PACKED_STARTED_WALL_MS];
		from_wall_ms = started < from_wall_ms ? started : from_wall_ms;
		to_wall_ms = started > to_wall_ms ? started : to_wall_ms;
		last_id = member[PACKED_ROW] > last_id ? member[PACKED_ROW] : last_id;
	}
	uint8_t *content = pack_encode(results, n, &size_bytes);
	(void)sqlite3_bind_int64(stmt, 1, monitor);
	(void)sqlite3_bind_int64(stmt, 2, from_wall_ms);
	(void)sqlite3_bind_int64(stmt, 3, to_wall_ms);
	(void)sqlite3_bind_int64(stmt, 4, last_id);
	(void)sqlite3_bind_int64(stmt, 5, (int64_t)n);
	(void)sqlite3_bind_blob64(stmt, 6, content, size_bytes, free);
	return sqlite_finish(stmt);
}

int sqlite_pack_end(struct sqlite_store *s, int64_t monitor, struct sqlite_packing *p, int rc)
{
	if (rc == SQLITE_OK && p->n > 0)
		rc = sqlite_put_pack(s, monitor, p->result, p->n);
	for (size_t i = 0; i < p->n; i++)
		free((char *)(uintptr_t)p->result[i].document);
	free(p->result);
	*p = (struct sqlite_packing){0};
	return rc;
}

/* ---- removing the rows of packed results */

int sqlite_note_range(
	struct sqlite_store *s, int64_t source, int64_t first, int64_t last, int64_t last_id)
{
	static const int sql[] = {ROLL_RANGE_ABSORB, ROLL_RANGE_EXTEND, ROLL_RANGE_ADD};
	int rc = SQLITE_OK;

	for (size_t i = 0; rc == SQLITE_OK && i < ARRAY_LEN(sql); i++) {
		sqlite3_stmt *stmt = s->roll[sql[i]];
		(void)sqlite3_bind_int64(stmt, 1, source);
		(void)sqlite3_bind_int64(stmt, 2, first);
		(void)sqlite3_bind_int64(stmt, 3, last);
		(void)sqlite3_bind_int64(stmt, 4, last_id);
		rc = sqlite_finish(stmt);
		if (sql[i] == ROLL_RANGE_EXTEND && sqlite3_changes(s->db[QUEUE_RESULTS]) > 0)
			break;
	}
	return rc;
}

/* Notes the ranges of all results up to LAST_ID. */
static int note_ranges(struct sqlite_store *s, int64_t last_id)
{
	sqlite3_stmt *rows = s->roll[ROLL_RANGES];
	int rc;

	(void)sqlite3_bind_int64(rows, 1, last_id);
	while ((rc = sqlite3_step(rows)) == SQLITE_ROW) {
		rc = sqlite_note_range(s, sqlite3_column_int64(rows, 0),
			sqlite3_column_int64(rows, 1), sqlite3_column_int64(rows, 2),
			sqlite3_column_int64(rows, 3));
		if (rc != SQLITE_OK)
			break;
	}
	(void)sqlite3_reset(rows);
	return rc == SQLITE_DONE ? SQLITE_OK : rc;
}

/* The newest result that is packed and arrived more than an hour ago. */
static int64_t newest_to_sweep(sqlite3 *db, int64_t now_wall_ms)
{
	return sqlite_number(db,
		"SELECT min(done, coalesce((SELECT max(last_id) FROM received WHERE +wall_ms < %lld), 0)) FROM roll",
		(long long)(now_wall_ms - HOUR_S * 1000));
}

bool sqlite_sweep(struct sqlite_store *s, int64_t now_wall_ms)
{
	sqlite3 *db = s->db[QUEUE_RESULTS];
	int64_t first = sqlite_number(db, "SELECT min(id) FROM result"),
		newest = newest_to_sweep(db, now_wall_ms), last = first + SWEEP_ROWS - 1;

	if (first == 0 || first > newest)
		return false;
	last = last < newest ? last : newest;
	int rc = sqlite_run(db, "BEGIN IMMEDIATE");
	if (rc == SQLITE_OK)
		rc = note_ranges(s, last);
	if (rc == SQLITE_OK)
		rc = sqlite_runf(db, "DELETE FROM result WHERE id <= %lld", (long long)last);
	return sqlite_end(db, rc) == SQLITE_OK && last < newest;
}
