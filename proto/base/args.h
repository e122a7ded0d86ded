// SPDX-License-Identifier: MIT
/* Splits the words of a command line into options and operands. Options may appear anywhere among
 * the operands, until "--". */
#ifndef QUORATE_BASE_ARGS_H
#define QUORATE_BASE_ARGS_H

#include "quorate/attr.h"

#include <stddef.h>
#include <stdio.h>

struct cli_option {
	const char *name; /* long form without the dashes; NULL ends a table */
	char letter;      /* short form; 0: none */
	/* Name of the value, for the help ("URL"). NULL: the option is a switch. In brackets
	 * ("[N]") the value may be left out, and must be a number or follow after "=". */
	const char *value;
	const char *help; /* says "may be repeated" if every occurrence counts */
};

#define ARGS_MAX 256

/* All pointers point into argv and the tables. */
struct args {
	const char *operand[ARGS_MAX];
	int n_operands;
	struct {
		const struct cli_option *option;
		const char *value; /* NULL: a switch */
	} given[ARGS_MAX];
	int n_given;
	/* ARGS_MAX flags, or NULL. The functions below set the flag of each item of `given` that they
	 * return, so that a program can find the options that it has ignored. */
	bool *was_read;
};

/*
 * Adds the N words of ARGV, which begins after the program's name, to ARGS. OWN (may be NULL) and
 * COMMON are tables of options. With STOP_AT_OPERAND it stops before the first operand. Returns the
 * number of words read, or -1 with a static error message in *WHY.
 */
MUST_CHECK int args_parse(struct args *args, const struct cli_option *own,
	const struct cli_option *common, int n, char *const *argv, bool stop_at_operand,
	const char **why);
struct option;
/* For getopt_long() when it has rejected WORD: prints the option with the most similar name, if
 * there is one. */
void args_suggest(FILE *err, const char *word, const struct option *options);
/* Finds the option whose name is the first N bytes of NAME, in either table (both may be NULL).
 * NULL: there is none. */
const struct cli_option *args_find(
	const struct cli_option *own, const struct cli_option *common, const char *name, size_t n);
/* Finds an option by its letter. */
const struct cli_option *args_find_letter(
	const struct cli_option *own, const struct cli_option *common, char letter);
/* Prints the table as help text. */
void args_help(FILE *out, const struct cli_option *options);
/* Whether the option NAME was given. This marks a switch as read, but not an option with a
 * value, since the value is still unused. */
bool args_has(const struct args *args, const char *name);
/* The last value given for NAME; NULL: not given. */
const char *args_value(const struct args *args, const char *name);
/* Returns the I-th value (from 0) given for NAME, or NULL if there are fewer. */
const char *args_nth(const struct args *args, const char *name, int i);
/* Like args_value(), but does not count as reading. */
const char *args_peek(const struct args *args, const char *name);
/* Returns an option that was given and not read, which then counts as read; NULL: none is left. */
const struct cli_option *args_next_unread(const struct args *args);
/* Removes one value that a later, different one replaces, and returns its option; NULL: none is
 * left. An option that may be repeated has such a value only if it sets the same NAME twice. */
const struct cli_option *args_drop_overridden(struct args *args);
#define ARGS_OVERRIDDEN "--%s is given more than once; the earlier value has no effect"
/* For getopt_long(): sets *VALUE to that of option NAME, and warns if it replaces another one. */
void args_set_once(const char *program, const char *name, const char **value, const char *given);

#endif
