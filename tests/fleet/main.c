// SPDX-License-Identifier: MIT
/*
 * fleet [-m MONITORS] [-d DAYS] [-s SEED] [-n SEEDS] [-p PATH%] [-r REGION%] [-l SECONDS] [-w WORLD]
 *       [-j THREADS] [-D FOLDER] [-e|-c]
 *
 * Counts needless wake-ups and alerts, and outages without an alert or a page, per monitor and year, in each of the worlds below. The
 * exit status is 1 when a world exceeds its bounds, or the quorum does not keep its promise: no wrong
 * decision while fewer seats are broken than it tolerates, and none because of one fault that is
 * shorter than the gap, or confined to one region, provider or host.
 *
 *   -m  all worlds but the first three have an eighth of these monitors
 *   -s  the seed; default: SEED of the environment, or 1
 *   -n  play this many seeds from that one on, and print their mean and range; bounds apply to the mean (not with -D)
 *   -l  only faults of 1, 10, 60 or 600 s
 *   -w  only the world with this number
 *   -D  play the worlds with recorded paths (recorded.c), and no others
 *   -e  play and evaluate every check (slow)
 *   -c  compare: the result must be the same with one thread, with three, and with -e
 */
#include "tests/fleet/fleet.h"

#include "proto/base/mem.h"
#include "quorate/duration.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

/* A shorter run has too few events to compare a rate with its bound. */
#define BOUNDED_YEARS   100
#define BOUNDED_OUTAGES 400

/* ---- the worlds */

#define ONE_PROBE     .regions = 1, .probes_in_region = 1, .rivals = SINGLE
#define THREE_PROBES  .regions = 3, .probes_in_region = 1
#define THREE_SEATS   .regions = REGIONS, .probes_in_region = PROBES_IN_REGION, .seats = 3
#define FIVE_SEATS    .regions = REGIONS, .probes_in_region = PROBES_IN_REGION
#define PROBES_OF(n)  .regions = n, .probes_in_region = 1
#define OUTAGE(...)   .hardship = PARTIAL, .part = {.per_mille = __VA_ARGS__}
#define HARMLESS(...) .quiet = true, OUTAGE(__VA_ARGS__, .is_harmless = true)
/* The monitors are at different dates, so they are no evidence about a common probe. */
#define REPLAY(n, size)                                                                            \
	.regions = n, .probes_in_region = size, .seats = n, .hardship = RECORDED,                  \
	.no_quarantine = true

static const struct world worlds[] = {
	// clang-format off
	{"three probes", THREE_PROBES, .rivals = RESPONDERS, .most_false = 5, .most_needless = 12, .most_wake_ups = 1},
	{"three seats among 24 probes", THREE_SEATS, .most_false = 5, .most_needless = 12},
	{"five seats among 24 probes", FIVE_SEATS, .most_false = 0.1, .most_needless = 12},
	{"three probes, `second_opinion: false`", THREE_PROBES, .second_opinion = OPTION_FALSE},
	{"five seats, `second_opinion: false`", FIVE_SEATS, .second_opinion = OPTION_FALSE},
	{"five seats, one probe lies", FIVE_SEATS, .liar = true},
	{"five seats, one probe lies, no quarantine", FIVE_SEATS, .liar = true, .no_quarantine = true},
	{"five seats, one probe lies, `second_opinion: true`", FIVE_SEATS, .liar = true, .second_opinion = OPTION_TRUE},
	{"shared faults, three probes", THREE_PROBES, .hardship = SHARED_FAULTS},
	{"shared faults, five seats", FIVE_SEATS, .hardship = SHARED_FAULTS},
	{"long tail, three probes", THREE_PROBES, .hardship = LONG_TAIL},
	{"long tail, five seats", FIVE_SEATS, .hardship = LONG_TAIL},
	{"two regions, three probes", THREE_PROBES, .hardship = TWO_REGIONS},
	{"two regions, three seats among 24 probes", THREE_SEATS, .hardship = TWO_REGIONS},
	{"half fails, three probes", THREE_PROBES, .hardship = HALF_FAILS},
	{"half fails, five seats", FIVE_SEATS, .hardship = HALF_FAILS},
	{"half fails, five seats, `second_opinion: false`", FIVE_SEATS, .hardship = HALF_FAILS, .second_opinion = OPTION_FALSE},
	{"restarts, three probes", THREE_PROBES, .hardship = RESTARTS},
	{"restarts, three probes, `alert.after: 30s`", THREE_PROBES, .hardship = RESTARTS, .after_ms = 30000},
	{"rate limit, three probes", THREE_PROBES, .hardship = RATE_LIMIT},
	{"a quarter fails, three probes", THREE_PROBES, .hardship = QUARTER_FAILS},
	{"a quarter fails, five seats", FIVE_SEATS, .hardship = QUARTER_FAILS},
	{"back end, three probes", THREE_PROBES, .hardship = BACK_END},
	{"one region, no other faults", THREE_PROBES, .spares = 2, .hardship = ONE_REGION, .quiet = true},
	{"one region, three probes and two spare ones", THREE_PROBES, .spares = 2, .hardship = ONE_REGION},
	{"one provider, no other faults", THREE_PROBES, .hardship = ONE_PROVIDER, .quiet = true},
	{"one host, no other faults", THREE_PROBES, .hardship = ONE_HOST, .quiet = true},
	{"one provider, three probes", THREE_PROBES, .hardship = ONE_PROVIDER},
	{"dead probe, two probes", .regions = 2, .probes_in_region = 1, .hardship = DEAD_PROBE},
	{"never reaches, three probes", THREE_PROBES, .hardship = NEVER_REACHES},
	{"three probes", REPLAY(3, 1)},
	{"three seats, a spare probe in each region", REPLAY(3, 2)},
	{"five seats, a spare probe in each region", REPLAY(5, 2)},
	{"three seats, `second_opinion: false`", REPLAY(3, 2), .second_opinion = OPTION_FALSE},
	{"one probe", ONE_PROBE},
	{"60 % time out, three probes", THREE_PROBES, OUTAGE(600, .page_minutes = 12, .times_out = true)},
	{"50 % time out, three probes", THREE_PROBES, OUTAGE(500, .page_minutes = 12, .times_out = true)},
	{"three probes, `interval: 5m`", THREE_PROBES, .interval_minutes = 5},
	{"one probe, `interval: 5m`", ONE_PROBE, .interval_minutes = 5},
	{"50 % get 503, one probe", PROBES_OF(1), OUTAGE(500, .page_minutes = 24)},
	{"50 % get 503, three probes", THREE_PROBES, OUTAGE(500, .page_minutes = 12)},
	{"50 % get 503, five seats", FIVE_SEATS, OUTAGE(500, .page_minutes = 12)},
	{"25 % get 503, one probe", PROBES_OF(1), OUTAGE(250, .page_minutes = 40)},
	{"25 % get 503, two probes", PROBES_OF(2), OUTAGE(250, .page_minutes = 40)},
	{"25 % get 503, three probes", THREE_PROBES, OUTAGE(250, .page_minutes = 20)},
	{"25 % get 503, five seats", FIVE_SEATS, OUTAGE(250, .page_minutes = 20)},
	{"50 % time out, five seats", FIVE_SEATS, OUTAGE(500, .page_minutes = 12, .times_out = true)},
	{"25 % time out, three probes", THREE_PROBES, OUTAGE(250, .page_minutes = 20, .times_out = true)},
	{"25 % time out, five seats", FIVE_SEATS, OUTAGE(250, .page_minutes = 20, .times_out = true)},
	{"80 % get 503, three probes", THREE_PROBES, OUTAGE(800, .page_minutes = 12)},
	{"one of 2 back ends gives 503, one probe", PROBES_OF(1), OUTAGE(500, .page_minutes = 24, .in_turn = true)},
	{"one of 2 back ends gives 503, three probes", THREE_PROBES, OUTAGE(500, .page_minutes = 12, .in_turn = true)},
	{"one of 2 back ends gives 503, five seats", FIVE_SEATS, OUTAGE(500, .page_minutes = 12, .in_turn = true)},
	{"one of 3 back ends gives 503, three probes", THREE_PROBES, OUTAGE(333, .page_minutes = 20, .in_turn = true)},
	{"one of 4 back ends gives 503, one probe", PROBES_OF(1), OUTAGE(250, .page_minutes = 40, .in_turn = true)},
	{"one of 4 back ends gives 503, three probes", THREE_PROBES, OUTAGE(250, .page_minutes = 20, .in_turn = true)},
	{"one of 4 back ends gives 503, five seats", FIVE_SEATS, OUTAGE(250, .page_minutes = 20, .in_turn = true)},
	{"one of 2 back ends hangs, three probes", THREE_PROBES, OUTAGE(500, .page_minutes = 12, .in_turn = true, .times_out = true)},
	{"one of 3 back ends hangs, three probes", THREE_PROBES, OUTAGE(333, .page_minutes = 20, .in_turn = true, .times_out = true)},
	{"one of 4 back ends hangs, five seats", FIVE_SEATS, OUTAGE(250, .page_minutes = 20, .in_turn = true, .times_out = true)},
	{"5 % get 503, one probe", PROBES_OF(1), HARMLESS(50, .most_paged = 0.01)},
	{"5 % get 503, three probes", THREE_PROBES, HARMLESS(50)},
	{"5 % get 503, five seats", FIVE_SEATS, HARMLESS(50)},
	{"5 % time out, three probes", THREE_PROBES, HARMLESS(50, .times_out = true)},
	{"1 % get 503, three probes", THREE_PROBES, HARMLESS(10)},
	{"0.1 % get 503, three probes", THREE_PROBES, HARMLESS(1)},
	{"1 % get 503 and a path is broken, three probes", THREE_PROBES, HARMLESS(10, .has_broken_path = true)},
	{"25 % time out, one probe", PROBES_OF(1), HARMLESS(250, .times_out = true, .most_paged = 0.2)},
	{"a deploy of 60 s every five minutes, three probes", THREE_PROBES, HARMLESS(1000, .every_minutes = 5)},
	{"rolling deploy, one probe", PROBES_OF(1), HARMLESS(500, .minutes = 5, .most_paged = 0.33)},
	{"rolling deploy, three probes", THREE_PROBES, HARMLESS(500, .minutes = 5, .most_paged = 0.47)},
	{"rolling deploy, in turn, three probes", THREE_PROBES, HARMLESS(500, .minutes = 5, .in_turn = true, .most_paged = 0.04)},
	{"one probe", REPLAY(1, 1)},
	// clang-format on
};

/* The judge assumes simultaneous rounds, which a target that fails only some requests staggers, and
 * outages that every seat sees in each check. Scheduled checks decide in place of rounds under a rate
 * limit, and at times for a single probe (core/confirm_pace.h). partial.c judges its own worlds. */
static bool keeps_promise(const struct fleet_setup *s, const struct tally_of *t)
{
	enum hardship hardship = s->world->hardship;
	bool by_chance = hardship == HALF_FAILS || hardship == QUARTER_FAILS;
	bool by_rounds = hardship != RATE_LIMIT && s->probes > 1;
	int64_t missed = t->missed_inside + t->missed_outside;

	if (hardship == PARTIAL)
		return true;
	if (by_chance)
		return t->outages < BOUNDED_OUTAGES || 20 * missed <= t->outages;
	if (hardship != RECORDED &&
		(t->outages == 0 || (hardship != DEAD_PROBE && t->true_alerts == 0)))
		return false;
	return (!by_rounds || (t->false_inside == 0 && t->false_short == 0)) &&
	       (hardship == TWO_REGIONS || t->missed_inside == 0) &&
	       (!s->world->quiet || t->false_outside == 0);
}

/* Whether a fault of a provider or host has put a probe into quarantine. */
static bool blames(const struct fleet_setup *s, const struct quarantines *quarantines)
{
	int times = 0;

	for (int probe = 0; probe < s->probes; probe++)
		times += quarantines->history[probe].times;
	return s->world->quiet && s->world->hardship != ONE_REGION &&
	       s->world->hardship != PARTIAL && times > 0;
}

static bool is_within_bounds(const struct fleet_setup *s, const struct figures *f)
{
	const struct world *w = s->world;
	const struct spread *of = f->of[QUORATE];

	if (w->hardship == PARTIAL)
		return partial_is_kept(s, &f->sum.of[QUORATE]);
	return w->most_false == 0 || f->seeds * report_years(s) < BOUNDED_YEARS ||
	       (of[FIGURE_FALSE].mean <= w->most_false &&
		       of[FIGURE_NEEDLESS].mean <= w->most_needless &&
		       (w->most_wake_ups == 0 || of[FIGURE_WAKE_UPS].mean <= w->most_wake_ups));
}

static bool play(const struct fleet_setup *s, struct figures *figures)
{
	clock_t began = clock();
	struct quarantines quarantines;
	struct totals totals = crew_play(s, &quarantines);
	bool kept = keeps_promise(s, &totals.of[QUORATE]) && !blames(s, &quarantines);

	report_world(s, &quarantines, &totals);
	figures_add(figures, s, &totals);
	printf("  %.1f s of CPU time%s\n", (double)(clock() - began) / CLOCKS_PER_SEC,
		kept ? "" : "\n  NOT KEPT: the promise");
	return kept;
}

/* ---- comparison of runs that must have the same result */

static bool is_same(const struct totals *a, const struct totals *b)
{
	struct totals x = *a, y = *b;

	x.checks = y.checks = x.evaluations = y.evaluations = 0;
	return memcmp(&x, &y, sizeof(x)) == 0;
}

static bool is_same_history(const struct quarantines *a, const struct quarantines *b)
{
	for (int p = 0; p < PROBES; p++) {
		const struct history *x = &a->history[p], *y = &b->history[p];
		if (x->since_ms != y->since_ms || x->first_ms != y->first_ms ||
			x->lasted_ms != y->lasted_ms || x->times != y->times)
			return false;
	}
	return true;
}

/* A skipped check does not use up a rate limit, so such a world cannot be compared. */
static bool compare(struct fleet_setup *s)
{
	static const struct {
		const char *name;
		int workers;
		bool every;
	} ways[] = {{"three threads", 3, false}, {"every check", 2, true}};
	struct quarantines quarantines, other;
	bool same = true;

	s->workers = 1;
	s->every = false;
	struct totals one = crew_play(s, &quarantines);
	for (size_t k = 0; k < (s->world->hardship == RATE_LIMIT ? 1 : ARRAY_LEN(ways)); k++) {
		s->workers = ways[k].workers;
		s->every = ways[k].every;
		struct totals totals = crew_play(s, &other);
		bool equal = is_same(&one, &totals) && is_same_history(&quarantines, &other);
		printf("  %s as with one thread%s\n", ways[k].name,
			equal ? ", the same" : ": NOT THE SAME");
		if (!equal) {
			report_world(s, &quarantines, &one);
			report_world(s, &other, &totals);
		}
		same &= equal;
	}
	return same;
}

/* ---- options */

static bool only_length(struct fleet_setup *s, const char *text)
{
	bool known = false;

	for (enum fault_length l = 0; l < FAULT_LENGTHS; l++) {
		bool this = atoll(text) * 1000 == fault_ms[l];
		s->part[l] = this ? 1 : 0;
		known |= this;
	}
	return known;
}

struct options {
	bool compares;
	int seeds;
	int only; /* the number of a world; -1: all */
	const char *folder;
};

static bool read_options(int argc, char **argv, struct fleet_setup *s, struct options *o)
{
	for (int c; (c = getopt(argc, argv, "m:d:s:n:p:r:l:w:j:D:ec")) != -1;) {
		if (c == 'm')
			s->monitors = atoi(optarg);
		else if (c == 'd')
			s->end_ms = atoll(optarg) * DAY_MS;
		else if (c == 's')
			s->seed = strtoull(optarg, NULL, 10);
		else if (c == 'n')
			o->seeds = atoi(optarg);
		else if (c == 'p')
			s->path = atof(optarg) / 100;
		else if (c == 'r')
			s->region = atof(optarg) / 100;
		else if (c == 'w')
			o->only = atoi(optarg);
		else if (c == 'D')
			o->folder = optarg;
		else if (c == 'j')
			s->workers = atoi(optarg);
		else if (c == 'e')
			s->every = true;
		else if (c == 'c')
			o->compares = true;
		else if (c != 'l' || !only_length(s, optarg))
			return false;
	}
	return s->monitors > 0 && s->end_ms > 0 && s->workers > 0 &&
	       (o->folder ? o->seeds == 1 : o->seeds > 0) && o->only < (int)ARRAY_LEN(worlds);
}

static bool run_world(struct fleet_setup s, int number, const struct options *o)
{
	struct figures figures = {0};
	bool passed = true;

	s.world = &worlds[number];
	if (s.world->most_false == 0 && !s.recording)
		s.monitors = (s.monitors + 7) / 8;
	for (int i = 0; i < o->seeds; i++, s.seed++) {
		printf("\n%d. %s: %d monitors, %lld days, seed %llu\n", number, s.world->name,
			s.monitors, (long long)(s.end_ms / DAY_MS), (unsigned long long)s.seed);
		fflush(stdout);
		world_prepare(&s);
		passed &= o->compares ? compare(&s) : play(&s, &figures);
		world_clear(&s);
	}
	if (o->compares)
		return passed;
	figures_print(&figures, &s);
	if (is_within_bounds(&s, &figures))
		return passed;
	printf("  NOT KEPT: a bound\n");
	return false;
}

int main(int argc, char **argv)
{
	const char *seed = getenv("SEED");
	struct fleet_setup s = {.monitors = 400,
		.end_ms = 30LL * DAY_MS,
		.seed = seed && *seed ? strtoull(seed, NULL, 10) : 1,
		.workers = (int)sysconf(_SC_NPROCESSORS_ONLN),
		.path = 0.01,
		.region = 0.002,
		.part = {0.25, 0.25, 0.25, 0.25}};
	struct options o = {.seeds = 1, .only = -1};
	bool kept = true;

	if (!read_options(argc, argv, &s, &o) ||
		(o.folder && !(s.recording = recording_read(o.folder, &s))))
		return 2;
	report_head(&s);
	for (int i = 0; i < (int)ARRAY_LEN(worlds); i++)
		if ((o.only < 0 || o.only == i) &&
			(worlds[i].hardship == RECORDED) == (o.folder != NULL))
			kept &= run_world(s, i, &o);
	recording_free(s.recording);
	return kept ? 0 : 1;
}
