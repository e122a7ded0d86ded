// SPDX-License-Identifier: MIT
/*
 * Regular expressions (PCRE2) with limits. A pattern, or a response crafted for it, could otherwise
 * need any amount of time and memory. Each search has a limit of steps, of memory and, whatever the
 * pattern is, of time. No other file uses PCRE2.
 *
 * The unit of a search in UTF-8 text is the character: "^..$" matches two of them. Other data, such
 * as the greeting of a binary protocol, is searched byte by byte ("\xff" is one byte). If the
 * pattern itself has characters beyond ASCII, bytes that are not UTF-8 match nothing, and \w, \d
 * and \b include such letters; otherwise they mean ASCII.
 */
#ifndef QUORATE_BASE_PATTERN_H
#define QUORATE_BASE_PATTERN_H

#include "quorate/attr.h"

#include <stddef.h>
#include <stdint.h>

#define PATTERN_WHY_SIZE  200
#define PATTERN_BUDGET_US 100000 /* processor time for all searches of one check */
/* The end of the message in a result after PATTERN_GAVE_UP. */
#define PATTERN_WITHIN_LIMITS "within the limits of regular expressions (100 ms, 4 MiB)"

struct pattern;

/* A match, in bytes from the beginning of the data. Both members of a group that took no part are
 * PATTERN_NO_SPAN. */
struct pattern_span {
	size_t from, to;
};
#define PATTERN_NO_SPAN SIZE_MAX

enum pattern_found {
	PATTERN_ABSENT,
	PATTERN_FOUND,
	PATTERN_GAVE_UP /* a limit was reached, so the result is unknown */
};

/* Returns NULL when TEXT is no regular expression. WHY then says what is wrong and where, as a part
 * of a sentence: "missing closing parenthesis at character 7, after 'a(b|c'". */
struct pattern *pattern_new(const char *text, char why[PATTERN_WHY_SIZE]);
void pattern_free(struct pattern *p);
/* The number of groups, without group 0, the whole match. */
size_t pattern_groups(const struct pattern *p);
/*
 * Searches N bytes at DATA, which may be NULL if N is 0. *LEFT_US is the remaining processor time.
 * The time used is subtracted; if none is left, the search gives up at once. SPANS receives N_SPANS
 * matches: first the whole one, then those of the groups; if the pattern has fewer groups, the
 * others are PATTERN_NO_SPAN. If no groups are asked for, a search that would backtrack for too
 * long is repeated in another way, which rarely gives up.
 */
enum pattern_found pattern_find(struct pattern *p, const void *data, size_t n, int64_t *left_us,
	struct pattern_span *spans, size_t n_spans);

/* A rule for fields of type char * (see struct field): accepts regular expressions only. *WHY is
 * valid until the next call. */
int pattern_check(const void *value, const char **why);

#endif
