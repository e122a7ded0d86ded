// SPDX-License-Identifier: MIT
#include "coordinator/core/second_opinion.h"

#include "coordinator/core/quarantine.h"
#include "coordinator/core/watch_internal.h"

const char *const opinion_state_names[] = {
	"unasked", "pending", "silent", "confirms", "overrules", NULL};

/* ---- one opinion */

/* If no probe was asked, the next evaluation finds that out: the caller asks after this one. */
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
	if (!o->vote.present || o->vote.verdict == VERDICT_NONE)
		return OPINION_SILENT;
	return o->vote.verdict == VERDICT_DOWN ? OPINION_CONFIRMS : OPINION_OVERRULES;
}

/* The index of the opinion that probe KEY was asked for, or -1. */
static int find_asked(const struct second_opinions *all, uint32_t key)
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

static bool may_review(
	const struct watch *w, const struct candidate *c, const struct candidate *voter)
{
	return voter && c->domain == voter->domain && c->available && !c->barred &&
	       watch_find(w, c->key) < 0;
}

bool second_opinion_is_possible(
	const struct watch *w, uint32_t key, const struct candidate *c, size_t n)
{
	const struct candidate *voter = find_candidate(c, n, key);

	for (size_t i = 0; i < n; i++)
		if (may_review(w, &c[i], voter))
			return true;
	return false;
}

uint32_t second_opinion_choose(const struct watch *w, int index, uint64_t monitor_hash,
	const struct candidate *c, size_t n)
{
	const struct candidate *voter = find_candidate(c, n, w->opinions->item[index].voter);
	const struct candidate *best = NULL;
	uint64_t salt = monitor_hash + (uint64_t)w->opinions->first_round;

	for (size_t i = 0; i < n; i++) {
		/* Seats can share a region, but one probe must not overrule two of them. */
		if (!may_review(w, &c[i], voter) || find_asked(w->opinions, c[i].key) >= 0)
			continue;
		if (!best || assign_is_heavier(salt, c[i].hash, best->hash))
			best = &c[i];
	}
	return best ? best->key : 0;
}

int second_opinion_take(
	struct watch *w, uint32_t key, int64_t first_round, const struct vote *vote, int64_t now_ms)
{
	int i = w->opinions ? find_asked(w->opinions, key) : -1;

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
	int64_t interval_ms = w->rule.interval_ms < QUARANTINE_INTERVAL_MAX_MS
				      ? w->rule.interval_ms
				      : QUARANTINE_INTERVAL_MAX_MS;

	return second_opinion_deadline(w, index) +
	       (QUARANTINE_ROUNDS + QUARANTINE_CALM_ROUNDS) * interval_ms;
}

enum stance second_opinion_stance(const struct watch *w, int index, int64_t now_ms)
{
	const struct second_opinion *o = &w->opinions->item[index];
	enum opinion_state state = second_opinion_state(w, index, now_ms);

	/* A probe that has got a seat meanwhile is judged by its votes. */
	if (!w->down || w->confirmed_first != w->opinions->first_round ||
		o->vote.revision != w->rule.revision || watch_find(w, o->key) >= 0 ||
		now_ms >= second_opinion_lapses_at(w, index))
		return STANCE_NONE;
	if (state == OPINION_OVERRULES)
		return STANCE_DISSENTS;
	return state == OPINION_CONFIRMS ? STANCE_AGREES : STANCE_NONE;
}

/* ---- the burst */

/* What the seats say by their newest votes in the running burst. */
struct dispute {
	uint32_t says_down[SEATS_MAX]; /* the key of a voter for which the seat does; otherwise 0 */
	bool awaited[SEATS_MAX];       /* a result of the last round may still arrive */
};

/* Returns whether the burst is disputed. */
static bool find_dispute(const struct watch *w, int64_t now_ms, struct dispute *d)
{
	struct quorum_view view = {w->rule.revision, now_ms, INT64_MAX / 2};
	int last = w->burst.rounds - 1;
	struct ballot ballots[VOTERS_MAX];
	enum fate fates[VOTERS_MAX];
	struct tally tally;

	*d = (struct dispute){0};
	watch_ballots(w, w->burst.first_round + last, ballots);
	for (int i = 0; i < w->n_voters; i++) {
		struct ballot *b = &ballots[i];
		d->awaited[b->seat] |= !b->vote.present && b->excluded == EXCLUDED_NOT &&
				       now_ms < burst_deadline(w, last);
		for (int r = last - 1; r >= 0 && !b->vote.present; r--)
			b->vote = w->voter[i].round[r];
	}
	quorum_count(&w->rule.quorum, &view, ballots, w->n_voters, fates, &tally);
	for (int i = 0; i < w->n_voters; i++)
		if (fates[i] == FATE_COUNTED && ballots[i].vote.verdict == VERDICT_DOWN)
			d->says_down[ballots[i].seat] = w->voter[i].key;
	return tally.down >= w->rule.quorum.down && tally.up + tally.warning > 0;
}

/* The index of the opinion about SEAT, or -1. */
static int find_seat(const struct watch *w, int seat)
{
	for (int i = 0; i < w->opinions->n; i++) {
		int voter = watch_find(w, w->opinions->item[i].voter);
		if (voter >= 0 && w->voter[voter].seat == seat)
			return i;
	}
	return -1;
}

static void want_opinions(struct watch *w, struct evaluation *s, const struct dispute *d)
{
	struct second_opinions *all = w->opinions;

	if (all->first_round != w->burst.first_round)
		all->n = 0;
	all->first_round = w->burst.first_round;
	int first = all->n;
	for (int seat = 0; seat < w->rule.quorum.seats && all->n < SEATS_MAX; seat++)
		if (d->says_down[seat] != 0 && find_seat(w, seat) < 0)
			all->item[all->n++] = (struct second_opinion){
				.voter = d->says_down[seat], .asked_at_ms = s->now_ms};
	if (all->n > first)
		evaluation_act(s, WATCH_ASK_OPINIONS)->first_opinion = first;
}

/* A seat whose check is still running may yet replace one that was overruled. Otherwise a slow
 * failure could be left out of every confirmation. */
static enum burst_outcome weigh(const struct watch *w, const struct dispute *d, int64_t now_ms)
{
	int standing = 0, open = 0;

	for (int seat = 0; seat < w->rule.quorum.seats; seat++) {
		int i = find_seat(w, seat);
		enum opinion_state state =
			i < 0 ? OPINION_UNASKED : second_opinion_state(w, i, now_ms);
		if (state == OPINION_OVERRULES)
			continue;
		if (d->says_down[seat] == 0)
			open += d->awaited[seat];
		else if (state == OPINION_PENDING)
			open++;
		else
			standing++;
	}
	if (standing >= w->rule.quorum.down)
		return BURST_CONFIRMED;
	return standing + open >= w->rule.quorum.down ? BURST_GOING_ON : BURST_FAILED;
}

/* The opinions are wanted no earlier than this, so that they and the last votes are about the same moment. */
static int64_t last_round_at(const struct watch *w)
{
	return w->burst.started_at_ms + (w->burst.rounds - 1) * w->rule.gap_ms;
}

enum burst_outcome second_opinion_review(
	struct watch *w, struct evaluation *s, enum burst_outcome outcome)
{
	struct dispute d;

	if (outcome == BURST_FAILED ||
		(outcome == BURST_GOING_ON && s->now_ms < last_round_at(w)) ||
		!find_dispute(w, s->now_ms, &d))
		return outcome;
	want_opinions(w, s, &d);
	if (outcome == BURST_GOING_ON)
		return outcome;
	outcome = weigh(w, &d, s->now_ms);
	w->opinions->overruled |= outcome == BURST_FAILED;
	return outcome;
}

void second_opinion_follow(struct watch *w, const struct evaluation *s)
{
	if (w->down || s->decision != DECISION_DOWN)
		w->opinions->overruled = false;
}

void second_opinion_wake(const struct watch *w, int64_t now_ms, int64_t *next_ms)
{
	wake_at(last_round_at(w), now_ms, next_ms);
	for (int i = 0; i < w->opinions->n; i++)
		if (!w->opinions->item[i].vote.present)
			wake_at(second_opinion_deadline(w, i), now_ms, next_ms);
}
