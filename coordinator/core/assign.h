// SPDX-License-Identifier: MIT
/*
 * Decides which probes vote on a monitor, and when each of them checks. Pure.
 *
 * Failure domains get seats by rendezvous hashing (highest random weight): when a probe or a domain
 * comes or goes, no more seats move than necessary. Within a seat's domain the probes with the
 * highest weights vote.
 *
 * Providers come before weights: among the available probes, no other choice of domains, and of the
 * first voter in each, gives the provider with the most seats fewer of them.
 */
#ifndef QUORATE_CORE_ASSIGN_H
#define QUORATE_CORE_ASSIGN_H

#include "quorate/limits.h"

#include <stddef.h>
#include <stdint.h>

/* A registered probe that may check the monitor. */
struct candidate {
	uint32_t key;    /* the caller's number for the probe; not 0 */
	uint64_t hash;   /* id_hash() of its id */
	uint64_t domain; /* hash of its failure domain: the same for probes that fail together */
	/* false: lost for 5 minutes, drained or in quarantine. Such a probe keeps a seat only if
	 * there is no other for it. */
	bool available;
	/* In quarantine itself, so it may not replace another probe that is in quarantine. */
	bool barred;
	uint64_t
		provider; /* hash of its provider; 0: unknown, which it shares with no other probe */
};

struct assigned {
	int seat; /* 0 … seats-1 */
	uint32_t key;
	bool shadow; /* in quarantine: it goes on checking, but another probe has its seat */
};

/* Whether the domain or probe with the hash A goes before B. */
bool assign_is_heavier(uint64_t monitor_hash, uint64_t a, uint64_t b);
/* The number of different failure domains among C. */
int assign_domains(const struct candidate *c, size_t n);

/*
 * Fills min(seats, domains) seats with up to PER_SEAT probes each. OUT has room for seats *
 * per_seat entries. PREVIOUS (may be NULL) is the last result: domains that stay keep the number of
 * their seat, and new ones get the free numbers. Domains with an available probe are preferred,
 * then those that spread the seats over providers, then those with the highest weight; the same holds for the probes of a seat. The order of C does
 * not matter. Returns the number of voters, and in *N_SEATS the number of filled seats.
 */
int assign_seats(uint64_t monitor_hash, const struct candidate *c, size_t n, int seats,
	int per_seat, const struct assigned *previous, int n_previous, struct assigned *out,
	int *n_seats);

/*
 * Gives the seats of probes in quarantine to other probes, where there are any. OUT has the N
 * voters on N_SEATS seats that assign_seats() found among the same C, and room for VOTERS_MAX.
 * REPLACED (N entries) marks the voters to be replaced, which all have the same seat. In C they
 * become unavailable, and so do `barred` probes without a seat. Replaced voters are appended to OUT
 * as shadows with the number of their old seat. Returns the number of entries in OUT.
 */
int assign_replace(uint64_t monitor_hash, struct candidate *c, size_t n_candidates, int per_seat,
	const bool *replaced, struct assigned *out, int n, int n_seats);

/* The offset of SEAT's checks within the interval. The seats are spread evenly over it, and each
 * monitor begins at another offset. */
int64_t assign_phase_ms(uint64_t monitor_hash, int seat, int n_seats, int64_t interval_ms);
/* Milliseconds from WALL_MS to the next start of a check (0 … interval - 1). The offset is tied to
 * the wall clock, so a restart of probe or coordinator does not change it. */
int64_t assign_next_in_ms(int64_t phase_ms, int64_t interval_ms, int64_t wall_ms);

#endif
