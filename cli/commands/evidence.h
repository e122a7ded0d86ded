// SPDX-License-Identifier: MIT
/* Parts of the pages about alerts and monitors: lines with labels, votes, and what probes found. */
#ifndef QUORATE_CLI_EVIDENCE_H
#define QUORATE_CLI_EVIDENCE_H

#include "cli/commands/cli.h"
#include "proto/base/text.h"

/* Prints "label      TEXT", wrapped. Prints nothing when TEXT is NULL or empty. */
void evidence_line(struct cli *cli, const char *label, const char *text);
/* Warns on standard error if EXPLANATION has a notice about its redirects. */
void evidence_warn_of_redirect(struct cli *cli, const json_t *explanation);
void evidence_printf(struct cli *cli, const char *label, const char *format, ...) PRINTF_LIKE(3, 4);
/* Prints the members of an object as "name: value", one on each line. */
void evidence_members(struct cli *cli, const char *label, const json_t *object);
/* Prints a list of texts, or of objects with a name, one on each line. */
void evidence_list(struct cli *cli, const char *label, const json_t *list);
/* Prints the "quorum" of an alert in words. */
void evidence_print_quorum(struct cli *cli, const json_t *quorum);
/* Prints the "observed" of an alert: address, status, headers, certificate, redirects, excerpt. */
void evidence_print_observed(struct cli *cli, const json_t *observed);
/* What changed before ALERT and, while it is open, which regions see its outage. */
void evidence_print_diagnosis(struct cli *cli, const json_t *alert);
/* The paths to the target, side by side: first from the probes that fail. */
void evidence_print_paths(struct cli *cli, const json_t *paths);
/* Prints votes as a table with their age and fate. */
void evidence_print_votes(struct cli *cli, const json_t *votes);
/* Prints alerts as a table. */
void evidence_alerts(struct cli *cli, const json_t *alerts);
/* The reason of ALERT as the coordinator words it for people, or else FALLBACK. */
const char *alert_reason_text(const json_t *alert, const char *fallback);
/* Writes for how long the cause of an alert has lasted. Returns TEXT. */
char *alert_lasted(const json_t *alert, char text[TEXT_SIZE]);

/* The target to print beside the name of MONITOR. NULL if it has none, and on a terminal if the name
 * is that URL. */
const char *evidence_target(struct cli *cli, const json_t *monitor);

#endif
