// SPDX-License-Identifier: MIT
/*
 * The expiring certificates of one monitor, by fingerprint. Pure. Unlike a measurement, a
 * certificate needs no quorum: one check proves that a server has it, and a check that gets another
 * one says nothing about the other servers.
 *
 * A HIT is a check that gets the certificate. A MISS is a check that works with another one or
 * without one, or that gets another one beyond a threshold. Any other check that fails is neither.
 *
 * 1. A hit beyond a threshold begins to track the certificate. Its severity changes only with a
 *    hit.
 * 2. It is *confirmed* once a second seat has seen it, also before it crossed the threshold. One
 *    seat suffices where q is 1. An unconfirmed certificate is a warning at most.
 * 3. It is *intermittent* until a quorum sees it while no voter has a miss, or it has had
 *    SIGHTINGS_STEADY hits in a row; and while a check fails with another certificate. If a seat
 *    gets it again after a miss, it is intermittent until its hits in a row reach its miss limit.
 * 4. The *miss limit* is SIGHTINGS_ROUNDS checks for each seat (at least three seats), or
 *    SIGHTINGS_GAP_FACTOR times the longest run of misses between two hits, if that is more. It
 *    counts checks, so silence and outages do not use it up.
 * 5. A certificate is *present* while the fresh vote of a voter is a hit; while it is intermittent,
 *    and has had fewer misses since its last hit than its miss limit; and, for SIGHTINGS_SILENT_MS,
 *    while a seat that kept it after a miss of another seat has had no miss. So an ordinary renewal
 *    ends it with the first check of each seat.
 * 6. The *lead* is the present certificate that an alert reports: a confirmed one first, then the
 *    most severe, then the oldest.
 */
#ifndef QUORATE_CORE_SIGHTINGS_H
#define QUORATE_CORE_SIGHTINGS_H

#include "coordinator/core/quorum.h"

/* Certificates that are tracked per monitor. Each costs memory in struct rare_notes. */
#define SIGHTINGS_MAX 4
/*
 * See rules 3 to 5. Higher values are less likely to miss a certificate that only a few servers
 * have, but keep the alert open for longer after a renewal.
 */
#define SIGHTINGS_STEADY     5
#define SIGHTINGS_ROUNDS     10
#define SIGHTINGS_GAP_FACTOR 4
#define SIGHTINGS_GAP_MAX    10000
#define SIGHTINGS_SILENT_MS  3600000

/* The fresh vote of one voter. */
struct sighting_vote {
	uint32_t key;
	int seat;
	uint32_t fingerprint; /* 0: the result has no certificate */
	enum severity severity;
	bool fails; /* the check has failed, for any reason */
	/* It has failed because of this certificate's expiry, which the down alert reports. */
	bool fatal;
	bool is_new; /* sightings_record_votes() has not counted this vote yet */
	int64_t started_at_ms;
};

struct sighting {
	enum severity severity; /* NONE: the entry is unused */
	uint32_t fingerprint;
	uint32_t witness; /* key of the voter that has seen it first */
	int witness_seat;
	bool confirmed;
	bool intermittent;
	bool returned; /* a seat has got it after a miss */
	bool partial;  /* a hit has followed a miss, and not all seats have it */
	/*
	 * A bit for each seat that has had a hit, and for each that has had no miss since its hit.
	 */
	uint16_t seen, holders;
	uint16_t checked;                /* a bit for each seat with a hit or a miss */
	int32_t hits, misses;            /* in a row */
	int32_t longest_gap;             /* the most misses between two hits */
	int64_t first_at_ms, last_at_ms; /* starts of its first and its newest hit */
};
static_assert(SEATS_MAX <= 16, "a bit for each seat");

/* All zero at first. */
struct sightings {
	struct sighting item[SIGHTINGS_MAX];
};

/*
 * The identity of a certificate, from what probes of all versions report. It is never 0.
 * ENDS_WALL_MS is the end of the verified chain, so the same certificate with a chain that ends
 * earlier is another one. The strings may be NULL.
 */
uint32_t sightings_fingerprint(
	const char *subject, const char *issuer, const char *names, int64_t ends_wall_ms);

/* Counts those of the N fresh VOTES that are new. */
void sightings_record_votes(struct sightings *all, const struct quorum_rule *rule,
	const struct sighting_vote *votes, int n);
/* Forgets which certificates are intermittent, since the monitor may have another target now. */
void sightings_clear_intermittent(struct sightings *all);
/*
 * Tracks STORED again after a restart. Only its severity, fingerprint, witness, flags and longest
 * gap are read.
 */
void sightings_restore(struct sightings *all, const struct quorum_rule *rule,
	const struct sighting *stored, int64_t now_ms);

bool sighting_is_hit(const struct sighting *c, const struct sighting_vote *vote);
/* The severity that C gives an alert. */
enum severity sighting_severity(const struct sighting *c);
int sighting_miss_limit(const struct sighting *c, const struct quorum_rule *rule);
/* The index of the lead; -1: no certificate is present. */
int sightings_find_lead(const struct sightings *all, const struct quorum_rule *rule,
	const struct sighting_vote *votes, int n, int64_t now_ms);

#endif
