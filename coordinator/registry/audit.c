// SPDX-License-Identifier: MIT
/*
 * The audit log: who changed what, when, and what it was before. An entry is committed with its change, or not at all. Entries
 * have no secrets.
 */
#include "coordinator/registry/exclusions.h"
#include "coordinator/registry/internal.h"
#include "coordinator/registry/maintenance.h"
#include "coordinator/registry/objectives.h"
#include "coordinator/registry/receivers.h"

#include "proto/base/clock.h"
#include "proto/base/mem.h"

#include <stdio.h>
#include <string.h>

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
	const void *old, *now;                  /* NULL: there was, or will be, none */
	bool tried;                             /* nothing changes */
	char owner[ORGANIZATION_MAX_BYTES + 1]; /* of a secret, which has it in its name */
};

/* Adds an entry to B. CHANGES is taken. */
static void note(struct registry *r, json_t *author, struct store_batch *b, const struct subject *s,
	const struct id *id, json_t *changes)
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

	past_use_name(r, s->organization, s->now && s->schema != &exclusion_schema);
	json_object_update(entry, author);
	store_add_audit(b, now_wall_ms, s->organization, id, entry);
	json_decref(entry);
}

/* ---- objects other than monitors: each function finds what there was, and says what the change is about */

static void describe_key(const struct change *change, struct subject *s)
{
	const struct api_key *key = NULL;

	for (const struct api_key *k = change->registry->keys; k && !key; k = k->hh.next)
		key = id_equal(&k->id, &change->id) ? k : NULL;
	s->old = key;
	key = key ? key : s->now;
	for (size_t i = 0; i < key->organizations.n; i++)
		past_use_name(change->registry, key->organizations.item[i], s->now != NULL);
	s->name = key->name;
	s->organization = key->organization;
}

static void describe_region(const struct change *change, struct subject *s)
{
	const struct region *region = registry_region(change->registry, change->name);

	s->old = region;
	region = region ? region : s->now;
	s->organization = region->organization;
}

static void describe_probe(const struct change *change, struct subject *s)
{
	const struct probe *probe = registry_probe(change->registry, change->name);

	s->old = probe;
	probe = probe ? probe : s->now;
	s->organization = probe->organization;
}

static void describe_secret(const struct change *change, struct subject *s)
{
	const char *slash = strchr(change->name, '/');

	s->old = registry_secret(change->registry, change->name);
	snprintf(s->owner, sizeof(s->owner), "%.*s", slash ? (int)(slash - change->name) : 64,
		slash ? change->name : ORGANIZATION_DEFAULT);
	s->organization = s->owner;
}

static void describe_organization(const struct change *change, struct subject *s)
{
	s->old = registry_organization(change->registry, change->name);
	s->organization = change->name;
}

static void describe_maintenance(const struct change *change, struct subject *s)
{
	const struct maintenance *mt = registry_maintenance(change->registry, &change->id);

	s->old = mt;
	mt = mt ? mt : s->now;
	s->name = mt->reason;
	s->organization = mt->about.organization;
}

static void describe_exclusion(const struct change *change, struct subject *s)
{
	const struct excluded_period *e = registry_exclusion(change->registry, &change->id);

	s->old = e;
	e = e ? e : s->now;
	s->name = e->reason;
	s->organization = e->about.organization;
}

static void describe_receivers(const struct change *change, struct subject *s)
{
	s->old = registry_receivers(change->registry, change->name);
	s->organization = change->name;
}

static void describe_objective(const struct change *change, struct subject *s)
{
	const struct objective *o = registry_objective(change->registry, &change->id);

	s->old = o;
	o = o ? o : s->now;
	s->name = o->name;
	s->organization = o->about.organization;
}

static const struct {
	const char *what;
	const struct schema *schema;
	void (*describe)(const struct change *change, struct subject *s);
} kinds[STORE_KIND_COUNT] = {
	[STORE_KEY] = {"key", &api_key_schema, describe_key},
	[STORE_REGION] = {"region", &region_schema, describe_region},
	[STORE_PROBE] = {"probe", &probe_schema, describe_probe},
	[STORE_SECRET] = {"secret", &secret_schema, describe_secret},
	[STORE_ORGANIZATION] = {"organization", &organization_schema, describe_organization},
	[STORE_MAINTENANCE] = {"maintenance", &maintenance_schema, describe_maintenance},
	[STORE_EXCLUSION] = {"exclusion", &exclusion_schema, describe_exclusion},
	[STORE_RECEIVERS] = {"receivers", &receivers_schema, describe_receivers},
	[STORE_OBJECTIVE] = {"objective", &objective_schema, describe_objective},
};

/* A pause, or its end. */
static void note_pause(const struct change *change, struct store_batch *b)
{
	const struct registered *entry = registry_monitor(change->registry, &change->id);
	struct subject s = {.what = "pause"};

	if (!entry)
		return;
	s.name = entry->m.name;
	s.organization = entry->m.organization;
	s.old = entry->pause.at_wall_ms != UNSET ? &entry->pause : NULL;
	s.now = s.old ? NULL : &entry->pause;
	note(change->registry, change->author, b, &s, &change->id, json_array());
}

static json_t *changes_of(const struct subject *s)
{
	if (s->old && s->now)
		return object_changes(s->schema, s->old, s->now);
	return json_pack("[{s:s, s:o, s:o}]", "path", "", "from",
		s->old ? schema_encode(s->schema, SCHEMA_REDACT, s->old) : json_null(), "to",
		s->now ? schema_encode(s->schema, SCHEMA_REDACT, s->now) : json_null());
}

void audit_change(const struct change *change, struct store_batch *b)
{
	struct subject s = {.now = change->object, .name = change->name};

	if (!change->author || change_plan(change))
		return;
	if (change->kind == STORE_MONITOR)
		audit_monitor(change, b, NULL, &change->id);
	else if (change->kind == STORE_PAUSE)
		note_pause(change, b);
	if (!kinds[change->kind].describe)
		return;
	s.what = kinds[change->kind].what;
	s.schema = kinds[change->kind].schema;
	kinds[change->kind].describe(change, &s);
	note(change->registry, change->author, b, &s, &change->id, changes_of(&s));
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
		note(r, r->author, b, &s, &a->id, changes_of(&s));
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
	note(r, r->author, b, &s, &a->id, changes);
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
	note(change->registry, change->author, b, &s, id,
		old && now ? monitor_changes(old, now)
			   : json_pack("[{s:s, s:o, s:o}]", "path", "", "from", whole_monitor(old),
				     "to", whole_monitor(now)));
}
