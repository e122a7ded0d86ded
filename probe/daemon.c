// SPDX-License-Identifier: MIT
/*
 * Connects the parts of the probe. Orders go from the agent to the schedule, which starts checks in
 * the engine, and results go from the engine to the agent. The probe opens no listening socket.
 */
#include "probe/daemon.h"

#include "probe/daemon_internal.h"
#include "probe/host_id.h"
#include "probe/instance_lock.h"
#include "probe/link/agent.h"
#include "probe/rootless.h"
#include "probe/selftest/anchors.h"
#include "probe/selftest/resolver_guard.h"
#include "probe/conf/bounds.h"
#include "probe/tls/certs.h"
#include "probe/engine/check.h"
#include "probe/conf/enrolment.h"
#include "probe/conf/reload_file.h"
#include "probe/engine/browsers.h"
#include "probe/programs/programs.h"
#include "probe/engine/curl_memory.h"
#include "probe/engine/memory.h"
#include "probe/link/enroller.h"
#include "proto/base/version.h"
#include "proto/capabilities.h"
#include "probe/engine/schedule.h"
#include "probe/engine/tracer.h"
#include "probe/clock_jump.h"
#include "probe/conf/token.h"
#include "probe/link/uplinks.h"
#include "probe/link/coordinator_addresses.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/log_switch.h"
#include "proto/base/loop.h"
#include "proto/base/mem.h"
#include "proto/base/service.h"
#include "proto/base/journal.h"
#include "proto/base/plural.h"
#include "quorate/minmax.h"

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

/* ---- configuration */

/* Forbids checks of the coordinator at all addresses to which its names lead. */
static void learn_cb(void *arg, const struct sockaddr *address)
{
	struct daemon *d = arg;
	policy_learn(&d->policy, address);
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
	daemon_flush_held(d);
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
	daemon_reload(d);
	service_reloaded(&d->service);
}

static void set_tick(struct daemon *d)
{
	int64_t in_ms = clock_jump_interval_ms(&d->clock_jump);
	if (d->agent && !d->stopping)
		in_ms = min_i64(in_ms, d->notice_at_ms - clock_now_ms());
	timer_set(&d->tick, in_ms);
}

static void tick_cb(void *arg)
{
	struct daemon *d = arg;
	daemon_detect_clock_jump(d);
	daemon_notice_changes(d);
	set_tick(d);
}

/* A stall falsifies only checks that run, also those of anchors, so an idle probe may sleep. */
static void idle_cb(void *arg, bool is_idle)
{
	struct daemon *d = arg;
	daemon_detect_clock_jump(d);
	d->clock_jump.is_idle = is_idle;
	set_tick(d);
}

static void reporting_cb(void *arg)
{
	daemon_detect_clock_jump(arg);
}

/* ---- start and end */

static int read_token(struct daemon *d)
{
	char why[TOKEN_WHY_SIZE], *token = NULL;
	if (!d->enrolment && token_read(d->conf.token_file, &token, why)) {
		log_error("probe.token error=%s", log_quote(why));
		return -1;
	}
	snprintf(d->token, sizeof d->token, "%s", d->enrolment ? d->enrolment->token : token);
	mem_free_secret(token);
	return 0;
}

static int open_parts(struct daemon *d)
{
	if (read_token(d))
		return -1;
	/* The wait is for a predecessor that is still stopping. An enrolled probe has a new name at each start. */
	if (!d->enrolment && instance_lock_acquire(&d->conf, d->token, 2 * STOP_MS))
		return -1;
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
	d->resolver_guard = resolver_guard_new(
		d->loop, engine_resolver(d->engine), daemon_after_resolver_guard_cb, d);
	engine_on_late(d->engine, daemon_late_cb, d);
	engine_on_idle(d->engine, idle_cb, d);
	d->tracer = tracer_new(d->loop, d->engine, daemon_traced_cb, d);
	engine_set_proxies(d->engine, &d->conf.proxies);
	d->programs = bounds_open_programs(&d->conf, d->loop);
	engine_set_programs(d->engine, d->programs);
	browsers_set(engine_browsers(d->engine), d->conf.browser_socket, d->conf.browsers_at_once);
	certs_warm(engine_certs(d->engine)); /* done now, so that no check has to wait for it */
	if (d->conf.coordinator.addresses.n)
		d->coordinator_addresses = coordinator_addresses_new(d->loop,
			engine_resolver(d->engine), &d->conf.coordinator.addresses, learn_cb, d);
	d->schedule =
		schedule_new(d->loop, d->conf.min_interval_ms, daemon_run_cb, daemon_drop_cb, d);
	struct agent_config config = {.probe = d->conf.name,
		.token = d->token,
		.software = version_of_probe,
		.host = host_id(),
		.reload = &d->reload,
		.report_address = d->conf.report_address,
		.orders_address = d->conf.orders_address,
		.results_max = d->conf.results_max,
		.state_dir = d->conf.state_dir,
		.spool_max_bytes = d->conf.spool_max_bytes};
	if (d->uplinks) {
		config.report_address = uplinks_address(d->uplinks, LINK_REPORT);
		config.orders_address = uplinks_address(d->uplinks, LINK_ORDERS);
	}
	struct agent_hooks hooks = {.orders = daemon_orders_cb,
		.capabilities = daemon_capabilities_cb,
		.pins = daemon_pins_cb,
		.addresses = daemon_addresses_cb,
		.address = daemon_address_cb,
		.silent = daemon_silent_cb,
		.late = daemon_response_late_cb,
		.reporting = reporting_cb,
		.arg = d};
	if (agent_open(&d->agent, d->loop, &config, &hooks))
		return -1;
	struct anchors_hooks self_test = {.judged = daemon_after_anchors_cb,
		.believed = daemon_is_reliable_cb,
		.changed = daemon_self_test_cb,
		.arg = d};
	d->anchors = anchors_new(d->loop, d->engine, &self_test);
	struct connectivity_guard_hooks line = {.judged = daemon_after_connectivity_guard_cb,
		.changed = daemon_self_test_cb,
		.arg = d};
	d->connectivity_guard = connectivity_guard_new(
		d->loop, engine_resolver(d->engine), d->conf.state_dir, &line);
	daemon_set_self_test(d);
	return 0;
}

static void close_parts(struct daemon *d)
{
	schedule_free(d->schedule);
	coordinator_addresses_free(d->coordinator_addresses);
	tracer_free(d->tracer);
	resolver_guard_free(d->resolver_guard);
	connectivity_guard_free(d->connectivity_guard);
	engine_free(d->engine);
	programs_free(d->programs);
	anchors_free(d->anchors);
	agent_close(d->agent);
	uplinks_close(d->uplinks);
	policy_clear(&d->policy);
	explicit_bzero(d->token, sizeof d->token);
	mem_free_secret(d->noticed_token);
	schema_clear(&reload_state_schema, &d->reload);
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
	curl_memory_init(); /* the enroller uses libcurl before there is an engine */
	d->enroller = enroller_new(d->loop, d->enrolment, &d->conf.coordinator, &hooks);
	return d->enroller ? 0 : -1;
}

static void status_cb(void *arg, char text[SERVICE_STATUS_SIZE])
{
	struct daemon *d = arg;
	int64_t n = d->schedule ? schedule_count(d->schedule) : 0;
	snprintf(text, SERVICE_STATUS_SIZE, "probe %s, %s; %" PRId64 " monitor%s", d->conf.name,
		d->agent && agent_in_session(d->agent) ? "connected" : "not connected", n,
		PLURAL_S(n));
}

static void watch(struct daemon *d)
{
	loop_signal_start(&d->on_term, d->loop, SIGTERM, stop_cb, d);
	loop_signal_start(&d->on_int, d->loop, SIGINT, stop_cb, d);
	loop_signal_start(&d->on_hup, d->loop, SIGHUP, reload_cb, d);
	log_switch_start(&d->log_switch, d->loop, &d->conf.log_level);
	timer_init(&d->tick, d->loop, tick_cb, d);
	timer_init(&d->stop, d->loop, stop_now, d);
	struct clock_pair at = clock_read_both();
	clock_jump_init(&d->clock_jump, at.now_us / 1000, at.wall_us / 1000);
	d->clock_jump.is_idle = true;
	timer_set(&d->tick, CLOCK_JUMP_TICK_MS);
	service_start(&d->service, d->loop, status_cb, d);
}

static void unwatch(struct daemon *d)
{
	service_stop(&d->service);
	if (d->engine)
		engine_on_idle(d->engine, NULL, NULL);
	loop_signal_stop(&d->on_term);
	loop_signal_stop(&d->on_int);
	loop_signal_stop(&d->on_hup);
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

int daemon_run(const char *conf_path, struct probe_conf *take, struct enrolment *enrolment,
	bool is_outdated)
{
	struct daemon *d = mem_alloc(sizeof *d);
	int status = 1;
	d->conf_path = conf_path;
	d->conf = *take;
	d->enrolment = enrolment;
	d->has_conf_file = access(conf_path, F_OK) == 0;
	d->reload.refused = is_outdated;
	*take = (struct probe_conf){0};
	d->loop = loop_new();
	(void)journal_attach();
	log_set_level((enum log_level)d->conf.log_level);
	dump_no_core();
	if (begin(d) == 0) {
		watch(d);
		log_info("probe.started name=%s version=%s", log_quote(d->conf.name),
			version_of_build);
		rootless_warn();
		reload_file_write(d->conf.state_dir, &d->reload);
		loop_run(d->loop);
		reload_file_write(d->conf.state_dir, NULL);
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
