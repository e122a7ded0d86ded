// SPDX-License-Identifier: MIT
/* Starts the checks that are due, and passes their results to the agent. A result loses its vote if
 * the machine or its network was disturbed during the check. */
#include "probe/daemon_internal.h"

#include "probe/clock_jump.h"
#include "probe/conf/bounds.h"
#include "probe/engine/check.h"
#include "probe/engine/screenshots.h"
#include "probe/link/agent.h"
#include "probe/selftest/anchors.h"
#include "probe/selftest/resolver_guard.h"
#include "probe/tls/certs.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/capabilities.h"

#include <inttypes.h>

/* If the clock differs more from the coordinator's, the dates of certificates cannot be checked. */
#define CLOCK_OFF_MS 60000

/* Turns the result into one without a verdict, which is never a vote. The evidence stays. */
static void discard_vote(struct result *r, enum reason reason, const char *detail)
{
	r->verdict = VERDICT_NONE;
	r->reason = (int)reason;
	mem_set(&r->detail, detail);
	for (int i = 0; i < THRESHOLD_COUNT; i++)
		r->severity[i] = SEVERITY_NONE;
}

static bool depends_on_dates(const struct result *r)
{
	return r->reason == REASON_TLS_EXPIRED || r->reason == REASON_TLS_NOT_YET_VALID ||
	       r->severity[THRESHOLD_CERTIFICATE] != SEVERITY_NONE;
}

void daemon_flush_held(struct daemon *d)
{
	resolver_guard_flush(d->resolver_guard);
	connectivity_guard_flush(d->connectivity_guard);
	anchors_flush(d->anchors);
}

void daemon_detect_clock_jump(struct daemon *d)
{
	int64_t gap_ms;
	struct clock_pair at = clock_read_both();
	enum clock_jump_kind kind =
		clock_jump_detect(&d->clock_jump, at.now_us / 1000, at.wall_us / 1000, &gap_ms);
	if (kind == CLOCK_JUMP_NONE)
		return;
	log_warning("probe.tilt kind=%s gap_ms=%" PRId64, clock_jump_names[kind], gap_ms);
	bool slept = kind == CLOCK_JUMP_CLOCK && gap_ms > 0;
	if (!d->agent)
		return;
	if (slept)
		daemon_flush_held(d);
	agent_age(d->agent, slept ? gap_ms : 0);
}

static bool ran_across_jump(const struct daemon *d, const struct result *r, int64_t now_ms)
{
	return now_ms - r->duration_ms < d->clock_jump.jumped_at_ms;
}

static void discard_if_clock_fault(struct daemon *d, struct result *r, int64_t now_ms)
{
	int64_t offset_ms = agent_clock_offset_ms(d->agent);
	if (r->verdict == VERDICT_NONE)
		return;
	if (ran_across_jump(d, r, now_ms)) {
		if (d->clock_jump.kind == CLOCK_JUMP_CLOCK)
			discard_vote(r, REASON_INTERNAL_CLOCK,
				"the probe's clock jumped during the check");
		else
			discard_vote(r, REASON_INTERNAL_OVERLOAD,
				"the probe was frozen during the check");
	} else if ((offset_ms > CLOCK_OFF_MS || offset_ms < -CLOCK_OFF_MS) && depends_on_dates(r)) {
		discard_vote(
			r, REASON_INTERNAL_CLOCK, "the probe's clock is off by more than a minute");
	}
}

/* ---- the steps of a check, in the order in which they run */

static void done_cb(void *arg, struct job *job, struct result *result);

static void report_restriction(struct daemon *d, struct job *job, int64_t round)
{
	struct result r;
	bounds_forbidden_result(&d->conf, &d->policy, &r, job, round);
	agent_add(d->agent, &r, clock_now_ms());
}

void daemon_run_cb(void *arg, struct job *job, int64_t round)
{
	struct daemon *d = arg;
	enum restriction restriction = job->unsupported != NULL
					       ? RESTRICTION_NONE /* nothing is contacted */
					       : bounds_check(&d->conf, &d->policy, job->monitor);
	if (restriction == RESTRICTION_NONE) {
		certs_set_clock(engine_certs(d->engine), agent_clock_offset_ms(d->agent));
		engine_run(d->engine, job, round, done_cb, d);
	} else {
		report_restriction(d, job, round);
	}
}

static void done_cb(void *arg, struct job *job, struct result *result)
{
	struct daemon *d = arg;
	daemon_detect_clock_jump(d);
	int64_t now_ms = clock_now_ms();
	discard_if_clock_fault(d, result, now_ms);
	if (result->verdict == VERDICT_UP)
		/* Good results would need twice the space in the store with these certificates. */
		cert_chain_clear(&result->certificate);
	resolver_guard_submit(d->resolver_guard, job, result, now_ms);
	if (d->stopping)
		daemon_flush_held(d);
}

void daemon_after_resolver_guard_cb(
	void *arg, struct job *job, struct result *r, int64_t ended_at_ms, const char *fault)
{
	struct daemon *d = arg;
	if (fault != NULL)
		discard_vote(r, REASON_INTERNAL_SELF_TEST, fault);
	connectivity_guard_submit(d->connectivity_guard, job, r, ended_at_ms);
}

void daemon_after_connectivity_guard_cb(
	void *arg, struct job *job, struct result *r, int64_t ended_at_ms, const char *fault)
{
	struct daemon *d = arg;
	if (fault != NULL)
		discard_vote(r, REASON_INTERNAL_SELF_TEST, fault);
	anchors_submit(d->anchors, job, r, ended_at_ms);
}

void daemon_after_anchors_cb(void *arg, struct result *r, int64_t ended_at_ms, int failed)
{
	static const char *const details[] = {
		"the probe's self-test fails: too few of its IPv4 anchors respond",
		"the probe's self-test fails: too few of its IPv6 anchors respond",
		"the probe's self-test fails: its resolver resolves no name"};
	struct daemon *d = arg;
	if (failed >= 0)
		discard_vote(r, REASON_INTERNAL_SELF_TEST, details[failed]);
	agent_add(d->agent, r, ended_at_ms);
}

/* ---- other callbacks */

bool daemon_is_reliable_cb(void *arg, const struct result *r)
{
	struct daemon *d = arg;
	daemon_detect_clock_jump(d);
	return !ran_across_jump(d, r, clock_now_ms());
}

void daemon_self_test_cb(void *arg)
{
	struct daemon *d = arg;
	agent_set_self_test(d->agent, anchors_suffice(d->anchors)
					      ? self_test_worst(anchors_state(d->anchors))
					      : connectivity_guard_state(d->connectivity_guard));
}

void daemon_late_cb(void *arg, const struct job *job, int64_t waited_us)
{
	struct daemon *d = arg;
	if (self_test_worst(anchors_state(d->anchors)) == SELF_FAILED)
		/* This machine's own network is down, so a late check says nothing about the
		 * target. */
		return;
	struct suspicion s = {.monitor = job->monitor->id,
		.monitor_revision = job->monitor->revision,
		.waited_ms = waited_us / 1000};
	agent_suspect(d->agent, &s);
}

void daemon_drop_cb(void *arg, const struct id *monitor)
{
	struct daemon *d = arg;
	agent_forget(d->agent, monitor);
	screenshots_set(d->engine, monitor, NULL, 0);
}
