// SPDX-License-Identifier: MIT
#include "coordinator/core/outage/second_opinion.h"

#include "coordinator/core/probes/quarantine.h"
#include "coordinator/core/watch_internal.h"
#include "quorate/minmax.h"

const char *const opinion_state_names[] = {
	"unasked", "pending", "silent", "confirms", "overrules", NULL};

/* ---- one opinion */

/*
 * The caller chooses the probe after the evaluation. If it finds none, the opinion expires after
 * 1 ms, in the next evaluation.
 */
int64_t second_opinion_deadline(const struct watch *w, int index)
{
	const struct second_opinion *o = &w->opinions->item[index];

	return o->asked_at_ms + (o->key != 0 ? w->rule.timeout_ms + ROUND_SLACK_MS : 1);
}

enum opinion_state second_opinion_state(const struct watch *w, int index, int64_t now_ms)
{
	const struct second_opinion *o = &w->opinions->item[index];

	if (!o->vote.present && now_ms < second_opinion_deadline(w, index))
		return OPINION_PENDING;
	if (o->key == 0)
		return OPINION_UNASKED;
	if (!o->vote.present || o->vote.verdict == VERDICT_NONE || vote_is_throttled(&o->vote))
		return OPINION_SILENT;
	return o->vote.verdict == VERDICT_DOWN ? OPINION_CONFIRMS : OPINION_OVERRULES;
}

/* The index of the opinion that probe KEY was asked for, or -1. */
static int find_opinion_by_probe(const struct second_opinions *all, uint32_t key)
{
	for (int i = 0; i < all->n; i++)
		if (all->item[i].key == key)
			return i;
	return -1;
}

static const struct candidate *find_candidate(const struct candidate *c, size_t n, uint32_t key)
{
	for (size_t i = 0; i < n; i++)
		if (c[i].key == key)
			return &c[i];
	return NULL;
}

static bool has_seat_in(const struct watch *w, uint64_t domain, const struct candidate *c, size_t n)
{
	for (size_t i = 0; i < n; i++)
		if (c[i].domain == domain && watch_find(w, c[i].key) >= 0)
			return true;
	return false;
}

enum fitness { FIT_NOT, FIT_ELSEWHERE, FIT_SAME_REGION };

/*
 * How suitable CANDIDATE is for a second opinion about VOTER. A probe in another region cannot see
 * a regional outage, so it qualifies only where opinions merely delay the alert.
 */
static enum fitness fitness_of(const struct watch *w, const struct candidate *candidate,
	const struct candidate *voter, const struct candidate *c, size_t n)
{
	if (!voter || !candidate->available || candidate->barred ||
		watch_find(w, candidate->key) >= 0)
		return FIT_NOT;
	if (candidate->domain == voter->domain)
		return FIT_SAME_REGION;
	return w->rule.opinions == OPINIONS_DELAY && !has_seat_in(w, candidate->domain, c, n)
		       ? FIT_ELSEWHERE
		       : FIT_NOT;
}

bool second_opinion_is_possible(
	const struct watch *w, uint32_t key, const struct candidate *c, size_t n)
{
	const struct candidate *voter = find_candidate(c, n, key);

	for (size_t i = 0; i < n; i++)
		if (fitness_of(w, &c[i], voter, c, n) != FIT_NOT)
			return true;
	return false;
}

uint32_t second_opinion_choose(const struct watch *w, int index, uint64_t monitor_hash,
	const struct candidate *c, size_t n)
{
	const struct candidate *voter = find_candidate(c, n, w->opinions->item[index].voter);
	const struct candidate *best = NULL;
	uint64_t salt = monitor_hash + (uint64_t)w->opinions->first_round;
	enum fitness best_fitness = FIT_NOT;

	for (size_t i = 0; i < n; i++) {
		enum fitness fitness = fitness_of(w, &c[i], voter, c, n);

		/* One probe must not overrule two seats. */
		if (fitness == FIT_NOT || fitness < best_fitness ||
			find_opinion_by_probe(w->opinions, c[i].key) >= 0)
			continue;
		if (!best || fitness > best_fitness ||
			assign_is_heavier(salt, c[i].hash, best->hash))
			best = &c[i];
		best_fitness = fitness;
	}
	return best ? best->key : 0;
}

int second_opinion_record_result(
	struct watch *w, uint32_t key, int64_t first_round, const struct vote *vote, int64_t now_ms)
{
	int i = w->opinions ? find_opinion_by_probe(w->opinions, key) : -1;

	if (i < 0 || first_round != w->opinions->first_round ||
		vote->revision != w->rule.revision ||
		second_opinion_state(w, i, now_ms) != OPINION_PENDING)
		return -1;
	w->opinions->item[i].vote = watch_admit(w, vote, now_ms);
	return i;
}

/* ---- evidence for a quarantine */

int64_t second_opinion_lapses_at(const struct watch *w, int index)
{
	int64_t interval_ms = min_i64(w->rule.interval_ms, QUARANTINE_INTERVAL_MAX_MS);

	return second_opinion_deadline(w, index) +
	       (QUARANTINE_ROUNDS + QUARANTINE_RELEASE_ROUNDS) * interval_ms;
}

enum stance second_opinion_stance(const struct watch *w, int index, int64_t now_ms)
{
	const struct second_opinion *o = &w->opinions->item[index];
	enum opinion_state state = second_opinion_state(w, index, now_ms);

	if (!w->down || w->confirmed_first != w->opinions->first_round)
		return STANCE_NONE;
	if (o->vote.revision != w->rule.revision || now_ms >= second_opinion_lapses_at(w, index))
		return STANCE_NONE;
	/* A probe that has got a seat meanwhile is judged by its votes. */
	if (watch_find(w, o->key) >= 0)
		return STANCE_NONE;
	if (state == OPINION_OVERRULES)
		return STANCE_DISSENTS;
	return state == OPINION_CONFIRMS ? STANCE_AGREES : STANCE_NONE;
}

/* ---- the burst */

/* The index of the opinion about SEAT in the running burst, or -1. */
static int find_opinion_by_seat(const struct watch *w, int seat)
{
	if (!w->opinions || w->opinions->first_round != w->burst.first_round)
		return -1;
	for (int i = 0; i < w->opinions->n; i++) {
		int voter = watch_find(w, w->opinions->item[i].voter);
		if (voter >= 0 && w->voter[voter].seat == seat)
			return i;
	}
	return -1;
}

enum opinion_state second_opinion_of_seat(const struct watch *w, int seat, int64_t now_ms)
{
	int i = find_opinion_by_seat(w, seat);

	return i < 0 ? OPINION_UNASKED : second_opinion_state(w, i, now_ms);
}

void second_opinion_request(struct watch *w, struct evaluation *s, const uint32_t voters[SEATS_MAX])
{
	struct second_opinions *all = w->opinions;

	if (all->first_round != w->burst.first_round)
		all->n = 0;
	all->first_round = w->burst.first_round;
	int first = all->n;
	for (int seat = 0; seat < SEATS_MAX && all->n < SEATS_MAX; seat++)
		if (voters[seat] != 0 && find_opinion_by_seat(w, seat) < 0)
			all->item[all->n++] = (struct second_opinion){
				.voter = voters[seat], .asked_at_ms = s->now_ms};
	if (all->n > first)
		evaluation_act(s, WATCH_ASK_OPINIONS)->first_opinion = first;
}
