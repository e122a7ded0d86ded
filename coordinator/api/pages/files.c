// SPDX-License-Identifier: MIT
/*
 * Answers with the dashboard's files. All its pages are one document, whose script shows what the
 * address says. The policy forbids everything that the dashboard does not need: other origins,
 * frames, and scripts or styles within the document.
 */
#include "coordinator/api/pages/pages.h"

#include "proto/base/buf.h"
#include "proto/base/mem.h"

#include <string.h>

#define POLICY                                                                                        \
	"default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; connect-src " \
	"'self'; frame-src 'self'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'; "     \
	"require-trusted-types-for 'script'; trusted-types 'none'"

static const struct web_file *find(const char *name)
{
	for (size_t i = 0; i < web_files_n; i++)
		if (strcmp(web_files[i].name, name) == 0)
			return &web_files[i];
	return NULL;
}

static void reply_file(
	struct api_request *r, int status, const struct web_file *f, const char *cache)
{
	struct buf copy;

	buf_init(&copy, f->size_bytes);
	ensure(buf_add(&copy, f->data, f->size_bytes) == 0);
	api_set_header(r, "Cache-Control", cache);
	api_set_header(r, "Referrer-Policy", "no-referrer");
	if (f->packed)
		api_set_header(r, "Content-Encoding", "gzip");
	api_reply_parts(r, status, f->type, &copy, 1);
}

static bool reply_page(struct api_request *r, int status)
{
	const struct web_file *page = find("index.html");

	if (!page)
		return false;
	api_set_header(r, "Content-Security-Policy", POLICY);
	reply_file(r, status, page, "no-cache");
	return true;
}

bool page_answers(struct api_request *r)
{
	return api_is_browser(r) && reply_page(r, 200);
}

bool page_not_found(struct api_request *r)
{
	if (!api_is_browser(r) || strncmp(r->path, "/api/", 5) == 0)
		return false;
	/* Visitors of a status page are not shown the login. A page's own host has no other paths
	 * than these. */
	if (strncmp(r->path, "/s/", 3) == 0 || strncmp(r->path, "/subscription/", 14) == 0) {
		api_refuse(r, 404, "not-found", "there is no status page at this URL");
		return true;
	}
	return strcmp(r->method, "GET") == 0 && reply_page(r, 404);
}

static void handle_page(struct api_request *r)
{
	if (!reply_page(r, 200))
		api_refuse(r, 404, "not-found",
			"this coordinator was built without the dashboard (make WEB=0)");
}

/* The names of all files but the icons change with their content. */
static void handle_web_file(struct api_request *r)
{
	const struct web_file *f = find(r->params[0]);

	if (f && strcmp(f->name, "index.html") != 0)
		reply_file(r, 200, f,
			strstr(f->name, ".svg") ? "max-age=86400" : "max-age=31536000, immutable");
	else
		api_refuse(r, 404, "not-found", "the dashboard has no file of this name");
}

// clang-format off
static const struct route routes[] = {
	{"GET", "/", "showOverview", NO_KEY, handle_page, .query = ANY_QUERY, .gives = "page",
		.statuses = "404", .summary = "The dashboard."},
	{"GET", "/monitors/{monitor}", "showMonitor", NO_KEY, handle_page, .query = ANY_QUERY,
		.gives = "page", .summary = "The dashboard's page about a monitor."},
	{"GET", "/probes", "showProbes", NO_KEY, handle_page, .query = ANY_QUERY, .gives = "page",
		.statuses = "404", .summary = "The dashboard's page about probes."},
	{"GET", "/regions", "showRegions", NO_KEY, handle_page, .query = ANY_QUERY, .gives = "page", .statuses = "404",
		.summary = "The dashboard's page about regions."},
	{"GET", "/new", "showRegistration", NO_KEY, handle_page, .query = ANY_QUERY, .gives = "page", .statuses = "404",
		.summary = "The dashboard's page that registers monitors."},
	{"GET", "/notifications", "showNotifications", NO_KEY, handle_page, .query = ANY_QUERY, .gives = "page", .statuses = "404",
		.summary = "The dashboard's page about who is notified."},
	{"GET", "/reports", "showReports", NO_KEY, handle_page, .query = ANY_QUERY, .gives = "page",
		.statuses = "404", .summary = "The dashboard's page about the availability."},
	{"GET", "/settings", "showSettings", NO_KEY, handle_page, .query = ANY_QUERY, .gives = "page", .statuses = "404",
		.summary = "The dashboard's page about settings."},
	{"GET", "/monitors/{monitor}/{view}", "showMonitorView", NO_KEY, handle_page, .query = ANY_QUERY, .gives = "page",
		.statuses = "404", .summary = "Another page of the dashboard about a monitor."},
	{"GET", "/probes/{probe}", "showProbe", NO_KEY, handle_page, .query = ANY_QUERY, .gives = "page", .statuses = "404",
		.summary = "The dashboard's page about a probe."},
	{"GET", "/reports/{view}", "showReportsView", NO_KEY, handle_page, .query = ANY_QUERY, .gives = "page", .statuses = "404",
		.summary = "A page of the dashboard's reports."},
	{"GET", "/settings/{view}", "showSettingsView", NO_KEY, handle_page, .query = ANY_QUERY, .gives = "page", .statuses = "404",
		.summary = "A page of the dashboard's settings."},
	{"GET", "/settings/{view}/{item}", "showSettingsItem", NO_KEY, handle_page, .query = ANY_QUERY, .gives = "page",
		.statuses = "404", .summary = "The dashboard's page about one object of the settings."},
	{"GET", "/assets/{file}", "getFile", NO_KEY, handle_web_file, .gives = "file",
		.summary = "A file that the dashboard uses."},
	{0},
};
// clang-format on
const struct api_resource dashboard_resource = {"pages", routes};
