// SPDX-License-Identifier: MIT
/*
 * Probes of all versions send a finding as an English sentence, and it is stored so. Thresholds
 * and budgets are nowhere else, so the values are read from the sentence.
 */
#include "coordinator/explain/facts_ja.h"

#include "coordinator/explain/time_words.h"
#include "proto/base/buf.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "quorate/reason.h"

#include <ctype.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

#define VALUES_MAX     7
#define DEPTH_MAX      3
#define TEXT_MAX_BYTES 4096

/* facts_rewrite() has the syntax. The first form that applies counts. */
struct form {
	const char *english, *ja;
};

// clang-format off
static const struct form sentences[] = {
	/* These come first, since their values are a target's text, in which another form could occur. */
	{"no single value has a majority of the * seats: *", "$1 リージョンの過半数を占める値がありません：$2"},
	{"* of * seats see *; others: *", "$2 リージョン中 $1 は $3、その他は $4"},
	{"* of * seats see * in place of *", "$2 リージョン中 $1 で $4 から $3 に変更"},
	{"responses alternate between * and the accepted value *", "応答の値が $1 と承認済みの $2 の間で切り替わっています"},
	{"* of * seats see *", "$2 リージョン中 $1 は $3"},
	{"the accepted value is *", "承認済みの値は $1 です"},
	{"no seat has a value to compare", "比較できる値がありません"},
	{"no value in *: *", "$1 では値を取得できません（$2）"},
	{"* has differed for *; an alert opens after *", "$1 の値が @2前から異なります。@3続くとアラートが発生します"},
	{"the alert stays open, since * has no value now", "$1 の値が不明なため、アラートは終了しません"},
	{"the value changes too often to be compared in *", "$1 では値の変化が頻繁なため、比較できません"},
	{"each region sees another value: it may change too often to be compared", "すべてのリージョンで値が異なります。値の変化が頻繁で、比較できない可能性があります"},
	{"no response has the value: check the spelling of expect.same", "どのレスポンスにも値がありません。expect.same の綴りを確認してください"},
	{"with fewer than 3 seats, no majority can outvote a wrong one", "リージョンが 3 未満のため、誤った値を多数決で除外できません"},

	{"the body (* bytes) lacks *", "$2"},
	{"the body (* bytes) has \"*\"*", "\"$2\""},
	{"* is * instead of *", "$1 は $2、期待値は $3"},
	{"the number in the body is *, * from * *", "値 $1、@2のしきい値 $3"},
	{"* is *, * from * *", "$1 は $2、@3のしきい値 $4"},

	{"status * from *; expected: *", "ステータスコード $1、$2、期待値は $3"},
	{"status * from *", "ステータスコード $1、$2"},
	{"the chain ends with status * at *", "ステータスコード $1、$2"},
	{"connection refused by *", "$1"},
	{"connection reset by *", "$1"},
	{"no response from * to * quer*", "$1、クエリ $2 回"},
	{"no response from * to * datagram*", "$1、データグラム $2 個"},
	{"no response from *", "$1"},
	{"no answer from *", "$1"}, /* probes up to version 0.2 */
	{"* of * pings to * were lost (*), * from *", "$3、$2 回中 $1 回、@5のしきい値 $6"},
	{"round trips to * differ by * ms on average, * from * ms", "$1、平均 $2 ms、@3のしきい値 $4 ms"},
	{"exit status * after *", "終了コード $1、実行時間 @2"},
	{"exit status *", "終了コード $1"},
	{"a report was due at *, and none has ever arrived", "期限 $1、報告は一度も届いていません"},
	{"a report was due at *; the last one arrived at *", "期限 $1、前回の報告 $2"},
	{"started at *, and has not finished within *", "開始 $1、上限 @2"},
	{"the certificate was not renewed in time, and will have only * days left on *", "@2に残り $1 日"},
	{"the response time rises from day to day, and will reach * ms on *", "@2に $1 ms"},
	{"the value of this month is *, and will reach * on *", "現在 $1、@3に $2"},
	{"* took * ms, * from * ms", "@1 $2 ms、@3のしきい値 $4 ms"},
	{"the certificate of * depends on *, which expires in *, * below *", "$1 が依存する $2、残り @3、@4のしきい値 @5"},
	{"the certificate of * expires in *, * below *", "$1、残り @2、@3のしきい値 @4"},
	{"the registration of * expires on *, in *", "$1、期限 $2、残り @3"},
	{"the registration of * expired on *, * ago", "$1、期限 $2、@3経過"},

	{"too few votes to * (no probe votes); * monitors cannot be judged", "投票するプローブがありません。判定できないモニターは $2 件"},
	{"too few votes to * (no probe votes)", "投票するプローブがありません"},
	{"too few votes to * (the remaining probes reach the target); * monitors cannot be judged", "残りのプローブは到達できます。判定できないモニターは $2 件"},
	{"too few votes to * (the remaining probes reach the target)", "残りのプローブは到達できます"},
	{"too few votes to *; * monitors cannot be judged", "判定できないモニターは $2 件"},
	{"down only as seen from *; their probes share the provider *", "停止を検知したリージョンは $1 のみで、プロバイダーはいずれも $2"},
	{"down only as seen from *; their probes share one host", "停止を検知したリージョンは $1 のみで、プローブは同じホストで動作"},
	{"down only as seen from *", "停止を検知したリージョンは $1 のみ"},
	{"* ms from *, usually below * ms at this hour; * of * seats have been above their limit for *",
		"$2 から $1 ms、この時間帯は通常 $3 ms 未満。$5 リージョン中 $4 で @6にわたりしきい値を超過"},
	{"* ms, usually below * ms at this hour", "$1 ms、この時間帯は通常 $2 ms 未満"},
	{"*: usually below * ms at this hour, limit * ms", "$1：この時間帯は通常 $2 ms 未満、しきい値 $3 ms"},
	{"*: usually below * ms at this hour, limit * ms; slow", "$1：この時間帯は通常 $2 ms 未満、しきい値 $3 ms（超過中）"},
	{"*: no limit yet, the history has not been read", "$1：履歴の読み込み前のため、しきい値はまだありません"},
	{"*: no limit yet, this hour needs two days of results", "$1：しきい値の学習には、この時間帯の結果が 2 日分必要です"},
	{"* of * checks failed in the last *: *; seen from *", "直近 @3のチェック $2 回中 $1 回、@4、検知したリージョンは $5"},
	{"* of * checks failed in the last *", "直近 @3のチェック $2 回中 $1 回"},
	{"changed * times between up and down in the last *", "直近 @2に $1 回"},
	{"changed repeatedly between up and down", "状態が繰り返し変化"},

	{"nothing heard from probe * (*) for *", "$1、リージョン $2、応答なし @3"},
	{"probe * (*) is registered but never joined", "$1、リージョン $2、登録後に一度も接続していません"},
	{"probe * (*) contradicts the quorum on * of its * monitors", "$1、リージョン $2、モニター $4 件中 $3 件"},
	{"probe * (*) contradicts the quorum on * of its * monitors; its votes do not count*", "$1、リージョン $2、モニター $4 件中 $3 件。投票から除外されています"},
	{"probe * (*) contradicted the quorum, but does not now", "$1、リージョン $2、現在は矛盾なし"},
	{"probe * (*) contradicted the quorum, but does not now; its votes do not count*", "$1、リージョン $2、現在は矛盾なし。投票から除外されています"},
	{"probe * (*) is connected, but its results are not votes: *; run *", "$1、リージョン $2、@3。'quorate-probe doctor' で確認できます"},
	{"token used twice: two programs claim to be probe * (*); *", "$1、リージョン $2。'quorate probe token $1' で新しいトークンを発行できます"},
	{"* monitor* judged without the seats that cannot reach the target (*); set *", "$1 件（$3）、モニターの 'regions' かプローブの 'allow' を設定するか、対象のファイアウォールでプローブを許可してください"},
	{"* monitor* cannot be judged: too few probes vote to confirm an outage; see 'quorate probe list'", "$1 件、'quorate probe list' で確認できます"},
	{"* of * probes fell silent at once: *. Nobody knows how the monitors are", "$2 台中 $1 台、@3。モニターの状態は不明です"},
	{"too few probes voted to confirm an outage", "停止の確認に必要な投票がありませんでした"},

	{"* of downtime in the last *: that is * % of the error budget of *, and the alert threshold is * %; *",
		"直近 @2の停止時間 @1は、@4のエラーバジェットの $3 %、アラートのしきい値 $5 %。@6"},
	/* Stored alerts of version 0.2 have this text. */
	{"* of downtime in the last *: that is * % of the error budget of *, and * % is too much in this time; *",
		"直近 @2の停止時間 @1は、@4のエラーバジェットの $3 %、上限 $5 %。@6"},
	{"* of downtime in *; *", "@2の停止時間 @1。@3"},
	{0},
};

static const struct form terms[] = {
	{"critical", "重大"},
	{"warning", "警告"},
	{"the answer", "応答"},
	{"the response", "応答"},
	{"the dialogue", "対話"},
	{"the connection", "接続"},
	{"the average round trip", "平均往復時間"},
	{"*, on average over * (* check*),", "@1（@2の平均、チェック $3 回）"},
	{"step '*'", "ステップ '$1'"},
	{"the largest paint", "最大コンテンツの描画"},
	{"it was excluded", "除外されています"},
	{"hour", "1 時間"},
	{"the month", "今月"},
	{"* day", "$1 日"},
	{"* days", "$1 日"},
	{"* hour", "$1 時間"},
	{"* hours", "$1 時間"},
	{"* of the budget is left", "残り @1"},
	{"the budget is used up, and exceeded by *", "@1の超過"},
	{"most likely the network of the coordinator itself", "コーディネーター側のネットワークが原因と考えられます"},
	{"most of them have closed their connections, so their programs have ended (a new configuration or version?)",
		"多くが接続を閉じたため、設定やバージョンの変更などでプロセスが終了したと考えられます"},

	/* Who has acknowledged an alert. */
	{"the phone …*", "電話 …$1"},
	{"* (link)", "$1（リンク）"},

	/* Problems of the coordinator. */
	{"state", "状態"},
	{"results", "結果"},
	{"disk", "ディスク"},
	{"speed", "速度"},
	{"backlog", "書き込み待ち"},
	{"files", "ファイル"},
	{"history", "履歴"},
	{"HTTP status *: *", "HTTPステータス $1"},
	{"HTTP status *", "HTTPステータス $1"},
	{"Could*connect to server", "サーバーに接続できません"},
	{"Could*resolve host*", "ホスト名を解決できません"},
	{"Timeout was reached", "タイムアウトしました"},
	{"the limit of * messages in 24 hours is reached (most_a_day)", "24 時間の上限 $1 件（most_a_day）に達しました"},
	{"the notification of * about the alert * is overdue, and no delivery was attempted", "アラート$2の$1への通知が遅れており、送信は試みられていません"},
	{"it failed", "送信に失敗しました"},
	{0},
};

/* "ms" has to come before "m". */
static const struct unit {
	const char *symbol, *english, *ja;
} units[] = {{"ms", "millisecond", "ms"}, {"d", "day", "日"}, {"h", "hour", "時間"}, {"m", "minute", "分"}, {"s", "second", "秒"}, {0}};
// clang-format on

struct span {
	const char *at;
	size_t n;
};

/* A value ends where the words after it first occur. The words after the last value end TEXT. */
static bool match(const char *pattern, const char *text, struct span values[VALUES_MAX])
{
	size_t n = strcspn(pattern, "*");

	if (strncmp(text, pattern, n) != 0)
		return false;
	for (int i = 0; pattern[n] == '*'; i++) {
		ensure(i < VALUES_MAX);
		pattern += n + 1;
		text += n;
		n = strcspn(pattern, "*");
		size_t left = strlen(text);
		if (left < n)
			return false;
		const char *end = pattern[n] ? memmem(text, left, pattern, n) : text + left - n;
		if (!end || memcmp(end, pattern, n) != 0)
			return false;
		values[i] = (struct span){text, (size_t)(end - text)};
		text = end;
	}
	return text[n] == '\0';
}

/* Takes B, and returns its text if it is COMPLETE. */
static char *finish(struct buf *b, bool complete)
{
	if (complete)
		return buf_take(b);
	buf_clear(b);
	return NULL;
}

/* TEXT is a duration such as "3m 20s", "1h30m" or "4.0 s"; else the result is NULL. */
static char *say_duration(const char *text, enum notification_language language)
{
	bool fits = *text != '\0', ja = language == NOTIFICATION_JAPANESE;
	struct buf out;

	buf_init(&out, TEXT_MAX_BYTES);
	while (fits && *text) {
		while (text[0] == '0' && isdigit((unsigned char)text[1]))
			text++;
		size_t digits = strspn(text, "0123456789.");
		const char *name = text + digits + (text[digits] == ' ');
		const struct unit *unit = units;
		while (unit->symbol && strncmp(name, unit->symbol, strlen(unit->symbol)) != 0)
			unit++;
		if (digits == 0 || !unit->symbol)
			return finish(&out, false);
		fits = buf_printf(&out, "%s%.*s %s%s", *buf_text(&out) ? " " : "", (int)digits,
			       text, ja ? unit->ja : unit->english,
			       ja || (digits == 1 && *text == '1') ? "" : "s") == 0;
		text = name + strlen(unit->symbol);
		text += *text == ' ';
	}
	return finish(&out, fits);
}

/* TEXT is a duration, or a date such as "2027-01-03"; else the result is NULL. */
static char *say_time(const char *text, enum notification_language language)
{
	char *instant = mem_printf("%sT00:00:00Z", text), day[TIME_WORDS_SIZE];
	int64_t wall_ms;
	bool is_date = time_parse(instant, &wall_ms) == 0;

	free(instant);
	if (!is_date)
		return say_duration(text, language);
	const struct wall_time t = wall_time("UTC", wall_ms);
	return mem_strdup(time_words_day(day, language, 0, t.month, t.day));
}

static char *translate(const struct form *forms, const char *english, int depth);

static char *say_term(const char *english, int depth)
{
	char *ja = say_time(english, NOTIFICATION_JAPANESE);

	for (enum reason reason = 0; !ja && reason < REASON_COUNT; reason++)
		if (strcmp(english, reason_text_en(reason)) == 0)
			ja = mem_strdup(reason_text_ja(reason));
	return ja || depth == DEPTH_MAX ? ja : translate(terms, english, depth + 1);
}

/* MARK is that of the value in the form: '@' or '#'. */
static bool add_term(struct buf *out, char mark, struct span value, int depth)
{
	char *english = mem_printf("%.*s", (int)value.n, value.at),
	     *words = mark == '@' ? say_term(english, depth)
				  : say_time(english, NOTIFICATION_ENGLISH);
	bool added = words && buf_add(out, words, strlen(words)) == 0;

	free(words);
	free(english);
	return added;
}

static char *fill(const char *ja, const struct span values[VALUES_MAX], int depth)
{
	bool fits = true;
	struct buf out;

	buf_init(&out, TEXT_MAX_BYTES);
	for (; fits && *ja; ja++) {
		if (*ja == '@' || *ja == '#') {
			fits = add_term(&out, ja[0], values[ja[1] - '1'], depth);
			ja++;
		} else if (*ja == '$') {
			struct span value = values[*++ja - '1'];
			fits = buf_add(&out, value.at, value.n) == 0;
		} else {
			fits = buf_add(&out, ja, 1) == 0;
		}
	}
	return finish(&out, fits);
}

static char *translate(const struct form *forms, const char *english, int depth)
{
	struct span values[VALUES_MAX] = {0};
	char *ja = NULL;

	for (; !ja && forms->english; forms++)
		if (match(forms->english, english, values))
			ja = fill(forms->ja, values, depth);
	return ja;
}

char *facts_japanese(const char *english)
{
	return translate(sentences, english, 0);
}

char *facts_japanese_term(const char *english)
{
	char *ja = say_term(english, 0);

	return ja ? facts_tidy(ja) : NULL;
}

char *facts_rewrite(const char *english, const char *pattern, const char *words)
{
	return translate((const struct form[]){{pattern, words}, {0}}, english, 0);
}

/* ---- texts without English */

/* The length of the quotation with which TEXT begins; 0: it begins with none. A long one may have lost its end. */
static size_t quotation_length(const char *text)
{
	size_t n = 1;

	if (*text != '"')
		return 0;
	while (text[n] && text[n] != '"')
		n += text[n] == '\\' && text[n + 1] ? 2 : 1;
	return n + (text[n] == '"');
}

/* Whether a message has no blank between the bytes BEFORE and AFTER. The dashboard, which shares the forms, has one. */
static bool is_joined(char before, char after)
{
	bool wide_before = (unsigned char)before >= 0x80, wide_after = (unsigned char)after >= 0x80;

	return (wide_before || isdigit((unsigned char)before)) &&
	       (wide_after || isdigit((unsigned char)after)) && (wide_before || wide_after);
}

char *facts_tidy(char *text)
{
	char *out = mem_alloc(4 * strlen(text) + 1), *end = out;

	for (const char *c = text; *c;) {
		size_t n = quotation_length(c);
		if (c > text && isdigit((unsigned char)c[-1]) && strncmp(c, " ms", 3) == 0 &&
			!isalpha((unsigned char)c[3])) {
			end = stpcpy(end, "ミリ秒");
			c += strlen(" ms");
		} else if (strncmp(c, "(absent)", strlen("(absent)")) == 0) {
			end = stpcpy(end - (end > out && end[-1] == ' '), "（なし）");
			c += strlen("(absent)");
		} else if (*c == ' ' && end > out && is_joined(end[-1], c[1])) {
			c++;
		} else {
			n = n > 0 ? n : 1;
			end = mempcpy(end, c, n);
			c += n;
		}
	}
	free(text);
	return out;
}

/* A value of a form may have taken in the rest of an English sentence. Commands and names of steps are in single quotes. */
static bool has_prose(const char *text)
{
	bool quoted = false;

	for (const char *c = text; *c; c += quotation_length(c) ? quotation_length(c) : 1) {
		quoted ^= *c == '\'';
		if (!quoted && islower((unsigned char)c[0]) && c[1] == ' ' &&
			islower((unsigned char)c[2]))
			return true;
	}
	return false;
}

/* Whether the N bytes of WORD are a URL, a host name or an IP address. A number such as 3.5 is none. */
static bool is_address(const char *word, size_t n)
{
	size_t marks = 0;

	for (size_t i = 0; i < n; i++)
		marks += word[i] == '.' || word[i] == ':';
	return marks > 1 || (marks == 1 && isalpha((unsigned char)*word));
}

static char *pick_values(const char *english)
{
	struct buf out;

	buf_init(&out, TEXT_MAX_BYTES);
	for (const char *c = english; *(c += strspn(c, " ("));) {
		size_t quoted = quotation_length(c), whole = quoted ? quoted : strcspn(c, " \""),
		       n = whole;
		while (!quoted && n > 0 && strchr(".,:;)", c[n - 1]))
			n--;
		if ((quoted || is_address(c, n)) &&
			buf_printf(&out, "%s%.*s", out.size_bytes ? "、" : "", (int)n, c) == -1)
			break;
		c += whole;
	}
	return finish(&out, out.size_bytes > 0);
}

char *facts_only_japanese(const char *english)
{
	char *ja = facts_japanese(english);

	if (ja && !has_prose(ja))
		return facts_tidy(ja);
	free(ja);
	return pick_values(english);
}
