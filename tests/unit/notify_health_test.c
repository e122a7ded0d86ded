// SPDX-License-Identifier: MIT
/* When a channel counts as failing, when that is reported, and how it ends. The receiver is a script in place of PagerDuty. */
#include "tests/unit/notify_kit.h"

#include "coordinator/notify/channels/pager.h"
#include "proto/base/text.h"

#define BAD400    "HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\ninvalid event"
#define WRONG_KEY "HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\nInvalid routing key"

static char reports[16]; /* '-' for each failure that was reported, '+' for each recovery */

static void on_trouble(void *arg UNUSED, const char *channel UNUSED, const char *why)
{
	assert_true(strlen(reports) < sizeof(reports) - 1);
	reports[strlen(reports)] = why ? '-' : '+';
}

static bool is_reported(void *arg UNUSED)
{
	return reports[0] != '\0';
}

static void use_pager(struct stage *s)
{
	static char key[] = "0123456789abcdef0123456789abcdef";
	static struct pager_options options;
	options = (struct pager_options){.key = key, .url = s->url[0]};
	memset(reports, 0, sizeof(reports));
	s->channel[0].to = (struct schema_form){pagerduty_channel.options, &options};
	notify_configure(s->notify, s->channel, 1);
	notify_on_trouble(s->notify, on_trouble, NULL);
}

static void deliver(struct stage *s, int number, const char *type)
{
	json_t *body = make_body(number, number);
	json_object_set_new(body, "type", json_string(type));
	post(s, number, number, "down", body);
	release(s, number);
	json_decref(body);
	fixture_wait(s->f, has_ended, s);
}

static void the_third_rejection_is_reported_at_once(void **state)
{
	struct stage *s = *state;
	use_pager(s);
	SCRIPT(s, BAD400, BAD400, BAD400, OK200);
	deliver(s, 1, "alert.opened");
	assert_non_null(strstr(find_trouble(s).trouble, "HTTP status 400"));
	deliver(s, 2, "alert.opened");
	assert_string_equal(reports, "");
	deliver(s, 3, "alert.opened");
	assert_string_equal(reports, "-");
	deliver(s, 4, "alert.changed"); /* PagerDuty does not get it, so it is no success */
	assert_non_null(find_trouble(s).trouble);
	deliver(s, 5, "alert.opened");
	assert_null(find_trouble(s).trouble);
	assert_string_equal(reports, "-+");
}

static void rejections_between_successes_are_not_reported(void **state)
{
	struct stage *s = *state;
	use_pager(s);
	SCRIPT(s, BAD400, BAD400, OK200, BAD400, BAD400, OK200);
	for (int i = 1; i <= 6; i++)
		deliver(s, i, "alert.opened");
	assert_string_equal(reports, "");
	assert_null(find_trouble(s).trouble);
}

static void one_rejection_is_reported_when_no_success_follows(void **state)
{
	static const struct outbox_times times = {&quick, &quick, DAY_MS, 10, 50};
	struct stage *s = *state;
	use_pager(s);
	notify_set_times(s->notify, &times);
	SCRIPT(s, BAD400);
	deliver(s, 1, "alert.opened");
	fixture_wait(s->f, is_reported, NULL);
	assert_string_equal(reports, "-");
}

static void a_refused_account_is_reported_at_once_and_retried(void **state)
{
	struct stage *s = *state;
	use_pager(s);
	SCRIPT(s, WRONG_KEY, WRONG_KEY, OK200);
	deliver(s, 1, "alert.opened");
	assert_string_equal(reports, "-+");
	assert_counts(s, 0, 1, 2, 0);
}

static void short_pauses_add_up(void **state)
{
	struct stage *s = *state;
	SCRIPT(s, BUSY429);
	send_one(s, 1, 1);
	wait_answers(s, 1);
	assert_null(find_trouble(s).trouble);
	s->notify->channels->paused_since_ms -= MINUTE_MS;
	wait_answers(s, s->receiver.n + 1);
	assert_non_null(find_trouble(s).trouble);
}

/* The periodic check never runs here, as if it always found the message in flight. */
static void a_message_expires_at_the_end_of_an_attempt(void **state)
{
	static const struct outbox_times times = {&quick, &quick, 50, DAY_MS, DAY_MS};
	struct stage *s = *state;
	notify_set_times(s->notify, &times);
	SCRIPT(s, ERROR500);
	send_one(s, 1, 1);
	fixture_wait(s->f, has_ended, s);
	assert_one_dead(s, "HTTP status 500");
}

static void on_tried(void *arg, const struct trial_result *result)
{
	*(char **)arg = mem_strdup(result->problem ? result->problem : "");
}

static bool is_set(void *arg)
{
	return *(char **)arg != NULL;
}

static void assert_trial(struct stage *s, const char *expected)
{
	char *problem = NULL;
	assert_true(notify_try(s->notify, "chat", false, on_tried, &problem));
	fixture_wait(s->f, is_set, &problem);
	assert_string_equal(problem, expected);
	free(problem);
}

static void a_test_is_resolved_and_ends_the_failure(void **state)
{
	struct stage *s = *state;
	use_pager(s);
	SCRIPT(s, BAD400, OK200, OK200, OK200, ERROR500);
	deliver(s, 1, "alert.opened");
	assert_trial(s, "");
	assert_null(find_trouble(s).trouble);
	json_t *first = json_loads(s->receiver.request[1].body, 0, NULL),
	       *second = json_loads(s->receiver.request[2].body, 0, NULL);
	assert_string_equal(value_text(first, "event_action", ""), "trigger");
	assert_string_equal(value_text(second, "event_action", ""), "resolve");
	assert_string_equal(
		value_text(first, "dedup_key", "1"), value_text(second, "dedup_key", "2"));
	json_decref(first);
	json_decref(second);
	assert_trial(s, "the test arrived, but could not be resolved: HTTP status 500");
}

#define STAGED(test) cmocka_unit_test_setup_teardown(test, setup, teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		STAGED(the_third_rejection_is_reported_at_once),
		STAGED(rejections_between_successes_are_not_reported),
		STAGED(one_rejection_is_reported_when_no_success_follows),
		STAGED(a_refused_account_is_reported_at_once_and_retried),
		STAGED(short_pauses_add_up),
		STAGED(a_message_expires_at_the_end_of_an_attempt),
		STAGED(a_test_is_resolved_and_ends_the_failure),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
