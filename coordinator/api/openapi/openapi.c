// SPDX-License-Identifier: MIT
/*
 * GET /api/v1/openapi.json: OpenAPI 3.1, written from the route table, the tables of fields and the
 * tables of openapi.h. A client that is generated from this document works, and tests compare every
 * answer with it.
 */
#include "coordinator/api/openapi/openapi.h"

#include "proto/base/thread_task.h"
#include "proto/base/json_edit.h"
#include "proto/base/mem.h"

#include <ctype.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static json_t *reference(const char *schema)
{
	return json_pack("{s:o}", "$ref", json_sprintf("#/components/schemas/%s", schema));
}

/* ---- what a route answers */

static json_t *answer_reference(const json_t *schemas, const char *name)
{
	char *companion = mem_printf("%s_answer", name);
	json_t *out = reference(json_object_get(schemas, companion) ? companion : name);

	free(companion);
	return out;
}

/* "[x]" is a list of x in an envelope with a cursor. */
static json_t *answer_schema(const json_t *schemas, const char *gives)
{
	char name[32] = "";

	if (gives[0] != '[')
		return answer_reference(schemas, gives);
	snprintf(name, sizeof(name), "%.*s", (int)strlen(gives) - 2, gives + 1);
	return json_pack("{s:s, s:[s, s], s:{s:{s:s, s:o}, s:{s:[s, s], s:s}}}", "type", "object",
		"required", "items", "next_cursor", "properties", "items", "type", "array", "items",
		answer_reference(schemas, name), "next_cursor", "type", "string", "null",
		"description",
		"The value of ?cursor= for the next page; null: this is the last page.");
}

static json_t *content(const char *description, const char *type, json_t *schema)
{
	return json_pack("{s:s, s:{s:{s:o}}}", "description", description, "content", type,
		"schema", schema);
}

/* Of pages and their files, which are no JSON: one of several types. */
static json_t *file_content(const char *description, const char *types)
{
	json_t *content_types = json_object();

	for (const char *p = types; *p; p += strcspn(p, " "), p += strspn(p, " "))
		json_object_setn_new(content_types, p, strcspn(p, " "),
			json_pack("{s:{s:s}}", "schema", "type", "string"));
	return json_pack("{s:s, s:o}", "description", description, "content", content_types);
}

static json_t *success(const json_t *schemas, const struct route *route)
{
	if (!route->gives)
		return json_pack("{s:s}", "description", "Done.");
	if (strcmp(route->gives, "text") == 0)
		return content("Text.", "text/plain", json_pack("{s:s}", "type", "string"));
	if (strcmp(route->gives, "page") == 0)
		return file_content("A page, or text.", "text/html text/plain");
	if (strcmp(route->gives, "file") == 0)
		return file_content("The file.", "text/javascript text/css image/svg+xml");
	if (strcmp(route->gives, "status_file") == 0) {
		json_t *out = file_content("The file.",
			"text/html text/css text/javascript application/atom+xml image/svg+xml");
		json_object_set_new(json_object_get(out, "content"), "application/json",
			json_pack("{s:o}", "schema", reference("public_status")));
		return out;
	}
	if (strcmp(route->gives, "jpeg") == 0)
		return content("A JPEG image.", "image/jpeg",
			json_pack(
				"{s:s, s:s}", "type", "string", "contentMediaType", "image/jpeg"));
	if (strcmp(route->gives, "xml") == 0)
		return content("XML.", "text/xml", json_pack("{s:s}", "type", "string"));
	if (strcmp(route->gives, "calendar") == 0)
		return content("A calendar (RFC 5545).", "text/calendar",
			json_pack("{s:s}", "type", "string"));
	if (strcmp(route->gives, "event-stream") == 0)
		return content("An endless stream of server-sent events.", "text/event-stream",
			json_pack("{s:s, s:s}", "type", "string", "description",
				"The data of each event is JSON, with the schema 'event'."));
	return content("Done.", "application/json", answer_schema(schemas, route->gives));
}

static const struct {
	int status;
	const char *why;
} refusals[] = {
	{400, "The URL, a parameter or the body is malformed."},
	{401, "There is no API key, or it is not known."},
	{403, "The key lacks the permission."},
	{404, "The object does not exist."},
	{409, "The state of the object does not allow this, another request is changing it, or the name is ambiguous."},
	{410, "It has expired."},
	{412, "The object has changed since it was read."},
	{413, "The body is too large."},
	{415, "The body has the wrong type."},
	{422, "The body is well-formed, but not valid. Nothing was changed."},
	{429, "Too many requests; try again."},
	{500, "The response would be too large."},
	{503, "The service is temporarily unavailable; try again."},
};

static json_t *refusal(const struct route *route, int status)
{
	const char *why = "The error.";

	for (size_t i = 0; i < ARRAY_LEN(refusals); i++)
		if (refusals[i].status == status)
			why = refusals[i].why;
	json_t *out = content(why, "application/problem+json", reference("problem"));
	if (strncmp(route->pattern, API_V1, strlen(API_V1)) != 0) /* a browser gets a page */
		json_object_set_new(json_object_get(out, "content"), "text/html",
			json_pack("{s:{s:s}}", "schema", "type", "string"));
	return out;
}

static void add_answer(
	json_t *responses, const json_t *schemas, const struct route *route, int status)
{
	/* While it starts, the coordinator is as healthy as it can be: that is no problem document. */
	bool is_state = route->gives && strcmp(route->gives, "health") == 0 && status == 503;
	/* A form is refused with a page, since a person reads it. */
	bool is_page = route->gives && strcmp(route->gives, "page") == 0 &&
		       (status == 409 || status == 422 || status == 429);
	char text[8];

	snprintf(text, sizeof(text), "%d", status);
	if (status / 100 == 3) {
		json_object_set_new(responses, text,
			json_pack("{s:s}", "description",
				status == 304 ? "Not modified." : "A redirect."));
		return;
	}
	json_t *answer = status < 400 || is_state || is_page ? success(schemas, route)
							     : refusal(route, status);
	if (is_state) /* also the answer of a coordinator that stands by, when none works */
		json_object_set_new(json_object_get(answer, "content"), "application/problem+json",
			json_pack("{s:o}", "schema", reference("problem")));
	json_object_set_new(responses, text, answer);
}

static json_t *responses_json(const json_t *schemas, const struct route *route)
{
	const char *more = route->statuses ? route->statuses : "";
	json_t *out = json_object();

	add_answer(out, schemas, route, route->status);
	add_answer(out, schemas, route, 400);
	add_answer(out, schemas, route, 503);
	if (route->role >= 0) {
		add_answer(out, schemas, route, 401);
		add_answer(out, schemas, route, 403);
	}
	if (route->role >= 0 && route->by_organization)
		add_answer(out, schemas, route, 429);
	if (strchr(route->pattern, '{'))
		add_answer(out, schemas, route, 404);
	if (route->body_max_bytes > 0) {
		add_answer(out, schemas, route, 413);
		add_answer(out, schemas, route, 415);
	}
	for (const char *p = more; *p; p += strcspn(p, " "), p += strspn(p, " "))
		add_answer(out, schemas, route, atoi(p));
	json_object_set_new(out, "default", refusal(route, 0));
	return out;
}

/* ---- one route */

static void add_access(json_t *out, const struct route *route)
{
	json_object_set_new(
		out, "security", route->role < 0 ? json_array() : json_pack("[{s:[]}]", "key"));
	if (route->role >= 0)
		json_object_set_new(out, "x-quorate-role", json_string(role_names[route->role]));
	if (route->by_organization)
		json_object_set_new(out, "x-quorate-by-organization", json_true());
}

static json_t *operation_json(const json_t *schemas, const struct route *route)
{
	json_t *out = json_pack("{s:s, s:o, s:o}", "summary", route->summary, "parameters",
		openapi_parameters(route), "responses", responses_json(schemas, route));

	json_object_set_new(out, "operationId", json_string(route->id));
	json_object_set_new(out, "tags", json_pack("[s]", route->tag));
	if (route->form)
		json_object_set_new(out, "requestBody",
			json_pack("{s:b, s:{s:{s:{s:s, s:{s:s}}}}}", "required", 1, "content",
				"application/x-www-form-urlencoded", "schema", "type", "object",
				"additionalProperties", "type", "string"));
	if (route->text)
		json_object_set_new(out, "requestBody",
			json_pack("{s:b, s:{s:{s:{s:s}}}}", "required", 0, "content", "text/plain",
				"schema", "type", "string"));
	if (route->takes)
		json_object_set_new(out, "requestBody",
			json_pack("{s:b, s:{s:{s:o}}}", "required", !route->body_optional,
				"content", "application/json", "schema", reference(route->takes)));
	add_access(out, route);
	return out;
}

/* A path that ends with a slash is a page for browsers, and programs that generate clients refuse it. */
static bool is_for_programs(const struct route *route)
{
	size_t size = strlen(route->pattern);

	return size == 1 || route->pattern[size - 1] != '/';
}

static json_t *paths_json(const json_t *schemas)
{
	json_t *out = json_object(), *path;
	char method[16];

	for (const struct route *route = api_routes(); route->method; route++) {
		size_t size = strlen(route->method);

		if (!is_for_programs(route))
			continue;
		for (size_t k = 0; k <= size && k < sizeof(method); k++)
			method[k] = (char)tolower((unsigned char)route->method[k]);
		path = json_object_get(out, route->pattern);
		if (!path) {
			path = json_object();
			json_object_set_new(out, route->pattern, path);
		}
		json_object_set_new(path, method, operation_json(schemas, route));
	}
	return out;
}

/* In the order of the document. */
static const struct {
	const char *name, *doc;
} tags[] = {
	{"monitors", "Monitors, their results and their availability."},
	{"alerts", "Alerts, and actions on them."},
	{"maintenances", "Planned work: checks continue, and no alert opens."},
	{"regions", "The locations of probes."},
	{"probes", "The agents that run the checks."},
	{"secrets", "Values for the credentials of monitors."},
	{"keys", "API keys and access control."},
	{"organizations", "Customers, or departments, whose monitors are isolated (tenants)."},
	{"statuspages", "Status pages for customers."},
	{"channels", "Notification channels, routing and on-call schedules."},
	{"deadletters", "Notifications that could not be delivered."},
	{"jobs", "Reports of cron jobs, backups and similar tasks."},
	{"coordinator", "The coordinator itself."},
	{"sessions", "Login sessions of browsers."},
	{"pages", "The dashboard, for browsers."},
};

static json_t *tags_json(void)
{
	json_t *out = json_array();

	for (size_t i = 0; i < ARRAY_LEN(tags); i++)
		json_array_append_new(out,
			json_pack("{s:s, s:s}", "name", tags[i].name, "description", tags[i].doc));
	return out;
}

static json_t *info_json(void)
{
	return json_pack("{s:s, s:s, s:s, s:{s:s, s:s}}", "title", "quorate", "version",
		QUORATE_VERSION, "description", "A distributed blackbox probe network.", "license",
		"name", "MIT", "identifier", "MIT");
}

json_t *openapi_document(void)
{
	json_t *schemas = openapi_schemas();

	return json_pack("{s:s, s:o, s:[{s:s, s:s}], s:o, s:o, s:{s:o, s:{s:{s:s, s:s, s:s}}}}",
		"openapi", "3.1.0", "info", info_json(), "servers", "url", "/", "description",
		"The coordinator that this document comes from.", "tags", tags_json(), "paths",
		paths_json(schemas), "components", "schemas", schemas, "securitySchemes", "key",
		"type", "http", "scheme", "bearer", "description", "An API key, qk_….");
}

/* ---- the request
 *
 * Anybody may ask for the document, without a key, and writing it would hold the loop. It never
 * changes while the program runs, so a thread writes it at the first request, and the text is kept.
 */

static char *_Atomic document_text; /* NULL: it is not written yet */

static void write_text(void)
{
	char *text = json_text(openapi_document(), 0);

	document_text = mem_printf("%s\n", text);
	free(text);
}

/* Several requests may come before the text is there. Their threads wait for the first one. */
static void write_text_once(void *arg UNUSED)
{
	static pthread_once_t once = PTHREAD_ONCE_INIT;

	ensure(pthread_once(&once, write_text) == 0);
}

static void answer(void *arg)
{
	struct api_request *r = arg;

	r->context_free = NULL; /* the thread has ended */
	api_reply_text(r, 200, "application/json", document_text);
}

static void wait_for_thread(void *thread)
{
	thread_task_join(thread);
}

static void handle_openapi(struct api_request *r)
{
	if (document_text) {
		answer(r);
		return;
	}
	api_keep(r, thread_task_start(r->coordinator->loop, write_text_once, answer, r),
		wait_for_thread);
}

static const struct route routes[] = {
	{"GET", API_V1 "/openapi.json", "getDescription", NO_KEY, handle_openapi,
		.gives = "openapi", .summary = "The OpenAPI description of this API."},
	{0},
};
const struct api_resource openapi_resource = {"coordinator", routes};
