// SPDX-License-Identifier: MIT
/* Laws 10 and 11 of the planner, and due.h: who is informed, who is woken, and when. */
#include <setjmp.h>
#include <stdint.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "coordinator/core/planner/waking.h"
#include "quorate/attr.h"

#include <stdio.h>
#include <string.h>

#define ZERO_WALL_MS (1000 * HOUR_MS)
#define TWO_MINUTES                                                                                \
	{                                                                                          \
		true, 2 * MINUTE_MS                                                                \
	}

enum { HOOK, CHAT, PUSH, ANA, ANA_SMS, BEN, CHO, TARGETS };
#define TO(...)                                                                                    \
	{                                                                                          \
		(const size_t[]){__VA_ARGS__}, ARRAY_LEN(((const size_t[]){__VA_ARGS__}))          \
	}

/* One alert with one route. Messages are recorded as "SECOND CHANNEL TYPE", with "!" if they wake a channel that can. */
struct stage {
	struct planner_target targets[TARGETS];
	struct planner_route route;
	struct planner_routing routing;
	struct planner_alert alert;
	struct planner_recipient recipients[2 * TARGETS];
	struct planner_clock clocks[2];
	struct planner_history history;
	struct planner_result result;
	int64_t now_wall_ms;
	char log[512];
};

static void begin(struct stage *s, const struct planner_step *steps, size_t n)
{
	*s = (struct stage){
		.targets = {[HOOK] = {.name = "hook"},
			[CHAT] = {.name = "chat", .reach = REACH_INFORMS},
			[PUSH] = {.name = "push", .reach = REACH_BOTH},
			[ANA] = {.name = "ana", .reach = REACH_WAKES, .person = 1},
			[ANA_SMS] = {.name = "ana.sms", .reach = REACH_WAKES, .person = 1},
			[BEN] = {.name = "ben", .reach = REACH_WAKES},
			[CHO] = {.name = "cho", .reach = REACH_WAKES}},
		.route = {.name = "all", .steps = steps, .n_steps = n, .recoveries = true},
		.alert = {.kind = ALERT_DOWN,
			.severity = SEVERITY_CRITICAL,
			.began_wall_ms = ZERO_WALL_MS - 20 * SECOND_MS,
			.opened_wall_ms = ZERO_WALL_MS},
		.now_wall_ms = ZERO_WALL_MS};
	for (size_t i = CHAT; i < TARGETS; i++)
		s->targets[i].waits = true;
	s->routing = (struct planner_routing){
		s->targets, TARGETS, &s->route, 1, REGIONAL_DELAY_DEFAULT_MS, 2 * MINUTE_MS, false};
	s->history = (struct planner_history){.recipients = s->recipients, .clocks = s->clocks};
}

static void run(struct stage *s)
{
	static const char *const types[] = {
		NULL, "opening", "update", "reminder", "waking", "closing"};
	struct planner_mark marks[TARGETS];

	s->result = planner_run(&s->alert, &s->routing, &s->history, marks, s->now_wall_ms);
	for (size_t i = 0; i < s->history.n_recipients; i++) {
		const struct planner_recipient *one = &s->recipients[i];
		size_t n = strlen(s->log);
		if (one->due != MESSAGE_NONE)
			snprintf(s->log + n, sizeof(s->log) - n, "%s%d %s %s%s", n ? ", " : "",
				(int)((s->now_wall_ms - ZERO_WALL_MS) / 1000), one->channel,
				types[one->due],
				one->wakes && one->target->reach >= REACH_BOTH ? "!" : "");
	}
	s->alert.has_news = s->alert.got_worse = s->alert.covered = false;
	s->alert.passed_on_by = NULL;
}

/* Runs now, and whenever the planner asks for it. A second run must add nothing. */
static void run_until(struct stage *s, int second)
{
	int64_t end_wall_ms = ZERO_WALL_MS + second * SECOND_MS;

	for (; s->now_wall_ms <= end_wall_ms; s->now_wall_ms = s->result.next_wall_ms) {
		run(s);
		run(s);
	}
	s->now_wall_ms = end_wall_ms;
}

static struct planner_recipient *recipient(struct stage *s, int target)
{
	for (size_t i = 0; i < s->history.n_recipients; i++)
		if (s->recipients[i].target == &s->targets[target])
			return &s->recipients[i];
	fail();
	return NULL;
}

#define assert_sent(s, text)                                                                       \
	do {                                                                                       \
		assert_string_equal((s)->log, text);                                               \
		(s)->log[0] = '\0';                                                                \
	} while (0)

static const struct planner_step everybody[] = {{0, TO(HOOK, CHAT, PUSH, ANA)}};
static const struct planner_step only_ana[] = {{0, TO(HOOK, ANA)}};
static const struct planner_step three[] = {
	{0, TO(CHAT, ANA)}, {MINUTE_MS, TO(BEN)}, {10 * MINUTE_MS, TO(CHO)}};

#define BEGAN_MS (ZERO_WALL_MS - 20 * SECOND_MS)
#define WATCHED  .is_watched = true, .has_votes = true, .rechecked_at_ms = INT64_MAX
#define INFORMED "0 hook opening, 0 chat opening, 0 push opening"
#define AT_ONCE  INFORMED "!, 0 ana opening!"
#define LATER    INFORMED ", 100 push waking!, 100 ana opening!"

static void the_table_of_the_manual_holds(void **state UNUSED)
{
	static char code[] = "probe.quorum", *old_code[] = {code};
	// clang-format off
	static const struct row {
		const char *sent;
		enum alert_kind kind;
		enum severity severity;
		struct outage outage;
		bool blind, informs_only, uninformed;
		struct planner_wake of_route, of_monitor;
		unsigned route_kinds, route_severities, ana_kinds;
		struct strings route_reasons;
	} rows[] = {
		{.sent = LATER, ALERT_DOWN, SEVERITY_CRITICAL},
		{.sent = LATER, ALERT_CERTIFICATE, SEVERITY_CRITICAL},
		{.sent = INFORMED, ALERT_CERTIFICATE, SEVERITY_CRITICAL, .outage.distant = 1U << ALERT_CERTIFICATE},
		{.sent = INFORMED, ALERT_CERTIFICATE, SEVERITY_CRITICAL, .outage.distant = 1U << ALERT_CERTIFICATE, .route_severities = 1U << SEVERITY_CRITICAL},
		{.sent = LATER, ALERT_CERTIFICATE, SEVERITY_CRITICAL, .outage.distant = 1U << ALERT_CERTIFICATE, .route_kinds = 1U << ALERT_CERTIFICATE},
		{.sent = "0 hook opening, 900 ana opening!", ALERT_CERTIFICATE, SEVERITY_CRITICAL, .outage.distant = 1U << ALERT_CERTIFICATE, .uninformed = true},
		{.sent = LATER, ALERT_SLOW, SEVERITY_CRITICAL, .outage.distant = 1U << ALERT_CERTIFICATE},
		{.sent = AT_ONCE, ALERT_DOWN, SEVERITY_CRITICAL, .of_route = {true, 0}},
		{.sent = LATER, ALERT_DOWN, SEVERITY_CRITICAL, .of_route = {true, 0}, .of_monitor = TWO_MINUTES},
		{.sent = LATER, ALERT_DOWN, SEVERITY_UNKNOWN, .outage.severity = SEVERITY_CRITICAL},
		{.sent = INFORMED, ALERT_PROBE, SEVERITY_UNKNOWN},
		{.sent = INFORMED, ALERT_PROBE, SEVERITY_WARNING},
		{.sent = LATER, ALERT_UNDETERMINED, SEVERITY_UNKNOWN, .blind = true, .route_severities = 1U << SEVERITY_CRITICAL},
		{.sent = LATER, ALERT_UNDETERMINED, SEVERITY_UNKNOWN, .blind = true, .route_kinds = 1U << ALERT_PROBE, .route_reasons = {old_code, 1}},
		{.sent = LATER, ALERT_SLOW, SEVERITY_WARNING, .route_kinds = 1U << ALERT_SLOW},
		{.sent = LATER, ALERT_SLOW, SEVERITY_WARNING, .route_severities = 1U << SEVERITY_WARNING},
		{.sent = INFORMED ", 100 ana opening!", ALERT_SLOW, SEVERITY_WARNING, .ana_kinds = 1U << ALERT_SLOW},
		{.sent = "0 hook opening, 900 ana opening!", ALERT_SLOW, SEVERITY_WARNING, .uninformed = true},
		{.sent = "0 hook opening", ALERT_CERTIFICATE, SEVERITY_WARNING, .informs_only = true, .uninformed = true},
		{.sent = INFORMED ", 460 push waking!, 460 ana opening!", ALERT_DOWN, SEVERITY_CRITICAL, .outage = {WATCHED, .clock.failing_at_ms = BEGAN_MS}},
		{.sent = "0 hook opening, 100 ana opening!", ALERT_DOWN, SEVERITY_CRITICAL, .outage = {WATCHED, .clock.failing_at_ms = BEGAN_MS}, .uninformed = true},
		{.sent = LATER, ALERT_CERTIFICATE, SEVERITY_CRITICAL, .outage = {WATCHED, .clock.failing_at_ms = BEGAN_MS}},
		{.sent = INFORMED, ALERT_FLAPPING, SEVERITY_CRITICAL, .outage = {WATCHED}},
		{.sent = LATER, ALERT_FLAPPING, SEVERITY_CRITICAL, .outage = {WATCHED, .view = ALERT_FLAPPING, .clock = {BEGAN_MS, BEGAN_MS, 0}}},
		{.sent = AT_ONCE, ALERT_FLAPPING, SEVERITY_WARNING, .outage = {WATCHED, .view = ALERT_FLAPPING, .clock = {BEGAN_MS, BEGAN_MS - 100 * SECOND_MS, 0}}},
		{.sent = INFORMED, ALERT_DOWN, SEVERITY_CRITICAL, .outage = {.is_watched = true, .clock = {BEGAN_MS, BEGAN_MS, 0}, .rechecked_at_ms = BEGAN_MS + 119999}},
		{.sent = INFORMED, ALERT_UNDETERMINED, SEVERITY_UNKNOWN, .blind = true, .outage = {WATCHED}},
		{.sent = LATER, ALERT_UNDETERMINED, SEVERITY_UNKNOWN, .blind = true, .outage = {WATCHED}, .route_kinds = 1U << ALERT_UNDETERMINED},
		{.sent = INFORMED, ALERT_UNDETERMINED, SEVERITY_UNKNOWN, .blind = true, .outage.is_unattended = true},
		{.sent = LATER, ALERT_UNDETERMINED, SEVERITY_CRITICAL, .blind = true, .outage.is_unattended = true},
		{.sent = "", ALERT_UNDETERMINED, SEVERITY_UNKNOWN, .blind = true, .route_kinds = 1U << ALERT_DOWN},
		{.sent = "0 chat opening, 0 push opening, 100 push waking!, 100 ana opening!", ALERT_UNDETERMINED, SEVERITY_CRITICAL, .blind = true, .route_kinds = 1U << ALERT_DOWN},
		{.sent = "0 hook opening, 900 chat opening, 900 push opening", ALERT_REGIONAL, SEVERITY_WARNING},
		{.sent = "0 hook opening, 280 chat opening, 280 push opening", ALERT_REGIONAL, SEVERITY_WARNING, .outage.has_regional_target_error = true},
		{.sent = INFORMED, ALERT_REGIONAL, SEVERITY_WARNING, .informs_only = true},
		{.sent = "0 hook opening, 900 ana opening!", ALERT_REGIONAL, SEVERITY_WARNING, .uninformed = true},
	};
	// clang-format on
	for (const struct row *row = rows; row < rows + ARRAY_LEN(rows); row++) {
		struct stage s;
		begin(&s, row->uninformed ? only_ana : everybody, 1);
		s.alert.kind = row->kind;
		s.alert.severity = row->severity;
		s.alert.outage = row->outage;
		s.alert.blind = row->blind;
		s.alert.informs_only = row->informs_only;
		s.alert.wake = row->of_monitor;
		s.route.wake = row->of_route;
		s.route.kinds = row->route_kinds;
		s.route.severities = row->route_severities;
		s.route.reasons = row->route_reasons;
		s.targets[ANA].named_kinds = row->ana_kinds;
		run_until(&s, 7200);
		if (strcmp(s.log, row->sent) != 0)
			fail_msg("row %d: %s", (int)(row - rows), s.log);
	}
}

static void the_delay_of_a_fault_counts_from_its_beginning(void **state UNUSED)
{
	static const struct {
		int delay_s, lasted_s;
		const char *sent;
	} rows[] = {
		{900, 130, "0 hook opening, 170 chat opening, 170 push opening"},
		{180, 130, "0 hook opening, 50 chat opening, 50 push opening"},
		{900, 610, INFORMED},
	};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		struct stage s;
		begin(&s, everybody, 1);
		s.alert.kind = ALERT_REGIONAL;
		s.alert.severity = SEVERITY_WARNING;
		s.alert.outage = (struct outage){.has_regional_target_error = true};
		s.alert.began_wall_ms = s.alert.opened_wall_ms - rows[i].lasted_s * SECOND_MS;
		s.routing.regional_delay_ms = rows[i].delay_s * SECOND_MS;
		run_until(&s, 7200);
		assert_sent(&s, rows[i].sent);
	}
}

static void a_brief_outage_only_informs(void **state UNUSED)
{
	struct stage s;

	begin(&s, everybody, 1);
	run_until(&s, 60);
	assert_int_equal(recipient(&s, ANA)->wakes_wall_ms, ZERO_WALL_MS + 100 * SECOND_MS);
	s.alert.outage.phase = OUTAGE_ENDING;
	run_until(&s, 200);
	s.alert.state = ALERT_CLOSED;
	run_until(&s, 900);
	assert_sent(&s, INFORMED ", 200 hook closing, 200 chat closing, 200 push closing");
}

static void a_late_page_needs_a_late_check(void **state UNUSED)
{
	const struct planner_step chat_first[] = {{0, TO(CHAT)}, {5 * MINUTE_MS, TO(ANA)}};

	for (int is_muted = 0; is_muted < 2; is_muted++) {
		struct stage s;
		begin(&s, is_muted ? three : chat_first, 2);
		s.alert.outage = (struct outage){WATCHED, .clock = {BEGAN_MS, BEGAN_MS, 0}};
		s.alert.outage.rechecked_at_ms = ZERO_WALL_MS + 299 * SECOND_MS;
		run_until(&s, 10);
		s.alert.outage.muted = is_muted;
		run_until(&s, 300);
		s.alert.outage.muted = false;
		run_until(&s, 302);
		assert_sent(&s, "0 chat opening");
		assert_int_equal(s.result.recheck_wall_ms, ZERO_WALL_MS + 300 * SECOND_MS);
		s.alert.outage.rechecked_at_ms = s.result.recheck_wall_ms;
		run_until(&s, 303);
		assert_sent(&s, "302 ana opening!");
	}
}

static void an_escalation_needs_a_check_too(void **state UNUSED)
{
	struct stage s;

	begin(&s, three, 2);
	s.alert.outage = (struct outage){WATCHED, .clock = {BEGAN_MS, BEGAN_MS, 0}};
	s.alert.outage.rechecked_at_ms = ZERO_WALL_MS + 159 * SECOND_MS;
	run_until(&s, 162);
	assert_sent(&s, "0 chat opening, 100 ana opening!");
	s.alert.outage.rechecked_at_ms = s.result.recheck_wall_ms;
	run_until(&s, 900);
	assert_sent(&s, "162 ben opening!");
}

static void no_step_is_overtaken(void **state UNUSED)
{
	const struct planner_step chat_first[] = {{0, TO(CHAT)}, {5 * MINUTE_MS, TO(ANA)}};
	struct stage s;

	begin(&s, three, 3);
	run_until(&s, 3600);
	assert_sent(&s, "0 chat opening, 100 ana opening!, 160 ben opening!, 700 cho opening!");

	begin(&s, chat_first, 2);
	run_until(&s, 3600);
	assert_sent(&s, "0 chat opening, 300 ana opening!");

	begin(&s, three, 3);
	s.alert.kind = ALERT_SLOW;
	s.alert.severity = SEVERITY_WARNING;
	run_until(&s, 1000);
	s.alert.severity = SEVERITY_CRITICAL;
	s.alert.has_news = s.alert.got_worse = true;
	run_until(&s, 1030);
	s.alert.outage.muted = true;
	run_until(&s, 2000);
	s.alert.outage.muted = false;
	run_until(&s, 3600);
	assert_sent(&s, "0 chat opening, 1000 chat update, 1000 ana opening!, 2030 ben opening!, "
			"2570 cho opening!");
}

/* ---- thresholds */

static void begin_threshold(struct stage *s, const struct planner_step *steps, size_t n)
{
	begin(s, steps, n);
	s->alert.kind = ALERT_SLOW;
	s->alert.severity = SEVERITY_WARNING;
	s->alert.outage = (struct outage){WATCHED};
}

/* The alert gets SEVERITY at SECOND. A rise is worse only if no incident is open. */
static void change_at(struct stage *s, int second, enum severity severity)
{
	run_until(s, second);
	s->alert.state = s->history.state;
	s->alert.was_critical = s->alert.severity == SEVERITY_CRITICAL;
	s->alert.got_worse = severity > s->alert.severity;
	s->alert.has_news = s->alert.only_resumed = true;
	s->alert.severity = severity;
	run(s);
	s->alert.state = s->history.state;
}

static const struct planner_step chat_and_ana[] = {{0, TO(CHAT, ANA)}};

/* The second in which ANA got her first message; 0: she has none. */
static int ana_paged_s(const struct stage *s)
{
	for (const struct planner_recipient *one = s->recipients;
		one < s->recipients + s->history.n_recipients; one++)
		if (one->target == &s->targets[ANA] && planner_is_woken(one))
			return (int)((one->wakes_wall_ms - ZERO_WALL_MS) / 1000);
	return 0;
}

static void only_critical_time_counts_for_the_wait(void **state UNUSED)
{
	enum {
		WARNING = 1U << SEVERITY_WARNING,
		CRITICAL = 1U << SEVERITY_CRITICAL,
		SLOW = 1U << ALERT_SLOW
	};
	// clang-format off
	static const struct row {
		int paged_s;
		int turns_s[6]; /* it becomes critical and a warning in turn */
		unsigned route_severities, route_kinds, ana_kinds;
		bool uninformed;
	} rows[] = {
		{.paged_s = 1120, {1000}},
		{.paged_s = 0, {1000, 1119}},
		{.paged_s = 1210, {1000, 1090, 1180}},
		{.paged_s = 1359, {1000, 1090, 1329}},
		{.paged_s = 1450, {1000, 1090, 1330}},
		{.paged_s = 1210, {1000, 1090, 1180}, .route_severities = CRITICAL},
		{.paged_s = 1120, {1000}, .route_severities = CRITICAL, .route_kinds = SLOW},
		{.paged_s = 1120, {1000}, .route_severities = CRITICAL, .ana_kinds = SLOW},
		{.paged_s = 1120, {1000}, .route_severities = CRITICAL, .uninformed = true},
		/* These name the warning, which began at -20. */
		{.paged_s = 100, {50}, .route_severities = WARNING | CRITICAL},
		{.paged_s = 100, {50}, .route_kinds = SLOW},
		{.paged_s = 100, {50}, .ana_kinds = SLOW},
	};
	// clang-format on
	for (const struct row *row = rows; row < rows + ARRAY_LEN(rows); row++) {
		struct stage s;
		begin_threshold(&s, row->uninformed ? only_ana : chat_and_ana, 1);
		s.route.severities = row->route_severities;
		s.route.kinds = row->route_kinds;
		s.targets[ANA].named_kinds = row->ana_kinds;
		for (int i = 0; row->turns_s[i] != 0; i++)
			change_at(
				&s, row->turns_s[i], i % 2 ? SEVERITY_WARNING : SEVERITY_CRITICAL);
		run_until(&s, 1500);
		if (ana_paged_s(&s) != row->paged_s || (!row->paged_s && strstr(s.log, "ana")))
			fail_msg("row %d: %s", (int)(row - rows), s.log);
	}
}

static void a_damped_spike_pages_only_if_it_returns(void **state UNUSED)
{
	struct stage s;

	begin_threshold(&s, only_ana, 1);
	s.route.severities = 1U << SEVERITY_CRITICAL;
	change_at(&s, 1000, SEVERITY_CRITICAL);
	run_until(&s, 1030);
	s.alert.outage.overstated = 1U << ALERT_SLOW;
	run_until(&s, 1500);
	assert_false(s.result.reaches_nobody);
	s.alert.outage.overstated = 0;
	run_until(&s, 1600);
	assert_sent(&s, "1000 hook opening, 1500 ana opening!");
}

static void a_dip_repeats_no_step(void **state UNUSED)
{
	const struct planner_step steps[] = {{0, TO(ANA)}, {MINUTE_MS, TO(BEN, HOOK)}};
	struct stage s;

	begin_threshold(&s, steps, 2);
	s.alert.severity = SEVERITY_CRITICAL;
	run_until(&s, 200);
	assert_int_equal(recipient(&s, BEN)->wakes_wall_ms, ZERO_WALL_MS + 160 * SECOND_MS);
	s.log[0] = '\0';
	change_at(&s, 200, SEVERITY_WARNING);
	change_at(&s, 400, SEVERITY_CRITICAL);
	run_until(&s, 900);
	assert_sent(&s, "200 hook update, 400 hook update");
}

/* The route's wake_after of one minute would end the incident two minutes after the fall. */
static void an_early_acknowledgement_ends_as_an_incident_would(void **state UNUSED)
{
	for (int is_upgraded = 0; is_upgraded < 2; is_upgraded++)
		for (int is_over = 0; is_over < 2; is_over++) {
			struct stage s;
			int rise_s = 1100 + (is_upgraded ? 241 : 120) - !is_over * 2;
			begin_threshold(&s, chat_and_ana, 1);
			s.route.wake = (struct planner_wake){true, MINUTE_MS};
			change_at(&s, 1000, SEVERITY_CRITICAL);
			run_until(&s, 1030);
			s.alert.state = ALERT_ACKNOWLEDGED;
			change_at(&s, 1100, SEVERITY_WARNING);
			if (is_upgraded) /* only the default is known while no route can wake */
				s.history.critical = (struct critical_phase){0};
			change_at(&s, rise_s, SEVERITY_CRITICAL);
			run_until(&s, 2000);
			assert_int_equal(ana_paged_s(&s), is_over ? rise_s + 60 : 0);
		}
}

static void a_longer_wake_after_delays_no_escalation(void **state UNUSED)
{
	const struct planner_step steps[] = {
		{0, TO(CHAT, ANA)}, {5 * MINUTE_MS, TO(BEN)}, {10 * MINUTE_MS, TO(CHO)}};

	for (int is_from_0_3_0 = 0; is_from_0_3_0 < 2; is_from_0_3_0++) {
		struct stage s;
		begin(&s, steps, 3);
		s.routing.wake_after_ms = 0;
		run_until(&s, 500);
		assert_sent(&s, "0 chat opening, 0 ana opening!, 300 ben opening!");
		if (is_from_0_3_0) {
			s.clocks[0].has_woken = false;
			recipient(&s, ANA)->wakes_wall_ms = recipient(&s, BEN)->wakes_wall_ms = 0;
		}
		s.routing.wake_after_ms = 2 * MINUTE_MS;
		run_until(&s, 7200);
		assert_sent(&s, "600 cho opening!");
	}
}

static void passing_on_reaches_somebody_else(void **state UNUSED)
{
	const struct planner_step steps[] = {{0, TO(ANA)}, {5 * MINUTE_MS, TO(CHAT)},
		{10 * MINUTE_MS, TO(ANA_SMS)}, {15 * MINUTE_MS, TO(BEN)},
		{20 * MINUTE_MS, TO(CHO)}};

	for (int64_t minutes = 0; minutes <= 2; minutes += 2) {
		struct stage s;
		begin(&s, steps, 5);
		s.routing.wake_after_ms = minutes * MINUTE_MS;
		run_until(&s, 110);
		s.log[0] = '\0';
		s.alert.passed_on_by = "ana";
		run(&s);
		assert_true(s.result.passed_on);
		run_until(&s, 500);
		assert_non_null(strstr(s.log, "110 ben opening!, 410 cho opening!"));
		s.alert.passed_on_by = "cho";
		run(&s);
		assert_false(s.result.passed_on);
	}
}

static void an_unreachable_step_is_over(void **state UNUSED)
{
	const struct planner_step steps[] = {
		{0, TO(CHAT, ANA, ANA_SMS)}, {15 * MINUTE_MS, TO(BEN)}, {20 * MINUTE_MS, TO(CHO)}};
	struct stage s;

	begin(&s, steps, 3);
	run_until(&s, 110);
	s.log[0] = '\0';
	recipient(&s, ANA)->unreachable = true;
	run_until(&s, 120);
	assert_sent(&s, "");
	recipient(&s, ANA_SMS)->unreachable = true;
	run_until(&s, 3600);
	assert_sent(&s, "120 ben opening!, 420 cho opening!");
}

static void another_address_is_another_recipient(void **state UNUSED)
{
	struct stage s;

	begin(&s, three, 1);
	s.targets[ANA].address = 1;
	run_until(&s, 200);
	s.targets[ANA].address = 2;
	run_until(&s, 300);
	assert_sent(&s, "0 chat opening, 100 ana opening!, 200 ana opening!");
}

static void a_covered_alert_wakes_nobody(void **state UNUSED)
{
	struct stage s;

	begin(&s, everybody, 1);
	s.routing.wake_after_ms = 0;
	s.alert.covered = true;
	run(&s);
	assert_false(s.result.reaches_nobody);
	assert_sent(&s, INFORMED);
}

static void a_handled_alert_relieves_its_recipients(void **state UNUSED)
{
	// clang-format off
	static const struct { struct outage outage; enum alert_state state; bool relieved; } rows[] = {
		{.relieved = false}, {.outage.unconfirmed = true},
		{.state = ALERT_ACKNOWLEDGED, .relieved = true}, {.outage.muted = true, .relieved = true},
		{.outage.in_maintenance = true, .relieved = true}, {.outage.parent_handled = true, .relieved = true},
		{.outage.phase = OUTAGE_ENDING, .relieved = true}};
	// clang-format on
	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		struct stage s;
		begin(&s, three, 1);
		run_until(&s, 110);
		s.alert.outage = rows[i].outage;
		s.alert.state = rows[i].state;
		run(&s);
		assert_int_equal(recipient(&s, ANA)->relieved, rows[i].relieved);
	}
}

static void the_backlog_becomes_one_message(void **state UNUSED)
{
	// clang-format off
	static const struct { enum planner_reach reach; struct due_backlog backlog; bool needed; struct due due; } rows[] = {
		{REACH_WAKES, {.opens = true, .wakes = true}, true, {.sends = true, .wakes = true}},
		{REACH_WAKES, {.opens = true, .wakes = true}, false, {.retraction = RETRACT_OPENING}},
		{REACH_WAKES, {.opens = true, .wakes = true, .attempted = true}, false, {.retraction = RETRACT_WAKING}},
		{REACH_WAKES, {.wakes = true, .informs = true}, false, {.sends = true, .retraction = RETRACT_WAKING}},
		{REACH_WAKES, {.informs = true, .closes = true}, false, {.sends = true}},
		{REACH_WAKES, {true, true, true, true, false, false}, false, {.retraction = RETRACT_OPENING}},
		{REACH_WAKES, {true, true, true, true, false, true}, false, {.sends = true, .brief = true, .retraction = RETRACT_WAKING}},
		{REACH_BOTH, {.opens = true, .wakes = true}, false, {.sends = true, .retraction = RETRACT_WAKING}},
		{REACH_INFORMS, {true, true, true, true, false, false}, false, {.sends = true, .brief = true}},
	};
	// clang-format on
	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		struct due due =
			due_reduce_backlog(rows[i].reach, &rows[i].backlog, rows[i].needed);
		if (due.sends != rows[i].due.sends || due.wakes != rows[i].due.wakes ||
			due.brief != rows[i].due.brief || due.retraction != rows[i].due.retraction)
			fail_msg("row %zu", i);
	}
}

static void an_upgrade_does_not_wake_for_the_same_crash_loop(void **state UNUSED)
{
	const struct planner_step steps[] = {{0, TO(ANA)}};
	struct stage s;

	begin(&s, steps, ARRAY_LEN(steps));
	s.alert.kind = ALERT_FLAPPING;
	run_until(&s, 200);
	assert_sent(&s, "100 ana opening!");
	s.history.episode = (struct episode){.is_unknown = true};
	s.alert.outage = (struct outage){.phase = OUTAGE_DOWN, .is_failing = true};
	s.alert.has_news = s.alert.got_worse = s.alert.only_resumed = true;
	run_until(&s, 300);
	assert_sent(&s, "");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(an_upgrade_does_not_wake_for_the_same_crash_loop),
		cmocka_unit_test(the_table_of_the_manual_holds),
		cmocka_unit_test(the_delay_of_a_fault_counts_from_its_beginning),
		cmocka_unit_test(a_brief_outage_only_informs),
		cmocka_unit_test(a_late_page_needs_a_late_check),
		cmocka_unit_test(an_escalation_needs_a_check_too),
		cmocka_unit_test(no_step_is_overtaken),
		cmocka_unit_test(only_critical_time_counts_for_the_wait),
		cmocka_unit_test(a_damped_spike_pages_only_if_it_returns),
		cmocka_unit_test(a_dip_repeats_no_step),
		cmocka_unit_test(an_early_acknowledgement_ends_as_an_incident_would),
		cmocka_unit_test(a_longer_wake_after_delays_no_escalation),
		cmocka_unit_test(passing_on_reaches_somebody_else),
		cmocka_unit_test(an_unreachable_step_is_over),
		cmocka_unit_test(another_address_is_another_recipient),
		cmocka_unit_test(a_covered_alert_wakes_nobody),
		cmocka_unit_test(a_handled_alert_relieves_its_recipients),
		cmocka_unit_test(the_backlog_becomes_one_message),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
