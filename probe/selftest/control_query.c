// SPDX-License-Identifier: MIT
#include "probe/selftest/control_query.h"

#include "proto/base/clock.h"
#include "proto/base/rand.h"

#include <stdio.h>

#define RANDOM_BYTES 8

static void stop(struct control_query *q)
{
	timer_stop(&q->timeout);
	for (int i = 0; i < CONTROL_ZONES; i++) {
		resolver_cancel(q->lookup[i].running);
		q->lookup[i].running = NULL;
	}
}

static void finish(struct control_query *q, enum reason reason)
{
	stop(q);
	q->done(q->arg, &(struct control_outcome){reason, clock_now_ms() - q->began_at_ms});
}

static void timeout_cb(void *arg)
{
	struct control_query *q = arg;
	finish(q, q->failure);
}

static void found_cb(void *arg, enum reason reason, const struct addresses *addresses UNUSED)
{
	struct control_lookup *lookup = arg;
	struct control_query *q = lookup->query;
	lookup->running = NULL;
	if (reason == REASON_OK || reason == REASON_DNS_NXDOMAIN ||
		reason == REASON_DNS_NO_ADDRESS) {
		finish(q, REASON_OK);
		return;
	}
	q->failure = reason;
	for (int i = 0; i < CONTROL_ZONES; i++)
		if (q->lookup[i].running != NULL)
			return;
	finish(q, reason);
}

void control_query_start(struct control_query *q, struct resolver *resolver)
{
	static const char *const zones[CONTROL_ZONES] = {"com", "org"};
	char label[2 * RANDOM_BYTES + 1], name[128];
	rand_hex(label, RANDOM_BYTES);
	q->began_at_ms = clock_now_ms();
	q->failure = REASON_DNS_TIMEOUT;
	for (int i = 0; i < CONTROL_ZONES; i++) {
		snprintf(name, sizeof name, "quorate-%s.%s", label, zones[i]);
		q->lookup[i].query = q;
		q->lookup[i].running =
			resolver_find(resolver, name, FAMILY_IPV4, found_cb, &q->lookup[i]);
	}
	timer_set(&q->timeout, CONTROL_TIMEOUT_MS + resolver_failover_ms(resolver));
}

void control_query_init(struct control_query *q, struct loop *loop, control_fn done, void *arg)
{
	*q = (struct control_query){.done = done, .arg = arg};
	timer_init(&q->timeout, loop, timeout_cb, q);
}

void control_query_clear(struct control_query *q)
{
	stop(q);
	timer_clear(&q->timeout);
}
