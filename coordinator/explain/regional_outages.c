// SPDX-License-Identifier: MIT
#include "coordinator/explain/regional_outages.h"

#include "quorate/minmax.h"

/* Each end of a step can be this far from its check. */
#define STEP_SLACK_S 60

static bool works(const struct span *span)
{
	return span->state == LEDGER_UP || span->state == LEDGER_DEGRADED;
}

/*
 * Reports the parts of RUN in which the monitor worked. They must last as long as the condition of
 * a regional alert, which also drops the failures just before and after a real outage. *NEXT is the
 * first span that can overlap this run or a later one.
 */
static void report_run(const struct outage_search *s, struct regional_outage run, size_t *next)
{
	while (*next < s->n_spans && s->ledger[*next].to_s <= run.from_s)
		++*next;
	for (size_t i = *next; i < s->n_spans && s->ledger[i].from_s < run.to_s; i++) {
		struct regional_outage part = run;

		if (!works(&s->ledger[i]))
			continue;
		part.from_s = max_i64(run.from_s, s->ledger[i].from_s);
		while (s->ledger[i].to_s < run.to_s && i + 1 < s->n_spans &&
			works(&s->ledger[i + 1]) && s->ledger[i + 1].from_s == s->ledger[i].to_s)
			i++;
		part.to_s = min_i64(run.to_s, s->ledger[i].to_s);
		if (part.to_s - part.from_s >=
			max_i64(2 * s->interval_s + s->timeout_s, STEP_SLACK_S))
			s->found(s->arg, &part);
	}
}

void regional_outages_find(const struct outage_search *s, const struct check_step *steps, size_t n)
{
	int64_t gap_s = s->interval_s + s->timeout_s + STEP_SLACK_S;
	size_t next_span = 0;

	for (size_t i = 0; i < n; i++) {
		struct regional_outage run = {steps[i].from_s, steps[i].to_s, steps[i].reason};

		if (!steps[i].failed)
			continue;
		while (i + 1 < n && steps[i + 1].failed && steps[i + 1].from_s - run.to_s <= gap_s)
			run.to_s = steps[++i].to_s;
		/* The outage lasts until the next check, unless the region has fallen silent. */
		int64_t next_s = i + 1 < n ? steps[i + 1].from_s : s->now_s;
		if (next_s - run.to_s <= gap_s)
			run.to_s = next_s;
		report_run(s, run, &next_span);
	}
}
