// SPDX-License-Identifier: MIT
/* The table of the steps of a journey or a browser. Rules over several fields are in
 * journey_rules.c and browser_rules.c. */
#include "proto/monitor/journey.h"

#include "proto/base/dump.h"
#include "proto/base/mem.h"
#include "proto/base/pattern.h"
#include "proto/monitor/monitor_internal.h"

#include <stdlib.h>
#include <string.h>

/* ---- a body written as JSON, kept as its text */

const char *journey_secret_of(const json_t *value)
{
	return json_object_size(value) == 1 ? json_string_value(json_object_get(value, "secret"))
					    : NULL;
}

/* Calls FN for each name of a secret in VALUE; ends with the first result that is not 0. */
static int each_secret(const json_t *value, int (*fn)(void *arg, const char *name), void *arg)
{
	const char *name = journey_secret_of(value);
	const json_t *inner;
	int result = 0;
	size_t i;

	if (name != NULL)
		return fn(arg, name);
	json_array_foreach (value, i, inner)
		if ((result = each_secret(inner, fn, arg)) != 0)
			return result;
	for (void *at = json_object_iter((json_t *)(uintptr_t)value); at != NULL && result == 0;
		at = json_object_iter_next((json_t *)(uintptr_t)value, at))
		result = each_secret(json_object_iter_value(at), fn, arg);
	return result;
}

static int check_name(void *why, const char *name)
{
	return secret_name_check(&name, why);
}

static int json_decode(const json_t *in, void *out, const char **why)
{
	char *text = dump_json(in, JSON_COMPACT | JSON_ENCODE_ANY);

	ensure(text != NULL);
	*why = "JSON of at most 65536 bytes";
	if (strlen(text) > REQUEST_BODY_MAX_BYTES || each_secret(in, check_name, why) != 0) {
		free(text);
		return -1;
	}
	*(char **)out = text;
	return 0;
}

static json_t *json_encode(const void *in)
{
	const char *text = *(char *const *)in;

	return text == NULL ? NULL : json_loads(text, JSON_DECODE_ANY, NULL);
}

static void json_unset(void *out)
{
	*(char **)out = NULL;
}

static void json_clear(void *out)
{
	free(*(char **)out);
}

static const struct field_custom json_custom = {
	.decode = json_decode,
	.encode = json_encode,
	.unset = json_unset,
	.clear = json_clear,
	.json_schema = "{}",
};

static int add_secret(void *arg, const char *name)
{
	struct pairs *secrets = arg;

	for (size_t i = 0; i < secrets->n; i++)
		if (strcmp(secrets->item[i].name, name) == 0)
			return 0;
	secrets->item = mem_resize(secrets->item, secrets->n + 1, sizeof(*secrets->item));
	secrets->item[secrets->n++] =
		(struct pair){.name = mem_strdup(name), .secret = mem_strdup(name)};
	return 0;
}

void journey_settle(struct monitor *m)
{
	struct journey_step *steps = m->steps.item;

	if (m->type != CHECK_JOURNEY)
		return;
	for (size_t i = 0; i < m->steps.n; i++) {
		json_t *body = steps[i].json != NULL ? json_encode(&steps[i].json) : NULL;
		(void)each_secret(body, add_secret, &steps[i].json_secrets);
		json_decref(body);
		steps[i].fills = true;
	}
}

int journey_method(const struct journey_step *step)
{
	bool sends = step->body.value != NULL || step->body.secret != NULL || step->form.n > 0 ||
		     step->json != NULL;

	return step->method >= 0 ? step->method : sends ? METHOD_POST : METHOD_GET;
}

/* ---- tables */

// clang-format off
#define FIELDS(table) .fields = (table), .n_fields = ARRAY_LEN(table)

#define OF(member) offsetof(struct saved_value, member)
static const struct field saved_fields[] = {
	{.name = "name", .type = FIELD_STRING, .offset = OF(name), .flags = FIELD_REQUIRED, .min = 1, .max = JOURNEY_NAME_MAX_BYTES,
		.check = saved_name_check, .doc = "Later steps refer to the value as {{NAME}}."},
	{.name = "json", .type = FIELD_STRING, .offset = OF(json), .max = POINTER_MAX_BYTES, .check = pointer_check,
		.doc = "Its location in a JSON body, as a JSON Pointer (RFC 6901)."},
	{.name = "header", .type = FIELD_STRING, .offset = OF(header), .min = 1, .max = NAME_MAX_BYTES, .check = token_check,
		.doc = "The header that contains it."},
	{.name = "cookie", .type = FIELD_STRING, .offset = OF(cookie), .min = 1, .max = NAME_MAX_BYTES, .check = token_check,
		.doc = "The cookie that contains it."},
	{.name = "regex", .type = FIELD_STRING, .offset = OF(regex), .min = 1, .max = PATTERN_MAX_BYTES, .check = pattern_check,
		.doc = "A regular expression (PCRE2) that extracts it from the body, or from the "
		       "given source: its first group, or the whole match."},
	{.name = "decode", .type = FIELD_ENUM, .offset = OF(decode), .names = value_decoding_names,
		.doc = "With url, escapes such as %3D are decoded; by default url for the cookie "
		       "XSRF-TOKEN, otherwise none."},
};
static const struct schema saved_schema = {.name = "saved value", FIELDS(saved_fields), .size_bytes = sizeof(struct saved_value),
	.check = saved_value_check};
#undef OF

#define OF(member) offsetof(struct threshold_ms, member)
static const struct field time_fields[] = {
	{.name = "warning", .type = FIELD_DURATION, .offset = OF(warning_ms), .min = 1, .max = TIMEOUT_MAX_MS,
		.doc = "The warning threshold."},
	{.name = "critical", .type = FIELD_DURATION, .offset = OF(critical_ms), .min = 1, .max = TIMEOUT_MAX_MS,
		.doc = "The critical threshold."},
};
static const struct schema time_schema = {.name = "thresholds of a step's time", FIELDS(time_fields),
	.size_bytes = sizeof(struct threshold_ms), .check = thresholds_ms_check};
#undef OF

#define OF(member) offsetof(struct expect, member)
static const struct field step_expect_fields[] = {
	{.name = "status", .type = FIELD_CUSTOM, .offset = OF(status), .variants = OF_JOURNEY, .custom = &status_custom,
		.doc = "Accepted status codes, classes and ranges; 2xx when redirects are followed, 2xx and 3xx when not."},
	{.name = "follow", .type = FIELD_CUSTOM, .offset = OF(follow), .variants = OF_JOURNEY, .custom = &follow_custom,
		.fallback = "5", .input_fallback = "20", .doc = "Maximum number of redirects to follow; 0 or false: none."},
	{.name = "body_contains", .type = FIELD_STRINGS, .offset = OF(body_contains), .max = PATTERNS_MAX,
		.check = patterns_check, .doc = "One or more strings that the body must contain."},
	{.name = "body_not_contains", .type = FIELD_STRINGS, .offset = OF(body_not_contains), .max = PATTERNS_MAX,
		.check = patterns_check, .doc = "One or more strings that the body must not contain."},
	{.name = "visible", .type = FIELD_STRINGS, .offset = OF(visible), .variants = OF_BROWSER, .max = PATTERNS_MAX,
		.check = selectors_check, .doc = "CSS selectors of elements that must be visible."},
	{.name = "body_regex", .type = FIELD_STRINGS, .offset = OF(body_regex), .variants = OF_JOURNEY, .max = PATTERNS_MAX,
		.check = regexes_check, .doc = "Regular expression, or several (PCRE2), that the body must match."},
	{.name = "body_not_regex", .type = FIELD_STRINGS, .offset = OF(body_not_regex), .variants = OF_JOURNEY, .max = PATTERNS_MAX,
		.check = regexes_check, .doc = "Regular expression, or several, that the body must not match."},
	{.name = "json", .type = FIELD_LIST, .offset = OF(json), .variants = OF_JOURNEY, .sub = &json_rule_schema, .max = RULES_MAX,
		.doc = "Values that a JSON body must have."},
	{.name = "headers", .type = FIELD_LIST, .offset = OF(headers), .variants = OF_JOURNEY, .sub = &header_rule_schema, .max = RULES_MAX,
		.doc = "Headers that the response must or must not have."},
	{.name = "response_time", .type = FIELD_OBJECT, .offset = OF(response_time), .sub = &time_schema,
		.doc = "Thresholds for the duration of this step, including redirects."},
};
static const struct schema step_expect_schema = {.name = "expectations of a step", FIELDS(step_expect_fields),
	.size_bytes = sizeof(struct expect)};
#undef OF

static const char *const credential_fields[] = {"password", "passwd", "pass", "pwd", "pin", "secret", "token", NULL};
static const char *const credential_selectors[] = {"#password", "#passwd", "#pass", "[name=password]", "input[name=password]",
	"[type=password]", "input[type=password]", NULL};
#define OF(member) offsetof(struct journey_step, member)
static const struct field step_fields[] = {
	{.name = "name", .type = FIELD_STRING, .offset = OF(name), .flags = FIELD_REQUIRED, .min = 1, .max = JOURNEY_NAME_MAX_BYTES,
		.check = line_check, .doc = "The name of the step, shown in alerts when it fails."},
	{.name = "url", .type = FIELD_STRING, .offset = OF(url), .min = 1, .max = URL_MAX_BYTES, .check = step_url_check,
		.doc = "The URL to request, absolute or relative to the target; if omitted, the target, "
		       "or in a browser the current page."},
	{.name = "method", .type = FIELD_ENUM, .offset = OF(method), .variants = OF_JOURNEY, .names = http_method_names,
		.doc = "The HTTP method; by default POST for a step with a body, otherwise GET."},
	{.name = "headers", .type = FIELD_CREDENTIALS, .offset = OF(headers), .variants = OF_JOURNEY, .max = HEADERS_MAX, .sensitive = credential_headers,
		.check = headers_check, .doc = "Request headers, besides those of request.headers."},
	{.name = "form", .type = FIELD_CREDENTIALS, .offset = OF(form), .variants = OF_JOURNEY, .max = FORM_FIELDS_MAX, .sensitive = credential_fields,
		.doc = "Form fields, submitted as a browser would."},
	{.name = "json", .type = FIELD_CUSTOM, .offset = OF(json), .variants = OF_JOURNEY, .flags = FIELD_SECRET, .custom = &json_custom,
		.accepts = "any JSON of at most 65536 bytes",
		.doc = "The request body as JSON; {secret: NAME} may replace any string in it."},
	{.name = "json_secrets", .type = FIELD_CREDENTIALS, .offset = OF(json_secrets), .variants = OF_JOURNEY, .flags = FIELD_WIRE, .max = FORM_FIELDS_MAX,
		.doc = "The secrets that json names."},
	{.name = "body", .type = FIELD_CREDENTIAL, .offset = OF(body), .variants = OF_JOURNEY, .max = REQUEST_BODY_MAX_BYTES,
		.doc = "The raw request body. Saved values are inserted without escaping."},
	{.name = "fill", .type = FIELD_CREDENTIALS, .offset = OF(fill), .variants = OF_BROWSER, .max = FORM_FIELDS_MAX,
		.sensitive = credential_selectors, .check = browser_fill_check, .doc = "CSS selectors of fields, and the text to type into each, in order."},
	{.name = "click", .type = FIELD_CUSTOM, .offset = OF(click), .variants = OF_BROWSER, .custom = &click_custom,
		.doc = "The element to click: a CSS selector, or {\"text\": \"Log in\"} for a link or button with this text."},
	{.name = "optional", .type = FIELD_BOOL, .offset = OF(optional), .variants = OF_BROWSER, .flags = FIELD_SPARSE, .fallback = "false",
		.doc = "Whether the step is skipped if its first element does not appear, such as a banner that is not always shown."},
	{.name = "expect", .type = FIELD_OBJECT, .offset = OF(expect), .sub = &step_expect_schema, .doc = "What is expected of the response, or of the page."},
	{.name = "save", .type = FIELD_LIST, .offset = OF(save), .variants = OF_JOURNEY, .sub = &saved_schema, .max = JOURNEY_VALUES_MAX,
		.doc = "Values to save for later steps. They never appear in results."},
	{.name = "fills", .type = FIELD_BOOL, .offset = OF(fills), .variants = OF_JOURNEY, .flags = FIELD_WIRE, .fallback = "false",
		.doc = "Always true. A probe that would not replace {{NAME}} in all fields declines the monitor."},
};
const struct schema journey_step_schema = {.name = "step of a journey", FIELDS(step_fields), .size_bytes = sizeof(struct journey_step),
	.check = journey_step_check, .whole = true};
#undef OF
// clang-format on
