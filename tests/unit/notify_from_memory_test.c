// SPDX-License-Identifier: MIT
/* Messages while the database that coordinators share does not answer. */
#include "tests/unit/channel_kit.h"
#include "tests/unit/virtual_time.h"

#include "proto/base/text.h"

static bool database_answers; /* the database */

static bool may_send(void *arg UNUSED)
{
	return database_answers;
}

static void let_database(struct stage *s, bool answer)
{
	database_answers = answer;
	s->notify->may_send = may_send;
	store_inject_fault(s->f->store, QUEUE_STATE, answer ? 0 : FAULT_LASTING);
}

static void alert_id_text(char text[ID_TEXT_SIZE], int alert)
{
	struct id id = id_of(alert);
	id_format(&id, text);
}

static bool has_news(const struct stage *s, const char *alert)
{
	json_t *all = notify_alerts_with_news(s->notify);
	bool found = json_object_get(all, alert) != NULL;

	json_decref(all);
	return found;
}

static void tell(struct stage *s, int alert)
{
	char text[ID_TEXT_SIZE];
	alert_id_text(text, alert);
	assert_true(has_news(s, text));
	notify_tell_from_memory(s->notify, text);
	assert_false(has_news(s, text));
}

static bool says_so(const struct stage *s, int request)
{
	json_t *body = json_loads(s->receiver.request[request].body, 0, NULL);
	bool says = json_is_true(json_object_get(body, "from_memory"));
	assert_non_null(body);
	json_decref(body);
	return says;
}

/* Two outages, of which one is confirmed. Afterwards the store knows what was sent. */
static void what_is_confirmed_does_not_wait(void **state)
{
	struct stage *s = *state;
	SCRIPT(s, OK200);
	let_database(s, false);
	send_one(s, 1, 1);
	send_one(s, 2, 2);
	tell(s, 2);
	s->n_left = 1;
	fixture_wait(s->f, has_left, s);
	assert_arrived(s, "2 ");
	assert_true(says_so(s, 0));

	let_database(s, true);
	fixture_wait(s->f, has_ended, s);
	assert_arrived(s, "2 1 ");
	assert_false(says_so(s, 1));
	assert_int_equal(stored_pending(s), 0);
	restart(s);
	assert_counts(s, 0, 0, 0, 0);
}

/* The alert has an end already, or another message, which waits. */
static void only_the_news_is_told(void **state)
{
	struct stage *s = *state;
	json_t *reminder = make_body(1, 2);
	SCRIPT(s, OK200);
	let_database(s, false);
	send_one(s, 1, 1);
	json_object_set_new(reminder, "type", json_string("alert.reminder"));
	post(s, 1, 2, "down", reminder);
	release(s, 2);
	json_decref(reminder);
	tell(s, 1);
	s->n_left = 1;
	fixture_wait(s->f, has_left, s);
	char text[ID_TEXT_SIZE];
	alert_id_text(text, 1);
	assert_false(has_news(s, text));
	assert_arrived(s, "1 ");
	let_database(s, true);
	fixture_wait(s->f, has_ended, s);
	assert_arrived(s, "1 2 ");
}

/* A reminder that waits must not hold back the page behind it. */
static void a_page_takes_earlier_messages_along(void **state)
{
	struct stage *s = *state;
	json_t *reminder = make_body(1, 1);
	SCRIPT(s, OK200);
	let_database(s, false);
	json_object_set_new(reminder, "type", json_string("alert.reminder"));
	post(s, 1, 1, "down", reminder);
	release(s, 1);
	json_decref(reminder);
	send_one(s, 1, 2);
	tell(s, 1);
	fixture_wait(s->f, has_ended, s);
	assert_arrived(s, "1 2 ");
	assert_true(says_so(s, 1));
	let_database(s, true);
}

/* The receiver fails at first: the message is tried again from memory, with its old key. */
static void it_is_tried_again(void **state)
{
	struct stage *s = *state;
	SCRIPT(s, ERROR500, OK200);
	let_database(s, false);
	send_one(s, 1, 1);
	tell(s, 1);
	fixture_wait(s->f, has_ended, s);
	assert_arrived(s, "1 1 ");
	assert_string_equal(s->receiver.request[0].id, s->receiver.request[1].id);
	assert_true(says_so(s, 1));
	let_database(s, true);
	send_one(s, 2, 2); /* it is sent as soon as the database has noted the others */
	fixture_wait(s->f, has_ended, s);
	assert_arrived(s, "1 1 2 ");
	assert_int_equal(stored_pending(s), 0);
}

/* Alertmanager has alerts 1 and 2. The change of 2 to critical and the opening of 3 are held. */
static struct alert open_alert[3];

static json_t *all_cases(void *arg UNUSED, const char *channel UNUSED)
{
	return json_pack("[s, s, s]", "0", "1", "2");
}

static const struct alert *alert_of_case(void *arg UNUSED, const char *case_id)
{
	return &open_alert[atoi(case_id)];
}

static json_t *open_slow_alert(int n, const char *type, bool has_worsened)
{
	char id[ID_TEXT_SIZE], now[TIME_TEXT_SIZE], name[] = {(char)('0' + n), '\0'};

	alert_id_text(id, n);
	time_format(clock_wall_ms(), now);
	json_t *data = json_pack("{s:s, s:s, s:s, s:s, s:{s:s}}", "id", id, "kind", "slow", "state",
		"open", "severity", has_worsened ? "critical" : "warning", "monitor", "name", name);
	if (has_worsened)
		json_object_set_new(data, "superseded",
			json_pack("[{s:s, s:s, s:s}]", "kind", "slow", "severity", "warning",
				"until", now));
	(void)alert_decode(data, &open_alert[n - 1]);
	return json_pack("{s:s, s:s, s:o}", "type", type, "timestamp", now, "data", data);
}

static void only_what_the_receiver_has_is_repeated(void **state)
{
	struct stage *s = *state;
	char *keys = mem_printf("\"alertmanager\":\"%s\"", s->url[0]), seen[64] = "";
	json_t *bodies[] = {open_slow_alert(1, "alert.opened", false),
		open_slow_alert(2, "alert.changed", true),
		open_slow_alert(3, "alert.opened", false)};
	struct problems p = {0};
	struct channel_conf conf;

	SCRIPT(s, OK200);
	assert_int_equal(channel_decode(keys, &conf, &p), 0);
	notify_configure(s->notify, &conf, 1);
	notify_set_open_alerts(s->notify, all_cases, alert_of_case, NULL);
	let_database(s, false);
	for (int n = 2; n <= 3; n++) {
		post(s, n, n, "slow", bodies[n - 1]);
		release(s, n);
	}
	test_advance(s->f->loop, 90 * SECOND_MS);
	assert_int_equal(s->receiver.n, 0);
	notify_repeat_from_memory(s->notify, true);
	test_advance(s->f->loop, 10 * SECOND_MS);
	assert_int_equal(s->receiver.n, 1);
	json_t *list = json_loads(s->receiver.request[0].body, 0, NULL), *one;
	size_t i;
	json_array_foreach (list, i, one)
		snprintf(seen + strlen(seen), sizeof(seen) - strlen(seen), "%s:%s%s ",
			value_text(one, "labels.monitor", ""),
			value_text(one, "labels.severity", ""),
			json_object_get(one, "endsAt") ? ":ended" : "");
	assert_string_equal(seen, "1:warning 2:warning ");

	json_decref(list);
	notify_configure(s->notify, s->channel, 1);
	let_database(s, true);
	schema_clear(&channel_conf_schema, &conf);
	for (i = 0; i < ARRAY_LEN(bodies); i++) {
		json_decref(bodies[i]);
		alert_clear(&open_alert[i]);
	}
	free(keys);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(what_is_confirmed_does_not_wait, setup, teardown),
		cmocka_unit_test_setup_teardown(only_the_news_is_told, setup, teardown),
		cmocka_unit_test_setup_teardown(
			a_page_takes_earlier_messages_along, setup, teardown),
		cmocka_unit_test_setup_teardown(it_is_tried_again, setup, teardown),
		cmocka_unit_test_setup_teardown(
			only_what_the_receiver_has_is_repeated, setup, teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
