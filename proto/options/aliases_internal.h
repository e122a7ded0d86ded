// SPDX-License-Identifier: MIT
/* Between aliases.c (types and targets), alias_options.c (options) and alias_targets.c. */
#ifndef QUORATE_PROTO_ALIASES_INTERNAL_H
#define QUORATE_PROTO_ALIASES_INTERNAL_H

#include "proto/options/aliases.h"
#include "proto/monitor/monitor.h"

struct aliases {
	enum aliases_of program;
	const struct cli_option *own, *common;
	bool has_unknown;        /* an option that nobody knows: args_parse() says what is near */
	bool wants_https;        /* "https HOST" */
	size_t n_targets;        /* that aliases_fix_target() has read */
	char *of_scheme;         /* the option that their schemes stand for: "--tls"; NULL: none */
	int kind;                /* enum check_kind that the words speak of; -1: they do not say */
	struct strings options;  /* translated, each with its value: "--record=MX" */
	struct strings operands; /* "", or what comes to stand for the check */
	struct strings words;    /* all, once they are complete */
	struct strings ignored;  /* foreign options and parts of targets without effect */
	char *warning;           /* about a name that resembles a target; NULL: none */
	char problem[320];       /* "": none */
};

/* Keeps the first problem. Returns -1. */
int aliases_fail(struct aliases *h, const char *format, ...) PRINTF_LIKE(2, 3);
/* Whether the option NAME is among the translated ones. */
bool aliases_has(const struct aliases *h, const char *name);

/* Translates the option at WORDS[0], of N. Returns how many words it took, or -1. */
int aliases_take_option(struct aliases *h, int n, char *const *words);

/* The type that WORD names, by our name or another's ("icmp", "mx"); -1: none. */
int aliases_find_kind(const char *word);
/* The same; what WORD says besides the type (the record of "mx") becomes an option. */
int aliases_take_kind(struct aliases *h, const char *word);
/* TARGET as H's kind of check takes it: a new text, or NULL after aliases_fail(). A part that the new text lacks
 * becomes an option, or is listed in IGNORED. */
char *aliases_fix_target(struct aliases *h, const char *target);
/* The kind that the scheme of TARGET names ("tcp://db:5432"); -1: there is none. */
int aliases_scheme_kind(const char *target);
/* The operand AT is no type: a sentence if it is nearly a URL, or a service. 0, or -1 after aliases_fail(). */
int aliases_refuse_word(struct aliases *h, size_t at);

#endif
