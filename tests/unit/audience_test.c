// SPDX-License-Identifier: MIT
/* What a customer is shown: documents full of what is none of theirs, walked to the last string. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/explain/alert_story.h"
#include "coordinator/explain/audience.h"

#include "coordinator/core/thresholds/forecast.h"
#include "coordinator/core/probe_health.h"
#include "quorate/reason.h"
#include "quorate/attr.h"

#include <stdlib.h>
#include <string.h>

/* Everything of ours is spelled with one of these. */
static const char *const ours[] = {"tokyo-1", "osaka-9", "globex", "anna", "10.9.8.7", "resolver",
	"quarantine", "http://here"};

#define VOTE(fate, reason, why)                                                                    \
	"{\"probe\":\"tokyo-1\",\"region\":\"ap-northeast-1\",\"seat\":0,\"verdict\":\"down\","    \
	"\"reason\":\"" reason                                                                     \
	"\",\"at\":\"2026-11-21T18:30:49.310Z\",\"age_ms\":812,\"fate\":\"" fate "\"," why         \
	"\"private_to\":\"globex\",\"detail\":\"seen by tokyo-1 "                                  \
	"through resolver 10.9.8.7\",\"address\":\"10.9.8.7:3128\",\"hops\":[{\"url\":"            \
	"\"http://shop/\",\"status\":200,\"address\":\"10.9.8.7:3128\"}],\"self\":\"tokyo-1\"}"
#define COUNTED_VOTE                                                                               \
	"{\"probe\":\"osaka-9\",\"region\":\"ap-northeast-3\",\"seat\":1,\"verdict\":\"down\","    \
	"\"reason\":\"http.status\",\"at\":\"2026-11-21T18:30:49.310Z\",\"age_ms\":812,"           \
	"\"fate\":\"counted\",\"detail\":\"status 503\",\"status\":503,\"second_opinion\":{"       \
	"\"state\":\"confirms\",\"probe\":\"tokyo-1\",\"detail\":\"resolver 10.9.8.7\"}}"
#define QUORUM                                                                                     \
	"{\"seats\":3,\"down\":2,\"up\":2,\"counted\":{\"down\":2,\"up\":0,\"warning\":0,"         \
	"\"split\":0,\"absent\":1},\"rounds\":2}"
#define VOTES                                                                                      \
	"[" VOTE("counted", "dns.timeout", "") "," COUNTED_VOTE "," VOTE(                          \
		"excluded", "ok", "\"why\":\"quarantine\",") "]"
#define ALERT(kind)                                                                                \
	"{\"id\":\"1\",\"case\":\"K7F-2QX\",\"organization\":\"acme\",\"state\":\"closed\","       \
	"\"severity\":\"critical\",\"kind\":\"" kind                                               \
	"\",\"monitor\":{\"name\":\"shop\",\"memo\":\"ask anna\"},"                                \
	"\"probe\":{\"name\":\"tokyo-1\"},\"monitors\":[\"globex shop\"],\"reason\":{\"code\":"    \
	"\"dns.timeout\",\"text\":\"no answer from resolver 10.9.8.7\",\"class\":\"down\","        \
	"\"ja\":\"x\"},\"opened_at\":\"2026-11-21T18:30:53.156Z\",\"closed_at\":"                  \
	"\"2026-11-21T18:40:00.000Z\",\"closed_by\":\"anna\",\"acknowledged_at\":"                 \
	"\"2026-11-21T18:31:00.000Z\",\"acknowledged_by\":\"anna\",\"changed_at\":"                \
	"\"2026-11-21T18:32:00.000Z\",\"opening\":{\"kind\":\"down\",\"by\":\"anna\","             \
	"\"quorum\":" QUORUM ",\"votes\":" VOTES "},\"recovery\":{\"quorum\":" QUORUM              \
	",\"votes\":" VOTES                                                                        \
	"},\"comments\":[{\"at\":\"2026-11-21T18:33:00.000Z\",\"by\":\"anna\",\"text\":\"tokyo-1 " \
	"is odd\"}],\"observed\":{\"address\":\"10.9.8.7:3128\",\"status\":503,\"families\":[{"    \
	"\"family\":\"ipv4\",\"reason\":\"dns.timeout\",\"detail\":\"resolver 10.9.8.7\","         \
	"\"address\":\"10.9.8.7:53\"}]},\"url\":\"http://here/alerts/K7F-2QX\",\"quorum\":" QUORUM \
	",\"votes\":" VOTES ",\"new\":{\"member\":\"tokyo-1\"}}"
#define EXPLANATION                                                                                \
	"{\"monitor\":{\"name\":\"shop\",\"external_id\":\"7\"},\"state\":\"paused\","             \
	"\"sentence\":"                                                                            \
	"\"PAUSED by anna until tomorrow\",\"votes\":" VOTES ",\"refusals\":[{\"probe\":"          \
	"\"tokyo-1\"}],\"quarantine\":[{\"probe\":\"tokyo-1\"}],\"holding\":[{\"why\":\"budget\"," \
	"\"words\":\"tokyo-1 has too much\"},{"                                                    \
	"\"why\":\"parent\",\"words\":\"parent router is down\"}],\"outlook\":[{\"words\":"        \
	"\"1 more\"}],\"new\":\"globex\"}"

static json_t *parsed(const char *text)
{
	json_error_t error;
	json_t *out = json_loads(text, 0, &error);

	if (!out)
		fail_msg("%s at %d", error.text, error.position);
	return out;
}

/* Member names, too. */
static void assert_nothing_of_ours(const json_t *document)
{
	char *text = json_dumps(document, JSON_ENCODE_ANY);

	for (size_t i = 0; i < ARRAY_LEN(ours); i++)
		if (strstr(text, ours[i]))
			fail_msg("'%s' in %s", ours[i], text);
	free(text);
}

static void assert_says(const json_t *document, const char *part)
{
	char *text = json_dumps(document, JSON_COMPACT);

	if (!strstr(text, part))
		fail_msg("no '%s' in %s", part, text);
	free(text);
}

static void test_alert(void **state UNUSED)
{
	json_t *alert = parsed(ALERT("down")), *shown = audience_alert(alert),
	       *story = alert_story(shown);

	assert_nothing_of_ours(shown);
	assert_nothing_of_ours(story);
	assert_says(shown, "\"probe\":\"a probe in ap-northeast-1\"");
	assert_says(shown, "\"detail\":\"status 503\"");
	assert_says(shown, "\"second_opinion\":{\"state\":\"confirms\"}");
	assert_says(shown, "\"detail\":\"the DNS query timed out\"");
	assert_says(shown, "\"text\":\"the DNS query timed out\"");
	assert_says(shown, "\"verdict\":null,\"reason\":null"); /* of the excluded one */
	assert_says(shown, "\"organization\":\"acme\"");
	assert_says(story, "a probe in ap-northeast-1 (dns.timeout); a probe in ap-northeast-3 "
			   "(http.status)");
	json_decref(story);
	json_decref(shown);
	json_decref(alert);
}

static void test_alert_about_a_probe(void **state UNUSED)
{
	json_t *alert = parsed(ALERT("probe"));

	assert_null(audience_alert(alert));
	json_decref(alert);
}

static void test_explanation(void **state UNUSED)
{
	json_t *x = parsed(EXPLANATION), *shown = audience_explanation(x);

	assert_nothing_of_ours(shown);
	assert_says(shown, "\"sentence\":\"PAUSED: it is not checked.\"");
	assert_says(shown, "parent router is down");
	assert_says(shown, "\"external_id\":\"7\"");
	assert_says(shown, "1 more");
	assert_null(json_object_get(shown, "refusals"));
	json_decref(shown);
	json_decref(x);
}

/* Each that holding.c has: what the customer's own settings, monitors and works hold back is told. */
static void test_what_holds_is_told(void **state UNUSED)
{
	static const struct {
		const char *why;
		bool told;
	} table[] = {{"start", false}, {"maintenance", true}, {"parent", true},
		{"mass_flip", false}, {"flapping", true}, {"after", true},
		{"recovered_after", true}, {"silence", true}, {"budget", false},
		{"unanswered", false}, {"backoff", true}, {"undetermined_after", true},
		{"told_by_probes", false}, {"new_one", false}};

	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		json_t *x =
			json_pack("{s:[{s:s, s:s}]}", "holding", "why", table[i].why, "words", "x");
		json_t *shown = audience_explanation(x);

		assert_int_equal(json_array_size(json_object_get(shown, "holding")), table[i].told);
		json_decref(shown);
		json_decref(x);
	}
}

static void test_japanese(void **state UNUSED)
{
	json_t *x = parsed(
		       "{\"reason\":{\"code\":\"tcp.refused\",\"text\":\"t\",\"ja\":\"接続\"},"
		       "\"votes\":[{\"reason\":\"tcp.refused\",\"detail\":\"by x\"},{\"reason\":"
		       "\"ok\",\"detail\":\"200\"},{\"reason\":\"ok\",\"detail\":\"connected to "
		       "x\"},{\"reason\":\"program.warning\",\"detail\":"
		       "\"DISK 9%\"},{\"reason\":\"ok\",\"detail\":\"2 of 13 answered by x, 1 "
		       "ms\"},{\"reason\":\"ok\",\"detail\":\"4 of 5 replies from x\"},"
		       "{\"reason\":\"tcp.refused\",\"detail\":\"step 'log in': by x\"}],"
		       "\"holding\":[{\"why\":\"after\",\"until\":\"12:00\",\"words\":\"w\"}]}"),
	       *shown = audience_japanese(x);

	assert_says(shown, "\"text\":\"接続\"");
	assert_says(shown, "\"detail\":\"接続が拒否されました\"");
	assert_says(shown, "\"detail\":\"200\"");
	assert_says(shown, "\"detail\":\"接続しました\"");
	assert_says(shown, "\"detail\":\"13 回中 2 回応答\"");
	assert_says(shown, "\"detail\":\"5 回中 4 回応答\"");
	assert_says(shown, "\"detail\":\"プログラムが警告を出しています：DISK 9%\"");
	assert_says(shown, "\"detail\":\"ステップ 'log in'：接続が拒否されました\"");
	assert_says(shown, "\"words\":\"停止が続くと、アラートが発生します（12:00 まで）\"");
	assert_says(x, "\"text\":\"t\"");
	json_decref(shown);
	json_decref(x);
}

static void assert_keeps_facts(const char *code, const char *ja)
{
	json_t *reason = json_pack("{s:s, s:s*, s:s}", "code", code, "ja", ja, "text",
		"step 'pay': status 503 after 812 ms, 11 days left");
	char *text = audience_reason_japanese(reason);

	if (!text || (unsigned char)text[0] < 0x80 || !strstr(text, "'pay'") ||
		!strstr(text, "503") || !strstr(text, "812") || !strstr(text, "11"))
		fail_msg("%s: %s", code, text ? text : "no Japanese text");
	free(text);
	json_decref(reason);
}

static void test_japanese_does_not_repeat_the_english_sentence(void **state UNUSED)
{
	static const char *const table[][3] = {
		{"http.timeout", "the response timed out (1000 ms)", "文（1000 ms）"},
		{"tls.timeout", "the TLS handshake timed out (5000 ms)", "文（5000 ms）"},
		{"http.timeout", "the response timed out: 0 bytes (of 9)", "文（0 bytes (of 9)）"},
		{"http.timeout", "hop 2 (1000 ms)", "文（hop 2 (1000 ms)）"},
	};

	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		char *text = audience_reason_in_japanese(table[i][0], "文", table[i][1], NULL);
		assert_string_equal(text, table[i][2]);
		free(text);
	}
}

static void test_japanese_keeps_the_facts_of_every_reason(void **state UNUSED)
{
	static const char *const others[] = {"quorum.undetermined", "quorum.failures",
		"quorum.flapping", "probe.sight", "probe.quorum", "objective.burn",
		"objective.exhausted", "same.differs", "same.changed"};
	char code[64];

	for (enum reason r = 0; r < REASON_COUNT; r++)
		assert_keeps_facts(reason_code(r), reason_text_ja(r));
	for (size_t i = 0; i < ARRAY_LEN(others); i++)
		assert_keeps_facts(others[i], NULL);
	for (size_t i = 1; probe_fault_names[i]; i++) {
		snprintf(code, sizeof(code), "probe.%s", probe_fault_names[i]);
		assert_keeps_facts(code, NULL);
	}
	for (size_t i = 0; i <= FORECAST_VALUE; i++) {
		snprintf(code, sizeof(code), "forecast.%s", forecast_of_names[i]);
		assert_keeps_facts(code, NULL);
	}
}

static void test_japanese_has_frequent_facts_without_english(void **state UNUSED)
{
	static const char *const table[][2] = {
		// clang-format off
		{"status 503 from https://a.example/$1@2*", "ステータスコード 503、https://a.example/$1@2*"},
		{"the answer took 812 ms, warning from 500 ms", "応答 812 ms、警告のしきい値 500 ms"},
		{"step 'pay' took 812 ms, critical from 500 ms", "ステップ 'pay' 812 ms、重大のしきい値 500 ms"},
		{"the answer, on average over 1m30s (3 checks), took 812 ms, warning from 500 ms",
			"応答（1 分 30 秒の平均、チェック 3 回） 812 ms、警告のしきい値 500 ms"},
		{"the certificate of a.example expires in 1 day, critical below 7 days", "a.example、残り 1 日、重大のしきい値 7 日"},
		{"the registration of a.example expires on 2027-01-19, in 23 days", "a.example、期限 2027-01-19、残り 23 日"},
		{"3 of 20 checks failed in the last 10m", "直近 10 分のチェック 20 回中 3 回"},
		{"nothing heard from probe p-1 (tokyo) for 44 s", "p-1、リージョン tokyo、応答なし 44 秒"},
		{"4.0 s of downtime in the last hour: that is 2.1 % of the error budget of the month, and the alert threshold is 2 %; 3m 10s of the budget is left",
			"直近 1 時間の停止時間 4.0 秒は、今月のエラーバジェットの 2.1 %、アラートのしきい値 2 %。残り 3 分 10 秒"},
		{"4.0 s of downtime in the last hour: that is 2.1 % of the error budget of the month, and 2 % is too much in this time; 3m 10s of the budget is left",
			"直近 1 時間の停止時間 4.0 秒は、今月のエラーバジェットの 2.1 %、上限 2 %。残り 3 分 10 秒"},
		{"50m of downtime in 30 days; the budget is used up, and exceeded by 7m 00s", "30 日の停止時間 50 分。7 分 0 秒の超過"},
		/* A text of which a part is unknown stays whole. */
		{"the handshake took 812 ms, warning from 500 ms", NULL},
		{"probe p (r) contradicts the quorum on 3 of its 4 monitors; its votes do not count", "p、リージョン r、モニター 4 件中 3 件。投票から除外されています"},
		{"status 503", NULL},
		// clang-format on
	};

	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		json_t *reason = json_pack("{s:s, s:s}", "ja", "理由", "text", table[i][0]);
		char *text = audience_reason_japanese(reason), wanted[512];
		snprintf(wanted, sizeof(wanted), "理由（%s）", table[i][table[i][1] != NULL]);
		assert_string_equal(text, wanted);
		free(text);
		json_decref(reason);
	}
}

static void test_which_events_an_organization_may_read(void **state UNUSED)
{
	static const struct {
		const char *type, *data, *scope;
		bool readable;
	} table[] = {
		{"alert.opened", "{\"organization\":\"acme\",\"kind\":\"down\"}", "acme", true},
		{"alert.opened", "{\"organization\":\"globex\",\"kind\":\"down\"}", "acme", false},
		{"alert.opened", "{\"organization\":\"acme\",\"kind\":\"probe\"}", "acme", true},
		{"alert.opened", "{\"organization\":\"default\",\"kind\":\"probe\"}", "default",
			false},
		{"coordinator.degraded", "{\"channel\":\"acme/chat\"}", "acme", true},
		{"coordinator.degraded", "{\"channel\":\"acme2/chat\"}", "acme", false},
		{"coordinator.degraded", "{\"channel\":\"acme\"}", "acme", false},
		{"coordinator.degraded", "{\"store\":\"state\"}", "acme", false},
		{"organization.jumped", "{\"organization\":\"acme\"}", "acme", false},
	};

	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		json_t *event = json_pack("{s:s, s:o}", "type", table[i].type, "data",
			json_loads(table[i].data, 0, NULL));
		assert_int_equal(audience_may_read(event, table[i].scope), table[i].readable);
		json_decref(event);
	}
}

static void test_lists_have_what_single_alerts_have(void **state UNUSED)
{
	json_t *alert = json_loads(ALERT("down"), 0, NULL), *own = audience_own_alert(alert);
	json_t *digest = json_pack("{s:s, s:{s:[O], s:[{s:s, s:s}]}}", "type", "alerts.digest",
		"data", "alerts", alert, "in_common", "what", "address", "value", "10.9.8.7");
	json_t *expected = json_pack("{s:s, s:{s:[O], s:[]}}", "type", "alerts.digest", "data",
		"alerts", own, "in_common");
	json_t *shown = audience_event(digest), *public = audience_alert(alert);

	assert_true(json_equal(shown, expected));
	assert_int_equal(json_object_del(own, "url"), 0);
	assert_int_equal(json_object_del(json_object_get(own, "monitor"), "memo"), 0);
	assert_true(json_equal(own, public));
	json_decref(public);
	json_decref(shown);
	json_decref(expected);
	json_decref(digest);
	json_decref(own);
	json_decref(alert);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_alert),
		cmocka_unit_test(test_alert_about_a_probe),
		cmocka_unit_test(test_japanese_keeps_the_facts_of_every_reason),
		cmocka_unit_test(test_japanese_has_frequent_facts_without_english),
		cmocka_unit_test(test_which_events_an_organization_may_read),
		cmocka_unit_test(test_lists_have_what_single_alerts_have),
		cmocka_unit_test(test_explanation),
		cmocka_unit_test(test_what_holds_is_told),
		cmocka_unit_test(test_japanese),
		cmocka_unit_test(test_japanese_does_not_repeat_the_english_sentence),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
