// SPDX-License-Identifier: MIT
/* Invariant: hops beyond `end` say nothing, since a nearer one has answered for the host or refused to pass anything on. */
#include "probe/engine/tracer.h"

#include "probe/engine/check.h"
#include "probe/net/net.h"
#include "probe/net/pinger.h"
#include "probe/net/resolver.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/policy.h"
#include "proto/trace.h"

#include <stdlib.h>
#include <string.h>
#include <utlist.h>

#define AT_ONCE    4
#define PER_MINUTE 12
#define PASSES     2 /* a router may have dropped the first packet, or its own answer */
#define SPACING_MS 20
#define WAIT_MS    1000 /* for answers to the last packet of a pass */
#define PAYLOAD    32

struct answer {
	int64_t sent_at_us;
	int64_t rtt_us;
	union net_address by; /* AF_UNSPEC: nobody has answered */
};

struct path {
	struct tracer *tracer;
	struct trace trace;
	char *host;
	struct resolver_query *query;
	struct ping_listener listener;
	union net_address to;
	struct answer hop[TRACE_HOPS_MAX];
	int end;  /* number of hops that say something */
	int next; /* the hop that the next packet is for */
	int pass;
	struct timer turn;
	struct path *prev, *next_path;
};

struct tracer {
	struct loop *loop;
	struct engine *engine;
	tracer_done_fn done;
	void *arg;
	struct path *paths;
	int n_paths;
	int64_t began_at_ms[PER_MINUTE]; /* when the last paths were begun, in a ring */
	int next_began;
};

/* ---- the end */

static void path_free(struct path *p)
{
	struct tracer *t = p->tracer;
	DL_DELETE2(t->paths, p, prev, next_path);
	t->n_paths--;
	if (p->query != NULL)
		resolver_cancel(p->query);
	pinger_forget(engine_pinger(t->engine), &p->listener);
	timer_clear(&p->turn);
	trace_clear(&p->trace);
	free(p->host);
	free(p);
}

/* The number of hops up to the last one that answered. */
static int answered(const struct path *p)
{
	int n = p->end;
	while (n > 0 && p->hop[n - 1].by.any.sa_family == AF_UNSPEC)
		n--;
	return n;
}

static void keep_hops(struct path *p)
{
	int n = answered(p);
	struct trace_hop *hops = mem_array((size_t)n + 1, sizeof(*hops));
	char text[NET_ADDRESS_SIZE];
	for (int i = 0; i < n; i++) {
		bool silent = p->hop[i].by.any.sa_family == AF_UNSPEC;
		hops[i].address = silent ? NULL : mem_strdup(net_format(&p->hop[i].by.any, text));
		hops[i].rtt_us = silent ? UNSET : p->hop[i].rtt_us;
	}
	p->trace.hops = (struct list){.item = hops, .n = (size_t)n};
}

static void finish(struct path *p)
{
	struct tracer *t = p->tracer;
	keep_hops(p);
	t->done(t->arg, &p->trace);
	path_free(p);
}

static void finish_cb(void *arg)
{
	finish(arg);
}

/* Ends the path without more packets. The result is delivered from the loop. */
static void fail(struct path *p, const char *why)
{
	mem_set(&p->trace.error, why);
	p->turn.run = finish_cb;
	timer_set(&p->turn, 0);
}

/* ---- answers */

static void take_answer(struct path *p, int index, const struct sockaddr *by, int64_t rtt_us)
{
	struct answer *hop = &p->hop[index % TRACE_HOPS_MAX];
	if (hop->by.any.sa_family != AF_UNSPEC)
		return;
	memcpy(&hop->by, by, net_length(by));
	hop->rtt_us = rtt_us;
}

/* The host itself has answered: it is that far away, or nearer. */
static void on_reply(void *arg, int index, int64_t rtt_us, int64_t read_at_us UNUSED)
{
	struct path *p = arg;
	int distance = index % TRACE_HOPS_MAX + 1;
	take_answer(p, index, &p->to.any, rtt_us);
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
	if (error->by == NULL) {
		fail(p, reason_text_en(error->reason));
		return;
	}
	take_answer(p, index, error->by, clock_now_us() - p->hop[distance - 1].sent_at_us);
	if (error->reason == REASON_L3_TTL_EXCEEDED || distance >= p->end)
		return;
	p->end = distance;
	p->trace.reached = false;
	mem_set(&p->trace.error, reason_text_en(error->reason));
}

/* ---- packets */

static bool send_next(struct path *p)
{
	struct answer *hop = &p->hop[p->next];
	struct ping_packet packet = {.to = &p->to.any,
		.index = p->pass * TRACE_HOPS_MAX + p->next,
		.size = PAYLOAD,
		.ttl = p->next + 1};
	hop->sent_at_us = clock_now_us();
	p->next++;
	enum reason reason = pinger_send(engine_pinger(p->tracer->engine), &packet, &p->listener);
	if (reason != REASON_OK)
		fail(p, reason_text_en(reason));
	return reason == REASON_OK;
}

static void skip_answered(struct path *p)
{
	while (p->next < p->end && p->hop[p->next].by.any.sa_family != AF_UNSPEC)
		p->next++;
}

/* One packet, or the end of a pass. */
static void take_turn(void *arg)
{
	struct path *p = arg;
	skip_answered(p);
	if (p->next < p->end) {
		if (send_next(p))
			timer_set(&p->turn, p->next < p->end ? SPACING_MS : WAIT_MS);
		return;
	}
	p->next = 0;
	skip_answered(p);
	if (++p->pass == PASSES || p->next >= p->end)
		finish(p);
	else
		timer_set(&p->turn, 0);
}

/* ---- the start */

static const struct sockaddr *choose(const struct tracer *t, const struct addresses *found)
{
	const struct sockaddr *chosen = NULL;
	for (int i = 0; i < found->n; i++) {
		const struct sockaddr *a = (const struct sockaddr *)&found->item[i];
		if (!policy_permits(engine_policy(t->engine), a) ||
			!engine_can_ping(t->engine, a->sa_family))
			continue;
		if (net_has_route(a))
			return a;
		chosen = chosen != NULL ? chosen : a;
	}
	return chosen;
}

static void on_resolved(void *arg, enum reason reason, const struct addresses *found)
{
	struct path *p = arg;
	const struct sockaddr *to = reason == REASON_OK ? choose(p->tracer, found) : NULL;
	char text[NET_ADDRESS_SIZE];
	p->query = NULL;
	if (to == NULL) {
		fail(p, reason != REASON_OK ? reason_text_en(reason)
					    : "the host has no address that this probe may ping");
		return;
	}
	memcpy(&p->to, to, net_length(to));
	net_set_port(&p->to.any, 0);
	mem_set(&p->trace.address, net_format(&p->to.any, text));
	timer_set(&p->turn, 0);
}

/* Whether another path may be begun now. If so, it is counted. */
static bool take_place(struct tracer *t)
{
	int64_t now_ms = clock_now_ms(), *oldest_ms = &t->began_at_ms[t->next_began];
	if (t->n_paths > AT_ONCE || (*oldest_ms != 0 && now_ms - *oldest_ms < 60000))
		return false;
	*oldest_ms = now_ms;
	t->next_began = (t->next_began + 1) % PER_MINUTE;
	return true;
}

void tracer_start(
	struct tracer *t, const struct id *id, const char *host, enum address_family family)
{
	struct path *p = mem_alloc(sizeof(*p));
	p->tracer = t;
	p->trace.id = *id;
	p->host = mem_strdup(host);
	p->end = TRACE_HOPS_MAX;
	p->listener = (struct ping_listener){.reply = on_reply, .error = on_error, .arg = p};
	timer_init(&p->turn, t->loop, take_turn, p);
	DL_APPEND2(t->paths, p, prev, next_path);
	t->n_paths++;
	if (!take_place(t)) {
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
