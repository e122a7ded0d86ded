// SPDX-License-Identifier: MIT
#include "coordinator/explain/played_forecasts.h"

#include "proto/base/clock.h"
#include "quorate/duration.h"

#include <stdio.h>
#include <stdlib.h>

#define OLD_MS (2 * DAY_MS) /* an older result is ignored */

struct play {
	const struct monitor *m;
	const struct played_votes *h;
	const json_t *days;
	struct forecast_rule rule;
	struct played_forecast alert; /* the open one; opened_at_ms 0: there is none */
	char *text;
	char code[32];
	played_forecast_fn fn;
	void *arg;
};

/* Finds the UTC month that NOW_MS is in. */
static void find_month(int64_t now_ms, struct forecast_facts *f)
{
	char text[TIME_TEXT_SIZE];
	int64_t from_ms, to_ms;
	int year, month;

	if (sscanf(time_format(now_ms, text), "%4d-%2d", &year, &month) != 2)
		return;
	snprintf(text, sizeof(text), "%04d-%02d-01T00:00:00Z", year % 10000, month % 100);
	if (time_parse(text, &from_ms) == -1)
		return;
	year += month / 12;
	month = month % 12 + 1;
	snprintf(text, sizeof(text), "%04d-%02d-01T00:00:00Z", year % 10000, month % 100);
	if (time_parse(text, &to_ms) == -1)
		return;
	f->month_from_s = from_ms / 1000;
	f->month_to_s = to_ms / 1000;
}

/* Reads the newest sample up to NOW_MS into F. */
static void read_sample(const struct played_votes *h, int64_t now_ms, struct forecast_facts *f)
{
	json_t *list = json_array();

	for (size_t i = 0; i < h->n_samples; i++) { /* the newest is the first */
		const struct played_sample *s = &h->samples[i];
		if (s->at_ms > now_ms)
			continue;
		if (now_ms - s->at_ms < OLD_MS)
			json_array_append(list, s->result);
		break;
	}
	forecast_read_results(f, list);
	json_decref(list);
}

static void end(struct play *p, int64_t closed_at_ms)
{
	p->alert.closed_at_ms = closed_at_ms;
	if (p->alert.opened_at_ms != 0)
		p->fn(p->arg, &p->alert);
	p->alert.opened_at_ms = 0;
	free(p->text);
	p->text = NULL;
}

static void evaluate_hour(struct play *p, int64_t now_ms)
{
	struct forecast_facts facts = {.n_responses = 0};
	struct forecast found;
	char day[TIME_TEXT_SIZE];
	bool open = p->alert.opened_at_ms != 0;

	read_sample(p->h, now_ms, &facts);
	forecast_read_history(&facts, p->days, now_ms / 1000);
	find_month(now_ms, &facts);
	if (!forecast_find(&p->rule, &facts, open, now_ms / 1000, &found)) {
		end(p, now_ms);
		return;
	}
	if (open)
		return;
	time_format(found.at_s * 1000, day);
	day[10] = '\0'; /* the date alone */
	p->text = forecast_words(p->m, &facts, &found, day);
	snprintf(p->code, sizeof(p->code), "forecast.%s", forecast_of_names[found.of]);
	p->alert =
		(struct played_forecast){.opened_at_ms = now_ms, .code = p->code, .text = p->text};
}

void played_forecasts_play(const struct played_votes *h, const struct monitor *m,
	const json_t *days, int64_t from_wall_ms, int64_t to_wall_ms, played_forecast_fn fn,
	void *arg)
{
	struct play p = {.m = m, .h = h, .days = days, .fn = fn, .arg = arg};

	if (!forecast_rule_of(m, &p.rule))
		return;
	for (int64_t now_ms = from_wall_ms; now_ms <= to_wall_ms; now_ms += HOUR_MS)
		evaluate_hour(&p, now_ms);
	end(&p, INT64_MAX);
}
