// SPDX-License-Identifier: MIT
/* Reads the ledgers of monitors for the answers that are made of them. */
#ifndef QUORATE_API_LEDGER_H
#define QUORATE_API_LEDGER_H

#include "coordinator/api/handlers.h"
#include "coordinator/reports/ledger_reading.h"

/* A reading for L, which R keeps from now on. It calls DONE with L, or responds that the store
 * cannot be read. */
struct ledger_reading ledger_reading_for(
	struct listing *l, struct api_request *r, int64_t now_s, void (*done)(void *listing));
/* For a reading whose `arg` is a listing: answers that the store cannot be read. */
void ledger_failed(void *listing);

/* Makes the entries of an answer, one after the other, from what was read. */
struct ledger_walk {
	struct ledger_reading reading;
	size_t next; /* span that has no entry yet */
	/* There are entries until the former; the last one ends at the latter. */
	int64_t at_s, to_s;
};
/* The next entry, or the gap before it, as a new reference; NULL: there is none. */
json_t *ledger_next_entry(struct ledger_walk *w);

/* ---- monitor_past.c */
typedef void (*monitor_past_fn)(struct api_request *r, const struct id *monitor);
/* As find_monitor(), but an id also finds a removed monitor. Calls THEN unless the store fails;
 * with NULL if there is none, so that an error in the query is reported first. */
void find_monitor_past(struct api_request *r, monitor_past_fn then);
/* Returns false after responding that there is no such monitor. */
bool require_monitor(struct api_request *r, const struct id *monitor);
/* results.c: a stored ROW as a new object: the result itself, with the names of its probe and
 * region. */
json_t *result_json(struct registry *registry, const json_t *row);

/* ---- history.c */
/* response resolve connect tls first_byte transfer */
extern const char *const history_phase_names[];

/* ---- availability.c */
extern const char *const availability_by_names[]; /* service label monitor objective */

#endif
