// SPDX-License-Identifier: MIT
/*
 * Conditions of Gatus, "[STATUS] == 200". An endpoint is unhealthy when one of them does not hold,
 * so thresholds count as down here.
 */
#include "cli/import/gatus_internal.h"

#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "quorate/duration.h"

#include <fnmatch.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

/* ---- reading a condition */

/* Copies N bytes of TEXT without the blanks around them. Returns false if they do not fit. */
static bool copy_side(char *to, size_t size, const char *text, size_t n)
{
	while (n > 0 && *text == ' ')
		text++, n--;
	while (n > 0 && text[n - 1] == ' ')
		n--;
	snprintf(to, size, "%.*s", (int)n, text);
	return n < size;
}

static bool is_placeholder(const char *side)
{
	static const char *const names[] = {"[STATUS]", "[CONNECTED]", "[RESPONSE_TIME]",
		"[CERTIFICATE_EXPIRATION]", "[DOMAIN_EXPIRATION]", "[DNS_RCODE]", "[BODY]", "[IP]",
		"[CONTEXT]"};

	side += strspn(side, " ");
	side += strncmp(side, "len(", 4) == 0 || strncmp(side, "has(", 4) == 0 ? 4 : 0;
	for (size_t i = 0; i < ARRAY_LEN(names); i++)
		if (strncasecmp(side, names[i], strlen(names[i])) == 0)
			return true;
	return false;
}

/* Splits TEXT as Gatus does: at the first operator of this order that it has. The placeholder
 * becomes the left side. */
static bool parse(const char *text, struct gatus_condition *c)
{
	static const char *const operators[] = {" == ", " != ", " <= ", " >= ", " > ", " < "};
	static const char *const names[] = {"==", "!=", "<=", ">=", ">", "<"};
	static const char *const mirrored[] = {"==", "!=", ">=", "<=", "<", ">"};

	for (size_t i = 0; text && i < ARRAY_LEN(operators); i++) {
		const char *at = strstr(text, operators[i]);
		if (!at)
			continue;
		const char *side[] = {text, at + strlen(operators[i])};
		size_t n[] = {(size_t)(at - text), strlen(side[1])};
		bool swap = !is_placeholder(side[0]) && is_placeholder(side[1]);
		c->operator= swap ? mirrored[i] : names[i];
		return copy_side(c->left, sizeof(c->left), side[swap], n[swap]) &&
		       copy_side(c->right, sizeof(c->right), side[!swap], n[!swap]);
	}
	return false;
}

bool gatus_is(const struct gatus_condition *c, const char *operator)
{
	return strcmp(c->operator, operator) == 0;
}

char *gatus_argument(const struct gatus_condition *c, const char *function)
{
	size_t n = strlen(c->right), before = strlen(function);

	if (strncmp(c->right, function, before) != 0 || n <= before || c->right[n - 1] != ')')
		return NULL;
	return mem_strndup(c->right + before, n - before - 1);
}

json_t *gatus_values(const struct gatus_condition *c)
{
	char *any = gatus_argument(c, "any("), *rest = any, *one, text[sizeof(c->right)];
	json_t *values = any ? json_array() : json_pack("[s]", c->right);

	while ((one = strsep(&rest, ","))) {
		copy_side(text, sizeof(text), one, strlen(one));
		json_array_append_new(values, json_string(text));
	}
	free(any);
	return values;
}

double gatus_bound(const struct gatus_condition *c)
{
	json_t *text = json_string(c->right);
	double number = import_number(text);
	int64_t ms;

	json_decref(text);
	return isnan(number) && duration_parse(c->right, &ms) == 0 ? (double)ms : number;
}

/* Whether C holds if its left side is TEXT. */
static bool holds(const struct gatus_condition *c, const char *text)
{
	char *pattern = gatus_argument(c, "pat(");
	json_t *values = gatus_values(c), *one;
	bool same = pattern && fnmatch(pattern, text, 0) == 0;
	double value = strtod(text, NULL),
	       bound = isnan(gatus_bound(c)) ? 0 : trunc(gatus_bound(c));
	size_t i;

	json_array_foreach (values, i, one)
		same |= strcmp(json_string_value(one), text) == 0;
	json_decref(values);
	free(pattern);
	if (gatus_is(c, "=="))
		return same;
	if (gatus_is(c, "!="))
		return !same;
	if (value == bound)
		return c->operator[1] == '=';
	return (value < bound) == (c->operator[0] == '<');
}

/* ---- one converter per placeholder. Each returns NULL, or why there is no such expectation. */

static const char *convert_connected(struct import *im, const struct gatus_condition *c)
{
	if (holds(c, "true"))
		return NULL;
	if (holds(c, "false") && import_get(im, "tcp"))
		import_set(im, "expect.port", json_string("closed"));
	else
		import_skip(im, "conditions: [CONNECTED]",
			"the monitor is skipped: only a TCP port can be expected to be unreachable (expect.port: closed)");
	return NULL;
}

static const char *convert_time_condition(struct import *im, const struct gatus_condition *c)
{
	const char *path = import_get(im, "ping") ? "expect.rtt" : "expect.response_time";
	double ms = trunc(gatus_bound(c));
	int64_t before, timeout_ms;

	if (c->operator[0] != '<' || !(ms >= 1 && ms < 1e15))
		return "accepted: a time that must not be reached, such as 300 or 2s";
	if (!im->steps &&
		duration_parse(value_text(im->source, "client.timeout", "10s"), &timeout_ms) == 0 &&
		ms >= (double)timeout_ms)
		return NULL; /* the timeout comes first */
	if (duration_parse(value_text(import_get(im, path), "critical", ""), &before) == 0 &&
		(double)before < ms)
		return NULL;
	import_set(im, path,
		json_pack(
			"{s:o, s:s}", "critical", json_sprintf("%.0fms", ms), "counts_as", "down"));
	return NULL;
}

/* The whole days that C requires to be left, or -1. */
static json_int_t days_of(const struct gatus_condition *c)
{
	double ms = gatus_bound(c);

	return c->operator[0] == '>' && ms >= 0 && ms<1e15 ? (json_int_t)ceil(ms / (double)DAY_MS)
							   : - 1;
}

static const char *convert_certificate_expiration(
	struct import *im, const struct gatus_condition *c)
{
	json_int_t days = days_of(c);

	if (days == -1)
		return "accepted: a duration that must be left";
	if (days >= json_integer_value(import_get(im, "expect.certificate_days.critical")))
		import_set(im, "expect.certificate_days",
			json_pack("{s:I, s:s}", "critical", days, "counts_as", "down"));
	return NULL;
}

static const char *convert_domain_expiration(struct import *im, const struct gatus_condition *c)
{
	if (days_of(c) == -1)
		return "accepted: a duration that must be left";
	return import_registration(im, value_text(im->source, "url", ""),
		       json_pack("{s:I}", "critical", days_of(c)))
		       ? NULL
		       : "the URL has no domain";
}

static const char *convert_ip_condition(struct import *im, const struct gatus_condition *c)
{
	char *host = import_host(value_text(im->source, "url", "")),
	     *pattern = gatus_argument(c, "pat(");
	bool possible = !pattern && !strchr("<>", c->operator[0]) && !strchr(host, ':') &&
			host[strspn(host, "0123456789.")];
	bool always = !possible && holds(c, host); /* the URL has the address itself */

	if (possible)
		import_companion(
			im, json_pack("{s:s+, s:s, s:{s:s}, s:{s:{s:o}}}", "name", "address of ",
				    host, "dns", host, "request", "record",
				    strchr(c->right, ':') ? "AAAA" : "A", "expect", "answers",
				    gatus_is(c, "==") ? "any" : "none", gatus_values(c)));
	free(host);
	free(pattern);
	return possible || always ? NULL
				  : "accepted: addresses that a host name must or must not have";
}

/* The conditions of this kind are evaluated together, by finalize_status() and finalize_rcode(). */
static const char *check_status_condition(struct import *im, const struct gatus_condition *c)
{
	return import_get(im, "http") || holds(c, "0")
		       ? NULL
		       : "only HTTP has a status; in Gatus this never holds";
}

static const char *check_rcode_condition(struct import *im, const struct gatus_condition *c UNUSED)
{
	return import_get(im, "dns") ? NULL : "only a DNS query has a response code";
}

static const struct {
	const char *left;
	const char *words; /* for the report */
	const char *(*convert)(struct import *im, const struct gatus_condition *c);
	const char *unreachable; /* its value without a response; NULL: the condition fails then */
} subjects[] = {
	{"[STATUS]", "expect.status", check_status_condition, "0"},
	{"[CONNECTED]", "", convert_connected, "false"},
	{"[RESPONSE_TIME]", "expect.response_time or expect.rtt, unless the timeout is shorter",
		convert_time_condition, "0"},
	{"[CERTIFICATE_EXPIRATION]", "expect.certificate_days, rounded up to whole days",
		convert_certificate_expiration, "0"},
	{"[DNS_RCODE]", "expect.rcode", check_rcode_condition, ""},
	{"[BODY]", "", gatus_convert_body, ""},
	{"has([BODY]", "expect.json", gatus_convert_presence, "false"},
	{"len([BODY]", "a regular expression that counts items or characters", gatus_convert_length,
		"0"},
	{"[IP]", "a dns monitor of its own", convert_ip_condition, NULL},
	{"[DOMAIN_EXPIRATION]", "a registration monitor of its own", convert_domain_expiration,
		NULL},
};

/* ---- codes: what all conditions allow together */

/* Gatus has no && and ||, but people write them. */
static bool is_compound(const char *text)
{
	return strstr(text, " && [") || strstr(text, " || [");
}

/* Whether CONDITION holds if LEFT has the value TEXT. One on another subject does. */
static bool holds_for(const char *condition, const char *left, const char *text)
{
	char *copy = mem_strdup(condition), *part = copy;
	bool any = false, all = true;
	struct gatus_condition c;

	while (part) {
		char *both = strstr(part, " && ["), *either = strstr(part, " || ["),
		     *end = both && (!either || both < either) ? both : either;
		if (end)
			*end = '\0';
		all &= !parse(part, &c) || strcasecmp(c.left, left) != 0 ||
		       is_placeholder(c.right) || holds(&c, text);
		if (end == either) {
			any |= all;
			all = true;
		}
		part = end ? end + strlen(" && ") : NULL;
	}
	free(copy);
	return any;
}

static bool all_hold(const json_t *conditions, const char *left, const char *text)
{
	const json_t *one;
	size_t i;

	json_array_foreach (conditions, i, one)
		if (strcasestr(value_text(one, "", ""), left) &&
			!holds_for(value_text(one, "", ""), left, text))
			return false;
	return true;
}

static void finalize_status(struct import *im, const json_t *conditions)
{
	bool allowed[1001] = {false};
	char text[16];

	for (int status = 100; status <= 999; status++) {
		snprintf(text, sizeof(text), "%d", status);
		allowed[status] = all_hold(conditions, "[STATUS]", text);
	}
	for (int first = 100, last; first <= 999; first = last + 1) {
		for (last = first; allowed[first] && allowed[last + 1]; last++)
			;
		if (allowed[first])
			import_append(im, "expect.status",
				first == last ? json_integer(first)
					      : json_sprintf("%d-%d", first, last));
	}
	if (!import_get(im, "expect.status"))
		import_skip(im, "conditions: [STATUS]",
			"the monitor is skipped: no HTTP status fulfils the conditions");
}

/* A response without records is NOERROR in Gatus, and NODATA here. */
static void finalize_rcode(struct import *im, const json_t *conditions)
{
	static const char *const codes[] = {
		"NOERROR", "FORMERR", "SERVFAIL", "NXDOMAIN", "NOTIMP", "REFUSED"};

	if (import_get(im, "expect.answers.all") || import_get(im, "expect.answers.any"))
		return; /* only NOERROR has records, and that is the default */
	for (size_t i = 0; i < ARRAY_LEN(codes); i++)
		if (all_hold(conditions, "[DNS_RCODE]", codes[i]))
			import_append(im, "expect.rcode", json_string(codes[i]));
	if (all_hold(conditions, "[DNS_RCODE]", "NOERROR"))
		import_append(im, "expect.rcode", json_string("NODATA"));
	if (!import_get(im, "expect.rcode"))
		import_skip(im, "conditions: [DNS_RCODE]",
			"the monitor is skipped: no response code fulfils the conditions");
}

/* ---- all conditions */

/* Returns whether the condition fails in Gatus when the target does not respond. */
static bool convert_condition(struct import *im, const char *field, const char *text)
{
	struct gatus_condition c;

	if (text && is_compound(text)) {
		char *rest = gatus_replaced(text, "[STATUS]", "");
		import_report_field(im, strchr(rest, '[') ? IMPORT_IMPOSSIBLE : IMPORT_APPROXIMATED,
			field, NULL,
			"Gatus has no && and ||, so there this condition always holds or always fails. Here its parts about "
			"[STATUS] are evaluated as written, and others are skipped");
		free(rest);
		return true;
	}
	if (!parse(text, &c)) {
		import_report_field(im, IMPORT_IMPOSSIBLE, field, NULL, "expected: VALUE == VALUE");
		return true;
	}
	for (size_t i = 0; i < ARRAY_LEN(subjects); i++) {
		if (strncasecmp(c.left, subjects[i].left, strlen(subjects[i].left)) != 0)
			continue;
		char *name = mem_printf("%s: %s", field, subjects[i].left);
		size_t before = im->n_lines;
		const char *why = is_placeholder(c.right) || strstr(c.right, "{{")
					  ? "accepted: a literal value in the condition"
					  : subjects[i].convert(im, &c);
		if (why || im->n_lines == before)
			import_report_field(im, why ? IMPORT_IMPOSSIBLE : IMPORT_MAPPED, name, NULL,
				"%s", why ? why : subjects[i].words);
		free(name);
		return subjects[i].unreachable && !holds(&c, subjects[i].unreachable);
	}
	import_report_field(im, IMPORT_IMPOSSIBLE, field, NULL, "the left side is not known");
	return true;
}

void gatus_conditions(struct import *im, const char *field, const json_t *conditions)
{
	bool needs_response = false;
	const json_t *text;
	size_t i;

	json_array_foreach (conditions, i, text)
		needs_response |= convert_condition(im, field, json_string_value(text));
	if (json_array_size(conditions) == 0)
		import_report_field(
			im, IMPORT_IMPOSSIBLE, field, NULL, "expected: a list of conditions");
	else if (!needs_response && !import_get(im, "expect.port"))
		import_report_field(im, IMPORT_APPROXIMATED, field, NULL,
			"in Gatus all of them also hold when the connection fails; here that is an outage");
	if (import_get(im, "http"))
		finalize_status(im, conditions);
	if (import_get(im, "dns"))
		finalize_rcode(im, conditions);
}
