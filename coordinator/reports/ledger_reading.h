// SPDX-License-Identifier: MIT
/* Reads the ledger of a monitor from the store, and leaves out the times that do not count. */
#ifndef QUORATE_LEDGER_READING_H
#define QUORATE_LEDGER_READING_H

#include "coordinator/core/ledger.h"
#include "coordinator/registry/former.h"
#include "coordinator/store/ledger.h"

struct registry;
struct sealed_month;

/* The spans of one monitor, which are read in several steps. The memory belongs to whoever reads, until done or failed came. */
struct ledger_reading {
	struct store *store;
	int64_t now_s; /* the end of what lasts */
	/* One of them is called, once. */
	void (*done)(void *arg);
	void (*failed)(void *arg); /* the store cannot be read */
	void *arg;
	struct span_filter filter;
	struct span *span; /* when all is read: resolved, in the order of time */
	size_t n, room;
	size_t n_range; /* ledger_read_range(): the readings that share the query of this one */
};
/* Reads the ledger of MONITOR from FROM_S to TO_S. */
void ledger_read(struct ledger_reading *g, const struct id *monitor, int64_t from_s, int64_t to_s);
/*
 * Like ledger_read() for each of the N readings at G, but without the cases of alerts. The caller sets each filter.monitor.
 * Ascending ids share one query, which also passes over all other ledgers between them.
 */
void ledger_read_range(struct ledger_reading *g, size_t n, int64_t from_s, int64_t to_s);
/* Adds SPAN behind the others, which may overlap it then. */
void ledger_append(struct ledger_reading *g, const struct span *span);
/* Appends to OUT what G says about the tenure that W is at. */
void ledger_cut(
	struct ledger_reading *out, const struct ledger_reading *g, const struct tenure_walk *w);
/* Covers what G says about the tenure that W is at with the times that somebody has excluded. */
void ledger_exclude(
	struct ledger_reading *g, struct registry *registry, const struct tenure_walk *w);
/* The same with only those that SEAL includes; NULL: all. */
void ledger_exclude_sealed(struct ledger_reading *g, struct registry *registry,
	const struct tenure_walk *w, const struct sealed_month *seal);
void ledger_clear(struct ledger_reading *g);

#endif
