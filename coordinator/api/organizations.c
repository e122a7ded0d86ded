// SPDX-License-Identifier: MIT
/*
 * Organizations, each with what an operator wants to see of it in the morning: how many monitors,
 * probes and keys it has, and the worst state of a monitor. Those that are not registered, but have
 * monitors, are listed, too.
 */
#include "coordinator/api/objects.h"

#include "coordinator/explain/json.h"
#include "coordinator/registry/organizations/last_settings.h"
#include "coordinator/registry/organizations/past.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"

#include <stdlib.h>
#include <string.h>
#include <uthash.h>

#define UNUSED_KEY_MS (90 * INT64_C(24) * 3600 * 1000)

/* From the worst to the best. A state that is not here is none that a person has to look at. */
static const enum monitor_state worst_first[] = {
	STATE_DOWN, STATE_UNDETERMINED, STATE_DEGRADED, STATE_PENDING, STATE_UP};

/* What is known of one organization. */
struct overview {
	int64_t monitors, in_worst, worst_since_wall_ms, probes, keys, unused_keys;
	size_t worst;                             /* of worst_first */
	const struct former_organization *former; /* NULL: it has its original name */
	UT_hash_handle hh;
	char name[ORGANIZATION_MAX_BYTES + 1];
};

struct organization_listing {
	struct listing listing;
	struct overview *all;
	const char *only; /* the name of the only one that is wanted; NULL: all */
	bool removed;     /* those that have ended are wanted instead */
};

static struct overview *overview_of(struct organization_listing *l, const char *name)
{
	struct overview *o;

	if (!registry_owns(l->listing.scope, name) || (l->only && strcmp(l->only, name) != 0))
		return NULL;
	HASH_FIND_STR(l->all, name, o);
	if (o)
		return o;
	o = mem_alloc(sizeof(*o));
	o->worst = ARRAY_LEN(worst_first);
	strcpy(o->name, name); /* the registry has checked its length */
	HASH_ADD_STR(l->all, name, o);
	return o;
}

static void add_monitor(struct organization_listing *l, const struct monitor *m)
{
	struct overview *o = overview_of(l, m->organization);
	int64_t since_wall_ms;
	enum monitor_state state;
	size_t rank = 0;

	if (!o)
		return;
	o->monitors++;
	state = verdicts_state(l->listing.r->coordinator->verdicts, &m->id, &since_wall_ms);
	while (rank < ARRAY_LEN(worst_first) && worst_first[rank] != state)
		rank++;
	if (rank == ARRAY_LEN(worst_first) || rank > o->worst)
		return;
	if (rank < o->worst) {
		o->worst = rank;
		o->in_worst = 0;
		o->worst_since_wall_ms = since_wall_ms;
	}
	o->in_worst++;
	if (since_wall_ms < o->worst_since_wall_ms)
		o->worst_since_wall_ms = since_wall_ms;
}

static void add_key(struct organization_listing *l, const struct api_key *key)
{
	int64_t last_wall_ms =
		key->used_wall_ms == UNSET ? key->created_wall_ms : key->used_wall_ms;
	struct overview *o = key->organization ? overview_of(l, key->organization) : NULL;

	if (!o)
		return;
	o->keys++;
	o->unused_keys += clock_wall_ms() - last_wall_ms > UNUSED_KEY_MS;
}

static json_t *overview_json(struct registry *registry, const struct overview *o)
{
	const struct organization *registered = registry_organization(registry, o->name);
	json_t *out = registered ? schema_encode(&organization_schema, SCHEMA_REDACT, registered)
				 : json_pack("{s:s}", "name", o->name);

	json_object_set_new(out, "registered", json_boolean(registered));
	json_object_set_new(out, "monitors", json_integer(o->monitors));
	json_object_set_new(out, "probes", json_integer(o->probes));
	json_object_set_new(out, "keys", json_integer(o->keys));
	json_object_set_new(out, "unused_keys", json_integer(o->unused_keys));
	json_object_set_new(out, "months", registry_months(registry, o->name));
	json_object_set_new(out, "worst",
		o->worst == ARRAY_LEN(worst_first)
			? json_null()
			: json_pack("{s:s, s:o, s:I}", "state",
				  monitor_state_names[worst_first[o->worst]], "since",
				  json_time(o->worst_since_wall_ms), "monitors",
				  (json_int_t)o->in_worst));
	last_settings_describe(registry, o->name, out);
	if (o->former) {
		json_object_set_new(out, "original_name", json_string(o->former->original));
		json_object_set_new(out, "until", json_time(o->former->until_wall_ms));
		json_object_set_new(out, "purging", json_boolean(o->former->purging));
	}
	return out;
}

static int by_name(const struct overview *a, const struct overview *b)
{
	return strcmp(a->name, b->name);
}

static void add_past(
	void *arg, const char *name, bool ended, const struct former_organization *former)
{
	struct organization_listing *l = arg;
	struct overview *o = ended == l->removed ? overview_of(l, name) : NULL;

	if (o)
		o->former = former;
}

/* Everything but the monitors, which were counted before. */
static void add_others(struct organization_listing *l)
{
	struct registry *registry = l->listing.r->coordinator->registry;
	struct overview *o;

	OBJECTS_FOREACH (registry, &organization_type, struct organization, e)
		(void)overview_of(l, e->name);
	for (struct probe *probe = NULL; (probe = registry_next_probe(registry, probe));)
		if (probe->organization && (o = overview_of(l, probe->organization)))
			o->probes++;
	OBJECTS_FOREACH (registry, &key_type, const struct api_key, key)
		add_key(l, key);
}

static void finish(struct organization_listing *l)
{
	struct registry *registry = l->listing.r->coordinator->registry;

	if (!l->removed)
		add_others(l);
	if (!l->listing.scope)
		past_each(registry, add_past, l);
	HASH_SORT(l->all, by_name);
	for (const struct overview *o = l->all; o; o = o->hh.next)
		json_array_append_new(l->listing.items, overview_json(registry, o));
}

static bool count_next(struct listing *base)
{
	struct organization_listing *l = (struct organization_listing *)base;
	const struct registered *m = registry_next_monitor_in(
		base->r->coordinator->registry, l->only ? l->only : base->scope, &base->last);

	if (!m || l->removed) {
		finish(l);
		return false;
	}
	base->last = m->m.id;
	add_monitor(l, &m->m);
	return true;
}

static void clear(struct listing *base)
{
	struct organization_listing *l = (struct organization_listing *)base;
	struct overview *o, *next;

	HASH_ITER (hh, l->all, o, next) {
		HASH_DEL(l->all, o);
		free(o);
	}
}

static void handle_organizations_list(struct api_request *r)
{
	struct organization_listing *l;
	bool removed = false;

	if (!query_bool(r, "removed", &removed))
		return;
	l = mem_alloc(sizeof(*l));
	l->removed = removed;
	l->listing.clear = clear;
	listing_start(&l->listing, r, count_next);
}

/* ---- one */

static bool sees(const struct api_request *r, const char *name)
{
	return registry_owns(caller_scope(r), name) &&
	       registry_knows_organization(r->coordinator->registry, name);
}

/* Tells an operator of the nearest name that there is. */
static void refuse_unknown(struct api_request *r)
{
	struct problems problems = {0};

	if (caller_scope(r)) {
		reply_not_found(r, "organization");
		return;
	}
	registry_organization_problem(r->coordinator->registry, "", r->params[0], &problems);
	api_problem(r, 404, "not-found", problems.item[0].message, NULL);
}

bool query_organization(struct api_request *r, const char **out)
{
	const char *name = *out = api_query(r, "organization");
	struct problems problems = {0};

	if (!name || sees(r, name) ||
		(!caller_scope(r) && past_has(r->coordinator->registry, name)))
		return true;
	if (caller_scope(r))
		problems_add(&problems, "", "there is no organization '%.64s'", name);
	else
		registry_organization_problem(r->coordinator->registry, "", name, &problems);
	api_problem(r, 400, "bad-query", problems.item[0].message, NULL);
	return false;
}

static void handle_organization_get(struct api_request *r)
{
	struct registry *registry = r->coordinator->registry;
	const struct organization *o = registry_organization(registry, r->params[0]);

	if (!sees(r, r->params[0]))
		refuse_unknown(r);
	else if (o)
		object_get(r);
	else
		api_reply_json(r, 200, json_pack("{s:s}", "name", r->params[0]));
}

static void handle_organization_put(struct api_request *r)
{
	json_t *in = json_copy((json_t *)(uintptr_t)r->body);

	if (json_is_object(in) && !json_object_get(in, "name"))
		json_object_set_new(in, "name", json_string(r->params[0]));
	if (strcmp(r->params[0], member_text_or_empty(in, "name")) != 0)
		api_refuse(r, 422, "invalid", "name: an organization cannot be renamed");
	else
		object_put(
			r, &(struct put){.type = &organization_type, .in = in}, object_stored_cb);
	json_decref(in);
}

/* The objects that are in the way are no errors in a field, so clients must not show a field's name
 * with them. */
static void reply_obstacles(struct api_request *r, struct problems *p)
{
	for (size_t i = 0; i < p->n; i++)
		if (strcmp(p->item[i].path, "name") == 0)
			p->item[i].path[0] = '\0';
	reply_invalid(r, p);
}

/* A purge that has begun continues when the store works again. */
static void removed_cb(void *request, enum store_error error, const struct id *purged)
{
	if (error != STORE_OK && purged && !id_is_zero(purged))
		reply_not_stored(request);
	else
		reply_removed(request, error, purged);
}

static void handle_organization_delete(struct api_request *r)
{
	struct registry *registry = r->coordinator->registry;
	struct problems problems = {0};
	bool purge = false;

	if (!query_bool(r, "purge", &purge))
		return;
	if (past_can_remove(registry, r->params[0], purge)) {
		if (object_check_if_match(
			    r, &organization_type, registry_organization(registry, r->params[0])) &&
			past_remove(registry, r->params[0], purge, &problems,
				purge ? removed_cb : reply_removed, r) == -1)
			reply_obstacles(r, &problems);
	} else if (past_has(registry, r->params[0])) {
		api_refuse(r, 404, "not-found",
			"the organization is removed already; 'quorate org remove --purge' deletes its history");
	} else {
		refuse_unknown(r);
	}
}

static const struct object_view view = {.type = &organization_type, .computed = {"warnings"}};

// clang-format off
static const struct route routes[] = {
	{"GET", API_V1 "/organizations", "listOrganizations", ROLE_VIEWER, handle_organizations_list, .by_organization = true,
		.gives = "[organization]", .query = "removed",
		.summary = "All organizations, with the number of their monitors, probes and keys, and the worst state of a monitor."},
	{"POST", API_V1 "/organizations", "createOrganization", ROLE_OPERATOR, object_create, .view = &view,
		.query = "defaults", .takes = "organization", .body_max_bytes = BODY_LARGE_BYTES, .gives = "organization", .status = 201,
		.statuses = "422 503", .summary = "Registers an organization."},
	{"GET", API_V1 "/organizations/{organization}", "getOrganization", ROLE_VIEWER, handle_organization_get, .view = &view,
		.by_organization = true, .gives = "organization", .summary = "One organization, by name."},
	{"PUT", API_V1 "/organizations/{organization}", "setOrganization", ROLE_OPERATOR, handle_organization_put, .view = &view,
		.takes = "organization", .body_max_bytes = BODY_LARGE_BYTES, .gives = "organization", .statuses = "412 422 503",
		.summary = "Creates or replaces an organization."},
	{"DELETE", API_V1 "/organizations/{organization}", "deleteOrganization", ROLE_OPERATOR, handle_organization_delete,
		.query = "purge", .statuses = "400 412 422 503",
		.summary = "Removes an organization that has neither monitors nor probes nor keys."},
	{0},
};
// clang-format on
const struct api_resource organizations_resource = {"organizations", routes};
