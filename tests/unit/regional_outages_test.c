// SPDX-License-Identifier: MIT
/* The regional outages in the checks of one region, drawn with one character for each minute. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/explain/regional_outages.h"

#include "quorate/attr.h"

#include <string.h>

#define MINUTES_MAX 32

/* Draws the outage as [---, so that two adjacent ones differ from a long one. */
static void found_cb(void *arg, const struct regional_outage *outage)
{
	char *drawing = arg;

	for (int64_t s = outage->from_s; s < outage->to_s; s += 60)
		drawing[s / 60] = s == outage->from_s ? '[' : '-';
}

static enum ledger_state state_of(char letter)
{
	static const char letters[] = {[LEDGER_NOT_WATCHED] = ' ',
		[LEDGER_UP] = 'u',
		[LEDGER_DEGRADED] = 'g',
		[LEDGER_DOWN] = 'd',
		[LEDGER_UNDETERMINED] = '?',
		[LEDGER_MAINTENANCE] = 'm'};

	return (enum ledger_state)(
		(const char *)memchr(letters, letter, sizeof(letters)) - letters);
}

static void only_lasting_failures_of_a_working_monitor_count(void **state UNUSED)
{
	/* In CHECKS, x failed and o succeeded. The period ends with the last character. */
	// clang-format off
	static const struct {
		const char *name;
		int64_t interval_s;
		const char *checks, *ledger, *expected;
	} cases[] = {
		{"plain", 60,
			"ooxxxxxooo",
			"uuuuuuuuuu",
			"..[----..."},
		{"too short for an alert", 60,
			"oxoxxoxoxo",
			"uuuuuuuuuu",
			".........."},
		{"it continues", 60,
			"ooooxxxxx ",
			"uuuuuuuuuu",
			"....[-----"},
		{"a success ends it", 60,
			"xxxxoxxxoo",
			"uuuuuuuuuu",
			"[---.[--.."},
		{"jitter leaves a minute empty", 60,
			"oxx xx xoo",
			"uuuuuuuuuu",
			".[------.."},
		{"a silent probe shows nothing", 60,
			"oxxx      ",
			"uuuuuuuuuu",
			".[--......"},
		{"a real outage, which this region sees first and last", 60,
			"oxxxxxxxxo",
			"uudddddduu",
			".........."},
		{"before and after a real outage", 60,
			"xxxxxxxxxx",
			"uuuuddduuu",
			"[---...[--"},
		{"degraded time is no outage of the monitor", 60,
			"oxxxxxxxoo",
			"uuuggguuuu",
			".[------.."},
		{"maintenance, no quorum, and no coordinator", 60,
			"xxxxxxxxxx",
			"mmm????   ",
			".........."},
		{"it lasts until the next check", 300,
			"o    x    x    x    o  ",
			"uuuuuuuuuuuuuuuuuuuuuuu",
			".....[--------------..."},
		{"two checks with a long interval", 300,
			"o    x    x    o",
			"uuuuuuuuuuuuuuuu",
			"................"},
	};
	// clang-format on

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct check_step steps[MINUTES_MAX];
		struct span spans[MINUTES_MAX];
		char drawing[MINUTES_MAX] = "";
		int64_t minutes = (int64_t)strlen(cases[i].checks);
		size_t n_steps = 0, n_spans = 0;

		for (int64_t m = 0; m < minutes; m++) {
			drawing[m] = '.';
			if (cases[i].checks[m] != ' ')
				steps[n_steps++] = (struct check_step){
					60 * m, 60 * m + 60, cases[i].checks[m] == 'x', 0};
			if (cases[i].ledger[m] != ' ')
				spans[n_spans++] = (struct span){
					60 * m, 60 * m + 60, state_of(cases[i].ledger[m]), ""};
		}
		regional_outages_find(&(struct outage_search){spans, n_spans, cases[i].interval_s,
					      10, 60 * minutes, found_cb, drawing},
			steps, n_steps);
		if (strcmp(drawing, cases[i].expected) != 0)
			fail_msg("%s: %s", cases[i].name, drawing);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(only_lasting_failures_of_a_working_monitor_count),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
