// SPDX-License-Identifier: MIT
#include "probe/checks/connect.h"

#include "probe/engine/pinned.h"
#include "proto/base/clock.h"
#include "quorate/sentence.h"

#include <stdio.h>
#include <string.h>

static void on_done(void *arg, int fd)
{
	struct connect *c = arg;
	struct check *check = c->check;
	const struct connector *outcome = &c->connector;
	check->result.phases.connect_us = outcome->took_us;
	if (fd == -1) {
		c->failed(c->arg, outcome->reason, true, outcome->detail);
		return;
	}
	check_judge_time(check, THRESHOLD_SLOW, &check->monitor->expect->connect_time,
		outcome->took_us, REASON_SLOW_CONNECT, SAY_THE_CONNECTION);
	c->connected(c->arg, fd);
}

static void found_addresses(struct connect *c, enum reason reason, const struct addresses *found)
{
	struct addresses permitted;
	char detail[RESULT_DETAIL_MAX_BYTES];
	if (reason == REASON_OK) {
		struct check_way way = {.host = c->host, .port = c->port};
		reason = check_police(c->check, &way, found, &permitted, detail);
	} else {
		snprintf(detail, sizeof(detail), "%.150s: %s", c->host, reason_text_en(reason));
	}
	if (reason != REASON_OK) {
		c->failed(c->arg, reason, false, detail);
		return;
	}
	connector_init(&c->connector, c->check, &permitted, c->port);
	connector_start(&c->connector, on_done, c);
}

static void on_resolved(void *arg, enum reason reason, const struct addresses *found)
{
	struct connect *c = arg;
	c->query = NULL;
	c->check->result.phases.resolve_us = clock_now_us() - c->check->started_at_us;
	found_addresses(c, reason, found);
}

/* Begins to connect if the host needs no lookup. Returns whether it did. */
static bool connect_without_lookup(struct connect *c)
{
	struct addresses found;
	if (!check_pinned(c->check, c->host, &found) && !net_parse_literal(c->host, &found.item[0]))
		return false;
	found.n = 1;
	c->check->result.phases.resolve_us = 0;
	found_addresses(c,
		check_wants_family(c->check, found.item[0].ss_family) ? REASON_OK
								      : REASON_DNS_NO_ADDRESS,
		&found);
	return true;
}

void connect_start(struct connect *c, struct check *check, const char *host, int port,
	connect_done_fn on_connected, connect_failed_fn on_failed, void *arg)
{
	c->check = check;
	c->connected = on_connected;
	c->failed = on_failed;
	c->arg = arg;
	memccpy(c->host, host, '\0', sizeof(c->host) - 1);
	c->port = port;
	if (connect_without_lookup(c))
		return;
	check_trace_lookup(check, c->host);
	c->query = resolver_find_within(engine_resolver(check->engine), c->host, check->family,
		check->monitor->timeout_ms, on_resolved, c);
}

void connect_stop(struct connect *c)
{
	resolver_cancel(c->query);
	c->query = NULL;
	connector_stop(&c->connector);
}

enum reason connect_expired(struct connect *c)
{
	if (c->query != NULL) {
		c->check->result.phases.resolve_us = clock_now_us() - c->check->started_at_us;
		return resolver_expired(c->query);
	}
	connector_expire(&c->connector);
	on_done(c, -1); /* its message has more details than that of the engine */
	return c->connector.reason;
}
