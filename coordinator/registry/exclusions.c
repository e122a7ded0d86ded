// SPDX-License-Identifier: MIT
#include "coordinator/registry/exclusions.h"

#include "coordinator/registry/seals.h"
#include "proto/base/mem.h"

#define REASON_MAX       500
#define EXCLUSION_MAX_MS (INT64_C(366) * 86400000)

#define OF(member) offsetof(struct excluded_period, member)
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
		.flags = FIELD_REQUIRED,
		.doc = "When the time begins that reports leave out."},
	{.name = "to", .type = FIELD_TIME, .offset = OF(to_wall_ms), .doc = "When it ends."},
	{.name = "for",
		.type = FIELD_DURATION,
		.offset = OF(for_ms),
		.min = 1000,
		.max = EXCLUSION_MAX_MS,
		.doc = "Or how long it takes."},
	{.name = "reason",
		.type = FIELD_STRING,
		.offset = OF(reason),
		.flags = FIELD_REQUIRED,
		.min = 1,
		.max = REASON_MAX,
		.doc = "Why the time does not count."},
	{.name = "by",
		.type = FIELD_STRING,
		.offset = OF(by),
		.flags = FIELD_READONLY,
		.doc = "The name of the API key that made it."},
	{.name = "created_at",
		.type = FIELD_TIME,
		.offset = OF(created_wall_ms),
		.flags = FIELD_READONLY,
		.doc = "When it was made."},
	SOURCE_FIELD(OF(source)),
};
const struct schema exclusion_schema = {.name = "exclusion",
	.fields = fields,
	.n_fields = ARRAY_LEN(fields),
	.size_bytes = sizeof(struct excluded_period)};

static void check(const struct draft *d, struct problems *p)
{
	struct excluded_period *e = d->object;
	const struct excluded_period *old = d->old;

	coverage_check(d->registry, &e->about, d->scope, p);
	if ((e->to_wall_ms == UNSET) == (e->for_ms == UNSET))
		problems_add(p, "to", "accepted: either to, when it ends, or for, how long it is");
	else if (e->to_wall_ms == UNSET)
		e->to_wall_ms = e->from_wall_ms + e->for_ms;
	else if (e->to_wall_ms <= e->from_wall_ms)
		problems_add(p, "to", "is not after from");
	e->for_ms = UNSET;
	if (old && old->to_wall_ms != e->to_wall_ms) /* the rest of its effect is its identity */
		seals_protect(d->registry, old, "to", p);
}

static void refuse_removal(struct registry *r, const void *exclusion, struct problems *p)
{
	seals_protect(r, exclusion, "id", p);
}

static const char *const identity[] = {
	"organization", "monitors", "services", "labels", "from", NULL};

const struct object_type exclusion_type = {
	.kind = STORE_EXCLUSION,
	.noun = "exclusion",
	.plural = "exclusions",
	.schema = &exclusion_schema,
	.size_bytes = sizeof(struct excluded_period),
	.owner = OF(about.organization),
	.title = OF(reason),
	.created = OF(created_wall_ms),
	.personal = {{OF(by), PERSONAL_AUTHOR, "took out of the reports"}},
	.most = 10000,
	.quota = "exclusions",
	.check = check,
	.refuse_removal = refuse_removal,
	.list = "exclusions",
	.source = OF(source),
	.identity = identity,
	.coverage = OF(about),
};
