// SPDX-License-Identifier: MIT
#include "cli/commands/apply_legacy.h"

#include "cli/client/client.h"
#include "cli/commands/receivers.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>

static const struct kind {
	const char *list, *type;
	const char *path; /* of one object; NULL: it is an item of its organization's receivers */
} kinds[] = {
	{"channels", "channel", NULL},
	{"groups", "group", NULL},
	{"routes", "route", NULL},
	{"rotas", "rota", NULL},
	{"objectives", "objective", "/api/v1/objectives/%s"},
	{"status_pages", "status_page", "/api/v1/status-pages/%s"},
	{NULL, NULL, NULL},
};

struct run {
	struct client *client;
	const json_t *body;
	bool dry_run, stored;
	int status;       /* of the last request */
	json_t *response; /* to the last request */
	json_t *results;  /* as "objects" in the response of a current coordinator */
};

bool apply_legacy_is_needed(struct client *client)
{
	json_t *response = NULL;
	int status = client_request(
		client, "GET", "/api/v1/export?organization=default", NULL, &response);

	json_decref(response);
	return status == 404;
}

static bool send_request(struct run *run, const char *method, const char *path, const json_t *body)
{
	json_decref(run->response);
	run->response = NULL;
	run->status = client_request(run->client, method, path, body, &run->response);
	return run->status >= 200 && run->status <= 299;
}

static bool put(struct run *run, const char *path, const json_t *body, bool dry_run)
{
	char *whole = mem_printf("%s%s", path, dry_run ? "?dry_run=true" : "");
	bool done = send_request(run, "PUT", whole, body);

	run->stored |= done && !dry_run;
	free(whole);
	return done;
}

static void add_result(struct run *run, const struct kind *kind, const json_t *written,
	const char *organization, const json_t *was, const json_t *is)
{
	json_array_append_new(
		run->results, json_pack("{s:s, s:s, s:s, s:s?, s:[]}", "type", kind->type, "kind",
				      !was                  ? "create"
				      : json_equal(was, is) ? "unchanged"
							    : "update",
				      "name", member_text_or_empty(written, "name"), "organization",
				      organization, "changes"));
}

/* ---- receivers */

static const json_t *find_by_name(const json_t *list, const char *name)
{
	json_t *item;
	size_t i;

	json_array_foreach (list, i, item)
		if (text_same(member_text(item, "name"), name))
			return item;
	return NULL;
}

/* An item without an organization belongs to that of the API key; ORGANIZATION is "" for that
 * one. */
static bool belongs(const json_t *item, const char *organization)
{
	return strcmp(member_text_or_empty(item, "organization"), organization) == 0;
}

/* Turns the path of ERROR, a position in DOCUMENT, into the position in the request. */
static void locate_item(
	const struct run *run, json_t *error, const json_t *document, const char *organization)
{
	const char *path = member_text_or_empty(error, "path");
	size_t name_bytes = strcspn(path, "["), i;
	const json_t *merged;
	json_t *item;
	char *rest;

	if (!path[name_bytes])
		return;
	merged = json_array_get(json_object_getn(document, path, name_bytes),
		strtoul(path + name_bytes + 1, &rest, 10));
	json_array_foreach (json_object_getn(run->body, path, name_bytes), i, item)
		if (belongs(item, organization) &&
			text_same(member_text(item, "name"), member_text(merged, "name"))) {
			json_object_set_new(error, "path",
				json_sprintf("%.*s[%zu%s", (int)name_bytes, path, i, rest));
			return;
		}
	json_object_set_new(error, "path", json_sprintf("stored %s", path));
}

static json_t *merge(const struct run *run, const json_t *before, const char *organization)
{
	json_t *document = json_deep_copy(before), *item;
	size_t i;

	for (const struct kind *kind = kinds; !kind->path; kind++)
		json_array_foreach (json_object_get(run->body, kind->list), i, item) {
			if (!belongs(item, organization))
				continue;
			json_t *own = json_copy(item);
			json_object_del(own, "organization");
			if (!json_object_get(document, kind->list))
				json_object_set_new(document, kind->list, json_array());
			receivers_put(json_object_get(document, kind->list), own);
			json_decref(own);
		}
	return document;
}

static void report_receivers(struct run *run, const json_t *before, const char *organization)
{
	json_t *item;
	size_t i;

	for (const struct kind *kind = kinds; !kind->path; kind++)
		json_array_foreach (json_object_get(run->body, kind->list), i, item)
			if (belongs(item, organization))
				add_result(run, kind, item, member_text(before, "organization"),
					find_by_name(json_object_get(before, kind->list),
						member_text(item, "name")),
					find_by_name(json_object_get(run->response, kind->list),
						member_text(item, "name")));
}

static bool put_receivers_of(struct run *run, const char *organization, bool dry_run)
{
	json_t *before = receivers_fetch(run->client, *organization ? organization : NULL),
	       *document, *error;
	char *path;
	bool done;
	size_t i;

	if (!before) {
		run->status = -1;
		return false;
	}
	document = merge(run, before, organization);
	path = client_path("/api/v1/receivers/%s", member_text_or_empty(before, "organization"));
	done = put(run, path, document, dry_run);
	if (done && dry_run == run->dry_run)
		report_receivers(run, before, organization);
	json_array_foreach (json_object_get(run->response, "errors"), i, error)
		locate_item(run, error, document, organization);
	free(path);
	json_decref(document);
	json_decref(before);
	return done;
}

static bool put_receivers(struct run *run, bool dry_run)
{
	json_t *seen = json_object(), *item;
	bool done = true;
	size_t i;

	for (const struct kind *kind = kinds; !kind->path; kind++)
		json_array_foreach (json_object_get(run->body, kind->list), i, item) {
			const char *organization = member_text_or_empty(item, "organization");

			if (done && !json_object_get(seen, organization))
				done = put_receivers_of(run, organization, dry_run);
			json_object_set_new(seen, organization, json_true());
		}
	json_decref(seen);
	return done;
}

/* ---- objectives and status pages */

/* A dry run cannot check status pages, nor objectives that may name new monitors. */
static bool put_object(
	struct run *run, const struct kind *kind, const json_t *written, size_t position)
{
	const char *organization = member_text(written, "organization"),
		   *name = member_text_or_empty(written, "name");
	bool is_objective = strcmp(kind->type, "objective") == 0, done = true;
	char *key = is_objective && organization ? mem_printf("%s/%s", organization, name)
						 : mem_strdup(name),
	     *path = client_path(kind->path, key);
	json_t *was = send_request(run, "GET", path, NULL) ? json_incref(run->response) : NULL,
	       *is = NULL, *error;
	size_t i;

	if (run->status == -1) {
		done = false;
	} else if (!run->dry_run ||
		   (is_objective && json_array_size(value_at(run->body, "monitors")) == 0)) {
		done = put(run, path, written, run->dry_run);
		is = run->response;
	}
	json_object_del(was, "standing");
	json_object_del(is, "standing");
	if (done)
		add_result(run, kind, written, is ? member_text(is, "organization") : organization,
			was, is);
	json_array_foreach (json_object_get(is, "errors"), i, error) {
		const char *member = member_text_or_empty(error, "path");

		json_object_set_new(error, "path",
			json_sprintf(
				"%s[%zu]%s%s", kind->list, position, *member ? "." : "", member));
	}
	json_decref(was);
	free(path);
	free(key);
	return done;
}

static bool put_objects(struct run *run)
{
	json_t *item;
	size_t i;

	for (const struct kind *kind = kinds; kind->list; kind++)
		json_array_foreach (
			kind->path ? json_object_get(run->body, kind->list) : NULL, i, item)
			if (!put_object(run, kind, item, i))
				return false;
	return true;
}

/* ---- the whole request */

/* The coordinator itself rejects lists of kinds that it cannot apply from files. Returns its
 * response, or NULL if the request failed. */
static json_t *post_monitors(struct run *run)
{
	json_t *body = json_copy((json_t *)(uintptr_t)run->body), *response = NULL;

	for (const struct kind *kind = kinds; kind->list; kind++)
		json_object_del(body, kind->list);
	if (!json_object_get(body, "monitors")) {
		json_object_set_new(body, "monitors", json_array());
		json_object_del(body, "prune");
		json_object_del(body, "prune_max");
	}
	if (send_request(run, "POST", "/api/v1/apply", body))
		response = json_incref(run->response);
	run->stored |= !run->dry_run && json_array_size(json_object_get(response, "items")) > 0;
	json_decref(body);
	return response;
}

int apply_legacy_request(
	struct client *client, const json_t *body, json_t **response, bool *partial)
{
	struct run run = {.client = client,
		.body = body,
		.dry_run = json_is_true(value_at(body, "dry_run")),
		.results = json_array()};
	json_t *applied = put_receivers(&run, true) ? post_monitors(&run) : NULL;
	bool done = applied && (run.dry_run || put_receivers(&run, false)) && put_objects(&run);

	json_object_set_new(applied, "objects", run.results);
	*response = done ? applied : run.response;
	json_decref(done ? run.response : applied);
	*partial = !done && run.stored;
	return done ? 200 : run.status;
}
