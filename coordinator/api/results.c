// SPDX-License-Identifier: MIT
/* The raw results of one monitor, as their probes sent them, the newest first; and what the job of a heartbeat has reported. */
#include "coordinator/api/ledger.h"

#include "coordinator/api/hidden_keys.h"
#include "coordinator/door/join.h"
#include "coordinator/explain/audience.h"
#include "coordinator/explain/json.h"
#include "coordinator/jobs/jobs.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/job_script.h"
#include "proto/base/member.h"
#include "proto/base/url.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define CURSOR_SIZE 48

static const struct probe *probe_by_id(struct registry *registry, const char *text)
{
	struct id id;

	if (!text || id_parse(text, &id) == -1)
		return NULL;
	if (id_equal(&verdicts_local_probe.id, &id))
		return &verdicts_local_probe;
	return registry_probe_by_id(registry, &id);
}

json_t *result_json(struct registry *registry, const json_t *row)
{
	const json_t *document = json_object_get(row, "document");
	const char *probe_id = member_text(row, "probe");
	const struct probe *probe = probe_by_id(registry, probe_id);
	json_t *out = json_is_string(document) ? json_loads(json_string_value(document), 0, NULL)
					       : json_copy((json_t *)(uintptr_t)document);

	if (!json_is_object(out)) {
		json_decref(out);
		out = json_object();
	}
	json_set_text(out, "probe",
		probe ? probe->name : probe_id); /* a removed probe has only its id left */
	json_set_text(out, "region", probe ? probe->region : NULL);
	json_object_set(out, "late", json_object_get(row, "late"));
	json_object_set_new(out, "started_at", json_time(member_int(row, "started_wall_ms")));
	return out;
}

/* The cursor for the next page after ROW: its start and its number. */
static void cursor_of(const json_t *row, char out[CURSOR_SIZE])
{
	snprintf(out, CURSOR_SIZE, "%" JSON_INTEGER_FORMAT "-%" JSON_INTEGER_FORMAT,
		member_int(row, "started_wall_ms"), member_int(row, "row"));
}

static bool read_cursor(struct api_request *r, struct result_filter *f)
{
	const char *text = api_query(r, "cursor");
	char end;

	if (!text || (strlen(text) < CURSOR_SIZE &&
			     sscanf(text, "%" SCNd64 "-%" SCNd64 "%c", &f->after_started_wall_ms,
				     &f->after_row, &end) == 2))
		return true;
	refuse_cursor(r, text);
	return false;
}

struct results_page {
	struct id monitor;
	size_t limit;
};

/* The list holds one more than the page if there is a next page. */
static void results_cb(void *arg, enum store_error error UNUSED, const json_t *list)
{
	struct api_request *r = arg;
	const struct results_page *page = r->context;
	size_t limit = page->limit, i;
	char cursor[CURSOR_SIZE] = "";
	json_t *items, *row;
	int language; /* it was read before */

	if (!require_rows(r, list))
		return;
	items = json_array();
	json_array_foreach (list, i, row) {
		if (i == limit) {
			cursor_of(json_array_get(list, limit - 1), cursor);
			break;
		}
		json_array_append_new(items, result_json(r->coordinator->registry, row));
	}
	items = api_about_monitor(r, &page->monitor, items);
	if (caller_scope(r))
		audience_own_results(items);
	if (query_enum(r, "lang", language_names, &language) && language == 1)
		audience_translate_to_japanese(items);
	reply_list(r, items, cursor[0] ? cursor : NULL);
}

static void read_results(struct api_request *r, const struct id *monitor)
{
	struct result_filter f = {0};
	int64_t limit;
	int language;

	if (!query_enum(r, "lang", language_names, &language) ||
		!query_int(r, "limit", 1, PAGE_MAX, PAGE_DEFAULT, &limit) ||
		!query_time(r, "from", 0, &f.from_wall_ms) ||
		!query_time(r, "to", 0, &f.to_wall_ms) || !read_cursor(r, &f) ||
		!require_monitor(r, monitor))
		return;
	f.monitor = *monitor;
	f.limit = (int)limit + 1; /* one more tells whether there is a next page */
	*(struct results_page *)api_keep(r, mem_alloc(sizeof(struct results_page)), free) =
		(struct results_page){f.monitor, (size_t)limit};
	store_query_results(r->coordinator->store, &f, results_cb, r);
}

static void handle_monitor_results(struct api_request *r)
{
	find_monitor_past(r, read_results);
}

/* ---- heartbeats */

/*
 * The URL at which jobs report, owned by the caller. With single sign-on, `url` leads to a proxy that
 * asks for a login and shows a certificate of its own, so jobs go to the door.
 */
static char *url_for_jobs(const struct coordinator *c)
{
	if (c->conf.sign_on.socket && c->join)
		return mem_printf("https://%s", join_place_address(c->join));
	return mem_strdup(c->conf.url);
}

/* The keys of the door, now and next, as curl compares them. */
json_t *door_pins_json(const struct coordinator *c)
{
	char *pins[DOOR_PINS];

	return door_pins(c->door, pins) ? json_sprintf("%s;%s", pins[0], pins[1]) : json_null();
}

/* The pins for a client that requests URL as it is, and so cannot ask for a certificate. */
static json_t *pins_json(const struct coordinator *c, const char *url)
{
	return url_is_https(url) && door_shows_own(c->door, url) ? door_pins_json(c) : json_null();
}

/* ADDRESS, which begins with URL, as it is at the doors: those of other coordinators, or behind a proxy. */
static json_t *alternatives_json(const struct coordinator *c, const char *url, const char *address)
{
	const struct strings *doors = &c->conf.door_addresses;
	json_t *list = json_array();

	for (size_t i = 0; c->door && i < doors->n; i++) {
		char *door = mem_printf("https://%s", doors->item[i]);
		if (strcmp(door, url) != 0)
			json_array_append_new(
				list, json_pack("{s:s+, s:o}", "address", door,
					      address + strlen(url), "pins", pins_json(c, door)));
		free(door);
	}
	return list;
}

/* JSON null if the address of JOB cannot be quoted. */
static json_t *script_json(const json_t *job)
{
	char *text = NULL;
	size_t size_bytes;
	FILE *out = open_memstream(&text, &size_bytes);

	ensure(out);
	int error = job_script_print(out, job);

	ensure(fclose(out) == 0);
	json_t *script = error ? json_null() : json_string(text);

	free(text);
	return script;
}

static void describe(struct api_request *r, const struct id *monitor)
{
	char *url = url_for_jobs(r->coordinator);
	json_t *job = jobs_describe(r->coordinator->jobs, monitor, url);

	if (job) {
		json_object_set_new(job, "pins", pins_json(r->coordinator, url));
		json_object_set_new(job, "door_pins", door_pins_json(r->coordinator));
		json_object_set_new(job, "alternatives",
			alternatives_json(r->coordinator, url, member_text(job, "address")));
		if (text_same(api_query(r, "script"), "true"))
			json_object_set_new(job, "script", script_json(job));
		api_reply_json(r, 200, job);
	} else {
		api_refuse(r, 409, "no-heartbeat",
			"this is not a heartbeat monitor: probes check it, and no job reports to "
			"it");
	}
	free(url);
}

static void handle_heartbeat_get(struct api_request *r)
{
	const struct registered *found;
	bool has_script;

	if (query_bool(r, "script", &has_script) && (found = find_monitor(r)))
		describe(r, &found->m.id);
}

static void renewed(void *arg, enum store_error error)
{
	struct api_request *r = arg;

	if (error == STORE_OK)
		describe(r, r->context);
	else
		reply_not_stored(r);
}

static void handle_heartbeat_renew(struct api_request *r)
{
	const struct registered *found = find_monitor(r);

	if (!found)
		return;
	*(struct id *)api_keep(r, mem_alloc(sizeof(struct id)), free) = found->m.id;
	if (jobs_renew(r->coordinator->jobs, &found->m.id, renewed, r) == -1)
		describe(r, r->context);
}

static const struct route routes[] = {
	{"GET", API_V1 "/monitors/{monitor}/heartbeat", "getHeartbeat", ROLE_EDITOR,
		handle_heartbeat_get, .by_organization = true, .query = "script", .gives = "job",
		.statuses = "409",
		.summary =
			"The state of a heartbeat monitor's job, and the URL to which it reports."},
	{"POST", API_V1 "/monitors/{monitor}/heartbeat/address", "renewHeartbeatAddress",
		ROLE_EDITOR, handle_heartbeat_renew, .by_organization = true, .gives = "job",
		.statuses = "409 503",
		.summary = "Issues a new URL for a heartbeat monitor, and revokes the old one."},
	{"GET", API_V1 "/monitors/{monitor}/results", "listResults", ROLE_VIEWER,
		handle_monitor_results, .by_organization = true,
		.query = "from to limit cursor lang", .gives = "[result]", .statuses = "409 503",
		.summary = "The results, newest first."},
	{0},
};
const struct api_resource results_resource = {"monitors", routes};
