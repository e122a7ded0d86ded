// SPDX-License-Identifier: MIT
/* Signatures and answers for Twilio. The chain of calls is tested with real requests in tests/e2e/test_phone.py. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/notify/channels/phone_words.h"
#include "coordinator/notify/channels/twilio.h"
#include "quorate/attr.h"
#include "tests/unit/alert_kit.h"

#include <stdlib.h>

/* The request that Twilio's own page about security has as its example. */
#define EXAMPLE_URL "https://mycompany.com/myapp.php?foo=1&bar=2"
#define EXAMPLE                                                                                    \
	"{\"CallSid\":\"CA1234567890ABCDE\",\"To\":\"+18005551212\",\"Digits\":\"1234\","          \
	"\"From\":\"+12349013030\",\"Caller\":\"+12349013030\"}"
#define EXAMPLE_SIGNATURE "0/KCTR6DLpKmkAf8muzZqo1nDgQ="

static void signatures_are_verified(void **state UNUSED)
{
	static const struct {
		const char *token, *url, *form, *signature;
		bool genuine;
	} cases[] = {
		{"12345", EXAMPLE_URL, EXAMPLE, EXAMPLE_SIGNATURE, true},
		{"12345", "https://mycompany.com:443/myapp.php?foo=1&bar=2", EXAMPLE,
			EXAMPLE_SIGNATURE, true},
		{"12345", "https://mycompany.com:7443/myapp.php?foo=1&bar=2", EXAMPLE,
			EXAMPLE_SIGNATURE, true},
		{"12346", EXAMPLE_URL, EXAMPLE, EXAMPLE_SIGNATURE, false},
		{"12345", EXAMPLE_URL "1", EXAMPLE, EXAMPLE_SIGNATURE, false},
		{"12345", EXAMPLE_URL, "{\"Digits\":\"1234\"}", EXAMPLE_SIGNATURE, false},
		{"12345", EXAMPLE_URL, EXAMPLE, "", false},
		{"12345", EXAMPLE_URL, EXAMPLE, EXAMPLE_SIGNATURE "=", false},
	};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		json_t *form = json_loads(cases[i].form, 0, NULL);
		if (twilio_verify(cases[i].token, cases[i].url, form, cases[i].signature) !=
			cases[i].genuine)
			fail_msg("case %zu", i);
		json_decref(form);
	}
}

static void a_name_cannot_become_a_command(void **state UNUSED)
{
	const struct twilio_speech speech = {.language = "en-US",
		.text = "<Dial>&\"",
		.menu = "Press 1.",
		.url = "https://q/calls/a?b&c"};
#define GATHER                                                                                     \
	"<Gather numDigits=\"1\" timeout=\"10\" method=\"POST\" "                                  \
	"action=\"https://q/calls/a?b&amp;c\"><Say "                                               \
	"language=\"en-US\">&lt;Dial&gt;&amp;&quot;</Say><Say language=\"en-US\">Press 1.</Say>"   \
	"</Gather>"
	char *text = twilio_say(&speech);
	assert_string_equal(text,
		"<?xml version=\"1.0\" encoding=\"UTF-8\"?><Response>" GATHER GATHER
		"<Hangup/></Response>");
	free(text);
}

static void japanese_has_a_voice_that_speaks_it(void **state UNUSED)
{
	char *text = twilio_say(&(struct twilio_speech){.language = "ja-JP", .text = "障害"});
	assert_non_null(strstr(text, "<Say language=\"ja-JP\" voice=\"Polly.Mizuki\">障害</Say>"));
	free(text);
}

static void people_are_called_for_what_begins(void **state UNUSED)
{
	static const struct {
		const char *body;
		enum phone_cause cause;
	} cases[] = {
		{"{\"type\":\"alert.opened\"}", PHONE_ALARM},
		{"{\"type\":\"alerts.opened\"}", PHONE_ALARM},
		{"{\"type\":\"alert.changed\",\"acknowledgement_lapsed\":true}", PHONE_ALARM},
		{"{\"type\":\"alert.changed\"}", PHONE_NO_CAUSE},
		{"{\"type\":\"channel.test\"}", PHONE_TEST},
		{"{\"type\":\"alert.closed\"}", PHONE_NO_CAUSE},
		{"{\"type\":\"alert.acknowledged\"}", PHONE_NO_CAUSE},
		{"{\"type\":\"alert.action\"}", PHONE_NO_CAUSE},
	};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		json_t *message = json_loads(cases[i].body, 0, NULL);
		const struct alert_event *event = kit_event(message);
		assert_int_equal(phone_cause_of(event->type, effect_of(event)), cases[i].cause);
		json_decref(message);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(signatures_are_verified),
		cmocka_unit_test(a_name_cannot_become_a_command),
		cmocka_unit_test(japanese_has_a_voice_that_speaks_it),
		cmocka_unit_test(people_are_called_for_what_begins),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
