// SPDX-License-Identifier: MIT
/* The channels, groups, routes and rotas of an organization, which the API gives and takes as one document. */
#ifndef QUORATE_CLI_RECEIVERS_H
#define QUORATE_CLI_RECEIVERS_H

#include "cli/commands/cli.h"
#include "proto/monitor/files.h"

/*
 * Brings the receivers of FILES to the coordinator. Those that it has under other names stay. With DRY_RUN nothing is changed. What
 * is refused is printed with its place. QUIET: nothing else is printed.
 */
int receivers_apply(
	struct cli *cli, struct client *client, struct files *files, bool dry_run, bool quiet);
/* The same for the objectives of FILES: in objective.c. */
int objectives_apply(
	struct cli *cli, struct client *client, struct files *files, bool dry_run, bool quiet);

#endif
