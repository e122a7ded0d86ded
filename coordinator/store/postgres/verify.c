// SPDX-License-Identifier: MIT
/* Reads all rows of all tables, see verifier.h, some pages at a time. Indexes are not read: that
 * takes the extension amcheck, and a superuser. */
#include "coordinator/store/postgres/postgres.h"
#include "coordinator/store/verifier.h"

#include <stdio.h>
#include <string.h>

#define PAGES_AT_ONCE 16

struct scan {
	struct verification *v;
	char table[140]; /* quoted where that is needed */
	int64_t oid, pages;
	bool undecodable;
};

static void read_table_row(void *arg, const PGresult *row)
{
	struct scan *scan = arg;

	scan->oid = pg_int(row, 0);
	snprintf(scan->table, sizeof(scan->table), "%s", pg_text(row, 1));
	scan->pages = pg_int(row, 2);
}

static bool has_packs(const struct scan *scan)
{
	return strncmp(scan->table, "pack_", 5) == 0 && strcmp(scan->table, "pack_day") != 0;
}

static void decode_value_row(void *arg, const PGresult *row)
{
	struct scan *scan = arg;
	size_t size_bytes;
	const void *value = pg_bytes(row, 0, &size_bytes);

	scan->undecodable |= !verification_decode(scan->v, has_packs(scan), value, size_bytes);
}

static void count_size_row(void *arg, const PGresult *row)
{
	((struct scan *)arg)->v->read_bytes += (size_t)pg_int(row, 0);
}

/* Casting a row to text also reads its out-of-line (TOAST) values. */
static enum pg_end check_table(struct pg_session *s, struct scan *scan)
{
	const char *decoded = has_packs(scan)                      ? "content"
			      : strcmp(scan->table, "rollup") == 0 ? "counts"
								   : NULL;
	enum pg_end end = PG_DONE;
	char sql[400], why[WHY_SIZE];

	for (long long page = 0;
		end == PG_DONE && page < scan->pages && !verification_is_over(scan->v);
		page += PAGES_AT_ONCE) {
		snprintf(sql, sizeof(sql),
			"SELECT %s FROM %s t WHERE ctid >= '(%lld,0)' AND ctid < '(%lld,0)'",
			decoded ? decoded : "sum(octet_length(t::text))", scan->table, page,
			page + PAGES_AT_ONCE);
		end = pg_query(
			s, sql, NULL, decoded ? decode_value_row : count_size_row, scan, why);
		if (scan->undecodable || s->saw_damage)
			snprintf(scan->v->damage, WHY_SIZE,
				"the table %.64s of the database is damaged (%.150s): restore it from a backup",
				scan->table, s->saw_damage ? why : "a value cannot be decoded");
		verification_pause(scan->v);
	}
	return end;
}

int postgres_verify(void *backend, struct verification *v)
{
	const struct postgres_store *store = backend;
	struct pg_session s = {.place = &store->place, .part = "verifier", .may_open = true};
	struct scan scan = {.v = v};
	enum pg_end end = PG_DONE;
	char why[WHY_SIZE];

	for (int64_t before = -1;
		end == PG_DONE && scan.oid != before && !verification_is_over(v);) {
		before = scan.oid;
		scan.pages = 0;
		const struct sql_value args[] = {sql_int(before)};

		end = pg_query(&s,
			"SELECT oid::bigint, quote_ident(relname), pg_relation_size(oid) / current_setting('block_size')::int FROM pg_class "
			"WHERE relnamespace = 'quorate'::regnamespace AND relkind = 'r' AND oid::bigint > $1 ORDER BY 1 LIMIT 1",
			args, read_table_row, &scan, why);
		/* Other errors are no damage: a partition may have been dropped meanwhile. */
		if (end == PG_DONE && check_table(&s, &scan) == PG_LOST)
			end = PG_LOST;
	}
	pg_close(&s);
	return end == PG_DONE ? 0 : -1;
}
