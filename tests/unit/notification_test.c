// SPDX-License-Identifier: MIT
/* What people read of each message, in both languages, and what customers read of it. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "tests/unit/alert_kit.h"
#include "coordinator/messages/notification.h"
#include "quorate/attr.h"

#include <stdlib.h>
#include <string.h>
#include <time.h>

#define VOTE(region, verdict, fate)                                                                \
	"{\"probe\":\"tokyo-1\",\"region\":\"" region "\",\"verdict\":\"" verdict                  \
	"\",\"reason\":\"tcp.refused\",\"fate\":\"" fate "\"}"
#define ALERT(type, kind, name, more)                                                              \
	"{\"type\":\"" type                                                                        \
	"\",\"timestamp\":\"2026-11-21T18:30:53.156Z\",\"data\":{\"id\":\"1\",\"case\":"           \
	"\"K7F-2QX\",\"organization\":\"acme\",\"kind\":\"" kind                                   \
	"\",\"severity\":\"critical\",\"monitor\":{\"name\":\"" name                               \
	"\",\"target\":\"https://shop.example.com/\",\"memo\":\"Call Anna.\\nThen Ben.\"},"        \
	"\"reason\":{\"code\":\"tcp.refused\",\"text\":\"connection refused by 10.0.0.1:443\","    \
	"\"class\":\"down\",\"ja\":\"接続が拒否されました\"},\"started_at\":"            \
	"\"2026-11-21T18:30:49.310Z\",\"opened_at\":\"2026-11-21T18:30:53.156Z\"," more            \
	"\"votes\":[" VOTE("ap-northeast-1", "down", "counted") "," VOTE(                          \
		"eu-central-1", "down", "counted") "," VOTE("eu-central-1", "down",                \
		"counted") "," VOTE("us-east-1", "up", "counted") "," VOTE("sa-east-1", "down",    \
		"stale") "],\"url\":\"https://q.example/alerts/K7F-2QX\"}}"
#define OPENED ALERT("alert.opened", "down", "shop front", "")
#define REVIEWED(region, state)                                                                    \
	"{\"region\":\"" region                                                                    \
	"\",\"verdict\":\"down\",\"fate\":\"counted\",\"second_opinion\":{\"state\":\"" state      \
	"\"}}"
#define DISPUTED                                                                                   \
	"{\"type\":\"alert.opened\",\"data\":{\"kind\":\"down\",\"monitor\":{\"name\":\"shop\"},"  \
	"\"started_at\":\"2026-11-21T18:30:49.310Z\",\"votes\":[" REVIEWED(                        \
		"tokyo", "confirms") "," REVIEWED("paris", "silent") "," REVIEWED("ohio",          \
		"overrules") "]}}"
#define BLOCKED                                                                                    \
	"{\"type\":\"alert.opened\",\"data\":{\"kind\":\"down\",\"monitor\":{\"name\":\"shop\"},"  \
	"\"started_at\":\"2026-11-21T18:30:49.310Z\",\"reason\":{\"code\":\"http.status\",\"blocked\":true}}}"
#define COMPARED(kind, text)                                                                                 \
	"{\"type\":\"alert.opened\",\"data\":{\"case\":\"K7F-2QX\",\"kind\":\"" kind                         \
	"\",\"severity\":\"warning\","                                                                       \
	"\"monitor\":{\"name\":\"shop\"},\"reason\":{\"code\":\"same." kind "\",\"text\":\"" text            \
	"\"},"                                                                                               \
	"\"started_at\":\"2026-11-21T18:30:49.310Z\",\"votes\":[{\"region\":\"tokyo\",\"fate\":\"counted\"," \
	"\"crossed\":{\"" kind "\":\"warning\"}},{\"region\":\"paris\",\"fate\":\"counted\"}]}}"
#define DIFFERS COMPARED("differs", "2 of 3 seats see \\\"42\\\"; others: \\\"41\\\" (tokyo)")
#define CHANGED COMPARED("changed", "2 of 3 seats see \\\"b\\\" in place of (absent)")
#define BUNDLE(type, more)                                                                         \
	"{\"type\":\"" type                                                                        \
	"\",\"data\":{\"organization\":\"acme\",\"count\":3,\"alerts\":[{\"case\":\"K7F-2QX\","    \
	"\"monitor\":{\"name\":\"shop\"}},{\"case\":\"AAA-222\",\"monitor\":{\"name\":\"mail\"}}]" \
	",\"more\":" more ",\"url\":\"https://q.example/alerts\"}}"

enum { EN, JA };
enum { OPERATOR, CUSTOMER };

static const struct {
	int language, audience;
	const char *body, *text; /* NULL: nothing is said */
} cases[] = {
	{EN, OPERATOR, BLOCKED,
		"shop has been down (the probes may be blocked) since 2026-11-21 18:30:49 UTC\n"},
	{JA, CUSTOMER, BLOCKED,
		"shopが停止しているか、プローブがブロックされている可能性があります（2026-11-21 18:30:49 UTCから）\n"
		"原因: ステータスコードが期待と異なります\n"},
	{EN, CUSTOMER, DIFFERS,
		"shop has returned different values to different regions since 2026-11-21 18:30:49 UTC\n"
		"Reason: 2 of 3 regions see \"42\"; others: \"41\" (tokyo)\n"
		"Seen from: tokyo\nSeverity: warning\nCase: K7F-2QX\n"},
	{JA, OPERATOR, DIFFERS,
		"shopの値がリージョンによって異なります（2026-11-21 18:30:49 UTCから）\n"
		"原因: リージョンによって値が異なります（3リージョン中2は \"42\"、その他は \"41\" (tokyo)）\n"
		"検知リージョン: tokyo\n重要度: 警告\nケース: K7F-2QX\n"},
	{JA, CUSTOMER, CHANGED,
		"shopの値が変更されました（2026-11-21 18:30:49 UTCから）\n"
		"原因: 承認されていない値です（3リージョン中2で（なし）から \"b\" に変更）\n"
		"検知リージョン: tokyo\n重要度: 警告\nケース: K7F-2QX\n"},
	{EN, OPERATOR, OPENED,
		"shop front of acme has been down since 2026-11-21 18:30:49 UTC\n"
		"Target: https://shop.example.com/\n"
		"Reason: connection refused by 10.0.0.1:443\n"
		"Seen from: ap-northeast-1, eu-central-1\n"
		"Severity: critical\n"
		"Case: K7F-2QX\n"
		"Memo: Call Anna.\nThen Ben.\n"
		"Link: https://q.example/alerts/K7F-2QX\n"},
	{JA, OPERATOR, OPENED,
		"acmeのshop frontが停止しています（2026-11-21 18:30:49 UTCから）\n"
		"対象: https://shop.example.com/\n"
		"原因: 接続が拒否されました（10.0.0.1:443）\n"
		"検知リージョン: ap-northeast-1, eu-central-1\n"
		"重要度: 重大\n"
		"ケース: K7F-2QX\n"
		"メモ: Call Anna.\nThen Ben.\n"
		"リンク: https://q.example/alerts/K7F-2QX\n"},
	{EN, CUSTOMER, OPENED,
		"shop front of acme has been down since 2026-11-21 18:30:49 UTC\n"
		"Target: https://shop.example.com/\n"
		"Reason: the connection was refused\n"
		"Seen from: ap-northeast-1, eu-central-1\n"
		"Severity: critical\n"
		"Case: K7F-2QX\n"},
	{JA, CUSTOMER, OPENED,
		"acmeのshop frontが停止しています（2026-11-21 18:30:49 UTCから）\n"
		"対象: https://shop.example.com/\n"
		"原因: 接続が拒否されました\n"
		"検知リージョン: ap-northeast-1, eu-central-1\n"
		"重要度: 重大\n"
		"ケース: K7F-2QX\n"},
	{EN, OPERATOR,
		ALERT("alert.closed", "down", "shop",
			"\"closed_at\":\"2026-11-21T18:34:07.310Z\","),
		"shop of acme works again, after 3m 18s\n"
		"Target: https://shop.example.com/\n"
		"Reason: connection refused by 10.0.0.1:443\n"
		"Case: K7F-2QX\n"
		"Memo: Call Anna.\nThen Ben.\n"
		"Link: https://q.example/alerts/K7F-2QX\n"},
	{EN, CUSTOMER,
		ALERT("alert.closed", "down", "shop",
			"\"closed_at\":\"2026-11-21T18:34:07.310Z\",\"closed_by\":\"anna\","
			"\"closed_because\":\"closed by hand\","),
		"The alert about shop of acme is closed, although it was still reported as down\n"
		"Target: https://shop.example.com/\n"
		"Reason: closed by hand\n"
		"Case: K7F-2QX\n"},
	{EN, CUSTOMER, ALERT("alert.acknowledged", "slow", "shop", "\"acknowledged_by\":\"anna\","),
		"Acknowledged: shop of acme has been slow since 2026-11-21 18:30:49 UTC\n"
		"Target: https://shop.example.com/\n"
		"Reason: the connection was refused\n"
		"Seen from: ap-northeast-1, eu-central-1\n"
		"Severity: critical\n"
		"Case: K7F-2QX\n"},
	{EN, CUSTOMER, DISPUTED,
		"shop has been down since 2026-11-21 18:30:49 UTC\n"
		"Seen from: ohio, paris, tokyo\n"
		"Second probe fails: tokyo\n"
		"Second probe succeeds: ohio\n"},
	{JA, CUSTOMER, DISPUTED,
		"shopが停止しています（2026-11-21 18:30:49 UTCから）\n"
		"検知リージョン: ohio, paris, tokyo\n"
		"別のプローブも失敗: tokyo\n"
		"別のプローブは成功: ohio\n"},
	{EN, CUSTOMER, ALERT("alert.opened", "probe", "", ""), NULL},
	{EN, OPERATOR, BUNDLE("alerts.opened", "1"),
		"3 monitors of acme are down\n"
		"Monitors: shop (K7F-2QX), mail (AAA-222) and 1 more\n"
		"Link: https://q.example/alerts\n"},
	{JA, CUSTOMER, BUNDLE("alerts.closed", "0"),
		"acmeのモニター3件が復旧しました\n"
		"モニター: shop (K7F-2QX), mail (AAA-222)\n"},
	{EN, OPERATOR,
		"{\"type\":\"coordinator.degraded\",\"data\":{\"channel\":\"chat\",\"detail\":"
		"\"HTTP status 500\"}}",
		"quorate has a problem with the channel chat\nReason: HTTP status 500\n"},
	{JA, OPERATOR,
		"{\"type\":\"coordinator.recovered\",\"data\":{\"store\":\"disk\",\"detail\":null}"
		"}",
		"quorate: データベース（ディスク）の問題が解消しました\n"},
	{EN, CUSTOMER, "{\"type\":\"coordinator.degraded\",\"data\":{\"backup\":\"regular\"}}",
		NULL},
	{EN, OPERATOR, "{\"type\":\"coordinator.degraded\",\"data\":{\"standby\":\"missing\"}}",
		"quorate has a problem with the second coordinator\n"},
	{EN, OPERATOR,
		"{\"type\":\"organization.jumped\",\"data\":{\"organization\":\"acme\","
		"\"monitors_before\":10,\"monitors\":5000}}",
		"acme has 5000 monitors now, and had 10 before\n"},
	{EN, CUSTOMER, "{\"type\":\"organization.jumped\",\"data\":{}}", NULL},
	{EN, OPERATOR, "{\"type\":\"tea.ready\",\"repeated\":true,\"data\":{}}",
		"quorate: tea.ready\nThis message may have reached you before: quorate was "
		"interrupted while sending it.\n"},
	{EN, CUSTOMER, "no JSON", NULL},
};

static void each_message_has_its_text(void **state UNUSED)
{
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct notification_style style = {
			.language = cases[i].language, .audience = cases[i].audience};
		struct notification *notification = notification_new(cases[i].body, &style);
		if (!cases[i].text) {
			assert_null(notification);
			continue;
		}
		assert_non_null(notification);
		char *text = notification_text(notification);
		assert_string_equal(text, cases[i].text);
		free(text);
		notification_free(notification);
	}
}

/* The first words say what has happened. */
#define SEATS(second_region)                                                                         \
	"{\"type\":\"alert.opened\",\"data\":{\"kind\":\"differs\",\"monitor\":{\"name\":\"shop\"}," \
	"\"reason\":{\"code\":\"same.differs\",\"text\":\"2 of 3 seats see 4 seats; others: 5\"},"   \
	"\"votes\":[{\"seat\":0,\"region\":\"a\"},{\"seat\":1,\"region\":\"" second_region           \
	"\"}]}}"
#define JOB(schedule)                                                                              \
	"{\"type\":\"alert.opened\",\"data\":{\"kind\":\"down\",\"monitor\":{\"name\":\"backup\"," \
	"\"target\":\"" schedule                                                                   \
	"\"},\"reason\":{\"code\":\"heartbeat.failed\",\"text\":\"exit status 1\"}}}"

static void people_get_plain_words_and_programs_the_stored_ones(void **state UNUSED)
{
	static const struct notification_style en = {.language = EN}, ja = {.language = JA};
	static const struct {
		const struct notification_style *style;
		const char *body, *part;
	} rows[] = {
		{&en, SEATS("b"), "Reason: 2 of 3 regions see 4 seats;"},
		{&en, SEATS("a"), "Reason: 2 of 3 locations see 4 seats;"},
		{&ja, SEATS("a"), "3ロケーション中2"},
		{&notification_for_programs, SEATS("b"), "Reason: 2 of 3 seats see"},
		{&en, JOB("1m"), "Schedule: every 1m\n"},
		{&ja, JOB("1m"), "スケジュール: 1分ごと\n"},
		{&en, JOB("30 3 * * *"), "Schedule: 30 3 * * *\n"},
		{&notification_for_programs, JOB("1m"), "Target: 1m\n"},
	};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		struct notification *notification = notification_new(rows[i].body, rows[i].style);
		char *text = notification_text(notification);
		if (!strstr(text, rows[i].part))
			fail_msg("'%s' lacks '%s'", text, rows[i].part);
		free(text);
		notification_free(notification);
	}
}

static void each_event_says_so(void **state UNUSED)
{
	static const struct {
		const char *body, *begin;
	} events[] = {
		{ALERT("alert.changed", "failures", "shop", ""),
			"Changed: shop of acme has failed some of its checks since "},
		{ALERT("alert.reminder", "certificate", "shop", ""),
			"Reminder: shop of acme has had a problem with its certificate since "},
		{ALERT("alert.acknowledged", "loss", "shop", "\"acknowledged_by\":\"anna\","),
			"Acknowledged by anna: shop of acme has lost packets since "},
		{ALERT("alert.opened", "nonsense", "shop", ""),
			"shop of acme has been down since "},
	};
	static const struct notification_style style = {0};
	for (size_t i = 0; i < ARRAY_LEN(events); i++) {
		struct notification *notification = notification_new(events[i].body, &style);
		if (strncmp(notification->headline, events[i].begin, strlen(events[i].begin)) != 0)
			fail_msg("'%s' does not begin with '%s'", notification->headline,
				events[i].begin);
		assert_string_equal(notification->alert, "1");
		notification_free(notification);
	}
}

/* No name can add a line, and with it a header of a mail, or turn the direction of the text. */
static void names_stay_in_their_line(void **state UNUSED)
{
	static const struct notification_style style = {0};
	struct notification *notification = notification_new(
		ALERT("alert.opened", "down", "a\\r\\nBcc: x@example.com\\u202eb\\u0085", ""),
		&style);
	assert_null(strpbrk(notification->headline, "\r\n"));
	assert_string_equal(notification->subject,
		"a  Bcc: x@example.com   b   of acme: down, the connection was refused (K7F-2QX)");
	notification_free(notification);
}

#define ABOUT(type, kind, reason, more)                                                            \
	"{\"type\":\"alert." type "\",\"timestamp\":\"2026-07-01T12:00:00.002Z\",\"data\":{" more  \
	"\"case\":\"K\",\"kind\":\"" kind "\",\"monitor\":{\"name\":\"m\"},"                       \
	"\"reason\":{\"code\":\"" reason "\"},\"started_at\":\"2026-07-01T11:30:49Z\"}}"
#define PAUSED                                                                                     \
	ABOUT("closed", "down", "tcp.refused", "\"closed_because\":\"the monitor was paused\",")
#define RECOVERED(votes)                                                                           \
	ABOUT("closed", "down", "tcp.refused",                                                     \
		"\"recovery\":{\"votes\":[" VOTE("paris", "up", "counted") "," votes "]},")
#define PARTLY RECOVERED(VOTE("tokyo", "down", "counted") "," VOTE("ohio", "", "absent"))
#define COMMENT                                                                                    \
	"\"comments\":[{\"at\":\"2026-07-01T12:00:00.001Z\",\"by\":\"anna\",\"text\":\"x\"}],"

static void subjects_and_headlines_are_true(void **state UNUSED)
{
	static const struct {
		int language;
		enum notification_mood mood;
		const char *body, *subject, *text;
	} table[] = {
		{EN, NOTIFICATION_GOOD, ABOUT("closed", "down", "tcp.refused", ""),
			"[Recovered] m: down, the connection was refused (K)", "m works again\n"},
		{JA, NOTIFICATION_GOOD, ABOUT("closed", "down", "tcp.refused", ""),
			"[復旧] m: 停止、接続が拒否されました（K）", "mが復旧しました\n"},
		{EN, NOTIFICATION_GOOD, PARTLY,
			"[Recovered] m: down, the connection was refused (K)",
			"m works again; still down from tokyo; not confirmed from ohio\n"},
		{JA, NOTIFICATION_GOOD, PARTLY, "[復旧] m: 停止、接続が拒否されました（K）",
			"mが復旧しました。tokyoからは引き続き停止しています。ohioからは復旧を確認できていません\n"},
		{EN, NOTIFICATION_GOOD, RECOVERED(VOTE("paris", "", "absent")),
			"[Recovered] m: down, the connection was refused (K)", "m works again\n"},
		{EN, NOTIFICATION_NEUTRAL, PAUSED,
			"[Closed] m: down, the connection was refused (K)",
			"The alert about m is closed\nReason: the monitor was paused\n"},
		{EN, NOTIFICATION_NEUTRAL,
			ABOUT("closed", "flapping", "quorum.flapping",
				"\"closed_because\":\"the monitor is down\","),
			"[Closed] m: flapping (K)",
			"m is down; its alert \"flapping\" is closed\n"},
		{EN, NOTIFICATION_BAD,
			ABOUT("opened", "flapping", "quorum.flapping",
				"\"down_since\":\"2026-07-01T11:59:00Z\","),
			"m: flapping, now down (K)",
			"m has been down since 2026-07-01 11:59:00 UTC"},
		{JA, NOTIFICATION_NEUTRAL, PAUSED, "[終了] m: 停止、接続が拒否されました（K）",
			"mのアラートは終了しました\n原因: モニターが一時停止されました\n"},
		{EN, NOTIFICATION_NEUTRAL,
			ABOUT("changed", "down", "tcp.refused",
				COMMENT
				"\"state\":\"closed\",\"closed_because\":\"closed by hand\","),
			"[Closed] m: down, the connection was refused (K)",
			"Comment: The alert about m is closed\n"},
		{EN, NOTIFICATION_BAD,
			ABOUT("opened", "value", "domain.expires", "\"time_zone\":\"Asia/Tokyo\","),
			"m: domain expires (K)",
			"m has had a domain registration close to expiry since 2026-07-01 20:30:49 JST\n"},
		{JA, NOTIFICATION_BAD,
			ABOUT("opened", "value", "domain.expires",
				"\"time_zone\":\"Europe/Berlin\","),
			"m: ドメインの登録期限（K）",
			"mのドメインの登録期限が近づいています（2026-07-01 13:30:49 CESTから）\n"},
		{EN, NOTIFICATION_BAD,
			ABOUT("opened", "down", "tcp.open", "\"time_zone\":\"Asia/Bangkok\","),
			"m: open port (K)",
			"m has had an open port that must be closed since 2026-07-01 18:30:49 UTC+07\n"},
		{EN, NOTIFICATION_BAD, ABOUT("opened", "regional", "tcp.open", ""),
			"m: down in some regions, the port is open but must be closed (K)",
			"m has been down in some regions since"},
		{EN, NOTIFICATION_BAD, ABOUT("opened", "down", "heartbeat.missing", ""),
			"m: overdue (K)", "m has been overdue since"},
	};
	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		struct notification *b = notification_new(
			table[i].body, &(struct notification_style){.language = table[i].language});
		char *text = notification_text(b);
		if (strncmp(text, table[i].text, strlen(table[i].text)) != 0)
			fail_msg("'%s' does not begin with '%s'", text, table[i].text);
		assert_string_equal(b->subject, table[i].subject);
		assert_int_equal(notification_color(b), table[i].mood);
		free(text);
		notification_free(b);
	}
}

#define GRADED(kind, before, now)                                                                  \
	ABOUT("changed", kind, "ok",                                                               \
		"\"severity\":\"" now "\",\"superseded\":[{\"severity\":\"" before "\"}],")
#define PROBE_REMOVED                                                                              \
	"{\"type\":\"alert.closed\",\"data\":{\"kind\":\"probe\",\"probe\":{\"name\":\"p\"},"      \
	"\"closed_because\":\"the probe was removed\"}}"

/* An SMS or a call has no subject and no rows. */
static void short_forms_stand_alone(void **state UNUSED)
{
	static const struct {
		const char *body, *text[NOTIFICATION_LANGUAGES];
	} table[] = {
		{ABOUT("closed", "forecast", "forecast.value",
			 "\"closed_because\":\"the threshold has been reached\","),
			{"The alert about m (forecast) is closed. Reason: the threshold has been reached",
				"mのアラート「予測」は終了しました。理由: しきい値に達しました"}},
		{PAUSED,
			{"The alert about m (down) is closed. Reason: the monitor was paused",
				"mのアラート「停止」は終了しました。理由: モニターが一時停止されました"}},
		{PROBE_REMOVED,
			{"The alert about the probe p (problem) is closed. Reason: the probe was removed",
				"プローブpのアラート「問題」は終了しました。理由: プローブが削除されました"}},
		{ABOUT("closed", "down", "tcp.refused", ""),
			{"m works again. The problem was: the connection was refused",
				"mが復旧しました。障害の内容: 接続が拒否されました"}},
		{ABOUT("opened", "forecast", "forecast.value", ""),
			{"m will reach a threshold if its trend continues",
				"mがこのままではしきい値に達します"}},
		{GRADED("slow", "warning", "critical"),
			{"Now critical: m has been slow since 11:30 UTC (29 min)",
				"重大に変更: mの応答が遅くなっています（11:30 UTCから29分）"}},
		{GRADED("slow", "critical", "warning"),
			{"Now a warning: m has been slow since 11:30 UTC (29 min)",
				"警告に変更: mの応答が遅くなっています（11:30 UTCから29分）"}},
		{GRADED("slow", "warning", "warning"),
			{"Changed: m has been slow since 11:30 UTC (29 min)",
				"変更: mの応答が遅くなっています（11:30 UTCから29分）"}},
		{GRADED("down", "unknown", "critical"),
			{"Changed: m is DOWN since 11:30 UTC (29 min)",
				"変更: mが停止しています（11:30 UTCから29分）"}},
	};
	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		for (int k = 0; k < 2 * NOTIFICATION_LANGUAGES; k++) {
			struct notification_style style = {.language = k / 2, .audience = k % 2};
			if (style.audience == NOTIFICATION_FOR_CUSTOMERS &&
				strcmp(table[i].body, PROBE_REMOVED) == 0)
				continue;
			struct notification *b = notification_new(table[i].body, &style);
			b->worded_wall_ms = b->wall_ms;
			char *text = notification_brief(b, NULL, NULL);
			assert_string_equal(text, table[i].text[style.language]);
			free(text);
			notification_free(b);
		}
	}
}

static void customers_get_changes_but_no_comments(void **state UNUSED)
{
	static const struct {
		const char *body;
		bool sent;
	} table[] = {
		{ABOUT("changed", "down", "ok", COMMENT), false},
		{ABOUT("changed", "down", "ok", COMMENT "\"changed_at\":\"2026-07-01T11:59:00Z\","),
			false},
		{ABOUT("changed", "down", "ok",
			 COMMENT "\"changed_at\":\"2026-07-01T12:00:00.002Z\","),
			true},
		{ABOUT("changed", "down", "ok",
			 COMMENT "\"reopened_at\":\"2026-07-01T12:00:00.000Z\","),
			true},
		{ABOUT("acknowledged", "down", "ok", COMMENT), true},
	};
	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		json_t *message = json_loads(table[i].body, 0, NULL);
		assert_int_equal(notification_is_for(kit_event(message),
					 &(struct notification_style){.audience = CUSTOMER}),
			table[i].sent);
		assert_true(notification_is_for(
			kit_event(message), &(struct notification_style){.audience = OPERATOR}));
		json_decref(message);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_message_has_its_text),
		cmocka_unit_test(people_get_plain_words_and_programs_the_stored_ones),
		cmocka_unit_test(each_event_says_so),
		cmocka_unit_test(subjects_and_headlines_are_true),
		cmocka_unit_test(short_forms_stand_alone),
		cmocka_unit_test(customers_get_changes_but_no_comments),
		cmocka_unit_test(names_stay_in_their_line),
	};
	setenv("TZ", "UTC", 1);
	tzset();
	return cmocka_run_group_tests(tests, NULL, NULL);
}
