// SPDX-License-Identifier: MIT
/* Every command that removes probes names the monitors that depend on them. */
#ifndef QUORATE_CLI_PROBE_LOSSES_H
#define QUORATE_CLI_PROBE_LOSSES_H

#include "cli/commands/cli.h"

/* Prints the losses in OBJECT, a probe or an enrolment key. WHEN begins each sentence. */
void probe_losses_note(struct cli *cli, const char *when, const json_t *object);
/* Runs the current command, a plain DELETE. Its response has no body, so the losses are fetched
 * from PATH first. Frees PATH. */
int probe_losses_remove(struct cli *cli, char *path);

#endif
