// SPDX-License-Identifier: MIT
/* Digests: people get the first message at once, and then one message in each window, in which nothing is missing. */
#include "tests/unit/notify_kit.h"
#include "tests/unit/alert_kit.h"
#include "tests/unit/bound.h"
#include "tests/unit/size.h"
#include "tests/unit/virtual_time.h"

#include "proto/base/text.h"

#include <event2/event.h>
#include <time.h>

#define WINDOW 300 /* ms */
#define N      25

static void digest(struct stage *s)
{
	s->channel[0].digest_ms = WINDOW;
	notify_configure(s->notify, s->channel, s->n_channels);
}

/* The event TYPE of alert number N, which no mass flip has held back. */
static json_t *make_event(const char *type, int n, const char *severity)
{
	char text[ID_TEXT_SIZE], case_id[16], name[32];
	struct id id = id_of(n);

	snprintf(case_id, sizeof(case_id), "AAA-%03d", n);
	snprintf(name, sizeof(name), "shop %d", n);
	return json_pack("{s:s, s:s, s:{s:s, s:s, s:s, s:s, s:s, s:s, s:s, s:s, s:{s:s, s:s, s:s}, "
			 "s:{s:s}}}",
		"type", type, "timestamp", "2026-11-21T18:30:49.310Z", "data", "id",
		id_format(&id, text), "case", case_id, "organization", "acme", "kind", "down",
		"state", strcmp(type, "alert.closed") == 0 ? "closed" : "open", "severity",
		severity, "url", "https://q.example.net/alerts/X", "started_at",
		"2026-11-21T18:30:40.000Z", "monitor", "id", text, "name", name, "target",
		"https://shop.example.com/", "observed", "address", "192.0.2.10:443");
}

static void tell(struct stage *s, const char *type, int n, int64_t sequence)
{
	json_t *body = make_event(type, n, n % 2 ? "warning" : "critical");

	post(s, n, sequence, "down", body);
	json_decref(body);
	release(s, sequence);
}

static void open_many(struct stage *s, int from, int to)
{
	for (int i = from; i <= to; i++)
		tell(s, "alert.opened", i, i);
}

static json_t *request_body(struct stage *s, int i, const char *type)
{
	json_t *body = json_loads(s->receiver.request[i].body, 0, NULL);

	assert_non_null(body);
	assert_string_equal(value_text(body, "type", ""), type);
	return body;
}

static void assert_case(struct stage *s, int i, const char *type, const char *expected)
{
	json_t *body = request_body(s, i, type);

	assert_string_equal(value_text(body, "data.case", ""), expected);
	json_decref(body);
}

static void the_first_at_once_the_others_as_one(void **state)
{
	struct stage *s = *state;
	json_t *body, *list;

	digest(s);
	SCRIPT(s, OK200);
	open_many(s, 1, N);
	fixture_wait(s->f, has_ended, s);
	assert_int_equal(s->receiver.n, 2);
	assert_case(s, 0, "alert.opened", "AAA-001");
	assert_true(s->receiver.request[1].at_ms - s->receiver.request[0].at_ms >= WINDOW);
	body = request_body(s, 1, "alerts.digest");
	list = json_object_get(json_object_get(body, "data"), "alerts");
	assert_int_equal(json_array_size(list), N - 1);
	for (size_t i = 0; i < N - 1; i++) { /* 2, 4 … are critical */
		int n = i < N / 2 ? 2 * (int)i + 2 : 2 * ((int)i - N / 2) + 3;
		char name[16];

		snprintf(name, sizeof(name), "shop %d", n);
		assert_string_equal(value_text(json_array_get(list, i), "monitor.name", ""), name);
	}
	assert_int_equal(value_int(body, "data.count", 0), N - 1);
	assert_int_equal(value_int(body, "data.groups.opened.critical", 0), N / 2);
	json_decref(body);
	assert_counts(s, 0, N, 0, 0);
	assert_int_equal(stored_pending(s), 0);
}

static void tell_undetermined(
	struct stage *s, const char *type, int n, const char *severity, int64_t sequence)
{
	json_t *body = make_event(type, n, severity);

	json_object_set_new(json_object_get(body, "data"), "kind", json_string("undetermined"));
	post(s, n, sequence, "undetermined", body);
	json_decref(body);
	release(s, sequence);
}

static void a_wave_is_one_message(void **state)
{
	struct stage *s = *state;

	digest(s);
	SCRIPT(s, OK200);
	for (int i = 1; i <= N; i++)
		tell_undetermined(s, "alert.opened", i, "unknown", i);
	fixture_wait(s->f, has_ended, s);
	assert_int_equal(s->receiver.n, 1);
	assert_counts(s, 0, N, 0, 0);
}

static void a_critical_alert_ends_the_wait_for_a_wave(void **state)
{
	struct stage *s = *state;

	s->channel[0].digest_ms = 600000;
	notify_configure(s->notify, s->channel, s->n_channels);
	SCRIPT(s, OK200);
	tell_undetermined(s, "alert.opened", 1, "unknown", 1);
	tell_undetermined(s, "alert.opened", 2, "unknown", 2);
	int64_t began_at_ms = clock_now_ms();
	tell_undetermined(s, "alert.changed", 2, "critical", 3);
	fixture_wait(s->f, has_ended, s);
	assert_int_equal(s->receiver.n, 1);
	assert_true(clock_now_ms() - began_at_ms < 60000);
}

static void a_single_one_behind_it_is_told_as_usual(void **state)
{
	struct stage *s = *state;

	digest(s);
	SCRIPT(s, OK200);
	open_many(s, 1, 2);
	fixture_wait(s->f, has_ended, s);
	assert_int_equal(s->receiver.n, 2);
	assert_case(s, 1, "alert.opened", "AAA-002");
	assert_true(s->receiver.request[1].at_ms - s->receiver.request[0].at_ms >= WINDOW);
}

/* Nobody has to read that an alert opened which is over. */
static void of_one_alert_the_newest_is_enough(void **state)
{
	struct stage *s = *state;

	digest(s);
	SCRIPT(s, OK200);
	open_many(s, 1, 2);
	tell(s, "alert.acknowledged", 2, 12);
	tell(s, "alert.closed", 2, 22);
	fixture_wait(s->f, has_ended, s);
	assert_int_equal(s->receiver.n, 2);
	assert_case(s, 1, "alert.closed", "AAA-002");
	assert_counts(s, 0, 4, 0, 0);
	assert_int_equal(stored_pending(s), 0);
}

static void each_alert_is_named_once(void **state)
{
	static const char *const events[] = {"opened", "changed", "brief"};
	struct stage *s = *state;
	json_t *body, *list;

	digest(s);
	SCRIPT(s, OK200);
	open_many(s, 1, 3);
	tell(s, "alert.acknowledged", 1, 11);
	tell(s, "alert.closed", 3, 13);
	json_t *notice = json_pack("{s:s, s:s, s:{s:s}}", "type", "coordinator.degraded",
		"timestamp", "2026-11-21T18:30:49.310Z", "data", "store", "state");
	post(s, 0, 40, "coordinator", notice);
	json_decref(notice);
	release(s, 40);
	fixture_wait(s->f, has_ended, s);
	assert_int_equal(s->receiver.n, 2);
	body = request_body(s, 1, "alerts.digest");
	list = json_object_get(json_object_get(body, "data"), "alerts");
	assert_int_equal(json_array_size(list), 3);
	for (size_t i = 0; i < 3; i++)
		assert_string_equal(value_text(json_array_get(list, i), "event", ""), events[i]);
	assert_int_equal(value_int(body, "data.other_messages", 0), 1);
	json_decref(body);
	assert_counts(s, 0, 6, 0, 0);
	assert_int_equal(stored_pending(s), 0);
}

static bool is_left(void *arg)
{
	struct stage *s = arg;
	const struct channel *c = s->notify->channels;

	return c->window_until_ms > 0 && clock_now_ms() >= c->window_until_ms;
}

static void after_a_quiet_window_the_next_is_the_first(void **state)
{
	struct stage *s = *state;

	digest(s);
	SCRIPT(s, OK200);
	open_many(s, 1, 1);
	fixture_wait(s->f, is_left, s);
	open_many(s, 2, 2);
	assert_ptr_equal(s->notify->channels->bundles, NULL);
	fixture_wait(s->f, has_ended, s);
	assert_case(s, 1, "alert.opened", "AAA-002");
}

static void programs_get_each(void **state)
{
	struct stage *s = *state;
	int each = 0;

	s->n_channels = 2;
	digest(s);
	SCRIPT(s, OK200);
	open_many(s, 1, N);
	fixture_wait(s->f, has_ended, s);
	for (int i = 0; i < s->receiver.n; i++)
		each += strcmp(s->receiver.request[i].path, "/hook/TOKEN1") == 0;
	assert_int_equal(each, N);
	assert_int_equal(s->receiver.n, N + 2);
}

/* The wait of the times `idle` is over, and later failures are tried again at once. */
static void try_again(struct stage *s)
{
	notify_set_times(s->notify, &patient);
	s->notify->channels->throttle.again_at_ms = 0;
	channel_send(s->notify->channels);
}

/* While the receiver fails, two messages are tried; the others come as one as soon as it works again. */
static void an_outage_of_the_receiver_causes_no_flood(void **state)
{
	struct stage *s = *state;

	digest(s);
	notify_set_times(s->notify, &idle);
	SCRIPT(s, ERROR500, ERROR500, ERROR500, OK200);
	for (int i = 1; i <= 2; i++) {
		open_many(s, i, i);
		wait_answers(s, i);
	}
	open_many(s, 3, N);
	try_again(s);
	fixture_wait(s->f, has_ended, s);
	assert_counts(s, 0, N, 3, 0);
	json_decref(request_body(s, s->receiver.n - 1, "alerts.digest"));
	assert_int_equal(s->receiver.n, 6);
	assert_int_equal(stored_pending(s), 0);
}

static void a_restart_loses_none(void **state)
{
	struct stage *s = *state;
	json_t *body;

	digest(s);
	SCRIPT(s, OK200);
	open_many(s, 1, N);
	s->n_left = N - 1;
	fixture_wait(s->f, has_left, s);
	restart(s);
	fixture_wait(s->f, has_ended, s);
	assert_int_equal(s->receiver.n, 2);
	body = request_body(s, 1, "alerts.digest");
	assert_int_equal(value_int(body, "data.count", 0), N - 1);
	json_decref(body);
	assert_int_equal(stored_pending(s), 0);
}

static void a_restart_keeps_the_window(void **state)
{
	struct stage *s = *state;

	s->channel[0].digest_ms = 600000;
	notify_configure(s->notify, s->channel, s->n_channels);
	SCRIPT(s, OK200);
	open_many(s, 1, 1);
	fixture_wait(s->f, has_ended, s);
	int64_t until_ms = s->notify->channels->window_until_ms;
	restart(s);
	/* The instant has passed through the wall clock twice. */
	assert_in_range(s->notify->channels->window_until_ms, until_ms - 5000, until_ms + 5000);
	open_many(s, 2, 2);
	assert_non_null(s->notify->channels->bundles);
	assert_int_equal(s->receiver.n, 1);
}

/* With its key and its list, although more has come meanwhile. */
static void what_was_being_sent_is_repeated_as_it_was(void **state)
{
	struct stage *s = *state;
	json_t *first, *again;

	digest(s);
	SCRIPT(s, OK200, SILENCE, OK200);
	open_many(s, 1, 3);
	tell(s, "alert.closed", 3, 13);
	wait_requests(s, 2);
	tell(s, "alert.closed", 2, 12);
	restart(s);
	fixture_wait(s->f, has_ended, s);
	assert_int_equal(s->receiver.n, 4);
	assert_string_equal(s->receiver.request[1].id, s->receiver.request[2].id);
	first = request_body(s, 1, "alerts.digest");
	again = request_body(s, 2, "alerts.digest");
	assert_true(json_is_true(json_object_get(again, "repeated")));
	assert_true(json_equal(json_object_get(json_object_get(first, "data"), "alerts"),
		json_object_get(json_object_get(again, "data"), "alerts")));
	json_decref(first);
	json_decref(again);
	assert_case(s, 3, "alert.closed", "AAA-002");
	assert_int_equal(stored_pending(s), 0);
}

/* Messages that waited one by one are not sent one by one when the channel gets digests. */
static void a_change_of_the_configuration_gathers_what_waits(void **state)
{
	struct stage *s = *state;

	notify_set_times(s->notify, &idle);
	SCRIPT(s, GONE410, OK200);
	open_many(s, 1, N);
	wait_requests(s, 1);
	fixture_wait(s->f, has_failed, s);
	s->channel[0].digest_ms = WINDOW;
	notify_configure(s->notify, s->channel, 1);
	fixture_wait(s->f, has_ended, s);
	assert_in_range(s->receiver.n, 3, 3 + 4); /* four may have been on their way */
	json_decref(request_body(s, s->receiver.n - 1, "alerts.digest"));
	assert_counts(s, 0, N, 1, 0);
}

/* ---- ten thousand at once */

#define STORM (bounds_enforced() ? 10000 : test_size(1500, 10000))
#ifdef __SANITIZE_ADDRESS__
#define TURN_MAX_MS 1000
#else
#define TURN_MAX_MS 100
#endif

static int64_t cpu_us(void)
{
	struct timespec now;

	clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
	return now.tv_sec * 1000000 + now.tv_nsec / 1000;
}

/* Runs the loop until nothing waits any more. Returns the longest turn in ms of the processor's time. */
static int64_t run_to_end(struct stage *s)
{
	int64_t longest_us = 0;

	while (!has_ended(s)) {
		int64_t before_us = cpu_us();

		event_base_loop(loop_base(s->f->loop), EVLOOP_ONCE);
		if (cpu_us() - before_us > longest_us)
			longest_us = cpu_us() - before_us;
	}
	return longest_us / 1000;
}

static void a_storm_is_two_messages(void **state)
{
	struct stage *s = *state;
	struct notify_posting **posting = mem_array(STORM + 1, sizeof(struct notify_posting *));
	json_t *body;
	char key[32];

	s->n_channels = 2;
	s->channel[1].digest_ms = WINDOW;
	digest(s);
	SCRIPT(s, OK200);
	for (int i = 1; i <= STORM; i++) {
		struct store_batch *b = store_batch_new(s->f->store);

		body = make_event("alert.opened", i, "critical");
		snprintf(key, sizeof(key), "event-%d", i);
		posting[i] = kit_notify(s->notify, b, key, "down", body, NULL);
		store_submit(s->f->store, b, STORE_EVENTUALLY, NULL, NULL);
		json_decref(body);
	}
	for (int i = 1; i <= STORM; i++)
		notify_release(s->notify, posting[i]);
	assert_bound("longest turn of the loop, ms", run_to_end(s), TURN_MAX_MS);
	assert_int_equal(s->receiver.n, 4); /* two for each channel */
	for (int i = 2; i < 4; i++) {
		body = request_body(s, i, "alerts.digest");
		assert_int_equal(value_int(body, "data.count", 0), STORM - 1);
		assert_int_equal(value_int(body, "data.more", 0), STORM - 1 - 50);
		assert_string_equal(
			value_text(json_array_get(json_object_get(json_object_get(body, "data"),
							  "in_common"),
					   0),
				"value", ""),
			"192.0.2.10");
		assert_in_range(strlen(s->receiver.request[i].body), 1, 20000);
		json_decref(body);
	}
	free(posting);
	assert_counts(s, 0, 2 * STORM, 0, 0);
	assert_int_equal(stored_pending(s), 0);
}

/* Purges the organization of a channel while the store commits its digest. */
static void purge_during_a_commit(struct stage *s)
{
	static char name[] = "acme/chat";
	char *names[] = {name};
	const struct notify_choice choice = {.channels = {names, 1}};

	s->channel[1].name = name;
	s->channel[1].digest_ms = WINDOW;
	notify_configure_for(s->notify, "acme", &s->channel[1], 1);
	notify_hold(s->notify, name);
	for (int i = 1; i <= 2; i++) {
		struct store_batch *b = store_batch_new(s->f->store);
		json_t *body = make_event("alert.opened", i, "critical");
		notify_release(s->notify,
			kit_notify(s->notify, b, i == 1 ? "a" : "b", "down", body, &choice));
		store_submit(s->f->store, b, STORE_EVENTUALLY, NULL, NULL);
		json_decref(body);
	}
	struct bundle *bundle = channel_find(s->notify, name)->bundles;
	bundle_commit(bundle);
	assert_true(bundle->committing);
	channels_purge(s->notify, "acme");
	assert_counts(s, 0, 0, 0, 0);
}

static void a_digest_outlives_its_purged_channel(void **state)
{
	struct stage *s = *state;

	purge_during_a_commit(s);
	assert_int_equal(
		fixture_commit(s->f, store_batch_new(s->f->store), STORE_OR_FAIL), STORE_OK);
	assert_int_equal(s->receiver.n, 0);
}

/* LeakSanitizer judges this, since the commit's callback never runs. */
static void a_stop_frees_such_a_digest(void **state)
{
	purge_during_a_commit(*state);
}

#define STAGED(test) cmocka_unit_test_setup_teardown(test, setup, teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		STAGED(the_first_at_once_the_others_as_one),
		STAGED(a_wave_is_one_message),
		STAGED(a_critical_alert_ends_the_wait_for_a_wave),
		STAGED(a_single_one_behind_it_is_told_as_usual),
		STAGED(of_one_alert_the_newest_is_enough),
		STAGED(each_alert_is_named_once),
		STAGED(after_a_quiet_window_the_next_is_the_first),
		STAGED(programs_get_each),
		STAGED(an_outage_of_the_receiver_causes_no_flood),
		STAGED(a_restart_loses_none),
		STAGED(a_restart_keeps_the_window),
		STAGED(what_was_being_sent_is_repeated_as_it_was),
		STAGED(a_change_of_the_configuration_gathers_what_waits),
		STAGED(a_storm_is_two_messages),
		STAGED(a_digest_outlives_its_purged_channel),
		STAGED(a_stop_frees_such_a_digest),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
