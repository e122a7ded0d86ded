// SPDX-License-Identifier: MIT
/* What holds something back, sentence by sentence: each row makes one cause true, and that one alone
 * is told. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/verdicts/views/wait_reasons.h"
#include "coordinator/verdicts/internal.h"
#include "tests/unit/watch_kit.h"

#include "proto/base/clock.h"

#define NOW 1000000

#define YEAR_2100 INT64_C(4102444800000)
#define AT_2100   (-1)

static void nothing(struct watched_monitor *wd UNUSED)
{
}

static void start(struct watched_monitor *wd)
{
	wd->w->held = true;
	wd->hold_until_ms = NOW + 29001;
}

static void maintenance(struct watched_monitor *wd)
{
	wd->maintained = true;
	wd->maintained_until_wall_ms = YEAR_2100;
}

static void maintenance_over(struct watched_monitor *wd)
{
	wd->w->down = true;
	wd->w->released_at_ms = NOW - 1000;
	wd->w->check_after_maintenance = true;
}

static void released(struct watched_monitor *wd)
{
	wd->w->down = true;
	wd->w->released_at_ms = NOW - 1000;
}

static void mass_flip(struct watched_monitor *wd)
{
	wd->w->doubt_since_ms = NOW - 10000;
}

static void mass_return(struct watched_monitor *wd)
{
	wd->w->doubt_since_ms = NOW - 10000;
	wd->w->slot[ALERT_DOWN].open = true;
}

static void flapping(struct watched_monitor *wd)
{
	wd->w->flapping = true;
	wd->w->rule.flap_changes = 6;
	wd->w->rule.flap_window_ms = 3600000;
	wd->w->flap_from_ms = NOW - 60000;
	for (int i = 0; i < 7; i++)
		wd->w->flaps->changed_at_ms[i] = NOW - 60000 * (i + 1);
}

static void certificate(struct watched_monitor *wd)
{
	wd->w->slot[ALERT_CERTIFICATE].open = true;
	watch_rare_notes(wd->w)->certificate = (struct certificate_notes){.has_lead = true,
		.is_missed = true,
		.sightings.item = {{.intermittent = true, .misses = 4}}};
}

static void flapping_restored(struct watched_monitor *wd)
{
	flapping(wd);
	memset(wd->w->flaps->changed_at_ms, 0, FLAPPING_CHANGES_MAX * sizeof(int64_t));
}

static void after(struct watched_monitor *wd)
{
	wd->w->down = true;
	wd->w->rule.after_ms = 300000;
	wd->w->slot[ALERT_DOWN].since_ms = NOW - 60000;
}

static void recovered(struct watched_monitor *wd)
{
	wd->w->rule.recovered_after_ms = 120000;
	wd->w->slot[ALERT_DOWN] = (struct alert_slot){.open = true, .clear_since_ms = NOW - 119999};
}

static void budget(struct watched_monitor *wd)
{
	wd->denied_at_ms = NOW - 2000;
	wd->w->unanswered = true;
	wd->w->denied_until_ms = NOW + 3000;
}

static void budget_of_old(struct watched_monitor *wd)
{
	wd->denied_at_ms = NOW - 2000;
}

static void unanswered(struct watched_monitor *wd)
{
	wd->w->unanswered = true;
}

static void backoff(struct watched_monitor *wd)
{
	wd->w->backoff_ms = 60000;
	wd->w->no_burst_before_ms = NOW + 45000;
}

static void backoff_and_calm(struct watched_monitor *wd)
{
	backoff(wd);
	wd->w->calm_since_ms = NOW - 1;
}

static void undetermined(struct watched_monitor *wd)
{
	wd->w->undetermined_since_ms = NOW - 30000;
}

static void undetermined_in_maintenance(struct watched_monitor *wd)
{
	undetermined(wd);
	maintenance(wd);
}

static void up_without_quorum(struct watched_monitor *wd)
{
	undetermined(wd);
	wd->w->state = STATE_UP;
}

static void intermittent(struct watched_monitor *wd)
{
	wd->w->slot[ALERT_FAILURES].open = watch_notes(wd->w)->share.has_alert = true;
	wd->w->voter[0].failing.first_ms = NOW;
	wd->w->voter[0].last_counted =
		(struct vote){.verdict = VERDICT_DOWN, .reason = REASON_HTTP_STATUS};
}

static void regional_told(struct watched_monitor *wd)
{
	wd->w->explained = true;
}

static const struct {
	void (*set)(struct watched_monitor *wd);
	const char *why;  /* NULL: nothing is held */
	int64_t until_ms; /* 0: null; or AT_2100 */
	const char *words;
} table[] = {
	{nothing, NULL, 0, NULL},
	{start, "start", NOW + 29001,
		"no alert opens or closes for another 30 s: the coordinator has just started, or "
		"was frozen, and is collecting votes"},
	{maintenance, "maintenance", AT_2100,
		"no alert opens before 2100-01-01T00:00:00.000Z, when its maintenance ends; then "
		"it is checked again, and remaining failures raise alerts"},
	{maintenance_over, "maintenance", 0,
		"its maintenance has ended: an alert opens if newer checks still fail"},
	{released, "parent", 0,
		"its parent is up again: an alert opens if newer checks still fail"},
	{mass_flip, "mass_flip", NOW + 50000,
		"many monitors changed at once, so this one is checked again before its down "
		"alert opens; that takes 50 s at most"},
	{mass_return, "mass_flip", NOW + 50000,
		"many monitors changed at once, so this one is checked again before its down "
		"alert closes; that takes 50 s at most"},
	{flapping, "flapping", NOW + 540000,
		"changed 7 times between up and down in the last 1h: one flapping alert covers "
		"them, until the state has been stable for 10m; it reports each outage that lasts for wake_after"},
	{flapping_restored, "flapping", NOW + 540000,
		"changed repeatedly between up and down: one flapping alert covers them, until "
		"the state has been stable for 10m; it reports each outage that lasts for wake_after"},
	{certificate, "certificate", 0,
		"only some checks get the expiring certificate, so its alert closes when 26 more checks in a row have got another one"},
	{after, "after", NOW + 240000,
		"its down alert opens when it has been down for 5m, as configured (alert.after): "
		"in 4 min"},
	{recovered, "recovered_after", NOW + 1,
		"its down alert closes when it has been up for 2m, as configured "
		"(alert.recovered_after): in 1 s"},
	{budget, "budget", NOW + 3000,
		"the last confirmation was skipped 2 s ago: too many were running "
		"for its probes or its target; scheduled checks confirm instead"},
	{budget_of_old, NULL, 0, NULL},
	{unanswered, "unanswered", 0,
		"no probe responded to its last request for a confirmation: until one does, scheduled "
		"checks confirm instead"},
	{backoff, "backoff", NOW + 45000,
		"some probes report that it is down, but repeated checks did not agree: "
		"they are repeated again in 45 s at the latest"},
	{backoff_and_calm, NULL, 0, NULL},
	{undetermined, "undetermined_after", NOW + 90000,
		"it has been undetermined for 30 s: an alert opens if that persists, in 90 s at the latest"},
	{undetermined_in_maintenance, "maintenance", AT_2100,
		"no alert opens before 2100-01-01T00:00:00.000Z, when its maintenance ends; then "
		"it is checked again, and remaining failures raise alerts"},
	{up_without_quorum, "undetermined_after", NOW + 90000,
		"it has had too few votes to confirm an outage for 30 s: an alert opens if that persists, in 90 s at the latest"},
	{intermittent, "intermittent", 0,
		"no regional alert opens until a probe fails 4 checks in a row: the failures come and go, "
		"and count towards a failures alert"},
	{regional_told, "told_by_probes", 0,
		"no separate regional alert opens: the alerts about the probes that see it down "
		"cover it"},
};

static void check_until(const json_t *until, int64_t until_ms)
{
	int64_t told_wall_ms;

	if (until_ms == 0) {
		assert_true(json_is_null(until));
		return;
	}
	assert_int_equal(time_parse(json_string_value(until), &told_wall_ms), 0);
	if (until_ms == AT_2100) {
		assert_in_range(told_wall_ms - YEAR_2100 + 1000, 0, 2000);
		return;
	}
	assert_in_range(told_wall_ms - clock_to_wall_ms(until_ms) + 1000, 0,
		2000); /* two looks at the clock */
}

static void test_each_alone(void **state UNUSED)
{
	struct watch_rule rule = kit_rule(3, 2, 2);

	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		struct verdicts v = {0};
		struct watched_monitor wd = {.v = &v};
		struct kit k;
		json_t *list, *one;

		kit_init(&k, &rule, 3);
		wd.w = k.w;
		table[i].set(&wd);
		list = wait_reasons_explain(&wd, NOW);
		assert_int_equal(json_array_size(list), table[i].why ? 1 : 0);
		one = json_array_get(list, 0);
		if (one) {
			assert_string_equal(
				json_string_value(json_object_get(one, "why")), table[i].why);
			assert_string_equal(
				json_string_value(json_object_get(one, "words")), table[i].words);
			check_until(json_object_get(one, "until"), table[i].until_ms);
		}
		json_decref(list);
		kit_clear(&k);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(test_each_alone)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
