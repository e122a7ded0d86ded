// SPDX-License-Identifier: MIT
/* Keys in URLs: which ones are found in a text, and what stays around them. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "proto/base/url_keys.h"
#include "quorate/attr.h"

#include <stdlib.h>

static void keys_are_redacted(void **state UNUSED)
{
	// clang-format off
	static const char *const rows[][2] = {
		{"https://a/?api_key=s3", "https://a/?api_key=[redacted]"},
		{"a/?x=1&accessToken=s3&apikey=s4#f", "a/?x=1&accessToken=[redacted]&apikey=[redacted]#f"},
		{"a/?X-Amz-Signature=s3", "a/?X-Amz-Signature=[redacted]"},
		{"<a href=\"a?x=1&amp;key=s3\">", "<a href=\"a?x=1&amp;key=[redacted]\">"},
		{"{\"t\":\"a?key=s3\\n\"}", "{\"t\":\"a?key=[redacted]\\n\"}"},
		{"a?key=s3,up,99", "a?key=[redacted],up,99"},
		{"(see a?key=s.3).", "(see a?key=[redacted])."},
		{"a?key=s3）", "a?key=[redacted]）"},
		{"/in?next=%2Fh%3Fapi_key%3Ds3%26x%3D1", "/in?next=%2Fh%3Fapi_key%3D[redacted]%26x%3D1"},
		{"a?keyword=s3&monkey=1&passenger=2&author=3", NULL},
		{"a?key=&token={{secret:x}}&sig=[redacted]", NULL},
		{"key=s3 ?key %", NULL},
	};
	// clang-format on

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		char *redacted = url_keys_redact(rows[i][0]);

		assert_string_equal(redacted ? redacted : "", rows[i][1] ? rows[i][1] : "");
		free(redacted);
	}
}

static void a_name_omits_them(void **state UNUSED)
{
	static const char *const rows[][2] = {{"a/?key=s3", "a/"}, {"a?key=s3&x=1", "a?x=1"},
		{"a?x=1&token=s3&sig=s4#f", "a?x=1#f"}, {"a?keyword=x", "a?keyword=x"}};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		char *name = url_keys_omit(rows[i][0]);

		assert_string_equal(name, rows[i][1]);
		free(name);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(keys_are_redacted), cmocka_unit_test(a_name_omits_them)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
