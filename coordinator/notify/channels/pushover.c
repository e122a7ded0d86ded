// SPDX-License-Identifier: MIT
#include "coordinator/notify/channels/pushover.h"

#include "coordinator/notify/channels/chat_text.h"
#include "proto/base/mem.h"
#include "quorate/duration.h"
#include "quorate/sentence.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define MESSAGE_MAX_CHARS 1024
#define TITLE_MAX_CHARS   250
#define EMERGENCY         2 /* the priority that repeats until the user confirms it */
/* Pushover blocks an address that keeps repeating rejected requests. */
#define REJECTED_PAUSE_MS (30 * MINUTE_MS)
/* These retries are accepted, and may count towards the monthly quota. */
#define NO_DEVICE_PAUSE_MS (5 * MINUTE_MS)

/* ---- requests */

/* Pushover also accepts a number as a string. */
static long long number_in(const json_t *own, const char *name)
{
	const json_t *value = json_object_get(own, name);
	return json_is_string(value) ? strtoll(json_string_value(value), NULL, 10)
				     : json_integer_value(value);
}

/* The link in the field `url` is not repeated in the text. */
static char *make_text(const struct notification *notification, bool is_html)
{
	struct chat_markup markup = is_html ? chat_html : chat_plain;
	struct notification rest = *notification;
	markup.max_chars = MESSAGE_MAX_CHARS;
	if (!rest.ack_url)
		rest.url = NULL;
	rest.ack_url = NULL;
	return chat_text(&rest, &markup);
}

/* Whether the priority in OWN also applies to N, which would be silent without it. */
static bool overrides_silence(const json_t *own, const struct notification *n)
{
	return n->event.type != EVENT_TEST && number_in(own, "priority") != EMERGENCY;
}

json_t *pushover_message(const struct notification *n, json_t *own)
{
	static const struct chat_markup of_title = {.max_chars = TITLE_MAX_CHARS};
	bool is_loud = notification_is_loud(n);
	char *title = chat_escape(n, &of_title, n->subject, CHAT_VALUE),
	     *text = make_text(n, number_in(own, "html") == 1);
	json_t *out = json_pack("{s:s, s:s, s:s*, s:s*}", "title", title, "message", text, "url",
		n->ack_url ? n->ack_url : n->url, "url_title",
		n->ack_url && !json_object_get(own, "url") ? n->ack_label : NULL);
	json_object_update(out, own);
	/* -1 makes no sound, and 1 also sounds during the user's quiet hours. */
	if (!json_object_get(own, "priority") || (!is_loud && !overrides_silence(own, n)))
		json_object_set_new(out, "priority", json_integer(is_loud ? 1 : -1));
	free(text);
	free(title);
	return out;
}

/* ---- responses */

/* A rejection has a member with the name of the invalid field. Its `errors` may repeat a
 * credential, and are not shown. */
static const struct {
	const char *name;
	enum delivery_outcome outcome;
} request_fields[] = {{"token", DELIVERY_DENIED}, {"user", DELIVERY_DENIED},
	{"device", DELIVERY_DENIED}, {"priority", DELIVERY_DENIED}, {"retry", DELIVERY_DENIED},
	{"expire", DELIVERY_DENIED}, {"sound", DELIVERY_DENIED}, {"url", DELIVERY_DENIED},
	{"title", DELIVERY_DEAD}, {"message", DELIVERY_DEAD}};

static void classify_rejection(const struct post_response *response, struct delivery_result *out)
{
	json_t *body = json_loads(response->text, 0, NULL);
	size_t i = 0;
	while (i < ARRAY_LEN(request_fields) && !json_object_get(body, request_fields[i].name))
		i++;
	const json_t *status = json_object_get(body, "status");
	bool is_pushovers = json_is_integer(status) && json_integer_value(status) == 0;
	json_decref(body);
	if (!is_pushovers) { /* a proxy or a filter may let the next attempt pass */
		if (response->status != 429)
			out->outcome = DELIVERY_DENIED;
		return;
	}
	if (response->status == 429) {
		post_deny(response, SAY_PUSHOVER_QUOTA, out);
	} else if (i == ARRAY_LEN(request_fields)) {
		post_deny(response, SAY_PUSHOVER_REQUEST, out);
	} else {
		char *meaning = mem_printf(SAY_PUSHOVER_FIELD, request_fields[i].name);
		post_deny(response, meaning, out);
		out->outcome = request_fields[i].outcome;
		free(meaning);
	}
	out->pause_ms = REJECTED_PAUSE_MS;
}

void pushover_classify(const struct post_response *response, struct delivery_result *out)
{
	post_classify(response, out);
	if (response->code != CURLE_OK)
		return;
	if (strstr(response->text, "no active devices")) {
		*out = (struct delivery_result){
			.outcome = DELIVERY_DENIED, .pause_ms = NO_DEVICE_PAUSE_MS};
		snprintf(out->error, sizeof(out->error), "%s", SAY_PUSHOVER_NO_DEVICE);
	} else if (response->status / 100 == 4 && response->status != 408 && out->pause_ms == 0) {
		/* A timeout, or a pause of a stated length, rejects nothing. */
		classify_rejection(response, out);
	}
}
