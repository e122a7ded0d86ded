// SPDX-License-Identifier: MIT
/* The outbox and the webhook channel: signatures, retries, order, restarts, configuration. */
#include "tests/unit/notify_kit.h"
#include "coordinator/notify/deferred.h"
#include "tests/unit/virtual_time.h"

#include <curl/curl.h>

/* ---- tests: pure parts */

static void signatures_match_the_standard(void **state)
{
	struct signing_keys keys;
	const char *why;
	(void)state;
	/* The vector of the Standard Webhooks libraries. */
	assert_int_equal(signing_keys_parse(SECRET, &keys, &why), 0);
	char *one = signature_make(
		&keys, "msg_p5jXN8AQM9LWM0D4loKWxJek", 1614265330, "{\"test\": 2432232314}");
	assert_string_equal(one, "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=");
	/* Two keys while one is rotated. */
	assert_int_equal(signing_keys_parse(SECRET "\n" SECRET "\n", &keys, &why), 0);
	char *two = signature_make(
		&keys, "msg_p5jXN8AQM9LWM0D4loKWxJek", 1614265330, "{\"test\": 2432232314}");
	assert_string_equal(two, "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE= "
				 "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=");
	free(one);
	free(two);
	signing_keys_clear(&keys);
}

#define B64_24 "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"
#define B64_63 B64_24 B64_24 "AAAAAAAAAAAAAAAAAAAA"

static void secrets_are_checked(void **state)
{
	static const struct {
		const char *text;
		int n; /* keys; 0: refused */
		int size;
	} cases[] = {
		{"whsec_" B64_24, 1, 24},
		{"  whsec_" B64_24 " \n", 1, 24},
		{"whsec_AA+AAAAAAAAAAAAAAAAAAAAAAAAAAAA=", 0, 0}, /* 23 */
		{"whsec_AA+AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA==", 1, 25},
		{"whsec_" B64_63, 1, 63},
		{"whsec_" B64_63 "AA==", 1, 64},
		{"whsec_" B64_63 "AAA=", 0, 0}, /* 65 */
		{"whsec_" B64_24 " whsec_" B64_24 " whsec_" B64_24 " whsec_" B64_24, 4, 24},
		{"whsec_" B64_24 " whsec_" B64_24 " whsec_" B64_24 " whsec_" B64_24
		 " whsec_" B64_24,
			0, 0},
		{"", 0, 0},
		{"whsec_", 0, 0},
		{B64_24, 0, 0},
		{"WHSEC_" B64_24, 0, 0},
		{"whsec_" B64_24 " x", 0, 0},
		{"whsec_AA+AAAAAAAAAAAAAAAAAAAAAAAAAAAA!", 0, 0},
		{"whsec_" B64_24 "A", 0, 0},
	};
	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct signing_keys keys;
		const char *why;
		int rc = signing_keys_parse(cases[i].text, &keys, &why);
		if (rc != (cases[i].n ? 0 : -1) || (int)keys.n != cases[i].n)
			fail_msg("'%s': %d, %d keys", cases[i].text, rc, (int)keys.n);
		if (cases[i].n)
			assert_int_equal(keys.key[0].size_bytes, cases[i].size);
	}
}

static void attempts_are_judged(void **state)
{
	static const struct {
		CURLcode code;
		long status;
		int64_t retry_after_s;
		enum delivery_outcome outcome;
		int64_t pause_ms;
		const char *error;
	} cases[] = {
		{CURLE_OK, 200, 0, DELIVERY_DONE, 0, ""},
		{CURLE_OK, 204, 0, DELIVERY_DONE, 0, ""},
		{CURLE_OK, 299, 0, DELIVERY_DONE, 0, ""},
		{CURLE_OK, 300, 0, DELIVERY_FAILED, 0,
			"HTTP status 300: redirects are not followed"},
		{CURLE_OK, 308, 0, DELIVERY_FAILED, 0,
			"HTTP status 308: redirects are not followed"},
		{CURLE_OK, 400, 0, DELIVERY_FAILED, 0, "HTTP status 400"},
		{CURLE_OK, 409, 7, DELIVERY_FAILED, 0, "HTTP status 409"},
		{CURLE_OK, 410, 7, DELIVERY_GONE, 0, "HTTP status 410: the receiver is gone"},
		{CURLE_OK, 429, 0, DELIVERY_BUSY, 0, "HTTP status 429"},
		{CURLE_OK, 429, 7, DELIVERY_BUSY, 7000, "HTTP status 429"},
		{CURLE_OK, 500, 7, DELIVERY_FAILED, 0, "HTTP status 500"},
		{CURLE_OK, 501, 7, DELIVERY_FAILED, 0, "HTTP status 501"},
		{CURLE_OK, 502, 7, DELIVERY_BUSY, 7000, "HTTP status 502"},
		{CURLE_OK, 503, 3601, DELIVERY_BUSY, 3600000, "HTTP status 503"},
		{CURLE_OK, 503, 0, DELIVERY_FAILED, 0, "HTTP status 503"},
		{CURLE_OK, 504, 7, DELIVERY_BUSY, 7000, "HTTP status 504"},
		{CURLE_OK, 505, 7, DELIVERY_FAILED, 0, "HTTP status 505"},
		{CURLE_OK, 199, 0, DELIVERY_FAILED, 0, "HTTP status 199"},
		{CURLE_OK, 0, 0, DELIVERY_FAILED, 0, "HTTP status 0"},
		{CURLE_OPERATION_TIMEDOUT, 0, 0, DELIVERY_FAILED, 0, "Timeout was reached"},
		{CURLE_OPERATION_TIMEDOUT, 200, 0, DELIVERY_FAILED, 0, "Timeout was reached"},
	};
	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct delivery_result r = {0};
		const struct post_response answer = {.code = cases[i].code,
			.status = cases[i].status,
			.retry_after_s = cases[i].retry_after_s};
		webhook_classify(&answer, &r);
		assert_int_equal(r.outcome, cases[i].outcome);
		assert_int_equal(r.pause_ms, cases[i].pause_ms);
		assert_string_equal(r.error, cases[i].error);
	}
}

static void channels_are_checked(void **state)
{
	static const struct {
		const char *json;
		const char *path; /* NULL: fine */
		const char *says;
	} cases[] = {
		{"{\"name\":\"ops\",\"webhook\":\"https://example.com/x?y=1\"}", NULL, NULL},
		{"{\"name\":\"ops\",\"webhook\":\"http://[::1]:80/\",\"secret\":\"" SECRET
		 "\",\"kinds\":[\"down\",\"coordinator\"],\"timeout\":\"5s\"}",
			NULL, NULL},
		{"{\"webhook\":\"https://example.com/\"}", "name", "required"},
		{"{\"name\":\"ops\"}", "", "required"},
		{"{\"name\":\"o ps\",\"webhook\":\"https://example.com/\"}", "name", "letters"},
		{"{\"name\":\"o\\r\\nx: y\",\"webhook\":\"https://example.com/\"}", "name",
			"letters"},
		{"{\"name\":\"ops\",\"webhook\":\"ftp://TOKEN.example.com/\"}", "webhook", "http"},
		{"{\"name\":\"ops\",\"webhook\":\"example.com/TOKEN\"}", "webhook", "http"},
		{"{\"name\":\"ops\",\"webhook\":\"https:///TOKEN\"}", "webhook", "http"},
		{"{\"name\":\"ops\",\"webhook\":\"https://a/\",\"secret\":\"TOKEN\"}", "secret",
			"whsec_"},
		{"{\"name\":\"ops\",\"webhook\":\"https://a/\",\"secret\":\"" SECRET
		 "\",\"secret_file\":\"/x\"}",
			"secret_file", "one of the two"},
		{"{\"name\":\"ops\",\"webhook\":\"https://a/\",\"secret_file\":\"/nonexistent/x\"}",
			"secret_file", "No such file"},
		{"{\"name\":\"ops\",\"webhook\":\"https://a/\",\"secret_file\":\"/etc/passwd\"}",
			"secret_file", "chmod 600"},
		{"{\"name\":\"ops\",\"webhook\":\"https://a/\",\"secret_file\":\"/dev/null\"}",
			"secret_file", "regular file"},
		{"{\"name\":\"ops\",\"webhook\":\"https://a/\",\"kinds\":[\"down\",\"dwon\"]}",
			"kinds", "undetermined"},
		{"{\"name\":\"ops\",\"webhook\":\"https://a/\",\"mass_flips\":\"grouped\"}", NULL,
			NULL},
		{"{\"name\":\"ops\",\"webhook\":\"https://a/\",\"mass_flips\":\"bundled\"}",
			"mass_flips", "each or grouped"},
		{"{\"name\":\"ops\",\"webhook\":\"https://a/\",\"timeout\":\"2m\"}", "timeout",
			"1s to 1m"},
	};
	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct problems problems = {.n = 0};
		struct channel_conf conf;
		json_t *in = json_loads(cases[i].json, 0, NULL);
		assert_non_null(in);
		int rc = schema_decode(&channel_conf_schema, SCHEMA_STRICT, in, &conf, &problems);
		if (rc != (cases[i].path ? -1 : 0))
			fail_msg("%s: %d %s", cases[i].json, rc, problems.item[0].message);
		if (cases[i].path) {
			assert_string_equal(problems.item[0].path, cases[i].path);
			if (!strstr(problems.item[0].message, cases[i].says))
				fail_msg("%s: %s", cases[i].json, problems.item[0].message);
			assert_null(strstr(problems.item[0].message, "TOKEN"));
		} else if (i == 0) {
			assert_int_equal(conf.timeout_ms, 15000);
			assert_int_equal(conf.mass_flips, MASS_FLIPS_EACH);
		}
		schema_clear(&channel_conf_schema, &conf);
		json_decref(in);
	}
}

/* ---- tests: deliveries */

/* What `openssl dgst` makes of it, as an independent witness. */
static void openssl_signature(const struct received *q, char out[128])
{
	char command[1024], path[] = "/tmp/qsign.XXXXXX";
	int fd = mkstemp(path);
	assert_int_not_equal(fd, -1);
	char *content = mem_printf("%s.%lld.%s", q->id, q->timestamp, q->body);
	assert_int_equal(write(fd, content, strlen(content)), strlen(content));
	close(fd);
	free(content);
	snprintf(command, sizeof(command),
		"key=$(printf %%s '%s' | base64 -d | od -An -tx1 | tr -d ' \\n'); "
		"openssl dgst -sha256 -mac HMAC -macopt hexkey:$key -binary '%s' | base64",
		SECRET_BASE64, path);
	FILE *p = popen(command, "r");
	assert_non_null(p);
	assert_non_null(fgets(out, 128, p));
	out[strcspn(out, "\n")] = '\0';
	pclose(p);
	unlink(path);
}

static void a_message_arrives_signed(void **state)
{
	struct stage *s = *state;
	char id_text[ID_TEXT_SIZE], key[64], signature[128];
	struct id id = id_of(1);
	SCRIPT(s, OK200);
	send_one(s, 1, 7);
	fixture_wait(s->f, has_ended, s);
	const struct received *q = &s->receiver.request[0];
	snprintf(key, sizeof(key), "%s_7_chat", id_format(&id, id_text));
	assert_int_equal(s->receiver.n, 1);
	assert_string_equal(q->path, "/hook/TOKEN0");
	assert_string_equal(q->id, key);
	assert_string_equal(q->type, "application/json");
	assert_in_range(q->timestamp, clock_wall_ms() / 1000 - 60, clock_wall_ms() / 1000 + 1);
	assert_int_equal(strncmp(q->signature, "v1,", 3), 0);
	openssl_signature(q, signature);
	assert_string_equal(q->signature + 3, signature);
	assert_arrived(s, "7 ");
	assert_counts(s, 0, 1, 0, 0);
	assert_int_equal(stored_pending(s), 0);
}

static void a_failure_is_tried_again_with_the_same_key(void **state)
{
	struct stage *s = *state;
	SCRIPT(s, ERROR500, ERROR500, OK200);
	send_one(s, 1, 1);
	fixture_wait(s->f, has_ended, s);
	assert_arrived(s, "1 1 1 ");
	assert_string_equal(s->receiver.request[0].id, s->receiver.request[2].id);
	assert_counts(s, 0, 1, 2, 0);
	assert_int_equal(stored_pending(s), 0);
}

static void what_nobody_takes_in_time_is_a_dead_letter(void **state)
{
	struct stage *s = *state;
	notify_set_times(s->notify, &hasty);
	SCRIPT(s, ERROR500);
	send_one(s, 1, 1);
	fixture_wait(s->f, has_ended, s);
	assert_counts(s, 0, 0, s->receiver.n, 1);
	assert_true(s->receiver.n > 1);
	assert_one_dead(s, "HTTP status 500");
}

/* What went wrong before it was told, as the operator's events have it. */
static char told[CHANNEL_WHY_SIZE + 32];
static void on_trouble(void *arg UNUSED, const char *channel, const char *why)
{
	snprintf(told, sizeof(told), "%s: %s", channel, why ? why : "well");
}

static void gone_stops_the_channel(void **state)
{
	struct stage *s = *state;
	notify_on_trouble(s->notify, on_trouble, NULL);
	SCRIPT(s, GONE410, OK200);
	send_one(s, 1, 1);
	fixture_wait(s->f, has_failed, s);
	send_one(s, 2, 2);
	assert_counts(s, 2, 0, 1, 0);
	assert_string_equal(told, "chat: HTTP status 410: the receiver is gone");
	struct channel_facts facts = find_trouble(s);
	assert_true(facts.stopped);
	assert_int_equal(facts.pending, 2);
	assert_string_equal(facts.trouble, "HTTP status 410: the receiver is gone");
	notify_configure(s->notify, s->channel, 1); /* as the operator does */
	fixture_wait(s->f, has_ended, s);
	assert_counts(s, 0, 2, 1, 0);
	assert_string_equal(told, "chat: well");
	assert_null(find_trouble(s).name);
}

#define MOVED_TO(url)                                                                              \
	"HTTP/1.1 302 Found\r\nLocation: " url "\r\nContent-Length: 0\r\nConnection: close\r\n\r\n"

static void apps_script_redirects_after_the_delivery(void **state)
{
	struct stage *s = *state;
	SCRIPT(s, MOVED_TO("https://script.googleusercontent.com.example/macros/echo"),
		MOVED_TO("https://script.googleusercontent.com/macros/echo?lib=a"), OK200);
	send_one(s, 1, 1);
	fixture_wait(s->f, has_ended, s);
	assert_counts(s, 0, 1, 1, 0);
}

static void a_redirect_is_a_failure(void **state)
{
	struct stage *s = *state;
	SCRIPT(s, MOVED302, MOVED302, OK200);
	send_one(s, 1, 1);
	fixture_wait(s->f, has_failed, s);
	assert_string_equal(find_trouble(s).trouble, "HTTP status 302: redirects are not followed");
	fixture_wait(s->f, has_ended, s);
	assert_counts(s, 0, 1, 2, 0);
	for (int i = 0; i < s->receiver.n; i++)
		assert_string_equal(s->receiver.request[i].path, "/hook/TOKEN0");
}

static void silence_ends_with_the_timeout(void **state)
{
	struct stage *s = *state;
	s->channel[0].timeout_ms = 1000;
	SCRIPT(s, SILENCE, OK200);
	send_one(s, 1, 1);
	fixture_wait(s->f, has_failed, s);
	assert_non_null(strstr(find_trouble(s).trouble, "within the channel's 'timeout'"));
	fixture_wait(s->f, has_ended, s);
	assert_arrived(s, "1 1 ");
	int64_t waited = s->receiver.request[1].at_ms - s->receiver.request[0].at_ms;
	assert_true(waited >= 990 && waited < 5800);
	assert_counts(s, 0, 1, 1, 0);
}

/* The whole channel waits, and it is no failed attempt. */
static void a_receiver_that_asks_for_a_pause_gets_it(void **state)
{
	struct stage *s = *state;
	SCRIPT(s, BUSY429, BUSY503, OK200);
	send_one(s, 1, 1);
	wait_answers(s, 1);
	send_one(s, 2, 2);
	fixture_wait(s->f, has_ended, s);
	assert_int_equal(s->receiver.n, 4);
	for (int i = 1; i < 3; i++)
		assert_int_equal(
			s->receiver.request[i].at_ms - s->receiver.request[i - 1].at_ms, 1000);
	assert_counts(s, 0, 2, 0, 0);
	assert_null(find_trouble(s).name);
}

static void a_flood_of_an_answer_is_cut_off(void **state)
{
	struct stage *s = *state;
	SCRIPT(s, FLOOD);
	send_one(s, 1, 1);
	fixture_wait(s->f, has_ended, s);
	assert_counts(s, 0, 1, 0, 0);
}

static void nobody_there_is_a_failure_without_secrets(void **state)
{
	struct stage *s = *state;
	snprintf(s->url[0], sizeof(s->url[0]), "http://127.0.0.1:1/TOKEN");
	notify_set_times(s->notify, &hasty);
	send_one(s, 1, 1);
	fixture_wait(s->f, has_failed, s);
	assert_string_equal(find_trouble(s).trouble, curl_easy_strerror(CURLE_COULDNT_CONNECT));
	fixture_wait(s->f, has_ended, s);
	assert_one_dead(s, curl_easy_strerror(CURLE_COULDNT_CONNECT));
}

/* The first message of alert 1 fails: that of alert 2 need not wait for it, and wakes it. */
static void order_is_kept_per_alert_only(void **state)
{
	struct stage *s = *state;
	notify_set_times(s->notify, &idle);
	SCRIPT(s, ERROR500, OK200);
	send_one(s, 1, 1);
	send_one(s, 1, 2);
	fixture_wait(s->f, has_failed, s);
	send_one(s, 1, 3);
	assert_int_equal(s->receiver.n, 1);
	send_one(s, 2, 4);
	fixture_wait(s->f, has_ended, s);
	assert_arrived(s, "1 4 1 2 3 ");
}

/* The receiver answers 500 to alert 1 alone: no other has to wait for that, and it is not tried each
 * time that another was taken. */
static void a_message_that_alone_is_not_taken_waits_by_itself(void **state)
{
	struct stage *s = *state;
	notify_set_times(s->notify, &idle);
	SCRIPT(s, ERROR500, OK200, ERROR500, OK200);
	send_one(s, 1, 1);
	fixture_wait(s->f, has_failed, s);
	send_one(s, 2, 2);
	wait_requests(s, 3);
	for (int i = 3; i <= 6; i++)
		send_one(s, i, i);
	s->n_left = 1;
	fixture_wait(s->f, has_left, s);
	assert_arrived(s, "1 2 1 3 4 5 6 ");
	assert_counts(s, 1, 5, 2, 0);
}

static void nothing_leaves_before_its_release(void **state)
{
	struct stage *s = *state;
	SCRIPT(s, OK200);
	add(s, 1, 1, "down");
	send_one(s, 2, 2);
	wait_requests(s, 1);
	assert_arrived(s, "2 ");
	add(s, 1, 3, "down");
	release(s, 3); /* out of turn: waits for 1 */
	send_one(s, 2, 4);
	wait_requests(s, 2);
	assert_arrived(s, "2 4 ");
	release(s, 1);
	fixture_wait(s->f, has_ended, s);
	assert_arrived(s, "2 4 1 3 ");
	send_one(s, 1, 5);
	add(s, 1, 6, "down"); /* comes up after 5, but is not released */
	wait_requests(s, 5);
	send_one(s, 2, 7);
	wait_requests(s, 6);
	send_one(s, 2, 8);
	wait_requests(s, 7);
	assert_arrived(s, "2 4 1 3 5 7 8 ");
}

static void at_most_four_at_once_per_channel(void **state)
{
	struct stage *s = *state;
	s->channel[0].timeout_ms = 400;
	SCRIPT(s, SILENCE, SILENCE, SILENCE, SILENCE, OK200);
	for (int i = 1; i <= 12; i++)
		send_one(s, i, i);
	wait_requests(s, 4);
	assert_counts(s, 12, 0, 0, 0);
	fixture_wait(s->f, has_ended, s);
	assert_counts(s, 0, 12, 4, 0);
	assert_int_equal(s->receiver.most_open, 4);
}

static void a_broken_store_holds_no_alert_back(void **state)
{
	struct stage *s = *state;
	SCRIPT(s, OK200);
	store_inject_fault(s->f->store, QUEUE_STATE, FAULT_LASTING);
	send_one(s, 1, 1);
	fixture_wait(s->f, has_ended, s);
	assert_arrived(s, "1 ");
	fixture_wait_count(s->f, &s->f->health_bad[0], 1); /* it may be sent before */
	store_inject_fault(s->f->store, QUEUE_STATE, 0);
	fixture_wait_count(s->f, &s->f->health_good[0], 1);
	assert_int_equal(stored_pending(s), 0); /* and the store knows it, in the end */
}

/* ---- tests: restarts and configuration */

static void pending_messages_survive_a_restart(void **state)
{
	struct stage *s = *state;
	SCRIPT(s, ERROR500, OK200);
	notify_set_times(s->notify, &idle);
	send_one(s, 1, 1);
	fixture_wait(s->f, has_failed, s);
	add(s, 1, 2, "down"); /* committed, never released: the coordinator died in between */
	assert_int_equal(stored_pending(s), 2);
	assert_counts(s, 2, 0, 1, 0);
	restart(s);
	assert_counts(s, 2, 0, 0, 0);
	fixture_wait(s->f, has_ended, s);
	assert_arrived(s, "1 1 2 ");
	assert_string_equal(s->receiver.request[0].id, s->receiver.request[1].id);
	assert_int_equal(stored_pending(s), 0);
	restart(s);
	assert_counts(s, 0, 0, 0, 0);
}

/* Be it that the coordinator was away for a year, or that the clock jumped. */
static void an_old_message_is_tried_after_a_start(void **state)
{
	struct stage *s = *state;
	SCRIPT(s, OK200);
	struct store_message m = {.sequence = 1,
		.channel = "chat",
		.key = "1.chat",
		.body = "{\"data\":{\"sequence\":1}}",
		.created_wall_ms = clock_wall_ms() - 365 * DAY_MS,
		.waits_since_wall_ms = clock_wall_ms() - 365 * DAY_MS};
	struct store_batch *b = store_batch_new(s->f->store);
	store_add_message(b, &m);
	assert_int_equal(fixture_commit(s->f, b, STORE_OR_FAIL), STORE_OK);
	restart(s);
	fixture_wait(s->f, has_ended, s);
	assert_arrived(s, "1 ");
}

/* What was on its way at a crash may have arrived: it comes again, and says so. The rest comes once. */
static void a_transfer_that_was_cut_off_goes_out_again(void **state)
{
	struct stage *s = *state;
	SCRIPT(s, SILENCE, OK200);
	send_one(s, 1, 1);
	wait_requests(s, 1);
	send_one(s, 1, 2);
	assert_int_equal(stored_pending(s), 2);
	restart(s);
	fixture_wait(s->f, has_ended, s);
	assert_arrived(s, "1 1 2 ");
	assert_string_equal(s->receiver.request[0].id, s->receiver.request[1].id);
	for (int i = 0; i < 3; i++)
		assert_int_equal(
			strstr(s->receiver.request[i].body, "\"repeated\":true") != NULL, i == 1);
	assert_counts(s, 0, 2, 0, 0);
}

/* The end of the program comes while the store commits that a message is being sent. The sanitizer sees what is left. */
static void an_end_during_a_claim_leaves_no_memory_behind(void **state)
{
	struct stage *s = *state;
	send_one(s, 1, 1);
	while (!s->notify->claims) {
		loop_defer(s->f->loop, (void (*)(void *))loop_stop, s->f->loop);
		loop_run(s->f->loop);
	}
	assert_int_equal(s->receiver.n, 0);
}

/* A message that failed is nobody's any more: after a crash it comes as if for the first time. */
static void what_had_failed_before_a_crash_is_no_repetition(void **state)
{
	struct stage *s = *state;
	notify_set_times(s->notify, &idle);
	SCRIPT(s, ERROR500, OK200);
	send_one(s, 1, 1);
	fixture_wait(s->f, has_failed, s);
	assert_int_equal(stored_pending(s), 1);
	restart(s);
	fixture_wait(s->f, has_ended, s);
	assert_string_equal(s->receiver.request[0].id, s->receiver.request[1].id);
	assert_string_equal(s->receiver.request[0].body, s->receiver.request[1].body);
}

static void each_channel_gets_the_kinds_it_wants(void **state)
{
	struct stage *s = *state;
	static char slow[] = "slow", coordinator[] = NOTIFY_KIND_COORDINATOR;
	char *kinds[] = {slow, coordinator};
	s->channel[1].kinds.item = kinds;
	s->channel[1].kinds.n = 2;
	notify_configure(s->notify, s->channel, 2);
	SCRIPT(s, OK200);
	send_one(s, 1, 1);
	fixture_wait(s->f, has_ended, s);
	assert_int_equal(s->receiver.n, 1);
	add(s, 1, 2, "slow");
	release(s, 2);
	fixture_wait(s->f, has_ended, s);
	assert_int_equal(s->receiver.n, 3);
	assert_string_not_equal(s->receiver.request[1].id, s->receiver.request[2].id);
	assert_string_not_equal(s->receiver.request[1].path, s->receiver.request[2].path);
	for (int i = 1; i < 3; i++) /* the second channel has no secret */
		assert_int_equal(s->receiver.request[i].signature[0] == '\0',
			strcmp(s->receiver.request[i].path, "/hook/TOKEN1") == 0);
}

static void assert_unconfigured(const struct stage *s, const char *name, int pending)
{
	struct channel_facts facts = find_trouble(s);
	assert_non_null(facts.name);
	assert_string_equal(facts.name, name);
	assert_non_null(strstr(facts.trouble, "no longer configured"));
	assert_null(facts.type);
	assert_int_equal(facts.pending, pending);
}

static void messages_of_a_removed_channel_wait_for_it(void **state)
{
	struct stage *s = *state;
	SCRIPT(s, ERROR500, OK200);
	notify_set_times(s->notify, &idle);
	send_one(s, 1, 1);
	fixture_wait(s->f, has_failed, s);
	notify_configure(s->notify, &s->channel[1], 1);
	assert_counts(s, 1, 0, 1, 0);
	assert_unconfigured(s, "chat", 1);
	s->n_channels = 0;
	restart(s);
	assert_unconfigured(s, "chat", 1);
	told[0] = '\0';
	notify_on_trouble(s->notify, on_trouble, NULL);
	assert_non_null(strstr(told, "chat: no longer configured"));
	notify_configure(s->notify, s->channel, 1);
	assert_null(find_trouble(s).name);
	fixture_wait(s->f, has_ended, s);
	assert_arrived(s, "1 1 ");
	assert_string_equal(s->receiver.request[0].id, s->receiver.request[1].id);
}

/* The operator notices the waiting messages after the new name has had some of the same alert. */
static void a_renamed_channel_sends_what_waited_for_its_old_name(void **state)
{
	static char old_name[] = "chat";
	struct stage *s = *state;
	char *names[] = {old_name};
	SCRIPT(s, ERROR500, ERROR500, ERROR500, OK200);
	notify_set_times(s->notify, &idle);
	send_one(s, 1, 1);
	send_one(s, 1, 2);
	send_one(s, 2, 3);
	wait_answers(s, 2);
	notify_configure(s->notify, &s->channel[1], 1);
	send_one(s, 1, 4);
	wait_answers(s, 3);
	assert_unconfigured(s, "chat", 3);
	s->channel[1].formerly = (struct strings){names, 1};
	notify_configure(s->notify, &s->channel[1], 1);
	fixture_wait(s->f, has_ended, s);
	assert_counts(s, 0, 4, 3, 0);
	assert_arrived(s, "1 3 4 3 1 2 4 ");
	assert_string_equal(s->receiver.request[0].id, s->receiver.request[4].id);
}

static void finish_sending(void *arg, enum store_error error)
{
	(void)error;
	loop_stop(arg);
}

/* The newest message is on its way when the older ones come to its channel. It fails, and then waits for them. */
static void older_messages_go_first_after_a_failure(void **state)
{
	static char old_name[] = "chat";
	struct stage *s = *state;
	char *names[] = {old_name};
	SCRIPT(s, ERROR500, ERROR500, OK200);
	notify_set_times(s->notify, &idle);
	send_one(s, 1, 1);
	fixture_wait(s->f, has_failed, s);
	send_one(s, 1, 2);
	notify_configure(s->notify, &s->channel[1], 1);
	send_one(s, 1, 3);
	store_submit(s->f->store, store_batch_new(s->f->store), STORE_EVENTUALLY, finish_sending,
		s->f->loop);
	loop_run(s->f->loop); /* number 3 is claimed now, and its request begins */
	s->channel[1].formerly = (struct strings){names, 1};
	notify_configure(s->notify, &s->channel[1], 1);
	notify_set_times(s->notify, &patient);
	fixture_wait(s->f, has_ended, s);
	assert_arrived(s, "1 3 1 2 3 ");
}

/* What the store has belongs to the new name from then on. */
static void a_former_name_is_needed_only_once(void **state)
{
	static char old_name[] = "chat";
	struct stage *s = *state;
	char *names[] = {old_name};
	add(s, 1, 1, "down");
	assert_int_equal(stored_pending(s), 1);
	s->channel[0] = s->channel[1];
	s->channel[0].formerly = (struct strings){names, 1};
	notify_configure(s->notify, s->channel, 1);
	assert_int_equal(stored_pending(s), 1);
	s->channel[0].formerly.n = 0;
	SCRIPT(s, OK200);
	restart(s);
	fixture_wait(s->f, has_ended, s);
	assert_arrived(s, "1 ");
	assert_string_equal(s->receiver.request[0].path, "/hook/TOKEN1");
}

/* The store would reject the whole batch, with the alert's new state. */
static void merged_channels_get_an_event_once(void **state)
{
	static char old_name[] = "chat", new_name[] = "ops";
	struct stage *s = *state;
	char *names[] = {old_name, new_name};
	const struct notify_choice both = {.channels = {names, 2}};
	struct store_batch *b = store_batch_new(s->f->store);
	struct deferred *deferred = NULL;
	json_t *body = make_body(1, 1);
	json_object_set_new(json_object_get(body, "data"), "kind", json_string("down"));
	SCRIPT(s, OK200);
	s->channel[1].formerly = (struct strings){names, 1};
	notify_configure(s->notify, &s->channel[1], 1);
	struct notify_posting *posting = kit_notify(s->notify, b, "now", "down", body, &both);
	for (size_t i = 0; i < ARRAY_LEN(names); i++)
		assert_true(
			deferred_add(&deferred, s->notify, b, "later", kit_event(body), names[i]));
	assert_int_equal(fixture_commit(s->f, b, STORE_OR_FAIL), STORE_OK);
	notify_release(s->notify, posting);
	deferred_resume(deferred, s->notify);
	fixture_wait(s->f, has_ended, s);
	assert_counts(s, 0, 2, 0, 0);
	json_decref(body);
}

/* ---- dead letters */

/* So much that N messages of these tests fit, and no further one. */
static void set_room_for(struct stage *s, int n)
{
	json_t *body = make_body(1, 1);
	char *text = json_dumps(body, JSON_COMPACT);
	notify_set_room(s->notify, n * message_size(text));
	free(text);
	json_decref(body);
}

static int n_treated;
static void on_treated(void *arg UNUSED, enum store_error error, int64_t n)
{
	assert_int_equal(error, STORE_OK);
	n_treated = (int)n;
}

static bool is_treated(void *arg UNUSED)
{
	return n_treated != -1;
}

static int treat_dead(struct stage *s, enum dead_verb verb, const char *channel, const char *key)
{
	struct dead_choice choice = {channel, key};
	n_treated = -1;
	assert_true(notify_treat_dead(s->notify, verb, &choice, on_treated, NULL));
	assert_false(notify_treat_dead(s->notify, verb, &choice, on_treated, NULL));
	fixture_wait(s->f, is_treated, NULL);
	return n_treated;
}

static void what_finds_no_room_is_a_dead_letter_and_can_be_sent_again(void **state)
{
	struct stage *s = *state;
	SCRIPT(s, ERROR500, ERROR500, OK200);
	notify_set_times(s->notify, &idle);
	set_room_for(s, 2);
	for (int i = 1; i <= 4; i++)
		send_one(s, i, i);
	assert_counts(s, 2, 0, 0, 2);
	wait_answers(s, 2);
	assert_int_equal(treat_dead(s, DEAD_SEND, "chat", NULL), 0);
	assert_counts(s, 2, 0, 2, 2);
	set_room_for(s, 3);
	assert_int_equal(treat_dead(s, DEAD_SEND, "chat", NULL), 1);
	fixture_wait(s->f, has_ended, s);
	assert_int_equal(treat_dead(s, DEAD_SEND, "chat", NULL), 1);
	fixture_wait(s->f, has_ended, s);
	assert_counts(s, 0, 4, 2, 0);
	assert_arrived(s, "1 2 3 1 2 4 ");
	assert_int_equal(stored_pending(s), 0);
}

static void a_dead_letter_is_sent_again_with_its_key(void **state)
{
	struct stage *s = *state;
	notify_set_times(s->notify, &hasty);
	SCRIPT(s, ERROR500);
	send_one(s, 1, 1);
	send_one(s, 2, 2);
	fixture_wait(s->f, has_ended, s);
	restart(s);
	assert_counts(s, 0, 0, 0, 2);
	int seen = s->receiver.n;
	SCRIPT(s, OK200);
	assert_int_equal(treat_dead(s, DEAD_SEND, NULL, s->receiver.request[0].id), 1);
	fixture_wait(s->f, has_ended, s);
	assert_int_equal(s->receiver.n, seen + 1);
	assert_string_equal(s->receiver.request[seen].id, s->receiver.request[0].id);
	assert_string_equal(s->receiver.request[seen].body, s->receiver.request[0].body);
	assert_int_equal(treat_dead(s, DEAD_SEND, NULL, s->receiver.request[0].id), 0);
	assert_int_equal(treat_dead(s, DEAD_SEND, "ops", NULL), 0);
	assert_int_equal(treat_dead(s, DEAD_REMOVE, "chat", NULL), 1);
	assert_counts(s, 0, 1, 0, 0);
}

/* More than are treated at a time, for a channel that sends nothing yet. */
static void many_dead_letters_wait_again_in_their_order(void **state)
{
	static char missing[] = "/nonexistent/secret";
	enum { N = 120 };
	struct stage *s = *state;
	s->hook[0].secret = NULL;
	s->hook[0].secret_file = missing;
	notify_configure(s->notify, s->channel, 1);
	notify_set_room(s->notify, 0);
	for (int i = 1; i <= N; i++)
		send_one(s, 1, i);
	assert_counts(s, 0, 0, 0, N);
	assert_int_equal(stored_pending(s), 0);
	notify_set_room(s->notify, INT64_MAX);
	assert_int_equal(treat_dead(s, DEAD_SEND, "chat", NULL), N);
	assert_counts(s, N, 0, 0, 0);
	const struct queued_message *m = s->notify->channels->queues->first;
	for (int i = 1; i <= N; i++, m = m->next) {
		char sequence[32];
		snprintf(sequence, sizeof(sequence), "\"sequence\":%d}", i);
		assert_non_null(strstr(m->content->text, sequence));
	}
	assert_int_equal(stored_pending(s), N);
	s->hook[0].secret_file = NULL;
}

/* Each slice begins after a dead letter that the slice before has removed. */
static void many_dead_letters_are_all_removed(void **state)
{
	enum { N = 120 };
	struct stage *s = *state;
	notify_set_room(s->notify, 0);
	for (int i = 1; i <= N; i++)
		send_one(s, 1, i);
	assert_int_equal(stored_pending(s), 0); /* waits until all are stored */
	assert_int_equal(treat_dead(s, DEAD_REMOVE, "chat", NULL), N);
	assert_counts(s, 0, 0, 0, 0);
}

static void nothing_is_sent_unsigned_for_want_of_a_secret(void **state)
{
	struct stage *s = *state;
	char *path = mem_strdup(path_in(s->f, "secret"));
	SCRIPT(s, OK200);
	s->hook[0].secret = NULL;
	s->hook[0].secret_file = path;
	notify_configure(s->notify, s->channel, 1);
	send_one(s, 1, 1);
	char *why = mem_printf("%s: No such file or directory", path);
	assert_string_equal(find_trouble(s).trouble, why);
	free(why);
	send_one(s, 2, 2);
	int fd = open(path, O_WRONLY | O_CREAT, 0600);
	assert_int_equal(write(fd, SECRET "\n", strlen(SECRET) + 1), strlen(SECRET) + 1);
	close(fd);
	assert_int_equal(s->receiver.n, 0);
	notify_configure(s->notify, s->channel, 1);
	fixture_wait(s->f, has_ended, s);
	assert_int_equal(s->receiver.n, 2);
	assert_int_equal(strncmp(s->receiver.request[0].signature, "v1,", 3), 0);
	free(path);
	s->hook[0].secret_file = NULL;
}

static void announce(void *arg, const char *channel, const char *why)
{
	struct stage *s = arg;
	json_t *body = json_pack("{s:s, s:{s:s, s:s?, s:i}}", "type", "coordinator.degraded",
		"data", "channel", channel, "detail", why, "sequence", 9);
	post(s, 0, 9, NOTIFY_KIND_COORDINATOR, body);
	release(s, 9);
	json_decref(body);
}

/* The news comes while the channels are being configured. */
static void the_other_channels_are_told_of_one_that_stops(void **state)
{
	static char missing[] = "/nonexistent/secret";
	struct stage *s = *state;
	SCRIPT(s, OK200);
	notify_on_trouble(s->notify, announce, s);
	s->hook[0].secret = NULL;
	s->hook[0].secret_file = missing;
	notify_configure(s->notify, s->channel, 2);
	fixture_wait(s->f, has_ended, s);
	assert_arrived(s, "9 ");
	assert_string_equal(s->receiver.request[0].path, "/hook/TOKEN1");
	s->hook[0].secret_file = NULL;
}

static void configuration_changes_apply_to_the_next_attempt(void **state)
{
	struct stage *s = *state;
	SCRIPT(s, ERROR500, OK200);
	notify_set_times(s->notify, &idle);
	send_one(s, 1, 1);
	fixture_wait(s->f, has_failed, s);
	s->hook[0].webhook = s->url[1];
	notify_configure(s->notify, s->channel, 1);
	fixture_wait(s->f, has_ended, s);
	assert_string_equal(s->receiver.request[0].path, "/hook/TOKEN0");
	assert_string_equal(s->receiver.request[1].path, "/hook/TOKEN1");
	assert_counts(s, 0, 1, 1, 0);
}

static void a_message_that_is_too_large_is_dead_at_once(void **state)
{
	struct stage *s = *state;
	char *large = mem_alloc(300001);
	memset(large, 'x', 300000);
	json_t *body =
		json_pack("{s:s, s:{s:s}}", "type", "coordinator.degraded", "data", "text", large);
	post(s, 0, 1, NOTIFY_KIND_COORDINATOR, body);
	release(s, 1);
	assert_counts(s, 0, 0, 0, 1);
	assert_one_dead(s, "the message is too large");
	json_decref(body);
	free(large);
}

#define STAGED(test) cmocka_unit_test_setup_teardown(test, setup, teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(signatures_match_the_standard),
		cmocka_unit_test(secrets_are_checked),
		cmocka_unit_test(attempts_are_judged),
		cmocka_unit_test(channels_are_checked),
		STAGED(a_message_arrives_signed),
		STAGED(a_failure_is_tried_again_with_the_same_key),
		STAGED(what_nobody_takes_in_time_is_a_dead_letter),
		STAGED(gone_stops_the_channel),
		STAGED(a_redirect_is_a_failure),
		STAGED(apps_script_redirects_after_the_delivery),
		STAGED(silence_ends_with_the_timeout),
		STAGED(a_receiver_that_asks_for_a_pause_gets_it),
		STAGED(a_flood_of_an_answer_is_cut_off),
		STAGED(nobody_there_is_a_failure_without_secrets),
		STAGED(order_is_kept_per_alert_only),
		STAGED(a_message_that_alone_is_not_taken_waits_by_itself),
		STAGED(nothing_leaves_before_its_release),
		STAGED(at_most_four_at_once_per_channel),
		STAGED(a_broken_store_holds_no_alert_back),
		STAGED(pending_messages_survive_a_restart),
		STAGED(an_old_message_is_tried_after_a_start),
		STAGED(a_transfer_that_was_cut_off_goes_out_again),
		STAGED(an_end_during_a_claim_leaves_no_memory_behind),
		STAGED(what_had_failed_before_a_crash_is_no_repetition),
		STAGED(each_channel_gets_the_kinds_it_wants),
		STAGED(messages_of_a_removed_channel_wait_for_it),
		STAGED(a_renamed_channel_sends_what_waited_for_its_old_name),
		STAGED(older_messages_go_first_after_a_failure),
		STAGED(a_former_name_is_needed_only_once),
		STAGED(merged_channels_get_an_event_once),
		STAGED(what_finds_no_room_is_a_dead_letter_and_can_be_sent_again),
		STAGED(a_dead_letter_is_sent_again_with_its_key),
		STAGED(many_dead_letters_wait_again_in_their_order),
		STAGED(many_dead_letters_are_all_removed),
		STAGED(nothing_is_sent_unsigned_for_want_of_a_secret),
		STAGED(the_other_channels_are_told_of_one_that_stops),
		STAGED(configuration_changes_apply_to_the_next_attempt),
		STAGED(a_message_that_is_too_large_is_dead_at_once),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
