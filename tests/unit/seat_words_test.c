// SPDX-License-Identifier: MIT
/* How people read a reason that mentions seats, and that their own text is never changed. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/explain/alert_story.h"
#include "coordinator/explain/audience.h"
#include "coordinator/explain/seat_words.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"

#include <string.h>

enum layout { REGIONS, SHARED_REGION, ONE };

static json_t *alert_with(const char *kind, const char *code, const char *text, enum layout layout)
{
	return json_pack("{s:s, s:s, s:{s:s}, s:{s:s, s:s}, s:{s:i}, s:[{s:i, s:s}, {s:i, s:s}]}",
		"kind", kind, "severity", "critical", "monitor", "name", "shop", "reason", "code",
		code, "text", text, "quorum", "seats", layout == ONE ? 1 : 3, "votes", "seat", 0,
		"region", "tokyo", "seat", 1, "region",
		layout == SHARED_REGION ? "tokyo" : "paris");
}

static void only_our_own_words_change(void **state UNUSED)
{
	// clang-format off
	static const struct {
		const char *kind, *code, *text;
		enum layout layout;
		enum notification_language language;
		const char *display;
	} table[] = {
		{"down", "content.forbidden", "the body (18 bytes) has \"0 of 50 seats free\"", REGIONS, 0, NULL},
		{"down", "program.critical", "2 of 3 seats see a delay", REGIONS, 0, NULL},
		{"down", "program.critical", "1 of 9 checks failed in the last hour: disk; seen from db1", ONE, 0, NULL},
		{"differs", "same.differs", "2 of 3 seats see \"4 of 5 seats see\"; others: \"no seat\" (paris)", REGIONS, 0,
			"2 of 3 regions see \"4 of 5 seats see\"; others: \"no seat\" (paris)"},
		{"differs", "same.differs", "no single value has a majority of the 3 seats: \"{a}\" (x), \"$1\" (y)", SHARED_REGION, 0,
			"no single value has a majority of the 3 locations: \"{a}\" (x), \"$1\" (y)"},
		{"differs", "same.differs", "2 of 3 seats see \"リージョン中\"; others: \"b\" (paris)", SHARED_REGION, NOTIFICATION_JAPANESE,
			"リージョンによって値が異なります（3 ロケーション中 2 は \"リージョン中\"、その他は \"b\" (paris)）"},
		{"changed", "same.changed", "3 of 3 seats see \"2.0\" in place of \"1.0\"", REGIONS, 0, "3 of 3 regions see \"2.0\" in place of \"1.0\""},
		{"changed", "same.changed", "1 of 1 seats see \"2.0\" in place of \"1.0\"", ONE, 0, "the value is \"2.0\" in place of \"1.0\""},
		{"changed", "same.changed", "1 of 1 seats see \"2.0\" in place of \"1.0\"", ONE, NOTIFICATION_JAPANESE, "値が\"1.0\"から\"2.0\"に変わりました"},
		{"addresses", "addresses.failing", "192.0.2.1: status 503, 1 of 2 seats left, 2 of 3 seats say so", REGIONS, 0,
			"192.0.2.1: status 503, 1 of 2 seats left, 2 of 3 regions say so"},
		{"slow", "slow.unusual", "900 ms from tokyo, usually below 200 ms at this hour; 2 of 3 seats have been above their limit for 5m", REGIONS, 0,
			"900 ms from tokyo, usually below 200 ms at this hour; 2 of 3 regions have been above their limit for 5m"},
		{"failures", "quorum.failures", "3 of 9 checks failed in the last 1h: timeout; seen from tokyo", ONE, 0, "3 of 9 checks failed in the last 1h: timeout"},
		{"failures", "quorum.failures", "3 of 9 checks failed in the last 1h: timeout; seen from tokyo", REGIONS, 0, NULL},
		{"probe", "probe.unproven", "1 monitor is judged without the seats that cannot reach the target (seat map); set 'regions'", REGIONS, 0,
			"1 monitor is judged without the locations that cannot reach the target (seat map); set 'regions'"},
	};
	// clang-format on

	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		json_t *stored =
			alert_with(table[i].kind, table[i].code, table[i].text, table[i].layout);
		json_t *shown = seat_words_display(json_incref(stored), table[i].language);
		const char *display = value_text(shown, "reason.display", NULL);

		if (table[i].display ? !text_same(display, table[i].display) : display != NULL)
			fail_msg("row %zu: %s", i, display ? display : "no display");
		assert_string_equal(value_text(shown, "reason.text", ""), table[i].text);
		assert_null(value_at(stored, "reason.display"));
		json_decref(shown);
		json_decref(stored);
	}
}

static void a_customer_reads_no_hidden_address(void **state UNUSED)
{
	json_t *stored = alert_with("addresses", "addresses.failing",
		"192.0.2.1: status 503, 2 of 3 seats say so", REGIONS);
	json_t *shown = seat_words_display(audience_own_alert(stored), NOTIFICATION_ENGLISH);

	assert_non_null(value_at(shown, "reason"));
	assert_null(strstr(value_text(shown, "reason.display", ""), "192.0.2.1"));
	json_decref(shown);
	json_decref(stored);
}

static void the_story_quotes_a_text_as_it_is(void **state UNUSED)
{
	json_t *stored = alert_with(
		"down", "content.forbidden", "it has \"0 of 50 seats. All seats were\"", REGIONS);
	json_t *story = alert_story(stored);

	assert_non_null(strstr(member_text(story, "sentence"), "0 of 3 seats voted down"));
	assert_non_null(strstr(member_text(story, "display"), "0 of 3 regions voted down"));
	assert_non_null(strstr(member_text(story, "display"), "\"0 of 50 seats. All seats were\""));
	json_decref(story);
	json_decref(stored);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(only_our_own_words_change),
		cmocka_unit_test(a_customer_reads_no_hidden_address),
		cmocka_unit_test(the_story_quotes_a_text_as_it_is),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
