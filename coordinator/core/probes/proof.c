// SPDX-License-Identifier: MIT
#include "coordinator/core/probes/proof.h"

#include "coordinator/core/outage/dispute.h"
#include "coordinator/core/watch.h"

struct proof_rule proof_rule_of(const struct quorum_policy *policy, int seats)
{
	return (struct proof_rule){
		.seats = (uint8_t)seats,
		.down_kind = (uint8_t)policy->down.kind,
		.down = (uint8_t)policy->down.value,
		.up_kind = (uint8_t)policy->up.kind,
		.up = (uint8_t)policy->up.value,
	};
}

enum proof proof_of_vote(const struct vote *vote)
{
	if (vote->verdict == VERDICT_NONE)
		return vote->reason == REASON_INTERNAL_POLICY ? PROOF_BLOCKED : PROOF_NONE;
	if (vote->verdict != VERDICT_DOWN)
		return PROOF_REACHED;
	return dispute_is_path_error(vote) ? PROOF_BLOCKED : PROOF_NONE;
}

unsigned proof_seats(const struct watch *w, enum proof proof)
{
	unsigned equal = 0, better = 0;

	for (int i = 0; i < w->n_voters; i++) {
		const struct watch_voter *v = &w->voter[i];
		if (v->excluded == EXCLUDED_REPLACED)
			continue;
		equal |= (unsigned)(v->proof == proof) << v->seat;
		better |= (unsigned)(v->proof > proof) << v->seat;
	}
	return equal & ~better;
}

static bool has_proof(const struct watch *w)
{
	return w->rule.proof.was_reached || proof_seats(w, PROOF_REACHED) != 0;
}

unsigned proof_seats_set_aside(const struct watch *w)
{
	if (w->rule.proof.seats == 0 || w->rule.proof.suspended || !has_proof(w))
		return 0;
	return proof_seats(w, PROOF_BLOCKED);
}

bool proof_all_seats_count(const struct watch *w)
{
	/*
	 * Comparing the numbers of seats is enough, unless reserved empty seats may have replaced
	 * those that are set aside.
	 */
	return w->rule.proof.awaited > 0 ? proof_seats_set_aside(w) == 0
					 : w->rule.quorum.seats >= w->rule.proof.seats;
}

static void update_exclusion(struct watch_voter *v, bool is_aside)
{
	if (is_aside && v->excluded == EXCLUDED_NOT)
		v->excluded = EXCLUDED_UNPROVEN;
	if (is_aside) {
		v->last_counted = (struct vote){0};
		v->last_failing = SEVERITY_NONE;
	} else if (v->excluded == EXCLUDED_UNPROVEN) {
		v->excluded = EXCLUDED_NOT;
		/*
		 * Failures from the time when the seat did not count must not backdate an outage.
		 */
		v->failing.first_ms = v->failing.last_ms;
	}
}

void proof_apply(struct watch *w)
{
	const struct proof_rule *rule = &w->rule.proof;
	const struct quorum_policy policy = {.down = {(enum share_kind)rule->down_kind, rule->down},
		.up = {(enum share_kind)rule->up_kind, rule->up}};
	unsigned aside = proof_seats_set_aside(w);

	if (rule->seats == 0)
		return;
	for (int i = 0; i < w->n_voters; i++)
		update_exclusion(&w->voter[i], aside >> w->voter[i].seat & 1);
	/* A configured quorum that exceeds the remaining seats is reduced to their number. */
	(void)quorum_resolve(&policy, rule->seats - __builtin_popcount(aside), &w->rule.quorum);
	quorum_reserve(&policy, rule->awaited, &w->rule.quorum);
}

void proof_set(struct watch *w, int index, enum proof proof)
{
	w->voter[index].proof = proof;
}

void proof_record_vote(struct watch *w, struct watch_voter *v, const struct vote *vote)
{
	/* A probe in quarantine could otherwise set the other seats aside with a false success. */
	if (v->proof == PROOF_REACHED ||
		(v->excluded != EXCLUDED_NOT && v->excluded != EXCLUDED_UNPROVEN))
		return;
	enum proof proof = proof_of_vote(vote);
	if (proof == v->proof || (proof == PROOF_NONE && vote->verdict == VERDICT_NONE))
		return;
	v->proof = proof;
	proof_apply(w);
}

bool proof_is_awaited(const struct watch *w)
{
	if (w->rule.proof.seats == 0 || w->rule.proof.suspended || has_proof(w))
		return false;
	for (int i = 0; i < w->n_voters; i++) {
		const struct watch_voter *v = &w->voter[i];
		if (v->proof != PROOF_NONE || v->excluded != EXCLUDED_NOT ||
			v->suspect != SUSPECT_NOT)
			continue;
		if (!v->scheduled.present || v->scheduled.revision != w->rule.revision)
			return true;
	}
	return false;
}
