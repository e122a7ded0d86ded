// SPDX-License-Identifier: MIT
#include "tests/sim/probes.h"

#include "coordinator/core/partial/sampling.h"
#include "probe/clock_jump.h"
#include "probe/engine/address_merge.h"
#include "probe/engine/schedule.h"
#include "probe/engine/usual_time.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"
#include "proto/monitor/monitor.h"
#include "proto/base/text.h"
#include "quorate/duration.h"
#include "tests/prop/rng.h"
#include "tests/sim/scn_reader.h"
#include "tests/whole/machine.h"
#include "tests/whole/uplink.h"

#include <stdlib.h>
#include <utlist.h>

#define LINK_MS         20 /* one way, of a link that is not slow */
#define LATE_MS         (USUAL_TIME_LATE_MIN_US / 1000)
#define STOPPED_LOOK_MS 100
#define ELSEWHERE       "10.3.0.1:443"

struct attempt {
	struct sim_probe *probe;
	int monitor;
	bool is_opinion;
	struct scn_view view;
	struct result result; /* without the finding, which view has */
	int64_t started_at_ms, ended_at_ms;
	struct timer late, end;
	struct attempt *prev, *next;
};

/* One monitor at one probe. */
struct sight {
	bool has_own_view;
	struct scn_view own_view;
	struct rng rng;
	struct attempt *newest; /* that has ended; NULL: none */
};

struct sim_probe {
	bool cut, stopped, blind, busy, flaps, excluded, deaf, lies;
	struct scn_view lie;
	int checks;
	int64_t sequence;
	struct uplink link;
	struct schedule *schedule;
	struct attempt *running;
	struct clock_jump clock_jump;
	int64_t wall_ahead_ms;
	int64_t disturbed_at_ms; /* checks that began earlier find nonsense */
	struct sight sight[SCN_MONITORS_MAX];
};

static struct {
	const struct scn *s;
	struct outcome *out;
	struct loop *loop;
	bool has_coordinator;
	struct sim_probe probe[SCN_PROBES_MAX];
	struct target {
		struct scn_view view;
		struct scn_view host[HOST_LIST_MAX];
		int64_t served_at_ms; /* the last check that its rate limit has let through */
	} target[SCN_MONITORS_MAX];
	int64_t busy_until_ms[SCN_MONITORS_MAX]
			     [SCN_RATE_MAX]; /* by the first monitor of a network */
} lab;

static const struct scn_view works = {.verdict = VERDICT_UP, .reason = REASON_OK};

static struct scn_view no_vote(enum reason reason)
{
	return (struct scn_view){.verdict = VERDICT_NONE, .reason = reason};
}

/* ---- checks */

static bool is_within_rate(int monitor, int per_minute)
{
	int network = lab.s->monitor[monitor].network, first = network != 0 ? 0 : monitor;

	ensure(per_minute <= SCN_RATE_MAX);
	while (lab.s->monitor[first].network != network)
		first++;
	for (int i = 0; i < per_minute; i++)
		if (lab.busy_until_ms[first][i] <= clock_now_ms()) {
			lab.busy_until_ms[first][i] = clock_now_ms() + MINUTE_MS;
			return true;
		}
	return false;
}

static struct scn_view look(struct sim_probe *p, int monitor)
{
	struct sight *sight = &p->sight[monitor];
	struct target *target = &lab.target[monitor];
	struct scn_view view = sight->has_own_view ? sight->own_view : target->view;

	p->checks++;
	if (p->link.fails_self_test)
		return no_vote(REASON_INTERNAL_SELF_TEST);
	if (p->blind || p->busy)
		return no_vote(p->blind ? REASON_INTERNAL_RESOURCES : REASON_INTERNAL_OVERLOAD);
	if (p->excluded)
		return no_vote(REASON_INTERNAL_CLOCK);
	if (p->lies)
		return p->lie;
	if (p->flaps && p->checks % 2 == 0)
		return (struct scn_view){.verdict = VERDICT_DOWN, .reason = REASON_TCP_RESET};
	/* A rate limit on the path is a proxy, which passes the other requests to the target. */
	if (sight->has_own_view && is_within_rate(monitor, view.per_minute))
		view = target->view;
	if (view.every > 0) {
		uint64_t number = view.in_turn ? (uint64_t)p->checks : rng_next(&sight->rng);
		bool is_chosen = number % (uint64_t)view.every == 0;
		if (is_chosen == view.is_inverted)
			return works;
	}
	if (view.limit_ms > 0 && clock_now_ms() - target->served_at_ms >= view.limit_ms) {
		target->served_at_ms = clock_now_ms();
		return works;
	}
	return is_within_rate(monitor, view.per_minute) ? works : view;
}

static void set_finding(struct result *r, const struct scn_view *view)
{
	r->verdict = view->verdict;
	r->reason = view->reason;
	r->status = view->status ? view->status : UNSET;
	r->severity[THRESHOLD_SLOW] = view->slow;
}

static struct list redirect_from(const char *url, const char *address, struct phases phases)
{
	struct hop *hops = mem_array(2, sizeof(*hops));

	for (int i = 0; i < 2; i++) {
		hops[i] =
			(struct hop){.url = mem_strdup(i == 0 ? url : "https://elsewhere.example/"),
				.address = mem_strdup(i == 0 ? address : ELSEWHERE),
				.status = i == 0 ? 302 : 200,
				.phases = phases,
				.certificate_days = UNSET};
	}
	return (struct list){hops, 2};
}

/* The probe's own code makes one vote of the hosts. The caller clears the result. */
static struct result merge_hosts(const struct attempt *a)
{
	struct result each[HOST_LIST_MAX], *part[HOST_LIST_MAX];
	json_t *definition = setup_definition(a->monitor);
	struct problems problems = {};
	struct monitor m;
	int n = lab.s->monitor[a->monitor].hosts;

	ensure(monitor_decode(definition, SCHEMA_STRICT, "", &m, &problems) == 0);
	for (int i = 0; i < n; i++) {
		const struct scn_view *view = &lab.target[a->monitor].host[i];

		each[i] = a->result;
		part[i] = &each[i];
		set_finding(&each[i], view);
		each[i].address = mem_printf("10.2.%d.%d:443", a->monitor, i + 1);
		if (view->redirects) {
			each[i].hops = redirect_from(m.target, each[i].address, each[i].phases);
			mem_set(&each[i].address, ELSEWHERE);
		}
	}
	host_merge(&m, part);
	for (int i = 1; i < n; i++)
		result_clear(&each[i]);
	monitor_clear(&m);
	json_decref(definition);
	return each[0];
}

static void send_result(const struct attempt *a)
{
	int network = lab.s->monitor[a->monitor].network;
	bool has_hosts = lab.s->monitor[a->monitor].hosts > 0 && a->view.verdict == VERDICT_UP;
	struct result r = has_hosts ? merge_hosts(a) : a->result;
	char address[32];

	snprintf(address, sizeof(address), "10.%d.%d.1:443", network == 0,
		network ? network : a->monitor);
	if (!has_hosts) {
		r.address = a->view.reason == REASON_DNS_NXDOMAIN ? NULL : address;
		set_finding(&r, &a->view);
	}
	r.duration_ms = a->ended_at_ms - a->started_at_ms;
	r.age_ms = clock_now_ms() - a->ended_at_ms;
	uplink_report(&a->probe->link, (struct report){.results = {&r, 1}});
	if (has_hosts)
		result_clear(&r);
}

static void late_cb(void *arg)
{
	const struct attempt *a = arg;
	struct suspicion s = {a->result.monitor, a->result.monitor_revision, LATE_MS};

	if (a->probe->link.session)
		uplink_report(&a->probe->link, (struct report){.suspicions = {&s, 1}});
}

static void attempt_leave(struct attempt *a)
{
	DL_DELETE(a->probe->running, a);
	timer_clear(&a->late);
	timer_clear(&a->end);
}

static void end_cb(void *arg)
{
	struct attempt *a = arg;
	struct sim_probe *p = a->probe;

	if (p->stopped) {
		timer_set(&a->end, STOPPED_LOOK_MS);
		return;
	}
	if (a->started_at_ms < p->disturbed_at_ms)
		a->view = (struct scn_view){.verdict = VERDICT_DOWN, .reason = REASON_HTTP_TIMEOUT};
	if (a->started_at_ms < p->clock_jump.jumped_at_ms)
		a->view =
			no_vote(p->clock_jump.kind == CLOCK_JUMP_CLOCK ? REASON_INTERNAL_CLOCK
								       : REASON_INTERNAL_OVERLOAD);
	a->ended_at_ms = clock_now_ms();
	a->result.sequence = ++p->sequence;
	attempt_leave(a);
	if (p->link.session)
		send_result(a);
	if (a->is_opinion) {
		free(a);
		return;
	}
	free(p->sight[a->monitor].newest);
	p->sight[a->monitor].newest = a;
}

static void start_cb(void *arg, struct job *job, int64_t round)
{
	struct sim_probe *p = arg;
	const struct monitor *m = job->monitor;
	/* A second opinion is about a copy of the monitor, with another id. */
	bool is_opinion = setup_find_monitor(&m->id) == SCN_ALL;

	if (p->stopped || (p->deaf && (round != 0 || is_opinion)))
		return;
	struct attempt *a = mem_alloc(sizeof(*a));
	*a = (struct attempt){.probe = p,
		.monitor = setup_monitor_at(m->target),
		.is_opinion = is_opinion,
		.started_at_ms = clock_now_ms()};
	lab.out->samples[a->monitor] += round_is_sample(round);
	a->view = look(p, a->monitor);
	result_unset(&a->result);
	a->result.monitor = m->id;
	a->result.monitor_revision = m->revision;
	a->result.assignment = job->assignment;
	a->result.round = round;
	a->result.started_wall_ms = clock_wall_ms() + p->wall_ahead_ms;

	int64_t takes_ms = lab.s->latency_ms / 2 + (int64_t)rand_below((uint64_t)lab.s->latency_ms);
	if (a->view.hangs || takes_ms > m->timeout_ms)
		takes_ms = m->timeout_ms;
	DL_APPEND(p->running, a);
	timer_init(&a->late, lab.loop, late_cb, a);
	timer_init(&a->end, lab.loop, end_cb, a);
	/* A busy probe waits for the start of the check until it gives up. */
	timer_set(&a->end, p->busy ? m->interval_ms / 2 : takes_ms);
	if (round == 0 && !is_opinion && !p->busy && takes_ms > 2 * LATE_MS)
		timer_set(&a->late, LATE_MS);
}

static void drop_cb(void *arg, const struct id *id)
{
	struct sim_probe *p = arg;
	int monitor = setup_find_monitor(id);

	if (monitor == SCN_ALL)
		return;
	free(p->sight[monitor].newest);
	p->sight[monitor].newest = NULL;
}

/* ---- the link */

static void take_orders(void *arg, const struct orders *orders)
{
	struct sim_probe *p = arg;
	const struct assignment *assignments = orders->assign.item;

	for (size_t i = 0; i < orders->assign.n; i++) {
		const json_t *m = assignments[i].monitor;
		int monitor = reader_find_monitor(lab.s, value_text(m, "name", ""));
		struct id id;
		ensure(monitor != SCN_ALL && id_parse(value_text(m, "id", ""), &id) == 0);
		lab.out->opinions[monitor] += setup_find_monitor(&id) == SCN_ALL;
	}
	schedule_apply(p->schedule, orders);
}

static void welcomed(void *arg)
{
	const struct sim_probe *p = arg;

	for (int m = 0; m < lab.s->n_monitors; m++)
		if (p->sight[m].newest)
			send_result(p->sight[m].newest);
}

static void reconnect(struct sim_probe *p)
{
	uplink_disconnect(&p->link);
	if (lab.has_coordinator && !p->cut && !p->stopped)
		uplink_connect(&p->link, 1);
}

void probes_set_coordinator(bool is_up)
{
	lab.has_coordinator = is_up;
	for (int i = 0; i < lab.s->probes; i++)
		reconnect(&lab.probe[i]);
}

void probes_take_instant_replies(void)
{
	for (int i = 0; i < lab.s->probes; i++)
		if (lab.probe[i].link.delay_ms == 0) {
			machine_settle(lab.loop);
			return;
		}
}

/* ---- steps */

/* Makes up for the looks at the clocks since the last one. They would have found nothing. */
static void note_calm(struct sim_probe *p)
{
	p->clock_jump.sampled_at_ms = clock_now_ms();
	p->clock_jump.sampled_wall_ms = clock_wall_ms() + p->wall_ahead_ms;
}

/* The real probe/clock_jump.c has to notice it. */
static void note_disturbance(struct sim_probe *p)
{
	int64_t gap_ms;

	p->disturbed_at_ms = clock_now_ms();
	clock_jump_detect(
		&p->clock_jump, clock_now_ms(), clock_wall_ms() + p->wall_ahead_ms, &gap_ms);
}

static void change_conduct(struct sim_probe *p, const struct scn_step *step)
{
	switch (step->what) {
	case AT_LIES:
		p->lies = true;
		p->lie = step->view;
		break;
	case AT_FLAPS:
		p->flaps = true;
		break;
	case AT_HONEST:
		p->lies = p->flaps = false;
		break;
	case AT_CUT:
	case AT_BACK:
		p->cut = step->what == AT_CUT;
		reconnect(p);
		break;
	case AT_STOP:
	case AT_CONT:
		p->stopped = step->what == AT_STOP;
		(p->stopped ? note_calm : note_disturbance)(p);
		reconnect(p);
		break;
	case AT_CLOCK:
		note_calm(p);
		p->wall_ahead_ms += step->duration_ms;
		note_disturbance(p);
		break;
	case AT_BUSY:
	case AT_IDLE:
		p->busy = step->what == AT_BUSY;
		break;
	case AT_BLIND:
	case AT_SIGHTED:
		p->blind = step->what == AT_BLIND;
		break;
	case AT_FAILS:
	case AT_PASSES:
		p->link.fails_self_test = step->what == AT_FAILS;
		break;
	case AT_DEAF:
	case AT_HEARS:
		p->deaf = step->what == AT_DEAF;
		break;
	case AT_EXCLUDED:
	case AT_INCLUDED:
		p->excluded = step->what == AT_EXCLUDED;
		break;
	default:
		ensure(step->what == AT_LINK);
		p->link.delay_ms = step->duration_ms;
	}
}

void probes_take_step(const struct scn_step *step)
{
	if (step->what != AT_TARGET && step->what != AT_SIGHT && step->what != AT_INSIGHT) {
		change_conduct(&lab.probe[step->probe], step);
		return;
	}
	for (int m = 0; m < lab.s->n_monitors; m++) {
		if (step->monitor != SCN_ALL && step->monitor != m)
			continue;
		if (step->what == AT_TARGET) {
			*(step->host ? &lab.target[m].host[step->host - 1] : &lab.target[m].view) =
				step->view;
			continue;
		}
		lab.probe[step->probe].sight[m].has_own_view = step->what == AT_SIGHT;
		lab.probe[step->probe].sight[m].own_view = step->view;
	}
}

/* ---- start and end */

void probes_start(const struct scn *s, uint64_t seed, const struct registered_probe *registered,
	struct outcome *out)
{
	struct rng seeds = {seed};

	lab.s = s;
	lab.out = out;
	lab.loop = machine_boot_remote(seed);
	for (int m = 0; m < s->n_monitors; m++) {
		lab.target[m].view = works;
		for (int i = 0; i < HOST_LIST_MAX; i++)
			lab.target[m].host[i] = works;
	}
	for (int i = 0; i < s->probes; i++) {
		struct sim_probe *p = &lab.probe[i];
		p->link = (struct uplink){.name = registered[i].name,
			.token = registered[i].token,
			.host = s->on_host[i] ? "shared" : NULL,
			.boot = id_new(),
			.delay_ms = LINK_MS,
			.take_orders = take_orders,
			.welcomed = welcomed,
			.arg = p};
		uplink_init(&p->link, lab.loop);
		p->schedule = schedule_new(lab.loop, 1000, start_cb, drop_cb, p);
		clock_jump_init(&p->clock_jump, clock_now_ms(), clock_wall_ms());
		for (int m = 0; m < s->n_monitors; m++)
			p->sight[m].rng.state = rng_next(&seeds);
	}
}

void probes_stop(void)
{
	for (struct sim_probe *p = lab.probe; p < lab.probe + lab.s->probes; p++) {
		struct attempt *a, *next;
		schedule_free(p->schedule);
		DL_FOREACH_SAFE (p->running, a, next) {
			attempt_leave(a);
			free(a);
		}
		for (int m = 0; m < lab.s->n_monitors; m++)
			free(p->sight[m].newest);
	}
	loop_free(lab.loop);
}
