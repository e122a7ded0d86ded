// SPDX-License-Identifier: MIT
/*
 * PCRE2 can limit the number of steps, but it counts them anew for each position of the subject,
 * and one step may read the whole rest. That does not limit the time. Therefore a callout before
 * each item of the pattern checks the clock now and then; between two callouts at most one item
 * reads through the subject once. JIT compilation is not used, because it needs memory that is
 * writable and executable, which the systemd units forbid.
 */
#define PCRE2_CODE_UNIT_WIDTH 8
#include "proto/base/pattern.h"

#include "proto/base/clock.h"
#include "proto/base/i18n.h"
#include "proto/base/mem.h"
#include "proto/base/utf8.h"

#include <pcre2.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define MATCH_LIMIT          1000000 /* steps from one position */
#define HEAP_LIMIT_KIB       4096
#define NESTING_MAX          50
#define CLOCK_CHECK_INTERVAL 4096  /* characters of work between two readings of the clock */
#define CALLOUT_COST         16    /* of one callout, in characters */
#define SHOWN_MAX            24    /* bytes of the pattern that are shown before a mistake */
#define DFA_WORKSPACE        20000 /* integers for match_forward() */

struct pattern {
	char *text;
	/* The pattern, compiled for UTF-8 subjects. The one for other subjects is compiled when it
	 * is first needed, and NULL until then. */
	pcre2_code *code, *other_code;
	pcre2_match_context *context;
};

/* ---- compiling */

/* Converts the position AT from bytes to characters. */
static size_t count_characters(const char *text, size_t at)
{
	size_t n = 0;

	for (size_t i = 0; i < at && text[i] != '\0'; n++) {
		size_t length = utf8_length(text + i, strlen(text + i));
		i += length > 0 ? length : 1;
	}
	return n;
}

static void explain(const char *text, int error, size_t at, char why[PATTERN_WHY_SIZE])
{
	PCRE2_UCHAR words[128];
	size_t from = at > SHOWN_MAX ? at - SHOWN_MAX : 0;

	if (pcre2_get_error_message(error, words, sizeof(words)) < 0)
		words[0] = '\0';
	while (from > 0 && ((unsigned char)text[from] & 0xc0) == 0x80)
		from--; /* does not begin in the middle of a character */
	if (at == 0)
		snprintf(why, PATTERN_WHY_SIZE, "%s at its beginning", (char *)words);
	else
		snprintf(why, PATTERN_WHY_SIZE, "%s at character %zu, after '%s%.*s'",
			(char *)words, count_characters(text, at), from > 0 ? "…" : "",
			(int)(at - from), text + from);
	utf8_trim(why);
}

static bool is_ascii(const char *text)
{
	while (*text != '\0' && (unsigned char)*text < 0x80)
		text++;
	return *text == '\0';
}

/* In a pattern that has only ASCII, \w, \d and \b mean ASCII letters, too: "\bOK\b" must be found
 * in a Japanese sentence, where other letters are next to it. */
static uint32_t options_of(const char *text, bool utf8)
{
	if (is_ascii(text))
		return utf8 ? PCRE2_UTF : PCRE2_NEVER_UTF; /* NEVER_UTF: the subject is bytes */
	return PCRE2_UTF | PCRE2_UCP | (utf8 ? 0 : PCRE2_MATCH_INVALID_UTF);
}

static pcre2_code *compile(const char *text, uint32_t options, char why[PATTERN_WHY_SIZE])
{
	pcre2_compile_context *context = pcre2_compile_context_create(NULL);
	size_t at = 0;
	int error = 0;

	ensure(context != NULL);
	pcre2_set_parens_nest_limit(context, NESTING_MAX);
	pcre2_code *code = pcre2_compile((PCRE2_SPTR)text, PCRE2_ZERO_TERMINATED,
		options | PCRE2_AUTO_CALLOUT | PCRE2_NEVER_BACKSLASH_C, &error, &at, context);
	if (code == NULL)
		explain(text, error, at, why);
	pcre2_compile_context_free(context);
	return code;
}

struct pattern *pattern_new(const char *text, char why[PATTERN_WHY_SIZE])
{
	pcre2_code *code = compile(text, options_of(text, true), why);
	struct pattern *p;

	if (code == NULL)
		return NULL;
	p = mem_alloc(sizeof(*p));
	p->code = code;
	p->text = mem_strdup(text);
	p->context = pcre2_match_context_create(NULL);
	ensure(p->context != NULL);
	pcre2_set_match_limit(p->context, MATCH_LIMIT);
	pcre2_set_heap_limit(p->context, HEAP_LIMIT_KIB);
	return p;
}

void pattern_free(struct pattern *p)
{
	if (p == NULL)
		return;
	pcre2_match_context_free(p->context);
	pcre2_code_free(p->code);
	pcre2_code_free(p->other_code);
	free(p->text);
	free(p);
}

int pattern_check(const void *value, const char **why)
{
	static char sentence[PATTERN_WHY_SIZE + 64];
	char wrong[PATTERN_WHY_SIZE];
	struct pattern *p = pattern_new(*(char *const *)value, wrong);

	pattern_free(p);
	if (p != NULL)
		return 0;
	tr_format(sentence, sizeof(sentence), "a regular expression (PCRE2); here: %s", wrong);
	*why = sentence;
	return -1;
}

size_t pattern_groups(const struct pattern *p)
{
	uint32_t n = 0;

	(void)pcre2_pattern_info(p->code, PCRE2_INFO_CAPTURECOUNT, &n);
	return n;
}

/* ---- matching */

struct watch {
	int64_t spent_max_us; /* limit for clock_spent_us() */
	/* The processor time cannot be used up before this instant of the clock, which is cheaper
	 * to read. */
	int64_t next_check_at_us;
	size_t at, work; /* position in the subject, and the work since the clock was read last */
};

/* Ends the search when its CPU time is used up. Elapsed time alone does not show that: on a busy
 * machine it includes the time of other programs. */
static int on_callout(pcre2_callout_block *block, void *arg)
{
	struct watch *w = arg;
	size_t at = block->current_position;

	w->work += CALLOUT_COST + (at > w->at ? at - w->at : w->at - at);
	w->at = at;
	if (w->work < CLOCK_CHECK_INTERVAL)
		return 0;
	w->work = 0;
	if (clock_now_us() < w->next_check_at_us)
		return 0;
	int64_t left_us = w->spent_max_us - clock_spent_us();
	w->next_check_at_us = clock_now_us() + left_us;
	return left_us <= 0 ? PCRE2_ERROR_MATCHLIMIT : 0;
}

static void copy_spans(pcre2_match_data *data, size_t pairs, struct pattern_span *spans, size_t n)
{
	const PCRE2_SIZE *at = pcre2_get_ovector_pointer(data);

	for (size_t i = 0; i < n; i++) {
		bool known = i < pairs && at[2 * i] != PCRE2_UNSET;
		spans[i].from = known ? at[2 * i] : PATTERN_NO_SPAN;
		spans[i].to = known ? at[2 * i + 1] : PATTERN_NO_SPAN;
	}
}

static bool is_utf8_error(int rc)
{
	return rc <= PCRE2_ERROR_UTF8_ERR1 && rc >= PCRE2_ERROR_UTF8_ERR21;
}

static bool is_limit_error(int rc)
{
	return rc == PCRE2_ERROR_MATCHLIMIT || rc == PCRE2_ERROR_HEAPLIMIT;
}

/*
 * Searches without backtracking: it reads the subject once, and follows all possible matches at the
 * same time. That needs neither memory for each character nor much time where the usual search
 * would take for ever. But it cannot find groups, and of several matches with the same beginning it
 * finds the shortest.
 */
static int match_forward(struct pattern *p, const pcre2_code *code, PCRE2_SPTR subject, size_t n,
	pcre2_match_data *found)
{
	int *workspace = mem_resize(NULL, DFA_WORKSPACE, sizeof(*workspace));
	int rc = pcre2_dfa_match(code, subject, n, 0, PCRE2_DFA_SHORTEST, found, p->context,
		workspace, DFA_WORKSPACE);

	free(workspace);
	return rc == 0 ? 1 : rc; /* 0 means that there was no room for all matches */
}

/*
 * Returns the result of PCRE2, which also finds out whether the subject is UTF-8. FORWARD_UNTIL_US:
 * the limit for clock_spent_us() of a second search, without backtracking; 0: none, because groups
 * are needed.
 */
static int match(struct pattern *p, const void *data, size_t n, pcre2_match_data *found,
	struct watch *w, int64_t forward_until_us)
{
	char why[PATTERN_WHY_SIZE];
	PCRE2_SPTR subject = (PCRE2_SPTR)(n > 0 ? data : "");
	const pcre2_code *code = p->code;
	int rc = pcre2_match(code, subject, n, 0, 0, found, p->context);

	if (is_utf8_error(rc)) {
		if (p->other_code == NULL)
			p->other_code = compile(p->text, options_of(p->text, false), why);
		if (p->other_code == NULL)
			/* The pattern has characters above U+00FF, which no byte can match. */
			return PCRE2_ERROR_NOMATCH;
		code = p->other_code;
		rc = pcre2_match(code, subject, n, 0, 0, found, p->context);
	}
	if (!is_limit_error(rc) || forward_until_us == 0)
		return rc;
	w->spent_max_us = forward_until_us;
	w->next_check_at_us = 0;
	return match_forward(p, code, subject, n, found);
}

enum pattern_found pattern_find(struct pattern *p, const void *data, size_t n, int64_t *left_us,
	struct pattern_span *spans, size_t n_spans)
{
	int64_t began_us = clock_spent_us();
	bool whole = n_spans <= 1 || pattern_groups(p) == 0;
	/* A search with backtracking may use half of the time, so that the other one has a chance
	 * on a slow machine, too. */
	int64_t first_us = whole ? *left_us / 2 : *left_us;
	struct watch w = {
		.spent_max_us = began_us + first_us, .next_check_at_us = clock_now_us() + first_us};

	/* The match data is not kept for the next search, because it holds all memory that its last
	 * match needed. */
	pcre2_match_data *found = pcre2_match_data_create_from_pattern(p->code, NULL);
	ensure(found != NULL);
	copy_spans(found, 0, spans, n_spans);
	pcre2_set_callout(p->context, on_callout, &w);
	int rc = *left_us <= 0 ? PCRE2_ERROR_MATCHLIMIT
			       : match(p, data, n, found, &w, whole ? began_us + *left_us : 0);
	if (rc > 0)
		copy_spans(found, (size_t)rc, spans, n_spans);
	pcre2_match_data_free(found);
	*left_us -= clock_spent_us() - began_us;
	if (rc == PCRE2_ERROR_NOMATCH)
		return PATTERN_ABSENT;
	return rc > 0 ? PATTERN_FOUND : PATTERN_GAVE_UP;
}
