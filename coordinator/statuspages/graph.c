// SPDX-License-Identifier: MIT
#include "coordinator/statuspages/graph.h"

#include "coordinator/statuspages/markup.h"
#include "quorate/duration.h"

#include <stdio.h>

#define HEIGHT     100 /* of the viewBox, in which an hour is 2 wide */
#define TIME_SIZE  32
#define TOP_MIN_US 1000

/* Two or three digits: a median from roll-ups is accurate to 1/16. */
static const char *format_us(char out[TIME_SIZE], const struct view *v, int64_t us)
{
	bool seconds = us >= 999500;
	double value = (double)us / (seconds ? 1e6 : 1e3);

	snprintf(out, TIME_SIZE, value < 9.95 ? "%.2g %s" : "%.0f %s", value,
		!seconds      ? "ms"
		: v->japanese ? "秒"
			      : "s");
	return out;
}

/* The top of the axis: 1, 2 or 5 times a power of ten. */
static int64_t top_of(int64_t most_us)
{
	int64_t unit_us = TOP_MIN_US;

	while (5 * unit_us < most_us)
		unit_us *= 10;
	return unit_us * (most_us <= unit_us ? 1 : most_us <= 2 * unit_us ? 2 : 5);
}

/* An hour without a successful check is a gap. Each part begins with a dot, so that a single hour
 * is visible. */
static void put_line(struct buf *out, const int64_t *us, int64_t top_us)
{
	for (int hour = 0; hour < STATUS_HOURS; hour++) {
		bool joined = hour > 0 && us[hour - 1] > 0;

		if (us[hour] > 0)
			markup_put(out, joined ? "L%d %d" : "M%d %dh0", 2 * hour + 1,
				HEIGHT - (int)((us[hour] * HEIGHT + top_us / 2) / top_us));
	}
}

static void put_hours(struct html_writer *p)
{
	int64_t from_s = p->v->past->hours_from_s;

	html_time(p, "<div class=t>%s", from_s * 1000, words_clock);
	html_time(p, "%s</div>", (from_s + STATUS_HOURS * HOUR_S) * 1000, words_clock);
}

void graph_put(struct html_writer *p, size_t component)
{
	struct buf *out = p->out;
	const struct view *v = p->v;
	const int64_t *us = v->past->component[component].response_us;
	const struct words *w = words_of(v);
	char least[TIME_SIZE], most[TIME_SIZE], text[TIME_SIZE];
	int64_t least_us = INT64_MAX, most_us = 0, latest_us = 0;

	if (!v->component[component].has_graph)
		return;
	for (size_t hour = 0; hour < STATUS_HOURS; hour++) {
		if (us[hour] == 0)
			continue;
		latest_us = us[hour];
		least_us = latest_us < least_us ? latest_us : least_us;
		most_us = latest_us > most_us ? latest_us : most_us;
	}
	if (v->past->hours_unread || most_us == 0) {
		markup_put(out, "<p class=r>%s</p>",
			v->past->hours_unread ? w->response_unread : w->response_none);
		return;
	}
	markup_put(out, "<figure class=r><figcaption>");
	markup_fill(out, w->response_latest, format_us(text, v, latest_us), NULL);
	markup_put(out,
		"</figcaption><small aria-hidden=true>%s</small><small aria-hidden=true>0</small>"
		"<svg viewBox=\"0 0 %d %d\" preserveAspectRatio=none role=img aria-label=\"",
		format_us(text, v, top_of(most_us)), 2 * STATUS_HOURS, HEIGHT);
	markup_fill(
		out, w->response_range, format_us(least, v, least_us), format_us(most, v, most_us));
	markup_put(out, "\"><path d=\"");
	put_line(out, us, top_of(most_us));
	markup_put(out, "\"/></svg>");
	put_hours(p);
	markup_put(out, "</figure>");
}
