// SPDX-License-Identifier: MIT
/*
 * Deletes the history of a former organization, in many small transactions of which only one waits
 * at a time. Whatever leads to other data is deleted after that data, and the former organization
 * itself last: so a purge can be interrupted anywhere.
 */
#include "coordinator/registry/organizations/past_internal.h"

#include "coordinator/registry/reporting/former.h"
#include "coordinator/registry/reporting/seals.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <string.h>

#define RETRY_MS 5000

static bool failed(struct registry *r, bool failure)
{
	struct purge *purge = &r->past->purge;

	if (!failure)
		return false;
	if (log_ratelimit("organization.purge_delayed", 60000) >= 0)
		log_warning("organization.purge_delayed name=%s detail=\"the store has failed\"",
			purge->of->name);
	purge->of = NULL;
	timer_set(&purge->start, RETRY_MS);
	return true;
}

/* ---- last: what remains */

/* The objects that are part of the history, and so outlast their organization. */
static const struct object_type *const kept_types[] = {&exclusion_type, &seal_type};

static bool is_purged(const struct registry *r, const struct object_type *type, const void *object)
{
	return text_same(object_owner(type, object), r->past->purge.of->name);
}

static void forget_objects(struct registry *r, const struct object_type *type)
{
	for (void *object = objects_next(r, type, NULL), *next; object; object = next) {
		next = objects_next(r, type, object);
		if (!is_purged(r, type, object))
			continue;
		objects_unlink(r, type, object);
		object_free(type, object);
	}
}

static void ended_cb(void *arg, enum store_error error)
{
	struct registry *r = arg;
	struct purge *purge = &r->past->purge;

	if (failed(r, error != STORE_OK))
		return;
	for (size_t i = 0; i < ARRAY_LEN(kept_types); i++)
		forget_objects(r, kept_types[i]);
	log_info("organization.purged name=%s", purge->of->name);
	census_forget(r, purge->of->name);
	registry_tell(r, PURGED_ORGANIZATION, purge->of);
	past_forget(r, purge->of);
	purge->of = NULL;
	purge_start(r);
}

static void delete_rest(struct registry *r)
{
	const struct former_organization *of = r->past->purge.of;
	struct store_batch *b = store_batch_new(r->store);

	for (size_t i = 0; i < ARRAY_LEN(kept_types); i++)
		OBJECTS_FOREACH (r, kept_types[i], const void, object)
			if (is_purged(r, kept_types[i], object))
				store_remove(b, kept_types[i]->kind, object);
	census_remove(r, of->name, b);
	store_purge_channels(b, of->name);
	store_remove(b, STORE_FORMER_ORGANIZATION, &of->id);
	store_submit(r->store, b, STORE_OR_FAIL, ended_cb, r);
}

/* ---- second: alerts and the audit log */

static void delete_records(struct registry *r);

static void audit_cb(void *arg, enum store_error error UNUSED, const json_t *list)
{
	if (failed(arg, !list))
		return;
	if (json_array_size(list) > 0)
		delete_records(arg);
	else
		delete_rest(arg);
}

static void alerts_cb(void *arg, enum store_error error UNUSED, const json_t *list)
{
	struct registry *r = arg;
	const struct audit_filter any = {.scope = r->past->purge.of->name, .limit = 1};

	if (failed(r, !list))
		return;
	if (json_array_size(list) > 0)
		delete_records(r);
	else
		store_query_audit(r->store, &any, audit_cb, r);
}

static void records_cb(void *arg, enum store_error error)
{
	struct registry *r = arg;
	const struct alert_filter any = {.state = -1, .scope = r->past->purge.of->name, .limit = 1};

	if (!failed(r, error != STORE_OK))
		store_query_alerts(r->store, &any, alerts_cb, r);
}

static void delete_records(struct registry *r)
{
	struct store_batch *b = store_batch_new(r->store);

	store_purge_records(b, r->past->purge.of->name);
	store_submit(r->store, b, STORE_OR_FAIL, records_cb, r);
}

/* ---- first: the results and ledgers of removed monitors */

static void monitors_cb(void *arg, enum store_error error, const json_t *list);

static void next_monitors(void *arg, enum store_error error)
{
	struct registry *r = arg;

	if (!failed(r, error != STORE_OK))
		store_query_objects(r->store, STORE_FORMER, &r->past->purge.after,
			PURGE_MONITORS_AT_ONCE, monitors_cb, r);
}

static void results_cb(void *arg, enum store_error error)
{
	struct registry *r = arg;
	const struct purge *purge = &r->past->purge;

	if (failed(r, error != STORE_OK))
		return;
	struct store_batch *b = store_batch_new(r->store);
	for (size_t i = 0; i < purge->n_monitors; i++) {
		store_purge_ledger(b, &purge->monitor[i]);
		store_remove(b, STORE_FORMER, &purge->monitor[i]);
	}
	store_submit(r->store, b, STORE_OR_FAIL, next_monitors, r);
}

static void add_purged_monitor(struct registry *r, const json_t *row)
{
	struct purge *purge = &r->past->purge;
	struct former_monitor m = {0};

	ensure(id_parse(value_text(row, "id", ""), &purge->after) == 0);
	if (former_decode(r, json_object_get(row, "document"), &m) == 0 &&
		strcmp(m.organization, purge->of->name) == 0)
		purge->monitor[purge->n_monitors++] = purge->after;
	schema_clear(&former_monitor_schema, &m);
}

static void monitors_cb(void *arg, enum store_error error UNUSED, const json_t *list)
{
	struct registry *r = arg;
	struct purge *purge = &r->past->purge;
	const json_t *row;
	size_t i;

	if (failed(r, !list))
		return;
	purge->n_monitors = 0;
	json_array_foreach (list, i, row)
		add_purged_monitor(r, row);
	if (json_array_size(list) == 0) {
		delete_records(r);
	} else if (purge->n_monitors == 0) {
		next_monitors(r, STORE_OK);
	} else {
		struct store_batch *b = store_batch_new(r->store);
		for (i = 0; i < purge->n_monitors; i++)
			store_purge_results(b, &purge->monitor[i]);
		store_submit(r->store, b, STORE_OR_FAIL, results_cb, r);
	}
}

void purge_start(void *registry)
{
	struct registry *r = registry;
	struct purge *purge = &r->past->purge;

	if (purge->of)
		return;
	for (purge->of = r->past->formers; purge->of && !purge->of->purging;)
		purge->of = purge->of->hh.next;
	if (!purge->of)
		return;
	log_info("organization.purging name=%s", purge->of->name);
	registry_tell(r, PURGED_ORGANIZATION, purge->of);
	purge->after = (struct id){{0}};
	next_monitors(r, STORE_OK);
}
