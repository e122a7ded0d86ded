// SPDX-License-Identifier: MIT
/*
 * The stored ledger: the state of each monitor over time, in seconds since 1970. A span stays open
 * until the monitor's state changes. The caller defines the numbers of STATE; 0 means that the
 * monitor is not watched, and is not stored.
 *
 * A beat records that the ledger is complete up to its time. After a crash, open spans end at the
 * last stored beat.
 */
#ifndef QUORATE_STORE_LEDGER_H
#define QUORATE_STORE_LEDGER_H

#include "coordinator/store/store.h"

struct store_span {
	struct id monitor;
	int64_t from_wall_s;
	int state;
	const char *alert_case; /* NULL: none */
};
/* Ends the monitor's open span and begins a new one. Does nothing if the open span has the same
 * state. */
void store_begin_span(struct store_batch *b, const struct store_span *span);
/* Sets the alert case of MONITOR's open span, if it has none. */
void store_name_span(struct store_batch *b, const struct id *monitor, const char *alert_case);
void store_beat(struct store_batch *b, int64_t wall_s);
/* Ends all open spans at the last beat. */
void store_end_spans(struct store_batch *b);

struct span_filter {
	struct id monitor;
	int64_t from_wall_s, to_wall_s; /* only spans that overlap this range */
	int64_t after; /* cursor: only later numbers than this; 0: from the first */
	int limit;
};
/* Queries spans in the order in which they were written: [{"number", "from", "to" (null: still
 * open), "state", "case"}]. */
void store_query_spans(
	struct store *store, const struct span_filter *filter, store_list_fn done, void *arg);
/*
 * The spans of all monitors from that of FILTER to LAST, in the order of their ids: [{"monitor",
 * "spans": [FROM, TO, STATE, …]}]. TO is -1 while a span lasts. The spans are one flat list,
 * because an object for each would cost more than the query. The limit counts spans, so the last
 * monitor may be incomplete if it is reached. `after` is not used.
 */
void store_query_ledgers(struct store *store, const struct span_filter *filter,
	const struct id *last, store_list_fn done, void *arg);

#endif
