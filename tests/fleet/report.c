// SPDX-License-Identifier: MIT
/* Prints the totals of a world, and its figures for docs/benchmarks.md when tests/bench/page.py asks for them. */
#include "tests/fleet/fleet.h"

#include "quorate/duration.h"

#include <stdio.h>
#include <stdlib.h>

#define YEAR_DAYS 365.25

/* The time in seconds within which SHARE of the detected outages had an alert. */
static double quantile(const struct tally_of *t, double share)
{
	int64_t n = 0, seen = 0;

	for (int i = 0; i <= DETECTION_MAX; i++)
		n += t->detection[i];
	for (int i = 0; i <= DETECTION_MAX; i++)
		if ((double)(seen += t->detection[i]) >= share * (double)n)
			return (i + 1) / 10.0;
	return 0;
}

double report_years(const struct fleet_setup *s)
{
	return s->monitors * ((double)s->end_ms / DAY_MS) / YEAR_DAYS;
}

static void print_model(const struct fleet_setup *s)
{
	printf("broken paths %.3g%% of the time, ill regions %.2g%%\n"
	       "(half see everything down, half are cut off); faults of",
		100 * s->path, 100 * s->region);
	for (enum fault_length l = 0; l < FAULT_LENGTHS; l++)
		if (s->part[l] > 0)
			printf(" %lld s", (long long)fault_ms[l] / 1000);
	printf(" in equal parts; %d organizations, %d monitors in a network", ORGANIZATIONS,
		NETWORK_MONITORS);
}

void report_head(const struct fleet_setup *s)
{
	printf("every %d s, %d rounds %d s apart; seed %llu; ", INTERVAL_MS / 1000, ROUNDS,
		GAP_MS / 1000, (unsigned long long)s->seed);
	if (s->recording)
		printf("recorded paths; a brief outage is a time in which most other paths failed too");
	else
		print_model(s);
	printf("\n\nper monitor-year   needless  false: few  enough but  enough  needless  for brief  missed:            seconds to\n"
	       "                   wake-ups  seats broken  for <= 1 s  broken  all kinds   outages  few ill  many ill  alert 50%%  99%%\n");
}

static void print_method(const char *name, const struct tally_of *t, double years)
{
	printf("  %-21s %5.3g %12.3g %11.3g %7.3g %10.3g %9.3g %8.3g %9.3g %10.1f %5.1f\n", name,
		(double)t->wake_ups / years, (double)t->false_inside / years,
		(double)t->false_short / years, (double)t->false_outside / years,
		(double)t->needless / years, (double)t->brief_alerts / years,
		(double)t->missed_inside / years, (double)t->missed_outside / years,
		quantile(t, 0.5), quantile(t, 0.99));
}

static void print_figures(const struct fleet_setup *s, const char *row, const struct tally_of *t)
{
	double years = report_years(s);

	if (s->recording) {
		printf("figures: {\"table\": \"replay\", \"rows\": {\"%s\": {\"doubtful wake-ups\": %.9f, \"doubtful `down` alerts\": %.9f, "
		       "\"doubtful alerts about the monitor\": %.9f, \"`down` alerts while most paths failed\": %.9f}}}\n",
			row, (double)t->wake_ups / years,
			(double)(t->alerts - t->true_alerts) / years, (double)t->needless / years,
			(double)t->true_alerts / years);
		return;
	}
	printf("figures: {\"table\": \"%s\", \"rows\": {\"%s\": {\"needless wake-ups\": %.9f, \"false `down` alerts\": %.9f, "
	       "\"needless alerts about the monitor\": %.9f, \"alerts for outages of a minute or less\": %.9f, "
	       "\"missed long outages\": %.9f, \"median to alert\": \"%.1f s\", \"99th percentile\": \"%.1f s\"}}}\n",
		s->world->hardship == PLAIN ? "fleet" : "harder fleet", row,
		(double)t->wake_ups / years,
		(double)(t->false_inside + t->false_short + t->false_outside) / years,
		(double)t->needless / years, (double)t->brief_alerts / years,
		(double)(t->missed_inside + t->missed_outside) / years, quantile(t, 0.5),
		quantile(t, 0.99));
}

/* For the three fleets with default settings. */
static void print_costs(const struct fleet_setup *s, const struct totals *totals)
{
	struct probe_alerts counted = probe_alerts_count(s);
	double years = report_years(s), alerts = (double)counted.opened / (years / s->monitors),
	       wake_ups = (double)counted.wake_ups / (years / s->monitors);

	printf("  %.0f alerts about probes per fleet and year, of which %.0f wake\n", alerts,
		wake_ups);
	if (getenv("FIGURES"))
		printf("figures: {\"table\": \"fleet costs\", \"rows\": {\"%s\": {\"confirmations per monitor\": %.3f, "
		       "\"second opinions per monitor\": %.3f, \"`probe` alerts per fleet\": %.3f, \"of these, wake-ups\": %.3f}}}\n",
			s->world->name, (double)totals->bursts / years,
			(double)totals->opinions / years, alerts, wake_ups);
}

static void print_quarantines(const struct fleet_setup *s, const struct quarantines *quarantines,
	const struct totals *totals)
{
	int times = 0;
	int64_t lasted_ms = 0;

	for (int p = 0; p < PROBES; p++) {
		const struct history *h = &quarantines->history[p];
		int64_t sum_ms = h->lasted_ms + (h->since_ms ? s->end_ms - h->since_ms : 0);
		if (p == s->liar) {
			printf("  the liar was set aside after %lld s, %d times in all, for %.3f "
			       "%% "
			       "of the time; its votes counted for\n  %.1f minutes of %.0f days, "
			       "on "
			       "average of the monitors that it votes on\n",
				(long long)h->first_ms / 1000, h->times,
				100.0 * (double)sum_ms / (double)s->end_ms,
				(double)totals->lied_ms / (double)totals->lies_ms *
					(double)s->end_ms / 60000,
				(double)s->end_ms / DAY_MS);
			continue;
		}
		times += h->times;
		lasted_ms += sum_ms;
	}
	printf("  honest probes in ill regions were set aside %d times, for %.1f minutes each on "
	       "average\n",
		times, times ? (double)lasted_ms / times / 60000 : 0.0);
}

/* Rounds that are further apart than the length of the faults are independent of each other. */
static void print_short(const struct totals *t, double years)
{
	double both = t->downward ? (double)t->reached[0] : 0;

	for (int r = 1; r < ROUNDS && t->downward; r++)
		both *= (double)t->reached[r] / (double)t->downward;
	printf("  of %lld bursts that found the target up", (long long)t->downward);
	for (int r = 0; r < ROUNDS; r++)
		printf(", %lld reached the quorum in round %d", (long long)t->reached[r], r + 1);
	printf(":\n  in all of them by chance %.2g times per monitor-year\n", both / years);
}

void report_world(const struct fleet_setup *s, const struct quarantines *quarantines,
	const struct totals *totals)
{
	static const char *const names[METHODS] = {
		"quorate", "one probe, as Gatus", "two of three probes", "majority of responses"};
	const struct world *w = s->world;
	const struct tally_of *t = &totals->of[QUORATE];
	double years = report_years(s);

	for (enum method m = QUORATE; m < (w->rivals ? METHODS : SINGLE); m++) {
		print_method(names[m], &totals->of[m], years);
		if (getenv("FIGURES"))
			print_figures(s, m == QUORATE ? w->name : names[m], &totals->of[m]);
	}
	if (w->hardship == PLAIN && w->second_opinion == SECOND_OPINION_AUTO && !w->liar)
		print_costs(s, totals);
	if (s->quarantine)
		print_quarantines(s, quarantines, totals);
	if (s->part[FAULT_1S] >= 1)
		print_short(totals, years);
	printf("  in %.4g monitor-years (so 0 means: less than %.1g, with 95%% confidence): %lld alerts, %lld of them true;\n"
	       "  %lld long outages; %lld bursts; %lld second opinions; %lld checks and %lld evaluations played\n",
		years, 3 / years, (long long)t->alerts, (long long)t->true_alerts,
		(long long)t->outages, (long long)totals->bursts, (long long)totals->opinions,
		(long long)totals->checks, (long long)totals->evaluations);
}
