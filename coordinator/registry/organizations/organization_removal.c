// SPDX-License-Identifier: MIT
/* What prevents the removal of an organization. Each kind of object is one problem, so that many
 * monitors hide no other kind. */
#include "coordinator/registry/internal.h"

#include "coordinator/registry/receivers/customer_routes.h"
#include "coordinator/registry/references.h"
#include "proto/base/i18n.h"
#include "proto/base/member.h"
#include "proto/base/text.h"

#include <stdio.h>
#include <string.h>

/* The objects of one kind that an organization still has. */
struct obstacles {
	size_t n, n_named;
	char names[180]; /* as many as a problem has room for */
};

static void obstacles_add(struct obstacles *o, const char *name)
{
	size_t used = strlen(o->names);

	o->n++;
	if (used + strlen(name) + sizeof(", ''") > sizeof(o->names))
		return;
	snprintf(o->names + used, sizeof(o->names) - used, "%s'%s'", used ? ", " : "", name);
	o->n_named++;
}

/* Empties O for the next kind. */
static void obstacles_report(
	struct obstacles *o, const char *noun, const char *plural, struct problems *p)
{
	char more[48] = "";

	if (o->n > o->n_named)
		tr_format(more, sizeof(more), " (and %zu more)", o->n - o->n_named);
	if (o->n == 1)
		problems_add(p, "name", "%s %s belongs to it; remove it first", tr(noun), o->names);
	else if (o->n > 1)
		problems_add(p, "name", "%s %s%s belong to it; remove them first", tr(plural),
			o->names, more);
	*o = (struct obstacles){0};
}

static void report_staged_monitor(const struct monitor *m, bool in_flight UNUSED,
	const char *organization, struct problems *p)
{
	struct obstacles o = {0};

	if (strcmp(m->organization, organization) == 0)
		obstacles_add(&o, m->name);
	obstacles_report(&o, "monitor", "monitors", p);
}

/* Routes, rotas, groups and people are in the way only because they keep channels and senders from
 * being removed. */
static void report_receivers(const struct receivers *rc, struct problems *p)
{
	static const struct {
		const char *noun, *list;
	} lists[] = {{"route", "routes"}, {"rota", "rotas"}, {"group", "groups"},
		{"person", "people"}, {"channel", "channels"}, {"sender", "senders"}};
	struct obstacles o = {0};
	size_t k;

	if (!receivers_can_send(rc))
		return;
	json_t *document = schema_encode(&receivers_schema, SCHEMA_WIRE, rc), *item;

	for (size_t i = 0; i < ARRAY_LEN(lists); i++) {
		json_array_foreach (json_object_get(document, lists[i].list), k, item)
			obstacles_add(&o, member_text_or_empty(item, "name"));
		obstacles_report(&o, lists[i].noun, lists[i].list, p);
	}
	json_decref(document);
}

static void report_provider_routes(const struct receivers *rc, const char *name, struct problems *p)
{
	const struct alert_route *route = route_naming(rc, name);

	for (; route && route < (const struct alert_route *)rc->routes.item + rc->routes.n; route++)
		if (strings_have(&route->organizations, name))
			problems_add(p, "name",
				"route 'default/%s' selects its alerts; change it first",
				route->name);
}

void registry_refuse_organization_removal(struct registry *r, const char *name, struct problems *p)
{
	const struct object_type *type;
	struct obstacles o = {0};

	if (change_reserves(r, STORE_ORGANIZATION, name))
		problems_add(p, "name", "'%s' is being changed right now; try again", name);
	for (const struct reference *at = references_first(r, REFERENT_ORGANIZATION, name); at;
		at = at->next)
		if (!staged_supersedes(r, &at->entry->m))
			obstacles_add(&o, at->entry->m.name);
	obstacles_report(&o, "monitor", "monitors", p);
	for (size_t i = 0; (type = object_types[i]); i++) {
		for (const void *object = NULL;
			type->pins_owner && (object = objects_next(r, type, object));)
			if (text_same(object_owner(type, object), name))
				obstacles_add(&o, object_title(type, object));
		obstacles_report(&o, type->noun, type->plural, p);
	}
	report_receivers(registry_receivers(r, name), p);
	report_provider_routes(registry_receivers(r, ORGANIZATION_DEFAULT), name, p);
	/* The Ansible module `apply` looks for the message of each key. */
	OBJECTS_FOREACH (r, &key_type, const struct api_key, key)
		if (key->scope && registry_sees(key->scope, name))
			problems_add(p, "name", "the API key '%s' is for it; remove it first",
				key->name);
	staged_each_monitor(r, report_staged_monitor, name, p);
}
