// SPDX-License-Identifier: MIT
/*
 * sim [-v] [-s SEED] FILE.scn …: plays scenarios against the real coordinator on virtual time, and
 * reports which expectations were met: one line for each scenario, then "N passed, M failed".
 * The exit status is 1 when one failed. -v prints the coordinator's log. Another SEED gives other
 * phases, latencies and seats, so scenarios that name seats may fail with it.
 */
#include "tests/sim/play.h"

#include "tests/whole/sandbox.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

static bool concerns(const struct scn_expect *e, const struct record *r)
{
	return (e->kinds & (1U << r->kind)) &&
	       (e->monitor == SCN_ALL || e->monitor == r->monitor) &&
	       (e->probe == SCN_ALL || e->probe == r->probe);
}

static bool within(const struct scn_expect *e, int64_t at_ms)
{
	return at_ms >= e->after_ms && at_ms <= e->after_ms + e->within_ms;
}

static bool record_counts(const struct scn_expect *e, const struct record *r)
{
	switch (e->what) {
	case EXPECT_ALERTS:
		return true;
	case EXPECT_OPEN:
		return r->opened_at_ms <= e->at_ms && r->closed_at_ms > e->at_ms;
	case EXPECT_OPENS:
		return within(e, r->opened_at_ms);
	case EXPECT_CLOSES:
		return within(e, r->closed_at_ms);
	case EXPECT_SEVERITY:
		return r->severities & (1U << e->severity);
	default:
		return false;
	}
}

static int count_records(const struct scn_expect *e, const struct outcome *o)
{
	int n = 0;

	for (int i = 0; i < o->n_records; i++)
		n += concerns(e, &o->record[i]) && record_counts(e, &o->record[i]);
	return n;
}

static int count_of_monitors(
	const struct scn *s, const struct scn_expect *e, const struct outcome *o)
{
	int n = 0;

	for (int i = 0; i < s->n_monitors; i++) {
		if (e->monitor != SCN_ALL && e->monitor != i)
			continue;
		if (e->what == EXPECT_BURSTS)
			n += o->bursts[i];
		if (e->what == EXPECT_OPINIONS)
			n += o->opinions[i];
		if (e->what == EXPECT_SAMPLES)
			n += o->samples[i];
		for (int kind = 0; e->what == EXPECT_EXPLAINED && kind < ALERT_KIND_COUNT; kind++)
			if (e->kinds & (1U << kind))
				n += o->explained[i][kind];
	}
	return n;
}

static bool promoted(const struct scn_expect *e, const struct outcome *o)
{
	for (int i = 0; i < o->n_records; i++)
		if (o->record[i].promoted &&
			(e->monitor == SCN_ALL || o->record[i].monitor == e->monitor))
			return true;
	return false;
}

static bool is_met(const struct scn *s, const struct scn_expect *e, const struct outcome *o)
{
	switch (e->what) {
	case EXPECT_ALERTS:
	case EXPECT_OPEN:
		return scn_allows(e, count_records(e, o));
	case EXPECT_OPENS:
	case EXPECT_CLOSES:
	case EXPECT_SEVERITY:
		return count_records(e, o) > 0;
	case EXPECT_EXPLAINED:
	case EXPECT_BURSTS:
	case EXPECT_OPINIONS:
	case EXPECT_SAMPLES:
		return scn_allows(e, count_of_monitors(s, e, o));
	case EXPECT_STATE:
	case EXPECT_QUARANTINE:
	case EXPECT_SEAT:
	case EXPECT_OUTPUT:
	case EXPECT_ITEMS:
		return o->was_shown[e - s->expect];
	case EXPECT_PROMOTED:
		return promoted(e, o);
	}
	return false;
}

/* ---- telling */

static void tell_records(const struct scn *s, const struct outcome *o)
{
	for (int i = 0; i < o->n_records; i++) {
		const struct record *r = &o->record[i];
		printf("    %-12s %-8s", alert_kind_names[r->kind], severity_names[r->severity]);
		if (r->kind == ALERT_PROBE)
			printf(" probe %d", r->probe + 1);
		else
			printf(" %s", s->monitor[r->monitor].name);
		printf(" opened %.3f s", (double)r->opened_at_ms / 1000);
		if (r->closed_at_ms != INT64_MAX)
			printf(" closed %.3f s%s", (double)r->closed_at_ms / 1000,
				r->promoted ? " (promoted)" : "");
		putchar('\n');
	}
	for (int i = 0; i < s->n_monitors; i++)
		printf("    %s: %d bursts, %d opinions, %d samples\n", s->monitor[i].name,
			o->bursts[i], o->opinions[i], o->samples[i]);
}

static bool judge(const struct scn *s, const struct outcome *o)
{
	bool passed = o->broken[0] == 0;

	if (!passed)
		printf("  %s: %s\n", s->file, o->broken);
	for (int i = 0; i < s->n_expects; i++)
		if (!is_met(s, &s->expect[i], o)) {
			printf("  %s:%d: not met: %s\n", s->file, s->expect[i].line,
				s->expect[i].text);
			passed = false;
		}
	if (!passed)
		tell_records(s, o);
	return passed;
}

static struct {
	uint64_t seed;
	bool verbose;
} options;

/* It ends with exit(), so that AddressSanitizer searches for leaks. */
static void play_and_judge(void *arg)
{
	static struct outcome outcome;

	play(arg, options.seed, options.verbose, &outcome);
	exit(!judge(arg, &outcome));
}

static bool passes(const char *file)
{
	static struct scn s;
	bool passed = scn_read(file, &s) == 0 && sandbox_run(play_and_judge, &s);

	scn_clear(&s);
	printf("  %s  %s\n", passed ? "ok  " : "FAIL", file);
	return passed;
}

int main(int argc, char **argv)
{
	int passed = 0, failed = 0, option;

	setenv("TZ", "UTC", 1);
	json_object_seed(1);
	setlinebuf(stdout); /* other tests write to the same pipe */
	while ((option = getopt(argc, argv, "vs:")) != -1) {
		if (option == 'v')
			options.verbose = true;
		else if (option == 's')
			options.seed = strtoull(optarg, NULL, 10);
		else
			return 2;
	}
	for (int i = optind; i < argc; i++) {
		if (passes(argv[i]))
			passed++;
		else
			failed++;
	}
	printf("%d passed, %d failed\n", passed, failed);
	return failed > 0 || passed == 0;
}
