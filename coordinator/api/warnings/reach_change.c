// SPDX-License-Identifier: MIT
#include "coordinator/api/warnings/reach_change.h"

#include "coordinator/alerts/alerts.h"
#include "coordinator/alerts/routing.h"
#include "coordinator/api/warnings/route_hours.h"
#include "coordinator/registry/receivers/consequences.h"
#include "coordinator/registry/receivers/customer_routes.h"
#include "coordinator/registry/receivers/silent_routes.h"
#include "coordinator/registry/object.h"
#include "coordinator/registry/references.h"
#include "proto/base/buf.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>

#define INSTANTS_MAX      64 /* the bits of verdict.unreached */
#define MONITORS_PER_STEP 32

enum side { BEFORE, AFTER, SIDES };

struct changed_receivers {
	UT_hash_handle hh;
	struct receivers *rc[SIDES]; /* that before may be NULL */
};

/* What the planner says about the monitors that one combination of routes selects. */
struct class_verdict {
	UT_hash_handle hh;
	uint64_t unreached, woken; /* a bit for each instant */
	bool is_silent, is_routed;
	json_t *lost_channels; /* see struct reach_loss */
	char selection[];      /* a character for each route */
};

struct organization_reach {
	UT_hash_handle hh;
	int64_t instant_wall_ms[INSTANTS_MAX];
	size_t n_instants;
	struct planner_routing *routing[SIDES][INSTANTS_MAX]; /* made when they are needed */
	struct class_verdict *verdicts[SIDES];
	/* With its first route: the remaining channels that got all outages. Otherwise NULL. */
	json_t *kept_channels;
	/* It has no routes, and a channel was written, which is expected to close any gap. */
	bool has_new_channel;
	char name[];
};

struct reach_change {
	struct coordinator *c;
	const char *scope;
	reach_loss_fn fn;
	void *arg;
	int64_t now_wall_ms;
	struct changed_receivers *changed;
	struct organization_reach *organizations;
	json_t *examined; /* the keys are ids of monitors; only if receivers have changed */
	bool is_listed;   /* `others` is filled */
	struct buf others;
	size_t others_done_bytes;
};

static const struct changed_receivers *find_changed(
	const struct reach_change *x, const char *organization)
{
	const struct changed_receivers *changed;

	HASH_FIND_STR(x->changed, organization, changed);
	return changed;
}

static const struct receivers *receivers_on(
	const struct reach_change *x, enum side side, const char *organization)
{
	const struct changed_receivers *changed = find_changed(x, organization);

	return changed ? changed->rc[side] : registry_receivers(x->c->registry, organization);
}

static const struct receivers *provider_on(
	const struct reach_change *x, enum side side, const char *organization)
{
	return text_same(organization, ORGANIZATION_DEFAULT)
		       ? NULL
		       : receivers_on(x, side, ORGANIZATION_DEFAULT);
}

/* ---- an organization */

/* The channels that get ALERT, as the keys of a new object. */
static json_t *recipients_of(
	const struct planner_routing *routing, const struct planner_alert *alert, int64_t wall_ms)
{
	json_t *set = json_object(), *list = routing_preview(routing, alert, wall_ms), *one;
	size_t i;

	json_array_foreach (list, i, one)
		json_object_set_new(set, member_text(one, "channel"), json_null());
	json_decref(list);
	return set;
}

/* The channels of RC that would get every outage if it had no routes; a new set. */
static json_t *unrouted_channels(const struct reach_change *x, const struct receivers *rc)
{
	const struct planner_alert alert = {.kind = ALERT_DOWN, .severity = SEVERITY_CRITICAL};
	struct receivers unrouted = *rc;

	unrouted.routes = (struct list){0};
	struct planner_routing *routing = routing_new(
		NULL, rc->organization, &unrouted, alerts_delays(x->c->alerts), x->now_wall_ms);
	json_t *set = recipients_of(routing, &alert, x->now_wall_ms);

	routing_free(routing);
	return set;
}

/* Whether CHANNEL, which is "organization/name" or a way such as "organization/name.email", is of a
 * member of a rota. Those get no alerts while they are off duty. */
static bool takes_turns(const struct receivers *rc, const char *channel)
{
	const char *name = strchr(channel, '/') + 1;
	char *person = mem_strndup(name, strcspn(name, "."));
	bool found = false;

	for (size_t i = 0; i < rc->rotas.n; i++) {
		const struct strings *members = &((const struct rota *)rc->rotas.item)[i].members;

		found |= strings_have(members, name) || strings_have(members, person);
	}
	free(person);
	return found;
}

static void compare_receivers(
	const struct reach_change *x, struct organization_reach *o, struct receivers *const *rc)
{
	json_t *item, *present;
	const char *name;
	void *next;
	size_t i;

	if (!consequences_has_routes(rc[AFTER])) {
		json_array_foreach (rc[AFTER]->channels, i, item)
			o->has_new_channel |= !json_equal(
				item, item_with(rc[BEFORE] ? rc[BEFORE]->channels : NULL, "name",
					      member_text(item, "name")));
		return;
	}
	if (!rc[BEFORE] || consequences_has_routes(rc[BEFORE]))
		return;
	o->kept_channels = unrouted_channels(x, rc[BEFORE]);
	present = unrouted_channels(x, rc[AFTER]);
	json_object_foreach_safe (o->kept_channels, next, name, item)
		if (!json_object_get(present, name) || takes_turns(rc[AFTER], name))
			json_object_del(o->kept_channels, name);
	json_decref(present);
}

static struct organization_reach *get_organization(struct reach_change *x, const char *name)
{
	const struct changed_receivers *changed = find_changed(x, name);
	struct organization_reach *o;

	HASH_FIND_STR(x->organizations, name, o);
	if (o)
		return o;
	o = mem_alloc(sizeof(*o) + strlen(name) + 1);
	memcpy(o->name, name, strlen(name) + 1);
	const struct receivers *all[] = {receivers_on(x, BEFORE, name),
		receivers_on(x, AFTER, name), provider_on(x, BEFORE, name),
		provider_on(x, AFTER, name)};

	o->n_instants = route_hours_sample(
		all, ARRAY_LEN(all), name, x->now_wall_ms, o->instant_wall_ms, INSTANTS_MAX);
	if (changed)
		compare_receivers(x, o, changed->rc);
	HASH_ADD_STR(x->organizations, name, o);
	return o;
}

static const struct planner_routing *get_routing(
	const struct reach_change *x, struct organization_reach *o, enum side side, size_t instant)
{
	struct planner_routing **routing = &o->routing[side][instant];

	if (!*routing) {
		*routing = routing_new(x->c->notify, o->name, receivers_on(x, side, o->name),
			alerts_delays(x->c->alerts), o->instant_wall_ms[instant]);
		routing_add_provider(*routing, o->name, provider_on(x, side, o->name));
	}
	return *routing;
}

/* ---- a monitor */

/* Appends a character for each route of RC: 's' if it silences M, 'r' if it routes M, else '-'. */
static char *write_selection(char *at, const struct receivers *rc, const struct monitor *m)
{
	for (size_t i = 0; rc && i < rc->routes.n && i < RECEIVERS_MAX; i++) {
		const struct alert_route *route = (const struct alert_route *)rc->routes.item + i;

		*at++ = !route_selects_monitor(route, rc->organization, m) ? '-'
			: route->silent                                    ? 's'
									   : 'r';
	}
	*at = '\0';
	return at;
}

/* A channel that is reached at some hours has its route. */
static void note_reached_channels(struct class_verdict *v, json_t *recipients)
{
	const char *channel;
	json_t *unused;

	json_object_foreach (recipients, channel, unused)
		json_object_del(v->lost_channels, channel);
	json_decref(recipients);
}

static bool has_waking_recipient(const struct planner_history *history)
{
	for (size_t i = 0; i < history->n_recipients; i++) {
		const struct planner_target *channel = history->recipients[i].target;

		if (channel && (channel->is_pager || channel->reach >= REACH_BOTH))
			return true;
	}
	return false;
}

static void run_planner(const struct reach_change *x, struct organization_reach *o, enum side side,
	const struct monitor *m, struct class_verdict *v)
{
	struct planner_alert alert = {.kind = ALERT_DOWN, .severity = SEVERITY_CRITICAL};

	routing_set_monitor_attributes(&alert, m);
	if (side == AFTER && o->kept_channels)
		v->lost_channels = json_copy(o->kept_channels);
	for (size_t i = 0; i < o->n_instants; i++) {
		const struct planner_routing *routing = get_routing(x, o, side, i);
		struct planner_history history = {0};

		if (routing_run(routing, &alert, &history, o->instant_wall_ms[i]).reaches_nobody)
			v->unreached |= UINT64_C(1) << i;
		else if (has_waking_recipient(&history))
			v->woken |= UINT64_C(1) << i;
		routing_clear_history(&history);
		if (v->lost_channels)
			note_reached_channels(
				v, recipients_of(routing, &alert, o->instant_wall_ms[i]));
	}
	routing_clear_alert(&alert);
}

static const struct class_verdict *judge_monitor(
	struct reach_change *x, enum side side, const struct monitor *m)
{
	struct organization_reach *o = get_organization(x, m->organization);
	char selection[2 * RECEIVERS_MAX + 1];
	struct class_verdict *v;

	if (!x->changed)
		side = AFTER;
	write_selection(write_selection(selection, receivers_on(x, side, o->name), m),
		provider_on(x, side, o->name), m);
	HASH_FIND_STR(o->verdicts[side], selection, v);
	if (v)
		return v;
	v = mem_alloc(sizeof(*v) + strlen(selection) + 1);
	memcpy(v->selection, selection, strlen(selection) + 1);
	v->is_silent = strchr(selection, 's') != NULL;
	v->is_routed = strchr(selection, 'r') != NULL;
	if (!v->is_silent)
		run_planner(x, o, side, m, v);
	HASH_ADD_STR(o->verdicts[side], selection, v);
	return v;
}

static bool has_channel(const struct receivers *rc)
{
	return rc && (json_array_size(rc->channels) > 0 || rc->people.n > 0);
}

static enum reach_gap gap_of(const struct reach_change *x, const struct organization_reach *o,
	const struct class_verdict *v)
{
	const struct receivers *rc = receivers_on(x, AFTER, o->name);

	if (v->unreached != UINT64_MAX >> (INSTANTS_MAX - o->n_instants))
		return GAP_HOURS;
	if (!has_channel(rc))
		return has_channel(receivers_on(x, BEFORE, o->name)) ? GAP_NO_CHANNEL
								     : GAP_NO_CHANNEL_YET;
	return consequences_has_routes(rc) && !v->is_routed ? GAP_NO_ROUTE : GAP_FILTERS;
}

/* A silent route, or the label of "Notify nobody", is an explicit wish. An edit that happens to
 * match an existing silent route may not be. */
static bool becomes_silent(
	const struct reach_change *x, const struct monitor *now, const struct class_verdict *before)
{
	if (before->is_silent || find_changed(x, now->organization) ||
		find_changed(x, ORGANIZATION_DEFAULT))
		return false;
	const struct alert_route *route = silence_for(x->c->registry, x->scope, now);

	return route && !silent_route_is_of_label(route);
}

/* OLD is NULL if the monitor's gaps are all new. */
static void compare_monitor(struct reach_change *x, const struct monitor *old,
	const struct monitor *now, bool is_changed)
{
	const struct organization_reach *o = get_organization(x, now->organization);
	const struct class_verdict *after = judge_monitor(x, AFTER, now);

	const struct class_verdict *before = old ? judge_monitor(x, BEFORE, old) : NULL;
	uint64_t known = before && !o->has_new_channel ? before->unreached : 0;
	struct reach_loss loss = {.monitor = now,
		.is_changed = is_changed,
		.gap = after->unreached & ~known ? gap_of(x, o, after) : GAP_NONE,
		.lost_channels = before && !before->is_silent ? after->lost_channels : NULL};

	if (before && after->is_silent && becomes_silent(x, now, before))
		loss.gap = GAP_SILENT;
	else if (before && !after->is_silent && loss.gap == GAP_NONE &&
		 json_object_size(loss.lost_channels) == 0 && before->woken & ~after->woken)
		loss.gap = GAP_NO_WAKING;
	x->fn(x->arg, &loss);
}

void reach_change_add_monitor(
	struct reach_change *x, const struct monitor *old, const struct monitor *now)
{
	char id[ID_TEXT_SIZE];

	if (old && x->changed)
		json_object_set_new(x->examined, id_format(&old->id, id), json_null());
	if (!now || !now->enabled)
		return;
	bool was_checked = old && old->enabled && text_same(old->organization, now->organization);

	compare_monitor(x, was_checked ? old : NULL, now, true);
}

/* ---- the monitors that the change leaves as they are */

static bool routes_customers(const struct receivers *rc)
{
	for (size_t i = 0; rc && i < rc->routes.n; i++)
		if (((const struct alert_route *)rc->routes.item)[i].organizations.n > 0)
			return true;
	return false;
}

static void list_others(struct reach_change *x)
{
	const struct changed_receivers *provider = find_changed(x, ORGANIZATION_DEFAULT);
	struct registry *r = x->c->registry;

	x->is_listed = true;
	if (provider && routes_customers(provider->rc[BEFORE])) {
		for (const struct registered *e = NULL; (e = registry_follow_monitor(r, e));)
			ensure(buf_add(&x->others, &e->m.id, sizeof(e->m.id)) == 0);
		return;
	}
	for (const struct changed_receivers *one = x->changed; one; one = one->hh.next)
		for (const struct reference *at = references_first(
			     r, REFERENT_ORGANIZATION, one->rc[AFTER]->organization);
			at; at = at->next)
			ensure(buf_add(&x->others, &at->entry->m.id, sizeof(struct id)) == 0);
}

bool reach_change_step(struct reach_change *x)
{
	char text[ID_TEXT_SIZE];
	struct id id;

	if (!x->is_listed)
		list_others(x);
	for (int n = 0; n < MONITORS_PER_STEP && x->others_done_bytes < x->others.size_bytes; n++) {
		memcpy(&id, x->others.data + x->others_done_bytes, sizeof(id));
		x->others_done_bytes += sizeof(id);
		const struct registered *e = registry_monitor(x->c->registry, &id);

		if (e && registry_is_checked(e) && registry_sees(x->scope, e->m.organization) &&
			(json_object_size(x->examined) == 0 ||
				!json_object_get(x->examined, id_format(&id, text))))
			compare_monitor(x, &e->m, &e->m, false);
	}
	return x->others_done_bytes < x->others.size_bytes;
}

/* ---- start and end */

static struct receivers *copy_receivers(const struct receivers *rc)
{
	struct receivers *copy = rc ? object_copy(&receivers_type, rc) : NULL;

	if (copy)
		copy->zone = mem_strdup(rc->zone);
	return copy;
}

void reach_change_add_receivers(
	struct reach_change *x, const struct receivers *old, const struct receivers *now)
{
	struct changed_receivers *changed = mem_alloc(sizeof(*changed));

	changed->rc[BEFORE] = copy_receivers(old);
	changed->rc[AFTER] = copy_receivers(now);
	const char *name = changed->rc[AFTER]->organization;
	HASH_ADD_KEYPTR(hh, x->changed, name, strlen(name), changed);
}

struct reach_change *reach_change_new(
	struct coordinator *c, const char *scope, reach_loss_fn fn, void *arg)
{
	struct reach_change *x = mem_alloc(sizeof(*x));

	*x = (struct reach_change){.c = c,
		.scope = scope,
		.fn = fn,
		.arg = arg,
		.now_wall_ms = clock_wall_ms(),
		.examined = json_object()};
	buf_init(&x->others, INT32_MAX);
	return x;
}

static void organization_reach_free(struct organization_reach *o)
{
	struct class_verdict *v, *next;

	for (int side = 0; side < SIDES; side++) {
		for (size_t i = 0; i < o->n_instants; i++)
			routing_free(o->routing[side][i]);
		HASH_ITER (hh, o->verdicts[side], v, next) {
			HASH_DEL(o->verdicts[side], v);
			json_decref(v->lost_channels);
			free(v);
		}
	}
	json_decref(o->kept_channels);
	free(o);
}

void reach_change_free(struct reach_change *x)
{
	struct organization_reach *o, *next_organization;
	struct changed_receivers *changed, *next;

	HASH_ITER (hh, x->organizations, o, next_organization) {
		HASH_DEL(x->organizations, o);
		organization_reach_free(o);
	}
	HASH_ITER (hh, x->changed, changed, next) {
		HASH_DEL(x->changed, changed);
		for (int side = 0; side < SIDES; side++) {
			if (!changed->rc[side])
				continue;
			free((char *)(uintptr_t)changed->rc[side]->zone);
			object_free(&receivers_type, changed->rc[side]);
		}
		free(changed);
	}
	json_decref(x->examined);
	buf_clear(&x->others);
	free(x);
}
