// SPDX-License-Identifier: MIT
#include "coordinator/core/availability/rehearsal.h"

#include "quorate/minmax.h"

/*
 * How far a replayed burst and the recorded one may be apart. It equals ROUND_SLACK_MS, the time
 * allowed for delivery.
 */
#define BURST_SLACK_MS 2000

struct replay {
	const struct rehearsal_vote *votes;
	size_t n, at; /* `at`: index of the next vote */
	struct watch *w;
	int64_t heard_at_ms[VOTERS_MAX];
	struct unusual_voter unusual[VOTERS_MAX];
	int64_t now_ms, next_ms;
	/* The recorded round that supplies the first round of the running burst; 0: none. */
	int64_t recorded_first;
	struct rehearsal_alert open[ALERT_VOTED_COUNT]; /* opened_at_ms is 0 when it is not open */
	rehearsal_fn fn;
	void *arg;
};

/* ---- alerts */

static void end_alert(struct replay *s, enum alert_kind kind, int64_t closed_at_ms, bool promoted)
{
	struct rehearsal_alert *alert = &s->open[kind];

	if (alert->opened_at_ms == 0)
		return;
	alert->closed_at_ms = closed_at_ms;
	alert->promoted = promoted;
	s->fn(s->arg, alert);
	alert->opened_at_ms = 0;
}

static void apply_alert_action(struct replay *s, const struct watch_action *a)
{
	struct rehearsal_alert *alert = &s->open[a->kind];

	if (a->type == WATCH_CLOSE) {
		end_alert(s, a->kind, s->now_ms, a->promoted);
		return;
	}
	if (a->type == WATCH_OPEN)
		*alert = (struct rehearsal_alert){
			.kind = a->kind,
			.reason = a->reason,
			.started_at_ms = a->started_at_ms,
			.opened_at_ms = s->now_ms,
			.rounds = a->rounds,
		};
	if (a->severity > alert->severity)
		alert->severity = a->severity;
}

/* ---- bursts */

/* The first round of a burst with at least ROUNDS rounds that was really run at about this time; 0:
 * there is none. */
static int64_t recorded_burst(const struct replay *s, int rounds)
{
	const struct watch_rule *rule = &s->w->rule;
	int64_t staggered_ms = (int64_t)rounds * s->w->n_voters * s->w->burst.stagger_ms;
	int64_t until_ms = s->now_ms + rounds * rule->gap_ms + staggered_ms + BURST_SLACK_MS;
	int64_t first = 0, last = 0;

	for (size_t i = s->at; i < s->n; i++) {
		const struct rehearsal_vote *v = &s->votes[i];
		if (v->ended_at_ms > until_ms + rule->timeout_ms + BURST_SLACK_MS)
			break;
		if (v->round == 0 || v->started_at_ms < s->now_ms - BURST_SLACK_MS ||
			v->started_at_ms > until_ms)
			continue;
		first = first == 0 || v->round < first ? v->round : first;
		last = max_i64(v->round, last);
	}
	return last - first + 1 >= rounds ? first : 0;
}

/* Matches the ordered burst with a recorded one. Denies it and returns false if there is none. */
static bool order_burst(struct replay *s, int rounds)
{
	s->recorded_first = recorded_burst(s, rounds);
	if (s->recorded_first == 0)
		watch_deny_burst(s->w, s->now_ms);
	return s->recorded_first != 0;
}

static void evaluate(struct replay *s)
{
	struct watch_actions actions = {.n = 0};
	bool again = false;

	s->next_ms = watch_tick(s->w, s->now_ms, &actions);
	for (int i = 0; i < actions.n; i++) {
		const struct watch_action *a = &actions.item[i];
		if (a->type == WATCH_ORDER_BURST)
			again = !order_burst(s, a->rounds);
		else if (a->type == WATCH_OPEN || a->type == WATCH_CHANGE || a->type == WATCH_CLOSE)
			apply_alert_action(s, a);
	}
	/*
	 * This recurses only once, since a denied burst is not ordered again at the same instant.
	 */
	if (again)
		evaluate(s);
}

/*
 * Translates the number of a recorded round into one of the running burst. Without a burst the
 * round counts as a scheduled check, unless it was throttled.
 */
static int64_t translate_round(const struct replay *s, int64_t recorded, const struct vote *vote)
{
	const struct burst *b = &s->w->burst;

	if (recorded == 0)
		return 0;
	if (b->goal == BURST_NONE)
		return vote_is_throttled(vote) ? -1 : 0;
	return b->first_round + recorded - s->recorded_first;
}

/* ---- votes */

/*
 * Gives a new KEY the place in SEAT that is free, or whose probe has been silent for longest.
 * Returns its place.
 */
static int seat_probe(struct replay *s, uint32_t key, int seat)
{
	int place = watch_find(s->w, key);

	if (place < 0) {
		for (int i = 0; i < s->w->n_voters; i++)
			if (s->w->voter[i].seat == seat &&
				(place < 0 || s->heard_at_ms[i] < s->heard_at_ms[place]))
				place = i;
		/* Keep the proof, because all probes of a seat are in one failure domain. */
		enum proof proof = s->w->voter[place].proof;
		watch_seat(s->w, place, seat, key);
		proof_set(s->w, place, proof);
		proof_apply(s->w);
		s->unusual[place] = (struct unusual_voter){0};
	}
	s->heard_at_ms[place] = s->now_ms;
	return place;
}

static void replay_vote(struct replay *s, const struct rehearsal_vote *v)
{
	struct vote vote = {
		.verdict = v->verdict,
		.reason = v->reason,
		.refusal = v->refusal,
		.started_at_ms = v->started_at_ms,
		.ended_at_ms = v->ended_at_ms,
	};

	for (int t = 0; t < THRESHOLD_COUNT; t++)
		vote.severity[t] = v->severity[t];
	unusual_evaluate(&s->unusual[seat_probe(s, v->key, v->seat)], s->w, &v->sample,
		v->round == 0, &vote);
	if (watch_take(s->w, v->key, translate_round(s, v->round, &vote), &vote, s->now_ms))
		watch_record_certificate(s->w, v->key, &vote, v->certificate);
}

static void replay_until(struct replay *s, int64_t end_ms)
{
	for (;;) {
		int64_t vote_ms = s->at < s->n ? s->votes[s->at].ended_at_ms : INT64_MAX;
		int64_t at_ms = min_i64(vote_ms, s->next_ms);
		if (at_ms > end_ms)
			return;
		s->now_ms = max_i64(at_ms, s->now_ms);
		if (vote_ms <= s->next_ms)
			replay_vote(s, &s->votes[s->at++]);
		evaluate(s);
	}
}

void rehearsal_play(const struct watch_rule *rule, int per_seat, const struct rehearsal_vote *votes,
	size_t n, int64_t end_ms, rehearsal_fn fn, void *arg)
{
	alignas(struct watch) unsigned char memory[WATCH_SIZE(VOTERS_MAX)];
	struct replay s = {.votes = votes,
		.n = n,
		.w = (struct watch *)memory,
		.next_ms = INT64_MAX,
		.fn = fn,
		.arg = arg};
	struct watch_rule own = *rule;

	own.revision = 0; /* the votes have revision 0, too */
	watch_init(s.w, &own, rule->quorum.seats * per_seat);
	for (int i = 0; i < s.w->n_voters; i++)
		s.w->voter[i].seat = i / per_seat;
	replay_until(&s, end_ms);
	for (enum alert_kind kind = 0; kind < ALERT_VOTED_COUNT; kind++)
		end_alert(&s, kind, INT64_MAX, false);
}
