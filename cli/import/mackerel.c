// SPDX-License-Identifier: MIT
/*
 * Mackerel: monitors.json of `mkr monitors pull`, which is also what its API returns. External
 * monitors become http monitors. The other types evaluate metrics that an agent or a service sends,
 * and nothing that can be checked from outside.
 *
 * An external monitor checks once a minute from one place, and ends a check after 15 seconds.
 */
#include "cli/import/mackerel_internal.h"

#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "quorate/limits.h"

#include <stdlib.h>
#include <string.h>

#define TIMEOUT_MS 15000

/* ---- types */

static const struct {
	const char *type, *why;
} other_types[] = {
	{"host", "a metric of a host, which Mackerel's agent measures there. quorate checks from "
		 "outside and has no agent on the hosts"},
	{"connectivity",
		"reports that Mackerel's agent on a host is silent. quorate has no agent on the hosts; it can ping "
		"them: quorate monitor add NAME --ping HOST"},
	{"service",
		"a metric that is posted to Mackerel. quorate evaluates only what it has checked itself"},
	{"expression", "calculates with metrics that are in Mackerel"},
	{"anomalyDetection", "compares metrics that are in Mackerel with their past"},
	{"query", "queries metrics that are in Mackerel"},
};

static void convert_type(struct import *im, const char *field, const json_t *value)
{
	const char *type = json_string_value(value);

	if (type && strcmp(type, "external") == 0) {
		import_report_field(im, IMPORT_MAPPED, field, "http", "external");
		return;
	}
	for (size_t i = 0; type && i < ARRAY_LEN(other_types); i++)
		if (strcmp(type, other_types[i].type) == 0) {
			char *name = mem_printf("%s: %s", field, type);
			import_skip(im, name, other_types[i].why);
			free(name);
			return;
		}
	import_skip(im, field,
		"unknown; expected: external, host, connectivity, service, expression, "
		"anomalyDetection or query");
}

/* ---- fields of external monitors */

static void convert_url(struct import *im, const char *field, const json_t *value)
{
	const char *url = json_string_value(value);

	if (url && *url)
		import_url(im, field, url);
	else
		import_skip(im, field, "the monitor is skipped: there is no URL");
}

static void convert_muted(struct import *im, const char *field, const json_t *value)
{
	if (import_flag(value) != 1) {
		import_report_field(im, IMPORT_MAPPED, field, NULL, "false: alerts as usual");
		return;
	}
	import_set(im, "enabled", json_false());
	import_report_field(im, IMPORT_APPROXIMATED, field, "enabled",
		"a muted monitor is checked, and nobody is notified. Here it is paused. To have it checked without "
		"notifications, remove 'enabled: false' and run: quorate mute add MONITOR --for 30d");
}

/* Whether a check of SOURCE may change something on its target. Then quorate does not repeat it at
 * once, and waits for the second scheduled check instead (quorum.rounds: 0). */
static bool changes_target(const json_t *source)
{
	const char *method = value_text(source, "method", "GET");

	return strcmp(method, "GET") != 0 && strcmp(method, "HEAD") != 0;
}

/*
 * Mackerel opens an alert at the Nth failure in a row, N-1 minutes after the first one.
 * quorate's confirmation rounds are seconds apart and have another purpose: to show that several
 * locations agree. So the delay becomes alert.after.
 */
static void convert_attempts(struct import *im, const char *field, const json_t *value)
{
	json_int_t attempts = json_integer_value(value);
	bool slowly = changes_target(im->source);
	json_int_t minutes = attempts - 1 - slowly;

	if (!json_is_integer(value) || attempts < 0 || attempts > 1000) {
		import_report_field(
			im, IMPORT_IMPOSSIBLE, field, NULL, "expected: a number from 1 to 10");
		return;
	}
	if (minutes > 0)
		import_set(im, "alert.after", json_sprintf("%lldm", (long long)minutes));
	if (attempts <= 1 && !slowly)
		import_report_field(im, IMPORT_MAPPED, field, NULL,
			"1: an alert opens when the quorum has confirmed the outage, within "
			"seconds");
	else if (slowly)
		import_report_field(im, IMPORT_APPROXIMATED, field,
			minutes > 0 ? "alert.after" : NULL,
			"%lld for a method that may change something: the quorum requires two checks, a minute apart%s",
			(long long)attempts,
			minutes > 0 ? ", and the alert waits for the rest of the time" : "");
	else
		import_report_field(im, IMPORT_APPROXIMATED, field, "alert.after",
			"%lld failures, a minute apart: the quorum confirms an outage within "
			"seconds, and the alert opens when it has lasted %lldm. Alerts about "
			"response time and certificates do not wait",
			(long long)attempts, (long long)minutes);
}

/* A threshold at or above the timeout can never be crossed, here or in Mackerel. */
static void convert_response_time(struct import *im, const char *field, const json_t *value)
{
	const char *path = strstr(field, "Warning") ? "expect.response_time.warning"
						    : "expect.response_time.critical";
	json_t *limit = import_duration(value, 1);

	if (limit && json_number_value(value) < TIMEOUT_MS) {
		import_map(im, field, path, limit);
		return;
	}
	json_decref(limit);
	if (import_is_empty(value))
		import_report_field(im, IMPORT_MAPPED, field, NULL, "empty: not set");
	else
		import_report_field(im, IMPORT_IMPOSSIBLE, field, path,
			"a check times out after 15 s, here and in Mackerel; expected: 1 to 14999");
}

static void convert_average(struct import *im, const char *field, const json_t *value)
{
	json_int_t minutes = json_integer_value(value);

	if (minutes > 1 && minutes <= 60) {
		import_set(im, "expect.response_time.average_over",
			json_sprintf("%lldm", (long long)minutes));
		import_report_field(im, IMPORT_MAPPED, field, "expect.response_time.average_over",
			"each probe has its own average");
	} else if (minutes > 60) {
		import_report_field(im, IMPORT_IMPOSSIBLE, field, NULL,
			"each check is evaluated separately; expected: 1 to 60 minutes");
	} else {
		import_report_field(
			im, IMPORT_MAPPED, field, NULL, "each check is evaluated separately");
	}
}

static void convert_follow(struct import *im, const char *field, const json_t *value)
{
	if (import_flag(value) != 1) {
		import_report_field(
			im, IMPORT_MAPPED, field, NULL, "false: redirects are not followed");
		return;
	}
	import_set(im, "expect.follow", json_integer(2));
	import_set(im, "request.cookies", json_true());
	import_report_field(im, IMPORT_MAPPED, field, "expect.follow",
		"at most two redirects, with the cookies that they set, as in Mackerel");
}

static void convert_headers(struct import *im, const char *field, const json_t *value)
{
	json_t *header;
	size_t i;

	if (json_is_array(value) && json_array_size(value) == 0)
		import_report_field(im, IMPORT_APPROXIMATED, field, NULL,
			"no header at all: quorate still sends Cache-Control: no-cache");
	else if (import_is_empty(value))
		import_report_field(
			im, IMPORT_MAPPED, field, NULL, "the usual ones, Cache-Control: no-cache");
	else if (!json_is_array(value))
		import_report_field(
			im, IMPORT_IMPOSSIBLE, field, NULL, "expected: a list of names and values");
	json_array_foreach (value, i, header)
		import_header(
			im, field, value_text(header, "name", ""), value_text(header, "value", ""));
}

static void convert_body(struct import *im, const char *field, const json_t *value)
{
	if (import_is_empty(value))
		import_report_field(im, IMPORT_MAPPED, field, NULL, "empty: not set");
	else if (json_is_string(value))
		import_body(im, field, json_string_value(value));
	else
		import_report_field(im, IMPORT_IMPOSSIBLE, field, NULL, "expected: a text");
}

static const struct import_field external_fields[] = {
	{.name = "id", .to = "external_id"},
	{.name = "name", .to = "name"},
	{.name = "type", .convert = convert_type},
	{.name = "memo", .to = "memo", .max_bytes = MEMO_MAX_BYTES},
	{.name = "isMute", .convert = convert_muted},
	{.name = "notificationInterval", .to = "alert.remind", .as = AS_MINUTES},
	{.name = "method", .convert = import_method},
	{.name = "url", .convert = convert_url},
	{.name = "maxCheckAttempts", .convert = convert_attempts},
	{.name = "service", .to = "service"},
	{.name = "responseTimeCritical", .convert = convert_response_time},
	{.name = "responseTimeWarning", .convert = convert_response_time},
	{.name = "responseTimeDuration", .convert = convert_average},
	{.name = "requestBody", .convert = convert_body},
	{.name = "containsString", .to = "expect.body_contains", .as = AS_LIST},
	{.name = "certificationExpirationCritical",
		.to = "expect.certificate_days.critical",
		.as = AS_NUMBER},
	{.name = "certificationExpirationWarning",
		.to = "expect.certificate_days.warning",
		.as = AS_NUMBER},
	{.name = "skipCertificateVerification", .convert = import_insecure},
	{.name = "followRedirect", .convert = convert_follow},
	{.name = "expectedStatusCode", .to = "expect.status", .as = AS_NUMBER},
	{.name = "headers", .convert = convert_headers},
	{.name = "dualstack", .to = "request.family"},
	{0},
};

/* ---- a whole monitor */

static void convert_monitor(struct import *im, const json_t *written, size_t i)
{
	static const char *const numbers[] = {"maxCheckAttempts", "responseTimeWarning",
		"responseTimeCritical", "responseTimeDuration"};
	json_t *source = json_deep_copy(written);
	char place[32];

	for (size_t k = 0; k < ARRAY_LEN(numbers); k++)
		import_unquote(source, numbers[k]);
	snprintf(place, sizeof(place), "monitors[%zu]", i);
	import_begin(im, source, value_text(source, "name", value_text(source, "type", place)));
	if (!json_is_object(source)) {
		import_skip(im, place, "expected: an object");
	} else if (strcmp(value_text(source, "type", ""), "external") != 0) {
		convert_type(im, "type", json_object_get(source, "type"));
	} else {
		import_fields(im, source, "", external_fields);
		if (!import_get(im, "http"))
			import_skip(im, "url", "the monitor is skipped: there is no URL");
		import_no_certificate_days(im, "certificationExpirationWarning");
		mackerel_label(im);
	}
	import_end(im);
	json_decref(source);
}

static const struct import_field root_fields[] = {IMPORT_ELSEWHERE("monitors"),
	IMPORT_ELSEWHERE("notificationGroups"), IMPORT_ELSEWHERE("downtimes"), {0}};

static const char *recognize(const json_t *root)
{
	for (const struct import_field *f = root_fields; f->name; f++)
		if (json_is_array(json_object_get(root, f->name)))
			return "answer";
	return NULL;
}

/* Members of a file besides its lists. */
static void report_rest(struct import *im, const json_t *root)
{
	if (json_object_size(root) == 1)
		return;
	import_begin(im, root, "the file");
	import_fields(im, root, "", root_fields);
	import_end_other(im);
}

static const char *convert(struct import *im)
{
	const json_t *root, *monitor;
	size_t at = 0, i;

	json_object_set_new(im->defaults, "interval", json_string("60s"));
	json_object_set_new(im->defaults, "timeout", json_string("15s"));
	while ((root = import_document(im, &at, NULL))) {
		report_rest(im, root);
		mackerel_groups(im, root);
	}
	for (at = 0; (root = import_document(im, &at, NULL));)
		json_array_foreach (json_object_get(root, "monitors"), i, monitor)
			convert_monitor(im, monitor, i);
	for (at = 0; (root = import_document(im, &at, NULL));)
		mackerel_downtimes(im, root);
	return im->n_found > 0
		       ? NULL
		       : "no monitor was found; accepted: {\"monitors\": [...]}, as 'mkr monitors pull' writes it";
}

const struct import_format import_mackerel = {
	.name = "mackerel",
	.title = "Mackerel",
	.reads =
		"monitors.json of 'mkr monitors pull', and what its API returns for downtimes and notification-groups",
	.recognize = recognize,
	.convert = convert,
	.client = {.agent = "mackerel-http-checker", .bypasses_caches = true},
};
