// SPDX-License-Identifier: MIT
/*
 * Rotas: whose turn it is at a given time. Turns follow from the day of the first one, in both
 * directions, so that at every time somebody is on call. A hand-over comes at a time of the clock on the wall, so a turn is an hour
 * longer or shorter when clocks change. Only a turn during which the members were changed is stored (rota_change.c).
 */
#include "coordinator/registry/internal.h"
#include "coordinator/registry/receivers.h"
#include "coordinator/calendar/recurrence.h"

#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "quorate/duration.h"

#include <stdio.h>
#include <string.h>

/* Turns of the same person, one after the other, are one turn; but a rota with one person has no end. */
#define JOINED_MAX 60

/* ---- the tables */

/* "2026-01-05" in days since 1970, or -1. */
static int64_t day_number(const char *text)
{
	char whole[TIME_TEXT_SIZE];
	int64_t wall_ms;
	if (strlen(text) != 10)
		return -1;
	snprintf(whole, sizeof(whole), "%sT00:00:00Z", text);
	return time_parse(whole, &wall_ms) == 0 && wall_ms >= 0 ? wall_ms / DAY_MS : -1;
}

static int check_day(const void *value, const char **why)
{
	const char *text = *(char *const *)value;
	*why = "a day such as 2026-01-05";
	return !text || day_number(text) >= 0 ? 0 : -1;
}

static int check_turn(const void *value, const char **why)
{
	*why = "whole days or weeks, such as 1w or 2d";
	return *(const int64_t *)value % DAY_MS == 0 ? 0 : -1;
}

static int check_at(const void *value, const char **why)
{
	const char *at = *(char *const *)value;
	*why = "a time of the day such as 09:00";
	return !at || recurrence_minute(at) >= 0 ? 0 : -1;
}

// clang-format off
#define OF(member) offsetof(struct rota_exception, member)
static const struct field exception_fields[] = {
	{.name = "who", .type = FIELD_STRING, .offset = OF(who), .flags = FIELD_REQUIRED, .min = 1, .max = 64,
	 .doc = "The channel or group that is on call instead."},
	{.name = "from", .type = FIELD_TIME, .offset = OF(from_wall_ms), .flags = FIELD_REQUIRED, .doc = "When this begins."},
	{.name = "to", .type = FIELD_TIME, .offset = OF(to_wall_ms), .flags = FIELD_REQUIRED, .doc = "When it ends."},
	{.name = "id", .type = FIELD_ID, .offset = OF(id),
	 .doc = "Of a take-over, made by the coordinator. An exception without one is part of the rota's definition."},
};
#undef OF
static const struct schema exception_schema = {.name = "exception",
	.fields = exception_fields, .n_fields = ARRAY_LEN(exception_fields), .size_bytes = sizeof(struct rota_exception)};

#define OF(member) offsetof(struct rota, member)
static const struct field rota_fields[] = {
	{.name = "name", .type = FIELD_STRING, .offset = OF(name), .flags = FIELD_REQUIRED, .min = 1, .max = 64,
	 .check = registry_check_name, .doc = "Unique among the rotas, groups and channels of the organization."},
	{.name = "members", .type = FIELD_STRINGS, .offset = OF(members), .flags = FIELD_REQUIRED, .min = 1, .max = RECEIVERS_MAX,
	 .doc = "The people in the order of their turns: names of channels, and of groups."},
	{.name = "from", .type = FIELD_STRING, .offset = OF(from), .flags = FIELD_REQUIRED, .min = 1, .max = 10, .check = check_day,
	 .doc = "The day on which a turn of the first member begins, such as 2026-01-05."},
	{.name = "turn", .type = FIELD_DURATION, .offset = OF(turn_ms), .min = DAY_MS, .max = 366 * DAY_MS, .fallback = "\"7d\"",
	 .check = check_turn, .doc = "How long a turn lasts: whole days or weeks."},
	{.name = "at", .type = FIELD_STRING, .offset = OF(at), .min = 1, .max = 5, .check = check_at, .fallback = "\"09:00\"",
	 .doc = "The time of the day at which the next one takes over."},
	{.name = "zone", .type = FIELD_STRING, .offset = OF(zone), .min = 1, .max = 64,
	 .doc = "The IANA time zone of that time; the default is the one of the organization."},
	{.name = "exceptions", .type = FIELD_LIST, .offset = OF(exceptions), .sub = &exception_schema, .max = ROTA_EXCEPTIONS_MAX,
	 .doc = "Who takes over from whom, and when. Of several for the same time, the last one counts. "
		"In a request: left out, take-overs stay."},
	{.name = "kept_member", .type = FIELD_STRING, .offset = OF(kept_member), .flags = FIELD_READONLY, .min = 1, .max = 64,
	 .doc = "Who keeps the turn that was running when the members were changed."},
	{.name = "kept_at", .type = FIELD_TIME, .offset = OF(kept_wall_ms), .flags = FIELD_READONLY, .doc = "When they were changed."},
};
#undef OF
// clang-format on
const struct schema rota_schema = {.name = "rota",
	.fields = rota_fields,
	.n_fields = ARRAY_LEN(rota_fields),
	.size_bytes = sizeof(struct rota)};

const struct rota *rota_find(const struct receivers *receivers, const char *name)
{
	const struct rota *rotas = receivers ? receivers->rotas.item : NULL;
	for (size_t i = 0; receivers && i < receivers->rotas.n; i++)
		if (strcmp(rotas[i].name, name) == 0)
			return &rotas[i];
	return NULL;
}

/* ---- turns */

const char *rota_zone(const struct rota *rota, const struct receivers *receivers)
{
	return receivers_zone(receivers, rota->zone);
}

/* When turn N begins. */
static int64_t turn_begins(const struct rota *rota, const char *zone, int64_t n)
{
	int64_t day = day_number(rota->from) + n * (rota->turn_ms / DAY_MS);
	return recurrence_instant(zone, day, recurrence_minute(rota->at));
}

static int64_t turn_at(const struct rota *rota, const char *zone, int64_t wall_ms)
{
	int64_t days = rota->turn_ms / DAY_MS,
		passed = recurrence_day(zone, wall_ms) - day_number(rota->from);
	int64_t n = passed / days - (passed % days < 0);
	while (turn_begins(rota, zone, n) > wall_ms)
		n--;
	while (turn_begins(rota, zone, n + 1) <= wall_ms)
		n++;
	return n;
}

/* Lets S, which contains WALL_MS, end or begin at AT_MS if that is nearer. */
static void cut(struct rota_shift *s, int64_t wall_ms, int64_t at_ms)
{
	if (at_ms <= wall_ms && at_ms > s->from_wall_ms)
		s->from_wall_ms = at_ms;
	if (at_ms > wall_ms && at_ms < s->to_wall_ms)
		s->to_wall_ms = at_ms;
}

/* The time around WALL_MS in which no turn and no exception begins or ends. */
static struct rota_shift piece_at(const struct rota *rota, const char *zone, int64_t wall_ms)
{
	const struct rota_exception *e = rota->exceptions.item;
	int64_t n = turn_at(rota, zone, wall_ms), members = (int64_t)rota->members.n;
	struct rota_shift s = {.who = rota->members.item[(n % members + members) % members],
		.from_wall_ms = turn_begins(rota, zone, n),
		.to_wall_ms = turn_begins(rota, zone, n + 1)};
	if (rota->kept_member && s.from_wall_ms <= rota->kept_wall_ms &&
		rota->kept_wall_ms < s.to_wall_ms)
		s.who = rota->kept_member;
	for (size_t i = 0; i < rota->exceptions.n; i++) {
		cut(&s, wall_ms, e[i].from_wall_ms);
		cut(&s, wall_ms, e[i].to_wall_ms);
		if (e[i].from_wall_ms <= wall_ms && wall_ms < e[i].to_wall_ms)
			s.who = e[i].who;
	}
	return s;
}

struct rota_shift rota_at(const struct rota *rota, const char *zone, int64_t wall_ms)
{
	void *held = recurrence_hold(zone);
	struct rota_shift s = piece_at(rota, zone, wall_ms), more;
	for (int i = 0; i < JOINED_MAX; i++) {
		more = piece_at(rota, zone, s.to_wall_ms);
		if (strcmp(more.who, s.who) != 0)
			break;
		s.to_wall_ms = more.to_wall_ms;
	}
	for (int i = 0; i < JOINED_MAX; i++) {
		more = piece_at(rota, zone, s.from_wall_ms - 1);
		if (strcmp(more.who, s.who) != 0)
			break;
		s.from_wall_ms = more.from_wall_ms;
	}
	recurrence_let_go(held);
	return s;
}
