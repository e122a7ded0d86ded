// SPDX-License-Identifier: MIT
/* The curl command with which a job reports to a coordinator that has a self-signed certificate. */
#ifndef QUORATE_CLI_JOB_CURL_H
#define QUORATE_CLI_JOB_CURL_H

#include "cli/commands/cli.h"

/* Prints the command to standard error, if curl cannot request the address of JOB without its
 * pins. */
void job_curl_note(struct cli *cli, const json_t *job);

#endif
