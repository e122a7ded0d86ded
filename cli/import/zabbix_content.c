// SPDX-License-Identifier: MIT
/*
 * Triggers that compare what an HTTP agent has fetched: the whole body, or the value at a JSONPath.
 * A trigger describes the problem, so each expectation is its negation.
 */
#include "cli/import/zabbix_internal.h"

#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#define NUMBER_ALONE "\\A\\s*(-?[0-9.]+)\\s*\\z"

/* Notes WHY the comparison is left. Returns false. */
static bool reject_term(struct import *im, const char *why)
{
	zabbix_leave(im, "%s", why);
	return false;
}

/* Appends the JSONPath of ENTRY's item to that of its master in *POINTER, which stays NULL for the
 * whole body. Returns false if the value is neither. */
static bool find_pointer(struct import *im, const json_t *entry, char **pointer)
{
	const json_t *item = json_object_get(entry, "item"), *step;
	size_t i;

	if (json_object_get(entry, "master")) {
		if (!find_pointer(im, json_object_get(entry, "master"), pointer))
			return false;
	} else if (!text_same(value_text(item, "retrieve_mode", "BODY"), "BODY") ||
		   !text_same(value_text(item, "output_format", "RAW"), "RAW")) {
		return reject_term(
			im, "its item has the headers of the response, or converts it to JSON");
	}
	json_array_foreach (json_object_get(item, "preprocessing"), i, step) {
		const char *type = value_text(step, "type", "");

		if (strncmp(type, "DISCARD_UNCHANGED", 17) == 0)
			continue;
		if (!text_same(type, "JSONPATH")) {
			zabbix_leave(im, "its item has the preprocessing step %s", type);
			return false;
		}
		char *path = zabbix_expand(
			     im, value_text(json_array_get(json_object_get(step, "parameters"), 0),
					 "", "")),
		     *more = *path == '$' && !zabbix_has_macro(path)
				     ? import_pointer(path, strlen(path))
				     : NULL;

		free(path);
		if (!more)
			return reject_term(
				im, "its item's JSONPath has more than names and indexes");
		mem_append(pointer, "%s", more);
		free(more);
	}
	return true;
}

static void expect_text(struct import *im, const char *pointer, const char *text, bool is_equal)
{
	if (pointer) {
		import_json_text(im, pointer, text, is_equal);
		return;
	}
	char *quoted = import_regex_quote(text, strlen(text));

	import_append(im, is_equal ? "expect.body_regex" : "expect.body_not_regex",
		json_sprintf("\\A\\s*%s\\s*\\z", quoted));
	free(quoted);
}

static void expect_regex(struct import *im, const char *pointer, const char *regex, bool matches)
{
	if (!pointer)
		import_append(im, matches ? "expect.body_regex" : "expect.body_not_regex",
			json_string(regex));
	else
		import_append(im, "expect.json",
			json_pack("{s:s, s:o}", "pointer", pointer, "matches",
				json_sprintf(matches ? "%s" : "\\A(?![\\s\\S]*(?:%s))", regex)));
}

/* Expects that find() with OPERATOR and PATTERN succeeds, or fails. */
static bool expect_found(struct import *im, const char *pointer, const char *comparison,
	const char *pattern, bool is_found)
{
	char *regex = NULL;

	if (!*comparison || text_same(comparison, "eq") || text_same(comparison, "ne"))
		expect_text(im, pointer, pattern, is_found != text_same(comparison, "ne"));
	else if (text_same(comparison, "like") && !pointer)
		import_append(im, is_found ? "expect.body_contains" : "expect.body_not_contains",
			json_string(pattern));
	else if (text_same(comparison, "like"))
		regex = import_regex_quote(pattern, strlen(pattern));
	else if ((text_same(comparison, "regexp") || text_same(comparison, "iregexp")) &&
		 *pattern != '@') /* that begins the name of a global regular expression */
		regex = mem_printf("(?m%s)%s", *comparison == 'i' ? "i" : "", pattern);
	else
		return reject_term(
			im, "find() has a global regular expression, or an operator for numbers");
	if (regex)
		expect_regex(im, pointer, regex, is_found);
	free(regex);
	return true;
}

/* COMPARISON is one of Zabbix's operators, such as "<>" or ">=". */
static bool holds(double value, const char *comparison, double bound)
{
	if (value < bound)
		return strchr(comparison, '<') != NULL;
	return strchr(comparison, value > bound ? '>' : '=') != NULL;
}

static bool convert_find(struct import *im, const char *pointer, const json_t *term)
{
	const json_t *arguments = json_object_get(term, "arguments");
	const char *comparison = member_text_or_empty(term, "operator");
	double bound = zabbix_number(im, member_text_or_empty(term, "constant"));
	bool if_absent = holds(0, comparison, bound), if_found = holds(1, comparison, bound);
	char *pattern = zabbix_expand(im, value_text(json_array_get(arguments, 2), "", ""));
	bool is_converted =
		!isnan(bound) && if_absent != if_found && *pattern && !zabbix_has_macro(pattern) &&
		expect_found(im, pointer, value_text(json_array_get(arguments, 1), "", ""), pattern,
			if_absent);

	free(pattern);
	if (isnan(bound) || if_absent == if_found)
		return reject_term(im, "it does not ask whether find() succeeds or fails");
	return is_converted ||
	       reject_term(im, "the pattern of find() is empty, or has an unknown macro");
}

static bool convert_equality(struct import *im, const char *pointer, const json_t *term)
{
	const char *constant = member_text_or_empty(term, "constant");
	char *written = zabbix_unquoted(constant, strlen(constant)),
	     *text = zabbix_expand(im, written), number[32];
	double value = *constant == '"' ? NAN : zabbix_number(im, text);
	bool is_known = !zabbix_has_macro(text);

	if (is_known)
		expect_text(im, pointer, isnan(value) ? text : text_double(number, value),
			text_same(member_text(term, "operator"), "<>"));
	free(written);
	free(text);
	return is_known || reject_term(im, "its constant has an unknown macro");
}

/* A monitor tracks one number. */
static bool convert_bound(
	struct import *im, const char *pointer, const json_t *term, bool is_critical)
{
	const char *comparison = member_text_or_empty(term, "operator"),
		   *place = pointer ? "expect.value.json" : "expect.value.regex";
	double bound = zabbix_number(im, member_text_or_empty(term, "constant"));
	char *path = mem_printf("expect.value.%s.%s", *comparison == '>' ? "above" : "below",
		is_critical ? "critical" : "warning");
	json_t *source = json_string(pointer ? pointer : NUMBER_ALONE);
	bool is_free =
		!isnan(bound) && !import_get(im, path) &&
		(!import_get(im, "expect.value") || json_equal(import_get(im, place), source));

	if (is_free) {
		if (comparison[1] == '=') /* an inclusive bound is moved by a millionth */
			bound += *comparison == '>' ? -1e-6 : 1e-6;
		import_set(im, place, json_incref(source));
		import_set(im, path, json_real(bound));
	}
	json_decref(source);
	free(path);
	return is_free ||
	       reject_term(im,
		       isnan(bound)
			       ? ZABBIX_NO_NUMBER
			       : "the monitor has this threshold already, or tracks another number");
}

static enum zabbix_outcome convert_term(
	struct import *im, const char *pointer, const json_t *term, bool is_critical)
{
	const char *function = member_text_or_empty(term, "function"),
		   *comparison = member_text_or_empty(term, "operator"),
		   *window = value_text(
			   json_array_get(json_object_get(term, "arguments"), 0), "", "");
	bool is_last = !*window || text_same(window, "#1"),
	     is_equality = text_same(comparison, "=") || text_same(comparison, "<>");

	if (text_same(function, "find") && is_last)
		return convert_find(im, pointer, term) ? ZABBIX_OUTAGE : ZABBIX_LEFT;
	if (text_same(function, "last") && is_last && is_equality)
		return convert_equality(im, pointer, term) ? ZABBIX_OUTAGE : ZABBIX_LEFT;
	if (text_same(function, "last") && is_last && *comparison != '=')
		return convert_bound(im, pointer, term, is_critical) ? ZABBIX_THRESHOLD
								     : ZABBIX_LEFT;
	return zabbix_leave(im,
		"it uses %s()%s, and only last() and find() of the latest response are converted",
		function, is_last ? "" : " with a period");
}

enum zabbix_outcome zabbix_content(
	struct import *im, const json_t *entry, const json_t *term, bool is_critical)
{
	char *pointer = NULL;
	enum zabbix_outcome outcome = find_pointer(im, entry, &pointer)
					      ? convert_term(im, pointer, term, is_critical)
					      : ZABBIX_LEFT;

	free(pointer);
	return outcome;
}
