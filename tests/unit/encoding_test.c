// SPDX-License-Identifier: MIT
/* The small helpers for text: base64, hexadecimal digits, HTML, members of JSON objects, units of time. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "proto/base/encoding.h"
#include "proto/base/html.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/percent.h"
#include "quorate/duration.h"

#include <stdlib.h>
#include <string.h>

static void bytes_are_encoded(void **state UNUSED)
{
	static const struct {
		const char *bytes;
		size_t n;
		const char *base64, *base64url, *hex;
	} cases[] = {
		{"", 0, "", "", ""},
		{"f", 1, "Zg==", "Zg", "66"},
		{"fo", 2, "Zm8=", "Zm8", "666f"},
		{"foo", 3, "Zm9v", "Zm9v", "666f6f"},
		{"foob", 4, "Zm9vYg==", "Zm9vYg", "666f6f62"},
		{"\xfb\xff\xbf\0", 4, "+/+/AA==", "-_-_AA", "fbffbf00"},
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		size_t n = cases[i].n;
		char *out = mem_alloc(BASE64_SIZE(n)), hex[16];

		assert_int_equal(base64_encode(out, cases[i].bytes, n), BASE64_SIZE(n) - 1);
		assert_string_equal(out, cases[i].base64);
		assert_int_equal(
			base64url_encode(out, cases[i].bytes, n), strlen(cases[i].base64url));
		assert_string_equal(out, cases[i].base64url);
		assert_int_equal(base64_decode(hex, cases[i].base64, strlen(cases[i].base64)), n);
		assert_memory_equal(hex, cases[i].bytes, n);
		memset(hex, 'x', sizeof(hex));
		assert_int_equal(base64url_decode(hex, out, strlen(out)), n);
		assert_memory_equal(hex, cases[i].bytes, n);
		memset(hex, 'x', sizeof(hex));
		hex_encode(hex, cases[i].bytes, n);
		assert_string_equal(hex, cases[i].hex);
		free(out);
	}
}

static void each_form_of_base64_is_strict(void **state UNUSED)
{
	static const struct {
		const char *text;
		ssize_t base64, base64url, prefix; /* the sizes */
	} cases[] = {{"Zm8=", 2, -1, 2}, {"Zm8", -1, 2, 2}, {"Zm9vY", -1, -1, 3},
		{"Z===", -1, -1, 0}, {"====", -1, -1, 0}, {"Zg==Zg==", -1, -1, 1},
		{"    Zm9v", -1, -1, 0}, {"Zm9v\r\n\r\n", -1, -1, 3}, {"Zm+/", 3, -1, 3},
		{"Zm-_", -1, 3, 1}};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const char *text = cases[i].text;
		char out[8];

		assert_int_equal(base64_decode(out, text, strlen(text)), cases[i].base64);
		assert_int_equal(base64url_decode(out, text, strlen(text)), cases[i].base64url);
		assert_int_equal(base64_decode_prefix(out, text), cases[i].prefix);
	}
}

static void components_are_percent_encoded(void **state UNUSED)
{
	static const struct {
		const char *text;
		size_t n;
		const char *plain;
		size_t plain_bytes;
		bool is_canonical; /* PLAIN is encoded to TEXT */
	} cases[] = {{"a-._~%2F%20%C3%BC", 17, "a-._~/ ü", 9, true}, {"", 0, "", 0, true},
		{"abc", 0, "", 0, false}, {"%41%41", 5, "A%4", 3, false},
		{"+%zz%00a", 8, "+%zz\0a", 6, false}};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		size_t n;
		char *plain = percent_decode(cases[i].text, cases[i].n, &n),
		     *text = percent_encode(plain);

		assert_int_equal(n, cases[i].plain_bytes);
		assert_memory_equal(plain, cases[i].plain, n + 1);
		assert_int_equal(strcmp(text, cases[i].text) == 0, cases[i].is_canonical);
		free(plain);
		free(text);
	}
}

static void hex_digits_have_values(void **state UNUSED)
{
	static const struct {
		char c;
		int value;
	} cases[] = {{'0', 0}, {'9', 9}, {'a', 10}, {'f', 15}, {'A', 10}, {'F', 15}, {'/', -1},
		{':', -1}, {'@', -1}, {'G', -1}, {'`', -1}, {'g', -1}, {'\0', -1}, {'\xe1', -1}};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++)
		assert_int_equal(hex_digit(cases[i].c), cases[i].value);
}

static void text_is_no_markup(void **state UNUSED)
{
	static const struct {
		const char *text;
		unsigned flags;
		const char *html;
	} cases[] = {
		{"", 0, ""},
		{"<a b=\"c\">&amp; 東京", 0, "&lt;a b=&quot;c&quot;&gt;&amp;amp; 東京"},
		{"'\n", 0, "'\n"},
		{"'\n", HTML_APOSTROPHES, "&#39;\n"},
		{"'\n", HTML_LINE_BREAKS, "'<br>"},
		{"'\n", HTML_APOSTROPHES | HTML_LINE_BREAKS, "&#39;<br>"},
	};
	struct buf out;

	buf_init(&out, 100);
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		assert_int_equal(html_escape(&out, cases[i].text, cases[i].flags), 0);
		assert_string_equal(buf_text(&out), cases[i].html);
		buf_clear(&out);
	}
	buf_init(&out, 4);
	assert_int_equal(html_escape(&out, "a&", 0), -1);
	assert_string_equal(buf_text(&out), "a");
	buf_clear(&out);
}

static void only_strings_are_text_members(void **state UNUSED)
{
	static const struct {
		const char *json, *text;
	} cases[] = {
		{"{\"a.b\": \"c\"}", "c"},
		{"{\"a.b\": \"\"}", ""},
		{"{\"a.b\": 1}", NULL},
		{"{\"a.b\": null}", NULL},
		{"{\"a\": {\"b\": \"c\"}}", NULL},
		{"[]", NULL},
		{"no document", NULL},
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		json_t *object = json_loads(cases[i].json, 0, NULL);
		const char *text = cases[i].text;

		if (text)
			assert_string_equal(member_text(object, "a.b"), text);
		else
			assert_null(member_text(object, "a.b"));
		assert_string_equal(member_text_or_empty(object, "a.b"), text ? text : "");
		json_decref(object);
	}
}

static void lists_have_items(void **state UNUSED)
{
	static const struct {
		const char *list;
		bool has;
	} cases[] = {{"[\"1\"]", true}, {"[null, \"2\", \"1\"]", true}, {"[1]", false},
		{"[\"10\"]", false}, {"[[\"1\"]]", false}, {"[]", false}, {"\"1\"", false},
		{"no list", false}};
	json_t *item = json_string("1");

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		json_t *list = json_loads(cases[i].list, JSON_DECODE_ANY, NULL);

		assert_int_equal(list_has(list, item), cases[i].has);
		assert_int_equal(list_has_text(list, "1"), cases[i].has);
		assert_false(list_has_text(list, NULL));
		json_decref(list);
	}
	json_decref(item);
}

static void units_agree_with_durations(void **state UNUSED)
{
	static const struct {
		const char *text;
		int64_t ms, s;
	} cases[] = {
		{"1s", SECOND_MS, 1}, {"1m", MINUTE_MS, MINUTE_S}, {"1h", HOUR_MS, HOUR_S},
		{"30d", 30 * DAY_MS, 30 * DAY_S}, /* more than an int holds */
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		int64_t ms;

		assert_int_equal(duration_parse(cases[i].text, &ms), 0);
		assert_int_equal(cases[i].ms, ms);
		assert_int_equal(cases[i].s * 1000, ms);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(bytes_are_encoded),
		cmocka_unit_test(each_form_of_base64_is_strict),
		cmocka_unit_test(components_are_percent_encoded),
		cmocka_unit_test(hex_digits_have_values),
		cmocka_unit_test(text_is_no_markup),
		cmocka_unit_test(only_strings_are_text_members),
		cmocka_unit_test(lists_have_items),
		cmocka_unit_test(units_agree_with_durations),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
