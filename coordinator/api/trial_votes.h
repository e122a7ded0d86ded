// SPDX-License-Identifier: MIT
/*
 * The results of a trial as one vote for each region, with the monitor's quorum for that many
 * regions. As with seats, registered probes determine the regions, so a region that is not asked or
 * does not respond never makes the quorum smaller.
 */
#ifndef QUORATE_API_TRIAL_VOTES_H
#define QUORATE_API_TRIAL_VOTES_H

#include "coordinator/fleet/trial.h"

#include <jansson.h>

/* The regions of M, none of which has voted yet. TRIAL has just started. A new reference. */
json_t *trial_votes_new(
	struct registry *registry, const struct monitor *m, const struct trial *trial);
void trial_votes_take(
	json_t *votes, const struct monitor *m, const struct probe *probe, const struct result *r);
/* The time was over before PROBE could repeat a check that got status 429. */
void trial_votes_throttled(json_t *votes, const struct probe *probe);
/* Adds VOTES in the order of their names, and what is needed to judge them, to RESPONSE. */
void trial_votes_describe(json_t *votes, const struct monitor *m, json_t *response);

#endif
