// SPDX-License-Identifier: MIT
#include "tests/whole/last_mile/providers.h"

#include "proto/base/buf.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "tests/whole/last_mile/calls.h"
#include "tests/whole/last_mile/setting.h"
#include "tests/whole/record.h"

#include <curl/curl.h>
#include <openssl/evp.h>
#include <stdlib.h>
#include <string.h>

#define TEXT_MAX_BYTES 65536

// clang-format off
#define TWILIO {{201, "{\"sid\": \"SM00000000000000000000000000000000\", \"status\": \"delivered\"}"}, {500, ""}, {0, ""}, \
	{401, "{\"code\": 20003}"}, {400, "{\"code\": 21211}"}}
static const struct response responses[][SERVICE_REJECTS + 1] = {
	[BY_EMAIL] = {{250, ""}, {451, "451 4.3.0 Try again later"}, {0, "no reply in time"}, {550, "550 5.4.5 Daily quota exceeded"},
		{550, "550 5.1.1 Recipient address rejected"}},
	[BY_SMS] = TWILIO,
	[BY_PHONE] = TWILIO,
	[BY_CHAT] = {{200, "ok"}, {500, ""}, {0, ""}, {403, "invalid_token"}, {404, "no_service"}},
	[BY_PAGER] = {{202, ""}, {500, ""}, {0, ""}, {400, "Invalid routing key"}, {400, "Invalid routing key"}},
};
// clang-format on

/* EVENT is taken, and may be NULL. */
static struct response take(const struct world *w, enum way way, const char *text, json_t *event)
{
	record_add(json_pack("{s:i, s:i, s:s, s:o*}", "way", way, "service", w->service[way],
		"text", text, "event", event));
	return responses[way_medium(way)][w->service[way]];
}

/* ---- Twilio */

/* The value of the field that begins with PREFIX, such as "To="; "": FORM has none. The caller frees it. */
static char *form_value(const char *form, const char *prefix)
{
	while (*form && strncmp(form, prefix, strlen(prefix)) != 0) {
		form += strcspn(form, "&");
		form += *form == '&';
	}
	if (!*form)
		return mem_strdup("");
	form += strlen(prefix);
	char *plain = curl_easy_unescape(NULL, form, (int)strcspn(form, "&"), NULL),
	     *out = mem_strdup(plain);
	curl_free(plain);
	return out;
}

static struct response take_twilio(const struct world *w, enum medium medium, const char *form)
{
	char *to = form_value(form, "To="), *text = form_value(form, "Body="),
	     *url = form_value(form, "Url=");
	int person = atoi(to + strlen(NUMBER_PREFIX));

	ensure(person < PERSONS);
	enum way way = way_of(person, medium);
	struct response out = take(w, way, text, NULL);
	if (medium == BY_PHONE && w->service[way] == SERVICE_WORKS)
		calls_ring(person, url);
	free(to);
	free(text);
	free(url);
	return out;
}

/* ---- Slack and PagerDuty */

/* Appends all members "text", wherever the layout has them. */
static void add_texts(struct buf *out, json_t *value)
{
	const char *name;
	json_t *member;
	size_t i;

	json_array_foreach (value, i, member)
		add_texts(out, member);
	json_object_foreach (value, name, member) {
		if (strcmp(name, "text") == 0 && json_is_string(member))
			ensure(buf_printf(out, "%s\n", json_string_value(member)) == 0);
		add_texts(out, member);
	}
}

struct response providers_take_request(const struct world *w, const char *path, const char *body)
{
	int way = world_find(way_names, path);
	struct buf text;

	ensure(body);
	if (way == -1)
		return take_twilio(w, strstr(path, "/Calls") ? BY_PHONE : BY_SMS, body);
	json_t *message = json_loads(body, 0, NULL);
	buf_init(&text, TEXT_MAX_BYTES);
	add_texts(&text, message);
	struct response out = take(
		w, (enum way)way, buf_text(&text), way == WAY_PAGER ? json_incref(message) : NULL);
	buf_clear(&text);
	json_decref(message);
	return out;
}

/* ---- mail */

/* The first part of a mail is its plain text, in base64 or quoted-printable. */
struct response providers_take_mail(const struct world *w, const char *address, const char *mail)
{
	const char *part = strstr(mail, "Content-Type: text/plain");
	char *text = mem_alloc(strlen(mail)), *end = text;

	ensure(part);
	const char *body = strstr(part, "\r\n\r\n") + 4, *boundary = strstr(body, "--=_");
	bool is_base64 = memmem(part, (size_t)(body - part), "base64", 6);
	for (const char *c = body; !is_base64 && c < boundary; c += *c == '=' ? 3 : 1)
		if (*c != '=')
			*end++ = *c;
		else if (c[1] != '\r')
			*end++ = (char)strtol((char[]){c[1], c[2], '\0'}, NULL, 16);
	for (const char *line = body; is_base64 && line < boundary; line = strchr(line, '\n') + 1) {
		int n = EVP_DecodeBlock((unsigned char *)end, (const unsigned char *)line,
			(int)strcspn(line, "\r"));
		ensure(n >= 0);
		end += n;
	}
	struct response out =
		take(w, way_of(strncmp(address, "ken@", 4) == 0, BY_EMAIL), text, NULL);
	free(text);
	return out;
}
