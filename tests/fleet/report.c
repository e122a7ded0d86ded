// SPDX-License-Identifier: MIT
/* Prints the totals of a world with one seed. */
#include "tests/fleet/fleet.h"

#include "quorate/duration.h"

#include <math.h>
#include <stdio.h>

#define YEAR_DAYS 365.25

const char *const method_names[METHODS] = {
	"quorate", "one probe, as Gatus", "two of three probes", "majority of responses"};

/* The step of HISTOGRAM, from 0 to LAST, that completes SHARE of its entries; NAN if it is empty. */
static double quantile(const int32_t *histogram, int last, double share)
{
	int64_t n = 0, seen = 0;

	for (int i = 0; i <= last; i++)
		n += histogram[i];
	for (int i = 0; n > 0 && i <= last; i++)
		if ((double)(seen += histogram[i]) >= share * (double)n)
			return i;
	return NAN;
}

double report_to_alert(const struct tally_of *t, double share)
{
	return (quantile(t->detection, DETECTION_MAX, share) + 1) / 10;
}

double report_median_to_page(const struct page_tally *t)
{
	return quantile(t->first, FIRST_PAGE_MAX, 0.5);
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
	printf("%d rounds %d s apart; ", ROUNDS, GAP_MS / 1000);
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
		report_to_alert(t, 0.5), report_to_alert(t, 0.99));
}

static void print_pages(const struct page_tally *t)
{
	if (t->outages == 0)
		return;
	printf("    not paged: %lld of %lld long outages; %.2f pages per outage",
		(long long)t->not_paged, (long long)t->outages,
		(double)t->sent / (double)t->outages);
	if (t->not_paged < t->outages)
		printf("; to the first: median %.0f s, longest %lld s", report_median_to_page(t),
			(long long)t->longest_s);
	printf("\n");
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
	const struct tally_of *t = &totals->of[QUORATE];
	double years = report_years(s);

	for (enum method m = QUORATE; m <= s->world->rivals; m++) {
		print_method(method_names[m], &totals->of[m], years);
		print_pages(&totals->of[m].pages);
	}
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
