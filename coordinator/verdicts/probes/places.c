// SPDX-License-Identifier: MIT
#include "coordinator/verdicts/probes/places.h"

#include "coordinator/explain/place_words.h"
#include "coordinator/verdicts/internal.h"
#include "proto/base/json_edit.h"
#include "proto/base/member.h"
#include "proto/base/text.h"

/*
 * The provider, host or address of PROBE, according to KIND. NULL if PROBE is NULL or the value is
 * unknown.
 */
static const char *place_of(
	const struct verdicts *v, const struct probe *probe, enum place_kind kind)
{
	if (!probe)
		return NULL;
	if (kind == PLACE_PROVIDER)
		return registry_provider_of(v->c->registry, probe);
	return kind == PLACE_HOST ? probe->host : probe->source_address;
}

static const struct probe *probe_of(const struct watched_monitor *wd, int voter)
{
	return registry_probe_by_key(wd->v->c->registry, wd->w->voter[voter].key);
}

/* Fills OUT for all voters of WD. A place is identified by the 1-based index of its first voter. */
static void assign_place_numbers(const struct watched_monitor *wd, struct placed_voter *out)
{
	const char *names[VOTERS_MAX][PLACE_KIND_COUNT];

	for (int i = 0; i < wd->w->n_voters; i++) {
		const struct probe *probe = probe_of(wd, i);

		out[i].seat = wd->w->voter[i].seat;
		for (enum place_kind kind = 0; kind < PLACE_KIND_COUNT; kind++) {
			const char *name = names[i][kind] = place_of(wd->v, probe, kind);
			int first = 0;

			while (name && first < i && !text_same(names[first][kind], name))
				first++;
			out[i].place[kind] = name ? (uint8_t)(first + 1) : 0;
		}
	}
}

/* Removes the unproven seats (core/probes/proof.h) from all places, and renumbers the others from
 * 0. */
static void leave_out_unproven(const struct watch *w, struct placed_voter *voters)
{
	unsigned unproven = proof_seats_set_aside(w);

	for (int i = 0; unproven != 0 && i < w->n_voters; i++)
		if (unproven >> voters[i].seat & 1)
			voters[i] = (struct placed_voter){.seat = SEATS_MAX - 1};
		else
			voters[i].seat -=
				__builtin_popcount(unproven & ((1U << voters[i].seat) - 1));
}

static void set_quorum_holder(struct watched_monitor *wd, enum place_kind kind, int holder)
{
	wd->v->n_quorum_holders += (holder != 0) - (wd->quorum_holder[kind] != 0);
	wd->quorum_holder[kind] = (uint8_t)holder;
}

void places_remove_monitor(struct watched_monitor *wd)
{
	for (enum place_kind kind = 0; kind < PLACE_KIND_COUNT; kind++)
		set_quorum_holder(wd, kind, 0);
}

void places_update(struct watched_monitor *wd)
{
	struct placed_voter voters[VOTERS_MAX] = {0};
	struct concentration found;
	int max_seats[PLACE_KIND_COUNT] = {0};

	assign_place_numbers(wd, voters);
	for (int i = 0; i < wd->w->n_voters; i++)
		watch_place(wd->w, wd->w->voter[i].key, voters[i].place[PLACE_PROVIDER],
			voters[i].place[PLACE_HOST]);
	leave_out_unproven(wd->w, voters);
	concentration_find(&wd->w->rule.quorum, voters, wd->n_seated, &found);
	places_remove_monitor(wd);
	for (const struct seat_holder *p = found.shared; p < found.shared + found.n_shared; p++) {
		if (p->seats < wd->w->rule.quorum.down || p->seats <= max_seats[p->kind])
			continue;
		max_seats[p->kind] = p->seats;
		set_quorum_holder(wd, p->kind, p->voter + 1);
	}
}

/* ---- for `quorate explain` and the status */

/* A host's identifier is an opaque fingerprint, so the host is described only by its probes. */
static json_t *place_new(enum place_kind kind, const char *name)
{
	return json_pack("{s:s, s:s*, s:[], s:[]}", "kind", place_kind_names[kind], "name",
		kind == PLACE_HOST ? NULL : name, "probes", "regions");
}

static void add_probe(json_t *place, const struct probe *probe)
{
	json_t *regions = json_object_get(place, "regions"), *region;
	size_t i;

	json_array_append_new(json_object_get(place, "probes"), json_string(probe->name));
	json_array_foreach (regions, i, region)
		if (text_same(json_string_value(region), probe->region))
			return;
	json_array_append_new(regions, json_string(probe->region));
}

static json_t *explain_place(const struct watched_monitor *wd, const struct placed_voter *voters,
	const struct seat_holder *p)
{
	json_t *out = place_new(p->kind, place_of(wd->v, probe_of(wd, p->voter), p->kind));

	for (int i = 0; i < wd->n_seated; i++)
		if (voters[i].place[p->kind] == voters[p->voter].place[p->kind])
			add_probe(out, probe_of(wd, i));
	json_object_set_new(out, "seats", json_integer(p->seats));
	json_object_set_new(out, "holds_quorum", json_boolean(p->seats >= wd->w->rule.quorum.down));
	place_words_set(out);
	return out;
}

void places_explain(const struct watched_monitor *wd, json_t *explanation)
{
	struct placed_voter voters[VOTERS_MAX] = {{0}};
	struct concentration found;

	assign_place_numbers(wd, voters);
	leave_out_unproven(wd->w, voters);
	concentration_find(&wd->w->rule.quorum, voters, wd->n_seated, &found);
	if (found.n_shared == 0)
		return;
	json_t *list = json_array();
	for (int i = 0; i < found.n_shared; i++)
		json_array_append_new(list, explain_place(wd, voters, &found.shared[i]));
	json_object_set_new(explanation, "shared_places", list);
	json_object_set_new(explanation, "tolerance_left",
		json_pack("{s:i, s:i, s:i}", "lying", found.left.lying, "broken_path",
			found.left.broken, "silent", found.left.silent));
}

/* COUNTS is {KIND: {NAME: number of monitors}}. */
static void count_monitor(const struct watched_monitor *wd, json_t *counts)
{
	for (enum place_kind kind = 0; kind < PLACE_KIND_COUNT; kind++) {
		int voter = wd->quorum_holder[kind] - 1;
		const char *name = voter < 0 ? NULL : place_of(wd->v, probe_of(wd, voter), kind);

		if (!name)
			continue;
		json_t *of_kind = member_or_add(counts, place_kind_names[kind], json_object);
		json_t *count = json_object_get(of_kind, name);
		if (count)
			json_integer_set(count, json_integer_value(count) + 1);
		else
			json_object_set_new(of_kind, name, json_integer(1));
	}
}

void places_count(struct verdicts *v, const struct id *monitor, json_t *counts)
{
	const struct watched_monitor *wd = verdicts_find(v, monitor);

	if (wd)
		count_monitor(wd, counts);
}

json_t *places_list(struct verdicts *v, json_t *counts, const char *scope)
{
	json_t *list = json_array(), *count;
	const char *name;

	for (enum place_kind kind = 0; kind < PLACE_KIND_COUNT; kind++) {
		json_object_foreach (json_object_get(counts, place_kind_names[kind]), name, count) {
			json_t *place = place_new(kind, name);

			for (struct probe *p = NULL; (p = registry_next_probe(v->c->registry, p));)
				if (registry_sees(scope, p->organization) &&
					text_same(place_of(v, p, kind), name))
					add_probe(place, p);
			json_object_set(place, "monitors", count);
			place_words_set(place);
			json_array_append_new(list, place);
		}
	}
	if (!scope)
		return list;
	json_t *reduced = place_words_for_customer(list);
	json_decref(list);
	return reduced;
}

json_t *places_list_all(struct verdicts *v)
{
	if (v->n_quorum_holders == 0)
		return json_array();
	json_t *counts = json_object();

	for (const struct watched_monitor *wd = v->watched; wd; wd = wd->hh.next)
		count_monitor(wd, counts);
	json_t *list = places_list(v, counts, NULL);
	json_decref(counts);
	return list;
}
