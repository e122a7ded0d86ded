// SPDX-License-Identifier: MIT
/* The incidents of status pages, which the API calls notices. Each change responds with the whole
 * page. */
#include "coordinator/api/status_pages.h"

#include "coordinator/alerts/shown_cause.h"
#include "coordinator/explain/json.h"
#include "coordinator/statuspages/notices.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"

#include <stdlib.h>

/* A copy of the page in the path for the caller to change; NULL after responding. */
static struct status_page *copy_page(struct api_request *r)
{
	const struct status_page *page = object_of_path(r);

	return page ? object_copy(&status_page_type, page) : NULL;
}

/* The notice in the path; NULL after responding, and then PAGE is freed. */
static struct status_notice *find_notice(struct api_request *r, struct status_page *page)
{
	struct status_notice *notice = NULL;
	char text[ID_TEXT_SIZE];
	struct id id;

	if (id_parse(r->params[1], &id) == -1)
		api_refuse(r, 404, "not-found", "the id of a notice is a UUID");
	else if (!(notice = status_notice_find(page, &id)))
		api_refuse(r, 404, "not-found", "there is no notice '%s' on the page",
			id_format(&id, text));
	if (!notice)
		object_free(&status_page_type, page);
	return notice;
}

/* Takes PAGE. */
static void save(struct api_request *r, struct status_page *page, struct problems *problems)
{
	if (problems->total)
		object_free(&status_page_type, page);
	if (problems->total || registry_replace(r->coordinator->registry, &status_page_type, page,
				       problems, object_stored_cb, r) == -1)
		reply_invalid(r, problems);
}

static void handle_post(struct api_request *r)
{
	struct status_page *page = copy_page(r);
	struct problems problems = {0};

	if (!page)
		return;
	status_notice_post(page, r->body, clock_wall_ms(), &problems);
	save(r, page, &problems);
}

static void handle_edit(struct api_request *r)
{
	struct status_page *page = copy_page(r);
	struct status_notice *notice = page ? find_notice(r, page) : NULL;
	struct problems problems = {0};

	if (!notice)
		return;
	status_notice_edit(page, notice, r->body, clock_wall_ms(), &problems);
	save(r, page, &problems);
}

static void handle_delete(struct api_request *r)
{
	struct status_page *page = copy_page(r);
	struct status_notice *notice = page ? find_notice(r, page) : NULL;
	struct problems problems = {0};

	if (!notice)
		return;
	status_notice_remove(page, notice);
	save(r, page, &problems);
}

/* M, and WITH_CAUSE the caller's other monitors that share its cause. The caller frees the
 * array. */
static const struct monitor **list_affected(
	const struct api_request *r, const struct monitor *m, bool with_cause, size_t *n)
{
	const struct coordinator *c = r->coordinator;
	const struct shown_cause cause = shown_cause_of_monitor(c->alerts, &m->id);
	const struct monitor **list = mem_array(1, sizeof(const struct monitor *));
	const struct registered *entry =
		with_cause && cause.type ? registry_next_monitor(c->registry, &(struct id){0})
					 : NULL;

	list[0] = m;
	for (*n = 1; entry; entry = registry_follow_monitor(c->registry, entry)) {
		if (&entry->m == m || !registry_owns(caller_scope(r), entry->m.organization))
			continue;
		const struct shown_cause other = shown_cause_of_monitor(c->alerts, &entry->m.id);
		if (!shown_cause_is_same(&cause, &other))
			continue;
		list = mem_resize(list, *n + 1, sizeof(const struct monitor *));
		list[(*n)++] = &entry->m;
	}
	return list;
}

static void handle_drafts(struct api_request *r)
{
	bool with_cause = false;
	const struct registered *entry =
		query_bool(r, "cause", &with_cause) ? find_monitor(r) : NULL;
	json_t *drafts, *draft;
	size_t n;

	if (!entry)
		return;
	const struct monitor **affected = list_affected(r, &entry->m, with_cause, &n);
	drafts = json_array();
	OBJECTS_FOREACH (
		r->coordinator->registry, &status_page_type, const struct status_page, page)
		if (object_is_owned(&status_page_type, page, caller_scope(r)) &&
			(draft = statuspages_draft(r->coordinator->statuspages, page, affected, n)))
			json_array_append_new(drafts, draft);
	free(affected);
	reply_list(r, drafts, NULL);
}

json_t *status_notices_open(struct api_request *r)
{
	json_t *out = json_array();

	OBJECTS_FOREACH (
		r->coordinator->registry, &status_page_type, const struct status_page, page) {
		const struct status_notice *notice = page->notices.item;
		if (!object_is_visible(&status_page_type, page, caller_scope(r)))
			continue;
		for (size_t i = 0; i < page->notices.n; i++)
			if (notice[i].ended_wall_ms == UNSET)
				json_array_append_new(out,
					json_pack("{s:o, s:s, s:s, s:s*, s:o}", "id",
						json_id(&notice[i].id), "title", notice[i].title,
						"page", page->name, "organization",
						page->organization, "started_at",
						json_time(
							status_notice_began_wall_ms(&notice[i]))));
	}
	return out;
}

// clang-format off
static const struct route routes[] = {
	{"POST", API_V1 "/status-pages/{page}/notices", "writeNotice", ROLE_RESPONDER, handle_post,
		.by_organization = true, .takes = "status_note", .body_max_bytes = BODY_LARGE_BYTES, .gives = "status_page",
		.statuses = "422 503", .view = &status_page_view,
		.summary = "Adds an update to the notice with this title or id, or creates the notice."},
	{"POST", API_V1 "/status-pages/{page}/notices/{notice}/edit", "editNotice", ROLE_RESPONDER, handle_edit,
		.by_organization = true, .takes = "status_edit", .body_max_bytes = BODY_LARGE_BYTES, .gives = "status_page",
		.statuses = "422 503", .view = &status_page_view,
		.summary = "Changes the title, the components or one update of a notice. Subscribers are not notified."},
	{"DELETE", API_V1 "/status-pages/{page}/notices/{notice}", "deleteNotice", ROLE_RESPONDER, handle_delete,
		.by_organization = true, .gives = "status_page", .statuses = "422 503", .view = &status_page_view,
		.summary = "Removes a notice with all its updates."},
	{"GET", API_V1 "/monitors/{monitor}/notice-drafts", "listNoticeDrafts", ROLE_RESPONDER, handle_drafts,
		.by_organization = true, .query = "cause", .gives = "[notice_draft]",
		.summary = "A proposed notice for each status page that shows the monitor, in the language of that page."},
	{0},
};
// clang-format on
const struct api_resource status_notices_resource = {"statuspages", routes};
