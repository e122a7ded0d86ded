// SPDX-License-Identifier: MIT
/* The engine's own structs, for engine.c, which runs checks, and for the other engine_*.c files. */
#ifndef QUORATE_PROBE_ENGINE_INTERNAL_H
#define QUORATE_PROBE_ENGINE_INTERNAL_H

#include "probe/engine/browsers.h"
#include "probe/engine/closing.h"
#include "probe/engine/engine.h"
#include "probe/engine/lag.h"
#include "probe/engine/check_cache.h"
#include "probe/engine/rate_limit.h"
#include "probe/net/addresses.h"
#include "proto/base/clock.h"

#include <stddef.h>

enum engine_state {
	STATE_NEW,
	STATE_PACED,
	STATE_QUEUED,
	STATE_RUNNING,
	STATE_ENDED,
	STATE_WAITING, /* stopped; a revocation list is being downloaded */
	STATE_PART,    /* stopped; other parts of the same check still run */
	N_STATES
};

/*
 * The runs that make one check together: one for each family with `family: both`, or one for each
 * address with `addresses: all`. The first goes through all states. The others stay in STATE_NEW
 * until it starts, and start with it. The last run that is freed frees this, too.
 */
struct parts {
	struct run *run[ADDRESSES_MAX];
	int n;
	int running; /* parts that have begun and are not stopped yet; 0 before they begin */
	int refs;    /* runs that are not freed yet */
	struct addresses *addresses; /* owned, one for each run; NULL: the parts are families */
	int64_t lookup_us;           /* spent on finding them; it is part of each run's time */
};

/*
 * A check on its way through the engine. Only set_state() in engine.c changes its state and moves
 * it from one list to the next.
 */
struct run {
	struct check check; /* has to be the first member: a pointer to it is one to the run */
	enum engine_state state;
	struct run *next, *prev; /* in the engine's list of this state */

	struct parts *parts;            /* NULL: the check is this run alone */
	const struct sockaddr *address; /* its item of parts->addresses; NULL: there are none */

	struct timer timer; /* for the next event of the present state */
	/* half the interval after the order: a check that has not begun is given up */
	int64_t give_up_at_us;
	int64_t late_at_us; /* when the check counts as late; INT64_MAX: never */
	int64_t wake_at_us; /* when the type wants to be woken; INT64_MAX: never */
	int64_t bytes;      /* of memory that the check may hold while it runs */

	engine_done_fn done; /* gets the result */
	void *arg;
	max_align_t state_of_type[]; /* where check.state points to, once the check has begun */
};

struct list_of_runs {
	struct run *first;
	int64_t n;
};

/* Memory of finished checks of one type, kept for the next ones. */
struct spare {
	struct run *first;
	int n;
};

/*
 * All of it is created by engine_new() and freed by engine_free(). engine.c alone changes the lists
 * of runs, the buckets and the timers.
 */
struct engine {
	struct loop *loop;           /* borrowed, as the next two */
	const struct policy *policy; /* which addresses and ports checks may contact */
	const struct pairs *proxies; /* from the probe's configuration, by name; NULL: none */
	struct programs *programs;   /* borrowed; NULL: none are run */
	struct engine_limits limits;

	/* Tools of the check types. */
	struct resolver *resolver;
	struct curl_loop *curl;
	struct curl_handles *handles;
	struct certs *certs;
	struct pinger *pinger;
	struct check_cache cache;
	struct closings closings;
	struct browsers browsers;
	struct screenshot *screenshots; /* see screenshots.h */
	struct host_round *host_rounds; /* the running checks of engine_hosts.c */

	struct list_of_runs runs[N_STATES];       /* every check, by its state */
	struct spare spare[CHECK_KIND_COUNT + 1]; /* by type, and for address_lookup_type */
	int64_t held_bytes;                       /* of memory that the running checks may hold */
	size_t extended_bytes;                    /* see engine_extended_bytes() */

	/* Limits of starts: of all checks, and of those to one host. */
	struct rate rate, rate_of_each;
	struct bucket all;
	struct host_limits host_limits;

	struct timer pump; /* starts queued checks as soon as the limits allow it */
	struct timer reap; /* stops checks that have ended, and delivers their results */
	struct lag lag;

	/* The last reading of the wall clock, and the monotonic instant at which it was read. */
	struct clock_pair clocks;

	engine_trace_fn trace; /* see engine_trace(); NULL: no callback */
	void *trace_arg;
	engine_late_fn on_late; /* see engine_on_late(); NULL: no callback */
	void *on_late_arg;
	engine_idle_fn on_idle; /* see engine_on_idle(); NULL: no callback */
	void *on_idle_arg;
};

/* ---- engine_parts.c */

/* Makes RUN, which is new, the first of two parts, for IPv4 and IPv6. */
void engine_split_by_family(struct run *run);
/* Returns the first of new runs, one for each of the ADDRESSES that LOOKUP has found. */
struct run *engine_split_by_address(const struct run *lookup, const struct addresses *addresses);
/* Merges the results of PARTS, which have all been stopped, into the first. */
void engine_merge_parts(const struct parts *parts);
/* Ends RUN's reference to its parts. */
void engine_leave_parts(struct run *run);

/* ---- engine_hosts.c */

/* Like engine_run(), for a JOB with members. */
void engine_run_hosts(
	struct engine *engine, struct job *job, int64_t round, engine_done_fn done, void *arg);
/* Frees the unfinished checks. Their runs must have been freed. */
void engine_hosts_clear(struct engine *engine);

/* ---- engine.c */

/* Returns a run in STATE_NEW. TYPE is NULL for a kind that this probe does not know. */
struct run *engine_run_new(
	struct engine *engine, const struct check_type *type, struct job *job, int64_t round);

/* ---- engine_spare.c */

/* Returns a zeroed run with room for the state of TYPE (NULL: for none). engine_run_release() takes
 * it back. */
struct run *engine_run_obtain(struct engine *engine, const struct check_type *type);
void engine_run_release(struct run *run);
/* A download has ended: the checks that wait for one are evaluated again. */
void engine_resume_waiting(struct engine *engine);
void engine_spare_clear(struct engine *engine);

#endif
