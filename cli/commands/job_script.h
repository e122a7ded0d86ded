// SPDX-License-Identifier: MIT
/* A shell script that runs the job of a heartbeat, and reports what becomes of it. */
#ifndef QUORATE_CLI_JOB_SCRIPT_H
#define QUORATE_CLI_JOB_SCRIPT_H

#include <jansson.h>
#include <stdio.h>

/* JOB: as GET /monitors/ID/heartbeat returns it. Returns -1, and prints nothing, if its address cannot be quoted. */
int job_script_print(FILE *out, const json_t *job);

#endif
