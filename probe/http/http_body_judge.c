// SPDX-License-Identifier: MIT
/* Compares the body with what the monitor expects. All patterns together have one time limit. */
#include "probe/http/http_body.h"

#include "probe/http/http_json.h"
#include "probe/http/http_references.h"
#include "proto/base/mem.h"
#include "proto/base/pattern.h"
#include "proto/base/utf8.h"

#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define SHOWN_MAX    80
#define NUMBER_BYTES 64 /* length of a number as text */

/* ---- texts and patterns */

struct judge {
	const struct http_body *b;
	const char *text; /* the body as UTF-8 */
	size_t n;
	uint32_t found; /* result of http_body_find() for the text */
	int64_t left_us;
	char *detail;
};

PRINTF_LIKE(3, 4)
static enum reason say(struct judge *j, enum reason reason, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	vsnprintf(j->detail, RESULT_DETAIL_MAX_BYTES, format, args);
	va_end(args);
	return reason;
}

/* Reports that a body was only read in part, and that RULE cannot be decided without the rest. */
static enum reason needs_rest(struct judge *j, const char *rule)
{
	const struct http_body *b = j->b;
	char all[40] = "more";

	if (b->total_bytes > (int64_t)b->bytes)
		snprintf(all, sizeof(all), "%" PRId64, b->total_bytes);
	return say(j, REASON_HTTP_TOO_LARGE,
		"\"%.*s\" needs all of the body: this probe reads %zu bytes of one (body_max), and "
		"it has %s",
		SHOWN_MAX, rule, b->bytes, all);
}

static bool was_found(const struct judge *j, size_t bit)
{
	return (j->found >> bit & 1) != 0;
}

static enum reason judge_texts(struct judge *j)
{
	const struct expect *e = j->b->expect;
	const char *open =
		j->b->cut && e->body_not_contains.n > 0 ? e->body_not_contains.item[0] : NULL;

	for (size_t i = 0; i < e->body_contains.n; i++) {
		const char *wanted = e->body_contains.item[i];

		if (was_found(j, i) || *wanted == '\0')
			continue;
		if (!j->b->cut)
			return say(j, REASON_CONTENT_MISSING, "the body (%zu bytes) lacks \"%.*s\"",
				j->b->bytes, SHOWN_MAX, wanted);
		open = wanted;
	}
	for (size_t i = 0; i < e->body_not_contains.n; i++)
		if (was_found(j, PATTERNS_MAX + i))
			return say(j, REASON_CONTENT_UNWANTED, "the body (%zu bytes) has \"%.*s\"",
				j->b->bytes, SHOWN_MAX, e->body_not_contains.item[i]);
	return open != NULL ? needs_rest(j, open) : REASON_OK;
}

/* Whether a result is valid although the body may have been read in part. A match in the middle is,
 * but not one at the end, because the rest could have changed it. */
static bool is_decided(
	const struct judge *j, enum pattern_found found, const struct pattern_span *span)
{
	return !j->b->cut || (found == PATTERN_FOUND && span->to < j->n);
}

/* SPANS and N_SPANS are as in pattern_find(). */
static enum pattern_found find(struct judge *j, const char *regex, const char *data, size_t n,
	struct pattern_span *spans, size_t n_spans)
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

static enum reason gave_up(struct judge *j, const char *regex)
{
	return say(j, REASON_CONTENT_PATTERN,
		"the body (%zu bytes) could not be searched for \"%.*s\" within the bounds",
		j->b->bytes, SHOWN_MAX, regex);
}

static enum reason judge_regex(struct judge *j, const char *regex, bool wanted)
{
	struct pattern_span span;
	enum pattern_found found = find(j, regex, j->text, j->n, &span, 1);

	if (found == PATTERN_GAVE_UP)
		return gave_up(j, regex);
	if (!is_decided(j, found, &span))
		return needs_rest(j, regex);
	if ((found == PATTERN_FOUND) == wanted)
		return REASON_OK;
	if (wanted)
		return say(j, REASON_CONTENT_MISSING,
			"nothing in the body (%zu bytes) matches \"%.*s\"", j->b->bytes, SHOWN_MAX,
			regex);
	size_t n = span.to - span.from;
	return say(j, REASON_CONTENT_UNWANTED, "\"%.*s\" in the body matches \"%.*s\"",
		(int)(n < SHOWN_MAX ? n : SHOWN_MAX), j->text + span.from, SHOWN_MAX, regex);
}

static enum reason judge_regexes(struct judge *j)
{
	const struct expect *e = j->b->expect;
	enum reason reason = REASON_OK;

	for (size_t i = 0; reason == REASON_OK && i < e->body_regex.n; i++)
		reason = judge_regex(j, e->body_regex.item[i], true);
	for (size_t i = 0; reason == REASON_OK && i < e->body_not_regex.n; i++)
		reason = judge_regex(j, e->body_not_regex.item[i], false);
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
	if (json_is_string(seen)) /* APIs write prices so, to keep them exact */
		return number_of(json_string_value(seen), json_string_length(seen));
	if (json_is_number(seen) || !is_number(found))
		return json_is_number(seen) ? json_number_value(seen) : NAN;
	char *digits = mem_strndup(found->text, found->size_bytes);
	double value = strtod(digits, NULL);
	free(digits);
	return value;
}

static enum reason judge_match(struct judge *j, const struct json_rule *r,
	const struct http_json_value *found, const json_t *seen)
{
	bool text = json_is_string(seen);
	enum pattern_found match = find(j, r->matches, text ? json_string_value(seen) : found->text,
		text ? json_string_length(seen) : found->size_bytes, NULL, 0);

	if (match == PATTERN_GAVE_UP)
		return gave_up(j, r->matches);
	if (match == PATTERN_FOUND)
		return REASON_OK;
	return say(j, REASON_CONTENT_JSON, "%s is %.*s, which does not match \"%.*s\"",
		shown(r->pointer),
		(int)(found->size_bytes < SHOWN_MAX ? found->size_bytes : SHOWN_MAX), found->text,
		SHOWN_MAX, r->matches);
}

static enum reason judge_found(struct judge *j, const struct json_rule *r,
	const struct http_json_value *found, const json_t *seen)
{
	int n = (int)(found->size_bytes < SHOWN_MAX ? found->size_bytes : SHOWN_MAX);
	double number = number_value(found, seen);

	if (!r->exists)
		return say(j, REASON_CONTENT_JSON, "%s is there (%.*s) and must not be",
			shown(r->pointer), n, found->text);
	if (r->equals != NULL && !equals(found, seen, r->equals))
		return say(j, REASON_CONTENT_JSON, "%s is %.*s instead of %.*s", shown(r->pointer),
			n, found->text, SHOWN_MAX, r->equals);
	if (r->not_equals != NULL && equals(found, seen, r->not_equals))
		return say(j, REASON_CONTENT_JSON, "%s is %.*s, which it must not be",
			shown(r->pointer), n, found->text);
	if (!isnan(r->less) && !(number < r->less))
		return say(j, REASON_CONTENT_JSON, "%s is %.*s, which is not below %.10g",
			shown(r->pointer), n, found->text, r->less);
	if (!isnan(r->greater) && !(number > r->greater))
		return say(j, REASON_CONTENT_JSON, "%s is %.*s, which is not above %.10g",
			shown(r->pointer), n, found->text, r->greater);
	return r->matches != NULL ? judge_match(j, r, found, seen) : REASON_OK;
}

static enum reason not_json(struct judge *j)
{
	return say(j, REASON_CONTENT_NOT_JSON, "the body (%zu bytes) is not valid JSON%s",
		j->b->bytes, j->b->bytes == 0 ? ": it is empty" : "");
}

static enum reason judge_json(struct judge *j, const struct json_rule *r)
{
	struct http_json_value found;

	if (j->b->cut)
		return needs_rest(j, shown(r->pointer));
	enum http_json state = http_json_find(j->text, j->n, r->pointer, &found);

	if (state == HTTP_JSON_INVALID)
		return not_json(j);
	if (state == HTTP_JSON_ABSENT)
		return !r->exists ? REASON_OK
				  : say(j, REASON_CONTENT_JSON, "the JSON body has no %s",
					    shown(r->pointer));
	json_t *seen = http_json_scalar(&found);
	enum reason reason = judge_found(j, r, &found, seen);
	json_decref(seen);
	return reason;
}

/* ---- a number */

static enum reason value_of_json(struct judge *j, double *value)
{
	const char *pointer = j->b->expect->value.json;
	struct http_json_value found;

	if (j->b->cut)
		return needs_rest(j, shown(pointer));
	enum http_json state = http_json_find(j->text, j->n, pointer, &found);

	if (state == HTTP_JSON_INVALID)
		return not_json(j);
	if (state == HTTP_JSON_ABSENT)
		return say(j, REASON_CONTENT_NO_VALUE, "the JSON body has no %s", shown(pointer));
	bool text = *found.text == '"' && found.size_bytes >= 2;
	*value = number_of(found.text + text, found.size_bytes - (text ? 2 : 0));
	if (!isnan(*value))
		return REASON_OK;
	return say(j, REASON_CONTENT_NO_VALUE, "%s is %.*s, which is no number", shown(pointer),
		(int)(found.size_bytes < SHOWN_MAX ? found.size_bytes : SHOWN_MAX), found.text);
}

static enum reason value_of_regex(struct judge *j, double *value)
{
	const char *regex = j->b->expect->value.regex;
	struct pattern_span spans[2];
	enum pattern_found found = find(j, regex, j->text, j->n, spans, 2);

	if (found == PATTERN_GAVE_UP)
		return gave_up(j, regex);
	if (!is_decided(j, found, spans))
		return needs_rest(j, regex);
	if (found == PATTERN_ABSENT)
		return say(j, REASON_CONTENT_NO_VALUE,
			"nothing in the body (%zu bytes) matches \"%.*s\"", j->b->bytes, SHOWN_MAX,
			regex);
	const struct pattern_span *at = spans[1].from != PATTERN_NO_SPAN ? &spans[1] : &spans[0];
	size_t n = at->to - at->from;
	*value = number_of(j->text + at->from, n);
	if (!isnan(*value))
		return REASON_OK;
	return say(j, REASON_CONTENT_NO_VALUE, "what matches \"%.*s\" is no number: \"%.*s\"",
		SHOWN_MAX, regex, (int)(n < SHOWN_MAX ? n : SHOWN_MAX), j->text + at->from);
}

/* ---- the whole body */

/* Whether there are texts that were not found yet, or must not be found. */
static bool texts_are_open(const struct judge *j)
{
	const struct expect *e = j->b->expect;

	for (size_t i = 0; i < e->body_contains.n; i++)
		if (!was_found(j, i))
			return true;
	return e->body_not_contains.n > 0;
}

/* Searches these texts also in the page as people see it. */
static void find_hidden(struct judge *j)
{
	struct buf read;

	if (!j->b->may_hide || !charset_is_markup(j->b->type) || !texts_are_open(j))
		return;
	buf_init(&read, j->n);
	if (http_references_undo(j->text, j->n, &read))
		j->found = http_body_find(j->b->expect, buf_text(&read), read.size_bytes, j->found);
	buf_clear(&read);
}

enum reason http_body_decode(const struct http_body *b, struct buf *decoded, const char **text,
	size_t *n, char detail[RESULT_DETAIL_MAX_BYTES])
{
	static const char mark[] = "\xef\xbb\xbf";
	const struct charset *set = charset_of(b->type, b->head, b->head_bytes);

	*text = http_body_text(b, n);
	if (b->cut)
		*n = utf8_whole(*text, *n);
	if (!charset_is_idle(set, *text, *n)) {
		buf_init(decoded, CHARSET_GROWTH * *n);
		if (charset_decode(set, *text, *n, decoded) == -1) {
			snprintf(detail, RESULT_DETAIL_MAX_BYTES,
				"the body is in %s, which this machine cannot convert",
				charset_name(set));
			return REASON_INTERNAL_ERROR;
		}
		*text = buf_text(decoded);
		*n = decoded->size_bytes;
	}
	if (*n >= strlen(mark) && memcmp(*text, mark, strlen(mark)) == 0) {
		*text += strlen(mark);
		*n -= strlen(mark);
	}
	return REASON_OK;
}

/* Determines the text for the rules. DECODED holds it if the body has another character set. */
static enum reason read_text(struct judge *j, struct buf *decoded)
{
	enum reason reason = http_body_decode(j->b, decoded, &j->text, &j->n, j->detail);

	if (reason != REASON_OK)
		return reason;
	j->found = decoded->size_bytes > 0 ? http_body_find(j->b->expect, j->text, j->n, 0)
					   : j->b->found;
	find_hidden(j);
	return REASON_OK;
}

static enum reason judge_all(struct judge *j, double *value)
{
	const struct expect *e = j->b->expect;
	enum reason reason = judge_texts(j);

	if (reason == REASON_OK)
		reason = judge_regexes(j);
	for (size_t i = 0; reason == REASON_OK && i < e->json.n; i++)
		reason = judge_json(j, (const struct json_rule *)e->json.item + i);
	if (reason == REASON_OK && e->value.json != NULL)
		reason = value_of_json(j, value);
	else if (reason == REASON_OK && e->value.regex != NULL)
		reason = value_of_regex(j, value);
	return reason;
}

enum reason http_body_judge(
	const struct http_body *b, double *value, char detail[RESULT_DETAIL_MAX_BYTES])
{
	struct judge j = {.b = b, .left_us = PATTERN_BUDGET_US, .detail = detail};
	struct buf decoded = {0};
	enum reason reason;

	*value = NAN;
	if (b->expect == NULL || !http_body_reads(b))
		return REASON_OK;
	reason = read_text(&j, &decoded);
	if (reason == REASON_OK)
		reason = judge_all(&j, value);
	buf_clear(&decoded);
	return reason;
}
