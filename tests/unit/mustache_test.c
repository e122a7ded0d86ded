// SPDX-License-Identifier: MIT
/*
 * Templates: the behaviour that the specification of Mustache (github.com/mustache/spec) asks for in its parts interpolation,
 * sections, inverted and comments, without raw values; and where mistakes are.
 */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/messages/mustache.h"
#include "proto/base/mem.h"
#include "quorate/attr.h"

#include <stdlib.h>
#include <string.h>

/* Shows where a value stands. */
static int put(struct buf *out, const char *value)
{
	return buf_printf(out, "[%s]", value);
}

static char *render(const char *text, const char *values)
{
	struct mustache_fault fault;
	struct mustache *t = mustache_new(text, &fault);
	json_t *json = json_loads(values, 0, NULL);
	assert_non_null(t);
	assert_non_null(json);
	char *out = mustache_render(t, json, put);
	json_decref(json);
	mustache_free(t);
	return out;
}

static void as_the_specification_says(void **state UNUSED)
{
	static const struct {
		const char *text, *values, *expected;
	} table[] = {
		/* interpolation */
		{"", "{}", ""},
		{"no tag } {", "{}", "no tag } {"},
		{"a {{x}} b", "{\"x\": \"1\"}", "a [1] b"},
		{"{{ x\t}}", "{\"x\": \"1\"}", "[1]"},
		{"{{n}} {{r}} {{t}}", "{\"n\": 85, \"r\": 1.21, \"t\": true}",
			"[85] [1.21] [true]"},
		{"({{none}}) ({{null}})", "{\"null\": null}", "() ()"},
		{"{{a.b.c}}", "{\"a\": {\"b\": {\"c\": \"x\"}}}", "[x]"},
		{"({{a.b.c}})", "{\"a\": {}, \"c\": \"wrong\"}", "()"},
		{"{{#a}}({{b.c}}){{/a}}", "{\"a\": {\"b\": {}}, \"b\": {\"c\": \"wrong\"}}", "()"},
		{"  {{x}}\n", "{\"x\": \"1\"}", "  [1]\n"},
		{"{{x}}", "{\"x\": \"{{y}}\"}", "[{{y}}]"},
		/* sections */
		{"({{#x}}yes{{/x}})", "{\"x\": true}", "(yes)"},
		{"({{#x}}yes{{/x}})", "{\"x\": false}", "()"},
		{"({{#x}}yes{{/x}})", "{}", "()"},
		{"({{#x}}yes{{/x}})", "{\"x\": null}", "()"},
		{"{{#x}}{{n}}{{/x}}", "{\"x\": {\"n\": \"1\"}, \"n\": \"wrong\"}", "[1]"},
		{"{{#x}}{{.}}{{/x}}", "{\"x\": \"1\"}", "[1]"},
		{"{{#l}}{{n}},{{/l}}", "{\"l\": [{\"n\": 1}, {\"n\": 2}]}", "[1],[2],"},
		{"{{#l}}{{.}}{{/l}}", "{\"l\": [1, \"b\", 2.5]}", "[1][b][2.5]"},
		{"({{#l}}x{{/l}})", "{\"l\": []}", "()"},
		{"{{#l}}{{#.}}{{.}}{{/.}};{{/l}}", "{\"l\": [[1, 2], [3]]}", "[1][2];[3];"},
		{"{{#a}}{{#b}}{{x}}{{y}}{{/b}}{{/a}}", "{\"a\": {\"x\": 1}, \"b\": {\"y\": 2}}",
			"[1][2]"},
		{"{{#a}}1{{/a}}{{#a}}2{{/a}}", "{\"a\": true}", "12"},
		{"{{#a}}{{#b}}x{{/b}}y{{/a}}", "{\"a\": true}", "y"},
		{"{{#a.b}}yes{{/a.b}}", "{\"a\": {\"b\": true}}", "yes"},
		/* inverted sections */
		{"({{^x}}no{{/x}})", "{\"x\": false}", "(no)"},
		{"({{^x}}no{{/x}})", "{}", "(no)"},
		{"({{^x}}no{{/x}})", "{\"x\": [1]}", "()"},
		{"({{^x}}no{{/x}})", "{\"x\": []}", "(no)"},
		/* Our own rule: an empty text and 0 are false, too. */
		{"({{^x}}no{{/x}})", "{\"x\": \"\"}", "(no)"},
		{"({{#x}}yes{{/x}})", "{\"x\": 0}", "()"},
		/* lines that have nothing but a tag */
		{"1\n{{#x}}\n2\n{{/x}}\n3", "{\"x\": true}", "1\n2\n3"},
		{"1\n  {{#x}}  \n2\n\t{{/x}}\n3", "{\"x\": true}", "1\n2\n3"},
		{"1\r\n{{#x}}\r\n{{/x}}\r\n3", "{\"x\": true}", "1\r\n3"},
		{"{{#x}}\n{{/x}}", "{\"x\": true}", ""},
		{"  {{^x}}\n1{{/x}}\n2", "{}", "1\n2"},
		{" {{#x}}y{{/x}}\n", "{\"x\": true}", " y\n"},
		/* comments */
		{"1{{! no }}2", "{}", "12"},
		{"1\n  {{! no\nno }}\n2", "{}", "1\n2"},
		{"1 {{! no }}\n2", "{}", "1 \n2"},
	};
	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		char *text = render(table[i].text, table[i].values);
		assert_non_null(text);
		assert_string_equal(text, table[i].expected);
		free(text);
	}
}

static void mistakes_have_a_place(void **state UNUSED)
{
	static const struct {
		const char *text;
		int line, column;
		const char *why;
	} table[] = {
		{"a\nb {{x", 2, 3, "'{{' has no closing '}}'"},
		{"日本 {{{x}}}", 1, 4, "values are always escaped; write {{name}}"},
		{"{{&x}}", 1, 1, "values are always escaped; write {{name}}"},
		{"\n\n {{> x}}", 3, 2, "templates cannot contain other templates"},
		{"{{=<% %>=}}", 1, 1, "the delimiters cannot be changed"},
		{"{{#x}}\n{{#y}}{{/y}}", 1, 1, "{{#x}} has no {{/x}}"},
		{"{{^x}}", 1, 1, "{{^x}} has no {{/x}}"},
		{"1{{/x}}", 1, 2, "'x' closes a section that is not open"},
		{"{{#x}}{{#y}}{{/x}}{{/y}}", 1, 13,
			"this closes a different section than 'y', which is open"},
		{"{{}}", 1, 1, "'' is not a name"},
		{"{{a b}}", 1, 1, "'a b' is not a name"},
		{"{{a..b}}", 1, 1, "'a..b' is not a name"},
		{"{{.a}}", 1, 1, "'.a' is not a name"},
		{"{{a(1)}}", 1, 1, "'a(1)' is not a name"},
	};
	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		struct mustache_fault fault;
		assert_null(mustache_new(table[i].text, &fault));
		assert_string_equal(fault.why, table[i].why);
		assert_int_equal(fault.line, table[i].line);
		assert_int_equal(fault.column, table[i].column);
	}
}

/* N sections inside of each other. */
static char *nest(int n)
{
	struct buf b;
	buf_init(&b, 10000);
	for (int i = 0; i < n; i++)
		assert_int_equal(buf_printf(&b, "{{#l}}"), 0);
	for (int i = 0; i < n; i++)
		assert_int_equal(buf_printf(&b, "{{/l}}"), 0);
	return buf_take(&b);
}

static void everything_has_a_limit(void **state UNUSED)
{
	static const char ten[] = "{\"l\": [1,2,3,4,5,6,7,8,9,10]}";
	struct mustache_fault fault;
	char *deep = nest(MUSTACHE_DEPTH_MAX), *deeper = nest(MUSTACHE_DEPTH_MAX + 1),
	     *large = mem_alloc(MUSTACHE_MAX_BYTES + 2), *text;
	assert_null(mustache_new(deeper, &fault));
	assert_non_null(strstr(fault.why, "too deep"));
	assert_null(render(deep, ten)); /* would take 10^16 steps */
	memset(large, 'x', MUSTACHE_MAX_BYTES);
	text = render(large, "{}");
	assert_string_equal(text, large);
	free(text);
	large[MUSTACHE_MAX_BYTES] = 'x';
	assert_null(mustache_new(large, &fault));
	large[MUSTACHE_MAX_BYTES / 5] = '\0';
	char *repeated = mem_printf("{{#l}}%s{{/l}}", large);
	assert_null(render(repeated, ten));
	free(repeated);
	free(large);
	free(deeper);
	free(deep);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(as_the_specification_says),
		cmocka_unit_test(mistakes_have_a_place),
		cmocka_unit_test(everything_has_a_limit),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
