// SPDX-License-Identifier: MIT
#include "coordinator/registry/exclusions.h"

#include "coordinator/registry/internal.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"

#include <stdlib.h>
#include <string.h>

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
};
const struct schema exclusion_schema = {.name = "exclusion",
	.fields = fields,
	.n_fields = ARRAY_LEN(fields),
	.size_bytes = offsetof(struct excluded_period, hh)};

/* ---- the table */

struct excluded_period *registry_exclusion(struct registry *r, const struct id *id)
{
	struct excluded_period *e;

	HASH_FIND(hh, r->exclusions, id, sizeof(*id), e);
	return e;
}

struct excluded_period *registry_next_exclusion(
	struct registry *r, const struct excluded_period *after)
{
	return after ? after->hh.next : r->exclusions;
}

void registry_insert_exclusion(struct registry *r, struct excluded_period *take)
{
	struct excluded_period *e = mem_alloc(sizeof(*e));

	memcpy(e, take, exclusion_schema.size_bytes);
	memset(take, 0, sizeof(*take));
	HASH_ADD(hh, r->exclusions, id, sizeof(e->id), e);
}

void registry_forget_exclusion(struct registry *r, struct excluded_period *e)
{
	HASH_DELETE(hh, r->exclusions, e);
	schema_clear(&exclusion_schema, e);
	free(e);
}

/* ---- changes */

static void apply_exclusion(struct change *change)
{
	registry_insert_exclusion(change->registry, change->object);
	free(change->object);
}

static void drop_exclusion(struct change *change)
{
	schema_clear(&exclusion_schema, change->object);
	free(change->object);
}

static void check(
	struct registry *r, struct excluded_period *e, const char *scope, struct problems *p)
{
	coverage_check(r, &e->about, scope, p);
	if ((e->to_wall_ms == UNSET) == (e->for_ms == UNSET))
		problems_add(p, "to", "accepted: either to, when it ends, or for, how long it is");
	else if (e->to_wall_ms == UNSET)
		e->to_wall_ms = e->from_wall_ms + e->for_ms;
	else if (e->to_wall_ms <= e->from_wall_ms)
		problems_add(p, "to", "is not after from");
	e->for_ms = UNSET;
	if (HASH_COUNT(r->exclusions) >= EXCLUSIONS_MAX)
		problems_add(p, "", "there are %d exclusions already, which is the most",
			EXCLUSIONS_MAX);
}

int registry_add_exclusion(struct registry *r, const json_t *in, const char *scope, const char *by,
	struct problems *p, registry_done_fn done, void *arg)
{
	struct excluded_period *e = mem_alloc(sizeof(*e));
	struct store_batch *b;
	struct change *change;
	json_t *doc;

	if (schema_decode(&exclusion_schema, SCHEMA_STRICT, in, e, p) == 0)
		check(r, e, scope, p);
	if (p->total) {
		schema_clear(&exclusion_schema, e);
		free(e);
		return -1;
	}
	e->id = id_new();
	e->by = mem_strdup(by);
	e->created_wall_ms = clock_wall_ms();
	change = change_new(r, STORE_EXCLUSION, &e->id, done, arg);
	change->object = e;
	change->apply = apply_exclusion;
	change->drop = drop_exclusion;
	b = store_batch_new(r->store);
	doc = schema_encode(&exclusion_schema, SCHEMA_WIRE, e);
	store_put(b, STORE_EXCLUSION, &e->id, e->by, doc);
	json_decref(doc);
	change_submit(change, b);
	return 0;
}

int registry_remove_exclusion(
	struct registry *r, const struct id *id, registry_done_fn done, void *arg)
{
	if (!registry_exclusion(r, id) || registry_is_leaving(r, STORE_EXCLUSION, id))
		return -1;
	registry_submit_removal(r, STORE_EXCLUSION, id, NULL, done, arg);
	return 0;
}
