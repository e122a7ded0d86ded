// SPDX-License-Identifier: MIT
#include "probe/selftest/resolver_guard.h"

#include "probe/selftest/held.h"
#include "probe/selftest/self_test.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"

#include <stdlib.h>

#define UNTESTED   "the lookup failed, and the probe could not test its own resolver"
#define RECOVERING "the probe's own resolver is still recovering from a failure"
/* A resolver's back-off grows with the length of the failure, so the recovery time that it is
 * granted grows too. */
#define RECOVERY_MIN_MS 5000
#define RECOVERY_MAX_MS 60000

struct resolver_guard {
	struct resolver *resolver;
	resolver_guard_fn judged;
	void *arg;
	struct held held;
	struct control_query query;
	struct control_outcome last; /* of the last query that has ended */
	/* The last series of failed queries: its first and last one, and the query that has worked
	 * since. */
	struct {
		struct control_outcome outcome; /* REASON_OK: there was none */
		int64_t first_ms, last_ms, over_at_ms;
	} failure;
	struct timer next;
	bool running, tested, flushing;
};

const char *resolver_guard_fault(
	const struct control_outcome *outcome, const struct result *r, int64_t timeout_ms)
{
	/* A look-up that reaches the deadline has the error of any server that has responded. */
	bool has_expired = r->reason == REASON_DNS_TIMEOUT || r->duration_ms >= timeout_ms;

	switch (outcome->reason) {
	case REASON_OK:
		/* For example, the first name server is silent, and the check ended before the
		 * failover. */
		return has_expired && outcome->took_ms > r->duration_ms
			       ? "the probe's own resolver responds more slowly than the check's "
				 "timeout"
			       : NULL;
	case REASON_DNS_REFUSED:
		/* A server for internal zones refuses other names, and is working nevertheless. */
		return r->reason == REASON_DNS_REFUSED
			       ? "the probe's own resolver refuses the control query, too"
			       : NULL;
	case REASON_DNS_TIMEOUT:
	case REASON_DNS_UNREACHABLE:
		return "the probe's own resolver does not respond to the control query either";
	default:
		return "the probe's own resolver fails the control query, too";
	}
}

/* Whether the last failure explains R, although the control query works again. */
static bool is_recovering(const struct resolver_guard *g, const struct monitor *m,
	const struct result *r, int64_t ended_at_ms)
{
	if (g->failure.outcome.reason == REASON_OK ||
		!resolver_guard_fault(&g->failure.outcome, r, m->timeout_ms))
		return false;
	int64_t recovery_ms = g->failure.last_ms - g->failure.first_ms + RECOVERY_MIN_MS;
	/* No query is sent while look-ups succeed, so the one that worked may be much later. */
	int64_t over_at_ms = g->failure.last_ms + m->interval_ms;
	if (over_at_ms > g->failure.over_at_ms)
		over_at_ms = g->failure.over_at_ms;
	return ended_at_ms - r->duration_ms - over_at_ms <
	       (recovery_ms < RECOVERY_MAX_MS ? recovery_ms : RECOVERY_MAX_MS);
}

static void release_cb(void *arg, struct job *job, struct result *take, int64_t ended_at_ms)
{
	struct resolver_guard *g = arg;
	const struct result lookup = {.reason = (int)self_test_failed_lookup(job->monitor, take),
		.duration_ms = take->duration_ms};
	const char *fault = g->tested && !g->flushing ? resolver_guard_fault(&g->last, &lookup,
								job->monitor->timeout_ms)
						      : UNTESTED;
	if (fault == NULL && is_recovering(g, job->monitor, &lookup, ended_at_ms))
		fault = RECOVERING;
	g->judged(g->arg, job, take, ended_at_ms, fault);
}

static void schedule_query(struct resolver_guard *g)
{
	if (g->running || g->held.n == 0)
		return;
	int64_t wait_ms = g->tested ? g->query.began_at_ms + g->held.gap_ms - clock_now_ms() : 0;
	timer_set(&g->next, wait_ms > 0 ? wait_ms : 0);
}

static void start_cb(void *arg)
{
	struct resolver_guard *g = arg;
	g->running = true;
	control_query_start(&g->query, g->resolver);
}

static void outcome_cb(void *arg, const struct control_outcome *outcome)
{
	struct resolver_guard *g = arg;
	if (outcome->reason != REASON_OK) {
		if (g->last.reason == REASON_OK) {
			log_warning("probe.control_query state=failed reason=%s",
				reason_code(outcome->reason));
			g->failure.first_ms = g->query.began_at_ms;
		}
		g->failure.outcome = *outcome;
		g->failure.last_ms = g->query.began_at_ms;
	} else if (g->last.reason != REASON_OK) {
		log_info("probe.control_query state=ok");
		g->failure.over_at_ms = g->query.began_at_ms;
	}
	g->last = *outcome;
	g->tested = true;
	g->running = false;
	held_release(&g->held, g->query.began_at_ms);
	schedule_query(g);
}

void resolver_guard_submit(
	struct resolver_guard *g, struct job *job, struct result *take, int64_t ended_at_ms)
{
	if (!self_test_suspects_resolver(job->monitor, take)) {
		g->judged(g->arg, job, take, ended_at_ms, NULL);
		return;
	}
	held_add(&g->held, job, take, ended_at_ms);
	schedule_query(g);
}

void resolver_guard_flush(struct resolver_guard *g)
{
	g->flushing = true;
	held_release(&g->held, INT64_MAX);
	g->flushing = false;
}

struct resolver_guard *resolver_guard_new(
	struct loop *loop, struct resolver *resolver, resolver_guard_fn judged, void *arg)
{
	struct resolver_guard *g = mem_alloc(sizeof *g);
	*g = (struct resolver_guard){.resolver = resolver,
		.judged = judged,
		.arg = arg,
		.held = {.release = release_cb, .arg = g},
		.last = {.reason = REASON_OK},
		.failure.outcome.reason = REASON_OK};
	control_query_init(&g->query, loop, outcome_cb, g);
	timer_init(&g->next, loop, start_cb, g);
	return g;
}

void resolver_guard_free(struct resolver_guard *g)
{
	if (g == NULL)
		return;
	control_query_clear(&g->query);
	timer_clear(&g->next);
	held_clear(&g->held);
	free(g);
}
