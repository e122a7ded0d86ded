// SPDX-License-Identifier: MIT
/* The candidates of each kind of reference, with their display names, and the validator that
 * decides about them. */
#include "coordinator/registry/names/choices.h"

#include "coordinator/calendar/recurrence.h"
#include "coordinator/calendar/zone.h"
#include "coordinator/registry/coverage.h"
#include "coordinator/registry/internal.h"
#include "coordinator/registry/receivers/customer_routes.h"
#include "coordinator/registry/receivers/customer_guard.h"
#include "coordinator/registry/on_call/rota_ways.h"
#include "proto/base/i18n.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"

#include <stdlib.h>
#include <string.h>

/* Validators take whole objects, whose members are not const. They change none of these. */
static char *borrowed(const char *text)
{
	return (char *)(uintptr_t)text;
}

/* ---- monitors */

static void offer_monitor(
	struct choices *c, const struct choice_query *q, const struct monitor *m, const char *value)
{
	const char *target = strcmp(m->target, m->name) == 0 ? NULL : m->target;
	char *note = NULL;

	if (!q->organization && scope_is_wide(q->scope) &&
		strcmp(m->organization, ORGANIZATION_DEFAULT) != 0) {
		const struct organization *o = registry_organization(q->registry, m->organization);

		note = mem_printf("%s%s%s", o && o->title ? o->title : m->organization,
			target ? " · " : "", target ? target : "");
	}
	choices_offer(
		c, &(struct choice){CHOICE_MONITOR, value, m->name, .note = note ? note : target});
	free(note);
}

static void propose_id(struct choices *c, const struct choice_query *q, const struct monitor *m)
{
	char id[ID_TEXT_SIZE];

	offer_monitor(c, q, m, id_format(&m->id, id));
}

static bool accepts_monitor(const struct choice_query *q, const char *value)
{
	return coverage_find_monitor(q->registry, q->scope, q->organization, value);
}

/* A name can also be the external_id of another monitor, which it would then mean. */
static void propose_name(struct choices *c, const struct choice_query *q, const struct monitor *m)
{
	const struct registered *named =
		registry_monitor_find(q->registry, m->organization, m->name);

	if (named && &named->m == m)
		offer_monitor(c, q, m, m->name);
	else
		propose_id(c, q, m);
}

static bool accepts_parent(const struct choice_query *q, const char *value)
{
	const struct registered *stored =
		q->object ? registry_monitor_find(q->registry, q->organization, q->object) : NULL;
	char *parent = borrowed(value);
	struct monitor child = {.name = borrowed(""),
		.organization = borrowed(q->organization),
		.parents = {&parent, 1}};
	struct problems p = {0};

	if (stored)
		child.id = stored->m.id;
	registry_check_parents(q->registry, &child, NULL, "", &p);
	return p.total == 0;
}

static void propose_service(
	struct choices *c, const struct choice_query *q UNUSED, const struct monitor *m)
{
	if (m->service)
		choices_offer(c, &(struct choice){CHOICE_SERVICE, .value = m->service});
}

static void propose_labels(
	struct choices *c, const struct choice_query *q UNUSED, const struct monitor *m)
{
	for (size_t i = 0; i < m->labels.n; i++) {
		char *pair = mem_printf("%s=%s", m->labels.item[i].name, m->labels.item[i].value);

		choices_offer(c, &(struct choice){CHOICE_LABEL, .value = pair});
		free(pair);
	}
}

/* ---- people, channels, groups and rotas */

static void offer_way(struct choices *c, const struct receivers *rc, const struct choice *owner,
	enum person_way way)
{
	const char *suffix[] = {[WAY_EMAIL] = tr(" (Email)"),
		[WAY_SMS] = tr(" (SMS)"),
		[WAY_PHONE] = tr(" (Call)")};
	char *value = mem_printf("%s.%s", owner->value, person_ways[way].type);
	char *text = mem_printf("%s%s", owner->text ? owner->text : owner->value, suffix[way]);
	bool exists = receivers_sender(rc, &person_ways[way]);
	const json_t *channel;
	size_t i;

	json_array_foreach (rc->channels, i, channel)
		exists |= json_object_get(channel, person_ways[way].type) != NULL;
	/* Names may have dots, and an item with the same name as this way of a rota has
	 * precedence. */
	if (owner->type == CHOICE_PERSON || rota_way_find(rc, value).rota)
		choices_offer(c,
			&(struct choice){CHOICE_WAY, value, text, owner->note, .unusual = !exists});
	free(text);
	free(value);
}

static void propose_receivers(struct choices *c, const struct choice_query *q)
{
	const struct receivers *rc = registry_receivers(q->registry, q->organization);
	const json_t *channel;
	size_t i;

	if (!rc)
		return;
	const struct receiver_person *people = rc->people.item;
	const struct channel_group *groups = rc->groups.item;
	const struct rota *rotas = rc->rotas.item;

	json_array_foreach (rc->channels, i, channel)
		choices_offer(c, &(struct choice){CHOICE_CHANNEL, member_text(channel, "name"),
					 member_text(channel, "title"), .note = tr("Channel")});
	for (i = 0; i < rc->groups.n; i++)
		choices_offer(c, &(struct choice){CHOICE_GROUP, groups[i].name, groups[i].title,
					 .note = tr("Group")});
	for (i = 0; i < rc->people.n; i++) {
		const struct choice person = {
			CHOICE_PERSON, people[i].name, people[i].title, .note = tr("Person")};

		choices_offer(c, &person);
		for (enum person_way way = 0; way < WAY_COUNT; way++)
			if (people[i].address[way])
				offer_way(c, rc, &person, way);
	}
	for (i = 0; i < rc->rotas.n; i++) {
		const struct choice rota = {
			CHOICE_ROTA, rotas[i].name, rotas[i].title, .note = tr("On-call schedule")};

		choices_offer(c, &rota);
		for (enum person_way way = 0; way < WAY_COUNT; way++)
			offer_way(c, rc, &rota, way);
	}
}

static bool accepts_channel(const struct choice_query *q, const char *value)
{
	return receivers_have_channel(registry_receivers(q->registry, q->organization), value);
}

static bool accepts_member(const struct choice_query *q, const char *value)
{
	return receivers_accept_member(
		registry_receivers(q->registry, q->organization), q->object, value);
}

static bool accepts_recipient(const struct choice_query *q, const char *value)
{
	return receivers_have_recipient(registry_receivers(q->registry, q->organization), value);
}

/* ---- regions */

static void propose_regions(struct choices *c, const struct choice_query *q)
{
	OBJECTS_FOREACH (q->registry, &region_type, const struct region, region)
		if (object_is_visible(&region_type, region, q->scope))
			choices_offer(
				c, &(struct choice){CHOICE_REGION, region->name, region->title,
					   .note = region->title ? region->name : NULL});
}

static bool accepts_region(const struct choice_query *q, const char *value)
{
	char *organization = q->organization ? mem_strdup(q->organization) : NULL;
	struct problems p = {0};

	registry_check_place(q->registry, value, &organization, &p);
	free(organization);
	return p.total == 0;
}

static void offer_sets(
	struct choices *c, const struct choice_query *q, const char *prefix, const char *note)
{
	OBJECTS_FOREACH (q->registry, &region_type, const struct region, region)
		for (size_t i = 0;
			i < region->sets.n && object_is_visible(&region_type, region, q->scope);
			i++) {
			char *value = mem_printf("%s%s", prefix, region->sets.item[i]);

			choices_offer(c, &(struct choice){CHOICE_SET, value, .note = note});
			free(value);
		}
}

static void propose_sets(struct choices *c, const struct choice_query *q)
{
	offer_sets(c, q, "", NULL);
}

static void propose_locations(struct choices *c, const struct choice_query *q)
{
	choices_offer(c, &(struct choice){CHOICE_ALL, "*", .text = tr("All shared regions")});
	propose_regions(c, q);
	offer_sets(c, q, "@", tr("Set of regions"));
}

static bool accepts_location(const struct choice_query *q, const char *value)
{
	char *region = borrowed(value);
	const struct monitor m = {
		.organization = borrowed(q->organization), .regions = {&region, 1}};
	struct problems p = {0};

	registry_check_regions(q->registry, &m, "", &p);
	return p.total == 0;
}

/* ---- organizations */

struct proposal {
	struct choices *choices;
	struct registry *registry;
	const char *except;
};

static bool offer_organization(void *arg, const char *name)
{
	const struct proposal *to = arg;
	const struct organization *o = registry_organization(to->registry, name);
	const char *title = o ? o->title : NULL;

	if (strcmp(name, to->except) != 0)
		choices_offer(to->choices, &(struct choice){CHOICE_ORGANIZATION, name, title,
						   .note = title ? name : NULL});
	return false;
}

static void propose_organizations(struct choices *c, const struct choice_query *q)
{
	(void)organizations_each(
		q->registry, offer_organization, &(struct proposal){c, q->registry, ""});
}

static bool accepts_organization(const struct choice_query *q, const char *value)
{
	struct problems p = {0};

	if (!registry_owns(q->scope, value))
		return false;
	registry_check_organization(q->registry, "", value, &p);
	return p.total == 0;
}

static void propose_selected(struct choices *c, const struct choice_query *q)
{
	choices_offer(c, &(struct choice){CHOICE_ALL, ROUTE_ORGANIZATIONS_ALL,
				 .text = tr("All organizations")});
	(void)organizations_each(q->registry, offer_organization,
		&(struct proposal){c, q->registry, ROUTE_ORGANIZATIONS_ALL});
}

static bool accepts_selected(const struct choice_query *q, const char *value)
{
	char *name = borrowed(value);
	const struct alert_route route = {.organizations = {&name, 1}};
	struct problems p = {0};

	if (!route_is_within(&route, q->scope))
		return false;
	route_check_organizations(q->registry, q->organization, NULL, &route.organizations, "", &p);
	return p.total == 0;
}

/* ---- secrets and time zones */

/* The dashboard stores a typed credential as NAME.auto-XXXXXXXX, and removes that secret with its
 * one use. */
static bool is_generated(const char *name)
{
	const char *end = strrchr(name, '.');

	return end && strncmp(end, ".auto-", 6) == 0 && strlen(end + 6) == 8 &&
	       strspn(end + 6, "0123456789abcdef") == 8;
}

static void propose_secrets(struct choices *c, const struct choice_query *q)
{
	OBJECTS_FOREACH (q->registry, &secret_type, const struct secret, secret) {
		const char *slash = strchr(secret->name, '/');

		if (!is_generated(secret->name))
			choices_offer(c, &(struct choice){CHOICE_SECRET, secret->name,
						 .text = slash ? slash + 1 : NULL});
	}
}

static bool accepts_secret(const struct choice_query *q, const char *value)
{
	struct problems p = {0};

	if (!secret_is_of(value, q->organization))
		return false;
	registry_check_secret(q->registry, q->organization, value, "", &p);
	guard_check_secret(q->registry, q->scope, value, NULL, "", &p);
	return p.total == 0;
}

/* Names such as CET, Etc/GMT+9 and Japan are valid, but people look for a continent and a city. */
static void offer_zone(void *choices, const char *name)
{
	bool usual =
		strcmp(name, "UTC") == 0 || (strchr(name, '/') && strncmp(name, "Etc/", 4) != 0);

	choices_offer(choices, &(struct choice){CHOICE_TIME_ZONE, name, .unusual = !usual});
}

static void propose_zones(struct choices *c, const struct choice_query *q UNUSED)
{
	zone_each_name(offer_zone, c);
}

static bool accepts_zone(const struct choice_query *q UNUSED, const char *value)
{
	return recurrence_zone_known(value);
}

// clang-format off
const struct choice_kind choice_kinds[] = {
	{"monitor", ROLE_VIEWER, .propose_of = propose_id, .accepts = accepts_monitor},
	{"monitor_name", ROLE_EDITOR, .owned = true, .propose_of = propose_name, .accepts = accepts_parent},
	{"service", ROLE_VIEWER, .propose_of = propose_service},
	{"label", ROLE_VIEWER, .propose_of = propose_labels},
	{"channel", ROLE_VIEWER, .owned = true, .propose = propose_receivers, .accepts = accepts_channel},
	{"member", ROLE_VIEWER, .owned = true, .propose = propose_receivers, .accepts = accepts_member},
	{"recipient", ROLE_VIEWER, .owned = true, .propose = propose_receivers, .accepts = accepts_recipient},
	{"region", ROLE_EDITOR, .propose = propose_regions, .accepts = accepts_region},
	{"region_set", ROLE_EDITOR, .propose = propose_sets},
	{"location", ROLE_EDITOR, .owned = true, .propose = propose_locations, .accepts = accepts_location},
	{"organization", ROLE_VIEWER, .propose = propose_organizations, .accepts = accepts_organization},
	{"selected_organization", ROLE_VIEWER, .owned = true, .propose = propose_selected, .accepts = accepts_selected},
	{"secret", ROLE_EDITOR, .owned = true, .propose = propose_secrets, .accepts = accepts_secret},
	{"time_zone", ROLE_VIEWER, .propose = propose_zones, .accepts = accepts_zone},
	{0},
};
// clang-format on
