// SPDX-License-Identifier: MIT
/* Compares the body with what the monitor expects. All patterns together have one time limit. */
#include "probe/http/http_body.h"

#include "probe/engine/difference.h"
#include "probe/http/http_json.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/pattern.h"
#include "proto/base/utf8.h"
#include "quorate/sentence.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define SHOWN_MAX    80
#define NUMBER_BYTES 64 /* length of a number as text */
/* Processor time for the rules of expect.json, each of which may decode a huge string while other
 * checks wait. */
#define JSON_BUDGET_US 1000000

/* ---- texts and patterns */

struct body_evaluation {
	const struct http_body *b;
	const char *text; /* the body as UTF-8 */
	size_t n;
	uint32_t found;        /* see http_search_found() */
	int64_t left_us;       /* for patterns */
	int64_t json_until_us; /* limit of clock_spent_us() */
	bool needs_rest;       /* the verdict depends on the part of the body that was not read */
	char *detail;
	/* The values of the JSON rules, and then that of expect.value. */
	struct http_json_value json[HTTP_JSON_POINTERS_MAX];
};

PRINTF_LIKE(3, 4)
static enum reason report_failure(
	struct body_evaluation *j, enum reason reason, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	vsnprintf(j->detail, RESULT_DETAIL_MAX_BYTES, format, args);
	va_end(args);
	return reason;
}

/* Reports that a body was only read in part, and that RULE cannot be decided without the rest. */
static enum reason needs_rest(struct body_evaluation *j, const char *rule)
{
	char limit[HTTP_BODY_LIMIT_SIZE];

	j->needs_rest = true;
	return report_failure(j, REASON_INTERNAL_LIMIT, "\"%.*s\" needs all of the body: %s",
		SHOWN_MAX, rule, http_body_limit(j->b, limit));
}

static bool was_found(const struct body_evaluation *j, size_t bit)
{
	return (j->found >> bit & 1) != 0;
}

static enum reason evaluate_strings(struct body_evaluation *j)
{
	const struct expect *e = j->b->expect;
	const char *open =
		j->b->cut && e->body_not_contains.n > 0 ? e->body_not_contains.item[0] : NULL;

	for (size_t i = 0; i < e->body_contains.n; i++) {
		const char *wanted = e->body_contains.item[i];

		if (was_found(j, i) || *wanted == '\0')
			continue;
		if (!j->b->cut)
			return report_failure(j, REASON_CONTENT_MISSING,
				SAY_BODY SAY_LACKS " \"%.*s\"", j->b->bytes, SHOWN_MAX, wanted);
		open = wanted;
	}
	for (size_t i = 0; i < e->body_not_contains.n; i++)
		if (was_found(j, PATTERNS_MAX + i))
			return report_failure(j, REASON_CONTENT_UNWANTED,
				SAY_BODY SAY_HAS " \"%.*s\"", j->b->bytes, SHOWN_MAX,
				e->body_not_contains.item[i]);
	return open != NULL ? needs_rest(j, open) : REASON_OK;
}

/* Whether a result is valid although the body may have been read in part. A match in the middle is,
 * but not one at the end, because the rest could have changed it. */
static bool is_decided(
	const struct body_evaluation *j, enum pattern_found found, const struct pattern_span *span)
{
	return !j->b->cut || (found == PATTERN_FOUND && span->to < j->n);
}

/* SPANS and N_SPANS are as in pattern_find(). */
static enum pattern_found find(struct body_evaluation *j, const char *regex, const char *data,
	size_t n, struct pattern_span *spans, size_t n_spans)
{
	char why[PATTERN_WHY_SIZE];
	struct pattern *p = pattern_new(regex, why);
	enum pattern_found found;

	if (p == NULL) /* cannot happen, since the schema has checked the pattern */
		return PATTERN_GAVE_UP;
	found = pattern_find(p, data, n, &j->left_us, spans, n_spans);
	pattern_free(p);
	return found;
}

static enum reason report_regex_limit(struct body_evaluation *j, const char *regex)
{
	return report_failure(j, REASON_INTERNAL_LIMIT,
		"the body (%zu bytes) could not be searched for \"%.*s\" " PATTERN_WITHIN_LIMITS,
		j->b->bytes, SHOWN_MAX, regex);
}

static enum reason evaluate_regex(struct body_evaluation *j, const char *regex, bool wanted)
{
	struct pattern_span span;
	enum pattern_found found = find(j, regex, j->text, j->n, &span, 1);

	if (found == PATTERN_GAVE_UP)
		return report_regex_limit(j, regex);
	if (!is_decided(j, found, &span))
		return needs_rest(j, regex);
	if ((found == PATTERN_FOUND) == wanted)
		return REASON_OK;
	if (wanted)
		return report_failure(j, REASON_CONTENT_MISSING,
			"nothing in the body (%zu bytes) matches \"%.*s\"", j->b->bytes, SHOWN_MAX,
			regex);
	size_t n = span.to - span.from;
	return report_failure(j, REASON_CONTENT_UNWANTED, "\"%.*s\" in the body matches \"%.*s\"",
		(int)(n < SHOWN_MAX ? n : SHOWN_MAX), j->text + span.from, SHOWN_MAX, regex);
}

static enum reason evaluate_regexes(struct body_evaluation *j)
{
	const struct expect *e = j->b->expect;
	enum reason reason = REASON_OK;

	for (size_t i = 0; reason == REASON_OK && i < e->body_regex.n; i++)
		reason = evaluate_regex(j, e->body_regex.item[i], true);
	for (size_t i = 0; reason == REASON_OK && i < e->body_not_regex.n; i++)
		reason = evaluate_regex(j, e->body_not_regex.item[i], false);
	return reason;
}

/* ---- JSON values */

/* The pointer "" means the whole document. */
static const char *shown(const char *pointer)
{
	return *pointer != '\0' ? pointer : "the whole";
}

static bool same_scalar(const json_t *a, const json_t *b)
{
	if (json_is_integer(a) && json_is_integer(b))
		return json_integer_value(a) == json_integer_value(b);
	if (json_is_number(a) && json_is_number(b))
		return json_number_value(a) == json_number_value(b);
	return json_equal(a, b);
}

static bool is_number(const struct http_json_value *found)
{
	return strchr("-0123456789", *found->text) != NULL;
}

/* Whether a value is as expected. SEEN is NULL for a number that jansson cannot represent. Such a
 * number can only be expected as a text with the same digits. */
static bool is_same(const struct http_json_value *found, const json_t *seen, const json_t *value)
{
	return seen != NULL ? same_scalar(seen, value)
			    : is_number(found) && json_string_length(value) == found->size_bytes &&
				      memcmp(json_string_value(value), found->text,
					      found->size_bytes) == 0;
}

/* WANTED is a scalar, or in a journey a list of the spellings of a saved value. */
static bool equals(const struct http_json_value *found, const json_t *seen, const char *wanted)
{
	json_t *value = json_loads(wanted, JSON_DECODE_ANY, NULL);
	bool same = !json_is_array(value) && is_same(found, seen, value);

	for (size_t i = 0; i < json_array_size(value); i++)
		same |= is_same(found, seen, json_array_get(value, i));
	json_decref(value);
	return same;
}

/* Reads N bytes at TEXT as a number, with or without blanks around it; NAN: it is none. */
static double number_of(const char *text, size_t n)
{
	char copy[NUMBER_BYTES + 1], *end;

	while (n > 0 && strchr(" \t\r\n", *text) != NULL)
		text++, n--;
	while (n > 0 && strchr(" \t\r\n", text[n - 1]) != NULL)
		n--;
	if (n == 0 || n > NUMBER_BYTES || strspn(text, "+-.eE0123456789") < n)
		return NAN;
	memcpy(copy, text, n);
	copy[n] = '\0';
	double number = strtod(copy, &end);
	return *end == '\0' && isfinite(number) ? number : NAN;
}

/* Returns the value as a number; NAN: it is none. RFC 8259 has no limit for numbers, and unsigned
 * counters of 64 bits are common. */
static double number_value(const struct http_json_value *found, const json_t *seen)
{
	if (json_is_string(seen)) /* APIs write prices as strings, to keep them exact */
		return number_of(json_string_value(seen), json_string_length(seen));
	if (json_is_number(seen) || !is_number(found))
		return json_is_number(seen) ? json_number_value(seen) : NAN;
	char *digits = mem_strndup(found->text, found->size_bytes);
	double value = strtod(digits, NULL);
	free(digits);
	return value;
}

static enum reason evaluate_json_pattern(struct body_evaluation *j, const struct json_rule *r,
	const struct http_json_value *found, const json_t *seen)
{
	bool text = json_is_string(seen);
	enum pattern_found match = find(j, r->matches, text ? json_string_value(seen) : found->text,
		text ? json_string_length(seen) : found->size_bytes, NULL, 0);

	if (match == PATTERN_GAVE_UP)
		return report_regex_limit(j, r->matches);
	if (match == PATTERN_FOUND)
		return REASON_OK;
	return report_failure(j, REASON_CONTENT_JSON, "%s is %.*s, which does not match \"%.*s\"",
		shown(r->pointer),
		(int)(found->size_bytes < SHOWN_MAX ? found->size_bytes : SHOWN_MAX), found->text,
		SHOWN_MAX, r->matches);
}

/* Compares the strings themselves, because JSON has several spellings for a character. */
static bool differs_far(const json_t *seen, const char *expected, char place[DIFFERENCE_SIZE])
{
	json_t *wanted = json_loads(expected, JSON_DECODE_ANY, NULL);
	bool far = json_is_string(seen) && json_is_string(wanted) &&
		   difference_is_far(json_string_value(seen), json_string_length(seen),
			   json_string_value(wanted), place);

	json_decref(wanted);
	return far;
}

static enum reason evaluate_json_value(struct body_evaluation *j, const struct json_rule *r,
	const struct http_json_value *found, const json_t *seen)
{
	int n = (int)(found->size_bytes < SHOWN_MAX ? found->size_bytes : SHOWN_MAX);
	double number = number_value(found, seen);
	char place[DIFFERENCE_SIZE];

	if (!r->exists)
		return report_failure(j, REASON_CONTENT_JSON,
			"%s is present (%.*s) and must not be", shown(r->pointer), n, found->text);
	if (r->equals != NULL && !equals(found, seen, r->equals))
		return differs_far(seen, r->equals, place)
			       ? report_failure(j, REASON_CONTENT_JSON, "%.80s %s",
					 shown(r->pointer), place)
			       : report_failure(j, REASON_CONTENT_JSON, SAY_INSTEAD_OF,
					 shown(r->pointer), n, found->text, SHOWN_MAX, r->equals);
	if (r->not_equals != NULL && equals(found, seen, r->not_equals))
		return report_failure(j, REASON_CONTENT_JSON, "%s is %.*s, which it must not be",
			shown(r->pointer), n, found->text);
	if (!isnan(r->less) && !(number < r->less))
		return report_failure(j, REASON_CONTENT_JSON,
			"%s is %.*s, which is not below %.10g", shown(r->pointer), n, found->text,
			r->less);
	if (!isnan(r->greater) && !(number > r->greater))
		return report_failure(j, REASON_CONTENT_JSON,
			"%s is %.*s, which is not above %.10g", shown(r->pointer), n, found->text,
			r->greater);
	return r->matches != NULL ? evaluate_json_pattern(j, r, found, seen) : REASON_OK;
}

/* Returns OK if the body is JSON, or need not be. */
static enum reason find_json(struct body_evaluation *j)
{
	const struct expect *e = j->b->expect;
	const char *pointers[HTTP_JSON_POINTERS_MAX];
	size_t n;

	ensure(e->json.n <= RULES_MAX);
	for (n = 0; n < e->json.n; n++)
		pointers[n] = ((const struct json_rule *)e->json.item)[n].pointer;
	if (e->value.json != NULL)
		pointers[n++] = e->value.json;
	if (n == 0)
		return REASON_OK;
	if (j->b->cut)
		return needs_rest(j, shown(pointers[0]));
	switch (http_json_find_all(j->text, j->n, pointers, n, j->json)) {
	case HTTP_JSON_TOO_DEEP:
		return report_failure(j, REASON_INTERNAL_LIMIT, HTTP_JSON_TOO_DEEP_TEXT);
	case HTTP_JSON_INVALID:
		return report_failure(j, REASON_CONTENT_NOT_JSON,
			"the body (%zu bytes) is not valid JSON%s", j->b->bytes,
			j->b->bytes == 0 ? ": it is empty" : "");
	default:
		return REASON_OK;
	}
}

static enum reason evaluate_json_rule(struct body_evaluation *j, size_t i)
{
	const struct json_rule *r = (const struct json_rule *)j->b->expect->json.item + i;
	const struct http_json_value found = j->json[i];

	if (i > 0 && clock_spent_us() > j->json_until_us)
		return report_failure(j, REASON_INTERNAL_LIMIT,
			"the rules of expect.json need more than the limit of 1 s for this body (%zu bytes)",
			j->b->bytes);
	if (found.text == NULL)
		return !r->exists ? REASON_OK
				  : report_failure(j, REASON_CONTENT_JSON,
					    "the JSON body has no %s", shown(r->pointer));
	json_t *seen = http_json_scalar(&found);
	enum reason reason = evaluate_json_value(j, r, &found, seen);
	json_decref(seen);
	return reason;
}

/* ---- a number */

static enum reason value_of_json(struct body_evaluation *j, double *value)
{
	const char *pointer = j->b->expect->value.json;
	const struct http_json_value found = j->json[j->b->expect->json.n];

	if (found.text == NULL)
		return report_failure(
			j, REASON_CONTENT_NO_VALUE, "the JSON body has no %s", shown(pointer));
	bool text = *found.text == '"' && found.size_bytes >= 2;
	*value = number_of(found.text + text, found.size_bytes - (text ? 2 : 0));
	if (!isnan(*value))
		return REASON_OK;
	return report_failure(j, REASON_CONTENT_NO_VALUE, "%s is %.*s, which is not a number",
		shown(pointer), (int)(found.size_bytes < SHOWN_MAX ? found.size_bytes : SHOWN_MAX),
		found.text);
}

static enum reason value_of_regex(struct body_evaluation *j, double *value)
{
	const char *regex = j->b->expect->value.regex;
	struct pattern_span spans[2];
	enum pattern_found found = find(j, regex, j->text, j->n, spans, 2);

	if (found == PATTERN_GAVE_UP)
		return report_regex_limit(j, regex);
	if (!is_decided(j, found, spans))
		return needs_rest(j, regex);
	if (found == PATTERN_ABSENT)
		return report_failure(j, REASON_CONTENT_NO_VALUE,
			"nothing in the body (%zu bytes) matches \"%.*s\"", j->b->bytes, SHOWN_MAX,
			regex);
	const struct pattern_span *at = spans[1].from != PATTERN_NO_SPAN ? &spans[1] : &spans[0];
	size_t n = at->to - at->from;
	*value = number_of(j->text + at->from, n);
	if (!isnan(*value))
		return REASON_OK;
	return report_failure(j, REASON_CONTENT_NO_VALUE,
		"the match of \"%.*s\" is not a number: \"%.*s\"", SHOWN_MAX, regex,
		(int)(n < SHOWN_MAX ? n : SHOWN_MAX), j->text + at->from);
}

/* ---- the whole body */

static enum reason evaluate_all(struct body_evaluation *j, double *value)
{
	const struct expect *e = j->b->expect;
	enum reason reason = evaluate_strings(j);

	if (reason == REASON_OK)
		reason = evaluate_regexes(j);
	j->json_until_us = e->json.n > 1 ? clock_spent_us() + JSON_BUDGET_US : INT64_MAX;
	if (reason == REASON_OK)
		reason = find_json(j);
	for (size_t i = 0; reason == REASON_OK && i < e->json.n; i++)
		reason = evaluate_json_rule(j, i);
	if (reason == REASON_OK && e->value.json != NULL)
		reason = value_of_json(j, value);
	else if (reason == REASON_OK && e->value.regex != NULL)
		reason = value_of_regex(j, value);
	return reason;
}

static enum reason evaluate_body(struct body_evaluation *j, struct http_body *b, double *value)
{
	struct buf decoded = {0};

	*value = NAN;
	if (b->expect == NULL || !http_body_reads(b))
		return REASON_OK;
	j->b = b;
	j->left_us = PATTERN_BUDGET_US;
	enum reason reason = http_body_found(b, &j->found, j->detail);
	if (reason == REASON_OK && b->needs_whole)
		reason = http_body_decode(b, &decoded, &j->text, &j->n, j->detail);
	if (reason == REASON_OK)
		reason = evaluate_all(j, value);
	buf_clear(&decoded);
	return reason;
}

enum reason http_body_judge(
	struct http_body *b, double *value, char detail[RESULT_DETAIL_MAX_BYTES])
{
	struct body_evaluation j = {.detail = detail};

	http_body_end(b);
	return evaluate_body(&j, b, value);
}

bool http_body_is_decided(struct http_body *b)
{
	char detail[RESULT_DETAIL_MAX_BYTES];
	struct body_evaluation j = {.detail = detail};
	double value;

	b->cut = true; /* so that an expectation that needs the rest sets needs_rest */
	(void)evaluate_body(&j, b, &value);
	b->cut = false;
	return !j.needs_rest;
}
