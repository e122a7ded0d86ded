// SPDX-License-Identifier: MIT
#include "cli/commands/receivers_help.h"

#include "cli/commands/receivers.h"
#include "proto/base/text.h"

#include <string.h>

/* As in the lists of options. */
#define COLUMNS 96
#define INDENT  34

static void print_keys(FILE *out, const char *of)
{
	for (const struct receivers_key *k = receivers_keys; k->of; k++) {
		if (!text_same(k->of, of))
			continue;
		int column = fprintf(out, "  %s=%s", k->name, k->value);

		if (column >= INDENT) {
			fputc('\n', out);
			column = 0;
		}
		fprintf(out, "%*s", INDENT - column, "");
		text_print_wrapped(out, k->help, COLUMNS - INDENT, INDENT);
		fputc('\n', out);
	}
}

static void print_keys_and_options(FILE *out, const char *heading, const char *of)
{
	fprintf(out, "\n%s\n", heading);
	print_keys(out, of);
	fputs("\nOptions\n", out);
	args_help(out, receivers_options);
}

/* A channel has the type whose name is one of its keys. */
static bool is_type(const struct receivers_key *k)
{
	return k->is_of_type && text_same(k->name, k->of);
}

/* The type that ARGS name as TYPE or TYPE=VALUE, or NULL. The search begins at the end, because the
 * channel's name may be that of another type. */
static const char *named_type(const struct args *args)
{
	for (int i = args->n_operands - 1; i >= 0; i--) {
		size_t n = strcspn(args->operand[i], "=");

		for (const struct receivers_key *k = receivers_keys; k->of; k++)
			if (is_type(k) && strlen(k->of) == n &&
				strncmp(k->of, args->operand[i], n) == 0)
				return k->of;
	}
	return NULL;
}

static void print_types(FILE *out)
{
	int column = 0;

	fputs("\nTypes; 'quorate channel add TYPE --help' describes the keys of one type\n ", out);
	for (const struct receivers_key *k = receivers_keys; k->of; k++) {
		if (!is_type(k))
			continue;
		if (column + (int)strlen(k->of) > COLUMNS - 2) {
			fputs("\n ", out);
			column = 0;
		}
		column += fprintf(out, " %s", k->of);
	}
	fputc('\n', out);
}

void receivers_help_print_channel(FILE *out, const struct args *args)
{
	const char *type = named_type(args);

	if (type) {
		fprintf(out, "\nKeys of %s, besides those in 'quorate channel add --help'\n", type);
		print_keys(out, type);
		return;
	}
	print_types(out);
	print_keys_and_options(out, "Keys of all types", "channel");
}

void receivers_help_print_route(FILE *out, const struct args *args UNUSED)
{
	print_keys_and_options(out, "Keys", "route");
}

void receivers_help_print_rota(FILE *out, const struct args *args UNUSED)
{
	print_keys_and_options(out, "Keys", "rota");
}
