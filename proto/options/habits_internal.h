// SPDX-License-Identifier: MIT
/* Between habits.c (types and targets), habit_options.c (options) and habit_targets.c. */
#ifndef QUORATE_PROTO_HABITS_INTERNAL_H
#define QUORATE_PROTO_HABITS_INTERNAL_H

#include "proto/options/habits.h"
#include "proto/monitor/monitor.h"

struct habits {
	enum habits_of program;
	const struct cli_option *own, *common;
	bool has_unknown;        /* an option that nobody knows: args_parse() says what is near */
	bool wants_https;        /* "https HOST" */
	size_t n_targets;        /* that habits_fix_target() has read */
	char *of_scheme;         /* the option that their schemes stand for: "--tls"; NULL: none */
	int kind;                /* enum check_kind that the words speak of; -1: they do not say */
	struct strings options;  /* translated, each with its value: "--record=MX" */
	struct strings operands; /* "", or what comes to stand for the check */
	struct strings words;    /* all, once they are complete */
	struct strings ignored;  /* foreign options and parts of targets without effect */
	char problem[320];       /* "": none */
};

/* Keeps the first problem. Returns -1. */
int habits_fail(struct habits *h, const char *format, ...) PRINTF_LIKE(2, 3);
/* Whether the option NAME is among the translated ones. */
bool habits_has(const struct habits *h, const char *name);

/* Translates the option at WORDS[0], of N. Returns how many words it took, or -1. */
int habits_take_option(struct habits *h, int n, char *const *words);

/* The type that WORD names, by our name or another's ("icmp", "mx"); -1: none. */
int habits_find_kind(const char *word);
/* The same; what WORD says besides the type (the record of "mx") becomes an option. */
int habits_take_kind(struct habits *h, const char *word);
/* TARGET as H's kind of check takes it: a new text, or NULL after habits_fail(). A part that the new text lacks
 * becomes an option, or is listed in IGNORED. */
char *habits_fix_target(struct habits *h, const char *target);
/* The kind that the scheme of TARGET names ("tcp://db:5432"); -1: there is none. */
int habits_scheme_kind(const char *target);
/* The operand AT is no type: a sentence if it is nearly a URL, or a service. 0, or -1 after habits_fail(). */
int habits_refuse_word(struct habits *h, size_t at);

#endif
