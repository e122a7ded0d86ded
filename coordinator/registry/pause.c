// SPDX-License-Identifier: MIT
/*
 * Pauses: a monitor is not checked while at least one of its pauses is in effect. They are stored
 * beside the monitor's definition, in one document: the newest pause, with the older ones in
 * `others`. A single pause thus has the format of earlier versions.
 */
#include "coordinator/registry/internal.h"

#include "coordinator/registry/pause.h"
#include "coordinator/registry/shown.h"
#include "coordinator/store/store_clock.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/monitor/discovery_pause.h"

#include <stdlib.h>

struct pause_document {
	struct pause newest; /* first, so that both schemas share its fields */
	struct list others;  /* struct pause, oldest first */
};

static const struct schema other_schema;
// clang-format off
static const struct field pause_fields[] = {
	{.name = "at", .type = FIELD_TIME, .offset = offsetof(struct pause, at_wall_ms), .flags = FIELD_REQUIRED,
		.doc = "Since when."},
	{.name = "until", .type = FIELD_TIME, .offset = offsetof(struct pause, until_wall_ms),
		.doc = "When it ends; absent: when it is resumed."},
	{.name = "by", .type = FIELD_STRING, .offset = offsetof(struct pause, by), .flags = FIELD_REQUIRED,
		.doc = "Who paused it: the name of an API key."},
	{.name = "reason", .type = FIELD_STRING, .offset = offsetof(struct pause, reason), .doc = "What for."},
	{.name = "others", .type = FIELD_LIST, .offset = offsetof(struct pause_document, others), .sub = &other_schema,
		.max = PAUSES_MAX - 1, .doc = "The monitor's older pauses, oldest first. Checks resume when all pauses have ended."},
};
static const struct schema other_schema = {.name = "other pause", .fields = pause_fields, .n_fields = ARRAY_LEN(pause_fields) - 1,
	.size_bytes = sizeof(struct pause)};
const struct schema pause_schema = {.name = "pause", .fields = pause_fields, .n_fields = ARRAY_LEN(pause_fields),
	.size_bytes = sizeof(struct pause_document)};
// clang-format on

/* ---- lists of pauses, oldest first */

#define PAUSES_FOREACH(list, p)                                                                    \
	for (struct pause *p = (list)->item; p && p < (struct pause *)(list)->item + (list)->n; p++)

static void append_copy(struct list *pauses, const struct pause *pause)
{
	struct pause copy = *pause;

	copy.by = mem_strdup(pause->by);
	copy.reason = mem_strdup(pause->reason);
	pauses->item = mem_resize(pauses->item, pauses->n + 1, sizeof(copy));
	((struct pause *)pauses->item)[pauses->n++] = copy;
}

static void clear(struct list *pauses)
{
	PAUSES_FOREACH (pauses, p)
		schema_clear(&other_schema, p);
	free(pauses->item);
	*pauses = (struct list){0};
}

static int64_t end_of(const struct pause *pause)
{
	return pause->until_wall_ms == UNSET ? INT64_MAX : pause->until_wall_ms;
}

/* NULL if there is none. Only the stored document has lapsed pauses. */
static json_t *encode(const struct list *pauses, bool with_lapsed)
{
	json_t *others = json_array(), *newest = NULL;

	PAUSES_FOREACH (pauses, p) {
		if (p->lapsed && !with_lapsed)
			continue;
		if (newest)
			json_array_append_new(others, newest);
		newest = schema_encode(&other_schema, SCHEMA_WIRE, p);
	}
	if (json_array_size(others) > 0)
		json_object_set(newest, "others", others);
	json_decref(others);
	return newest;
}

static void store(struct store_batch *b, const struct monitor *m, const struct list *pauses)
{
	if (pauses->n > 0)
		store_put_new(b, STORE_PAUSE, &m->id, m->name, encode(pauses, true));
	else
		store_remove(b, STORE_PAUSE, &m->id);
}

/* ---- the pauses of a monitor */

const struct pause *registry_longest_pause(const struct registered *entry)
{
	const struct pause *longest = NULL;

	PAUSES_FOREACH (&entry->pauses, p)
		if (!p->lapsed && (!longest || end_of(p) >= end_of(longest)))
			longest = p;
	return longest;
}

int64_t registry_paused_since(const struct registered *entry)
{
	PAUSES_FOREACH (&entry->pauses, p)
		if (!p->lapsed)
			return p->at_wall_ms;
	return UNSET;
}

bool registry_is_checked(const struct registered *entry)
{
	return entry->m.enabled && !registry_longest_pause(entry);
}

json_t *registry_pauses_json(const struct registered *entry)
{
	return encode(&entry->pauses, false);
}

/* A lapsed pause is always due: it waits for its deletion, or for a clock that is set back. */
static void note_due(struct registry *r, const struct list *pauses)
{
	PAUSES_FOREACH (pauses, p) {
		int64_t due_wall_ms = p->lapsed ? INT64_MIN : end_of(p);

		if (due_wall_ms < r->pauses_due_wall_ms)
			r->pauses_due_wall_ms = due_wall_ms;
	}
}

static void set_pauses(struct registry *r, struct registered *entry, struct list *take)
{
	note_due(r, take);
	clear(&entry->pauses);
	entry->pauses = *take;
	*take = (struct list){0};
}

void pauses_clear(struct registry *r, struct registered *entry)
{
	set_pauses(r, entry, &(struct list){0});
}

int pauses_load(
	struct registry *r, struct registered *entry, const json_t *doc, struct problems *problems)
{
	struct pause_document stored;
	struct list pauses = {0};
	int result = schema_decode(&pause_schema, SCHEMA_WIRE, doc, &stored, problems);

	if (result == 0) {
		PAUSES_FOREACH (&stored.others, p)
			append_copy(&pauses, p);
		append_copy(&pauses, &stored.newest);
		PAUSES_FOREACH (&pauses, p)
			p->lapsed = end_of(p) <= clock_wall_ms();
		set_pauses(r, entry, &pauses);
	}
	schema_clear(&pause_schema, &stored);
	return result;
}

static void log_paused(const struct registered *entry, const struct pause *pause)
{
	char until[TIME_TEXT_SIZE] = "resumed";

	if (pause->until_wall_ms != UNSET)
		time_format(pause->until_wall_ms, until);
	log_info("monitor.paused name=%s by=%s until=%s reason=%s",
		log_quote(shown_monitor(&entry->m)->name), log_quote(pause->by), until,
		log_quote(pause->reason));
}

/* To be called when some pauses of ENTRY have ended. */
static void notify_ended(struct registry *r, struct registered *entry, const char *by)
{
	if (registry_longest_pause(entry))
		log_info("monitor.pause_ended name=%s by=%s",
			log_quote(shown_monitor(&entry->m)->name), log_quote(by));
	else
		log_info("monitor.resumed name=%s by=%s", log_quote(shown_monitor(&entry->m)->name),
			log_quote(by));
	registry_tell(r, CHANGED_MONITOR, entry);
}

/* ---- changes; the monitor may be gone when they are committed */

struct pause_change {
	struct list pauses; /* all that the monitor has afterwards */
	char *resumed_by;   /* NULL: the last of them is new */
	bool ends_any;
};

/* The document is written as a whole, so a change has to start from the last one that is still
 * being committed. */
static const struct list *latest(const struct registry *r, const struct registered *entry)
{
	const struct list *pauses = &entry->pauses;

	for (const struct change *change = r->changes; change; change = change->next)
		if (change->kind == STORE_PAUSE && id_equal(&change->id, &entry->m.id))
			pauses = &((const struct pause_change *)change->object)->pauses;
	return pauses;
}

static void drop_change(struct change *change)
{
	struct pause_change *c = change->object;

	clear(&c->pauses);
	free(c->resumed_by);
	free(c);
}

static void apply_change(struct change *change)
{
	struct registry *r = change->registry;
	struct registered *entry = registry_monitor(r, &change->id);
	struct pause_change *c = change->object;

	if (entry) {
		set_pauses(r, entry, &c->pauses);
		if (!c->resumed_by)
			log_paused(entry, (struct pause *)entry->pauses.item + entry->pauses.n - 1);
		if (c->ends_any)
			notify_ended(r, entry, c->resumed_by);
		else
			registry_tell(r, CHANGED_MONITOR, entry);
	}
	drop_change(change);
}

/* Takes ownership of the content of C. OLD and NOW are for the audit log, see audit_pause(). */
static void submit(struct change *change, const struct pause_change *c, const struct pause *old,
	const struct pause *now)
{
	const struct registered *entry = registry_monitor(change->registry, &change->id);
	struct store_batch *b = store_batch_new(change->registry->store);
	struct pause_change *kept = mem_alloc(sizeof(*kept));

	*kept = *c;
	change->object = kept;
	change->apply = apply_change;
	change->drop = drop_change;
	store(b, &entry->m, &kept->pauses);
	audit_pause(change, b, &entry->m, old, now);
	change_submit(change, b);
}

int registry_pause(struct registry *r, const struct registered *entry, const struct pause *pause,
	bool keep_longer, registry_done_fn done, void *arg)
{
	const struct list *before = latest(r, entry);
	const struct pause *replaced = NULL;
	struct pause added = *pause;
	struct pause_change c = {0};

	added.at_wall_ms = clock_wall_ms();
	PAUSES_FOREACH (before, p) {
		if (!text_same(p->by, added.by) || !text_same(p->reason, added.reason)) {
			if (!p->lapsed || before->n < PAUSES_MAX)
				append_copy(&c.pauses, p);
		} else if (!p->lapsed) {
			replaced = p;
			if (keep_longer && end_of(p) > end_of(&added))
				added.until_wall_ms = p->until_wall_ms;
		}
	}
	if (c.pauses.n >= PAUSES_MAX) {
		clear(&c.pauses);
		return -1;
	}
	append_copy(&c.pauses, &added);
	submit(change_new(r, STORE_PAUSE, &entry->m.id, done, arg), &c, replaced, &added);
	return 0;
}

static void resume(struct registry *r, const struct registered *entry, const char *by,
	const char *reason, bool keep_discovery, registry_done_fn done, void *arg)
{
	const struct list *before = latest(r, entry);
	const struct pause *ended = NULL;
	struct pause_change c = {.resumed_by = mem_strdup(by)};

	PAUSES_FOREACH (before, p) {
		if ((reason && !text_same(p->reason, reason)) ||
			(keep_discovery && is_discovery_pause(p->reason)))
			append_copy(&c.pauses, p);
		else if (!p->lapsed)
			ended = p;
	}
	c.ends_any = ended != NULL;
	submit(change_new(r, STORE_PAUSE, &entry->m.id, done, arg), &c, ended, NULL);
}

void registry_resume(struct registry *r, const struct registered *entry, const char *by,
	const char *reason, registry_done_fn done, void *arg)
{
	resume(r, entry, by, reason, false, done, arg);
}

void registry_resume_keeping_discovery(struct registry *r, const struct registered *entry,
	const char *by, const char *reason, registry_done_fn done, void *arg)
{
	resume(r, entry, by, reason, true, done, arg);
}

/* ---- moved monitors */

void pauses_store_moved(struct registry *r, const struct registered *from, const struct monitor *to,
	struct store_batch *b)
{
	if (latest(r, from)->n > 0)
		store(b, to, latest(r, from));
}

void pauses_copy(struct registry *r, const struct registered *from, struct registered *to)
{
	struct list pauses = {0};

	PAUSES_FOREACH (&from->pauses, p)
		append_copy(&pauses, p);
	set_pauses(r, to, &pauses);
}

/* ---- authors */

bool pauses_have_author(const struct registered *entry, const char *person)
{
	PAUSES_FOREACH (&entry->pauses, p)
		if (text_same(p->by, person))
			return true;
	return false;
}

static bool rename_author(const struct list *pauses, const char *person, const char *somebody)
{
	bool changed = false;

	PAUSES_FOREACH (pauses, p) {
		if (text_same(p->by, person)) {
			mem_set(&p->by, somebody);
			changed = true;
		}
	}
	return changed;
}

void pauses_forget_author(
	struct registry *r, const char *person, const char *somebody, struct store_batch *b)
{
	for (const struct registered *entry = r->monitors; entry; entry = entry->hh.next)
		if (rename_author(&entry->pauses, person, somebody))
			store(b, &entry->m, &entry->pauses);
	/* B is committed after the changes in flight, so it must end with their version. */
	for (const struct change *change = r->changes; change; change = change->next) {
		const struct pause_change *c = change->object;
		const struct registered *entry =
			change->kind == STORE_PAUSE ? registry_monitor(r, &change->id) : NULL;

		if (entry) {
			(void)rename_author(&c->pauses, person, somebody);
			store(b, &entry->m, &c->pauses);
		}
	}
}

/* ---- expiry */

static void follow_clock(struct registry *r, struct registered *entry, int64_t wall_ms)
{
	bool ended = false, returned = false;

	PAUSES_FOREACH (&entry->pauses, p) {
		if (p->lapsed == (p->until_wall_ms != UNSET && p->until_wall_ms <= wall_ms))
			continue;
		p->lapsed = !p->lapsed;
		ended = ended || p->lapsed;
		returned = returned || !p->lapsed;
		if (!p->lapsed)
			log_paused(entry, p);
	}
	if (ended)
		notify_ended(r, entry, "its time");
	else if (returned)
		registry_tell(r, CHANGED_MONITOR, entry);
}

static void delete_expired(struct registry *r, struct registered *entry)
{
	struct list kept = {0};
	int64_t cutoff_wall_ms;
	size_t n_lapsed = 0;

	PAUSES_FOREACH (&entry->pauses, p)
		n_lapsed += p->lapsed;
	/* A write now would overwrite that of a change in flight. */
	if (n_lapsed == 0 || latest(r, entry) != &entry->pauses)
		return;
	cutoff_wall_ms = store_clock_cutoff(store_clock_of(r->store), 0);
	PAUSES_FOREACH (&entry->pauses, p)
		if (!p->lapsed || p->until_wall_ms > cutoff_wall_ms)
			append_copy(&kept, p);
	if (kept.n < entry->pauses.n) {
		struct store_batch *b = store_batch_new(r->store);

		store(b, &entry->m, &kept);
		store_submit(r->store, b, STORE_EVENTUALLY, NULL, NULL);
		set_pauses(r, entry, &kept);
	}
	clear(&kept);
}

void registry_end_pauses(struct registry *r, int64_t wall_ms)
{
	if (wall_ms < r->pauses_due_wall_ms)
		return;
	r->pauses_due_wall_ms = INT64_MAX;
	for (struct registered *entry = r->monitors; entry; entry = entry->hh.next) {
		follow_clock(r, entry, wall_ms);
		delete_expired(r, entry);
		note_due(r, &entry->pauses);
	}
}
