// SPDX-License-Identifier: MIT
/* A shell script that runs the job of a heartbeat, and reports its outcome. The command line prints
 * it, and the API returns it. */
#ifndef QUORATE_PROTO_JOB_SCRIPT_H
#define QUORATE_PROTO_JOB_SCRIPT_H

#include <jansson.h>
#include <stdio.h>

/* JOB: as GET /monitors/ID/heartbeat returns it. Returns -1, and prints nothing, if its address
 * cannot be quoted. */
int job_script_print(FILE *out, const json_t *job);
/* Whether TEXT needs no escaping between double quotes, in a shell and in a curl configuration
 * file. */
bool job_script_is_plain(const char *text);

#endif
