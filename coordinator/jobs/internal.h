// SPDX-License-Identifier: MIT
/* Shared by the files of this folder. */
#ifndef QUORATE_JOBS_INTERNAL_H
#define QUORATE_JOBS_INTERNAL_H

#include "coordinator/jobs/jobs.h"
#include "coordinator/jobs/stored_job.h"
#include "coordinator/registry/registry.h"
#include "proto/base/loop.h"

#include <uthash.h>

/* A heartbeat with its job. jobs.c changes it. */
struct heartbeat {
	struct jobs *jobs;
	struct id id; /* of the monitor */
	struct stored_job record;
	struct schedule schedule;
	bool checked;            /* its monitor is not paused */
	struct timer timer;      /* says again what is known, or notices that a report is missing */
	int64_t excused_wall_ms; /* silence until then is no evidence, and was taken into account */
	int64_t revision;        /* of its monitor, for which silence was last excused */
	int64_t said_at_ms;      /* when the verdicts were last told */
	bool news;               /* something has happened that they were not told yet */
	/* The output has come since the last end, and so belongs to the next one. */
	bool fresh_output;
	/* When it may report as often at once as ever. Output has its own allowance, or much of it
	 * would displace the end. */
	int64_t allowance_full_ms, output_allowance_full_ms;
	UT_hash_handle hh, hh_token;
};

struct jobs {
	struct coordinator *c;
	struct heartbeat *all, *by_token;
	struct timer session; /* once a second: whether reports can arrive */
	/* Until when reports may have been lost; and the wall clock at the last look. */
	int64_t away_wall_ms, seen_wall_ms;
	bool blind;     /* the coordinator itself may have no network */
	struct id boot; /* of this run, for the numbers of results */
	int64_t sequence;
};

/* ---- failures.c */
struct failure_review {
	bool changed; /* the record has to be stored */
	bool informs; /* the recipients of the acknowledged alert get an update */
};
/* An excuse lasts as long as its loss of the connection or its maintenance. Returns whether the job
 * has changed. */
bool failures_extend_excuse(struct heartbeat *h);
/* Applies excuses and the acknowledgement of its alert to the job of H. */
struct failure_review failures_review(struct heartbeat *h);

/* ---- findings.c */
/* Tells the verdicts what is known of H. News are kept as a result. */
void finding_tell(struct heartbeat *h);

#endif
