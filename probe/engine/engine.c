// SPDX-License-Identifier: MIT
/*
 * The engine: runs checks within the probe's own bounds. A check goes through
 *
 * - PACED: waits for its destination's turn (timer: its turn);
 * - QUEUED: waits for a free place, FIFO (timer: half its interval is over -> internal.overload);
 * - RUNNING: its type is at work (timer: the one deadline);
 * - ENDED: check_end() was called; it is stopped and delivered from the loop, in one place: reap();
 * - WAITING: stopped, until a revocation list has arrived (timer: it is ENDED again without one);
 * - PART: stopped, and kept until the other parts of its check (struct parts) have ended, too;
 *
 * and set_state() is the only function that moves it. Delay, not refusal: a burst above the rate is
 * spread out; only a check that would wait past half its interval is refused, since by then the
 * next one is near.
 */
#include "probe/engine/engine_internal.h"

#include "probe/tls/certs.h"
#include "probe/engine/address_lookup.h"
#include "probe/engine/curl_handles.h"
#include "probe/engine/curl_memory.h"
#include "probe/engine/lag.h"
#include "probe/tls/openssl_trim.h"
#include "probe/engine/rate_limit.h"
#include "probe/net/net.h"
#include "probe/net/pinger.h"
#include "probe/engine/lookups.h"
#include "probe/engine/redact.h"
#include "probe/engine/revocation.h"
#include "probe/engine/same.h"
#include "probe/engine/screenshots.h"
#include "probe/engine/small_hello.h"
#include "probe/net/resolver.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/curl_loop.h"
#include "proto/monitor/monitor.h"
#include "proto/seen.h"
#include "quorate/duration.h"

#include <stdlib.h>
#include <utlist.h>

#define WALL_AGE_US 10000
#define NEVER       INT64_MAX

/* ---- the state machine */

static bool legal(enum engine_state from, enum engine_state to)
{
	static const bool table[N_STATES][N_STATES] = {
		[STATE_NEW] = {[STATE_PACED] = true,
			[STATE_QUEUED] = true,
			[STATE_RUNNING] = true,
			[STATE_ENDED] = true},
		[STATE_PACED] = {[STATE_QUEUED] = true, [STATE_ENDED] = true},
		[STATE_QUEUED] = {[STATE_RUNNING] = true, [STATE_ENDED] = true},
		[STATE_RUNNING] = {[STATE_ENDED] = true},
		[STATE_WAITING] = {[STATE_ENDED] = true},
		[STATE_ENDED] = {[STATE_WAITING] = true, [STATE_PART] = true},
	};
	return table[from][to];
}

static void list_remove(struct list_of_runs *list, struct run *run)
{
	DL_DELETE(list->first, run);
	list->n--;
}

static void list_append(struct list_of_runs *list, struct run *run)
{
	DL_APPEND(list->first, run);
	list->n++;
}

/* RUN has left the list of running checks, whose last member is the newest. */
static void stop_running(struct engine *engine, const struct run *run)
{
	const struct run *first = engine->runs[STATE_RUNNING].first;
	engine->held_bytes -= run->bytes;
	if (first != NULL) {
		engine->lag.newest_at_us = first->prev->check.started_at_us;
		return;
	}
	lag_rest(&engine->lag);
	if (engine->on_idle != NULL)
		engine->on_idle(engine->on_idle_arg, true);
}

static void set_state(struct run *run, enum engine_state to)
{
	struct engine *engine = run->check.engine;
	ensure(legal(run->state, to));
	timer_stop(&run->timer);
	if (run->state != STATE_NEW)
		list_remove(&engine->runs[run->state], run);
	if (to == STATE_RUNNING)
		engine->held_bytes += run->bytes;
	else if (run->state == STATE_RUNNING)
		stop_running(engine, run);
	run->state = to;
	list_append(&engine->runs[to], run);
}

/* ---- running */

static void deadline(struct run *run)
{
	struct check *check = &run->check;
	enum reason reason = check->type->expired(check);
	if (reason == REASON_OK)
		check_end(check, REASON_OK, NULL);
	else
		check_end(check, reason, "%s (%lld ms)", reason_text_en(reason),
			(long long)check->monitor->timeout_ms);
}

/* When a scheduled check counts as late, which is reported before its deadline; NEVER: it is not
 * watched. */
static int64_t late_at_us(const struct check *check)
{
	int64_t timeout_us = check->monitor->timeout_ms * 1000, late_us = 0;
	/* If one of several addresses or hosts does not respond, that is no sign of an outage. */
	if (check->engine->on_late != NULL && check->result.round == 0 && !check->job->is_member &&
		check->monitor->request->addresses != ADDRESSES_ALL)
		late_us = usual_time_late_us(&check->job->usual_time, timeout_us);
	return late_us > 0 ? check->started_at_us + late_us : NEVER;
}

/* Sets the one timer of a running check to the next event: its type's wake-up, lateness, or the
 * deadline. */
static void set_timer(struct run *run)
{
	int64_t at_us = run->check.deadline_at_us;
	if (run->wake_at_us < at_us)
		at_us = run->wake_at_us;
	if (run->late_at_us < at_us)
		at_us = run->late_at_us;
	timer_set_at(&run->timer, at_us);
}

void check_wake_at(struct check *check, int64_t at_us)
{
	struct run *run = (struct run *)check;
	run->wake_at_us = at_us;
	/* Otherwise the timer is set when the present callback ends. */
	if (timer_is_set(&run->timer))
		set_timer(run);
}

static void tell_late(struct run *run)
{
	struct engine *engine = run->check.engine;
	run->late_at_us = NEVER;
	engine->on_late(
		engine->on_late_arg, run->check.job, clock_now_us() - run->check.started_at_us);
}

static void wake(struct run *run)
{
	run->wake_at_us = NEVER;
	run->check.type->wake(&run->check);
}

/* Handles the event that the timer was set for. The deadline comes last, so that an answer in the
 * same moment still counts. */
static void on_timer_running(struct run *run)
{
	int64_t at_us = run->timer.due_at_us;
	if (run->late_at_us <= at_us)
		tell_late(run);
	else if (run->wake_at_us <= at_us)
		wake(run);
	else
		deadline(run);
	if (run->state == STATE_RUNNING)
		set_timer(run);
}

static void trace_begin(const struct check *check)
{
	char at[TIME_TEXT_SIZE], most[DURATION_TEXT_SIZE];
	if (!check->traced || ((const struct run *)check)->address != NULL)
		return;
	check_trace(check, "%s check of %s begins at %s, %s at most",
		check_kind_names[check->monitor->type], check->monitor->target,
		time_format(check->result.started_wall_ms, at),
		duration_format(check->monitor->timeout_ms, most));
}

/* The wall-clock time at the monotonic instant NOW_US. The clock is read again only when the last
 * reading is older than 10 ms, which nobody notices in a result. */
static int64_t wall_ms(struct engine *engine, int64_t now_us)
{
	struct clock_pair *last = &engine->clocks;
	if (last->now_us == 0 || now_us - last->now_us > WALL_AGE_US)
		*last = clock_read_both();
	return (last->wall_us + now_us - last->now_us) / 1000;
}

void check_restart_clock(struct check *check, int64_t limit_us)
{
	struct run *run = (struct run *)check;
	check->started_at_us = clock_now_us();
	check->deadline_at_us = check->started_at_us + limit_us;
	check->result.started_wall_ms = wall_ms(check->engine, check->started_at_us);
	run->late_at_us = NEVER;
	if (timer_is_set(&run->timer))
		set_timer(run);
}

static void begin_one(struct run *run, int64_t now_us)
{
	struct check *check = &run->check;
	struct engine *engine = check->engine;
	int64_t timeout_us = check->monitor->timeout_ms * 1000;
	int64_t lookup_us = run->parts != NULL ? run->parts->lookup_us : 0;
	char address[NET_ADDRESS_SIZE];
	if (engine->on_idle != NULL && engine->runs[STATE_RUNNING].n == 0) {
		engine->on_idle(engine->on_idle_arg, false);
		now_us = clock_now_us(); /* a stall before the call was taken for harmless */
	}
	set_state(run, STATE_RUNNING);
	check->started_at_us = now_us - lookup_us;
	check->deadline_at_us = check->started_at_us + timeout_us;
	check->result.started_wall_ms = wall_ms(engine, now_us) - lookup_us / 1000;
	if (run->address != NULL && !check_permits(check, run->address)) {
		check_end(check, REASON_DNS_FORBIDDEN_ADDRESS, "this probe may not contact %s",
			net_format(run->address, address));
		return;
	}
	check->state = run->state_of_type;
	run->late_at_us = late_at_us(check);
	run->wake_at_us = NEVER;
	lag_watch(&engine->lag, now_us);
	trace_begin(check);
	check->type->start(check);
	if (run->state == STATE_RUNNING)
		set_timer(run);
}

static int n_parts(const struct run *run)
{
	return run->parts != NULL ? run->parts->n : 1;
}

/* Starts RUN, and the other parts of its check under the same deadline. */
static void begin(struct run *run, int64_t now_us)
{
	if (run->parts != NULL)
		run->parts->running = run->parts->n;
	begin_one(run, now_us);
	for (int i = 1; i < n_parts(run); i++)
		begin_one(run->parts->run[i], now_us);
}

/* Whether the limits of running checks and of memory leave room for all parts of RUN. A single
 * check always fits. */
static bool fits(const struct run *run)
{
	const struct engine *engine = run->check.engine;
	const struct engine_limits *limits = &engine->limits;
	int64_t n = engine->runs[STATE_RUNNING].n, more = n_parts(run);
	int64_t bytes = engine->held_bytes + more * run->bytes;
	return n == 0 || (n + more <= limits->in_flight_max &&
				 (limits->memory_bytes == 0 || bytes <= limits->memory_bytes));
}

/* Whether RUN may start now by the limits of all checks. If so, the start is counted; if only the
 * rate is used up, the pump's timer is set to the next free moment. */
static bool take_place(const struct run *run, int64_t now_us)
{
	struct engine *engine = run->check.engine;
	if (!fits(run))
		return false;
	int64_t at_us = bucket_next_us(&engine->all, &engine->rate, now_us);
	if (at_us > now_us) {
		timer_set_us(&engine->pump, at_us - now_us);
		return false;
	}
	for (int more = n_parts(run); more > 0; more--)
		bucket_take(&engine->all, &engine->rate, now_us);
	return true;
}

static void pump(void *arg)
{
	struct engine *engine = arg;
	int64_t now_us = clock_now_us();
	while (engine->runs[STATE_QUEUED].first != NULL &&
		take_place(engine->runs[STATE_QUEUED].first, now_us)) {
		begin(engine->runs[STATE_QUEUED].first, now_us);
		now_us = clock_now_us();
	}
}

static void overloaded(struct run *run)
{
	struct check *check = &run->check;
	check->result.started_wall_ms = clock_wall_ms();
	check_end(check, REASON_INTERNAL_OVERLOAD,
		"it waited for %lld ms, half of its interval, before it could start",
		(long long)check->monitor->interval_ms / 2);
}

static void enqueue(struct run *run)
{
	int64_t left_us = run->give_up_at_us - clock_now_us();
	set_state(run, STATE_QUEUED);
	timer_set_us(&run->timer, left_us > 0 ? left_us : 0);
	timer_set_us(&run->check.engine->pump, 0);
}

static void on_timer(void *arg)
{
	struct run *run = arg;
	if (run->state == STATE_PACED)
		enqueue(run);
	else if (run->state == STATE_QUEUED)
		overloaded(run);
	else if (run->state == STATE_RUNNING)
		on_timer_running(run);
	else if (run->state == STATE_WAITING)
		engine_check_ended(&run->check);
}

static void measure(struct check *check)
{
	struct engine *engine = check->engine;
	int64_t now_us = check->ended_at_us != 0 ? check->ended_at_us : clock_now_us();
	int64_t took_us = now_us - check->started_at_us;
	check->result.phases.total_us = took_us - check->lost_us;
	check->result.duration_ms = took_us / 1000;
	bool works =
		check->result.verdict == VERDICT_UP || check->result.verdict == VERDICT_WARNING;
	if (check->result.round == 0 && works)
		usual_time_learn(&check->job->usual_time, took_us);
	int64_t lag_us = lag_since(&engine->lag, now_us, check->started_at_us);
	check->result.loop_lag_us = lag_us > check->delay_us ? lag_us : check->delay_us;
}

void engine_check_ended(struct check *check)
{
	struct run *run = (struct run *)check;
	if (run->state == STATE_RUNNING)
		measure(check);
	set_state(run, STATE_ENDED);
	if (!timer_is_set(&check->engine->reap))
		timer_set_us(&check->engine->reap, 0);
}

void engine_resume_waiting(struct engine *engine)
{
	while (engine->runs[STATE_WAITING].first != NULL)
		engine_check_ended(&engine->runs[STATE_WAITING].first->check);
}

/* ---- birth and end of a run */

static void result_name(struct result *r, const struct job *job, int64_t round)
{
	r->monitor = job->monitor->id;
	r->monitor_revision = job->monitor->revision;
	r->assignment = job->assignment;
	r->round = round;
}

void engine_result_begin(struct result *r, const struct job *job, int64_t round)
{
	result_unset(r);
	result_name(r, job, round);
}

static void run_free(struct run *run)
{
	struct check *check = &run->check;
	if (run->state != STATE_NEW)
		list_remove(&check->engine->runs[run->state], run);
	timer_clear(&run->timer);
	result_release(&check->result);
	if (check->crossed_detail != NULL)
		free(check->crossed_detail);
	free(check->revocation_queries.item);
	json_decref(check->failed_hello);
	lookups_free(check->lookups);
	if (check->learned.n > 0 || check->passed_over != NULL)
		check_forget(check);
	if (run->parts != NULL)
		engine_leave_parts(run);
	job_unref(check->job);
	engine_run_release(run);
}

static void free_other_parts(struct run *first)
{
	for (int i = 1; i < n_parts(first); i++)
		run_free(first->parts->run[i]);
}

static void stop_type(struct run *run)
{
	if (run->check.state != NULL) /* the type's start() was called */
		run->check.type->stop(&run->check);
}

/* Counts RUN, a part that was stopped. Returns the first part with the result of all; NULL: others
 * are still running. */
static struct run *whole(struct run *run)
{
	struct parts *parts = run->parts;
	struct run *first = parts->run[0];
	if (parts->running > 0) { /* otherwise the check was refused before it began */
		if (--parts->running > 0)
			return NULL;
		engine_merge_parts(parts);
	}
	free_other_parts(first);
	return first;
}

/* Whether RUN, whose type was stopped, now waits for a revocation list. */
static bool waits_for_list(struct run *run)
{
	int64_t until_us = run->check.revocation_queries.n > 0 ? revocation_judge(&run->check) : 0;
	if (until_us == 0)
		return false;
	run->check.state = NULL; /* the type is stopped only once */
	set_state(run, STATE_WAITING);
	timer_set_at(&run->timer, until_us);
	return true;
}

static void admit(struct run *run, int64_t now_us);

static void reap(void *arg)
{
	struct engine *engine = arg;
	/* Checks that end during this loop are delivered in the next one. */
	int64_t n = engine->runs[STATE_ENDED].n;
	while (n-- > 0) {
		struct run *run = engine->runs[STATE_ENDED].first;
		const struct addresses *chosen = address_lookup_chosen(&run->check);
		stop_type(run);
		if (waits_for_list(run))
			continue;
		if (chosen != NULL) {
			admit(engine_split_by_address(run, chosen), clock_now_us());
			run_free(run);
			continue;
		}
		if (run->check.job->has_secrets || run->check.learned.n > 0)
			redact_result(&run->check.result, run->check.monitor, &run->check.learned);
		small_hello_explain(&run->check);
		if (run->parts != NULL) {
			set_state(run, STATE_PART);
			if ((run = whole(run)) == NULL)
				continue;
		}
		if (same_rule_is_set(&run->check.monitor->expect->same) &&
			!seen_is_empty(&run->check.result.seen))
			same_conclude(&run->check.result);
		small_hello_end_check(run->check.job, &run->check.result);
		run->done(run->arg, run->check.job, &run->check.result);
		run_free(run);
	}
	pinger_flush(engine->pinger); /* pings of checks that started in a callback above */
	if (engine->runs[STATE_ENDED].n > 0 && !timer_is_set(&engine->reap))
		timer_set_us(&engine->reap, 0);
	if (engine->runs[STATE_QUEUED].n > 0)
		timer_set_us(&engine->pump, 0);
}

struct run *engine_run_new(
	struct engine *engine, const struct check_type *type, struct job *job, int64_t round)
{
	struct run *run = engine_run_obtain(engine, type);
	struct check *check = &run->check;
	check->job = job_ref(job);
	check->monitor = job->monitor;
	check->engine = engine;
	check->loop = engine->loop;
	check->type = type;
	check->traced = engine->trace != NULL;
	run->bytes = type == &address_lookup_type ? type->memory_kib * 1024 : job->check_bytes;
	timer_init(&run->timer, engine->loop, on_timer, run);
	result_unset_zeroed(&check->result);
	result_name(&check->result, job, round);
	return run;
}

static void begin_or_enqueue(struct run *run, int64_t now_us)
{
	if (run->check.engine->runs[STATE_QUEUED].first == NULL && take_place(run, now_us))
		begin(run, now_us); /* no other check is queued, so the loop can be skipped */
	else
		enqueue(run);
}

/* Starts RUN, which is new, as soon as the rate of its destination and the other limits allow it. */
static void admit(struct run *run, int64_t now_us)
{
	struct check *check = &run->check;
	struct engine *engine = check->engine;
	struct job *job = check->job;
	if (job->destination == NULL)
		job->destination = place_new(job->monitor);
	struct buckets *buckets = host_limits_find(&engine->host_limits, job->destination, now_us);
	struct bucket *b = check->result.round == 0 ? &buckets->scheduled : &buckets->confirming;
	int64_t turn_at_us = bucket_next_us(b, &engine->rate_of_each, now_us);
	if (turn_at_us > now_us && turn_at_us > run->give_up_at_us) {
		check->result.started_wall_ms = clock_wall_ms();
		check_end(check, REASON_INTERNAL_OVERLOAD,
			"its destination is checked %lld times per second already",
			(long long)engine->limits.per_destination);
		return;
	}
	for (int starts = n_parts(run); starts > 0; starts--)
		bucket_take(b, &engine->rate_of_each, now_us);
	if (turn_at_us > now_us) {
		set_state(run, STATE_PACED);
		timer_set_us(&run->timer, turn_at_us - now_us);
	} else {
		begin_or_enqueue(run, now_us);
	}
}

void engine_run(
	struct engine *engine, struct job *job, int64_t round, engine_done_fn done, void *arg)
{
	if (job->members != NULL) {
		engine_run_hosts(engine, job, round, done, arg);
		return;
	}
	const struct monitor *m = job->monitor;
	const struct check_type *type = check_type_find((enum check_kind)m->type);
	bool looks_up = m->request->addresses == ADDRESSES_ALL;
	int64_t now_us = clock_now_us();
	struct run *run =
		engine_run_new(engine, looks_up ? &address_lookup_type : type, job, round);
	struct check *check = &run->check;
	run->done = done;
	run->arg = arg;
	run->give_up_at_us = now_us + m->interval_ms * 1000 / 2;
	check->family = monitor_family(m);
	if (type == NULL || job->unsupported != NULL) {
		const char *why = job->unsupported;
		check->result.started_wall_ms = clock_wall_ms();
		check_end(check, REASON_INTERNAL_UNSUPPORTED, "%s",
			why != NULL ? why : reason_text_en(REASON_INTERNAL_UNSUPPORTED));
	} else if (looks_up) {
		begin_or_enqueue(run, now_us); /* the lookup does not contact the destination */
	} else {
		if (check->family == FAMILY_BOTH)
			engine_split_by_family(run);
		admit(run, now_us);
	}
}

/* ---- the engine itself */

void engine_set_limits(struct engine *engine, const struct engine_limits *limits)
{
	ensure(limits->in_flight_max > 0 && limits->per_second > 0 && limits->per_destination > 0);
	engine->limits = *limits;
	engine->rate = rate_of(limits->per_second);
	engine->rate_of_each = rate_of(limits->per_destination);
	engine_fit_to_files(&engine->limits);
	certs_set_cache_lifetime(engine->certs, limits->certificate_memo_ms);
	timer_set_us(&engine->pump, 0);
}

struct engine *engine_new(
	struct loop *loop, const struct policy *policy, const struct engine_limits *limits)
{
	struct engine *engine = mem_alloc(sizeof(*engine));
	engine->loop = loop;
	engine->policy = policy;
	timer_init(&engine->pump, loop, pump, engine);
	timer_init(&engine->reap, loop, reap, engine);
	lag_init(&engine->lag, loop);
	if (!openssl_trim_use())
		log_debug("engine.openssl lean=false");
	engine->certs = certs_new(NULL);
	engine_set_limits(engine, limits);
	curl_memory_init();
	engine->curl = curl_loop_new(loop);
	curl_loop_stamp_arrivals(engine->curl);
	curl_loop_forbid_multiplexing(engine->curl);
	engine->handles = curl_handles_new();
	engine->pinger = pinger_new(loop);
	engine->resolver = resolver_new(loop);
	if (engine->resolver == NULL) {
		engine_free(engine);
		return NULL;
	}
	return engine;
}

void engine_free(struct engine *engine)
{
	if (engine == NULL)
		return;
	for (int s = 0; s < N_STATES; s++) {
		struct run *run;
		while ((run = engine->runs[s].first) != NULL) {
			if (s != STATE_PART)
				stop_type(run);
			if (run->parts != NULL && run->parts->running == 0)
				free_other_parts(run); /* they have not begun, and are in no list */
			run_free(run);
		}
	}
	engine_hosts_clear(engine);
	closings_clear(&engine->closings);
	engine_spare_clear(engine);
	check_cache_clear(&engine->cache);
	browsers_clear(&engine->browsers);
	screenshots_clear(engine);
	host_limits_clear(&engine->host_limits);
	resolver_free(engine->resolver);
	pinger_free(engine->pinger);
	curl_handles_free(engine->handles);
	curl_loop_free(engine->curl);
	certs_free(engine->certs);
	timer_clear(&engine->pump);
	timer_clear(&engine->reap);
	lag_rest(&engine->lag);
	free(engine);
}
