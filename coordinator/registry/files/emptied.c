// SPDX-License-Identifier: MIT
#include "coordinator/registry/files/emptied.h"

#include "coordinator/registry/receivers/customer_routes.h"
#include "coordinator/registry/names/names.h"
#include "coordinator/registry/reporting/objectives.h"
#include "coordinator/registry/references.h"
#include "coordinator/registry/receivers/silent_routes.h"
#include "coordinator/registry/status_pages/status_page.h"
#include "proto/base/i18n.h"
#include "proto/base/json_edit.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>

#define MESSAGE_SIZE 768
#define ANY_OWNER    "" /* in the index, for a provider's routes */

struct examined {
	const struct object_type *type;
	struct id id;
};

struct emptied {
	struct registry *registry;
	const struct plan *plan;
	const char *scope, *removal_path;
	size_t n_indexed;
	/* Lists of positions in the plan, by key_of(): for the stored monitors, and the planned
	 * ones. */
	json_t *before, *after;
	json_t *changed; /* the ids of the stored monitors in `before`, as a set */
	json_t *owners;  /* their organizations, as a set */
	struct examined *object;
	size_t n_objects, n_examined;
	bool is_listed;    /* `object` is complete */
	json_t **warnings; /* for each item of the plan: NULL, or an object with "warnings" */
};

/* The monitors that an object selects. All members are borrowed. */
struct selector {
	struct coverage about;           /* without an organization only for a provider's route */
	const struct alert_route *route; /* that route; otherwise NULL */
};

static bool selects(const struct selector *s, const struct monitor *m)
{
	return m && coverage_has(&s->about, m) &&
	       (!s->route || route_selects(s->route, ORGANIZATION_DEFAULT, m->organization));
}

/* ---- the index */

/* KIND is 'i' for an id, 's' for a service, 'l' for the value of a label, or 'o' for all
 * monitors. */
static char *key_of(const char *owner, char kind, const char *text)
{
	char *form = name_form(text),
	     *key = mem_printf("%s\n%c%s", owner, kind, form ? form : text);

	free(form);
	return key;
}

static void add_key(json_t *index, const char *owner, char kind, const char *text, size_t i)
{
	char *key = key_of(owner, kind, text);

	json_array_append_new(member_or_add(index, key, json_array), json_integer((json_int_t)i));
	free(key);
}

static void index_monitor(json_t *index, const struct monitor *m, size_t i)
{
	const char *const owners[] = {m->organization, ANY_OWNER};
	char id[ID_TEXT_SIZE];

	add_key(index, m->organization, 'o', "", i);
	add_key(index, m->organization, 'i', id_format(&m->id, id), i);
	for (size_t o = 0; o < ARRAY_LEN(owners); o++) {
		if (m->service)
			add_key(index, owners[o], 's', m->service, i);
		for (size_t k = 0; k < m->labels.n; k++)
			add_key(index, owners[o], 'l', m->labels.item[k].value, i);
	}
}

static const struct monitor *stored(const struct emptied *e, size_t i)
{
	const struct registered *entry = registry_monitor(e->registry, &e->plan->item[i].m.id);

	return entry ? &entry->m : NULL;
}

static const struct monitor *planned(const struct emptied *e, size_t i)
{
	return e->plan->item[i].kind == PLAN_REMOVE ? NULL : &e->plan->item[i].m;
}

static bool same_attributes(const struct monitor *a, const struct monitor *b)
{
	bool same = text_same(a->service, b->service) && a->labels.n == b->labels.n;

	for (size_t i = 0; same && i < a->labels.n; i++)
		same = text_same(a->labels.item[i].name, b->labels.item[i].name) &&
		       text_same(a->labels.item[i].value, b->labels.item[i].value);
	return same;
}

static void index_item(struct emptied *e, size_t i)
{
	const struct monitor *was = stored(e, i), *is = planned(e, i);
	char id[ID_TEXT_SIZE];

	if (was && is && same_attributes(was, is))
		return;
	if (was) {
		index_monitor(e->before, was, i);
		json_object_set_new(e->changed, id_format(&was->id, id), json_null());
		json_object_set_new(e->owners, was->organization, json_null());
	}
	if (is)
		index_monitor(e->after, is, i);
}

/* ---- one selector */

struct search {
	const struct emptied *e;
	const struct selector *selector;
	const json_t *index;
	const struct monitor *(*version)(const struct emptied *e, size_t i);
	size_t found; /* a position in the plan */
};

static const json_t *positions(const struct search *s, char kind, const char *text)
{
	const char *owner = s->selector->about.organization;
	char *key = key_of(owner ? owner : ANY_OWNER, kind, text);
	const json_t *list = json_object_get(s->index, key);

	free(key);
	return list;
}

static bool search_list(struct search *s, const json_t *list)
{
	for (size_t i = json_array_size(list); i-- > 0;) {
		s->found = (size_t)json_integer_value(json_array_get(list, i));
		if (selects(s->selector, s->version(s->e, s->found)))
			return true;
	}
	return false;
}

static bool has_criteria(const struct coverage *c)
{
	return c->monitors.n + c->services.n + c->labels.n > 0;
}

/* Whether the selector has a monitor of the index. A monitor needs all labels, so the rarest is
 * enough. */
static bool search_index(struct search *s)
{
	const struct coverage *c = &s->selector->about;
	const json_t *rarest = NULL;

	for (size_t i = 0; i < c->monitors.n; i++)
		if (search_list(s, positions(s, 'i', c->monitors.item[i])))
			return true;
	for (size_t i = 0; i < c->services.n; i++)
		if (search_list(s, positions(s, 's', c->services.item[i])))
			return true;
	for (size_t i = 0; i < c->labels.n; i++) {
		const json_t *list = positions(s, 'l', c->labels.item[i].value);
		if (i == 0 || json_array_size(list) < json_array_size(rarest))
			rarest = list;
	}
	return search_list(s, has_criteria(c) ? rarest : positions(s, 'o', ""));
}

static bool stays(const struct emptied *e, const struct selector *s, const struct registered *entry)
{
	char id[ID_TEXT_SIZE];

	return entry && !json_object_get(e->changed, id_format(&entry->m.id, id)) &&
	       selects(s, &entry->m);
}

/* Many organizations may use one name, so the organization's own list can be the shorter one. */
static bool one_stays_among(
	const struct emptied *e, const struct selector *s, enum referent kind, const char *name)
{
	const char *owner = s->about.organization;
	struct registry *r = e->registry;
	const struct reference *at = owner && references_count(r, REFERENT_ORGANIZATION, owner) <
							     references_count(r, kind, name)
					     ? references_first(r, REFERENT_ORGANIZATION, owner)
					     : references_first(r, kind, name);

	while (at && !stays(e, s, at->entry))
		at = at->next;
	return at != NULL;
}

/* Whether S has a stored monitor whose service and labels the plan leaves as they are. */
static bool one_stays(const struct emptied *e, const struct selector *s)
{
	const struct coverage *c = &s->about;
	const char *rarest = NULL;
	struct id id;

	for (size_t i = 0; i < c->monitors.n; i++)
		if (id_parse(c->monitors.item[i], &id) == 0 &&
			stays(e, s, registry_monitor(e->registry, &id)))
			return true;
	for (size_t i = 0; i < c->services.n; i++)
		if (one_stays_among(e, s, REFERENT_SERVICE, c->services.item[i]))
			return true;
	for (size_t i = 0; i < c->labels.n; i++)
		if (!rarest ||
			references_count(e->registry, REFERENT_LABEL, c->labels.item[i].value) <
				references_count(e->registry, REFERENT_LABEL, rarest))
			rarest = c->labels.item[i].value;
	if (rarest)
		return one_stays_among(e, s, REFERENT_LABEL, rarest);
	return !has_criteria(c) && one_stays_among(e, s, REFERENT_ORGANIZATION, c->organization);
}

/* Whether the plan removes the last monitor from S. *LAST gets the position of that monitor. */
static bool is_emptied(const struct emptied *e, const struct selector *s, size_t *last)
{
	struct search left = {e, s, e->before, stored, 0}, joined = {e, s, e->after, planned, 0};

	if (!search_index(&left) || search_index(&joined) || one_stays(e, s))
		return false;
	*last = left.found;
	return true;
}

/* The field of the I-th monitor whose change removed it from S. */
static const char *cause(const struct emptied *e, const struct selector *s, size_t i)
{
	if (!planned(e, i))
		return e->removal_path;
	struct monitor only_service = *stored(e, i);

	only_service.service = planned(e, i)->service;
	return selects(s, &only_service) ? "labels" : "service";
}

static void warn(struct emptied *e, const struct selector *s, size_t i, const char *message)
{
	if (!e->warnings[i])
		e->warnings[i] = json_object();
	json_add_warning(e->warnings[i], cause(e, s, i), json_string(message));
}

/* ---- the kinds of objects */

static void examine_routes(struct emptied *e, const struct receivers *rc)
{
	char message[MESSAGE_SIZE];
	size_t last;

	for (size_t i = 0; i < rc->routes.n; i++) {
		const struct alert_route *route = (const struct alert_route *)rc->routes.item + i;
		bool is_providers = route->organizations.n > 0;
		const struct selector s = {.route = is_providers ? route : NULL,
			.about = {.organization = is_providers ? NULL : rc->organization,
				.services = route->services,
				.labels = route->labels,
				.match = COVERAGE_MATCH_ALL}};

		/* The route of "Notify nobody" is meant to wait for its next monitor. */
		if (!has_criteria(&s.about) || silent_route_is_of_label(route) ||
			!route_is_within(route, e->scope) || !is_emptied(e, &s, &last))
			continue;
		tr_format(message, sizeof(message),
			"route '%.200s' loses its last monitor; if that is not intended, adapt the route's services and labels, or the monitor's",
			route->title ? route->title : route->name);
		warn(e, &s, last, message);
	}
}

static void examine_page(struct emptied *e, const struct status_page *page)
{
	char message[MESSAGE_SIZE];
	size_t last;

	for (size_t i = 0; i < page->components.n; i++) {
		const struct status_component *component =
			(const struct status_component *)page->components.item + i;
		struct selector s = {.about = component->about};

		s.about.organization = page->organization;
		if (!is_emptied(e, &s, &last))
			continue;
		tr_format(message, sizeof(message),
			"component '%.200s' of status page '%.64s' loses its last monitor",
			component->name, page->name);
		warn(e, &s, last, message);
	}
}

static void examine_objective(struct emptied *e, const struct objective *o)
{
	const struct selector s = {.about = o->about};
	char message[MESSAGE_SIZE];
	size_t last;

	if (!is_emptied(e, &s, &last))
		return;
	tr_format(message, sizeof(message), "objective '%.200s' loses its last monitor", o->name);
	warn(e, &s, last, message);
}

/* Only the provider's routes, and objects without an owner, select the monitors of others. */
static bool may_lose_monitors(const struct emptied *e, const char *owner)
{
	return !owner || json_object_get(e->owners, owner) ||
	       strcmp(owner, ORGANIZATION_DEFAULT) == 0;
}

/* An object may be removed between two steps, so only its id is kept. */
static void list_objects(struct emptied *e, const struct object_type *type)
{
	size_t n = e->n_objects;

	OBJECTS_FOREACH (e->registry, type, const void, object)
		n++;
	e->object = mem_resize(e->object, n + 1, sizeof(*e->object));
	OBJECTS_FOREACH (e->registry, type, const void, object)
		if (may_lose_monitors(e, object_owner(type, object)) &&
			registry_owns(e->scope, object_owner(type, object)))
			e->object[e->n_objects++] =
				(struct examined){type, *(const struct id *)object};
}

static void examine(struct emptied *e, const struct examined *x)
{
	const void *object = objects_get(e->registry, x->type, &x->id);

	if (object && x->type == &receivers_type)
		examine_routes(e, object);
	else if (object && x->type == &status_page_type)
		examine_page(e, object);
	else if (object)
		examine_objective(e, object);
}

/* ---- the steps */

static bool updates_or_removes_any(const struct plan *plan)
{
	for (size_t i = 0; i < plan->n; i++)
		if (plan->item[i].kind == PLAN_UPDATE || plan->item[i].kind == PLAN_REMOVE)
			return true;
	return false;
}

struct emptied *emptied_new(
	struct registry *r, const struct plan *plan, const char *scope, const char *removal_path)
{
	struct emptied *e = mem_alloc(sizeof(*e));

	*e = (struct emptied){.registry = r,
		.plan = plan,
		.scope = scope,
		.removal_path = removal_path,
		.n_indexed = updates_or_removes_any(plan) ? 0 : plan->n,
		.before = json_object(),
		.after = json_object(),
		.changed = json_object(),
		.owners = json_object(),
		.warnings = mem_array(plan->n + 1, sizeof(json_t *))};
	return e;
}

void emptied_free(struct emptied *e)
{
	for (size_t i = 0; i < e->n_indexed; i++)
		json_decref(e->warnings[i]);
	json_decref(e->before);
	json_decref(e->after);
	json_decref(e->changed);
	json_decref(e->owners);
	free(e->warnings);
	free(e->object);
	free(e);
}

bool emptied_step(struct emptied *e)
{
	if (e->n_indexed < e->plan->n) {
		index_item(e, e->n_indexed++);
	} else if (!e->is_listed && json_object_size(e->changed) > 0) {
		list_objects(e, &receivers_type);
		list_objects(e, &status_page_type);
		list_objects(e, &objective_type);
		e->is_listed = true;
	} else if (e->n_examined < e->n_objects) {
		examine(e, &e->object[e->n_examined++]);
	} else {
		return false;
	}
	return true;
}

void emptied_warn(const struct emptied *e, size_t i, json_t *out)
{
	if (e->warnings[i])
		json_add_warnings_of(out, e->warnings[i]);
}

/* Runs E to its end, and frees it. */
static void warn_at_once(struct emptied *e, json_t *out)
{
	while (emptied_step(e))
		;
	for (size_t i = 0; i < e->plan->n; i++)
		emptied_warn(e, i, out);
	emptied_free(e);
}

void emptied_warn_of_plan(
	struct registry *r, const struct plan *plan, const char *scope, json_t *out)
{
	warn_at_once(emptied_new(r, plan, scope, "organization"), out);
}

void emptied_warn_of_removal(
	struct registry *r, const struct monitor *m, const char *scope, json_t *out)
{
	struct plan_item item = {.kind = PLAN_REMOVE, .m = {.id = m->id}};

	warn_at_once(emptied_new(r, &(struct plan){.item = &item, .n = 1}, scope, "name"), out);
}
