// SPDX-License-Identifier: MIT
/* The channels, groups, routes and rotas of an organization, which the API reads and writes as one
 * document. */
#ifndef QUORATE_CLI_RECEIVERS_H
#define QUORATE_CLI_RECEIVERS_H

#include "cli/commands/cli.h"

/* Fetches the document of ORGANIZATION (NULL: that of the API key, else "default"). Returns a new
 * reference, or NULL after printing an error. */
json_t *receivers_fetch(struct client *client, const char *organization);
/* The list of DOCUMENT that has the items of the kind NOUN, such as "route"; borrowed. */
json_t *receivers_list(const json_t *document, const char *noun);
/* Puts ITEM at the place of the one in LIST with its name, or at the end. */
void receivers_put(json_t *list, json_t *item);
/* Reports that DOCUMENT has no item NAME of the command's noun. Returns CLI_FAILED. */
int receivers_fail_missing(struct cli *cli, const json_t *document, const char *name);
/* Prints who is on call now and next, which the definition of a changed rota does not show. */
void receivers_note_on_call(struct cli *cli, const char *organization, const char *rota);
/* Tests the channel NAME. Returns as cli_call() does. */
json_t *channel_run_test(struct cli *cli, const char *name, bool quiet);
/* Prints the result of the test of a channel. */
void channel_print_test(struct cli *cli, const json_t *response);
/* Suggests a test of N new channels or people, by NOUN, of which NAME is the first. */
void receivers_note_test(
	struct cli *cli, const char *noun, const char *organization, const char *name, size_t n);

extern const struct cli_option receivers_options[];

#endif
