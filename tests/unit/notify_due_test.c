// SPDX-License-Identifier: MIT
/* What a channel of people sends when it is ready. Its type is that of a webhook with another reach, so the test reads the events. */
#include "tests/unit/notify_kit.h"
#include "tests/unit/virtual_time.h"

#include "proto/base/text.h"

#define WINDOW_MS 300

static struct channel_type type;
static bool handled[4]; /* by the number of the alert */
static char reports[256];
static int64_t sequence;

static int number_of(const char *alert)
{
	char text[ID_TEXT_SIZE];

	for (int n = 1; n < (int)ARRAY_LEN(handled); n++) {
		const struct id id = id_of(n);
		if (strcmp(id_format(&id, text), alert) == 0)
			return n;
	}
	fail();
	return 0;
}

static void note(const char *what, const char *alert)
{
	char line[32];

	snprintf(line, sizeof(line), "%s %d;", what, number_of(alert));
	if (!strstr(reports, line))
		strncat(reports, line, sizeof(reports) - strlen(reports) - 1);
}

static bool needs(void *arg UNUSED, const char *alert, const char *channel UNUSED)
{
	return !handled[number_of(alert)];
}

static void retract(void *arg UNUSED, struct store_batch *b UNUSED, const char *alert,
	const char *channel UNUSED, enum due_retraction what)
{
	note(what == RETRACT_OPENING ? "unopened" : "unwoken", alert);
}

static void reached(
	void *arg UNUSED, const char *alert, const char *channel UNUSED, bool is_reached)
{
	if (!is_reached)
		note("unreachable", alert);
}

static void begin(struct stage *s, enum planner_reach reach, int64_t window_ms)
{
	s->channel[0].digest_ms = window_ms;
	notify_configure(s->notify, s->channel, s->n_channels);
	type = webhook_channel;
	type.reach = reach;
	type.for_people = true;
	s->notify->channels->type = &type;
	notify_set_planner(s->notify,
		(struct notify_planner){.needs = needs, .retract = retract, .reached = reached});
	memset(handled, 0, sizeof(handled));
	reports[0] = '\0';
}

static void tell(struct stage *s, enum event_type event, int n)
{
	char text[ID_TEXT_SIZE], case_id[16];
	const struct id id = id_of(n);

	snprintf(case_id, sizeof(case_id), "AAA-%03d", n);
	json_t *body = json_pack("{s:s, s:s, s:{s:s, s:s, s:s, s:s, s:s, s:s}}", "type",
		event_type_names[event], "timestamp", "2026-11-21T18:30:49.310Z", "data", "id",
		id_format(&id, text), "case", case_id, "organization", "acme", "kind", "down",
		"severity", "critical", "state", event == EVENT_CLOSED ? "closed" : "open");
	post(s, n, ++sequence, "down", body);
	json_decref(body);
	release(s, sequence);
}

/* The requests from FIRST on, as "TYPE CASE" or "TYPE COUNT". "!": it wakes; "~": it is in the past tense. */
static void assert_sent(struct stage *s, int first, const char *expected)
{
	char sent[256] = "";

	fixture_wait(s->f, has_ended, s);
	for (int i = first; i < s->receiver.n; i++) {
		json_t *body = json_loads(s->receiver.request[i].body, 0, NULL);
		const struct alert_event *event = kit_event(body);
		size_t n = strlen(sent);
		snprintf(sent + n, sizeof(sent) - n, "%s %d%s%s;", event_type_names[event->type],
			event->alert.case_id ? event->alert.case_id[6] - '0'
					     : (int)value_int(body, "data.count", 0),
			effect_of(event) == EFFECT_WAKES ? "!" : "", event->brief ? "~" : "");
		json_decref(body);
	}
	assert_string_equal(sent, expected);
	assert_int_equal(stored_pending(s), 0);
}

/* Alert 1 opens the digest period. Alerts 2 and 3 open within it, and one of them is then handled. */
static void play_handled(
	struct stage *s, enum planner_reach reach, const char *sent, const char *reported)
{
	begin(s, reach, WINDOW_MS);
	SCRIPT(s, OK200);
	for (int n = 1; n <= 3; n++)
		tell(s, EVENT_OPENED, n);
	tell(s, EVENT_CHANGED, 3);
	handled[2] = true;
	assert_sent(s, 1, sent);
	assert_string_equal(reports, reported);
}

static void a_handled_alert_is_left_out_of_a_call(void **state)
{
	play_handled(*state, REACH_WAKES, "alert.opened 3!;", "unopened 2;");
}

static void a_handled_alert_still_informs(void **state)
{
	play_handled(*state, REACH_BOTH, "alerts.digest 2!;", "unwoken 2;");
}

static void a_push_for_a_handled_alert_is_quiet(void **state)
{
	struct stage *s = *state;

	begin(s, REACH_BOTH, 0);
	SCRIPT(s, OK200);
	handled[1] = true;
	tell(s, EVENT_OPENED, 1);
	assert_sent(s, 0, "alert.opened 1;");
}

static void an_alert_that_ends_within_the_period_wakes_nobody(void **state)
{
	struct stage *s = *state;

	begin(s, REACH_WAKES, WINDOW_MS);
	SCRIPT(s, OK200);
	tell(s, EVENT_OPENED, 1);
	tell(s, EVENT_OPENED, 2);
	tell(s, EVENT_CLOSED, 2);
	assert_sent(s, 0, "alert.opened 1!;");
}

static void play_failure(
	struct stage *s, enum planner_reach reach, bool deduplicates, const char *sent)
{
	begin(s, reach, 0);
	type.deduplicates = deduplicates;
	SCRIPT(s, ERROR500, OK200);
	tell(s, EVENT_OPENED, 1);
	fixture_wait(s->f, has_failed, s);
	tell(s, EVENT_CLOSED, 1);
	test_advance(s->f->loop, MINUTE_MS);
	assert_sent(s, 1, sent);
	assert_int_equal(strcmp(s->receiver.request[0].id, s->receiver.request[1].id) == 0,
		deduplicates || reach == REACH_PROGRAM);
}

static void an_outage_behind_a_failure_is_one_message(void **state)
{
	play_failure(*state, REACH_INFORMS, false, "alert.closed 1~;");
}

static void so_it_is_by_sms(void **state)
{
	play_failure(*state, REACH_WAKES, false, "alert.closed 1~;");
}

static void a_provider_that_deduplicates_gets_the_same_again(void **state)
{
	play_failure(*state, REACH_INFORMS, true, "alert.opened 1!;alert.closed 1;");
}

static void a_program_gets_every_event(void **state)
{
	play_failure(*state, REACH_PROGRAM, false, "alert.opened 1!;alert.closed 1;");
}

static void tell_problem(struct stage *s, enum event_type event)
{
	json_t *body = json_pack("{s:s, s:s, s:{s:s}}", "type", event_type_names[event],
		"timestamp", "2026-11-21T18:30:49.310Z", "data", "store", "state");

	post(s, 0, ++sequence, "coordinator", body);
	json_decref(body);
	release(s, sequence);
}

static void a_problem_that_is_over_wakes_nobody(void **state)
{
	struct stage *s = *state;

	begin(s, REACH_WAKES, 0);
	SCRIPT(s, ERROR500, OK200);
	tell_problem(s, EVENT_DEGRADED);
	fixture_wait(s->f, has_failed, s);
	tell_problem(s, EVENT_RECOVERED);
	test_advance(s->f->loop, MINUTE_MS);
	assert_sent(s, 0, "coordinator.degraded 0!;coordinator.recovered 0;");
}

static bool is_reported(void *arg UNUSED)
{
	return reports[0] != '\0';
}

static void a_stopped_channel_is_unreachable(void **state)
{
	struct stage *s = *state;

	begin(s, REACH_WAKES, 0);
	SCRIPT(s, GONE410);
	tell(s, EVENT_OPENED, 1);
	fixture_wait(s->f, is_reported, NULL);
	assert_string_equal(reports, "unreachable 1;");
}

#define STAGED(test) cmocka_unit_test_setup_teardown(test, setup, teardown)

static delivery_fn outbox_done;

static void deny(void *arg, const struct delivery_result *result)
{
	struct delivery_result denied = *result;

	denied.outcome = result->outcome == DELIVERY_DONE ? DELIVERY_DONE : DELIVERY_DENIED;
	outbox_done(arg, &denied);
}

/* As the types for people do, it takes an unknown refusal for one of the account. */
static struct delivery *start_denied(
	void *state, const struct outgoing *m, delivery_fn done, void *arg)
{
	outbox_done = done;
	return webhook_channel.start(state, m, deny, arg);
}

static const char *refuse_third(const char *body)
{
	return strstr(body, "AAA-003")
		       ? "HTTP/1.1 401 No\r\nContent-Length: 0\r\nConnection: close\r\n\r\n"
		       : OK200;
}

static bool has_one_left(void *arg)
{
	return ((struct stage *)arg)->notify->counts.pending == 1;
}

static void a_refused_digest_is_split(void **state)
{
	struct stage *s = *state;

	begin(s, REACH_INFORMS, WINDOW_MS);
	type.start = start_denied;
	s->receiver.respond = refuse_third;
	for (int n = 1; n <= 3; n++)
		tell(s, EVENT_OPENED, n);
	fixture_wait(s->f, has_failed, s);
	tell(s, EVENT_CLOSED, 1);
	fixture_wait(s->f, has_one_left, s);
	assert_int_equal(s->notify->counts.sent, 3);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		STAGED(a_handled_alert_is_left_out_of_a_call),
		STAGED(a_handled_alert_still_informs),
		STAGED(a_push_for_a_handled_alert_is_quiet),
		STAGED(an_alert_that_ends_within_the_period_wakes_nobody),
		STAGED(an_outage_behind_a_failure_is_one_message),
		STAGED(so_it_is_by_sms),
		STAGED(a_provider_that_deduplicates_gets_the_same_again),
		STAGED(a_program_gets_every_event),
		STAGED(a_problem_that_is_over_wakes_nobody),
		STAGED(a_stopped_channel_is_unreachable),
		STAGED(a_refused_digest_is_split),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
