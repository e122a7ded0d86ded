// SPDX-License-Identifier: MIT
/* Characters that HTML writes as references. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "proto/base/html_references.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "tests/unit/bound.h"

#include <stdlib.h>
#include <string.h>

static void references_become_their_characters(void **state UNUSED)
{
	static const char *const cases[][2] = {
		{"Don&#39;t &quot;panic&quot;", "Don't \"panic\""},
		{"R&amp;D &#x26; more", "R&D & more"},
		{"12&nbsp;items, 5\xc2\xa0left, 3\xe2\x80\xaf%", "12 items, 5 left, 3 %"},
		{"caf&eacute; &Agrave;&yuml; &#38556;&#x5bb3; &#128512;", "café Àÿ 障害 😀"},
		{"&amp;&amp;", "&&"},
		{"&amp;amp;", "&amp;"},    /* once */
		{"&lt;b&gt; &#60;", NULL}, /* no markup comes of it */
		{"&unknown; &eacute &; &#; &#x; &#xd800; &#1114112; &#-3; & é €", NULL},
		{"&ampersand;", NULL},
		{"", NULL},
		{"&", NULL},
		{"&amp", NULL},
	};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		size_t n = strlen(cases[i][0]);
		struct buf out;
		buf_init(&out, n);
		bool differs = html_references_undo(cases[i][0], n, &out);
		if (differs != (cases[i][1] != NULL) ||
			(differs && strcmp(buf_text(&out), cases[i][1]) != 0))
			fail_msg("%s: %s", cases[i][0], buf_text(&out));
		buf_clear(&out);
	}
}

/* What a browser sends of <input value="…">. */
static void attributes_have_every_character(void **state UNUSED)
{
	static const char text[] = "a&amp;b&lt;c&#62;&#x2B;&#x2f;&nbsp;\xc2\xa0&amp;lt;&unknown;";
	struct buf out;
	buf_init(&out, strlen(text));
	assert_true(html_references_decode(text, strlen(text), &out));
	assert_string_equal(buf_text(&out), "a&b<c>+/\xc2\xa0\xc2\xa0&lt;&unknown;");
	buf_clear(&out);
}

static void only_some_texts_may_hide(void **state UNUSED)
{
	assert_true(html_references_may_hide("12 items"));
	assert_true(html_references_may_hide("Don't"));
	assert_true(html_references_may_hide("障害"));
	assert_false(html_references_may_hide("Welcome"));
	assert_false(html_references_may_hide("<html>"));
	assert_false(html_references_may_hide(""));
}

/* The least processor time of three tries; one try where no bound is enforced. */
static int64_t cost_us(size_t n)
{
	char *page = mem_alloc(n);
	int64_t least_us = INT64_MAX;
	for (size_t i = 0; i < n; i++)
		page[i] = "&yum;"[i % 5]; /* nearly the last name */
	for (int i = 0; i < (bounds_enforced() ? 3 : 1); i++) {
		struct buf out;
		buf_init(&out, n);
		int64_t began_us = clock_spent_us();
		assert_false(html_references_undo(page, n, &out));
		int64_t took_us = clock_spent_us() - began_us;
		least_us = took_us < least_us ? took_us : least_us;
		buf_clear(&out);
	}
	free(page);
	return least_us;
}

/* Four times the page takes about four times as long, not sixteen times. */
static void time_grows_with_the_page(void **state UNUSED)
{
	int64_t small_us = cost_us(1 << 18), large_us = cost_us(1 << 20);
	assert_bound("four times the page, us", large_us, 10 * small_us);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(references_become_their_characters),
		cmocka_unit_test(attributes_have_every_character),
		cmocka_unit_test(only_some_texts_may_hide),
		cmocka_unit_test(time_grows_with_the_page),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
