// SPDX-License-Identifier: MIT
/* Slower than usual: the limits, one voter, and the alerts that a quorum of such voters raises. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/core/availability/rehearsal.h"
#include "coordinator/store/history_steps.h"
#include "quorate/duration.h"

#include <stdio.h>
#include <string.h>

#define DAY0_MS  (INT64_C(20000) * DAY_MS)
#define LIMIT_US 300000
#define FOR_MS   (15 * MINUTE_MS)

static const struct watch_rule rule = {.quorum = {.seats = 3, .down = 2, .up = 2},
	.interval_ms = 5 * MINUTE_MS,
	.timeout_ms = 10000,
	.undetermined_after_ms = WATCH_NEVER_MS};

static void test_limits(void **state UNUSED)
{
	const struct unusual_policy policy = {1.5, FOR_MS};
	static const int64_t table[][2] = {{200000, 300000}, {40000, 60000}, {39000, 59000},
		{0, 20000}, {UNUSUAL_NONE, UNUSUAL_NONE}, {UNUSUAL_PENDING, UNUSUAL_PENDING}};

	for (size_t i = 0; i < ARRAY_LEN(table); i++)
		assert_int_equal(unusual_limit_us(&policy, table[i][0]), table[i][1]);
}

static void test_spans(void **state UNUSED)
{
	/* In minutes from a midnight; NEVER: the target is the first one. */
	enum { NEVER = -99999, DAY = 1440 };
	static const struct {
		int64_t at, retargeted, from, to, until;
	} table[] = {
		{60, NEVER, -14 * DAY, 0, DAY + 60},
		{59, NEVER, -15 * DAY, -DAY, 60},
		{600, -15 * DAY, -14 * DAY, 0, DAY + 60},
		{600, -3 * DAY + 1, -3 * DAY + 60, 0, DAY + 60},
		{600, 600, 0, 0, DAY + 60},
		{600, 601, -14 * DAY, 0, 601},
	};

	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		const struct monitor m = {
			.retargeted_wall_ms = table[i].retargeted == NEVER
						      ? UNSET
						      : DAY0_MS + table[i].retargeted * MINUTE_MS};
		struct unusual_span span = unusual_span_at(&m, DAY0_MS + table[i].at * MINUTE_MS);

		assert_int_equal(span.from_wall_s * 1000, DAY0_MS + table[i].from * MINUTE_MS);
		assert_int_equal(span.to_wall_s * 1000, DAY0_MS + table[i].to * MINUTE_MS);
		assert_int_equal(span.valid_until_wall_ms, DAY0_MS + table[i].until * MINUTE_MS);
	}
}

/* ---- the usual times */

static void add_hour(
	struct history *h, const char *region, int hour, int verdict, int64_t us, int n)
{
	struct rollup r = {0};

	while (n-- > 0)
		rollup_add(&r, &(struct rollup_facts){verdict, 0, {us, -1, -1, -1, -1, -1}});
	history_add(h, region, DAY0_MS / 1000 + hour * HOUR_S, &r);
	rollup_clear(&r);
}

static void test_usual_times(void **state UNUSED)
{
	const struct history_filter filter = {.from_wall_s = DAY0_MS / 1000,
		.to_wall_s = DAY0_MS / 1000 + UNUSUAL_DAYS * DAY_S,
		.step_s = HOUR_S,
		.usual = true};
	static const int hours[] = {0, 1, 23, 24, 25, 47};
	struct history h;

	history_init(&h, &filter);
	for (size_t i = 0; i < ARRAY_LEN(hours); i++) {
		add_hour(&h, "a", hours[i], VERDICT_UP, 100000, 19);
		add_hour(&h, "a", hours[i], VERDICT_UP, 900000, 1);
		add_hour(&h, "b", hours[i], VERDICT_UP, 100000, 18);
		add_hour(&h, "b", hours[i], VERDICT_WARNING, 900000, 2);
		add_hour(&h, "c", hours[i], i == 0 ? VERDICT_DOWN : VERDICT_UP, 100000, 20);
		add_hour(&h, "", hours[i], VERDICT_UP, 100000, 20);
	}
	add_hour(&h, "c", UNUSUAL_DAYS * 24, VERDICT_UP, 100000, 20);
	json_t *list = history_list(&h);
	const int64_t at_midnight[] = {rollup_bucket_us(rollup_bucket_of(100000)),
		rollup_bucket_us(rollup_bucket_of(900000)), 0};

	assert_int_equal(json_array_size(list), 3);
	for (size_t region = 0; region < 3; region++) {
		const json_t *times = json_object_get(json_array_get(list, region), "usual_us");

		assert_int_equal(json_array_size(times), 24);
		for (size_t hour = 0; hour < 24; hour++)
			assert_int_equal(json_integer_value(json_array_get(times, hour)),
				hour == 0 ? at_midnight[region] : 0);
	}
	json_decref(list);
	history_steps_clear(&h);
}

/* ---- one voter */

/*
 * A letter is a check: f fast, e exactly at the limit, s slow, b slow in a burst, c beyond a fixed critical threshold too, d down, p
 * fast while the history is not read, n slow without a limit, r slow within a limit that has risen, and . none at all.
 */
static struct rehearsal_vote check_of(char letter, int64_t at_ms)
{
	struct rehearsal_vote v = {.started_at_ms = at_ms,
		.ended_at_ms = at_ms,
		.round = letter == 'b',
		.verdict = VERDICT_UP,
		.sample = {strchr("fp", letter) ? 100000 : LIMIT_US + (letter != 'e'), LIMIT_US,
			FOR_MS}};

	if (letter == 'd')
		v.verdict = VERDICT_DOWN;
	if (letter == 'c') {
		v.verdict = VERDICT_WARNING;
		v.reason = REASON_SLOW_RESPONSE;
		v.severity[THRESHOLD_SLOW] = SEVERITY_CRITICAL;
	}
	if (strchr("pn", letter))
		v.sample.limit_us = letter == 'p' ? UNUSUAL_PENDING : UNUSUAL_NONE;
	if (letter == 'r')
		v.sample.limit_us = 2 * LIMIT_US;
	return v;
}

static void test_voter(void **state UNUSED)
{
	/* In `votes`: - no warning, w unusual, c critical; R and O: no warning, since it has recovered or outgrown its limit. */
	static const struct {
		bool open;
		int interval_minutes;
		const char *checks, *votes;
	} table[] = {
		{false, 5, "sssss", "---ww"},
		{false, 5, "eeeee", "-----"},
		{false, 5, "sssfssss", "----wwww"},
		{false, 5, "sfsfsfsfs", "---------"},
		{false, 5, "ssffssss", "-------w"},
		{false, 1, "ssfsssssfssssssfs", "----------------w"},
		{false, 5, "ssssfs", "---w-w"},
		{false, 5, "ssssffffs", "---w---R-"},
		{false, 60, "sss", "--w"},
		{false, 60, "sbss", "---w"},
		{false, 5, "sdssdb", "---w-w"},
		{false, 5, "ss....ssss", "---------w"},
		{false, 5, "sssnssss", "-------w"},
		{false, 5, "sscscs", "--cwcw"},
		{false, 5, "ppppp", "-----"},
		{true, 5, "ffff", "wwwR"},
		{true, 5, "pppppffff", "wwwwwwwwR"},
		{true, 5, "ffsf", "wwwR"},
		{true, 5, "ffssffff", "wwwwwwwR"},
		{true, 5, "srrrr", "wwwwO"},
		{true, 5, "pn", "wO"},
		{true, 5, "nn", "--"},
	};

	for (size_t t = 0; t < ARRAY_LEN(table); t++) {
		struct alert_slot slot[ALERT_VOTED_COUNT] = {{0}};
		struct watch w = {.rule = rule, .slot = slot};
		struct unusual_voter voter = {0};
		char votes[32] = "";

		w.rule.interval_ms = table[t].interval_minutes * MINUTE_MS;
		w.slot[ALERT_SLOW].open = table[t].open;
		for (int i = 0; table[t].checks[i]; i++) {
			struct rehearsal_vote v =
				check_of(table[t].checks[i], DAY0_MS + i * w.rule.interval_ms);
			struct vote vote = {.verdict = v.verdict,
				.reason = v.reason,
				.severity[THRESHOLD_SLOW] = v.severity[THRESHOLD_SLOW],
				.started_at_ms = v.started_at_ms,
				.ended_at_ms = v.ended_at_ms};
			enum unusual_change change =
				table[t].checks[i] == '.' ? UNUSUAL_SAME
							  : unusual_evaluate(&voter, &w, &v.sample,
								    v.round == 0, &vote);

			votes[i] = change > UNUSUAL_BEGAN ? "RO"[change - UNUSUAL_RECOVERED]
							  : "-?wc"[vote.severity[THRESHOLD_SLOW]];
			assert_int_equal(vote.reason == REASON_SLOW_UNUSUAL, votes[i] == 'w');
			assert_int_equal(
				vote.verdict == VERDICT_WARNING, strchr("wc", votes[i]) != NULL);
		}
		assert_string_equal(votes, table[t].votes);
	}
}

/* ---- the quorum */

static void describe(void *text, const struct rehearsal_alert *a)
{
	if (a->kind == ALERT_SLOW)
		sprintf(strchr(text, '\0'), "%s %s %d-%d;", severity_names[a->severity],
			reason_code((enum reason)a->reason),
			(int)((a->opened_at_ms - DAY0_MS) / rule.interval_ms),
			a->closed_at_ms == INT64_MAX
				? 0
				: (int)((a->closed_at_ms - DAY0_MS) / rule.interval_ms));
}

static void test_quorum(void **state UNUSED)
{
	static const struct {
		const char *seat[3];
		bool certificate_warns;
		const char *alerts;
	} table[] = {
		{{"ssssssffff", "ffffffffff", "ffffffffff"}, false, ""},
		{{"ssssssffff", "fsssssffff", "ffffffffff"}, false, "warning slow.unusual 4-9;"},
		{{"ssssssffff", "fsssssffff", "ffffffffff"}, true, "warning slow.unusual 4-9;"},
		{{"ssssffffff", "ffssssssss", "ffffffffff"}, false, ""},
		{{"ssssfsfsss", "ssssfsfsss", "ssssfsfsss"}, false, "warning slow.unusual 3-0;"},
		{{"ssssccffff", "ssssccffff", "ffffffffff"}, false, "critical slow.unusual 3-9;"},
	};

	for (size_t t = 0; t < ARRAY_LEN(table); t++) {
		struct rehearsal_vote votes[30];
		char alerts[200] = "";

		for (int i = 0; i < 30; i++) {
			votes[i] = check_of(
				table[t].seat[i % 3][i / 3], DAY0_MS + i / 3 * rule.interval_ms);
			votes[i].seat = i % 3;
			votes[i].key = (uint32_t)(i % 3 + 1);
			if (table[t].certificate_warns) {
				votes[i].verdict = VERDICT_WARNING;
				votes[i].reason = REASON_TLS_EXPIRES_SOON;
			}
		}
		rehearsal_play(&rule, 1, votes, 30, votes[29].ended_at_ms, describe, alerts);
		assert_string_equal(alerts, table[t].alerts);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_limits),
		cmocka_unit_test(test_spans),
		cmocka_unit_test(test_usual_times),
		cmocka_unit_test(test_voter),
		cmocka_unit_test(test_quorum),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
