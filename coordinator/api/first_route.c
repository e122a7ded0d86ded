// SPDX-License-Identifier: MIT
/* The planner decides, as it would for a real outage at each instant at which the routes differ. */
#include "coordinator/api/first_route.h"

#include "coordinator/alerts/routing.h"
#include "coordinator/api/unreached.h"
#include "coordinator/registry/consequences.h"
#include "coordinator/registry/customer_routes.h"
#include "coordinator/registry/references.h"
#include "proto/base/i18n.h"
#include "proto/base/json_edit.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>

#define NAMED_MAX 5

/* Distinct names, of which a message has the first ones. */
struct name_list {
	size_t n;
	char *first;
};

struct first_route {
	struct coordinator *c;
	struct transaction *transaction;
	const json_t *results;
	size_t n_results; /* that were examined */
	json_t *examined; /* organizations, as a set */

	/* The present organization. */
	json_t *result; /* of its first route; NULL: there is no present organization */
	const struct receivers *staged;
	struct instants instants;
	struct planner_routing *after[INSTANTS_MAX];
	json_t *kept; /* the channels that it has after the change, as a set */
	struct id *monitor;
	size_t n_monitors, n_compared;
	struct name_list losers;
	json_t *lost; /* channels, as a set */
};

static void add_name(struct name_list *list, const char *name)
{
	if (list->n++ == 0)
		list->first = mem_printf("'%.64s'", name);
	else if (list->n <= NAMED_MAX)
		mem_append(&list->first, ", '%.64s'", name);
	else if (list->n == NAMED_MAX + 1)
		mem_append(&list->first, ", ...");
}

/* The channels that get an outage of M, or of any monitor (NULL), as a new set. */
static json_t *recipients(
	const struct planner_routing *routing, const struct monitor *m, int64_t wall_ms)
{
	struct planner_alert alert = {.kind = ALERT_DOWN, .severity = SEVERITY_CRITICAL};
	json_t *set = json_object(), *list, *one;
	size_t i;

	if (m)
		routing_set_monitor_attributes(&alert, m);
	list = routing_preview(routing, &alert, wall_ms);
	json_array_foreach (list, i, one)
		json_object_set_new(set, member_text(one, "channel"), json_null());
	json_decref(list);
	routing_clear_alert(&alert);
	return set;
}

static struct planner_routing *routing_of(
	const struct first_route *f, const struct receivers *rc, int64_t wall_ms)
{
	return routing_new(NULL, rc->organization, rc, alerts_delays(f->c->alerts), wall_ms);
}

/* The channels that get all outages now, and that the change does not remove; a new set. */
static json_t *kept_channels(const struct first_route *f, const struct receivers *old)
{
	int64_t wall_ms = f->instants.wall_ms[0];
	struct receivers unrouted = *f->staged;

	unrouted.routes = (struct list){0};
	struct planner_routing *before = routing_of(f, old, wall_ms),
			       *after = routing_of(f, &unrouted, wall_ms);
	json_t *kept = recipients(before, NULL, wall_ms),
	       *present = recipients(after, NULL, wall_ms), *unused;
	const char *name;
	void *next;

	json_object_foreach_safe (kept, next, name, unused)
		if (!json_object_get(present, name))
			json_object_del(kept, name);
	json_decref(present);
	routing_free(before);
	routing_free(after);
	return kept;
}

static bool is_routing(const struct receivers *rc, const char *name)
{
	for (size_t i = 0; rc && i < rc->routes.n; i++) {
		const struct alert_route *route = (const struct alert_route *)rc->routes.item + i;
		if (text_same(route->name, name))
			return !route->silent &&
			       route_selects(route, rc->organization, rc->organization);
	}
	return false;
}

/* Begins the organization of RESULT, if that is about its first route. */
static void begin_organization(struct first_route *f, json_t *result)
{
	struct registry *r = f->c->registry;
	const char *organization = member_text(result, "organization");

	if (!text_same(member_text(result, "type"), "route") ||
		json_object_get(f->examined, organization))
		return;
	const struct receivers *old = registry_receivers(r, organization);
	transaction_enter(f->transaction);
	f->staged = registry_receivers(r, organization);
	transaction_leave(f->transaction);
	if (!old || consequences_has_routes(old) ||
		!is_routing(f->staged, member_text(result, "name")))
		return;
	json_object_set_new(f->examined, organization, json_null());
	f->result = result;
	instants_init(&f->instants);
	instants_add_hours(&f->instants, f->staged);
	f->kept = kept_channels(f, old);
	f->lost = json_object();
	f->monitor = mem_array(
		references_count(r, REFERENT_ORGANIZATION, organization) + 1, sizeof(*f->monitor));
	for (const struct reference *at = references_first(r, REFERENT_ORGANIZATION, organization);
		at && json_object_size(f->kept) > 0; at = at->next)
		f->monitor[f->n_monitors++] = at->entry->m.id;
}

static void end_organization(struct first_route *f)
{
	for (size_t i = 0; i < f->instants.n; i++)
		routing_free(f->after[i]);
	json_decref(f->kept);
	json_decref(f->lost);
	free(f->monitor);
	free(f->losers.first);
	*f = (struct first_route){.c = f->c,
		.transaction = f->transaction,
		.results = f->results,
		.n_results = f->n_results,
		.examined = f->examined};
}

/* A monitor that is silent before or after the change loses nothing by the new routes. */
static void compare(struct first_route *f, const struct id *id)
{
	struct registry *r = f->c->registry;
	const struct registered *entry = registry_monitor(r, id);
	const struct monitor *m = entry ? transaction_monitor(f->transaction, &entry->m) : NULL;
	bool loses = false;

	if (!m || silence_of(r, NULL, &entry->m).own || silence_of(r, f->staged, m).own)
		return;
	for (size_t i = 0; i < f->instants.n; i++) {
		json_t *left = recipients(f->after[i], m, f->instants.wall_ms[i]), *unused;
		const char *channel;

		json_object_foreach (f->kept, channel, unused)
			if (!json_object_get(left, channel)) {
				json_object_set_new(f->lost, channel, json_null());
				loses = true;
			}
		json_decref(left);
	}
	if (loses)
		add_name(&f->losers, m->name);
}

static void warn(const struct first_route *f)
{
	struct name_list channels = {0};
	const char *channel;
	char message[1280];
	json_t *unused;

	if (f->losers.n == 0)
		return;
	json_object_foreach (f->lost, channel, unused)
		add_name(&channels, strchr(channel, '/') + 1);
	tr_format(message, sizeof(message),
		"with the organization's first route, its channels no longer get all alerts. "
		"Monitors that lose recipients (%zu): %s. Channels that need a route: %s",
		f->losers.n, f->losers.first, channels.first);
	json_add_warning(f->result, "to", json_string(message));
	free(channels.first);
}

struct first_route *first_route_new(
	struct coordinator *c, struct transaction *t, const json_t *results)
{
	struct first_route *f = mem_alloc(sizeof(*f));

	*f = (struct first_route){
		.c = c, .transaction = t, .results = results, .examined = json_object()};
	return f;
}

void first_route_free(struct first_route *f)
{
	end_organization(f);
	json_decref(f->examined);
	free(f);
}

bool first_route_step(struct first_route *f)
{
	if (!f->result) {
		if (f->n_results == json_array_size(f->results))
			return false;
		begin_organization(f, json_array_get(f->results, f->n_results++));
		return true;
	}
	if (f->n_compared == f->n_monitors) {
		warn(f);
		end_organization(f);
		return true;
	}
	for (size_t i = 0; i < f->instants.n; i++)
		if (!f->after[i]) {
			f->after[i] = routing_of(f, f->staged, f->instants.wall_ms[i]);
			return true;
		}
	compare(f, &f->monitor[f->n_compared++]);
	return true;
}
