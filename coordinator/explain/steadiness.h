// SPDX-License-Identifier: MIT
/*
 * Tracks which facts of a voter's working results are steady, so that changes.h does not report the
 * ordinary variation of a pool or a CDN. Pure. Every voter of every monitor has this struct, so it
 * keeps only hashes and counts.
 */
#ifndef QUORATE_EXPLAIN_STEADINESS_H
#define QUORATE_EXPLAIN_STEADINESS_H

#include "quorate/result.h"

#include <stdint.h>

/* A fact is steady after this many scheduled results, unless it has changed within a day. */
#define STEADY_RESULTS 10

/* A name that leads to more addresses than this has no steady pool. */
#define STEADY_POOL_MAX 4

enum steady_fact {
	STEADY_FIRST_ADDRESS,
	STEADY_LATER_ADDRESSES, /* of the hops after a redirect */
	STEADY_CERTIFICATES,
	STEADY_REDIRECTS,
	STEADY_FACT_COUNT
};

enum timed_phase {
	TIMED_RESOLVE,
	TIMED_CONNECT,
	TIMED_TLS,
	TIMED_FIRST_BYTE,
	TIMED_TRANSFER,
	TIMED_PHASE_COUNT
};

/* All zero before the first result. */
struct steadiness {
	struct steady_value {
		unsigned hash : 16;
		/* In a row with this hash, plus 1; 0: the hash is not known. */
		unsigned results : 4;
		unsigned changed_hour : 12; /* the hour of the last change, which wraps; 0: none */
	} fact[STEADY_FACT_COUNT];
	/* The pool is steady while it gains no address. Its hash is 1 if the checks alternate. */
	struct steady_value pool_age;
	uint8_t pool[STEADY_POOL_MAX];          /* hashes of the first hop's addresses; 0: unused */
	uint16_t longest_ms[TIMED_PHASE_COUNT]; /* decays by half in about 50 results */
	uint8_t timed_results;                  /* those that longest_ms covers; wraps to 16 */
};

/* Counts R, in which the target worked. Its times count only if IS_FAST. */
void steadiness_add(struct steadiness *s, const struct result *r, bool is_fast, int64_t now_ms);
/* Begins all counts anew, as for another target. A recent change is still remembered. */
void steadiness_restart(struct steadiness *s);
/* Begins the counts anew of the facts that differ in R, the first result after an edit. */
void steadiness_restart_changed(struct steadiness *s, const struct result *r);
bool steadiness_holds(const struct steadiness *s, enum steady_fact fact, int64_t now_ms);
/*
 * Whether the first hop has alternated between the addresses of a steady pool, and ENDPOINT, such
 * as "192.0.2.1:443", is not among them.
 */
bool steadiness_is_outside_pool(const struct steadiness *s, const char *endpoint, int64_t now_ms);
/* The recent maximum of PHASE in milliseconds, at least 1. UNSET: there are too few results. */
int64_t steadiness_longest_ms(const struct steadiness *s, enum timed_phase phase);
/* The duration of PHASE in P; 0 if the check did not reach it. */
int64_t steadiness_phase_us(const struct phases *p, enum timed_phase phase);

#endif
