// SPDX-License-Identifier: MIT
/* Lists the types of channels, and the keys of channels, routes and rotas. */
#ifndef QUORATE_CLI_RECEIVERS_HELP_H
#define QUORATE_CLI_RECEIVERS_HELP_H

#include "cli/commands/cli.h"

struct receivers_key {
	const char *of; /* "channel", "route", "rota", or a type of channel */
	bool is_of_type;
	const char *name, *value, *help;
};

/* The keys with the same `of` are adjacent. The last row is empty. */
extern const struct receivers_key receivers_keys[];

/* For `print_options` of the three `add` commands. */
void receivers_help_print_channel(FILE *out, const struct args *args);
void receivers_help_print_route(FILE *out, const struct args *args);
void receivers_help_print_rota(FILE *out, const struct args *args);

#endif
