// SPDX-License-Identifier: MIT
/* The components of a status page, each with its state and a bar for each day. */
#include "coordinator/statuspages/html.h"

#include "coordinator/calendar/zone.h"
#include "coordinator/statuspages/graph.h"
#include "proto/base/mem.h"

#include <stdio.h>

#define LISTED_MAX     200 /* days in words, of all components together */
#define LISTED_FEW     30
#define DAY_EVENTS_MAX 3    /* outages in the details of a day */
#define BRIEF_MAX_S    3600 /* a day with less outage has a lighter color */
#define UNKNOWN_MIN_S  300  /* shorter times without an observation are not worth a mark */
#define OBSERVED_MIN_S 60   /* a day of which less was seen counts as not observed */

/* ---- the bars */

enum mark {
	MARK_UP,
	MARK_BRIEF,
	MARK_DOWN,
	MARK_MAINTENANCE,
	MARK_UNKNOWN,
	MARK_NOTHING,
	MARK_COUNT
};
static const char *const classes[] = {"u", "b", "d", "m", "x", "n"}; /* of the style */

static enum mark mark_of(const struct view *v, size_t component, size_t day)
{
	struct status_day d = view_day(v, component, day);

	if (d.down_s > 0)
		return d.down_s < BRIEF_MAX_S ? MARK_BRIEF : MARK_DOWN;
	if (d.unknown_s >= view_day_length_s(v, day) - OBSERVED_MIN_S)
		return MARK_NOTHING;
	if (d.unknown_s >= UNKNOWN_MIN_S)
		return MARK_UNKNOWN;
	return d.maintenance_s > 0 ? MARK_MAINTENANCE : MARK_UP;
}

/* "3 h 8 min of outage on 2 days" */
static void put_sum(struct html_writer *p, size_t component)
{
	int64_t down_s = 0;
	int days = 0;
	struct buf how_long;
	char text[16];

	for (size_t day = 0; day < STATUS_DAYS; day++) {
		down_s += view_day(p->v, component, day).down_s;
		days += view_day(p->v, component, day).down_s > 0;
	}
	buf_init(&how_long, 128);
	words_duration(&how_long, p->v, down_s);
	snprintf(text, sizeof(text), "%d", days);
	markup_put(p->out, "<span> · ");
	markup_fill(p->out, days == 1 ? p->w->outages_one_day : p->w->outages, buf_text(&how_long),
		text);
	markup_put(p->out, "</span>");
	buf_clear(&how_long);
}

/* ---- days in words */

static void put_part(struct html_writer *p, const char *words, int64_t seconds, bool *first)
{
	struct buf how_long;

	if (seconds == 0)
		return;
	buf_init(&how_long, 128);
	words_duration(&how_long, p->v, seconds);
	markup_put(p->out, "%s", *first ? ": " : ", ");
	markup_fill(p->out, words, buf_text(&how_long), NULL);
	buf_clear(&how_long);
	*first = false;
}

static void put_outages(struct html_writer *p, size_t component, int64_t from_s, int64_t to_s)
{
	const struct past_component *c = &p->v->past->component[component];

	for (size_t i = 0, n = 0; i < c->n_outages && n <= DAY_EVENTS_MAX; i++) {
		const struct interval outage = view_outage(p->v, component, i);
		if (outage.from_s >= to_s || outage.to_s <= from_s)
			continue;
		markup_put(p->out, "%s", n == 0 ? " · " : ", ");
		if (n++ == DAY_EVENTS_MAX)
			markup_put(p->out, "…");
		else
			words_hours(p->out, p->v, outage.from_s > from_s ? outage.from_s : from_s,
				outage.to_s < to_s ? outage.to_s : to_s);
	}
}

/* "5 December: 15 min of outage · 14:00–14:15 · Orders fail"; it has no markup, so that it fits
 * into an attribute. */
static void put_day(struct html_writer *p, size_t component, size_t day)
{
	struct status_day d = view_day(p->v, component, day);
	int64_t from_s = p->v->past->day_wall_ms[day] / 1000,
		to_s = from_s + view_day_length_s(p->v, day) + (day + 1 == STATUS_DAYS);
	bool first = true;

	words_day(p->out, p->v, p->v->past->day_wall_ms[day]);
	put_part(p, p->w->down, d.down_s, &first);
	put_part(p, p->w->unknown, d.unknown_s >= UNKNOWN_MIN_S ? d.unknown_s : 0, &first);
	put_part(p, p->w->maintenance, d.maintenance_s, &first);
	put_outages(p, component, from_s, to_s);
	if (d.down_s > 0)
		notices_put_titles(p, component, from_s, to_s);
}

static bool is_listed(const struct html_writer *p, size_t component, size_t day)
{
	enum mark mark = mark_of(p->v, component, day);

	return mark != MARK_UP && mark != MARK_NOTHING;
}

/* The oldest day whose details fit on the page; STATUS_DAYS: no day has details. */
static size_t first_listed(const struct html_writer *p, size_t component)
{
	size_t all = p->less >= OMIT_DAYS       ? 0
		     : p->less == OMIT_OLD_DAYS ? LISTED_FEW
						: LISTED_MAX,
	       left = all / p->v->n, first = STATUS_DAYS;

	for (size_t day = STATUS_DAYS; left > 0 && day-- > 0;)
		if (is_listed(p, component, day)) {
			first = day;
			left--;
		}
	return first;
}

/*
 * A bar shows its day when it is pointed at or touched; keyboards and screen readers have
 * put_days(). Most bars are a bare <li>: the style sheet counts the dates, and takes a bar for one
 * without data before the first with the class "o", and for a good one after it.
 */
static void put_bars(struct html_writer *p, size_t component, const struct day *date)
{
	size_t first = first_listed(p, component);
	bool observed = false;

	markup_put(p->out, "<ol class=\"days m%d d%d\" aria-hidden=true>", date[0].month,
		date[0].month_day);
	for (size_t day = 0; day < STATUS_DAYS; day++) {
		enum mark mark = mark_of(p->v, component, day);
		bool begins = !observed && mark != MARK_NOTHING,
		     month = day > 0 && date[day].month != date[day - 1].month;
		observed |= begins;
		bool plain = mark == (observed ? MARK_UP : MARK_NOTHING);
		if (plain && !begins && !month) {
			ensure(buf_add(p->out, "<li>", 4) == 0);
			continue;
		}
		markup_put(p->out, "<li class=\"%s%s", classes[mark], begins ? " o" : "");
		if (month)
			markup_put(p->out, " f m%d", date[day].month);
		if (day >= first && is_listed(p, component, day)) {
			markup_put(p->out, "\" data-t=\"");
			put_day(p, component, day);
		}
		markup_put(p->out, "\">");
	}
	markup_put(p->out, "</ol>");
}

/* "99.92% uptime · 3 h 8 min of outage on 2 days" */
static void put_uptime(struct html_writer *p, size_t component)
{
	int hundredths = view_availability(p->v, component, STATUS_DAYS);

	if (hundredths < 0) {
		markup_put(p->out, "%s", p->w->legend_nothing);
		return;
	}
	markup_put(p->out, "<span class=a>");
	words_uptime(p->out, p->v, hundredths);
	markup_put(p->out, "</span>");
	if (hundredths < 10000)
		put_sum(p, component);
}

/* The uptime, which opens a list of the newest days that had an outage, maintenance or a gap. */
static void put_days(struct html_writer *p, size_t component)
{
	size_t first = first_listed(p, component);

	markup_put(p->out, first == STATUS_DAYS ? "<p class=sum>" : "<details class=sum><summary>");
	put_uptime(p, component);
	markup_put(p->out, first == STATUS_DAYS ? "</p>" : "</summary><ul>");
	if (first == STATUS_DAYS)
		return;
	for (size_t day = STATUS_DAYS; day-- > first;)
		if (is_listed(p, component, day)) {
			markup_put(p->out, "<li>");
			put_day(p, component, day);
			markup_put(p->out, "</li>");
		}
	markup_put(p->out, "</ul></details>");
}

/* ---- the components */

static void put_past(struct html_writer *p, size_t component, const struct day *date)
{
	put_bars(p, component, date);
	markup_put(p->out, "<div class=t><span>%s</span><span>%s</span></div>", p->w->days_ago,
		p->w->today);
	put_days(p, component);
}

static void put_condition(
	struct html_writer *p, enum condition condition, bool partly, bool reported)
{
	markup_put(p->out, "<b>%s</b>",
		reported ? p->w->reported : (partly ? p->w->partly : p->w->condition)[condition]);
}

static void put_component(struct html_writer *p, size_t i, const struct day *date)
{
	const struct view_component *c = &p->v->component[i];
	bool reported = view_is_reported(p->v, i);

	markup_put(p->out, "<li class=%s>", condition_names[reported ? SLOW : c->condition]);
	markup_between(p->out, c->group ? "<h4><bdi>" : "<h3><bdi>", c->name,
		c->group ? "</bdi></h4>" : "</bdi></h3>");
	if (!reported && c->condition > SLOW && c->since_wall_ms != UNSET) {
		markup_put(p->out, "<small>");
		html_time(p, p->w->since, c->since_wall_ms, words_clock);
		markup_put(p->out, "</small>");
	}
	put_condition(p, c->condition, c->partly, reported);
	if (p->v->past->known && p->less < OMIT_BARS)
		put_past(p, i, date);
	if (p->v->past->known && p->less < OMIT_GRAPHS)
		graph_put(p, i);
	markup_put(p->out, "</li>");
}

/* Adds the group of the component FIRST, unless an earlier component is in it. */
static void put_group(struct html_writer *p, size_t first, const struct day *date)
{
	const char *group = p->v->component[first].group;
	bool partly, reported = view_has_reported(p->v, group);

	for (size_t i = 0; i < first; i++)
		if (view_is_in(p->v, i, group))
			return;
	enum condition condition = view_group(p->v, group, &partly);
	markup_put(p->out, "<li class=group><details open><summary class=%s>",
		condition_names[reported ? SLOW : condition]);
	markup_between(p->out, "<h3><bdi>", group, "</bdi></h3>");
	put_condition(p, condition, partly, reported);
	markup_put(p->out, "</summary><ul>");
	for (size_t i = first; i < p->v->n; i++)
		if (view_is_in(p->v, i, group))
			put_component(p, i, date);
	markup_put(p->out, "</ul></details></li>");
}

static void put_legend(struct html_writer *p)
{
	const char *const words[] = {p->w->legend_up, p->w->legend_brief, p->w->legend_down,
		p->w->legend_maintenance, p->w->legend_unknown, p->w->legend_nothing};

	if (!p->v->past->known) {
		markup_put(p->out, "<p class=q>%s</p>", p->w->no_past);
		return;
	}
	markup_put(p->out, "<ul class=legend>");
	for (enum mark mark = 0; mark < MARK_COUNT; mark++)
		markup_put(p->out, "<li class=%s>%s", classes[mark], words[mark]);
	markup_put(p->out, "</ul>");
}

void components_put(struct html_writer *p)
{
	struct zone *zone = zone_or_utc(p->v->zone);
	struct day date[STATUS_DAYS];

	for (size_t day = 0; day < STATUS_DAYS; day++)
		date[day] = day_of(zone_day(zone, p->v->past->day_wall_ms[day]));
	zone_close(zone);
	markup_put(p->out, "<section id=components><h2>%s</h2><ul class=panel>", p->w->services);
	for (size_t i = 0; i < p->v->n; i++)
		(p->v->component[i].group ? put_group : put_component)(p, i, date);
	markup_put(p->out, "</ul>");
	if (p->less < OMIT_BARS)
		put_legend(p);
	markup_put(p->out, "</section>\n");
}
