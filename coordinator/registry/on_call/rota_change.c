// SPDX-License-Identifier: MIT
/*
 * The state that a rota keeps when its definition is replaced. A file describes the schedule, and
 * knows neither the take-overs that people have entered since, nor whose turn is running. Applying
 * it must not change who is on call by accident.
 */
#include "coordinator/registry/files/apply_internal.h"
#include "coordinator/registry/internal.h"
#include "coordinator/registry/receivers/receivers_people.h"

#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>

/* ---- renames */

bool receivers_item_was_called(const json_t *channel, const char *name)
{
	const json_t *formerly = json_object_get(channel, "formerly");
	return list_has_text(formerly, name) || text_same(json_string_value(formerly), name);
}

char *receivers_present_name(const struct receivers *rc, const char *name)
{
	const json_t *channel;
	size_t i;
	if (receivers_have(rc, name))
		return mem_strdup(name);
	json_array_foreach (rc->channels, i, channel)
		if (receivers_item_was_called(channel, name))
			return mem_strdup(member_text(channel, "name"));
	char *person = people_renamed(rc, name);
	return person ? person : mem_strdup(name);
}

static bool same_hand_overs(const struct rota *a, const struct rota *b)
{
	return strcmp(a->from, b->from) == 0 && a->turn_ms == b->turn_ms &&
	       strcmp(a->at, b->at) == 0;
}

/* Whether ROTA of RC is new, BEFORE of OLD is gone, and both have the same people at the same
 * times. */
static bool replaces(const struct rota *rota, const struct receivers *rc, const struct rota *before,
	const struct receivers *old)
{
	if (rota_find(old, rota->name) || rota_find(rc, before->name) ||
		rota->members.n != before->members.n || !same_hand_overs(rota, before) ||
		!text_same(rota->zone, before->zone))
		return false;
	bool same = true;
	for (size_t i = 0; same && i < rota->members.n; i++) {
		char *member = receivers_present_name(rc, before->members.item[i]);
		same = strcmp(rota->members.item[i], member) == 0;
		free(member);
	}
	return same;
}

/* The rota of OLD (may be NULL) that ROTA is under a new name. NULL: there is none, or the pairing
 * is ambiguous. */
static const struct rota *renamed_from(
	const struct rota *rota, const struct receivers *rc, const struct receivers *old)
{
	const struct rota *found = NULL;
	size_t n = 0;
	for (size_t i = 0; old && i < old->rotas.n; i++)
		if (replaces(rota, rc, (const struct rota *)old->rotas.item + i, old)) {
			found = (const struct rota *)old->rotas.item + i;
			n++;
		}
	for (size_t i = 0; found && i < rc->rotas.n; i++)
		n += replaces((const struct rota *)rc->rotas.item + i, rc, found, old);
	return n == 2 ? found : NULL; /* one candidate in each direction */
}

/* ---- take-overs */

static bool has_take_over(const struct rota *rota, const struct id *id)
{
	const struct rota_exception *e = rota->exceptions.item;
	for (size_t i = 0; i < rota->exceptions.n; i++)
		if (id_equal(&e[i].id, id))
			return true;
	return false;
}

const struct rota_exception *rota_lost_take_over(const struct rota *old,
	const struct rota_exception *after, const struct receivers *rc, int64_t wall_ms)
{
	const struct rota_exception *e = old->exceptions.item;
	for (size_t i = after ? (size_t)(after - e) + 1 : 0; i < old->exceptions.n; i++) {
		bool lost = !id_is_zero(&e[i].id) && e[i].to_wall_ms > wall_ms;
		for (size_t k = 0; lost && k < rc->rotas.n; k++)
			lost = !has_take_over((const struct rota *)rc->rotas.item + k, &e[i].id);
		if (lost)
			return &e[i];
	}
	return NULL;
}

static void follow_renames(struct rota *rota, const struct receivers *rc)
{
	struct rota_exception *e = rota->exceptions.item;
	for (size_t i = 0; i < rota->exceptions.n; i++) {
		char *who = receivers_present_name(rc, e[i].who);
		if (!id_is_zero(&e[i].id))
			mem_set(&e[i].who, who);
		free(who);
	}
}

/* Whether the definition of ROTA has an exception with the person and the times of WANTED. */
static bool defines(const struct rota *rota, const struct rota_exception *wanted)
{
	const struct rota_exception *e = rota->exceptions.item;
	for (size_t i = 0; i < rota->exceptions.n; i++)
		if (id_is_zero(&e[i].id) && strcmp(e[i].who, wanted->who) == 0 &&
			e[i].from_wall_ms == wanted->from_wall_ms &&
			e[i].to_wall_ms == wanted->to_wall_ms)
			return true;
	return false;
}

static void copy_take_overs(struct rota *rota, const struct rota *old)
{
	const struct rota_exception *from = old->exceptions.item;
	for (size_t i = 0; i < old->exceptions.n; i++) {
		if (id_is_zero(&from[i].id) || has_take_over(rota, &from[i].id))
			continue;
		struct rota_exception *to =
			mem_resize(rota->exceptions.item, rota->exceptions.n + 1, sizeof(*to));
		rota->exceptions.item = to;
		to += rota->exceptions.n++;
		*to = from[i];
		to->who = mem_strdup(from[i].who);
	}
}

/*
 * A take-over that has ended must not prevent the removal of its channel. One that the definition
 * has begun to list belongs to the definition from now on, so that it goes when the file no longer
 * has it.
 */
static void drop_take_overs(
	struct rota *rota, const struct rota *old, const struct receivers *rc, int64_t wall_ms)
{
	struct rota_exception *e = rota->exceptions.item;
	for (size_t i = rota->exceptions.n; i-- > 0;) {
		bool orphaned = e[i].to_wall_ms <= wall_ms && !receivers_have(rc, e[i].who),
		     adopted = defines(rota, &e[i]) && !defines(old, &e[i]);
		if (id_is_zero(&e[i].id) || !(orphaned || adopted))
			continue;
		free(e[i].who);
		memmove(&e[i], &e[i + 1], (--rota->exceptions.n - i) * sizeof(*e));
	}
}

/* ---- the running turn */

/* Whose turn it is, regardless of exceptions. */
static const char *member_at(const struct rota *rota, const char *zone, int64_t wall_ms)
{
	struct rota turns = *rota;
	turns.exceptions.n = 0;
	return rota_at(&turns, zone, wall_ms).who;
}

static void keep_turn(struct rota *rota, const struct rota *old, const struct receivers *rc,
	const char *zone, int64_t wall_ms)
{
	char *running = receivers_present_name(rc, member_at(old, zone, wall_ms)),
	     *kept = old->kept_member ? receivers_present_name(rc, old->kept_member) : NULL;
	if (kept && strings_have(&rota->members, kept)) {
		mem_set(&rota->kept_member, kept);
		rota->kept_wall_ms = old->kept_wall_ms;
	}
	if (strings_have(&rota->members, running) &&
		strcmp(member_at(rota, zone, wall_ms), running) != 0) {
		mem_set(&rota->kept_member, running);
		rota->kept_wall_ms = wall_ms;
	}
	free(running);
	free(kept);
}

/* A new rota that comes from an export continues the turn that was running there. */
static void adopt_turn(struct rota *rota, const json_t *written)
{
	const char *member = member_text(written, "kept_member");
	int64_t wall_ms;

	if (!member || !strings_have(&rota->members, member) ||
		time_parse(member_text_or_empty(written, "kept_at"), &wall_ms) == -1 || wall_ms < 0)
		return;
	mem_set(&rota->kept_member, member);
	rota->kept_wall_ms = wall_ms;
}

void rotas_carry_over(
	struct receivers *rc, const json_t *in, const struct receivers *old, int64_t wall_ms)
{
	for (size_t i = 0; i < rc->rotas.n; i++) {
		struct rota *rota = (struct rota *)rc->rotas.item + i;
		const struct rota *before = rota_find(old, rota->name);
		const json_t *written = json_array_get(json_object_get(in, "rotas"), i),
			     *exceptions = json_object_get(written, "exceptions");
		bool renamed = !before;
		if (renamed && !(before = renamed_from(rota, rc, old))) {
			adopt_turn(rota, written);
			continue;
		}
		if (renamed || (written && !json_is_array(exceptions)))
			copy_take_overs(rota, before);
		follow_renames(rota, rc);
		drop_take_overs(rota, before, rc, wall_ms);
		const char *zone = rota_zone(rota, old);
		if (rota->members.n > 0 && same_hand_overs(rota, before) &&
			strcmp(zone, rota_zone(before, old)) == 0)
			keep_turn(rota, before, rc, zone, wall_ms);
	}
}
