// SPDX-License-Identifier: MIT
/* What people see of a heartbeat, beside the answers that all monitors have. */
#include "coordinator/jobs/internal.h"

#include "coordinator/explain/json.h"
#include "coordinator/verdicts/heartbeats/dismissal.h"
#include "proto/base/mem.h"

#include <stdlib.h>

static json_t *time_or_null(int64_t wall_ms)
{
	return wall_ms == INT64_MAX ? json_null() : json_time(wall_ms);
}

static json_t *number_or_null(int64_t n)
{
	return n == UNSET ? json_null() : json_integer(n);
}

static int64_t alert_wall_ms(const struct heartbeat *h)
{
	const struct heartbeat_job *job = &h->record.job;
	int64_t closed_wall_ms = dismissal_wall_ms(h->jobs->c->alerts, &h->id);

	if (closed_wall_ms != UNSET && job->state > JOB_UP)
		return job_next_failure(job, &h->schedule, closed_wall_ms);
	return job_deadline(job, &h->schedule);
}

json_t *jobs_describe(const struct jobs *jobs, const struct id *monitor, const char *base_url)
{
	char words[RESULT_DETAIL_MAX_BYTES + 1], *address;
	const struct heartbeat *h;
	json_t *out;

	HASH_FIND(hh, jobs->all, monitor, sizeof(*monitor), h);
	if (!h)
		return NULL;
	const struct heartbeat_job *job = &h->record.job;
	address = mem_printf("%s/beat/%s", base_url, h->record.token);
	out = json_pack("{s:s, s:s, s:s, s:b, s:o, s:o, s:o, s:o, s:o, s:o, s:s?}", "address",
		address, "state", job_state_names[job->state], "words",
		job_words(job, &h->schedule, words, sizeof(words)), "running", job->running,
		"due_at", time_or_null(job_due(job, &h->schedule)), "alert_at",
		time_or_null(alert_wall_ms(h)), "started_at", json_time(job->started_wall_ms),
		"ended_at", json_time(job->ended_wall_ms), "ran_ms", number_or_null(job->ran_ms),
		"exit_status", number_or_null(job->exit_status), "output", h->record.output);
	const struct registered *entry = registry_monitor(jobs->c->registry, monitor);
	if (entry)
		json_object_set_new(out, "schedule", json_string(entry->m.target));
	if (h->schedule.zone)
		json_object_set_new(out, "zone", json_string(zone_name(h->schedule.zone)));
	free(address);
	return out;
}
