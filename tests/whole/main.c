// SPDX-License-Identifier: MIT
/*
 * whole FILE…       plays these histories; a single one is traced
 * whole random [N]  plays N random histories, and shrinks the first that breaks a law
 * whole survey N    the same, but it only lists all that break a law
 * whole draw        prints one random history
 * whole kill LAW    succeeds if a random history breaks LAW, as it has to for a mutant
 *
 * The random histories have the seeds SEED, SEED + 1, and so on.
 */
#include "tests/whole/trial.h"

#include "tests/prop/rng.h"
#include "tests/unit/size.h"
#include "tests/whole/world.h"

#define HISTORIES      6
#define HISTORIES_FULL 400

static void print_ruling(const struct ruling *r)
{
	printf("# second %d breaks the law \"%s\": %s\n", r->at_s, law_names[r->broken], r->why);
}

/* What is printed can be saved, and played as a file. */
static void print_shrunk(struct history *h, const struct ruling *ruling)
{
	trial_shrink(h, ruling);
	history_print(stdout, h);
	struct trial again = trial_run(h, true);
	print_ruling(&again.ruling);
}

static bool files_pass(char **paths, int n)
{
	struct history h;
	int failed = 0;

	for (int i = 0; i < n; i++) {
		if (history_read(&h, paths[i]) == -1)
			exit(2);
		struct trial t = trial_run(&h, n == 1);
		if (!t.ruling.broken)
			continue;
		printf("FAIL: %s\n", paths[i]);
		print_ruling(&t.ruling);
		failed++;
	}
	printf("%d passed, %d failed\n", n - failed, failed);
	return failed == 0;
}

/* Also fails if a law never applies, or if the first history does not replay exactly. */
static bool random_histories_pass(uint64_t seed, int n, bool surveys)
{
	long judged[LAWS] = {0};
	struct history h;
	int failed = 0;

	for (int i = 0; i < n; i++) {
		history_draw(&h, seed + (uint64_t)i);
		struct trial t = trial_run(&h, false);
		if (i == 0 && trial_run(&h, false).checksum != t.checksum) {
			puts("FAIL: the same history has left another record");
			return false;
		}
		for (int law = 0; law < LAWS; law++)
			judged[law] += t.ruling.judged[law];
		if (!t.ruling.broken)
			continue;
		printf("FAIL: SEED=%llu ", (unsigned long long)seed + (unsigned)i);
		print_ruling(&t.ruling);
		failed++;
		if (!surveys) {
			print_shrunk(&h, &t.ruling);
			return false;
		}
	}
	printf("%d passed, %d failed\n", n - failed, failed);
	for (int law = LAW_NONE + 1; law < LAWS; law++) {
		bool idle = judged[law] == 0 && n >= HISTORIES;
		printf("%s %9ld times: %s\n", idle ? "FAIL:" : "     ", judged[law],
			law_names[law]);
		failed += idle;
	}
	return failed == 0;
}

static bool is_killed(uint64_t seed, const char *law)
{
	struct history h;

	for (int i = 0; i < HISTORIES_FULL; i++) {
		history_draw(&h, seed + (uint64_t)i);
		struct ruling r = trial_run(&h, false).ruling;
		if (strcmp(law_names[r.broken], law) != 0)
			continue;
		printf("killed by SEED=%llu ", (unsigned long long)seed + (unsigned)i);
		print_ruling(&r);
		return true;
	}
	printf("FAIL: no history breaks the law \"%s\"\n", law);
	return false;
}

int main(int argc, char **argv)
{
	const char *mode = argc > 1 ? argv[1] : "random";
	bool surveys = strcmp(mode, "survey") == 0;

	setenv("TZ", "UTC", 1);
	json_object_seed(1);
	if (strcmp(mode, "draw") == 0) {
		struct history h;
		printf("# ");
		history_draw(&h, rng_seed(0, argv));
		history_print(stdout, &h);
		return 0;
	}
	if (strcmp(mode, "kill") == 0 && argc == 3)
		return !is_killed(rng_seed(0, argv), argv[2]);
	if (strcmp(mode, "random") == 0 || surveys)
		return !random_histories_pass(rng_seed(0, argv),
			argc > 2 ? atoi(argv[2]) : test_size(HISTORIES, HISTORIES_FULL), surveys);
	return !files_pass(argv + 1, argc - 1);
}
