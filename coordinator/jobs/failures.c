// SPDX-License-Identifier: MIT
/* Decides which failures of a job only inform: a missing report that has an excuse, and those after
 * an acknowledgement. */
#include "coordinator/jobs/internal.h"

#include "coordinator/alerts/alerts.h"
#include "coordinator/registry/maintenance.h"
#include "coordinator/verdicts/probes/offline.h"
#include "proto/base/clock.h"

#include <sys/param.h>

#define OTHER_FAILURE_MS HOUR_MS
#define SAME_FAILURE_MS  DAY_MS

/* Gives the job of H the EXCUSE, if its period overlaps the two instants. Returns whether the job
 * has changed. */
static bool try_excuse(
	struct heartbeat *h, enum job_excuse excuse, int64_t from_wall_ms, int64_t to_wall_ms)
{
	const struct coordinator *c = h->jobs->c;
	struct heartbeat_job *job = &h->record.job;
	int64_t now_wall_ms = clock_wall_ms(), until_wall_ms = UNSET;

	if (excuse == EXCUSE_OFFLINE)
		until_wall_ms = offline_until_wall_ms(c->verdicts, from_wall_ms, to_wall_ms);
	if (excuse == EXCUSE_MAINTENANCE)
		until_wall_ms = registry_maintenance_until(
			c->registry, &registry_monitor(c->registry, &h->id)->m, to_wall_ms);
	until_wall_ms = MIN(until_wall_ms, now_wall_ms); /* a maintenance may be ended early */
	if (until_wall_ms == UNSET ||
		(job->excuse != EXCUSE_NONE && until_wall_ms <= job->excused_until_wall_ms))
		return false;
	job->excuse = (int)excuse;
	job->excused_until_wall_ms = until_wall_ms;
	return true;
}

static bool find_excuse(struct heartbeat *h, int64_t now_wall_ms)
{
	const struct heartbeat_job *job = &h->record.job;

	if (job->state == JOB_FAILED)
		return false;
	/* A run can end at any time, so its report is due throughout. */
	if (job->running && job->state != JOB_MISSING)
		return try_excuse(h, EXCUSE_OFFLINE, job->started_wall_ms,
			job->state == JOB_TOO_LONG ? job->failed_wall_ms : now_wall_ms);
	if (!job->owed)
		return false;
	int64_t due_wall_ms = job_due(job, &h->schedule);
	return due_wall_ms <= now_wall_ms &&
	       (try_excuse(h, EXCUSE_OFFLINE, due_wall_ms, due_wall_ms) ||
		       try_excuse(h, EXCUSE_MAINTENANCE, due_wall_ms, due_wall_ms));
}

bool failures_extend_excuse(struct heartbeat *h)
{
	int64_t until_wall_ms = h->record.job.excused_until_wall_ms;

	return until_wall_ms != UNSET &&
	       try_excuse(h, (enum job_excuse)h->record.job.excuse, until_wall_ms, until_wall_ms);
}

/* Returns whether the job has changed. */
static bool follow_excuse(struct heartbeat *h, int64_t now_wall_ms)
{
	struct heartbeat_job *job = &h->record.job;

	if (job->excuse == EXCUSE_NONE)
		return find_excuse(h, now_wall_ms);
	return job_is_excused(job) &&
	       job_fail_again(job, &h->schedule, job->failed_wall_ms, now_wall_ms);
}

/* A number that is equal for failures of the same kind and exit status. It is stored. */
static int64_t failure_of(const struct heartbeat_job *job)
{
	if (job->state <= JOB_UP)
		return UNSET;
	return job->state == JOB_FAILED && job->exit_status != UNSET
		       ? JOB_TOO_LONG + job->exit_status
		       : job->state;
}

/* Until when people know of the failures of H; UNSET: its alert is not acknowledged, so it
 * escalates by itself. */
static int64_t known_until_wall_ms(const struct heartbeat *h)
{
	const struct alerts *alerts = h->jobs->c->alerts;
	const char *case_id = alerts_case(alerts, ALERT_DOWN, &h->id);
	const struct alert *alert = case_id ? alerts_get(alerts, case_id) : NULL;

	if (!alert || alert->state != ALERT_ACKNOWLEDGED || alert->reason.unconfirmed)
		return UNSET;
	return MAX(alert->acknowledged.wall_ms, h->record.informed_wall_ms);
}

static bool is_update_due(const struct stored_job *r, int64_t known_wall_ms, int64_t now_wall_ms)
{
	return now_wall_ms - known_wall_ms >= SAME_FAILURE_MS ||
	       (failure_of(&r->job) != r->known_failure &&
		       now_wall_ms - r->informed_wall_ms >= OTHER_FAILURE_MS);
}

struct failure_review failures_review(struct heartbeat *h)
{
	struct stored_job *r = &h->record;
	int64_t now_wall_ms = clock_wall_ms(), known_wall_ms = known_until_wall_ms(h);
	struct failure_review out = {.changed = follow_excuse(h, now_wall_ms)};

	if (known_wall_ms != UNSET)
		out.changed |= job_fail_again(&r->job, &h->schedule,
			MAX(known_wall_ms, r->job.failed_wall_ms), now_wall_ms);
	if (known_wall_ms != UNSET && r->job.failed_wall_ms > known_wall_ms) {
		if (!is_update_due(r, known_wall_ms, now_wall_ms))
			return out;
		r->informed_wall_ms = now_wall_ms;
		out.changed = out.informs = true;
	}
	out.changed |= r->known_failure != failure_of(&r->job);
	r->known_failure = failure_of(&r->job);
	return out;
}
