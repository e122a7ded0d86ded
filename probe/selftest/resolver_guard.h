// SPDX-License-Identifier: MIT
/*
 * Keeps a probe from voting when its own resolver is at fault. A result whose look-up failed is
 * held until a control query (control_query.h) that began after it has ended. One query serves all
 * held results. The guard needs no configuration, and sends nothing while look-ups succeed.
 *
 * A resolver recovers zone by zone: it caches failures, and backs off from each silent name server
 * (RFC 9520). So a failed control query also explains the look-ups that fail soon after it works
 * again.
 */
#ifndef QUORATE_PROBE_RESOLVER_GUARD_H
#define QUORATE_PROBE_RESOLVER_GUARD_H

#include "probe/engine/check.h"
#include "probe/selftest/control_query.h"

struct resolver_guard;

/* Delivers a result, whose content the callee owns. FAULT, unless NULL, says how the resolver
 * failed: the result is no vote then. */
typedef void (*resolver_guard_fn)(
	void *arg, struct job *job, struct result *take, int64_t ended_at_ms, const char *fault);

/* RESOLVER is borrowed, and has to outlive the guard. */
struct resolver_guard *resolver_guard_new(
	struct loop *loop, struct resolver *resolver, resolver_guard_fn judged, void *arg);
void resolver_guard_free(struct resolver_guard *g); /* held results are lost */
/* Takes ownership of the result of a check of JOB. It is delivered at once, or after a control
 * query. */
void resolver_guard_submit(
	struct resolver_guard *g, struct job *job, struct result *take, int64_t ended_at_ms);
/* Delivers all held results now, as no votes: nothing has shown that the resolver works. */
void resolver_guard_flush(struct resolver_guard *g);

/* The rule: why R, a failed look-up, is no vote after the control query had OUTCOME; NULL: it
 * counts. */
const char *resolver_guard_fault(
	const struct control_outcome *outcome, const struct result *r, int64_t timeout_ms);

#endif
