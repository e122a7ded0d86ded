// SPDX-License-Identifier: MIT
/* Messages while the database that coordinators share does not answer. */
#include "tests/unit/notify_kit.h"
#include "tests/unit/virtual_time.h"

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

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(what_is_confirmed_does_not_wait, setup, teardown),
		cmocka_unit_test_setup_teardown(only_the_news_is_told, setup, teardown),
		cmocka_unit_test_setup_teardown(
			a_page_takes_earlier_messages_along, setup, teardown),
		cmocka_unit_test_setup_teardown(it_is_tried_again, setup, teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
