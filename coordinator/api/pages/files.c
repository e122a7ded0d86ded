// SPDX-License-Identifier: MIT
/*
 * Answers with the dashboard's files. All its pages are one document, whose script shows what the address says. The policy
 * forbids everything that the dashboard does not need: other origins, frames, and scripts or styles within the document.
 */
#include "coordinator/api/pages/pages.h"

#include "proto/base/buf.h"
#include "proto/base/mem.h"

#include <string.h>

#define POLICY                                                                                     \
	"default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src "    \
	"'self'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'; "                    \
	"require-trusted-types-for 'script'; trusted-types 'none'"

static const struct web_file *find(const char *name)
{
	for (size_t i = 0; i < web_files_n; i++)
		if (strcmp(web_files[i].name, name) == 0)
			return &web_files[i];
	return NULL;
}

static void reply_file(struct api_request *r, const struct web_file *f, const char *cache)
{
	struct buf copy;

	buf_init(&copy, f->size_bytes);
	ensure(buf_add(&copy, f->data, f->size_bytes) == 0);
	api_set_header(r, "Cache-Control", cache);
	api_set_header(r, "Referrer-Policy", "no-referrer");
	if (f->packed)
		api_set_header(r, "Content-Encoding", "gzip");
	api_reply_parts(r, 200, f->type, &copy, 1);
}

static bool reply_page(struct api_request *r)
{
	const struct web_file *page = find("index.html");

	if (!page)
		return false;
	api_set_header(r, "Content-Security-Policy", POLICY);
	reply_file(r, page, "no-cache");
	return true;
}

bool page_answers(struct api_request *r)
{
	const char *accept = api_header(r, "Accept");

	return accept && strstr(accept, "text/html") && reply_page(r);
}

static void handle_page(struct api_request *r)
{
	if (!reply_page(r))
		api_problem(r, 404, "not-found",
			"this coordinator was built without the dashboard (make WEB=0)", NULL);
}

/* The names of all files but the icon change with their content. */
static void handle_web_file(struct api_request *r)
{
	const struct web_file *f = find(r->params[0]);

	if (f && strcmp(f->name, "index.html") != 0)
		reply_file(r, f,
			strcmp(f->name, "icon.svg") == 0 ? "max-age=86400"
							 : "max-age=31536000, immutable");
	else
		api_problem(r, 404, "not-found", "the dashboard has no file of this name", NULL);
}

static const struct route routes[] = {
	{"GET", "/", "showOverview", NO_KEY, handle_page, .query = ANY_QUERY, .gives = "page",
		.statuses = "404", .summary = "The dashboard."},
	{"GET", "/monitors/{monitor}", "showMonitor", NO_KEY, handle_page, .query = ANY_QUERY,
		.gives = "page", .summary = "The dashboard's page about a monitor."},
	{"GET", "/probes", "showProbes", NO_KEY, handle_page, .query = ANY_QUERY, .gives = "page",
		.statuses = "404", .summary = "The dashboard's page about probes."},
	{"GET", "/new", "showRegistration", NO_KEY, handle_page, .query = ANY_QUERY,
		.gives = "page", .statuses = "404",
		.summary = "The dashboard's page that registers monitors."},
	{"GET", "/reports", "showReports", NO_KEY, handle_page, .query = ANY_QUERY, .gives = "page",
		.statuses = "404", .summary = "The dashboard's page about the availability."},
	{"GET", "/settings", "showSettings", NO_KEY, handle_page, .query = ANY_QUERY,
		.gives = "page", .statuses = "404",
		.summary = "The dashboard's page about settings."},
	{"GET", "/assets/{file}", "getFile", NO_KEY, handle_web_file, .gives = "file",
		.summary = "A file that the dashboard uses."},
	{0},
};
const struct api_resource dashboard_resource = {"pages", routes};
