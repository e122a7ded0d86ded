// SPDX-License-Identifier: MIT
#include "coordinator/registry/receivers/silent_routes.h"

#include "coordinator/registry/receivers/customer_routes.h"
#include "coordinator/registry/names/names.h"
#include "proto/base/text.h"

static bool has_service(const struct monitor *m, const struct strings *wanted)
{
	for (size_t i = 0; m->service && i < wanted->n; i++)
		if (name_same(wanted->item[i], m->service))
			return true;
	return wanted->n == 0;
}

static bool has_label(const struct monitor *m, const struct pair *wanted)
{
	for (size_t i = 0; i < m->labels.n; i++)
		if (text_same(m->labels.item[i].name, wanted->name))
			return name_same(m->labels.item[i].value, wanted->value);
	return false;
}

bool route_selects_monitor(
	const struct alert_route *route, const char *owner, const struct monitor *m)
{
	for (size_t i = 0; i < route->labels.n; i++)
		if (!has_label(m, &route->labels.item[i]))
			return false;
	return has_service(m, &route->services) && route_selects(route, owner, m->organization);
}

static const struct alert_route *find(struct registry *r, const struct receivers *draft,
	const char *owner, const struct monitor *m)
{
	const struct receivers *rc = draft && text_same(draft->organization, owner)
					     ? draft
					     : registry_receivers(r, owner);

	for (size_t i = 0; rc && i < rc->routes.n; i++) {
		const struct alert_route *route = (const struct alert_route *)rc->routes.item + i;
		if (route->silent && route_selects_monitor(route, owner, m))
			return route;
	}
	return NULL;
}

struct silent_routes silence_of(
	struct registry *r, const struct receivers *draft, const struct monitor *m)
{
	struct silent_routes s = {.own = find(r, draft, m->organization, m)};

	if (!text_same(m->organization, ORGANIZATION_DEFAULT))
		s.providers = find(r, draft, ORGANIZATION_DEFAULT, m);
	return s;
}

bool silence_hides_parent(
	struct registry *r, const struct monitor *parent, const struct monitor *child)
{
	const struct silent_routes above = silence_of(r, NULL, parent);

	if (!above.own && !above.providers)
		return false;
	const struct silent_routes below = silence_of(r, NULL, child);
	return (above.own && !below.own) || (above.providers && !below.providers);
}

const struct alert_route *silence_for(
	struct registry *r, const char *scope, const struct monitor *m)
{
	const struct silent_routes s = silence_of(r, NULL, m);

	if (s.own && !s.providers && !scope_is_customers(scope) &&
		customer_routes_of(r, m->organization))
		return NULL;
	return s.own;
}

bool silent_route_is_of_label(const struct alert_route *route)
{
	return route->silent && route->services.n == 0 && route->labels.n == 1 &&
	       text_same(route->labels.item[0].name, SILENT_LABEL_NAME) &&
	       text_same(route->labels.item[0].value, SILENT_LABEL_VALUE);
}

void silence_warn_of_label(struct registry *r, const struct monitor *m, struct problems *warnings)
{
	char name[] = SILENT_LABEL_NAME, value[] = SILENT_LABEL_VALUE;

	if (has_label(m, &(struct pair){.name = name, .value = value}) &&
		!find(r, NULL, m->organization, m))
		problems_add(warnings, "labels." SILENT_LABEL_NAME,
			"this label silences nothing without a silent route; add one: quorate route add quiet 'labels={notify: nobody}' silent=true --org %s",
			m->organization);
}

void silent_route_check(const struct alert_route *route, const char *path, struct problems *p)
{
	const struct {
		const char *name;
		bool is_set;
	} keys[] = {
		{"default", route->fallback},
		{"kinds", route->kinds.n > 0},
		{"severities", route->severities.n > 0},
		{"reasons", route->reasons.n > 0},
		{"every", route->every.n > 0},
		{"to", route->to.n > 0},
		{"after", route->after_ms > 0},
		{"then", route->then.n > 0},
		{"wake_after", route->wake_after_ms != UNSET},
		{"customer_links", route->customer_links},
		{"shared_ack", route->shared_ack},
	};

	for (size_t i = 0; i < ARRAY_LEN(keys); i++)
		if (keys[i].is_set)
			problems_add_at(p, path, keys[i].name,
				"is not for a silent route; accepted: services, labels and organizations");
	/* A template can produce an empty list by accident, which must not silence everything. */
	if (route->services.n + route->labels.n == 0)
		problems_add_at(p, path, "services",
			"missing; a silent route selects its monitors by services or labels");
}
