// SPDX-License-Identifier: MIT
#include "coordinator/registry/status_pages/status_notice.h"

#include "coordinator/registry/status_pages/status_incident.h"
#include "coordinator/registry/status_pages/status_page.h"
#include "proto/base/clock.h"
#include "proto/base/lists.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"
#include "proto/base/text.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* The clock of a file's author may be a little ahead. */
#define AHEAD_MAX_MS 300000

#define COMPONENT_MAX_BYTES 80 /* of its name */

/* ---- reading */

static struct status_text *text_at(const struct status_notice *notice, size_t i)
{
	return (struct status_text *)notice->texts.item + i;
}

static struct status_notice *notice_at(const struct status_page *page, size_t i)
{
	ensure(page->notices.item);
	return (struct status_notice *)page->notices.item + i;
}

static bool is_open(const struct status_notice *notice)
{
	return notice->ended_wall_ms == UNSET;
}

static size_t count_bytes(const struct status_notice *notice)
{
	size_t bytes = 0;

	for (size_t i = 0; i < notice->texts.n; i++)
		bytes += strlen(text_at(notice, i)->text);
	return bytes;
}

/* An update that ends a notice by `ended` stores no stage. */
enum status_stage status_text_stage(const struct status_notice *notice, size_t i)
{
	return i + 1 == notice->texts.n && !is_open(notice) ? STAGE_RESOLVED
							    : text_at(notice, i)->stage;
}

enum status_stage status_notice_stage(const struct status_notice *notice)
{
	for (size_t i = notice->texts.n; i-- > 0;)
		if (status_text_stage(notice, i) != STAGE_NONE)
			return status_text_stage(notice, i);
	return STAGE_NONE;
}

int64_t status_notice_began_wall_ms(const struct status_notice *notice)
{
	return text_at(notice, 0)->at_wall_ms;
}

struct status_notice *status_notice_find(const struct status_page *page, const struct id *id)
{
	for (size_t i = 0; i < page->notices.n; i++)
		if (id_equal(&notice_at(page, i)->id, id))
			return notice_at(page, i);
	return NULL;
}

/* The unresolved notice with TITLE other than EXCEPT; NULL: there is none. */
static struct status_notice *find_open(
	const struct status_page *page, const char *title, const struct status_notice *except)
{
	for (size_t i = 0; i < page->notices.n; i++) {
		struct status_notice *notice = notice_at(page, i);
		if (notice != except && is_open(notice) && strcmp(notice->title, title) == 0)
			return notice;
	}
	return NULL;
}

static const struct status_component *find_component(
	const struct status_page *page, const char *name)
{
	const struct status_component *component = page->components.item;

	for (size_t i = 0; i < page->components.n; i++)
		if (strcmp(component[i].name, name) == 0)
			return &component[i];
	return NULL;
}

/* ---- the steps of all changes */

/* Appends a notice without updates. ID may be zero. */
static struct status_notice *add_notice(
	struct status_page *page, const struct id *id, const char *title)
{
	size_t i = page->notices.n++;

	page->notices.item = mem_resize(page->notices.item, i + 1, sizeof(struct status_notice));
	*notice_at(page, i) = (struct status_notice){.id = id_is_zero(id) ? id_new() : *id,
		.title = mem_strdup(title),
		.ended_wall_ms = UNSET,
		.stage = STAGE_NONE};
	return notice_at(page, i);
}

static void append(struct status_notice *notice, const struct status_text *given, bool ended)
{
	struct status_text text = {.at_wall_ms = given->at_wall_ms,
		.text = mem_strdup(given->text),
		.stage = given->stage,
		.format = given->format,
		.edited_wall_ms = UNSET};

	ensure(text.text != NULL); /* the schemas require it */
	if (!is_open(notice)) {
		text_at(notice, notice->texts.n - 1)->stage = STAGE_RESOLVED;
		ended |= text.stage == STAGE_NONE;
	}
	if (!ended && text.stage != STAGE_RESOLVED)
		notice->ended_wall_ms = UNSET;
	else if (is_open(notice))
		notice->ended_wall_ms = text.at_wall_ms;
	notice->texts.item = mem_resize(notice->texts.item, notice->texts.n + 1, sizeof(text));
	*text_at(notice, notice->texts.n++) = text;
}

/* Sets the stage of update I, and the end of NOTICE to the first update from which on it stays
 * resolved. */
static void restage(struct status_notice *notice, size_t i, enum status_stage stage)
{
	size_t last = notice->texts.n - 1;

	text_at(notice, last)->stage = status_text_stage(notice, last);
	text_at(notice, i)->stage = stage;
	notice->ended_wall_ms = UNSET;
	for (size_t k = 0; k <= last; k++) {
		const struct status_text *text = text_at(notice, k);
		if (text->stage == STAGE_RESOLVED && is_open(notice))
			notice->ended_wall_ms = text->at_wall_ms;
		else if (text->stage != STAGE_RESOLVED && text->stage != STAGE_NONE)
			notice->ended_wall_ms = UNSET;
	}
}

/* Gives update I the members of GIVEN that are set. */
static void revise(struct status_notice *notice, size_t i, const struct status_text *given,
	int64_t now_wall_ms)
{
	struct status_text *text = text_at(notice, i);

	if (given->text && strcmp(given->text, text->text) != 0) {
		mem_set(&text->text, given->text);
		text->edited_wall_ms = now_wall_ms;
	}
	if (given->format >= 0 && given->format != text->format) {
		text->format = given->format;
		text->edited_wall_ms = now_wall_ms;
	}
	if (given->stage != STAGE_NONE && given->stage != (int)status_text_stage(notice, i)) {
		restage(notice, i, given->stage);
		text->edited_wall_ms = now_wall_ms;
	}
}

static void reject_unknown_component(
	const struct status_page *page, const char *name, const char *path, struct problems *p)
{
	const struct status_component *component = page->components.item;
	char *names = mem_strdup("");

	for (size_t i = 0; i < page->components.n; i++)
		mem_append(&names, "%s%s", i > 0 ? ", " : "", component[i].name);
	problems_add_at(p, path, "components", "the page has no component '%.80s'; accepted: %s",
		name, names);
	free(names);
}

/* A notice may keep a component that was removed from the page. HISTORY: it may also get one. */
static void set_components(const struct status_page *page, struct status_notice *notice,
	const struct strings *names, bool history, const char *path, struct problems *p)
{
	struct strings set = {0};

	for (size_t i = 0; i < names->n; i++) {
		const char *name = names->item[i];
		bool former = strings_have(&notice->components, name) ||
			      (history && *name && strlen(name) <= COMPONENT_MAX_BYTES);
		if (!find_component(page, name) && !former)
			reject_unknown_component(page, name, path, p);
		else if (!strings_have(&set, name))
			strings_add(&set, mem_strdup(name));
	}
	strings_clear(&notice->components);
	notice->components = set;
}

/* The rules for a NOTICE that was changed. WAS_OPEN: it was unresolved before, so no limit may keep
 * it from being resolved. */
static void check_notice(const struct status_page *page, const struct status_notice *notice,
	bool was_open, const char *path, struct problems *p)
{
	size_t open = 0;

	for (size_t i = 0; i < page->notices.n; i++)
		open += is_open(notice_at(page, i));
	if (is_open(notice) && !was_open && open > STATUS_NOTICES_OPEN)
		problems_add_at(p, path, "title",
			"the page has reached the limit of %d unresolved notices; resolve one first",
			STATUS_NOTICES_OPEN);
	if (is_open(notice) && find_open(page, notice->title, notice))
		problems_add_at(p, path, "title", "another unresolved notice has the title '%s'",
			notice->title);
	if (notice->texts.n > (size_t)STATUS_TEXTS_MAX + !is_open(notice))
		problems_add_at(p, path, "text",
			"the notice has reached the limit of %d updates; resolve it, and post a new one",
			STATUS_TEXTS_MAX);
	if (count_bytes(notice) >
		(size_t)STATUS_NOTICE_MAX_BYTES + (is_open(notice) ? 0 : STATUS_TEXT_MAX_BYTES))
		problems_add_at(p, path, "text",
			"the updates of the notice would have more than %d bytes; shorten one, or resolve it and post a new one",
			STATUS_NOTICE_MAX_BYTES);
}

/* No notice is ever dropped to make room, since that would break its URL. */
static void check_page_limits(const struct status_page *page, const char *path, struct problems *p)
{
	size_t texts = 0, bytes = 0;

	for (size_t i = 0; i < page->notices.n; i++) {
		texts += notice_at(page, i)->texts.n;
		bytes += count_bytes(notice_at(page, i));
	}
	if (bytes > STATUS_PAGE_MAX_BYTES)
		problems_add_at(p, path, "text",
			"the updates of the page would have more than %d bytes; remove an old notice first",
			STATUS_PAGE_MAX_BYTES);
	if (page->notices.n > STATUS_NOTICES_MAX || texts > STATUS_TEXTS_PAGE_MAX)
		problems_add_at(p, path, "title",
			"the page has reached the limit of %d notices or %d updates; remove an old notice first",
			STATUS_NOTICES_MAX, STATUS_TEXTS_PAGE_MAX);
}

/* ---- the API */

static bool has_components(const json_t *in)
{
	const json_t *value = json_object_get(in, "components");

	return value && !json_is_null(value);
}

/* The notice that NOTE is for, which may be a new one; NULL after adding a problem. */
static struct status_notice *notice_of(
	struct status_page *page, const struct status_note *note, struct problems *p)
{
	struct status_notice *notice;
	char id[ID_TEXT_SIZE];

	if (!note->title == id_is_zero(&note->notice)) {
		problems_add(p, "title", "either a title or the id of a notice is required");
		return NULL;
	}
	if (note->title) {
		notice = find_open(page, note->title, NULL);
		return notice ? notice : add_notice(page, &note->notice, note->title);
	}
	notice = status_notice_find(page, &note->notice);
	if (!notice)
		problems_add(p, "notice", "there is no notice '%s' on the page",
			id_format(&note->notice, id));
	return notice;
}

void status_notice_post(
	struct status_page *page, const json_t *in, int64_t now_wall_ms, struct problems *p)
{
	struct status_notice *notice = NULL;
	struct status_note note = {0};

	if (schema_decode(&status_note_schema, SCHEMA_STRICT, in, &note, p) == 0)
		notice = notice_of(page, &note, p);
	if (notice && note.ended && note.text.stage != STAGE_NONE &&
		note.text.stage != STAGE_RESOLVED)
		problems_add(p, "stage", "'%s' contradicts ended; accepted with it: resolved",
			status_stage_names[note.text.stage]);
	if (notice) {
		bool was_open = notice->texts.n > 0 && is_open(notice);
		note.text.at_wall_ms = now_wall_ms;
		append(notice, &note.text, note.ended);
		if (has_components(in))
			set_components(page, notice, &note.components, false, "", p);
		check_notice(page, notice, was_open, "", p);
		if (!was_open)
			check_page_limits(page, "", p);
	}
	schema_clear(&status_note_schema, &note);
}

static void edit_update(struct status_notice *notice, const struct status_note *note,
	int64_t now_wall_ms, struct problems *p)
{
	bool given = note->text.text || note->text.format >= 0 || note->text.stage != STAGE_NONE;

	if (note->update > (int64_t)notice->texts.n || (given && note->update < 1))
		problems_add(p, "update", "the number of an update is required; accepted: 1 to %zu",
			notice->texts.n);
	else if (given)
		revise(notice, (size_t)note->update - 1, &note->text, now_wall_ms);
	else if (note->update > 0)
		problems_add(p, "update", "has no effect without a text, a format or a stage");
}

void status_notice_edit(struct status_page *page, struct status_notice *notice, const json_t *in,
	int64_t now_wall_ms, struct problems *p)
{
	bool was_open = is_open(notice);
	size_t bytes = count_bytes(notice);
	struct status_note note = {0};

	if (schema_decode(&status_edit_schema, SCHEMA_STRICT, in, &note, p) == 0) {
		if (note.title)
			mem_set(&notice->title, note.title);
		if (has_components(in))
			set_components(page, notice, &note.components, false, "", p);
		edit_update(notice, &note, now_wall_ms, p);
		check_notice(page, notice, was_open, "", p);
		if (!was_open && (is_open(notice) || count_bytes(notice) > bytes))
			check_page_limits(page, "", p);
	}
	schema_clear(&status_edit_schema, &note);
}

void status_notice_remove(struct status_page *page, struct status_notice *notice)
{
	size_t after = --page->notices.n - (size_t)(notice - notice_at(page, 0));

	schema_clear(&status_notice_schema, notice);
	memmove(notice, notice + 1, after * sizeof(*notice));
}

/* ---- renamed components */

static bool select_alike(const struct coverage *a, const struct coverage *b)
{
	bool same = strings_same(&a->monitors, &b->monitors) &&
		    strings_same(&a->services, &b->services) && a->labels.n == b->labels.n;

	for (size_t i = 0; same && i < a->labels.n; i++)
		same = text_same(
			pairs_value(&b->labels, a->labels.item[i].name), a->labels.item[i].value);
	return same;
}

/* Components have no id. One was renamed if its name is gone, and a new name selects the same
 * monitors. NULL: NAME was not. */
static const char *new_name(
	const struct status_page *page, const struct status_page *old, const char *name)
{
	const struct status_component *was = find_component(old, name),
				      *component = page->components.item;

	if (!was || find_component(page, name))
		return NULL;
	for (size_t i = 0; i < page->components.n; i++)
		if (!find_component(old, component[i].name) &&
			select_alike(&was->about, &component[i].about))
			return component[i].name;
	return NULL;
}

void status_notices_follow_renames(struct status_page *page, const struct status_page *old)
{
	for (size_t i = 0; i < page->notices.n; i++) {
		struct strings *names = &notice_at(page, i)->components;
		for (size_t k = 0; k < names->n; k++) {
			const char *name = new_name(page, old, names->item[k]);
			if (name && !strings_have(names, name))
				mem_set(&names->item[k], name);
		}
	}
}

/* ---- files */

/* The notice that GIVEN describes, which may be a new one. */
static struct status_notice *notice_for(struct status_page *page, const struct status_notice *given)
{
	for (size_t i = 0; i < page->notices.n; i++)
		if (status_incident_is(given, notice_at(page, i)))
			return notice_at(page, i);
	return add_notice(page, &given->id, given->title);
}

/* Moves NOTICE to its place in the order of time. */
static void sort_in(struct status_page *page, struct status_notice *notice)
{
	struct status_notice moved = *notice, *first = notice_at(page, 0),
			     *last = notice_at(page, page->notices.n - 1);
	int64_t began_wall_ms = status_notice_began_wall_ms(notice);

	for (; notice > first && status_notice_began_wall_ms(notice - 1) > began_wall_ms; notice--)
		*notice = notice[-1];
	for (; notice < last && status_notice_began_wall_ms(notice + 1) < began_wall_ms; notice++)
		*notice = notice[1];
	*notice = moved;
}

/* The number of an update never changes, because subscribers are notified of those after the last
 * known one. */
static void merge_update(struct status_notice *notice, const struct status_text *given,
	int64_t now_wall_ms, const char *path, struct problems *p)
{
	size_t i = 0;
	char at[TIME_TEXT_SIZE];

	while (i < notice->texts.n && text_at(notice, i)->at_wall_ms < given->at_wall_ms)
		i++;
	if (i == notice->texts.n)
		append(notice, given, false);
	else if (text_at(notice, i)->at_wall_ms == given->at_wall_ms)
		revise(notice, i, given, now_wall_ms);
	else
		problems_add_at(p, path, "updates",
			"the new update of %s is older than the incident's newest update",
			time_format(given->at_wall_ms, at));
}

/* Whether incident I of the list GIVEN can be merged. */
static bool check_incident(const struct status_notice *given, size_t i, int64_t now_wall_ms,
	const char *path, struct problems *p)
{
	size_t before = p->total, n = given[i].texts.n;
	char at[TIME_TEXT_SIZE];

	if (n == 0) {
		problems_add_at(p, path, "updates", "an incident needs at least one update");
		return false;
	}
	for (size_t k = 0; k < n; k++) {
		int64_t at_wall_ms = text_at(&given[i], k)->at_wall_ms;
		if (at_wall_ms > now_wall_ms + AHEAD_MAX_MS ||
			(k > 0 && at_wall_ms <= text_at(&given[i], k - 1)->at_wall_ms))
			problems_add_at(p, path, "updates",
				"%s is not accepted; accepted: a time after that of the previous update, and not in the future",
				time_format(at_wall_ms, at));
	}
	for (size_t k = 0; k < i; k++)
		if (status_incident_is(&given[i], &given[k]))
			problems_add_at(p, path, "id",
				"the list has this incident twice; two that begin at the same time need different ids");
	return p->total == before;
}

void status_notices_merge(struct status_page *page, int64_t now_wall_ms, struct problems *p)
{
	struct status_notice *given = page->incidents.item;
	bool grown = false;
	char path[40];

	status_incidents_identify(page, p);
	for (size_t i = 0; i < page->incidents.n; i++) {
		snprintf(path, sizeof(path), "incidents[%zu]", i);
		if (!check_incident(given, i, now_wall_ms, path, p))
			continue;
		struct status_notice *notice = notice_for(page, &given[i]);
		size_t n = notice->texts.n, bytes = count_bytes(notice);
		bool was_open = n > 0 && is_open(notice);
		mem_set(&notice->title, given[i].title);
		status_incident_correct_times(notice, &given[i], now_wall_ms, path, p);
		for (size_t k = 0; k < given[i].texts.n; k++)
			merge_update(notice, text_at(&given[i], k), now_wall_ms, path, p);
		set_components(page, notice, &given[i].components, !is_open(notice), path, p);
		check_notice(page, notice, was_open, path, p);
		grown |= !was_open &&
			 (is_open(notice) || notice->texts.n > n || count_bytes(notice) > bytes);
		sort_in(page, notice);
	}
	if (grown)
		check_page_limits(page, path, p);
	for (size_t i = 0; i < page->incidents.n; i++)
		schema_clear(&status_incident_schema, &given[i]);
	free(given);
	page->incidents = (struct list){0};
}
