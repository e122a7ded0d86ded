// SPDX-License-Identifier: MIT
/* The alert, the ledger and the state of a monitor give an outage the times of its checks. On virtual time, with restarts. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/calendar/month.h"
#include "coordinator/registry/maintenance.h"
#include "coordinator/registry/reporting/seals.h"
#include "coordinator/reports/ledger_reading.h"
#include "coordinator/verdicts/internal.h"
#include "quorate/duration.h"
#include "tests/unit/coordinator_kit.h"
#include "tests/unit/virtual_time.h"

#define PROBES     3
#define INTERVAL_S 10

struct world {
	struct coordinator_kit k;
	char dir[KIT_DIR_SIZE], *location;
	int64_t zero_s; /* all times of a test are seconds since then */
	struct alert_listener *listener;
	int64_t started_s, ended_s; /* of the last event of a down alert; -1: none */
	int slo_events;
};

static int64_t since_zero(const struct world *w, int64_t wall_ms)
{
	return wall_ms != UNSET ? wall_ms / 1000 - w->zero_s : -1;
}

static void on_event(void *arg, int64_t sequence UNUSED, const struct published_event *event)
{
	struct world *w = arg;
	json_t *message = json_loads(event->text, 0, NULL);
	struct alert_event e;

	alert_event_decode(message, &e);
	w->slo_events += e.alert.kind == ALERT_OBJECTIVE;
	if (e.alert.kind == ALERT_DOWN) {
		w->started_s = since_zero(w, e.alert.started_wall_ms);
		w->ended_s = since_zero(w, e.alert.ended_wall_ms);
	}
	alert_event_clear(&e);
	json_decref(message);
}

static void start(struct world *w)
{
	kit_open(&w->k, w->location, NULL);
	w->listener = alerts_listen(w->k.c.alerts, on_event, w);
}

static void stop(struct world *w)
{
	alerts_unlisten(w->k.c.alerts, w->listener);
	kit_close(&w->k);
}

static int setup(void **state)
{
	struct world *w = mem_alloc(sizeof(*w));

	strcpy(w->dir, "/tmp/qcXXXXXX");
	assert_non_null(mkdtemp(w->dir));
	w->location = mem_printf("sqlite:%s", w->dir);
	w->started_s = w->ended_s = -1;
	start(w);
	for (int i = 0; i < PROBES; i++)
		kit_add_probe(&w->k, i);
	*state = w;
	return 0;
}

static int teardown(void **state)
{
	struct world *w = *state;
	DIR *folder = opendir(w->dir);
	struct dirent *entry;

	stop(w);
	while (folder && (entry = readdir(folder)))
		(void)unlinkat(dirfd(folder), entry->d_name, 0);
	if (folder)
		closedir(folder);
	(void)rmdir(w->dir);
	free(w->location);
	free(w);
	return 0;
}

static const struct registered *entry_of(struct world *w)
{
	return registry_monitor_by_name(w->k.c.registry, NULL, "monitor 0");
}

/* LETTER is 'U' or 'D'. */
static void report(struct world *w, int probe, char letter, int64_t age_s)
{
	const struct result r = {.monitor = entry_of(w)->m.id,
		.monitor_revision = entry_of(w)->m.revision,
		.verdict = letter == 'D' ? VERDICT_DOWN : VERDICT_UP,
		.reason = letter == 'D' ? REASON_TCP_REFUSED : REASON_OK,
		.age_ms = age_s * 1000};
	char name[32];

	snprintf(name, sizeof(name), "probe-%d", probe);
	const struct probe *p = registry_probe(w->k.c.registry, name);
	verdicts_record_contact(w->k.c.verdicts, p);
	(void)verdicts_handle_result(w->k.c.verdicts, p, &r, "{}");
}

/* The probes report LETTERS now, and in each interval before UNTIL_S. */
static void keep(struct world *w, const char *letters, int64_t until_s)
{
	while (since_zero(w, clock_wall_ms()) < until_s) {
		for (int i = 0; i < PROBES; i++)
			report(w, i, letters[i], 0);
		test_advance(w->k.c.loop, INTERVAL_S * 1000);
	}
}

/* Adds the monitor, which is up until second 30. Checks are in the middle of a second. */
static void begin(struct world *w, const char *after, const char *recovered_after)
{
	kit_add_monitors(&w->k, 1,
		json_pack("{s:s, s:s, s:{s:i, s:s}, s:{s:s, s:s}}", "interval", "10s", "timeout",
			"2s", "quorum", "rounds", 0, "dispute", "40s", "alert", "after", after,
			"recovered_after", recovered_after));
	test_advance(w->k.c.loop, 1500 - clock_wall_ms() % 1000);
	w->zero_s = clock_wall_ms() / 1000;
	keep(w, "UUU", 30);
}

/* While the coordinator is stopped. The virtual clock needs a loop. */
static void let_pass(int64_t ms)
{
	struct loop *idle = loop_new();

	test_advance(idle, ms);
	loop_free(idle);
}

/* Stops the coordinator for an interval per letter. Then all probes send these results in their usual order; '-' is none. */
static void restart(struct world *w, const char *letters)
{
	int64_t n = (int64_t)strlen(letters);

	stop(w);
	let_pass(n * INTERVAL_S * 1000);
	start(w);
	for (const char *first = "DU"; *first; first++)
		for (int64_t k = n - 1; k >= 0; k--)
			for (int i = 0; letters[k] == *first && i < PROBES; i++)
				report(w, i, letters[k], (n - k) * INTERVAL_S);
}

static void open_window(struct world *w, const char *duration)
{
	json_t *window = json_pack("{s:[s], s:s}", "monitors", "monitor 0", "for", duration);
	struct problems p = {0};

	assert_int_equal(registry_put(w->k.c.registry, NULL,
				 &(struct put){.type = &maintenance_type, .in = window}, &p,
				 kit_done, &w->k),
		0);
	loop_run(w->k.c.loop);
	json_decref(window);
}

static void was_read(void *arg)
{
	loop_stop(arg);
}

/* EXPECTED lists all spans but those that say up, as "down 30-90 ". */
static void expect_ledger(struct world *w, const char *expected)
{
	struct ledger_reading g = {.store = w->k.c.store,
		.now_s = clock_wall_ms() / 1000,
		.done = was_read,
		.failed = was_read,
		.arg = w->k.c.loop};
	char text[256] = "";

	ledger_read(&g, &entry_of(w)->m.id, w->zero_s, g.now_s);
	loop_run(w->k.c.loop);
	for (const struct span *s = g.span; s < g.span + g.n; s++)
		if (s->state != LEDGER_UP)
			snprintf(text + strlen(text), sizeof(text) - strlen(text), "%s %d-%d ",
				ledger_state_names[s->state], (int)(s->from_s - w->zero_s),
				(int)(s->to_s - w->zero_s));
	ledger_clear(&g);
	assert_string_equal(text, expected);
}

static void expect_alert(const struct world *w, int64_t started_s, int64_t ended_s)
{
	assert_int_equal(w->started_s, started_s);
	assert_int_equal(w->ended_s, ended_s);
}

static void expect_public(struct world *w, enum monitor_state state, int64_t since_s)
{
	int64_t since_wall_ms;

	assert_int_equal(
		verdicts_public_state(w->k.c.verdicts, &entry_of(w)->m.id, &since_wall_ms), state);
	assert_int_equal(since_zero(w, since_wall_ms), since_s);
}

static void a_disputed_outage_covers_time_that_was_stored_as_up(void **state)
{
	struct world *w = *state;

	begin(w, "20s", "30s");
	keep(w, "DUU", 50);
	keep(w, "DDU", 90);
	expect_ledger(w, "");
	keep(w, "DDU", 150);
	expect_alert(w, 50, -1);
	expect_public(w, STATE_DOWN, 50);
	keep(w, "UUU", 200);
	expect_alert(w, 50, 150);
	expect_public(w, STATE_UP, 150);
	expect_ledger(w, "down 50-150 ");
}

static void a_public_outage_keeps_its_start_without_votes(void **state)
{
	struct world *w = *state;
	int64_t since_wall_ms;

	begin(w, "0s", "0s");
	keep(w, "DDD", 100);
	test_advance(w->k.c.loop, 600000);
	assert_int_equal(verdicts_state(w->k.c.verdicts, &entry_of(w)->m.id, &since_wall_ms),
		STATE_UNDETERMINED);
	expect_public(w, STATE_DOWN, 30);
}

static void other_seats_may_carry_an_outage_on(void **state)
{
	struct world *w = *state;

	begin(w, "0s", "0s");
	keep(w, "DUU", 40);
	keep(w, "DDU", 50);
	keep(w, "UDD", 150);
	expect_alert(w, 40, -1);
}

static void a_break_begins_the_outage_anew(void **state)
{
	struct world *w = *state;

	begin(w, "0s", "0s");
	keep(w, "DUU", 40);
	keep(w, "DDU", 50);
	keep(w, "DUU", 60);
	keep(w, "DDU", 150);
	keep(w, "UUU", 170);
	expect_alert(w, 60, 150);
	expect_ledger(w, "down 60-150 ");
}

static void an_outage_begins_no_earlier_than_a_window_ends(void **state)
{
	struct world *w = *state;
	int64_t since_s;

	begin(w, "0s", "0s");
	open_window(w, "45s");
	keep(w, "UUU", 40);
	keep(w, "DDD", 120);
	since_s = w->started_s;
	assert_in_range(since_s, 75, 76); /* windows are stepped once a second */
	keep(w, "UUU", 140);
	char *expected = mem_printf("maintenance 30-%d down %d-120 ", (int)since_s, (int)since_s);
	expect_ledger(w, expected);
	free(expected);
}

static void an_outage_that_was_disputed_before_a_window_counts(void **state)
{
	struct world *w = *state;

	begin(w, "0s", "0s");
	keep(w, "DUU", 40);
	keep(w, "DDU", 50);
	open_window(w, "65s");
	keep(w, "DDU", 150);
	keep(w, "UUU", 170);
	expect_alert(w, 40, 150);
	expect_ledger(w, "down 40-150 ");
}

static void an_outage_begins_no_earlier_than_a_pause_ends(void **state)
{
	struct world *w = *state;
	struct pause pause = {.by = (char[]){"anna"}};

	begin(w, "0s", "0s");
	pause.until_wall_ms = clock_wall_ms() + 10000;
	assert_int_equal(
		registry_pause(w->k.c.registry, entry_of(w), &pause, false, kit_done, &w->k), 0);
	loop_run(w->k.c.loop);
	test_advance(w->k.c.loop, 10000);
	registry_end_pauses(w->k.c.registry, clock_wall_ms());
	for (int i = 0; i < PROBES; i++)
		report(w, i, 'D', 12);
	keep(w, "DDD", 60);
	keep(w, "UUU", 80);
	expect_alert(w, 40, 60);
	expect_ledger(w, "paused 30-40 down 40-60 ");
}

static void an_outage_ends_while_the_coordinator_is_stopped(void **state)
{
	struct world *w = *state;

	begin(w, "0s", "0s");
	keep(w, "DDD", 60);
	restart(w, "-DDUUUU"); /* the first check may be an interval after the stop */
	keep(w, "UUU", 160);
	expect_alert(w, 30, 90);
	expect_ledger(w, "down 30-90 ");
}

static void an_outage_ends_before_a_quorum_has_buffered_failures(void **state)
{
	for (const char *first = "DU"; *first; first++) {
		setup(state);
		struct world *w = *state;
		begin(w, "0s", "0s");
		keep(w, "DDD", 60);
		restart(w, "----");
		for (int k = 0; k < 4; k++) /* the probes check at 62, 65, 68, 72 and so on */
			for (int i = 0; i < PROBES; i++)
				report(w, i, (char)(k + i == 0 ? *first : 'U'),
					38 - k * INTERVAL_S - 3 * i);
		keep(w, "UUU", 140);
		expect_alert(w, 30, *first == 'D' ? 65 : 62);
		expect_ledger(w, *first == 'D' ? "down 30-65 " : "down 30-62 ");
		teardown(state);
	}
}

static void an_outage_begins_while_the_coordinator_is_stopped(void **state)
{
	struct world *w = *state;

	begin(w, "0s", "0s");
	restart(w, "UUDDDD");
	keep(w, "DDD", 120);
	expect_public(w, STATE_DOWN, 50);
	keep(w, "UUU", 140);
	expect_alert(w, 50, 120);
	expect_ledger(w, "down 50-120 ");
}

static void a_gap_without_results_is_no_downtime(void **state)
{
	struct world *w = *state;

	begin(w, "0s", "0s");
	keep(w, "DDD", 60);
	restart(w, "----DD");
	keep(w, "DDD", 140);
	keep(w, "UUU", 160);
	expect_alert(w, 30, 140);
	expect_ledger(w, "down 30-60 down 90-140 ");
}

static void buffered_failures_within_a_window_are_excused(void **state)
{
	struct world *w = *state;

	begin(w, "0s", "0s");
	open_window(w, "45s");
	keep(w, "UUU", 40);
	restart(w, "DDDDDD");
	keep(w, "DDD", 120);
	keep(w, "UUU", 140);
	expect_alert(w, 75, 120);
	expect_ledger(w, "maintenance 30-40 down 75-120 ");
}

static void a_restart_during_the_delays_moves_no_time(void **state)
{
	struct world *w = *state;

	begin(w, "60s", "60s");
	keep(w, "DDD", 60);
	restart(w, "DD");
	keep(w, "DDD", 160);
	expect_alert(w, 30, -1);
	keep(w, "UUU", 190);
	restart(w, "UU");
	keep(w, "UUU", 300);
	expect_alert(w, 30, 160);
	expect_ledger(w, "down 30-60 down 60-160 "); /* the first span had no alert yet */
}

static void restarts_do_not_prolong_the_delays(void **state)
{
	struct world *w = *state;

	begin(w, "145s", "145s");
	for (int64_t until_s = 60; until_s <= 140; until_s += 40) {
		keep(w, "DDD", until_s);
		restart(w, "D");
	}
	keep(w, "DDD", 170);
	expect_alert(w, -1, -1);
	keep(w, "DDD", 180);
	expect_alert(w, 30, -1);
	for (int64_t until_s = 210; until_s <= 290; until_s += 40) {
		keep(w, "UUU", until_s);
		restart(w, "U");
	}
	keep(w, "UUU", 320);
	expect_alert(w, 30, -1);
	keep(w, "UUU", 330);
	expect_alert(w, 30, 180);
}

static void delays_that_end_during_a_restart_are_over(void **state)
{
	struct world *w = *state;

	begin(w, "60s", "60s");
	keep(w, "DDD", 60);
	restart(w, "----");
	keep(w, "DDD", 120);
	expect_alert(w, 30, -1);
	keep(w, "UUU", 150);
	restart(w, "----");
	keep(w, "UUU", 210);
	expect_alert(w, 30, 120);
}

static void a_change_during_a_restart_begins_the_delay_again(void **state)
{
	struct world *w = *state;

	begin(w, "65s", "65s");
	keep(w, "DDD", 60);
	restart(w, "DUUD");
	keep(w, "DDD", 150);
	expect_alert(w, -1, -1);
	keep(w, "DDD", 160);
	expect_alert(w, 90, -1);
	keep(w, "UUU", 190);
	restart(w, "UDDU");
	keep(w, "UUU", 280);
	expect_alert(w, 90, -1);
	keep(w, "UUU", 290);
	expect_alert(w, 90, 220);
}

static void outages_begin_and_end_while_the_coordinator_is_stopped(void **state)
{
	struct world *w = *state;

	begin(w, "0s", "0s");
	restart(w, "UDDUDDDU");
	keep(w, "UUU", 140);
	expect_alert(w, -1, -1);
	expect_ledger(w, "down 40-60 down 70-100 ");
}

/* PROBE sends the results of its checks from second 30 on, the newest first. */
static void deliver(struct world *w, int probe, const char *letters)
{
	for (int64_t k = (int64_t)strlen(letters) - 1; k >= 0; k--)
		if (letters[k] != '-')
			report(w, probe, letters[k],
				since_zero(w, clock_wall_ms()) - 30 - k * INTERVAL_S);
}

static void add_objective(struct world *w)
{
	json_t *slo = json_pack("{s:s, s:[s], s:s, s:s}", "name", "all", "monitors", "monitor 0",
		"target", "99.999%", "period", "30d");
	struct problems p = {0};

	assert_int_equal(
		registry_put(w->k.c.registry, NULL,
			&(struct put){.type = &objective_type, .in = slo}, &p, kit_done, &w->k),
		0);
	loop_run(w->k.c.loop);
	json_decref(slo);
}

/* The probes are cut off from second 30 to 110. Their last votes decide until second 37. */
static void an_outage_within_a_cut_is_downtime_without_an_alert(void **state UNUSED)
{
	static const struct {
		const char *letters[PROBES], *ledger;
	} cases[] = {
		{{"UUDDDDUU", "UUDDDDUU", "UUDDDDUU"}, "undetermined 37-50 down 50-90 "},
		{{"DDDDDDDD", "DDDDDDDD", "DDDDDDDD"}, "down 37-110 "},
		{{"UDDDDDUU", "UUDDDDUU", "--------"}, "undetermined 37-50 down 50-90 "},
		{{"UUDDDDUU", "UUDDDDUU", "UUUUUUUU"}, "undetermined 37-110 "},
		{{"UUDDDDUU", "--------", "--------"}, "undetermined 37-110 "},
		{{"DD--DDUU", "DD--DDUU", "DD--DDUU"}, "down 37-50 undetermined 50-70 down 70-90 "},
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		void *world;
		setup(&world);
		struct world *w = world;
		begin(w, "0s", "0s");
		add_objective(w);
		test_advance(w->k.c.loop, 80000);
		deliver(w, 0, cases[i].letters[0]);
		deliver(w, 1, cases[i].letters[1]);
		keep(w, "UUU", 120);
		deliver(w, 2, cases[i].letters[2]);
		keep(w, "UUU", 180);
		expect_ledger(w, cases[i].ledger);
		expect_alert(w, -1, -1);
		restart(w, "U");
		keep(w, "UUU", 200);
		assert_int_equal(w->slo_events, 0);
		teardown(&world);
	}
}

static void an_outage_that_outlasts_a_cut_counts_from_its_start(void **state)
{
	struct world *w = *state;

	begin(w, "0s", "0s");
	add_objective(w);
	test_advance(w->k.c.loop, 80000);
	for (int i = 0; i < PROBES; i++)
		deliver(w, i, "UUDDDDDD");
	keep(w, "DDD", 150);
	keep(w, "UUU", 170);
	expect_alert(w, 50, 150);
	expect_ledger(w, "undetermined 37-50 down 50-150 ");
	assert_true(w->slo_events > 0);
}

static void a_sealed_month_does_not_change(void **state)
{
	struct world *w = *state;
	struct problems p = {0};
	struct window month;
	char name[CALENDAR_DAY_SIZE];

	/* The checks begin an hour before the end of a month. */
	assert_true(month_around("UTC", clock_wall_ms() + 2 * HOUR_MS, &month));
	stop(w);
	let_pass(month.to_wall_ms - HOUR_MS - clock_wall_ms());
	start(w);
	begin(w, "0s", "0s");
	stop(w);
	let_pass(3 * HOUR_MS);
	start(w);
	calendar_day("UTC", month.from_wall_ms, name)[strlen("2026-11")] = '\0';
	json_t *seal = json_pack("{s:s}", "month", name);
	assert_int_equal(
		registry_put(w->k.c.registry, NULL, &(struct put){.type = &seal_type, .in = seal},
			&p, kit_done, &w->k),
		0);
	loop_run(w->k.c.loop);
	json_decref(seal);
	int64_t restart_s = since_zero(w, clock_wall_ms());
	for (int64_t age_s = INTERVAL_S; age_s < restart_s - 60; age_s += INTERVAL_S)
		for (int i = 0; i < PROBES; i++)
			report(w, i, 'D', age_s);
	keep(w, "DDD", restart_s + 30);
	keep(w, "UUU", restart_s + 50);
	char *expected = mem_printf(
		"down %d-%d ", (int)since_zero(w, month.to_wall_ms), (int)restart_s + 30);
	expect_ledger(w, expected);
	free(expected);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)
	const struct CMUnitTest tests[] = {
		TEST(a_disputed_outage_covers_time_that_was_stored_as_up),
		TEST(a_public_outage_keeps_its_start_without_votes),
		TEST(other_seats_may_carry_an_outage_on),
		TEST(a_break_begins_the_outage_anew),
		TEST(an_outage_begins_no_earlier_than_a_window_ends),
		TEST(an_outage_that_was_disputed_before_a_window_counts),
		TEST(an_outage_begins_no_earlier_than_a_pause_ends),
		TEST(an_outage_ends_while_the_coordinator_is_stopped),
		cmocka_unit_test(an_outage_ends_before_a_quorum_has_buffered_failures),
		TEST(an_outage_begins_while_the_coordinator_is_stopped),
		TEST(a_gap_without_results_is_no_downtime),
		TEST(buffered_failures_within_a_window_are_excused),
		TEST(a_restart_during_the_delays_moves_no_time),
		TEST(restarts_do_not_prolong_the_delays),
		TEST(delays_that_end_during_a_restart_are_over),
		TEST(a_change_during_a_restart_begins_the_delay_again),
		TEST(outages_begin_and_end_while_the_coordinator_is_stopped),
		cmocka_unit_test(an_outage_within_a_cut_is_downtime_without_an_alert),
		TEST(an_outage_that_outlasts_a_cut_counts_from_its_start),
		TEST(a_sealed_month_does_not_change),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
