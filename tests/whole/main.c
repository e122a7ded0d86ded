// SPDX-License-Identifier: MIT
/*
 * whole FILE…       plays these histories; a single one is traced
 * whole random [N]  plays N random histories, and shrinks the first that breaks a law
 * whole survey N    the same, but it only lists all that break a law
 * whole last-mile [N], whole last-mile-survey N   the same two with histories of the last mile
 * whole waking [N], whole waking-survey N         and with those of the guarantees and laws of waking
 * whole incidents [N], whole incidents-survey N   and with pagers that are changed during incidents
 * whole twins FAMILY N  plays N histories of random, last-mile or waking, each also as its twin (twin.h)
 * whole pairs [TEXT] plays the pairs of kinds and actions whose names have TEXT; a whole name is traced
 * whole draw [last-mile|waking|incidents]  prints one random history
 * whole record FILE plays this history, and prints its record for tests/compare
 * whole kill LAW [NAME]  succeeds if this pair or file, or else a random history, breaks LAW, as it has to for a mutant
 *
 * The random histories have the seeds SEED, SEED + 1, and so on.
 */
#include "tests/whole/trial.h"

#include "tests/prop/rng.h"
#include "tests/unit/size.h"
#include "tests/whole/incidents/incidents.h"
#include "tests/whole/last_mile/last_mile.h"
#include "tests/whole/pairs.h"
#include "tests/whole/waking/guarantees.h"

#define HISTORIES_FULL 400

/* A kind of random histories, and the laws by which they are judged. */
static const struct family {
	const char *name, *survey;
	void (*draw)(struct history *h, uint64_t seed);
	int first_law, last_law;
	int histories; /* enough for each law to apply */
} families[] = {
	{"random", "survey", history_draw, LAW_NOTIFIED, LAW_RUNS, 3},
	{"last-mile", "last-mile-survey", last_mile_draw, LAW_RUNS, LAW_UNALARMED, 3},
	{"waking", "waking-survey", guarantees_draw, LAW_TOTAL, LAW_OVER, 20},
	{"incidents", "incidents-survey", incidents_draw, LAW_RESOLVED, LAW_KEPT, 20},
};

static const struct family *family_named(const char *name)
{
	for (const struct family *f = families; f < families + ARRAY_LEN(families); f++)
		if (strcmp(name, f->name) == 0 || strcmp(name, f->survey) == 0)
			return f;
	return NULL;
}

static unsigned traced(void)
{
	return PLAY_TRACES | (getenv("LOG") ? PLAY_LOGS : 0);
}

static void print_ruling(const struct ruling *r)
{
	printf("# second %d breaks the law \"%s\": %s\n", r->at_s, law_names[r->broken], r->why);
}

/* What is printed can be saved, and played as a file. */
static void print_shrunk(struct history *h, const struct ruling *ruling)
{
	trial_shrink(h, ruling);
	history_print(stdout, h);
	struct trial again = trial_run(h, traced());
	print_ruling(&again.ruling);
}

static bool files_pass(char **paths, int n)
{
	struct history h;
	int failed = 0;

	for (int i = 0; i < n; i++) {
		if (history_read(&h, paths[i]) == -1)
			exit(2);
		struct trial t = trial_run(&h, PLAY_FINDS_LEAKS | (n == 1 ? traced() : 0));
		if (!t.ruling.broken)
			continue;
		printf("FAIL: %s\n", paths[i]);
		print_ruling(&t.ruling);
		failed++;
	}
	printf("%d passed, %d failed\n", n - failed, failed);
	return failed == 0;
}

static void add_counts(struct ruling *sum, const struct ruling *r)
{
	for (int law = 0; law < LAWS; law++)
		sum->judged[law] += r->judged[law];
	for (enum kind kind = 0; kind < KINDS; kind++)
		for (enum verb verb = 0; verb < VERBS; verb++)
			sum->met[kind][verb] += r->met[kind][verb];
}

static void print_met(const struct ruling *sum)
{
	printf("How often each action has met an alert of each kind:\n%14s", "");
	for (enum kind kind = 0; kind < KINDS; kind++)
		printf(" %5.5s", kind_names[kind]);
	for (enum verb verb = DO_WITH + 1; verb < VERBS; verb++) {
		if (!verb_is_general(verb))
			continue;
		printf("\n%14s", verb_forms[verb].name);
		for (enum kind kind = 0; kind < KINDS; kind++)
			printf(" %5d", sum->met[kind][verb]);
	}
	putchar('\n');
}

static bool pairs_pass(const char *text)
{
	struct pair_history p;
	int passed = 0, failed = 0;

	for (int i = 0; i < pairs_count(); i++) {
		pairs_make(&p, i);
		if (!p.name[0] || !strstr(p.name, text))
			continue;
		struct ruling r =
			trial_run(&p.history, strcmp(p.name, text) == 0 ? traced() : 0).ruling;
		if (!r.broken && r.met[p.kind][p.verb] > 0) {
			passed++;
			continue;
		}
		failed++;
		printf("FAIL: PAIR=%s ", p.name);
		if (r.broken)
			print_ruling(&r);
		else
			printf("# the action has met no alert of the kind %s\n",
				kind_names[p.kind]);
	}
	printf("%d passed, %d failed\n", passed, failed);
	return passed > 0 && failed == 0;
}

/* Also fails if a law never applies, or if the first history does not replay exactly. */
static bool random_histories_pass(const struct family *f, uint64_t seed, int n, bool surveys)
{
	struct ruling sum = {0};
	struct history h;
	int failed = 0, breaking[LAWS] = {0};

	for (int i = 0; i < n; i++) {
		f->draw(&h, seed + (uint64_t)i);
		struct trial t = trial_run(&h, surveys ? 0 : PLAY_FINDS_LEAKS);
		if (i == 0 && !surveys && trial_run(&h, 0).checksum != t.checksum) {
			puts("FAIL: the same history has left another record");
			return false;
		}
		add_counts(&sum, &t.ruling);
		if (!t.ruling.broken)
			continue;
		printf("FAIL: SEED=%llu ", (unsigned long long)seed + (unsigned)i);
		print_ruling(&t.ruling);
		failed++;
		for (int law = 0; law < LAWS; law++)
			breaking[law] += (t.ruling.all_broken & BIT(law)) != 0;
		if (!surveys && failed == 1)
			print_shrunk(&h, &t.ruling);
	}
	printf("%d passed, %d failed\n", n - failed, failed);
	if (f->draw == history_draw)
		print_met(&sum);
	for (int law = f->first_law; law <= f->last_law; law++) {
		bool idle = sum.judged[law] == 0 && n >= f->histories;
		printf("%s %9ld times: %s", idle ? "FAIL:" : "     ", sum.judged[law],
			law_names[law]);
		if (breaking[law] > 0)
			printf(", broken by %d histories", breaking[law]);
		putchar('\n');
		failed += idle;
	}
	return failed == 0;
}

/* Also fails if the pager has got nothing to compare. */
static bool twins_pass(const struct family *f, uint64_t seed, int n)
{
	struct history h;
	size_t pages = 0;
	int failed = 0;

	for (int i = 0; i < n; i++) {
		f->draw(&h, seed + (uint64_t)i);
		struct trial t = trial_run(&h, 0);
		pages += t.n_pages;
		if (trial_twin_agrees(&h, &t))
			continue;
		printf("FAIL: SEED=%llu a webhook with the format pager gets other requests than PagerDuty\n",
			(unsigned long long)seed + (unsigned)i);
		failed++;
	}
	printf("%s%zu requests were compared\n%d passed, %d failed\n", pages ? "" : "FAIL: ", pages,
		n - failed, failed);
	return pages > 0 && failed == 0;
}

static bool is_killed(uint64_t seed, const char *law)
{
	const struct family *f = families;
	struct history h;

	while (world_find(law_names, law) > f->last_law)
		f++;
	for (int i = 0; i < HISTORIES_FULL; i++) {
		f->draw(&h, seed + (uint64_t)i);
		struct ruling r = trial_run(&h, 0).ruling;
		if (strcmp(law_names[r.broken], law) != 0)
			continue;
		printf("killed by SEED=%llu ", (unsigned long long)seed + (unsigned)i);
		print_ruling(&r);
		return true;
	}
	printf("FAIL: no history breaks the law \"%s\"\n", law);
	return false;
}

/* NAME is that of a pair, or of a file. */
static bool is_killed_by(const char *name, const char *law)
{
	struct pair_history p = {0};

	for (int i = 0; i < pairs_count() && strcmp(p.name, name) != 0; i++)
		pairs_make(&p, i);
	if (strcmp(p.name, name) != 0 && history_read(&p.history, name) == -1)
		return false;
	struct ruling r = trial_run(&p.history, 0).ruling;
	if (strcmp(law_names[r.broken], law) != 0) {
		printf("FAIL: %s does not break the law \"%s\"\n", name, law);
		return false;
	}
	printf("killed by %s ", name);
	print_ruling(&r);
	return true;
}

int main(int argc, char **argv)
{
	const char *mode = argc > 1 ? argv[1] : "random";
	bool draws = strcmp(mode, "draw") == 0;
	const struct family *f = family_named(!draws ? mode : argc > 2 ? argv[2] : "random");

	setenv("TZ", "UTC", 1);
	json_object_seed(1);
	if (draws && f) {
		struct history h;
		printf("# ");
		f->draw(&h, rng_seed(0, argv));
		history_print(stdout, &h);
		return 0;
	}
	if (strcmp(mode, "record") == 0 && argc == 3) {
		struct history h;
		return history_read(&h, argv[2]) == -1 || !trial_print_record(&h);
	}
	if (strcmp(mode, "twins") == 0 && argc == 4 && family_named(argv[2]))
		return !twins_pass(family_named(argv[2]), rng_seed(0, argv), atoi(argv[3]));
	if (strcmp(mode, "pairs") == 0)
		return !pairs_pass(argc > 2 ? argv[2] : "");
	if (strcmp(mode, "kill") == 0 && argc == 4)
		return !is_killed_by(argv[3], argv[2]);
	if (strcmp(mode, "kill") == 0 && argc == 3)
		return !is_killed(rng_seed(0, argv), argv[2]);
	if (f)
		return !random_histories_pass(f, rng_seed(0, argv),
			argc > 2 ? atoi(argv[2])
				 : test_runs(test_size(f->histories, HISTORIES_FULL)),
			strcmp(mode, f->survey) == 0);
	return !files_pass(argv + 1, argc - 1);
}
