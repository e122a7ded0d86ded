// SPDX-License-Identifier: MIT
/* Between aliases.c (types and targets), alias_options.c (options) and alias_targets.c. */
#ifndef QUORATE_PROTO_ALIASES_INTERNAL_H
#define QUORATE_PROTO_ALIASES_INTERNAL_H

#include "proto/options/aliases.h"
#include "proto/monitor/monitor.h"

struct aliases {
	enum aliases_command program;
	const struct cli_option *own, *common;
	/* There is an unknown option, for which args_parse() suggests a similar one. */
	bool has_unknown;
	bool wants_https;       /* "https HOST" */
	size_t n_targets;       /* the number of targets that aliases_fix_target() has read */
	char *of_scheme;        /* the option that their schemes imply: "--tls"; NULL: none */
	int kind;               /* the enum check_kind that the arguments indicate; -1: unknown */
	struct strings options; /* translated, each with its value: "--record=MX" */
	/* The arguments that are not options: a name, a type and targets. */
	struct strings operands;
	struct strings words;   /* the translated command line, once it is complete */
	struct strings ignored; /* foreign options and parts of targets without effect */
	char *warning;          /* about a name that resembles a target; NULL: none */
	char problem[320];      /* "": none */
};

/* Keeps the first problem. Returns -1. */
int aliases_fail(struct aliases *h, const char *format, ...) PRINTF_LIKE(2, 3);
/* Whether the option NAME is among the translated ones. */
bool aliases_has(const struct aliases *h, const char *name);

/* Translates the option at WORDS[0], of N. Returns the number of words consumed, or -1. */
int aliases_translate_option(struct aliases *h, int n, char *const *words);

/* The type that WORD names, by our name or another's ("icmp", "mx"); -1: none. */
int aliases_find_kind(const char *word);
/* Like aliases_find_kind(), but also adds the option that WORD implies (the record type of
 * "mx"). */
int aliases_translate_kind(struct aliases *h, const char *word);
/* Converts TARGET to the syntax of H's check type. Returns a new string, or NULL after
 * aliases_fail(). A part that the new string lacks becomes an option, or is listed in IGNORED. */
char *aliases_fix_target(struct aliases *h, const char *target);
/* The kind that the scheme of TARGET names ("tcp://db:5432"); -1: there is none. */
int aliases_scheme_kind(const char *target);
/* For an operand AT that is not a type. Returns -1 after aliases_fail() if it is a mistyped URL or
 * a service name, and otherwise 0. */
int aliases_reject_operand(struct aliases *h, size_t at);

#endif
