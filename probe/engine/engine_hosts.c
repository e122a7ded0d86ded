// SPDX-License-Identifier: MIT
/*
 * The check of a monitor with request.other_hosts. Each host has a job of its own, which the engine
 * runs like any other, with its own rate limit, lookup and history. The check types do not know of
 * the other hosts.
 */
#include "probe/engine/engine_internal.h"

#include "probe/engine/address_merge.h"
#include "proto/base/mem.h"
#include "proto/monitor/host_list.h"
#include "quorate/minmax.h"

#include <stdlib.h>
#include <utlist.h>

struct host_round {
	struct host_round *next, *prev;
	struct engine *engine;
	struct job *job;
	engine_done_fn done;
	void *arg;
	int running;
	/* The earliest start of a host's check. Rate limits can delay the others. */
	int64_t began_at_ms, began_wall_ms;
	struct result result[]; /* one for each host */
};

static void round_free(struct host_round *r)
{
	DL_DELETE(r->engine->host_rounds, r);
	for (int i = 0; r->job->members[i] != NULL; i++)
		result_clear(&r->result[i]);
	job_unref(r->job);
	free(r);
}

static void deliver(struct host_round *r, int64_t now_ms)
{
	struct result *part[HOST_LIST_MAX];

	for (int i = 0; r->job->members[i] != NULL; i++)
		part[i] = &r->result[i];
	host_merge(r->job->monitor, part);
	part[0]->started_wall_ms = r->began_wall_ms;
	part[0]->duration_ms = now_ms - r->began_at_ms;
	r->done(r->arg, r->job, part[0]);
	round_free(r);
}

static void member_done_cb(void *arg, struct job *member, struct result *result)
{
	struct host_round *r = arg;
	int64_t now_ms = clock_now_ms(), began_at_ms = now_ms - max_i64(result->duration_ms, 0);
	int i = 0;

	while (r->job->members[i] != member)
		i++;
	if (began_at_ms < r->began_at_ms) {
		r->began_at_ms = began_at_ms;
		r->began_wall_ms = result->started_wall_ms;
	}
	r->result[i] = *result;
	*result = (struct result){};
	if (--r->running == 0)
		deliver(r, now_ms);
}

void engine_run_hosts(
	struct engine *engine, struct job *job, int64_t round, engine_done_fn done, void *arg)
{
	int n = monitor_count_hosts(job->monitor);
	struct host_round *r = mem_alloc(sizeof(*r) + (size_t)n * sizeof(*r->result));

	*r = (struct host_round){.engine = engine,
		.job = job_ref(job),
		.done = done,
		.arg = arg,
		.running = n,
		.began_at_ms = INT64_MAX};
	DL_APPEND(engine->host_rounds, r);
	for (int i = 0; i < n; i++) {
		struct job *member = job_ref(job->members[i]); /* unpacks its monitor */

		engine_run(engine, member, round, member_done_cb, r);
		job_unref(member);
	}
}

void engine_hosts_clear(struct engine *engine)
{
	struct host_round *r, *next;

	DL_FOREACH_SAFE (engine->host_rounds, r, next)
		round_free(r);
}
