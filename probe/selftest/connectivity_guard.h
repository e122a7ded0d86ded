// SPDX-License-Identifier: MIT
/*
 * Runs the test of the probe's own line (connectivity.h), which needs no configuration. It sends a
 * control query at the start, hourly, and before the silence of a public target becomes a vote.
 * Until a check has led to a public address by a name, it sends nothing.
 *
 * That a query has worked is kept in the file `line` of the state directory. So a probe that
 * starts while its line is down does not mistake its network for a closed one.
 */
#ifndef QUORATE_PROBE_CONNECTIVITY_GUARD_H
#define QUORATE_PROBE_CONNECTIVITY_GUARD_H

#include "probe/selftest/connectivity.h"
#include "probe/selftest/resolver_guard.h"

struct connectivity_guard;

struct connectivity_guard_hooks {
	resolver_guard_fn judged;
	void (*changed)(void *arg); /* connectivity_guard_state() has changed */
	void *arg;
};

/* RESOLVER is borrowed, and has to outlive the guard. The guard is disabled at first. */
struct connectivity_guard *connectivity_guard_new(struct loop *loop, struct resolver *resolver,
	const char *state_dir, const struct connectivity_guard_hooks *hooks);
void connectivity_guard_free(struct connectivity_guard *g); /* held results are lost */
/* A disabled guard sends no query, and delivers every result as it is. */
void connectivity_guard_enable(struct connectivity_guard *g, bool enabled);
/* Takes ownership of the result of a check of JOB. It is delivered at once, or after a control
 * query. */
void connectivity_guard_submit(
	struct connectivity_guard *g, struct job *job, struct result *take, int64_t ended_at_ms);
/* Delivers all held results now, evaluated by the last query. */
void connectivity_guard_flush(struct connectivity_guard *g);
enum self_test connectivity_guard_state(const struct connectivity_guard *g);

#endif
