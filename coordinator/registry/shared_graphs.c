// SPDX-License-Identifier: MIT
#include "coordinator/registry/shared_graphs.h"

#include "coordinator/registry/internal.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"
#include "proto/base/text.h"

#include <stdlib.h>

#define LAST_DEFAULT_MS (INT64_C(7) * 86400000)

// clang-format off
#define OF(member) offsetof(struct shared_graph, member)
static const struct field fields[] = {
	{.name = "id", .type = FIELD_ID, .offset = OF(id), .flags = FIELD_READONLY, .doc = "Made by the coordinator."},
	{.name = "organization", .type = FIELD_STRING, .offset = OF(organization), .min = 1, .max = ORGANIZATION_MAX_BYTES,
	 .doc = "The organization of the monitor; needed only if several have a monitor of this name."},
	{.name = "monitor", .type = FIELD_STRING, .offset = OF(monitor), .flags = FIELD_REQUIRED, .min = 1, .max = 512,
	 .doc = "Its id, external_id or name; responses have the id."},
	{.name = "title", .type = FIELD_STRING, .offset = OF(title), .min = 1, .max = 256,
	 .doc = "The heading that visitors see; the default is the name of the monitor."},
	{.name = "last", .type = FIELD_DURATION, .offset = OF(last_ms), .min = GRAPH_MIN_MS, .max = GRAPH_MAX_MS,
	 .doc = "Shows this much time before each visit; 7d unless from and to are given."},
	{.name = "from", .type = FIELD_TIME, .offset = OF(from_wall_ms), .doc = "The beginning of a fixed period."},
	{.name = "to", .type = FIELD_TIME, .offset = OF(to_wall_ms), .doc = "Its end."},
	{.name = "expires_at", .type = FIELD_TIME, .offset = OF(expires_wall_ms), .doc = "When the link stops working; never if left out."},
	{.name = "hash", .type = FIELD_STRING, .offset = OF(hash), .flags = FIELD_WIRE | FIELD_SECRET, .max = 64},
	{.name = "by", .type = FIELD_STRING, .offset = OF(by), .flags = FIELD_READONLY, .doc = "The name of the API key that made it."},
	{.name = "created_at", .type = FIELD_TIME, .offset = OF(created_wall_ms), .flags = FIELD_READONLY, .doc = "When it was made."},
};
// clang-format on
const struct schema shared_graph_schema = {.name = "shared graph",
	.fields = fields,
	.n_fields = ARRAY_LEN(fields),
	.size_bytes = sizeof(struct shared_graph)};

static void resolve_monitor(const struct draft *d, struct problems *p)
{
	struct shared_graph *g = d->object;
	const struct monitor *m = staged_monitor(
		d->registry, g->organization ? g->organization : d->scope, g->monitor);
	char id[ID_TEXT_SIZE];

	if (!m || !registry_sees(d->scope, m->organization)) {
		problems_add(p, "monitor",
			"'%.128s' names no monitor, or several; accepted: an id, a name, or ORGANIZATION/NAME",
			g->monitor);
		return;
	}
	mem_set(&g->monitor, id_format(&m->id, id));
	mem_set(&g->organization, m->organization);
	if (!g->title)
		g->title = mem_strdup(m->name);
}

static void decode(const struct draft *d, struct problems *p)
{
	struct shared_graph *g = d->object;

	if (schema_decode(&shared_graph_schema, SCHEMA_STRICT, d->in, g, p) == -1)
		return;
	g->hash = registry_secret_hash(d->name);
	resolve_monitor(d, p);
}

static void check(const struct draft *d, struct problems *p)
{
	struct shared_graph *g = d->object;
	bool fixed = g->from_wall_ms != UNSET;

	if (fixed != (g->to_wall_ms != UNSET) || (fixed && g->last_ms != UNSET))
		problems_add(p, "from", "accepted: either last, or both from and to");
	else if (fixed && (g->to_wall_ms - g->from_wall_ms < GRAPH_MIN_MS ||
				  g->to_wall_ms - g->from_wall_ms > GRAPH_MAX_MS))
		problems_add(p, "to", "accepted: 1m to 366d after from");
	else if (!fixed && g->last_ms == UNSET)
		g->last_ms = LAST_DEFAULT_MS;
	if (g->expires_wall_ms != UNSET && g->expires_wall_ms <= g->created_wall_ms)
		problems_add(p, "expires_at", "this time is over");
}

const struct object_type shared_graph_type = {
	.kind = STORE_SHARED_GRAPH,
	.noun = "shared graph",
	.plural = "shared graphs",
	.schema = &shared_graph_schema,
	.size_bytes = sizeof(struct shared_graph),
	.owner = OF(organization),
	.name = OF(hash),
	.title = OF(title),
	.created = OF(created_wall_ms),
	.personal = {{OF(by), PERSONAL_AUTHOR, "shared the graph"}},
	.most = 1000,
	.quota = "status_pages", /* the same number applies to both kinds of public pages */
	.decode = decode,
	.check = check,
};

const struct registered *shared_graph_monitor(
	struct registry *r, const struct shared_graph *g, int64_t wall_ms)
{
	const struct registered *found;
	struct id id;

	if ((g->expires_wall_ms != UNSET && g->expires_wall_ms <= wall_ms) ||
		id_parse(g->monitor, &id) == -1)
		return NULL;
	found = registry_monitor(r, &id);
	return found && text_same(found->m.organization, g->organization) ? found : NULL;
}

struct shared_graph *shared_graph_find(struct registry *r, const char *secret)
{
	char *hash = registry_secret_hash(secret);
	struct shared_graph *g = objects_named(r, &shared_graph_type, hash);

	free(hash);
	return g;
}

void registry_expire_shared_graphs(struct registry *r, int64_t wall_ms)
{
	const struct object_type *type = &shared_graph_type;
	struct store_batch *b = NULL;

	for (struct shared_graph *g = objects_next(r, type, NULL), *next; g; g = next) {
		next = objects_next(r, type, g);
		if (shared_graph_monitor(r, g, wall_ms) || staged_in_flight(r, type, &g->id))
			continue;
		if (!b)
			b = store_batch_new(r->store);
		store_remove(b, type->kind, &g->id);
		objects_unlink(r, type, g);
		object_free(type, g);
	}
	if (b)
		store_submit(r->store, b, STORE_EVENTUALLY, NULL, NULL);
}
