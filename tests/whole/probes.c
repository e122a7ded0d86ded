// SPDX-License-Identifier: MIT
#include "tests/whole/probes.h"

#include "probe/engine/schedule.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"
#include "proto/link/link.h"
#include "proto/monitor/monitor.h"
#include "tests/whole/machine.h"
#include "tests/whole/record.h"
#include "tests/whole/results.h"

#include <stdlib.h>
#include <string.h>
#include <utlist.h>

#define LATE_MS      (4 * INTERVAL_S * 1000)
#define LIMIT_GAP_MS 2000

struct attempt {
	struct voter *voter;
	enum finding finding;
	struct result result;
	struct timer end;
	struct attempt *prev, *next;
};

struct voter {
	int index;
	struct id boot;
	int64_t sequence;
	uint32_t pipe;        /* rises with each connection; replies to earlier ones are dropped */
	char *session;        /* NULL: it is not connected */
	struct timer contact; /* the next hello or heartbeat */
	struct schedule *schedule;
	struct attempt *checks;
	int scheduled[MONITORS]; /* numbers of checks */
	enum finding recorded;
	int64_t recorded_wall_ms;
	/* A probe that has outlived the coordinator knows its monitor, and makes no check before its phase. */
	bool outlived;
	int64_t phase_at_ms;
};

struct link_held {
	struct voter *voter;
	uint32_t pipe;
	enum message_type type; /* of the request */
	struct message *reply;
	struct link_held *prev, *next;
};

static struct link_server {
	link_request_fn request;
	void *arg;
	struct link_held *held;
	struct loop *loop;
	const struct world *world;
	char (*tokens)[PROBES_TOKEN_SIZE];
	struct voter voter[PROBES_MAX];
	int64_t served_at_ms[MONITORS];
} lab;

static void send_message(struct voter *v, enum message_type type, const void *message)
{
	struct link_held *held = mem_alloc(sizeof(*held));
	size_t size_bytes;
	char *text = message_encode(type, message, &size_bytes);

	*held = (struct link_held){.voter = v, .pipe = v->pipe, .type = type};
	DL_APPEND(lab.held, held);
	lab.request(
		lab.arg, type == MESSAGE_POLL ? LINK_ORDERS : LINK_REPORT, held, text, size_bytes);
	free(text);
}

/* RESULT is NULL in a heartbeat. */
static void send_report(struct voter *v, struct result *result)
{
	struct report report = {.session = v->session,
		.sent_wall_ms = clock_wall_ms(),
		.results = {result, result != NULL},
		.self_test = SELF_OK};

	timer_set(&v->contact, HEARTBEAT_MS);
	send_message(v, MESSAGE_REPORT, &report);
}

static void contact_cb(void *arg)
{
	struct voter *v = arg;
	struct hello hello = {.version = LINK_VERSION,
		.probe = (char *)(uintptr_t)seat_names[v->index],
		.token = lab.tokens[v->index],
		.boot = v->boot,
		.software = (char[]){"quorate-probe/" QUORATE_VERSION}};

	if (v->session) {
		send_report(v, NULL);
		return;
	}
	schema_defaults(&capabilities_schema, &hello.capabilities);
	hello.capabilities.ipv4 = hello.capabilities.icmp = hello.capabilities.compares = true;
	send_message(v, MESSAGE_HELLO, &hello);
}

/* ---- checks */

static void attempt_free(struct attempt *c)
{
	DL_DELETE(c->voter->checks, c);
	timer_clear(&c->end);
	result_clear(&c->result);
	free(c);
}

/* A timeout can end after a later check, which it does not replace. */
static void record_finding(struct voter *v, enum finding finding, int64_t started_wall_ms)
{
	if (started_wall_ms < v->recorded_wall_ms)
		return;
	v->recorded_wall_ms = started_wall_ms;
	if (lab.world->with[WITH_GUARANTEES] && finding != v->recorded)
		record_add(json_pack("{s:i, s:i}", "seat", v->index, "finds", finding));
	v->recorded = finding;
}

static void attempt_end_cb(void *arg)
{
	struct attempt *c = arg;

	c->result.sequence = ++c->voter->sequence;
	if (c->voter->session) {
		record_finding(c->voter, c->finding, c->result.started_wall_ms);
		send_report(c->voter, &c->result);
	}
	attempt_free(c);
}

static enum finding find(const struct voter *v, int monitor, int64_t round)
{
	enum finding finding = world_finding(lab.world, v->index, monitor);
	enum site site = lab.world->site[monitor];

	if (lab.world->probe[v->index] == PROBE_LIES || finding > FINDS_503)
		return finding;
	if (site >= SITE_FLAKY && round == 0 &&
		(v->scheduled[monitor] + v->index) % (site == SITE_FLAKY ? 8 : 3) == 0)
		return world_is(lab.world, monitor, WITH_PING) ? FINDS_NO_REPLY : FINDS_503;
	if (!lab.world->limited[monitor])
		return finding;
	if (clock_now_ms() - lab.served_at_ms[monitor] < LIMIT_GAP_MS)
		return FINDS_429;
	lab.served_at_ms[monitor] = clock_now_ms();
	return finding;
}

static void attempt_start(void *arg, struct job *job, int64_t round)
{
	struct voter *v = arg;
	const char *scheme_end = strstr(job->monitor->target, "//");
	int monitor = world_find(monitor_names, scheme_end ? scheme_end + 2 : job->monitor->target);

	if (lab.world->site[monitor] == SITE_UNCHECKED && v->index < PROBES - 1)
		return;
	if (round == 0 && clock_now_ms() < v->phase_at_ms)
		return;
	struct attempt *c = mem_alloc(sizeof(*c));
	struct result *r = &c->result;

	c->voter = v;
	v->scheduled[monitor] += round == 0;
	result_unset(r);
	r->monitor = job->monitor->id;
	r->monitor_revision = job->monitor->revision;
	r->assignment = job->assignment;
	r->round = round;
	r->started_wall_ms = clock_wall_ms();
	r->age_ms = lab.world->probe[v->index] == PROBE_LATE ? LATE_MS : 0;
	c->finding = find(v, monitor, round);
	results_fill(r, lab.world, v->index, monitor, c->finding);
	DL_APPEND(v->checks, c);
	timer_init(&c->end, lab.loop, attempt_end_cb, c);
	timer_set(&c->end, r->duration_ms + r->age_ms);
}

static void ignore_drop(void *arg UNUSED, const struct id *monitor UNUSED)
{
}

/* ---- the link */

static void take_orders(struct voter *v, const struct orders *orders)
{
	const struct assignment *first = orders->assign.item;

	if (orders->assign.n > 0) {
		v->phase_at_ms = v->outlived ? clock_now_ms() + first->next_in_ms : 0;
		v->outlived = false;
	}
	schedule_apply(v->schedule, orders);
}

static void take_reply(void *arg)
{
	struct link_held *held = arg;
	struct voter *v = held->voter;
	const struct message *reply = held->reply;
	struct poll poll = {0};

	if (held->pipe == v->pipe) {
		if (reply->type == MESSAGE_WELCOME) {
			v->session = mem_strdup(reply->u.welcome.session);
			timer_set(&v->contact, 0);
		} else {
			ensure(reply->type == MESSAGE_ORDERS && !reply->u.orders.stale_session);
			take_orders(v, &reply->u.orders);
			poll.revision = reply->u.orders.revision;
		}
		poll.session = v->session;
		send_message(v, MESSAGE_POLL, &poll);
	}
	message_free(held->reply);
	free(held);
}

REPLACES void link_drop(struct link_held *held)
{
	DL_DELETE(lab.held, held);
	free(held);
}

REPLACES void link_reply(struct link_held *held, const void *data, size_t size_bytes)
{
	struct problems problems = {0};

	if (held->type == MESSAGE_REPORT) {
		link_drop(held);
		return;
	}
	DL_DELETE(lab.held, held);
	held->reply = message_decode(data, size_bytes, &problems);
	ensure(held->reply);
	loop_defer(lab.loop, take_reply, held);
}

REPLACES uint32_t link_pipe(const struct link_held *held)
{
	return held->pipe * PROBES_MAX + (uint32_t)held->voter->index;
}

REPLACES int link_server_open(struct link_server **out, struct loop *loop UNUSED,
	const char *report_address UNUSED, const char *orders_address UNUSED,
	link_request_fn request, void *arg)
{
	lab = (struct link_server){.request = request, .arg = arg};
	*out = &lab;
	return 0;
}

REPLACES void link_server_close(struct link_server *server)
{
	while (server->held)
		link_drop(server->held);
}

/* ---- start and end */

static void disconnect(struct voter *v)
{
	v->pipe++;
	mem_set(&v->session, NULL);
	timer_stop(&v->contact);
}

static void power_off(struct voter *v)
{
	disconnect(v);
	take_orders(v, &(struct orders){.reset = true, .complete = true});
	while (v->checks)
		attempt_free(v->checks);
	v->boot = id_new();
	v->sequence = 0;
	v->outlived = false;
}

void probes_follow(void)
{
	for (struct voter *v = lab.voter; v < lab.voter + lab.world->given[GIVEN_PROBES]; v++) {
		if (lab.world->probe[v->index] == PROBE_SILENT)
			(lab.world->with[WITH_GUARANTEES] ? power_off : disconnect)(v);
		else if (!timer_is_set(&v->contact))
			timer_set(&v->contact, (int64_t)rand_below(PROBES_CONNECT_MAX_S * 1000));
	}
}

void probes_start(struct loop *loop, const struct world *w, char (*tokens)[PROBES_TOKEN_SIZE])
{
	lab.loop = loop;
	lab.world = w;
	lab.tokens = tokens;
	for (int i = 0; i < w->given[GIVEN_PROBES]; i++) {
		struct voter *v = &lab.voter[i];
		*v = (struct voter){.index = i, .boot = id_new(), .pipe = 1, .recorded = FINDINGS};
		v->outlived = w->with[WITH_GUARANTEES] && w->started_s > 0;
		v->schedule = schedule_new(loop, 1000, attempt_start, ignore_drop, v);
		timer_init(&v->contact, loop, contact_cb, v);
	}
	probes_follow();
}

void probes_stop(void)
{
	for (struct voter *v = lab.voter; v < lab.voter + lab.world->given[GIVEN_PROBES]; v++) {
		disconnect(v);
		schedule_free(v->schedule);
		while (v->checks)
			attempt_free(v->checks);
	}
}
