// SPDX-License-Identifier: MIT
/* The file of `quorate monitor add --list`. The coordinator parses it, and this prints how it was
 * interpreted. */
#ifndef QUORATE_CLI_LIST_FILE_H
#define QUORATE_CLI_LIST_FILE_H

#include "cli/commands/cli.h"

struct list_file {
	const char *name; /* for messages */
	json_t *parsed;   /* owned; the response of parseList */
};

/*
 * Reads PATH ("-": standard input), which is in CHARSET (may be NULL), and prints its columns,
 * skipped lines and errors. OPTIONS are the fields that the command line sets. Returns an enum
 * cli_exit; `parsed` has to be released in any case.
 */
int list_file_read(struct cli *cli, const char *path, const char *charset, const json_t *options,
	struct list_file *out);
/* Prints the line, the target and the columns' options of MONITOR, which was made from ITEM of
 * LIST. */
void list_file_print_row(
	struct cli *cli, const struct list_file *list, const json_t *item, const json_t *monitor);

#endif
