// SPDX-License-Identifier: MIT
/* Incidents as HTML: on the main page, in a file of their own, and in the history. Their style is
 * in assets/incidents.css. */
#include "coordinator/statuspages/html.h"

#include "coordinator/calendar/recurrence.h"
#include "coordinator/statuspages/markdown.h"
#include "coordinator/statuspages/notice_words.h"
#include "coordinator/statuspages/notices.h"
#include "proto/base/mem.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define DAY_TITLES_MAX    3
#define EARLIER_MAX_MS    (INT64_C(14) * 86400000)
#define EXCERPT_MAX_BYTES 1000 /* of an update on the main page */
#define EARLIER_MAX       5
#define LATE_S            1800 /* people may report a short outage after its end */

/* ---- in the details of a day */

static bool overlaps(const struct status_notice *notice, int64_t from_s, int64_t to_s)
{
	return status_notice_began_wall_ms(notice) / 1000 < to_s &&
	       (notice->ended_wall_ms == UNSET || notice->ended_wall_ms / 1000 >= from_s);
}

/* A notice that names no components is taken to be about those that were down at its time, if the
 * day's outages are still known. */
static bool is_about(const struct view *v, const struct status_notice *notice, size_t component,
	int64_t from_s, int64_t to_s)
{
	const struct past_component *c = &v->past->component[component];
	bool known = false;

	if (notice->components.n > 0)
		return strings_have(&notice->components, v->component[component].name);
	for (const struct interval *o = c->outage; o < c->outage + c->n_outages; o++) {
		if (o->from_s >= to_s || o->to_s <= from_s)
			continue;
		if (overlaps(notice, o->from_s, o->to_s + LATE_S))
			return true;
		known = true;
	}
	return !known;
}

void notices_put_titles(struct html_writer *p, size_t component, int64_t from_s, int64_t to_s)
{
	const struct status_notice *notice = p->v->page->notices.item;

	for (size_t i = 0, n = 0; i < p->v->page->notices.n && n < DAY_TITLES_MAX; i++)
		if (overlaps(&notice[i], from_s, to_s) &&
			is_about(p->v, &notice[i], component, from_s, to_s)) {
			markup_between(p->out, " · ", notice[i].title, "");
			n++;
		}
}

/* ---- one incident */

static const char *class_of(enum status_stage stage)
{
	return stage == STAGE_NONE ? "plain" : status_stage_names[stage];
}

static void put_facts(struct html_writer *p, const struct status_notice *notice)
{
	const struct notice_words *w = notice_words_of(p->v);
	int64_t began_wall_ms = status_notice_began_wall_ms(notice);
	struct buf text;

	buf_init(&text, 8192);
	markup_put(p->out, "<p class=in-facts><span>");
	html_time(p, w->began, began_wall_ms, words_time);
	markup_put(p->out, "</span>");
	if (notice->ended_wall_ms - began_wall_ms >= 60000) {
		words_duration(&text, p->v, (notice->ended_wall_ms - began_wall_ms) / 60000 * 60);
		markup_put(p->out, " <span>");
		markup_fill(p->out, w->lasted, buf_text(&text), NULL);
		markup_put(p->out, "</span>");
	}
	if (notice->components.n > 0 && p->less < OMIT_TEXTS) {
		buf_reset(&text);
		notice_words_affected(&text, p->v, notice);
		markup_between(p->out, " <span>", buf_text(&text), "</span>");
	}
	markup_put(p->out, "</p>");
	buf_clear(&text);
}

/* Begins the article of NOTICE. The heading of level 1 is that of its own file, and every other one
 * links there. */
static void begin_notice(struct html_writer *p, const struct status_notice *notice, int level)
{
	const struct notice_words *w = notice_words_of(p->v);
	enum status_stage stage = status_notice_stage(notice);
	char name[NOTICE_FILE_SIZE];

	markup_put(p->out, "<article class=\"panel in in-%s\"><div class=in-head><h%d>",
		class_of(stage), level);
	if (level > 1)
		markup_put(p->out, "<a href=%s>", notice_file_name(notice, name));
	markup_between(p->out, "", notice->title, level > 1 ? "</a>" : "");
	markup_put(p->out, "</h%d><span class=in-stage>%s</span>", level,
		stage == STAGE_NONE ? w->ongoing : w->stage[stage]);
	put_facts(p, notice);
	markup_put(p->out, "</div>");
}

/* The start of TEXT, which the caller frees. It ends before a space or a character beyond ASCII, so
 * that no URL is cut. */
static char *excerpt(const char *text)
{
	int n = EXCERPT_MAX_BYTES;

	while (n > 0 && text[n] != ' ' && text[n] != '\n' && (unsigned char)text[n] < 0xc0)
		n--;
	return mem_printf("%.*s …", n, text);
}

static void put_update(
	struct html_writer *p, const struct status_notice *notice, size_t i, bool whole)
{
	const struct status_text *text = (const struct status_text *)notice->texts.item + i;
	char *start = whole || strlen(text->text) <= EXCERPT_MAX_BYTES ? NULL : excerpt(text->text);
	char name[NOTICE_FILE_SIZE];

	markup_put(p->out, "<li class=in-%s><p class=in-when><b>%s</b> ",
		class_of(status_text_stage(notice, i)), notice_words_stage(p->v, notice, i));
	html_time(p, "%s", text->at_wall_ms, words_clock);
	if (text->edited_wall_ms > 0)
		markup_put(p->out, " · %s", notice_words_of(p->v)->edited);
	markup_put(p->out, "</p>");
	if (text->format == STATUS_FORMAT_MARKDOWN)
		markdown_put(p->out, start ? start : text->text);
	else
		markup_between(p->out, "<p class=in-text>", start ? start : text->text, "</p>");
	if (start)
		markup_put(p->out, "<p><a href=%s>%s</a></p>", notice_file_name(notice, name),
			notice_words_of(p->v)->read_more);
	markup_put(p->out, "</li>");
	free(start);
}

/* Ends the article with the newest N updates, and with a link to the others. WHOLE: long ones are
 * not shortened. */
static void end_notice(
	struct html_writer *p, const struct status_notice *notice, size_t n, bool whole)
{
	char name[NOTICE_FILE_SIZE], count[24];

	markup_put(p->out, "%s", n > 0 ? "<ol class=in-line reversed>" : "");
	for (size_t i = 0; i < n; i++)
		put_update(p, notice, notice->texts.n - 1 - i, whole);
	markup_put(p->out, "%s", n > 0 ? "</ol>" : "");
	if (n > 0 && n < notice->texts.n) {
		snprintf(count, sizeof(count), "%zu", notice->texts.n);
		markup_put(p->out, "<p class=in-more><a href=%s>", notice_file_name(notice, name));
		markup_fill(p->out, notice_words_of(p->v)->all_updates, count, NULL);
		markup_put(p->out, "</a></p>");
	}
	markup_put(p->out, "</article>\n");
}

/* ---- on the main page */

void notices_put_open(struct html_writer *p)
{
	const struct status_notice *notice = p->v->page->notices.item;
	size_t shown = 0;

	for (size_t i = p->v->page->notices.n; i-- > 0;) {
		if (notice[i].ended_wall_ms != UNSET)
			continue;
		if (shown++ == 0)
			markup_put(p->out, "<section><h2>%s</h2>", notice_words_of(p->v)->open);
		begin_notice(p, &notice[i], 3);
		end_notice(p, &notice[i],
			p->less < OMIT_DAYS
				? notice[i].texts.n
				: p->less < OMIT_TEXTS || (p->less < OMIT_ALL_TEXTS && shown == 1),
			false);
	}
	markup_put(p->out, "%s", shown > 0 ? "</section>\n" : "");
}

/* On a page that would be too large, a resolved incident loses all its updates rather than all but
 * the last. */
void notices_put_earlier(struct html_writer *p)
{
	const struct notice_words *w = notice_words_of(p->v);
	const struct status_notice *notice = p->v->page->notices.item;
	size_t shown = 0;

	for (size_t i = p->v->page->notices.n;
		p->less < OMIT_GRAPHS && i-- > 0 && shown < EARLIER_MAX;) {
		if (notice[i].ended_wall_ms == UNSET ||
			p->v->now_wall_ms - notice[i].ended_wall_ms >= EARLIER_MAX_MS)
			continue;
		if (shown++ == 0)
			markup_put(p->out, "<section><h2>%s</h2>", w->past);
		begin_notice(p, &notice[i], 3);
		end_notice(p, &notice[i], p->less < OMIT_DAYS ? notice[i].texts.n : 0, false);
	}
	markup_put(p->out, "%s", shown > 0 ? "</section>\n" : "");
	if (p->v->page->notices.n > 0)
		markup_put(
			p->out, "<p class=in-links><a href=history.html>%s →</a></p>", w->history);
}

/* ---- files of their own */

static void begin_file(struct html_writer *p, const struct frame *frame, bool links_history)
{
	const struct notice_words *w = notice_words_of(p->v);

	frame_begin(p, frame);
	markup_put(p->out, "<p class=in-links><a href=./>← %s</a>", w->back);
	if (links_history)
		markup_put(p->out, " <a href=history.html>%s</a>", w->history);
	markup_put(p->out, "</p>");
}

void notice_html_write(struct buf *out, const struct view *v, const struct status_notice *notice)
{
	struct html_writer p = {.out = out, .v = v, .w = words_of(v)};
	const struct frame frame = {.title = notice->title, .root = "./"};

	begin_file(&p, &frame, true);
	begin_notice(&p, notice, 1);
	end_notice(&p, notice, notice->texts.n, true);
	frame_end(&p, &frame);
}

static void put_parts(struct html_writer *p, size_t part)
{
	const struct notice_words *w = notice_words_of(p->v);
	size_t parts = history_count_parts(p->v->page);
	char name[NOTICE_FILE_SIZE];

	if (parts == 1)
		return;
	markup_put(p->out, "<nav class=in-links aria-label=\"%s\">", w->pages);
	if (part > 0)
		markup_put(p->out, "<a href=%s>← %s</a> ", history_file_name(part - 1, name),
			w->newer);
	if (part + 1 < parts)
		markup_put(
			p->out, "<a href=%s>%s →</a>", history_file_name(part + 1, name), w->older);
	markup_put(p->out, "</nav>");
}

void history_html_write(struct buf *out, const struct view *v, size_t part)
{
	const struct status_notice *notice = v->page->notices.item;
	const struct frame frame = {.title = notice_words_of(v)->history, .root = "./"};
	struct html_writer p = {.out = out, .v = v, .w = words_of(v)};
	struct wall_time month = {0};

	begin_file(&p, &frame, false);
	markup_put(out, "<h1>%s</h1>", frame.title);
	for (size_t i = v->page->notices.n - part * NOTICES_IN_HISTORY, n = 0;
		i-- > 0 && n < NOTICES_IN_HISTORY; n++) {
		struct wall_time t = wall_time(v->zone, status_notice_began_wall_ms(&notice[i]));
		if (t.month != month.month || t.year != month.year) {
			markup_put(out, "%s<section><h2>", n > 0 ? "</section>" : "");
			notice_words_month(out, v, t.year, t.month);
			markup_put(out, "</h2>");
		}
		month = t;
		begin_notice(&p, &notice[i], 3);
		end_notice(&p, &notice[i], 0, false);
	}
	if (v->page->notices.n > 0)
		markup_put(out, "</section>");
	else
		markup_put(out, "<p class=in-facts>%s</p>", notice_words_of(v)->none);
	put_parts(&p, part);
	frame_end(&p, &frame);
}
