// SPDX-License-Identifier: MIT
/*
 * Heartbeats: monitors whose job reports by itself when it begins and ends, with a request to an address of its own. No probe
 * looks, and the coordinator is the only witness: what it has seen is a result like that of a probe, and goes to the verdicts and
 * to the store.
 *
 * Silence is evidence only while reports could arrive. After a start, after this machine stood still or its clock was changed,
 * and while most probes are silent at once, what became due meanwhile is forgiven (job_resume()). What was due before is
 * not: the store learns of each report that becomes due.
 */
#ifndef QUORATE_JOBS_H
#define QUORATE_JOBS_H

#include "coordinator/coordinator.h"
#include "coordinator/jobs/job.h"

#include <jansson.h>

struct jobs;
/* COORDINATOR is borrowed, and must have its store, registry and verdicts already. Reads the store, and so blocks. Returns NULL
 * after logging why. */
MUST_CHECK struct jobs *jobs_new(struct coordinator *coordinator);
void jobs_free(struct jobs *jobs); /* before the verdicts */

/* A report that has arrived. */
struct job_report {
	const char *token; /* of the address */
	enum job_event event;
	bool output_only;    /* nothing but its output is taken */
	int64_t exit_status; /* of JOB_EXITED */
	const char *output;  /* may be NULL */
	size_t output_bytes;
};
enum job_answer {
	JOB_TAKEN,
	JOB_UNKNOWN, /* no heartbeat has this address */
	JOB_TOO_OFTEN
};
/* After JOB_TAKEN, DONE is called once, when the report is stored. While the disk is full, the report counts all the same, and
 * DONE gets STORE_DEGRADED. */
MUST_CHECK enum job_answer jobs_report(
	struct jobs *jobs, const struct job_report *report, store_done_fn done, void *arg);

/* Describes the heartbeat MONITOR, as a new reference; NULL: it is none. Its address begins with
 * BASE_URL. */
json_t *jobs_describe(const struct jobs *jobs, const struct id *monitor, const char *base_url);
/* Gives it another address; DONE as above. -1: it is no heartbeat. */
MUST_CHECK int jobs_renew(
	struct jobs *jobs, const struct id *monitor, store_done_fn done, void *arg);

#endif
