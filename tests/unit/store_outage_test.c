// SPDX-License-Identifier: MIT
/* The store while its commits hang or fail: the deadline, and the limit of the state that waits. Calls of store_watch() are the seconds. */
#include "tests/unit/store_fixture.h"
#include "tests/unit/alert_kit.h"

#include "coordinator/store/backlog.h"

#define LIMIT_BYTES ((size_t)256 << 10)
#define MONITORS    10
#define DOWN        3
#define UP          1

static int setup(void **state)
{
	*state = fixture_new("sqlite:FOLDER");
	return 0;
}

static int teardown(void **state)
{
	struct fixture *f = *state;

	store_inject_fault(f->store, QUEUE_STATE, 0);
	fixture_free(f);
	return 0;
}

/* ---- helpers */

static struct store_batch *region(struct fixture *f, int n)
{
	struct store_batch *b = store_batch_new(f->store);
	struct id id = id_of(n);

	store_put_new(b, STORE_REGION, &id, NULL, json_object());
	return b;
}

static const json_t *await_list(struct fixture *f)
{
	fixture_wait_count(f, &f->lists, f->lists + 1);
	assert_int_equal(f->list_error, STORE_OK);
	return f->list;
}

static size_t count_regions(struct fixture *f)
{
	store_query_objects(f->store, STORE_REGION, &(struct id){{0}}, 100, fixture_on_list, f);
	return json_array_size(await_list(f));
}

static bool a_second_degrades(void *arg)
{
	struct fixture *f = arg;

	store_watch(f->store);
	return f->health_bad[STORE_PART_STATE] > 0;
}

static void recover(struct fixture *f)
{
	store_inject_fault(f->store, QUEUE_STATE, 0);
	fixture_wait_count(f, &f->health_good[STORE_PART_STATE], 1);
	assert_int_equal(fixture_commit(f, store_batch_new(f->store), STORE_OR_FAIL), STORE_OK);
	store_watch(f->store);
}

/* ---- a commit that hangs */

static void nothing_waits_for_a_commit_that_hangs(void **state)
{
	struct fixture *f = *state;

	store_inject_fault(f->store, QUEUE_STATE, FAULT_HANGING);
	store_submit(f->store, region(f, 1), STORE_EVENTUALLY, fixture_on_done, f);
	store_submit(f->store, region(f, 2), STORE_EVENTUALLY, fixture_on_done, f);
	fixture_wait(f, a_second_degrades, f);
	assert_string_equal(f->detail[STORE_PART_STATE], "the disk has not responded for 10 s");
	fixture_wait_count(f, &f->answers[-STORE_DEGRADED], 2);
	assert_int_equal(fixture_commit(f, region(f, 3), STORE_EVENTUALLY), STORE_DEGRADED);
	assert_int_equal(fixture_commit(f, region(f, 4), STORE_OR_FAIL), STORE_DEGRADED);
	recover(f);
	assert_int_equal(count_regions(f), 3);
	assert_int_equal(f->answers[-STORE_DEGRADED], 4);
	assert_int_equal(f->answers[STORE_OK], 1); /* of recover(): no callback was called twice */
	assert_int_equal(f->health_bad[STORE_PART_STATE], 1);
}

/* The change may be in the commit that hangs, or behind it. */
static void a_change_is_stored_exactly_if_its_callback_says_so(void **state)
{
	struct fixture *f = *state;

	store_inject_fault(f->store, QUEUE_STATE, FAULT_HANGING);
	store_submit(f->store, region(f, 1), STORE_OR_FAIL, fixture_on_done, f);
	fixture_wait(f, a_second_degrades, f);
	recover(f);
	assert_int_equal(f->answers[STORE_OK] + f->answers[-STORE_DEGRADED], 2);
	assert_int_equal(count_regions(f), f->answers[STORE_OK] - 1);
}

static void a_stop_commits_what_has_waited_behind_a_late_commit(void **state)
{
	struct fixture *f = *state;

	store_inject_fault(f->store, QUEUE_STATE, FAULT_HANGING);
	store_submit_later(f->store, region(f, 1));
	fixture_wait(f, a_second_degrades, f);
	for (int i = 0; i < 5000; i++) /* several transactions */
		store_submit_later(f->store, region(f, 2 + i / 1000));
	store_inject_fault(f->store, QUEUE_STATE, 0);
	fixture_close(f);
	fixture_open(f);
	assert_int_equal(count_regions(f), 6);
}

/* ---- the limit */

static const char *key_of(int alert, bool open)
{
	static char key[32];

	snprintf(key, sizeof(key), "%d-%s", alert, open ? "opened" : "closed");
	return key;
}

static void mark(struct fixture *f, const char *key, enum message_state state)
{
	struct store_batch *b = store_batch_new(f->store);

	store_mark_message(b, key, state, 1, NULL);
	store_submit_later(f->store, b);
}

/* Opens or closes ALERT at the second AT_S as the coordinator does. Its message ends in the state FATE. */
static void flip(struct fixture *f, int alert, bool open, int64_t at_s, enum message_state fate)
{
	struct store_batch *b = store_batch_new(f->store);
	const struct id id = id_of(alert);
	struct alert_event event = {
		.type = open ? EVENT_OPENED : EVENT_CLOSED, .wall_ms = at_s * 1000};
	json_t *document = json_pack("{s:i, s:b}", "alert", alert, "open", open);
	char *text = wire_tree(document);

	kit_put_alert(b, &id, key_of(alert, true), open, at_s * 1000, "down", NULL, document);
	const char *key = key_of(alert, open);
	if (open)
		store_put(b, STORE_NOTIFIED, &id, key, document);
	else
		store_remove(b, STORE_NOTIFIED, &id);
	alert_init(&event.alert);
	event.alert.id = id;
	store_add_event(b, &event, text);
	store_add_message(b, &(struct store_message){.channel = "ops", .key = key, .body = ""});
	store_submit_later(f->store, b);
	b = store_batch_new(f->store);
	store_begin_span(
		b, &(struct store_span){id_of(alert % MONITORS), at_s, open ? DOWN : UP, NULL});
	store_beat(b, at_s);
	store_submit_later(f->store, b);
	for (int n = 1; fate == OUTBOX_PENDING && n <= 2; n++) { /* the later bundle counts */
		const struct id bundle = id_of(n);

		b = store_batch_new(f->store);
		store_bundle_message(b, key, &bundle);
		store_submit_later(f->store, b);
	}
	mark(f, key, OUTBOX_CLAIMED);
	mark(f, key, fate);
	json_decref(document);
	free(text);
}

/* In round R, the alerts from R * MONITORS on open, and those of the round before close. */
static void flip_all(struct fixture *f, int round)
{
	for (int alert = round * MONITORS; alert < (round + 1) * MONITORS; alert++) {
		if (round > 0)
			flip(f, alert - MONITORS, false, 1000 + round * 20, OUTBOX_SENT);
		flip(f, alert, true, 1010 + round * 20,
			alert == 25   ? OUTBOX_PENDING
			: alert == 35 ? OUTBOX_DEAD
				      : OUTBOX_SENT);
	}
}

static void fail_commits(struct fixture *f)
{
	assert_int_equal(fixture_commit(f, region(f, 1), STORE_OR_FAIL), STORE_OK);
	store_limit_backlog(f->store, LIMIT_BYTES);
	/* A commit that hangs is not tried again, so the batches that it has had are the same in each run. */
	store_inject_fault(f->store, QUEUE_STATE, FAULT_HANGING);
	store_submit_later(f->store, region(f, 1));
	fixture_wait(f, a_second_degrades, f);
}

static const json_t *alerts(struct fixture *f, int open)
{
	store_query_alerts(f->store, &(struct alert_filter){.state = open, .limit = 10000},
		fixture_on_list, f);
	return await_list(f);
}

static size_t count_events(struct fixture *f)
{
	store_query_events(f->store, NULL, 0, 10000, fixture_on_list, f);
	return json_array_size(await_list(f));
}

static json_int_t number_at(const json_t *list, size_t i, const char *name)
{
	return json_integer_value(json_object_get(json_array_get(list, i), name));
}

static void check_pending(void *count, const struct store_message *m)
{
	const struct id bundle = id_of(2);

	assert_string_equal(m->key, "25-opened");
	assert_true(id_equal(&m->bundle, &bundle));
	assert_string_equal(
		m->body, "{\"alert\":25,\"open\":true}"); /* the text of its own event */
	++*(int *)count;
}

static void assert_final_states(struct fixture *f, int rounds)
{
	const json_t *list = alerts(f, 1);
	int pending = 0;

	assert_int_equal(json_array_size(list), MONITORS);
	for (int i = 0; i < MONITORS; i++)
		assert_int_equal(number_at(list, (size_t)i, "alert"), rounds * MONITORS - 1 - i);
	store_query_objects(f->store, STORE_NOTIFIED, &(struct id){{0}}, 100, fixture_on_list, f);
	assert_int_equal(json_array_size(await_list(f)), MONITORS);
	assert_int_equal(store_each_pending_message(f->store, check_pending, &pending), 0);
	assert_int_equal(pending, 1);
	assert_int_equal(store_count_dead(f->store), 1);
}

static const json_t *spans(struct fixture *f)
{
	const struct span_filter filter = {
		.monitor = id_of(0), .to_wall_s = 1000000, .limit = 10000};

	store_query_spans(f->store, &filter, fixture_on_list, f);
	return await_list(f);
}

static void beyond_the_limit_each_alert_keeps_its_latest_state(void **state)
{
	struct fixture *f = *state;
	const int rounds = 8;

	flip_all(f, 0);
	fail_commits(f);
	for (int round = 1; round < rounds; round++) {
		flip_all(f, round);
		store_watch(f->store);
		if (f->health_bad[STORE_PART_BACKLOG] == 1)
			assert_non_null(strstr(f->detail[STORE_PART_BACKLOG], "more than half"));
	}
	assert_int_equal(f->health_bad[STORE_PART_BACKLOG], 2);
	recover(f);
	assert_non_null(strstr(f->detail[STORE_PART_BACKLOG], "a gap from 1970-01-01T00:17:00"));
	assert_final_states(f, rounds);
	assert_int_equal(json_array_size(alerts(f, 0)), (rounds - 1) * MONITORS);
	assert_int_equal(json_array_size(spans(f)), 2 * rounds - 1);
	assert_in_range(count_events(f), MONITORS + 2, rounds * MONITORS);
}

static void the_limit_holds_however_long_monitors_flip(void **state)
{
	struct fixture *f = *state;
	const int rounds = 200;

	flip_all(f, 0);
	fail_commits(f);
	for (int round = 1; round < rounds; round++) {
		flip_all(f, round);
		store_watch(f->store);
		assert_in_range(store_backlog_bytes(f->store), 1, LIMIT_BYTES + LIMIT_BYTES / 8);
	}
	recover(f);
	assert_int_equal(store_backlog_bytes(f->store), 0);
	assert_final_states(f, rounds);

	/* The outage that was stored ends at its own time, and the time that was dropped belongs to no span. */
	const json_t *list = spans(f);
	assert_int_equal(number_at(list, 0, "to"), 1020);
	assert_true(number_at(list, 1, "from") > 1020);
	assert_int_equal(number_at(list, json_array_size(list) - 1, "from"), 990 + rounds * 20);
	assert_int_equal(number_at(list, json_array_size(list) - 1, "state"), DOWN);
}

static void commits_that_work_have_no_limit(void **state)
{
	struct fixture *f = *state;
	const int rounds = 20;

	store_limit_backlog(f->store, 1);
	store_inject_fault(f->store, QUEUE_STATE, FAULT_HANGING); /* for less than the deadline */
	for (int round = 0; round < rounds; round++)
		flip_all(f, round);
	store_watch(f->store);
	store_inject_fault(f->store, QUEUE_STATE, 0);
	assert_int_equal(fixture_commit(f, region(f, 1), STORE_EVENTUALLY), STORE_OK);
	assert_int_equal(count_events(f), (2 * rounds - 1) * MONITORS);
	assert_int_equal(f->health_bad[STORE_PART_BACKLOG], 0);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(nothing_waits_for_a_commit_that_hangs),
		TEST(a_change_is_stored_exactly_if_its_callback_says_so),
		TEST(a_stop_commits_what_has_waited_behind_a_late_commit),
		TEST(beyond_the_limit_each_alert_keeps_its_latest_state),
		TEST(the_limit_holds_however_long_monitors_flip),
		TEST(commits_that_work_have_no_limit),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
