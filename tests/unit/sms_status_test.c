// SPDX-License-Identifier: MIT
/* An SMS that Twilio accepts may not arrive. Twilio is a mock; the end-to-end test sms_status compares such a mock with its SDK. */
#include "tests/unit/channel_kit.h"
#include "tests/unit/virtual_time.h"

#include "coordinator/store/deliveries.h"
#include "proto/base/text.h"

#define OPENED                                                                                     \
	"{\"type\":\"alert.opened\",\"data\":{\"case\":\"K7F-2QX\",\"monitor\":{\"name\":\"shop\"}}}"
#define ONE "\"sms\":\"+819000000001\"," TWILIO_KEYS
#define TWO "\"sms\":[\"+819000000001\",\"+819000000002\"]," TWILIO_KEYS
#define SID "SM0123456789abcdef0123456789abcdef"
#define RESOURCE(http, sid, status, error)                                                         \
	"HTTP/1.1 " #http " X\r\nConnection: close\r\n\r\n{\"sid\":\"" sid                         \
	"\",\"status\":\"" status "\",\"error_code\":" #error "}"
#define QUEUED             RESOURCE(201, SID, "queued", null)
#define SENT               RESOURCE(200, SID, "sent", null)
#define DELIVERED          RESOURCE(200, SID, "delivered", null)
#define UNDELIVERED(error) RESOURCE(200, SID, "undelivered", error)

static void the_status_decides(void **state)
{
	static const struct {
		const char *keys, *script[5];
		int requests;
		int64_t took_ms;
		enum delivery_outcome outcome;
		bool confirmed, is_failing;
		const char *error;
	} table[] = {
		{ONE, {QUEUED, SENT, DELIVERED}, 3, 3000, DELIVERY_DONE, true, false, ""},
		{ONE, {QUEUED, SENT}, 6, 30000, DELIVERY_DONE, false, false, ""},
		{ONE, {QUEUED, ERROR500, DELIVERED}, 3, 3000, DELIVERY_DONE, true, false, ""},
		{ONE, {QUEUED, SILENCE}, 5, 35000, DELIVERY_DONE, false, false, ""},
		{ONE, {RESOURCE(201, "../Calls", "queued", null)}, 1, 0, DELIVERY_DONE, false,
			false, ""},
		{ONE, {QUEUED, UNDELIVERED(30034)}, 2, 1000, DELIVERY_DENIED, false, false,
			"30034"},
		{ONE, {RESOURCE(201, SID, "failed", 30002)}, 1, 0, DELIVERY_DENIED, false, false,
			"30002"},
		{ONE, {QUEUED, UNDELIVERED(30003)}, 2, 1000, DELIVERY_DENIED, false, false,
			"30003"},
		{ONE, {QUEUED, UNDELIVERED(30005)}, 2, 1000, DELIVERY_DENIED, false, false,
			"30005"},
		{ONE, {QUEUED, UNDELIVERED(30006)}, 2, 1000, DELIVERY_DEAD, false, false, "30006"},
		{TWO, {QUEUED, QUEUED, DELIVERED}, 4, 1000, DELIVERY_DONE, true, false, ""},
		{TWO, {QUEUED, QUEUED, DELIVERED, SENT}, 8, 30000, DELIVERY_DONE, false, false, ""},
		{TWO, {QUEUED, QUEUED, DELIVERED, UNDELIVERED(30034)}, 4, 1000, DELIVERY_DONE,
			false, true, "…0002"},
	};
	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		struct lone_channel c;
		assert_int_equal(setup(state), 0);
		struct stage *s = *state;
		s->receiver.script = table[i].script;
		lone_open(&c, s, "api_url", table[i].keys);
		lone_start(&c, "a", OPENED);
		int64_t took_ms = test_advance_until(s->f->loop, c.ended);
		if (s->receiver.n != table[i].requests || took_ms != table[i].took_ms ||
			c.result.outcome != table[i].outcome ||
			c.result.confirmed != table[i].confirmed ||
			c.result.is_failing != table[i].is_failing ||
			!strstr(c.result.error, table[i].error))
			fail_msg("row %zu: %d requests in %d ms, outcome %d: %s", i, s->receiver.n,
				(int)took_ms, (int)c.result.outcome, c.result.error);
		lone_close(&c);
		teardown(state);
	}
}

static void a_filtered_sms_is_repeated_without_its_link(void **state)
{
	static const char linked[] =
		"{\"type\":\"alert.opened\",\"acknowledge\":\"https://q.example/a\","
		"\"data\":{\"case\":\"K7F-2QX\",\"monitor\":{\"name\":\"shop\"}}}";
	static const struct {
		const char *keys, *body, *script[9];
		const char *requests; /* L: a text with the link; T: one without; s: a status */
		enum delivery_outcome outcome;
	} table[] = {
		{ONE, linked, {QUEUED, UNDELIVERED(30007), QUEUED, DELIVERED}, "LsTs",
			DELIVERY_DONE},
		{ONE, linked, {UNDELIVERED(30008), QUEUED, DELIVERED}, "LTs", DELIVERY_DONE},
		{ONE, linked,
			{QUEUED, SENT, SENT, SENT, SENT, UNDELIVERED(30004), QUEUED, DELIVERED},
			"LsssssTs", DELIVERY_DONE},
		{ONE, linked, {UNDELIVERED(30007)}, "LT", DELIVERY_DEAD},
		{ONE, linked, {UNDELIVERED(30007), ERROR500}, "LT", DELIVERY_FAILED},
		{ONE, linked, {UNDELIVERED(30034)}, "L", DELIVERY_DENIED},
		{ONE, OPENED, {UNDELIVERED(30007)}, "T", DELIVERY_DEAD},
		{TWO, linked, {UNDELIVERED(30007), DELIVERED}, "LTL", DELIVERY_DONE},
		{TWO, linked, {QUEUED, QUEUED, UNDELIVERED(30007), QUEUED, DELIVERED}, "LLsTss",
			DELIVERY_DONE},
	};
	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		struct lone_channel c;
		char requests[REQUESTS_MAX + 1] = "";
		assert_int_equal(setup(state), 0);
		struct stage *s = *state;
		s->receiver.script = table[i].script;
		lone_open(&c, s, "api_url", table[i].keys);
		lone_start(&c, "a", table[i].body);
		test_advance_until(s->f->loop, c.ended);
		for (int k = 0; k < s->receiver.n; k++) {
			const char *body = s->receiver.request[k].body;
			requests[k] = strstr(body, "q.example") ? 'L'
				      : strstr(body, "Body=")   ? 'T'
								: 's';
		}
		assert_string_equal(requests, table[i].requests);
		assert_int_equal(c.result.outcome, table[i].outcome);
		assert_int_equal(c.result.confirmed, table[i].outcome == DELIVERY_DONE);
		lone_close(&c);
		teardown(state);
	}
}

static void note_error(void *arg, enum store_error error UNUSED, const json_t *list)
{
	*(char **)arg = mem_strdup(value_text(json_array_get(list, 0), "last_error", ""));
}

/* Each attempt may be billed, so the waits grow. */
static void a_blocked_sms_waits_and_is_confirmed_later(void **state)
{
	struct stage *s = *state;
	struct lone_channel c;
	struct id alert = id_of(1);
	char *stored = NULL;
	lone_open(&c, s, "api_url", ONE);
	s->channel[0].to = c.conf.to;
	notify_configure(s->notify, s->channel, 1);
	SCRIPT(s, QUEUED, UNDELIVERED(30034), QUEUED, UNDELIVERED(30034), QUEUED, DELIVERED);
	send_one(s, 1, 1);
	test_advance_until(s->f->loop, has_failed(s));
	assert_non_null(strstr(find_trouble(s).trouble, "30034"));
	assert_int_equal(test_advance_until(s->f->loop, s->receiver.n == 3), MINUTE_MS);
	assert_int_equal(test_advance_until(s->f->loop, s->receiver.n == 5), 1000 + 5 * MINUTE_MS);
	test_advance_until(s->f->loop, has_ended(s));
	assert_counts(s, 0, 1, 2, 0);
	assert_null(find_trouble(s).trouble);
	assert_int_equal(stored_pending(s), 0);
	store_query_deliveries(s->f->store, &alert, 1, note_error, &stored);
	test_wait(s->f->loop, stored);
	assert_true(notify_is_confirmed(stored));
	free(stored);
	notify_configure(s->notify, s->channel, 0);
	lone_close(&c);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_status_decides),
		cmocka_unit_test(a_filtered_sms_is_repeated_without_its_link),
		cmocka_unit_test_setup_teardown(
			a_blocked_sms_waits_and_is_confirmed_later, setup, teardown),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
