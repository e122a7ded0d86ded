// SPDX-License-Identifier: MIT
/*
 * Lays out the memory of a watch, assigns its voters to seats, and preserves its state across an
 * edit or a restart.
 */
#include "coordinator/core/watch_internal.h"

#include <assert.h>

size_t watch_size(int n_voters)
{
	return WATCH_SIZE((size_t)n_voters);
}

/* Copies FROM, which has N_ROUNDS round votes, to V. V keeps its own buffers. */
static void copy_voter(
	const struct watch *w, struct watch_voter *v, const struct watch_voter *from, int n_rounds)
{
	struct vote *round = v->round;
	struct failure_ring *failures = v->failures;

	for (int r = 0; r < w->round_room; r++)
		round[r] = r < n_rounds ? from->round[r] : (struct vote){0};
	if (failures)
		*failures = from->failures ? *from->failures : (struct failure_ring){0};
	*v = *from;
	v->round = round;
	v->failures = failures;
}

/* Places the failure rings after the array of voters. Returns the first byte after them. */
static void *lay_out_failures(struct watch *w, bool failures)
{
	struct failure_ring *rings = (void *)&w->voter[w->n_voters];

	for (int i = 0; i < w->n_voters; i++)
		w->voter[i].failures = failures ? &rings[i] : NULL;
	return &rings[failures ? w->n_voters : 0];
}

void watch_init(struct watch *w, const struct watch_rule *rule, int n_voters)
{
	assert(n_voters >= 0 && n_voters <= VOTERS_MAX);
	*w = (struct watch){.rule = *rule,
		.wake_after_ms = WAKE_AFTER_DEFAULT_MS,
		.next_round = 1,
		.decided_at_ms = INT64_MIN,
		.round_room = ROUNDS_MAX,
		.n_voters = n_voters};
	struct rare_notes *rare = lay_out_failures(w, true);
	struct watch_notes *notes = (void *)(rare + 1);
	*rare = (struct rare_notes){0};
	*notes = (struct watch_notes){0};
	watch_set_notes(w, notes, rare);
	for (int i = 0; i < n_voters; i++)
		copy_voter(w, &w->voter[i], &(struct watch_voter){0}, 0);
}

/* The last burst may be from an earlier rule with more rounds. */
static int rounds_needed(const struct watch *w)
{
	int rounds = w->rule.rounds < ROUNDS_MAX ? w->rule.rounds : ROUNDS_MAX;

	return rounds > w->burst.rounds ? rounds : w->burst.rounds;
}

size_t watch_bare_size(const struct watch *w)
{
	size_t each = sizeof(struct watch_voter) +
		      (w->rule.failures.window_ms != 0 ? sizeof(struct failure_ring) : 0);

	return sizeof(*w) + (size_t)w->n_voters * each;
}

size_t watch_copy_size(const struct watch *w)
{
	return watch_bare_size(w) + sizeof(struct rare_notes) +
	       NOTES_SIZE((size_t)w->n_voters * (size_t)rounds_needed(w));
}

void watch_copy_apart(struct watch *copy, struct watch_notes *notes, struct rare_notes *rare,
	const struct watch *w)
{
	*copy = *w;
	copy->round_room = rounds_needed(w);
	(void)lay_out_failures(copy, w->rule.failures.window_ms != 0);
	watch_set_notes(copy, notes, rare);
	notes_copy(copy, notes, rare, w);
	for (int i = 0; i < w->n_voters; i++)
		copy_voter(copy, &copy->voter[i], &w->voter[i], w->round_room);
}

void watch_copy(struct watch *copy, const struct watch *w)
{
	struct rare_notes *rare = (void *)((char *)copy + watch_bare_size(w));

	watch_copy_apart(copy, (void *)(rare + 1), rare, w);
}

int watch_find(const struct watch *w, uint32_t key)
{
	for (int i = 0; i < w->n_voters; i++)
		if (w->voter[i].key == key)
			return i;
	return -1;
}

/*
 * Assigns the voter V to the probe KEY. That inherits the old probe's vote, unless the old probe
 * was excluded, but not its location, proof or failure counts.
 */
static void replace_probe(const struct watch *w, struct watch_voter *v, uint32_t key)
{
	bool inherits_vote = v->key != 0 && v->excluded == EXCLUDED_NOT && v->scheduled.present;

	if (!inherits_vote)
		copy_voter(w, v,
			&(struct watch_voter){.seat = v->seat,
				.last_counted = v->last_counted,
				.last_failing = v->last_failing},
			0);
	if (v->failures)
		*v->failures = (struct failure_ring){0};
	v->key = key;
	v->provider = v->host = 0;
	v->suspect = SUSPECT_NOT;
	v->proof = PROOF_NONE;
	v->inherited = inherits_vote;
}

void watch_seat(struct watch *w, int index, int seat, uint32_t key)
{
	assert(index >= 0 && index < w->n_voters && seat >= 0 && seat < SEATS_MAX);
	struct watch_voter *v = &w->voter[index];
	int old_index = watch_find(w, key);

	if (old_index >= 0 && old_index != index) {
		struct watch_voter other = w->voter[old_index];
		w->voter[old_index] = *v;
		*v = other;
	} else if (old_index < 0) {
		replace_probe(w, v, key);
	}
	v->seat = (int16_t)seat;
}

/*
 * Returns the voter of OLD that the voter INDEX of W replaces, or NULL. Within a seat, new and
 * departed voters are paired in order.
 */
static const struct watch_voter *predecessor(
	const struct watch *w, int index, const struct watch *old)
{
	int seat = w->voter[index].seat, rank = 0;

	for (int i = 0; i < index; i++)
		rank += w->voter[i].seat == seat && watch_find(old, w->voter[i].key) < 0;
	for (int i = 0; i < old->n_voters; i++) {
		const struct watch_voter *v = &old->voter[i];
		if (v->seat == seat && watch_find(w, v->key) < 0 && rank-- == 0)
			return v;
	}
	return NULL;
}

static void carry_voter(struct watch *w, int index, const struct watch *old)
{
	struct watch_voter *v = &w->voter[index];
	int seat = v->seat, at = watch_find(old, v->key);
	uint32_t key = v->key;
	const struct watch_voter *from = at >= 0 ? &old->voter[at] : predecessor(w, index, old);

	if (!from)
		return;
	copy_voter(w, v, from, old->round_room);
	if (at < 0)
		replace_probe(w, v, key);
	if (at < 0 || old->rule.revision != w->rule.revision)
		v->waits_since_ms = 0; /* forget a late check of another revision or probe */
	if (old->rule.revision != w->rule.revision) {
		v->regular_verdict = VERDICT_NONE;
		v->failing = v->working = (struct streak){0};
	}
	v->seat = (int16_t)seat;
}

void watch_carry(struct watch *w, const struct watch *old)
{
	struct watch_rule rule = w->rule;
	struct watch_notes *notes = watch_notes(w);
	struct rare_notes *rare = watch_rare_notes(w);
	int n_voters = w->n_voters, round_room = w->round_room;

	*w = *old; /* copies no voters, since a flexible array is not part of an assignment */
	w->rule = rule;
	w->n_voters = n_voters;
	w->round_room = round_room;
	notes_copy(w, notes, rare, old);
	if (old->rule.revision != rule.revision) {
		w->state = STATE_PENDING;
		w->is_revised = true;
		w->forecast_damper = (struct damper){0};
		sightings_clear_intermittent(&rare->certificate.sightings);
		for (int kind = 0; kind < ALERT_VOTED_COUNT; kind++)
			w->damper[kind] = (struct damper){0};
	}
	for (int i = 0; i < n_voters; i++)
		carry_voter(w, i, old);
	proof_apply(w);
	if (old->rule.revision != rule.revision)
		failures_forget(w);
}

void watch_place(struct watch *w, uint32_t key, unsigned provider, unsigned host)
{
	int i = watch_find(w, key);

	assert(provider <= UINT8_MAX && host <= UINT8_MAX);
	if (i < 0)
		return;
	w->voter[i].provider = (uint8_t)provider;
	w->voter[i].host = (uint8_t)host;
}

void watch_exclude(struct watch *w, uint32_t key, enum exclusion why)
{
	int i = watch_find(w, key);

	if (i < 0)
		return;
	w->voter[i].excluded = why;
	proof_apply(w);
}

void watch_suspect(struct watch *w, uint32_t key, enum suspect suspect)
{
	int i = watch_find(w, key);

	if (i >= 0)
		w->voter[i].suspect = suspect;
}

void watch_restore_down(struct watch *w, int64_t since_ms)
{
	w->down = true;
	w->down_since_ms = w->suspected_at_ms = since_ms;
	watch_notes(w)->timing.clock =
		(struct outage_clock){.failing.from_ms = since_ms, .certain.from_ms = since_ms};
}

void watch_restore(
	struct watch *w, enum alert_kind kind, enum severity severity, int64_t opened_at_ms)
{
	w->slot[kind] = (struct alert_slot){
		.open = true, .severity = severity, .opened_at_ms = opened_at_ms};
	w->restored = true;
	if (kind == ALERT_FAILURES)
		watch_notes(w)->share.has_alert = failure_share_applies(w);
	if (kind == ALERT_DOWN)
		watch_restore_down(w, opened_at_ms);
	if (kind == ALERT_FLAPPING) {
		w->flapping = true;
		w->flap_from_ms = opened_at_ms;
	}
}
