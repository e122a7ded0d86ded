// SPDX-License-Identifier: MIT
/* Loads the registry from the store, at the start of the coordinator. */
#include "coordinator/registry/reporting/former.h"
#include "coordinator/registry/internal.h"
#include "coordinator/registry/reporting/listings.h"

#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"

struct loading {
	struct registry *r;
	const struct object_type *type;
	int failed;
};

static void report_unreadable(struct loading *l, const struct schema *schema, const struct id *id,
	const struct problems *problems)
{
	char text[ID_TEXT_SIZE];

	log_error("store.unreadable object=%s id=%s path=%s why=%s", log_quote(schema->name),
		id_format(id, text), log_quote(problems->item[0].path),
		log_quote(problems->item[0].message));
	l->failed++;
}

static bool decode(struct loading *l, const struct schema *schema, const struct id *id,
	const json_t *doc, void *out)
{
	struct problems problems = {0};

	if (schema_decode(schema, SCHEMA_WIRE, doc, out, &problems) == 0)
		return true;
	report_unreadable(l, schema, id, &problems);
	schema_clear(schema, out);
	return false;
}

static void load_object(void *arg, const struct id *id, const json_t *doc)
{
	struct loading *l = arg;
	const struct object_type *type = l->type;
	void *object = object_new(type);

	if (!decode(l, type->schema, id, doc, object)) {
		object_free(type, object);
	} else if (type->load) {
		type->load(l->r, object);
		object_free(type, object);
	} else {
		if (type->derive)
			type->derive(object);
		objects_insert(l->r, type, object);
	}
}

static int load_objects(struct loading *l)
{
	for (size_t i = 0; (l->type = object_types[i]); i++)
		if (store_each(l->r->store, l->type->kind, load_object, l) == -1)
			return -1;
	return 0;
}

/* Loaded after the monitors; a pause whose monitor is gone is dropped. */
static void load_pause(void *arg, const struct id *id, const json_t *doc)
{
	struct loading *l = arg;
	struct registered *entry = registry_monitor(l->r, id);
	struct problems problems = {0};

	if (entry && pauses_load(l->r, entry, doc, &problems) == -1)
		report_unreadable(l, &pause_schema, id, &problems);
}

static void load_census(void *arg, const struct id *id, const json_t *doc)
{
	const struct loading *l = arg;

	census_load(l->r, id, doc);
}

struct registry *registry_open(struct store *store, int64_t per_target)
{
	struct registry *r = mem_alloc(sizeof(*r));
	struct loading l = {.r = r};

	r->store = store;
	r->per_target = per_target;
	r->quotas = quotas_none;
	r->listed = json_object();
	if (load_objects(&l) == -1 || store_each(store, STORE_CENSUS, load_census, &l) == -1 ||
		store_each(store, STORE_PAUSE, load_pause, &l) == -1 || tenures_load(r) == -1 ||
		listings_load(r) == -1) {
		registry_close(r);
		return NULL;
	}
	if (l.failed) { /* starting without them would silently watch less than was registered */
		log_error(
			"registry.refused detail=\"objects in the store cannot be read; see above\" "
			"count=%d",
			l.failed);
		registry_close(r);
		return NULL;
	}
	registry_tell_ambiguities(r);
	return r;
}
