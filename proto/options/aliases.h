// SPDX-License-Identifier: MIT
/*
 * Accepts command lines in the style of other programs: curl, ping, dig, openssl s_client, the
 * monitoring plugins (check_http, check_tcp, check_ping, check_dns) and blackbox_exporter. Their
 * arguments are translated, or an error message says what to type instead.
 *
 *   check icmp HOST -c 3          check ping HOST --packets 3
 *   check mx example.com          check dns example.com --record MX
 *   check -kL https://HOST/       check https://HOST/ --no-verify --follow
 *
 * quorate's own arguments take precedence, so a valid command line keeps its meaning.
 */
#ifndef QUORATE_PROTO_ALIASES_H
#define QUORATE_PROTO_ALIASES_H

#include "proto/base/args.h"

struct aliases;

/* The command whose operands are parsed: [TYPE] TARGET… of `quorate-probe check`, or NAME of
 * `quorate monitor add`, where the target is an option (--http URL). */
enum aliases_command { ALIASES_OF_CHECK, ALIASES_OF_ADD };

/* Parses the N arguments in WORDS, without the program name. OWN and COMMON are the tables of
 * known options, as for args_parse(). */
struct aliases *aliases_new(enum aliases_command program, const struct cli_option *own,
	const struct cli_option *common, int n, char *const *words);
void aliases_free(struct aliases *h); /* accepts NULL */
/* Returns an error message that says what to type instead, or NULL if the arguments are usable. */
const char *aliases_problem(const struct aliases *h);
/* Prints warnings to ERR, prefixed with PROGRAM: for ignored options of other programs, for ignored
 * parts of a target, and for a name that was probably meant as a target. */
void aliases_warn(const struct aliases *h, const char *program, FILE *err);
/* Returns the translated arguments for args_parse(). They live as long as H. */
char *const *aliases_argv(const struct aliases *h, int *n);

#endif
