// SPDX-License-Identifier: MIT
/*
 * A fleet on virtual time: thousands of monitors over weeks, with faults of paths and regions, real
 * outages, and a probe that lies. All votes go through the real coordinator/core, and so does the
 * quarantine of probes. The result is the number of false alerts and missed outages, compared with
 * other ways to decide on the same votes.
 *
 * Monitors affect each other only through the quarantine of probes. So each one is played by
 * itself, and stretches in which all probes see the target up are skipped (crew.c, play.c).
 */
#ifndef QUORATE_TESTS_FLEET_H
#define QUORATE_TESTS_FLEET_H

#include "coordinator/core/quarantine.h"

#include <stdbool.h>
#include <stdint.h>

#define REGIONS          8
#define PROBES_IN_REGION 3
#define PROBES           (REGIONS * PROBES_IN_REGION)
#define SEATS            5
#define NOBODY           (-1)
#define ORGANIZATIONS    20
#define NETWORK_MONITORS 4 /* targets in one network, all of one organization */

#define INTERVAL_MS    60000
#define TIMEOUT_MS     10000
#define GAP_MS         3000
#define ROUNDS         2
#define LATENCY_MS     80     /* duration of a check that is answered */
#define LINK_MS        20     /* one way */
#define SUSPECT_MS     1500   /* delay after which a hanging check counts as late */
#define OUTAGE_LONG_MS 600000 /* an outage of this length must not be missed */

/* Lengths of the faults, all of which occur in the same run. */
enum fault_length { FAULT_1S, FAULT_10S, FAULT_60S, FAULT_600S, FAULT_LENGTHS };
extern const int64_t fault_ms[FAULT_LENGTHS];

struct fleet_setup {
	int monitors;
	int64_t end_ms; /* of virtual time, from 0 */
	uint64_t seed;
	int liar;        /* a probe that says the opposite of what it sees; NOBODY: none */
	bool quarantine; /* probes are put into quarantine as by the coordinator */
	bool rivals;
	bool second_opinion; /* all monitors have this option */
	/* Nothing is skipped, and each vote is evaluated: slow, but with the same result. */
	bool every;
	int workers;   /* number of threads; it does not change the result */
	double path;   /* share of the time that one probe's way to one target is broken */
	double region; /* share of the time that a region sees everything down, or is cut off */
	/* How the faults above are distributed over their lengths; the sum is 1. */
	double part[FAULT_LENGTHS];

	/* Set by world_prepare(). */
	uint32_t path_share[FAULT_LENGTHS], region_share[FAULT_LENGTHS];
	uint8_t *ill_minutes;
};

/* ---- world.c: the state of the world at any instant; pure functions of setup and seed */

void world_prepare(struct fleet_setup *s);
void world_clear(struct fleet_setup *s);

/* Bits of enum fault_length: the faults because of which this probe sees a working target down. */
unsigned faults_at(const struct fleet_setup *s, int monitor, int probe, int64_t at_ms);
bool is_silent(const struct fleet_setup *s, int probe, int64_t at_ms);
bool is_out(const struct fleet_setup *s, int monitor, int64_t at_ms);
bool was_out(const struct fleet_setup *s, int monitor, int64_t from_ms, int64_t to_ms);
/* The first outage of OUTAGE_LONG_MS that begins after FROM_MS; -1: none before the end. */
int64_t next_long_outage(const struct fleet_setup *s, int monitor, int64_t from_ms);
uint64_t monitor_hash(const struct fleet_setup *s, int monitor);

enum view { SEES_UP, SEES_DOWN, SEES_NOTHING };
/* What the probe reports about a check that starts at AT_MS, if the report arrives. HANGS: the
 * check takes its whole timeout. */
enum view seen_at(const struct fleet_setup *s, int monitor, int probe, int64_t at_ms, bool *hangs);
/* The start of the first check, at AT_MS or whole intervals later, that does not report VIEW. The
 * end of the run if there is none. */
int64_t next_other(
	const struct fleet_setup *s, int monitor, int probe, int64_t at_ms, enum view view);

/* ---- results */

enum method { QUORATE, SINGLE, TWO_OF_THREE, RESPONDERS, METHODS };

#define DETECTION_MAX 2000 /* histogram of the time to the alert, in steps of 100 ms */

struct tally_of {
	int64_t alerts, true_alerts;
	/* False alerts, by the number of broken seats in the rounds that confirmed them. */
	int64_t false_inside; /* fewer seats than the quorum, without those that were to be overruled */
	int64_t false_short;   /* enough for the quorum, but no fault was longer than the gap */
	int64_t false_outside; /* enough for the quorum */
	/* Outages of OUTAGE_LONG_MS that ended without an alert. */
	int64_t outages, missed_inside, missed_outside;
	int64_t detection[DETECTION_MAX + 1];
};

struct totals {
	struct tally_of of[METHODS];
	int64_t bursts, opinions;
	int64_t downward; /* bursts while the target was up and not confirmed as down */
	/* In how many of these bursts enough seats were broken in each round. */
	int64_t reached[ROUNDS];
	/* How long the votes of the liar counted, and how long they could have counted. */
	int64_t lied_ms, lies_ms;
	int64_t checks, evaluations; /* those that were played and not skipped */
};

/* ---- quarantines.c */

/* A change in the evidence against a probe in one session: more or fewer networks of an
 * organization in which it has a say, or which contradict it. */
struct evidence {
	int32_t session; /* the second of the run */
	uint8_t probe, organization;
	int8_t networks, against;
};

struct history {
	/* Start of the present quarantine for all organizations; 0: it is not in one. */
	int64_t since_ms;
	int64_t first_ms; /* start of the first such quarantine; 0: there was none */
	int64_t lasted_ms;
	int times;
};

struct quarantines {
	int32_t session; /* the newest session */
	int32_t ripe;    /* the session in which other probes get seats next; INT32_MAX: none */
	int turning;     /* number of cases that may change as time passes */
	int16_t networks[PROBES][ORGANIZATIONS], against[PROBES][ORGANIZATIONS];
	struct organization_case cases[PROBES][ORGANIZATIONS];
	struct history history[PROBES];
};

void quarantines_init(struct quarantines *c);
/* Runs the sessions up to second UNTIL, or to the first one that changes a quarantine or a seat.
 * EVIDENCE has N lists with N_EVIDENCE entries in any order. Returns whether something changed. */
bool quarantines_run(struct quarantines *c, int32_t until, struct evidence *const *evidence,
	const int *n_evidence, int n);
/* The first session in which a quarantine may change without new evidence; INT32_MAX: none. */
int32_t quarantines_due(const struct quarantines *c);
/* Since when the votes of PROBE have not counted for ORGANIZATION; 0: they count. */
int64_t quarantines_since(const struct quarantines *c, int probe, int organization);

/* ---- crew.c: all monitors, on several threads */
struct totals crew_play(const struct fleet_setup *s, struct quarantines *quarantines);

/* ---- rivals.c: other ways to decide, on scheduled votes only */
struct rivals {
	bool has[SEATS], down[SEATS], open[METHODS];
	int64_t at_ms[SEATS];
	int64_t opened_at_ms[METHODS];
};
/* Takes a scheduled vote of SEAT. Calls OPENED for each method that opens an alert now. */
void rivals_take(struct rivals *r, int seat, bool down, int64_t now_ms,
	void (*opened)(void *arg, enum method method), void *arg);
bool rivals_are_calm(const struct rivals *r);

#endif
