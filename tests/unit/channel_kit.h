// SPDX-License-Identifier: MIT
/* One channel of any type, made from its keys, and single attempts with it against the mock receiver of notify_kit.h. */
#ifndef QUORATE_TESTS_CHANNEL_KIT_H
#define QUORATE_TESTS_CHANNEL_KIT_H

#include "tests/unit/notify_kit.h"

#define TWILIO_KEYS                                                                                \
	"\"from\":\"+815012345678\",\"account\":\"" TWILIO_SID "\","                               \
	"\"token\":\"TOKEN\""

struct lone_channel {
	struct stage *stage;
	struct channel_conf conf;
	const struct channel_type *type;
	void *state;
	bool ended;
	struct delivery_result result; /* of the last attempt */
};

/* Decodes KEYS, the members of a JSON object. */
static inline int channel_decode(const char *keys, struct channel_conf *conf, struct problems *p)
{
	char *text = mem_printf("{\"name\":\"c\",%s}", keys);
	json_t *json = json_loads(text, 0, NULL);
	if (!json)
		fail_msg("no JSON: %s", text);
	int result = schema_decode_at(&channel_conf_schema, SCHEMA_STRICT, json, conf, "c", p);
	json_decref(json);
	free(text);
	return result;
}

/* The key URL_KEY gets the URL of the mock. */
static inline void lone_open(
	struct lone_channel *c, struct stage *s, const char *url_key, const char *keys)
{
	char *all = mem_printf("\"%s\":\"%s\",%s", url_key, s->url[0], keys), why[CHANNEL_WHY_SIZE];
	struct problems p = {0};
	*c = (struct lone_channel){.stage = s};
	if (channel_decode(all, &c->conf, &p) == -1)
		fail_msg("%s: %s", p.item[0].path, p.item[0].message);
	c->type = channel_type_of(&c->conf);
	c->state = c->type->open(c->conf.to.object, &s->notify->tools, why);
	assert_non_null(c->state);
	free(all);
}

static inline void lone_close(struct lone_channel *c)
{
	c->type->close(c->state);
	schema_clear(&channel_conf_schema, &c->conf);
}

static inline void lone_on_result(void *arg, const struct delivery_result *result)
{
	struct lone_channel *c = arg;
	c->result = *result;
	c->ended = true;
}

static inline bool lone_has_ended(void *arg)
{
	return ((struct lone_channel *)arg)->ended;
}

static inline void lone_start(struct lone_channel *c, const char *key, const char *body)
{
	struct outgoing m = {.key = key, .message = kit_message(body), .timeout_ms = MINUTE_MS};
	c->ended = false;
	assert_non_null(c->type->start(c->state, &m, lone_on_result, c));
}

static inline enum delivery_outcome lone_send(
	struct lone_channel *c, const char *key, const char *body)
{
	lone_start(c, key, body);
	fixture_wait(c->stage->f, lone_has_ended, c);
	return c->result.outcome;
}

/* The body of the mock's last request, without the encoding of a form. The caller frees it. */
static inline char *last_body(const struct stage *s)
{
	const struct received *q = &s->receiver.request[s->receiver.n - 1];
	if (strstr(q->type, "json"))
		return mem_strdup(q->body);
	char *plain = curl_easy_unescape(NULL, q->body, 0, NULL), *out = mem_strdup(plain);
	curl_free(plain);
	return out;
}

#endif
