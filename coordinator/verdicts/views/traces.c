// SPDX-License-Identifier: MIT
/*
 * Asks probes for traceroutes when an outage begins, and attaches the paths to its alert.
 *
 * If connections time out or find no way, up to two failing probes trace by TCP to the address at
 * which their check failed. If some probes reach the target, one of them traces by ICMP, and so
 * does a failing one unless TCP is used. A missing response times out. No decision depends on the
 * result, and it causes no event.
 */
#include "coordinator/verdicts/internal.h"

#include "coordinator/explain/host_findings.h"
#include "coordinator/explain/path_shape.h"
#include "coordinator/explain/paths.h"
#include "coordinator/verdicts/compact_result.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/rand.h"
#include "proto/base/text.h"
#include "proto/base/url.h"
#include "proto/monitor/host_list.h"
#include "proto/trace.h"
#include "quorate/minmax.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <utlist.h>

/* The wait for all paths. Then the alert gets those that are known, and others as they arrive. */
#define WAIT_MS 15000
/*
 * The period of the budgets, and the age up to which a trace is shared or awaited. A probe runs its
 * traces by TCP to one address in turn, and each takes about ten seconds.
 */
#define PERIOD_MS 60000
/*
 * Alerts in a period that may cause new traces; those of total outages get half. This limits the
 * load in a large outage, where the first traces already locate the fault.
 */
#define CHARGED_MAX 20
/* Alerts of each class in a period that are examined, and so may share the traces of others. */
#define EXAMINED_MAX 200

enum { FAILING, ALSO_FAILING, PASSING, SIDES };

/* What a probe is asked to trace. */
struct destination {
	const struct probe *probe; /* NULL: nothing is traced */
	char host[MONITOR_HOST_SIZE];
	int port; /* 0: by ICMP */
};

/* A trace that was ordered within the last period. */
struct recent_trace {
	char *organization;
	uint32_t probe_key;
	struct trace_order order;
	int64_t ordered_at_ms;
	json_t *path; /* NULL: not known yet */
	struct recent_trace *prev, *next;
};

/* An alert that waits for its paths. */
struct inquiry {
	struct verdicts *v;
	struct id monitor;
	struct id awaited[SIDES]; /* of the orders; zero: none is outstanding */
	json_t *path[SIDES];
	int64_t began_at_ms;
	struct timer attach, expiry;
	struct inquiry *prev, *next;
};

/* ---- responses */

/* Unlinks and frees the request Q. */
static void forget(struct inquiry *q)
{
	DL_DELETE(q->v->traces.inquiries, q);
	timer_clear(&q->attach);
	timer_clear(&q->expiry);
	for (int i = 0; i < SIDES; i++)
		json_decref(q->path[i]);
	free(q);
}

static bool is_answered(const struct inquiry *q)
{
	for (int i = 0; i < SIDES; i++)
		if (!id_is_zero(&q->awaited[i]))
			return false;
	return true;
}

static void expire_inquiry(void *arg)
{
	forget(arg);
}

static void attach_paths(void *arg)
{
	struct inquiry *q = arg;

	if (q->path[FAILING] || q->path[ALSO_FAILING] || q->path[PASSING]) {
		json_t *paths =
			paths_compare(q->path[FAILING], q->path[ALSO_FAILING], q->path[PASSING]);
		alerts_add_paths(q->v->c->alerts, &q->monitor, paths);
		json_decref(paths);
	}
	if (is_answered(q))
		forget(q);
}

/* Gives Q the path of T, if that is known and Q waits for it. */
static void pass_path(struct inquiry *q, const struct recent_trace *t)
{
	for (int i = 0; i < SIDES; i++) {
		if (!t->path || !id_equal(&q->awaited[i], &t->order.id))
			continue;
		q->path[i] = json_incref(t->path);
		q->awaited[i] = (struct id){0};
		if (is_answered(q) || clock_now_ms() - q->began_at_ms >= WAIT_MS)
			timer_set(&q->attach, 0);
	}
}

static json_t *path_json(const struct probe *probe, const struct trace *t, int64_t ordered_port)
{
	const struct trace_hop *hop = t->hops.item;
	json_t *hops = json_array();

	for (size_t i = 0; i < t->hops.n; i++)
		json_array_append_new(
			hops, json_pack("{s:s?, s:o}", "address", hop[i].address, "rtt_us",
				      hop[i].address ? json_integer(hop[i].rtt_us) : json_null()));
	json_t *path = json_pack("{s:s, s:s, s:s?, s:b, s:o, s:s?}", "probe", probe->name, "region",
		probe->region, "address", t->address, "reached", t->reached, "hops", hops, "error",
		t->error);

	/* A probe that was downgraded after the order has ignored the port, and used ICMP. */
	if (ordered_port == 0 || t->port != ordered_port)
		return path;
	json_object_set_new(path, "port", json_integer(t->port));
	json_object_set_new(path, "outcome", json_string(trace_outcome_names[t->outcome]));
	if (t->ping == TRACE_PING_RESPONDS ||
		(t->ping == TRACE_PING_SILENT && !path_shape_is_local(path)))
		json_object_set_new(
			path, "responds_to_ping", json_boolean(t->ping == TRACE_PING_RESPONDS));
	return path;
}

void verdicts_trace(struct verdicts *v, const struct probe *probe, const struct trace *trace)
{
	struct recent_trace *t;
	struct inquiry *q;

	DL_FOREACH (v->traces.recent, t)
		if (id_equal(&t->order.id, &trace->id))
			break;
	if (!t || t->probe_key != probe->key || t->path)
		return;
	t->path = path_json(probe, trace, t->order.port);
	DL_FOREACH (v->traces.inquiries, q)
		pass_path(q, t);
}

/* ---- recent traces */

static void forget_traces_before(struct verdicts *v, int64_t at_ms)
{
	struct recent_trace *t, *next;

	DL_FOREACH_SAFE (v->traces.recent, t, next) {
		if (t->ordered_at_ms >= at_ms)
			return;
		DL_DELETE(v->traces.recent, t);
		free(t->organization);
		free(t->order.host);
		free(t->order.source);
		json_decref(t->path);
		free(t);
	}
}

/* Whether PROBE would decline another trace by TCP. */
static bool is_busy(const struct verdicts *v, const struct probe *probe)
{
	const struct recent_trace *t;
	int recent = 0, pending = 0;

	DL_FOREACH (v->traces.recent, t)
		if (t->probe_key == probe->key && t->order.port != 0) {
			recent++;
			pending += !t->path;
		}
	return recent >= TRACES_PER_MINUTE || pending >= TRACES_AT_ONCE;
}

/* The order for TO, without an id. It borrows its strings. */
static struct trace_order order_of(const struct monitor *m, struct destination *to)
{
	return (struct trace_order){.host = to->host,
		.port = to->port,
		.family = to->port != 0 ? FAMILY_AUTO : monitor_family(m),
		.source = to->port != 0 ? m->request->source : NULL};
}

/* The last start of a working check among the voters that fail now. */
static int64_t last_worked_at(const struct watch *w)
{
	int64_t at_ms = INT64_MIN;

	for (int i = 0; i < w->n_voters; i++)
		if (w->voter[i].scheduled.verdict == VERDICT_DOWN &&
			w->voter[i].working.last_ms != 0)
			at_ms = max_i64(at_ms, w->voter[i].working.last_ms);
	return at_ms;
}

/* A trace to TO that WD may share, or NULL. One from before its outage describes another fault. */
static struct recent_trace *find_shared(const struct watched_monitor *wd, struct destination *to)
{
	const struct monitor *m = &wd->entry->m;
	const struct trace_order order = order_of(m, to);
	struct recent_trace *t;

	DL_FOREACH (wd->v->traces.recent, t)
		if (t->probe_key == to->probe->key && t->order.port == order.port &&
			t->order.family == order.family && text_same(t->order.host, order.host) &&
			text_same(t->order.source, order.source) &&
			text_same(t->organization, m->organization) &&
			t->ordered_at_ms > last_worked_at(wd->w))
			return t;
	return NULL;
}

static struct recent_trace *order_trace(const struct watched_monitor *wd, struct destination *to)
{
	struct verdicts *v = wd->v;
	struct recent_trace *t = mem_alloc(sizeof(*t));

	*t = (struct recent_trace){.organization = mem_strdup(wd->entry->m.organization),
		.probe_key = to->probe->key,
		.order = order_of(&wd->entry->m, to),
		.ordered_at_ms = clock_now_ms()};
	t->order.id = id_new();
	t->order.host = mem_strdup(t->order.host);
	t->order.source = mem_strdup(t->order.source);
	DL_APPEND(v->traces.recent, t);
	v->hooks.trace(v->hooks.arg, t->probe_key, &t->order);
	return t;
}

/* ---- the choice of probes */

/* The probe of the voter I, if its vote in VOTES counts and fails (DOWN) or passes; else NULL. */
static const struct probe *probe_with_vote(
	const struct watched_monitor *wd, const json_t *votes, int i, bool down)
{
	const json_t *vote = json_array_get(votes, (size_t)i);
	int verdict = member_enum(vote, "verdict", verdict_names, VERDICT_NONE);
	const char *fate = member_text(vote, "fate");
	bool is_valid = text_same(fate, fate_names[FATE_COUNTED]) ||
			text_same(fate, fate_names[FATE_OUTVOTED]);

	return is_valid && verdict != VERDICT_NONE && (verdict == VERDICT_DOWN) == down
		       ? verdicts_voter(wd->v, wd->w->voter[i].key)
		       : NULL;
}

/*
 * Returns the first failing (DOWN) or passing voter that can trace by ICMP, or NULL. A success from
 * before the outage does not show that the probe still reaches the target.
 */
static const struct probe *find_pinging_probe(
	const struct watched_monitor *wd, const json_t *votes, bool down)
{
	for (int i = 0; i < wd->w->n_voters; i++) {
		const struct probe *probe = probe_with_vote(wd, votes, i, down);
		if (probe && probe->announced.traces && (down || diagnosis_voter_works(wd, i)))
			return probe;
	}
	return NULL;
}

/* Whether the newest check of the voter I could not open a TCP connection. */
static bool failed_to_connect(const struct watched_monitor *wd, int i)
{
	const struct monitor *m = &wd->entry->m;
	enum reason reason = (enum reason)wd->w->voter[i].scheduled.reason;

	/* What stops QUIC may let TCP pass. Only a redirect to another origin uses TCP. */
	if (m->request->http_version == HTTP_3 && reason != REASON_TCP_TIMEOUT)
		return false;
	return paths_can_locate(reason) && wd->evidence[i].compact &&
	       (check_traits(m->type)->connects || m->request->transport > TRANSPORT_UDP);
}

/*
 * Reads the address and port at which the voter I failed. After a redirect these are of the last
 * hop, and with several addresses or families of the part that failed.
 */
static bool read_failed_address(const struct watched_monitor *wd, int i, struct destination *out)
{
	struct expanded_result r;

	compact_result_read(wd->evidence[i].compact, &wd->id, &r);
	const struct url url = url_split(r.result.address ? r.result.address : "");

	snprintf(out->host, sizeof(out->host), "%.*s", URL_PART(url.host));
	out->port = url_port(&url, -1);
	expanded_result_clear(&r);
	return out->port > 0 && address_family_of(out->host) != FAMILY_AUTO;
}

/* Lists the voters that can trace by TCP, with those that already do so first. Returns their
 * number. */
static int list_tcp_candidates(
	const struct watched_monitor *wd, const json_t *votes, struct destination out[VOTERS_MAX])
{
	int n = 0, n_shared = 0;

	for (int i = 0; i < wd->w->n_voters; i++) {
		struct destination to = {.probe = probe_with_vote(wd, votes, i, true)};
		if (!to.probe || !to.probe->announced.tcp_traces || !failed_to_connect(wd, i) ||
			!read_failed_address(wd, i, &to))
			continue;
		if (find_shared(wd, &to)) {
			memmove(&out[n_shared + 1], &out[n_shared],
				(size_t)(n++ - n_shared) * sizeof(*out));
			out[n_shared++] = to;
		} else if (!is_busy(wd->v, to.probe)) {
			out[n++] = to;
		}
	}
	return n;
}

/* Chooses up to two failing probes for TCP, of different regions if possible. */
static void choose_tcp_probes(
	const struct watched_monitor *wd, const json_t *votes, struct destination to[SIDES])
{
	struct destination all[VOTERS_MAX];
	int n = list_tcp_candidates(wd, votes, all), other = 1;

	while (other < n && text_same(all[other].probe->region, all[0].probe->region))
		other++;
	if (n > 0)
		to[FAILING] = all[0];
	if (n > 1)
		to[ALSO_FAILING] = all[other < n ? other : 1];
}

/*
 * Of several hosts, the one whose failure the result of the probe FAILING describes, provided that
 * the probe PASSING reaches it. -1: there is none.
 */
static int find_disputed_host(
	const struct watched_monitor *wd, const struct probe *failing, const struct probe *passing)
{
	json_t *here = evidence_result(wd, failing->key),
	       *there = evidence_result(wd, passing->key);
	const json_t *failed = host_first_failed(here), *one;
	int found = -1;
	size_t i;

	json_array_foreach (host_findings(here), i, one)
		if (one == failed && (int)i < monitor_count_hosts(&wd->entry->m) &&
			host_verdict(json_array_get(host_findings(there), i)) != VERDICT_DOWN)
			found = (int)i;
	json_decref(here);
	json_decref(there);
	return found;
}

/* Adds the traces by ICMP of a disputed outage, in which the probe PASSING reaches the target. */
static void choose_icmp_probes(const struct watched_monitor *wd, const json_t *votes,
	const struct probe *passing, struct destination to[SIDES])
{
	const struct probe *failing =
		to[FAILING].probe ? to[FAILING].probe : find_pinging_probe(wd, votes, true);
	struct destination named = {.probe = passing};
	int host = failing && monitor_has_other_hosts(&wd->entry->m)
			   ? find_disputed_host(wd, failing, passing)
			   : 0;

	if (host >= 0)
		monitor_host(&wd->entry->m, host, named.host);
	if (!named.host[0])
		return;
	to[PASSING] = named;
	if (!to[FAILING].probe) {
		to[FAILING] = named;
		to[FAILING].probe = failing;
	}
}

/* ---- requests */

/* Returns whether the inquiry has caused a new trace. */
static bool start_inquiry(const struct watched_monitor *wd, struct destination to[SIDES])
{
	struct verdicts *v = wd->v;
	struct recent_trace *t[SIDES] = {0};
	struct inquiry *q;
	bool has_ordered = false;

	/* A regional alert that becomes a down alert asks again. */
	DL_FOREACH (v->traces.inquiries, q)
		if (id_equal(&q->monitor, &wd->id))
			break;
	if (q)
		forget(q);
	q = mem_alloc(sizeof(*q));
	*q = (struct inquiry){.v = v, .monitor = wd->id, .began_at_ms = clock_now_ms()};
	timer_init(&q->attach, v->c->loop, attach_paths, q);
	timer_set(&q->attach, WAIT_MS);
	timer_init(&q->expiry, v->c->loop, expire_inquiry, q);
	timer_set(&q->expiry, PERIOD_MS);
	DL_APPEND(v->traces.inquiries, q);
	for (int i = 0; i < SIDES; i++) {
		if (to[i].probe && !(t[i] = find_shared(wd, &to[i]))) {
			t[i] = order_trace(wd, &to[i]);
			has_ordered = true;
		}
		if (t[i])
			q->awaited[i] = t[i]->order.id;
	}
	for (int i = 0; i < SIDES; i++)
		if (t[i])
			pass_path(q, t[i]);
	return has_ordered;
}

static bool some_voter_failed_to_connect(const struct watched_monitor *wd)
{
	for (int i = 0; i < wd->w->n_voters; i++)
		if (failed_to_connect(wd, i))
			return true;
	return false;
}

void traces_ask(struct watched_monitor *wd, const json_t *votes)
{
	struct trace_budget *budget = &wd->v->traces.budget;
	int64_t now_ms = clock_now_ms();

	if (now_ms - budget->since_ms > PERIOD_MS)
		*budget = (struct trace_budget){.since_ms = now_ms};
	if (budget->total.charged + budget->disputed.charged >= CHARGED_MAX ||
		wd->entry->m.request->proxy)
		return;
	const struct probe *passing = find_pinging_probe(wd, votes, false);
	struct trace_spending *spent = passing ? &budget->disputed : &budget->total;

	if (spent->examined >= EXAMINED_MAX ||
		(!passing &&
			(spent->charged >= CHARGED_MAX / 2 || !some_voter_failed_to_connect(wd))))
		return;
	struct destination to[SIDES] = {0};

	spent->examined++;
	forget_traces_before(wd->v, now_ms - PERIOD_MS);
	choose_tcp_probes(wd, votes, to);
	if (passing)
		choose_icmp_probes(wd, votes, passing, to);
	if (to[FAILING].probe)
		spent->charged += start_inquiry(wd, to);
}

void traces_clear(struct verdicts *v)
{
	struct inquiry *q, *next;

	DL_FOREACH_SAFE (v->traces.inquiries, q, next)
		forget(q);
	forget_traces_before(v, INT64_MAX);
}
