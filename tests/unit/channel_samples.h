// SPDX-License-Identifier: MIT
/* One row for each channel type. The tests that iterate over channel_types[] take what is specific to a type from its row. */
#ifndef QUORATE_TESTS_CHANNEL_SAMPLES_H
#define QUORATE_TESTS_CHANNEL_SAMPLES_H

#include "tests/unit/channel_kit.h"

#include "coordinator/notify/channels/smtp_reply.h"

#include <openssl/pem.h>
#include <openssl/rsa.h>

#define HTTP(status, body) "HTTP/1.1 " #status " X\r\nConnection: close\r\n\r\n" body
#define NO_KEYS            "\"timeout\":\"10s\""
#define ACCOUNT            DELIVERY_DENIED
#define MESSAGE            DELIVERY_DEAD
#define RETRIED            DELIVERY_FAILED /* it may be either, or neither */

/* clang-format off */
static const struct channel_sample {
	const char *type;
	/* The key that gets the mock's URL, and the other required keys. NULL: the type uses SMTP. */
	const char *url_key, *keys;
	/* The parts of BAIT in chat_markup_test.c that the receiver would treat as markup. */
	const char *active[3];
	/* The provider's error responses, and the outcome of each. */
	struct refusal {
		const char *response;
		enum delivery_outcome outcome;
		enum smtp_stage stage;
	} row[40];
} channel_samples[] = {
#define ROW(text, result) {.response = (text), .outcome = (result)}
	{"webhook", "webhook", NO_KEYS, {NULL}, {ROW(HTTP(401, ""), RETRIED), ROW(HTTP(400, ""), RETRIED), ROW(HTTP(413, ""), RETRIED),
		ROW(HTTP(410, ""), DELIVERY_GONE)}},
	{"email", NULL, NULL, {"<m ", "<users", "'all'"}, {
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
	{"slack", "slack", NO_KEYS, {"<!here"}, {ROW(HTTP(403, "invalid_token"), ACCOUNT), ROW(HTTP(404, "no_service"), ACCOUNT),
		ROW(HTTP(400, "user_not_found"), ACCOUNT), ROW(HTTP(410, "channel_is_archived"), ACCOUNT),
		ROW(HTTP(400, "invalid_payload"), MESSAGE), ROW(HTTP(400, "invalid_blocks"), MESSAGE)}},
	{"mattermost", "mattermost", NO_KEYS, {"@all", "[Ack]("}, {
		ROW(HTTP(400, "{\"id\":\"web.incoming_webhook.invalid.app_error\"}"), ACCOUNT),
		ROW(HTTP(400, "{\"id\":\"web.incoming_webhook.general.app_error\"}"), ACCOUNT),
		ROW(HTTP(400, "{\"id\":\"web.incoming_webhook.text.app_error\"}"), MESSAGE)}},
	{"discord", "discord", NO_KEYS, {"@all", "[Ack]("}, {ROW(HTTP(404, "{\"code\":10015}"), ACCOUNT), ROW(HTTP(400, "{\"code\":220001}"), ACCOUNT),
		ROW(HTTP(400, "{\"message\":\"Cannot send an empty message\",\"code\":50006}"), MESSAGE),
		ROW(HTTP(400, "{\"message\":\"Message blocked by harmful links filter\",\"code\":240000}"), MESSAGE)}},
	{"teams", "teams", NO_KEYS, {"[Ack]("}, {ROW(HTTP(400, "{\"error\":{\"code\":\"WorkflowTriggerIsNotEnabled\"}}"), ACCOUNT),
		ROW(HTTP(413, ""), MESSAGE)}},
	{"google_chat", "google_chat", NO_KEYS, {"<users"}, {ROW(HTTP(400, "{\"error\":{\"message\":\"API key not valid.\"}}"), ACCOUNT),
		ROW(HTTP(403, ""), ACCOUNT), ROW(HTTP(400, "{\"error\":{\"message\":\"Invalid JSON payload received.\"}}"), MESSAGE)}},
	{"telegram", "api_url", "\"telegram\":\"1:a\",\"to\":\"1\"", {"@all", "/stop"}, {
		ROW(HTTP(400, "{\"description\":\"Bad Request: need administrator rights in the channel chat\"}"), ACCOUNT),
		ROW(HTTP(400, "{\"description\":\"Bad Request: PEER_ID_INVALID\"}"), ACCOUNT),
		ROW(HTTP(400, "{\"description\":\"Bad Request: message is too long\"}"), MESSAGE)}},
	{"ntfy", "ntfy", NO_KEYS, {NULL}, {ROW(HTTP(401, ""), ACCOUNT), ROW(HTTP(403, ""), RETRIED),
		ROW(HTTP(429, "{\"code\":42908,\"error\":\"limit reached: daily message quota reached\"}"), ACCOUNT),
		ROW(HTTP(429, "{\"code\":42901}"), DELIVERY_BUSY), ROW(HTTP(413, ""), MESSAGE),
		ROW(HTTP(400, "{\"code\":40010,\"error\":\"invalid request: topic name is not allowed\"}"), ACCOUNT)}},
	{"gotify", "server_url", "\"gotify\":\"a\"", {NULL}, {ROW(HTTP(401, ""), ACCOUNT), ROW(HTTP(404, ""), ACCOUNT), ROW(HTTP(500, ""), RETRIED),
		ROW(HTTP(400, "{\"errorDescription\":\"appid is required when not authenticating with an application token\"}"), ACCOUNT),
		ROW(HTTP(400, "{\"errorDescription\":\"Field 'message' is required\"}"), MESSAGE)}},
	{"matrix", "server_url", "\"matrix\":\"a\",\"room_id\":\"!a:b\"", {"@all"}, {ROW(HTTP(401, "{\"errcode\":\"M_UNKNOWN_TOKEN\"}"), ACCOUNT),
		ROW(HTTP(403, "{\"errcode\":\"M_FORBIDDEN\"}"), ACCOUNT), ROW(HTTP(400, "{\"errcode\":\"M_UNKNOWN\"}"), ACCOUNT),
		ROW(HTTP(429, "{\"errcode\":\"M_LIMIT_EXCEEDED\",\"retry_after_ms\":1500}"), DELIVERY_BUSY),
		ROW(HTTP(413, "{\"errcode\":\"M_TOO_LARGE\"}"), MESSAGE), ROW(HTTP(400, "{\"errcode\":\"M_BAD_JSON\"}"), MESSAGE)}},
	{"chatwork", "api_url", "\"chatwork\":\"a\",\"room\":1", {"[toall]"}, {ROW(HTTP(401, ""), ACCOUNT), ROW(HTTP(413, ""), MESSAGE)}},
	{"line", "api_url", "\"line\":\"a\",\"to\":\"C0123456789abcdef0123456789abcdef\"", {NULL}, {
		ROW(HTTP(429, "{\"message\":\"You have reached your monthly limit.\"}"), ACCOUNT),
		ROW(HTTP(409, "{\"message\":\"The retry key is already accepted\"}"), DELIVERY_DONE),
		ROW(HTTP(400, "{\"message\":\"Failed to send messages\"}"), ACCOUNT),
		ROW(HTTP(400, "{\"details\":[{\"message\":\"May not be empty\",\"property\":\"messages[0].text\"}]}"), MESSAGE)}},
	{"lineworks", "auth_url", "\"lineworks\":\"12345a12-b12c-12d3-e123-f0123456789a\",\"bot\":1,\"client_id\":\"a\","
		"\"client_secret\":\"b\",\"service_account\":\"c@example\"", {"<m "}, {ROW(HTTP(400, "{\"error\":\"invalid_client\"}"), ACCOUNT)}},
	{"pagerduty", "events_url", "\"pagerduty\":\"0123456789abcdef0123456789abcdef\"", {NULL}, {
		ROW(HTTP(400, "Invalid routing key"), ACCOUNT), ROW(HTTP(400, "{\"status\":\"invalid event\"}"), MESSAGE),
		ROW(HTTP(400, "{\"status\":\"invalid event\",\"errors\":[\"Length of 'routing_key' is incorrect\"]}"), ACCOUNT)}},
	{"phone", "api_url", "\"phone\":[\"+819000000001\",\"+819000000002\"],\"callback_url\":\"https://q.example\"," TWILIO_KEYS, {NULL}, {
		ROW(HTTP(401, "{\"code\":20003}"), ACCOUNT), ROW(HTTP(400, "{\"code\":21215}"), ACCOUNT),
		ROW(HTTP(400, "{\"code\":21211}"), MESSAGE)}},
	{"sms", "api_url", "\"sms\":\"+819000000001\"," TWILIO_KEYS, {NULL}, {ROW(HTTP(401, "{\"code\":20003}"), ACCOUNT),
		ROW(HTTP(400, "{\"code\":21606}"), ACCOUNT), ROW(HTTP(400, "{\"code\":21211}"), MESSAGE)}},
	{"alertmanager", "alertmanager", NO_KEYS, {NULL}, {ROW(HTTP(401, ""), RETRIED),
		ROW(HTTP(400, "Client sent an HTTP request to an HTTPS server."), ACCOUNT),
		ROW(HTTP(400, "\"start time must be before end time\""), MESSAGE)}},
	{"eventbridge", "endpoint", "\"eventbridge\":\"default\",\"region\":\"us-east-1\",\"access_key\":\"INVENTEDACCESSKEYID\",\"secret_key\":\"a\"", {NULL}, {
		ROW(HTTP(400, "{\"__type\":\"UnrecognizedClientException\"}"), ACCOUNT),
		ROW(HTTP(400, "{\"__type\":\"ThrottlingException\"}"), DELIVERY_BUSY),
		ROW(HTTP(200, "{\"FailedEntryCount\":1,\"Entries\":[{\"ErrorCode\":\"AccessDeniedException\"}]}"), ACCOUNT),
		ROW(HTTP(200, "{\"FailedEntryCount\":1,\"Entries\":[{\"ErrorCode\":\"InvalidArgument\"}]}"), ACCOUNT),
		ROW(HTTP(400, "{\"__type\":\"ValidationException\",\"message\":\"eventBusName failed to satisfy constraint\"}"), ACCOUNT),
		ROW(HTTP(400, "{\"__type\":\"ValidationException\",\"message\":\"Total size of the entries in the request is over the limit.\"}"), MESSAGE),
		ROW(HTTP(200, "{\"FailedEntryCount\":1,\"Entries\":[{\"ErrorCode\":\"MalformedDetail\"}]}"), MESSAGE)}},
};
/* clang-format on */

/* KEYS with a private RSA key, as LINE WORKS needs. The caller frees the text. */
static inline char *with_private_key(const char *keys)
{
	static EVP_PKEY *key;
	BIO *bio = BIO_new(BIO_s_mem());
	char *pem;
	if (!key)
		key = EVP_RSA_gen(2048);
	assert_true(PEM_write_bio_PrivateKey(bio, key, NULL, NULL, 0, NULL, NULL));
	long n = BIO_get_mem_data(bio, &pem);
	json_t *text = json_stringn(pem, (size_t)n);
	char *quoted = json_dumps(text, JSON_ENCODE_ANY),
	     *out = mem_printf("%s,\"private_key\":%s", keys, quoted);
	free(quoted);
	json_decref(text);
	BIO_free(bio);
	return out;
}

static inline const struct channel_sample *channel_sample_of(const struct channel_type *type)
{
	for (size_t i = 0; i < ARRAY_LEN(channel_samples); i++)
		if (strcmp(channel_samples[i].type, type->options->name) == 0)
			return &channel_samples[i];
	fail_msg("the channel type %s has no row in channel_samples.h", type->options->name);
	return NULL;
}

#endif
