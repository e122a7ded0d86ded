// SPDX-License-Identifier: MIT
/*
 * A fleet on virtual time: hundreds of monitors over weeks, with faults of paths and regions, real
 * outages, and a probe that lies. All votes go through the real coordinator/core, and so does the
 * quarantine of probes. The result is the number of pages, false alerts and missed outages, compared with
 * other ways to decide on the same votes.
 *
 * Monitors affect each other only through the quarantine of probes. So each one is played by
 * itself, and stretches in which all probes see the target up are skipped (crew.c, play.c).
 */
#ifndef QUORATE_TESTS_FLEET_H
#define QUORATE_TESTS_FLEET_H

#include "coordinator/core/probes/quarantine.h"
#include "coordinator/core/watch.h"
#include "quorate/monitor.h"

#include <stdint.h>

/* The largest fleet. */
#define REGIONS          8
#define PROBES_IN_REGION 3
#define PROBES           (REGIONS * PROBES_IN_REGION)
#define SEATS            5
#define NOBODY           (-1)
#define ORGANIZATIONS    20
#define NETWORK_MONITORS 4 /* targets in one network, all of one organization */

#define TIMEOUT_MS     10000
#define GAP_MS         3000
#define ROUNDS         2
#define LATENCY_MS     80     /* duration of a check that is answered */
#define LINK_MS        20     /* one way */
#define SUSPECT_MS     1500   /* delay after which a hanging check counts as late */
#define OUTAGE_LONG_MS 600000 /* an outage of this length must not be missed */
#define NOTICE_MS      900000 /* a longer one is missed if it has had no message by then */
#define WAKE_AFTER_MS  120000
#define ODD_PROBE      1 /* the one that is dead, or never reaches the targets */

/* Lengths of the faults, all of which occur in the same run. */
enum fault_length { FAULT_1S, FAULT_10S, FAULT_60S, FAULT_600S, FAULT_6000S, FAULT_LENGTHS };
extern const int64_t fault_ms[FAULT_LENGTHS];

/* What a world has in addition to independent faults of paths and regions, and total outages. */
enum hardship {
	PLAIN,
	SHARED_FAULTS, /* a quarter of the faults of paths hit each region with a probability of a third */
	LONG_TAIL,   /* a fifth of the faulty time is in faults of 100 minutes */
	TWO_REGIONS, /* the long outages affect two regions that have a seat, and no other */
	HALF_FAILS,  /* in the long outages, half of the requests get status 503 */
	RESTARTS,    /* the only short outage is a restart of ten seconds, once a day */
	RATE_LIMIT,  /* the target serves one request a second, and responds with 429 to others */
	QUARTER_FAILS, /* the long outages last 100 minutes, and a quarter of the requests get status 503 */
	BACK_END,   /* in the long outages, every second request gets status 503 */
	ONE_REGION, /* once a day the first region sees everything down, for up to 100 minutes */
	ONE_PROVIDER, /* the same for the first two probes, which are at one provider, for under 15 minutes */
	ONE_HOST,      /* likewise, on one host */
	DEAD_PROBE,    /* ODD_PROBE stops after ten minutes */
	NEVER_REACHES, /* ODD_PROBE sees everything down from the start */
	PARTIAL,       /* the long outages are as `struct part` says */
	RECORDED /* instead of all faults and outages of the model, the losses of real paths */
};

enum method { QUORATE, SINGLE, TWO_OF_THREE, RESPONDERS, METHODS };
extern const char *const method_names[METHODS];

/* A long outage in which only some requests fail. */
struct part {
	int per_mille;        /* of the requests */
	bool in_turn;         /* as behind a round-robin balancer; otherwise at random */
	bool times_out;       /* otherwise they get status 503 */
	int minutes;          /* its length, below 100; 0: an hour */
	int every_minutes;    /* requests fail only in one of so many minutes; 0: in all */
	bool has_broken_path; /* ODD_PROBE does not reach the target meanwhile */

	int page_minutes;  /* the bound for 95 % of the first pages */
	bool is_harmless;  /* nobody should be woken; such a world has no short outages */
	double most_paged; /* the share of the harmless ones that may page all the same */
};

struct world {
	const char *name; /* its row in docs/benchmarks.md */
	int regions, probes_in_region;
	int spares; /* further probes in the first region */
	int seats;  /* quorum.seats; 0: the default */
	bool quiet; /* paths and regions have no faults but those of the hardship */
	enum hardship hardship;
	struct part part;     /* for PARTIAL */
	int interval_minutes; /* at most 10; 0: the default */
	enum optional_bool second_opinion;
	int64_t after_ms;   /* alert.after */
	bool liar;          /* a probe says the opposite of what it sees */
	bool no_quarantine; /* probes are not put into quarantine as by the coordinator */
	enum method rivals; /* the last method that is played */
	double most_false, most_needless, most_wake_ups; /* per monitor and year; 0: no bound */
};

struct fleet_setup {
	const struct world *world;
	int monitors;
	int64_t end_ms; /* of virtual time, from 0 */
	uint64_t seed;
	/* Nothing is skipped, and each vote is evaluated: slow, but with the same result. */
	bool every;
	int workers;   /* number of threads; it does not change the result */
	double path;   /* share of the time that one probe's way to one target is broken */
	double region; /* share of the time that a region sees everything down, or is cut off */
	/* How the faults above are distributed over their lengths; the sum is 1. */
	double part[FAULT_LENGTHS];
	struct recording *recording; /* for RECORDED */

	/* Set by world_prepare(). */
	int liar; /* NOBODY: none */
	int probes, seats;
	uint64_t domain[PROBES]; /* of the seats */
	struct watch_rule rule;
	int64_t interval_ms;
	/* A long outage takes the first outage_ms of a cell of this length. */
	enum fault_length outage_length;
	int64_t outage_ms;
	bool quarantine;
	uint32_t path_share[FAULT_LENGTHS], region_share[FAULT_LENGTHS],
		shared_share[FAULT_LENGTHS];
	/* For each monitor, a bit for each probe that has a seat; with TWO_REGIONS, of the first two. */
	uint32_t *seated;
	uint8_t *ill_minutes;
};

/* ---- policy.c: sets the interval, the seats, the domains and the rule of S, as the coordinator would */
void policy_resolve(struct fleet_setup *s);

/* ---- world.c: the state of the world at any instant; pure functions of setup and seed */

void world_prepare(struct fleet_setup *s);
void world_clear(struct fleet_setup *s);

/* Bits of enum fault_length: the faults because of which this probe sees a working target down. */
unsigned faults_at(const struct fleet_setup *s, int monitor, int probe, int64_t at_ms);
bool is_silent(const struct fleet_setup *s, int probe, int64_t at_ms);
int region_of(const struct fleet_setup *s, int probe);
/* Whether PROBE is one of those that fail together, in a world that has such a hardship. */
bool is_inside(const struct fleet_setup *s, int probe);
/* Of how many requests a balancer sends one to a dead back end in a long outage; 0: the world has none. */
unsigned back_ends_of(const struct world *w);
bool is_in_long_outage(const struct fleet_setup *s, int monitor, int64_t at_ms);
/* Whether the region of PROBE sees every target down. */
bool is_blind(const struct fleet_setup *s, int probe, int64_t at_ms);
bool is_out(const struct fleet_setup *s, int monitor, int64_t at_ms);
bool was_out(const struct fleet_setup *s, int monitor, int64_t from_ms, int64_t to_ms);
/* The first long outage that begins after FROM_MS; -1: none before the end. */
int64_t next_long_outage(const struct fleet_setup *s, int monitor, int64_t from_ms);
uint64_t monitor_hash(const struct fleet_setup *s, int monitor);

enum view { SEES_UP, SEES_DOWN, SEES_NOTHING };
/* How a check fails: without a response, at once or after its whole timeout; or with a status. */
enum failure { FAILS_AT_ONCE, FAILS_HANGING, FAILS_503, FAILS_429 };
/* What the probe reports about a check that starts at AT_MS, if the report arrives. */
enum view seen_at(
	const struct fleet_setup *s, int monitor, int probe, int64_t at_ms, enum failure *how);
/* The start of the first check, at AT_MS or whole intervals later, that does not report VIEW. The
 * end of the run if there is none. */
int64_t next_other(
	const struct fleet_setup *s, int monitor, int probe, int64_t at_ms, enum view view);

/* ---- recorded.c */

/* Reads the paths, and draws those of each monitor of S. NULL after a message on stderr. */
struct recording *recording_read(const char *folder, const struct fleet_setup *s);
void recording_free(struct recording *r);
/* The first instant from AT_MS on at which the path is broken; far beyond the end if there is none. */
int64_t recording_next_loss(const struct recording *r, int monitor, int probe, int64_t at_ms);
/* Whether most paths that were measured then are broken, without those of the probes in EXCEPT. */
bool recording_most_fail(const struct recording *r, int monitor, uint32_t except, int64_t at_ms);

/* ---- results */

#define DETECTION_MAX  (NOTICE_MS / 100) /* histogram of the time to the alert, in steps of 100 ms */
#define FIRST_PAGE_MAX 6000              /* of the time to the page, in seconds */

/* The pages for long outages. */
struct page_tally {
	int32_t outages, not_paged, sent;
	int32_t longest_s; /* until the first page */
	int32_t first[FIRST_PAGE_MAX + 1];
};

struct tally_of {
	int64_t alerts, true_alerts;
	int64_t brief_alerts; /* true ones, for an outage of a minute or less */
	int64_t needless; /* alerts of any kind that are sent to people by default, without an outage */
	int64_t wake_ups; /* of the pager, outside the long outages */
	/* False alerts, by the number of broken seats in the rounds that confirmed them. */
	int64_t false_inside; /* fewer seats than the quorum, without those that were to be overruled */
	int64_t false_short; /* enough for the quorum, in one fault that was shorter than the gap */
	int64_t false_outside; /* enough for the quorum */
	/* Long outages, and those that were missed. */
	int64_t outages, missed_inside, missed_outside;
	int32_t detection[DETECTION_MAX + 1];
	struct page_tally pages;
};

struct totals {
	struct tally_of of[METHODS];
	int64_t bursts, opinions;
	int64_t samples, outage_samples; /* all, and those during long outages */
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
	int64_t interval_ms; /* of all monitors */
	int32_t session;     /* the newest session */
	int32_t ripe;        /* the session in which other probes get seats next; INT32_MAX: none */
	int turning;         /* number of cases that may change as time passes */
	int16_t networks[PROBES][ORGANIZATIONS], against[PROBES][ORGANIZATIONS];
	struct organization_case cases[PROBES][ORGANIZATIONS];
	struct history history[PROBES];
};

void quarantines_init(struct quarantines *c, int64_t interval_ms);
/* Runs the sessions up to second UNTIL, or to the first one that changes a quarantine or a seat.
 * EVIDENCE has N lists with N_EVIDENCE entries in any order. Returns whether something changed. */
bool quarantines_run(struct quarantines *c, int32_t until, struct evidence *const *evidence,
	const int *n_evidence, int n);
/* The first session in which a quarantine may change without new evidence; INT32_MAX: none. */
int32_t quarantines_due(const struct quarantines *c);
/* Since when the votes of PROBE have not counted for ORGANIZATION; 0: they count. */
int64_t quarantines_since(const struct quarantines *c, int probe, int organization);

/* ---- probe_alerts.c: the alerts about the probes of the fleet */
struct probe_alerts {
	int64_t opened, wake_ups;
};
struct probe_alerts probe_alerts_count(const struct fleet_setup *s);

/* ---- seats.c: a bit for the probe of each of the first N seats of MONITOR */
uint32_t seats_probes(const struct fleet_setup *s, int monitor, int n);

/* ---- report.c */
double report_years(const struct fleet_setup *s);
/* The seconds within which SHARE of the detected outages had an alert, and half of the paged ones a page; NAN: there were none. */
double report_to_alert(const struct tally_of *t, double share);
double report_median_to_page(const struct page_tally *t);
void report_head(const struct fleet_setup *s);
void report_world(const struct fleet_setup *s, const struct quarantines *quarantines,
	const struct totals *totals);

/* ---- figures.c: the results of one world over several seeds */
enum figure {
	FIGURE_WAKE_UPS,
	FIGURE_NOT_PAGED,
	FIGURE_PAGES,
	FIGURE_MEDIAN_TO_PAGE,
	FIGURE_LONGEST_TO_PAGE,
	FIGURE_FALSE,
	FIGURE_TRUE,
	FIGURE_NEEDLESS,
	FIGURE_BRIEF,
	FIGURE_MISSED,
	FIGURE_MEDIAN_TO_ALERT,
	FIGURE_BURSTS,
	FIGURE_OPINIONS,
	FIGURE_SAMPLES,
	FIGURE_PROBE_ALERTS,
	FIGURE_PROBE_WAKE_UPS,
	FIGURES
};

struct spread {
	int n;
	double mean, least, most;
};

struct figures {
	int seeds;
	struct totals sum;
	struct spread of[METHODS][FIGURES];
};
void figures_add(struct figures *f, const struct fleet_setup *s, const struct totals *totals);
void figures_print(const struct figures *f, const struct fleet_setup *s);

/* ---- partial.c: for the worlds with the hardship PARTIAL, over all seeds */
bool partial_is_kept(const struct fleet_setup *s, const struct tally_of *t);
void partial_print(const struct fleet_setup *s, const struct totals *sum);

/* ---- crew.c: all monitors, on several threads */
void crew_add_totals(struct totals *sum, const struct totals *t);
struct totals crew_play(const struct fleet_setup *s, struct quarantines *quarantines);

/* ---- rivals.c: other ways to decide, on scheduled votes only */
struct rivals {
	const struct fleet_setup *s;
	bool has[SEATS], down[SEATS], open[METHODS];
	int64_t at_ms[SEATS];
	int failures, successes; /* of the first seat, in a row */
};
/* Takes a scheduled vote of SEAT. Calls OPENED for each method that opens an alert now. */
void rivals_take(struct rivals *r, int seat, bool down, int64_t now_ms,
	void (*opened)(void *arg, enum method method), void *arg);
bool rivals_are_calm(const struct rivals *r);

#endif
