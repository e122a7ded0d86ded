// SPDX-License-Identifier: MIT
#include "coordinator/core/outage/shared_fault.h"

#include "coordinator/core/outage/dispute.h"
#include "coordinator/core/watch_internal.h"

static unsigned place_id(const struct watch_voter *v, enum shared_place place)
{
	return place == SHARED_HOST ? v->host : v->provider;
}

/* A voter that its own seat outvotes says nothing about that seat. */
static bool agrees_with_seat(enum fate fate)
{
	return fate == FATE_COUNTED || fate == FATE_SAME_SEAT;
}

/*
 * Whether the failures are confined to the place of FAULT, and a voter elsewhere reaches the
 * target.
 */
static bool is_confined(const struct watch *w, const struct ballot *ballots, const enum fate *fates,
	struct shared_fault fault)
{
	unsigned number = place_id(&w->voter[fault.voter], fault.place);
	bool works_elsewhere = false;

	for (int i = 0; i < w->n_voters; i++) {
		if (!agrees_with_seat(fates[i]) || place_id(&w->voter[i], fault.place) == number)
			continue;
		if (ballots[i].vote.verdict == VERDICT_DOWN)
			return false;
		works_elsewhere = true;
	}
	return number != 0 && works_elsewhere;
}

struct shared_fault shared_fault_of(
	const struct watch *w, const struct ballot *ballots, const enum fate *fates)
{
	const struct shared_fault none = {SHARED_NOTHING, -1};
	int seats = 0, voter = -1;

	for (int i = 0; w->rule.waits_for_shared && i < w->n_voters; i++) {
		if (!agrees_with_seat(fates[i]) || ballots[i].vote.verdict != VERDICT_DOWN)
			continue;
		if (!dispute_is_path_error(&ballots[i].vote))
			return none;
		seats += fates[i] == FATE_COUNTED;
		voter = i;
	}
	if (voter < 0 || seats < w->rule.quorum.down)
		return none;
	for (enum shared_place place = SHARED_HOST; place <= SHARED_PROVIDER; place++)
		if (is_confined(w, ballots, fates, (struct shared_fault){place, voter}))
			return (struct shared_fault){place, voter};
	return none;
}

struct shared_fault shared_fault_now(const struct watch *w, int64_t now_ms)
{
	struct ballot ballots[VOTERS_MAX];
	enum fate fates[VOTERS_MAX];
	struct tally tally;

	watch_ballots(w, 0, ballots);
	(void)watch_explain(w, now_ms, fates, &tally);
	return shared_fault_of(w, ballots, fates);
}

/* ---- the regional alert */

void shared_fault_restore(struct watch *w)
{
	w->shared.is_reported = w->shared.informs_only = true;
}

void shared_fault_report(struct watch *w, struct evaluation *s, bool was_open)
{
	const struct alert_slot *slot = &w->slot[ALERT_REGIONAL];

	if (!slot->open)
		w->shared.is_reported = w->shared.informs_only = false;
	if (!slot->open || !w->shared.has_held || w->shared.is_reported)
		return;
	w->shared.is_reported = w->shared.informs_only = true;
	if (!was_open)
		return;
	struct watch_action *action = evaluation_act(s, WATCH_CHANGE);
	action->kind = ALERT_REGIONAL;
	action->severity = slot->severity;
	action->reason = alerting_reason(w, s, true);
}
