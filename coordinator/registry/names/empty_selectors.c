// SPDX-License-Identifier: MIT
#include "coordinator/registry/names/empty_selectors.h"

#include "coordinator/registry/coverage.h"
#include "coordinator/registry/receivers/customer_routes.h"
#include "coordinator/registry/maintenance.h"
#include "coordinator/registry/status_pages/status_page.h"
#include "proto/base/i18n.h"
#include "proto/base/json_edit.h"
#include "proto/base/mem.h"

#include <stdlib.h>

#define SELECTOR_MESSAGE_SIZE 768

struct selector_search {
	struct registry *registry;
	const char *organization;        /* NULL: several */
	const struct alert_route *route; /* if it selects the organizations; otherwise NULL */
	const char *owner;               /* of the route */
	bool found;
	empty_selector_fn fn;
	void *arg;
};

static void note_selected(void *search, const struct monitor *m)
{
	struct selector_search *s = search;

	s->found = s->found || !s->route || route_selects(s->route, s->owner, m->organization);
}

static bool selects_any(struct selector_search *s, struct strings services, struct pairs labels)
{
	const struct coverage c = {.organization = (char *)(uintptr_t)s->organization,
		.services = services,
		.labels = labels,
		.match = COVERAGE_MATCH_ALL};

	s->found = false;
	(void)coverage_each_staged(s->registry, &c, note_selected, s);
	return s->found;
}

/* WHAT completes "no monitor has". In a new organization, the monitors may be the next step. */
static void report_missing(struct selector_search *s, const char *member, const char *what)
{
	char message[SELECTOR_MESSAGE_SIZE];

	if (!s->organization && !s->route)
		tr_format(message, sizeof(message), "no monitor has %s", what);
	else if (!s->organization)
		tr_format(message, sizeof(message), "no monitor of its organizations has %s", what);
	else if (selects_any(s, (struct strings){0}, (struct pairs){0}))
		tr_format(message, sizeof(message), "no monitor of organization '%s' has %s",
			s->organization, what);
	else
		tr_format(message, sizeof(message),
			"organization '%s' does not yet have a monitor with %s", s->organization,
			what);
	s->fn(s->arg, member, message);
}

/* NEEDS_BOTH: a monitor must have one of SERVICES as well as all LABELS. */
static void find_missing(
	struct selector_search *s, struct strings services, struct pairs labels, bool needs_both)
{
	char what[SELECTOR_MESSAGE_SIZE / 2];
	bool has_each = true;

	for (size_t i = 0; i < services.n; i++) {
		if (selects_any(s, (struct strings){&services.item[i], 1}, (struct pairs){0}))
			continue;
		tr_format(what, sizeof(what), "the service '%s'", services.item[i]);
		report_missing(s, "services", what);
		has_each = false;
	}
	for (size_t i = 0; i < labels.n; i++) {
		if (selects_any(s, (struct strings){0}, (struct pairs){&labels.item[i], 1}))
			continue;
		tr_format(what, sizeof(what), "the label %s=%s", labels.item[i].name,
			labels.item[i].value);
		report_missing(s, "labels", what);
		has_each = false;
	}
	if (!needs_both)
		services.n = 0;
	if (has_each && labels.n + (services.n > 0) > 1 && !selects_any(s, services, labels))
		report_missing(s, "labels",
			services.n > 0 ? tr("one of these services together with these labels")
				       : tr("all of these labels together"));
}

void empty_selectors_of_route(struct registry *r, const struct alert_route *route,
	const char *owner, empty_selector_fn fn, void *arg)
{
	bool is_providers = route->organizations.n > 0;
	struct selector_search s = {.registry = r,
		.organization = is_providers ? NULL : owner,
		.route = is_providers ? route : NULL,
		.owner = owner,
		.fn = fn,
		.arg = arg};

	find_missing(&s, route->services, route->labels, true);
}

struct selector_place {
	json_t *out;
	const char *prefix; /* of the path */
};

static void add_selector_warning(void *place, const char *member, const char *message)
{
	const struct selector_place *p = place;
	char *path = mem_printf("%s%s", p->prefix, member);

	json_add_warning(p->out, path, json_string(message));
	free(path);
}

static void warn_of_coverage(struct registry *r, const char *organization, const struct coverage *c,
	struct selector_place place)
{
	struct selector_search s = {.registry = r,
		.organization = organization,
		.fn = add_selector_warning,
		.arg = &place};

	find_missing(&s, c->services, c->labels, !coverage_is_union(c));
}

void empty_selectors_warn(
	struct registry *r, const struct object_type *type, const void *object, json_t *out)
{
	if (type == &maintenance_type) {
		const struct coverage *c = &((const struct maintenance *)object)->about;

		warn_of_coverage(r, c->organization, c, (struct selector_place){out, ""});
	}
	if (type != &status_page_type)
		return;
	const struct status_page *page = object;
	const struct status_component *component = page->components.item;

	for (size_t i = 0; i < page->components.n; i++) {
		char *prefix = mem_printf("components[%zu].", i);

		warn_of_coverage(r, page->organization, &component[i].about,
			(struct selector_place){out, prefix});
		free(prefix);
	}
}
