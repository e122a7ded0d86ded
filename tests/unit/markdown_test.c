// SPDX-License-Identifier: MIT
/* The Markdown of incidents: its subset gives the HTML of cmark, the reference implementation, and everything else stays visible. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/statuspages/markdown.h"
#include "proto/base/mem.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define CASES     3000
#define SEPARATOR "<hr />\n"

static char *render(const char *text)
{
	struct buf html;

	buf_init(&html, MARKDOWN_HTML_MAX_BYTES(strlen(text)));
	markdown_put(&html, text);
	return buf_take(&html);
}

/* Removes what only cmark writes: line ends, and the element around the first paragraph of an item. */
static char *normalize(char *html)
{
	bool in_item = false;
	char *to = html;

	for (const char *at = html; *at;) {
		if (strncmp(at, "<li>\n<p>", 8) == 0) {
			to = (char *)memmove(to, "<li>", 4) + 4;
			at += 8;
			in_item = true;
		} else if (in_item && strncmp(at, "</p>", 4) == 0) {
			at += 4;
			in_item = false;
		} else if (*at == '\n' || strncmp(at, " />", 3) == 0) {
			at += *at == '\n' ? 1 : 2;
		} else {
			*to++ = *at++;
		}
	}
	*to = '\0';
	return html;
}

/* One run of cmark renders all N texts. */
static void assert_like_cmark(const char *const *text, size_t n)
{
	char path[] = "/tmp/markdown_test.XXXXXX", *all = NULL;
	FILE *in = fdopen(mkstemp(path), "w");
	size_t size = 0;

	for (size_t i = 0; i < n; i++)
		fprintf(in, "%s\n\n___\n\n", text[i]);
	fclose(in);
	char *command = mem_printf("cmark --hardbreaks %s", path);
	FILE *out = popen(command, "r"); // NOLINT(cert-env33-c): the command has no foreign text
	assert_true(getdelim(&all, &size, '\0', out) > 0);
	assert_int_equal(pclose(out), 0);
	unlink(path);
	char *theirs = all;
	for (size_t i = 0; i < n; i++) {
		char *end = strstr(theirs, SEPARATOR), *ours = render(text[i]);
		assert_non_null(end);
		*end = '\0';
		if (strcmp(ours, normalize(theirs)) != 0)
			fail_msg("%s\nours:  %s\ncmark: %s", text[i], ours, theirs);
		theirs = end + strlen(SEPARATOR);
		free(ours);
	}
	free(command);
	free(all);
}

static void the_subset_is_commonmark(void **state UNUSED)
{
	static const char *const texts[] = {"One\ntwo  \n\n\nthree", "a\r\nb", "1 < 2 & 3 > 2",
		"*a* _b_ **c** __d__ ***e*** snake_case_name 2 * 3 * 4 \\*f\\* \\g",
		"予約は**停止中**です", "Affected:\n- orders\n- logins\n\nNot the shop.",
		"1. a\n2. b", "3) a\n4) b", "1. a\n1. b\n1. c", "- a\n+ b\n1. c",
		"- a\nlazy\n  indented", "- a\n  - b\n    1. c\n  - d\n- e",
		"- a\n\n- b\n\n  c\n\nd", "- - a\n  - b", "- a\n - b", "-\ta",
		"It ended in\n2026. Really.", "-5 degrees\n1.5 s",
		"[the *form*](https://a.example/?a=1&b=(2)) and <http://a.example>",
		"[write](mailto:help@a.example) <mailto:help@a.example>",
		"[https://a.example](https://a.example)", "*[a*](http://a.example)",
		"[a [b] c](http://a.example)", "Wow\\![a](http://a.example)", "[a] [b",
		"“_word_” «__a__» ¿_b_? —_c_… 「_予約_」、é_d_é “*(e)*”",
		"[a](http://a \"The <b> title\") [b](http://b 'c' ) [d](http://d (e)) [f](http://f \"\")"};

	assert_like_cmark(texts, ARRAY_LEN(texts));
}

/* Underscores come one at a time, because cmark 0.30.2 pairs runs of them against the specification. */
static void random_emphasis_is_commonmark(void **state UNUSED)
{
	static const char *const parts[] = {
		"*", "*", "**", "_a", "_ ", "_.", "a", "b", " ", " ", ".", "(", "\\*"};
	static char text[CASES][64];
	const char *texts[CASES];
	unsigned seed = 1;

	for (size_t i = 0; i < CASES; i++) {
		char *end = stpcpy(text[i], "x ");
		for (int k = 0; k < 12; k++)
			end = stpcpy(end, parts[(size_t)rand_r(&seed) % ARRAY_LEN(parts)]);
		texts[i] = text[i];
	}
	assert_like_cmark(texts, CASES);
}

static void everything_else_stays_visible(void **state UNUSED)
{
	static const char *const cases[][2] = {
		{"<b onclick=\"x\">a</b> &amp; <!-- c -->",
			"<p>&lt;b onclick=&#34;x&#34;&gt;a&lt;/b&gt; &amp;amp; &lt;!-- c --&gt;</p>"},
		{"[a](javascript:alert(1)) [b](/path) <ftp://c>",
			"<p>[a](javascript:alert(1)) [b](/path) &lt;ftp://c&gt;</p>"},
		{"![map](http://a/m.png)",
			"<p>![map](<a href=\"http://a/m.png\">http://a/m.png</a>)</p>"},
		{"[ ](mailto:a@b)", "<p>[ ](mailto:a@b)</p>"},
		{"[a](mailto:a@b \"title)", "<p>[a](mailto:a@b &#34;title)</p>"},
		{"“http://a/über-uns/цены”",
			"<p>“<a href=\"http://a/über-uns/цены\">http://a/über-uns/цены</a>”</p>"},
		{"# Title\n> quote\n`code`\n* * *\n-",
			"<p># Title<br>&gt; quote<br>`code`<br>* * *<br>-</p>"},
		{"2*3*4, 2**3**4, *5*", "<p>2*3*4, 2**3**4, <em>5</em></p>"},
		{"`a*b*\nc\\_` ``d`*e*`` `*f*", "<p>`a*b*<br>c\\_` ``d`*e*`` `<em>f</em></p>"},
		{"[a]: mailto:a@b", "<p>[a]: mailto:a@b</p>"},
		{"1. a\n5. b\n6. c", "<ol><li>a</li><li value=\"5\">b</li><li>c</li></ol>"},
		{"See **http://a/x_y_z**.",
			"<p>See <strong><a href=\"http://a/x_y_z\">http://a/x_y_z</a></strong>.</p>"},
		{"http://a/をご覧ください",
			"<p><a href=\"http://a/\">http://a/</a>をご覧ください</p>"},
		{"**「予約」**です", "<p><strong>「予約」</strong>です</p>"},
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		char *html = render(cases[i][0]);
		assert_string_equal(html, cases[i][1]);
		free(html);
	}
}

static void plain_text_has_no_syntax(void **state UNUSED)
{
	static const char *const cases[][2] = {
		{"*a* __b__ ***c*** \\*d\\* **「予約」**です", "a b c *d* 「予約」です\n"},
		{"Use [the *form*](https://a.example/x_y_z).",
			"Use the form <https://a.example/x_y_z>.\n"},
		{"[http://a](http://a) <http://b> **http://c/_d_/e**",
			"http://a <http://b> http://c/_d_/e\n"},
		{"A:\r\n* **a**\n  1. b\nc\n\nd", "A:\n* a\n  1. b\nc\n\nd\n"},
		{"[a](http://a \"b\")", "a <http://a> (b)\n"},
		{"- *a\n- b*\n\n*c\n\nd*", "- *a\n- b*\n\n*c\n\nd*\n"},
		{"2*3*4 `*a*` <b> & [c](/d)", "2*3*4 `*a*` <b> & [c](/d)\n"},
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct buf html, plain;
		buf_init(&html, 1000);
		buf_init(&plain, 1000);
		markdown_put_both(&html, &plain, cases[i][0]);
		assert_string_equal(buf_text(&plain), cases[i][1]);
		buf_clear(&html);
		buf_clear(&plain);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_subset_is_commonmark),
		cmocka_unit_test(random_emphasis_is_commonmark),
		cmocka_unit_test(everything_else_stays_visible),
		cmocka_unit_test(plain_text_has_no_syntax),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
