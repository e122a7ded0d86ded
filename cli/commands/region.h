// SPDX-License-Identifier: MIT
/* What a new region means for the quorum. */
#ifndef QUORATE_CLI_REGION_H
#define QUORATE_CLI_REGION_H

#include "cli/commands/cli.h"

/* Explains the quorum of two if the shared probe that was just added is the first one of a second
 * REGION. */
void region_note_probe(struct cli *cli, const char *region);

#endif
