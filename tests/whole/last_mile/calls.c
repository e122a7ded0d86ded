// SPDX-License-Identifier: MIT
#include "tests/whole/last_mile/calls.h"

#include "proto/base/encoding.h"
#include "proto/base/mem.h"
#include "tests/whole/client.h"
#include "tests/whole/last_mile/setting.h"
#include "tests/whole/machine.h"
#include "tests/whole/record.h"

#include <openssl/hmac.h>
#include <stdlib.h>
#include <string.h>

#define CALLS_MAX 8
#define RING_MS   25000
#define ANSWER_MS 8000
#define LISTEN_MS 7000 /* before each key, and before hanging up */

enum stage { STAGE_NONE, STAGE_UNANSWERED, STAGE_RINGS, STAGE_MENU, STAGE_ENDS };

static struct call {
	enum stage stage;
	int person;
	int64_t placed_at_ms;
	const char *keys; /* that are still to be pressed */
	char url[256];
	struct timer timer;
	bool due;
} calls[CALLS_MAX];
static const struct world *world;

static void due_cb(void *arg)
{
	((struct call *)arg)->due = true;
}

void calls_start(struct loop *loop, const struct world *w)
{
	world = w;
	for (struct call *c = calls; c < calls + CALLS_MAX; c++)
		timer_init(&c->timer, loop, due_cb, c);
}

void calls_stop(void)
{
	for (struct call *c = calls; c < calls + CALLS_MAX; c++)
		timer_clear(&c->timer);
}

void calls_ring(int person, const char *url)
{
	enum habit habit = world->habit[person];
	struct call *c = calls;

	while (c->stage != STAGE_NONE)
		ensure(++c < calls + CALLS_MAX);
	c->stage = habit == HABIT_ABSENT ? STAGE_UNANSWERED : STAGE_RINGS;
	c->person = person;
	c->placed_at_ms = machine_now_ms();
	c->keys = habit > HABIT_LISTENS ? habit_names[habit] : "";
	snprintf(c->url, sizeof(c->url), "%s", url);
	timer_set(&c->timer, habit == HABIT_ABSENT ? RING_MS : ANSWER_MS);
}

/* KEY is "" if none was pressed. The caller frees the TwiML. */
static char *request(const struct call *c, const char *status, const char *key)
{
	char content[512], line[300], headers[256], form[64],
		signature[BASE64_SIZE(EVP_MAX_MD_SIZE)];
	unsigned char mac[EVP_MAX_MD_SIZE];
	unsigned size_bytes;

	snprintf(content, sizeof(content), "%sCallStatus%s%s%s", c->url, status,
		*key ? "Digits" : "", key);
	ensure(HMAC(EVP_sha1(), TWILIO_TOKEN, strlen(TWILIO_TOKEN), (unsigned char *)content,
		strlen(content), mac, &size_bytes));
	base64_encode(signature, mac, size_bytes);
	snprintf(line, sizeof(line), "POST %s", c->url + strlen(DOOR_URL));
	snprintf(headers, sizeof(headers),
		"X-Twilio-Signature: %s\r\nContent-Type: application/x-www-form-urlencoded\r\n",
		signature);
	snprintf(form, sizeof(form), "CallStatus=%s%s%s", status, *key ? "&Digits=" : "", key);
	return client_send(line, headers, form);
}

/* Reduces TWIML to what is said up to the end of its first menu. */
static void keep_speech(char *twiml)
{
	char *end = strstr(twiml, "</Gather>"), *out = twiml;

	if (end)
		*end = '\0';
	for (const char *in = twiml; *in; in++) {
		if (*in != '<') {
			*out++ = *in;
			continue;
		}
		in = strchr(in, '>');
		if (out > twiml && out[-1] != ' ')
			*out++ = ' ';
	}
	*out = '\0';
}

static void record(const struct call *c, const char *key, const char *text)
{
	record_add(json_pack("{s:i, s:I, s:s*, s:s*}", "call", way_of(c->person, BY_PHONE),
		"placed_at_ms", (json_int_t)c->placed_at_ms, "key", key, "text", text));
}

/* A key is recorded before its request, since its effects are recorded before the response. */
static void talk(struct call *c)
{

	char key[2] = "";

	if (c->stage == STAGE_MENU) {
		key[0] = *c->keys++;
		record(c, key, NULL);
	}
	char *twiml = request(c, "in-progress", key);
	bool gathers = strstr(twiml, "<Gather");

	keep_speech(twiml);
	record(c, NULL, twiml);
	free(twiml);
	c->stage = gathers && *c->keys ? STAGE_MENU : STAGE_ENDS;
	timer_set(&c->timer, gathers ? LISTEN_MS : 0);
}

static void hang_up(struct call *c)
{
	record(c, NULL, NULL);
	free(request(c, c->stage == STAGE_UNANSWERED ? "no-answer" : "completed", ""));
	c->stage = STAGE_NONE;
}

void calls_go_on(void)
{
	for (struct call *c = calls; c < calls + CALLS_MAX;) {
		if (!c->due) {
			c++;
			continue;
		}
		c->due = false;
		(c->stage == STAGE_RINGS || c->stage == STAGE_MENU ? talk : hang_up)(c);
		c = calls; /* time has passed during the request */
	}
}
