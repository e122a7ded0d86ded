// SPDX-License-Identifier: MIT
/* What the store keeps of a heartbeat, beside its monitor. */
#ifndef QUORATE_JOBS_STORED_JOB_H
#define QUORATE_JOBS_STORED_JOB_H

#include "coordinator/jobs/job.h"
#include "proto/schema/schema.h"

/* 20 random bytes in hexadecimal. */
#define JOB_TOKEN_BYTES   20
#define JOB_TOKEN_SIZE    (2 * JOB_TOKEN_BYTES + 1)
#define OUTPUT_KEPT_BYTES 8192

struct stored_job {
	char *token; /* the secret part of its address */
	struct heartbeat_job job;
	/* The failure of which people know, and the last update about an acknowledged alert; UNSET:
	 * none. See failures.c. */
	int64_t known_failure, informed_wall_ms;
	char *output; /* the end of what the job has written, as it was reported last; NULL */
};
extern const struct schema stored_job_schema;

/* The end of the N bytes at DATA: valid UTF-8 without control characters, but for line ends and
 * tabs, and without blank lines around it. To be freed by the caller; NULL: there is nothing. */
char *output_keep(const char *data, size_t n);
/* The last lines of OUTPUT that have at most MAX bytes; of a longer line its end. */
const char *output_tail(const char *output, size_t max);

#endif
