// SPDX-License-Identifier: MIT
/*
 * Conditions of Gatus, "[STATUS] == 200". An endpoint is unhealthy when one of them does not hold, so
 * thresholds count as down here.
 */
#include "cli/import/gatus_internal.h"

#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "quorate/duration.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

struct condition {
	char left[512], right[1024];
	const char *operator; /* "==", "!=", "<=", ">=", "<" or ">" */
};

/* Splits TEXT as Gatus does: at the first operator of this order that it has. */
static bool parse(const char *text, struct condition *c)
{
	static const char *const operators[] = {" == ", " != ", " <= ", " >= ", " > ", " < "};
	static const char *const names[] = {"==", "!=", "<=", ">=", ">", "<"};

	for (size_t i = 0; i < ARRAY_LEN(operators); i++) {
		const char *at = strstr(text, operators[i]), *right;
		if (!at)
			continue;
		right = at + strlen(operators[i]);
		right += strspn(right, " ");
		c->operator= names[i];
		snprintf(c->left, sizeof(c->left), "%.*s", (int)(at - text), text);
		snprintf(c->right, sizeof(c->right), "%s", right);
		for (size_t n = strlen(c->right); n > 0 && c->right[n - 1] == ' '; n--)
			c->right[n - 1] = '\0';
		return strlen(right) < sizeof(c->right) && (size_t)(at - text) < sizeof(c->left);
	}
	return false;
}

static bool is(const struct condition *c, const char *operator)
{
	return strcmp(c->operator, operator) == 0;
}

/* The text inside of "pat(…)" or "any(…)", a copy that the caller frees; NULL: RIGHT is neither. */
static char *argument(const char *right, const char *function)
{
	size_t n = strlen(right), before = strlen(function);

	if (strncmp(right, function, before) != 0 || n <= before || right[n - 1] != ')')
		return NULL;
	return mem_strndup(right + before, n - before - 1);
}

/* ---- regular expressions */

/* N bytes of TEXT as a part of a regular expression. With GLOB, * and ? are wildcards. */
static char *escaped(const char *text, size_t n, bool glob)
{
	char *out = mem_alloc(2 * n + 1), *to = out;

	for (size_t i = 0; i < n; i++) {
		if (glob && strchr("*?", text[i]))
			*to++ = '.';
		else if (strchr("\\^$.|?*+()[]{}", text[i]))
			*to++ = '\\';
		if (!glob || text[i] != '?')
			*to++ = text[i];
	}
	return out;
}

/* "any(a, b)" as "a|b" */
static char *alternatives(const char *list)
{
	char *out = mem_strdup(""), *one, *longer;

	while (*list) {
		size_t n = strcspn(list, ","), end = n;
		while (end > 0 && list[end - 1] == ' ')
			end--;
		one = escaped(list, end, false);
		longer = mem_printf("%s%s%s", out, *out ? "|" : "", one);
		free(one);
		free(out);
		out = longer;
		list += n + (list[n] == ',');
		list += strspn(list, " ");
	}
	return out;
}

/* The regular expression that means the same as the right side of C. The caller frees it. */
static char *regex_of(const struct condition *c)
{
	char *pattern = argument(c->right, "pat("), *any = argument(c->right, "any("), *inner, *out;

	inner = pattern ? escaped(pattern, strlen(pattern), true)
		: any   ? alternatives(any)
			: escaped(c->right, strlen(c->right), false);
	out = is(c, "!=") ? mem_printf("(?s)^(?!(?:%s)$)", inner)
			  : mem_printf("(?s)^(?:%s)$", inner);
	free(pattern);
	free(any);
	free(inner);
	return out;
}

static void append(struct import *im, const char *path, json_t *value)
{
	json_t *list = import_get(im, path);

	if (!list) {
		list = json_array();
		import_set(im, path, list);
	}
	json_array_append_new(list, value);
}

/* ---- what a condition can be about. Each returns NULL, or why there is no such expectation. */

static const char *about_connection(struct import *im UNUSED, const struct condition *c)
{
	return is(c, "==") && strcmp(c->right, "true") == 0
		       ? NULL
		       : "a tcp monitor with expect.port: closed asks for a port that nobody may "
			 "reach";
}

static const char *about_time(struct import *im, const struct condition *c)
{
	char *end;
	double ms = strtod(c->right, &end);

	if ((!is(c, "<") && !is(c, "<=")) || *end || ms < 1)
		return "accepted: a time that must not be reached, in milliseconds";
	import_set(im, "expect.response_time",
		json_pack(
			"{s:o, s:s}", "critical", json_sprintf("%.0fms", ms), "counts_as", "down"));
	return NULL;
}

static const char *about_certificate(struct import *im, const struct condition *c)
{
	int64_t ms;

	if ((!is(c, ">") && !is(c, ">=")) || duration_parse(c->right, &ms) == -1)
		return "accepted: a duration that must be left";
	import_set(im, "expect.certificate_days",
		json_pack("{s:I, s:s}", "critical", (json_int_t)((ms + DAY_MS - 1) / DAY_MS),
			"counts_as", "down"));
	return NULL;
}

static const char *about_rcode(struct import *im, const struct condition *c)
{
	if (!is(c, "=="))
		return "accepted: the response code that is right";
	append(im, "expect.rcode", json_string(c->right));
	return NULL;
}

/* Of a name server's answer, the body is the records. */
static const char *about_records(struct import *im, const struct condition *c)
{
	char *any = argument(c->right, "any("), *pattern = argument(c->right, "pat("), *regex;

	if (any || (!is(c, "==") && !is(c, "!="))) {
		free(any);
		free(pattern);
		return "accepted: a record, or a pattern";
	}
	regex = pattern ? escaped(pattern, strlen(pattern), true) : NULL;
	append(im, is(c, "==") ? "expect.answers.all" : "expect.answers.none",
		regex ? json_sprintf("/^%s$/", regex) : json_string(c->right));
	free(regex);
	free(pattern);
	return NULL;
}

static const char *about_whole_body(struct import *im, const struct condition *c)
{
	char *pattern = argument(c->right, "pat("), *regex;
	size_t n = pattern ? strlen(pattern) : 0;
	bool equal = is(c, "==");

	if (!equal && !is(c, "!=")) {
		free(pattern);
		return "a body is no number; expect.value finds one in it";
	}
	if (n > 2 && pattern[0] == '*' && pattern[n - 1] == '*' &&
		strcspn(pattern + 1, "*?") == n - 2) { /* pat(*text*) */
		append(im, equal ? "expect.body_contains" : "expect.body_not_contains",
			json_stringn(pattern + 1, n - 2));
	} else {
		regex = regex_of(c);
		append(im, "expect.body_regex", json_string(regex));
		free(regex);
	}
	free(pattern);
	return NULL;
}

/* ".data[0].id" as "/data/0/id". The caller frees it. */
static char *pointer_of(const char *path, size_t n)
{
	char *out = mem_alloc(2 * n + 1), *to = out;

	for (size_t i = 0; i < n; i++) {
		if (path[i] == '.' || path[i] == '[')
			*to++ = '/';
		else if (path[i] == '/')
			to = stpcpy(to, "~1");
		else if (path[i] == '~')
			to = stpcpy(to, "~0");
		else if (path[i] != ']')
			*to++ = path[i];
	}
	return out;
}

/* A right side as JSON has it: a number, true, false, or a text. */
static json_t *typed(const char *text)
{
	json_t *value = json_loads(text, JSON_DECODE_ANY, NULL);

	if (json_is_number(value) || json_is_boolean(value))
		return value;
	json_decref(value);
	return json_string(text);
}

static const char *about_value(struct import *im, const struct condition *c)
{
	const char *path = strchr(c->left, ']') + 1;
	char *pointer = pointer_of(path, strlen(path)), *regex, *end;
	json_t *rule = json_pack("{s:s}", "pointer", pointer);
	double number = strtod(c->right, &end);
	bool function = strchr(c->right, '(') != NULL, equals = is(c, "==") || is(c, "!=");

	free(pointer);
	if (strncmp(c->right, "[BODY]", 6) == 0 || (!equals && (*end || end == c->right))) {
		json_decref(rule);
		return "accepted: a value that stands in the condition itself";
	}
	if (equals && function) {
		regex = regex_of(c);
		json_object_set_new(rule, "matches", json_string(regex));
		free(regex);
	} else if (equals) {
		json_object_set_new(rule, is(c, "==") ? "equals" : "not_equals", typed(c->right));
	} else { /* a bound that is allowed itself is moved by a millionth */
		json_object_set_new(rule, *c->operator== '<' ? "less" : "greater",
			json_real(number + (is(c, "<=")          ? 1e-6
						   : is(c, ">=") ? -1e-6
								 : 0)));
	}
	append(im, "expect.json", rule);
	return NULL;
}

/* "has([BODY].errors) == false" */
static const char *about_presence(struct import *im, const struct condition *c)
{
	const char *path = strchr(c->left, ']') + 1;
	char *pointer = pointer_of(path, strcspn(path, ")"));
	bool wanted = (strcmp(c->right, "true") == 0) == is(c, "==");

	append(im, "expect.json",
		json_pack("{s:s, s:b}", "pointer", pointer, "exists", (int)wanted));
	free(pointer);
	return NULL;
}

static const char *about_body(struct import *im, const struct condition *c)
{
	return json_object_get(im->source, "dns") ? about_records(im, c)
	       : strcmp(c->left, "[BODY]") == 0   ? about_whole_body(im, c)
						  : about_value(im, c);
}

static const char *about_status(struct import *im UNUSED, const struct condition *c UNUSED)
{
	return NULL; /* settle_status() looks at all of them together */
}

static const char *about_length(struct import *im UNUSED, const struct condition *c UNUSED)
{
	return "the length of a value is not judged";
}

static const char *about_address(struct import *im UNUSED, const struct condition *c UNUSED)
{
	return "a monitor of the type dns judges addresses: expect.answers";
}

static const char *about_domain(struct import *im UNUSED, const struct condition *c UNUSED)
{
	return "the end of a domain's registration is not looked up";
}

static const struct {
	const char *left;
	const char *option;
	const char *(*take)(struct import *im, const struct condition *c);
} subjects[] = {
	{"[STATUS]", "expect.status", about_status},
	{"[CONNECTED]", NULL, about_connection},
	{"[RESPONSE_TIME]", "expect.response_time", about_time},
	{"[CERTIFICATE_EXPIRATION]", "expect.certificate_days", about_certificate},
	{"[DNS_RCODE]", "expect.rcode", about_rcode},
	{"[BODY]", NULL, about_body},
	{"has([BODY]", "expect.json", about_presence},
	{"len([BODY]", NULL, about_length},
	{"[IP]", NULL, about_address},
	{"[DOMAIN_EXPIRATION]", NULL, about_domain},
};

/* ---- status codes: what all conditions allow together */

static bool is_one_of(const char *list, int status)
{
	for (const char *at = list; *at; at += strcspn(at, ","), at += *at == ',')
		if (strtol(at, NULL, 10) == status)
			return true;
	return false;
}

/* Takes those codes out of ALLOWED that C does not allow. */
static void restrict_status(const struct condition *c, bool allowed[1001])
{
	char *pattern = argument(c->right, "pat("), *any = argument(c->right, "any("), text[16];
	long bound = strtol(c->right, NULL, 10);
	bool equal = is(c, "=="), unequal = is(c, "!="), less = *c->operator== '<',
	     itself = c->operator[1] == '=';

	for (int status = 100; status <= 999; status++) {
		bool same = status == bound;
		if (pattern) {
			snprintf(text, sizeof(text), "%d", status);
			same = fnmatch(pattern, text, 0) == 0;
		} else if (any) {
			same = is_one_of(any, status);
		}
		allowed[status] = allowed[status] && (equal            ? same
							     : unequal ? !same
							     : same    ? itself
								       : (status < bound) == less);
	}
	free(pattern);
	free(any);
}

static void settle_status(struct import *im, const json_t *conditions)
{
	json_t *list = json_array(), *text;
	bool allowed[1001];
	struct condition c;
	size_t i;

	for (int status = 0; status <= 1000; status++)
		allowed[status] = status >= 100 && status <= 999;
	json_array_foreach (conditions, i, text)
		if (json_is_string(text) && parse(json_string_value(text), &c) &&
			strcmp(c.left, "[STATUS]") == 0)
			restrict_status(&c, allowed);
	for (int first = 100, last; first <= 999; first = last + 1) {
		for (last = first; allowed[first] && allowed[last + 1]; last++)
			;
		if (allowed[first])
			json_array_append_new(list, first == last
							    ? json_integer(first)
							    : json_sprintf("%d-%d", first, last));
	}
	if (json_array_size(list) > 0)
		import_set(im, "expect.status", list);
	else
		json_decref(list);
}

/* ---- all conditions */

static void take_condition(struct import *im, const char *field, const char *text)
{
	struct condition c;
	const char *why;

	if (!parse(text, &c)) {
		import_say(im, IMPORT_IMPOSSIBLE, field, NULL, "expected: VALUE == VALUE");
		return;
	}
	for (size_t i = 0; i < ARRAY_LEN(subjects); i++) {
		if (strncmp(c.left, subjects[i].left, strlen(subjects[i].left)) != 0)
			continue;
		char *name = mem_printf("%s: %s", field, subjects[i].left);
		why = subjects[i].take(im, &c);
		import_say(im, why ? IMPORT_IMPOSSIBLE : IMPORT_MAPPED, name, NULL, "%s",
			why                  ? why
			: subjects[i].option ? subjects[i].option
					     : "");
		free(name);
		return;
	}
	import_say(im, IMPORT_IMPOSSIBLE, field, NULL, "not known: what is on the left side");
}

void gatus_conditions(struct import *im, const char *field, const json_t *conditions)
{
	const json_t *text;
	size_t i;

	json_array_foreach (conditions, i, text)
		take_condition(im, field, json_string_value(text) ? json_string_value(text) : "");
	if (json_array_size(conditions) == 0)
		import_say(im, IMPORT_IMPOSSIBLE, field, NULL, "expected: a list of conditions");
	if (import_get(im, "http"))
		settle_status(im, conditions);
}
