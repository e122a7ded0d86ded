// SPDX-License-Identifier: MIT
#include "coordinator/registry/mutes.h"

#include "coordinator/registry/internal.h"
#include "proto/base/mem.h"

#define REASON_MAX  500
#define MUTE_MAX_MS (INT64_C(366) * 86400000)

#define OF(member) offsetof(struct mute, member)
static const struct field fields[] = {
	{.name = "id",
		.type = FIELD_ID,
		.offset = OF(id),
		.flags = FIELD_READONLY,
		.doc = "Made by the coordinator."},
	COVERAGE_FIELDS(OF(about)),
	{.name = "to", .type = FIELD_TIME, .offset = OF(to_wall_ms), .doc = "When it ends."},
	{.name = "for",
		.type = FIELD_DURATION,
		.offset = OF(for_ms),
		.min = 1000,
		.max = MUTE_MAX_MS,
		.doc = "Or its duration from now."},
	{.name = "reason",
		.type = FIELD_STRING,
		.offset = OF(reason),
		.min = 1,
		.max = REASON_MAX,
		.doc = "Why nobody is to be notified."},
	{.name = "by",
		.type = FIELD_STRING,
		.offset = OF(by),
		.flags = FIELD_READONLY,
		.doc = "The name of the API key that made it."},
	{.name = "created_at",
		.type = FIELD_TIME,
		.offset = OF(created_wall_ms),
		.flags = FIELD_READONLY,
		.doc = "When it began."},
};
const struct schema mute_schema = {.name = "mute",
	.fields = fields,
	.n_fields = ARRAY_LEN(fields),
	.size_bytes = sizeof(struct mute)};

static void check(const struct draft *d, struct problems *p)
{
	struct mute *mute = d->object;

	coverage_check(d->registry, &mute->about, d->scope, p);
	if ((mute->to_wall_ms == UNSET) == (mute->for_ms == UNSET))
		problems_add(p, "to", "accepted: either to, when it ends, or for, how long it is");
	else if (mute->to_wall_ms == UNSET)
		mute->to_wall_ms = mute->created_wall_ms + mute->for_ms;
	else if (mute->to_wall_ms <= mute->created_wall_ms)
		problems_add(p, "to", "that is over; accepted: a time to come");
	else if (mute->to_wall_ms - mute->created_wall_ms > MUTE_MAX_MS)
		problems_add(p, "to", "accepted: at most 366 days from now");
	mute->for_ms = UNSET;
}

const struct object_type mute_type = {
	.kind = STORE_MUTE,
	.noun = "mute",
	.plural = "mutes",
	.schema = &mute_schema,
	.size_bytes = sizeof(struct mute),
	.owner = OF(about.organization),
	.title = OF(reason),
	.created = OF(created_wall_ms),
	.personal = {{OF(by), PERSONAL_AUTHOR, "muted notifications"}},
	.most = 1000,
	.quota = "mutes",
	.check = check,
};

const struct mute *registry_mute_of(struct registry *r, const struct monitor *m, int64_t wall_ms)
{
	const struct mute *last = NULL;

	OBJECTS_FOREACH (r, &mute_type, const struct mute, mute)
		if (mute->to_wall_ms > (last ? last->to_wall_ms : wall_ms) &&
			coverage_has(&mute->about, m))
			last = mute;
	return last;
}

void registry_expire_mutes(struct registry *r, int64_t wall_ms)
{
	struct store_batch *b = NULL;

	for (struct mute *mute = objects_next(r, &mute_type, NULL), *next; mute; mute = next) {
		next = objects_next(r, &mute_type, mute);
		if (mute->to_wall_ms > wall_ms || staged_in_flight(r, &mute_type, &mute->id))
			continue;
		if (!b)
			b = store_batch_new(r->store);
		store_remove(b, STORE_MUTE, &mute->id);
		objects_unlink(r, &mute_type, mute);
		object_free(&mute_type, mute);
	}
	if (b)
		store_submit(r->store, b, STORE_EVENTUALLY, NULL, NULL);
}
