// SPDX-License-Identifier: MIT
/* The tenures of monitors, see former.h. */
#include "coordinator/registry/reporting/former.h"
#include "coordinator/registry/internal.h"

#include "coordinator/registry/shown.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>
#include <utlist.h>

#define FORMER_IDS_MAX 100

// clang-format off
#define OF(member) offsetof(struct tenure, member)
static const struct field fields[] = {
	{.name = "id", .type = FIELD_ID, .offset = OF(id), .flags = FIELD_REQUIRED},
	{.name = "monitor", .type = FIELD_ID, .offset = OF(monitor), .flags = FIELD_REQUIRED},
	{.name = "name", .type = FIELD_STRING, .offset = OF(name), .flags = FIELD_REQUIRED},
	{.name = "service", .type = FIELD_STRING, .offset = OF(service)},
	{.name = "labels", .type = FIELD_PAIRS, .offset = OF(labels), .max = LABELS_MAX},
	{.name = "until", .type = FIELD_TIME, .offset = OF(until_wall_ms), .flags = FIELD_REQUIRED},
	{.name = "former_ids", .type = FIELD_STRINGS, .offset = OF(former_ids), .max = FORMER_IDS_MAX},
};
const struct schema tenure_schema = {.name = "tenure",
	.fields = fields, .n_fields = ARRAY_LEN(fields), .size_bytes = sizeof(struct tenure)};
// clang-format on

/* ---- reading */

bool tenure_next(struct tenure_walk *w)
{
	const struct former_monitor *m = w->of;
	const struct tenure *earlier = m->tenures.item;
	const struct tenure last = {.name = m->name,
		.service = m->service,
		.labels = m->labels,
		.until_wall_ms = m->removed_wall_ms ? m->removed_wall_ms : INT64_MAX};

	while (w->next <= m->tenures.n) {
		size_t i = w->next++;
		const struct tenure *t = i < m->tenures.n ? &earlier[i] : &last;
		int64_t since_s = i > 0 ? earlier[i - 1].until_wall_ms / 1000 : INT64_MIN;
		int64_t until_s = t->until_wall_ms / 1000;

		w->begin_s = since_s > w->from_s ? since_s : w->from_s;
		w->end_s = until_s < w->to_s ? until_s : w->to_s;
		w->lasts = t == &last && !m->removed_wall_ms;
		if (w->begin_s >= w->end_s && !(w->lasts && w->ongoing))
			continue;
		w->as = (struct monitor){.id = w->id,
			.organization = m->organization,
			.name = t->name,
			.service = t->service,
			.labels = t->labels};
		return true;
	}
	return false;
}

const struct registered *tenures_next_monitor(struct registry *r, const struct registered *after)
{
	return after ? after->next_changed : r->changed;
}

static struct strings former_ids(const struct registered *entry)
{
	const struct tenure *first = entry->tenures.item;

	return entry->tenures.n > 0 ? first->former_ids : (struct strings){0};
}

bool tenures_former_id(const struct registered *entry, struct id *out)
{
	struct strings ids = former_ids(entry);

	return ids.n > 0 && id_parse(ids.item[0], out) == 0;
}

struct registered *tenures_find_moved(struct registry *r, const char *text)
{
	for (struct registered *entry = r->changed; entry; entry = entry->next_changed) {
		struct strings ids = former_ids(entry);

		if (strings_have(&ids, text))
			return entry;
	}
	return NULL;
}

/* ---- changing */

static bool same_labels(const struct pairs *a, const struct pairs *b)
{
	for (size_t i = 0; a->n == b->n && i < a->n; i++)
		if (strcmp(a->item[i].name, b->item[i].name) != 0 ||
			strcmp(a->item[i].value, b->item[i].value) != 0)
			return false;
	return a->n == b->n;
}

static struct tenure *tenure_read(const json_t *document, struct problems *p)
{
	struct tenure *t = mem_alloc(sizeof(*t));

	if (schema_decode(&tenure_schema, SCHEMA_WIRE, document, t, p) == 0)
		return t;
	tenure_free(t);
	return NULL;
}

/* Returns a copy. */
static struct tenure *tenure_store(struct store_batch *b, const struct tenure *tenure)
{
	json_t *document = schema_encode(&tenure_schema, SCHEMA_WIRE, tenure);
	struct tenure *copy = tenure_read(document, &(struct problems){0});

	ensure(copy);
	store_put_new(b, STORE_TENURE, &tenure->id, tenure->name, document);
	return copy;
}

struct tenure *tenure_of_move(
	struct store_batch *b, const struct registered *from, const struct monitor *now)
{
	struct strings earlier = former_ids(from);
	char text[ID_TEXT_SIZE], *ids[FORMER_IDS_MAX] = {text};
	size_t n = 1;

	id_format(&from->m.id, text);
	for (; n <= earlier.n && n < FORMER_IDS_MAX; n++)
		ids[n] = earlier.item[n - 1];
	return tenure_store(b, &(struct tenure){.id = id_new(),
				       .monitor = now->id,
				       .name = now->name,
				       .until_wall_ms = 1,
				       .former_ids = {ids, n}});
}

struct tenure *tenure_end(
	struct store_batch *b, const struct registered *entry, const struct monitor *now)
{
	const struct monitor *old = &entry->m;
	const struct tenure *earlier = entry->tenures.item;
	size_t n = entry->tenures.n;

	if (text_same(old->name, now->name) && text_same(old->service, now->service) &&
		same_labels(&old->labels, &now->labels))
		return NULL;
	struct tenure ended = {.id = id_new(),
		.monitor = old->id,
		.name = shown_monitor(old)->name,
		.service = old->service,
		.labels = old->labels,
		.until_wall_ms = clock_wall_ms()};
	/* The order of tenures is that of their ends, also after the clock was set back. */
	if (n > 0 && ended.until_wall_ms <= earlier[n - 1].until_wall_ms)
		ended.until_wall_ms = earlier[n - 1].until_wall_ms + 1;
	return tenure_store(b, &ended);
}

void tenure_keep(struct registry *r, struct tenure *take)
{
	struct registered *entry = registry_monitor(r, &take->monitor);

	if (!entry) {
		tenure_free(take);
		return;
	}
	size_t i = entry->tenures.n++;
	struct tenure *all = mem_resize(entry->tenures.item, entry->tenures.n, sizeof(*all));

	if (i == 0)
		DL_APPEND2(r->changed, entry, prev_changed, next_changed);
	for (; i > 0 && all[i - 1].until_wall_ms > take->until_wall_ms; i--)
		all[i] = all[i - 1];
	all[i] = *take;
	entry->tenures.item = all;
	free(take);
}

void tenure_free(struct tenure *tenure)
{
	if (tenure)
		schema_clear(&tenure_schema, tenure);
	free(tenure);
}

void tenures_clear(struct registry *r, struct registered *entry)
{
	struct tenure *all = entry->tenures.item;

	if (entry->tenures.n == 0)
		return;
	DL_DELETE2(r->changed, entry, prev_changed, next_changed);
	for (size_t i = 0; i < entry->tenures.n; i++)
		schema_clear(&tenure_schema, &all[i]);
	free(all);
	entry->tenures = (struct list){0};
}

/* ---- loading */

struct loading {
	struct registry *registry;
	struct store_batch *orphans;
	bool failed;
};

/* An older coordinator on the same database removes a monitor without its tenures. No purge would
 * find those. */
static void load(void *arg, const struct id *id, const json_t *document)
{
	struct loading *l = arg;
	struct problems p = {0};
	struct tenure *t = tenure_read(document, &p);
	char text[ID_TEXT_SIZE];

	if (!t) {
		log_error("store.unreadable object=tenure id=%s path=%s why=%s",
			id_format(id, text), log_quote(p.item[0].path),
			log_quote(p.item[0].message));
		l->failed = true;
		return;
	}
	if (!registry_monitor(l->registry, &t->monitor))
		store_remove(l->orphans, STORE_TENURE, id);
	tenure_keep(l->registry, t);
}

int tenures_load(struct registry *r)
{
	struct loading l = {.registry = r, .orphans = store_batch_new(r->store)};

	if (store_each(r->store, STORE_TENURE, load, &l) == -1)
		l.failed = true;
	if (l.failed || store_batch_is_empty(l.orphans))
		store_batch_free(l.orphans);
	else
		store_submit(r->store, l.orphans, STORE_OR_FAIL, NULL, NULL);
	return l.failed ? -1 : 0;
}
