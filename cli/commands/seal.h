// SPDX-License-Identifier: MIT
/* The output of `quorate report availability` about sealed months. */
#ifndef QUORATE_CLI_SEAL_H
#define QUORATE_CLI_SEAL_H

#include "cli/commands/cli.h"

extern const struct command seal_commands[];

/* Prints, below the table of the report LIST, which organizations have sealed the month, and the
 * corrections. */
void seal_print_corrections(struct cli *cli, const json_t *list);
/* For a format without room for corrections: notes on standard error that LIST has some. */
void seal_note_corrections(struct cli *cli, const json_t *list);

#endif
