// SPDX-License-Identifier: MIT
#include "coordinator/registry/status_pages/status_incident.h"

#include "coordinator/registry/status_pages/status_page.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static struct status_text *text_at(const struct status_notice *notice, size_t i)
{
	return (struct status_text *)notice->texts.item + i;
}

/* NULL: NOTICE has no update of this time. */
static const struct status_text *find_text(const struct status_notice *notice, int64_t at_wall_ms)
{
	for (size_t i = 0; i < notice->texts.n; i++)
		if (text_at(notice, i)->at_wall_ms == at_wall_ms)
			return text_at(notice, i);
	return NULL;
}

static bool share_a_time(const struct status_notice *a, const struct status_notice *b)
{
	for (size_t i = 0; i < a->texts.n; i++)
		if (find_text(b, text_at(a, i)->at_wall_ms))
			return true;
	return false;
}

bool status_incident_is(const struct status_notice *given, const struct status_notice *other)
{
	if (!id_is_zero(&given->id))
		return id_equal(&given->id, &other->id);
	return given->texts.n > 0 && other->texts.n > 0 &&
	       status_notice_began_wall_ms(given) == status_notice_began_wall_ms(other);
}

/* LISTED says for each notice of PAGE whether the file has it. */
static void identify(struct status_page *page, size_t i, bool *listed, struct problems *p)
{
	struct status_notice *given = (struct status_notice *)page->incidents.item + i;
	const struct status_notice *notice = page->notices.item, *similar = NULL;
	char path[40], at[TIME_TEXT_SIZE], id[ID_TEXT_SIZE];

	for (size_t k = 0; k < page->notices.n; k++)
		if (status_incident_is(given, &notice[k]))
			return;
	for (size_t k = 0; k < page->notices.n; k++) {
		if (listed[k] || strcmp(given->title, notice[k].title) != 0)
			continue;
		if (share_a_time(given, &notice[k])) {
			given->id = notice[k].id;
			listed[k] = true;
			return;
		}
		if (strcmp(text_at(given, 0)->text, text_at(&notice[k], 0)->text) == 0)
			similar = &notice[k];
	}
	if (!similar)
		return;
	snprintf(path, sizeof(path), "incidents[%zu]", i);
	problems_add_at(p, path, "id",
		"an incident with this title and text began at %s; to correct its time, add id: %s; to add another, list both or use a new id",
		time_format(status_notice_began_wall_ms(similar), at), id_format(&similar->id, id));
}

void status_incidents_identify(struct status_page *page, struct problems *p)
{
	const struct status_notice *given = page->incidents.item, *notice = page->notices.item;
	bool *listed = mem_array(page->notices.n + 1, sizeof(*listed));

	for (size_t i = 0; i < page->incidents.n; i++)
		for (size_t k = 0; k < page->notices.n; k++)
			listed[k] |= status_incident_is(&given[i], &notice[k]);
	for (size_t i = 0; i < page->incidents.n; i++)
		if (id_is_zero(&given[i].id) && given[i].texts.n > 0)
			identify(page, i, listed, p);
	free(listed);
}

/* A file may omit updates, so an update that is stored with its time and text corrects no other
 * one. */
static bool corrects_time(
	const struct status_notice *notice, const struct status_notice *given, size_t i)
{
	const struct status_text *text = text_at(given, i),
				 *stored = find_text(notice, text->at_wall_ms);

	return strcmp(text->text, text_at(notice, i)->text) == 0 &&
	       !(stored && strcmp(text->text, stored->text) == 0);
}

static bool is_in_order(const struct status_notice *notice, size_t i)
{
	const struct status_text *text = text_at(notice, i);

	return (i == 0 || text[-1].at_wall_ms < text->at_wall_ms) &&
	       (i + 1 == notice->texts.n || text->at_wall_ms < text[1].at_wall_ms);
}

void status_incident_correct_times(struct status_notice *notice, const struct status_notice *given,
	int64_t now_wall_ms, const char *path, struct problems *p)
{
	size_t n = given->texts.n < notice->texts.n ? given->texts.n : notice->texts.n;
	int64_t ended_wall_ms = notice->ended_wall_ms;
	bool *moves = mem_array(n + 1, sizeof(*moves));
	char at[TIME_TEXT_SIZE];

	for (size_t i = 0; i < n; i++)
		moves[i] = corrects_time(notice, given, i);
	for (size_t i = 0; i < n; i++) {
		struct status_text *text = text_at(notice, i);
		if (!moves[i])
			continue;
		if (text->at_wall_ms == ended_wall_ms)
			notice->ended_wall_ms = text_at(given, i)->at_wall_ms;
		text->at_wall_ms = text_at(given, i)->at_wall_ms;
		text->edited_wall_ms = now_wall_ms;
	}
	for (size_t i = 0; i < n; i++)
		if (moves[i] && !is_in_order(notice, i))
			problems_add_at(p, path, "updates",
				"the corrected time %s would change the order of the incident's updates",
				time_format(text_at(notice, i)->at_wall_ms, at));
	free(moves);
}
