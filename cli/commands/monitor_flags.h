// SPDX-License-Identifier: MIT
/* The options of `quorate monitor add` and `set`: which member of a monitor each one sets, their
 * errors and their help. Nothing here contacts the coordinator. */
#ifndef QUORATE_CLI_MONITOR_FLAGS_H
#define QUORATE_CLI_MONITOR_FLAGS_H

#include "cli/commands/cli.h"

extern struct cli_option monitor_set_options[]; /* filled by monitor_add_prepare() */

/* Adds the members that ARGS set to MONITOR. Returns an enum cli_exit. */
int monitor_flags_read(struct cli *cli, const struct args *args, json_t *monitor);
/* Prints a note if TYPED, which has no scheme, has become a TARGET without TLS. TARGET may be
 * NULL. */
void monitor_flags_note_scheme(struct cli *cli, const char *typed, const char *target);
/* The target of MONITOR in the short form, borrowed; NULL: it has none. */
const char *monitor_flags_target(const json_t *monitor);
/* Applies the members from options to MONITOR, which has its target in the short or the long
 * form. */
void monitor_flags_overlay(json_t *monitor, json_t *options);
/* Decodes IN as the coordinator will. Returns 0, or -1 after printing the problems. */
int monitor_flags_check(struct cli *cli, const struct args *args, const json_t *in);
/* Prints a problem with the member PATH ("regions[0]" belongs to "regions") as one of the option
 * that has set it. */
void monitor_flags_print_problem(
	struct cli *cli, const struct args *args, const char *path, const char *message);

/* For `print_options` of the two commands. */
void monitor_flags_print_help(FILE *out, const struct args *args);
void monitor_flags_print_set_help(FILE *out, const struct args *args);

#endif
