// SPDX-License-Identifier: MIT
/* What a step of a journey asks for: its URL, its headers with those of all steps, its body; and who gets credentials. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "probe/checks/journey_request.h"
#include "proto/base/mem.h"
#include "proto/monitor/monitor.h"

#include <stdlib.h>
#include <string.h>

#define TARGET "https://shop.test/start?a=b"

static struct journey_values values;
static struct journey_request request;
static char detail[RESULT_DETAIL_MAX_BYTES];

/* The monitor with COMMON headers, and its one STEP, as JSON. Returns why no request is possible. */
static enum reason make(const char *common, const char *step)
{
	struct problems problems = {0};
	struct monitor m;
	json_t *in = json_pack("{s:s, s:s, s:[{s:s, s:[{s:s, s:s}, {s:s, s:s}]}, o], s:{s:o}}",
		"name", "x", "journey", TARGET, "steps", "name", "first", "save", "name", "next",
		"json", "/a", "name", "token", "json", "/b", json_loads(step, 0, NULL), "request",
		"headers", json_loads(common, 0, NULL));
	assert_non_null(in);
	if (monitor_decode(in, SCHEMA_STRICT, "", &m, &problems) == -1)
		fail_msg("%s: %s", problems.item[0].path, problems.item[0].message);
	struct journey_step *s = (struct journey_step *)m.steps.item + 1;
	for (size_t i = 0; i < s->headers.n; i++)
		if (s->headers.item[i].secret != NULL) /* as a probe gets it */
			mem_set(&s->headers.item[i].value, "a-secret");
	journey_request_clear(&request);
	detail[0] = '\0';
	enum reason reason = journey_request_make(
		&request, &m, s, TARGET, &(struct http_hsts){0}, &values, detail);
	monitor_clear(&m);
	json_decref(in);
	return reason;
}

static const char *header(const char *name)
{
	for (size_t i = 0; i < request.headers.n; i++)
		if (strcmp(request.headers.item[i].name, name) == 0)
			return request.headers.item[i].value;
	return NULL;
}

static void save(const char *next, const char *token)
{
	journey_values_set(&values, "next", mem_strdup(next), false);
	journey_values_set(&values, "token", mem_strdup(token), false);
}

static void urls_are_relative_to_the_target(void **state UNUSED)
{
	static const char *const rows[][2] = {
		{"{\"name\": \"s\"}", TARGET},
		{"{\"name\": \"s\", \"url\": \"/cart?t={{token}}\"}",
			"https://shop.test/cart?t=a%26b"},
		{"{\"name\": \"s\", \"url\": \"cart\"}", "https://shop.test/cart"},
		{"{\"name\": \"s\", \"url\": \"{{next}}\"}", "https://shop.test/next?c=d&e"},
		{"{\"name\": \"s\", \"url\": \"http://other.test/{{next}}\"}",
			"http://other.test/%2Fnext%3Fc%3Dd%26e"},
	};
	save("/next?c=d&e", "a&b");
	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		assert_int_equal(make("{}", rows[i][0]), REASON_OK);
		assert_string_equal(request.url, rows[i][1]);
	}
}

static void headers_of_all_steps_stay_with_the_target(void **state UNUSED)
{
	const char *common =
		"{\"X-Key\": \"all\", \"accept-language\": \"ja\", \"X-Own\": \"all\"}";
	assert_int_equal(make(common, "{\"name\": \"s\", \"headers\": {\"x-own\": \"{{token}}\"}, "
				      "\"form\": {\"a\": "
				      "\"b\"}}"),
		REASON_OK);
	assert_string_equal(header("X-Key"), "all");
	assert_string_equal(header("x-own"), "a&b");
	assert_null(header("X-Own"));
	assert_string_equal(header("Content-Type"), "application/x-www-form-urlencoded");
	assert_string_equal(request.body, "a=b");
	assert_int_equal(make(common, "{\"name\": \"s\", \"url\": \"https://other.test/\", "
				      "\"headers\": {\"X-Own\": "
				      "{\"secret\": \"s\"}}}"),
		REASON_OK);
	assert_null(header("X-Key"));
	assert_string_equal(header("accept-language"), "ja");
	assert_string_equal(header("X-Own"), "a-secret"); /* it was written for this host */
}

static void an_answer_cannot_lead_credentials_away(void **state UNUSED)
{
	const char *secret = "{\"name\": \"s\", \"url\": \"{{next}}\", \"headers\": {\"X\": "
			     "{\"secret\": \"s\"}}}";
	save("https://shop.test/a", "x");
	assert_int_equal(make("{}", secret), REASON_OK);
	save("https://other.test/a", "x");
	assert_int_equal(make("{}", secret), REASON_HTTP_REDIRECT_FOREIGN);
	assert_non_null(strstr(detail, "is not on the target's host"));
	assert_int_equal(make("{}", "{\"name\": \"s\", \"url\": \"{{next}}\"}"), REASON_OK);
	assert_true(request.url_from_response);
}

static void what_breaks_a_request_is_told(void **state UNUSED)
{
	save("gopher://shop.test/", "a\r\nX-Admin: 1");
	assert_int_equal(
		make("{}", "{\"name\": \"s\", \"url\": \"{{next}}\"}"), REASON_CONTENT_UNSAVED);
	assert_non_null(strstr(detail, "neither http nor https"));
	assert_int_equal(make("{}", "{\"name\": \"s\", \"headers\": {\"X\": \"{{token}}\"}}"),
		REASON_CONTENT_UNSAVED);
	assert_non_null(strstr(detail, "the header X has a line break"));
	assert_int_equal(make("{}", "{\"name\": \"s\", \"url\": \"/{{token}}\", \"form\": {\"a\": "
				    "\"{{token}}\"}}"),
		REASON_OK);
}

static void saved_values_that_are_too_long_are_no_outage(void **state UNUSED)
{
#define FIVE "{{token}}{{token}}{{token}}{{token}}{{token}}"
	static const char *const rows[][2] = {
		{"{\"name\": \"s\", \"url\": \"/" FIVE "\"}", "the URL would have"},
		{"{\"name\": \"s\", \"headers\": {\"X\": \"" FIVE "\"}}", "X would have"},
		{"{\"name\": \"s\", \"body\": \"" FIVE "\"}", "the body would have"},
		{"{\"name\": \"s\", \"json\": [\"" FIVE "\"]}", "the body would have"},
		/* Each member fits, but not all of them. */
		{"{\"name\": \"s\", \"json\": [\"{{token}}{{token}}\", \"{{token}}{{token}}\"]}",
			"the body would have"},
	};
	char *longest = memset(mem_alloc(JOURNEY_VALUE_BYTES + 1), 'x', JOURNEY_VALUE_BYTES);
	save("/", longest);
	free(longest);
	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		assert_int_equal(make("{}", rows[i][0]), REASON_INTERNAL_LIMIT);
		assert_non_null(strstr(detail, rows[i][1]));
	}
}

static int teardown(void **state UNUSED)
{
	journey_request_clear(&request);
	journey_values_clear(&values);
	return 0;
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(urls_are_relative_to_the_target),
		cmocka_unit_test(headers_of_all_steps_stay_with_the_target),
		cmocka_unit_test(an_answer_cannot_lead_credentials_away),
		cmocka_unit_test(what_breaks_a_request_is_told),
		cmocka_unit_test(saved_values_that_are_too_long_are_no_outage),
	};

	return cmocka_run_group_tests(tests, NULL, teardown);
}
