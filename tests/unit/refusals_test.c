// SPDX-License-Identifier: MIT
/*
 * Every channel type tells a refusal of the account, after which a message waits, from a refusal of the message, which becomes a
 * dead letter. The receiver is a mock that repeats the providers' error responses. notify_health_test.c shows what the outbox
 * does with each outcome, and email_test.c has whole SMTP sessions.
 */
#include "tests/unit/channel_samples.h"
#include "tests/unit/virtual_time.h"

#include "coordinator/explain/facts_ja.h"

#define OPENED                                                                                             \
	"{\"type\":\"alert.opened\",\"timestamp\":\"2026-11-21T18:30:53.156Z\",\"data\":{\"id\":\"0193\"," \
	"\"kind\":\"down\",\"severity\":\"critical\",\"state\":\"open\",\"case\":\"K7F-2QX\",\"monitor\":{\"name\":\"shop\"}}}"

static struct delivery_result result_of(
	struct stage *s, const struct channel_sample *t, const struct refusal *row)
{
	const char *const script[] = {row->response, NULL};
	struct lone_channel c;
	if (!t->url_key)
		return (struct delivery_result){
			.outcome = smtp_reply_classify(row->stage, row->response)};
	char *keys =
		strcmp(t->type, "lineworks") == 0 ? with_private_key(t->keys) : mem_strdup(t->keys);
	s->receiver.script = script;
	lone_open(&c, s, t->url_key, keys);
	lone_start(&c, "a", OPENED);
	test_advance_until(s->f->loop, c.ended);
	lone_close(&c);
	free(keys);
	s->receiver.script = NULL;
	return c.result;
}

static void only_a_refused_message_is_given_up(void **state)
{
	struct stage *s = *state;
	for (size_t i = 0; channel_types[i]; i++) {
		const struct channel_sample *t = channel_sample_of(channel_types[i]);
		for (size_t k = 0; k < ARRAY_LEN(t->row) && t->row[k].response; k++) {
			enum delivery_outcome outcome = result_of(s, t, &t->row[k]).outcome;
			if (outcome != t->row[k].outcome)
				fail_msg("%s: outcome %d of %s", t->type, (int)outcome,
					t->row[k].response);
		}
	}
}

static void an_unknown_refusal_is_retried(void **state)
{
	static const char *const unknown[] = {HTTP(400, ""), HTTP(400, "{\"code\":7}"),
		HTTP(402, "{}"), HTTP(405, "{}"), HTTP(410, "{}"), HTTP(422, "{}")};
	for (size_t i = 0; channel_types[i]; i++) {
		const struct channel_sample *t = channel_sample_of(channel_types[i]);
		if (!t->url_key || strcmp(t->type, "webhook") == 0)
			continue;
		assert_int_equal(setup(state), 0);
		struct stage *s = *state;
		for (size_t k = 0; k < ARRAY_LEN(unknown); k++) {
			enum delivery_outcome outcome =
				result_of(s, t, &(struct refusal){.response = unknown[k]}).outcome;
			if (outcome != ACCOUNT && outcome != RETRIED)
				fail_msg("%s: outcome %d of %s", t->type, (int)outcome, unknown[k]);
		}
		teardown(state);
	}
}

static int n_accepted;
static bool has_companion; /* the alert that was in one digest with the refused one */

static const char *refuse_one_monitor(const char *body)
{
	if (strstr(body, "unwelcome"))
		return HTTP(400, "unheard of");
	has_companion |= strstr(body, "companion") != NULL;
	n_accepted += strstr(body, "shop") != NULL;
	return OK200;
}

static void open_alert(struct stage *s, int number, const char *monitor)
{
	json_t *body = make_body(number, number),
	       *facts = json_pack("{s:s, s:s, s:s, s:{s:s}}", "kind", "down", "severity",
		       "critical", "state", "open", "monitor", "name", monitor);
	json_object_update(json_object_get(body, "data"), facts);
	post(s, number, number, "down", body);
	release(s, number);
	json_decref(facts);
	json_decref(body);
}

/* Each further alert opens after the digest period of the one before, and at another point between two retries. */
static void a_message_that_is_always_refused_delays_no_other(void **state)
{
	static const char *const periods[] = {"0s", "30s"};
	for (size_t i = 0; i < ARRAY_LEN(periods); i++) {
		struct channel_conf conf = {0};
		struct problems p = {0};
		assert_int_equal(setup(state), 0);
		struct stage *s = *state;
		char *keys =
			mem_printf("\"slack\":\"%s\",\"digest\":\"%s\"", s->url[0], periods[i]);
		assert_int_equal(channel_decode(keys, &conf, &p), 0);
		notify_configure(s->notify, &conf, 1);
		notify_set_times(s->notify, &outbox_times_standard);
		s->receiver.respond = refuse_one_monitor;
		n_accepted = 0;
		has_companion = false;
		open_alert(s, 10, "first");
		test_advance(s->f->loop, 2 * SECOND_MS);
		open_alert(s, 1, "unwelcome");
		open_alert(s, 11, "companion");
		test_advance(s->f->loop, 40000);
		open_alert(s, 12, "unwelcome");
		test_advance(s->f->loop, 30 * SECOND_MS);
		for (int k = 1; k <= 4; k++) {
			test_advance(s->f->loop, 47 * SECOND_MS);
			open_alert(s, 1 + k, "shop");
			assert_in_range(
				test_advance_until(s->f->loop, n_accepted == k), 0, 3 * SECOND_MS);
		}
		s->n_left = 2;
		test_wait(s->f->loop, has_left(s));
		assert_true(has_companion);
		teardown(state);
		schema_clear(&channel_conf_schema, &conf);
		free(keys);
	}
}

/* ---- no channel fails in silence */

#define TWILIO_STATUS(prefix, status)                                                              \
	HTTP(200, "{\"sid\":\"" prefix "0123456789abcdef0123456789abcdef\",\"status\":\"" status   \
		  "\"}")
#define SUPERGROUP HTTP(400, "{\"parameters\":{\"migrate_to_chat_id\":-1004001}}")

static const struct channel_sample pushover = {.type = "pushover",
	.url_key = "webhook",
	.keys = "\"format\":\"pushover\",\"body\":{\"token\":\"t\",\"user\":\"u\"}"};

// clang-format off
static const struct failure {
	const char *type; /* NULL: all */
	const char *response;
	int64_t within_ms;
	const char *english, *japanese; /* parts of the report */
	int requests; /* within four minutes of the report; 0: any number */
} failures[] = {
	/* accepted, but not delivered; the other providers do not say so */
	{"pushover", HTTP(200, "{\"info\":\"no active devices to send to\",\"status\":1}"), 0, "no active device", "有効な端末", 1},
	{"sms", TWILIO_STATUS("SM", "undelivered"), 0, "undelivered", NULL, 2},
	{"phone", TWILIO_STATUS("CA", "completed"), 20 * SECOND_MS, "callback_url", "証明書", 2 * 6},
	/* rejected */
	{NULL, HTTP(401, "{}"), 0, "401", NULL, 0},
	{"pushover", HTTP(400, "{\"status\":0,\"user\":\"invalid\",\"errors\":[\"user key is invalid\"]}"), 0, "'user'", "「user」", 1},
	{"pushover", HTTP(400, "{\"status\":0,\"message\":\"cannot be blank\"}"), 6 * MINUTE_MS, "'message'", "「message」", 1},
	/* moved */
	{NULL, MOVED302, 6 * MINUTE_MS, "302", NULL, 0},
	{"telegram", SUPERGROUP, 0, "-1004001", NULL, 0},
	/* rate limited */
	{NULL, HTTP(429, "{}"), 7 * MINUTE_MS, "429", NULL, 0},
	{"pushover", HTTP(429, "{\"status\":0}"), 0, "monthly", "月間", 1},
	{"ntfy", HTTP(429, "daily message quota reached"), 0, "daily", "1日", 0},
};
// clang-format on

static char reported[CHANNEL_WHY_SIZE];

static void on_trouble(void *arg UNUSED, const char *channel UNUSED, const char *why)
{
	snprintf(reported, sizeof(reported), "%s", why ? why : "");
}

/* Makes T the only channel of S, at PATH of the mock. The caller clears CONF after the teardown. */
static void configure(struct stage *s, const struct channel_sample *t, const char *path,
	struct channel_conf *conf)
{
	char *keys = strcmp(t->type, "lineworks") == 0 ? with_private_key(t->keys)
						       : mem_strdup(t->keys),
	     *all = mem_printf("\"%s\":\"http://localhost:%d%s\",%s", t->url_key, s->receiver.port,
		     path, keys);
	assert_int_equal(channel_decode(all, conf, &(struct problems){0}), 0);
	notify_set_times(s->notify, &outbox_times_standard);
	notify_configure(s->notify, conf, 1);
	notify_on_trouble(s->notify, on_trouble, NULL);
	reported[0] = '\0';
	free(all);
	free(keys);
}

static void check_failure(const struct channel_sample *t, const struct failure *f)
{
	struct channel_conf conf = {0};
	void *state;
	if (f->type && strcmp(f->type, t->type) != 0)
		return;
	assert_int_equal(setup(&state), 0);
	struct stage *s = state;
	s->receiver.script = (const char *const[]){f->response, NULL};
	configure(s, t, "/h", &conf);
	open_alert(s, 1, "shop");
	test_advance(s->f->loop, f->within_ms + 3 * SECOND_MS);
	char *japanese = facts_japanese_term(reported);
	if (!strstr(reported, f->english) ||
		(f->japanese && !(japanese && strstr(japanese, f->japanese))))
		fail_msg("%s reports \"%s\" after %s", t->type, reported, f->response);
	free(japanese);
	if (f->requests > 0) {
		test_advance(s->f->loop, 4 * MINUTE_MS);
		assert_int_equal(s->receiver.n, f->requests);
	}
	assert_false(has_sent(s));
	for (int i = 0; i < s->receiver.n; i++)
		assert_memory_equal(s->receiver.request[i].path, s->receiver.request[0].path, 2);
	teardown(&state);
	schema_clear(&channel_conf_schema, &conf);
}

/* Email has no such responses; email_account_test.c has its reports. */
static void every_failure_of_a_channel_for_people_is_reported(void **state UNUSED)
{
	for (const struct failure *f = failures; f < failures + ARRAY_LEN(failures); f++) {
		check_failure(&pushover, f);
		for (const struct channel_type *const *type = channel_types; *type; type++)
			if ((*type)->for_people && channel_sample_of(*type)->url_key)
				check_failure(channel_sample_of(*type), f);
	}
}

static void check_retry_after_filter(const struct channel_sample *t)
{
	static const char *const pages[] = {HTTP(400, "<html>"), HTTP(403, "<html>"),
		HTTP(404, "<html>"), HTTP(429, "<html>"),
		HTTP(403, "{\"status\":403,\"message\":\"Forbidden\"}")};
	void *state;
	assert_int_equal(setup(&state), 0);
	for (size_t i = 0; t->url_key && i < ARRAY_LEN(pages); i++) {
		struct delivery_result r =
			result_of(state, t, &(struct refusal){.response = pages[i]});
		if (r.pause_ms > 0 || (r.outcome != ACCOUNT && r.outcome != RETRIED &&
					      r.outcome != DELIVERY_BUSY))
			fail_msg("%s does not retry soon after %s", t->type, pages[i]);
	}
	teardown(&state);
}

static void the_page_of_a_filter_pauses_no_channel(void **state UNUSED)
{
	check_retry_after_filter(&pushover);
	for (const struct channel_type *const *type = channel_types; *type; type++)
		check_retry_after_filter(channel_sample_of(*type));
}

static void telegram_follows_a_new_id(void **state)
{
	struct stage *s = *state;
	struct lone_channel c;
	SCRIPT(s, SUPERGROUP, OK200);
	lone_open(&c, s, "api_url", "\"telegram\":\"1:a\",\"to\":\"-1\"");
	for (int i = 1; i <= 2; i++) {
		lone_start(&c, "a", OPENED);
		if (i == 2)
			lone_close(&c);
		test_advance_until(s->f->loop, c.ended);
		assert_int_equal(c.result.outcome, DELIVERY_DONE);
		assert_int_equal(s->receiver.n, i + 1);
		assert_non_null(strstr(s->receiver.request[i].body, "\"chat_id\":\"-1004001\""));
	}
}

static void on_tried(void *outcome, const struct trial_result *result)
{
	*(const char **)outcome = result->problem ? "fails" : result->warning ? "warns" : "passes";
}

/* The relevant part of a response of Apprise API 1.3.3. */
#define APPRISE_FAILS(services)                                                                    \
	HTTP(424, "{\"details\": [[\"INFO\", \"\", \"Notifying " #services                         \
		  " service(s) with threads.\"]]}")

static void apprise_goes_on_after_one_retry(void **state)
{
	static const struct {
		const char *path, *response;
		int requests, left; /* of two messages, after a minute */
		bool is_reported;
		const char *test;
	} rows[] = {
		{"/notify/key", APPRISE_FAILS(2), 4, 1, true, "fails"},
		{"/notify/key", APPRISE_FAILS(1), 4, 2, false, "fails"},
		{"/notify/key", HTTP(424, ""), 4, 2, false, "fails"},
		{"/notify/key", HTTP(500, ""), 4, 2, false, "fails"},
		{"/notify/key", HTTP(204, ""), 2, 0, false, "warns"},
		{"/hook", APPRISE_FAILS(2), 4, 2, false, "fails"},
		{"/hook", HTTP(204, ""), 2, 0, false, "passes"},
	};
	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		struct channel_conf conf = {0};
		const char *test = NULL;
		assert_int_equal(setup(state), 0);
		struct stage *s = *state;
		s->receiver.script = (const char *const[]){rows[i].response, NULL};
		configure(s, channel_sample_of(&webhook_channel), rows[i].path, &conf);
		send_one(s, 1, 1);
		send_one(s, 1, 2);
		test_advance(s->f->loop, MINUTE_MS);
		assert_int_equal(s->receiver.n, rows[i].requests);
		assert_int_equal(s->notify->counts.pending, rows[i].left);
		assert_int_equal(reported[0] != '\0', rows[i].is_reported);
		assert_true(notify_try(s->notify, "c", false, on_tried, &test));
		test_advance_until(s->f->loop, test);
		assert_string_equal(test, rows[i].test);
		teardown(state);
		schema_clear(&channel_conf_schema, &conf);
	}
}

static void close_alert(struct stage *s, int alert, int number)
{
	json_t *body = make_body(alert, number);
	json_object_set_new(body, "type", json_string("alert.closed"));
	json_object_set_new(json_object_get(body, "data"), "state", json_string("closed"));
	post(s, alert, number, "down", body);
	release(s, number);
	json_decref(body);
}

static void only_a_retry_after_424_requests_the_log_of_apprise(void **state)
{
	static const struct {
		const char *path, *response, *keys;
		bool is_requested;
	} rows[] = {
		{"/notify/key", HTTP(424, ""), "\"headers\":{\"X-Team\":\"ops\"}", true},
		{"/notify/key", HTTP(424, ""), "\"headers\":{\"x-apprise-log-level\":\"debug\"}",
			false},
		{"/notify/key", HTTP(500, ""), "\"headers\":{}", false},
		{"/hook", HTTP(424, ""), "\"headers\":{}", false},
	};
	static const char line[] = "X-Apprise-Log-Level: info\r\n";
	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		const struct channel_sample apprise = {
			.type = "webhook", .url_key = "webhook", .keys = rows[i].keys};
		struct channel_conf conf = {0};
		assert_int_equal(setup(state), 0);
		struct stage *s = *state;
		s->receiver.script = (const char *const[]){rows[i].response, NULL};
		configure(s, &apprise, rows[i].path, &conf);
		send_one(s, 1, 1);
		test_advance_until(s->f->loop, s->receiver.n >= 2);
		assert_null(strstr(s->receiver.request[0].head, line));
		assert_int_equal(
			strstr(s->receiver.request[1].head, line) != NULL, rows[i].is_requested);
		teardown(state);
		schema_clear(&channel_conf_schema, &conf);
	}
}

static void a_single_apprise_service_loses_no_message(void **state)
{
	static const char *const digests[] = {"\"digest\":\"0s\"", "\"digest\":\"30s\""};
	for (size_t i = 0; i < ARRAY_LEN(digests); i++) {
		const struct channel_sample apprise = {
			.type = "webhook", .url_key = "webhook", .keys = digests[i]};
		struct channel_conf conf = {0};
		assert_int_equal(setup(state), 0);
		struct stage *s = *state;
		SCRIPT(s, HTTP(424, ""));
		configure(s, &apprise, "/notify/key", &conf);
		for (int alert = 1; alert <= 3; alert++)
			open_alert(s, alert, "shop");
		test_advance(s->f->loop, 10 * MINUTE_MS);
		assert_int_equal(s->notify->counts.pending, 3);
		assert_non_null(strstr(reported, "tag"));
		close_alert(s, 2, 4);
		test_advance(s->f->loop, MINUTE_MS);
		SCRIPT(s, OK200);
		test_advance(s->f->loop, 2 * MINUTE_MS);
		assert_int_equal(s->notify->counts.dead, 0);
		assert_int_equal(s->notify->counts.sent, 4);
		assert_string_equal(reported, "");
		teardown(state);
		schema_clear(&channel_conf_schema, &conf);
	}
}

static void apprise_loses_no_open_alert(void **state)
{
	static const char *const digests[] = {"\"digest\":\"0s\"", "\"digest\":\"30s\""};
	for (size_t i = 0; i < ARRAY_LEN(digests); i++) {
		const struct channel_sample apprise = {
			.type = "webhook", .url_key = "webhook", .keys = digests[i]};
		struct channel_conf conf = {0};
		assert_int_equal(setup(state), 0);
		struct stage *s = *state;
		SCRIPT(s, APPRISE_FAILS(2));
		configure(s, &apprise, "/notify/key", &conf);
		for (int alert = 1; alert <= 3; alert++)
			open_alert(s, alert, "shop");
		test_advance(s->f->loop, 10 * MINUTE_MS);
		assert_int_equal(s->notify->counts.pending, 3);
		assert_in_range(s->receiver.n, 4, 3 * 4);
		int before = s->receiver.n;
		close_alert(s, 2, 4);
		test_advance(s->f->loop, MINUTE_MS);
		assert_int_equal(s->receiver.n, before + 2);
		assert_int_equal(s->notify->counts.dead, 2);
		SCRIPT(s, OK200);
		test_advance(s->f->loop, 15 * MINUTE_MS);
		assert_int_equal(s->notify->counts.sent, 2);
		assert_string_equal(reported, "");
		teardown(state);
		schema_clear(&channel_conf_schema, &conf);
	}
}

static void a_passed_test_sends_what_waits(void **state)
{
	const struct {
		const struct channel_sample *channel;
		const char *response;
	} rows[] = {
		{&pushover, HTTP(429, "{\"status\":0}")},
		{&pushover,
			"HTTP/1.1 429 X\r\nRetry-After: 600\r\nContent-Length: 0\r\nConnection: close\r\n\r\n"},
		{channel_sample_of(&webhook_channel), HTTP(424, "")},
	};
	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		struct channel_conf conf = {0};
		const char *test = NULL;
		assert_int_equal(setup(state), 0);
		struct stage *s = *state;
		s->receiver.script = (const char *const[]){rows[i].response, NULL};
		configure(s, rows[i].channel, "/notify/key", &conf);
		open_alert(s, 1, "shop");
		test_advance(s->f->loop, MINUTE_MS);
		SCRIPT(s, OK200);
		assert_true(notify_try(s->notify, "c", false, on_tried, &test));
		test_advance_until(s->f->loop, test);
		test_advance(s->f->loop, 3 * SECOND_MS);
		assert_int_equal(s->notify->counts.sent, 1);
		assert_false(notify_has_trouble(s->notify, "c"));
		teardown(state);
		schema_clear(&channel_conf_schema, &conf);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(
			only_a_refused_message_is_given_up, setup, teardown),
		cmocka_unit_test(an_unknown_refusal_is_retried),
		cmocka_unit_test(a_message_that_is_always_refused_delays_no_other),
		cmocka_unit_test(every_failure_of_a_channel_for_people_is_reported),
		cmocka_unit_test(the_page_of_a_filter_pauses_no_channel),
		cmocka_unit_test_setup_teardown(telegram_follows_a_new_id, setup, teardown),
		cmocka_unit_test(apprise_goes_on_after_one_retry),
		cmocka_unit_test(only_a_retry_after_424_requests_the_log_of_apprise),
		cmocka_unit_test(a_single_apprise_service_loses_no_message),
		cmocka_unit_test(apprise_loses_no_open_alert),
		cmocka_unit_test(a_passed_test_sends_what_waits),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
