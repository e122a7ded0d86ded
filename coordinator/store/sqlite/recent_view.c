// SPDX-License-Identifier: MIT
/* A view copies from the heads before its transaction begins, and skips the results that the writer
 * has published in between. */
#include "coordinator/store/sqlite/sqlite.h"

#include "proto/base/mem.h"

#include <string.h>

#define SOURCES_KEPT 16

int recent_view_open(struct recent_view *v, struct sqlite_store *s, const struct id *monitor)
{
	sqlite3 *db = s->reader[QUEUE_RESULTS];
	int64_t number =
		s->recent.has_tables ? sqlite_find_number(db, monitor, sizeof(*monitor)) : 0;

	*v = (struct recent_view){
		.db = db, .monitor = *monitor, .bucket = number > 0 ? staged_bucket(number) : -1};
	buf_init(&v->head, SIZE_MAX / 2);
	if (v->bucket != -1)
		recent_copy_heads(&s->recent, monitor, v->bucket, &v->head);
	return sqlite_run(db, "BEGIN");
}

void recent_view_close(struct recent_view *v)
{
	buf_clear(&v->head);
}

struct view_reading {
	const struct recent_view *view;
	const struct recent_reader *reader;
	struct known_source {
		struct id key[2];
		int64_t number;
	} source[SOURCES_KEPT]; /* a ring */
	size_t n_sources;
};

static int64_t find_source(struct view_reading *g, const struct store_result *r)
{
	struct known_source found = {.key = {r->probe, r->boot}};

	for (size_t i = 0; i < g->n_sources && i < SOURCES_KEPT; i++)
		if (memcmp(g->source[i].key, found.key, sizeof(found.key)) == 0)
			return g->source[i].number;
	found.number = sqlite_find_number(g->view->db, found.key, sizeof(found.key));
	g->source[g->n_sources++ % SOURCES_KEPT] = found;
	return found.number;
}

static void read_records(struct view_reading *g, const struct buf *records, int64_t after_row)
{
	const struct recent_reader *reader = g->reader;
	struct chunk_record r;

	for (size_t at = 0; chunk_take_record(records, &at, &r);) {
		if (r.row <= after_row || !id_equal(&r.result.monitor, &g->view->monitor) ||
			r.result.started_wall_ms < reader->from_wall_ms ||
			r.result.started_wall_ms > reader->to_wall_ms)
			continue;
		struct packed_result found = sqlite_packed_result(&r, find_source(g, &r.result));
		reader->take(reader->arg, &found);
	}
}

static int read_chunks(struct view_reading *g, sqlite3_stmt *rows)
{
	const struct recent_reader *reader = g->reader;
	struct chunk_codec codec = {0};
	struct buf records;
	int rc;

	buf_init(&records, CHUNK_MAX_BYTES);
	(void)sqlite3_bind_int(rows, 1, g->view->bucket);
	(void)sqlite3_bind_int64(rows, 2, reader->from_wall_ms);
	(void)sqlite3_bind_int64(rows, 3, reader->to_wall_ms);
	while ((rc = sqlite3_step(rows)) == SQLITE_ROW) {
		if (reader->has_enough &&
			reader->has_enough(reader->arg, sqlite3_column_int64(rows, 0)))
			continue;
		const void *content = sqlite3_column_blob(rows, 1);
		buf_reset(&records);
		(void)chunk_decode(
			&codec, content, (size_t)sqlite3_column_bytes(rows, 1), &records);
		read_records(g, &records, 0);
	}
	buf_clear(&records);
	chunk_codec_clear(&codec);
	return rc == SQLITE_DONE ? SQLITE_OK : rc;
}

int recent_view_read(const struct recent_view *v, const struct recent_reader *reader)
{
	struct view_reading g = {.view = v, .reader = reader};
	sqlite3_stmt *rows = NULL;

	if (v->bucket == -1)
		return SQLITE_OK;
	read_records(&g, &v->head, sqlite_number(v->db, "SELECT last_row FROM staging"));
	int rc = sqlite3_prepare_v2(v->db,
		"SELECT to_wall_ms, content FROM " STAGED_PUBLISHED
		" AND bucket = ?1 AND to_wall_ms >= ?2 AND from_wall_ms <= ?3 ORDER BY id DESC",
		-1, &rows, NULL);
	if (rc == SQLITE_OK)
		rc = read_chunks(&g, rows);
	sqlite3_finalize(rows);
	return rc;
}
