// SPDX-License-Identifier: MIT
/* Signatures and answers for Twilio. The chain of calls is tested with real requests in tests/e2e/notifications/test_phone.py. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/notify/channels/phone_keys.h"
#include "coordinator/notify/channels/twilio.h"
#include "quorate/attr.h"
#include "tests/unit/alert_kit.h"

#include <stdlib.h>
#include <string.h>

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

// clang-format off
static const struct {
	const char *keys;
	struct call_offer offer;
	bool has_next_number;
	enum callback_act act; /* of the last key */
	enum phone_phrase phrase;
	bool settled;
	const char *menu; /* the keys that it names */
} presses[] = {
	{"1", {.alerts = 1}, false, CALLBACK_ACKNOWLEDGE, PHONE_COVERED, true, "1"},
	{"1", {.alerts = 0}, false, CALLBACK_ACKNOWLEDGE, PHONE_THANKS, true, "1"},
	{"2", {.alerts = 1}, false, CALLBACK_NOTHING, PHONE_ALERT, false, "1"},
	{"2", {.alerts = 1, .next_step = true}, true, CALLBACK_NOTHING, PHONE_NEXT, false, "12"},
	{"2", {.alerts = 5, .next_step = true}, false, CALLBACK_PASS_ON, PHONE_NEXT, true, "12"},
	{"9", {.alerts = 1, .action = true}, false, CALLBACK_NOTHING, PHONE_SURE, false, "19"},
	{"979", {.alerts = 1, .action = true}, false, CALLBACK_NOTHING, PHONE_SURE, false, "19"},
	{"99", {.alerts = 1, .action = true}, false, CALLBACK_REQUEST_ACTION, PHONE_REQUESTED, true, "19"},
	{"99", {.alerts = 1}, false, CALLBACK_REQUEST_ACTION, PHONE_NO_ACTION, false, "1"},
	{"99", {.alerts = 5}, false, CALLBACK_NOTHING, PHONE_ALERT, false, "1"},
	{"992", {.alerts = 1, .action = true}, true, CALLBACK_NOTHING, PHONE_NEXT, false, "129"},
	{"992", {.alerts = 1, .next_step = true, .action = true}, false, CALLBACK_PASS_ON, PHONE_NEXT, true, "129"},
};
// clang-format on

static void keys_do_what_the_menu_offers(void **state UNUSED)
{
	for (size_t i = 0; i < ARRAY_LEN(presses); i++) {
		struct phone_keys keys = {0};
		struct phone_step step = {0};
		for (const char *key = presses[i].keys; *key; key++)
			step = phone_keys_press(
				&keys, *key, &presses[i].offer, presses[i].has_next_number);
		if (step.act != presses[i].act || step.phrase != presses[i].phrase ||
			keys.settled != presses[i].settled)
			fail_msg("row %zu", i);
		char *menu = phone_menu(
			&presses[i].offer, presses[i].has_next_number, NOTIFICATION_ENGLISH);
		assert_int_equal(strstr(menu, "acknowledge") != NULL, presses[i].offer.alerts > 0);
		for (const char *key = "129"; *key; key++)
			assert_int_equal(
				strchr(menu, *key) != NULL, strchr(presses[i].menu, *key) != NULL);
		free(menu);
	}
}

#define OPENED(organization, case_id)                                                              \
	"{\"event\":\"opened\",\"case\":\"" case_id "\",\"organization\":\"" organization          \
	"\",\"kind\":\"down\","                                                                    \
	"\"severity\":\"critical\",\"state\":\"open\",\"first_of\":{\"organization\":1},\"monitor\":{\"name\":\"shop\"}}"

static void a_template_cannot_hide_an_organization(void **state UNUSED)
{
	static char template[] = "{{#alerts}}wake up {{/alerts}}";
	struct notification *notification = notification_new(
		"{\"type\":\"alerts.digest\",\"data\":{\"count\":2,\"organization\":null,\"organizations\":2,\"groups\":{\"opened\":{\"alerts\":2,\"down\":2}},"
		"\"alerts\":[" OPENED("hosting", "AAA-AAA") "," OPENED("clinic", "BBB-BBB") "]}}",
		&(struct notification_style){.text = template});
	char *text = phone_text(notification, false);
	if (!strstr(text, "hosting") || !strstr(text, "clinic") || !strstr(text, "wake up"))
		fail_msg("%s", text);
	free(text);
	notification_free(notification);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(signatures_are_verified),
		cmocka_unit_test(a_name_cannot_become_a_command),
		cmocka_unit_test(japanese_has_a_voice_that_speaks_it),
		cmocka_unit_test(keys_do_what_the_menu_offers),
		cmocka_unit_test(a_template_cannot_hide_an_organization),
		cmocka_unit_test(people_are_called_for_what_begins),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
