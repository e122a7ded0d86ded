// SPDX-License-Identifier: MIT
#include "coordinator/api/report_period.h"

#include "proto/base/mem.h"
#include "quorate/duration.h"

#include <stdlib.h>
#include <string.h>

/* Business hours take memory and time for each day of the period. */
#define HOURS_DAYS_MAX 3660

struct zone_hours {
	struct zone_hours *next;
	char *zone;
	struct window *window;
	size_t n;
};

/* ---- the query */

static bool query_part(struct api_request *r, const char *name,
	bool (*parse)(const char *text, struct period *out), const char *examples,
	struct period *out)
{
	const char *text = api_query(r, name);

	if (!text || parse(text, out))
		return true;
	api_refuse(r, 400, "bad-query",
		"query parameter %s: '%.64s'; accepted: from 1970 on, in the form %s", name, text,
		examples);
	return false;
}

static bool query_period(struct api_request *r, struct period *out)
{
	static const char bounds[] = "2026-12-24 / 2026-12-24T09:00:00Z";
	bool from = api_query(r, "from"), to = api_query(r, "to");

	if (!!api_query(r, "month") + !!api_query(r, "quarter") + !!api_query(r, "year") + from >
			1 ||
		(to && !from)) {
		api_refuse(r, 400, "bad-query",
			"the period is ambiguous or has no start; accepted: one of month, quarter, year and from; to only with from");
		return false;
	}
	return query_part(r, "month", period_parse_month, "2026-12", out) &&
	       query_part(r, "quarter", period_parse_quarter, "2026-Q4", out) &&
	       query_part(r, "year", period_parse_year, "2026", out) &&
	       query_part(r, "from", period_parse_from, bounds, out) &&
	       query_part(r, "to", period_parse_to, bounds, out);
}

/* If only one bound is a date, their order depends on the time zone. The period is refused if it is
 * empty in every zone. */
static bool is_reversed(const struct period *p)
{
	int64_t from_ms = p->from.value * (p->from.kind == BOUND_DAY ? DAY_MS : 1),
		to_ms = p->to.value * (p->to.kind == BOUND_DAY ? DAY_MS : 1);

	return p->to.kind != BOUND_NONE &&
	       from_ms >= to_ms + (p->from.kind == p->to.kind ? 0 : 14 * HOUR_MS);
}

static bool query_hours(struct api_request *r, struct report_period *p)
{
	int64_t from_s, to_s;

	p->hours_text = api_query(r, "hours");
	if (!p->hours_text)
		return true;
	if (!business_hours_parse(p->hours_text, &p->hours)) {
		api_refuse(r, 400, "bad-query",
			"query parameter hours: '%.64s'; accepted: up to %d ranges such as 'mon-fri 09:00-18:00, sat 10:00-14:00'",
			p->hours_text, BUSINESS_RULES_MAX);
		return false;
	}
	report_period_bounds(p, "UTC", &from_s, &to_s);
	if (to_s - from_s <= HOURS_DAYS_MAX * DAY_S)
		return true;
	api_refuse(r, 400, "bad-query",
		"query parameter hours: the period has %lld days; accepted: at most %d",
		(long long)((to_s - from_s + DAY_S - 1) / DAY_S), HOURS_DAYS_MAX);
	return false;
}

bool report_period_query(struct api_request *r, int64_t now_s, struct report_period *out)
{
	*out = (struct report_period){.now_s = now_s};
	if (!query_period(r, &out->period))
		return false;
	if (is_reversed(&out->period)) {
		api_refuse(r, 400, "bad-query",
			"query parameter to: '%.64s'; accepted: a date or time after from",
			api_query(r, "to"));
		return false;
	}
	return query_hours(r, out);
}

void report_period_clear(struct report_period *p)
{
	while (p->zones) {
		struct zone_hours *z = p->zones;

		p->zones = z->next;
		free(z->zone);
		free(z->window);
		free(z);
	}
}

/* ---- counting */

void report_period_bounds(
	const struct report_period *p, const char *zone, int64_t *from_s, int64_t *to_s)
{
	struct window w = period_window(&p->period, zone, p->now_s * 1000);

	*from_s = w.from_wall_ms / 1000;
	*to_s = w.to_wall_ms / 1000;
	if (*to_s > p->now_s)
		*to_s = p->now_s > *from_s ? p->now_s : *from_s;
}

static const struct zone_hours *hours_in(struct report_period *p, const char *zone)
{
	struct zone_hours *z;
	int64_t from_s, to_s;

	for (z = p->zones; z; z = z->next)
		if (strcmp(z->zone, zone) == 0)
			return z;
	report_period_bounds(p, zone, &from_s, &to_s);
	z = mem_alloc(sizeof(*z));
	z->zone = mem_strdup(zone);
	z->window = business_hours_windows(
		&p->hours, zone, (struct window){from_s * 1000, to_s * 1000}, &z->n);
	z->next = p->zones;
	p->zones = z;
	return z;
}

void report_period_add(struct report_period *p, const char *zone, struct availability *a,
	const struct span *span, size_t n, struct window part)
{
	const struct zone_hours *z =
		p->hours_text ? hours_in(p, zone) : &(struct zone_hours){.window = &part, .n = 1};
	size_t first = 0, end = 0;

	/* Both lists are sorted, so each window gets only the spans that touch it. */
	for (size_t i = 0; i < z->n; i++) {
		struct window w = z->window[i];
		int64_t from_s = (w.from_wall_ms > part.from_wall_ms ? w.from_wall_ms
								     : part.from_wall_ms) /
				 1000,
			to_s = (w.to_wall_ms < part.to_wall_ms ? w.to_wall_ms : part.to_wall_ms) /
			       1000;

		if (from_s >= to_s)
			continue;
		while (first < n && span[first].to_s <= from_s)
			first++;
		while (end < n && span[end].from_s < to_s)
			end++;
		availability_add(a, end > first ? span + first : NULL,
			end > first ? end - first : 0, from_s, to_s);
	}
}
