// SPDX-License-Identifier: MIT
/* Compares the pages that a person received with the long outages of the world. Alerts play no part in this. */
#include "tests/fleet/play.h"

#include <sys/param.h>

/* Long outages that follow each other without a pause are one. One that the end of the run cuts short is left out. */
static struct paged_outage outage_after(const struct play *p, int64_t at_ms)
{
	const struct fleet_setup *s = p->s;
	int64_t from_ms = next_long_outage(s, p->monitor, at_ms);

	while (from_ms >= 0 && is_in_long_outage(s, p->monitor, from_ms - 1))
		from_ms = next_long_outage(s, p->monitor, from_ms);
	int64_t until_ms = from_ms + s->outage_ms;
	while (is_in_long_outage(s, p->monitor, until_ms))
		until_ms += s->outage_ms;
	if (from_ms < 0 || until_ms > s->end_ms)
		from_ms = until_ms = INT64_MAX;
	return (struct paged_outage){.from_ms = from_ms, .until_ms = until_ms};
}

void pages_begin(struct play *p, int64_t at_ms)
{
	p->outage = outage_after(p, at_ms);
}

void pages_settle(struct play *p, int64_t at_ms)
{
	for (; p->outage.until_ms <= at_ms; p->outage = outage_after(p, p->outage.until_ms))
		for (enum method m = QUORATE; m <= p->s->world->rivals; m++) {
			struct page_tally *t = &p->notes->totals->of[m].pages;
			t->outages++;
			t->not_paged += !p->outage.is_paged[m];
		}
}

/* A page just after the outage is not needless, but comes too late to be its first. */
void pages_take(struct play *p, enum method method)
{
	struct page_tally *t = &p->notes->totals->of[method].pages;

	pages_settle(p, p->now_ms - p->s->interval_ms - TIMEOUT_MS);
	if (p->now_ms < p->outage.from_ms)
		return;
	t->sent++;
	if (p->outage.is_paged[method] || p->now_ms >= p->outage.until_ms)
		return;
	int32_t took_s = (int32_t)((p->now_ms - p->outage.from_ms + 999) / 1000);
	p->outage.is_paged[method] = true;
	t->first[MIN(took_s, FIRST_PAGE_MAX)]++;
	t->longest_s = MAX(t->longest_s, took_s);
}
