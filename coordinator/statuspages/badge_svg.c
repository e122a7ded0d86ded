// SPDX-License-Identifier: MIT
/* Draws the badges of a page and of its components. */
#include "coordinator/statuspages/files.h"
#include "coordinator/statuspages/markup.h"

#include "proto/base/utf8.h"

#include <stdio.h>

#define GOOD_HUNDREDTHS 9900 /* of a percent of uptime */
#define POOR_HUNDREDTHS 9500

/* About how wide TEXT is at 11 px. The browser is told to keep to it. */
static int width_of(const char *text)
{
	int width = 0;
	uint32_t c;

	for (; *text; text += utf8_decode(text, &c))
		width += (unsigned char)*text < 0x80 ? 7 : 12;
	return width;
}

/* Like the page, the badge says by itself that it is old. LABEL may be a user's text, but VALUE is
 * ours. */
static void draw(struct buf *out, const struct view *v, const char *label, const char *value,
	enum condition colour)
{
	static const char *const colours[] = {
		"#006a6e", "#8a4e00", "#565c66", "#5a45b8", "#565c66", "#a50028"};
	int left = width_of(label) + 12, right = width_of(value) + 12;

	markup_put(out,
		"<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"%d\" height=\"20\" role=\"img\" ",
		left + right);
	markup_between(out, "aria-label=\"", label, ": ");
	markup_put(out, "%s\">", value);
	markup_between(out, "<title>", label, ": ");
	markup_put(out, "%s, ", value);
	words_time(out, v, v->now_wall_ms);
	markup_put(out,
		"</title><style>.o{visibility:hidden;animation:o 0s 300s forwards}.stale "
		".o,.stale.o{animation-delay:0s}@keyframes o{to{visibility:visible}}</style><g "
		"font-family=\"Verdana,Noto Sans CJK JP,sans-serif\" font-size=\"11\" "
		"fill=\"#fff\" text-anchor=\"middle\"><path fill=\"#33383f\" d=\"M0 "
		"0h%dv20H0z\"/><text x=\"%d\" y=\"14\" textLength=\"%d\">",
		left, left / 2, left - 12);
	markup_text(out, label);
	markup_put(out,
		"</text><path fill=\"%s\" d=\"M%d 0h%dv20H%dz\"/><text x=\"%d\" y=\"14\" "
		"textLength=\"%d\">%s</text>",
		colours[colour], left, right, left, left + right / 2, right - 12, value);
	markup_put(out,
		"<g class=\"o\"><path fill=\"#565c66\" d=\"M%d 0h%dv20H%dz\"/><text x=\"%d\" "
		"y=\"14\">%s</text></g></g></svg>\n",
		left, right, left, left + right / 2, words_of(v)->old_badge);
}

static const char *badge_state(const struct view *v, const struct words *w)
{
	bool partly = true;

	for (size_t i = 0; i < v->n; i++) {
		if (v->worst == SLOW && v->component[i].fails_requests)
			return w->badge_failing;
		partly &= v->component[i].condition != v->worst || v->component[i].partly;
	}
	return (partly ? w->badge_partly : w->badge)[v->worst];
}

void status_badge_write(struct buf *out, const struct view *v)
{
	const struct words *w = words_of(v);

	if (view_has_reported(v, NULL))
		draw(out, v, w->status, w->reported, SLOW);
	else
		draw(out, v, w->status, badge_state(v, w), v->worst);
}

void status_component_badge_write(struct buf *out, const struct view *v, size_t component)
{
	const struct view_component *c = &v->component[component];
	const struct words *w = words_of(v);

	if (view_is_reported(v, component))
		draw(out, v, c->name, w->reported, SLOW);
	else
		draw(out, v, c->name, (c->partly ? w->partly : w->condition)[c->condition],
			c->condition);
}

static enum condition colour_of(int hundredths)
{
	if (hundredths < 0)
		return UNKNOWN;
	return hundredths >= GOOD_HUNDREDTHS   ? WORKS
	       : hundredths >= POOR_HUNDREDTHS ? SLOW
					       : BROKEN;
}

void status_uptime_badge_write(struct buf *out, const struct view *v, size_t component, int days)
{
	int hundredths = v->past->known ? view_availability(v, component, (size_t)days) : -1;
	struct buf label, value;
	char number[16];

	buf_init(&label, STATUS_FILE_MAX_BYTES);
	buf_init(&value, STATUS_FILE_MAX_BYTES);
	snprintf(number, sizeof(number), "%d", days);
	markup_fill(&label, words_of(v)->badge_days, v->component[component].name, number);
	words_uptime(&value, v, hundredths);
	draw(out, v, buf_text(&label), buf_text(&value), colour_of(hundredths));
	buf_clear(&label);
	buf_clear(&value);
}
