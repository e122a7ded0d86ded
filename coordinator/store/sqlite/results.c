// SPDX-License-Identifier: MIT
/*
 * Queries a page of a monitor's results: the recent ones, those in rows, and those in packs.
 * Packs are read newest first, until the rest cannot belong to the page.
 */
#include "coordinator/store/result_page.h"
#include "coordinator/store/sqlite/sqlite.h"

#include <string.h>

static int add_rows_to_page(sqlite3_stmt *rows, struct result_page *p)
{
	int rc;

	while ((rc = sqlite3_step(rows)) == SQLITE_ROW) {
		struct packed_result r = {.document = (const char *)sqlite3_column_text(rows, 7)};
		for (int m = 0; m < PACKED_MEMBER_COUNT; m++)
			r.member[m] = sqlite3_column_int64(rows, m);
		result_page_add(p, &r);
	}
	result_page_cut(p);
	return rc;
}

/* A damaged pack is left out: the others are of use without it. */
static int add_packs_to_page(sqlite3_stmt *packs, struct result_page *p)
{
	int rc;

	while ((rc = sqlite3_step(packs)) == SQLITE_ROW) {
		if (result_page_is_full(p, sqlite3_column_int64(packs, 1)))
			return SQLITE_DONE;
		(void)pack_decode(sqlite3_column_blob(packs, 0),
			(size_t)sqlite3_column_bytes(packs, 0), result_page_add, p);
		result_page_cut(p);
	}
	return rc;
}

#define MONITOR "(SELECT id FROM ident WHERE key = ?1)"
static const struct {
	const char *sql;
	int (*read)(sqlite3_stmt *stmt, struct result_page *p);
} parts[] = {
	{"SELECT id, source, sequence, started_wall_ms, verdict, reason, late, document "
	 "FROM result WHERE id IN " SQLITE_RESULTS_LEFT(MONITOR,
		 "AND r.started_wall_ms >= ?2 AND r.started_wall_ms <= ?3 "
		 "AND (r.started_wall_ms, r.id) < (?5, ?6) "
		 "ORDER BY r.started_wall_ms DESC, r.id DESC LIMIT ?4"),
		add_rows_to_page},
	{"SELECT content, to_wall_ms FROM pack WHERE monitor = " MONITOR
	 " AND to_wall_ms >= ?2 AND from_wall_ms <= min(?3, ?5) ORDER BY to_wall_ms DESC",
		add_packs_to_page},
};

static int read_page_part(sqlite3 *db, size_t i, struct result_page *p, int limit)
{
	const struct result_filter *f = p->filter;
	sqlite3_stmt *stmt = NULL;
	int rc = sqlite3_prepare_v2(db, parts[i].sql, -1, &stmt, NULL);

	if (rc == SQLITE_OK) {
		(void)sqlite3_bind_blob(stmt, 1, &f->monitor, sizeof(f->monitor), SQLITE_STATIC);
		(void)sqlite3_bind_int64(stmt, 2, f->from_wall_ms);
		(void)sqlite3_bind_int64(stmt, 3, f->to_wall_ms);
		(void)sqlite3_bind_int(stmt, 4, limit);
		(void)sqlite3_bind_int64(stmt, 5, f->after_started_wall_ms);
		(void)sqlite3_bind_int64(stmt, 6, f->after_row);
		rc = parts[i].read(stmt, p);
	}
	(void)sqlite3_finalize(stmt);
	return rc == SQLITE_DONE ? SQLITE_OK : rc;
}

/* The rows of the response, with the probe of each source. */
static json_t *list_of(sqlite3 *db, const struct result_page *p)
{
	json_t *list = json_array();
	sqlite3_stmt *stmt = NULL;

	(void)sqlite3_prepare_v2(db, "SELECT key FROM ident WHERE id = ?1", -1, &stmt, NULL);
	for (size_t i = 0; stmt && i < p->n; i++) {
		const struct found_result *found = &p->found[i];
		struct id probe = {{0}};
		(void)sqlite3_bind_int64(stmt, 1, found->source);
		if (sqlite3_step(stmt) == SQLITE_ROW &&
			sqlite3_column_bytes(stmt, 0) >= (int)sizeof(probe))
			memcpy(&probe, sqlite3_column_blob(stmt, 0), sizeof(probe));
		(void)sqlite3_reset(stmt);
		(void)json_array_append_new(
			list, row_result(&probe, found->started_wall_ms, found->row, found->late,
				      found->document));
	}
	(void)sqlite3_finalize(stmt);
	return list;
}

static bool page_has_enough(void *page, int64_t to_wall_ms)
{
	struct result_page *p = page;

	if (p->n < p->limit)
		return false;
	result_page_cut(p);
	return result_page_is_full(p, to_wall_ms);
}

json_t *sqlite_query_results(struct sqlite_store *s, const struct result_filter *filter, int limit)
{
	struct result_page page = {.filter = filter, .limit = (size_t)limit};
	json_t *list = NULL;
	sqlite3 *db = s->reader[QUEUE_RESULTS];
	struct recent_view recent;
	int rc = recent_view_open(&recent, s, &filter->monitor);

	if (rc == SQLITE_OK)
		rc = recent_view_read(
			&recent, &(struct recent_reader){filter->from_wall_ms, filter->to_wall_ms,
					 result_page_add, page_has_enough, &page});
	recent_view_close(&recent);
	for (size_t i = 0; rc == SQLITE_OK && i < ARRAY_LEN(parts); i++)
		rc = read_page_part(db, i, &page, limit);
	if (rc == SQLITE_OK)
		list = list_of(db, &page);
	(void)sqlite_end(db, rc);
	result_page_clear(&page);
	return list;
}
