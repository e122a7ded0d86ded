// SPDX-License-Identifier: MIT
#include "coordinator/statuspages/news.h"

#include "coordinator/statuspages/markup.h"

#define TEXT_MAX_BYTES 65536
#define UPDATES_MAX    10 /* in one mail; the page has the others */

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
	return json_pack("{s:{}, s:o}", "down", "notices", count_updates(page));
}

/* The first heading is the subject, too. */
static void add_heading(struct news *news, const char *format, const char *name)
{
	if (news->n++ == 0)
		markup_fill(&news->subject, format, name, NULL);
	markup_fill(&news->text, format, name, NULL);
	markup_put(&news->text, "\n");
}

/* Only checks end an outage: it lasts while the component is unknown, paused or in maintenance. */
static void add_component(
	struct news *news, const struct view *v, const struct view_component *c, bool was_down)
{
	const struct words *w = words_of(v);
	bool down = c->condition == BROKEN || (was_down && c->condition > SLOW);

	if (down)
		json_object_set_new(json_object_get(news->announced, "down"), c->name, json_true());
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

static void add_notices(struct news *news, const struct view *v, const json_t *counts)
{
	const struct status_notice *notice = v->page->notices.item;
	size_t left = UPDATES_MAX;
	char id[ID_TEXT_SIZE];

	for (size_t i = v->page->notices.n; i-- > 0;) {
		const struct status_text *text = notice[i].texts.item;
		size_t known = (size_t)json_integer_value(
			json_object_get(counts, id_format(&notice[i].id, id)));
		if (known >= notice[i].texts.n)
			continue;
		add_heading(news,
			notice[i].ended_wall_ms != UNSET ? words_of(v)->resolved
			: known > 0                      ? words_of(v)->updated
							 : "%s",
			notice[i].title);
		for (size_t k = notice[i].texts.n; left > 0 && k-- > known; left--) {
			words_time(&news->text, v, text[k].at_wall_ms);
			markup_put(&news->text, "\n%s\n\n", text[k].text);
		}
	}
}

void news_collect(const struct view *v, const json_t *announced, struct news *out)
{
	const json_t *down = json_object_get(announced, "down");

	*out = (struct news){.announced = news_baseline(v->page)};
	buf_init(&out->subject, 1024);
	buf_init(&out->text, TEXT_MAX_BYTES);
	markup_put(&out->subject, "[%s] ", v->title);
	/* Outages come first, so that the subject never announces a recovery beside a new outage. */
	for (int broken = 1; broken >= 0; broken--)
		for (size_t i = 0; i < v->n; i++)
			if ((v->component[i].condition == BROKEN) == broken)
				add_component(out, v, &v->component[i],
					json_object_get(down, v->component[i].name) != NULL);
	add_notices(out, v, json_object_get(announced, "notices"));
	if (out->n > 1)
		markup_put(&out->subject, " (+%zu)", out->n - 1);
	markup_put(&out->text, "%s\n", v->url);
}

void news_clear(struct news *news)
{
	buf_clear(&news->subject);
	buf_clear(&news->text);
	json_decref(news->announced);
}
