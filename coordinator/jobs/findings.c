// SPDX-License-Identifier: MIT
/* What is known of a job, as a result: the verdicts and the history treat it like one of a
 * probe. */
#include "coordinator/jobs/internal.h"

#include "coordinator/verdicts/verdicts.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/monitor/monitor.h"
#include "proto/result_text.h"

#include <stdlib.h>

static enum reason reason_of(enum job_state state)
{
	static const enum reason reasons[] = {
		[JOB_UP] = REASON_OK,
		[JOB_FAILED] = REASON_HEARTBEAT_FAILED,
		[JOB_MISSING] = REASON_HEARTBEAT_MISSING,
		[JOB_TOO_LONG] = REASON_HEARTBEAT_TOO_LONG,
	};

	return reasons[state];
}

static void keep(struct heartbeat *h, const struct result *r, const char *text)
{
	struct store_batch *b = store_batch_new(h->jobs->c->store);
	const struct store_result row = {.probe = verdicts_local_probe.id,
		.boot = h->jobs->boot,
		.monitor = h->id,
		.sequence = r->sequence,
		.started_wall_ms = r->started_wall_ms,
		.verdict = r->verdict,
		.reason = r->reason,
		.document = text};

	store_add_result(b, &row);
	store_submit(h->jobs->c->store, b, STORE_OR_FAIL, NULL, NULL);
}

void finding_tell(struct heartbeat *h)
{
	const struct registered *entry = registry_monitor(h->jobs->c->registry, &h->id);
	const struct heartbeat_job *job = &h->record.job;
	char words[RESULT_DETAIL_MAX_BYTES + 1];
	struct result r;
	char *text;

	result_unset(&r);
	r.monitor = h->id;
	r.monitor_revision = entry->m.revision;
	r.sequence = h->news ? ++h->jobs->sequence : 0;
	r.started_wall_ms = clock_wall_ms();
	r.verdict = job->state == JOB_UP ? VERDICT_UP : VERDICT_DOWN;
	r.reason = (int)reason_of((enum job_state)job->state);
	r.detail = mem_strdup(job_words(job, &h->schedule, words, sizeof(words)));
	if (job->state <= JOB_FAILED && job->ran_ms != UNSET)
		r.phases.total_us = job->ran_ms * 1000;
	if (job->state == JOB_FAILED && h->record.output)
		r.body_excerpt = mem_strdup(output_tail(h->record.output, BODY_EXCERPT_MAX_BYTES));
	text = result_text(&r);
	verdicts_handle_local_result(h->jobs->c->verdicts, &r, text);
	if (h->news)
		keep(h, &r, text);
	free(text);
	result_clear(&r);
}
