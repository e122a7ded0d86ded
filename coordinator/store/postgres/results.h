// SPDX-License-Identifier: MIT
/*
 * Results in PostgreSQL. Each result has a row until some time after its hour ends. From the end of
 * that hour, it is also in a pack of its monitor.
 */
#ifndef QUORATE_STORE_POSTGRES_RESULTS_H
#define QUORATE_STORE_POSTGRES_RESULTS_H

#include "coordinator/store/history.h"
#include "coordinator/store/pack/pack.h"
#include "coordinator/store/postgres/postgres.h"
#include "quorate/duration.h"
#include "quorate/limits.h"

/* ---- rows.c: results that are read from their rows */
struct result_row {
	struct packed_result result; /* its document is owned */
	struct id monitor, probe;
	int64_t hour; /* of its arrival */
	char region[NAME_MAX_BYTES + 1];
};
struct result_rows {
	struct result_row *row;
	size_t n, room;
};
/* The rows of results that are not packed, without repeats: SQL to which conditions and an order
 * are added. */
#define SELECT_RESULTS                                                                             \
	"SELECT r.id, r.source, r.sequence, r.started_wall_ms, r.verdict, r.reason, r.late, "      \
	"r.document, r.monitor, r.hour, s.probe, s.region FROM packing p JOIN result r "           \
	"ON r.hour = p.hour AND (r.monitor, r.started_wall_ms, r.id) > "                           \
	"(p.monitor, p.started_wall_ms, p.id) JOIN source s ON s.id = r.source "                   \
	"WHERE NOT p.done AND NOT EXISTS (SELECT 1 FROM result o WHERE o.monitor = r.monitor "     \
	"AND o.started_wall_ms = r.started_wall_ms AND o.source = r.source "                       \
	"AND o.sequence = r.sequence AND o.id < r.id) "
void result_rows_add(void *rows, const PGresult *row); /* a pg_row_fn */
void result_rows_clear(struct result_rows *rows);
/* Removes the results that a probe has repeated after the row of the first one was gone: packs have
 * them. */
MUST_CHECK enum pg_end result_rows_drop_packed(
	struct pg_session *s, struct result_rows *rows, char why[WHY_SIZE]);

/* ---- packing.c */
bool postgres_roll_up(void *backend, int64_t now_wall_ms);

/* ---- history.c */
json_t *postgres_query_history(struct postgres_store *s, const struct history_filter *filter);

#endif
