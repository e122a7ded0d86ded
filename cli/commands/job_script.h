// SPDX-License-Identifier: MIT
/* A shell script that runs the job of a heartbeat, and reports its outcome. */
#ifndef QUORATE_CLI_JOB_SCRIPT_H
#define QUORATE_CLI_JOB_SCRIPT_H

#include "cli/commands/cli.h"

#include <jansson.h>
#include <stdio.h>

/* JOB: as GET /monitors/ID/heartbeat returns it. Returns -1, and prints nothing, if its address
 * cannot be quoted. */
int job_script_print(FILE *out, const json_t *job);
/* Prints a curl command to standard error, if curl cannot request the address of JOB without its
 * pins. */
void job_script_note_curl(struct cli *cli, const json_t *job);

#endif
