// SPDX-License-Identifier: MIT
/* The rule of a watch has the settings of its monitor. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/core/watch.h"
#include "coordinator/core/rule.h"
#include "quorate/attr.h"

static struct expect no_failures = {.failures.window_ms = UNSET};
static const struct monitor usual = {.type = CHECK_HTTP,
	.revision = 7,
	.interval_ms = 90000,
	.timeout_ms = 5000,
	.quorum = {.rounds = 3, .gap_ms = 2000, .undetermined_after_ms = UNSET},
	.alert = {.after_ms = 10000,
		.recovered_after_ms = 20000,
		.flapping = {.changes = 4, .window_ms = 600000}},
	.expect = &no_failures};

static struct watch_rule rule_for(const struct monitor *m, int n_seats)
{
	struct watch_rule rule = {0};

	rule_of(m, n_seats, &rule);
	return rule;
}

static void settings_are_taken_over(void **state)
{
	struct watch_rule rule = rule_for(&usual, 3);

	(void)state;
	assert_int_equal(rule.revision, 7);
	assert_int_equal(rule.interval_ms, 90000);
	assert_int_equal(rule.timeout_ms, 5000);
	assert_int_equal(rule.rounds, 3);
	assert_int_equal(rule.gap_ms, 2000);
	assert_int_equal(rule.after_ms, 10000);
	assert_int_equal(rule.recovered_after_ms, 20000);
	assert_int_equal(rule.flap_changes, 4);
	assert_int_equal(rule.flap_window_ms, 600000);
	assert_int_equal(rule.undetermined_after_ms, 180000);
	assert_int_equal(rule.counts_as_down, 0);
	assert_int_equal(rule.failures.window_ms, 0);
}

static void the_quorum_is_that_of_the_seats(void **state)
{
	static const struct {
		int n_seats, seats, down;
	} cases[] = {{0, 1, 1}, {1, 1, 1}, {2, 2, 2}, {5, 5, 3}};

	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct watch_rule rule = rule_for(&usual, cases[i].n_seats);
		assert_int_equal(rule.quorum.seats, cases[i].seats);
		assert_int_equal(rule.quorum.down, cases[i].down);
	}
}

static void each_threshold_can_count_as_down(void **state)
{
	struct monitor m = usual;
	struct expect e = no_failures;
	const struct {
		int *counts_as, threshold;
	} cases[] = {{&e.response_time.counts_as, THRESHOLD_SLOW},
		{&e.connect_time.counts_as, THRESHOLD_SLOW}, {&e.rtt.counts_as, THRESHOLD_SLOW},
		{&e.jitter.counts_as, THRESHOLD_SLOW}, {&e.largest_paint.counts_as, THRESHOLD_SLOW},
		{&e.certificate_days.counts_as, THRESHOLD_CERTIFICATE},
		{&e.loss.counts_as, THRESHOLD_LOSS}, {&e.value.counts_as, THRESHOLD_VALUE}};
	unsigned so_far = 0;

	(void)state;
	m.expect = &e;
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) { /* each by itself */
		*cases[i].counts_as = COUNTS_AS_DOWN;
		assert_int_equal(rule_for(&m, 3).counts_as_down, 1U << cases[i].threshold);
		*cases[i].counts_as = COUNTS_AS_DEGRADED;
	}
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) { /* together */
		*cases[i].counts_as = COUNTS_AS_DOWN;
		so_far |= 1U << cases[i].threshold;
		assert_int_equal(rule_for(&m, 3).counts_as_down, so_far);
	}
}

static void failures_are_counted_if_there_is_a_window(void **state)
{
	struct monitor m = usual;

	(void)state;
	m.expect = &(struct expect){.failures = {.window_ms = 60000, .warning = 5, .critical = 9}};
	struct failure_rule failures = rule_for(&m, 3).failures;
	assert_int_equal(failures.window_ms, 60000);
	assert_true(failures.warning == 5 && failures.critical == 9);
}

static void what_the_coordinator_sees_needs_no_confirmation(void **state)
{
	struct monitor m = usual;

	(void)state;
	m.type = CHECK_HEARTBEAT;
	struct watch_rule rule = rule_for(&m, 1);
	assert_int_equal(rule.rounds, 0);
	assert_int_equal(rule.gap_ms, 0);
	assert_int_equal(rule.undetermined_after_ms, WATCH_NEVER_MS);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(settings_are_taken_over),
		cmocka_unit_test(the_quorum_is_that_of_the_seats),
		cmocka_unit_test(each_threshold_can_count_as_down),
		cmocka_unit_test(failures_are_counted_if_there_is_a_window),
		cmocka_unit_test(what_the_coordinator_sees_needs_no_confirmation),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
