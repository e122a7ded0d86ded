// SPDX-License-Identifier: MIT
/* Reads the ledger of a monitor from the store, and applies the excluded periods. */
#ifndef QUORATE_LEDGER_READING_H
#define QUORATE_LEDGER_READING_H

#include "coordinator/core/availability/ledger.h"
#include "coordinator/registry/reporting/former.h"
#include "coordinator/store/ledger.h"

struct excluded_period;
struct registry;
struct sealed_month;

/* The spans of one monitor, which are read in several steps. The struct belongs to the read
 * operation until done() or failed() is called. */
struct ledger_reading {
	struct store *store;
	int64_t now_s; /* the end time for spans that are still open */
	/* Either done() or failed() is called, once. */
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
 * Like ledger_read() for each of the N readings at G, but without the cases of alerts. The caller
 * sets each filter.monitor. Ascending ids share one query, which also passes over all other ledgers
 * between them.
 */
void ledger_read_range(struct ledger_reading *g, size_t n, int64_t from_s, int64_t to_s);
/* Appends SPAN to G. It may overlap the earlier spans. */
void ledger_append(struct ledger_reading *g, const struct span *span);
/* Appends to OUT the spans of G within W's current tenure. */
void ledger_cut(
	struct ledger_reading *out, const struct ledger_reading *g, const struct tenure_walk *w);
/* Whether E excludes time of W's current tenure from the figures that have SEAL (NULL: none), and
 * in OUT which. */
bool ledger_excluded_span(const struct excluded_period *e, const struct tenure_walk *w,
	const struct sealed_month *seal, struct span *out);
/* Overlays the excluded periods on the spans of G within W's current tenure. */
void ledger_exclude(
	struct ledger_reading *g, struct registry *registry, const struct tenure_walk *w);
/* Like ledger_exclude(), but only with the exclusions that SEAL includes; NULL: all. */
void ledger_exclude_sealed(struct ledger_reading *g, struct registry *registry,
	const struct tenure_walk *w, const struct sealed_month *seal);
/* Like ledger_exclude(), but only with E. */
void ledger_exclude_one(
	struct ledger_reading *g, const struct excluded_period *e, const struct tenure_walk *w);
/* Like ledger_exclude(), but only with the exclusions for status pages, and only on downtime. */
void ledger_exclude_public(
	struct ledger_reading *g, struct registry *registry, const struct tenure_walk *w);
void ledger_clear(struct ledger_reading *g);

#endif
