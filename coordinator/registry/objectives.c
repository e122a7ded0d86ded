// SPDX-License-Identifier: MIT
#include "coordinator/registry/objectives.h"

#include "coordinator/registry/internal.h"
#include "proto/base/mem.h"

#include <math.h>

const char *const objective_range_names[] = {"month", "28d", "30d", NULL};

static int check_target(const void *value, const char **why)
{
	double thousandths = *(const double *)value * 1000;
	*why = "a percentage from 1% to 99.999%, such as 99.9%: more than that leaves no budget "
	       "for "
	       "errors";
	return thousandths >= 1000 && thousandths <= 99999 &&
			       fabs(thousandths - round(thousandths)) < 1e-6
		       ? 0
		       : -1;
}

#define OF(member) offsetof(struct objective, member)
static const struct field fields[] = {
	{.name = "id",
		.type = FIELD_ID,
		.offset = OF(id),
		.flags = FIELD_READONLY,
		.doc = "Made by the coordinator."},
	{.name = "name",
		.type = FIELD_STRING,
		.offset = OF(name),
		.flags = FIELD_REQUIRED,
		.min = 1,
		.max = 64,
		.check = registry_check_name,
		.doc = "Unique among the objectives of the organization."},
	COVERAGE_FIELDS(OF(about)),
	{.name = "target",
		.type = FIELD_PERCENT,
		.offset = OF(target),
		.flags = FIELD_REQUIRED,
		.check = check_target,
		.doc = "How much of the observed time the monitors have to be available, such as "
		       "99.9%."},
	{.name = "period",
		.type = FIELD_ENUM,
		.offset = OF(period),
		.names = objective_range_names,
		.fallback = "\"month\"",
		.doc = "The month of the organization's time zone, or the last 28 or 30 days."},
	SOURCE_FIELD(OF(source)),
};
const struct schema objective_schema = {.name = "objective",
	.fields = fields,
	.n_fields = ARRAY_LEN(fields),
	.size_bytes = sizeof(struct objective)};

int64_t objective_target(const struct objective *o)
{
	return llround(o->target * 1000);
}

/* An objective belongs to one organization. If nobody says to which, its first monitor does. */
static void decode(const struct draft *d, struct problems *p)
{
	struct registry *r = d->registry;
	const char *scope = d->scope;
	struct objective *o = d->object;
	struct coverage *c = &o->about;
	const struct monitor *first = NULL;

	if (schema_decode(&objective_schema, SCHEMA_STRICT, d->in, o, p) == -1)
		return;
	if (!c->organization && c->monitors.n > 0)
		first = staged_monitor(r, scope, c->monitors.item[0]);
	if (first)
		mem_set(&c->organization, first->organization);
	else if (!c->organization && scope_is_wide(scope) && (c->services.n || c->labels.n))
		mem_set(&c->organization, ORGANIZATION_DEFAULT);
	coverage_check(r, c, scope, p);
	if (c->organization)
		registry_check_organization(r, "organization", c->organization, p);
}

static void applied(struct registry *r, void *objective, bool removed)
{
	registry_tell(r, removed ? REMOVED_OBJECTIVE : CHANGED_OBJECTIVE, objective);
}

const struct object_type objective_type = {
	.kind = STORE_OBJECTIVE,
	.noun = "objective",
	.plural = "objectives",
	.schema = &objective_schema,
	.size_bytes = sizeof(struct objective),
	.owner = OF(about.organization),
	.name = OF(name),
	.name_per_owner = true,
	.pins_owner = true,
	.most = 1000,
	.quota = "objectives",
	.decode = decode,
	.applied = applied,
	.list = "objectives",
	.source = OF(source),
};
