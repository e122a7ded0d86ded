// SPDX-License-Identifier: MIT
/* Stages the objects of a request type by type, and the removal of those that their source no
 * longer has. */
#include "coordinator/registry/files/apply_internal.h"
#include "coordinator/registry/coverage.h"
#include "coordinator/registry/internal.h"
#include "coordinator/registry/names/empty_selectors.h"
#include "coordinator/registry/reporting/listings.h"
#include "coordinator/registry/maintenance.h"

#include "proto/base/i18n.h"
#include "proto/base/json_edit.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

bool apply_has_list(const char *name)
{
	for (const struct object_type *const *type = object_types; *type; type++)
		if (text_same((*type)->list, name))
			return true;
	for (const struct receivers_list *list = receivers_lists; list->name; list++)
		if (strcmp(list->name, name) == 0)
			return true;
	return false;
}

struct applying *apply_new(struct registry *r, const struct apply_request *request)
{
	struct applying *a = mem_alloc(sizeof(*a));

	a->registry = r;
	a->request = *request;
	a->kept = json_object();
	a->claimed = json_object();
	a->results = json_array();
	return a;
}

void apply_free(struct applying *a)
{
	json_decref(a->index);
	json_decref(a->kept);
	json_decref(a->claimed);
	json_decref(a->results);
	free(a->new_windows.item);
	free(a);
}

/* ---- results */

void apply_warn_of_takeover(json_t *result)
{
	json_t *change;
	size_t i;

	json_array_foreach (json_object_get(result, "changes"), i, change) {
		const char *was = member_text(change, "from");
		char text[320];

		if (!was || !text_same(member_text(change, "path"), "source"))
			continue;
		tr_format(text, sizeof(text),
			"it belonged to source '%s'; remove it there, or each apply overwrites the other",
			was);
		json_add_warning(result, "source", json_string(text));
	}
}

json_t *apply_add_result(struct applying *a, const char *noun, enum plan_kind kind,
	const char *organization, const char *name, json_t *changes)
{
	char *type = mem_strdup(noun);
	json_t *result;

	for (char *space = type; (space = strchr(space, ' '));)
		*space = '_';
	result = json_pack("{s:s, s:s, s:s, s:s?, s:o}", "type", type, "kind",
		plan_kind_names[kind], "name", name ? name : "-", "organization", organization,
		"changes", changes ? changes : json_array());
	apply_warn_of_takeover(result);
	json_array_append_new(a->results, result);
	a->changes |= kind != PLAN_UNCHANGED;
	free(type);
	return result;
}

/* A recurring window is shown with its time zone, because the default differs from that of routes
 * and rotas. */
static void add_schedule(json_t *result, const struct maintenance *mt)
{
	json_t *document = schema_encode(&maintenance_schema, 0, mt);

	if (mt->every.n > 0)
		json_object_set_new(result, "schedule",
			json_pack("{s:O, s:s?, s:s, s:O?}", "every",
				json_object_get(document, "every"), "at", mt->at, "zone",
				mt->zone ? mt->zone : "UTC", "for",
				json_object_get(document, "for")));
	json_decref(document);
}

json_t *apply_add_object_result(struct applying *a, const struct object_type *type,
	enum plan_kind kind, const void *object, json_t *changes)
{
	const struct coverage *c = type->coverage ? OBJECT_MEMBER(object, type->coverage) : NULL;
	char *title = mem_strdup(object_title(type, object));
	json_t *result;

	transaction_enter(a->request.transaction);
	if (c && !title)
		title = coverage_title(a->registry, c);
	result = apply_add_result(a, type->noun, kind, object_owner(type, object), title, changes);
	if (c && (kind == PLAN_CREATE || kind == PLAN_UPDATE))
		coverage_report(a->registry, c, result);
	if (kind == PLAN_CREATE || kind == PLAN_UPDATE)
		empty_selectors_warn(a->registry, type, object, result);
	if (kind != PLAN_REMOVE)
		listings_warn_of_former(a->registry, type, object, result);
	transaction_leave(a->request.transaction);
	if (type == &maintenance_type)
		add_schedule(result, object);
	free(title);
	return result;
}

const json_t *apply_results(const struct applying *a)
{
	return a->results;
}

bool apply_changes_anything(const struct applying *a)
{
	return a->changes;
}

/* ---- sources and rights */

static char **source_of(const struct object_type *type, const void *object)
{
	return OBJECT_MEMBER(object, type->source);
}

static enum plan_kind set_source(const void *arg, const struct draft *draft, enum plan_kind kind)
{
	const struct applying *a = arg;
	const struct object_type *type = object_types[a->type];
	char **source = source_of(type, draft->object);

	if (type == &maintenance_type)
		kind = apply_mark_window(draft->object, kind);
	if (!a->request.source->name || text_same(*source, a->request.source->name))
		return kind;
	mem_set(source, a->request.source->name);
	return kind == PLAN_UNCHANGED ? PLAN_UPDATE : kind;
}

void apply_check_source(const struct applying *a, const char *name, const char *source,
	const char *path, struct problems *p)
{
	if (!a->request.source->own_only || text_same(source, a->request.source->name))
		return;
	if (source)
		problems_add_at(p, path, "name", "'%s' is registered already, by source %s",
			name ? name : "-", source);
	else
		problems_add_at(p, path, "name", "'%s' is registered already, without a source",
			name ? name : "-");
}

static bool may_change(const struct applying *a, const struct object_type *type)
{
	return a->request.rights >= type->role && !(type->unscoped && a->request.source->scope);
}

static void reject_change(const struct object_type *type, const char *path, struct problems *p)
{
	problems_add(p, path, "changing this %s needs a key for all organizations with the role %s",
		tr(type->noun), role_names[type->role]);
}

/* ---- objects without a name */

/* The values of the members that identify OBJECT, as one allocated text. */
static char *identity_of(const struct object_type *type, const void *object)
{
	json_t *document = schema_encode(type->schema, 0, object);
	char *text = json_text(json_pick(document, type->identity), JSON_SORT_KEYS);

	json_decref(document);
	return text;
}

/* For each identity, the ids of the stored objects that have it, the oldest first. */
static json_t *index_identities(struct applying *a, const struct object_type *type)
{
	char id[ID_TEXT_SIZE];
	json_t *index = json_object();

	OBJECTS_FOREACH (a->registry, type, const void, object) {
		if (!object_is_owned(type, object, a->request.source->scope))
			continue;
		char *identity = identity_of(type, object);
		json_array_append_new(member_or_add(index, identity, json_array),
			json_string(id_format(object, id)));
		free(identity);
	}
	return index;
}

/* Finds the stored object that WRITTEN replaces; each is found once. Problems are reported when the
 * object is staged. */
static const void *claim_match(struct applying *a, const struct put *put, void *written)
{
	const struct object_type *type = put->type;
	const struct draft draft = {.registry = a->registry,
		.scope = a->request.source->scope,
		.in = put->in,
		.object = written};
	struct problems ignored = {0};
	const void *old = NULL;
	char *identity;
	struct id id;
	json_t *ids;

	transaction_enter(a->request.transaction);
	if (type->coverage)
		coverage_check_draft(
			&draft, type, OBJECT_MEMBER(written, type->coverage), &ignored);
	transaction_leave(a->request.transaction);
	identity = identity_of(type, written);
	ids = json_object_get(a->index, identity);
	if (json_array_size(ids) > 0 &&
		id_parse(json_string_value(json_array_get(ids, 0)), &id) == 0)
		old = objects_get(a->registry, type, &id);
	json_array_remove(ids, 0);
	free(identity);
	return old;
}

static void keep(struct applying *a, const void *object)
{
	char id[ID_TEXT_SIZE];

	json_object_set_new(a->kept, id_format(object, id), json_true());
}

/* Sets PUT->replaces. Returns false if there is nothing to be staged. */
static bool match(struct applying *a, struct put *put, struct problems *p)
{
	const struct object_type *type = put->type;
	void *written = object_new(type);
	bool stages =
		schema_decode_at(type->schema, SCHEMA_STRICT, put->in, written, put->path, p) == 0;
	const void *old = stages ? claim_match(a, put, written) : NULL;

	put->replaces = old;
	if (stages && type->check_in_file)
		type->check_in_file(written, put->path, p);
	if (stages && type == &maintenance_type) { /* its zone decides whether it is over */
		transaction_enter(a->request.transaction);
		maintenance_fill_in_zone(a->registry, written, old);
		transaction_leave(a->request.transaction);
	}
	if (stages && type->is_over && type->is_over(written, old)) {
		json_add_warning(apply_add_object_result(a, type, PLAN_UNCHANGED, written, NULL),
			"to", json_string(tr("has ended, and can be removed from the file")));
		if (old)
			keep(a, old);
		stages = false;
	}
	object_free(type, written);
	return stages && p->total == 0;
}

/* ---- objects with a name */

static char *written_name(const json_t *in)
{
	return mem_printf("%s/%s", member_text_or_empty(in, "organization"),
		member_text_or_empty(in, "name"));
}

/* For each name, the positions in LIST that have it. */
static json_t *index_names(const json_t *list)
{
	json_t *index = json_object(), *in;
	size_t i;

	json_array_foreach (list, i, in) {
		char *name = written_name(in);
		json_array_append_new(
			member_or_add(index, name, json_array), json_integer((json_int_t)i));
		free(name);
	}
	return index;
}

/* How often the request defines the object IN at position I; 0 if a later definition replaces this
 * one. */
static size_t count_definitions(const struct applying *a, const json_t *in, size_t i)
{
	char *name = written_name(in);
	const json_t *positions = json_object_get(a->index, name);
	size_t n = json_array_size(positions);

	free(name);
	return (size_t)json_integer_value(json_array_get(positions, n - 1)) == i ? n : 0;
}

/* An organization that exists only because objects belong to it: {"name", "registered": false}. */
static bool declare(struct applying *a, const json_t *in, const char *path, struct problems *p)
{
	const char *name = member_text(in, "name"), *why;

	if (!json_is_false(json_object_get(in, "registered")))
		return false;
	if (!name || json_object_size(in) != 2 || organization_check(&name, &why) == -1)
		problems_add_at(p, path, "registered",
			"accepted: false, with the name of an organization and no settings");
	else if (may_change(a, &organization_type)) {
		transaction_declare(a->request.transaction, name);
		apply_claim_leftovers(a, name);
	}
	return true;
}

/* ---- one object */

/* An author who may not change a type gets one message for all cases, which reveals nothing about
 * stored objects. */
static const struct staged *put_unchanged(
	struct applying *a, const struct put *put, struct problems *p)
{
	struct problems ignored = {0};
	const struct staged *staged = transaction_put(a->request.transaction, put, &ignored);

	if (staged && staged->kind == PLAN_UNCHANGED)
		return staged;
	reject_change(put->type, put->path, p);
	return NULL;
}

static json_t *add_staged_result(struct applying *a, const struct staged *staged)
{
	json_t *changes = staged->kind == PLAN_UPDATE ? staged_changes(staged) : NULL;
	/* The mark of a window from a file is stored, but it is no change for the user. */
	bool is_only_marked = changes && json_array_size(changes) == 0;
	json_t *result = apply_add_object_result(a, staged->type,
		is_only_marked ? PLAN_UNCHANGED : staged->kind, staged->now, changes);
	struct list *windows = &a->new_windows;

	a->changes |= is_only_marked;
	if (staged->type == &maintenance_type && staged->kind == PLAN_CREATE) {
		windows->item =
			mem_resize(windows->item, windows->n + 1, sizeof(struct new_window));
		((struct new_window *)windows->item)[windows->n++] =
			(struct new_window){staged->now, result};
	}
	return result;
}

static void stage(struct applying *a, const struct object_type *type, const json_t *in, size_t i,
	struct problems *p)
{
	char path[REGISTRY_PATH_BYTES];
	struct put put = {.type = type,
		.in = in,
		.path = path,
		.finish = may_change(a, type) ? set_source : NULL,
		.finish_arg = a};
	size_t definitions = type->name ? count_definitions(a, in, i) : 1;
	const struct staged *staged;
	json_t *result;

	snprintf(path, sizeof(path), "%s[%zu]", type->list, i);
	if (definitions == 0 && member_text(in, "name"))
		return;
	if ((type == &organization_type && declare(a, in, path, p)) ||
		(!type->name && !match(a, &put, p)))
		return;
	staged = may_change(a, type) ? transaction_put(a->request.transaction, &put, p)
				     : put_unchanged(a, &put, p);
	if (!staged)
		return;
	keep(a, staged->now);
	if (type == &organization_type && staged->kind == PLAN_CREATE)
		apply_claim_leftovers(a, object_name(type, staged->now));
	if (staged->old)
		apply_check_source(
			a, object_title(type, staged->old), *source_of(type, staged->old), path, p);
	result = add_staged_result(a, staged);
	if (type->coverage) {
		transaction_enter(a->request.transaction);
		coverage_warn_of_defaults(a->registry, a->request.source->scope,
			OBJECT_MEMBER(staged->now, type->coverage), in, result);
		transaction_leave(a->request.transaction);
	}
	if (definitions > 1)
		json_add_warning(result, "name",
			json_string(tr("is defined more than once; the last definition applies")));
}

static void prune(struct applying *a, const struct object_type *type)
{
	const struct plan_source *source = a->request.source;
	char id[ID_TEXT_SIZE];

	OBJECTS_FOREACH (a->registry, type, const void, object) {
		if (!text_same(*source_of(type, object), source->name) ||
			!object_is_owned(type, object, source->scope) || !may_change(a, type))
			continue;
		a->of_source++;
		if (json_object_get(a->kept, id_format(object, id)) ||
			!transaction_remove(a->request.transaction, type, object, &a->problems))
			continue;
		a->pruned++;
		apply_add_object_result(a, type, PLAN_REMOVE, object, NULL);
	}
}

/* ---- the steps */

static bool is_about_monitors(const struct problem *problem)
{
	const char *member = strrchr(problem->path, '.');

	return member && strcmp(member, ".monitors") == 0;
}

static void add_problems(struct problems *p, const struct problems *more, bool monitors_valid)
{
	for (size_t i = 0; i < more->n; i++) {
		size_t before = p->n;

		if (monitors_valid || !is_about_monitors(&more->item[i]))
			problems_add(p, more->item[i].path, "%s", more->item[i].message);
		problems_set_kind(p, before, more->item[i].kind);
	}
	p->total += more->total - more->n;
}

/* The position in the list that is staged next. The organization `default` changes places with the
 * first one, because new organizations get its time zone. */
static size_t next_position(const struct applying *a, const struct object_type *type)
{
	const json_t *positions = json_object_get(a->index, "/" ORGANIZATION_DEFAULT);
	size_t first = (size_t)json_integer_value(
		json_array_get(positions, json_array_size(positions) - 1));

	if (type != &organization_type)
		return a->at;
	return a->at == 0 ? first : a->at == first ? 0 : a->at;
}

static bool type_step(struct applying *a, const struct object_type *type, bool monitors_valid)
{
	const json_t *list = type->list ? json_object_get(a->request.lists, type->list) : NULL;
	struct problems problems = {0};

	if (!list)
		return false;
	if (!a->index)
		a->index = type->name ? index_names(list) : index_identities(a, type);
	if (a->at < json_array_size(list)) {
		size_t i = next_position(a, type);

		stage(a, type, json_array_get(list, i), i, &problems);
		add_problems(&a->problems, &problems, monitors_valid);
		a->at++;
		return true;
	}
	/* An object with a problem would look like one that the source no longer has, and be
	 * pruned. */
	if (a->problems.total > 0 || !monitors_valid)
		return false;
	if (apply_settle_next_window(a))
		return true;
	if (a->request.source->prune)
		prune(a, type);
	return false;
}

static bool step(struct applying *a, bool monitors_valid)
{
	const struct object_type *type = object_types[a->type];

	if (type == &receivers_type ? apply_receivers_step(a) : type_step(a, type, monitors_valid))
		return true;
	apply_restore_leftovers(a, type);
	json_decref(a->index);
	a->index = NULL;
	a->at = 0;
	a->type++;
	return true;
}

bool apply_step_early(struct applying *a)
{
	return object_types[a->type] != &monitor_type && step(a, true);
}

bool apply_step_late(struct applying *a, bool monitors_valid)
{
	a->request.transaction->lacks_plan = !monitors_valid;
	return object_types[a->type] && step(a, monitors_valid);
}

void apply_check(struct applying *a, struct problems *p)
{
	int64_t most = prune_limit(a->request.source, a->of_source);

	add_problems(p, &a->problems, true);
	if (p->total)
		return;
	if ((int64_t)a->pruned > most)
		problems_add(p, "prune",
			"%zu of %zu objects of source '%s', besides monitors, would be removed; "
			"accepted: at most %lld (--prune-max), since a file may be missing",
			a->pruned, a->of_source, a->request.source->name, (long long)most);
	apply_set_aside(a, p);
	(void)transaction_check(a->request.transaction, p);
}
