// SPDX-License-Identifier: MIT
/* The past of a component: what counts as an outage, as maintenance and as not observed, and that two outages at once count once. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/statuspages/times.h"
#include "quorate/attr.h"

#include <string.h>

#define DAY 1000 /* a day of the test, in seconds */

/* The ledger of a monitor from second 0 on: each letter is 100 s. */
static size_t ledger(const char *letters, struct span *out)
{
	static const char states[] = ".udDU?mp"; /* in the order of enum ledger_state */
	static const enum ledger_state of[] = {LEDGER_NOT_WATCHED, LEDGER_UP, LEDGER_DEGRADED,
		LEDGER_DOWN, LEDGER_DOWN_UNSEEN, LEDGER_UNDETERMINED, LEDGER_MAINTENANCE,
		LEDGER_PAUSED};
	size_t n = 0;

	for (size_t i = 0; letters[i]; i++) {
		enum ledger_state state = of[strchr(states, letters[i]) - states];
		if (state != LEDGER_NOT_WATCHED)
			out[n++] = (struct span){.from_s = (int64_t)i * 100,
				.to_s = (int64_t)(i + 1) * 100,
				.state = state};
	}
	return n;
}

static void days_are_summed_up(void **state UNUSED)
{
	static const struct {
		const char *first, *second;
		struct status_day day;
	} cases[] = {
		{"uuuuuuuuuu", "", {0, 0, 0}},
		{"dddddddddd", "", {0, 0, 0}}, /* slow, but it works */
		{"uuDDuuuuuu", "", {200, 0, 0}},
		{"uuDUuuuuuu", "", {200, 0, 0}},   /* nobody has seen the end */
		{"uuD..Duuuu", "", {200, 0, 200}}, /* a gap within an outage is no downtime */
		{"uuDDDuuuuu", "uuuDDDuuuu", {400, 0, 0}}, /* together from 200 to 600 */
		{"uuDDuuuuuu", "uuuuuuDDuu", {400, 0, 0}}, {"..........", "", {0, 0, 1000}},
		{"", "", {0, 0, 1000}}, {"uuu....uuu", "", {0, 0, 400}},
		{"uuu????uuu", "", {0, 0, 400}}, {"uuuppppuuu", "", {0, 0, 400}},
		{"uuu....uuu", "uuuuuuuuuu", {0, 0, 0}}, /* the other one was observed */
		{"uummmmuuuu", "", {0, 400, 0}}, {"uummmmuuuu", "uuuDDuuuuu", {200, 400, 0}},
		{"uuuuuuuuuuDD", "", {0, 0, 0}}, /* on the next day */
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct times t = {0};
		struct span span[16];
		size_t n = ledger(cases[i].first, span);
		times_add(&t, span, n, 0);
		n = ledger(cases[i].second, span);
		times_add(&t, span, n, 0);
		times_join(&t);
		struct status_day day = times_day(&t, 0, DAY);
		if (memcmp(&day, &cases[i].day, sizeof(day)) != 0)
			fail_msg("%s and %s: down %d, maintenance %d, unknown %d", cases[i].first,
				cases[i].second, day.down_s, day.maintenance_s, day.unknown_s);
		times_clear(&t);
	}
}

static void what_was_before_is_left_out(void **state UNUSED)
{
	struct times t = {0};
	struct span span[16];
	size_t n = ledger("DDDDDuuuuuuuuuuu", span);

	times_add(&t, span, n, 300);
	times_join(&t);
	assert_int_equal(t.down.n, 1);
	assert_int_equal(t.down.item[0].from_s, 300);
	assert_int_equal(t.down.item[0].to_s, 500);
	assert_int_equal(times_day(&t, 300, 400).down_s, 100);
	assert_int_equal(times_day(&t, 500, 400).unknown_s, 0); /* a clock that was set back */
	times_clear(&t);
}

static void a_recovery_has_to_be_measured(void **state UNUSED)
{
	static const struct {
		const char *first, *second;
		bool recovered;
	} cases[] = {{"uDu", "", true}, {"uDd", "", true}, {"uDUu", "", true}, {"uDm", "", true},
		{"uD", "", false}, {"uDpu", "", false}, {"uD.u", "", false}, {"uD?u", "", false},
		{"uDu", "uDDp", false}, {"uDp", "uDDu", true}, {"uDu", "uDp", false},
		{"uD.U.Du", "", true}};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct times t = {0};
		struct span span[16];

		times_add(&t, span, ledger(cases[i].first, span), 0);
		times_add(&t, span, ledger(cases[i].second, span), 0);
		times_join(&t);
		assert_int_equal(t.outages.n, 1);
		if (t.outages.item[0].recovered != cases[i].recovered)
			fail_msg("%s and %s", cases[i].first, cases[i].second);
		times_clear(&t);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(days_are_summed_up),
		cmocka_unit_test(a_recovery_has_to_be_measured),
		cmocka_unit_test(what_was_before_is_left_out),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
