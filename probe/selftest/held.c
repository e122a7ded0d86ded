// SPDX-License-Identifier: MIT
#include "probe/selftest/held.h"

#include "proto/base/mem.h"
#include "proto/monitor/monitor.h"

#include <stdlib.h>
#include <utlist.h>

struct held_result {
	struct held_result *prev, *next;
	struct job *job;
	struct result result;
	int64_t ended_at_ms;
};

static void release(struct held *h, struct held_result *r)
{
	DL_DELETE(h->first, r);
	h->n--;
	h->release(h->arg, r->job, &r->result, r->ended_at_ms);
	job_unref(r->job);
	free(r);
}

void held_add(struct held *h, struct job *job, struct result *take, int64_t ended_at_ms)
{
	/* A vote is late after half of the interval, so the next test has to come well before. */
	int64_t gap_ms = job->monitor->interval_ms / 10;
	if (h->n == 0 || gap_ms < h->gap_ms)
		h->gap_ms = gap_ms < HELD_GAP_MS ? gap_ms : HELD_GAP_MS;
	if (h->n == HELD_MAX)
		release(h, h->first);
	struct held_result *r = mem_alloc(sizeof *r);
	*r = (struct held_result){.job = job_ref(job), .result = *take, .ended_at_ms = ended_at_ms};
	*take = (struct result){0};
	DL_APPEND(h->first, r);
	h->n++;
}

void held_release(struct held *h, int64_t until_ms)
{
	struct held_result *r, *next;
	DL_FOREACH_SAFE (h->first, r, next)
		if (r->ended_at_ms <= until_ms)
			release(h, r);
}

void held_release_begun(struct held *h, int64_t until_ms)
{
	struct held_result *r, *next;
	DL_FOREACH_SAFE (h->first, r, next)
		if (r->ended_at_ms - r->result.duration_ms <= until_ms)
			release(h, r);
}

void held_clear(struct held *h)
{
	struct held_result *r, *next;
	DL_FOREACH_SAFE (h->first, r, next) {
		job_unref(r->job);
		result_clear(&r->result);
		free(r);
	}
	h->first = NULL;
	h->n = 0;
}
