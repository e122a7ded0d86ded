// SPDX-License-Identifier: MIT
/* The history of a monitor: its roll-ups and the results that are not rolled up yet, read from one
 * snapshot. */
#include "coordinator/store/history_steps.h"
#include "coordinator/store/postgres/results.h"

#include <stdio.h>

static void read_history_reason(void *history, const PGresult *row)
{
	history_name_reason(history, (int)pg_int(row, 0), pg_text(row, 1));
}

/* A roll-up's number is in hours or days, so the row also has that unit in seconds. */
static void add_rollup_row(void *history, const PGresult *row)
{
	size_t size_bytes;
	const void *counts = pg_bytes(row, 3, &size_bytes);

	history_add_stored(
		history, pg_text(row, 0), pg_int(row, 1) * pg_int(row, 2), counts, size_bytes);
}

/* ---- packed results, and the regions of their sources */

struct unpacking {
	struct history *history;
	json_t *regions; /* by the number of the source */
};

static void read_source_region(void *regions, const PGresult *row)
{
	char number[24];

	snprintf(number, sizeof(number), "%lld", (long long)pg_int(row, 0));
	json_object_set_new(regions, number, json_string(pg_text(row, 1)));
}

static void add_packed_result(void *unpacking, const struct packed_result *r)
{
	const struct unpacking *u = unpacking;
	char number[24];

	snprintf(number, sizeof(number), "%lld", (long long)r->member[PACKED_SOURCE]);
	const char *region = json_string_value(json_object_get(u->regions, number));
	history_add_result(u->history, region ? region : "", r->member[PACKED_STARTED_WALL_MS],
		(int)r->member[PACKED_VERDICT], r->document);
}

static void add_pack_row(void *unpacking, const PGresult *row)
{
	size_t size_bytes;
	const void *content = pg_bytes(row, 0, &size_bytes);

	(void)pack_decode(content, size_bytes, add_packed_result, unpacking);
}

static enum pg_end add_packs(struct pg_session *s, struct history *h, char why[WHY_SIZE])
{
	struct unpacking u = {h, json_object()};

	enum pg_end end = pg_query(
		s, "SELECT id, region FROM source", NULL, read_source_region, u.regions, why);
	const struct sql_value args[] = {sql_id(&h->filter->monitor),
		sql_int(h->part.from_wall_s * 1000), sql_int(h->part.to_wall_s * 1000)};

	if (end == PG_DONE)
		end = pg_query(s,
			"SELECT content FROM pack WHERE monitor = $1 AND to_wall_ms >= $2 "
			"AND from_wall_ms < $3",
			args, add_pack_row, &u, why);
	json_decref(u.regions);
	return end;
}

/* ---- results that have rows */

static enum pg_end add_rows(struct pg_session *s, struct history *h, char why[WHY_SIZE])
{
	struct result_rows rows = {0};
	const struct sql_value args[] = {sql_id(&h->filter->monitor),
		sql_int(h->part.from_wall_s * 1000), sql_int(h->part.to_wall_s * 1000)};
	enum pg_end end = pg_query(s,
		SELECT_RESULTS
		"AND r.monitor = $1 AND r.started_wall_ms >= $2 AND r.started_wall_ms < $3",
		args, result_rows_add, &rows, why);
	if (end == PG_DONE)
		end = result_rows_drop_packed(s, &rows, why);
	for (size_t i = 0; end == PG_DONE && i < rows.n; i++) {
		const struct packed_result *r = &rows.row[i].result;
		history_add_result(h, rows.row[i].region, r->member[PACKED_STARTED_WALL_MS],
			(int)r->member[PACKED_VERDICT], r->document);
	}
	result_rows_clear(&rows);
	return end;
}

static enum pg_end add_rollups(struct pg_session *s, struct history *h, char why[WHY_SIZE])
{
	const struct history_part *part = &h->part;
	const struct sql_value args[] = {sql_id(&h->filter->monitor),
		sql_int(part->from_wall_s / part->unit_s), sql_int(part->to_wall_s / part->unit_s),
		sql_int(part->source == HISTORY_DAYS), sql_int(part->unit_s)};

	return pg_query(s,
		"SELECT region, number, $5::bigint, counts FROM rollup WHERE monitor = $1 "
		"AND number >= $2 AND number < $3 AND daily = $4",
		args, add_rollup_row, h, why);
}

static enum pg_end add_all(struct pg_session *s, struct history *h, char why[WHY_SIZE])
{
	enum pg_end end = pg_run(s, "BEGIN ISOLATION LEVEL REPEATABLE READ", why);

	if (end == PG_DONE)
		end = pg_query(
			s, "SELECT number, code FROM reason", NULL, read_history_reason, h, why);
	while (end == PG_DONE && history_next_part(h))
		end = h->part.source == HISTORY_RAW ? add_packs(s, h, why) : add_rollups(s, h, why);
	if (end == PG_DONE)
		end = add_rows(s, h, why);
	return end;
}

json_t *postgres_query_history(struct postgres_store *s, const struct history_filter *filter)
{
	struct pg_session *session = &s->reader[QUEUE_RESULTS];
	json_t *list = NULL;
	struct history h;
	char why[WHY_SIZE];

	history_init(&h, filter);
	if (add_all(session, &h, why) == PG_DONE)
		list = history_list(&h);
	if (session->conn)
		(void)pg_run(session, "COMMIT", why);
	history_steps_clear(&h);
	return list;
}
