// SPDX-License-Identifier: MIT
/*
 * Runs the self-test: checks all anchors in rounds, and holds back results that say "down" until a
 * round that began after them has passed. So the first failure after the probe has lost its network
 * is not a vote. The cost is a delay of the anchors' response time.
 */
#ifndef QUORATE_PROBE_ANCHORS_H
#define QUORATE_PROBE_ANCHORS_H

#include "probe/engine/check.h"
#include "probe/selftest/self_test.h"

#define ANCHORS_EVERY_MS 10000

struct anchors;

struct anchors_hooks {
	/* Delivers a result, whose content the callee owns. If SPOILT is not negative, that part
	 * of the self-test has failed and the result is no vote. */
	void (*judged)(void *arg, struct result *take, int64_t ended_at_ms, int spoilt);
	/* Whether this machine worked normally while the check of RESULT ran, so that its result
	 * can be used. */
	bool (*believed)(void *arg, const struct result *result);
	/* The state of the self-test has changed. */
	void (*changed)(void *arg);
	void *arg;
};

/* ENGINE is borrowed. It has to be freed before the anchors. */
struct anchors *anchors_new(
	struct loop *loop, struct engine *engine, const struct anchors_hooks *hooks);
void anchors_free(struct anchors *a); /* waiting results are lost, so anchors_flush() comes first */
/* Replaces the anchors by those of CONF, a list of struct anchor, and starts from the beginning.
 * Rounds are made only if there are enough anchors for a self-test. */
void anchors_set(struct anchors *a, const struct list *conf);
/* Takes ownership of the result of a check of JOB that ended at ENDED_AT_MS. It is delivered at
 * once, or after a round. */
void anchors_submit(struct anchors *a, struct job *job, struct result *take, int64_t ended_at_ms);
/* Delivers all waiting results, evaluated by the last round. */
void anchors_flush(struct anchors *a);
/* Whether there are enough anchors for a self-test. */
bool anchors_suffice(const struct anchors *a);
const struct self_test_state *anchors_state(const struct anchors *a);

#endif
