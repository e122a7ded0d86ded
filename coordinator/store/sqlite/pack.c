// SPDX-License-Identifier: MIT
/*
 * Packed results. When results are summed up, those of one monitor are packed together in the same transaction: from then on the
 * pack is what readers see. The rows stay for an hour after the results came, and are removed in the order of their numbers, which
 * costs least. What remains of them besides the packs are ranges of sequence numbers, so that a probe's repeat is still known.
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

static int put_pack(struct sqlite_store *s, int64_t monitor, const struct sqlite_packing *p)
{
	sqlite3_stmt *stmt = s->roll[ROLL_PACK_ADD];
	int64_t from_wall_ms = INT64_MAX, to_wall_ms = 0, last_id = 0;
	size_t size_bytes;

	for (size_t i = 0; i < p->n; i++) {
		const int64_t *member = p->result[i].member,
			      started = member[PACKED_STARTED_WALL_MS];
		from_wall_ms = started < from_wall_ms ? started : from_wall_ms;
		to_wall_ms = started > to_wall_ms ? started : to_wall_ms;
		last_id = member[PACKED_ROW] > last_id ? member[PACKED_ROW] : last_id;
	}
	uint8_t *content = pack_encode(p->result, p->n, &size_bytes);
	(void)sqlite3_bind_int64(stmt, 1, monitor);
	(void)sqlite3_bind_int64(stmt, 2, from_wall_ms);
	(void)sqlite3_bind_int64(stmt, 3, to_wall_ms);
	(void)sqlite3_bind_int64(stmt, 4, last_id);
	(void)sqlite3_bind_int64(stmt, 5, (int64_t)p->n);
	(void)sqlite3_bind_blob64(stmt, 6, content, size_bytes, free);
	return sqlite_finish(stmt);
}

int sqlite_pack_end(struct sqlite_store *s, int64_t monitor, struct sqlite_packing *p, int rc)
{
	if (rc == SQLITE_OK && p->n > 0)
		rc = put_pack(s, monitor, p);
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
	static const int sql[] = {ROLL_RANGE_EXTEND, ROLL_RANGE_ADD};
	int rc = SQLITE_OK;

	for (size_t i = 0; rc == SQLITE_OK && i < ARRAY_LEN(sql); i++) {
		sqlite3_stmt *stmt = s->roll[sql[i]];
		(void)sqlite3_bind_int64(stmt, 1, source);
		(void)sqlite3_bind_int64(stmt, 2, first);
		(void)sqlite3_bind_int64(stmt, 3, last);
		(void)sqlite3_bind_int64(stmt, 4, last_id);
		rc = sqlite_finish(stmt);
		if (sqlite3_changes(s->db[QUEUE_RESULTS]) > 0)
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

/* The newest result that is packed and came more than an hour ago. */
static int64_t newest_to_sweep(sqlite3 *db, int64_t now_wall_ms)
{
	return sqlite_number(db,
		"SELECT min(done, coalesce((SELECT last_id FROM received WHERE wall_ms < %lld "
		"ORDER BY wall_ms DESC LIMIT 1), 0)) FROM roll",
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

bool sqlite_is_packed(struct sqlite_store *s, int64_t source, int64_t sequence)
{
	sqlite3_stmt *stmt = s->roll[ROLL_RANGE_FIND];

	(void)sqlite3_bind_int64(stmt, 1, source);
	(void)sqlite3_bind_int64(stmt, 2, sequence);
	bool packed = sqlite3_step(stmt) == SQLITE_ROW && sqlite3_column_int(stmt, 0) != 0;
	(void)sqlite3_reset(stmt);
	return packed;
}
