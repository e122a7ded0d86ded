// SPDX-License-Identifier: MIT
/*
 * How often people are woken by recorded outages of real sites: `make bench T=outages DATA=DIR`.
 * DIR/outages.csv is the output of extract.py. docs/benchmarks.md describes the method.
 *
 * world.c turns the records into faults. seats.c plays them through the coordinator's watch, and
 * routing.c its alerts through the planner. single.c has the rules of monitors with one checker.
 * main.c counts.
 */
#ifndef QUORATE_TESTS_OUTAGES_H
#define QUORATE_TESTS_OUTAGES_H

#include "tests/outages/routing.h"
#include "tests/prop/rng.h"

#define INTERVAL_MS 60000
#define STATUS_OK   200
#define STATUS_NONE 0 /* there is no response */

/* A fault, or the time from a notification to the end of its alert. */
struct span {
	int64_t from_ms, to_ms;
	int status; /* the HTTP status of a fault */
};

struct spans {
	struct span *item;
	size_t n;
};

void spans_add(struct spans *list, struct span one);
void spans_sort(struct spans *list);
void spans_clear(struct spans *list);

/* ---- world.c */

struct site {
	int owner; /* the repository; the sites of one are adjacent */
	int64_t observed_ms;
	struct spans recorded;
	/* The faults of the present world, sorted and disjoint. Only place 0 sees the local ones. */
	struct spans everywhere, local;
};

struct sites {
	struct site *item;
	size_t n;
};

/* False after printing the error. */
bool world_read(const char *path, struct sites *sites);
void world_as_recorded(struct sites *sites);
/* The exponent of the power law that the durations of the long outages follow. */
double world_exponent(const struct sites *sites);
void world_restore(struct sites *sites, double exponent, uint64_t seed);

struct check {
	int status;
	int64_t took_ms;
};
struct check world_check(const struct site *s, int place, int64_t at_ms, int64_t timeout_ms);
/* The first instant from AT_MS on at which the site has a fault; INT64_MAX: there is none. */
int64_t world_next_fault(const struct site *s, int64_t at_ms);

/* ---- what one rule has sent about one site */

struct sent {
	struct spans to_chat, to_pager;
};

/* ---- single.c */

struct single_rule {
	int failures, successes; /* in a row, which open and close the alert */
	int64_t timeout_ms;
};
void single_play(
	const struct site *s, const struct single_rule *rule, struct rng *rng, struct sent *out);

/* ---- seats.c */

/* Plays the site with three probes and the default settings. */
void seats_play(const struct site *s, struct rng *rng, struct routing *routing);

#endif
