// SPDX-License-Identifier: MIT
/* Keys in URLs: which values are keys, what stays around them, and how a secret takes their place. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "proto/base/url_keys.h"
#include "proto/percent.h"
#include "quorate/attr.h"

#include <stdlib.h>
#include <string.h>

#define HEX "9f2c41d7be03a5586c1e7f90d2b4a638"

static void assert_taken(char *take, const char *expected)
{
	assert_string_equal(take ? take : "", expected ? expected : "");
	free(take);
}

static void keys_of_a_url_are_redacted(void **state UNUSED)
{
	// clang-format off
	static const char *const rows[][2] = {
		{"https://a/?api_key=s3", "https://a/?api_key=[redacted]"},
		{"a/?x=1&accessToken=s3&apikey=s4#f", "a/?x=1&accessToken=[redacted]&apikey=[redacted]#f"},
		{"a/?access_token=17|a,b;c'd/e.&x=1", "a/?access_token=[redacted]&x=1"},
		{"a/?token_auth=s3&cron_key=s4&x-vercel-protection-bypass=s5", "a/?token_auth=[redacted]&cron_key=[redacted]&x-vercel-protection-bypass=[redacted]"},
		{"a/cart;jsessionid=s3/x?a=1;key=s4", "a/cart;jsessionid=[redacted]/x?a=1;key=[redacted]"},
		{"a/?next=%2Fh%3Fapi_key%3Ds3%26x%3D1&y=2", "a/?next=%2Fh%3Fapi_key%3D[redacted]%26x%3D1&y=2"},
		{"https://a/v3/" HEX "/x?id=" HEX "&" HEX, "https://a/v3/9f2c[redacted]/x?id=9f2c[redacted]&9f2c[redacted]"},
		{"https://a/?code=%2B%2Fab" HEX, "https://a/?code=%2B%2Fab[redacted]"},
		{"https://a/ping/00000000-0000-4000-8000-00000000abcd", "https://a/ping/0000[redacted]"},
		{"/bot123456:AAH7xk2Lq9ZtV0b3Nw8Ye5Rc1Uj4Sm6Pd/getMe", "/bot1[redacted]/getMe"},
		{"a/?code=hunter2hunter2", "a/?code=hunt[redacted]"},
		{"https://" HEX ".example/", NULL},
		{"a?keyword=s3&monkey=1&passenger=2&author=3&code=jp&sort_key=price-descending", NULL},
		{"a?key=&token={{secret:x}}&sig=[redacted]&x=9f2c[redacted]", NULL},
		{"https://a/2027/01/samsung-galaxy-s24-ultra-512gb-titanium-gray?utm_campaign=spring_sale_2027_week_12", NULL},
		{"https://a/GetCapabilitiesRequest2024/getUserByIdAndNameOrMail/annualreport2024finalversion", NULL},
		{"https://a/%E3%81%8A%E7%9F%A5%E3%82%89%E3%81%9B%E3%81%AE%E4%B8%80%E8%A6%A7/1234567890123456789012345", NULL},
		{"https://a/dp/B0C7KXM2QZ?from=2027-01-10T09:00:00Z&to=2027-01-11T09:00:00Z", NULL},
	};
	// clang-format on

	for (size_t i = 0; i < ARRAY_LEN(rows); i++)
		assert_taken(url_keys_redact(rows[i][0]), rows[i][1]);
}

static void generated_keys_look_random(void **state UNUSED)
{
#define BASE36 "0123456789abcdefghijklmnopqrstuvwxyz"
#define BASE62 BASE36 "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
	static const struct {
		const char *alphabet;
		size_t n;
		int most_missed; /* of 10,000 */
	} rows[] = {{"0123456789abcdef", 32, 5}, {"0123456789abcdef", 40, 0}, {BASE36, 32, 50},
		{BASE62, 24, 200}, {BASE62, 32, 20}, {BASE62 "-_", 43, 50}, {BASE62 "-_", 54, 10},
		{BASE62 "+/", 44, 50}};
	uint64_t seed = 1;

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		int missed = 0;
		char key[64];

		for (int round = 0; round < 10000; round++) {
			for (size_t k = 0; k < rows[i].n; k++) {
				seed = seed * 6364136223846793005u + 1442695040888963407u;
				key[k] = rows[i].alphabet[(seed >> 33) % strlen(rows[i].alphabet)];
			}
			missed += !url_keys_looks_random(key, rows[i].n);
		}
		print_message("%zu of %zu characters: %d missed\n", rows[i].n,
			strlen(rows[i].alphabet), missed);
		assert_in_range(missed, 0, rows[i].most_missed);
	}
}

static void queries_in_a_text_are_redacted(void **state UNUSED)
{
	// clang-format off
	static const char *const rows[][2] = {
		{"from a/?X-Amz-Signature=s3&X-Amz-Date=1", "from a/?X-Amz-Signature=[redacted]&X-Amz-Date=1"},
		{"from a/" HEX "?hdnts=" HEX ", again", "from a/" HEX "?hdnts=9f2c[redacted], again"},
		{"<a href=\"a?x=1&amp;key=s3\">", "<a href=\"a?x=1&amp;key=[redacted]\">"},
		{"{\"t\":\"a?key=s3\\n\"}", "{\"t\":\"a?key=[redacted]\\n\"}"},
		{"a?key=17|s3,x up", "a?key=[redacted] up"},
		{"(see a?key=s.3).", "(see a?key=[redacted])."},
		{"a?key=s3）", "a?key=[redacted]）"},
		{"/in?next=%2Fh%3Fapi_key%3Ds3%26x%3D1", "/in?next=%2Fh%3Fapi_key%3D[redacted]%26x%3D1"},
		{"key=s3 ?key % Q&" HEX, NULL},
	};
	// clang-format on

	for (size_t i = 0; i < ARRAY_LEN(rows); i++)
		assert_taken(url_keys_redact_queries(rows[i][0]), rows[i][1]);
	assert_taken(url_keys_redact_queries_of(
			     "b/?pwd=s4 and http://a/h?key=s3.", "https://a/h?key=s5"),
		"b/?pwd=s4 and http://a/h?key=[redacted].");
	assert_taken(url_keys_redact_queries_of("https://a/h?key=s3", "https://a/h"), NULL);
}

static void a_name_omits_those_with_known_names(void **state UNUSED)
{
	static const char *const rows[][2] = {{"a/?key=s3", "a/"}, {"a?key=s|3&x=1", "a?x=1"},
		{"a?x=1&token=s3&sig=s4#f", "a?x=1#f"}, {"a?keyword=x", "a?keyword=x"},
		{"a/" HEX "?id=" HEX, "a/" HEX "?id=" HEX}};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++)
		assert_taken(url_keys_omit(rows[i][0]), rows[i][1]);
}

static void a_secret_is_encoded_once(void **state UNUSED)
{
	static const char *const rows[][2] = {{"a+b/c=", "a%2Bb%2Fc%3D"},
		{"a%2Bb/c%3d", "a%2Bb/c%3d"}, {"gr%C3%BC%C3%9F", "gr%C3%BC%C3%9F"},
		{"100%25", "100%25"}, {"50%off", "50%25off"}, {"x%41y", "x%2541y"},
		{"x%a7y", "x%25a7y"}, {"x%2By&z", "x%252By%26z"}, {"x%0Ay", "x%250Ay"},
		{"x%00y", "x%2500y"}, {"x%2B%", "x%252B%25"}, {"bot1:A-b_c", "bot1:A-b_c"}};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++)
		assert_taken(percent_encode_once(rows[i][0]), rows[i][1]);
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(keys_of_a_url_are_redacted),
		cmocka_unit_test(generated_keys_look_random),
		cmocka_unit_test(queries_in_a_text_are_redacted),
		cmocka_unit_test(a_name_omits_those_with_known_names),
		cmocka_unit_test(a_secret_is_encoded_once)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
