// SPDX-License-Identifier: MIT
/* The state of the running probe, which daemon.c and the files daemon_*.c share. */
#ifndef QUORATE_PROBE_DAEMON_INTERNAL_H
#define QUORATE_PROBE_DAEMON_INTERNAL_H

#include "probe/clock_jump.h"
#include "probe/conf/conf.h"
#include "probe/conf/token.h"
#include "probe/engine/check.h"
#include "probe/engine/schedule.h"
#include "probe/engine/tracer.h"
#include "probe/link/agent.h"
#include "probe/selftest/anchors.h"
#include "probe/selftest/connectivity_guard.h"
#include "probe/selftest/resolver_guard.h"
#include "proto/base/log_switch.h"
#include "proto/base/loop.h"
#include "proto/base/service.h"
#include "proto/capabilities.h"

struct daemon {
	const char *conf_path;
	struct probe_conf conf;
	bool has_conf_file; /* the file has existed during this run */
	struct reload_state reload;
	/* The link borrows the token, so a new one replaces it in place. */
	char token[TOKEN_MAX_BYTES + 1];
	char *noticed_token;  /* the last other token that was seen in the file; NULL: none */
	int64_t notice_at_ms; /* the next time to look for changes */
	struct enrolment *enrolment; /* NULL: the probe was registered */
	struct enroller *enroller;
	bool failed; /* the process exits with status 1 */
	struct loop *loop;
	struct policy policy;
	struct engine *engine;
	struct programs *programs; /* the external programs that checks run */
	struct schedule *schedule;
	struct tracer *tracer;
	/* NULL: the coordinator is on this machine */
	struct coordinator_addresses *coordinator_addresses;
	int64_t move_at_ms;      /* the earliest time to try the announced addresses again */
	struct uplinks *uplinks; /* NULL: the coordinator is on this machine */
	struct agent *agent;     /* NULL, like the other parts, until the probe has enrolled */
	struct resolver_guard *resolver_guard;
	struct connectivity_guard *connectivity_guard;
	struct anchors *anchors;
	struct clock_jump clock_jump;
	int64_t memory_limit_bytes; /* the memory limit of this process */
	struct timer tick, stop;
	struct service service;
	bool stopping;
	struct loop_signal on_term, on_int, on_hup;
	struct log_switch log_switch;
};

/* ---- daemon_checks.c */
/* Delivers the results that wait for a self-test. */
void daemon_flush_held(struct daemon *d);
void daemon_detect_clock_jump(struct daemon *d);
void daemon_run_cb(void *arg, struct job *job, int64_t round);
void daemon_after_resolver_guard_cb(
	void *arg, struct job *job, struct result *r, int64_t ended_at_ms, const char *fault);
void daemon_after_connectivity_guard_cb(
	void *arg, struct job *job, struct result *r, int64_t ended_at_ms, const char *fault);
void daemon_after_anchors_cb(void *arg, struct result *r, int64_t ended_at_ms, int failed);
bool daemon_is_reliable_cb(void *arg, const struct result *r);
void daemon_self_test_cb(void *arg);
void daemon_late_cb(void *arg, const struct job *job, int64_t waited_us);
void daemon_drop_cb(void *arg, const struct id *monitor);

/* ---- daemon_reload.c */
void daemon_reload(struct daemon *d);
void daemon_set_self_test(struct daemon *d);
/* Looks for a new token and a new permission to ping, at most every few seconds. */
void daemon_notice_changes(struct daemon *d);

/* ---- daemon_requests.c */
void daemon_traced_cb(void *arg, struct trace *found);
void daemon_orders_cb(void *arg, const struct orders *orders);
void daemon_capabilities_cb(void *arg, struct capabilities *out);
/* Stores new pins of the coordinator. They are trusted only on a connection that was itself
 * verified by a pin. */
bool daemon_pins_cb(void *arg, const struct strings *pins);
void daemon_addresses_cb(void *arg, const struct strings *addresses);
const char *daemon_address_cb(void *arg);
void daemon_silent_cb(void *arg, enum link_stream stream);
void daemon_response_late_cb(void *arg);

#endif
