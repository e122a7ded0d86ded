// SPDX-License-Identifier: MIT
/* Judges and prints a world whose targets fail some of their requests: the fifth guarantee of docs/waking.md. */
#include "tests/fleet/fleet.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>

#define IN_TIME        0.95
#define CHAT_WITHIN_S  600
#define MOST_PAGES     1.05 /* per outage */
#define FEWEST_OUTAGES 200  /* for a percentile */

/* The step of HISTOGRAM that completes SHARE of N cases, of which it may lack some; INFINITY: none does. */
static double step_of(const int32_t *histogram, int last, int64_t n, double share)
{
	int64_t seen = 0;

	for (int i = 0; i <= last; i++)
		if ((double)(seen += histogram[i]) >= share * (double)n)
			return i;
	return INFINITY;
}

static double to_page_s(const struct page_tally *t, double share)
{
	return step_of(t->first, FIRST_PAGE_MAX, t->outages, share);
}

static double to_chat_s(const struct tally_of *t)
{
	return step_of(t->detection, DETECTION_MAX, t->outages, IN_TIME) / 10;
}

bool partial_is_kept(const struct fleet_setup *s, const struct tally_of *t)
{
	const struct part *part = &s->world->part;
	const struct page_tally *pages = &t->pages;
	bool is_short = pages->outages < FEWEST_OUTAGES;

	if (part->is_harmless)
		return (is_short && part->most_paged > 0) ||
		       pages->outages - pages->not_paged <= part->most_paged * pages->outages;
	if (is_short)
		return pages->not_paged <= 1 + pages->outages / 20;
	return to_page_s(pages, IN_TIME) <= 60 * part->page_minutes &&
	       (s->seats < 3 || (to_chat_s(t) <= CHAT_WITHIN_S &&
					pages->sent <= MOST_PAGES * pages->outages));
}

static void print_seconds(const char *name, double seconds)
{
	if (isinf(seconds))
		printf(", \"%s\": \"–\"", name);
	else
		printf(", \"%s\": \"%.0f s\"", name, seconds);
}

void partial_print(const struct fleet_setup *s, const struct totals *sum)
{
	const struct tally_of *t = &sum->of[QUORATE];
	const struct page_tally *pages = &t->pages;
	double scheduled =
		(double)t->outages * s->seats * (double)s->outage_ms / (double)s->interval_ms;
	bool is_harmless = s->world->part.is_harmless, is_row = getenv("FIGURES") != NULL;

	if (pages->outages == 0 || t->outages == 0)
		return;
	if (is_row)
		printf("figures: {\"table\": \"%s\", \"rows\": {\"%s\": {",
			is_harmless ? "harmless failures" : "partial outages", s->world->name);
	printf("  \"paged\": \"%d of %d\"", pages->outages - pages->not_paged, pages->outages);
	if (!is_harmless) {
		printf(", \"pages per outage\": \"%.2f\"", (double)pages->sent / pages->outages);
		print_seconds("median to page", to_page_s(pages, 0.5));
		print_seconds("95 % to page", to_page_s(pages, IN_TIME));
		print_seconds("95 % to chat", to_chat_s(t));
	}
	printf(", \"samples per scheduled check\": \"%.1f\"%s\n",
		(double)sum->outage_samples / scheduled, is_row ? "}}}" : "");
}
