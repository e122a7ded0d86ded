// SPDX-License-Identifier: MIT
/* The lines about a program that has not taken over all of its configuration file. */
#ifndef QUORATE_CLI_RELOAD_NOTES_H
#define QUORATE_CLI_RELOAD_NOTES_H

#include "cli/commands/cli.h"

/* PROGRAM is "coordinator" or "probe". NAME and RELOAD, the API's object, may be NULL. */
void reload_notes_print(
	struct cli *cli, const char *program, const char *name, const json_t *reload);

#endif
