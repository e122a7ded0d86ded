// SPDX-License-Identifier: MIT
/*
 * Every channel type tells a refusal of the account, after which a message waits, from a refusal of the message, which becomes a
 * dead letter. The receiver is a mock that repeats the providers' error responses. notify_health_test.c shows what the outbox
 * does with each outcome, and email_test.c has whole SMTP sessions.
 */
#include "tests/unit/channel_samples.h"
#include "tests/unit/virtual_time.h"

#include <openssl/pem.h>
#include <openssl/rsa.h>

#define OPENED                                                                                             \
	"{\"type\":\"alert.opened\",\"timestamp\":\"2026-11-21T18:30:53.156Z\",\"data\":{\"id\":\"0193\"," \
	"\"kind\":\"down\",\"severity\":\"critical\",\"state\":\"open\",\"case\":\"K7F-2QX\",\"monitor\":{\"name\":\"shop\"}}}"

/* KEYS and a private key, which is generated only once; the caller frees the text. */
static char *with_private_key(const char *keys)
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

static enum delivery_outcome outcome_of(
	struct stage *s, const struct channel_sample *t, const struct refusal *row)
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

static void only_a_refused_message_is_given_up(void **state)
{
	struct stage *s = *state;
	for (size_t i = 0; channel_types[i]; i++) {
		const struct channel_sample *t = channel_sample_of(channel_types[i]);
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
	for (size_t i = 0; channel_types[i]; i++) {
		const struct channel_sample *t = channel_sample_of(channel_types[i]);
		if (!t->url_key || strcmp(t->type, "webhook") == 0)
			continue;
		assert_int_equal(setup(state), 0);
		struct stage *s = *state;
		for (size_t k = 0; k < ARRAY_LEN(unknown); k++) {
			enum delivery_outcome outcome =
				outcome_of(s, t, &(struct refusal){.response = unknown[k]});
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
