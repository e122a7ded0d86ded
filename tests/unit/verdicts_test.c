// SPDX-License-Identifier: MIT
/* The watches on real time: slices, numbers of rounds, what comes and goes meanwhile. Decisions are
 * the business of core/, and tested there. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/verdicts/thresholds/forecasts.h"
#include "coordinator/verdicts/internal.h"
#include "tests/unit/coordinator_kit.h"

#define MONITORS    350
#define SLICE       100
#define PATIENCE_MS 60000

struct world {
	struct coordinator_kit k;
	struct timer pulse, patience;
	int64_t opened_wall_ms;
	size_t open, wanted, turns; /* alerts; turns that opened any */
};

static int setup(void **state)
{
	struct world *w = mem_alloc(sizeof(*w));

	w->opened_wall_ms = clock_wall_ms();
	kit_open(&w->k, "memory:", NULL);
	kit_add_probe(&w->k, 0);
	kit_add_monitors(&w->k, MONITORS,
		json_pack("{s:{s:i, s:i, s:s}, s:s, s:s, s:{s:s}}", "quorum", "seats", 1, "rounds",
			0, "gap", "1s", "memo", "Runbook: restart it", "service", "shop", "labels",
			"tier", "gold"));
	*state = w;
	return 0;
}

static int teardown(void **state)
{
	struct world *w = *state;

	timer_clear(&w->pulse);
	timer_clear(&w->patience);
	kit_close(&w->k);
	free(w);
	return 0;
}

static void out_of_patience(void *arg)
{
	(void)arg;
	fail_msg("nothing came within %d ms", PATIENCE_MS);
}

/* Once in every turn of the loop. */
static void pulse(void *arg)
{
	struct world *w = arg;
	size_t open = alerts_count_open(w->k.c.alerts);

	assert_true(open <= w->open + SLICE);
	w->turns += open != w->open;
	w->open = open;
	if (open == w->wanted)
		loop_stop(w->k.c.loop);
	else
		timer_set(&w->pulse, 0);
}

static void wait_for_alerts(struct world *w, size_t wanted)
{
	w->wanted = wanted;
	timer_init(&w->pulse, w->k.c.loop, pulse, w);
	timer_init(&w->patience, w->k.c.loop, out_of_patience, w);
	timer_set(&w->pulse, 0);
	timer_set(&w->patience, PATIENCE_MS);
	loop_run(w->k.c.loop);
}

static void say_all_down(struct world *w)
{
	struct registered *entry = NULL;

	while ((entry = registry_next_monitor(w->k.c.registry, entry ? &entry->m.id : NULL)))
		kit_report(&w->k, 0, &entry->m, 0, VERDICT_DOWN);
}

static void test_a_mass_event_is_cut_in_slices(void **state)
{
	struct world *w = *state;

	say_all_down(w);
	assert_int_equal(alerts_count_open(w->k.c.alerts), 0);
	wait_for_alerts(w, MONITORS);
	assert_true(w->turns >= (MONITORS + SLICE - 1) / SLICE);
}

/* A result that its probe had told before our start. */
static void repeat_down(struct world *w, const struct monitor *m, int64_t age_ms)
{
	const struct result r = {.monitor = m->id,
		.monitor_revision = m->revision,
		.verdict = VERDICT_DOWN,
		.reason = REASON_TCP_REFUSED,
		.duration_ms = 1,
		.age_ms = age_ms};
	const struct probe *probe = registry_probe(w->k.c.registry, "probe-0");

	assert_int_equal(verdicts_handle_result(w->k.c.verdicts, probe, &r, "{}"), VOTE_TAKEN);
}

/* Nothing is decided after a start, until all voters were heard. What they repeat is enough, though it is old. */
static void test_the_hold_ends_when_all_were_heard(void **state)
{
	struct world *w = *state;
	struct verdicts *v = w->k.c.verdicts;
	const struct registered *entry =
		registry_monitor_by_name(w->k.c.registry, NULL, "monitor 7");

	v->hold_from_ms = v->started_at_ms = clock_now_ms();
	verdicts_evaluate(verdicts_find(v, &entry->m.id));
	timer_init(&w->pulse, w->k.c.loop, (void (*)(void *))loop_stop, w->k.c.loop);
	for (int i = 0; i < 1000 && !verdicts_find(v, &entry->m.id)->w->held; i++) {
		timer_set(&w->pulse, 10);
		loop_run(w->k.c.loop);
	}
	assert_true(verdicts_find(v, &entry->m.id)->w->held);
	repeat_down(w, &entry->m, 40000);
	wait_for_alerts(w, 1);
}

/* What operators wrote for those who get the alert, and what it is routed by. */
static void test_an_alert_has_memo_service_and_labels(void **state)
{
	struct world *w = *state;
	const struct registered *entry =
		registry_monitor_by_name(w->k.c.registry, NULL, "monitor 7");
	const char *memo = NULL, *service = NULL, *tier = NULL;
	json_t *alert;

	kit_report(&w->k, 0, &entry->m, 0, VERDICT_DOWN);
	wait_for_alerts(w, 1);
	alert = alerts_find(w->k.c.alerts, alerts_case(w->k.c.alerts, ALERT_DOWN, &entry->m.id));
	assert_int_equal(json_unpack(alert, "{s:{s:s, s:s}, s:{s:s}}", "monitor", "memo", &memo,
				 "service", &service, "labels", "tier", &tier),
		0);
	assert_string_equal(memo, "Runbook: restart it");
	assert_string_equal(service, "shop");
	assert_string_equal(tier, "gold");
	json_decref(alert);
}

/* A monitor that goes while it stands in the queue is not looked at any more. */
static void test_monitors_go_while_they_wait_for_their_turn(void **state)
{
	struct world *w = *state;

	say_all_down(w);
	for (int i = 0; i < 10; i++) {
		char name[32];
		snprintf(name, sizeof(name), "monitor %d", i * 30);
		const struct registered *entry =
			registry_monitor_by_name(w->k.c.registry, NULL, name);
		assert_non_null(entry);
		assert_int_equal(
			registry_remove_monitor(w->k.c.registry, &entry->m.id, kit_done, &w->k), 0);
		loop_run(w->k.c.loop);
	}
	wait_for_alerts(w, MONITORS - 10);
}

/* Nobody looks at a paused monitor: what is open about it is closed, and it begins anew. */
static void test_a_paused_monitor_is_not_watched(void **state)
{
	struct world *w = *state;
	struct registry *r = w->k.c.registry;
	const struct registered *entry = registry_monitor_by_name(r, NULL, "monitor 7");
	struct pause pause = {.until_wall_ms = clock_wall_ms() - 1, .by = (char[]){"anna"}};
	struct verdict_counts counts;
	int64_t since_wall_ms;
	json_t *explained;

	say_all_down(w);
	wait_for_alerts(w, MONITORS);
	assert_int_equal(registry_pause(r, entry, &pause, false, kit_done, &w->k), 0);
	loop_run(w->k.c.loop);
	assert_null(alerts_case(w->k.c.alerts, ALERT_DOWN, &entry->m.id));
	assert_int_equal(alerts_count_open(w->k.c.alerts), MONITORS - 1);
	assert_int_equal(
		verdicts_state(w->k.c.verdicts, &entry->m.id, &since_wall_ms), STATE_PAUSED);
	assert_true(since_wall_ms == registry_longest_pause(entry)->at_wall_ms);
	explained = verdicts_explain(w->k.c.verdicts, &entry->m.id);
	assert_non_null(strstr(json_string_value(json_object_get(explained, "sentence")),
		"PAUSED by anna until "));
	json_decref(explained);
	verdicts_counts(w->k.c.verdicts, &counts);
	assert_int_equal(counts.by_state[STATE_PAUSED], 1);
	assert_int_equal(counts.by_state[STATE_DOWN], MONITORS - 1);
	assert_int_equal(counts.by_state[STATE_PENDING] + counts.by_state[STATE_UP], 0);

	registry_end_pauses(r, clock_wall_ms());
	assert_int_equal(
		verdicts_state(w->k.c.verdicts, &entry->m.id, &since_wall_ms), STATE_PENDING);
}

/* A probe takes the same first round within a minute for a repetition: a restart must not begin
 * with 1 again. */
static void test_rounds_are_numbered_by_the_clock(void **state)
{
	struct world *w = *state;
	int64_t now_ms = clock_wall_ms();

	for (const struct watched_monitor *wd = w->k.c.verdicts->watched; wd; wd = wd->hh.next)
		assert_in_range(wd->w->next_round, w->opened_wall_ms, now_ms);
}

static void test_a_forecast_closes_when_its_threshold_alerts(void **state)
{
	static const struct {
		const char *forecast;
		enum threshold threshold;
		enum reason reason;
		bool came_true;
	} table[] = {
		{"forecast.certificate", THRESHOLD_CERTIFICATE, REASON_TLS_EXPIRES_SOON, true},
		{"forecast.response", THRESHOLD_SLOW, REASON_SLOW_RESPONSE, true},
		{"forecast.response", THRESHOLD_SLOW, REASON_SLOW_RTT, true},
		{"forecast.value", THRESHOLD_VALUE, REASON_CONTENT_VALUE, true},
		{"forecast.response", THRESHOLD_SLOW, REASON_SLOW_JITTER, false},
		{"forecast.certificate", THRESHOLD_SLOW, REASON_SLOW_RESPONSE, false},
	};
	struct world *w = *state;
	struct coordinator *c = &w->k.c;
	const struct registered *entry = NULL;

	forecasts_stop(c->verdicts); /* so that no round of forecasts closes them */
	timer_init(&w->pulse, c->loop, (void (*)(void *))loop_stop, c->loop);
	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		entry = registry_next_monitor(c->registry, entry ? &entry->m.id : NULL);
		const struct monitor *m = &entry->m;
		enum alert_kind kind = (enum alert_kind)(ALERT_SLOW + table[i].threshold);
		json_t *monitor = carry_out_monitor_json(m);
		struct result r = {.monitor = m->id,
			.monitor_revision = m->revision,
			.verdict = VERDICT_WARNING,
			.reason = (int)table[i].reason,
			.duration_ms = 1};

		(void)alerts_raise(c->alerts, &(struct alert_facts){.kind = ALERT_FORECAST,
						      .severity = SEVERITY_WARNING,
						      .subject = m->id,
						      .monitor = monitor,
						      .reason_code = table[i].forecast,
						      .reason_text = "soon"});
		json_decref(monitor);
		r.severity[table[i].threshold] = SEVERITY_WARNING;
		for (int k = 0; k < 1000 && !alerts_case(c->alerts, kind, &m->id); k++) {
			assert_non_null(alerts_case(c->alerts, ALERT_FORECAST, &m->id));
			(void)verdicts_handle_result(
				c->verdicts, registry_probe(c->registry, "probe-0"), &r, "{}");
			timer_set(&w->pulse, 10);
			loop_run(c->loop);
		}
		assert_non_null(alerts_case(c->alerts, kind, &m->id));
		assert_int_equal(
			!alerts_case(c->alerts, ALERT_FORECAST, &m->id), table[i].came_true);
	}
}

/* One seat may see the certificate of a proxy that intercepts it, and not that of the target. */
static void test_a_forecast_outlasts_an_unconfirmed_certificate(void **state)
{
	struct coordinator *c = &((struct world *)*state)->k.c;
	const struct registered *entry = NULL;

	for (int seats = 1; seats <= 2; seats++) {
		entry = registry_next_monitor(c->registry, entry ? &entry->m.id : NULL);
		struct alert_facts facts = {.kind = ALERT_FORECAST,
			.severity = SEVERITY_WARNING,
			.subject = entry->m.id,
			.monitor = carry_out_monitor_json(&entry->m),
			.reason_code = "forecast.certificate",
			.reason_text = "soon"};

		(void)alerts_raise(c->alerts, &facts);
		facts.kind = ALERT_CERTIFICATE;
		facts.reason_code = reason_code(REASON_TLS_EXPIRES_SOON);
		facts.unconfirmed = seats == 1;
		(void)alerts_raise(c->alerts, &facts);
		forecasts_close_if_reached(c->alerts, &facts.subject);
		assert_int_equal(
			!alerts_case(c->alerts, ALERT_FORECAST, &facts.subject), seats == 2);
		json_decref(facts.monitor);
	}
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)
	const struct CMUnitTest tests[] = {
		TEST(test_a_mass_event_is_cut_in_slices),
		TEST(test_the_hold_ends_when_all_were_heard),
		TEST(test_an_alert_has_memo_service_and_labels),
		TEST(test_monitors_go_while_they_wait_for_their_turn),
		TEST(test_a_paused_monitor_is_not_watched),
		TEST(test_a_forecast_closes_when_its_threshold_alerts),
		TEST(test_a_forecast_outlasts_an_unconfirmed_certificate),
		TEST(test_rounds_are_numbered_by_the_clock),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
