// SPDX-License-Identifier: MIT
/* The warnings about channels, rotas and routes that would never be used. */
#include "coordinator/api/warnings/internal.h"

#include "coordinator/notify/channel.h"
#include "coordinator/registry/receivers/consequences.h"
#include "coordinator/registry/receivers/customer_routes.h"
#include "coordinator/registry/names/empty_selectors.h"
#include "coordinator/registry/on_call/rota_ways.h"
#include "coordinator/registry/status_pages/status_page.h"
#include "proto/base/i18n.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"

#include <stdlib.h>

struct receivers_versions {
	struct review *review;
	const struct receivers *old, *now;
	json_t *old_document, *document; /* the same, encoded */
};

static const json_t *item_in(const json_t *document, const char *list, const char *name)
{
	return item_with(json_object_get(document, list), "name", name);
}

static bool is_written(const struct receivers_versions *s, const char *list, const char *name)
{
	return !json_equal(item_in(s->document, list, name), item_in(s->old_document, list, name));
}

/* ---- channels and rotas */

/* The warning about such a rota is enough. */
static bool is_in_rota(const struct receivers *rc, const char *name)
{
	for (size_t i = 0; i < rc->rotas.n; i++)
		if (strings_have(&((const struct rota *)rc->rotas.item)[i].members, name))
			return true;
	return false;
}

static bool mails_subscribers(struct registry *r, const char *organization, const char *name)
{
	char *whole = mem_printf("%s/%s", organization, name);
	bool found = false;

	OBJECTS_FOREACH (r, &status_page_type, const struct status_page, page)
		found |= text_same(page->email_channel, whole);
	free(whole);
	return found;
}

/* People are left out: they are added before their rota, and some only use the dashboard. A channel
 * that an organization's first route leaves out has the warning about that route. */
static void examine_unused(const struct receivers_versions *s, const char *name, bool was_unused)
{
	const struct receivers *rc = s->now;
	bool is_rota = rota_find(rc, name);
	const char *list = is_rota ? "rotas" : "channels";
	const struct warning_subject subject = {
		is_rota ? "rota" : "channel", rc->organization, name, NULL};
	bool was_used = !was_unused && item_in(s->old_document, list, name);

	if (!item_in(s->document, list, name) || !(was_used || is_written(s, list, name)))
		return;
	if (is_rota)
		findings_add(s->review, &subject, "name",
			was_used
				? tr("no route names this rota any more, so it gets no alerts")
				: tr("this rota does not yet get alerts; name it in the 'to' of a route"));
	else if (!(was_used && !consequences_has_routes(s->old)) && !is_in_rota(rc, name) &&
		 !mails_subscribers(s->review->c->registry, rc->organization, name))
		findings_add(s->review, &subject, "name",
			was_used
				? tr("no route leads to this channel any more, so it gets no alerts")
				: tr("this channel does not yet get alerts; name it in the 'to' of a route"));
}

/* ---- routes */

static bool lacks_way(const struct receivers *rc, const char *name)
{
	const struct rota_way way = rc ? rota_way_find(rc, name) : (struct rota_way){0};

	return way.rota && !rota_way_exists(rc, way);
}

static void examine_ways(const struct receivers_versions *s, const struct warning_subject *route,
	const struct strings *to)
{
	for (size_t i = 0; i < to->n; i++) {
		if (!lacks_way(s->now, to->item[i]) ||
			(lacks_way(s->old, to->item[i]) && !is_written(s, "routes", route->name)))
			continue;
		const struct rota_way way = rota_way_find(s->now, to->item[i]);

		findings_addf(s->review, route, "to",
			"no member of the rota '%s' has '%s', so '%s' uses their other ways; add it to the people",
			way.rota->name, way.way->type, to->item[i]);
	}
}

struct route_subject {
	struct review *review;
	const struct warning_subject *subject;
};

static void note_empty_selector(void *arg, const char *member, const char *message)
{
	const struct route_subject *route = arg;

	findings_add(route->review, route->subject, member, message);
}

static bool only_wakes(const json_t *channel)
{
	const struct channel_type *type = channel_type_written(channel);

	return type && type->reach == REACH_WAKES;
}

static void examine_kinds(const struct receivers_versions *s, const json_t *channel)
{
	const json_t *kinds = json_object_get(channel, "kinds");
	const char *name = member_text(channel, "name");

	if (json_array_size(kinds) == 1 && list_has_text(kinds, alert_kind_names[ALERT_DOWN]) &&
		only_wakes(channel) && is_written(s, "channels", name))
		findings_add(s->review,
			&(struct warning_subject){"channel", s->now->organization, name, NULL},
			"kinds",
			tr("with only the kind down, this pager misses the alert that all probes are lost, and a webhook also misses partial outages; remove 'kinds', because warnings do not page anyway"));
}

/* A silent route may wait for its first monitor. */
static void examine_route(const struct receivers_versions *s, const struct alert_route *route)
{
	struct review *v = s->review;
	const struct warning_subject subject = {"route", s->now->organization, route->name, NULL};

	examine_ways(s, &subject, &route->to);
	for (size_t i = 0; i < route->then.n; i++)
		examine_ways(s, &subject, &((const struct route_step *)route->then.item)[i].to);
	if (route->silent || !is_written(s, "routes", route->name))
		return;
	if (route_is_within(route, v->r->scope))
		empty_selectors_of_route(v->c->registry, route, s->now->organization,
			note_empty_selector, &(struct route_subject){v, &subject});
	if (route_informs_nobody(route, s->now, only_wakes))
		findings_add(v, &subject, "to",
			tr("this route can only wake, so it does not report that a customer has muted or closed an alert; add a chat or an email address"));
}

void unused_examine(struct review *v, const struct receivers *old, const struct receivers *now)
{
	const struct receivers_versions s = {v, old, now,
		old ? schema_encode(&receivers_schema, 0, old) : NULL,
		schema_encode(&receivers_schema, 0, now)};
	json_t *before = consequences_unused(old), *after = consequences_unused(now), *name;
	size_t i;

	json_array_foreach (after, i, name)
		examine_unused(&s, json_string_value(name),
			list_has_text(before, json_string_value(name)));
	for (i = 0; i < json_array_size(now->channels); i++)
		examine_kinds(&s, json_array_get(now->channels, i));
	for (i = 0; i < now->routes.n; i++)
		examine_route(&s, (const struct alert_route *)now->routes.item + i);
	json_decref(before);
	json_decref(after);
	json_decref(s.old_document);
	json_decref(s.document);
}
