// SPDX-License-Identifier: MIT
/* The receivers of an organization: their schemas, loading and storing, and their secrets. */
#include "coordinator/registry/internal.h"
#include "coordinator/calendar/period.h"
#include "coordinator/registry/access/secret_urls.h"
#include "coordinator/registry/receivers/customer_guard.h"
#include "coordinator/registry/receivers/pager_defaults.h"
#include "coordinator/registry/receivers/receivers_language.h"
#include "coordinator/registry/receivers/receivers_people.h"
#include "coordinator/calendar/recurrence.h"

#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "quorate/limits.h"

#include <stdlib.h>
#include <string.h>

#define FORMAT                  2 /* of stored documents */
#define ROUTE_ORGANIZATIONS_MAX 1000

/* ---- rules for single fields */

static int check_kinds(const void *value, const char **why)
{
	const struct strings *kinds = value;
	*why = "kinds of alerts: " ALERT_KIND_NAMES;
	for (size_t i = 0; i < kinds->n; i++)
		if (name_index(alert_kind_names, kinds->item[i], -1) == -1)
			return -1;
	return 0;
}

static int check_severities(const void *value, const char **why)
{
	static const char *const accepted[] = {"unknown", "warning", "critical", NULL};
	const struct strings *severities = value;
	*why = "unknown, warning and critical";
	for (size_t i = 0; i < severities->n; i++)
		if (name_index(accepted, severities->item[i], -1) == -1)
			return -1;
	return 0;
}

static int check_at(const void *value, const char **why)
{
	const char *at = *(char *const *)value;
	*why = "a time of day such as 18:00";
	return !at || recurrence_minute(at) >= 0 ? 0 : -1;
}

/* ---- the channels: a list of objects, whose keys the types of channels know */

static int channels_decode(const json_t *in, void *out, const char **why)
{
	const json_t *one;
	size_t i;
	*why = "a list of at most 100 channels, each with its keys as in coordinator.yml";
	if (!json_is_array(in) || json_array_size(in) > RECEIVERS_MAX)
		return -1;
	json_array_foreach (in, i, one)
		if (!json_is_string(json_object_get(one, "name")))
			return -1;
	*(json_t **)out = json_deep_copy(in);
	return 0;
}

static const struct field_custom channels_custom = {
	.decode = channels_decode,
	.encode = json_field_encode,
	.unset = json_field_unset,
	.clear = json_field_clear,
	.json_schema = "{\"type\":\"array\",\"items\":{\"type\":\"object\",\"required\":[\"name\"],"
		       "\"properties\":{\"name\":{\"type\":\"string\"}},"
		       "\"additionalProperties\":true}}",
};

static int senders_decode(const json_t *in, void *out, const char **why)
{
	int result = channels_decode(in, out, why);
	*why = "a list of senders, each with its name and the keys of its account";
	return result;
}

static const struct field_custom senders_custom = {
	.decode = senders_decode,
	.encode = json_field_encode,
	.unset = json_field_unset,
	.clear = json_field_clear,
	.json_schema =
		"{\"type\":\"array\",\"items\":{\"type\":\"object\",\"required\":[\"name\"],"
		"\"properties\":{\"name\":{\"type\":\"string\",\"enum\":[\"email\",\"twilio\"]}},"
		"\"additionalProperties\":true}}",
};

/* ---- the sources of the items */

static int sources_decode(const json_t *in, void *out, const char **why)
{
	*why = "an object";
	if (!json_is_object(in))
		return -1;
	*(json_t **)out = json_deep_copy(in);
	return 0;
}

static const struct field_custom sources_custom = {
	.decode = sources_decode,
	.encode = json_field_encode,
	.unset = json_field_unset,
	.clear = json_field_clear,
	.json_schema = "{\"type\":\"object\"}",
};

/* ---- the tables */

// clang-format off
#define OF(member) offsetof(struct channel_group, member)
static const struct field group_fields[] = {
	{.name = "name", .type = FIELD_STRING, .offset = OF(name), .flags = FIELD_REQUIRED, .min = 1, .max = 64,
	 .check = registry_check_name, .doc = "Unique among the groups, rotas and channels of the organization."},
	TITLE_FIELD(OF(title)),
	{.name = "members", .type = FIELD_STRINGS, .refers = "member", .offset = OF(members), .flags = FIELD_REQUIRED, .max = RECEIVERS_MAX,
	 .doc = "Names of people, channels and other groups."},
};
#undef OF
static const struct schema group_schema = {.name = "group",
	.fields = group_fields, .n_fields = ARRAY_LEN(group_fields), .size_bytes = sizeof(struct channel_group)};

#define OF(member) offsetof(struct route_step, member)
static const struct field step_fields[] = {
	{.name = "after", .type = FIELD_DURATION, .offset = OF(after_ms), .flags = FIELD_REQUIRED, .min = 1000, .max = ROUTE_AFTER_MAX_MS,
	 .doc = "The delay after the previous step."},
	{.name = "to", .type = FIELD_STRINGS, .refers = "recipient", .offset = OF(to), .flags = FIELD_REQUIRED, .max = RECEIVERS_MAX,
	 .doc = "Names of people, channels, groups and rotas, or of one of their ways, such as oncall.phone."},
};
#undef OF
static const struct schema step_schema = {.name = "step",
	.fields = step_fields, .n_fields = ARRAY_LEN(step_fields), .size_bytes = sizeof(struct route_step)};

#define OF(member) offsetof(struct alert_route, member)
static const struct field route_fields[] = {
	{.name = "name", .type = FIELD_STRING, .offset = OF(name), .flags = FIELD_REQUIRED, .min = 1, .max = 64,
	 .check = registry_check_name, .doc = "Unique among the routes of the organization."},
	TITLE_FIELD(OF(title)),
	{.name = "default", .type = FIELD_BOOL, .offset = OF(fallback), .fallback = "false",
	 .doc = "For alerts that no other route matches. One route may be the default."},
	{.name = "organizations", .type = FIELD_STRINGS, .refers = "selected_organization", .offset = OF(organizations), .max = ROUTE_ORGANIZATIONS_MAX,
	 .doc = "For a route of the organization default: it selects the alerts of these organizations, or of all with [all]. "
	        "If omitted, only those of its own organization."},
	{.name = "services", .type = FIELD_STRINGS, .refers = "service", .offset = OF(services), .max = RECEIVERS_MAX,
	 .doc = "Only alerts of monitors of these services."},
	{.name = "labels", .type = FIELD_PAIRS, .refers = "label", .offset = OF(labels), .max = LABELS_MAX,
	 .doc = "Only alerts of monitors that have all of these labels."},
	{.name = "kinds", .type = FIELD_STRINGS, .offset = OF(kinds), .max = ALERT_KIND_COUNT, .check = check_kinds,
	 .doc = "Only these kinds of alerts."},
	{.name = "severities", .type = FIELD_STRINGS, .offset = OF(severities), .max = 3, .check = check_severities,
	 .doc = "Only alerts of these severities: unknown, warning, critical."},
	{.name = "reasons", .type = FIELD_STRINGS, .offset = OF(reasons), .max = RECEIVERS_MAX,
	 .doc = "Only alerts that opened for one of these reasons: codes such as dns.timeout, classes such as dns.*, "
	        "and blocked for a target that refuses all seats."},
	{.name = "every", .type = FIELD_STRINGS, .offset = OF(every), .max = RECURRENCE_DAYS_MAX, .check = registry_check_days,
		.normalize = period_spell_weekdays,
	 .doc = "Only at certain times, which begin on these days: " RECURRENCE_DAYS "."},
	{.name = "at", .type = FIELD_STRING, .offset = OF(at), .min = 1, .max = 5, .check = check_at,
	 .doc = "With every: when the time begins, such as 18:00."},
	{.name = "for", .type = FIELD_DURATION, .offset = OF(for_ms), .min = 60000, .max = RECURRENCE_FOR_MAX_MS,
	 .doc = "With every: how long it lasts by the local clock, so 18:00 for 15h always ends at 09:00."},
	{.name = "zone", .type = FIELD_STRING, .refers = "time_zone", .offset = OF(zone), .min = 1, .max = 64,
	 .doc = "With every: the IANA time zone, such as Asia/Tokyo; the default is the one of the organization."},
	{.name = "to", .type = FIELD_STRINGS, .refers = "recipient", .offset = OF(to), .max = RECEIVERS_MAX,
	 .doc = "Names of people, channels, groups and rotas, or of one of their ways, such as oncall.phone. Required unless the route is silent."},
	{.name = "silent", .type = FIELD_BOOL, .offset = OF(silent), .flags = FIELD_SPARSE, .fallback = "false",
	 .doc = "Nobody in this organization is notified of the monitors that services and labels select, whatever other routes say."},
	{.name = "after", .type = FIELD_DURATION, .offset = OF(after_ms), .min = 0, .max = ROUTE_AFTER_MAX_MS, .fallback = "\"0s\"",
	 .doc = "They are notified after this delay, if the alert is still open and unacknowledged."},
	{.name = "then", .type = FIELD_LIST, .offset = OF(then), .sub = &step_schema, .max = 20,
	 .doc = "The escalation steps, which continue until the alert is acknowledged."},
	{.name = "wake_after", .type = FIELD_DURATION, .offset = OF(wake_after_ms), .min = 0, .max = 86400000, .flags = FIELD_SPARSE,
	 .doc = "How long a problem must last before this route wakes people; the default is the value of the installation."},
	{.name = "recoveries", .type = FIELD_BOOL, .offset = OF(recoveries), .fallback = "true",
	 .doc = "Whether they are also notified when the alert closes."},
	{.name = "reminders", .type = FIELD_BOOL, .offset = OF(reminders), .fallback = "true",
	 .doc = "Whether they receive the reminders of the monitor."},
	{.name = "customer_links", .type = FIELD_BOOL, .offset = OF(customer_links), .fallback = "false",
	 .doc = "Whether customers, too, get a link that acknowledges the alert. (Channels with audience: customer have none otherwise.)"},
	{.name = "shared_ack", .type = FIELD_BOOL, .offset = OF(shared_ack), .flags = FIELD_SPARSE,
	 .doc = "With organizations: an acknowledgement by one of them stops this route, too. This suits organizations that are teams."},
};
#undef OF
static const struct schema route_schema = {.name = "route",
	.fields = route_fields, .n_fields = ARRAY_LEN(route_fields), .size_bytes = sizeof(struct alert_route)};

#define OF(member) offsetof(struct receivers, member)
static const struct field receivers_fields[] = {
	{.name = "id", .type = FIELD_ID, .offset = OF(id), .flags = FIELD_READONLY, .doc = "Generated by the coordinator."},
	{.name = "organization", .type = FIELD_STRING, .offset = OF(organization), .flags = FIELD_READONLY, .min = 1,
	 .max = ORGANIZATION_MAX_BYTES, .doc = "The organization of these receivers."},
	{.name = "revision", .type = FIELD_INT, .offset = OF(revision), .min = 0, .max = INT64_C(1) << 53,
	 .doc = "Increases with each change. In a request: the change is rejected if this is not "
	        "the current value."},
	{.name = "format", .type = FIELD_INT, .offset = OF(format), .flags = FIELD_WIRE, .min = 1, .max = INT32_MAX, .fallback = "1",
	 .doc = "The version of the stored document."},
	{.name = "channels", .type = FIELD_CUSTOM, .offset = OF(channels), .custom = &channels_custom,
	 .doc = "Its channels, with the keys that channels have in coordinator.yml. URLs, addresses and tokens are secrets: "
		"{\"secret\": NAME}."},
	{.name = "groups", .type = FIELD_LIST, .offset = OF(groups), .sub = &group_schema, .max = RECEIVERS_MAX,
	 .doc = "Names for several channels."},
	{.name = "routes", .type = FIELD_LIST, .offset = OF(routes), .sub = &route_schema, .max = RECEIVERS_MAX,
	 .doc = "Which alerts go to which channels. Without a route, each channel gets all alerts of the organization."},
	{.name = "rotas", .type = FIELD_LIST, .offset = OF(rotas), .sub = &rota_schema, .max = RECEIVERS_MAX,
	 .doc = "Who is on call, in rotation. In a request: if omitted, they stay as they are."},
	{.name = "people", .type = FIELD_LIST, .offset = OF(people), .sub = &receiver_person_schema, .max = RECEIVERS_MAX,
	 .doc = "People whom groups, routes and rotas can name. Viewers get [redacted] for their addresses. In a request: if omitted, "
		"they stay as they are."},
	{.name = "senders", .type = FIELD_CUSTOM, .offset = OF(senders), .custom = &senders_custom,
	 .doc = "The mail server (name: email) and the Twilio account (name: twilio), with the keys of such channels but no recipients. "
		"In a request: if omitted, they stay as they are."},
	{.name = "sources", .type = FIELD_CUSTOM, .offset = OF(sources), .flags = FIELD_WIRE, .custom = &sources_custom,
	 .doc = "The source with which each item was last applied."},
	{.name = "follow_language", .type = FIELD_STRINGS, .offset = OF(follow_language), .flags = FIELD_WIRE,
	 .max = (int64_t)(1 + WAY_COUNT) * RECEIVERS_MAX, .doc = "The channels that have the language of the organization."},
};
#undef OF
// clang-format on
const struct schema receivers_schema = {.name = "receivers",
	.fields = receivers_fields,
	.n_fields = ARRAY_LEN(receivers_fields),
	.size_bytes = offsetof(struct receivers, zone)};

/*
 * In format 1, hours without a zone are in UTC, and take-overs have no id. Since they cannot be
 * distinguished from exceptions of a file, all become take-overs. Their ids are derived, because
 * the document is not written again before its next change.
 */
static void migrate(void *object)
{
	struct receivers *rc = object;
	struct alert_route *routes = rc->routes.item;
	struct rota *rotas = rc->rotas.item;
	if (!rc->channels)
		rc->channels = json_array();
	pager_defaults_complete_stored(rc->channels);
	if (rc->format >= FORMAT)
		return;
	for (size_t i = 0; i < rc->routes.n; i++)
		if (routes[i].every.n > 0 && !routes[i].zone)
			routes[i].zone = mem_strdup("UTC");
	for (size_t i = 0; i < rc->rotas.n; i++)
		for (size_t k = 0; k < rotas[i].exceptions.n; k++) {
			struct rota_exception *e =
				(struct rota_exception *)rotas[i].exceptions.item + k;
			e->id = rc->id;
			e->id.byte[14] ^= (uint8_t)(i + 1);
			e->id.byte[15] ^= (uint8_t)k;
		}
	rc->format = FORMAT;
}

/* ---- finding */

const struct receivers *registry_receivers(struct registry *r, const char *organization)
{
	const struct organization *o = registry_organization(r, organization);
	struct receivers *rc = objects_named(r, &receivers_type, organization);
	if (rc)
		rc->zone = o ? o->time_zone : NULL;
	return rc;
}

bool receivers_can_send(const struct receivers *rc)
{
	return rc && json_array_size(rc->channels) + json_array_size(rc->senders) > 0;
}

const char *receivers_title(const struct receivers *rc, const char *name)
{
	const struct receiver_person *person = person_find(rc, name);
	const struct channel_group *group = group_find(rc, name);
	const struct rota *rota = rota_find(rc, name);
	const char *title = member_text(item_with(rc->channels, "name", name), "title");

	if (person)
		title = person->title;
	else if (group)
		title = group->title;
	else if (rota)
		title = rota->title;
	return title ? title : name;
}

const char *receivers_zone(const struct receivers *receivers, const char *zone)
{
	if (zone)
		return zone;
	return receivers->zone ? receivers->zone : "UTC";
}

const struct receivers *registry_next_receivers(struct registry *r, const struct receivers *after)
{
	return objects_next(r, &receivers_type, after);
}

/* ---- secrets */

static const char *secret_in(const json_t *value)
{
	return json_object_size(value) == 1 ? member_text(value, "secret") : NULL;
}

void channel_each_secret(const json_t *channel,
	void (*fn)(void *arg, const char *member, const char *name), void *arg)
{
	const char *member;
	json_t *value, *one;
	size_t i;
	json_object_foreach ((json_t *)(uintptr_t)channel, member, value) {
		if (secret_in(value))
			fn(arg, member, secret_in(value));
		json_array_foreach (value, i, one)
			if (secret_in(one))
				fn(arg, member, secret_in(one));
	}
}

/* Overrides the value of one secret. */
struct secret_override {
	const char *name, *value; /* NULL: no override */
};

/* VALUE, or the secret that it names; a new reference. A secret that is gone leaves null, which no
 * field accepts for a value that it needs. */
static json_t *filled(
	struct registry *r, json_t *value, const struct secret_override *secret_override)
{
	const char *name = secret_in(value);
	const struct secret *secret = name ? registry_secret(r, name) : NULL;
	if (!name)
		return json_incref(value);
	if (secret_override->name &&
		strcmp(secret_name_short(name), secret_name_short(secret_override->name)) == 0)
		return json_string(secret_override->value);
	return secret ? json_string(secret->value) : json_null();
}

json_t *registry_fill_channel(struct registry *r, const json_t *channel)
{
	return registry_fill_channel_with(r, channel, NULL, NULL);
}

json_t *registry_fill_channel_with(
	struct registry *r, const json_t *channel, const char *name, const char *value_instead)
{
	const struct secret_override secret_override = {name, value_instead};
	json_t *out = json_object(), *value, *one;
	const char *member;
	size_t i;
	json_object_foreach ((json_t *)(uintptr_t)channel, member, value) {
		json_t *list = json_is_array(value) ? json_array() : NULL;
		json_array_foreach (value, i, one)
			json_array_append_new(list, filled(r, one, &secret_override));
		json_object_set_new(out, member, list ? list : filled(r, value, &secret_override));
	}
	return out;
}

struct search {
	const char *name;
	bool found;
};

static void compare_secret(void *arg, const char *member UNUSED, const char *name)
{
	struct search *search = arg;
	search->found |= strcmp(secret_name_short(name), search->name) == 0;
}

static void report_secret_users(
	const struct receivers *rc, bool senders, const char *name, struct problems *p)
{
	const json_t *item;
	size_t i;
	json_array_foreach (senders ? rc->senders : rc->channels, i, item) {
		struct search search = {.name = name};
		channel_each_secret(item, compare_secret, &search);
		if (search.found)
			problems_add(p, "name",
				senders ? "sender '%s' of organization '%s' uses the secret '%s'; change it first"
					: "channel '%s' of organization '%s' uses the secret '%s'; change it first",
				member_text(item, "name"), rc->organization, name);
	}
}

void registry_refuse_channel_secret(struct registry *r, const char *name, struct problems *p)
{
	OBJECTS_FOREACH (r, &receivers_type, const struct receivers, rc) {
		report_secret_users(rc, false, name, p);
		report_secret_users(rc, true, name, p);
	}
}

/* ---- changing */

/* IN, or a copy of it with the lists of OLD (may be NULL) that IN may omit; a new reference. */
static json_t *with_kept_lists(const json_t *in, const struct receivers *old)
{
	static const char *const kept[] = {"rotas", "people", "senders"};
	if (!json_is_object(in))
		return json_incref((json_t *)(uintptr_t)in);
	json_t *out = json_copy((json_t *)(uintptr_t)in),
	       *present = old ? schema_encode(&receivers_schema, SCHEMA_WIRE, old) : NULL;
	for (size_t i = 0; i < ARRAY_LEN(kept); i++)
		if (!json_object_get(in, kept[i]) && json_object_get(present, kept[i]))
			json_object_set(out, kept[i], json_object_get(present, kept[i]));
	json_decref(present);
	return out;
}

int receivers_decode(
	const json_t *in, const struct receivers *old, struct receivers *out, struct problems *p)
{
	json_t *whole = with_kept_lists(in, old);
	json_object_del(
		whole, "warnings"); /* clients send back the response to their last change */
	int result = schema_decode(&receivers_schema, SCHEMA_STRICT, whole, out, p);
	json_decref(whole);
	if (result == -1)
		return -1;
	if (!out->channels)
		out->channels = json_array();
	out->format = FORMAT;
	pager_defaults_fill_in(out->channels, old ? old->channels : NULL);
	rotas_carry_over(out, in, old, clock_wall_ms());
	receivers_carry_languages(out, old);
	return 0;
}

static void decode(const struct draft *d, struct problems *p)
{
	struct receivers *rc = d->object;
	const char *why;
	if (organization_check(&d->name, &why) == -1)
		problems_add(
			p, "organization", "'%.64s' is not accepted; accepted: %s", d->name, why);
	else
		registry_check_organization(d->registry, "organization", d->name, p);
	(void)receivers_decode(d->in, registry_receivers(d->registry, d->name), rc, p);
	mem_set(&rc->organization, d->name);
}

/* An item that is removed loses its source, so that a later one of its name is not pruned. */
static void keep_sources(struct receivers *rc, const struct receivers *old)
{
	json_t *document = schema_encode(&receivers_schema, 0, rc), *list, *item;
	const char *name;
	size_t i;

	rc->sources = json_object();
	json_object_foreach (document, name, list)
		json_array_foreach (list, i, item) {
			char *key = mem_printf("%s/%s", name, member_text_or_empty(item, "name"));

			if (json_object_get(old->sources, key))
				json_object_set(
					rc->sources, key, json_object_get(old->sources, key));
			free(key);
		}
	json_decref(document);
}

static void check(const struct draft *d, struct problems *p)
{
	const struct receivers *old = d->old;
	struct receivers *rc = d->object;
	int64_t revision = old ? old->revision : 0;
	if (!p->total && rc->revision != UNSET && rc->revision != revision)
		problems_add(p, "revision",
			"the receivers have changed since revision %lld was read, and the current one is %lld; read them again",
			(long long)rc->revision, (long long)revision);
	rc->revision = revision + 1;
	if (old && old->sources)
		keep_sources(rc, old);
	/* This comes first, because the other checks reveal which organizations exist. */
	size_t before = p->total;
	guard_check_receivers(d->scope, old, rc, NULL, p);
	if (p->total == before)
		receivers_check(d->registry, rc, old, p);
}

/* A later rota of the same name must not appear at the calendar address of a removed one. */
static void cascade(struct registry *r, const void *before, const void *now, struct store_batch *b)
{
	const struct receivers *old = before;
	const struct rota *rotas = old->rotas.item;
	for (size_t i = 0; r->links && i < old->rotas.n; i++) {
		if (rota_find(now, rotas[i].name))
			continue;
		json_t *details = json_pack(
			"{s:s, s:s}", "organization", old->organization, "rota", rotas[i].name);
		secret_urls_remove(r->links, b, "calendar", details);
		json_decref(details);
	}
}

static void applied(struct registry *r, void *object, bool removed)
{
	struct receivers *rc = object;
	if (removed) {
		json_array_clear(rc->channels);
		json_array_clear(rc->senders);
		log_info("receivers.removed organization=%s", log_quote(rc->organization));
	} else {
		log_info("receivers.set organization=%s channels=%zu groups=%zu routes=%zu",
			log_quote(rc->organization), json_array_size(rc->channels), rc->groups.n,
			rc->routes.n);
	}
	registry_tell(r, CHANGED_RECEIVERS, rc);
}

const struct object_type receivers_type = {
	.kind = STORE_RECEIVERS,
	.noun = "receivers",
	.plural = "receivers",
	.schema = &receivers_schema,
	.size_bytes = sizeof(struct receivers),
	.owner = offsetof(struct receivers, organization),
	.name = offsetof(struct receivers, organization),
	.decode = decode,
	.check = check,
	.cascade = cascade,
	.applied = applied,
	.derive = migrate,
};

int registry_set_receivers(struct registry *r, const char *organization, const json_t *in,
	bool only_check, struct problems *p, registry_done_fn done, void *arg)
{
	return registry_set_receivers_as(r, NULL, organization, in, only_check, p, done, arg);
}

int registry_set_receivers_as(struct registry *r, const char *scope, const char *organization,
	const json_t *in, bool only_check, struct problems *p, registry_done_fn done, void *arg)
{
	return registry_put(r, &(struct actor){.scope = scope},
		&(struct put){.type = &receivers_type,
			.in = in,
			.name = organization,
			.dry_run = only_check},
		p, done, arg);
}
