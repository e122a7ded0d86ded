// SPDX-License-Identifier: MIT
/*
 * The quorum rule. Pure: takes votes and an instant, returns a decision, and says for each vote
 * whether it counted.
 *
 *   DOWN          down  >= q
 *   UP            otherwise, if up + warning >= u   (DEGRADED if warning + down >= q)
 *   UNDETERMINED  otherwise
 *
 * These are numbers of SEATS, not of probes or answers. q and u depend only on the policy and the
 * number of seats, never on how many answers arrived.
 *
 * A seat gives the answer on which more than half of its voters agree with fresh votes. Voters that
 * were replaced are not counted. Without such a majority the seat is split (fresh votes disagree)
 * or absent (too few fresh votes). Up and warning both say that the target works: a seat with both
 * says up, or warning if more than half of its voters say warning.
 */
#ifndef QUORATE_CORE_QUORUM_H
#define QUORATE_CORE_QUORUM_H

#include "quorate/limits.h"
#include "quorate/monitor.h"
#include "quorate/reason.h"
#include "quorate/verdict.h"

#include <stdint.h>

/* Whether the status of a response rejects the probe, whatever the state of the target: 403, 429. */
enum refusal { REFUSAL_NONE, REFUSAL_FORBIDDEN, REFUSAL_RATE };
static inline enum refusal refusal_of_status(int64_t status)
{
	return status == 403 ? REFUSAL_FORBIDDEN : status == 429 ? REFUSAL_RATE : REFUSAL_NONE;
}

/* A voter's newest result for one monitor, on the coordinator's monotonic clock. */
struct vote {
	bool present : 1;
	bool unusual : 1; /* it crosses the threshold `slow` only by a learned limit, see unusual.h */
	unsigned refusal : 2;     /* enum refusal */
	unsigned lost_tenths : 4; /* of its packets, see packet_loss.h */
	uint8_t verdict;          /* enum verdict; NONE (the probe could not check) never counts */
	uint8_t reason;           /* enum reason */
	uint8_t severity[THRESHOLD_COUNT];
	int64_t started_at_ms, ended_at_ms;
	int64_t revision; /* revision of the monitor that was checked */
};

static_assert(REASON_COUNT <= UINT8_MAX, "a vote has one byte for its reason");

static inline bool vote_is_throttled(const struct vote *vote)
{
	return vote->verdict == VERDICT_DOWN && vote->refusal == REFUSAL_RATE;
}

static inline bool vote_is_ban(const struct vote *vote)
{
	return vote->verdict == VERDICT_DOWN &&
	       (vote->refusal != REFUSAL_NONE || vote->reason == REASON_HTTP_CHALLENGE);
}

/* Why the votes of a voter do not count, whatever they say. */
enum exclusion {
	EXCLUDED_NOT,
	EXCLUDED_SELF_TEST,
	EXCLUDED_CLOCK,
	EXCLUDED_OVERLOAD,
	EXCLUDED_QUARANTINE,
	/* In quarantine, and another probe has its seat: it only goes on checking. */
	EXCLUDED_REPLACED,
	EXCLUDED_INTERNAL,
	EXCLUDED_UNPROVEN /* its seat is set aside, see proof.h; the watch itself sets this */
};
extern const char *const exclusion_names[];

/* What became of a vote. Each voter's vote has exactly one fate. */
enum fate {
	FATE_COUNTED,   /* it gives its seat's answer */
	FATE_SAME_SEAT, /* it agrees with its seat, which counts only once */
	/* It is fresh, but its seat answers otherwise, is split, or has too few fresh votes. */
	FATE_OUTVOTED,
	FATE_STALE,    /* it is too old */
	FATE_ABSENT,   /* there is no vote */
	FATE_OUTDATED, /* it is about an earlier revision of the monitor */
	FATE_EXCLUDED, /* the voter is excluded, or its probe could not check */
	FATE_COUNT
};
/* counted same-seat outvoted stale absent outdated excluded */
extern const char *const fate_names[];

/* A voter with its vote, as the quorum sees it. Seats are numbered from 0. Seats that are set aside keep their
 * numbers, so a number may be n or more. */
struct ballot {
	int seat;
	enum exclusion excluded;
	struct vote vote;
};

struct quorum_rule {
	int seats, down, up; /* n, q and u */
};

/* The number of seats with each answer. The sum is n. */
struct tally {
	int down, up, warning, split, absent;
};

enum decision { DECISION_UNDETERMINED, DECISION_UP, DECISION_DEGRADED, DECISION_DOWN };
extern const char *const decision_names[];

/* Which votes are fresh: those about `revision` that ended at most fresh_ms ago. */
struct quorum_view {
	int64_t revision;
	int64_t now_ms;
	int64_t fresh_ms;
};

/*
 * Computes the RULE of POLICY for SEATS seats (limited to 1 … SEATS_MAX). Defaults: q =
 * floor(n/2)+1; u = floor((n-1)/4)+1, but 2 for n = 3. A percentage is rounded up, to at least 1.
 * Returns 0, or -1 when q or u would be larger than n. In that case RULE has n instead.
 */
MUST_CHECK int quorum_resolve(
	const struct quorum_policy *policy, int seats, struct quorum_rule *rule);
/* Like quorum_resolve(), for any number of SEATS from 1. Such a rule must not be passed to quorum_count(). */
int quorum_resolve_unlimited(
	const struct quorum_policy *policy, int seats, struct quorum_rule *rule);
/*
 * Restores the stated numbers of POLICY in the resolved RULE, as far as AWAITED more seats, whose probes have not joined yet, can
 * meet them. RULE gets the empty seats that this takes. Majorities and percentages stay those of the filled seats.
 */
void quorum_reserve(const struct quorum_policy *policy, int awaited, struct quorum_rule *rule);

/* Counts N ballots into TALLY, and writes the fate of each to FATES (N entries, may be NULL). Seats
 * without a voter are absent. */
void quorum_count(const struct quorum_rule *rule, const struct quorum_view *view,
	const struct ballot *ballots, int n, enum fate *fates, struct tally *tally);
enum decision quorum_decide(const struct quorum_rule *rule, const struct tally *tally);

/*
 * The severity that the quorum gives to threshold T: the highest one that at least q seats report,
 * or exceed. A seat reports what more than half of its voters report. *CLEAR is set when at least u
 * seats say "not crossed" and fewer than q say otherwise. A vote that says down does not say "not
 * crossed".
 */
enum severity quorum_threshold(const struct quorum_rule *rule, const struct quorum_view *view,
	const struct ballot *ballots, int n, enum threshold t, bool *clear);

#endif
