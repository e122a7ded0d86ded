// SPDX-License-Identifier: MIT
/*
 * Quarantine: the votes of a probe that contradicts the quorum do not count. Pure.
 *
 * The evidence is what a probe says about monitors on which the other probes have decided. It
 * counts once for each organization and network of targets, by the majority of the monitors there.
 * An organization disputes the probe when more than half of its networks contradict the probe
 * during QUARANTINE_ROUNDS of its longest interval (which counts as QUARANTINE_INTERVAL_MAX_MS at
 * most). The dispute ends after QUARANTINE_RELEASE_ROUNDS of agreement. The operator's canary
 * monitors count as an organization of their own.
 *
 * The votes of the probe do not count
 *
 * - anywhere, if the canaries dispute it in QUARANTINE_SOURCES_MIN networks; or if at least
 *   QUARANTINE_SOURCES_MIN organizations dispute it, in as many networks, and they are more than
 *   half of all organizations that it checks for;
 * - for one organization, if that organization disputes it in QUARANTINE_SOURCES_MIN networks.
 *
 * So no organization can silence a probe for others: it counts once, however many monitors it
 * has. A monitor never loses more than one seat in this way, nor more than (n - 1) / 3 of its
 * voters.
 */
#ifndef QUORATE_CORE_QUARANTINE_H
#define QUORATE_CORE_QUARANTINE_H

#include "quorate/limits.h"

#include <stddef.h>
#include <stdint.h>

/* With fewer networks or organizations, a broken path or a ban could quarantine a sound probe. */
#define QUARANTINE_SOURCES_MIN 3
/*
 * Intervals until a dispute begins, and until it ends. Fewer would react to transient faults. The
 * end takes longer, so that an unreliable probe does not return too easily.
 */
#define QUARANTINE_ROUNDS         3
#define QUARANTINE_RELEASE_ROUNDS 5
/* Keeps a monitor with a long interval from delaying a quarantine beyond 15 minutes. */
#define QUARANTINE_INTERVAL_MAX_MS 300000
/*
 * After this time in quarantine, a probe loses its seats to others. A shorter time would restore
 * redundancy sooner, but move seats for brief quarantines.
 */
#define QUARANTINE_REPLACED_MS 300000
/* A case is dropped after a day without evidence. Less would forget rarely checked monitors. */
#define QUARANTINE_LAPSED_MS 86400000
/* Stands for the canary monitors wherever an organization's hash is expected. */
#define QUARANTINE_CANARIES UINT64_C(0)

/* What a probe says about one monitor, compared with the decision. */
struct contradiction {
	uint64_t organization, network; /* hashes of their names */
	bool dissents;
	int64_t interval_ms;
};

/* The evidence from one organization, in which each network counts once. */
struct organization_tally {
	uint64_t organization;
	/* The number of networks in which the probe votes, and of those that contradict it. */
	int networks, against;
	uint64_t network;    /* one of the networks that contradict the probe */
	int64_t interval_ms; /* the longest interval, at most QUARANTINE_INTERVAL_MAX_MS */
};

/* Sorts N contradictions into the order that quarantine_count() needs. */
void quarantine_sort(struct contradiction *t, size_t n);
/* Counts the evidence of the organization that T begins with (n > 0). Returns the number of its
 * entries in T. */
size_t quarantine_count(const struct contradiction *t, size_t n, struct organization_tally *out);

/*
 * A debounced flag: it is set when its condition has lasted for some time, and cleared when the
 * opposite has lasted for longer.
 */
struct lasting {
	bool on;
	/* Since when the evidence has been the opposite of `on`; 0: it is not. */
	int64_t opposite_since_ms;
};

/* The evidence of one organization against a probe, called a case. All zero: there is none. */
struct organization_case {
	uint64_t organization, network;
	/* Whether it disputes the probe at all, and in at least QUARANTINE_SOURCES_MIN networks. */
	struct lasting disputes, wide;
	/* Since when the votes do not count for this organization's own monitors; 0: they count. */
	int64_t own_since_ms;
	int64_t heard_ms; /* when evidence last arrived */
};

/* Updates the case C with the evidence that its organization has at NOW_MS (never 0). */
void quarantine_update_case(
	struct organization_case *c, const struct organization_tally *found, int64_t now_ms);
/* Restarts the timers of C, because a time in which nothing was observed must not count. */
void quarantine_restart_timers(struct organization_case *c);
/* Whether C can be dropped: there is no dispute, and none is about to begin. */
bool quarantine_is_idle(const struct organization_case *c);
/* Whether C has had no evidence for a day: the probe does not check for that organization any
 * more. */
bool quarantine_is_lapsed(const struct organization_case *c, int64_t now_ms);

/* Whether the votes of the probe do not count anywhere. C has its N cases; ORGANIZATIONS is the
 * number of organizations that it checks for. */
bool quarantine_applies_everywhere(const struct organization_case *c, size_t n, int organizations);
/* A voter of one monitor whose votes may be excluded. */
struct excluded_voter {
	int seat;
	bool wanted;      /* it is in quarantine as far as this monitor is concerned */
	bool gone;        /* it is excluded already, for another reason */
	int64_t since_ms; /* start of its quarantine */
	uint32_t key;     /* decides between quarantines that began at the same instant */
};

/* Chooses which of the N voters on SEATS seats are excluded, and marks them in TAKEN (n entries).
 * Those in quarantine for longest come first, within the limits above. */
void quarantine_choose_excluded(const struct excluded_voter *d, int n, int seats, bool *taken);

#endif
