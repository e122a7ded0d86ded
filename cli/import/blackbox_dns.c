// SPDX-License-Identifier: MIT
/*
 * The prober dns of blackbox_exporter, whose target is the name server. Its regular expressions see
 * a record as a line of a zone file, with tabs between name, TTL, class, type and data. Those of a
 * check see the data only, without the dot at the end of a name and without quotes.
 */
#include "cli/import/blackbox_internal.h"

#include "proto/base/mem.h"
#include "proto/base/pattern.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>

/* The length of the expression for white space at the beginning of REGEX, or 0. */
static size_t separator(const char *regex)
{
	size_t n = *regex == '\t'                                                   ? 1
		   : strncmp(regex, "\\t", 2) == 0 || strncmp(regex, "\\s", 2) == 0 ? 2
										    : 0;

	return n > 0 ? n + strspn(regex + n, "+*") : 0;
}

/* The part of REGEX after the type of the record, or NULL if it does not name TYPE. */
static const char *after_type(const char *regex, const char *type)
{
	for (const char *at = regex; (at = strstr(at, type)); at++)
		if (separator(at + strlen(type)) > 0)
			return at + strlen(type) + separator(at + strlen(type));
	return NULL;
}

/* Whether REGEX matches each record of the name, whatever its data is. */
static bool matches_all(const char *regex, const char *name, const char *type)
{
	char why[PATTERN_WHY_SIZE];
	struct pattern *p = pattern_new(regex, why);
	char *line = mem_printf("%s%s\t300\tIN\t%s\t", name,
		*name && name[strlen(name) - 1] == '.' ? "" : ".", type);
	int64_t left_us = PATTERN_BUDGET_US;
	bool all = p && pattern_find(p, line, strlen(line), &left_us, NULL, 0) == PATTERN_FOUND;

	pattern_free(p);
	free(line);
	return all;
}

/* REGEX for the data of a record. The caller frees it. NULL: it cannot be converted. */
static char *for_data(const struct import *im, const char *regex)
{
	const char *type = value_text(im->source, "query_type", "A"),
		   *data = after_type(regex, type);
	char *out;

	if (matches_all(regex, value_text(im->source, "query_name", ""), type))
		return mem_strdup(".*");
	if (strchr(regex, '"') ||
		(data ? memchr(regex, '|', (size_t)(data - regex)) != NULL
		      : *regex == '^' || strchr(regex, '\t') || strstr(regex, "\\t")))
		return NULL;
	out = mem_printf("%s%s", data ? "^" : "", data ? data : regex);
	size_t n = strlen(out) - (*out && out[strlen(out) - 1] == '$');
	if (n > 1 && out[n - 1] == '.' && strcmp(type, "A") != 0 && strcmp(type, "AAAA") != 0 &&
		strcmp(type, "TXT") != 0)
		strcpy(out + n - 1 - (out[n - 2] == '\\'), "$");
	return out;
}

static void convert_records(struct import *im, const char *field, const json_t *value)
{
	bool each = strstr(field, "not_matches") != NULL;
	const char *to =
		strstr(field, "none_matches") ? "expect.answers.any" : "expect.answers.none";
	const json_t *regex;
	size_t i;

	if (import_is_empty(value))
		import_report_field(im, IMPORT_MAPPED, field, NULL, "empty: not set");
	json_array_foreach (value, i, regex) {
		char *data = for_data(im, value_text(regex, "", ""));
		if (data) {
			import_append(
				im, to, json_sprintf(each ? "/^(?!.*(?:%s))/" : "/%s/", data));
			import_report_field(im, IMPORT_APPROXIMATED, field, to,
				"only the data of records of the queried type is compared, not their name or TTL");
		} else {
			import_report_field(im, IMPORT_IMPOSSIBLE, field, NULL,
				"expression %zu matches more than the data of a record; write it in expect.answers",
				i + 1);
		}
		free(data);
	}
}

static const struct import_field answer_fields[] = {
	{.name = "fail_if_matches_regexp", .convert = convert_records},
	{.name = "fail_if_not_matches_regexp", .convert = convert_records},
	{.name = "fail_if_none_matches_regexp", .convert = convert_records},
	{.name = "fail_if_all_match_regexp",
		.why = "expect.answers has all, any, none and exactly"},
	{0},
};

static void convert_class(struct import *im, const char *field, const json_t *value)
{
	if (import_is_empty(value) || strcmp(value_text(value, "", ""), "IN") == 0)
		import_report_field(im, IMPORT_MAPPED, field, NULL, "IN, as without the option");
	else
		import_skip(im, field, "the monitor is skipped; accepted: the class IN");
}

#define ANSWER_ONLY "only the answer section is evaluated"

static const struct import_field dns_fields[] = {
	BLACKBOX_FAMILY,
	{.name = "source_ip_address", .to = "request.source"},
	{.name = "transport_protocol", .to = "request.transport"},
	IMPORT_ELSEWHERE("dns_over_tls"),
	{.name = "tls_config", .convert = blackbox_tls_config},
	{.name = "query_name", .to = "dns"},
	IMPORT_ELSEWHERE("query_type"),
	{.name = "query_class", .convert = convert_class},
	{.name = "recursion_desired", .to = "request.recursion", .as = AS_FLAG},
	IMPORT_ELSEWHERE("valid_rcodes"),
	{.name = "validate_answer_rrs", .inner = answer_fields},
	{.name = "validate_authority_rrs", .why = ANSWER_ONLY},
	{.name = "validate_additional_rrs", .why = ANSWER_ONLY},
	{0},
};

/* For the exporter NOERROR includes a response without records, unless a rule needs one. */
static void add_rcodes(struct import *im, const json_t *options)
{
	const json_t *given = json_object_get(options, "valid_rcodes"), *rcode;
	json_t *rcodes =
		json_array_size(given) > 0 ? json_deep_copy(given) : json_pack("[s]", "NOERROR");
	bool needs_record =
		!import_is_empty(
			value_at(options, "validate_answer_rrs.fail_if_not_matches_regexp")) ||
		!import_is_empty(
			value_at(options, "validate_answer_rrs.fail_if_none_matches_regexp"));
	size_t i;

	json_array_foreach (rcodes, i, rcode)
		if (!needs_record && strcmp(value_text(rcode, "", ""), "NOERROR") == 0)
			json_array_append_new(rcodes, json_string("NODATA"));
	import_map(im, "dns.valid_rcodes", "expect.rcode", rcodes);
}

void blackbox_dns(struct import *im, const json_t *options, const char *target)
{
	const char *type = value_text(options, "query_type", "ANY");

	import_map(im, "target", "request.server", json_string(target));
	import_fields(im, options, "dns.", dns_fields);
	if (import_flag(json_object_get(options, "dns_over_tls")) == 1)
		import_map(im, "dns.dns_over_tls", "request.transport", json_string("tls"));
	if (strcmp(type, "ANY") != 0)
		import_map(im, "dns.query_type", "request.record", json_string(type));
	else
		import_report_field(im, IMPORT_APPROXIMATED, "dns.query_type", NULL,
			"ANY, the default: many name servers refuse it, so A is queried");
	add_rcodes(im, options);
	if (!import_get(im, "dns"))
		import_skip(
			im, "dns.query_name", "the monitor is skipped: there is no name to query");
}
