// SPDX-License-Identifier: MIT
#include "coordinator/registry/maintenance.h"

#include "coordinator/registry/internal.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>

#define KEEP_MS    (INT64_C(7) * 86400000) /* one that is over, for people who look back */
#define REASON_MAX 500

static int check_every(const void *value, const char **why)
{
	const struct strings *every = value;

	*why = RECURRENCE_DAYS;
	for (size_t i = 0; i < every->n; i++)
		if (!recurrence_day_known(every->item[i]))
			return -1;
	return 0;
}

static int check_at(const void *value, const char **why)
{
	*why = "a time of the day such as 02:00";
	return recurrence_minute(*(char *const *)value) >= 0 ? 0 : -1;
}

#define OF(member) offsetof(struct maintenance, member)
static const struct field fields[] = {
	{.name = "id",
		.type = FIELD_ID,
		.offset = OF(id),
		.flags = FIELD_READONLY,
		.doc = "Made by the coordinator."},
	COVERAGE_FIELDS(OF(about)),
	{.name = "from",
		.type = FIELD_TIME,
		.offset = OF(from_wall_ms),
		.doc = "When it begins; the default is now. With every: no window begins earlier."},
	{.name = "to",
		.type = FIELD_TIME,
		.offset = OF(to_wall_ms),
		.doc = "When it ends. With every: no window begins then or later."},
	{.name = "for",
		.type = FIELD_DURATION,
		.offset = OF(for_ms),
		.min = MAINTENANCE_FOR_MIN_MS,
		.max = MAINTENANCE_FOR_MAX_MS,
		.doc = "Or how long it takes. With every: each window."},
	{.name = "every",
		.type = FIELD_STRINGS,
		.offset = OF(every),
		.max = RECURRENCE_DAYS_MAX,
		.check = check_every,
		.doc = "It comes again on these days: " RECURRENCE_DAYS "."},
	{.name = "at",
		.type = FIELD_STRING,
		.offset = OF(at),
		.min = 1,
		.max = 5,
		.check = check_at,
		.doc = "With every: the time of the day, such as 02:00."},
	{.name = "zone",
		.type = FIELD_STRING,
		.offset = OF(zone),
		.min = 1,
		.max = 64,
		.doc = "With every: the IANA time zone of that time, such as Asia/Tokyo; the "
		       "default is UTC."},
	{.name = "reason",
		.type = FIELD_STRING,
		.offset = OF(reason),
		.min = 1,
		.max = REASON_MAX,
		.doc = "What for."},
	{.name = "announce",
		.type = FIELD_STRING,
		.offset = OF(announce),
		.min = 1,
		.max = REASON_MAX,
		.doc = "What customers read about it on status pages, two weeks before and until "
		       "it ends; they read nothing if this is left out."},
	{.name = "announced_to",
		.type = FIELD_STRING,
		.offset = OF(announced_to),
		.flags = FIELD_READONLY,
		.doc = "Without organization: the one whose monitors matched when it was made. Only its status pages show the text."},
	{.name = "by",
		.type = FIELD_STRING,
		.offset = OF(by),
		.flags = FIELD_READONLY,
		.doc = "Who made it: the name of an API key."},
	{.name = "created_at",
		.type = FIELD_TIME,
		.offset = OF(created_wall_ms),
		.flags = FIELD_READONLY,
		.doc = "When it was made."},
	{.name = "ended_at",
		.type = FIELD_TIME,
		.offset = OF(ended_wall_ms),
		.flags = FIELD_READONLY,
		.doc = "When a window was last ended by hand."},
	SOURCE_FIELD(OF(source)),
};
const struct schema maintenance_schema = {.name = "maintenance",
	.fields = fields,
	.n_fields = ARRAY_LEN(fields),
	.size_bytes = offsetof(struct maintenance, on)};

/* ---- when */

static bool recurs(const struct maintenance *mt)
{
	return mt->every.n > 0;
}

static bool window_at(const struct maintenance *mt, int64_t wall_ms, struct window *out)
{
	int64_t from_wall_ms = mt->from_wall_ms;
	struct recurrence r;

	if (!recurs(mt)) {
		*out = (struct window){mt->from_wall_ms, mt->to_wall_ms};
		return wall_ms < mt->to_wall_ms;
	}
	if (mt->ended_wall_ms > from_wall_ms)
		from_wall_ms = mt->ended_wall_ms;
	r = (struct recurrence){.every = mt->every,
		.minute = recurrence_minute(mt->at),
		.for_ms = mt->for_ms,
		.elapsed = true,
		.zone = mt->zone ? mt->zone : "UTC",
		.from_wall_ms = from_wall_ms,
		.to_wall_ms = mt->to_wall_ms};
	return recurrence_window(&r, wall_ms, out);
}

/* Where in its windows it is at WALL_MS. */
static void place(struct maintenance *mt, int64_t wall_ms)
{
	mt->looked_wall_ms = wall_ms;
	mt->more = window_at(mt, wall_ms, &mt->window);
	mt->on = mt->more && wall_ms >= mt->window.from_wall_ms;
}

/* Whether its place may be another one by now; a clock that was set back is looked at, too. */
static bool is_due(const struct maintenance *mt, int64_t wall_ms)
{
	if (wall_ms < mt->looked_wall_ms)
		return true;
	return mt->more && wall_ms >= (mt->on ? mt->window.to_wall_ms : mt->window.from_wall_ms);
}

/* ---- finding */

const struct maintenance *registry_maintenance_of(struct registry *r, const struct monitor *m)
{
	const struct maintenance *last = NULL;

	OBJECTS_FOREACH (r, &maintenance_type, const struct maintenance, mt)
		if (mt->on && coverage_has(&mt->about, m) &&
			(!last || mt->window.to_wall_ms > last->window.to_wall_ms))
			last = mt;
	return last;
}

static void tell(struct registry *r, struct maintenance *mt, const char *what)
{
	char id[ID_TEXT_SIZE], to[TIME_TEXT_SIZE] = "-";

	if (mt->on)
		time_format(mt->window.to_wall_ms, to);
	log_info("maintenance.%s id=%s until=%s reason=%s", what, id_format(&mt->id, id), to,
		log_quote(mt->reason ? mt->reason : ""));
	registry_tell(r, CHANGED_MAINTENANCE, mt);
}

void registry_step_maintenances(struct registry *r, int64_t wall_ms)
{
	for (struct maintenance *mt = objects_next(r, &maintenance_type, NULL), *next; mt;
		mt = next) {
		bool was_on = mt->on;

		next = objects_next(r, &maintenance_type, mt);
		if (is_due(mt, wall_ms)) {
			place(mt, wall_ms);
			if (mt->on != was_on)
				tell(r, mt, mt->on ? "begun" : "over");
		}
		if (!mt->more && !recurs(mt) && wall_ms - mt->to_wall_ms > KEEP_MS &&
			!staged_in_flight(r, &maintenance_type, &mt->id)) {
			struct store_batch *b = store_batch_new(r->store);
			store_remove(b, STORE_MAINTENANCE, &mt->id);
			store_submit(r->store, b, STORE_EVENTUALLY, NULL, NULL);
			objects_unlink(r, &maintenance_type, mt);
			object_free(&maintenance_type, mt);
		}
	}
}

/* ---- what people write */

static void check_when(struct maintenance *mt, struct problems *p)
{
	int64_t now_wall_ms = mt->created_wall_ms;

	if (mt->from_wall_ms == UNSET)
		mt->from_wall_ms = now_wall_ms;
	if (mt->at || mt->zone)
		problems_add(p, mt->at ? "at" : "zone",
			"is for windows that come again: 'every' says on which days");
	if (mt->for_ms == UNSET && mt->to_wall_ms == UNSET)
		problems_add(p, "for", "missing: how long, for example 2h, or 'to': until when");
	else if (mt->for_ms != UNSET && mt->to_wall_ms != UNSET)
		problems_add(p, "to", "for says already how long; accepted: one of them");
	else if (mt->to_wall_ms == UNSET)
		mt->to_wall_ms = mt->from_wall_ms + mt->for_ms;
	mt->for_ms = UNSET;
	if (p->total)
		return;
	if (mt->to_wall_ms <= mt->from_wall_ms)
		problems_add(p, "to", "is not after from");
	else if (mt->to_wall_ms <= now_wall_ms)
		problems_add(p, "to", "that is over; accepted: a time to come");
	else if (mt->to_wall_ms - mt->from_wall_ms > MAINTENANCE_FOR_MAX_MS)
		problems_add(p, "to", "accepted: at most 366 days after from");
}

static void check_again(struct maintenance *mt, struct problems *p)
{
	if (!mt->at)
		problems_add(p, "at", "missing: at which time of the day, for example 02:00");
	if (mt->for_ms == UNSET)
		problems_add(p, "for", "missing: how long each window is, for example 2h");
	else if (mt->for_ms > RECURRENCE_FOR_MAX_MS)
		problems_add(p, "for", "accepted with every: at most 31 days");
	if (mt->to_wall_ms != UNSET && mt->to_wall_ms <= mt->created_wall_ms)
		problems_add(p, "to", "that is over; accepted: a time to come");
	if (!mt->zone)
		mt->zone = mem_strdup("UTC");
	else if (!recurrence_zone_known(mt->zone)) /* no field rule: what is stored must load */
		problems_add(p, "zone",
			"'%s' is no time zone of this system; accepted: an IANA name such as "
			"Asia/Tokyo or Europe/Berlin",
			mt->zone);
	if (p->total)
		return;
	place(mt, mt->created_wall_ms);
	if (!mt->more)
		problems_add(p, "every", "no window lies between from and to");
}

static void check(const struct draft *d, struct problems *p)
{
	const struct maintenance *old = d->old;
	struct maintenance *mt = d->object;

	mt->ended_wall_ms = old ? old->ended_wall_ms : UNSET;
	coverage_check(d->registry, &mt->about, d->scope, p);
	if (mt->announce && !p->total)
		mt->announced_to = coverage_audience(d->registry, &mt->about, p);
	if (recurs(mt))
		check_again(mt, p);
	else
		check_when(mt, p);
}

static void derive(void *mt)
{
	place(mt, clock_wall_ms());
}

static void applied(struct registry *r, void *object, bool removed)
{
	struct maintenance *mt = object;

	derive(mt);
	if (removed)
		mt->on = mt->more = false;
	tell(r, mt, removed ? "removed" : mt->ended_wall_ms == UNSET ? "added" : "ended");
}

/* ---- in files */

static const char *const identity[] = {
	"organization", "monitors", "services", "labels", "from", "every", "at", NULL};

static void check_in_file(const void *object, const char *path, struct problems *p)
{
	const struct maintenance *mt = object;

	if (!recurs(mt) && mt->from_wall_ms == UNSET)
		problems_add_at(p, path, "from",
			"missing: without 'from' or 'every', each apply would begin the maintenance again");
}

/* MT may be as it was written, and invalid: then it has not passed, so that check() reports it. */
static bool has_passed(const struct maintenance *mt, int64_t wall_ms)
{
	struct window next;

	if (mt->from_wall_ms > wall_ms)
		return false;
	if (mt->to_wall_ms == UNSET)
		return !recurs(mt) && mt->from_wall_ms != UNSET && mt->for_ms != UNSET &&
		       mt->from_wall_ms + mt->for_ms <= wall_ms;
	if (mt->to_wall_ms <= wall_ms)
		return mt->to_wall_ms >= mt->from_wall_ms;
	return recurs(mt) && mt->at && mt->for_ms != UNSET && mt->for_ms <= RECURRENCE_FOR_MAX_MS &&
	       (!mt->zone || recurrence_zone_known(mt->zone)) && !window_at(mt, wall_ms, &next);
}

/* A file can shorten a running maintenance, but does not reopen one that was ended by hand. */
static bool is_over(const void *object, const void *stored)
{
	const struct maintenance *old = stored;
	int64_t wall_ms = clock_wall_ms();

	if (old && !recurs(old) && old->ended_wall_ms != UNSET)
		return true;
	return has_passed(object, wall_ms) && (!old || has_passed(old, wall_ms));
}

const struct object_type maintenance_type = {
	.kind = STORE_MAINTENANCE,
	.noun = "maintenance",
	.plural = "maintenances",
	.schema = &maintenance_schema,
	.size_bytes = sizeof(struct maintenance),
	.owner = OF(about.organization),
	.title = OF(reason),
	.created = OF(created_wall_ms),
	.personal = {{OF(by), PERSONAL_AUTHOR, "planned the maintenance"}},
	.most = MAINTENANCES_MAX,
	.quota = "maintenances",
	.check = check,
	.applied = applied,
	.derive = derive,
	.list = "maintenances",
	.source = OF(source),
	.identity = identity,
	.coverage = OF(about),
	.check_in_file = check_in_file,
	.is_over = is_over,
};

int registry_end_maintenance(
	struct registry *r, const struct id *id, const char *by, registry_done_fn done, void *arg)
{
	struct maintenance *old = objects_get(r, &maintenance_type, id), *mt;
	struct problems problems = {0};
	char text[ID_TEXT_SIZE];

	if (!old || !old->on)
		return -1;
	mt = object_copy(&maintenance_type, old);
	mt->ended_wall_ms = clock_wall_ms();
	if (!recurs(mt))
		mt->to_wall_ms = mt->ended_wall_ms;
	log_info("maintenance.end id=%s by=%s", id_format(id, text), log_quote(by));
	return registry_replace(r, &maintenance_type, mt, &problems, done, arg);
}
