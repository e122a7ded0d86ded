// SPDX-License-Identifier: MIT
#include "tests/whole/probes.h"

#include "coordinator/core/partial/sampling.h"
#include "probe/engine/schedule.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"
#include "proto/base/text.h"
#include "proto/monitor/monitor.h"
#include "tests/prop/rng.h"
#include "tests/whole/record.h"
#include "tests/whole/results.h"
#include "tests/whole/uplink.h"

#include <stdlib.h>
#include <string.h>
#include <utlist.h>

#define LIMIT_GAP_MS 2000

struct attempt {
	struct voter *voter;
	int monitor;
	enum finding finding;
	struct result result;
	struct timer end;
	struct attempt *prev, *next;
};

struct voter {
	int index;
	struct uplink link;
	int64_t sequence;
	struct schedule *schedule;
	struct attempt *checks;
	int scheduled[MONITORS]; /* numbers of checks */
	enum finding recorded[MONITORS], voted[MONITORS];
	bool has_confirmed[MONITORS]; /* a second vote has repeated the finding */
	int64_t recorded_wall_ms[MONITORS];
	/* A probe that has outlived the coordinator knows its monitors, and makes no check before their phases. */
	bool outlived;
	int64_t phase_at_ms[MONITORS];
};

static struct {
	struct loop *loop;
	const struct world *world;
	struct voter voter[PROBES_MAX];
	int64_t served_at_ms[MONITORS];
} lab;

/* ---- checks */

static void attempt_free(struct attempt *c)
{
	DL_DELETE(c->voter->checks, c);
	timer_clear(&c->end);
	result_clear(&c->result);
	free(c);
}

/* A timeout can end after a later check, which it does not replace. */
static void record_finding(
	struct voter *v, int monitor, enum finding finding, int64_t started_wall_ms, bool votes)
{
	bool is_news = finding != v->recorded[monitor] || v->recorded_wall_ms[monitor] == 0 ||
		       (votes && finding != v->voted[monitor]);

	if (started_wall_ms < v->recorded_wall_ms[monitor])
		return;
	bool confirms = votes && !is_news && !v->has_confirmed[monitor];
	v->has_confirmed[monitor] = !is_news && (votes || v->has_confirmed[monitor]);
	v->recorded_wall_ms[monitor] = started_wall_ms;
	v->recorded[monitor] = finding;
	if (votes)
		v->voted[monitor] = finding;
	if (lab.world->with[WITH_GUARANTEES] && is_news)
		record_add(json_pack("{s:i, s:i, s:i, s:b}", "seat", v->index, "monitor", monitor,
			"finds", finding, "votes", votes));
	if (lab.world->with[WITH_GUARANTEES] && confirms && finding < FINDS_503)
		record_add(json_pack("{s:i}", "recovered", monitor));
}

static void attempt_end_cb(void *arg)
{
	struct attempt *c = arg;

	c->result.sequence = ++c->voter->sequence;
	if (c->voter->link.session) {
		record_finding(c->voter, c->monitor, c->finding, c->result.started_wall_ms,
			!round_is_sample(c->result.round));
		uplink_report(&c->voter->link, (struct report){.results = {&c->result, 1}});
	}
	attempt_free(c);
}

/* The result must not depend on earlier requests, whose number differs between versions. */
static bool hits_error(int probe, int monitor)
{
	struct rng rng = {(uint64_t)clock_now_ms() << 20 |
			  (unsigned)(lab.world->given[GIVEN_SEED] << 8 | monitor << 4 | probe)};

	return rng_below(&rng, 100) < lab.world->error_percent[monitor];
}

static enum finding find(const struct voter *v, int monitor, int64_t round)
{
	enum finding finding = world_finding(lab.world, v->index, monitor);
	enum site site = lab.world->site[monitor];

	if (lab.world->probe[v->index] == PROBE_LIES || finding > FINDS_503)
		return finding;
	if (hits_error(v->index, monitor))
		return FINDS_503;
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
	if (round == 0 && clock_now_ms() < v->phase_at_ms[monitor])
		return;
	struct attempt *c = mem_alloc(sizeof(*c));
	struct result *r = &c->result;

	c->voter = v;
	c->monitor = monitor;
	v->scheduled[monitor] += round == 0;
	result_unset(r);
	r->monitor = job->monitor->id;
	r->monitor_revision = job->monitor->revision;
	r->assignment = job->assignment;
	r->round = round;
	r->started_wall_ms = clock_wall_ms();
	r->age_ms = lab.world->probe[v->index] == PROBE_LATE ? LATE_S * 1000 : 0;
	c->finding = find(v, monitor, round);
	results_fill(r, lab.world, v->index, monitor, c->finding);
	DL_APPEND(v->checks, c);
	timer_init(&c->end, lab.loop, attempt_end_cb, c);
	timer_set(&c->end, r->duration_ms + r->age_ms);
}

static void ignore_drop(void *arg UNUSED, const struct id *monitor UNUSED)
{
}

static void take_orders(void *arg, const struct orders *orders)
{
	struct voter *v = arg;
	const struct assignment *assigned = orders->assign.item;

	for (size_t i = 0; lab.world->with[WITH_GUARANTEES] && i < orders->assign.n; i++) {
		int monitor =
			world_find(monitor_names, value_text(assigned[i].monitor, "name", ""));
		ensure(monitor != -1);
		v->phase_at_ms[monitor] = v->outlived ? clock_now_ms() + assigned[i].next_in_ms : 0;
	}
	v->outlived &= orders->assign.n == 0;
	schedule_apply(v->schedule, orders);
}

/* ---- start and end */

static void disconnect(struct voter *v)
{
	uplink_disconnect(&v->link);
}

static void power_off(struct voter *v)
{
	disconnect(v);
	take_orders(v, &(struct orders){.reset = true, .complete = true});
	while (v->checks)
		attempt_free(v->checks);
	v->link.boot = id_new();
	v->sequence = 0;
	memset(v->recorded_wall_ms, 0, sizeof(v->recorded_wall_ms));
	v->outlived = false;
}

void probes_follow(void)
{
	for (struct voter *v = lab.voter; v < lab.voter + lab.world->given[GIVEN_PROBES]; v++) {
		if (lab.world->probe[v->index] == PROBE_SILENT)
			(lab.world->with[WITH_GUARANTEES] ? power_off : disconnect)(v);
		else if (!timer_is_set(&v->link.contact))
			uplink_connect(&v->link, (int64_t)rand_below(PROBES_CONNECT_MAX_S * 1000));
	}
}

void probes_start(struct loop *loop, const struct world *w, char (*tokens)[PROBES_TOKEN_SIZE])
{
	lab.loop = loop;
	lab.world = w;
	for (int i = 0; i < w->given[GIVEN_PROBES]; i++) {
		struct voter *v = &lab.voter[i];
		*v = (struct voter){.index = i};
		v->link = (struct uplink){.name = seat_names[i],
			.token = tokens[i],
			.boot = id_new(),
			.take_orders = take_orders,
			.arg = v};
		v->outlived = w->with[WITH_GUARANTEES] && w->started_s > 0;
		v->schedule = schedule_new(loop, 1000, attempt_start, ignore_drop, v);
		uplink_init(&v->link, loop);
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
