// SPDX-License-Identifier: MIT
/*
 * Stored results as votes on a monitor with other thresholds. Response times and the days of certificates are judged anew; for all
 * else, what the probes have said holds.
 */
#ifndef QUORATE_API_REHEARSAL_VOTES_H
#define QUORATE_API_REHEARSAL_VOTES_H

#include "coordinator/core/rehearsal.h"
#include "coordinator/registry/registry.h"

#define PLAYED_VOTES_MAX  60000 /* a week of five regions, once a minute */
#define PLAYED_PROBES_MAX 64

struct played_votes {
	struct rehearsal_vote *votes;
	size_t n, room;
	struct id probes[PLAYED_PROBES_MAX]; /* the index is vote.key - 1 */
	size_t n_probes;
};

/* Adds a row of store_query_results(). A result that came too late, or of one probe too many, is no vote. */
void played_votes_add(struct played_votes *p, const struct monitor *m, const json_t *row);
/* Sorts the votes, and gives the probes the seats that they would have for M. Returns the number of seats. */
int played_votes_seat(struct played_votes *p, struct registry *registry, const struct monitor *m);
/* Gives the sorted votes from the index FIRST on their limits, as long as the usual times REGIONS apply to them. Returns the index
 * of the first vote that needs other times. */
size_t played_votes_set_limits(struct played_votes *p, struct registry *registry,
	const struct monitor *m, size_t first, const json_t *regions);
void played_votes_clear(struct played_votes *p);

#endif
