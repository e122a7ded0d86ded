// SPDX-License-Identifier: MIT
/* The main file of a status page: the banner, and the order of the other parts. */
#include "coordinator/statuspages/html.h"

#include "coordinator/statuspages/assets.h"
#include "coordinator/statuspages/files.h"
#include "coordinator/statuspages/notice_words.h"

#include <stdio.h>

#define NAMED_MAX 5 /* components of a maintenance */

static void put_affected(struct html_writer *p, uint32_t components)
{
	const struct notice_words *w = notice_words_of(p->v);
	size_t n = 0;

	for (size_t i = 0; i < p->v->n; i++) {
		if (!(components >> i & 1) || n++ >= NAMED_MAX)
			continue;
		markup_put(p->out, "%s%s", n == 1 ? "<p class=in-facts>" : "",
			n == 1 ? w->affected : w->comma);
		markup_text(p->out, p->v->component[i].name);
	}
	if (n > NAMED_MAX)
		markup_put(p->out, " (+%zu)", n - NAMED_MAX);
	markup_put(p->out, "%s", n > 0 ? "</p>" : "");
}

static void put_maintenances(struct html_writer *p, bool ended)
{
	const struct planned *list = ended ? p->v->ended : p->v->planned;
	size_t n = ended ? p->v->n_ended : p->v->n_planned;

	for (const struct planned *one = list; one < list + n; one++) {
		bool running = !ended && one->from_wall_ms <= p->v->now_wall_ms;
		if (one == list)
			markup_put(p->out, "<section id=%s><h2>%s</h2>",
				ended ? "ended" : "planned",
				ended ? p->w->past_maintenance : p->w->planned);
		markup_put(p->out,
			"<div class=\"panel planned maintenance%s\"><div class=in-head><h3>",
			running ? " running" : "");
		html_span(p, one->from_wall_ms, one->to_wall_ms);
		markup_put(p->out, "</h3><span class=in-stage>%s</span>",
			ended     ? p->w->completed
			: running ? p->w->in_progress
				  : p->w->upcoming);
		if (p->less < OMIT_TEXTS)
			put_affected(p, one->components);
		markup_between(p->out, "</div><p>", one->text, "</p></div>");
	}
	markup_put(p->out, "%s", n > 0 ? "</section>\n" : "");
}

/* Of a single place nothing is said: there is no quorum. */
static void put_places(struct html_writer *p)
{
	char places[16];

	if (p->v->past->places < 2)
		return;
	snprintf(places, sizeof(places), "%d", p->v->past->places);
	markup_put(p->out, "%s", p->v->japanese ? "" : " ");
	markup_fill(p->out, p->w->checked, places, NULL);
}

/* The URL is absolute, so that the form of an exported page works, too. */
static void put_form(struct html_writer *p)
{
	markup_between(p->out,
		"<section id=subscribe class=panel><form method=post target=_top action=\"",
		p->v->url, "subscribe\">");
	markup_put(p->out,
		"<label for=email>%s</label><input id=email name=email type=email autocomplete=email maxlength=254 required><button>%s</button></form></section>\n",
		p->w->subscribe_label, p->w->subscribe);
}

static void put_banner(struct html_writer *p, const char *headline)
{
	markup_put(p->out, "<div id=banner class=%s>",
		condition_names[words_headline_notice(p->v) ? SLOW : p->v->worst]);
	markup_between(p->out, "<h1>", headline, "</h1><p>");
	html_time(p, p->w->as_of, p->v->now_wall_ms, words_time);
	put_places(p);
	markup_put(p->out, "</p></div>");
}

static void write_page(struct buf *out, const struct view *v, enum omission less)
{
	struct html_writer p = {.out = out, .v = v, .w = words_of(v), .less = less};
	struct buf headline;

	buf_init(&headline, 4096);
	words_headline(&headline, v);
	const struct frame frame = {.title = buf_text(&headline), .root = ""};
	frame_begin(&p, &frame);
	put_banner(&p, frame.title);
	notices_put_open(&p);
	put_maintenances(&p, false);
	components_put(&p);
	if (v->page->email_channel)
		put_form(&p);
	if (less < OMIT_GRAPHS)
		put_maintenances(&p, true);
	notices_put_earlier(&p);
	frame_end(&p, &frame);
	buf_clear(&headline);
}

void status_html_write(struct buf *out, const struct view *v)
{
	size_t style_bytes = 0;

	if (v->standalone) {
		assets_write_style(out, v);
		style_bytes = out->size_bytes;
	}
	for (enum omission less = 0; less < OMISSION_COUNT; less++) {
		buf_reset(out);
		write_page(out, v, less);
		if (out->size_bytes <= STATUS_HTML_MAX_BYTES + style_bytes)
			return;
	}
}
