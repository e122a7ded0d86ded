// SPDX-License-Identifier: MIT
/*
 * The audit log: who changed what, when, and what it was before. An entry is committed with its
 * change, or not at all. Entries have no secrets.
 */
#include "coordinator/registry/reporting/seals.h"
#include "coordinator/registry/internal.h"

#include "proto/base/clock.h"
#include "proto/base/mem.h"

void registry_set_author(struct registry *r, const struct author *author)
{
	json_decref(r->author);
	r->author = author ? json_pack("{s:s, s:s, s:b}", "by", author->name, "client",
				     author->client, "operator", author->scope == NULL)
			   : NULL;
}

/* What an entry is about. */
struct subject {
	const char *what, *name, *organization; /* organization: NULL if it belongs to none */
	const struct schema *schema;
	const void *old, *now; /* NULL: there was, or will be, none */
	bool tried;            /* a trial: nothing changes */
};

/* Adds an entry to B. Takes ownership of CHANGES. */
static void add_audit_entry(struct registry *r, json_t *author, struct store_batch *b,
	const struct subject *s, const struct id *id, json_t *changes)
{
	int64_t now_wall_ms = clock_wall_ms();
	char at[TIME_TEXT_SIZE], text[ID_TEXT_SIZE];
	json_t *entry = json_pack("{s:s, s:s, s:s, s:s?, s:s?, s:s, s:o}", "at",
		time_format(now_wall_ms, at), "what", s->what, "verb",
		s->tried  ? "tried"
		: !s->old ? "created"
		: !s->now ? "removed"
			  : "changed",
		"name", s->name, "organization", s->organization, "id", id_format(id, text),
		"changes", changes);

	past_use_name(r, s->organization,
		s->now && s->schema != &exclusion_schema && s->schema != &sealed_month_schema);
	json_object_update(entry, author);
	store_add_audit(b, now_wall_ms, s->organization, id, entry);
	json_decref(entry);
}

static void use_names(struct registry *r, const struct strings *organizations, bool adds)
{
	for (size_t i = 0; i < organizations->n; i++)
		past_use_name(r, organizations->item[i], adds);
}

void audit_object(
	struct registry *r, json_t *author, struct store_batch *b, const struct staged *staged)
{
	const struct object_type *type = staged->type;
	const void *any = staged->old ? staged->old : staged->now;
	struct subject s = {.what = type->noun,
		.name = object_title(type, any),
		.organization = object_owner(type, any),
		.schema = type->schema,
		.old = staged->old,
		.now = staged->now};

	if (!author)
		return;
	if (type == &key_type)
		use_names(r, &((const struct api_key *)any)->organizations, s.now != NULL);
	add_audit_entry(r, author, b, &s, any, staged_changes(staged));
}

void audit_pause(const struct change *change, struct store_batch *b, const struct monitor *m,
	const struct pause *old, const struct pause *now)
{
	struct subject s = {.what = "pause",
		.name = m->name,
		.organization = m->organization,
		.old = old,
		.now = now};

	if (change->author && (old || now))
		add_audit_entry(change->registry, change->author, b, &s, &m->id, json_array());
}

void audit_change(const struct change *change, struct store_batch *b)
{
	struct registry *r = change->registry;

	if (!change->author || change_plan(change))
		return;
	if (change->kind == STORE_MONITOR)
		audit_monitor(change, b, NULL, &change->id);
	else if (change->kind == STORE_PROBE)
		audit_object(r, change->author, b,
			&(struct staged){.type = &probe_type,
				.old = registry_probe(r, change->name),
				.now = change->object});
}

void registry_audit(struct registry *r, struct store_batch *b, const struct audited *a)
{
	struct subject s = {.what = a->what,
		.name = a->name,
		.organization = a->organization,
		.schema = a->schema,
		.old = a->old,
		.now = a->now};

	if (r->author)
		add_audit_entry(
			r, r->author, b, &s, &a->id, object_changes(s.schema, s.old, s.now));
}

void registry_audit_trial(
	struct registry *r, const struct audited *a, json_t *secrets, json_t *definition)
{
	struct subject s = {
		.what = a->what, .name = a->name, .organization = a->organization, .tried = true};
	json_t *changes = json_pack("[{s:s, s:n, s:O}, {s:s, s:n, s:o}]", "path", "secrets", "from",
		"to", secrets, "path", "", "from", "to", definition);
	struct store_batch *b = store_batch_new(r->store);

	ensure(r->author);
	add_audit_entry(r, r->author, b, &s, &a->id, changes);
	store_submit(r->store, b, STORE_EVENTUALLY, NULL, NULL);
}

/* ---- monitors */

static json_t *whole_monitor(const struct monitor *m)
{
	return m ? monitor_encode(m, SCHEMA_REDACT) : json_null();
}

void audit_monitor(const struct change *change, struct store_batch *b, const struct monitor *now,
	const struct id *id)
{
	const struct registered *entry = registry_monitor(change->registry, id);
	const struct monitor *old = entry ? &entry->m : NULL, *any = now ? now : old;
	struct subject s = {.what = "monitor", .old = old, .now = now};

	if (!change->author || !any)
		return;
	if (old && now) /* it may leave its organization */
		past_use_name(change->registry, old->organization, false);
	s.name = any->name;
	s.organization = any->organization;
	add_audit_entry(change->registry, change->author, b, &s, id,
		old && now ? monitor_changes(old, now)
			   : json_pack("[{s:s, s:o, s:o}]", "path", "", "from", whole_monitor(old),
				     "to", whole_monitor(now)));
}
