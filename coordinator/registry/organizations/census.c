// SPDX-License-Identifier: MIT
/*
 * The number of monitors and probes of each organization by month: the month's maximum counts. A
 * sudden jump is reported, because it is often a mistake: half of a customer's monitors are
 * gone, or there are twice as many.
 */
#include "coordinator/registry/internal.h"
#include "coordinator/store/store_clock.h"

#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/rand.h"
#include "quorate/duration.h"

#include <stdlib.h>
#include <string.h>

#define MONTHS_KEPT 24
#define JUMP_LEAST  20 /* monitors; a jump is also at least half of them */

/* The document: {"months": {"2026-12": [MONITORS, PROBES]}, "counted_at": ..., "monitors": those at
 * the beginning of the day}. */
struct census {
	struct id id;
	json_t *document;
	int64_t monitors, probes; /* the current counts, during a census */
	bool seen;                /* the organization has monitors or probes now */
	UT_hash_handle hh;
	char name[];
};

static struct census *census_of(struct registry *r, const char *name)
{
	struct census *c;
	size_t n = strlen(name);

	HASH_FIND_STR(r->censuses, name, c);
	if (c)
		return c;
	c = mem_alloc(sizeof(*c) + n + 1);
	memcpy(c->name, name, n);
	c->id = id_new();
	c->document = json_pack("{s:{}}", "months");
	HASH_ADD_STR(r->censuses, name, c);
	return c;
}

void census_load(struct registry *r, const struct id *id, const json_t *document)
{
	const char *name = json_string_value(json_object_get(document, "name"));
	struct census *c = name ? census_of(r, name) : NULL;

	if (!c)
		return;
	c->id = *id;
	json_decref(c->document);
	c->document = json_deep_copy(document);
}

void census_forget(struct registry *r, const char *name)
{
	struct census *c = census_of(r, name);

	HASH_DEL(r->censuses, c);
	json_decref(c->document);
	free(c);
}

void census_clear(struct registry *r)
{
	while (r->censuses)
		census_forget(r, r->censuses->name);
}

static void put(struct store_batch *b, const struct census *c)
{
	json_object_set_new(c->document, "name", json_string(c->name));
	store_put(b, STORE_CENSUS, &c->id, c->name, c->document);
}

/* ---- former organizations */

void census_each(struct registry *r, void (*fn)(void *arg, const char *name), void *arg)
{
	for (const struct census *c = r->censuses; c; c = c->hh.next)
		fn(arg, c->name);
}

json_t *census_last_settings(struct registry *r, const char *name)
{
	const struct census *c;

	HASH_FIND_STR(r->censuses, name, c);
	return c ? json_object_get(c->document, "last_settings") : NULL;
}

void census_set_last_settings(
	struct registry *r, const char *name, json_t *settings, struct store_batch *b)
{
	struct census *c = census_of(r, name);

	json_object_update_new(member_or_add(c->document, "last_settings", json_object), settings);
	put(b, c);
}

void census_remove(struct registry *r, const char *name, struct store_batch *b)
{
	store_remove(b, STORE_CENSUS, &census_of(r, name)->id);
}

void census_rename(struct registry *r, const char *from, const char *to, int64_t until_wall_ms,
	struct store_batch *b)
{
	struct census *old = census_of(r, from), *former = census_of(r, to);
	json_t *months = json_object_get(old->document, "months"), *pair;
	char last[TIME_TEXT_SIZE];
	const char *month;
	void *next;

	time_format(until_wall_ms, last);
	json_object_foreach_safe (months, next, month, pair)
		if (strcmp(month, last) <= 0) {
			json_object_set(json_object_get(former->document, "months"), month, pair);
			json_object_del(months, month);
		}
	if (census_last_settings(r, from))
		json_object_set(former->document, "last_settings", census_last_settings(r, from));
	json_object_del(old->document, "last_settings");
	put(b, former);
	if (json_object_size(months) > 0) {
		put(b, old);
		return;
	}
	census_remove(r, from, b);
	census_forget(r, from);
}

/* ---- counting */

static bool count_owner(void *arg, const char *name, int monitors)
{
	struct census *c = census_of(arg, name);

	c->monitors = monitors;
	c->seen = true;
	return false;
}

static void count(struct registry *r)
{
	for (struct census *c = r->censuses; c; c = c->hh.next)
		c->monitors = c->probes = c->seen = 0;
	owners_count(r, count_owner, r);
	for (const struct probe *probe = r->probes; probe; probe = probe->hh.next)
		if (probe->organization) {
			struct census *c = census_of(r, probe->organization);
			c->probes++;
			c->seen = true;
		}
}

static json_int_t number(const json_t *pair, size_t i)
{
	return json_integer_value(json_array_get(pair, i));
}

/* Raises the numbers of this month. Returns whether something has changed. */
static bool raise_month(struct census *c, const char *month)
{
	json_t *months = json_object_get(c->document, "months"),
	       *pair = json_object_get(months, month);
	const char *oldest, *name;
	json_t *value;

	if (pair && number(pair, 0) >= c->monitors && number(pair, 1) >= c->probes)
		return false;
	json_object_set_new(months, month,
		json_pack("[I, I]",
			(json_int_t)(pair && number(pair, 0) > c->monitors ? number(pair, 0)
									   : c->monitors),
			(json_int_t)(pair && number(pair, 1) > c->probes ? number(pair, 1)
									 : c->probes)));
	if (json_object_size(months) <= MONTHS_KEPT)
		return true;
	oldest = month;
	json_object_foreach (months, name, value)
		oldest = strcmp(name, oldest) < 0 ? name : oldest;
	json_object_del(months, oldest);
	return true;
}

static bool has_jumped(int64_t before, int64_t now)
{
	int64_t change = now > before ? now - before : before - now;

	return before > 0 && change >= JUMP_LEAST && 2 * change >= before;
}

/* Reports a jump since the baseline count. The current count becomes the baseline after a day or
 * after a jump. Returns whether it did. */
static bool compare_day(struct census *c, int64_t wall_ms, census_fn fn, void *arg)
{
	int64_t since_wall_ms = json_integer_value(json_object_get(c->document, "since_wall_ms"));
	int64_t before = json_integer_value(json_object_get(c->document, "monitors"));
	bool jumped = since_wall_ms != 0 && has_jumped(before, c->monitors);

	if (jumped)
		fn(arg, c->name, before, c->monitors);
	if (!jumped && since_wall_ms != 0 && wall_ms - since_wall_ms < DAY_MS &&
		wall_ms >= since_wall_ms)
		return false;
	json_object_set_new(c->document, "since_wall_ms", json_integer(wall_ms));
	json_object_set_new(c->document, "monitors", json_integer(c->monitors));
	return true;
}

static void store(struct registry *r, const struct census *c)
{
	struct store_batch *b = store_batch_new(r->store);

	put(b, c);
	store_submit(r->store, b, STORE_EVENTUALLY, NULL, NULL);
}

/* Deletes personal data that is older than its organization's people_days. */
static void expire_people(struct registry *r)
{
	struct store_batch *b = store_batch_new(r->store);

	OBJECTS_FOREACH (r, &organization_type, const struct organization, o)
		if (o->people_days != UNSET)
			store_expire_people(b, o->name,
				store_clock_cutoff(
					store_clock_of(r->store), o->people_days * DAY_MS));
	store_submit_later(r->store, b);
}

/* Nothing is written unless there are screenshots. */
static void expire_pictures_cb(void *arg, enum store_error error UNUSED, const json_t *list)
{
	struct store *store = arg;

	if (json_array_size(list) == 0)
		return;
	struct store_batch *b = store_batch_new(store);
	store_expire_pictures(b, "", store_clock_cutoff(store_clock_of(store), PICTURES_KEPT_MS));
	store_submit(store, b, STORE_OR_FAIL, NULL, NULL);
}

void registry_take_census(struct registry *r, int64_t wall_ms, census_fn fn, void *arg)
{
	char month[TIME_TEXT_SIZE];
	struct census *c;

	time_format(wall_ms, month)[strlen("2026-12")] = '\0';
	count(r);
	for (c = r->censuses; c; c = c->hh.next) {
		bool changed = c->seen && raise_month(c, month);
		if (compare_day(c, wall_ms, fn, arg) || changed)
			store(r, c);
	}
	expire_people(r);
	store_query_objects(
		r->store, STORE_PICTURE, &(struct id){{0}}, 1, expire_pictures_cb, r->store);
}

/* ---- for display */

json_t *registry_months(struct registry *r, const char *organization)
{
	json_t *out = json_array(), *pair;
	struct census *c;
	const char *month;

	HASH_FIND_STR(r->censuses, organization, c);
	json_object_foreach (c ? json_object_get(c->document, "months") : NULL, month, pair)
		json_array_append_new(out, json_pack("{s:s, s:I, s:I}", "month", month, "monitors",
						   number(pair, 0), "probes", number(pair, 1)));
	return out;
}
