// SPDX-License-Identifier: MIT
/* The ledger by examples: which spans hold where several speak of the same time, and the figures at their limits. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/core/availability/ledger.h"
#include "cli/commands/csv.h"
#include "quorate/attr.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define UP    LEDGER_UP
#define DOWN  LEDGER_DOWN
#define SLOW  LEDGER_DEGRADED
#define NEVER LEDGER_NOT_WATCHED

static void later_spans_cover_earlier_ones(void **state)
{
	static const struct {
		const char *what;
		struct span written[4];
		const char *expected;
	} cases[] = {
		{"one after the other", {{0, 10, UP, ""}, {10, 20, DOWN, ""}}, "0-10:1 10-20:3 "},
		{"a gap stays", {{0, 10, UP, ""}, {15, 20, UP, ""}}, "0-10:1 15-20:1 "},
		{"an outage began before it was confirmed", {{0, 10, UP, ""}, {8, 20, DOWN, ""}},
			"0-8:1 8-20:3 "},
		{"it began before the state that was thought meanwhile",
			{{0, 10, UP, ""}, {10, 12, SLOW, ""}, {9, 20, DOWN, ""}}, "0-9:1 9-20:3 "},
		{"the clock was set back into a span", {{0, 100, UP, ""}, {20, 30, DOWN, ""}},
			"0-20:1 20-30:3 30-100:1 "},
		{"the clock was years ahead", {{900, 950, UP, ""}, {0, 10, DOWN, ""}},
			"0-10:3 900-950:1 "},
		{"empty and reversed ones say nothing",
			{{0, 10, UP, ""}, {5, 5, DOWN, ""}, {7, 6, DOWN, ""}}, "0-10:1 "},
		{"the same time", {{0, 10, UP, ""}, {0, 10, DOWN, ""}}, "0-10:3 "},
	};
	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct span out[8];
		char text[200] = "";
		size_t n = ledger_resolve(cases[i].written, 4, out);
		for (size_t k = 0; k < n; k++)
			snprintf(text + strlen(text), sizeof(text) - strlen(text), "%d-%d:%d ",
				(int)out[k].from_s, (int)out[k].to_s, (int)out[k].state);
		if (strcmp(text, cases[i].expected) != 0)
			fail_msg("%s: '%s', expected '%s'", cases[i].what, text, cases[i].expected);
	}
}

static void a_gap_ends_an_outage_only_if_it_is_long_and_the_alert_is_another(void **state UNUSED)
{
	static const struct {
		struct span earlier, later;
		bool is_same;
	} cases[] = {
		{{0, 10, DOWN, "A"}, {10, 20, LEDGER_DOWN_UNSEEN, "A"}, true},
		{{0, 10, DOWN, "A"}, {90000, 90010, DOWN, "A"}, true},
		{{0, 10, DOWN, ""}, {910, 920, DOWN, "A"}, true},
		{{0, 10, DOWN, ""}, {911, 920, DOWN, ""}, false},
		{{0, 10, DOWN, "A"}, {911, 920, DOWN, "B"}, false},
		{{0, 10, DOWN, "A"}, {10, 20, UP, ""}, false},
		{{0, 10, LEDGER_PAUSED, ""}, {10, 20, DOWN, "A"}, false},
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++)
		if (ledger_is_same_outage(&cases[i].earlier, &cases[i].later) != cases[i].is_same)
			fail_msg("case %zu", i);
}

static void figures_are_rounded_down(void **state)
{
	static const struct {
		int64_t seconds
			[LEDGER_STATE_COUNT]; /* not watched, up, degraded, down, unseen, ... */
		int64_t share, observed;
	} cases[] = {
		{{0}, -1, 0},
		{{100}, -1, 0},
		{{0, 0, 0, 0, 0, 50, 60, 70}, -1, 0},
		{{0, 100}, 100000, 100000},
		{{0, 0, 100}, 100000, 100000},
		{{0, 0, 0, 100}, 0, 100000},
		{{0, 0, 0, 0, 100}, 0, 100000},
		{{0, 2678399, 0, 1}, 99999, 100000},
		{{1, 2678399}, 100000, 99999},
		{{0, 1, 1, 1, 1}, 50000, 100000},
		{{50, 25, 0, 25}, 50000, 50000},
		{{0, 50, 0, 0, 0, 10, 20, 20}, 100000, 50000},
	};
	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct availability a;
		memcpy(a.seconds, cases[i].seconds, sizeof(a.seconds));
		if (availability_share(&a) != cases[i].share ||
			availability_observed(&a) != cases[i].observed)
			fail_msg("case %zu: %d, observed %d", i, (int)availability_share(&a),
				(int)availability_observed(&a));
	}
}

static void texts_stay_texts_in_a_spreadsheet(void **state)
{
	static const char *const cases[][2] = {
		{NULL, ""},
		{"", "\"\""},
		{"shop", "\"shop\""},
		{"a,b", "\"a,b\""},
		{"say \"hi\"", "\"say \"\"hi\"\"\""},
		{"=1+1", "\"'=1+1\""},
		{"+1", "\"'+1\""},
		{"-1", "\"'-1\""},
		{"@SUM(A1)", "\"'@SUM(A1)\""},
		{"\t=1", "\"'\t=1\""},
		{"a=1", "\"a=1\""},
	};
	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		char *text = NULL;
		size_t size;
		FILE *out = open_memstream(&text, &size);
		csv_text(out, cases[i][0]);
		fclose(out);
		assert_string_equal(text, cases[i][1]);
		free(text);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(later_spans_cover_earlier_ones),
		cmocka_unit_test(a_gap_ends_an_outage_only_if_it_is_long_and_the_alert_is_another),
		cmocka_unit_test(figures_are_rounded_down),
		cmocka_unit_test(texts_stay_texts_in_a_spreadsheet),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
