// SPDX-License-Identifier: MIT
/*
 * Every channel type tells a refusal of the account, after which a message waits, from a refusal of the message, which becomes a
 * dead letter. The receiver is a mock that repeats the providers' error responses. notify_health_test.c shows what the outbox
 * does with each outcome, and email_test.c has whole SMTP sessions.
 */
#include "tests/unit/channel_kit.h"
#include "tests/unit/virtual_time.h"

#include "coordinator/notify/channels/smtp_reply.h"

#include <openssl/pem.h>
#include <openssl/rsa.h>

#define OPENED                                                                                             \
	"{\"type\":\"alert.opened\",\"timestamp\":\"2026-11-21T18:30:53.156Z\",\"data\":{\"id\":\"0193\"," \
	"\"kind\":\"down\",\"severity\":\"critical\",\"state\":\"open\",\"case\":\"K7F-2QX\",\"monitor\":{\"name\":\"shop\"}}}"
#define HTTP(status, body) "HTTP/1.1 " #status " X\r\nConnection: close\r\n\r\n" body
#define NO_KEYS            "\"timeout\":\"10s\""
#define ACCOUNT            DELIVERY_DENIED
#define MESSAGE            DELIVERY_DEAD
#define RETRIED            DELIVERY_FAILED /* it may be either, or neither */

/* clang-format off */
static const struct type_refusals {
	const char *type;
	const char *url_key, *keys; /* NULL: the responses are those of SMTP */
	struct refusal {
		const char *response;
		enum delivery_outcome outcome;
		enum smtp_stage stage;
	} row[40];
} table[] = {
#define ROW(text, result) {.response = (text), .outcome = (result)}
	{"webhook", "webhook", NO_KEYS, {ROW(HTTP(401, ""), RETRIED), ROW(HTTP(400, ""), RETRIED), ROW(HTTP(413, ""), RETRIED),
		ROW(HTTP(410, ""), DELIVERY_GONE)}},
	{"email", NULL, NULL, {
		{"550 5.4.5 Daily user sending limit exceeded.", ACCOUNT, SMTP_SESSION},
		{"550 5.4.5 Daily user sending limit exceeded.", ACCOUNT, SMTP_RECIPIENT},
		{"550 5.4.5 Daily user sending limit exceeded.", ACCOUNT, SMTP_CONTENT},
		{"554 5.2.0 STOREDRV.Submission.Exception:SubmissionQuotaExceededException", ACCOUNT, SMTP_CONTENT},
		{"554 5.2.252 SendAsDenied", ACCOUNT, SMTP_CONTENT},
		{"550 5.7.30 Basic authentication is not supported", ACCOUNT, SMTP_SESSION},
		{"553 the sender is not yours", ACCOUNT, SMTP_SESSION},
		{"554 5.7.1 Relay access denied", ACCOUNT, SMTP_RECIPIENT},
		{"554 5.7.1 <a@b>: Recipient address rejected: Access denied", ACCOUNT, SMTP_RECIPIENT},
		{"530 log in first", ACCOUNT, SMTP_RECIPIENT},
		{"554 5.2.2 mailbox full; STOREDRV.Submission.Exception:QuotaExceededException", ACCOUNT, SMTP_CONTENT},
		{"554 5.2.0 STOREDRV.Submission.Exception:OutboundSpamException", ACCOUNT, SMTP_CONTENT},
		{"554 Message rejected: Sending paused for this account.", ACCOUNT, SMTP_CONTENT},
		{"554 Message rejected: Email address is not verified.", ACCOUNT, SMTP_CONTENT},
		{"550 5.1.0 <a@b>: Sender address rejected: User unknown in virtual mailbox table", ACCOUNT, SMTP_RECIPIENT},
		{"554 5.7.1 <a@b>: Recipient address rejected: quota exceeded", ACCOUNT, SMTP_RECIPIENT},
		{"550 relay not permitted", ACCOUNT, SMTP_RECIPIENT},
		{"552 5.2.2 the mailbox is over its quota", ACCOUNT, SMTP_RECIPIENT},
		{"599 unheard of", ACCOUNT, SMTP_SESSION},
		{"599 unheard of", ACCOUNT, SMTP_RECIPIENT},
		{"599 unheard of", ACCOUNT, SMTP_CONTENT},
		{"550 5.7.1 <a@b>: Recipient address rejected: no such user", MESSAGE, SMTP_RECIPIENT},
		{"550 5.1.1 The email account that you tried to reach does not exist.", MESSAGE, SMTP_RECIPIENT},
		{"556 5.1.10 the domain does not accept mail", MESSAGE, SMTP_RECIPIENT},
		{"550 Unrouteable address", MESSAGE, SMTP_RECIPIENT},
		{"552 5.3.4 too large", MESSAGE, SMTP_SESSION},
		{"552 Message is too long.", MESSAGE, SMTP_CONTENT},
		{"554 5.6.0 Invalid message content", MESSAGE, SMTP_CONTENT},
		{"451 4.3.0 later", RETRIED, SMTP_CONTENT},
		{"432 4.3.2 Concurrent connections limit exceeded", DELIVERY_BUSY, SMTP_CONTENT}}},
	{"slack", "slack", NO_KEYS, {ROW(HTTP(403, "invalid_token"), ACCOUNT), ROW(HTTP(404, "no_service"), ACCOUNT),
		ROW(HTTP(400, "user_not_found"), ACCOUNT), ROW(HTTP(410, "channel_is_archived"), ACCOUNT),
		ROW(HTTP(400, "invalid_payload"), MESSAGE), ROW(HTTP(400, "invalid_blocks"), MESSAGE)}},
	{"mattermost", "mattermost", NO_KEYS, {
		ROW(HTTP(400, "{\"id\":\"web.incoming_webhook.invalid.app_error\"}"), ACCOUNT),
		ROW(HTTP(400, "{\"id\":\"web.incoming_webhook.general.app_error\"}"), ACCOUNT),
		ROW(HTTP(400, "{\"id\":\"web.incoming_webhook.text.app_error\"}"), MESSAGE)}},
	{"discord", "discord", NO_KEYS, {ROW(HTTP(404, "{\"code\":10015}"), ACCOUNT), ROW(HTTP(400, "{\"code\":220001}"), ACCOUNT),
		ROW(HTTP(400, "{\"message\":\"Cannot send an empty message\",\"code\":50006}"), MESSAGE),
		ROW(HTTP(400, "{\"message\":\"Message blocked by harmful links filter\",\"code\":240000}"), MESSAGE)}},
	{"teams", "teams", NO_KEYS, {ROW(HTTP(400, "{\"error\":{\"code\":\"WorkflowTriggerIsNotEnabled\"}}"), ACCOUNT),
		ROW(HTTP(413, ""), MESSAGE)}},
	{"google_chat", "google_chat", NO_KEYS, {ROW(HTTP(400, "{\"error\":{\"message\":\"API key not valid.\"}}"), ACCOUNT),
		ROW(HTTP(403, ""), ACCOUNT), ROW(HTTP(400, "{\"error\":{\"message\":\"Invalid JSON payload received.\"}}"), MESSAGE)}},
	{"telegram", "api_url", "\"telegram\":\"1:a\",\"to\":\"1\"", {
		ROW(HTTP(400, "{\"description\":\"Bad Request: need administrator rights in the channel chat\"}"), ACCOUNT),
		ROW(HTTP(400, "{\"description\":\"Bad Request: PEER_ID_INVALID\"}"), ACCOUNT),
		ROW(HTTP(400, "{\"description\":\"Bad Request: message is too long\"}"), MESSAGE)}},
	{"ntfy", "ntfy", NO_KEYS, {ROW(HTTP(401, ""), ACCOUNT), ROW(HTTP(403, ""), RETRIED),
		ROW(HTTP(429, "{\"code\":42908,\"error\":\"limit reached: daily message quota reached\"}"), ACCOUNT),
		ROW(HTTP(429, "{\"code\":42901}"), DELIVERY_BUSY), ROW(HTTP(413, ""), MESSAGE),
		ROW(HTTP(400, "{\"code\":40010,\"error\":\"invalid request: topic name is not allowed\"}"), ACCOUNT)}},
	{"chatwork", "api_url", "\"chatwork\":\"a\",\"room\":1", {ROW(HTTP(401, ""), ACCOUNT), ROW(HTTP(413, ""), MESSAGE)}},
	{"line", "api_url", "\"line\":\"a\",\"to\":\"C0123456789abcdef0123456789abcdef\"", {
		ROW(HTTP(429, "{\"message\":\"You have reached your monthly limit.\"}"), ACCOUNT),
		ROW(HTTP(400, "{\"message\":\"Failed to send messages\"}"), ACCOUNT),
		ROW(HTTP(400, "{\"details\":[{\"message\":\"May not be empty\",\"property\":\"messages[0].text\"}]}"), MESSAGE)}},
	{"lineworks", "auth_url", "\"lineworks\":\"12345a12-b12c-12d3-e123-f0123456789a\",\"bot\":1,\"client_id\":\"a\","
		"\"client_secret\":\"b\",\"service_account\":\"c@example\"", {ROW(HTTP(400, "{\"error\":\"invalid_client\"}"), ACCOUNT)}},
	{"pagerduty", "events_url", "\"pagerduty\":\"0123456789abcdef0123456789abcdef\"", {
		ROW(HTTP(400, "Invalid routing key"), ACCOUNT), ROW(HTTP(400, "{\"status\":\"invalid event\"}"), MESSAGE),
		ROW(HTTP(400, "{\"status\":\"invalid event\",\"errors\":[\"Length of 'routing_key' is incorrect\"]}"), ACCOUNT)}},
	{"phone", "api_url", "\"phone\":[\"+819000000001\",\"+819000000002\"],\"callback_url\":\"https://q.example\"," TWILIO_KEYS, {
		ROW(HTTP(401, "{\"code\":20003}"), ACCOUNT), ROW(HTTP(400, "{\"code\":21215}"), ACCOUNT),
		ROW(HTTP(400, "{\"code\":21211}"), MESSAGE)}},
	{"sms", "api_url", "\"sms\":\"+819000000001\"," TWILIO_KEYS, {ROW(HTTP(401, "{\"code\":20003}"), ACCOUNT),
		ROW(HTTP(400, "{\"code\":21606}"), ACCOUNT), ROW(HTTP(400, "{\"code\":21211}"), MESSAGE)}},
	{"alertmanager", "alertmanager", NO_KEYS, {ROW(HTTP(401, ""), RETRIED),
		ROW(HTTP(400, "Client sent an HTTP request to an HTTPS server."), ACCOUNT),
		ROW(HTTP(400, "\"start time must be before end time\""), MESSAGE)}},
	{"eventbridge", "endpoint", "\"eventbridge\":\"default\",\"region\":\"us-east-1\",\"access_key\":\"AKIAIOSFODNN7EXAMPLE\",\"secret_key\":\"a\"", {
		ROW(HTTP(400, "{\"__type\":\"UnrecognizedClientException\"}"), ACCOUNT),
		ROW(HTTP(200, "{\"FailedEntryCount\":1,\"Entries\":[{\"ErrorCode\":\"AccessDeniedException\"}]}"), ACCOUNT),
		ROW(HTTP(200, "{\"FailedEntryCount\":1,\"Entries\":[{\"ErrorCode\":\"InvalidArgument\"}]}"), ACCOUNT),
		ROW(HTTP(400, "{\"__type\":\"ValidationException\",\"message\":\"eventBusName failed to satisfy constraint\"}"), ACCOUNT),
		ROW(HTTP(400, "{\"__type\":\"ValidationException\",\"message\":\"Total size of the entries in the request is over the limit.\"}"), MESSAGE),
		ROW(HTTP(200, "{\"FailedEntryCount\":1,\"Entries\":[{\"ErrorCode\":\"MalformedDetail\"}]}"), MESSAGE)}},
};
/* clang-format on */

/* KEYS and a new private key; the caller frees them. */
static char *with_private_key(const char *keys)
{
	EVP_PKEY *key = EVP_RSA_gen(2048);
	BIO *bio = BIO_new(BIO_s_mem());
	char *pem;
	assert_true(PEM_write_bio_PrivateKey(bio, key, NULL, NULL, 0, NULL, NULL));
	long n = BIO_get_mem_data(bio, &pem);
	json_t *text = json_stringn(pem, (size_t)n);
	char *quoted = json_dumps(text, JSON_ENCODE_ANY),
	     *out = mem_printf("%s,\"private_key\":%s", keys, quoted);
	free(quoted);
	json_decref(text);
	BIO_free(bio);
	EVP_PKEY_free(key);
	return out;
}

static enum delivery_outcome outcome_of(
	struct stage *s, const struct type_refusals *t, const struct refusal *row)
{
	const char *const script[] = {row->response, NULL};
	struct lone_channel c;
	if (!t->url_key)
		return smtp_reply_judge(row->stage, row->response);
	char *keys =
		strcmp(t->type, "lineworks") == 0 ? with_private_key(t->keys) : mem_strdup(t->keys);
	s->receiver.script = script;
	lone_open(&c, s, t->url_key, keys);
	lone_start(&c, "a", OPENED);
	test_advance_until(s->f->loop, c.ended);
	lone_close(&c);
	free(keys);
	s->receiver.script = NULL;
	return c.result.outcome;
}

static const struct type_refusals *refusals_of(const char *type)
{
	for (size_t i = 0; i < ARRAY_LEN(table); i++)
		if (strcmp(table[i].type, type) == 0)
			return &table[i];
	fail_msg("the table has no refusals of the channel type %s", type);
	return NULL;
}

static void only_a_refused_message_is_given_up(void **state)
{
	struct stage *s = *state;
	for (size_t i = 0; channel_types[i]; i++) {
		const struct type_refusals *t = refusals_of(channel_types[i]->options->name);
		for (size_t k = 0; k < ARRAY_LEN(t->row) && t->row[k].response; k++) {
			enum delivery_outcome outcome = outcome_of(s, t, &t->row[k]);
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
	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		if (!table[i].url_key || strcmp(table[i].type, "webhook") == 0)
			continue;
		assert_int_equal(setup(state), 0);
		struct stage *s = *state;
		for (size_t k = 0; k < ARRAY_LEN(unknown); k++) {
			enum delivery_outcome outcome =
				outcome_of(s, &table[i], &(struct refusal){.response = unknown[k]});
			if (outcome != ACCOUNT && outcome != RETRIED)
				fail_msg("%s: outcome %d of %s", table[i].type, (int)outcome,
					unknown[k]);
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

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(
			only_a_refused_message_is_given_up, setup, teardown),
		cmocka_unit_test(an_unknown_refusal_is_retried),
		cmocka_unit_test(a_message_that_is_always_refused_delays_no_other),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
