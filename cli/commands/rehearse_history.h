// SPDX-License-Identifier: MIT
/* Loads the stored results of a monitor as votes for a rehearsal, and seats the probes as the
 * coordinator would. */
#ifndef QUORATE_CLI_REHEARSAL_HISTORY_H
#define QUORATE_CLI_REHEARSAL_HISTORY_H

#include "cli/client/client.h"
#include "coordinator/core/rehearsal.h"
#include "quorate/id.h"

struct history_probe {
	char name[NAME_MAX_BYTES + 1], region[NAME_MAX_BYTES + 1], domain[NAME_MAX_BYTES + 1];
	struct id id; /* zero: the probe is not registered any more */
	int seat;     /* -1: it has no seat under this policy */
};

/* What a result said of things that forecasts need. */
struct history_sample {
	int64_t at_ms;
	json_t *result; /* {"certificate", "value"}, each only if it was there */
};

struct rehearsal_history {
	struct rehearsal_vote *votes; /* sorted by their end */
	size_t n, room;
	struct history_probe *probes; /* the index is vote.key - 1 */
	size_t n_probes;
	struct history_sample *samples; /* one for each hour, the newest first */
	size_t n_samples;
	int64_t late; /* results that arrived too late to vote */
	int domains;  /* number of failure domains that sent results */
};

/*
 * Loads all results of MONITOR (its document of the API) that started between FROM and TO. PROBES
 * is the list of probes from the API. Returns 0, or -1 after saying why on ERR of CLIENT.
 */
MUST_CHECK int history_fetch(struct client *client, const json_t *monitor, const json_t *probes,
	int64_t from_wall_ms, int64_t to_wall_ms, struct rehearsal_history *out);
/* Gives SEATS seats to the failure domains, as the coordinator does for MONITOR, and drops the
 * votes of probes without a seat. Returns the number of seats. */
int history_seat(struct rehearsal_history *h, const struct id *monitor, int seats);
/* Gives the votes the limits of M's alert.unusual, as the coordinator would have learned them on each day. Returns how many votes
 * have a limit, or -1 after saying why on ERR of CLIENT. */
MUST_CHECK int64_t history_set_limits(struct client *client, struct rehearsal_history *h,
	const struct id *id, const struct monitor *m);
void history_clear(struct rehearsal_history *h);

#endif
