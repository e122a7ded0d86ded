// SPDX-License-Identifier: MIT
/* Loads the registry from the store, at the start of the coordinator. */
#include "coordinator/registry/internal.h"
#include "coordinator/registry/exclusions.h"
#include "coordinator/registry/maintenance.h"
#include "coordinator/registry/objectives.h"
#include "coordinator/registry/receivers.h"

#include "proto/base/log.h"
#include "proto/base/mem.h"

struct loading {
	struct registry *r;
	int failed;
};

static bool load_object(struct loading *l, const struct schema *schema, const struct id *id,
	const json_t *doc, void *out)
{
	struct problems problems = {0};
	char text[ID_TEXT_SIZE];

	if (schema_decode(schema, SCHEMA_WIRE, doc, out, &problems) == 0)
		return true;
	log_error("store.unreadable object=%s id=%s path=%s why=%s", schema->name,
		id_format(id, text), log_quote(problems.item[0].path),
		log_quote(problems.item[0].message));
	schema_clear(schema, out);
	l->failed++;
	return false;
}

static void load_region(void *arg, const struct id *id, const json_t *doc)
{
	struct loading *l = arg;
	struct region region = {0};

	if (load_object(l, &region_schema, id, doc, &region))
		registry_insert_region(l->r, &region);
}

static void load_probe(void *arg, const struct id *id, const json_t *doc)
{
	struct loading *l = arg;
	struct probe probe = {0};

	if (load_object(l, &probe_schema, id, doc, &probe))
		registry_insert_probe(l->r, &probe);
}

static void load_key(void *arg, const struct id *id, const json_t *doc)
{
	struct loading *l = arg;
	struct api_key key = {0};

	if (load_object(l, &api_key_schema, id, doc, &key))
		registry_insert_key(l->r, &key);
}

static void load_secret(void *arg, const struct id *id, const json_t *doc)
{
	struct loading *l = arg;
	struct secret secret = {0};

	if (load_object(l, &secret_schema, id, doc, &secret))
		registry_insert_secret(l->r, &secret);
}

static void load_organization(void *arg, const struct id *id, const json_t *doc)
{
	struct loading *l = arg;
	struct organization organization = {0};

	if (load_object(l, &organization_schema, id, doc, &organization))
		registry_insert_organization(l->r, &organization);
}

static void load_monitor(void *arg, const struct id *id, const json_t *doc)
{
	struct loading *l = arg;
	struct monitor m = {0};

	if (!load_object(l, &monitor_schema, id, doc, &m))
		return;
	monitor_settle(&m);
	registry_insert_monitor(l->r, &m);
}

/* Loaded after the monitors; a pause whose monitor is gone is dropped. */
static void load_pause(void *arg, const struct id *id, const json_t *doc)
{
	struct loading *l = arg;
	struct registered *entry = registry_monitor(l->r, id);
	struct pause pause = pause_none;

	if (entry && load_object(l, &pause_schema, id, doc, &pause))
		registry_set_pause(l->r, entry, &pause);
}

/* Loaded in the order of ids, which is the order in which the objects were made. */
static void load_maintenance(void *arg, const struct id *id, const json_t *doc)
{
	struct loading *l = arg;
	struct maintenance mt = {0};

	if (load_object(l, &maintenance_schema, id, doc, &mt))
		registry_insert_maintenance(l->r, &mt);
}

static void load_exclusion(void *arg, const struct id *id, const json_t *doc)
{
	struct loading *l = arg;
	struct excluded_period e = {0};

	if (load_object(l, &exclusion_schema, id, doc, &e))
		registry_insert_exclusion(l->r, &e);
}

static void load_objective(void *arg, const struct id *id, const json_t *doc)
{
	struct loading *l = arg;
	struct objective objective = {0};

	if (load_object(l, &objective_schema, id, doc, &objective))
		registry_insert_objective(l->r, &objective);
}

static void load_receivers(void *arg, const struct id *id, const json_t *doc)
{
	struct loading *l = arg;
	struct receivers rc = {0};

	if (!load_object(l, &receivers_schema, id, doc, &rc))
		return;
	receivers_migrate(&rc);
	registry_insert_receivers(l->r, &rc);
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
	if (store_each(store, STORE_ORGANIZATION, load_organization, &l) == -1 ||
		store_each(store, STORE_CENSUS, load_census, &l) == -1 ||
		store_each(store, STORE_REGION, load_region, &l) == -1 ||
		store_each(store, STORE_PROBE, load_probe, &l) == -1 ||
		store_each(store, STORE_KEY, load_key, &l) == -1 ||
		store_each(store, STORE_SECRET, load_secret, &l) == -1 ||
		store_each(store, STORE_MONITOR, load_monitor, &l) == -1 ||
		store_each(store, STORE_PAUSE, load_pause, &l) == -1 ||
		store_each(store, STORE_MAINTENANCE, load_maintenance, &l) == -1 ||
		store_each(store, STORE_EXCLUSION, load_exclusion, &l) == -1 ||
		store_each(store, STORE_RECEIVERS, load_receivers, &l) == -1 ||
		store_each(store, STORE_OBJECTIVE, load_objective, &l) == -1) {
		registry_close(r);
		return NULL;
	}
	if (l.failed) { /* starting without them would silently watch less than was registered */
		log_error("registry.refused msg=\"objects in the store cannot be read; see above\" "
			  "count=%d",
			l.failed);
		registry_close(r);
		return NULL;
	}
	registry_tell_ambiguities(r);
	return r;
}
