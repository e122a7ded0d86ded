// SPDX-License-Identifier: MIT
/* Output of plugins as the Monitoring Plugins guidelines describe it, and what others write instead. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "probe/programs/performance_data.h"
#include "proto/base/mem.h"
#include "proto/monitor/monitor.h"
#include "quorate/attr.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const char *or_none(const char *text)
{
	return text != NULL ? text : "-";
}

/* "name=value unit warning critical min max" of each measure, with a comma between them. */
static char *shown(const struct list *measures)
{
	const struct measure *m = measures->item;
	char *all = mem_strdup("");
	for (size_t i = 0; i < measures->n; i++) {
		char *more = mem_printf("%s%s%s=%g %s %s %s %g %g", all, i > 0 ? ", " : "",
			m[i].name, m[i].value, or_none(m[i].unit), or_none(m[i].warning),
			or_none(m[i].critical), m[i].min, m[i].max);
		free(all);
		all = more;
	}
	return all;
}

static void test_values(void **state UNUSED)
{
	static const struct {
		const char *output, *measures;
	} rows[] = {
		{"TCP OK - 0.001 second response time|time=0.000563s;;;0.000000;10.000000\n",
			"time=0.000563 s - - 0 10"},
		{"OK | a=1 b=2c;10;20 c=3%;@5:6;~:7;0;100",
			"a=1 - - - nan nan, b=2 c 10 20 nan nan, c=3 % @5:6 ~:7 0 100"},
		{"OK|'free space'=5MB 'it''s'=6 'a=b'=7",
			"free space=5 MB - - nan nan, it's=6 - - - nan nan, a=b=7 - - - nan nan"},
		{"OK|x=U;1;2", "x=nan - 1 2 nan nan"},
		{"OK|x=-1.5e3us;10:;:20;-5;", "x=-1500 us 10: :20 -5 nan"},
		{"OK|a=1\nlong text\nmore|b=2\nc=3 d=4\n", "a=1 - - - nan nan, b=2 - - - nan nan, "
							   "c=3 - - - nan nan, d=4 - - - nan nan"},
		{"OK\ndetails|b=2", "b=2 - - - nan nan"},
		{"OK|load=0,75s;;;0,5;9 a=1,234.5 b=1,234,567", "load=0.75 s - - 0.5 9"},
		{"OK", ""},
		{"", ""},
		{"OK|", ""},
		{"OK| = =1 a= a=x 'b=1 c", ""},
		{"OK|a=x b=2 =3 c=4", "b=2 - - - nan nan, c=4 - - - nan nan"},
		{"OK|a=1e999 b=inf c=nan d=0x10", "d=0 x10 - - nan nan"},
		{"OK|a=1;1;$(id);no;3", "a=1 - 1 - nan 3"},
	};
	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		struct result r = {0};
		performance_data_read(rows[i].output, strlen(rows[i].output), &r.measures);
		char *found = shown(&r.measures);
		assert_string_equal(found, rows[i].measures);
		free(found);
		result_clear(&r);
	}
}

static void test_limits(void **state UNUSED)
{
	struct result r = {0};
	char output[4000] = "OK|", *end = output + 3;
	memset(end, 'n', MEASURE_NAME_MAX + 5);
	end += MEASURE_NAME_MAX + 5;
	end += sprintf(end, "=1");
	for (int i = 0; i < MEASURES_MAX + 3; i++)
		end += sprintf(end, " m%d=%d", i, i);
	performance_data_read(output, (size_t)(end - output), &r.measures);
	assert_int_equal(r.measures.n, MEASURES_MAX);
	assert_int_equal(strlen(((struct measure *)r.measures.item)->name), MEASURE_NAME_MAX);
	result_clear(&r);
}

static void test_text(void **state UNUSED)
{
	static const struct {
		const char *output, *text;
	} rows[] = {
		{"SSH OK - OpenSSH_9.2p1 (protocol 2.0) | time=0.01s\n",
			"SSH OK - OpenSSH_9.2p1 (protocol 2.0)"},
		{"\n \n  OK\t- good \nmore", "OK - good"},
		{"|a=1", ""},
		{"", ""},
		{"a\x1b[31mred\x07\xff", "a [31mred ?"},
	};
	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		char *text = performance_data_text(rows[i].output, strlen(rows[i].output));
		assert_string_equal(text, rows[i].text);
		free(text);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_values),
		cmocka_unit_test(test_limits),
		cmocka_unit_test(test_text),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
