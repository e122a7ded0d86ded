// SPDX-License-Identifier: MIT
#include "coordinator/registry/seals.h"

#include "coordinator/calendar/period.h"
#include "coordinator/registry/past.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "quorate/duration.h"

#include <stdlib.h>
#include <string.h>

#define NOTE_MAX 500
/* An outage is dated back to its first vote when it is confirmed, so the end of a month takes some time to become final. */
#define SETTLE_MS (HOUR_S * 1000)

// clang-format off
#define OF(member) offsetof(struct sealed_month, member)
static const struct field fields[] = {
	{.name = "id", .type = FIELD_ID, .offset = OF(id), .flags = FIELD_READONLY, .doc = "Made by the coordinator."},
	{.name = "organization", .type = FIELD_STRING, .offset = OF(organization), .min = 1, .max = ORGANIZATION_MAX_BYTES,
	 .doc = "Whose reports are sealed. Without it, the organization of the key, or default."},
	{.name = "month", .type = FIELD_STRING, .offset = OF(month), .flags = FIELD_REQUIRED, .min = 1, .max = 64,
	 .doc = "Such as 2026-11. It must have ended at least an hour ago."},
	{.name = "note", .type = FIELD_STRING, .offset = OF(note), .min = 1, .max = NOTE_MAX,
	 .doc = "For example, to whom the report was sent."},
	{.name = "time_zone", .type = FIELD_STRING, .offset = OF(time_zone), .flags = FIELD_READONLY,
	 .doc = "That of the organization when the month was sealed."},
	{.name = "from", .type = FIELD_TIME, .offset = OF(from_wall_ms), .flags = FIELD_READONLY, .doc = "The start of the month."},
	{.name = "to", .type = FIELD_TIME, .offset = OF(to_wall_ms), .flags = FIELD_READONLY, .doc = "The end of the month."},
	{.name = "exclusions", .type = FIELD_STRINGS, .offset = OF(exclusions), .flags = FIELD_READONLY, .max = INT32_MAX,
	 .doc = "The ids of the exclusions that the sealed figures include."},
	{.name = "by", .type = FIELD_STRING, .offset = OF(by), .flags = FIELD_READONLY, .doc = "The name of the API key that sealed it."},
	{.name = "created_at", .type = FIELD_TIME, .offset = OF(created_wall_ms), .flags = FIELD_READONLY, .doc = "When it was sealed."},
};
const struct schema sealed_month_schema = {.name = "seal",
	.fields = fields, .n_fields = ARRAY_LEN(fields), .size_bytes = sizeof(struct sealed_month)};
// clang-format on

const struct sealed_month *seal_find(
	struct registry *r, const char *organization, const char *month)
{
	char *key = mem_printf("%s/%s", organization, month);
	const struct sealed_month *seal = objects_named(r, &seal_type, key);

	free(key);
	return seal;
}

static bool overlaps(const struct sealed_month *seal, const struct excluded_period *e)
{
	return e->from_wall_ms < seal->to_wall_ms && e->to_wall_ms > seal->from_wall_ms;
}

bool seal_includes(const struct sealed_month *seal, const struct excluded_period *e)
{
	char id[ID_TEXT_SIZE];

	return overlaps(seal, e) && strings_have(&seal->exclusions, id_format(&e->id, id));
}

void seals_protect(
	struct registry *r, const struct excluded_period *e, const char *path, struct problems *p)
{
	OBJECTS_FOREACH (r, &seal_type, const struct sealed_month, seal)
		if (seal_includes(seal, e))
			problems_add(p, path,
				"the sealed figures of %s include this exclusion; 'quorate report unseal %s --org %s' removes the seal",
				seal->month, seal->month, seal->organization);
}

/* ---- sealing */

/* The organizations of removed monitors, and former services and labels, are not known here. */
static bool may_cover(struct registry *r, const struct coverage *c, const char *organization)
{
	if (c->organization)
		return strcmp(c->organization, organization) == 0;
	for (size_t i = 0; i < c->monitors.n; i++) {
		const struct registered *entry =
			registry_monitor_find(r, NULL, c->monitors.item[i]);
		if (!entry || strcmp(entry->m.organization, organization) == 0)
			return true;
	}
	return c->services.n > 0 || c->labels.n > 0;
}

static void list_exclusions(struct registry *r, struct sealed_month *seal)
{
	struct strings *ids = &seal->exclusions;
	char id[ID_TEXT_SIZE];

	OBJECTS_FOREACH (r, &exclusion_type, const struct excluded_period, e) {
		if (!overlaps(seal, e) || !may_cover(r, &e->about, seal->organization))
			continue;
		ids->item = mem_resize(ids->item, ids->n + 1, sizeof(*ids->item));
		ids->item[ids->n++] = mem_strdup(id_format(&e->id, id));
	}
}

static void decode(const struct draft *d, struct problems *p)
{
	struct sealed_month *seal = d->object;

	if (schema_decode(&sealed_month_schema, SCHEMA_STRICT, d->in, seal, p) == 0 &&
		!seal->organization)
		seal->organization =
			mem_strdup(scope_is_wide(d->scope) ? ORGANIZATION_DEFAULT : d->scope);
}

static void check(const struct draft *d, struct problems *p)
{
	struct registry *r = d->registry;
	struct sealed_month *seal = d->object;
	const char *zone = registry_time_zone(r, seal->organization);
	char at[TIME_TEXT_SIZE];
	struct period month;

	if (!registry_knows_organization(r, seal->organization) && !past_has(r, seal->organization))
		registry_organization_problem(r, "organization", seal->organization, p);
	if (!period_parse_month(seal->month, &month)) {
		problems_add(p, "month", "'%s'; accepted: a month such as 2026-12", seal->month);
		return;
	}
	struct window window = period_window(&month, zone, clock_wall_ms());
	if (clock_wall_ms() < window.to_wall_ms + SETTLE_MS)
		problems_add(p, "month", "%s can be sealed from %s on, an hour after its end",
			seal->month, time_format(window.to_wall_ms + SETTLE_MS, at));
	mem_set(&seal->time_zone, zone);
	seal->from_wall_ms = window.from_wall_ms;
	seal->to_wall_ms = window.to_wall_ms;
	list_exclusions(r, seal);
}

const struct object_type seal_type = {
	.kind = STORE_SEAL,
	.noun = "seal",
	.plural = "seals",
	.schema = &sealed_month_schema,
	.size_bytes = sizeof(struct sealed_month),
	.owner = OF(organization),
	.name = OF(month),
	.name_per_owner = true,
	.sorted = true,
	.created = OF(created_wall_ms),
	.personal = {{OF(by), PERSONAL_AUTHOR, "sealed the month"}},
	.decode = decode,
	.check = check,
};
