// SPDX-License-Identifier: MIT
/* The record is {"organization": {…}, "objectives": {NAME: {"removed_wall_ms", "document"}}}. */
#include "coordinator/registry/organizations/last_settings.h"

#include "coordinator/registry/internal.h"
#include "coordinator/registry/organizations/past.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "quorate/duration.h"

#include <string.h>

#define LAST_OBJECTIVES_MS  (7 * DAY_MS)
#define LAST_OBJECTIVES_MAX 100

/* A new record with the SLOs that ORGANIZATION has lost recently. */
static json_t *recent_settings(struct registry *r, const char *organization)
{
	json_t *kept = json_object(), *one,
	       *all = json_object_get(census_last_settings(r, organization), "objectives");
	const char *name;

	json_object_foreach (all, name, one)
		if (member_int(one, "removed_wall_ms") > clock_wall_ms() - LAST_OBJECTIVES_MS)
			json_object_set(kept, name, one);
	return json_pack("{s:o}", "objectives", kept);
}

void last_settings_keep_organization(
	struct registry *r, const void *old, const void *now, struct store_batch *b)
{
	const struct organization *o = old;
	char at[TIME_TEXT_SIZE];

	if (now || strcmp(o->name, ORGANIZATION_DEFAULT) == 0)
		return;
	json_t *record = recent_settings(r, o->name);

	json_object_set_new(record, "organization",
		json_pack("{s:s*, s:s, s:s*, s:s}", "title", o->title, "language",
			language_names[o->language], "time_zone", o->time_zone, "removed_at",
			time_format(clock_wall_ms(), at)));
	census_set_last_settings(r, o->name, record, b);
}

void last_settings_keep_objective(
	struct registry *r, const void *old, const void *now, struct store_batch *b)
{
	const struct objective *o = old;
	const char *owner = o->about.organization;

	if (now || strcmp(owner, ORGANIZATION_DEFAULT) == 0)
		return;
	json_t *record = recent_settings(r, owner), *all = json_object_get(record, "objectives");

	if (json_object_size(all) < LAST_OBJECTIVES_MAX)
		json_object_set_new(all, o->name,
			json_pack("{s:I, s:o}", "removed_wall_ms", (json_int_t)clock_wall_ms(),
				"document", schema_encode(&objective_schema, SCHEMA_WIRE, o)));
	census_set_last_settings(r, owner, record, b);
}

/* NULL: ORGANIZATION still exists, or has left no such MEMBER. */
static json_t *last_setting(struct registry *r, const char *organization, const char *member)
{
	json_t *value = json_object_get(census_last_settings(r, organization), member);

	return value && past_has(r, organization) ? value : NULL;
}

void last_settings_describe(struct registry *r, const char *organization, json_t *out)
{
	json_t *last = last_setting(r, organization, "organization");

	if (last)
		json_object_update(out, last);
}

const char *last_settings_time_zone(struct registry *r, const char *organization)
{
	const char *zone = member_text(last_setting(r, organization, "organization"), "time_zone");

	return zone ? zone : registry_time_zone(r, organization);
}

void last_settings_each_objective(struct registry *r, const char *organization,
	void (*fn)(void *arg, const struct objective *o), void *arg)
{
	json_t *removed = last_setting(r, organization, "objectives"), *one;
	const char *name;

	OBJECTS_FOREACH (r, &objective_type, const struct objective, o)
		if (strcmp(o->about.organization, organization) == 0)
			fn(arg, o);
	json_object_foreach (removed, name, one) {
		struct objective *o = object_read(
			&objective_type, json_object_get(one, "document"), &(struct problems){0});

		if (!o)
			continue;
		/* Its history may have been renamed. */
		mem_set(&o->about.organization, organization);
		fn(arg, o);
		object_free(&objective_type, o);
	}
}
