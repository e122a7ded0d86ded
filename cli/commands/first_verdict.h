// SPDX-License-Identifier: MIT
/* The first verdicts of monitors that were just created or changed. */
#ifndef QUORATE_CLI_FIRST_VERDICT_H
#define QUORATE_CLI_FIRST_VERDICT_H

#include "cli/commands/cli.h"

/*
 * Prints one line for each of MONITORS (documents of the API) as soon as it has a verdict, or after
 * a timeout. Paused monitors and heartbeats are skipped. Warns if no probe may check one of them.
 */
void first_verdicts_print(struct cli *cli, const json_t *monitors);
/* For scripts and edits: prints only failures and the notices about redirects, to standard error,
 * and waits only briefly for the first results. */
void first_verdicts_note(struct cli *cli, const json_t *monitors);
/* For apply: waits a few seconds for the first of MONITORS (objects with an "id"), and warns of
 * those that are down or cannot be checked. */
void first_verdicts_warn(struct cli *cli, const json_t *monitors);
/* Whether a change of the member PATH, such as "expect.status", can change the result. */
bool first_verdict_depends_on(const char *path);
/* Warns on standard error if EXPLANATION says that redirects end on another site, or lead through
 * plain HTTP. */
void first_verdict_warn_redirect(struct cli *cli, const json_t *explanation);

#endif
