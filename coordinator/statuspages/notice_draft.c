// SPDX-License-Identifier: MIT
/* Proposes an incident for a monitor. Of the monitor, only its public state is read, so no internal
 * name or error can get in. */
#include "coordinator/statuspages/notices.h"

#include "coordinator/coordinator.h"
#include "coordinator/explain/json.h"
#include "coordinator/statuspages/mail_delays.h"
#include "coordinator/statuspages/markup.h"
#include "coordinator/statuspages/notice_words.h"
#include "coordinator/verdicts/verdicts.h"
#include "proto/base/json_edit.h"
#include "proto/base/lists.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>

#define NAMED_MAX 5 /* components in the text */

static enum draft_kind kind_of(struct coordinator *c, const struct monitor *m)
{
	int64_t since_wall_ms;
	enum monitor_state state = verdicts_public_state(c->verdicts, &m->id, &since_wall_ms);

	if (state == STATE_DOWN)
		return DRAFT_OUTAGE;
	return state == STATE_DEGRADED && !verdicts_is_partial(c->verdicts, &m->id) ? DRAFT_SLOW
										    : DRAFT_PROBLEM;
}

/* FORMAT with NAMES, or OTHERWISE if that would be longer than MAX_BYTES. */
static json_t *fill(const char *format, const char *names, size_t max_bytes, const char *otherwise)
{
	struct buf text;

	buf_init(&text, 8192);
	markup_fill(&text, format, names, NULL);
	json_t *out = json_string(text.size_bytes <= max_bytes ? buf_text(&text) : otherwise);
	buf_clear(&text);
	return out;
}

/* The newest unresolved notice about one of COMPONENTS, or with TITLE. One without components may
 * be about any of them. */
static json_t *open_json(
	const struct status_page *page, const struct strings *components, const char *title)
{
	const struct status_notice *notice = page->notices.item, *found = NULL;

	for (size_t i = 0; i < page->notices.n; i++) {
		if (notice[i].ended_wall_ms != UNSET)
			continue;
		if (strings_count_shared(&notice[i].components, components) > 0 ||
			strcmp(notice[i].title, title) == 0 ||
			(notice[i].components.n == 0 && (!found || found->components.n == 0)))
			found = &notice[i];
	}
	if (!found)
		return json_null();
	enum status_stage stage = status_notice_stage(found);
	return json_pack("{s:o, s:s, s:s?, s:o}", "id", json_id(&found->id), "title", found->title,
		"stage", stage == STAGE_NONE ? NULL : status_stage_names[stage], "components",
		json_strings(&found->components));
}

static json_t *draft_json(
	const struct view *v, const struct strings *components, enum draft_kind kind)
{
	const struct notice_words *w = notice_words_of(v);
	char *names = components->n > NAMED_MAX ? mem_strdup(w->several)
						: strings_join(components, w->comma);
	json_t *title = fill(w->title[kind], names, STATUS_TITLE_MAX_BYTES, w->short_title[kind]),
	       *open = open_json(v->page, components, json_string_value(title));
	json_t *out = json_pack("{s:s, s:s, s:o, s:o, s:s, s:o, s:o}", "page", v->page->name,
		"page_title", v->title, "title", title, "text",
		fill(w->text[kind], names, SIZE_MAX, NULL), "stage",
		status_stage_names[STAGE_INVESTIGATING], "components", json_strings(components),
		"open", open);

	json_object_set_new(out, "mailed", json_boolean(v->page->email_channel));
	free(names);
	return out;
}

json_t *statuspages_draft(struct statuspages *s, const struct status_page *page,
	const struct monitor *const *monitors, size_t n)
{
	const struct status_component *component = page->components.item;
	struct strings names = {0};
	enum draft_kind kind = DRAFT_PROBLEM;
	struct view v;

	for (size_t i = 0; i < page->components.n; i++)
		for (size_t k = 0; k < n; k++) {
			if (!status_component_has(page, &component[i], monitors[k]))
				continue;
			if (kind != DRAFT_OUTAGE)
				kind = kind_of(s->coordinator, monitors[k]);
			if (!strings_have(&names, component[i].name))
				strings_add(&names, mem_strdup(component[i].name));
		}
	if (names.n == 0)
		return NULL;
	view_begin(s, page, &v);
	json_t *out = draft_json(&v, &names, kind);
	mail_delays_describe(s, page, out);
	view_clear(&v);
	strings_clear(&names);
	return out;
}
