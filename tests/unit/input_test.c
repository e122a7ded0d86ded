// SPDX-License-Identifier: MIT
/* Text as it was saved: the same characters in every encoding that marks itself, and secrets without
 * what an editor put around them. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "proto/base/input.h"

#include <stdlib.h>
#include <string.h>

/* A text with its size: it has zero bytes inside. */
#define BYTES(text) text, sizeof(text) - 1

static void encodings_are_recognised(void **state)
{
	static const struct {
		const char *bytes;
		size_t size;
		const char *text;
	} cases[] = {
		{BYTES(""), ""}, {BYTES("a"), "a"}, {BYTES("a: 1\r\n"), "a: 1\r\n"},
		{BYTES("\xef\xbb\xbf"), ""},
		{BYTES("\xef\xbb\xbf"
		       "a: 1"),
			"a: 1"},
		{BYTES("\xff\xfe"
		       "a\0:\0 \0\x42\x30"),
			"a: あ"},
		{BYTES("\xfe\xff"
		       "\0a\0:\0 \x30\x42"),
			"a: あ"},
		{BYTES("\xff\xfe\x3d\xd8\x00\xde"), "😀"}, {BYTES("\xff\xfe"), ""},
		{BYTES("caf\xe9"), "caf\xe9"}, /* for whoever reads it to refuse */
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const char *why;
		size_t n;
		char *text = input_decode(cases[i].bytes, cases[i].size, &n, &why);

		assert_non_null(text);
		assert_string_equal(text, cases[i].text);
		assert_int_equal(n, strlen(cases[i].text));
		free(text);
	}
}

static void damaged_or_unmarked_utf_16_is_refused(void **state)
{
	static const struct {
		const char *bytes;
		size_t size;
		const char *why;
	} cases[] = {
		{BYTES("\xff\xfe:\0:"), "damaged"},
		{BYTES("\xff\xfe\x3d\xd8:\0"), "damaged"},
		{BYTES("\xfe\xff\xde\x00"), "damaged"},
		{BYTES("a\0:\0\x42\x30"), "UTF-16 without a byte order mark"},
		{BYTES("\0a\0:\x30\x42"), "UTF-16 without a byte order mark"},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const char *why = NULL;
		size_t n;

		assert_null(input_decode(cases[i].bytes, cases[i].size, &n, &why));
		assert_non_null(strstr(why, cases[i].why));
	}
}

static void secrets_lose_what_editors_add(void **state)
{
	static const struct {
		const char *bytes;
		size_t size;
		const char *text; /* NULL: refused */
	} cases[] = {
		{BYTES("secret"), "secret"},
		{BYTES("secret\n"), "secret"},
		{BYTES("secret\r\n"), "secret"},
		{BYTES("secret\n\n"), "secret\n"},
		{BYTES("a\r\nb\r\n"), "a\r\nb"},
		{BYTES("\xef\xbb\xbfsecret\r\n"), "secret"},
		{BYTES("\xff\xfes\0e\0\r\0\n\0"), "se"},
		{BYTES("\n"), ""},
		{BYTES("\r\n"), ""},
		{BYTES(""), ""},
		{BYTES("12345678901234567890123"), "12345678901234567890123"},
		{BYTES("123456789012345678901234"), NULL},
		{BYTES("\xff\xfe\xff"), NULL},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		char text[24];
		const char *why = NULL;
		ssize_t n;

		memset(text, '#', sizeof(text));
		memcpy(text, cases[i].bytes, cases[i].size);
		n = input_decode_secret(text, cases[i].size, sizeof(text), &why);
		assert_int_equal(n, cases[i].text ? (ssize_t)strlen(cases[i].text) : -1);
		if (cases[i].text)
			assert_string_equal(text, cases[i].text);
		else
			assert_non_null(why);
		for (size_t k = n < 0 ? 0 : (size_t)n; k < sizeof(text); k++)
			assert_int_equal(text[k], '\0'); /* nothing of it is left behind */
	}
}

static void positions_count_characters(void **state)
{
	static const char text[] = "a\nあb\r\nc";
	static const struct {
		size_t offset;
		int line, column;
	} cases[] = {{0, 1, 1}, {1, 1, 2}, {2, 2, 1}, {5, 2, 2}, {8, 3, 1}, {9, 3, 2}};

	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		int line, column;

		input_position(text, cases[i].offset, &line, &column);
		assert_int_equal(line, cases[i].line);
		assert_int_equal(column, cases[i].column);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(encodings_are_recognised),
		cmocka_unit_test(damaged_or_unmarked_utf_16_is_refused),
		cmocka_unit_test(secrets_lose_what_editors_add),
		cmocka_unit_test(positions_count_characters),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
