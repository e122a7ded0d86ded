// SPDX-License-Identifier: MIT
/*
 * lease [-d DAYS] [-n SEEDS] [-s SEED] [-p PLACES] [-m MUTANT | -a] [SCENARIO.scn …]
 *
 * Plays coordinators that share a database through virtual days of faults, and watches the laws of
 * tests/lease/world.h. With scenarios, plays only these. The exit status is 1 when a law was broken.
 *
 *   -n  so many seeds, from the first one on; each is printed
 *   -m  something is wrong on purpose, see mutant_names in world.c
 *   -a  all mutants: each has to break a law
 */
#include "tests/lease/scenario.h"

#include "quorate/duration.h"
#include "tests/prop/rng.h"

#include <string.h>
#include <unistd.h>

static void usage(void)
{
	fputs("Usage: lease [-d DAYS] [-n SEEDS] [-s SEED] [-p PLACES] [-m MUTANT | -a] "
	      "[SCENARIO.scn …]\n",
		stderr);
	exit(2);
}

/* Returns whether all laws held. */
static bool play(const struct world_setup *setup)
{
	struct world_result r;

	world_run(setup, &r);
	printf("seed %llu, %d coordinators, %.3g days, %lld faults: %lld runs replaced, "
	       "%lld slots taken after %.1f s at most%s%s\n",
		(unsigned long long)setup->seed, setup->places, (double)setup->end_ms / DAY_MS,
		(long long)r.faults, (long long)r.replaced, (long long)r.taken,
		(double)r.longest_ms / 1000, r.broken[0] ? "; BROKEN " : "", r.broken);
	fflush(stdout);
	return !r.broken[0];
}

/* Returns whether each mutant has broken a law. */
static bool play_mutants(struct world_setup *setup)
{
	bool all = true;

	for (int m = MUTANT_NONE + 1; m < MUTANT_COUNT; m++) {
		struct world_result r;
		setup->mutant = (enum mutant)m;
		if (m == MUTANT_BLIND_TAKE) /* with more, another one judges right in time */
			setup->places = 2;
		world_run(setup, &r);
		printf("mutant %s: %s\n", mutant_names[m], r.broken[0] ? r.broken : "NOT NOTICED");
		all = all && r.broken[0];
	}
	return all;
}

static enum mutant find_mutant(const char *name)
{
	for (int m = 0; m < MUTANT_COUNT; m++)
		if (strcmp(name, mutant_names[m]) == 0)
			return (enum mutant)m;
	usage();
	return MUTANT_NONE;
}

static int play_scenarios(char **path)
{
	int failed = 0, n = 0;

	for (; path[n]; n++)
		failed += !scenario_play(path[n]);
	printf("%d passed, %d failed\n", n - failed, failed);
	return failed > 0;
}

int main(int argc, char **argv)
{
	struct world_setup setup = {.places = PLACES_MAX};
	double days = 1;
	int option, seeds = 1, failed = 0;
	bool mutants = false;
	const char *seed = NULL;

	while ((option = getopt(argc, argv, "d:n:s:p:m:a")) != -1) {
		switch (option) {
		case 'd':
			days = atof(optarg);
			break;
		case 'n':
			seeds = atoi(optarg);
			break;
		case 's':
			seed = optarg;
			break;
		case 'p':
			setup.places = atoi(optarg);
			break;
		case 'm':
			setup.mutant = find_mutant(optarg);
			break;
		case 'a':
			mutants = true;
			break;
		default:
			usage();
		}
	}
	if (optind < argc)
		return play_scenarios(argv + optind);
	if (setup.places < 1 || setup.places > PLACES_MAX)
		usage();
	setup.end_ms = (int64_t)(days * DAY_MS);
	setup.seed = rng_seed(seed ? 2 : 0, (char *[]){argv[0], (char *)(uintptr_t)seed});
	if (mutants)
		return !play_mutants(&setup);
	for (int i = 0; i < seeds; i++, setup.seed++)
		failed += !play(&setup);
	return failed > 0;
}
