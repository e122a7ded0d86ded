// SPDX-License-Identifier: MIT
/*
 * Stores the proofs of each monitor as one small object. A healthy monitor is written once, when
 * all its seats have reported. If the coordinator crashes before that, proofs_history.c finds the
 * proofs again.
 */
#include "coordinator/verdicts/internal.h"

#include "proto/base/log.h"
#include "proto/base/mem.h"

#include <stdlib.h>

/*
 * The most records written per second. After an upgrade all monitors are due at once, and alerts
 * must not wait behind them.
 */
#define WRITES_PER_S 500

/* The record of a monitor that has no watch, such as a paused one. */
struct parked_proofs {
	struct id monitor;
	struct proofs proofs;
	UT_hash_handle hh;
};

static struct store_batch *proofs_batch(struct verdicts *v)
{
	if (!v->proofs.batch)
		v->proofs.batch = store_batch_new(v->c->store);
	v->proofs.n_batched++;
	return v->proofs.batch;
}

void proofs_submit(struct verdicts *v)
{
	if (v->proofs.batch)
		store_submit_later(v->c->store, v->proofs.batch);
	v->proofs.batch = NULL;
	v->proofs.n_batched = 0;
}

static json_t *proofs_json(const struct proofs *p)
{
	json_t *domains = json_array();

	for (int i = 0; i < p->n; i++)
		json_array_append_new(domains, json_integer(p->domain[i]));
	return json_pack("{s:I, s:i, s:o, s:o*}", "target", (json_int_t)p->target, "level",
		p->level, "domains", domains, "certificate",
		p->certificate ? json_integer(p->certificate) : NULL);
}

/* An incomplete record is not stored, so that the history is still read after a restart. */
static void store_if_changed(struct verdicts *v, const struct id *monitor, struct proofs *p)
{
	if (!p->is_changed || p->is_incomplete)
		return;
	store_put_new(proofs_batch(v), STORE_PROOFS, monitor, NULL, proofs_json(p));
	p->is_changed = false;
}

void proofs_save(struct watched_monitor *wd, int64_t now_ms)
{
	if (!wd->proofs.is_changed || wd->v->proofs.n_batched >= WRITES_PER_S)
		return;
	if (proof_seats(wd->w, PROOF_NONE) == 0 ||
		now_ms - wd->seated_at_ms > watch_fresh_ms(&wd->w->rule))
		store_if_changed(wd->v, &wd->id, &wd->proofs);
}

/* ---- monitors that are not watched */

static void park(struct verdicts *v, const struct id *monitor, const struct proofs *p)
{
	struct parked_proofs *parked = mem_alloc(sizeof(*parked));

	parked->monitor = *monitor;
	parked->proofs = *p;
	HASH_ADD(hh, v->proofs.parked, monitor, sizeof(parked->monitor), parked);
}

/* Moves the parked record of MONITOR to OUT, and returns whether there was one. */
static bool unpark(struct verdicts *v, const struct id *monitor, struct proofs *out)
{
	struct parked_proofs *parked;

	HASH_FIND(hh, v->proofs.parked, monitor, sizeof(*monitor), parked);
	if (!parked)
		return false;
	*out = parked->proofs;
	HASH_DEL(v->proofs.parked, parked);
	free(parked);
	return true;
}

void proofs_unpark(struct watched_monitor *wd)
{
	if (!unpark(wd->v, &wd->id, &wd->proofs))
		wd->proofs.is_incomplete = !wd->v->started;
}

void proofs_park(struct watched_monitor *wd)
{
	store_if_changed(wd->v, &wd->id, &wd->proofs);
	wd->proofs.is_lookup_pending = false;
	park(wd->v, &wd->id, &wd->proofs);
	wd->proofs = (struct proofs){0};
}

void proofs_remove(struct verdicts *v, const struct id *monitor)
{
	struct proofs p = {0};

	(void)unpark(v, monitor, &p);
	free(p.domain);
	store_remove(proofs_batch(v), STORE_PROOFS, monitor);
}

/* ---- start and stop */

static void load_proofs_record(void *arg, const struct id *monitor, const json_t *document)
{
	struct verdicts *v = arg;
	const json_t *domains = json_object_get(document, "domains");
	json_int_t level = json_integer_value(json_object_get(document, "level"));
	struct proofs p = {
		.target = (uint32_t)json_integer_value(json_object_get(document, "target")),
		.certificate =
			(uint32_t)json_integer_value(json_object_get(document, "certificate")),
		.level = (uint8_t)level,
		.n = (uint8_t)json_array_size(domains)};

	if (!registry_monitor(v->c->registry, monitor)) {
		proofs_remove(v, monitor);
		return;
	}
	if (level < DOMAIN_REGION || level > DOMAIN_PROBE ||
		json_array_size(domains) > PROOF_DOMAINS_MAX)
		return;
	p.domain = mem_array(p.n, sizeof(*p.domain));
	for (size_t i = 0; i < p.n; i++)
		p.domain[i] = (uint32_t)json_integer_value(json_array_get(domains, i));
	park(v, monitor, &p);
}

void proofs_load(struct verdicts *v)
{
	struct registered *entry = NULL;

	if (store_each(v->c->store, STORE_PROOFS, load_proofs_record, v) == -1)
		log_error(
			"proofs.load detail=\"cannot read which seats have reached their targets; "
			"deriving this from the results\"");
	/*
	 * Give each paused monitor a record, so that it is not treated as new when it is resumed.
	 */
	while ((entry = registry_next_monitor(v->c->registry, entry ? &entry->m.id : NULL))) {
		struct proofs p = {.is_incomplete = true};
		if (registry_is_checked(entry))
			continue;
		(void)unpark(v, &entry->m.id, &p);
		park(v, &entry->m.id, &p);
	}
}

void proofs_stop(struct verdicts *v)
{
	struct parked_proofs *parked, *next;

	HASH_ITER (hh, v->proofs.parked, parked, next) {
		HASH_DEL(v->proofs.parked, parked);
		free(parked->proofs.domain);
		free(parked);
	}
	proofs_submit(v);
	proofs_stop_lookups(v);
	unproven_clear(v);
}
