// SPDX-License-Identifier: MIT
/*
 * Files have channels, groups, routes and rotas one by one, while the registry has one document for
 * each organization. This file merges the items of a request into these documents, and reports
 * changes and problems for the single items again.
 */
#include "coordinator/registry/files/apply_internal.h"
#include "coordinator/registry/coverage.h"
#include "coordinator/registry/internal.h"
#include "coordinator/registry/receivers/receivers.h"
#include "coordinator/registry/status_pages/status_page.h"

#include "proto/base/clock.h"
#include "proto/base/i18n.h"
#include "proto/base/json_edit.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

const struct receivers_list receivers_lists[] = {{"senders", "sender"}, {"channels", "channel"},
	{"people", "person"}, {"groups", "group"}, {"routes", "route"}, {"rotas", "rota"},
	{NULL, NULL}};

/* The change of one organization's document. */
struct merge {
	struct applying *a;
	const char *organization;
	const struct receivers *old;    /* NULL: it has none */
	const struct receivers *staged; /* the new version, once it is valid */
	const json_t *positions;        /* for each list, those of its items in the request */
	json_t *before, *after; /* documents; in `after`, the items of the request come first */
	json_t *sources;        /* as in struct receivers */
	json_t *renamed;        /* {LIST/NAME: the former name} of the items in note_renames() */
};

static json_t *find_item(const json_t *list, const char *name)
{
	return item_with(list, "name", name);
}

static char *source_key(const struct receivers_list *list, const char *name)
{
	return mem_printf("%s/%s", list->name, name);
}

static const char *source_in(
	const json_t *sources, const struct receivers_list *list, const char *name)
{
	char *key = source_key(list, name);
	const char *source = member_text(sources, key);

	free(key);
	return source;
}

/* ---- the items of the request, by organization */

/* NULL after adding a problem. */
static const char *owner_of(struct applying *a, const json_t *item, const char *path)
{
	const char *scope = a->request.source->scope, *owner = member_text(item, "organization");
	const json_t *given = json_object_get(item, "organization");
	bool missing = !given || json_is_null(given);

	if (!member_text(item, "name") || (!missing && !owner)) {
		problems_add(&a->problems, path,
			"accepted: an object with the strings 'name' and, optionally, 'organization'");
		return NULL;
	}
	if (missing)
		owner = scope_is_wide(scope) ? ORGANIZATION_DEFAULT : scope;
	if (registry_owns(scope, owner))
		return owner;
	scope_refuse(scope, missing, path, "organization", &a->problems);
	return NULL;
}

/* {ORGANIZATION: {LIST: [position in the request]}}; for pruning, also the organizations that the
 * request does not name. */
static json_t *index_organizations(struct applying *a)
{
	json_t *index = json_object(), *item;
	char path[REGISTRY_PATH_BYTES];
	size_t i;

	for (const struct receivers_list *list = receivers_lists; list->name; list++)
		json_array_foreach (json_object_get(a->request.lists, list->name), i, item) {
			snprintf(path, sizeof(path), "%s[%zu]", list->name, i);
			const char *owner = owner_of(a, item, path);
			if (owner)
				json_array_append_new(
					member_or_add(member_or_add(index, owner, json_object),
						list->name, json_array),
					json_integer((json_int_t)i));
		}
	OBJECTS_FOREACH (a->registry, &receivers_type, const struct receivers, rc)
		if (a->request.source->prune && json_object_size(rc->sources) > 0 &&
			registry_owns(a->request.source->scope, rc->organization))
			member_or_add(index, rc->organization, json_object);
	return index;
}

/* ---- merging */

/* The take-over in LIST that has the id of EXCEPTION; NULL: there is none. */
static json_t *find_take_over(const json_t *list, const json_t *exception)
{
	json_t *one;
	size_t i;

	json_array_foreach (list, i, one)
		if (json_equal(json_object_get(one, "id"), json_object_get(exception, "id")))
			return one;
	return NULL;
}

/*
 * A rota that lists exceptions replaces all of them, so the take-overs of OLD (may be NULL) are
 * added to its list. Those of an export are created only together with their rota: an old file must
 * not bring back one that was cancelled.
 */
static void keep_take_overs(json_t *item, const json_t *old)
{
	json_t *list = json_object_get(item, "exceptions"), *one;
	const json_t *stored = json_object_get(old, "exceptions");
	size_t i;

	if (!old || !json_is_array(list))
		return;
	for (i = json_array_size(list); i-- > 0;) {
		const json_t *written = json_array_get(list, i);

		if ((one = find_take_over(stored, written)))
			json_array_set(list, i, one);
		else if (member_text(written, "id"))
			json_array_remove(list, i);
	}
	json_array_foreach (stored, i, one)
		if (member_text(one, "id") && !find_take_over(list, one))
			json_array_append(list, one);
}

static void merge_written(struct merge *m, const struct receivers_list *list, size_t position)
{
	struct applying *a = m->a;
	json_t *item = json_deep_copy(
		json_array_get(json_object_get(a->request.lists, list->name), position));
	const char *name = member_text(item, "name"), *source = a->request.source->name;
	const json_t *old = find_item(json_object_get(m->before, list->name), name);
	const char *old_source = source_in(json_object_get(m->before, "sources"), list, name);
	char *key = source_key(list, name), path[REGISTRY_PATH_BYTES];

	snprintf(path, sizeof(path), "%s[%zu]", list->name, position);
	if (old)
		apply_check_source(a, name, old_source, path, &a->problems);
	a->of_source += old_source && text_same(old_source, source);
	if (source || old_source)
		json_object_set_new(m->sources, key, json_string(source ? source : old_source));
	json_object_del(item, "organization");
	keep_take_overs(item, old);
	json_array_append_new(json_object_get(m->after, list->name), item);
	free(key);
}

static void merge_stored(struct merge *m, const struct receivers_list *list, json_t *item)
{
	const struct apply_request *request = &m->a->request;
	const char *name = member_text(item, "name"),
		   *source = source_in(json_object_get(m->before, "sources"), list, name);
	char *key;

	if (find_item(json_object_get(m->after, list->name), name))
		return;
	if (request->source->prune && json_object_get(request->lists, list->name) &&
		text_same(source, request->source->name)) {
		m->a->of_source++;
		m->a->pruned++;
		return;
	}
	json_array_append(json_object_get(m->after, list->name), item);
	key = source_key(list, name);
	if (source)
		json_object_set_new(m->sources, key, json_string(source));
	free(key);
}

/* Whether two items differ at most in their names, and in `incidents`, which is filled in later. */
static bool has_same_settings(const json_t *a, const json_t *b)
{
	json_t *copy[] = {json_copy((json_t *)(uintptr_t)a), json_copy((json_t *)(uintptr_t)b)};

	for (size_t i = 0; i < ARRAY_LEN(copy); i++) {
		json_object_del(copy[i], "name");
		json_object_del(copy[i], "formerly");
		json_object_del(copy[i], "incidents");
	}
	bool same = json_equal(copy[0], copy[1]);
	json_decref(copy[0]);
	json_decref(copy[1]);
	return same;
}

/* Whether a status page sends through the channel NAME, or one of the person NAME. */
static bool is_named_by_page(const struct merge *m, const char *name)
{
	char *full = mem_printf("%s/%s", m->organization, name);
	size_t n = strlen(full);
	bool named = false;

	OBJECTS_FOREACH (m->a->registry, &status_page_type, const struct status_page, page)
		named |= page->email_channel && strncmp(page->email_channel, full, n) == 0 &&
			 (page->email_channel[n] == '\0' || page->email_channel[n] == '.');
	free(full);
	return named;
}

/*
 * A new item with the settings of a pruned one is that one under another name. Without `formerly`,
 * its recipient would be woken again for each open alert, and would never get the end of the
 * earlier messages. The next apply removes this `formerly` again, so a status page must not come to
 * depend on it.
 */
static void note_renames(struct merge *m, const struct receivers_list *list)
{
	const json_t *before = json_object_get(m->before, list->name), *old;
	json_t *after = json_object_get(m->after, list->name), *item;
	size_t i, k;

	json_array_foreach (before, i, old) {
		const char *was = member_text(old, "name");
		bool continues = find_item(after, was) != NULL;
		json_array_foreach (after, k, item)
			continues |= receivers_item_was_called(item, was);
		if (continues || is_named_by_page(m, was))
			continue;
		json_array_foreach (after, k, item) {
			const char *name = member_text(item, "name");
			if (json_object_get(item, "formerly") || find_item(before, name) ||
				!has_same_settings(old, item))
				continue;
			char *key = source_key(list, name);
			json_object_set_new(item, "formerly", json_pack("[s]", was));
			json_object_set_new(m->renamed, key, json_string(was));
			free(key);
			break;
		}
	}
}

static void merge_list(struct merge *m, const struct receivers_list *list)
{
	json_t *value;
	size_t i;

	json_object_set_new(m->after, list->name, json_array());
	json_array_foreach (json_object_get(m->positions, list->name), i, value)
		merge_written(m, list, (size_t)json_integer_value(value));
	json_array_foreach (json_object_get(m->before, list->name), i, value)
		merge_stored(m, list, value);
	if (strcmp(list->name, "channels") == 0 || strcmp(list->name, "people") == 0)
		note_renames(m, list);
}

/* ---- problems */

/* A problem of the whole document is reported at the first item of the request. */
static void report_of_document(struct merge *m, const struct problem *problem)
{
	char path[REGISTRY_PATH_BYTES] = "";

	for (const struct receivers_list *list = receivers_lists; list->name; list++) {
		const json_t *first = json_array_get(json_object_get(m->positions, list->name), 0);

		if (first && (!path[0] || strcmp(problem->path, list->name) == 0))
			snprintf(path, sizeof(path), "%s[%d]", list->name,
				(int)json_integer_value(first));
	}
	problems_add(&m->a->problems, path, "%s", problem->message);
}

/* The path of PROBLEM is one in the merged document. */
static void report_problem(struct merge *m, const struct problem *problem)
{
	int name_bytes = (int)strcspn(problem->path, "[");
	const json_t *position, *item;
	char *rest, *path;
	size_t i;

	if (!problem->path[name_bytes]) {
		report_of_document(m, problem);
		return;
	}
	i = strtoul(problem->path + name_bytes + 1, &rest, 10);
	position = json_array_get(
		json_object_getn(m->positions, problem->path, (size_t)name_bytes), i);
	item = json_array_get(json_object_getn(m->after, problem->path, (size_t)name_bytes), i);
	if (!position) {
		const struct receivers_list *list = receivers_lists;

		// NOLINTNEXTLINE(clang-analyzer-core.NonNullParamChecker): the table is not empty
		while (list[1].name && strncmp(list->name, problem->path, (size_t)name_bytes) != 0)
			list++;
		problems_add(&m->a->problems, "",
			"stored %s '%s/%s', which is not in the files: %s", list->noun,
			m->organization, member_text_or_empty(item, "name"), problem->message);
		return;
	}
	path = mem_printf(
		"%.*s[%d%s", name_bytes, problem->path, (int)json_integer_value(position), rest);
	problems_add(&m->a->problems, path, "%s", problem->message);
	free(path);
}

/* ---- results */

/* The item NAME of DOCUMENT with its source; a new reference. NULL: there is none. */
static json_t *with_source(const json_t *document, const json_t *sources,
	const struct receivers_list *list, const char *name)
{
	json_t *item = json_copy(find_item(json_object_get(document, list->name), name));
	const char *source = source_in(sources, list, name);

	if (item && source)
		json_object_set_new(item, "source", json_string(source));
	return item;
}

/* A file does not have the overrides, so its author does not know that they are removed with the
 * rota NAME. */
static void warn_of_overrides(const struct merge *m, const char *name, json_t *result)
{
	const struct rota *rota = rota_find(m->old, name);
	int64_t wall_ms = clock_wall_ms();
	char until[TIME_TEXT_SIZE], text[320];

	for (const struct rota_exception *e = NULL;
		rota && (e = rota_lost_take_over(rota, e, m->staged, wall_ms));) {
		tr_format(text, sizeof(text),
			"the override by '%s' until %s is removed with the rota; "
			"`quorate rota take` adds it to another one",
			e->who, time_format(e->to_wall_ms, until));
		json_add_warning(result, "exceptions", json_string(text));
	}
}

static void warn_of_rename(
	const struct merge *m, const struct receivers_list *list, const char *name, json_t *result)
{
	const char *was = source_in(m->renamed, list, name);
	char text[320];

	if (!was)
		return;
	tr_format(text, sizeof(text),
		"it has the settings of '%s', which is removed, so it takes over its alerts and messages",
		was);
	json_add_warning(result, "formerly", json_string(text));
}

/* NOW is the document as it will be stored. Returns whether the item NAME changes. */
static bool report_item(struct merge *m, const struct receivers_list *list, const char *name,
	const json_t *old, const json_t *now, bool is_written)
{
	json_t *was = with_source(old, json_object_get(m->before, "sources"), list, name),
	       *is = with_source(now, m->sources, list, name);
	enum plan_kind kind = !was                  ? PLAN_CREATE
			      : !is                 ? PLAN_REMOVE
			      : json_equal(was, is) ? PLAN_UNCHANGED
						    : PLAN_UPDATE;

	if (is_written || kind != PLAN_UNCHANGED) {
		json_t *result = apply_add_result(m->a, list->noun, kind, m->organization, name,
			kind == PLAN_UPDATE ? document_changes(was, is) : NULL);

		if (kind == PLAN_REMOVE && strcmp(list->name, "rotas") == 0)
			warn_of_overrides(m, name, result);
		warn_of_rename(m, list, name, result);
	}
	json_decref(was);
	json_decref(is);
	return kind != PLAN_UNCHANGED;
}

/* Returns whether an item changes. */
static bool report_changes(struct merge *m, const struct receivers *staged)
{
	json_t *old = m->old ? schema_encode(&receivers_schema, SCHEMA_FULL, m->old) : NULL,
	       *now = schema_encode(&receivers_schema, SCHEMA_FULL, staged), *item;
	bool changes = false;
	size_t i;

	for (const struct receivers_list *list = receivers_lists; list->name; list++) {
		size_t written = json_array_size(json_object_get(m->positions, list->name));

		json_array_foreach (json_object_get(now, list->name), i, item)
			changes |= report_item(
				m, list, member_text(item, "name"), old, now, i < written);
		json_array_foreach (json_object_get(old, list->name), i, item)
			if (!find_item(json_object_get(now, list->name), member_text(item, "name")))
				changes |= report_item(
					m, list, member_text(item, "name"), old, now, false);
	}
	json_decref(old);
	json_decref(now);
	return changes;
}

/* ---- one organization */

/* The order of items has no meaning, so a document whose items are unchanged is not written. */
static enum plan_kind finish(const void *arg, const struct draft *draft, enum plan_kind kind UNUSED)
{
	struct merge *m = (struct merge *)(uintptr_t)arg;
	struct receivers *rc = draft->object;

	m->staged = rc;
	json_decref(rc->sources);
	rc->sources = json_object_size(m->sources) > 0 ? json_incref(m->sources) : NULL;
	if (!report_changes(m, rc))
		return PLAN_UNCHANGED;
	return draft->old ? PLAN_UPDATE : PLAN_CREATE;
}

static void stage(struct applying *a, const char *organization, const json_t *positions)
{
	struct merge m = {.a = a,
		.organization = organization,
		.old = registry_receivers(a->registry, organization),
		.positions = positions,
		.after = json_object(),
		.sources = json_object(),
		.renamed = json_object()};
	struct put put = {.type = &receivers_type,
		.in = m.after,
		.name = organization,
		.finish = finish,
		.finish_arg = &m};
	struct problems problems = {0};
	size_t pruned = a->pruned;

	m.before = m.old ? schema_encode(&receivers_schema, 0, m.old) : json_object();
	if (m.old && m.old->sources)
		json_object_set(m.before, "sources", m.old->sources);
	for (const struct receivers_list *list = receivers_lists; list->name; list++)
		merge_list(&m, list);
	if (json_object_size(positions) > 0 || a->pruned > pruned)
		transaction_put(a->request.transaction, &put, &problems);
	for (size_t i = 0; i < problems.n; i++)
		report_problem(&m, &problems.item[i]);
	a->problems.total += problems.total - problems.n;
	json_decref(m.before);
	json_decref(m.after);
	json_decref(m.sources);
	json_decref(m.renamed);
}

bool apply_receivers_step(struct applying *a)
{
	void *first;

	if (!a->index)
		a->index = index_organizations(a);
	first = json_object_iter(a->index);
	if (!first)
		return false;
	stage(a, json_object_iter_key(first), json_object_iter_value(first));
	json_object_del(a->index, json_object_iter_key(first));
	return true;
}
