// SPDX-License-Identifier: MIT
/*
 * A world on virtual time: probes that check, a link with a delay, and a coordinator that uses the
 * real coordinator/core as the real one does. The events are recorded for the expectations.
 */
#ifndef QUORATE_TESTS_WORLD_H
#define QUORATE_TESTS_WORLD_H

#include "tests/sim/scn.h"

#include "coordinator/core/probe_health.h"
#include "coordinator/core/watch.h"

#define WORLD_RECORDS_MAX   400
#define WORLD_STATES_MAX    200
#define WORLD_STANDINGS_MAX 2000

/* An alert as people saw it. */
struct record {
	enum alert_kind kind;
	int monitor, probe;                 /* one of them is SCN_ALL */
	int64_t opened_at_ms, closed_at_ms; /* closed INT64_MAX: open */
	enum severity severity;
	unsigned severities; /* bit per severity that it ever had */
	bool promoted;       /* a regional that went on as down */
};

struct state_record {
	int64_t at_ms;
	enum monitor_state state;
};

/* From this instant on the votes of a probe count for a monitor or do not, or it has a seat that
 * counts or has none. */
struct standing_record {
	int64_t at_ms;
	int monitor, probe;
	bool is;
};

struct outcome {
	struct record record[WORLD_RECORDS_MAX];
	int n_records;
	struct state_record state[SCN_MONITORS_MAX][WORLD_STATES_MAX];
	int n_states[SCN_MONITORS_MAX];
	struct standing_record quarantine[WORLD_STANDINGS_MAX], seat[WORLD_STANDINGS_MAX];
	int n_quarantine, n_seats;
	int bursts[SCN_MONITORS_MAX], opinions[SCN_MONITORS_MAX];
	int explained[SCN_MONITORS_MAX][ALERT_KIND_COUNT];
	char broken[160]; /* a rule that must hold in every world, and did not; "": none */
};

/* Plays S; the same SEED gives the same run. VERBOSE tells every action on stdout. */
void world_play(const struct scn *s, uint64_t seed, bool verbose, struct outcome *out);

#endif
