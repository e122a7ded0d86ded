// SPDX-License-Identifier: MIT
#include "coordinator/api/next_run.h"

#include "coordinator/api/handlers.h"
#include "coordinator/calendar/recurrence.h"
#include "coordinator/explain/json.h"
#include "coordinator/jobs/schedule.h"
#include "coordinator/registry/zones.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"

struct schedule_draft {
	char *organization, *zone, *schedule, *at;
	struct strings every;
	int64_t for_ms, from_wall_ms;
};

// clang-format off
#define OF(member) offsetof(struct schedule_draft, member)
static const struct field fields[] = {
	{.name = "organization", .type = FIELD_STRING, .offset = OF(organization), .min = 1, .max = ORGANIZATION_MAX_BYTES,
	 .doc = "The organization whose time zone is the default; UTC if omitted."},
	{.name = "zone", .type = FIELD_STRING, .offset = OF(zone), .min = 1, .max = 64, .doc = "The IANA time zone of the schedule."},
	{.name = "schedule", .type = FIELD_STRING, .offset = OF(schedule), .min = 1, .max = CRON_TEXT_MAX,
	 .doc = "Of a job: a crontab schedule or a systemd calendar event."},
	{.name = "every", .type = FIELD_STRINGS, .offset = OF(every), .max = RECURRENCE_DAYS_MAX,
	 .doc = "Of a recurring period: the days on which it begins."},
	{.name = "at", .type = FIELD_STRING, .offset = OF(at), .min = 1, .max = 5, .doc = "With every: the time of day, such as 18:00."},
	{.name = "for", .type = FIELD_DURATION, .offset = OF(for_ms), .min = 1000, .max = RECURRENCE_FOR_MAX_MS, .doc = "With every: how long it lasts."},
	{.name = "from", .type = FIELD_TIME, .offset = OF(from_wall_ms), .doc = "With every: no period begins earlier."},
};
const struct schema schedule_draft_schema = {.name = "schedule_draft", .fields = fields, .n_fields = ARRAY_LEN(fields),
	.size_bytes = sizeof(struct schedule_draft)};
// clang-format on

/* These two return false if the schedule is not valid. They leave OUT as it is if it never runs. */
static bool next_job(const char *text, char **zone, struct window *out)
{
	struct schedule s = {0};
	const char *why;

	s.is_event = cron_parse(text, &s.cron, &why) == -1;
	if (s.is_event && calendar_event_parse(text, &s.event, &why) == -1)
		return false;
	struct expect expect = {0};
	const struct monitor m = {.target = (char *)(uintptr_t)text, .expect = &expect};

	schedule_open(&s, &m, *zone);
	mem_set(zone, zone_name(s.zone)); /* a calendar event may name its own */
	out->from_wall_ms = schedule_next(&s, clock_wall_ms());
	schedule_close(&s);
	return true;
}

static bool next_period(const struct schedule_draft *d, const char *zone, struct window *out)
{
	const struct recurrence period = {.every = d->every,
		.minute = d->at ? recurrence_minute(d->at) : -1,
		.for_ms = d->for_ms,
		.zone = zone,
		.from_wall_ms = d->from_wall_ms,
		.to_wall_ms = -1};
	struct window found;

	if (d->every.n == 0 || period.minute < 0 || d->for_ms == UNSET)
		return false;
	for (size_t i = 0; i < d->every.n; i++)
		if (!recurrence_day_known(d->every.item[i]))
			return false;
	if (recurrence_window(&period, clock_wall_ms(), &found))
		*out = found;
	return true;
}

static json_t *time_or_never(int64_t wall_ms)
{
	return wall_ms == INT64_MAX ? json_null() : json_time(wall_ms);
}

/* A new reference, or NULL after adding a problem. */
static json_t *next_run(const struct api_request *r, struct schedule_draft *d, struct problems *p)
{
	struct window next = {INT64_MAX, INT64_MAX};

	zones_check_name(d->zone, "", "zone", p);
	if (p->total)
		return NULL;
	if (!d->zone && d->organization && registry_sees(caller_scope(r), d->organization))
		mem_set(&d->zone, registry_time_zone(r->coordinator->registry, d->organization));
	if (!d->zone)
		mem_set(&d->zone, "UTC");
	if (d->schedule ? d->every.n == 0 && next_job(d->schedule, &d->zone, &next)
			: next_period(d, d->zone, &next))
		return json_pack("{s:s, s:o, s:o}", "zone", d->zone, "at",
			time_or_never(next.from_wall_ms), "until", time_or_never(next.to_wall_ms));
	problems_add(p, "",
		"not a schedule; accepted: schedule, such as 0 3 * * *; or every, at and for, such as monday, 18:00 and 2h");
	return NULL;
}

static void handle_next_run(struct api_request *r)
{
	struct problems problems = {0};
	struct schedule_draft draft = {0};
	json_t *out = NULL;

	if (schema_decode(&schedule_draft_schema, SCHEMA_STRICT, r->body, &draft, &problems) == 0)
		out = next_run(r, &draft, &problems);
	schema_clear(&schedule_draft_schema, &draft);
	if (out)
		api_reply_json(r, 200, out);
	else
		reply_invalid(r, &problems);
}

static const struct route routes[] = {
	{"POST", API_V1 "/next-run", "getNextRun", ROLE_VIEWER, handle_next_run,
		.by_organization = true, .takes = "schedule_draft",
		.body_max_bytes = BODY_SMALL_BYTES, .gives = "next_run", .statuses = "422",
		.summary = "The time zone and the next run of a schedule. Nothing is stored."},
	{0},
};
const struct api_resource next_run_resource = {"coordinator", routes};
