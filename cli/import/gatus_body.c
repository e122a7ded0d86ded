// SPDX-License-Identifier: MIT
/* Conditions of Gatus on [BODY]. Gatus compares texts, after it has removed the white space around
 * a body. */
#include "cli/import/gatus_internal.h"

#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#define FIELD      "conditions: [BODY]"
#define LENGTH_MAX 2000 /* PCRE2 compiles each repetition of a group */

static bool compares_texts(const struct gatus_condition *c)
{
	return gatus_is(c, "==") || gatus_is(c, "!=");
}

/* ---- regular expressions */

/* A pattern of Go's filepath.Match() as a regular expression. The caller frees it. */
static char *regex_of_glob(const char *glob)
{
	char *out = mem_alloc(2 * strlen(glob) + 1), *to = out;

	for (const char *end; *glob; glob++) {
		if (*glob == '*' || *glob == '?') {
			to = stpcpy(to, *glob == '*' ? ".*" : ".");
		} else if (*glob == '[' && (end = strchr(glob, ']'))) {
			to = mempcpy(to, glob, (size_t)(end - glob) + 1);
			glob = end;
		} else {
			glob += *glob == '\\' && glob[1];
			if (strchr("\\^$.|?*+()[]{}", *glob))
				*to++ = '\\';
			*to++ = *glob;
		}
	}
	return out;
}

/* The right side of C as a regular expression without anchors. The caller frees it. */
static char *regex_of(const struct gatus_condition *c)
{
	char *pattern = gatus_argument(c, "pat("), *out = pattern ? regex_of_glob(pattern) : NULL;
	json_t *values = pattern ? NULL : gatus_values(c), *value;
	size_t i;

	json_array_foreach (values, i, value) {
		char *one = import_regex_quote(json_string_value(value), json_string_length(value));
		mem_append(&out, "%s%s", out ? "|" : "", one);
		free(one);
	}
	json_decref(values);
	free(pattern);
	return out;
}

/* The regular expression for a whole text that fulfils C. AROUND may precede and follow it. */
static json_t *whole(const struct gatus_condition *c, const char *around)
{
	char *inner = regex_of(c);
	json_t *out = json_sprintf(gatus_is(c, "!=") ? "(?s)^(?!%s(?:%s)%s$)" : "(?s)^%s(?:%s)%s$",
		around, inner, around);

	free(inner);
	return out;
}

/* ---- the body of each type of endpoint */

/* The body of a DNS response is a record: of MX only the host. Gatus writes names with their last
 * dot. */
static const char *convert_record_condition(struct import *im, const struct gatus_condition *c)
{
	const char *type = value_text(im->source, "dns.query-type", "A");
	char *pattern = gatus_argument(c, "pat("), *regex;
	bool mx = strcmp(type, "MX") == 0, plain = !pattern && !mx;
	const char *path = gatus_is(c, "!=")                            ? "expect.answers.none"
			   : plain && strncmp(c->right, "any(", 4) == 0 ? "expect.answers.any"
									: "expect.answers.all";
	json_t *values, *value;
	size_t i;

	free(pattern);
	if (!compares_texts(c) || strcmp(type, "SRV") == 0)
		return "accepted: a record, or a pattern, of another type than SRV";
	if (plain) {
		values = gatus_values(c);
		json_array_foreach (values, i, value)
			import_append(im, path, json_incref(value));
		json_decref(values);
		return NULL;
	}
	regex = regex_of(c);
	if (strcmp(type, "TXT") != 0) { /* the last dot of each alternative becomes optional */
		char *closed = mem_printf("%s|", regex);
		free(regex);
		regex = gatus_replaced(closed, "\\.|", "\\.?|");
		regex[strlen(regex) - 1] = '\0';
		free(closed);
	}
	import_append(im, path, json_sprintf("/^%s(?:%s)$/", mx ? "\\d+ " : "", regex));
	free(regex);
	return NULL;
}

static const char *convert_dialogue_condition(struct import *im, const struct gatus_condition *c)
{
	json_t *step = json_array_get(import_get(im, "request.dialogue"), 1);

	if (!gatus_is(c, "==") ||
		strcmp(value_text(step, "expect_regex", ""), GATUS_ANY_RESPONSE) != 0)
		return "accepted: one text or pattern that the response to `body` must be";
	json_object_set_new(step, "expect_regex", whole(c, "\\s*"));
	return NULL;
}

static const char *convert_whole_body_condition(struct import *im, const struct gatus_condition *c)
{
	char *pattern = gatus_argument(c, "pat(");
	size_t n = pattern ? strlen(pattern) : 0;
	const char *why = NULL;

	if (!compares_texts(c) && !isnan(gatus_bound(c)))
		/* A number is a JSON document. */
		import_json_bound(im, "", c->operator, gatus_bound(c));
	else if (!compares_texts(c))
		why = "accepted: a number";
	else if (n > 2 && pattern[0] == '*' && pattern[n - 1] == '*' &&
		 strcspn(pattern + 1, "*?[\\") == n - 2)
		import_append(im,
			gatus_is(c, "==") ? "expect.body_contains" : "expect.body_not_contains",
			json_stringn(pattern + 1, n - 2));
	else
		import_append(im, "expect.body_regex", whole(c, "\\s*"));
	free(pattern);
	return why;
}

/* The JSON Pointer of the path after [BODY], also inside of a function. The caller frees it. */
static char *pointer_of(const struct gatus_condition *c)
{
	const char *path = strchr(c->left, ']') + 1;
	size_t n = strlen(path);

	return import_pointer(path, n - (c->left[0] != '[' && n > 0));
}

static const char *convert_value_condition(
	struct import *im, const struct gatus_condition *c, const char *pointer)
{
	double bound = gatus_bound(c);

	if (!compares_texts(c) && isnan(bound))
		return "accepted: a number";
	if (!compares_texts(c))
		import_json_bound(im, pointer, c->operator, bound);
	else if (strncmp(c->right, "pat(", 4) == 0 || strncmp(c->right, "any(", 4) == 0)
		import_append(im, "expect.json",
			json_pack("{s:s, s:o}", "pointer", pointer, "matches", whole(c, "")));
	else
		import_json_text(im, pointer, c->right, gatus_is(c, "=="));
	if (!compares_texts(c))
		import_report_field(im, IMPORT_APPROXIMATED, FIELD, "expect.json",
			"< and >: Gatus cuts off fractions, and takes a missing value or a text for 0. Here "
			"the value must be a number, and is compared exactly");
	else if (gatus_is(c, "!="))
		import_report_field(im, IMPORT_APPROXIMATED, FIELD, "expect.json",
			"!=: Gatus also accepts a response without this value; here it must exist");
	return NULL;
}

const char *gatus_convert_body(struct import *im, const struct gatus_condition *c)
{
	char *pointer = pointer_of(c);
	const char *why;

	if (import_get(im, "dns"))
		why = convert_record_condition(im, c);
	else if (import_get(im, "grpc"))
		why = gatus_is(c, "==") && strcmp(c->right, "SERVING") == 0
			      ? NULL
			      : "a gRPC check expects SERVING";
	else if (!pointer)
		why = "accepted: a path of names and indexes";
	else if (import_get(im, "tcp"))
		why = *pointer ? "a dialogue is not read as JSON"
			       : convert_dialogue_condition(im, c);
	else
		why = *pointer ? convert_value_condition(im, c, pointer)
			       : convert_whole_body_condition(im, c);
	free(pointer);
	return why;
}

/* "has([BODY].errors) == false". For Gatus, null is no value. */
const char *gatus_convert_presence(struct import *im, const struct gatus_condition *c)
{
	char *pointer = pointer_of(c);
	bool wanted = (strcmp(c->right, "true") == 0) == gatus_is(c, "==");

	if (!pointer || !compares_texts(c)) {
		free(pointer);
		return "accepted: a path of names and indexes, and == true or == false";
	}
	if (!*pointer) {
		import_append(im, "expect.body_regex", json_string(wanted ? "\\S" : "^\\s*$"));
	} else if (wanted) {
		import_json_text(im, pointer, "null", false);
	} else {
		import_append(im, "expect.json",
			json_pack("{s:s, s:b}", "pointer", pointer, "exists", 0));
		import_report_field(im, IMPORT_APPROXIMATED, "conditions: has([BODY]",
			"expect.json",
			"false: Gatus also accepts the value null, and a body that is not JSON; here both fail");
	}
	free(pointer);
	return NULL;
}

/* ---- len(): the items of a list, or the characters of anything else */

/* A lookahead of the KIND '=' or '!' for a length of at least N. The group `item` is one item of a
 * list. */
static char *at_least(char kind, double n)
{
	if (n < 1)
		return mem_strdup(kind == '=' ? "" : "(?!)");
	return mem_printf("(?%c\\[(?:(?&item),){%.0f}\\s*[^]\\s]|(?!\\[).{%.0f})", kind, n - 1, n);
}

const char *gatus_convert_length(struct import *im, const struct gatus_condition *c)
{
	static const char item[] =
		"(?(DEFINE)(?<item>(?:[^][{}\",]++|\"(?:[^\"\\\\]++|\\\\.)*+\"|[[{](?:(?&item)|,)*+[]}])++))";
	char *pointer = pointer_of(c), sign = c->operator[0];
	double n = trunc(gatus_bound(c)), itself = c->operator[1] == '=';

	if (!pointer || !(n >= 0 && n <= LENGTH_MAX)) {
		free(pointer);
		return "accepted: a path of names and indexes, and a length of at most 2000";
	}
	char *least = at_least('=', sign == '<'   ? 0
				    : sign == '>' ? n + 1 - itself
						  : n),
	     *most = sign == '>' ? mem_strdup("") : at_least('!', n + itself);
	json_t *regex =
		json_sprintf(sign == '!' ? "(?s)^(?!%s%s)%s" : "(?s)^%s%s%s", least, most, item);

	if (*pointer)
		import_append(im, "expect.json",
			json_pack("{s:s, s:o}", "pointer", pointer, "matches", regex));
	else
		import_append(im, "expect.body_regex", regex);
	free(least);
	free(most);
	free(pointer);
	return NULL;
}
