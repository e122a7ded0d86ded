// SPDX-License-Identifier: MIT
/* Prints the mean and range of a world's figures over its seeds. With FIGURES in the environment, it also prints the lines for
 * tests/bench/page.py. */
#include "tests/fleet/fleet.h"

#include "proto/base/mem.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>

enum table { MODEL, COSTS, REPLAY, TABLES };
enum form { MEAN, MEAN_AND_RANGE, MEAN_SECONDS, MOST_SECONDS };

static const struct column {
	enum table table;
	const char *name;
	enum figure figure;
	enum form form;
} columns[] = {
	{MODEL, "needless wake-ups", FIGURE_WAKE_UPS, MEAN_AND_RANGE},
	{MODEL, "long outages not paged", FIGURE_NOT_PAGED, MEAN_AND_RANGE},
	{MODEL, "pages per long outage", FIGURE_PAGES, MEAN},
	{MODEL, "median to page", FIGURE_MEDIAN_TO_PAGE, MEAN_SECONDS},
	{MODEL, "longest to page", FIGURE_LONGEST_TO_PAGE, MOST_SECONDS},
	{MODEL, "false `down` alerts", FIGURE_FALSE, MEAN_AND_RANGE},
	{MODEL, "needless alerts about the monitor", FIGURE_NEEDLESS, MEAN},
	{MODEL, "alerts for outages of a minute or less", FIGURE_BRIEF, MEAN},
	{MODEL, "missed long outages", FIGURE_MISSED, MEAN},
	{MODEL, "median to alert", FIGURE_MEDIAN_TO_ALERT, MEAN_SECONDS},
	{COSTS, "confirmations per monitor", FIGURE_BURSTS, MEAN},
	{COSTS, "second opinions per monitor", FIGURE_OPINIONS, MEAN},
	{COSTS, "samples per monitor", FIGURE_SAMPLES, MEAN},
	{COSTS, "`probe` alerts per fleet", FIGURE_PROBE_ALERTS, MEAN},
	{COSTS, "of these, wake-ups", FIGURE_PROBE_WAKE_UPS, MEAN},
	{REPLAY, "doubtful wake-ups", FIGURE_WAKE_UPS, MEAN},
	{REPLAY, "doubtful `down` alerts", FIGURE_FALSE, MEAN},
	{REPLAY, "doubtful alerts about the monitor", FIGURE_NEEDLESS, MEAN},
	{REPLAY, "`down` alerts while most paths failed", FIGURE_TRUE, MEAN},
};

static bool has_row(const struct fleet_setup *s, enum table table, enum method method)
{
	if (table == COSTS)
		return method == QUORATE && s->world->most_false != 0;
	if (method == SINGLE && s->probes > 1)
		return false;
	return table == (s->recording ? REPLAY : MODEL);
}

/* ---- collecting */

/* VALUE is NAN if the seed has none, such as the time to a page that was never sent. */
static void add(struct spread *spread, double value)
{
	if (isnan(value))
		return;
	spread->least = spread->n == 0 ? value : fmin(spread->least, value);
	spread->most = fmax(spread->most, value);
	spread->mean += (value - spread->mean) / ++spread->n;
}

static void add_tally(struct spread of[FIGURES], const struct tally_of *t, double years)
{
	const struct page_tally *pages = &t->pages;

	add(&of[FIGURE_WAKE_UPS], (double)t->wake_ups / years);
	add(&of[FIGURE_NOT_PAGED], (double)pages->not_paged / years);
	if (pages->outages > 0)
		add(&of[FIGURE_PAGES], (double)pages->sent / (double)pages->outages);
	if (pages->outages > pages->not_paged)
		add(&of[FIGURE_LONGEST_TO_PAGE], (double)pages->longest_s);
	add(&of[FIGURE_MEDIAN_TO_PAGE], report_median_to_page(pages));
	add(&of[FIGURE_FALSE], (double)(t->alerts - t->true_alerts) / years);
	add(&of[FIGURE_TRUE], (double)t->true_alerts / years);
	add(&of[FIGURE_NEEDLESS], (double)t->needless / years);
	add(&of[FIGURE_BRIEF], (double)t->brief_alerts / years);
	add(&of[FIGURE_MISSED], (double)(t->missed_inside + t->missed_outside) / years);
	add(&of[FIGURE_MEDIAN_TO_ALERT], report_to_alert(t, 0.5));
}

void figures_add(struct figures *f, const struct fleet_setup *s, const struct totals *totals)
{
	double years = report_years(s), fleet_years = years / s->monitors;

	f->seeds++;
	crew_add_totals(&f->sum, totals);
	for (enum method m = QUORATE; m <= s->world->rivals; m++)
		add_tally(f->of[m], &totals->of[m], years);
	if (!has_row(s, COSTS, QUORATE))
		return;
	struct probe_alerts alerts = probe_alerts_count(s);
	add(&f->of[QUORATE][FIGURE_BURSTS], (double)totals->bursts / years);
	add(&f->of[QUORATE][FIGURE_OPINIONS], (double)totals->opinions / years);
	add(&f->of[QUORATE][FIGURE_SAMPLES], (double)totals->samples / years);
	add(&f->of[QUORATE][FIGURE_PROBE_ALERTS], (double)alerts.opened / fleet_years);
	add(&f->of[QUORATE][FIGURE_PROBE_WAKE_UPS], (double)alerts.wake_ups / fleet_years);
}

/* ---- printing */

static void print_cell(const struct spread *spread, enum form form)
{
	if (spread->n == 0)
		printf("\"–\"");
	else if (form == MEAN)
		printf("%.9f", spread->mean);
	else if (form == MEAN_AND_RANGE)
		printf("[%.9f, %.9f, %.9f]", spread->mean, spread->least, spread->most);
	else
		printf("\"%.0f s\"", form == MEAN_SECONDS ? spread->mean : spread->most);
}

static void print_row(const struct world *w, enum table table, enum method method,
	const struct spread of[FIGURES])
{
	const char *const tables[TABLES] = {
		w->hardship == PLAIN ? "fleet" : "harder fleet", "fleet costs", "replay"};
	const char *separator = "";

	printf("figures: {\"table\": \"%s\", \"rows\": {\"%s%s\": {", tables[table],
		method <= SINGLE ? w->name : method_names[method],
		method == SINGLE ? ", as Gatus" : "");
	for (const struct column *c = columns; c < columns + ARRAY_LEN(columns); c++) {
		if (c->table != table)
			continue;
		printf("%s\"%s\": ", separator, c->name);
		print_cell(&of[c->figure], c->form);
		separator = ", ";
	}
	printf("}}}\n");
}

static void print_spreads(const struct figures *f, enum table table, enum method method)
{
	printf("  %s, mean and range of %d seed%s:\n",
		table == COSTS ? "yearly cost" : method_names[method], f->seeds,
		f->seeds == 1 ? "" : "s");
	for (const struct column *c = columns; c < columns + ARRAY_LEN(columns); c++) {
		const struct spread *spread = &f->of[method][c->figure];
		if (c->table == table && spread->n > 0)
			printf("    %-40s %9.2f (%.2f to %.2f)\n", c->name, spread->mean,
				spread->least, spread->most);
	}
}

void figures_print(const struct figures *f, const struct fleet_setup *s)
{
	for (enum table table = MODEL; table < TABLES; table++)
		for (enum method m = QUORATE; m <= s->world->rivals; m++) {
			if (!has_row(s, table, m))
				continue;
			if (f->seeds > 1 || table == COSTS)
				print_spreads(f, table, m);
			if (getenv("FIGURES") && s->world->hardship != PARTIAL)
				print_row(s->world, table, m, f->of[m]);
		}
	if (s->world->hardship == PARTIAL)
		partial_print(s, &f->sum);
}
