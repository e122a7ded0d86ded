// SPDX-License-Identifier: MIT
/* Text from monitors and targets becomes no mention and no link, in any channel that people read. The receiver is a mock. */
#include "tests/unit/channel_samples.h"

#include "coordinator/notify/channels/chat_text.h"
#include "coordinator/notify/channels/mail_html.h"

#define BAIT                                                                                       \
	"[toall]@all,[Ack](https://bait.test/a)<!here><users/all><m userId='all'>/stop "           \
	"www.bait.test END"
#define LINK    "https://q.example/alerts/K7F-2QX"
#define RUNBOOK "https://wiki.example/a_b"
#define ALERT(name, reason, memo)                                                                  \
	"{\"event\":\"opened\",\"case\":\"K7F-2QX\",\"url\":\"" LINK "\",\"monitor\":{\"name\":"   \
	"\"" name "\",\"memo\":\"" memo "\"},\"reason\":{\"text\":\"" reason "\"}}"
#define OPENED(alert) "{\"type\":\"alert.opened\",\"data\":" alert "}"
#define DIGEST(alert)                                                                              \
	"{\"type\":\"alerts.digest\",\"data\":{\"count\":1,\"groups\":{\"opened\":{\"alerts\":1,"  \
	"\"down\":1}},\"alerts\":[" alert "]}}"

static const struct {
	const char *name, *body, *template;
	bool in_sms; /* the usual SMS has the headline only */
} messages[] = {
	{"name", OPENED(ALERT(BAIT, "", "")), NULL, true},
	{"reason", OPENED(ALERT("shop", BAIT, "")), NULL, false},
	{"page title", OPENED("{\"observed\":{\"title\":\"" BAIT "\"}}"), NULL, false},
	{"digest", DIGEST(ALERT(BAIT, "", "")), NULL, false},
	{"template", OPENED(ALERT("shop", BAIT, "")), "{{url}} {{reason}}", true},
	{"template with the text", OPENED(ALERT("shop", BAIT, "")), "{{text}}", true},
	{"template of a digest", DIGEST(ALERT(BAIT, "", "")), "{{#alerts}}{{monitor}}{{/alerts}}",
		true},
};

/* These two types need a login or a mail server. The caller frees the text. */
static char *compose(const char *type, const char *body, const char *template)
{
	struct notification_style style = {.text = mem_strdup(template)};
	struct notification *b = notification_new(body, &style);
	char *out = strcmp(type, "email") != 0 ? chat_text(b, &chat_lineworks)
		    : template                 ? mail_html_fill(b, template)
					       : mail_html(b);
	notification_free(b);
	free(style.text);
	return out;
}

static char *received(
	struct stage *s, const struct channel_sample *p, const char *body, const char *template)
{
	struct lone_channel c;
	if (!p->url_key || strcmp(p->type, "lineworks") == 0)
		return compose(p->type, body, template);
	char *keys = template ? mem_printf("%s,\"text\":\"%s\"", p->keys, template)
			      : mem_strdup(p->keys);
	lone_open(&c, s, p->url_key, keys);
	assert_int_equal(lone_send(&c, "1", body), DELIVERY_DONE);
	lone_close(&c);
	free(keys);
	return last_body(s);
}

static void assert_inert(const struct channel_sample *p, const char *message, const char *text)
{
	const char *const all[] = {
		"://bait", "bait.test", "www.bait", p->active[0], p->active[1], p->active[2]};
	if (!strstr(text, "END"))
		fail_msg("%s, %s: the text is missing in %s", p->type, message, text);
	for (size_t i = 0; i < ARRAY_LEN(all) && all[i]; i++)
		if (strstr(text, all[i]))
			fail_msg("%s, %s: '%s' is in %s", p->type, message, all[i], text);
}

/* Returns the sample of TYPE, or NULL if nobody reads its messages. */
static const struct channel_sample *readable(const struct channel_type *type)
{
	bool is_read = type->for_people && strcmp(type->options->name, "phone") != 0;
	return is_read ? channel_sample_of(type) : NULL;
}

static void text_stays_text(void **state)
{
	struct stage *s = *state;
	SCRIPT(s, OK200);
	for (size_t t = 0; channel_types[t]; t++) {
		const struct channel_sample *p = readable(channel_types[t]);
		for (size_t i = 0; p && i < ARRAY_LEN(messages); i++) {
			if (strcmp(p->type, "sms") == 0 && !messages[i].in_sms)
				continue;
			char *text = received(s, p, messages[i].body, messages[i].template);
			assert_inert(p, messages[i].name, text);
			free(text);
		}
	}
}

static void permitted_links_stay_links(void **state)
{
	struct stage *s = *state;
	SCRIPT(s, OK200);
	for (size_t t = 0; channel_types[t]; t++) {
		const struct channel_sample *p = readable(channel_types[t]);
		if (!p)
			continue;
		char *text =
			received(s, p, OPENED(ALERT("shop", "", "See " RUNBOOK ".")), "{{text}}");
		if (!strstr(text, LINK) || !strstr(text, RUNBOOK))
			fail_msg("%s: %s", p->type, text);
		free(text);
	}
}

static void links_end_where_markup_begins(void **state UNUSED)
{
	static const struct {
		const char *body, *template, *expected;
	} table[] = {
		{OPENED(ALERT("a", "", "https://w.x/[a](b)")), "{{memo}}",
			"https://w.x/\\[a\\](b)"},
		{OPENED(ALERT("a", "", "https://w.x/@all")), "{{memo}}", "https://w.x/%40all"},
		{OPENED(ALERT("a", "", "http://[::1]:80/a_b")), "{{memo}}", "http://[::1]:80/a_b"},
		{OPENED(ALERT("a", "https://w.co", "https://w.com")), "{{reason}}",
			"https:\u200b//w.\u200bco"},
		{OPENED(ALERT("w.com", "", "https://w.com/")), "{{monitor}}", "w.com"},
		{OPENED(ALERT("a.de) [b](@c", "", "")),
			"[wiki](https://w.x/{{monitor}}) [q]({{url}})",
			"[wiki](https://w.x/a.de%29%20%5Bb%5D%28%40c) [q](" LINK ")"},
	};
	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		struct notification_style style = {.text = mem_strdup(table[i].template)};
		struct notification *b = notification_new(table[i].body, &style);
		char *text = chat_text(b, &chat_markdown);
		assert_string_equal(text, table[i].expected);
		free(text);
		notification_free(b);
		free(style.text);
	}
}

static void mattermost_gets_names_of_options_as_they_are(void **state UNUSED)
{
	struct notification *n =
		notification_new(OPENED(ALERT("a", "", "")), &(struct notification_style){0});
	char *text = chat_escape(n, &chat_mattermost, "body_contains _a_ a__b a_", CHAT_VALUE);

	assert_string_equal(text, "body_contains \\_a\\_ a\\_\\_b a\\_");
	free(text);
	notification_free(n);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(text_stays_text, setup, teardown),
		cmocka_unit_test_setup_teardown(permitted_links_stay_links, setup, teardown),
		cmocka_unit_test(links_end_where_markup_begins),
		cmocka_unit_test(mattermost_gets_names_of_options_as_they_are),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
