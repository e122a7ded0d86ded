// SPDX-License-Identifier: MIT
/* quorate person: what is stored about people. */
#include "cli/commands/cli.h"

const struct command person_commands[] = {
	{"person", "export", "NAME", 1, 1, .call = "GET /people/%s",
		.summary = "Print all data stored about a person, as JSON"},
	{"person", "forget", "NAME", 1, 1, .call = "DELETE /people/%s",
		.done = "%s is erased on this coordinator. Backups and the recipients of past messages still have the name.",
		.summary = "Replace a person's name with 'somebody' in all stored data"},
	{0},
};
