// SPDX-License-Identifier: MIT
/* Results that are held back until a self-test that began after their check has ended. */
#ifndef QUORATE_PROBE_HELD_H
#define QUORATE_PROBE_HELD_H

#include "probe/engine/check.h"

/* Beyond this number the oldest result is released at once, evaluated by the previous test. */
#define HELD_MAX 2000
/* The time between two tests while results are held; less for monitors with short intervals. */
#define HELD_GAP_MS 1000

struct held_result;

/* The callee takes ownership of the content of TAKE. */
typedef void (*held_release_fn)(
	void *arg, struct job *job, struct result *take, int64_t ended_at_ms);

struct held {
	held_release_fn release;
	void *arg;
	struct held_result *first;
	int n;
	int64_t gap_ms; /* the longest time between two tests that the held results can wait */
};

/* Takes ownership of the content of TAKE, the result of a check of JOB that ended at
 * ENDED_AT_MS. */
void held_add(struct held *h, struct job *job, struct result *take, int64_t ended_at_ms);
/* Releases the results whose checks had ended by UNTIL_MS. */
void held_release(struct held *h, int64_t until_ms);
/* Releases the results whose checks had begun by UNTIL_MS. */
void held_release_begun(struct held *h, int64_t until_ms);
/* Drops all results. */
void held_clear(struct held *h);

#endif
