// SPDX-License-Identifier: MIT
/* Shows the first results of monitors that were just created or changed. The coordinator waits for
 * them, and a failure to get them changes no exit status. */
#ifndef QUORATE_CLI_FIRST_RESULTS_H
#define QUORATE_CLI_FIRST_RESULTS_H

#include "cli/commands/cli.h"

// clang-format off
#define FIRST_RESULTS_NO_WAIT {"no-wait", 0, NULL, "do not wait for the first results of monitors"}
// clang-format on

/* Waits for MONITORS, documents of the API. Returns the response; NULL: there is none, as with
 * --no-wait. */
json_t *first_results_await(struct cli *cli, const json_t *monitors);
/* The same for a list of their ids, which may be NULL. */
json_t *first_results_await_ids(struct cli *cli, json_t *ids);
/* Prints the warnings in the first results of RESPONSE (may be NULL) to standard error. */
void first_results_warn(struct cli *cli, const json_t *response);
/* Prints a line for each result instead, also for those that are up. */
void first_results_print(struct cli *cli, const json_t *response);

#endif
