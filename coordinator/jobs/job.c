// SPDX-License-Identifier: MIT
#include "coordinator/jobs/job.h"

#include "proto/base/clock.h"
#include "quorate/duration.h"
#include "quorate/sentence.h"

#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#define REPEATED_MS 120000

const char *const job_state_names[] = {"new", "up", "failed", "missing", "too_long", NULL};
const char *const job_excuse_names[] = {"none", "offline", "maintenance", "spent", NULL};

void job_init(struct heartbeat_job *job, int64_t now_wall_ms)
{
	*job = (struct heartbeat_job){.state = JOB_NEW,
		.since_wall_ms = now_wall_ms + JOB_NEW_MS,
		.started_wall_ms = UNSET,
		.first_started_wall_ms = UNSET,
		.ended_wall_ms = UNSET,
		.ran_ms = UNSET,
		.exit_status = UNSET,
		.failed_wall_ms = UNSET,
		.excused_until_wall_ms = UNSET,
		.postponed_wall_ms = UNSET};
}

/* From now on JOB waits for the first report that is due after SINCE_WALL_MS. */
static void await_next(struct heartbeat_job *job, int64_t since_wall_ms)
{
	job->running = job->owed = false;
	job->excuse = EXCUSE_NONE;
	job->since_wall_ms = since_wall_ms;
	job->first_started_wall_ms = job->postponed_wall_ms = job->excused_until_wall_ms = UNSET;
}

static int64_t running_since(const struct heartbeat_job *job)
{
	return job->first_started_wall_ms != UNSET ? job->first_started_wall_ms
						   : job->started_wall_ms;
}

/* A client repeats a report whose response was lost, or was a 503. */
static bool is_repeated(
	const struct heartbeat_job *job, bool well, int64_t exit_status, int64_t now_wall_ms)
{
	return !job->running && job->state == (well ? JOB_UP : JOB_FAILED) &&
	       job->exit_status == exit_status &&
	       now_wall_ms - (job->started_wall_ms + job->ran_ms) <= REPEATED_MS;
}

/*
 * The clock of a job's host may be fast, so a report shortly before a due time counts for that
 * time, unless it is nearer to the previous one. Returns the time after which the next report is
 * due.
 */
static int64_t reported_until(const struct schedule *s, int64_t now_wall_ms)
{
	int64_t due_wall_ms = schedule_next(s, now_wall_ms), lead_ms = due_wall_ms - now_wall_ms;

	if (s->every_ms > 0 || lead_ms > schedule_early_ms(s, due_wall_ms))
		return now_wall_ms;
	return schedule_next(s, now_wall_ms - lead_ms) == due_wall_ms ? due_wall_ms : now_wall_ms;
}

static void end(struct heartbeat_job *job, const struct schedule *s, bool well, int64_t exit_status,
	int64_t now_wall_ms)
{
	if (!is_repeated(job, well, exit_status, now_wall_ms))
		job->ran_ms = job->running ? now_wall_ms - job->started_wall_ms : UNSET;
	job->exit_status = exit_status;
	if (job->ran_ms < 0) /* the clock was put back */
		job->ran_ms = UNSET;
	job->ended_wall_ms = now_wall_ms;
	await_next(job, reported_until(s, now_wall_ms));
	job->state = well ? JOB_UP : JOB_FAILED;
	job->failed_wall_ms = well ? UNSET : now_wall_ms;
}

void job_take(struct heartbeat_job *job, const struct schedule *s, enum job_event event,
	int64_t exit_status, int64_t now_wall_ms)
{
	if (event == JOB_STARTED) {
		if (job->state <= JOB_UP && !job->running)
			job->excuse = EXCUSE_NONE;
		if (job->running)
			job->first_started_wall_ms = running_since(job);
		else
			job->postponed_wall_ms = UNSET;
		job->running = true;
		job->started_wall_ms = now_wall_ms;
		return;
	}
	end(job, s, event == JOB_SUCCEEDED || (event == JOB_EXITED && exit_status == 0),
		event == JOB_EXITED ? exit_status : UNSET, now_wall_ms);
}

int64_t job_due(const struct heartbeat_job *job, const struct schedule *s)
{
	return schedule_next(s, job->since_wall_ms);
}

static int64_t later(int64_t at_wall_ms, int64_t by_ms)
{
	return at_wall_ms > INT64_MAX - by_ms ? INT64_MAX : at_wall_ms + by_ms;
}

/* How long a job may run that has started. */
static int64_t run_time_ms(const struct heartbeat_job *job, const struct schedule *s)
{
	return s->run_time_ms != UNSET ? s->run_time_ms : schedule_grace_ms(s, job_due(job, s));
}

static bool has_alert(const struct heartbeat_job *job)
{
	return job->state != JOB_NEW && job->state != JOB_UP;
}

int64_t job_deadline(const struct heartbeat_job *job, const struct schedule *s)
{
	int64_t due_wall_ms, at_wall_ms;

	if (has_alert(job))
		return INT64_MAX;
	due_wall_ms = job_due(job, s);
	at_wall_ms = job->running ? later(running_since(job), run_time_ms(job, s))
				  : later(due_wall_ms, schedule_grace_ms(s, due_wall_ms));
	return job->postponed_wall_ms > at_wall_ms ? job->postponed_wall_ms : at_wall_ms;
}

/* When the end of JOB is due: by its schedule, or earlier, when its run time is over. */
static int64_t end_due(const struct heartbeat_job *job, const struct schedule *s)
{
	int64_t due_wall_ms = job_due(job, s),
		over_wall_ms =
			job->running ? later(running_since(job), run_time_ms(job, s)) : INT64_MAX;

	return over_wall_ms < due_wall_ms ? over_wall_ms : due_wall_ms;
}

int64_t job_next_change(const struct heartbeat_job *job, const struct schedule *s)
{
	return job->owed || has_alert(job) ? job_deadline(job, s) : end_due(job, s);
}

bool job_tick(struct heartbeat_job *job, const struct schedule *s, int64_t now_wall_ms)
{
	if (now_wall_ms < job_next_change(job, s))
		return false;
	job->owed = true;
	if (now_wall_ms >= job_deadline(job, s)) {
		job->state = job->running ? JOB_TOO_LONG : JOB_MISSING;
		job->failed_wall_ms = now_wall_ms;
	}
	return true;
}

/* Whether JOB has times that a correct clock cannot have given it by NOW_WALL_MS. */
static bool is_ahead(const struct heartbeat_job *job, const struct schedule *s, int64_t now_wall_ms)
{
	int64_t limit_wall_ms =
		later(now_wall_ms, schedule_early_ms(s, schedule_next(s, now_wall_ms)) +
					   schedule_grace_ms(s, job_due(job, s)));

	return job->since_wall_ms - (job->state == JOB_NEW ? JOB_NEW_MS : 0) > limit_wall_ms ||
	       job->postponed_wall_ms > limit_wall_ms ||
	       (job->running && running_since(job) > limit_wall_ms);
}

bool job_resume(struct heartbeat_job *job, const struct schedule *s, int64_t until_wall_ms)
{
	int64_t postponed_wall_ms;

	if (has_alert(job))
		return false;
	if (is_ahead(job, s, until_wall_ms)) {
		bool running = job->running;
		await_next(job, until_wall_ms + (job->state == JOB_NEW ? JOB_NEW_MS : 0));
		job->running = running;
		if (running)
			job->started_wall_ms = until_wall_ms;
		return true;
	}
	bool was_due_meanwhile = !job->owed && end_due(job, s) <= until_wall_ms,
	     is_excused = was_due_meanwhile || (job->owed && job->excuse == EXCUSE_OFFLINE);

	if (is_excused) {
		job->owed = true;
		job->excuse = EXCUSE_OFFLINE;
		job->excused_until_wall_ms = until_wall_ms;
	}
	postponed_wall_ms = later(until_wall_ms, schedule_grace_ms(s, job_due(job, s)));
	if (!was_due_meanwhile &&
		(job->postponed_wall_ms != UNSET || postponed_wall_ms <= job_deadline(job, s)))
		return is_excused;
	job->postponed_wall_ms = postponed_wall_ms;
	return true;
}

bool job_excuse(struct heartbeat_job *job, const struct schedule *s, int64_t until_wall_ms)
{
	int64_t due_wall_ms = job_due(job, s),
		first_wall_ms = due_wall_ms - schedule_early_ms(s, due_wall_ms);

	if (job_deadline(job, s) == INT64_MAX)
		return false;
	if (s->every_ms > 0) /* such jobs are as early as they are late */
		first_wall_ms = due_wall_ms - schedule_grace_ms(s, due_wall_ms);
	if (job->running)
		first_wall_ms = running_since(job);
	if (until_wall_ms <= first_wall_ms && !job->owed)
		return false;
	if (s->every_ms > 0 && !job->running && due_wall_ms > until_wall_ms)
		until_wall_ms = due_wall_ms;
	await_next(job, until_wall_ms);
	return true;
}

/* ---- further failures of a failing job */

/* Moves JOB on to the first unexcused report whose grace time ends after AFTER_WALL_MS, and returns
 * that end. */
static int64_t skip_missed(
	struct heartbeat_job *job, const struct schedule *s, int64_t after_wall_ms)
{
	int64_t grace_ms = schedule_grace_ms(s, job_due(job, s)),
		skip_ms = MAX(after_wall_ms - grace_ms, job->excused_until_wall_ms) -
			  job->since_wall_ms;

	if (skip_ms > 0)
		job->since_wall_ms += s->every_ms > 0 ? skip_ms - skip_ms % s->every_ms : skip_ms;
	for (;;) {
		int64_t due_wall_ms = job_due(job, s),
			at_wall_ms = later(due_wall_ms, schedule_grace_ms(s, due_wall_ms));
		if (at_wall_ms > after_wall_ms)
			return at_wall_ms;
		job->since_wall_ms = due_wall_ms;
	}
}

/* Gives JOB the state of its next failure after AFTER_WALL_MS, and returns the time of that
 * failure. */
static int64_t foresee(struct heartbeat_job *job, const struct schedule *s, int64_t after_wall_ms)
{
	int64_t run_ms;

	if (!has_alert(job))
		return INT64_MAX;
	if (job->state == JOB_FAILED && job->ended_wall_ms > after_wall_ms)
		return job->ended_wall_ms;
	run_ms = run_time_ms(job, s);
	if (job->running && later(job->started_wall_ms, run_ms) > after_wall_ms) {
		job->state = JOB_TOO_LONG;
		if (later(running_since(job), run_ms) > after_wall_ms)
			return later(running_since(job), run_ms);
		/* Only the last of the later starts is known. The schedule keeps repeated starts
		 * from putting the failure off. */
		int64_t due_wall_ms = schedule_next(s, after_wall_ms),
			latest_wall_ms = later(due_wall_ms, schedule_grace_ms(s, due_wall_ms));
		return later(job->started_wall_ms < latest_wall_ms ? job->started_wall_ms
								   : latest_wall_ms,
			run_ms);
	}
	/* A run that took too long does not fail a second time by being late. */
	if (job->running && job->started_wall_ms > job->since_wall_ms)
		job->since_wall_ms = reported_until(s, job->started_wall_ms);
	job->state = JOB_MISSING;
	return skip_missed(job, s, after_wall_ms);
}

int64_t job_next_failure(
	const struct heartbeat_job *job, const struct schedule *s, int64_t after_wall_ms)
{
	struct heartbeat_job copy = *job;

	return foresee(&copy, s, after_wall_ms);
}

bool job_fail_again(struct heartbeat_job *job, const struct schedule *s, int64_t after_wall_ms,
	int64_t now_wall_ms)
{
	if (now_wall_ms < job_next_failure(job, s, after_wall_ms))
		return false;
	(void)foresee(job, s, after_wall_ms);
	job->failed_wall_ms = now_wall_ms;
	job->excuse = EXCUSE_SPENT;
	return true;
}

bool job_is_excused(const struct heartbeat_job *job)
{
	return job->state > JOB_FAILED && job->failed_wall_ms != UNSET &&
	       (job->excuse == EXCUSE_OFFLINE || job->excuse == EXCUSE_MAINTENANCE);
}

/* ---- words */

static const char *span(int64_t ms, char text[DURATION_TEXT_SIZE])
{
	return duration_format(ms < 1000 ? ms : ms / 1000 * 1000, text);
}

static void ended_words(const struct heartbeat_job *job, char *text, size_t room)
{
	char ran[DURATION_TEXT_SIZE] = "", status[48] = "the job reported a failure";

	if (job->exit_status != UNSET)
		snprintf(status, sizeof(status), SAY_EXIT_STATUS, (int)job->exit_status);
	else if (job->state == JOB_UP)
		snprintf(status, sizeof(status), "the job reported success");
	if (job->ran_ms != UNSET)
		span(job->ran_ms, ran);
	snprintf(text, room, "%s%s%s", status, ran[0] ? SAY_AFTER : "", ran);
}

static void missing_words(
	const struct heartbeat_job *job, const struct schedule *s, char *text, size_t room)
{
	char due[TIME_TEXT_SIZE], last[TIME_TEXT_SIZE];

	time_format(job_due(job, s), due);
	if (job->ended_wall_ms == UNSET)
		snprintf(text, room, SAY_NEVER_REPORTED, due);
	else
		snprintf(
			text, room, SAY_REPORT_MISSING, due, time_format(job->ended_wall_ms, last));
}

const char *job_words(
	const struct heartbeat_job *job, const struct schedule *s, char *text, size_t room)
{
	char started[TIME_TEXT_SIZE], within[DURATION_TEXT_SIZE];

	switch (job->state) {
	case JOB_MISSING:
		missing_words(job, s, text, room);
		break;
	case JOB_TOO_LONG:
		snprintf(text, room, SAY_NOT_FINISHED, time_format(running_since(job), started),
			duration_format(run_time_ms(job, s), within));
		break;
	case JOB_NEW:
		snprintf(text, room, "the job has not reported its completion yet");
		break;
	default:
		ended_words(job, text, room);
	}
	if (job_is_excused(job))
		snprintf(text + strlen(text), room - strlen(text), SAY_EXCUSED,
			job->excuse == EXCUSE_OFFLINE ? SAY_WAS_OFFLINE : SAY_IN_MAINTENANCE);
	return text;
}
