// SPDX-License-Identifier: MIT
#include "coordinator/statuspages/news.h"

#include "coordinator/statuspages/markdown.h"
#include "coordinator/statuspages/markup.h"
#include "coordinator/statuspages/notice_words.h"
#include "coordinator/statuspages/schedule_words.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define NEWS_HEADING "<h2 style=\"font-size:20px;line-height:1.3;margin:24px 0 8px\">"
#define UPDATES_MAX  10 /* in one mail; the page has the others */
#define NOTICES_MAX  20 /* the same */
#define PAST_MS      (INT64_C(3) * 86400000)

static json_t *count_updates(const struct status_page *page)
{
	const struct status_notice *notice = page->notices.item;
	json_t *out = json_object();
	char id[ID_TEXT_SIZE];

	for (size_t i = 0; i < page->notices.n; i++)
		json_object_set_new(out, id_format(&notice[i].id, id),
			json_integer((json_int_t)notice[i].texts.n));
	return out;
}

json_t *news_baseline(const struct status_page *page)
{
	return json_pack("{s:{}, s:{}, s:o}", "down", "planned", "notices", count_updates(page));
}

/* Brings the HTML up to the end of the text, as a paragraph. */
static void copy_text(struct news *news)
{
	const char *text = buf_text(&news->text) + news->copied_bytes;
	size_t n = strlen(text += strspn(text, "\n"));

	while (n > 0 && text[n - 1] == '\n')
		n--;
	news->copied_bytes = news->text.size_bytes;
	if (n == 0)
		return;
	char *paragraph = mem_strndup(text, n);
	markup_put(&news->html, "<p>");
	markdown_put_plain(&news->html, paragraph);
	markup_put(&news->html, "</p>");
	free(paragraph);
}

/* The first heading is the subject, too. */
static void add_heading(struct news *news, const char *format, const char *name)
{
	if (news->n++ == 0)
		markup_fill(&news->subject, format, name, NULL);
	copy_text(news);
	markup_fill(&news->text, format, name, NULL);
	markup_between(
		&news->html, NEWS_HEADING, buf_text(&news->text) + news->copied_bytes, "</h2>");
	markup_put(&news->text, "\n");
	news->copied_bytes = news->text.size_bytes;
}

/* The text gets the URL of the page's FILE, and the HTML a link with LABEL. */
static void add_link(struct news *news, const struct view *v, const char *file, const char *label)
{
	copy_text(news);
	markup_put(&news->text, "%s%s\n", v->url, file);
	markup_between(&news->html, "<p><a href=\"", v->url, file);
	markup_put(&news->html, "\">%s</a></p>", label);
	news->copied_bytes = news->text.size_bytes;
}

int64_t news_wait_ms(const struct monitor *m, int64_t wake_after_ms)
{
	if (m->alert.wake_after_ms != UNSET)
		wake_after_ms = m->alert.wake_after_ms;
	return wake_after_ms > m->alert.after_ms ? wake_after_ms : m->alert.after_ms;
}

/* An outage lasts while the component is unknown, paused or in maintenance, and while an open
 * incident names it. */
static void add_component(
	struct news *news, const struct view *v, const struct view_component *c, bool was_down)
{
	const struct words *w = words_of(v);
	size_t i = (size_t)(c - v->component);
	bool down = was_down ? c->condition > SLOW || view_has_incident(v, i, INT64_MAX)
			     : c->condition == BROKEN && (news->lasting >> i & 1);

	if (down)
		json_object_set_new(json_object_get(news->announced, "down"), c->name,
			json_integer(c->monitors_hash));
	if (down == was_down)
		return;
	add_heading(news,
		!down       ? w->recovered
		: c->partly ? w->outage_in_part
			    : w->outage_lasts,
		c->name);
	words_time(&news->text, v, c->since_wall_ms == UNSET ? v->now_wall_ms : c->since_wall_ms);
	markup_put(&news->text, "\n\n");
}

static bool shows_component(const struct view *v, const char *name)
{
	for (size_t i = 0; i < v->n; i++)
		if (strcmp(v->component[i].name, name) == 0)
			return true;
	return false;
}

/* Components have no id. C was renamed if it has the monitors of a name that is gone. */
static bool is_announced_down(const struct view *v, const struct view_component *c, json_t *down)
{
	const char *name;
	json_t *hash;

	json_object_foreach (down, name, hash)
		if (c->monitors_hash != 0 && json_integer_value(hash) == c->monitors_hash &&
			!shows_component(v, name))
			return true;
	return json_object_get(down, c->name) != NULL;
}

static void add_components(struct news *news, const struct view *v, json_t *down, bool broken)
{
	for (size_t i = 0; i < v->n; i++)
		if ((v->component[i].condition == BROKEN) == broken)
			add_component(news, v, &v->component[i],
				is_announced_down(v, &v->component[i], down));
}

static void add_update(
	struct news *news, const struct view *v, const struct status_notice *notice, size_t i)
{
	const struct status_text *text = (const struct status_text *)notice->texts.item + i;

	if (text->stage != STAGE_NONE)
		markup_put(&news->text, "%s · ", notice_words_stage(v, notice, i));
	words_time(&news->text, v, text->at_wall_ms);
	if (text->format != STATUS_FORMAT_MARKDOWN) {
		markup_put(&news->text, "\n%s\n\n", text->text);
		return;
	}
	copy_text(news);
	markup_put(&news->text, "\n");
	markdown_put_both(&news->html, &news->text, text->text);
	markup_put(&news->text, "\n");
	news->copied_bytes = news->text.size_bytes;
}

/* A file may bring incidents that were resolved long ago, which are no news. */
static bool is_past(const struct view *v, const struct status_notice *notice)
{
	return notice->ended_wall_ms != UNSET && v->now_wall_ms - notice->ended_wall_ms > PAST_MS;
}

/* KNOWN is the number of updates that subscribers already have. */
static const char *heading_of(
	const struct view *v, const struct status_notice *notice, size_t known)
{
	if (notice->ended_wall_ms != UNSET &&
		(known == 0 || status_text_stage(notice, known - 1) != STAGE_RESOLVED))
		return words_of(v)->resolved;
	return known > 0 ? words_of(v)->updated : "%s";
}

static void add_notices(struct news *news, const struct view *v, const json_t *counts)
{
	const struct status_notice *notice = v->page->notices.item;
	size_t left = UPDATES_MAX, left_bytes = STATUS_TEXT_MAX_BYTES, named = 0;
	char id[ID_TEXT_SIZE], name[NOTICE_FILE_SIZE];

	for (size_t i = v->page->notices.n; i-- > 0 && named < NOTICES_MAX;) {
		size_t known = (size_t)json_integer_value(
			json_object_get(counts, id_format(&notice[i].id, id)));
		if (known >= notice[i].texts.n || (known == 0 && is_past(v, &notice[i])))
			continue;
		named++;
		add_heading(news, heading_of(v, &notice[i], known), notice[i].title);
		const struct status_text *text = notice[i].texts.item;
		for (size_t k = notice[i].texts.n;
			left > 0 && k-- > known && strlen(text[k].text) <= left_bytes; left--) {
			left_bytes -= strlen(text[k].text);
			add_update(news, v, &notice[i], k);
		}
		notice_words_affected(&news->text, v, &notice[i]);
		if (notice[i].components.n > 0)
			markup_put(&news->text, "\n");
		add_link(
			news, v, notice_file_name(&notice[i], name), notice_words_of(v)->read_more);
		markup_put(&news->text, "\n");
	}
}

static void add_window(struct news *news, const struct view *v, const char *format,
	int64_t from_wall_ms, int64_t to_wall_ms)
{
	struct buf times;

	buf_init(&times, 256);
	words_span(&times, v, from_wall_ms, to_wall_ms);
	add_heading(news, format, buf_text(&times));
	buf_clear(&times);
}

static const struct maintenance *find_series(const struct view *v, const char *id)
{
	char text[ID_TEXT_SIZE];

	for (size_t i = 0; i < v->n_series; i++)
		if (strcmp(id_format(&v->series[i]->id, text), id) == 0)
			return v->series[i];
	return NULL;
}

/* The settings of MT whose change is news. */
static json_t *series_terms(const struct maintenance *mt)
{
	json_t *terms = json_pack("[s, s?, s, I, I, I]", mt->at, mt->zone, mt->announce,
		(json_int_t)mt->for_ms, (json_int_t)mt->from_wall_ms, (json_int_t)mt->to_wall_ms);

	for (size_t i = 0; i < mt->every.n; i++)
		json_array_append_new(terms, json_string(mt->every.item[i]));
	return terms;
}

/* KNOWN is what subscribers have of MT; NULL: nothing. */
static void add_series(
	struct news *news, const struct view *v, const struct maintenance *mt, const json_t *known)
{
	const struct words *w = words_of(v);
	char id[ID_TEXT_SIZE], *schedule = schedule_words(mt, v->japanese);
	json_t *terms = series_terms(mt);

	if (!json_equal(terms, json_object_get(known, "terms"))) {
		add_heading(news, known ? w->series_changed : w->series, schedule);
		markup_put(&news->text, "%s", w->series_next);
		words_span(&news->text, v, mt->window.from_wall_ms, mt->window.to_wall_ms);
		if (mt->to_wall_ms != UNSET) {
			markup_put(&news->text, "\n%s", w->series_until);
			words_time(&news->text, v, mt->to_wall_ms);
		}
		markup_put(&news->text, "\n%s\n\n", mt->announce);
	}
	/* Only a series with an end can be in its last window. */
	json_object_set_new(member_or_add(news->announced, "series", json_object),
		id_format(&mt->id, id),
		json_pack("{s:o, s:s, s:I}", "terms", terms, "schedule", schedule,
			"may_end_wall_ms",
			(json_int_t)(mt->to_wall_ms == UNSET ? UNSET : mt->window.from_wall_ms)));
	free(schedule);
}

/* An announced series is news again when it changes, or ends early. */
static void follow_series(struct news *news, const struct view *v, json_t *series)
{
	const char *id;
	json_t *known;

	json_object_foreach (series, id, known) {
		const struct maintenance *mt = find_series(v, id);
		int64_t end_wall_ms = member_int(known, "may_end_wall_ms");

		if (mt) {
			add_series(news, v, mt, known);
		} else if (end_wall_ms == UNSET || end_wall_ms > v->now_wall_ms) {
			add_heading(news, words_of(v)->series_cancelled,
				member_text_or_empty(known, "schedule"));
			markup_put(&news->text, "\n");
		}
	}
}

/* A window is news when it appears, or is moved or extended. That of a recurring maintenance
 * announces the whole series. */
static void add_planned(
	struct news *news, const struct view *v, const json_t *known, const json_t *series)
{
	for (size_t i = 0; i < v->n_planned; i++) {
		const struct planned *one = &v->planned[i];
		char id[ID_TEXT_SIZE], *key = mem_printf("%s/%" PRId64, id_format(&one->id, id),
					       one->from_wall_ms);
		json_t *span = json_pack(
			"[I, I]", (json_int_t)one->from_wall_ms, (json_int_t)one->to_wall_ms);
		const struct maintenance *mt = find_series(v, id);
		bool is_new = !json_equal(span, json_object_get(known, key)),
		     has_recurred = json_object_get(series, id) != NULL;

		if (mt && is_new && !has_recurred) {
			add_series(news, v, mt, NULL);
		} else if (!mt && (is_new || has_recurred)) {
			add_window(news, v, words_of(v)->planned_title, one->from_wall_ms,
				one->to_wall_ms);
			markup_put(&news->text, "%s\n\n", one->text);
		}
		json_object_set_new(json_object_get(news->announced, "planned"), key, span);
		free(key);
	}
}

/* A window that leaves the page before its start is cancelled, unless earlier ones may have taken
 * its place. */
static void add_cancelled(
	struct news *news, const struct view *v, json_t *known, const json_t *series)
{
	json_t *planned = json_object_get(news->announced, "planned"), *span;
	const char *key;

	json_object_foreach (known, key, span) {
		int64_t from_wall_ms = json_integer_value(json_array_get(span, 0));

		if (json_object_get(planned, key) || from_wall_ms <= v->now_wall_ms ||
			json_object_getn(series, key, strcspn(key, "/")))
			continue;
		if (v->n_planned == PLANNED_MAX &&
			from_wall_ms >= v->planned[PLANNED_MAX - 1].from_wall_ms) {
			json_object_set(planned, key, span);
			continue;
		}
		add_window(news, v, words_of(v)->planned_cancelled, from_wall_ms,
			json_integer_value(json_array_get(span, 1)));
		markup_put(&news->text, "\n");
	}
}

static void begin_news(struct news *out, const struct view *v)
{
	buf_init(&out->subject, 1024);
	buf_init(&out->text, STATUS_FILE_MAX_BYTES);
	buf_init(&out->html, STATUS_FILE_MAX_BYTES);
	markup_put(&out->subject, "[%s] ", v->title);
}

static void end_news(struct news *out, const struct view *v)
{
	if (out->n > 1) {
		char more[24];
		snprintf(more, sizeof(more), "%zu", out->n - 1);
		markup_fill(&out->subject, out->n == 2 ? words_of(v)->one_more : words_of(v)->more,
			more, NULL);
	}
	add_link(out, v, "", words_of(v)->back);
}

void news_collect(const struct view *v, uint32_t lasting, const json_t *announced, struct news *out)
{
	json_t *down = json_object_get(announced, "down"),
	       *series = json_object_get(announced, "series");

	*out = (struct news){.lasting = lasting, .announced = news_baseline(v->page)};
	begin_news(out, v);
	/* The subject never announces a recovery beside a new outage or incident. */
	add_components(out, v, down, true);
	add_notices(out, v, json_object_get(announced, "notices"));
	add_components(out, v, down, false);
	add_planned(out, v, json_object_get(announced, "planned"), series);
	follow_series(out, v, series);
	add_cancelled(out, v, json_object_get(announced, "planned"), series);
	end_news(out, v);
}

/* A series that has changed since ANNOUNCED is left to the next news. */
void news_recall_series(const struct view *v, const json_t *announced, struct news *out)
{
	char id[ID_TEXT_SIZE];

	*out = (struct news){.announced = json_object()};
	begin_news(out, v);
	for (size_t i = 0; i < v->n_series; i++) {
		const json_t *known = json_object_get(
			json_object_get(announced, "series"), id_format(&v->series[i]->id, id));
		json_t *terms = series_terms(v->series[i]);

		if (json_equal(terms, json_object_get(known, "terms")))
			add_series(out, v, v->series[i], NULL);
		json_decref(terms);
	}
	end_news(out, v);
}

void news_clear(struct news *news)
{
	buf_clear(&news->subject);
	buf_clear(&news->text);
	buf_clear(&news->html);
	json_decref(news->announced);
}
