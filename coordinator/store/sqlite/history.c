// SPDX-License-Identifier: MIT
/* The history of a monitor: its roll-ups and the results that are not rolled up yet, read from one
 * snapshot. */
#include "coordinator/store/history_steps.h"
#include "coordinator/store/sqlite/sqlite.h"
#include "quorate/limits.h"

#include <stdio.h>

typedef void (*row_fn)(struct history *h, sqlite3_stmt *row);

/* Calls FN for each row of SQL. Parameters: ?1 is the monitor, ?2 and ?3 are the limits FROM and
 * TO. */
static int each_row(
	sqlite3 *db, const char *sql, struct history *h, int64_t from, int64_t to, row_fn fn)
{
	const struct id *monitor = &h->filter->monitor;
	sqlite3_stmt *stmt = NULL;
	int rc = sqlite3_prepare_v2(db, sql, -1, &stmt, NULL);

	if (rc == SQLITE_OK) {
		(void)sqlite3_bind_blob(stmt, 1, monitor, sizeof(*monitor), SQLITE_STATIC);
		(void)sqlite3_bind_int64(stmt, 2, from);
		(void)sqlite3_bind_int64(stmt, 3, to);
		while ((rc = sqlite3_step(stmt)) == SQLITE_ROW)
			fn(h, stmt);
	}
	(void)sqlite3_finalize(stmt);
	return rc == SQLITE_DONE ? SQLITE_OK : rc;
}

static void read_reason_row(struct history *h, sqlite3_stmt *row)
{
	history_name_reason(
		h, sqlite3_column_int(row, 0), (const char *)sqlite3_column_text(row, 1));
}

/* A roll-up's number is in hours or days, so the row also has that unit in seconds. */
static void add_rollup_row(struct history *h, sqlite3_stmt *row)
{
	const void *counts = sqlite3_column_blob(row, 3);

	history_add_stored(h, (const char *)sqlite3_column_text(row, 0),
		sqlite3_column_int64(row, 1) * sqlite3_column_int64(row, 2), counts,
		(size_t)sqlite3_column_bytes(row, 3));
}

static void add_result_row(struct history *h, sqlite3_stmt *row)
{
	const char *document = (const char *)sqlite3_column_text(row, 3);

	history_add_result(h, (const char *)sqlite3_column_text(row, 0),
		sqlite3_column_int64(row, 1), sqlite3_column_int(row, 2), document ? document : "");
}

#define ROLLUPS(daily, seconds)                                                                    \
	"SELECT s.region, r.number, " seconds ", r.counts FROM series s CROSS JOIN rollup r "      \
	"ON r.series = s.id AND r.daily = " daily " WHERE s.monitor = ?1 "                         \
	"AND r.number >= ?2 AND r.number < ?3"
#define MONITOR "(SELECT id FROM ident WHERE key = ?1)"
#define RESULTS                                                                                    \
	"SELECT coalesce((SELECT region FROM place WHERE probe = substr(s.key, 1, 16)), ''), "     \
	"t.started_wall_ms, t.verdict, t.document FROM result t JOIN ident s ON s.id = t.source "  \
	"WHERE t.id IN " SQLITE_RESULTS_LEFT(                                                      \
		MONITOR, "AND r.started_wall_ms >= ?2 AND r.started_wall_ms < ?3")
#define PACKS                                                                                      \
	"SELECT content FROM pack WHERE monitor = " MONITOR                                        \
	" AND to_wall_ms >= ?2 AND from_wall_ms < ?3"

/* State for reading packed results; it caches the region of the last source. */
struct unpacking {
	struct history *history;
	sqlite3_stmt *find_region;
	int64_t source;
	char region[NAME_MAX_BYTES + 1];
};

static void look_up_region(struct unpacking *u, int64_t source)
{
	(void)sqlite3_bind_int64(u->find_region, 1, source);
	bool found = sqlite3_step(u->find_region) == SQLITE_ROW;
	snprintf(u->region, sizeof(u->region), "%s",
		found ? (const char *)sqlite3_column_text(u->find_region, 0) : "");
	(void)sqlite3_reset(u->find_region);
	u->source = source;
}

static void add_packed_result(void *arg, const struct packed_result *r)
{
	struct unpacking *u = arg;

	if (r->member[PACKED_SOURCE] != u->source)
		look_up_region(u, r->member[PACKED_SOURCE]);
	history_add_result(u->history, u->region, r->member[PACKED_STARTED_WALL_MS],
		(int)r->member[PACKED_VERDICT], r->document);
}

static struct unpacking start_unpacking(sqlite3 *db, struct history *h)
{
	struct unpacking u = {.history = h};

	(void)sqlite3_prepare_v2(db,
		"SELECT region FROM place WHERE probe = (SELECT substr(key, 1, 16) FROM ident "
		"WHERE id = ?1)",
		-1, &u.find_region, NULL);
	return u;
}

static void add_pack_row(struct history *h, sqlite3_stmt *row)
{
	struct unpacking u = start_unpacking(sqlite3_db_handle(row), h);

	(void)pack_decode(sqlite3_column_blob(row, 0), (size_t)sqlite3_column_bytes(row, 0),
		add_packed_result, &u);
	(void)sqlite3_finalize(u.find_region);
}

static int read_history(sqlite3 *db, struct history *h)
{
	const struct history_part *part = &h->part;
	int rc = each_row(db, "SELECT number, code FROM reason", h, 0, 0, read_reason_row);

	while (rc == SQLITE_OK && history_next_part(h))
		if (part->source == HISTORY_RAW)
			rc = each_row(db, PACKS, h, part->from_wall_s * 1000,
				part->to_wall_s * 1000, add_pack_row);
		else
			rc = each_row(db,
				part->source == HISTORY_DAYS ? ROLLUPS("1", "86400")
							     : ROLLUPS("0", "3600"),
				h, part->from_wall_s / part->unit_s, part->to_wall_s / part->unit_s,
				add_rollup_row);
	if (rc == SQLITE_OK)
		rc = each_row(db, RESULTS, h, part->from_wall_s * 1000, part->to_wall_s * 1000,
			add_result_row);
	return rc;
}

json_t *sqlite_query_history(struct sqlite_store *s, const struct history_filter *filter)
{
	struct history h;
	json_t *list = NULL;
	sqlite3 *db = s->reader[QUEUE_RESULTS];
	struct recent_view recent;

	history_init(&h, filter);
	int rc = recent_view_open(&recent, s, &filter->monitor);
	if (rc == SQLITE_OK)
		rc = read_history(db, &h);
	if (rc == SQLITE_OK) {
		struct unpacking u = start_unpacking(db, &h);
		rc = recent_view_read(
			&recent, &(struct recent_reader){h.part.from_wall_s * 1000,
					 h.part.to_wall_s * 1000 - 1, add_packed_result, NULL, &u});
		(void)sqlite3_finalize(u.find_region);
	}
	recent_view_close(&recent);
	rc = sqlite_end(db, rc);
	if (rc == SQLITE_OK)
		list = history_list(&h);
	history_steps_clear(&h);
	return list;
}
