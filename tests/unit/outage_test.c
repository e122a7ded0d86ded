// SPDX-License-Identifier: MIT
/* The outage that a watch shows. Without bursts, two evaluations a second apart decide. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/core/outage/outage.h"
#include "tests/unit/watch_kit.h"

static int64_t started_at_ms;

static void start(struct kit *k)
{
	struct watch_rule rule = kit_rule(3, 2, 2);

	rule.rounds = 0;
	rule.gap_ms = 1000;
	rule.flap_changes = 3;
	rule.flap_window_ms = 600000;
	kit_init(k, &rule, 3);
	started_at_ms = k->now_ms;
}

static struct outage now(const struct kit *k)
{
	return outage_of(k->w, started_at_ms, k->now_ms);
}

static const char *turn(struct kit *k, const char *letters)
{
	kit_run(k, k->now_ms + 10000);
	kit_all(k, 0, letters);
	return kit_run(k, k->now_ms + 1000);
}

static bool is_disputed(const struct kit *k)
{
	return now(k).clock.failing_at_ms != 0 && now(k).clock.certain_at_ms == 0;
}

static void test_disputed(void **state UNUSED)
{
	struct kit k;

	start(&k);
	turn(&k, "DDD");
	turn(&k, "DDU");
	assert_false(is_disputed(&k)); /* the user has chosen the quorum */
	k.w->rule.dispute_ms = 60000;
	turn(&k, "DDU");
	assert_false(is_disputed(&k)); /* the third seat has just failed itself */
	for (int i = 0; i < 12; i++)
		turn(&k, "DDU");
	assert_true(is_disputed(&k));
	k.w->voter[0].scheduled.reason = REASON_HTTP_STATUS;
	kit_tick(&k, k.now_ms);
	assert_false(is_disputed(&k));
	turn(&k, "DDD");
	assert_false(is_disputed(&k));
	kit_clear(&k);
}

static void test_phases(void **state)
{
	struct kit k;

	(void)state;
	start(&k);
	k.w->rule.after_ms = k.w->rule.recovered_after_ms = 5000;
	turn(&k, "UUU");
	assert_int_equal(now(&k).phase, OUTAGE_NONE);
	turn(&k, "DDD");
	assert_int_equal(now(&k).phase, OUTAGE_HELD);
	kit_run(&k, k.now_ms + 5000);
	assert_int_equal(now(&k).phase, OUTAGE_DOWN);
	turn(&k, "UUU");
	assert_int_equal(now(&k).phase, OUTAGE_ENDING);
	kit_run(&k, k.now_ms + 5000);
	assert_int_equal(now(&k).phase, OUTAGE_NONE);
	kit_clear(&k);
}

/* An alert that was open before must not wake anybody for an outage that a parent or a window explains. */
static void test_a_blocked_outage_does_not_add_up(void **state UNUSED)
{
	for (enum watch_block block = BLOCK_NONE; block <= BLOCK_MAINTENANCE; block++) {
		struct kit k;

		start(&k);
		turn(&k, "UUU");
		turn(&k, "DDD");
		turn(&k, "UUU");
		assert_string_equal(turn(&k, "DDD"), "up>down; open flapping critical");
		watch_block(k.w, block, k.now_ms);
		turn(&k, "DDD");
		const struct outage o = now(&k);
		assert_int_equal(outage_has_added_up(&o, 5000, k.now_ms), block == BLOCK_NONE);
		assert_int_equal(o.view, block == BLOCK_NONE ? ALERT_FLAPPING : ALERT_KIND_COUNT);
		kit_clear(&k);
	}
}

static void test_only_agreeing_votes_confirm_a_restored_outage(void **state)
{
	struct kit k;

	(void)state;
	start(&k);
	watch_restore(k.w, ALERT_DOWN, SEVERITY_CRITICAL, 1);
	kit_tick(&k, k.now_ms + 1);
	assert_true(now(&k).unconfirmed);
	kit_all(&k, 0, "UUU");
	assert_true(now(&k).unconfirmed);
	kit_tick(&k, k.now_ms + 500);
	kit_all(&k, 0, "DDD");
	assert_false(now(&k).unconfirmed);
	kit_clear(&k);
}

static void test_the_wait_for_votes_is_limited(void **state)
{
	struct kit k;

	(void)state;
	start(&k);
	watch_restore(k.w, ALERT_DOWN, SEVERITY_CRITICAL, 1);
	kit_tick(&k, started_at_ms + k.w->rule.undetermined_after_ms - 1);
	assert_true(now(&k).unconfirmed);
	kit_tick(&k, k.now_ms + 1);
	assert_false(now(&k).unconfirmed);
	assert_int_equal(now(&k).severity, SEVERITY_CRITICAL);
	kit_clear(&k);
}

static void test_flapping_lasts_until_down_replaces_it(void **state)
{
	struct kit k;

	(void)state;
	start(&k);
	turn(&k, "UUU");
	turn(&k, "DDD");
	turn(&k, "UUU");
	assert_string_equal(turn(&k, "DDD"), "up>down; open flapping critical");
	assert_int_equal(now(&k).phase, OUTAGE_DOWN);
	kit_run(&k, k.now_ms + 600000); /* the probes are silent */
	assert_true(k.w->slot[ALERT_FLAPPING].open);
	assert_int_equal(now(&k).phase, OUTAGE_DOWN);
	kit_all(&k, 0, "DDD");
	assert_true(k.w->slot[ALERT_DOWN].open);
	assert_false(k.w->slot[ALERT_FLAPPING].open);
	kit_clear(&k);
}

/* Otherwise it would close as a recovery, seconds before the down alert opens. */
static void test_undetermined_lasts_until_down_is_confirmed(void **state)
{
	struct kit k;

	(void)state;
	start(&k);
	turn(&k, "UUU");
	kit_run(&k, k.now_ms + 600000);
	kit_all(&k, 0, "DDD");
	assert_true(k.w->slot[ALERT_UNDETERMINED].open);
	assert_string_equal(kit_run(&k, k.now_ms + 1000),
		"undetermined>down; open down critical; close undetermined");
	kit_clear(&k);
}

static void test_what_an_outage_does_to_each_kind(void **state)
{
	/* Whether it is suspended, and whether its end is no recovery. */
	static const bool expected[ALERT_KIND_COUNT][2] = {[ALERT_SLOW] = {true, true},
		[ALERT_LOSS] = {true, true},
		[ALERT_VALUE] = {true, true},
		[ALERT_ADDRESSES] = {true, true},
		[ALERT_FAILURES] = {true, true},
		[ALERT_FORECAST] = {true, true},
		[ALERT_DIFFERS] = {true, true},
		[ALERT_CHANGED] = {true, true},
		[ALERT_REGIONAL] = {false, true},
		[ALERT_UNDETERMINED] = {false, true},
		[ALERT_FLAPPING] = {false, true}};
	const struct outage none = {0}, down = {.phase = OUTAGE_DOWN},
			    handled[] = {{.muted = true}, {.in_maintenance = true},
				    {.parent_handled = true}};

	(void)state;
	for (enum alert_kind kind = 0; kind < ALERT_KIND_COUNT; kind++) {
		assert_int_equal(outage_suspends(&down, kind), expected[kind][0]);
		assert_int_equal(outage_continues_after(&down, kind) ||
					 outage_contradicts_recovery(&down, kind),
			expected[kind][1]);
		assert_false(outage_suspends(&none, kind) || outage_continues_after(&none, kind) ||
			     outage_contradicts_recovery(&none, kind));
		for (size_t i = 0; i < sizeof(handled) / sizeof(*handled); i++)
			assert_true(outage_suspends(&handled[i], kind));
	}
}

static void test_an_expired_certificate_is_reported_by_its_outage(void **state)
{
	static const enum reason reasons[] = {REASON_TCP_REFUSED, REASON_TLS_EXPIRED};
	struct kit k;

	(void)state;
	start(&k);
	turn(&k, "DDD");
	k.w->slot[ALERT_CERTIFICATE] = (struct alert_slot){.open = true, .since_ms = k.now_ms};
	for (int i = 0; i < 2; i++) {
		for (int voter = 0; voter < k.w->n_voters; voter++)
			k.w->voter[voter].scheduled.reason = reasons[i];
		const struct outage o = now(&k);
		assert_int_equal(outage_supports(&o, ALERT_CERTIFICATE), i == 0);
	}
	kit_clear(&k);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_phases),
		cmocka_unit_test(test_disputed),
		cmocka_unit_test(test_a_blocked_outage_does_not_add_up),
		cmocka_unit_test(test_an_expired_certificate_is_reported_by_its_outage),
		cmocka_unit_test(test_what_an_outage_does_to_each_kind),
		cmocka_unit_test(test_undetermined_lasts_until_down_is_confirmed),
		cmocka_unit_test(test_only_agreeing_votes_confirm_a_restored_outage),
		cmocka_unit_test(test_the_wait_for_votes_is_limited),
		cmocka_unit_test(test_flapping_lasts_until_down_replaces_it),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
