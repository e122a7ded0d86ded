// SPDX-License-Identifier: MIT
/*
 * Keeps missing votes from closing an alert. While an alert is open, a silent voter counts with its
 * last valid vote. Only votes that support the alert are remembered in this way: a recovery needs
 * fresh votes.
 */
#include "coordinator/core/watch_internal.h"

bool fate_is_valid_vote(enum fate fate)
{
	return fate == FATE_COUNTED || fate == FATE_SAME_SEAT || fate == FATE_OUTVOTED;
}

void remembered_record_votes(struct watch *w, const struct evaluation *s)
{
	for (int i = 0; i < w->n_voters; i++) {
		struct watch_voter *v = &w->voter[i];
		if (fate_is_valid_vote(s->fate[i]))
			v->last_counted = s->ballot[i].vote;
		if (v->excluded != EXCLUDED_QUARANTINE && v->excluded != EXCLUDED_REPLACED &&
			v->excluded != EXCLUDED_UNPROVEN)
			continue;
		/* An excluded voter's earlier votes are suspect too. */
		v->last_counted = (struct vote){0};
		v->last_failing = SEVERITY_NONE;
	}
}

void watch_restore_vote(
	struct watch *w, uint32_t key, const struct vote *vote, enum severity failing)
{
	int i = watch_find(w, key);

	if (i < 0 || (w->voter[i].last_counted.present &&
			     w->voter[i].last_counted.started_at_ms > vote->started_at_ms))
		return;
	w->voter[i].last_counted = *vote;
	w->voter[i].last_failing = failing;
}

/* ---- counting silent voters */

/*
 * Writes the remembered vote of V, in the form that an alert of KIND counts, to VOTE. Returns
 * whether it supports the alert.
 */
static bool recall_supporting_vote(
	const struct watch_voter *v, enum alert_kind kind, struct vote *vote)
{
	*vote = v->last_counted;
	if (kind == ALERT_DOWN)
		return vote->verdict == VERDICT_DOWN;
	if (kind != ALERT_FAILURES)
		return vote->severity[kind - ALERT_SLOW] >= SEVERITY_WARNING;
	vote->severity[0] = (uint8_t)v->last_failing;
	return v->last_failing >= SEVERITY_WARNING;
}

/*
 * Copies BALLOTS to MERGED, and gives the voters that are silent according to FATES their last
 * votes. OUTWEIGHED means that the seats which say the opposite now would be enough to raise the
 * alert. In that case votes older than REMEMBERED_MS do not count. Otherwise an alert raised by few
 * seats would stay open for ever if their probes never come back.
 */
static void add_remembered_votes(const struct watch *w, const struct quorum_view *view,
	enum alert_kind kind, const struct ballot *ballots, const enum fate *fates, bool outweighed,
	struct ballot merged[VOTERS_MAX])
{
	struct vote vote;

	for (int i = 0; i < w->n_voters; i++) {
		merged[i] = ballots[i];
		if (fate_is_valid_vote(fates[i]) ||
			!recall_supporting_vote(&w->voter[i], kind, &vote) ||
			(outweighed && vote.ended_at_ms + REMEMBERED_MS < view->now_ms))
			continue;
		vote.revision = view->revision;
		vote.ended_at_ms = view->now_ms;
		merged[i].excluded = EXCLUDED_NOT;
		merged[i].vote = vote;
	}
}

/* The number of seats that say down when silent voters count with their last votes. */
static int count_down_seats(const struct watch *w, const struct quorum_view *view,
	const struct ballot *ballots, const enum fate *fates, const struct tally *tally)
{
	bool outweighed = tally->up + tally->warning >= w->rule.quorum.down;
	struct ballot merged[VOTERS_MAX];
	struct tally all;

	add_remembered_votes(w, view, ALERT_DOWN, ballots, fates, outweighed, merged);
	quorum_count(&w->rule.quorum, view, merged, w->n_voters, NULL, &all);
	return all.down;
}

int remembered_count_down_seats(const struct watch *w, const struct evaluation *s)
{
	struct quorum_view view = watch_view(w, s->now_ms);

	return count_down_seats(w, &view, s->ballot, s->fate, &s->tally);
}

enum decision remembered_decide(const struct watch *w, const struct quorum_view *view,
	const struct ballot *ballots, const enum fate *fates, const struct tally *tally)
{
	enum decision decision = quorum_decide(&w->rule.quorum, tally);

	if (!w->down || decision == DECISION_DOWN || decision == DECISION_UNDETERMINED)
		return decision;
	return count_down_seats(w, view, ballots, fates, tally) >= w->rule.quorum.down
		       ? DECISION_UNDETERMINED
		       : decision;
}

/* ---- thresholds and failures */

/* Whether as many seats as are needed to raise the alert say that threshold T is not crossed. */
static bool is_outweighed(const struct watch *w, const struct quorum_view *view,
	const struct ballot *ballots, enum threshold t)
{
	struct quorum_rule rule = w->rule.quorum;
	bool clear;

	if (rule.up < rule.down)
		rule.up = rule.down;
	quorum_threshold(&rule, view, ballots, w->n_voters, t, &clear);
	return clear;
}

struct alert_signal remembered_signal(const struct watch *w, int64_t now_ms, enum alert_kind kind,
	const struct ballot *ballots, const enum fate *fates)
{
	enum threshold t = kind == ALERT_FAILURES ? 0 : (enum threshold)(kind - ALERT_SLOW);
	const struct alert_slot *slot = &w->slot[kind];
	struct quorum_view view = watch_view(w, now_ms);
	struct ballot merged[VOTERS_MAX];
	struct alert_signal signal = {0};
	bool clear;

	signal.severity =
		quorum_threshold(&w->rule.quorum, &view, ballots, w->n_voters, t, &signal.clear);
	if (!slot->open)
		return signal;
	add_remembered_votes(
		w, &view, kind, ballots, fates, is_outweighed(w, &view, ballots, t), merged);
	enum severity all =
		quorum_threshold(&w->rule.quorum, &view, merged, w->n_voters, t, &clear);
	if (!clear)
		signal.clear = false;
	if (all > slot->severity) /* remembered votes never make an alert worse */
		all = slot->severity;
	if (all > signal.severity)
		signal.severity = all;
	return signal;
}
