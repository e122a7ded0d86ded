// SPDX-License-Identifier: MIT
/*
 * What the HTTP client of the other system does by itself, without a field in its configuration.
 * The monitor does the same if an option allows it, and otherwise the report names the difference.
 * redirects.c has the rules for following redirects.
 */
#include "cli/import/import_internal.h"

#include "proto/base/text.h"

#include <string.h>
#include <strings.h>

#define FIELD "HTTP client"

static bool has_header(const json_t *request, const char *wanted)
{
	const char *name;
	json_t *value;

	json_object_foreach (json_object_get(request, "headers"), name, value)
		if (strcasecmp(name, wanted) == 0)
			return true;
	return false;
}

/* What is true of at least one request of the monitor. */
struct requests {
	bool without_agent, without_cache_control;
	bool with_encoding;
	bool untyped_body;
	/* After status 301 or 302 it keeps a method other than GET and HEAD. */
	bool redirects_method;
};

/* REQUEST is the monitor's `request`, or a step. Both may be NULL. */
static void note_request(struct requests *all, const json_t *request, const json_t *expect)
{
	const char *method = value_text(request, "method", "GET");

	all->without_agent |= !has_header(request, "User-Agent");
	all->without_cache_control |= !has_header(request, "Cache-Control");
	all->with_encoding |= has_header(request, "Accept-Encoding");
	all->untyped_body |=
		json_object_get(request, "body") && !has_header(request, "Content-Type");
	all->redirects_method |= value_int(expect, "follow", 0) > 0 && strcmp(method, "GET") != 0 &&
				 strcmp(method, "HEAD") != 0 && strcmp(method, "POST") != 0;
}

static struct requests requests_of(const struct import *im)
{
	struct requests all = {0};
	const json_t *step;
	size_t i;

	if (!import_get(im, "steps"))
		note_request(&all, import_get(im, "request"), import_get(im, "expect"));
	json_array_foreach (import_get(im, "steps"), i, step)
		note_request(&all, step, json_object_get(step, "expect"));
	return all;
}

static void imitate(struct import *im, const struct import_client *client, struct requests all)
{
	if (client->only_http1) {
		import_set(im, "request.http_version", json_string("1.1"));
		import_report_field(im, IMPORT_MAPPED, FIELD, "request.http_version",
			"%s uses HTTP/1.1. Without this line quorate prefers HTTP/2",
			im->format->title);
	}
	if (client->compresses && !all.with_encoding) {
		import_set(im, "request.compression", json_true());
		import_report_field(im, IMPORT_MAPPED, FIELD, "request.compression",
			"%s asks for a compressed body", im->format->title);
	}
	if (client->accept)
		import_default_header(im, FIELD, "Accept", client->accept);
}

static void report(struct import *im, const struct import_client *client, struct requests all)
{
	if (all.without_agent)
		import_report_field(im, IMPORT_APPROXIMATED, FIELD, NULL,
			"User-Agent is quorate's, and not %s. If a firewall or a log filter knows that name, "
			"change its rule, or set the header",
			client->agent);
	if (all.without_cache_control && !client->bypasses_caches)
		import_report_field(im, IMPORT_APPROXIMATED, FIELD, NULL,
			"quorate also sends Cache-Control: no-cache, so a cache may pass each check on to the server");
	if (all.untyped_body)
		import_report_field(im, IMPORT_APPROXIMATED, FIELD, NULL,
			"a body without Content-Type is sent as application/x-www-form-urlencoded; "
			"set the header if the site needs another type");
	if (all.redirects_method && client->redirects_to_get)
		import_report_field(im, IMPORT_APPROXIMATED, FIELD, NULL,
			"after status 301 or 302, %s changes every method to GET. quorate changes only POST, "
			"as browsers do, and repeats the others at the new URL",
			im->format->title);
}

void import_finalize_client(struct import *im)
{
	if (!import_get(im, "http") && !import_get(im, "journey"))
		return;
	struct requests all = requests_of(im);

	imitate(im, &im->format->client, all);
	report(im, &im->format->client, all);
}
