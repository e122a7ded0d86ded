// SPDX-License-Identifier: MIT
/* Moves a store from PostgreSQL back to SQLite. The tables of state are those of import.c, read in
 * the other direction. */
#include "coordinator/store/postgres/import.h"

#include "coordinator/store/postgres/results.h"
#include "coordinator/store/sqlite/load.h"

#include "proto/base/clock.h"
#include "proto/base/mem.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define COLUMNS_MAX 16

// clang-format off
/* TO is a whole statement here; NULL: the rows are packs. Packs contain the numbers of sources, so
 * these keep their numbers, and come before the monitors. */
static const struct move_table results_tables[] = {
	{NULL, QUEUE_STATE, "SELECT max(beat_wall_s) FROM node", "UPDATE beat SET wall_s = ?", "8"},
	{NULL, QUEUE_RESULTS, "SELECT id, uuid_send(probe) || uuid_send(boot) FROM source", "INSERT INTO ident VALUES(?, ?)", "8b"},
	{NULL, QUEUE_RESULTS, "SELECT monitor FROM pack UNION SELECT monitor FROM result", "INSERT INTO ident(key) VALUES(?)", "b"},
	{NULL, QUEUE_RESULTS, "SELECT probe, region FROM source ORDER BY region <> '', id",
		"REPLACE INTO place VALUES(?, ?)", "bt"},
	{NULL, QUEUE_RESULTS, "SELECT number, code FROM reason", "INSERT INTO reason VALUES(?, ?)", "4t"},
	{NULL, QUEUE_RESULTS, "SELECT DISTINCT monitor, region FROM rollup",
		"INSERT INTO series(monitor, region) VALUES(?, ?)", "bt"},
	{"sums for the history", QUEUE_RESULTS, "SELECT monitor, region, daily, number, counts FROM rollup",
		"INSERT INTO rollup VALUES((SELECT id FROM series WHERE monitor = ? AND region = ?), ?, ?, ?)", "bt14b"},
	{"packs of results", QUEUE_RESULTS, "SELECT monitor, from_wall_ms, to_wall_ms, content FROM pack ORDER BY to_wall_ms", NULL,
		"b88b"},
	{"results that are not packed yet", QUEUE_RESULTS, SELECT_RESULTS,
		"INSERT INTO result(id, source, sequence, started_wall_ms, verdict, reason, late, document, monitor) "
		"VALUES(?, ?, ?, ?, ?, ?, ?, ?, (SELECT id FROM ident WHERE key = ?)) ON CONFLICT DO NOTHING",
		"8888241tb"},
};
// clang-format on

struct export
{
	struct pg_session *from;
	struct sqlite_load *to;
	const struct move_table *table;
	int64_t n; /* rows of the table so far; -1: one could not be written */
	import_fn report;
	void *arg;
	char *why;
};

static void export_row(void *export, const PGresult *row)
{
	struct export *ex = export;
	const struct move_table *t = ex->table;
	struct export_value value[COLUMNS_MAX] = {0};

	if (ex->n == -1)
		return;
	for (int i = 0; t->types[i]; i++) {
		value[i].null = !pg_text(row, i);
		value[i].bytes = pg_bytes(row, i, &value[i].size_bytes);
		if (t->types[i] >= '0' && t->types[i] <= '9')
			value[i].number = pg_int(row, i);
	}
	int rc = t->to ? sqlite_load_row(ex->to, t->queue, t->to, t->types, value)
		       : sqlite_load_pack(ex->to, value);
	ex->n = rc == 0 ? ex->n + 1 : -1;
}

static int copy_table(struct export *ex, const struct move_table *t)
{
	ensure(strlen(t->types) <= COLUMNS_MAX);
	ex->table = t;
	ex->n = 0;
	if (pg_query(ex->from, t->from, NULL, export_row, ex, ex->why) != PG_DONE || ex->n == -1)
		return -1;
	if (t->what)
		ex->report(ex->arg, t->what, ex->n);
	return 0;
}

static int copy_state_table(struct export *ex, const struct move_table *forth)
{
	static const char marks[2 * COLUMNS_MAX] = "?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?";
	char *insert = mem_printf(
		"INSERT INTO %s VALUES(%.*s)", forth->to, 2 * (int)strlen(forth->types) - 1, marks);
	struct move_table back = *forth;

	back.to = insert;
	int rc = copy_table(ex, &back);
	free(insert);
	return rc;
}

static int copy_all(struct export *ex)
{
	int version = postgres_min_version(ex->from, ex->why);
	int rc = version == -1 ? -1 : sqlite_load_version(ex->to, version);

	for (size_t i = 0; rc == 0 && i < import_tables_n; i++)
		if (import_tables[i].queue == QUEUE_STATE)
			rc = copy_state_table(ex, &import_tables[i]);
	for (size_t i = 0; rc == 0 && i < ARRAY_LEN(results_tables); i++)
		rc = copy_table(ex, &results_tables[i]);
	return rc == 0 ? sqlite_load_commit(ex->to, clock_wall_ms()) : -1;
}

static int check_used(struct pg_session *s, char why[WHY_SIZE])
{
	int64_t used = 0;

	if (pg_query(s, "SELECT 1 FROM object LIMIT 1", NULL, pg_read_number, &used, why) !=
		PG_DONE)
		return -1;
	if (!used)
		snprintf(why, WHY_SIZE, "no coordinator has used this database");
	return used ? 0 : -1;
}

/* The session of the state writer holds the lock that excludes coordinators, so nothing changes
 * meanwhile. */
int postgres_export(const struct store_place *from, const char *folder, import_fn report, void *arg,
	char why[WHY_SIZE])
{
	struct export ex = {.report = report, .arg = arg, .why = why};
	void *backend;
	int rc = -1;

	if (postgres_backend.open(&backend, from, why) == -1)
		return -1;
	ex.from = &((struct postgres_store *)backend)->writer[QUEUE_STATE];
	ex.from->patience_ms = MOVE_PATIENCE_MS;
	if (check_used(ex.from, why) == 0)
		ex.to = sqlite_load_open(folder, why);
	if (ex.to) {
		rc = copy_all(&ex);
		sqlite_load_close(ex.to);
	}
	postgres_backend.close(backend);
	return rc;
}
