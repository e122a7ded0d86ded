// SPDX-License-Identifier: MIT
/*
 * Heartbeat monitors: a job reports its own start and end with a request to its own URL. No probe
 * checks it, so the coordinator is the only witness. Its observation becomes a result like that of
 * a probe, and goes to the verdicts and the store.
 *
 * A missing report counts only while reports could arrive. Reports are excused (job_resume()) if
 * they became due during a restart, while this machine was frozen, across a clock change, or while
 * most probes are silent at once. Reports that were already due before such a gap are not excused:
 * the store records each report that becomes due. failures.c has the cases in which a failure opens
 * an alert, but only informs.
 */
#ifndef QUORATE_JOBS_H
#define QUORATE_JOBS_H

#include "coordinator/coordinator.h"
#include "coordinator/jobs/job.h"

#include <jansson.h>

struct jobs;
/* COORDINATOR is borrowed, and must have its store, registry and verdicts already. Reads the store,
 * and so blocks. Returns NULL after logging why. */
MUST_CHECK struct jobs *jobs_new(struct coordinator *coordinator);
void jobs_free(struct jobs *jobs); /* before the verdicts */

/* A report that has arrived. */
struct job_report {
	const char *token; /* from the URL */
	enum job_event event;
	bool output_only;    /* nothing but its output is taken */
	int64_t exit_status; /* of JOB_EXITED */
	const char *output;  /* may be NULL */
	size_t output_bytes;
};
enum job_answer {
	JOB_TAKEN,
	JOB_UNKNOWN, /* no heartbeat has this URL */
	JOB_TOO_OFTEN
};
/* After JOB_TAKEN, DONE is called once, when the report is stored. While the disk is full, the
 * report counts all the same, and DONE gets STORE_DEGRADED. */
MUST_CHECK enum job_answer jobs_report(
	struct jobs *jobs, const struct job_report *report, store_done_fn done, void *arg);

/* Describes the heartbeat MONITOR, as a new reference; NULL: it is not a heartbeat. Its URL begins
 * with BASE_URL. */
json_t *jobs_describe(const struct jobs *jobs, const struct id *monitor, const char *base_url);
/* Gives the heartbeat MONITOR a new URL; DONE is as for jobs_report(). Returns -1 if it is not a
 * heartbeat. */
MUST_CHECK int jobs_renew(
	struct jobs *jobs, const struct id *monitor, store_done_fn done, void *arg);

#endif
