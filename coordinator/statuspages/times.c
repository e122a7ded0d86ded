// SPDX-License-Identifier: MIT
#include "coordinator/statuspages/times.h"

#include "proto/base/grow.h"

#include <stdlib.h>

static void add(struct intervals *all, int64_t from_s, int64_t to_s, bool recovered)
{
	struct interval *last = all->n > 0 ? &all->item[all->n - 1] : NULL;

	if (last && last->to_s == from_s) { /* the spans of a monitor follow each other */
		last->to_s = to_s;
		last->recovered = recovered;
		return;
	}
	all->item = mem_grow(all->item, all->n, &all->room, 8, sizeof(*all->item));
	all->item[all->n++] = (struct interval){from_s, to_s, recovered};
}

static void intervals_clear(struct intervals *all)
{
	free(all->item);
	*all = (struct intervals){0};
}

/* The ledger changes from an outage to a maintenance only when the target works again. */
static bool is_recovery(const struct span *outage, const struct span *next)
{
	return next->from_s == outage->to_s &&
	       (next->state == LEDGER_UP || next->state == LEDGER_DEGRADED ||
		       next->state == LEDGER_MAINTENANCE);
}

void times_add(struct times *t, const struct span *span, size_t n, int64_t from_s)
{
	for (const struct span *earlier = NULL; n > 0; span++, n--) {
		int64_t begin_s = span->from_s > from_s ? span->from_s : from_s;
		if (begin_s >= span->to_s)
			continue;
		if (ledger_is_down(span)) {
			bool continues = earlier && ledger_is_same_outage(earlier, span);

			add(&t->down, begin_s, span->to_s, false);
			add(&t->outages, continues ? earlier->to_s : begin_s, span->to_s,
				n > 1 && is_recovery(span, span + 1));
		}
		earlier = span;
		if (span->state == LEDGER_MAINTENANCE)
			add(&t->maintenance, begin_s, span->to_s, false);
		if (span->state >= LEDGER_UP && span->state != LEDGER_UNDETERMINED &&
			span->state != LEDGER_PAUSED && span->state != LEDGER_EXCLUDED)
			add(&t->known, begin_s, span->to_s, false);
	}
}

static int by_time(const void *a, const void *b)
{
	const struct interval *x = a, *y = b;

	return x->from_s < y->from_s ? -1 : x->from_s > y->from_s;
}

static void join(struct intervals *all)
{
	size_t kept = 0;

	if (all->n == 0)
		return;
	qsort(all->item, all->n, sizeof(*all->item), by_time);
	for (size_t i = 1; i < all->n; i++) {
		struct interval *last = &all->item[kept], *next = &all->item[i];
		if (next->from_s > last->to_s)
			all->item[++kept] = *next;
		else if (next->to_s > last->to_s)
			*last = (struct interval){last->from_s, next->to_s, next->recovered};
		else if (next->to_s == last->to_s)
			last->recovered &= next->recovered;
	}
	all->n = kept + 1;
}

void times_join(struct times *t)
{
	join(&t->down);
	join(&t->outages);
	join(&t->known);
	join(&t->maintenance);
}

void times_clear(struct times *t)
{
	intervals_clear(&t->down);
	intervals_clear(&t->outages);
	intervals_clear(&t->known);
	intervals_clear(&t->maintenance);
}

static int32_t seconds(const struct intervals *all, int64_t from_s, int64_t to_s)
{
	int64_t sum = 0;

	for (size_t i = 0; i < all->n && all->item[i].from_s < to_s; i++) {
		const struct interval *one = &all->item[i];
		int64_t begin_s = one->from_s > from_s ? one->from_s : from_s,
			end_s = one->to_s < to_s ? one->to_s : to_s;
		sum += end_s > begin_s ? end_s - begin_s : 0;
	}
	return (int32_t)sum;
}

struct status_day times_day(const struct times *t, int64_t from_s, int64_t to_s)
{
	int64_t whole_s = to_s > from_s ? to_s - from_s : 0;

	return (struct status_day){.down_s = seconds(&t->down, from_s, to_s),
		.maintenance_s = seconds(&t->maintenance, from_s, to_s),
		.unknown_s = (int32_t)(whole_s - seconds(&t->known, from_s, to_s))};
}
