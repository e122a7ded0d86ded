// SPDX-License-Identifier: MIT
/*
 * Status pages: how people define them, with an API key; and what visitors get, without one.
 * Visitors get copies of files that are made once for all of them (coordinator/statuspages).
 */
#include "coordinator/api/status_pages.h"

#include "coordinator/statuspages/badges.h"
#include "coordinator/statuspages/mail_delays.h"
#include "coordinator/statuspages/markdown.h"
#include "coordinator/statuspages/notices.h"
#include "coordinator/statuspages/subscribers.h"
#include "proto/base/i18n.h"
#include "proto/base/json_edit.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "quorate/limits.h"

#include <stdlib.h>
#include <string.h>

#define NOTICE_FILES_MAX 100 /* in one response */

/* ---- a page as answers show it */

static json_t *markdown_json(const char *text)
{
	struct buf html;

	buf_init(&html, MARKDOWN_HTML_MAX_BYTES(strlen(text)));
	markdown_put(&html, text);
	json_t *out = json_string(buf_text(&html));
	buf_clear(&html);
	return out;
}

static void describe_notice(
	const struct status_notice *notice, const char *url, bool listed, json_t *out)
{
	const struct status_text *text = notice->texts.item;
	enum status_stage stage = status_notice_stage(notice);
	char name[NOTICE_FILE_SIZE];

	json_object_set_new(out, "url", json_sprintf("%s%s", url, notice_file_name(notice, name)));
	if (stage != STAGE_NONE)
		json_object_set_new(out, "stage", json_string(status_stage_names[stage]));
	for (size_t i = 0; i < notice->texts.n; i++) {
		json_t *update = json_array_get(json_object_get(out, "texts"), i);
		stage = status_text_stage(notice, i);
		if (stage != STAGE_NONE)
			json_object_set_new(
				update, "stage", json_string(status_stage_names[stage]));
		if (!listed && text[i].format == STATUS_FORMAT_MARKDOWN)
			json_object_set_new(update, "html", markdown_json(text[i].text));
	}
}

static json_t *page_json(struct api_request *r, const void *object, bool listed)
{
	const struct status_page *page = object;
	struct statuspages *s = r->coordinator->statuspages;
	const struct status_component *component = page->components.item;
	json_t *out = schema_encode(&status_page_schema, 0, page),
	       *components = json_object_get(out, "components");
	char *url = statuspages_url(s, page);

	for (size_t i = 0; i < page->components.n; i++) {
		struct coverage about = component[i].about;
		about.organization = page->organization;
		coverage_state_match(json_array_get(components, i));
		if (listed)
			continue;
		coverage_describe(r, &about, json_array_get(components, i));
		/* Clients send components back as they got them, and the schema refuses unknown
		 * members. */
		json_object_del(json_array_get(components, i), "covered");
		/* The components of a notice are names, which select no monitors. */
		if (json_is_object(json_array_get(json_object_get(r->body, "components"), 0)))
			coverage_describe_others(r, &about, json_array_get(components, i));
	}
	for (size_t i = 0; i < page->notices.n; i++)
		describe_notice((const struct status_notice *)page->notices.item + i, url, listed,
			json_array_get(json_object_get(out, "notices"), i));
	json_object_set_new(out, "url", json_string(url));
	free(url);
	if (!listed)
		mail_delays_describe(s, page, out);
	return out;
}

/* ---- changes */

static void handle_status_page_put(struct api_request *r)
{
	json_t *in = json_copy((json_t *)(uintptr_t)r->body);
	const char *name = json_string_value(json_object_get(in, "name"));
	struct problems problems = {0};

	if (json_is_object(in) && !name)
		json_object_set_new(in, "name", json_string(r->params[0]));
	if (name && strcmp(name, r->params[0]) != 0)
		problems_add(&problems, "name", "a status page cannot be renamed");
	if (problems.total)
		reply_invalid(r, &problems);
	else
		object_put(r, &(struct put){.type = &status_page_type, .in = in}, object_stored_cb);
	json_decref(in);
}

static void handle_status_page_move(struct api_request *r)
{
	const struct status_page *page = object_of_path(r);
	struct problems problems = {0};

	if (page && statuspages_move(r->coordinator->statuspages, page, &problems, object_stored_cb,
			    r) == -1)
		reply_invalid(r, &problems);
}

static void handle_status_page_badges(struct api_request *r)
{
	const struct status_page *page = object_of_path(r);

	if (page)
		reply_list(r, badges_list(r->coordinator->statuspages, page), NULL);
}

/* ---- files: somebody may have to wait until the past is read */

struct visitor {
	struct status_wait wait;
	struct api_request *r;
	void (*serve)(struct api_request *r);
};

static void visitor_free(void *arg)
{
	struct visitor *v = arg;

	status_wait_stop(&v->wait);
	free(v);
}

static void serve_again(void *arg)
{
	struct visitor *v = arg;

	v->serve(v->r);
}

/* Calls SERVE(r) when the files of PAGE are there. */
static void wait_for(
	struct api_request *r, const struct status_page *page, void (*serve)(struct api_request *r))
{
	struct visitor *v = r->context;

	if (!v) {
		v = api_keep(r, mem_alloc(sizeof(*v)), visitor_free);
		*v = (struct visitor){
			.wait = {.ready = serve_again, .arg = v}, .r = r, .serve = serve};
	}
	statuspages_wait(r->coordinator->statuspages, page, &v->wait);
}

/* ---- all files for another host */

static void serve_files(struct api_request *r)
{
	struct statuspages *s = r->coordinator->statuspages;
	const struct status_page *page = object_of_path(r);
	int64_t part;
	json_t *out;

	if (!page || !query_int(r, "part", 1, STATUS_NOTICES_MAX, 1, &part))
		return;
	if (!statuspages_file(s, page, STATUS_HTML)) {
		wait_for(r, page, serve_files);
		return;
	}
	out = json_object();
	for (int file = 0; file < STATUS_FILE_COUNT; file++)
		json_object_set_new(out, status_file_names[file],
			json_string(buf_text(
				&statuspages_file(s, page, (enum status_file)file)->text)));
	if (part == 1)
		badges_add_files(s, page, out);
	statuspages_add_notice_files(
		s, page, (size_t)(part - 1) * NOTICE_FILES_MAX, NOTICE_FILES_MAX, out);
	api_reply_json(r, 200, out);
}

/* ---- previews: the dashboard shows them in a frame, since its policy forbids HTML from strings */

static void handle_preview_create(struct api_request *r)
{
	const struct actor actor = api_actor(r);
	struct transaction *t = transaction_new(r->coordinator->registry, &actor);
	struct problems problems = {0};
	const struct staged *staged = transaction_put(
		t, &(struct put){.type = &status_page_type, .in = r->body}, &problems);
	char id[ID_TEXT_SIZE];

	if (staged) {
		id_format(
			&statuspages_add_preview(r->coordinator->statuspages, staged->now)->id, id);
		api_reply_json(r, 201, json_pack("{s:s}", "id", id));
	} else {
		reply_invalid(r, &problems);
	}
	transaction_free(t);
}

static void handle_preview_get(struct api_request *r)
{
	struct statuspages *s = r->coordinator->statuspages;
	struct id id;
	const struct status_page *page =
		id_parse(r->params[0], &id) == 0 ? statuspages_preview(s, &id) : NULL;

	if (!page || !object_is_visible(&status_page_type, page, caller_scope(r))) {
		reply_not_found(r, "preview");
		return;
	}
	const struct status_made *made = statuspages_file(s, page, STATUS_HTML);
	if (!made) {
		wait_for(r, page, handle_preview_get);
		return;
	}
	char *policy = status_standalone_policy(page, true);
	api_set_header(r, "Content-Security-Policy", policy);
	free(policy);
	api_reply_text(r, 200, status_file_types[STATUS_HTML], buf_text(&made->text));
}

/* ---- visitors */

static void set_headers(struct api_request *r, const struct status_page *page,
	const struct status_made *made, enum status_file file)
{
	char *policy =
		file == STATUS_HTML ? status_page_policy(r->coordinator->statuspages, page) : NULL;

	api_set_header(r, "Content-Security-Policy",
		policy ? policy : "default-src 'none'; style-src 'unsafe-inline'; img-src data:");
	free(policy);
	api_set_header(r, "Vary", "Accept-Encoding");
	if (page->hidden) {
		api_set_header(r, "Cache-Control", "private, no-store");
		api_set_header(r, "Referrer-Policy", "no-referrer");
		api_set_header(r, "X-Robots-Tag", "noindex");
	} else {
		bool lasts = made->version[0] && text_same(api_query(r, "v"), made->version);
		api_set_header(
			r, "Cache-Control", lasts ? "max-age=31536000, immutable" : "max-age=10");
		api_set_header(r, "ETag", made->etag);
	}
}

static void reply_copy(struct api_request *r, const char *type, const struct status_made *made)
{
	const char *accepted = api_header(r, "Accept-Encoding");
	bool packed = accepted && strstr(accepted, "gzip");
	const struct buf *from = packed ? &made->packed : &made->text;
	struct buf copy;

	buf_init(&copy, from->size_bytes);
	ensure(buf_add(&copy, from->data, from->size_bytes) == 0);
	if (packed)
		api_set_header(r, "Content-Encoding", "gzip");
	api_reply_parts(r, 200, type, &copy, 1);
}

static void serve_visitor(struct api_request *r)
{
	struct statuspages *s = r->coordinator->statuspages;
	const struct status_page *page = s ? statuspages_at(s, r->params[0]) : NULL;
	const char *known = api_header(r, "If-None-Match");
	const struct status_made *made = NULL;
	int file = r->params[1] ? name_index(status_file_names, r->params[1], -1) : STATUS_HTML;

	if (page && file < 0 && (made = statuspages_notice_file(s, page, r->params[1])))
		file = STATUS_HTML;
	int badge = page && file < 0 ? badges_find(page, r->params[1]) : -1;
	if (badge >= 0)
		file = STATUS_BADGE;
	if (!page || file < 0) {
		api_refuse(r, 404, "not-found", "there is no status page at this URL");
		return;
	}
	if (!made)
		made = badge >= 0 ? badges_file(s, page, badge)
				  : statuspages_file(s, page, (enum status_file)file);
	if (!made) {
		wait_for(r, page, serve_visitor);
		return;
	}
	set_headers(r, page, made, (enum status_file)file);
	if (known && !page->hidden && strstr(known, made->etag))
		api_reply_empty(r, 304);
	else
		reply_copy(r, status_file_types[file], made);
}

/* The addresses of the files are relative to the page's own, which ends with a slash. */
static void handle_status_address(struct api_request *r)
{
	if (r->coordinator->statuspages &&
		statuspages_at(r->coordinator->statuspages, r->params[0]))
		api_redirect(r, 301, mem_printf("%s/", r->params[0]));
	else
		serve_visitor(r);
}

const struct object_view status_page_view = {
	.type = &status_page_type, .to_json = page_json, .computed = {"warnings", "mail_delays"}};

static void handle_remove(struct api_request *r)
{
	struct problems problems = {0};
	const struct status_page *page;
	bool force;

	if (!query_bool(r, "force", &force) || !(page = object_of_path(r)))
		return;
	if (!force && object_is_owned(&status_page_type, page, caller_scope(r)))
		statuspages_refuse_loss(r->coordinator, page, &problems);
	if (problems.total > 0)
		reply_invalid(r, &problems);
	else
		object_delete(r);
}

// clang-format off
static const struct route routes[] = {
	{"GET", API_V1 "/status-pages", "listStatusPages", ROLE_VIEWER, object_list,
		.by_organization = true, .gives = "[status_page]", .view = &status_page_view,
		.summary = "The status pages of organizations, in the order of their names."},
	{"POST", API_V1 "/status-pages", "createStatusPage", ROLE_EDITOR, object_create, .by_organization = true, .query = "defaults",
		.takes = "status_page", .body_max_bytes = BODY_LARGE_BYTES, .gives = "status_page", .status = 201,
		.statuses = "422 503", .view = &status_page_view, .summary = "Creates a status page."},
	{"GET", API_V1 "/status-pages/{page}", "getStatusPage", ROLE_VIEWER, object_get, .by_organization = true,
		.gives = "status_page", .view = &status_page_view, .summary = "One status page, by name."},
	{"PUT", API_V1 "/status-pages/{page}", "setStatusPage", ROLE_EDITOR, handle_status_page_put, .by_organization = true,
		.takes = "status_page", .body_max_bytes = API_BODY_MAX_BYTES, .gives = "status_page", .statuses = "412 422 503",
		.view = &status_page_view, .summary = "Creates or replaces a status page; its notices and its URL are kept."},
	{"DELETE", API_V1 "/status-pages/{page}", "deleteStatusPage", ROLE_EDITOR, handle_remove, .by_organization = true,
		.query = "force", .statuses = "412 422 503", .view = &status_page_view,
		.summary = "Removes a status page; rejected if it has incidents or subscribers, unless ?force=true."},
	{"POST", API_V1 "/status-pages/{page}/address", "moveStatusPage", ROLE_EDITOR, handle_status_page_move,
		.by_organization = true, .gives = "status_page", .statuses = "422 503", .view = &status_page_view,
		.summary = "Issues a new URL for a private status page, and revokes the old one immediately."},
	{"GET", API_V1 "/status-pages/{page}/badges", "listBadges", ROLE_VIEWER, handle_status_page_badges,
		.by_organization = true, .gives = "[badge]", .view = &status_page_view, .summary = "The badges of the components of a status page."},
	{"GET", API_V1 "/status-pages/{page}/files", "getStatusFiles", ROLE_VIEWER, serve_files,
		.by_organization = true, .gives = "status_files", .query = "part", .view = &status_page_view,
		.summary = "The files of a status page, for another host: each field is the content of one file."},
	{"POST", API_V1 "/status-previews", "createStatusPreview", ROLE_EDITOR, handle_preview_create, .by_organization = true,
		.takes = "status_page", .body_max_bytes = BODY_LARGE_BYTES, .gives = "status_preview", .status = 201,
		.statuses = "422",
		.summary = "Validates the settings of a status page, and prepares a preview without storing them."},
	{"GET", API_V1 "/status-previews/{preview}", "showStatusPreview", ROLE_EDITOR, handle_preview_get, .by_organization = true,
		.gives = "page", .summary = "One of the latest previews, as HTML."},
	{"GET", "/s/{address}", "findStatusPage", NO_KEY, handle_status_address, .query = ANY_QUERY, .gives = "status_file",
		.statuses = "301", .summary = "Redirects to a status page, whose URL ends with a slash."},
	{"GET", "/s/{address}/", "showStatusPage", NO_KEY, serve_visitor, .query = ANY_QUERY, .gives = "status_file",
		.statuses = "304", .summary = "A status page, without a login."},
	{"GET", "/s/{address}/{file}", "getStatusFile", NO_KEY, serve_visitor, .query = ANY_QUERY, .gives = "status_file",
		.statuses = "304", .summary = "A file beside a status page: feed.atom, status.json, badge.svg, page.css, page.js, icon.svg, the badge of a component, an incident or the history."},
	{0},
};
// clang-format on
const struct api_resource status_pages_resource = {"statuspages", routes};
