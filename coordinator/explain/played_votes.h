// SPDX-License-Identifier: MIT
/* Turns stored results into the votes of a backtest, and seats their probes as the coordinator
 * would. The API and `quorate rehearse` both use it. */
#ifndef QUORATE_EXPLAIN_PLAYED_VOTES_H
#define QUORATE_EXPLAIN_PLAYED_VOTES_H

#include "coordinator/core/availability/rehearsal.h"
#include "quorate/id.h"

#include <jansson.h>

struct played_probe {
	char name[NAME_MAX_BYTES + 1], region[NAME_MAX_BYTES + 1];
	/* As in struct candidate; the caller sets them before played_votes_seat(). */
	uint64_t hash, domain;
};

/* The part of a result that forecasts need. */
struct played_sample {
	int64_t at_ms;
	json_t *result; /* {"certificate", "value"}, each only if it was there */
};

struct played_votes {
	size_t probes_max; /* the results of further probes are ignored; 0: no limit */
	struct rehearsal_vote *votes;
	size_t n, room;
	struct played_probe *probes; /* the index is vote.key - 1 */
	size_t n_probes;
	struct played_sample *samples; /* one for each hour, the newest first */
	size_t n_samples;
	/* how many seats were filled, and how many failure domains sent results */
	int seats, domains;
};

/* Adds RESULT, which is not newer than those added before. PROBE is a name or an id. Returns the
 * vote, borrowed until the next call, or NULL if the probe would exceed probes_max. */
struct rehearsal_vote *played_votes_add(
	struct played_votes *p, const char *probe, int64_t started_ms, const json_t *result);
/* Gives the seats of M, whose id is ID, to the failure domains. Drops the votes of the others, and
 * sorts the rest by their end. */
void played_votes_seat(struct played_votes *p, const struct id *id, const struct monitor *m);
/*
 * Gives the votes from the index FIRST on their limits of alert.unusual, from the usual times
 * REGIONS, which apply until UNTIL_MS. Returns the index of the first vote that needs other times,
 * which is greater than FIRST.
 */
size_t played_votes_set_limits(struct played_votes *p, const struct monitor *m, size_t first,
	const json_t *regions, int64_t until_ms);
/* Calls FN with each alert that the seated votes raise under the policy of M. */
void played_votes_play(
	const struct played_votes *p, const struct monitor *m, rehearsal_fn fn, void *arg);
void played_votes_clear(struct played_votes *p);

#endif
