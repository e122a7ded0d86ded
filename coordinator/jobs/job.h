// SPDX-License-Identifier: MIT
/*
 * What a heartbeat knows of its job: when reports came, and what follows from the last one and from
 * the silence since. Pure: instants are values of the wall clock.
 *
 *   state     from       event
 *   --------  ---------  ------------------------------------------------------------------------
 *   NEW       -          no end of the job was ever reported
 *   UP        any        an end with success
 *   FAILED    any        an end with another status, or a failure without one
 *   MISSING   NEW, UP    a report was due, and the grace time is over
 *   TOO_LONG  NEW, UP    a start was reported, and the job has not ended within its time
 *
 * Only a success leads back to UP. A report that has become due is *owed*, and no restart forgives
 * it. One that becomes due while no coordinator can be reached may have been lost, and is excused:
 * job_resume(). While it is excused, or its alert is acknowledged or closed by hand, a failing job
 * can also become MISSING or TOO_LONG: job_fail_again().
 */
#ifndef QUORATE_JOBS_JOB_H
#define QUORATE_JOBS_JOB_H

#include "coordinator/jobs/schedule.h"

#include <stdint.h>

enum job_state : int { JOB_NEW, JOB_UP, JOB_FAILED, JOB_MISSING, JOB_TOO_LONG };
extern const char *const job_state_names[]; /* new up failed missing too_long */

/* Why the awaited report may be missing although the job works. SPENT: the job has failed again, so
 * nothing excuses it. */
enum job_excuse : int { EXCUSE_NONE, EXCUSE_OFFLINE, EXCUSE_MAINTENANCE, EXCUSE_SPENT };
extern const char *const job_excuse_names[];

/* A heartbeat that was registered a moment ago needs no report yet: its job has to be changed
 * first. */
#define JOB_NEW_MS INT64_C(3600000)

struct heartbeat_job {
	enum job_state state;
	int64_t since_wall_ms; /* the next report is the first one that is due after this */
	bool running;          /* a start was reported, and no end since */
	int64_t started_wall_ms, ended_wall_ms; /* the last ones that were reported; UNSET: none */
	/*
	 * The first of several starts since the last end. The run time counts from it, so that a
	 * job that dies in every run cannot put its alert off by starting again. UNSET: there was
	 * one at most.
	 */
	int64_t first_started_wall_ms;
	/* how long the job took that has ended last; UNSET: its start was not reported */
	int64_t ran_ms;
	int64_t exit_status;       /* of the job that has ended last; UNSET: it was not reported */
	bool owed;                 /* the next report has become due */
	int64_t postponed_wall_ms; /* the deadline that job_resume() has granted; UNSET: none */
	int64_t failed_wall_ms;    /* the latest failure that was noticed; UNSET: none */
	enum job_excuse excuse;
	int64_t excused_until_wall_ms; /* the excuse covers all reports due by then; UNSET: none */
};

enum job_event { JOB_STARTED, JOB_SUCCEEDED, JOB_ENDED_BADLY, JOB_EXITED };

void job_init(struct heartbeat_job *job, int64_t now_wall_ms);
/* EXIT_STATUS is that of JOB_EXITED. */
void job_take(struct heartbeat_job *job, const struct schedule *s, enum job_event event,
	int64_t exit_status, int64_t now_wall_ms);
/* When the next report is due; INT64_MAX: never. */
int64_t job_due(const struct heartbeat_job *job, const struct schedule *s);
/* When silence becomes an alert; INT64_MAX: there is one already. */
int64_t job_deadline(const struct heartbeat_job *job, const struct schedule *s);
/* When job_tick() will change JOB next; INT64_MAX: never. */
int64_t job_next_change(const struct heartbeat_job *job, const struct schedule *s);
/* Notes that time has passed while reports could arrive. Returns whether JOB has changed, as do the
 * next two functions. */
bool job_tick(struct heartbeat_job *job, const struct schedule *s, int64_t now_wall_ms);
/*
 * Reports may have been lost between the last job_tick() and UNTIL_WALL_MS. A report that became
 * due meanwhile is excused. Each report gets a grace time from UNTIL_WALL_MS on, but only once
 * after it was due, so that repeated restarts cannot suppress its alert. If the clock was put back,
 * or that of the previous coordinator was ahead, the wait begins again at UNTIL_WALL_MS.
 */
bool job_resume(struct heartbeat_job *job, const struct schedule *s, int64_t until_wall_ms);
/* The monitor was paused or had another schedule until UNTIL_WALL_MS. Forgives what was due before,
 * and a run that has not ended. */
bool job_excuse(struct heartbeat_job *job, const struct schedule *s, int64_t until_wall_ms);
/* When a failing JOB has failed again after AFTER_WALL_MS, or will unless it reports; INT64_MAX:
 * never, or it is not failing. No report is forgiven, since nothing suggests that the job works. */
int64_t job_next_failure(
	const struct heartbeat_job *job, const struct schedule *s, int64_t after_wall_ms);
/* Returns whether that time has come, and then gives JOB the state of that failure. */
bool job_fail_again(struct heartbeat_job *job, const struct schedule *s, int64_t after_wall_ms,
	int64_t now_wall_ms);
/* Whether JOB fails only by the lack of reports that have the same excuse. */
bool job_is_excused(const struct heartbeat_job *job);
/* Writes what is known, as a sentence without its end. Returns TEXT. */
const char *job_words(
	const struct heartbeat_job *job, const struct schedule *s, char *text, size_t room);

#endif
