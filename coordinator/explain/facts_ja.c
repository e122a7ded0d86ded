// SPDX-License-Identifier: MIT
/*
 * Probes of all versions send a finding as an English sentence, and it is stored so. Thresholds
 * and budgets are nowhere else, so the values are read from the sentence.
 */
#include "coordinator/explain/facts_ja.h"

#include "proto/base/buf.h"
#include "proto/base/mem.h"

#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

#define VALUES_MAX     7
#define DEPTH_MAX      3
#define TEXT_MAX_BYTES 4096

/*
 * In `english`, * stands for a value. In `ja`, $1 is the first value as it is, and @1 its
 * translation, without which the form does not apply. The first form that applies counts.
 */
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

	{"status * from *", "ステータスコード $1、$2"},
	{"the chain ends with status * at *", "ステータスコード $1、$2"},
	{"connection refused by *", "$1"},
	{"connection reset by *", "$1"},
	{"no response from * to * queries", "$1、クエリ $2 回"},
	{"no response from * to * datagram*", "$1、データグラム $2 個"},
	{"no response from *", "$1"},
	{"no answer from *", "$1"}, /* probes up to version 0.2 */
	{"* took * ms, * from * ms", "@1 $2 ms、@3のしきい値 $4 ms"},
	{"the certificate of * depends on *, which expires in *, * below *", "$1 が依存する $2、残り @3、@4のしきい値 @5"},
	{"the certificate of * expires in *, * below *", "$1、残り @2、@3のしきい値 @4"},
	{"the registration of * expires on *, in *", "$1、期限 $2、残り @3"},
	{"the registration of * expired on *, * ago", "$1、期限 $2、@3経過"},

	{"down only as seen from *", "停止を検知したリージョンは $1 のみ"},
	{"* ms from *, usually below * ms at this hour; * of * seats have been above their limit for *",
		"$2 から $1 ms、この時間帯は通常 $3 ms 未満。$5 リージョン中 $4 で @6にわたりしきい値を超過"},
	{"* ms, usually below * ms at this hour", "$1 ms、この時間帯は通常 $2 ms 未満"},
	{"*: usually below * ms at this hour, limit * ms", "$1：この時間帯は通常 $2 ms 未満、しきい値 $3 ms"},
	{"*: usually below * ms at this hour, limit * ms; slow", "$1：この時間帯は通常 $2 ms 未満、しきい値 $3 ms（超過中）"},
	{"*: no limit yet, the history has not been read", "$1：履歴の読み込み前のため、しきい値はまだありません"},
	{"*: no limit yet, this hour needs two days of results", "$1：しきい値の学習には、この時間帯の結果が 2 日分必要です"},
	{"* of * checks failed in the last *", "直近 @3のチェック $2 回中 $1 回"},
	{"changed * times between up and down in the last *", "直近 @2に $1 回"},
	{"changed repeatedly between up and down", "状態が繰り返し変化"},

	{"nothing heard from probe * (*) for *", "$1、リージョン $2、応答なし @3"},
	{"probe * (*) is registered but never joined", "$1、リージョン $2、登録後に一度も接続していません"},
	{"probe * (*) contradicts the quorum on * of its * monitors", "$1、リージョン $2、モニター $4 件中 $3 件"},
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
	{0},
};

/* "ms" has to come before "m". */
static const struct form units[] = {{"ms", "ms"}, {"d", "日"}, {"h", "時間"}, {"m", "分"}, {"s", "秒"}, {0}};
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
static char *say_duration(const char *text)
{
	bool fits = *text != '\0';
	struct buf out;

	buf_init(&out, TEXT_MAX_BYTES);
	while (fits && *text) {
		size_t digits = strspn(text, "0123456789.");
		const char *name = text + digits + (text[digits] == ' ');
		const struct form *unit = units;
		while (unit->english && strncmp(name, unit->english, strlen(unit->english)) != 0)
			unit++;
		if (digits == 0 || !unit->english)
			return finish(&out, false);
		fits = buf_printf(&out, "%s%.*s %s", *buf_text(&out) ? " " : "", (int)digits, text,
			       unit->ja) == 0;
		text = name + strlen(unit->english);
		text += *text == ' ';
	}
	return finish(&out, fits);
}

static char *translate(const struct form *forms, const char *english, int depth);

static bool add_term(struct buf *out, struct span value, int depth)
{
	char *english = mem_printf("%.*s", (int)value.n, value.at), *ja = say_duration(english);

	if (!ja && depth < DEPTH_MAX)
		ja = translate(terms, english, depth + 1);
	bool added = ja && buf_add(out, ja, strlen(ja)) == 0;
	free(ja);
	free(english);
	return added;
}

static char *fill(const char *ja, const struct span values[VALUES_MAX], int depth)
{
	bool fits = true;
	struct buf out;

	buf_init(&out, TEXT_MAX_BYTES);
	for (; fits && *ja; ja++) {
		if (*ja == '@') {
			fits = add_term(&out, values[*++ja - '1'], depth);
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
