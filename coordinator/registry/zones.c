// SPDX-License-Identifier: MIT
#include "coordinator/registry/zones.h"

#include "coordinator/calendar/zone.h"
#include "coordinator/registry/maintenance.h"
#include "coordinator/registry/receivers/receivers.h"
#include "coordinator/registry/references.h"
#include "coordinator/registry/shown.h"
#include "proto/base/calendar_event.h"
#include "proto/base/clock.h"
#include "quorate/duration.h"

#include <time.h>

#define LISTED_MAX 20
#define AS_UTC     "UTC is used instead"

void zones_check_name(const char *zone, const char *path, const char *member, struct problems *p)
{
	if (zone && *zone && !recurrence_zone_known(zone))
		problems_add_at(p, path, member,
			"'%.64s' is not a time zone of this system; accepted: an IANA name such as Asia/Tokyo",
			zone);
}

void zones_check_monitor(const struct monitor *m, const char *path, struct problems *p)
{
	struct calendar_event event;
	const char *why;

	if (!check_traits(m->type)->witnessed)
		return;
	zones_check_name(m->expect->time_zone, path, "expect.time_zone", p);
	if (calendar_event_parse(m->target, &event, &why) == -1)
		return;
	zones_check_name(event.zone, path, "target", p);
	struct zone *zone = zone_or_utc(event.zone[0] ? event.zone : m->expect->time_zone);
	if (calendar_event_next(&event, zone_local_s(zone, clock_wall_ms())) == INT64_MAX)
		problems_add_at(p, path, "target",
			"'%.64s' has no time in the future, so no report would ever be due",
			m->target);
	zone_close(zone);
}

void zones_warn_of_utc(struct registry *r, const struct monitor *m, struct problems *p)
{
	const struct organization *o = registry_organization(r, monitor_organization(m));
	struct calendar_event event;
	const char *why;
	int64_t every_ms;

	if (!check_traits(m->type)->witnessed || m->expect->time_zone || (o && o->time_zone) ||
		duration_parse(m->target, &every_ms) == 0 ||
		(calendar_event_parse(m->target, &event, &why) == 0 && event.zone[0]))
		return;
	tzset();
	if (timezone != 0 || daylight)
		problems_add(p, "expect.time_zone",
			"is not set, so the schedule is in UTC, while the coordinator's host uses %s; give the zone of the host that runs the job",
			tzname[0]);
}

static void add_if_unknown(
	json_t *list, const char *noun, const char *name, const char *zone, const char *effect)
{
	if (zone && *zone && json_array_size(list) < LISTED_MAX && !recurrence_zone_known(zone))
		json_array_append_new(
			list, json_sprintf("%s '%s' has the unknown time zone '%s'; %s", noun,
				      name ? name : "", zone, effect));
}

static void list_heartbeat_zone(json_t *list, const struct monitor *m)
{
	struct calendar_event event;
	const char *why;

	bool own = calendar_event_parse(m->target, &event, &why) == 0 && event.zone[0];
	add_if_unknown(list, "monitor", shown_monitor(m)->name,
		own ? event.zone : m->expect->time_zone, AS_UTC);
}

static void list_receivers_zones(json_t *list, const struct receivers *rc)
{
	const struct alert_route *routes = rc->routes.item;
	const struct rota *rotas = rc->rotas.item;

	for (size_t i = 0; i < rc->routes.n; i++)
		add_if_unknown(
			list, "route", routes[i].name, routes[i].zone, "its hours never begin");
	for (size_t i = 0; i < rc->rotas.n; i++)
		add_if_unknown(list, "rota", rotas[i].name, rotas[i].zone, AS_UTC);
}

json_t *zones_unknown(struct registry *r)
{
	json_t *list = json_array();
	char id[ID_TEXT_SIZE];

	OBJECTS_FOREACH (r, &organization_type, const struct organization, o)
		add_if_unknown(list, "organization", o->name, o->time_zone, AS_UTC);
	for (const struct receivers *rc = NULL; (rc = registry_next_receivers(r, rc));)
		list_receivers_zones(list, rc);
	OBJECTS_FOREACH (r, &maintenance_type, const struct maintenance, mt)
		add_if_unknown(
			list, "maintenance", id_format(&mt->id, id), mt->zone, "it never begins");
	for (const struct reference *at = references_first(r, REFERENT_HEARTBEATS, ""); at;
		at = at->next)
		list_heartbeat_zone(list, &at->entry->m);
	return list;
}
