// SPDX-License-Identifier: MIT
/*
 * Reads from the store what the objectives need once: the ledgers of the monitors that they cover,
 * one after the other, and which monitors were removed. What the verdicts have noted is written
 * first. So a ledger lacks nothing but what is added to its timeline meanwhile.
 */
#include "coordinator/reports/objectives_internal.h"

#include "coordinator/coordinator.h"
#include "coordinator/verdicts/verdicts.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/grow.h"

#include <stdlib.h>

#define FORMERS_AT_ONCE 200

struct timeline *objectives_timeline(struct timeline **table, const struct id *monitor)
{
	struct timeline *t;

	HASH_FIND(hh, *table, monitor, sizeof(*monitor), t);
	if (t)
		return t;
	t = mem_alloc(sizeof(*t));
	t->monitor = *monitor;
	HASH_ADD(hh, *table, monitor, sizeof(t->monitor), t);
	return t;
}

void objectives_drop_timeline(struct timeline **table, struct timeline *t)
{
	HASH_DEL(*table, t);
	timeline_clear(t);
	free(t);
}

void objectives_miss(struct objectives *os, const struct id *monitor)
{
	os->missing =
		mem_grow(os->missing, os->n_missing, &os->room_missing, 16, sizeof(*os->missing));
	os->missing[os->n_missing++] = *monitor;
}

static void end_reading(struct objectives *os)
{
	os->reads = false;
	os->n_missing = os->next_missing = 0;
	objectives_count(os);
}

/* ---- ledgers */

static struct timeline *find(struct objectives *os, const struct id *monitor)
{
	struct timeline *t;

	HASH_FIND(hh, os->timelines, monitor, sizeof(*monitor), t);
	if (!t)
		HASH_FIND(hh, os->formers, monitor, sizeof(*monitor), t);
	return t;
}

static void read_next(struct objectives *os)
{
	int64_t now_s = clock_wall_ms() / 1000;

	while (os->next_missing < os->n_missing) {
		const struct id *id = &os->missing[os->next_missing];
		const struct timeline *t = find(os, id);
		if (t && !t->known) {
			/* No span ends as late as one that lasts. */
			os->reading.now_s = UINT32_MAX;
			ledger_read(&os->reading, id, now_s - HORIZON_S, UINT32_MAX);
			return;
		}
		os->next_missing++;
	}
	end_reading(os);
}

static void take_ledger(void *arg)
{
	struct objectives *os = arg;
	struct timeline *t = find(os, &os->missing[os->next_missing++]);

	if (t)
		timeline_know(t, &os->reading);
	read_next(os);
}

static void fail(void *arg)
{
	struct objectives *os = arg;

	log_warning("objectives.unread detail=\"the ledger cannot be read now\"");
	end_reading(os);
}

/* Also a refusal is an answer: with a full disk the ledger is what it was, and what follows is in
 * the timelines. */
static void written_cb(void *arg, enum store_error error UNUSED)
{
	read_next(arg);
}

/* ---- monitors that were removed */

static void take_former(struct objectives *os, const json_t *row)
{
	int64_t since_ms = clock_wall_ms() - HORIZON_S * 1000;
	struct former_monitor former;
	struct timeline *t;

	if (id_parse(json_string_value(json_object_get(row, "id")), &os->last_former) == -1)
		return;
	if (former_decode(os->c->registry, json_object_get(row, "document"), &former) == 0 &&
		former.removed_wall_ms > since_ms) {
		t = objectives_timeline(&os->formers, &os->last_former);
		if (!t->former) {
			t->former = mem_alloc(sizeof(former));
			*t->former = former;
			return;
		}
	}
	schema_clear(&former_monitor_schema, &former);
}

static void formers_cb(void *arg, enum store_error error, const json_t *list)
{
	struct objectives *os = arg;
	json_t *row;
	size_t i;

	if (error == STORE_FAILED || !list) {
		fail(os);
		return;
	}
	json_array_foreach (list, i, row)
		take_former(os, row);
	if (json_array_size(list) == FORMERS_AT_ONCE) {
		store_query_objects(os->c->store, STORE_FORMER, &os->last_former, FORMERS_AT_ONCE,
			formers_cb, os);
		return;
	}
	os->formers_state = FORMERS_KNOWN;
	end_reading(os);
}

void objectives_lose(struct objectives *os, const struct registered *entry)
{
	struct former_monitor former = former_of(entry);
	struct problems problems = {0};
	struct timeline *t;
	json_t *copy;

	if (os->formers_state == FORMERS_UNKNOWN)
		return;
	former.removed_wall_ms = clock_wall_ms();
	t = objectives_timeline(&os->timelines, &entry->m.id);
	HASH_DEL(os->timelines, t);
	copy = schema_encode(&former_monitor_schema, SCHEMA_WIRE, &former);
	t->former = mem_alloc(sizeof(former));
	ensure(schema_decode(&former_monitor_schema, SCHEMA_WIRE, copy, t->former, &problems) == 0);
	json_decref(copy);
	HASH_ADD(hh, os->formers, monitor, sizeof(t->monitor), t);
	if (os->counts && !os->former) /* the running count must not miss it */
		os->former = t;
}

/* ---- both */

void objectives_read(struct objectives *os)
{
	os->reads = true;
	os->next_missing = 0;
	os->reading.store = os->c->store;
	os->reading.done = take_ledger;
	os->reading.failed = fail;
	os->reading.arg = os;
	if (os->formers_state == FORMERS_KNOWN) {
		verdicts_flush_ledger(os->c->verdicts, written_cb, os);
		return;
	}
	os->formers_state = FORMERS_READ;
	store_query_objects(
		os->c->store, STORE_FORMER, &os->last_former, FORMERS_AT_ONCE, formers_cb, os);
}
