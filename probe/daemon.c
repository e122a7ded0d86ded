// SPDX-License-Identifier: MIT
/*
 * Connects the parts of the probe. Orders go from the agent to the schedule, which starts checks in
 * the engine, and results go from the engine to the agent. On that way a result loses its vote if
 * the machine or its network was disturbed during the check. The probe opens no listening socket.
 */
#include "probe/daemon.h"

#include "probe/link/agent.h"
#include "probe/selftest/anchors.h"
#include "probe/selftest/resolver_guard.h"
#include "probe/conf/bounds.h"
#include "probe/tls/certs.h"
#include "probe/engine/check.h"
#include "probe/conf/join_state.h"
#include "probe/engine/browsers.h"
#include "probe/programs/programs.h"
#include "probe/engine/memory.h"
#include "probe/link/dial.h"
#include "probe/link/enroller.h"
#include "proto/base/version.h"
#include "proto/fence.h"
#include "probe/engine/schedule.h"
#include "probe/engine/screenshots.h"
#include "probe/engine/tracer.h"
#include "probe/clock_jump.h"
#include "probe/conf/token.h"
#include "probe/link/uplinks.h"
#include "probe/link/coordinator_addresses.h"
#include "probe/link/door_move.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/log_switch.h"
#include "proto/base/loop.h"
#include "proto/base/mem.h"
#include "proto/base/service.h"
#include "proto/schema/yaml.h"
#include "proto/base/journal.h"

#include <arpa/inet.h>
#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

#define STOP_MS 1000 /* time for delivering the last results */
/* With a larger difference to the coordinator's clock, the dates of certificates cannot be
 * judged. */
#define CLOCK_OFF_MS 60000
/* Between attempts to reach the door at an address that the coordinator has announced. */
#define MOVE_RETRY_MS 10000

struct daemon {
	const char *conf_path;
	struct probe_conf conf;
	char *token;
	struct enrolment *enrolment; /* NULL: the probe was registered */
	struct enroller *enroller;
	bool failed; /* it ends with the status 1 */
	struct loop *loop;
	struct policy policy;
	struct engine *engine;
	struct programs *programs; /* that checks run */
	struct schedule *schedule;
	struct tracer *tracer;
	/* NULL: the coordinator is on this machine */
	struct coordinator_addresses *coordinator_addresses;
	int64_t move_at_ms;      /* the earliest time to try the announced addresses again */
	struct uplinks *uplinks; /* NULL: the coordinator is on this machine */
	struct agent *agent;     /* NULL, like the other parts, until the probe has enrolled */
	struct resolver_guard *resolver_guard;
	struct anchors *anchors;
	struct clock_jump clock_jump;
	int64_t memory_limit_bytes; /* the memory limit of this process */
	struct timer tick, stop;
	struct service service;
	bool stopping;
	struct watch_signal on_term, on_int, on_hup;
	struct log_switch log_switch;
};

/* ---- results */

/* Turns the result into "could not look", which is never a vote. The evidence stays. */
static void discard_vote(struct result *r, enum reason reason, const char *detail)
{
	r->verdict = VERDICT_NONE;
	r->reason = (int)reason;
	mem_set(&r->detail, detail);
	for (int i = 0; i < THRESHOLD_COUNT; i++)
		r->severity[i] = SEVERITY_NONE;
}

static bool judged_by_dates(const struct result *r)
{
	return r->reason == REASON_TLS_EXPIRED || r->reason == REASON_TLS_NOT_YET_VALID ||
	       r->severity[THRESHOLD_CERTIFICATE] != SEVERITY_NONE;
}

/* Delivers the results that wait for a self-test. */
static void flush_held(struct daemon *d)
{
	resolver_guard_flush(d->resolver_guard);
	anchors_flush(d->anchors);
}

static void look_for_jump(struct daemon *d)
{
	int64_t gap_ms;
	struct clock_pair at = clock_read_both();
	enum clock_jump_kind kind =
		clock_jump_look(&d->clock_jump, at.now_us / 1000, at.wall_us / 1000, &gap_ms);
	if (kind == CLOCK_JUMP_NONE)
		return;
	log_warning("probe.tilt kind=%s gap_ms=%" PRId64, clock_jump_names[kind], gap_ms);
	if (kind == CLOCK_JUMP_CLOCK && gap_ms > 0 && d->agent) {
		flush_held(d);
		agent_age(d->agent, gap_ms);
	}
}

static bool ran_across_jump(const struct daemon *d, const struct result *r, int64_t now_ms)
{
	return now_ms - r->duration_ms < d->clock_jump.jumped_at_ms;
}

static void judge_clocks(struct daemon *d, struct result *r, int64_t now_ms)
{
	int64_t offset_ms = agent_clock_offset_ms(d->agent);
	if (r->verdict == VERDICT_NONE)
		return;
	if (ran_across_jump(d, r, now_ms)) {
		if (d->clock_jump.kind == CLOCK_JUMP_CLOCK)
			discard_vote(r, REASON_INTERNAL_CLOCK,
				"the probe's clock jumped during the check");
		else
			discard_vote(r, REASON_INTERNAL_OVERLOAD,
				"the probe stood still during the check");
	} else if ((offset_ms > CLOCK_OFF_MS || offset_ms < -CLOCK_OFF_MS) && judged_by_dates(r)) {
		discard_vote(
			r, REASON_INTERNAL_CLOCK, "the probe's clock is off by more than a minute");
	}
}

/* ---- the self-test */

static bool believed_cb(void *arg, const struct result *r)
{
	struct daemon *d = arg;
	look_for_jump(d);
	return !ran_across_jump(d, r, clock_now_ms());
}

static void judged_cb(void *arg, struct result *r, int64_t ended_at_ms, int failed)
{
	static const char *const details[] = {
		"the probe's self-test fails: too few of its IPv4 anchors answer",
		"the probe's self-test fails: too few of its IPv6 anchors answer",
		"the probe's self-test fails: its resolver finds no name"};
	struct daemon *d = arg;
	if (failed >= 0)
		discard_vote(r, REASON_INTERNAL_SELF_TEST, details[failed]);
	agent_add(d->agent, r, ended_at_ms);
}

static void guarded_cb(
	void *arg, struct job *job, struct result *r, int64_t ended_at_ms, const char *fault)
{
	struct daemon *d = arg;
	if (fault != NULL)
		discard_vote(r, REASON_INTERNAL_SELF_TEST, fault);
	anchors_take(d->anchors, job, r, ended_at_ms);
}

static void self_test_cb(void *arg)
{
	struct daemon *d = arg;
	agent_set_self_test(d->agent, self_test_sum(anchors_state(d->anchors)));
}

static void done_cb(void *arg, struct job *job, struct result *result)
{
	struct daemon *d = arg;
	look_for_jump(d);
	int64_t now_ms = clock_now_ms();
	judge_clocks(d, result, now_ms);
	if (result->verdict == VERDICT_UP)
		/* Good results would need twice the space in the store with these certificates. */
		cert_chain_clear(&result->certificate);
	resolver_guard_take(d->resolver_guard, job, result, now_ms);
	if (d->stopping)
		flush_held(d);
}

/* ---- starts */

static void late_cb(void *arg, const struct job *job, int64_t waited_us)
{
	struct daemon *d = arg;
	if (self_test_sum(anchors_state(d->anchors)) == SELF_FAILED)
		/* This machine's own network is down, so a late check says nothing about the
		 * target. */
		return;
	struct suspicion s = {.monitor = job->monitor->id,
		.monitor_revision = job->monitor->revision,
		.waited_ms = waited_us / 1000};
	agent_suspect(d->agent, &s);
}

static void refuse(struct daemon *d, struct job *job, int64_t round, enum fence fence)
{
	struct result r;
	bounds_refuse(&d->conf, &r, job, round, fence);
	agent_add(d->agent, &r, clock_now_ms());
}

static void run_cb(void *arg, struct job *job, int64_t round)
{
	struct daemon *d = arg;
	enum fence fence = job->unsupported != NULL
				   ? FENCE_OPEN /* nothing is contacted */
				   : bounds_judge(&d->conf, &d->policy, job->monitor);
	if (fence == FENCE_OPEN) {
		certs_set_clock(engine_certs(d->engine), agent_clock_offset_ms(d->agent));
		engine_run(d->engine, job, round, done_cb, d);
	} else {
		refuse(d, job, round, fence);
	}
}

static void drop_cb(void *arg, const struct id *monitor)
{
	struct daemon *d = arg;
	agent_forget(d->agent, monitor);
	screenshots_set(d->engine, monitor, NULL, 0);
}

/* ---- requests from the agent */

static void traced_cb(void *arg, struct trace *found)
{
	struct daemon *d = arg;
	agent_tell_trace(d->agent, found);
}

/* WANTED: of struct trace_order */
static void trace(struct daemon *d, const struct list *wanted)
{
	const struct trace_order *order = wanted->item;
	for (size_t i = 0; i < wanted->n; i++)
		tracer_start(d->tracer, &order[i].id, order[i].host,
			(enum address_family)order[i].family);
}

/* WANTED: of struct picture_order */
static void send_pictures(struct daemon *d, const struct list *wanted)
{
	for (size_t i = 0; i < wanted->n; i++) {
		struct picture picture = screenshots_response(
			d->engine, (const struct picture_order *)wanted->item + i);
		agent_send_picture(d->agent, &picture);
	}
}

static void follow_door(struct daemon *d, const struct strings *announced);

static void orders_cb(void *arg, const struct orders *orders)
{
	struct daemon *d = arg;
	int64_t before = d->schedule ? schedule_count(d->schedule) : 0;
	if (!d->schedule)
		return; /* the probe is about to end */
	schedule_apply(d->schedule, orders);
	trace(d, &orders->traces);
	send_pictures(d, &orders->pictures);
	follow_door(d, &orders->door_addresses);
	if (schedule_count(d->schedule) == before)
		return;
	log_info("probe.assigned monitors=%" PRId64, schedule_count(d->schedule));
	engine_set_memory(
		d->engine, memory_for_checks(d->memory_limit_bytes, schedule_count(d->schedule)));
}

/* Whether the kernel has a route for the address family. No packet is sent. */
static bool has_route(int family)
{
	struct sockaddr_in v4 = {.sin_family = AF_INET, .sin_port = htons(9)};
	struct sockaddr_in6 v6 = {.sin6_family = AF_INET6, .sin6_port = htons(9)};
	inet_pton(AF_INET, "192.0.2.1", &v4.sin_addr);
	inet_pton(AF_INET6, "2001:db8::1", &v6.sin6_addr);
	int fd = socket(family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	if (fd == -1)
		return false;
	int failed = family == AF_INET ? connect(fd, (struct sockaddr *)&v4, sizeof v4)
				       : connect(fd, (struct sockaddr *)&v6, sizeof v6);
	close(fd);
	return failed == 0;
}

/* Whether targets of this family may be reachable. Networks that the configuration allows may have
 * a route even if there is no default route. */
static bool reaches(const struct daemon *d, int family)
{
	for (size_t i = 0; i < d->policy.n_allow; i++)
		if (d->policy.allow[i].family == family)
			return true;
	return has_route(family);
}

static void capabilities_cb(void *arg, struct capabilities *out)
{
	struct daemon *d = arg;
	static char *names[PROXIES_MAX], *programs[PROGRAMS_MAX];
	*out = (struct capabilities){.ipv4 = reaches(d, AF_INET),
		.ipv6 = reaches(d, AF_INET6),
		.icmp = engine_can_ping(d->engine, AF_INET) || engine_can_ping(d->engine, AF_INET6),
		.traces =
			engine_can_ping(d->engine, AF_INET) || engine_can_ping(d->engine, AF_INET6),
		.compares = true,
		.types = d->conf.types,
		.methods = d->conf.methods,
		.allow = d->conf.allow,
		.ports = d->conf.ports,
		.organizations = d->conf.organizations,
		.proxies = bounds_proxies(&d->conf, names),
		.programs = bounds_programs(&d->conf, programs),
		.browser_checks_per_minute = browsers_usable(engine_browsers(d->engine))
						     ? d->conf.browser_checks_per_minute
						     : 0,
		.min_interval_ms = d->conf.min_interval_ms,
		.per_second = d->conf.per_second,
		.per_destination = d->conf.per_destination,
		.body_max_bytes = d->conf.extended_body_max_bytes};
}

/* Stores new pins of the coordinator. They are trusted only on a connection that was itself
 * verified by a pin. */
static bool pins_cb(void *arg, const struct strings *pins)
{
	struct daemon *d = arg;
	const struct strings *known = &d->conf.coordinator.pin;
	char why[TOKEN_WHY_SIZE], *before;
	if (!d->uplinks || !known->n)
		return true;
	before = mem_strdup(known->item[0]);
	bool kept = (d->enrolment ? enrolment_repin(d->enrolment, &d->conf, pins, why)
				  : join_state_repin(&d->conf, pins, why)) == 0;
	if (!kept)
		log_warning("probe.pins note=\"the coordinator's next key is not kept\" error=%s",
			log_quote(why));
	else if (strcmp(before, known->item[0]) != 0)
		log_info("probe.pins note=\"the coordinator has its next key\"");
	free(before);
	return kept;
}

static void warn_of_addresses(const char *why)
{
	int skipped = log_ratelimit("probe.addresses", 600000);
	if (skipped >= 0)
		log_warning("probe.addresses note=\"the coordinator's addresses are not stored\" "
			    "error=%s skipped=%d",
			log_quote(why), skipped);
}

static void addresses_cb(void *arg, const struct strings *addresses)
{
	struct daemon *d = arg;
	char why[TOKEN_WHY_SIZE];
	if (d->enrolment)
		enrolment_readdress(d->enrolment, &d->conf, addresses);
	else if (d->uplinks && join_state_readdress(&d->conf, addresses, why) == -1)
		warn_of_addresses(why);
}

static const char *address_cb(void *arg)
{
	const struct daemon *d = arg;
	return d->uplinks ? uplinks_working_address(d->uplinks) : NULL;
}

static bool has_all(const struct strings *list, const struct strings *items)
{
	for (size_t i = 0; i < items->n; i++)
		if (!strings_have(list, items->item[i]))
			return false;
	return true;
}

/* Stores the announced addresses, and moves to one of them as soon as it accepts this probe. */
static void follow_door(struct daemon *d, const struct strings *announced)
{
	const struct strings *known = &d->conf.coordinator.addresses;
	const char *working = address_cb(d);
	char *room[JOIN_ADDRESSES_MAX], why[TOKEN_WHY_SIZE];
	const struct strings wanted = door_move_addresses(announced, working, room);

	if (wanted.n == 0)
		return;
	bool is_news = !has_all(known, &wanted);
	const char *only_from = door_move_has_host(announced, working) ? NULL : working;
	if (d->enrolment)
		enrolment_readdress(d->enrolment, &d->conf, &wanted);
	else if (join_state_follow(&d->conf, &wanted, only_from, why) == -1)
		warn_of_addresses(why);
	if (known->n != wanted.n || !has_all(known, &wanted))
		return; /* an operator has chosen the addresses, or the disk is full */
	uplinks_relist(d->uplinks);
	if (strings_have(announced, working) || (!is_news && clock_now_ms() < d->move_at_ms))
		return;
	d->move_at_ms = clock_now_ms() + MOVE_RETRY_MS;
	uplinks_look_around(d->uplinks);
}

static void silent_cb(void *arg, enum link_stream stream)
{
	struct daemon *d = arg;
	if (d->uplinks)
		uplinks_cut(d->uplinks, stream);
}

static void answer_late_cb(void *arg)
{
	struct daemon *d = arg;
	if (d->uplinks)
		uplinks_look_around(d->uplinks);
}

/* ---- configuration */

/* Forbids checks of the coordinator at all addresses to which its names lead. */
static void learn_cb(void *arg, const struct sockaddr *address)
{
	struct daemon *d = arg;
	policy_learn(&d->policy, address);
}

static void reload(struct daemon *d)
{
	struct probe_conf wanted;
	char why[TOKEN_WHY_SIZE] = "the file has errors";
	if (probe_conf_load(d->conf_path, d->enrolment != NULL, &wanted) ||
		(d->enrolment ? enrolment_complete(d->enrolment, &wanted, why)
			      : join_state_complete(&wanted, why))) {
		log_error("probe.conf note=\"not changed\" error=%s", log_quote(why));
		schema_clear(&probe_conf_schema, &wanted);
		return;
	}
	probe_conf_keep(&wanted, &d->conf);
	int64_t spool_max_bytes = d->conf.spool_max_bytes;
	schema_clear(&probe_conf_schema, &d->conf);
	d->conf = wanted;
	log_set_level((enum log_level)d->conf.log_level);
	bounds_policy(&d->conf, &d->policy);
	struct engine_limits limits = bounds_limits(&d->conf);
	limits.memory_bytes = memory_for_checks(
		d->memory_limit_bytes, d->schedule ? schedule_count(d->schedule) : 0);
	engine_set_limits(d->engine, &limits);
	resolver_set_servers(engine_resolver(d->engine), &d->conf.name_servers);
	programs_set(d->programs, &d->conf.programs, d->conf.programs_at_once);
	browsers_set(engine_browsers(d->engine), d->conf.browser_socket, d->conf.browsers_at_once);
	if (d->schedule)
		schedule_set_min_interval(d->schedule, d->conf.min_interval_ms);
	anchors_set(d->anchors, &d->conf.anchors);
	agent_set_results_max(d->agent, d->conf.results_max);
	if (spool_max_bytes != d->conf.spool_max_bytes)
		agent_set_spool_max(d->agent, d->conf.spool_max_bytes);
	agent_renew(d->agent); /* tells the coordinator what the probe allows now */
	log_info("probe.conf note=\"read again\"");
}

/* ---- signals, and reports to the service manager */

static void stop_now(void *arg)
{
	struct daemon *d = arg;
	loop_stop(d->loop);
}

static void stop_cb(void *arg, int signal)
{
	struct daemon *d = arg;
	if (d->stopping || !d->agent) {
		loop_stop(d->loop);
		return;
	}
	d->stopping = true;
	log_info("probe.stopping signal=%d", signal);
	service_stopping();
	schedule_free(d->schedule);
	d->schedule = NULL;
	timer_set(&d->stop, STOP_MS);
	flush_held(d);
	agent_drain(d->agent, stop_now, d);
}

static void reload_cb(void *arg, int signal)
{
	struct daemon *d = arg;
	(void)signal;
	if (!d->agent)
		log_warning(
			"probe.conf note=\"not changed\" error=\"the probe has not enrolled yet\"");
	if (d->stopping || !d->agent)
		return;
	service_reloading();
	reload(d);
	service_reloaded(&d->service);
}

static void tick_cb(void *arg)
{
	struct daemon *d = arg;
	look_for_jump(d);
	timer_set(&d->tick, CLOCK_JUMP_TICK_MS);
}

/* ---- start and end */

static int open_parts(struct daemon *d)
{
	char why[TOKEN_WHY_SIZE];
	if (d->enrolment) {
		d->token = mem_strdup(d->enrolment->token);
	} else if (token_read(d->conf.token_file, &d->token, why)) {
		log_error("probe.token error=%s", log_quote(why));
		return -1;
	}
	if (d->conf.coordinator.addresses.n &&
		uplinks_open(&d->uplinks, d->loop, &d->conf.coordinator, d->conf.name, d->token,
			learn_cb, d))
		return -1;
	bounds_policy(&d->conf, &d->policy);
	struct engine_limits limits = bounds_limits(&d->conf);
	d->memory_limit_bytes = memory_limit("");
	limits.memory_bytes = memory_for_checks(d->memory_limit_bytes, 0);
	d->engine = engine_new(d->loop, &d->policy, &limits);
	if (!d->engine)
		return -1;
	resolver_set_servers(engine_resolver(d->engine), &d->conf.name_servers);
	d->resolver_guard = resolver_guard_new(d->loop, engine_resolver(d->engine), guarded_cb, d);
	engine_on_late(d->engine, late_cb, d);
	d->tracer = tracer_new(d->loop, d->engine, traced_cb, d);
	engine_set_proxies(d->engine, &d->conf.proxies);
	d->programs = bounds_open_programs(&d->conf, d->loop);
	engine_set_programs(d->engine, d->programs);
	browsers_set(engine_browsers(d->engine), d->conf.browser_socket, d->conf.browsers_at_once);
	certs_warm(engine_certs(d->engine)); /* done now, so that no check has to wait for it */
	if (d->conf.coordinator.addresses.n)
		d->coordinator_addresses = coordinator_addresses_new(d->loop,
			engine_resolver(d->engine), &d->conf.coordinator.addresses, learn_cb, d);
	d->schedule = schedule_new(d->loop, d->conf.min_interval_ms, run_cb, drop_cb, d);
	struct agent_config config = {.probe = d->conf.name,
		.token = d->token,
		.software = version_of_probe,
		.report_address = d->conf.report_address,
		.orders_address = d->conf.orders_address,
		.results_max = d->conf.results_max,
		.state_dir = d->conf.state_dir,
		.spool_max_bytes = d->conf.spool_max_bytes};
	if (d->uplinks) {
		config.report_address = uplinks_address(d->uplinks, LINK_REPORT);
		config.orders_address = uplinks_address(d->uplinks, LINK_ORDERS);
	}
	struct agent_hooks hooks = {.orders = orders_cb,
		.capabilities = capabilities_cb,
		.pins = pins_cb,
		.addresses = addresses_cb,
		.address = address_cb,
		.silent = silent_cb,
		.late = answer_late_cb,
		.arg = d};
	if (agent_open(&d->agent, d->loop, &config, &hooks))
		return -1;
	struct anchors_hooks self_test = {
		.judged = judged_cb, .believed = believed_cb, .changed = self_test_cb, .arg = d};
	d->anchors = anchors_new(d->loop, d->engine, &self_test);
	anchors_set(d->anchors, &d->conf.anchors);
	return 0;
}

static void close_parts(struct daemon *d)
{
	schedule_free(d->schedule);
	coordinator_addresses_free(d->coordinator_addresses);
	tracer_free(d->tracer);
	resolver_guard_free(d->resolver_guard);
	engine_free(d->engine);
	programs_free(d->programs);
	anchors_free(d->anchors);
	agent_close(d->agent);
	uplinks_close(d->uplinks);
	policy_clear(&d->policy);
	token_free(d->token);
	schema_clear(&probe_conf_schema, &d->conf);
}

static bool is_heard_cb(void *arg)
{
	struct daemon *d = arg;
	return d->agent && agent_is_heard(d->agent);
}

static void decided_cb(void *arg, bool accepted)
{
	struct daemon *d = arg;
	d->failed = !accepted || (!d->agent && open_parts(d));
	if (d->failed)
		loop_stop(d->loop);
}

/* With an enrolment key the parts are opened later, when the coordinator has accepted it. */
static int begin(struct daemon *d)
{
	struct enroller_hooks hooks = {.is_heard = is_heard_cb, .decided = decided_cb, .arg = d};
	if (!d->enrolment)
		return open_parts(d);
	d->enroller = enroller_new(d->loop, d->enrolment, &d->conf.coordinator, &hooks);
	return d->enroller ? 0 : -1;
}

static void status_cb(void *arg, char text[SERVICE_STATUS_SIZE])
{
	struct daemon *d = arg;
	snprintf(text, SERVICE_STATUS_SIZE, "probe %s, %s; %" PRId64 " monitors", d->conf.name,
		d->agent && agent_in_session(d->agent) ? "connected" : "not connected",
		d->schedule ? schedule_count(d->schedule) : 0);
}

static void watch(struct daemon *d)
{
	watch_signal_start(&d->on_term, d->loop, SIGTERM, stop_cb, d);
	watch_signal_start(&d->on_int, d->loop, SIGINT, stop_cb, d);
	watch_signal_start(&d->on_hup, d->loop, SIGHUP, reload_cb, d);
	log_switch_start(&d->log_switch, d->loop, &d->conf.log_level);
	timer_init(&d->tick, d->loop, tick_cb, d);
	timer_init(&d->stop, d->loop, stop_now, d);
	struct clock_pair at = clock_read_both();
	clock_jump_init(&d->clock_jump, at.now_us / 1000, at.wall_us / 1000);
	timer_set(&d->tick, CLOCK_JUMP_TICK_MS);
	service_start(&d->service, d->loop, status_cb, d);
}

static void unwatch(struct daemon *d)
{
	service_stop(&d->service);
	watch_signal_stop(&d->on_term);
	watch_signal_stop(&d->on_int);
	watch_signal_stop(&d->on_hup);
	log_switch_stop(&d->log_switch);
	timer_clear(&d->tick);
	timer_clear(&d->stop);
}

/* A core file would write monitors and secrets to the disk. */
static void dump_no_core(void)
{
	const struct rlimit none = {0, 0};
	if (setrlimit(RLIMIT_CORE, &none) == -1)
		log_warning("probe.core_files error=%s", log_quote(strerror(errno)));
}

int daemon_run(const char *conf_path, struct probe_conf *take, struct enrolment *enrolment)
{
	struct daemon *d = mem_alloc(sizeof *d);
	int status = 1;
	d->conf_path = conf_path;
	d->conf = *take;
	d->enrolment = enrolment;
	*take = (struct probe_conf){0};
	d->loop = loop_new();
	(void)journal_attach();
	log_set_level((enum log_level)d->conf.log_level);
	dump_no_core();
	if (begin(d) == 0) {
		watch(d);
		log_info("probe.started name=%s version=%s", log_quote(d->conf.name),
			version_of_build);
		loop_run(d->loop);
		enroller_leave(d->enroller);
		unwatch(d);
		log_info("probe.stopped");
		status = d->failed;
	}
	close_parts(d);
	loop_free(d->loop);
	free(d);
	return status;
}
