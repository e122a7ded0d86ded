// SPDX-License-Identifier: MIT
/*
 * A check tests one target once. Each check type is one file that implements struct check_type; the
 * engine owns memory, the one absolute deadline, concurrency, the address policy and logging. A
 * check ends exactly once, through check_end().
 *
 * CONTRIBUTING.md lists the steps for a new type.
 */
#ifndef QUORATE_PROBE_CHECK_H
#define QUORATE_PROBE_CHECK_H

#include "probe/engine/usual_time.h"
#include "proto/policy.h"
#include "proto/base/loop.h"
#include "quorate/monitor.h"
#include "quorate/result.h"

#include <stdarg.h>

/*
 * A monitor that this probe has to check. The schedule holds one reference to it for as long as it
 * is assigned, and each running check another one. Of thousands of jobs few are checked at a time,
 * so the monitor of an idle job is kept in a packed form.
 */
struct job {
	int refs; /* changed by job_ref() and job_unref() alone */

	/* Set by job_rest(): the job may be packed when only the schedule's reference is left. */
	bool rests;
	struct monitor *monitor; /* what is checked; NULL while the job is packed */
	uint32_t *packed;        /* the monitor as packed_new() stores it; NULL before job_rest() */

	int64_t assignment; /* the coordinator's number of this order; results carry it back */
	/* An anchor of the probe's configuration, to which the address policy does not apply. */
	bool own;
	char *unsupported; /* describes a setting that this probe does not support; NULL: none */

	/* Properties of the monitor, computed once instead of in every check. */
	bool has_secrets;     /* results have to be searched for its credentials */
	bool lacks_secret;    /* the coordinator has not sent the value of one */
	bool is_normal;       /* the target is spelled as http_url_normalize() would spell it */
	bool is_member;       /* it is one of the `members` of another job */
	bool may_repeat;      /* the result of monitor_may_repeat_request() */
	uint32_t check_bytes; /* the result of memory_of_check() */
	/* The host by which checks per second are counted; NULL before the first check. */
	struct place *destination;
	/* The target of a ping, if it is an address; NULL: it is a name. */
	struct net_literal *literal;

	/* For a monitor with a token_url: the access token (NULL: none), and when to request a
	 * new one (http_token.h). */
	char *access_token;
	int64_t access_until_ms;
	/* How many tokens in a row the target has rejected, and whether the present one is among
	 * them. */
	uint8_t rejected_tokens;
	bool token_is_rejected;

	bool needs_http2; /* see http_early.c; inherited like `fallback` */
	/* Owned, and inherited by a new order for the same monitor; see http_fallback.c. NULL: no
	 * request was repeated. */
	struct fallback_memory *fallback;

	/* See small_hello.h: what the attempt of the present outage has found, and whether a part
	 * of the running check has failed in that way. */
	enum : uint8_t {
		SMALL_HELLO_UNTRIED,
		SMALL_HELLO_RUNS,
		SMALL_HELLO_WORKS,
		SMALL_HELLO_FAILS
	} small_hello;
	bool hello_has_failed;
	struct job *explains; /* a reference, if this job is that attempt for another; or NULL */

	/* With request.other_hosts: a job for each host, and then NULL; owned. NULL: one host. */
	struct job **members;

	/* owned; the job fetches a revocation list (revocation.h). NULL */
	struct download *download;

	/* Statistics of earlier checks. A new order for the same monitor inherits both. */
	struct usual_time usual_time; /* how long scheduled checks take */
	struct average *average; /* of response times; NULL: the monitor has no threshold for one */
};
/* Creates a job, which takes over the content of *TAKE. The caller holds the only reference. */
struct job *job_new(struct monitor *take, int64_t assignment);
struct job *job_ref(struct job *job);
void job_unref(struct job *job);
/* Allows JOB to be packed whenever the caller's reference is the only one, and frees the parts of
 * its monitor that no check reads. The caller's reference then ends with job_drop(). */
void job_rest(struct job *job);
void job_drop(struct job *job);
/* Moves the statistics of earlier checks from FROM to TO, a new order for the same monitor. */
void job_inherit(struct job *to, struct job *from);

struct check;
struct engine;
struct resolver;
struct addresses; /* probe/net/addresses.h */

/*
 * A type of check, as the engine sees it. For each check the engine calls start() once; then wake()
 * and expired() as often as described below; and stop() once, after check_end() was called.
 */
struct check_type {
	enum check_kind kind;
	/* The size of the type's own state, which the engine zeroes and keeps at check->state. */
	size_t state_bytes;

	/* The most memory that a check holds while it runs, estimated on the safe side (make bench
	 * T=memory): without TLS, and with TLS from the beginning. */
	int64_t memory_kib, memory_with_tls_kib;

	/* The monitor's `request` (JSON) with which a check of this type serves as an anchor of the
	 * self-test. NULL: it cannot be one. Each type that can has a row in
	 * probe/selftest/anchor.c. */
	const char *anchor_request;

	/* Begins the check. It may call check_end() at once; the result is still delivered from the
	 * loop. */
	void (*start)(struct check *check);
	/* Frees all that the check holds: sockets, timers, curl handles, resolver queries.
	 * Afterwards no callback of the check may run. */
	void (*stop)(struct check *check);
	/* Called at the deadline. Writes the phases known so far to the result, and returns the
	 * reason for the current phase; or calls check_end() itself, to give more detail. */
	enum reason (*expired)(struct check *check);
	/* Called at the time set by check_wake_at(). NULL: the type never calls check_wake_at(). */
	void (*wake)(struct check *check);
};

/* The type of checks of KIND (probe/checks/types.c); NULL when KIND is unknown. */
const struct check_type *check_type_find(enum check_kind kind);

/*
 * One running check. The engine makes it, and sets all members before start(). The type changes its
 * own state and the evidence in the result; check_end() and check_cross() write the finding.
 */
struct check {
	const struct check_type *type;
	struct job *job;
	const struct monitor *monitor; /* the job's */
	struct engine *engine;
	struct loop *loop;
	void *state; /* of the type, type->state_bytes long */

	/* The address family to use. It is never FAMILY_BOTH: such a monitor gets a check for
	 * each. */
	enum address_family family;
	int64_t started_at_us, deadline_at_us; /* monotonic */

	struct result result;
	/* When the response was complete, if the type has just read the clock anyway; 0: at
	 * check_end(). */
	int64_t ended_at_us;
	/*
	 * Time spent on addresses that failed, on requests that had to be repeated, on waits after
	 * the response, or in which the probe was too busy to proceed. It counts against the
	 * deadline, but is not part of the response time.
	 */
	int64_t lost_us;
	/* The part of `lost_us` that is the probe's own: see check_note_delay(). */
	int64_t delay_us;
	char *passed_over;      /* owned: see check_pass_over(); NULL: no address has failed */
	struct lookup *lookups; /* owned: see lookups.h */
	bool ended;             /* check_end() was called; later findings are ignored */
	bool traced;            /* --explain wants the steps: see check_trace() */

	/* Confidential values received from the target, such as an access token: see
	 * check_hide(). */
	struct strings learned;

	struct list revocation_queries; /* see revocation_note() */
	struct json_t *failed_hello;    /* owned: the monitor that small_hello_note() would try */

	/* The worst threshold that was crossed, by check_cross(): the finding of a check that
	 * succeeds. */
	enum reason crossed_reason;
	char *crossed_detail;
};

/*
 * Ends CHECK with its finding. The class of REASON makes the verdict: OK is up, or a warning when a
 * threshold was crossed; DOWN is down; INTERNAL is no verdict. FORMAT makes the detail, one
 * sentence that says what was seen ("connection refused by 192.0.2.1:443"); NULL: the reason's own
 * text. Only the first call counts. The engine calls the type's stop() later, from the loop.
 */
void check_end(struct check *check, enum reason reason, const char *format, ...) PRINTF_LIKE(3, 4);
/* Like check_end(), with a formatted DETAIL: one sentence of printable ASCII, of at most
 * RESULT_DETAIL_MAX_BYTES, or NULL. Takes ownership of DETAIL. */
void check_end_taking(struct check *check, enum reason reason, char *detail);
/* Records that THRESHOLD was crossed with SEVERITY. If that is worse than before, REASON and the
 * detail become the finding of a check that succeeds otherwise. */
void check_cross(struct check *check, enum threshold threshold, enum severity severity,
	enum reason reason, const char *format, ...) PRINTF_LIKE(5, 6);
/* Makes a check that succeeds a warning, unless it crosses a threshold. This warning has no
 * severity, so it opens no alert. */
void check_warn(struct check *check, enum reason reason, const char *format, ...) PRINTF_LIKE(3, 4);
/* Compares TOOK_US with LIMITS and calls check_cross() if need be. WHAT names the part that took so
 * long ("the response"). */
void check_judge_time(struct check *check, enum threshold threshold,
	const struct threshold_ms *limits, int64_t took_us, enum reason reason, const char *what);
/* Which of the monitor's thresholds CERT has crossed; SEVERITY_NONE also if none was seen. */
enum severity check_certificate_severity(const struct check *check, const struct certificate *cert);
/* Compares the remaining days of HOST's certificate chain, which is in the result, with the
 * monitor's thresholds. */
void check_judge_days(struct check *check, const char *host);
/* Records that ADDRESS failed with REASON, and that the check went on to another one. The detail of
 * the result ends with as many of these addresses as fit. */
void check_pass_over(struct check *check, const struct sockaddr *address, enum reason reason);
/* Compares TOOK_US minus the check's `lost_us`, or the average of the last checks, with
 * expect.response_time. ANSWERED is true if the server responded; only such times enter the
 * average. */
void check_judge_response(struct check *check, int64_t took_us, bool answered, const char *what);
/* Reports one step of CHECK to --explain: check_trace(check, format, ...). Without --explain the
 * arguments are not evaluated. */
#define check_trace(check, ...)                                                                    \
	do {                                                                                       \
		if ((check)->traced)                                                               \
			check_tell_step(check, __VA_ARGS__);                                       \
	} while (0)
void check_tell_step(const struct check *check, const char *format, ...) PRINTF_LIKE(2, 3);
/* Reports the DNS lookup of HOST to --explain, unless HOST is an address. */
void check_trace_lookup(const struct check *check, const char *host);
/* Whether CHECK may use addresses of FAMILY (AF_INET, AF_INET6). */
bool check_wants_family(const struct check *check, int family);
/* From now on, redacts TEXT from the result and from --explain, like a credential of the
 * monitor. A string shorter than SECRET_VALUE_MIN_BYTES cannot be distinguished from other text,
 * and is not redacted. */
void check_hide(struct check *check, const char *text);
/* Wipes what check_hide() and check_pass_over() have kept; for the engine. */
void check_forget(struct check *check);
/* Asks for a call of the type's wake() at AT_US (monotonic), unless the deadline comes first. A
 * later call moves the instant. */
void check_wake_at(struct check *check, int64_t at_us);
/* Restarts the clock of CHECK, with a deadline in LIMIT_US, so that the time that the probe itself
 * has used is not attributed to the target. The check is never reported as late afterwards. */
void check_restart_clock(struct check *check, int64_t limit_us);
/* Keeps DELAY_US, for which the probe was measured to be late, out of the response time. The
 * result's `loop_lag_us` covers all such delays. */
static inline void check_note_delay(struct check *check, int64_t delay_us)
{
	check->lost_us += delay_us;
	check->delay_us += delay_us;
}
/* The time until the deadline; 0 when it has passed. */
int64_t check_left_us(const struct check *check);
/* The host and port that a check, or one of its redirects, is about to contact. */
struct check_way {
	const char *host;
	int port;        /* 0: there is none */
	bool redirect;   /* the host was named by a redirect, not by the monitor */
	bool is_proxied; /* the proxy resolves the host again, and may get other addresses */
};
/* Whether the address policy lets CHECK contact ADDRESS, or PORT. Anchors may contact all. */
bool check_permits(const struct check *check, const struct sockaddr *address);
bool check_permits_port(const struct check *check, int port);
/*
 * Applies the address policy to FOUND, the addresses of WAY's host, and writes the permitted ones
 * to PERMITTED. Returns REASON_OK if there is one. Otherwise it returns the reason and writes a
 * DETAIL: internal.policy when the probe's configuration forbids it, which says nothing about the
 * target; and dns.forbidden_address when the target redirects to a forbidden address.
 */
enum reason check_police(struct check *check, const struct check_way *way,
	const struct addresses *found, struct addresses *permitted,
	char detail[RESULT_DETAIL_MAX_BYTES]);
/* Adds the times of ONE, a transfer or redirect, to SUM. UNSET times add nothing. */
void phases_add(struct phases *sum, const struct phases *one);

/* ---- the engine */

/* Receives the RESULT of a check of JOB. The callee may take ownership of the content, and zeroes
 * *RESULT then; the engine frees what is left. */
typedef void (*engine_done_fn)(void *arg, struct job *job, struct result *result);

/* Limits of this probe; see the options of the same names in quorate-probe(8). */
struct engine_limits {
	/* Checks that run at the same time. Others wait; one that waits for half its interval ends
	 * with internal.overload. */
	int64_t in_flight_max;
	int64_t per_second;      /* checks started per second */
	int64_t per_destination; /* the same, for one host of a target */
	int64_t body_max_bytes;  /* bytes read of a response body */
	/* The body limit while an expectation is undecided (http_body.h). It has no effect
	 * unless it exceeds body_max_bytes. */
	int64_t extended_body_max_bytes;
	int64_t memory_bytes; /* that all running checks may hold, see memory.h; 0: no limit */
	/* For how long a verified chain is not verified again; 0: never. */
	int64_t certificate_memo_ms;
};

/* Makes an engine with its resolver, curl loop, certificate store and ping sockets. POLICY is
 * borrowed. Returns NULL after logging why. */
struct engine *engine_new(
	struct loop *loop, const struct policy *policy, const struct engine_limits *limits);
/* Running checks are stopped, and deliver no result. */
void engine_free(struct engine *engine);
/* Checks JOB once. ROUND is the number of the confirmation round, 0 for a scheduled check. DONE is
 * called exactly once, and never before engine_run() has returned. */
void engine_run(
	struct engine *engine, struct job *job, int64_t round, engine_done_fn done, void *arg);
/* Fills R with the identity of JOB and ROUND, and leaves all findings unset. */
void engine_result_begin(struct result *r, const struct job *job, int64_t round);
/* Calls FN for each step of each check, with a line of TEXT in which credentials are hidden. NULL
 * ends that. */
typedef void (*engine_trace_fn)(void *arg, const struct check *check, const char *text);
void engine_trace(struct engine *engine, engine_trace_fn fn, void *arg);
/* The number of running checks; for tests. */
int64_t engine_in_flight(const struct engine *engine);
/* The number of open files that IN_FLIGHT_MAX checks may need, with those of the probe itself; and
 * the number of checks that so many FILES allow. */
int64_t engine_files_wanted(int64_t in_flight_max);
int64_t engine_checks_within(int64_t files);
/* Calls FN once for each scheduled check that takes longer than its target usually does. The check
 * goes on. */
typedef void (*engine_late_fn)(void *arg, const struct job *job, int64_t waited_us);
void engine_on_late(struct engine *engine, engine_late_fn fn, void *arg);
/* Calls FN before a check begins while none runs, and when the last one has ended. */
typedef void (*engine_idle_fn)(void *arg, bool is_idle);
void engine_on_idle(struct engine *engine, engine_idle_fn fn, void *arg);
/* New limits take effect with the next start. */
void engine_set_limits(struct engine *engine, const struct engine_limits *limits);
/* Changes engine_limits.memory_bytes alone. */
void engine_set_memory(struct engine *engine, int64_t memory_bytes);
/* Replaces the resolver with TAKE, and takes ownership of it. For tests with their own name
 * server. */
void engine_use_resolver(struct engine *engine, struct resolver *take);
/* The engine's parts, for check types. All are borrowed. */
struct resolver *engine_resolver(struct engine *engine);
struct curl_loop *engine_curl(struct engine *engine);
struct curl_handles *engine_http_handles(struct engine *engine);
/* The bytes that bodies hold beyond body_max_bytes, which http_body.c counts. */
size_t *engine_extended_bytes(struct engine *engine);
struct certs *engine_certs(struct engine *engine);
struct pinger *engine_pinger(struct engine *engine);
const struct policy *engine_policy(const struct engine *engine);
const struct engine_limits *engine_limits(const struct engine *engine);
/* Sets the proxies of the probe's configuration, which are borrowed; and finds the address of one
 * ("http://HOST:PORT"). NULL: there is no proxy of that name. */
void engine_set_proxies(struct engine *engine, const struct pairs *proxies);
const char *engine_proxy(const struct engine *engine, const char *name);
/* Sets the program runner (probe/programs/programs.h), borrowed; NULL: this process runs no
 * programs. */
struct programs;
void engine_set_programs(struct engine *engine, struct programs *programs);
struct programs *engine_programs(const struct engine *engine);
/* Whether this process may send pings to addresses of FAMILY (AF_INET, AF_INET6). */
bool engine_can_ping(const struct engine *engine, int family);
/* Uses a permission to ping that was granted after the start. Returns whether there is one. */
bool engine_retry_ping(struct engine *engine);

#endif
