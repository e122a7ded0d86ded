// SPDX-License-Identifier: MIT
/* Channels that organizations have registered: what they may write, what they get, and what they may contact. */
/* The kit and the registry both have a struct of this name. */
#define request kit_request
#include "tests/unit/notify_kit.h"
#include "tests/unit/alert_kit.h"
#undef request

#include "coordinator/notify/forbidden_receivers.h"
#include "coordinator/notify/channels/post.h"
#include "coordinator/registry/receivers/receivers.h"
#include "proto/base/text.h"
#include "proto/capabilities.h"
#include "tests/unit/registry_shortcuts.h"

#include <openssl/pem.h>

struct own_stage {
	struct fixture *f;
	struct receiver receiver;
	struct curl_loop *curl;
	struct registry *registry;
	struct policy policy;
	struct notify *notify;
	int done, wanted;
	const char *problem;
	char trouble[CHANNEL_WHY_SIZE];
	struct notify_posting *posting;
};

static void on_done(void *arg, enum store_error error, const struct id *id UNUSED)
{
	struct own_stage *s = arg;
	assert_int_equal(error, STORE_OK);
	s->done++;
}

static void on_stored(void *arg, enum store_error error)
{
	on_done(arg, error, NULL);
}

static void settle(struct own_stage *s)
{
	fixture_wait_count(s->f, &s->done, s->done + 1);
}

static void set_secret(struct own_stage *s, const char *name, const char *value)
{
	struct problems p = {0};
	json_t *in = json_pack("{s:s}", "value", value);
	assert_int_equal(registry_set_secret(s->registry, name, in, &p, on_done, s), 0);
	json_decref(in);
	settle(s);
}

static void set_receivers(struct own_stage *s, const char *organization, const char *text)
{
	struct problems p = {0};
	json_t *in = json_loads(text, 0, NULL);
	assert_non_null(in);
	notify_check_channels(s->registry, json_object_get(in, "channels"), &p);
	if (p.total ||
		registry_set_receivers(s->registry, organization, in, false, &p, on_done, s) == -1)
		fail_msg("%s: %s", p.item[0].path, p.item[0].message);
	json_decref(in);
	settle(s);
}

/* Permits the receiver, beside the ports that every organization may use. */
static void permit(struct own_stage *s, const char *network, int port)
{
	const char *why;
	char text[16];
	snprintf(text, sizeof(text), "%d", port);
	policy_clear(&s->policy);
	assert_int_equal(policy_allow_ports(&s->policy, "443", &why), 0);
	assert_int_equal(policy_allow_ports(&s->policy, text, &why), 0);
	if (network)
		assert_int_equal(policy_allow(&s->policy, network, &why), 0);
}

static void start(struct own_stage *s)
{
	s->registry = registry_open(s->f->store, 1000);
	const struct notify_setup setup_with = {.loop = s->f->loop,
		.store = s->f->store,
		.curl = s->curl,
		.registry = s->registry,
		.policy = &s->policy};
	assert_int_equal(notify_open_with(&s->notify, &setup_with, NULL, 0), 0);
}

static void reopen(struct own_stage *s)
{
	notify_close(s->notify);
	registry_close(s->registry);
	start(s);
}

static int open_stage(void **state)
{
	struct own_stage *s = mem_alloc(sizeof(*s));
	char url[80];
	s->f = fixture_new("sqlite:FOLDER");
	receiver_open(&s->receiver, s->f->loop);
	s->curl = curl_loop_new(s->f->loop);
	permit(s, "127.0.0.1/32", s->receiver.port);
	start(s);
	snprintf(url, sizeof(url), "http://localhost:%d/hook/TOKEN", s->receiver.port);
	set_secret(s, "acme/hook", url);
	SCRIPT(s, OK200);
	*state = s;
	return 0;
}

static int close_stage(void **state)
{
	struct own_stage *s = *state;
	notify_close(s->notify);
	registry_close(s->registry);
	policy_clear(&s->policy);
	curl_loop_free(s->curl);
	receiver_close(&s->receiver);
	fixture_free(s->f);
	free(s);
	return 0;
}

/* Sends an event of ORGANIZATION to CHANNEL. */
static void tell(struct own_stage *s, const char *organization, const char *channel)
{
	char *names[] = {(char *)(uintptr_t)channel}, key[ID_TEXT_SIZE], text[ID_TEXT_SIZE];
	const struct notify_choice choice = {.channels = {names, 1}};
	struct id id = id_new();
	struct store_batch *b = store_batch_new(s->f->store);
	json_t *body = json_pack("{s:s, s:s, s:{s:s, s:s}}", "type", "alert.opened", "timestamp",
		"2026-11-21T18:30:49.310Z", "data", "id", id_format(&id, text), "organization",
		organization);
	kit_add_event(b, &id, 1, body);
	s->posting = kit_notify(s->notify, b, id_format(&id, key), "down", body, &choice);
	store_submit(s->f->store, b, STORE_EVENTUALLY, NULL, NULL);
	notify_release(s->notify, s->posting);
	json_decref(body);
}

static void tried_cb(void *arg, const struct trial_result *result)
{
	struct own_stage *s = arg;
	snprintf(s->trouble, sizeof(s->trouble), "%s",
		result->problem ? result->problem : "delivered");
	s->done++;
}

/* What a test message through CHANNEL leads to. */
static const char *try(struct own_stage *s, const char *channel)
{
	int before = s->done;
	assert_true(notify_try(s->notify, channel, false, tried_cb, s));
	if (s->done == before)
		settle(s);
	return s->trouble;
}

/* The same for CHANNEL of acme, which is not stored. */
static const char *try_draft(struct own_stage *s, const json_t *channel)
{
	struct problems p = {0};
	struct channel_conf conf;
	int before = s->done;
	assert_int_equal(notify_decode_draft(s->registry, "acme", channel, &conf, &p), 0);
	notify_try_draft(s->notify, &conf, tried_cb, s);
	if (s->done == before)
		settle(s);
	return s->trouble;
}

#define HOOK "{\"channels\": [{\"name\": \"hook\", \"webhook\": {\"secret\": \"acme/hook\"}}]}"

/* ---- tests */

static bool has_one(void *arg)
{
	const struct own_stage *s = arg;
	struct notify_counts counts;
	notify_counts(s->notify, &counts);
	return counts.pending == 0 && s->receiver.n == s->wanted;
}

static void test_chosen_ones_get_it(void **state)
{
	struct own_stage *s = *state;
	set_secret(s, "globex/hook", "https://192.0.2.1/");
	set_receivers(s, "acme", HOOK);
	set_receivers(s, "globex",
		"{\"channels\": [{\"name\": \"hook\", \"webhook\": {\"secret\": "
		"\"globex/hook\"}}]}");
	tell(s, "acme", "acme/hook");
	tell(s, "acme", "acme/other");
	s->wanted = 1;
	fixture_wait(s->f, has_one, s);
	assert_string_equal(s->receiver.kit_request[0].path, "/hook/TOKEN");
}

/* A customer may not read comments, so its channel gets no message about one. */
static void test_no_message_about_a_comment(void **state)
{
	static char name[] = "acme/hook";
	char *names[] = {name};
	struct own_stage *s = *state;
	struct notify_counts counts;
	set_receivers(s, "acme", HOOK);
	struct store_batch *b = store_batch_new(s->f->store);
	json_t *body = json_pack("{s:s, s:s, s:{s:[{s:s}]}}", "type", "alert.changed", "timestamp",
		"2026-11-21T18:30:49.310Z", "data", "comments", "at", "2026-11-21T18:30:49.310Z");
	notify_release(s->notify, kit_notify(s->notify, b, "key", "down", body,
					  &(struct notify_choice){.channels = {names, 1}}));
	notify_counts(s->notify, &counts);
	assert_int_equal(counts.pending, 0);
	store_batch_free(b);
	json_decref(body);
}

/* The name of the receiver leads to an address, or port, that its organization may not contact: there is no connection. */
static void test_egress(void **state)
{
	struct own_stage *s = *state;
	set_receivers(s, "acme", HOOK);
	assert_string_equal(try(s, "acme/hook"), "delivered");
	assert_int_equal(s->receiver.n, 1);
	permit(s, NULL, s->receiver.port);
	assert_string_equal(try(s, "acme/hook"), CHANNEL_NOT_PERMITTED);
	permit(s, "127.0.0.1/32", s->receiver.port == 80 ? 81 : 80);
	assert_string_equal(try(s, "acme/hook"), CHANNEL_NOT_PERMITTED);
	assert_int_equal(s->receiver.n, 1);
	permit(s, "127.0.0.1/32", s->receiver.port);
	assert_string_equal(try(s, "acme/hook"), "delivered");
	assert_int_equal(s->receiver.n, 2);
}

/* A channel has the new value of its secret at once. */
static void test_secret_changes(void **state)
{
	struct own_stage *s = *state;
	char url[80];
	set_receivers(s, "acme", HOOK);
	snprintf(url, sizeof(url), "http://127.0.0.1:%d/NEW", s->receiver.port);
	set_secret(s, "acme/hook", url);
	assert_string_equal(try(s, "acme/hook"), "delivered");
	assert_string_equal(s->receiver.kit_request[0].path, "/NEW");
}

static void check_secret_of_acme(
	struct own_stage *s, const char *name, const char *value, struct problems *p)
{
	char organization[] = "acme";
	const struct secret secret = {.name = (char *)(uintptr_t)name,
		.organization = organization,
		.value = (char *)(uintptr_t)value};

	notify_check_secret(s->registry, &secret, p);
}

/* Whoever gives a secret a value that fits into no channel learns it before anything is changed. */
static void test_unfitting_secret(void **state)
{
	struct own_stage *s = *state;
	struct problems p = {0};
	set_receivers(s, "acme", HOOK);
	check_secret_of_acme(s, "acme/hook", "https://hooks.example.com/NEW", &p);
	check_secret_of_acme(s, "acme/other", "no URL", &p);
	assert_int_equal(p.total, 0);
	check_secret_of_acme(s, "acme/hook", "no URL", &p);
	assert_int_equal(p.total, 1);
	assert_string_equal(p.item[0].path, "value");
	assert_non_null(strstr(p.item[0].message, "is not valid for channel 'acme/hook'"));
	assert_null(strstr(p.item[0].message, "no URL"));
}

static void look_at(void *arg, const struct channel_facts *facts)
{
	struct own_stage *s = arg;
	if (strcmp(facts->name, "acme/hook") == 0)
		snprintf(s->trouble, sizeof(s->trouble), "%s",
			facts->trouble ? facts->trouble : "none");
}

/* A channel that cannot be used, for example after an upgrade, is shown with the reason, and loses no message. */
static void test_unusable(void **state)
{
	struct own_stage *s = *state;
	char url[80];
	set_receivers(s, "acme", HOOK);
	set_secret(s, "acme/hook", "no URL");
	notify_each_channel(s->notify, look_at, s);
	assert_non_null(strstr(s->trouble, "cannot be used"));
	assert_non_null(strstr(try(s, "acme/hook"), "cannot be used"));
	tell(s, "acme", "acme/hook");
	assert_int_equal(s->receiver.n, 0);
	snprintf(url, sizeof(url), "http://127.0.0.1:%d/NEW", s->receiver.port);
	set_secret(s, "acme/hook", url);
	s->wanted = 1;
	fixture_wait(s->f, has_one, s);
	notify_each_channel(s->notify, look_at, s);
	assert_string_equal(s->trouble, "none");
	set_secret(s, "acme/hook", "no URL");
	set_receivers(s, "acme", "{}");
	assert_false(notify_has_channel(s->notify, "acme/hook"));
}

static bool hook_accepts_notice(const struct own_stage *s)
{
	json_t *notice = json_pack("{s:s, s:{s:s, s:s}}", "type", event_type_names[EVENT_DEGRADED],
		"data", "channel", "acme/new", "organization", "acme");
	bool accepts = notify_accepts_notice(s->notify, "acme/hook", notice);
	json_decref(notice);
	return accepts;
}

static void offer_notice_cb(void *arg, const char *channel, const char *why)
{
	struct own_stage *s = arg;
	if (why && strcmp(channel, "acme/new") == 0)
		s->problem = hook_accepts_notice(s) ? "accepted" : "declined";
}

/* The new channel is reported while the other one still has its previous configuration. */
static void test_unusable_gets_no_notice(void **state)
{
	struct own_stage *s = *state;
	struct problems p = {0};
	json_t *in = json_pack("{s:[{s:s, s:{s:s}}, {s:s, s:{s:s}}]}", "channels", "name", "hook",
		"webhook", "secret", "acme/bad", "name", "new", "webhook", "secret", "acme/bad");
	set_secret(s, "acme/bad", "no URL");
	set_receivers(s, "acme", HOOK);
	assert_true(hook_accepts_notice(s));
	s->problem = "not reported";
	notify_on_trouble(s->notify, offer_notice_cb, s);
	assert_int_equal(registry_set_receivers(s->registry, "acme", in, false, &p, on_done, s), 0);
	json_decref(in);
	settle(s);
	assert_string_equal(s->problem, "declined");
	assert_false(hook_accepts_notice(s));
}

static void test_removed(void **state)
{
	struct own_stage *s = *state;
	set_receivers(s, "acme", HOOK);
	assert_true(notify_has_channel(s->notify, "acme/hook"));
	set_receivers(s, "acme", "{}");
	assert_false(notify_has_channel(s->notify, "acme/hook"));
}

static void test_refusals(void **state)
{
	struct own_stage *s = *state;
	static const struct {
		const char *channel, *path, *says;
	} cases[] = {
		{"{\"name\": \"x\", \"slack\": \"https://hooks.example.com/TOKEN\"}",
			"channels[0].slack", "must be a secret"},
		{"{\"name\": \"x\", \"email\": [\"a@example.com\"], \"from\": \"b@example.com\", "
		 "\"server\": \"mail.example.com\"}",
			"channels[0].email", "must be a secret"},
		{"{\"name\": \"x\", \"webhook\": {\"secret\": \"acme/hook\"}, \"secret\": "
		 "\"whsec_x\"}",
			"channels[0].secret", "must be a secret"},
		{"{\"name\": \"x\", \"webhook\": {\"secret\": \"acme/hook\"}, \"secret_file\": "
		 "\"/etc/shadow\"}",
			"channels[0].secret_file", "names a file on the coordinator's machine"},
		{"{\"name\": \"x\", \"email\": {\"secret\": \"acme/hook\"}, \"ca_file\": \"/x\"}",
			"channels[0].ca_file", "names a file on the coordinator's machine"},
		{"{\"name\": \"x\", \"webhook\": {\"secret\": \"acme/hook\"}, \"headers\": {\"A\": \"b\"}}",
			"channels[0].headers", "only channels in coordinator.yml"},
		{"{\"name\": \"x\", \"webhook\": {\"secret\": \"acme/hook\"}, \"headers\": {\"secret\": \"acme/hook\"}}",
			"channels[0].headers", "only channels in coordinator.yml"},
		{"{\"name\": \"x\", \"webhook\": {\"secret\": \"acme/hook\"}, \"organizations\": "
		 "[\"globex\"]}",
			"channels[0].organizations", "for channels in coordinator.yml"},
		{"{\"name\": \"x\", \"webhook\": {\"secret\": \"acme/hook\"}, \"colour\": \"red\"}",
			"channels[0].colour", "unknown option"},
		{"{\"name\": \"x\", \"email\": {\"secret\": \"acme/hook\"}, \"from\": "
		 "\"b@example.com\", \"server\": \"mail.example.com\"}",
			"channels[0].email", "the value of its secret is not valid"},
		{"{\"name\": \"x\", \"webhook\": {\"secret\": \"acme/hook\"}, \"formerly\": [{\"secret\": \"acme/hook\"}, 1]}",
			"channels[0].formerly[1]", "the value of its secret is not valid"},
		{"{\"name\": \"x\"}", "channels[0]", "webhook"},
	};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct problems p = {0};
		json_t *channels = json_pack("[o]", json_loads(cases[i].channel, 0, NULL));
		assert_non_null(channels);
		notify_check_channels(s->registry, channels, &p);
		json_decref(channels);
		if (!p.total || strcmp(p.item[0].path, cases[i].path) != 0 ||
			!strstr(p.item[0].message, cases[i].says) ||
			strstr(p.item[0].message, "TOKEN"))
			fail_msg("%s\n%s: %s", cases[i].channel, p.item[0].path, p.item[0].message);
	}
}

/* No key of a channel type may name a file of this machine in a way that an organization could use. */
static void test_files_are_recognized(void **state UNUSED)
{
	for (size_t i = 0; channel_types[i]; i++)
		for (size_t k = 0; k < channel_types[i]->options->n_fields; k++) {
			const struct field *field = &channel_types[i]->options->fields[k];
			const char *end = strstr(field->name, "_file");
			if (strstr(field->doc, " file") && !(end && end[5] == '\0'))
				fail_msg("the name of the key %s has to end in _file", field->name);
		}
}

/* ---- all types. A type with a key that none of the samples fits needs one more sample. */

#define SAMPLES_MAX 16

struct samples {
	char *value[SAMPLES_MAX]; /* the I-th is the value of the secret acme/sI */
	size_t n;
};

static char *make_private_key(void)
{
	EVP_PKEY *key = EVP_RSA_gen(2048);
	BIO *out = BIO_new(BIO_s_mem());
	char *text;
	assert_int_equal(PEM_write_bio_PrivateKey(out, key, NULL, NULL, 0, NULL, NULL), 1);
	size_t n = (size_t)BIO_get_mem_data(out, &text);
	text = mem_strndup(text, n);
	BIO_free(out);
	EVP_PKEY_free(key);
	return text;
}

/* The addresses come first, so that every key which can name a server names the test's own. */
static void add_samples(struct own_stage *s, struct samples *out)
{
	static const char *const texts[] = {"hidden@example.com", "+819000000003", TWILIO_SID,
		"HIDDEN0123456789ABCDEF0123456789", "hidden-1",
		"123456:HIDDEN0123456789ABCDEF0123456789abc", "-1001234567890",
		"!hidden:example.com"};
	out->value[out->n++] = mem_printf("127.0.0.1:%d", s->receiver.port);
	out->value[out->n++] = mem_printf("http://127.0.0.1:%d/HIDDEN", s->receiver.port);
	for (size_t i = 0; i < ARRAY_LEN(texts); i++)
		out->value[out->n++] = mem_strdup(texts[i]);
	out->value[out->n++] = make_private_key();
	for (size_t i = 0; i < out->n; i++) {
		char name[32];
		snprintf(name, sizeof(name), "acme/s%zu", i);
		set_secret(s, name, out->value[i]);
	}
}

static struct problems problems_of(struct own_stage *s, json_t *channel)
{
	struct problems p = {0};
	json_t *channels = json_pack("[O]", channel);
	notify_check_channels(s->registry, channels, &p);
	json_decref(channels);
	return p;
}

static void a_secret_body_may_be_json(void **state)
{
	static const struct {
		const char *secret, *header, *type, *sent;
	} table[] = {
		{"{\"a\": \"{{type}}\"}", NULL, "application/json", "{\"a\":\"channel.test\"}"},
		{"[1, \"{{type}}\"]", NULL, "application/json", "[1,\"channel.test\"]"},
		{"[1, 2]", "application/ld+json", "application/ld+json", "[1,2]"},
		{"[1, 2]", "text/csv", "text/csv", "[1, 2]"},
		{"[{\"{{type}}\": 1}]", NULL, "text/plain; charset=utf-8",
			"[{\"channel.test\": 1}]"},
		{"{{type}}", NULL, "text/plain; charset=utf-8", "channel.test"},
		{"\"text\"", NULL, "text/plain; charset=utf-8", "\"text\""},
	};
	struct own_stage *s = *state;

	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		json_t *channel = json_pack("{s:s, s:{s:s}, s:{s:s}, s:{s:s*}}", "name", "hook",
			"webhook", "secret", "acme/hook", "body", "secret", "acme/body", "headers",
			"content-type", table[i].header);
		set_secret(s, "acme/body", table[i].secret);
		assert_string_equal(try_draft(s, channel), "delivered");
		assert_string_equal(s->receiver.kit_request[i].type, table[i].type);
		assert_string_equal(s->receiver.kit_request[i].body, table[i].sent);
		json_decref(channel);
	}
}

static void pushover_takes_its_credentials_from_a_secret(void **state)
{
	struct own_stage *s = *state;
	json_t *channel = json_pack("{s:s, s:{s:s}, s:s, s:{s:s}}", "name", "push", "webhook",
		"secret", "url", "format", "pushover", "body", "secret", "keys");

	set_secret(s, "url", "https://push.example/");
	set_secret(s, "keys", "token");
	assert_int_equal(problems_of(s, channel).total, 1);
	set_secret(s, "keys", "{\"token\": \"t\", \"user\": \"u\"}");
	assert_int_equal(problems_of(s, channel).total, 0);
	json_decref(channel);
}

/* Gives FIELD of CHANNEL its next sample. */
static void advance(json_t *channel, const struct field *field, size_t n_samples)
{
	const char *now =
		json_string_value(json_object_get(json_object_get(channel, field->name), "secret"));
	size_t next = now ? strtoul(now + strlen("acme/s"), NULL, 10) + 1 : 0;
	json_t *value;
	if (next == n_samples)
		fail_msg("no sample fits the key %s", field->name);
	if (field->type == FIELD_ENUM) /* the first name is the default, which did not fit */
		value = json_string(field->names[1]);
	else if (field->type == FIELD_INT)
		value = json_integer(field->min);
	else
		value = json_pack("{s:o}", "secret", json_sprintf("acme/s%zu", next));
	json_object_set_new(channel, field->name, value);
}

/* A channel of TYPE that an organization may register, found by correcting what the errors name. They show no secret. */
static json_t *make_channel(
	struct own_stage *s, const struct schema *type, const struct samples *samples)
{
	json_t *channel = json_pack("{s:s}", "name", type->name);
	for (const struct field *f = type->fields; f < type->fields + type->n_fields; f++)
		if (strcmp(f->name, type->name) == 0 || f->check == post_check_url ||
			(f->fallback && strstr(f->fallback, "://")))
			advance(channel, f, samples->n);
	for (size_t round = 0; round < type->n_fields * samples->n; round++) {
		struct problems p = problems_of(s, channel);
		const struct field *f = type->fields;
		if (p.total == 0)
			return channel;
		for (size_t i = 0; i < p.n * samples->n; i++)
			assert_null(strstr(p.item[i % p.n].message, samples->value[i / p.n]));
		while (f < type->fields + type->n_fields &&
			strcmp(p.item[0].path + strlen("channels[0]."), f->name) != 0)
			f++;
		if (f == type->fields + type->n_fields || strstr(f->name, "_file"))
			fail_msg("no organization can have a channel of type %s: %s: %s",
				type->name, p.item[0].path, p.item[0].message);
		advance(channel, f, samples->n);
	}
	fail_msg("no channel of type %s was found", type->name);
	return NULL;
}

/* CHANNEL may name no file, and have no credential in plain text. */
static void check_refusals(struct own_stage *s, const struct schema *type, json_t *channel)
{
	for (const struct field *f = type->fields; f < type->fields + type->n_fields; f++) {
		bool file = strstr(f->name, "_file");
		if (!file && !(f->flags & FIELD_SECRET))
			continue;
		json_t *changed = json_copy(channel);
		json_object_set_new(changed, f->name, json_string("plain"));
		assert_non_null(strstr(problems_of(s, changed).item[0].message,
			file                     ? "names a file"
			: f->type == FIELD_PAIRS ? "only channels in coordinator.yml"
						 : "must be a secret"));
		json_t *redacted = notify_redact_draft(changed);
		struct problems p = {0};
		struct channel_conf conf;
		if (file) {
			assert_int_equal(
				notify_decode_draft(s->registry, "acme", changed, &conf, &p), -1);
			assert_non_null(strstr(p.item[0].message, "names a file"));
		} else {
			assert_string_equal(json_string_value(json_object_get(redacted, f->name)),
				"[redacted]");
		}
		json_decref(redacted);
		json_decref(changed);
	}
}

static void note_warning(void *found, const struct channel_facts *facts)
{
	*(bool *)found |= facts->warning != NULL;
}

static bool is_reviewed(void *channel)
{
	return !((const struct channel *)channel)->unreviewed_origin;
}

static bool has_warning(struct own_stage *s)
{
	bool found = false;
	for (struct channel *c = s->notify->channels; c; c = c->next)
		fixture_wait(s->f, is_reviewed, c);
	notify_each_channel(s->notify, note_warning, &found);
	return found;
}

static void test_every_type(void **state)
{
	struct own_stage *s = *state;
	struct samples samples = {0};
	add_samples(s, &samples);
	permit(s, NULL, s->receiver.port);
	for (size_t i = 0; channel_types[i]; i++) {
		const struct schema *type = channel_types[i]->options;
		json_t *channel = make_channel(s, type, &samples);
		check_refusals(s, type, channel);
		json_t *plain = registry_fill_channel(s->registry, channel);
		if (!strstr(try_draft(s, plain), CHANNEL_NOT_PERMITTED))
			fail_msg("a draft of %s is not under the address policy: %s", type->name,
				s->trouble);
		json_decref(plain);
		json_t *in = json_pack("{s:[o], s:[{s:s, s:s}]}", "channels", channel, "routes",
			"name", "all", "to", type->name);
		char *text = json_dumps(in, 0), *name = mem_printf("acme/%s", type->name);
		set_receivers(s, "acme", text);
		permit(s, "127.0.0.1/32", s->receiver.port);
		forbidden_receivers_review_all(s->notify);
		assert_false(has_warning(s));
		permit(s, NULL, s->receiver.port);
		forbidden_receivers_review_all(s->notify);
		if (!has_warning(s))
			fail_msg("%s has no warning about its receiver", type->name);
		if (!strstr(try(s, name), CHANNEL_NOT_PERMITTED))
			fail_msg("%s is not under the address policy: %s", type->name, s->trouble);
		free(name);
		free(text);
		json_decref(in);
	}
	assert_int_equal(s->receiver.n, 0);
	for (size_t i = 0; i < samples.n; i++)
		free(samples.value[i]);
}

static void set_language(struct own_stage *s, const char *language)
{
	struct problems p = {0};
	json_t *in = json_pack("{s:s, s:s}", "name", "acme", "language", language);
	const struct put put = {.type = &organization_type, .in = in, .name = "acme"};
	if (registry_put(s->registry, NULL, &put, &p, on_done, s) == -1)
		fail_msg("%s: %s", p.item[0].path, p.item[0].message);
	json_decref(in);
	settle(s);
}

static void assert_language(struct own_stage *s, const char *channel, const char *language)
{
	json_t *texts = notify_texts_of(s->notify, channel);
	assert_string_equal(value_text(texts, "language", "none"), language);
	json_decref(texts);
}

/* Stores the receivers of acme as version 0.3 did, and restarts. */
static void store_as_released(struct own_stage *s)
{
	const struct receivers *rc = registry_receivers(s->registry, "acme");
	json_t *document = schema_encode(&receivers_schema, SCHEMA_WIRE, rc);
	struct store_batch *b = store_batch_new(s->f->store);
	assert_int_equal(json_object_del(document, "follow_language"), 0);
	store_put_new(b, STORE_RECEIVERS, &rc->id, "acme", document);
	store_submit(s->f->store, b, STORE_OR_FAIL, on_stored, s);
	settle(s);
	reopen(s);
}

#define CHAT(name, more) "{\"name\": \"" name "\", \"slack\": {\"secret\": \"acme/hook\"}" more "}"
#define WITH_YUKI(channels, sender)                                                                              \
	"{\"channels\": [" channels                                                                              \
	"], \"people\": [{\"name\": \"yuki\", \"email\": \"yuki@example.com\"}],"                                \
	"\"senders\": [{\"name\": \"email\", \"server\": \"localhost:2525\", \"from\": \"q@example.com\"" sender \
	"}]}"
#define IN_ENGLISH ", \"language\": \"en\""

static void test_language_of_the_organization(void **state)
{
	struct own_stage *s = *state;
	set_language(s, "ja");
	set_receivers(s, "acme", WITH_YUKI(CHAT("old", ""), ""));
	assert_language(s, "acme/old", "ja");
	assert_language(s, "acme/yuki.email", "ja");

	store_as_released(s);
	for (int applied = 0; applied < 2; applied++) {
		set_receivers(s, "acme",
			WITH_YUKI(CHAT("old", "") "," CHAT("new", "") "," CHAT("own", IN_ENGLISH),
				""));
		assert_language(s, "acme/old", "en");
		assert_language(s, "acme/yuki.email", "en");
		assert_language(s, "acme/new", "ja");
		assert_language(s, "acme/own", "en");
		reopen(s);
	}

	set_receivers(s, "acme",
		WITH_YUKI(CHAT("renamed", ", \"formerly\": [\"old\"]") "," CHAT("own", ""),
			IN_ENGLISH));
	assert_language(s, "acme/renamed", "en");
	assert_language(s, "acme/yuki.email", "en");
	assert_language(s, "acme/own", "ja");
	set_language(s, "en");
	assert_language(s, "acme/own", "en");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_chosen_ones_get_it, open_stage, close_stage),
		cmocka_unit_test_setup_teardown(
			pushover_takes_its_credentials_from_a_secret, open_stage, close_stage),
		cmocka_unit_test_setup_teardown(
			test_no_message_about_a_comment, open_stage, close_stage),
		cmocka_unit_test_setup_teardown(a_secret_body_may_be_json, open_stage, close_stage),
		cmocka_unit_test_setup_teardown(test_egress, open_stage, close_stage),
		cmocka_unit_test_setup_teardown(test_secret_changes, open_stage, close_stage),
		cmocka_unit_test_setup_teardown(test_unfitting_secret, open_stage, close_stage),
		cmocka_unit_test_setup_teardown(test_unusable, open_stage, close_stage),
		cmocka_unit_test_setup_teardown(
			test_unusable_gets_no_notice, open_stage, close_stage),
		cmocka_unit_test_setup_teardown(test_removed, open_stage, close_stage),
		cmocka_unit_test_setup_teardown(test_refusals, open_stage, close_stage),
		cmocka_unit_test_setup_teardown(test_every_type, open_stage, close_stage),
		cmocka_unit_test_setup_teardown(
			test_language_of_the_organization, open_stage, close_stage),
		cmocka_unit_test(test_files_are_recognized),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
