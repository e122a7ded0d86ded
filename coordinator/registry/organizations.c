// SPDX-License-Identifier: MIT
/*
 * Organizations: customers, or departments, whose monitors are apart from those of others. An organization exists as soon as
 * something names it. Registered, it has a name for people, contacts, quotas of its own and defaults for its monitors. From
 * the first registered one on, a name that is not known is refused: it is a typing error then.
 */
#include "coordinator/registry/internal.h"
#include "coordinator/registry/zones.h"
#include "coordinator/registry/references.h"
#include "proto/base/nearest.h"
#include "coordinator/registry/receivers.h"
#include "coordinator/calendar/recurrence.h"

#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/fence.h"
#include "proto/monitor/files.h"

#include <stdlib.h>
#include <string.h>

#define DEFAULTS_MAX_BYTES 16384

const char *const language_names[] = {"en", "ja", NULL};

/* ---- defaults for monitors: an object as in a file of monitors */

static int defaults_decode(const json_t *in, void *out, const char **why)
{
	char *text = json_is_object(in) ? json_dumps(in, JSON_COMPACT) : NULL;
	bool fits = text && strlen(text) <= DEFAULTS_MAX_BYTES;

	*why = "options of a monitor, as under 'defaults' in a file of monitors; at most 16 KiB";
	if (fits)
		*(json_t **)out = json_deep_copy(in);
	free(text);
	return fits ? 0 : -1;
}

static json_t *defaults_encode(const void *in)
{
	return json_deep_copy(*(json_t *const *)in);
}

static void defaults_unset(void *out)
{
	*(json_t **)out = NULL;
}

static void defaults_clear(void *out)
{
	json_decref(*(json_t **)out);
}

static const struct field_custom defaults_custom = {
	.decode = defaults_decode,
	.encode = defaults_encode,
	.unset = defaults_unset,
	.clear = defaults_clear,
	.json_schema = "{\"type\":\"object\",\"additionalProperties\":true}",
};

// clang-format off
#define OF(member) offsetof(struct organization, member)
static const struct field organization_fields[] = {
	{.name = "id", .type = FIELD_ID, .offset = OF(id), .flags = FIELD_READONLY, .doc = "Made by the coordinator."},
	{.name = "name", .type = FIELD_STRING, .offset = OF(name), .flags = FIELD_REQUIRED, .min = 1,
	 .max = ORGANIZATION_MAX_BYTES, .check = organization_check, .doc = "Unique name, for example acme."},
	{.name = "title", .type = FIELD_STRING, .offset = OF(title), .min = 1, .max = 128, .doc = "Name for people, for example ACME Ltd."},
	{.name = "language", .type = FIELD_ENUM, .offset = OF(language), .names = language_names, .fallback = "\"en\"",
	 .doc = "Of explanations that are read with its keys."},
	{.name = "time_zone", .type = FIELD_STRING, .offset = OF(time_zone), .min = 1, .max = 64,
	 .doc = "The IANA time zone of its people, such as Asia/Tokyo; UTC if left out."},
	{.name = "contacts", .type = FIELD_STRINGS, .offset = OF(contacts), .max = 32, .doc = "Whom to ask: names, addresses, numbers."},
	{.name = "people_days", .type = FIELD_INT, .offset = OF(people_days), .min = 1, .max = 3650,
	 .doc = "Days after which comments and names of people go from closed alerts, and entries from the audit log."},
	{.name = "quotas", .type = FIELD_OBJECT, .offset = OF(quotas), .sub = &quotas_schema,
	 .doc = "Its own quotas, in place of those in coordinator.yml."},
	{.name = "defaults", .type = FIELD_CUSTOM, .offset = OF(defaults), .custom = &defaults_custom,
	 .doc = "What holds for its monitors where they say nothing themselves, for example {\"interval\": \"30s\"}."},
	{.name = "created_at", .type = FIELD_TIME, .offset = OF(created_wall_ms), .flags = FIELD_READONLY, .doc = "When it was registered."},
	SOURCE_FIELD(OF(source)),
};
// clang-format on
const struct schema organization_schema = {.name = "organization",
	.fields = organization_fields,
	.n_fields = ARRAY_LEN(organization_fields),
	.size_bytes = sizeof(struct organization)};

/* ---- finding */

struct organization *registry_organization(struct registry *r, const char *name)
{
	return objects_named(r, &organization_type, name);
}

struct organization *registry_next_organization(
	struct registry *r, const struct organization *after)
{
	return objects_next(r, &organization_type, after);
}

/* Calls FN with the name of each organization that something belongs to, perhaps several times, until it returns true. */
static bool each_named(struct registry *r, bool (*fn)(void *arg, const char *name), void *arg)
{
	if (fn(arg, ORGANIZATION_DEFAULT) || owners_each(r, fn, arg))
		return true;
	OBJECTS_FOREACH (r, &organization_type, const struct organization, o)
		if (fn(arg, o->name))
			return true;
	OBJECTS_FOREACH (r, &region_type, const struct region, region)
		if (region->organization && fn(arg, region->organization))
			return true;
	for (const struct probe *probe = r->probes; probe; probe = probe->hh.next)
		if (probe->organization && fn(arg, probe->organization))
			return true;
	OBJECTS_FOREACH (r, &key_type, const struct api_key, key)
		if (key->organization && fn(arg, key->organization))
			return true;
	OBJECTS_FOREACH (r, &receivers_type, const struct receivers, rc)
		if (json_array_size(rc->channels) > 0 && fn(arg, rc->organization))
			return true;
	return false;
}

static bool is_name(void *arg, const char *name)
{
	return strcmp(arg, name) == 0;
}

bool registry_knows_organization(struct registry *r, const char *name)
{
	if (r->entered && json_object_get(r->entered->declared, name))
		return true;
	return each_named(r, is_name, (void *)(uintptr_t)name);
}

struct naming {
	const char *name[512];
	size_t n;
};

static bool add_name(void *arg, const char *name)
{
	struct naming *naming = arg;

	naming->name[naming->n++] = name;
	return naming->n == ARRAY_LEN(naming->name);
}

void registry_organization_problem(
	struct registry *r, const char *path, const char *name, struct problems *p)
{
	struct naming naming = {.n = 0};
	char hint[HINT_SIZE];

	(void)each_named(r, add_name, &naming);
	problems_add(p, path,
		"there is no organization '%.64s'%s; 'quorate org add %.64s' registers it", name,
		nearest_hint(nearest_name(name, naming.name, naming.n), hint), name);
}

void registry_check_organization(
	struct registry *r, const char *path, const char *name, struct problems *p)
{
	if (name && registry_next_organization(r, NULL) && !registry_knows_organization(r, name))
		registry_organization_problem(r, path, name, p);
}

/* ---- changing */

const char *registry_time_zone(struct registry *r, const char *organization)
{
	const struct organization *o = registry_organization(r, organization);

	return o && o->time_zone ? o->time_zone : "UTC";
}

/* Whether the defaults of O fit into a monitor of KIND. What is wrong goes to P. */
static void check_defaults_of(const struct organization *o, int kind, struct problems *p)
{
	static const char *const targets[] = {[TARGET_HOST] = "example.com",
		[TARGET_HOST_PORT] = "example.com:1",
		[TARGET_URL] = "https://example.com/",
		[TARGET_NAME] = "example.com",
		[TARGET_SCHEDULE] = "1d",
		[TARGET_PROGRAM] = "example"};
	json_t *own = json_pack("{s:s, s:s, s:s}", "name", "example", "type",
		check_kind_names[kind], "target", targets[check_traits(kind)->target]);
	if (kind == CHECK_JOURNEY)
		json_object_set_new(own, "steps", json_pack("[{s:s}]", "name", "example"));
	json_t *whole = files_complete(o->defaults, own);
	struct monitor m;

	if (monitor_decode(whole, SCHEMA_STRICT, "defaults", &m, p) == 0)
		zones_check_monitor(&m, "defaults", p);
	monitor_clear(&m);
	json_decref(whole);
	json_decref(own);
}

static void check(const struct draft *d, struct problems *p)
{
	const struct organization *o = d->object;

	if (o->time_zone && !recurrence_zone_known(o->time_zone))
		problems_add(p, "time_zone",
			"'%.64s' is not known; accepted: an IANA time zone, such as Asia/Tokyo",
			o->time_zone);
	if (json_object_get(o->defaults, "organization") || json_object_get(o->defaults, "name"))
		problems_add(p, "defaults", "a monitor's name and organization have no default");
	for (int kind = 0; o->defaults && kind < CHECK_KIND_COUNT && !p->total; kind++)
		check_defaults_of(o, kind, p);
}

static void refuse_owned(const char *noun, const char *name, struct problems *p)
{
	problems_add(p, "name", "%s '%s' belongs to it; remove it first", noun, name);
}

static void refuse_monitor(const struct monitor *m, bool in_flight UNUSED, const char *organization,
	struct problems *p)
{
	if (strcmp(m->organization, organization) == 0)
		refuse_owned("monitor", m->name, p);
}

void registry_refuse_organization_removal(struct registry *r, const char *name, struct problems *p)
{
	const struct receivers *rc = registry_receivers(r, name);
	const struct object_type *type;

	if (change_reserves(r, STORE_ORGANIZATION, name))
		problems_add(p, "name", "'%s' is being changed just now; try again", name);
	for (const struct reference *at = references_first(r, REFERENT_ORGANIZATION, name);
		at && p->total < PROBLEMS_MAX; at = at->next)
		if (!staged_supersedes(r, &at->entry->m))
			refuse_owned("monitor", at->entry->m.name, p);
	staged_each_monitor(r, refuse_monitor, name, p);
	for (size_t i = 0; (type = object_types[i]); i++)
		for (const void *object = NULL;
			type->pins_owner && (object = objects_next(r, type, object));)
			if (text_same(object_owner(type, object), name))
				refuse_owned(type->noun, object_title(type, object), p);
	if (rc && json_array_size(rc->channels) > 0)
		refuse_owned("channel",
			json_string_value(json_object_get(json_array_get(rc->channels, 0), "name")),
			p);
	OBJECTS_FOREACH (r, &key_type, const struct api_key, key)
		if (key->scope && registry_sees(key->scope, name))
			problems_add(p, "name", "the API key '%s' is for it; remove it first",
				key->name);
}

static void refuse_removal(struct registry *r, const void *organization, struct problems *p)
{
	registry_refuse_organization_removal(r, object_name(&organization_type, organization), p);
}

static void applied(struct registry *r, void *organization, bool removed)
{
	if (!removed)
		registry_tell(r, CHANGED_ORGANIZATION, organization);
}

const struct object_type organization_type = {
	.kind = STORE_ORGANIZATION,
	.noun = "organization",
	.plural = "organizations",
	.schema = &organization_schema,
	.size_bytes = sizeof(struct organization),
	.owner = OF(name),
	.name = OF(name),
	.created = OF(created_wall_ms),
	.personal = {{OF(contacts), PERSONAL_LIST, "contact of the organization"}},
	.check = check,
	.refuse_removal = refuse_removal,
	.applied = applied,
	.list = "organizations",
	.source = OF(source),
	.role = ROLE_OPERATOR,
	.unscoped = true,
};

int registry_remove_organization(
	struct registry *r, const char *name, struct problems *p, registry_done_fn done, void *arg)
{
	const struct organization *o = registry_organization(r, name);

	if (o)
		return registry_remove(r, &organization_type, &o->id, p, done, arg);
	registry_organization_problem(r, "name", name, p);
	return -1;
}
