// SPDX-License-Identifier: MIT
/*
 * If an alert opens although some probes reach the target, the fault may be in the network path.
 * One failing and one passing probe then run a traceroute, once, and both paths are attached to the
 * alert. Probes that cannot trace are skipped, and a missing response times out. No decision
 * depends on the result.
 */
#include "coordinator/verdicts/internal.h"

#include "coordinator/explain/paths.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"
#include "proto/monitor/monitor.h"
#include "proto/trace.h"

#include <stdlib.h>
#include <string.h>
#include <utlist.h>

/* The wait for both paths. A longer one delays the first path if the other never arrives. */
#define WAIT_MS 15000
/* Limits the load in a large outage, where the first traces already locate the fault. */
#define TRACES_PER_MINUTE 20

enum { FAILING, PASSING, SIDES };

/* A pending pair of traces. */
struct inquiry {
	struct verdicts *v;
	struct id id, monitor;
	uint32_t probe[SIDES]; /* keys of the two probes */
	json_t *path[SIDES];   /* NULL: not known yet */
	struct timer timeout;
	struct inquiry *prev, *next;
};

/* ---- responses */

/* Unlinks and frees the request Q. */
static void forget(struct inquiry *q)
{
	DL_DELETE(q->v->inquiries, q);
	timer_clear(&q->timeout);
	for (int i = 0; i < SIDES; i++)
		json_decref(q->path[i]);
	free(q);
}

static void attach_paths(void *arg)
{
	struct inquiry *q = arg;

	if (q->path[FAILING] || q->path[PASSING]) {
		json_t *paths = paths_compare(q->path[FAILING], q->path[PASSING]);
		alerts_add_paths(q->v->c->alerts, &q->monitor, paths);
		json_decref(paths);
	}
	forget(q);
}

static json_t *path_json(const struct probe *probe, const struct trace *t)
{
	const struct trace_hop *hop = t->hops.item;
	json_t *hops = json_array();

	for (size_t i = 0; i < t->hops.n; i++)
		json_array_append_new(
			hops, json_pack("{s:s?, s:o}", "address", hop[i].address, "rtt_us",
				      hop[i].address ? json_integer(hop[i].rtt_us) : json_null()));
	return json_pack("{s:s, s:s, s:s?, s:b, s:o, s:s?}", "probe", probe->name, "region",
		probe->region, "address", t->address, "reached", t->reached, "hops", hops, "error",
		t->error);
}

void verdicts_trace(struct verdicts *v, const struct probe *probe, const struct trace *trace)
{
	struct inquiry *q;

	DL_FOREACH (v->inquiries, q)
		if (id_equal(&q->id, &trace->id))
			break;
	for (int i = 0; q && i < SIDES; i++)
		if (q->probe[i] == probe->key && !q->path[i])
			q->path[i] = path_json(probe, trace);
	if (q && q->path[FAILING] && q->path[PASSING])
		timer_set(&q->timeout, 0); /* calls attach_paths() */
}

/* ---- requests */

/* Returns the first failing (DOWN) or passing voter that can trace a path, or NULL. */
static const struct probe *find_tracing_probe(
	const struct verdicts *v, const json_t *votes, bool down)
{
	const json_t *vote;
	size_t i;

	json_array_foreach (votes, i, vote) {
		const char *verdict = json_string_value(json_object_get(vote, "verdict"));
		const char *fate = json_string_value(json_object_get(vote, "fate"));
		const char *name = json_string_value(json_object_get(vote, "probe"));
		const struct probe *probe = name ? registry_probe(v->c->registry, name) : NULL;
		bool has_verdict = verdict && strcmp(verdict, verdict_names[VERDICT_NONE]) != 0;
		bool is_valid_vote =
			has_verdict && fate &&
			(strcmp(fate, "counted") == 0 || strcmp(fate, "outvoted") == 0);
		if (is_valid_vote && (strcmp(verdict, verdict_names[VERDICT_DOWN]) == 0) == down &&
			probe && probe->announced.traces)
			return probe;
	}
	return NULL;
}

static bool try_charge_trace(struct verdicts *v)
{
	int64_t now_ms = clock_now_ms();

	if (now_ms - v->inquiries_since_ms > 60000) {
		v->inquiries_since_ms = now_ms;
		v->n_inquiries = 0;
	}
	return v->n_inquiries++ < TRACES_PER_MINUTE;
}

void traces_ask(struct watched_monitor *wd, const struct monitor *m, const json_t *votes)
{
	struct verdicts *v = wd->v;
	const struct probe *probe[SIDES] = {
		find_tracing_probe(v, votes, true), find_tracing_probe(v, votes, false)};
	char host[MONITOR_HOST_SIZE];
	int port;

	monitor_destination(m, host, &port);
	if (!probe[FAILING] || !probe[PASSING])
		return;
	if (!host[0] || m->request->proxy || !try_charge_trace(v))
		return;
	struct inquiry *q = mem_alloc(sizeof(*q));
	struct trace_order order = {.id = id_new(), .host = host, .family = monitor_family(m)};
	*q = (struct inquiry){.v = v, .id = order.id, .monitor = wd->id};
	timer_init(&q->timeout, v->c->loop, attach_paths, q);
	timer_set(&q->timeout, WAIT_MS);
	DL_APPEND(v->inquiries, q);
	for (int i = 0; i < SIDES; i++) {
		q->probe[i] = probe[i]->key;
		v->hooks.trace(v->hooks.arg, probe[i]->key, &order);
	}
}

void traces_clear(struct verdicts *v)
{
	struct inquiry *q, *next;

	DL_FOREACH_SAFE (v->inquiries, q, next)
		forget(q);
}
