// SPDX-License-Identifier: MIT
/*
 * planner [MUTANT]
 *
 * Plays random histories of an alert against the planner of notifications, and has them judged by
 * its laws. Fails if a law is broken, if the premise of one never occurs, or if a mutant does not
 * break the law that it is made for. A history that breaks a law is printed.
 *
 * SEED selects other histories, and FULL=1 more of them. With MUTANT, prints the history that kills it.
 */
#include "tests/planner/judge.h"
#include "tests/planner/mutants.h"
#include "tests/unit/size.h"

#define HISTORIES_FULL 10000
#define TURNS          150 /* of a history; each is an event, or about a minute */
#define JUMP_MINUTES   15

struct play {
	struct world world;
	struct driver *driver;
	struct judge judge;
	struct outcome last; /* of the latest run */
};

static void run(struct play *p, bool has_news)
{
	static const char *const names[] = {
		"", "opening", "update", "reminder", "waking", "closing"};

	p->last = driver_run(p->driver, &p->world, has_news);
	for (int i = 0; i < CHANNELS; i++)
		if (p->last.message[i] != MESSAGE_NONE)
			world_trace(
				&p->world, "    %s to channel %d", names[p->last.message[i]], i);
	if (p->last.reaches_nobody)
		world_trace(&p->world, "    the alert reaches nobody");
	judge_outcome(&p->judge, &p->world, &p->last, has_news);
	if (p->last.lapsed) {
		world_trace(&p->world, "    the acknowledgement lapses");
		p->world.state = ALERT_OPEN;
	}
	if (p->last.restored) {
		world_trace(&p->world, "    the acknowledgement applies again");
		p->world.state = ALERT_ACKNOWLEDGED;
	}
}

static void move_to(struct play *p, int64_t wall_ms)
{
	judge_wait(&p->judge, &p->world, wall_ms - p->world.now_wall_ms);
	p->world.now_wall_ms = wall_ms;
}

static void try_early(struct play *p, int64_t wall_ms)
{
	struct outcome early = driver_try(p->driver, &p->world, wall_ms);

	judge_early_run(&p->judge, &p->last, &early);
}

/* Mostly the planner runs only when it has asked for it, and the judge has to agree with its silence. */
static void run_if_due(struct play *p)
{
	const struct outcome silence = {
		.reaches_nobody = p->last.reaches_nobody, .next_wall_ms = p->last.next_wall_ms};

	if (p->world.now_wall_ms >= p->last.next_wall_ms) {
		run(p, false);
		return;
	}
	try_early(p, p->world.now_wall_ms);
	if (world_chance(&p->world, 5))
		run(p, false);
	else
		judge_outcome(&p->judge, &p->world, &silence, false);
}

/* Leaves out the run at the end of the minute, since an event may come at the same instant. */
static void pass_minute(struct play *p)
{
	int64_t end_wall_ms = p->world.now_wall_ms + MINUTE_MS;

	while (p->last.next_wall_ms <= end_wall_ms && !p->judge.broken) {
		if (p->last.next_wall_ms - 1 > p->world.now_wall_ms)
			try_early(p, p->last.next_wall_ms - 1);
		if (p->last.next_wall_ms == end_wall_ms)
			break;
		move_to(p, p->last.next_wall_ms);
		run(p, false);
	}
	move_to(p, end_wall_ms);
}

/* No planner can count the time between its last run and a step backwards, so a run precedes it. */
static void set_clock(struct play *p)
{
	int minutes = rng_below(&p->world.rng, 2 * JUMP_MINUTES) - JUMP_MINUTES;

	if (world_minute(p->world.now_wall_ms) + minutes < 0)
		return;
	run(p, false);
	world_trace(&p->world, "the wall clock is set by %+d minutes", minutes);
	move_to(p, p->world.now_wall_ms + minutes * MINUTE_MS);
	run(p, false);
}

static void restart(struct play *p)
{
	int minutes = rng_below(&p->world.rng, JUMP_MINUTES);

	world_trace(&p->world, "a restart, which takes %d minutes", minutes);
	driver_restart(p->driver);
	p->world.unconfirmed = world_chance(&p->world, 50);
	world_trace(&p->world, "votes are %s", p->world.unconfirmed ? "missing" : "there");
	move_to(p, p->world.now_wall_ms + minutes * MINUTE_MS);
	run(p, false);
}

/* EVENTS is their share of the turns, in percent. */
static void take_turn(struct play *p, int events)
{
	struct world *w = &p->world;

	if (world_chance(w, 2)) {
		(world_chance(w, 50) ? set_clock : restart)(p);
	} else if (world_chance(w, events)) {
		if (world_chance(w, 50))
			pass_minute(p);
		if (!p->judge.broken)
			run(p, world_change(w));
	} else {
		pass_minute(p);
		run_if_due(p);
	}
}

/* Returns the judge as it is at the end of the history, or at the first law that is broken. */
static struct judge play(planner_fn *planner, uint64_t seed, int64_t *premises, bool traces)
{
	struct play p = {.driver = driver_new(planner), .judge.premises = premises};

	world_init(&p.world, seed, traces);
	int events = 5 + rng_below(&p.world.rng, 45);
	run(&p, true);
	for (int i = 0; i < TURNS && !p.judge.broken; i++)
		if (world_minute(p.world.now_wall_ms) < MINUTES - JUMP_MINUTES)
			take_turn(&p, events);
	for (int i = 0; i < 2 && !p.judge.broken; i++) {
		world_end(&p.world, i == 0 ? "the alert recovers" : "a comment");
		run(&p, true);
	}
	if (p.judge.broken)
		world_trace(&p.world, "law %d is broken: %s", p.judge.broken, p.judge.why);
	driver_free(p.driver);
	return p.judge;
}

static void print_history(planner_fn *planner, uint64_t seed)
{
	int64_t premises[PREMISE_COUNT] = {0};

	(void)play(planner, seed, premises, true);
}

/* ---- the tests; each returns whether it has passed */

static bool laws_hold(uint64_t seed)
{
	int n = test_size(500, HISTORIES_FULL);
	int64_t premises[PREMISE_COUNT] = {0};
	struct rng seeds = {seed};
	bool all = true;

	for (int i = 1; i <= n; i++) {
		uint64_t own = rng_next(&seeds);
		if (play(planner_run, own, premises, false).broken) {
			printf("FAIL: history %d of seed %llu\n", i, (unsigned long long)seed);
			print_history(planner_run, own);
			return false;
		}
	}
	printf("all laws hold in %d histories\n", n);
	for (int i = 0; i < PREMISE_COUNT; i++) {
		printf("%s law %d, %8lld times: %s\n",
			premises[i] ? "     " : "FAIL:", premise_names[i].law,
			(long long)premises[i], premise_names[i].text);
		all = all && premises[i];
	}
	return all;
}

static bool is_killed(const struct mutant *m, uint64_t seed, bool traces)
{
	int64_t premises[PREMISE_COUNT] = {0};
	struct rng seeds = {seed};

	for (int i = 1; i <= HISTORIES_FULL; i++) {
		uint64_t own = rng_next(&seeds);
		struct judge j = play(m->planner, own, premises, false);
		if (j.broken != m->law)
			continue;
		printf("mutant %s breaks law %d in history %d: %s\n", m->name, m->law, i, j.why);
		if (traces)
			print_history(m->planner, own);
		return true;
	}
	printf("FAIL: mutant %s does not break law %d\n", m->name, m->law);
	return false;
}

static bool each_law_has_a_mutant(void)
{
	unsigned laws = 0;

	for (const struct mutant *m = mutants; m->name; m++)
		laws |= BIT(m->law);
	if (laws == ((BIT(LAST_JUDGED_LAW + 1) - BIT(1)) | BIT(LAW_OF_NEXT_RUN)))
		return true;
	puts("FAIL: a law has no mutant");
	return false;
}

int main(int argc, char **argv)
{
	uint64_t seed = rng_seed(0, argv);
	const struct mutant *m = mutants;

	if (!m) {
		bool hold = laws_hold(seed);
		printf("%d passed, %d failed\n", hold, !hold);
		return !hold;
	}
	if (argc > 1) {
		while (m->name && strcmp(m->name, argv[1]) != 0)
			m++;
		if (m->name)
			return !is_killed(m, seed, true);
		fprintf(stderr, "planner: tests/planner/planner_mutants.py has no mutant '%s'\n",
			argv[1]);
		return 2;
	}
	int tests = 2, passed = laws_hold(seed);
	passed += each_law_has_a_mutant();
	for (; m->name; m++, tests++)
		passed += is_killed(m, seed, false);
	printf("%d passed, %d failed\n", passed, tests - passed);
	return passed < tests;
}
