// SPDX-License-Identifier: MIT
/*
 * Excludes seats that have never reached the target, for example because of a firewall. A seat is
 * *proven* once it has reached the target. Pure.
 *
 * While some seat of a watch is proven, each seat that is not, and that has reported an error of a
 * path, a resolver or a firewall (dispute_is_path_error()) or a refusal by its probe's policy, is
 * SET ASIDE: it does not vote, and the quorum is computed from the policy for the remaining seats.
 * Its voters go on checking, and the seat counts from its first proof on.
 *
 * - A check that succeeds is a proof, which is never lost while the target stays the same. Any
 *   other failure, such as a 5xx, counts but proves nothing: a proxy in front of the target gives
 *   it to banned probes too.
 * - Until some failure domain is proven, all seats count, so a target that is down from the start
 *   alerts. While the proven domains are silent or have no seat, and the others fail, the monitor
 *   is undetermined.
 * - A seat that has reported nothing counts, as an absent one.
 *
 * The watch knows only its present voters. The caller remembers proofs by failure domain, and
 * restores them with proof_set().
 */
#ifndef QUORATE_CORE_PROOF_H
#define QUORATE_CORE_PROOF_H

#include "coordinator/core/quorum.h"

struct watch;
struct watch_voter;

/* Whether a voter has reached the target, or has been blocked. */
enum proof { PROOF_NONE, PROOF_BLOCKED, PROOF_REACHED };

/* What is needed to resolve the policy for fewer seats. All zero: no seat is ever set aside. */
struct proof_rule {
	uint8_t seats;   /* including those that are set aside */
	uint8_t awaited; /* seats whose probes have not joined yet; see quorum_reserve() */
	/* The kind and value of the policy's `down` and `up`. */
	uint8_t down_kind, down, up_kind, up;
	/* Some failure domain has reached the target, even if it has no seat now. */
	bool was_reached;
	bool suspended; /* the earlier proofs are not known yet, so all seats count */
};

struct proof_rule proof_rule_of(const struct quorum_policy *policy, int seats);
/* What VOTE proves. Pass it as the probe reported it, before `counts_as: down` is applied. */
enum proof proof_of_vote(const struct vote *vote);

/* Sets the proof of voter INDEX. Call proof_apply() afterwards. */
void proof_set(struct watch *w, int index, enum proof proof);
/*
 * Sets seats aside or lets them count, and resolves w->rule.quorum. The watch calls this whenever
 * it changes a voter.
 */
void proof_apply(struct watch *w);
/* Updates the proof of voter V from VOTE. */
void proof_record_vote(struct watch *w, struct watch_voter *v, const struct vote *vote);

/* A bit for each seat whose best proof is PROOF. Voters that were replaced are ignored. */
unsigned proof_seats(const struct watch *w, enum proof proof);
/* A bit for each seat that is set aside. */
unsigned proof_seats_set_aside(const struct watch *w);
/* Whether no seat is set aside; usually faster than proof_seats_set_aside(). */
bool proof_all_seats_count(const struct watch *w);
/*
 * Whether no seat is proven, and the first result of some voter could still set the failing seats
 * aside.
 */
bool proof_is_awaited(const struct watch *w);

#endif
