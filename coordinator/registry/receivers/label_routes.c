// SPDX-License-Identifier: MIT
#include "coordinator/registry/receivers/label_routes.h"

#include "coordinator/registry/receivers/customer_routes.h"
#include "coordinator/registry/internal.h"
#include "coordinator/registry/names/names.h"
#include "coordinator/registry/reporting/objectives.h"
#include "coordinator/registry/status_pages/status_page.h"
#include "proto/base/text.h"

#include <stdlib.h>

/* USES has the number of selectors for each name of a label. Returns the new number for NAME. */
static json_int_t add_uses(json_t *uses, const char *name, int more)
{
	char *form = name_form(name);
	json_int_t n = json_integer_value(json_object_get(uses, form ? form : name)) + more;

	json_object_set_new(uses, form ? form : name, json_integer(n));
	free(form);
	return n;
}

static void count_labels(json_t *uses, const struct pairs *labels)
{
	for (size_t i = 0; i < labels->n; i++)
		(void)add_uses(uses, labels->item[i].name, 1);
}

/* RC may be NULL. */
static void count_routes(json_t *uses, const struct receivers *rc, const char *organization)
{
	const struct alert_route *routes = rc ? rc->routes.item : NULL;

	for (size_t i = 0; rc && i < rc->routes.n; i++)
		if (route_selects(&routes[i], rc->organization, organization))
			count_labels(uses, &routes[i].labels);
}

static void count_coverage(json_t *uses, const struct coverage *c, const char *organization)
{
	if (!c->organization || text_same(c->organization, organization))
		count_labels(uses, &c->labels);
}

static void count_objects(json_t *uses, struct registry *r, const char *organization)
{
	for (const struct object_type *const *type = object_types; *type; type++) {
		if (!(*type)->coverage)
			continue;
		OBJECTS_FOREACH_OF (r, *type, organization, const void, object)
			count_coverage(
				uses, OBJECT_MEMBER(object, (*type)->coverage), organization);
	}
	OBJECTS_FOREACH_OF (r, &objective_type, organization, const struct objective, objective)
		count_coverage(uses, &objective->about, organization);
	OBJECTS_FOREACH_OF (r, &status_page_type, organization, const struct status_page, page) {
		const struct status_component *components = page->components.item;

		if (!text_same(page->organization, organization))
			continue;
		for (size_t i = 0; i < page->components.n; i++)
			count_labels(uses, &components[i].about.labels);
	}
}

static bool notifies_by_one_label(const struct alert_route *route)
{
	size_t others = route->organizations.n + route->services.n + route->kinds.n +
			route->severities.n + route->reasons.n + route->every.n;

	return route->labels.n == 1 && others == 0 && !route->silent && !route->fallback;
}

json_t *label_routes_find(struct registry *r, const struct receivers *rc)
{
	json_t *names = json_array(), *uses;
	const struct alert_route *routes;

	if (!rc)
		return names;
	uses = json_object();
	routes = rc->routes.item;
	count_routes(uses, rc, rc->organization);
	count_routes(uses, customer_routes_of(r, rc->organization), rc->organization);
	count_objects(uses, r, rc->organization);
	for (size_t i = 0; i < rc->routes.n; i++)
		if (notifies_by_one_label(&routes[i]) &&
			add_uses(uses, routes[i].labels.item[0].name, 0) == 1)
			json_array_append_new(names, json_string(routes[i].name));
	json_decref(uses);
	return names;
}
