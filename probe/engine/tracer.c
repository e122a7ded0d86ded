// SPDX-License-Identifier: MIT
/* Invariant: hops beyond `end` are meaningless, since a nearer one is the host itself or has
 * rejected the packets. */
#include "probe/engine/tracer.h"

#include "probe/engine/check.h"
#include "probe/net/net.h"
#include "probe/net/pinger.h"
#include "probe/net/resolver.h"
#include "probe/net/syn.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/policy.h"
#include "proto/trace.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <utlist.h>

#define PASSES     2 /* a router may have dropped the first packet, or its own response */
#define SPACING_MS 20
#define WAIT_MS    1000 /* for responses to the last packet of a pass */
#define PAYLOAD    32

/*
 * A silent host receives every SYN whose TTL reaches it, and firewalls ban the source of a burst.
 * So one trace at a time sends SYNs to an address, and fewer than four in a second.
 */
#define SYN_SPACING_MS 270
/* The hops that each pass tries beyond the last router that has responded. With the SYN that has
 * the largest TTL, these are 16 in both passes. */
static const int syns_beyond_router[PASSES] = {12, 2};

struct hop_response {
	struct path *path;
	struct syn syn;
	int64_t sent_at_us;
	int64_t rtt_us;
	char by[NET_ADDRESS_SIZE]; /* empty: no response */
};

/* The use of one protocol. */
struct usage {
	int n_paths;
	int64_t began_at_ms[TRACES_PER_MINUTE]; /* when the last paths were begun, in a ring */
	int next_began;
};

enum path_stage {
	PATH_NEW,
	PATH_QUEUED, /* behind another trace by TCP to the same address */
	PATH_SENDING
};

struct path {
	struct tracer *tracer;
	struct trace trace;
	struct usage *usage;
	char *host, *source;
	struct resolver_query *query;
	struct ping_listener listener;
	union net_address to, from; /* `from` is `source`, if that is set */
	struct hop_response hop[TRACE_HOPS_MAX];
	int end;  /* number of meaningful hops */
	int next; /* the hop that the next packet is for */
	int pass;
	enum path_stage stage;
	int64_t began_at_us;
	int64_t sent_at_ms; /* of the last packet */
	struct timer turn;
	struct path *prev, *next_path;
};

struct tracer {
	struct loop *loop;
	struct engine *engine;
	tracer_done_fn done;
	void *arg;
	struct path *paths;
	struct usage icmp, tcp;
};

static bool uses_tcp(const struct path *p)
{
	return p->trace.port > 0;
}

static bool has_responded(const struct path *p, int index)
{
	return p->hop[index].by[0] != '\0';
}

/* The oldest trace by TCP to the address of P that is in STAGE, or NULL. */
static struct path *find_to_same_address(const struct path *p, enum path_stage stage)
{
	struct path *other;
	DL_FOREACH2 (p->tracer->paths, other, next_path)
		if (uses_tcp(other) && other->stage == stage &&
			net_same_host(&other->to.any, &p->to.any))
			return other;
	return NULL;
}

static void begin_pass(struct path *p);

/* ---- the end */

static void path_free(struct path *p)
{
	struct tracer *t = p->tracer;
	DL_DELETE2(t->paths, p, prev, next_path);
	p->usage->n_paths--;
	if (p->query != NULL)
		resolver_cancel(p->query);
	pinger_forget(engine_pinger(t->engine), &p->listener);
	for (int i = 0; i < TRACE_HOPS_MAX; i++)
		syn_clear(&p->hop[i].syn);
	timer_clear(&p->turn);
	trace_clear(&p->trace);
	free(p->host);
	free(p->source);
	free(p);
}

/* The number of hops up to the last one that responded. */
static int count_hops(const struct path *p)
{
	int n = p->end;
	while (n > 0 && !has_responded(p, n - 1))
		n--;
	return n;
}

static void keep_hops(struct path *p)
{
	int n = count_hops(p);
	struct trace_hop *hops = mem_array((size_t)n + 1, sizeof(*hops));
	for (int i = 0; i < n; i++) {
		bool silent = !has_responded(p, i);
		hops[i].address = silent ? NULL : mem_strdup(p->hop[i].by);
		hops[i].rtt_us = silent ? UNSET : p->hop[i].rtt_us;
	}
	p->trace.hops = (struct list){.item = hops, .n = (size_t)n};
}

static void finish(struct path *p)
{
	struct tracer *t = p->tracer;
	keep_hops(p);
	if (p->trace.ping == TRACE_PING_SILENT &&
		pinger_overflowed(engine_pinger(t->engine), p->to.any.sa_family, p->began_at_us))
		p->trace.ping = TRACE_PING_UNKNOWN;
	struct path *queued = uses_tcp(p) && p->stage == PATH_SENDING
				      ? find_to_same_address(p, PATH_QUEUED)
				      : NULL;
	t->done(t->arg, &p->trace);
	path_free(p);
	if (queued != NULL)
		begin_pass(queued);
}

static void finish_cb(void *arg)
{
	finish(arg);
}

/* Ends the path without more packets. The result is delivered from the loop. The next trace to the
 * address must keep its distance from the last SYN. */
static void fail(struct path *p, const char *why)
{
	mem_set(&p->trace.error, why);
	p->turn.run = finish_cb;
	timer_set(&p->turn, uses_tcp(p) && p->stage == PATH_SENDING ? SYN_SPACING_MS : 0);
}

/* ---- responses */

static void record_hop(struct hop_response *hop, const char *by, int64_t rtt_us)
{
	if (hop->by[0] != '\0')
		return;
	snprintf(hop->by, sizeof(hop->by), "%s", by);
	hop->rtt_us = rtt_us;
}

/* The host itself has responded, so it is at most that many hops away. */
static void on_reply(void *arg, int index, int64_t rtt_us, int64_t read_at_us UNUSED)
{
	struct path *p = arg;
	int distance = index % TRACE_HOPS_MAX + 1;
	record_hop(&p->hop[distance - 1], p->trace.address, rtt_us);
	if (distance <= p->end) {
		p->end = distance;
		p->trace.reached = true;
		mem_set(&p->trace.error, NULL);
	}
}

static void on_error(void *arg, int index, const struct ping_error *error)
{
	struct path *p = arg;
	int distance = index % TRACE_HOPS_MAX + 1;
	struct hop_response *hop = &p->hop[distance - 1];
	char by[NET_ADDRESS_SIZE];
	if (error->by == NULL) {
		fail(p, reason_text_en(error->reason));
		return;
	}
	record_hop(hop, net_format(error->by, by), clock_now_us() - hop->sent_at_us);
	if (error->reason == REASON_L3_TTL_EXCEEDED || distance >= p->end)
		return;
	p->end = distance;
	p->trace.reached = false;
	mem_set(&p->trace.error, reason_text_en(error->reason));
}

/* ---- responses to a trace by TCP */

static enum trace_outcome outcome_of(enum reason reason)
{
	switch (reason) {
	case REASON_OK:
		return TRACE_OPEN;
	case REASON_TCP_REFUSED:
		return TRACE_REFUSED;
	case REASON_L3_PROHIBITED:
		return TRACE_PROHIBITED;
	default:
		return TRACE_UNREACHABLE;
	}
}

static void on_syn_response(void *arg, enum reason reason, const char *by)
{
	struct hop_response *hop = arg;
	struct path *p = hop->path;
	int distance = (int)(hop - p->hop) + 1;
	if (by == NULL && reason != REASON_OK && reason != REASON_TCP_REFUSED) {
		fail(p, "the probe's system does not report which router responds");
		return;
	}
	record_hop(hop, by != NULL ? by : p->trace.address, clock_now_us() - hop->sent_at_us);
	if (reason == REASON_L3_TTL_EXCEEDED || distance > p->end)
		return;
	p->end = distance;
	p->trace.reached = strcmp(hop->by, p->trace.address) == 0;
	p->trace.outcome = outcome_of(reason);
}

static void on_host_reply(
	void *arg, int index UNUSED, int64_t rtt_us UNUSED, int64_t read_at_us UNUSED)
{
	struct path *p = arg;
	p->trace.ping = TRACE_PING_RESPONDS;
}

/* A ping that has not left this machine says nothing about the host. */
static void on_host_error(void *arg, int index UNUSED, const struct ping_error *error)
{
	struct path *p = arg;
	if (error->by == NULL && p->trace.ping == TRACE_PING_SILENT)
		p->trace.ping = TRACE_PING_UNKNOWN;
}

/* ---- packets */

/* TTL 0 is that of the system. */
static enum reason send_ping(struct path *p, int index, int ttl)
{
	struct ping_packet packet = {.to = &p->to.any,
		.source = p->source != NULL ? &p->from.any : NULL,
		.index = index,
		.size = PAYLOAD,
		.ttl = ttl};
	p->sent_at_ms = clock_now_ms();
	return pinger_send(engine_pinger(p->tracer->engine), &packet, &p->listener);
}

static enum reason send_syn(struct path *p, struct hop_response *hop, int ttl)
{
	union net_address to = p->to;
	net_set_port(&to.any, (int)p->trace.port);
	p->sent_at_ms = clock_now_ms();
	return syn_send(&hop->syn, &to.any, p->source, ttl);
}

static void send_next(struct path *p)
{
	int index = p->next++;
	p->hop[index].sent_at_us = clock_now_us();
	enum reason reason = uses_tcp(p)
				     ? send_syn(p, &p->hop[index], index + 1)
				     : send_ping(p, p->pass * TRACE_HOPS_MAX + index, index + 1);
	if (reason != REASON_OK)
		fail(p, reason_text_en(reason));
	else
		timer_set(&p->turn, uses_tcp(p) ? SYN_SPACING_MS : SPACING_MS);
}

static void begin_pass(struct path *p)
{
	p->stage = PATH_SENDING;
	p->next = 0;
	timer_set(&p->turn, 0);
	if (!uses_tcp(p) || p->trace.ping == TRACE_PING_RESPONDS)
		return;
	p->trace.ping = TRACE_PING_SILENT;
	if (send_ping(p, p->pass, 0) != REASON_OK)
		p->trace.ping = TRACE_PING_UNKNOWN;
}

/* The first hop from INDEX on that has not responded; at least `end` if there is none. */
static int next_silent(const struct path *p, int index)
{
	while (index < p->end && has_responded(p, index))
		index++;
	return index;
}

/* The distance of the last router that has reported an expired TTL. */
static int count_routers(const struct path *p)
{
	int n = p->trace.outcome != TRACE_SILENT ? p->end - 1 : p->end;
	while (n > 0 && !has_responded(p, n - 1))
		n--;
	return n;
}

/* The hop for the next packet of this pass; at least `end` if there is none. After a long silence a
 * trace by TCP skips to the largest TTL, which shows whether the port responds. */
static int choose_hop(const struct path *p)
{
	int index = next_silent(p, p->next);
	if (uses_tcp(p) && index < p->end &&
		index >= count_routers(p) + syns_beyond_router[p->pass])
		return next_silent(p, p->end - 1);
	return index;
}

/* Sends one packet, or ends a pass. */
static void advance_trace(void *arg)
{
	struct path *p = arg;
	bool is_complete = next_silent(p, 0) >= p->end && p->trace.ping != TRACE_PING_SILENT;
	int64_t wait_ms = p->sent_at_ms + WAIT_MS - clock_now_ms();
	p->next = choose_hop(p);
	if (p->next < p->end)
		send_next(p);
	else if (!is_complete && wait_ms > 0)
		timer_set(&p->turn, wait_ms);
	else if (!is_complete && ++p->pass < PASSES)
		begin_pass(p);
	else
		finish(p);
}

/* ---- the start */

static const struct sockaddr *choose(const struct path *p, const struct addresses *found)
{
	const struct tracer *t = p->tracer;
	const struct sockaddr *chosen = NULL;
	for (int i = 0; i < found->n; i++) {
		const struct sockaddr *a = (const struct sockaddr *)&found->item[i];
		if (!policy_permits(engine_policy(t->engine), a) ||
			(!uses_tcp(p) && !engine_can_ping(t->engine, a->sa_family)))
			continue;
		if (net_has_route(a))
			return a;
		chosen = chosen != NULL ? chosen : a;
	}
	return chosen;
}

/* Returns false if the source of P is no address of the destination's family. */
static bool set_addresses(struct path *p, const struct sockaddr *to)
{
	struct sockaddr_storage address;
	char text[NET_ADDRESS_SIZE];
	memcpy(&address, to, net_length(to));
	net_unmap(&address);
	memcpy(&p->to, &address, net_length((struct sockaddr *)&address));
	net_set_port(&p->to.any, 0);
	mem_set(&p->trace.address, net_format(&p->to.any, text));
	if (p->source == NULL)
		return true;
	if (!net_parse_literal(p->source, &address) || address.ss_family != p->to.any.sa_family)
		return false;
	memcpy(&p->from, &address, net_length(&p->to.any));
	return true;
}

static void on_resolved(void *arg, enum reason reason, const struct addresses *found)
{
	struct path *p = arg;
	const struct sockaddr *to = reason == REASON_OK ? choose(p, found) : NULL;
	p->query = NULL;
	if (reason != REASON_OK)
		fail(p, reason_text_en(reason));
	else if (to == NULL)
		fail(p, uses_tcp(p) ? "the host has no address that this probe may contact"
				    : "the host has no address that this probe may ping");
	else if (!set_addresses(p, to))
		fail(p, reason_text_en(REASON_INTERNAL_SOURCE));
	else if (uses_tcp(p) && find_to_same_address(p, PATH_SENDING) != NULL)
		p->stage = PATH_QUEUED;
	else
		begin_pass(p);
}

/* Whether another path may be begun now. If so, it is counted. */
static bool admit_trace(struct usage *u)
{
	int64_t now_ms = clock_now_ms(), *oldest_ms = &u->began_at_ms[u->next_began];
	if (u->n_paths > TRACES_AT_ONCE || (*oldest_ms != 0 && now_ms - *oldest_ms < 60000))
		return false;
	*oldest_ms = now_ms;
	u->next_began = (u->next_began + 1) % TRACES_PER_MINUTE;
	return true;
}

static struct path *path_new(struct tracer *t, const struct trace_order *order)
{
	struct path *p = mem_alloc(sizeof(*p));
	p->tracer = t;
	p->trace = (struct trace){.id = order->id, .port = order->port};
	p->usage = uses_tcp(p) ? &t->tcp : &t->icmp;
	p->host = mem_strdup(order->host);
	p->source = uses_tcp(p) ? mem_strdup(order->source) : NULL;
	p->end = TRACE_HOPS_MAX;
	p->began_at_us = clock_now_us();
	p->listener = (struct ping_listener){.reply = uses_tcp(p) ? on_host_reply : on_reply,
		.error = uses_tcp(p) ? on_host_error : on_error,
		.arg = p};
	for (int i = 0; i < TRACE_HOPS_MAX; i++) {
		p->hop[i].path = p;
		syn_init(&p->hop[i].syn, t->loop, on_syn_response, &p->hop[i]);
	}
	timer_init(&p->turn, t->loop, advance_trace, p);
	DL_APPEND2(t->paths, p, prev, next_path);
	p->usage->n_paths++;
	return p;
}

void tracer_start(struct tracer *t, const struct trace_order *order, bool may_use_tcp)
{
	struct path *p = path_new(t, order);
	enum address_family family = (enum address_family)order->family;
	if (uses_tcp(p) && (!may_use_tcp || !policy_permits_port(
						    engine_policy(t->engine), (int)order->port))) {
		fail(p, "this probe may not trace to this port");
		return;
	}
	if (!admit_trace(p->usage)) {
		fail(p, "this probe has reached its rate limit for traces");
		return;
	}
	p->query = resolver_find(engine_resolver(t->engine), p->host,
		family == FAMILY_BOTH ? FAMILY_AUTO : family, on_resolved, p);
	resolver_limit(p->query);
}

struct tracer *tracer_new(struct loop *loop, struct engine *engine, tracer_done_fn done, void *arg)
{
	struct tracer *t = mem_alloc(sizeof(*t));
	*t = (struct tracer){.loop = loop, .engine = engine, .done = done, .arg = arg};
	return t;
}

void tracer_free(struct tracer *t)
{
	if (t == NULL)
		return;
	for (struct path *p = t->paths, *next; p != NULL; p = next) {
		next = p->next_path;
		path_free(p);
	}
	free(t);
}
