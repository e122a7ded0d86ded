// SPDX-License-Identifier: MIT
/* Completes the monitors of typed targets and lists with what only the coordinator knows. */
#ifndef QUORATE_CLI_TYPED_TARGET_H
#define QUORATE_CLI_TYPED_TARGET_H

#include "cli/commands/cli.h"

/* The organization that OPTIONS or the key select, which the caller frees. NULL: the coordinator
 * does not report it. */
char *typed_target_organization(struct client *client, const json_t *options);
/* Calls list_add_visitor_options() for each of MONITORS, which belong to one organization. Returns
 * an enum cli_exit. */
int typed_target_complete(struct cli *cli, json_t *monitors);

#endif
