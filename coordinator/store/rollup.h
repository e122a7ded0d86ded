// SPDX-License-Identifier: MIT
/*
 * A roll-up aggregates results: a count for each verdict and each reason, and a histogram for each
 * phase of the response time. It is a sorted list of counters, so two roll-ups are merged by
 * addition. This module does no I/O.
 *
 * The buckets of a histogram are fixed, eight for each doubling of the time. So the error of a
 * quantile is at most 1/16, even after any number of merges.
 */
#ifndef QUORATE_STORE_ROLLUP_H
#define QUORATE_STORE_ROLLUP_H

#include "quorate/attr.h"
#include "quorate/verdict.h"

#include <stddef.h>
#include <stdint.h>

enum rollup_phase {
	ROLLUP_RESPONSE, /* of a ping: the average round trip; else the whole check */
	ROLLUP_RESOLVE,
	ROLLUP_CONNECT,
	ROLLUP_TLS,
	ROLLUP_FIRST_BYTE,
	ROLLUP_TRANSFER,
	ROLLUP_PHASE_COUNT
};

#define ROLLUP_BUCKETS 240 /* up to 71 minutes; longer times are in the last one */

/* The keys of the counters. Stored roll-ups contain these numbers, so they must not change. */
#define ROLLUP_VERDICT(verdict)      ((uint32_t)(verdict)) /* 0 … 7 */
#define ROLLUP_BUCKET(phase, bucket) (8 + (uint32_t)(phase)*ROLLUP_BUCKETS + (uint32_t)(bucket))
#define ROLLUP_REASON(number)        (ROLLUP_BUCKET(ROLLUP_PHASE_COUNT, 0) + (uint32_t)(number))
#define ROLLUP_REASON_MAX            4095

struct rollup {
	struct rollup_count {
		uint32_t key; /* one of the macros above */
		int64_t n;    /* at least 1 */
	} * count;            /* owned; sorted by key */
	size_t n, room;
};
/* A roll-up begins with all members 0. */
void rollup_clear(struct rollup *r);

/* The values of one result that a roll-up counts. */
struct rollup_facts {
	int verdict;
	int reason;                           /* the number of its code, from 1; 0: "ok" */
	int64_t phase_us[ROLLUP_PHASE_COUNT]; /* -1: the check did not reach the phase */
};
/* Counts one result. The timings of a failed check do not represent the response time, and are
 * skipped. */
void rollup_add(struct rollup *r, const struct rollup_facts *facts);
void rollup_merge(struct rollup *into, const struct rollup *from);

/* How many results there are with KEY. */
int64_t rollup_get(const struct rollup *r, uint32_t key);
int64_t rollup_results(const struct rollup *r);
/* The worst verdict in R; VERDICT_NONE if no check produced a verdict. */
enum verdict rollup_worst(const struct rollup *r);
/* The PERCENT-th percentile (1 … 100) of the duration of PHASE; -1: no check has completed it. */
int64_t rollup_quantile_us(const struct rollup *r, enum rollup_phase phase, int percent);

int rollup_bucket_of(int64_t us);
/* The representative time of BUCKET. */
int64_t rollup_bucket_us(int bucket);

/* Serializes R for storage; the caller frees the bytes. */
uint8_t *rollup_encode(const struct rollup *r, size_t *size_bytes);
/* Adds the roll-up serialized in BYTES to R. Returns -1 if BYTES is malformed; R then contains a
 * part of it. If R is NULL, BYTES is only validated. */
MUST_CHECK int rollup_decode(struct rollup *r, const uint8_t *bytes, size_t size_bytes);
/* Like rollup_decode(), but only for counters whose keys are smaller than KEY. The remaining bytes
 * are not read. */
MUST_CHECK int rollup_decode_below(
	struct rollup *r, const uint8_t *bytes, size_t size_bytes, uint32_t key);

/* ---- rollup_result.c: the facts of a stored result */
#define ROLLUP_REASON_SIZE 48
/* Reads DOCUMENT, the JSON text of a result with VERDICT. REASON gets the code of its reason, ""
 * for "ok"; its number is left 0. */
void rollup_read_result(struct rollup_facts *out, char reason[ROLLUP_REASON_SIZE], int verdict,
	const char *document);

#endif
