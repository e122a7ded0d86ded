// SPDX-License-Identifier: MIT
/* Lists of registries as IANA publishes them (RFC 9224, section 4), and answers as RFC 9083 has them. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "probe/checks/rdap.h"
#include "proto/base/clock.h"
#include "quorate/attr.h"
#include "quorate/monitor.h"

#include <string.h>

static const char directory[] =
	"{\"version\": \"1.0\", \"publication\": \"2026-12-01T00:00:00Z\", \"services\": ["
	"[[\"net\", \"com\"], [\"https://registry.example.com/myrdap/\"]],"
	"[[\"org\", \"mytld\"], [\"http://example.org/\", \"https://example.org/rdap\"]],"
	"[[\"uk\"], [\"https://uk.example/\"]], [[\"co.uk\"], [\"https://co.uk.example/\"]],"
	"[[\"xn--zckzah\"], [\"http://example.net/rdap/xn--zckzah/\"]],"
	"[[\"ftp\"], [\"ftp://example.net/\"]], [[\"none\"], []], [[], "
	"[\"https://nobody.example/\"]], [], 5]}";

static void test_find(void **state UNUSED)
{
	static const struct {
		const char *domain, *url;
	} rows[] = {
		{"example.com", "https://registry.example.com/myrdap/domain/example.com"},
		{"EXAMPLE.NET.", "https://registry.example.com/myrdap/domain/EXAMPLE.NET"},
		{"example.mytld", "https://example.org/rdap/domain/example.mytld"},
		{"example.uk", "https://uk.example/domain/example.uk"},
		{"example.co.uk", "https://co.uk.example/domain/example.co.uk"},
		{"xn--r8jz45g.xn--zckzah",
			"http://example.net/rdap/xn--zckzah/domain/xn--r8jz45g.xn--zckzah"},
		{"com", NULL},
		{"telecom", NULL},
		{"example.telecom", NULL},
		{"example.ftp", NULL},
		{"example.none", NULL},
		{".", NULL},
		{"", NULL},
	};
	json_t *list = json_loads(directory, 0, NULL);

	assert_non_null(list);
	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		char url[URL_MAX_BYTES + 1];
		bool found = rdap_query_url(list, rows[i].domain, url);
		if (found != (rows[i].url != NULL))
			fail_msg("%s: %s", rows[i].domain, found ? url : "not found");
		if (found)
			assert_string_equal(url, rows[i].url);
	}
	json_decref(list);
}

static void test_read(void **state UNUSED)
{
#define DOMAIN(more) "{\"objectClassName\": \"domain\", \"ldhName\": \"example.com\"" more "}"
	static const struct {
		const char *answer;
		bool is;
		const char *ends, *hold;
	} rows[] = {
		{DOMAIN(", \"status\": [\"client transfer prohibited\"], \"events\": ["
			"{\"eventAction\": \"registration\", \"eventDate\": "
			"\"1995-08-14T04:00:00Z\"},"
			"{\"eventAction\": \"expiration\", \"eventDate\": "
			"\"2027-08-13T04:00:00Z\"}]"),
			true, "2027-08-13T04:00:00Z", NULL},
		{DOMAIN(""), true, NULL, NULL},
		{DOMAIN(", \"events\": [{\"eventAction\": \"expiration\", \"eventDate\": "
			"\"soon\"}]"),
			true, NULL, NULL},
		{DOMAIN(", \"events\": {\"eventAction\": 5}, \"status\": \"server hold\""), true,
			NULL, NULL},
		{DOMAIN(", \"status\": [5, \"Server Hold\"]"), true, NULL, "server hold"},
		{DOMAIN(", \"status\": [\"pending delete\"]"), true, NULL, "pending delete"},
		{"{\"objectClassName\": \"nameserver\"}", false, NULL, NULL},
		{"{\"errorCode\": 404}", false, NULL, NULL},
		{"[]", false, NULL, NULL},
	};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		json_t *answer = json_loads(rows[i].answer, 0, NULL);
		struct registration r;
		int64_t ends = UNSET;
		assert_non_null(answer);
		assert_int_equal(rdap_read(answer, &r), rows[i].is);
		if (rows[i].ends)
			assert_int_equal(time_parse(rows[i].ends, &ends), 0);
		assert_int_equal(r.ends_wall_ms, ends);
		if (rows[i].hold)
			assert_string_equal(r.hold, rows[i].hold);
		else
			assert_null(r.hold);
		json_decref(answer);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_find),
		cmocka_unit_test(test_read),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
