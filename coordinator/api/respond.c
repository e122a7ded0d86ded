// SPDX-License-Identifier: MIT
/* Functions that all resources share: reading query parameters, refusals, lists. */
#include "coordinator/api/handlers.h"

#include "proto/base/i18n.h"
#include "proto/base/member.h"
#include "proto/base/nearest.h"
#include "proto/base/clock.h"
#include "quorate/duration.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

bool query_int(struct api_request *r, const char *name, int64_t min, int64_t max, int64_t fallback,
	int64_t *out)
{
	const char *text = api_query(r, name);
	char *end;

	*out = fallback;
	if (!text)
		return true;
	errno = 0;
	*out = strtoll(text, &end, 10);
	if (errno == 0 && end != text && *end == '\0' && *out >= min && *out <= max)
		return true;
	api_refuse(r, 400, "bad-query",
		"query parameter %s: '%.64s'; accepted: an integer from %" PRId64 " to "
		"%" PRId64,
		name, text, min, max);
	return false;
}

bool query_time(struct api_request *r, const char *name, int64_t fallback, int64_t *out_wall_ms)
{
	const char *text = api_query(r, name);

	*out_wall_ms = fallback;
	if (!text || time_parse(text, out_wall_ms) == 0)
		return true;
	api_refuse(r, 400, "bad-query",
		"query parameter %s: '%.64s'; accepted: a time such as 2026-11-21T18:30:00Z", name,
		text);
	return false;
}

/* N: how many there are. */
static void join_names(char *out, size_t room, const char *const *names, size_t *n)
{
	size_t used = 0;

	out[0] = '\0';
	for (*n = 0; names[*n]; ++*n)
		if (used < room)
			used += (size_t)snprintf(
				out + used, room - used, "%s%s", *n ? ", " : "", names[*n]);
}

bool query_from_to(struct api_request *r, int64_t now_wall_ms, int max_days, int64_t *from_wall_ms,
	int64_t *to_wall_ms)
{
	if (!query_time(r, "to", now_wall_ms, to_wall_ms) ||
		!query_time(r, "from", *to_wall_ms - DAY_MS, from_wall_ms))
		return false;
	/* A client that asks for the longest period has computed its start a moment ago. */
	if (*from_wall_ms >= 0 && *from_wall_ms < *to_wall_ms &&
		(*to_wall_ms - *from_wall_ms) / DAY_MS <= max_days)
		return true;
	api_refuse(r, 400, "bad-query",
		"query parameters from and to: accepted: a period of at most %dd, after 1970",
		max_days);
	return false;
}

bool query_ids(struct api_request *r, struct id out[QUERY_IDS_MAX], size_t *n)
{
	*n = 0;
	for (const char *at = api_query(r, "ids"); at; at = *at ? at + 1 : NULL) {
		size_t length = strcspn(at, ",");
		char text[ID_TEXT_SIZE] = "";

		if (length < sizeof(text))
			memcpy(text, at, length);
		if (*n == QUERY_IDS_MAX || id_parse(text, &out[*n]) == -1) {
			api_refuse(r, 400, "bad-query",
				"ids: item %zu is invalid; accepted: 1 to %d ids of monitors, separated by commas",
				*n + 1, QUERY_IDS_MAX);
			return false;
		}
		++*n;
		at += length;
	}
	return true;
}

bool query_enum(struct api_request *r, const char *name, const char *const *names, int *out)
{
	const char *text = api_query(r, name), *near;
	char accepted[256], hint[HINT_SIZE];
	size_t n;

	*out = -1;
	if (!text)
		return true;
	*out = name_index(names, text, -1);
	if (*out != -1)
		return true;
	join_names(accepted, sizeof(accepted), names, &n);
	near = nearest_name(text, names, n);
	api_refuse(r, 400, "bad-query", "query parameter %s: '%.64s'%s; accepted: %s", name, text,
		nearest_hint(near, hint), accepted);
	return false;
}

bool query_bool(struct api_request *r, const char *name, bool *out)
{
	static const char *const words[] = {"false", "true", NULL};
	int word;

	if (!query_enum(r, name, words, &word))
		return false;
	*out = word == 1;
	return true;
}

const char *const audience_names[] = {"operator", "customer", NULL};

/* Without ?lang=, an organization's people read its own language. */
static bool is_japanese(const struct api_request *r, int asked)
{
	const char *scope = caller_scope(r);
	const struct organization *o =
		scope_is_wide(scope) ? NULL
				     : registry_organization(r->coordinator->registry, scope);

	return strcmp(language_names[asked >= 0 ? asked : o ? o->language : 0], "ja") == 0;
}

bool query_view(struct api_request *r, struct api_view *out)
{
	int audience, language;

	if (!query_enum(r, "audience", audience_names, &audience) ||
		!query_enum(r, "lang", language_names, &language))
		return false;
	*out = (struct api_view){
		.customer = audience == 1 || caller_scope(r), .japanese = is_japanese(r, language)};
	return true;
}

void refuse_cursor(struct api_request *r, const char *text)
{
	api_refuse(r, 400, "bad-query",
		"query parameter cursor: '%.64s'; accepted: the next_cursor of an "
		"earlier response",
		text);
}

bool query_cursor(struct api_request *r, struct id *out)
{
	const char *text = api_query(r, "cursor");

	*out = (struct id){{0}};
	if (!text || id_parse(text, out) == 0)
		return true;
	refuse_cursor(r, text);
	return false;
}

void reply_list(struct api_request *r, json_t *items, const char *cursor)
{
	api_reply_json(r, 200, json_pack("{s:o, s:s?}", "items", items, "next_cursor", cursor));
}

void reply_invalid(struct api_request *r, const struct problems *problems)
{
	const struct problem *first = &problems->item[0];
	const struct translation *previous = i18n_use(api_catalog(r)); /* R may have been kept */
	/* A removal has no body, so the error concerns no field that the user wrote. */
	const char *path = !r->body && strcmp(first->path, "name") == 0 ? "" : first->path;
	char more[64] = "", detail[640];

	if (problems->total > 1)
		tr_format(more, sizeof(more), " (and %zu more)", problems->total - 1);
	tr_format(detail, sizeof(detail), "%s%s%s%s; nothing was stored", path, path[0] ? ": " : "",
		first->message, more);
	i18n_use(previous);
	api_problem(r, 422, "invalid", detail, problems);
}

void reply_not_found(struct api_request *r, const char *what)
{
	static const struct {
		const char *what;
		enum store_kind kind;
	} named[] = {{"monitor", STORE_MONITOR}, {"region", STORE_REGION}, {"probe", STORE_PROBE},
		{"secret", STORE_SECRET}};
	const char *name = r->params[0] ? r->params[0] : "", *near = NULL;
	char several[256];

	if (strcmp(what, "monitor") == 0 && scope_is_wide(caller_scope(r)) &&
		registry_namesakes(r->coordinator->registry, caller_scope(r), name, several,
			sizeof(several)) > 1) {
		api_refuse(r, 409, "ambiguous",
			"several monitors have this name; specify one of: %s", several);
		return;
	}
	for (size_t i = 0; i < ARRAY_LEN(named); i++)
		if (strcmp(named[i].what, what) == 0)
			near = registry_nearest(
				r->coordinator->registry, named[i].kind, name, caller_scope(r));
	what = i18n_lookup(api_catalog(r), what);
	if (near)
		api_refuse(r, 404, "not-found", "there is no %s '%.128s'; did you mean '%s'?", what,
			name, near);
	else
		api_refuse(r, 404, "not-found", "there is no %s '%.128s'", what, name);
}

void reply_store_error(struct api_request *r)
{
	const char *why = r->coordinator->store_problem[STORE_PART_STATE];

	api_refuse(r, 503, "store",
		"the store could not commit the change, so nothing was changed: %.300s",
		why ? why : "try again");
}

void reply_removed(void *request, enum store_error error, const struct id *id UNUSED)
{
	if (error == STORE_OK)
		api_reply_empty(request, 204);
	else
		reply_store_error(request);
}

void json_set_text(json_t *object, const char *name, const char *text)
{
	json_object_set_new(object, name, text ? json_string(text) : json_null());
}

json_t *json_convert(json_t *take, json_t *(*convert)(const json_t *document))
{
	json_t *out = take ? convert(take) : NULL;

	json_decref(take);
	return out;
}

const char *caller_scope(const struct api_request *r)
{
	return r->scope;
}
