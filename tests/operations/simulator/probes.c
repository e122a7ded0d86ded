// SPDX-License-Identifier: MIT
#include "tests/operations/simulator/probes.h"

#include "probe/engine/schedule.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"
#include "proto/base/text.h"
#include "proto/monitor/monitor.h"
#include "quorate/duration.h"
#include "tests/whole/uplink.h"

#include <stdlib.h>
#include <string.h>
#include <utlist.h>

#define PROBES  4
#define SITES   6
#define SERVERS 2

struct attempt {
	struct voter *voter;
	struct result result;
	struct timer end;
	struct attempt *prev, *next;
};

static struct voter {
	json_t *settings; /* the last command, from which the link borrows its strings */
	struct uplink link;
	struct schedule *schedule;
	struct attempt *attempts;
	int64_t sequence;
} voters[PROBES];

static json_t *conditions[SITES];

/* ---- results */

static void show_certificate(struct certificate *c, int64_t days)
{
	c->subject = mem_strdup("CN=*.shop.test");
	c->issuer = mem_strdup("O=Example");
	c->days = days;
	c->not_after_wall_ms = (clock_wall_ms() / DAY_MS + days + 1) * DAY_MS;
	c->not_before_wall_ms = c->not_after_wall_ms - 90 * DAY_MS;
}

static void judge_thresholds(struct result *r, int severity)
{
	static const int reasons[THRESHOLD_COUNT] = {[THRESHOLD_SLOW] = REASON_SLOW_RESPONSE,
		[THRESHOLD_CERTIFICATE] = REASON_TLS_EXPIRES_SOON,
		[THRESHOLD_LOSS] = REASON_L3_LOSS,
		[THRESHOLD_VALUE] = REASON_CONTENT_VALUE,
		[THRESHOLD_ADDRESSES] = REASON_ADDRESSES_FAILING};

	for (int t = 0; t < THRESHOLD_COUNT; t++) {
		if (r->reason != reasons[t])
			continue;
		r->verdict = VERDICT_WARNING;
		r->severity[t] = severity;
	}
}

/* Without a CONDITION, the site works. */
static void find(struct result *r, const struct monitor *m, const json_t *condition)
{
	bool critical = json_is_true(json_object_get(condition, "critical"));
	int64_t value = value_int(condition, "value", 1);

	r->reason = reason_find(value_text(condition, "reason", "ok"));
	r->verdict = r->reason == REASON_OK ? VERDICT_UP : VERDICT_DOWN;
	r->detail = mem_strdup(reason_text_en(r->reason));
	r->status = value_int(condition, "status", 200);
	r->duration_ms = value_int(condition, "duration_ms", 50);
	r->phases.total_us = r->duration_ms * 1000;
	judge_thresholds(r, critical ? SEVERITY_CRITICAL : SEVERITY_WARNING);
	if (r->verdict == VERDICT_DOWN)
		return;
	r->value = (double)value;
	if (strstr(m->target, "https:"))
		show_certificate(&r->certificate, value_int(condition, "certificate_days", 80));
	if (same_rule_is_set(&m->expect->same)) {
		r->seen.text = mem_printf("%d", (int)value);
		r->seen.hash.byte[0] = (uint8_t)value;
	}
}

static const json_t *condition_for(const struct voter *v, int site)
{
	const json_t *condition = conditions[site];
	bool is_affected = v - voters < value_int(condition, "probes", 0);

	return is_affected && (int64_t)rand_below(100) < value_int(condition, "percent", 0)
		       ? condition
		       : NULL;
}

/* ---- checks */

static void attempt_free(struct attempt *a)
{
	DL_DELETE(a->voter->attempts, a);
	timer_clear(&a->end);
	result_clear(&a->result);
	free(a);
}

static void attempt_end_cb(void *arg)
{
	struct attempt *a = arg;
	char door[] = "127.0.0.1:7443";
	const struct report report = {
		.results = {&a->result, 1}, .address = door, .pins_kept = true};

	a->result.sequence = ++a->voter->sequence;
	if (a->voter->link.session)
		uplink_report(&a->voter->link, report);
	attempt_free(a);
}

static void attempt_start(void *arg, struct job *job, int64_t round)
{
	struct voter *v = arg;
	const char *host = strstr(job->monitor->target, "site");
	int site = host ? atoi(host + strlen("site")) : 0;
	struct attempt *a = mem_alloc(sizeof(*a));
	struct result *r = &a->result;

	result_unset(r);
	r->monitor = job->monitor->id;
	r->monitor_revision = job->monitor->revision;
	r->assignment = job->assignment;
	r->round = round;
	r->started_wall_ms = clock_wall_ms();
	r->address = mem_printf("192.0.2.%d:443", 1 + site % SERVERS);
	find(r, job->monitor, condition_for(v, site));
	a->voter = v;
	DL_APPEND(v->attempts, a);
	timer_init(&a->end, v->link.loop, attempt_end_cb, a);
	timer_set(&a->end, r->duration_ms);
}

static void ignore_drop(void *arg UNUSED, const struct id *monitor UNUSED)
{
}

/* ---- the link */

static void announce(struct capabilities *can)
{
	can->types = (struct strings){(char **)(uintptr_t)check_kind_names, CHECK_PROBED_COUNT};
	can->traces = can->tcp_traces = true;
	can->browser_checks_per_minute = 60;
}

static void take_orders(void *arg, const struct orders *orders)
{
	struct voter *v = arg;
	const struct picture_order *pictures = orders->pictures.item;
	const struct trace_order *traces = orders->traces.item;
	char jpeg[] = "/9j/4AAAAAAAAAAAAAAAAP/Z", address[] = "192.0.2.1";

	schedule_apply(v->schedule, orders);
	for (size_t i = 0; i < orders->pictures.n; i++) {
		struct picture picture = {pictures[i].id, jpeg, clock_wall_ms()};
		uplink_report(&v->link, (struct report){.pictures = {&picture, 1}});
	}
	for (size_t i = 0; i < orders->traces.n; i++) {
		struct trace_hop hop = {address, 1000};
		struct trace trace = {.id = traces[i].id,
			.address = address,
			.reached = true,
			.hops = {&hop, 1},
			.port = traces[i].port,
			.outcome = TRACE_OPEN};
		uplink_report(&v->link, (struct report){.traces = {&trace, 1}});
	}
}

void probes_set(json_t *command)
{
	struct voter *v = &voters[value_int(command, "probe", -1)];
	const char *conduct = value_text(command, "conduct", "");

	uplink_disconnect(&v->link);
	json_decref(v->settings);
	v->settings = json_incref(command);
	v->link.name = value_text(command, "name", NULL);
	v->link.token = value_text(command, "token", NULL);
	v->link.delay_ms = text_same(conduct, "slow") ? 900 : 10;
	v->link.fails_self_test = text_same(conduct, "blind");
	if (!text_same(conduct, "stopped"))
		uplink_connect(&v->link, 100);
}

void probes_set_site(json_t *command)
{
	json_t **condition = &conditions[value_int(command, "site", -1)];

	json_decref(*condition);
	*condition = json_incref(command);
}

void probes_start(struct loop *loop)
{
	for (struct voter *v = voters; v < voters + PROBES; v++) {
		v->link = (struct uplink){.boot = id_new(),
			.may_be_rejected = true,
			.announce = announce,
			.take_orders = take_orders,
			.arg = v};
		v->schedule = schedule_new(loop, 1000, attempt_start, ignore_drop, v);
		uplink_init(&v->link, loop);
	}
}

void probes_stop(void)
{
	for (struct voter *v = voters; v < voters + PROBES; v++) {
		uplink_disconnect(&v->link);
		schedule_free(v->schedule);
		while (v->attempts)
			attempt_free(v->attempts);
	}
}
