// SPDX-License-Identifier: MIT
#include "coordinator/store/postgres/results.h"

#include "proto/base/grow.h"

#include <stdio.h>
#include <stdlib.h>

enum {
	COLUMN_DOCUMENT = PACKED_MEMBER_COUNT,
	COLUMN_MONITOR,
	COLUMN_HOUR,
	COLUMN_PROBE,
	COLUMN_REGION
};

void result_rows_add(void *arg, const PGresult *row)
{
	struct result_rows *rows = arg;

	rows->row = mem_grow(rows->row, rows->n, &rows->room, 256, sizeof(*rows->row));
	struct result_row *r = &rows->row[rows->n++];
	*r = (struct result_row){.monitor = pg_id(row, COLUMN_MONITOR),
		.probe = pg_id(row, COLUMN_PROBE),
		.hour = pg_int(row, COLUMN_HOUR)};
	for (int m = 0; m < PACKED_MEMBER_COUNT; m++)
		r->result.member[m] = pg_int(row, m);
	r->result.document = mem_strdup(pg_text(row, COLUMN_DOCUMENT));
	snprintf(r->region, sizeof(r->region), "%s", pg_text(row, COLUMN_REGION));
}

static void clear_row(struct result_row *r)
{
	free((char *)(uintptr_t)r->result.document);
	r->result.document = NULL;
}

void result_rows_clear(struct result_rows *rows)
{
	for (size_t i = 0; i < rows->n; i++)
		clear_row(&rows->row[i]);
	free(rows->row);
	*rows = (struct result_rows){0};
}

/* ---- repeats */

/* A partition is dropped when the next one is packed. So only a result that arrived later than that
 * can duplicate one that no longer has a row. */
static bool may_be_packed(const struct result_row *r)
{
	return r->result.member[PACKED_LATE] &&
	       r->result.member[PACKED_STARTED_WALL_MS] < (r->hour - 1) * HOUR_MS;
}

/* The rows I to END of one monitor. */
struct search {
	struct result_row *row;
	size_t i, end;
};

static void find_packed(void *arg, const struct packed_result *packed)
{
	const struct search *s = arg;

	for (size_t i = s->i; i < s->end; i++) {
		struct result_row *r = &s->row[i];
		if (r->result.document && may_be_packed(r) &&
			r->result.member[PACKED_SEQUENCE] == packed->member[PACKED_SEQUENCE] &&
			r->result.member[PACKED_SOURCE] == packed->member[PACKED_SOURCE])
			clear_row(r);
	}
}

static void search_pack(void *search, const PGresult *row)
{
	size_t size_bytes;
	const void *content = pg_bytes(row, 0, &size_bytes);

	(void)pack_decode(content, size_bytes, find_packed, search);
}

/* Clears those of the rows I to END, all of one monitor, that are packed. */
static enum pg_end search_packs(
	struct pg_session *s, struct result_rows *rows, size_t i, size_t end, char why[WHY_SIZE])
{
	struct search search = {rows->row, i, end};
	int64_t from_wall_ms = INT64_MAX, to_wall_ms = 0;

	for (size_t k = i; k < end; k++) {
		int64_t started = rows->row[k].result.member[PACKED_STARTED_WALL_MS];
		if (!may_be_packed(&rows->row[k]))
			continue;
		from_wall_ms = started < from_wall_ms ? started : from_wall_ms;
		to_wall_ms = started > to_wall_ms ? started : to_wall_ms;
	}
	if (to_wall_ms == 0)
		return PG_DONE;
	const struct sql_value args[] = {
		sql_id(&rows->row[i].monitor), sql_int(from_wall_ms), sql_int(to_wall_ms)};

	return pg_query(s,
		"SELECT content FROM pack WHERE monitor = $1 AND to_wall_ms >= $2 AND from_wall_ms "
		"<= $3",
		args, search_pack, &search, why);
}

enum pg_end result_rows_drop_packed(
	struct pg_session *s, struct result_rows *rows, char why[WHY_SIZE])
{
	enum pg_end end = PG_DONE;
	size_t kept = 0;

	for (size_t i = 0, next; end == PG_DONE && i < rows->n; i = next) {
		for (next = i + 1; next < rows->n &&
				   id_equal(&rows->row[next].monitor, &rows->row[i].monitor);)
			next++;
		end = search_packs(s, rows, i, next, why);
	}
	for (size_t i = 0; i < rows->n; i++)
		if (rows->row[i].result.document)
			rows->row[kept++] = rows->row[i];
	rows->n = kept;
	return end;
}
