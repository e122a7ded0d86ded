// SPDX-License-Identifier: MIT
/* Replaces the English sentences in API documents about monitors and alerts by Japanese ones. */
#include "coordinator/explain/audience.h"

#include "coordinator/explain/change_words.h"
#include "coordinator/explain/paths.h"
#include "coordinator/explain/facts_ja.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "quorate/attr.h"
#include "quorate/reason.h"

#include <stdlib.h>
#include <string.h>

/* The reasons of alerts that are not those of a check (reason.h). */
static const char *const other_reasons[][2] = {
	// clang-format off
	{"quorum.undetermined", "投票が足りないため、正常か停止かを判定できません"},
	{"quorum.failures", "一部のチェックが失敗しています"},
	{"quorum.flapping", "停止と復旧を繰り返しています"},
	{"probe.lost", "プローブから応答がありません"},
	{"probe.dissent", "プローブの結果が他のリージョンと矛盾しています"},
	{"probe.quarantine", "他のリージョンとの矛盾が続くため、プローブを隔離しました"},
	{"probe.twins", "同じトークンを 2 つのプロセスが使っています"},
	{"probe.flood", "プローブの送信量が上限を超えています"},
	{"probe.excluded", "プローブは接続中ですが、結果を投票に使えません"},
	{"probe.unproven", "対象に到達できないリージョンを除いて判定しているモニターがあります"},
	{"probe.sight", "複数のプローブが同時に途絶しました"},
	{"probe.quorum", "投票するプローブが足りないため、判定できないモニターがあります"},
	{"objective.burn", "エラーバジェットの消費が速すぎます"},
	{"objective.exhausted", "エラーバジェットを使い切りました"},
	{"same.differs", "リージョンによって値が異なります"},
	{"same.changed", "承認されていない値です"},
	{"forecast.certificate", "証明書が予定どおりに更新されていません"},
	{"forecast.response", "応答時間がしきい値に達する見込みです"},
	{"forecast.value", "今月の値がしきい値に達する見込みです"},
	// clang-format on
};

/* What ENGLISH adds to the fixed sentence of CODE, with which it may begin. The caller frees it. */
static char *without_sentence(const char *code, const char *english)
{
	enum reason reason = code ? reason_find(code) : REASON_COUNT;
	size_t n = reason != REASON_COUNT ? strlen(reason_text_en(reason)) : 0;

	if (n == 0 || strncmp(english, reason_text_en(reason), n) != 0)
		return mem_strdup(english);
	const char *rest = english + n;

	if (strncmp(rest, " (", 2) == 0 && strchr(rest, ')') == rest + strlen(rest) - 1)
		return mem_strndup(rest + 2, strlen(rest) - 3);
	return mem_strdup(strncmp(rest, ": ", 2) == 0 ? rest + 2 : english);
}

/*
 * JA, the sentence for the reason CODE, with the facts of the ENGLISH text: the name of a journey's
 * step ("step 'NAME': …") comes before it, and the first line that a program wrote after it. The
 * other facts follow in parentheses: in Japanese if the form of the text is known, else in English
 * if it has figures or quoted names, unless the text has to be ONLY_JAPANESE.
 */
static char *with_facts(
	const char *ja, const char *code, const char *english, const char *noun, bool only_japanese)
{
	const char *end = english ? strstr(english, "': ") : NULL;

	if (!english)
		return mem_strdup(ja);
	if (code && strncmp(code, "program.", 8) == 0 &&
		!(only_japanese && strcmp(code, reason_code(REASON_PROGRAM_TIMEOUT)) == 0))
		return mem_printf("%s：%s", ja, english);
	bool has_step = end && strncmp(english, "step '", 6) == 0;
	const char *rest = has_step ? end + 3 : english;
	bool has_facts = strpbrk(rest, "0123456789\"") || strstr(rest, " '") ||
			 (code && strncmp(code, "probe.", 6) == 0);
	char *facts = only_japanese ? facts_only_japanese(rest, noun) : facts_japanese(rest, noun);

	if (!facts && has_facts && !only_japanese)
		facts = without_sentence(code, rest);
	char *text = facts ? mem_printf("%s（%s）", ja, facts) : mem_strdup(ja);

	free(facts);
	if (!has_step)
		return text;
	char *whole = mem_printf("ステップ%.*s'：%s", (int)(end - english - 4), english + 4, text);
	free(text);
	return whole;
}

/* JA, or else the sentence for CODE; NULL: there is none. */
static const char *sentence_of(const char *code, const char *ja)
{
	for (size_t i = 0; code && !ja && i < ARRAY_LEN(other_reasons); i++)
		if (strcmp(code, other_reasons[i][0]) == 0)
			ja = other_reasons[i][1];
	return ja;
}

char *audience_reason_in_japanese(
	const char *code, const char *ja, const char *english, const char *noun)
{
	ja = sentence_of(code, ja);
	return ja ? with_facts(ja, code, english, noun, false) : NULL;
}

char *audience_reason_only_japanese(const struct alert_reason *reason, const char *noun)
{
	enum reason known = reason->code ? reason_find(reason->code) : REASON_COUNT;
	const char *ja = known != REASON_COUNT ? reason_text_ja(known)
					       : sentence_of(reason->code, reason->ja);
	const char *details = audience_has_details(reason) ? reason->text : NULL;

	return ja ? with_facts(ja, reason->code, details, noun, true) : NULL;
}

char *audience_reason_japanese(const json_t *reason)
{
	return audience_reason_in_japanese(member_text(reason, "code"), member_text(reason, "ja"),
		member_text(reason, "text"), NULL);
}

/* Takes ownership of TEXT; NULL leaves the member as it is. */
static void replace(json_t *object, const char *name, char *text)
{
	if (text)
		json_object_set_new(object, name, json_string(text));
	free(text);
}

/* "2 of 3 replies from …" ("answered by" up to version 0.2) in Japanese; NULL: DETAIL is not about
 * pings. The caller frees it. */
static char *translate_ping_replies(const char *detail)
{
	size_t got = strspn(detail, "0123456789"), sent = strspn(detail + got, " of0123456789");

	if (got == 0 || strncmp(detail + got, " of ", 4) != 0 ||
		(strncmp(detail + got + sent, "replies from ", 13) != 0 &&
			strncmp(detail + got + sent, "answered by ", 12) != 0))
		return NULL;
	return mem_printf(
		"%.*s 回中 %.*s 回応答", (int)(sent - 5), detail + got + 4, (int)got, detail);
}

/* Translates the few details of successful checks that are sentences; most are plain values. */
static void translate_success(json_t *object)
{
	const char *detail = member_text(object, "detail");
	char *replies = detail ? translate_ping_replies(detail) : NULL;
	const char *ja = replies;

	if (detail && strncmp(detail, "connected to ", 13) == 0)
		ja = "接続しました";
	if (detail && strncmp(detail, "closed: ", 8) == 0)
		ja = "ポートは閉じています";
	if (ja)
		json_object_set_new(object, "detail", json_string(ja));
	free(replies);
}

/* Translates why an alert is delayed. The keys are the names in
 * coordinator/verdicts/views/wait_reasons.c. */
static void translate_wait_reason(json_t *object)
{
	static const char *const reasons[][2] = {
		// clang-format off
		{"start", "起動直後のため、アラートの発生と終了を保留しています"},
		{"maintenance", "メンテナンス中のため、アラートは発生しません"},
		{"parent", "依存先のモニターが停止しているため、個別のアラートは発生しません"},
		{"mass_flip", "多数のモニターが同時に変化したため、もう一度確認しています"},
		{"flapping", "停止と復旧を繰り返しているため、1 件のアラートにまとめています"},
		{"certificate", "期限の近い証明書がときどき検出されるため、アラートは終了しません"},
		{"after", "停止が続くと、アラートが発生します"},
		{"recovered_after", "復旧が続くと、停止のアラートが終了します"},
		{"silence", "応答のないリージョンがあるため、停止のアラートは終了しません"},
		{"budget", "追加のチェックが上限に達したため、定期チェックで確認しています"},
		{"unanswered", "追加のチェックに応答がなかったため、定期チェックで確認しています"},
		{"second_opinion", "判定が分かれているため、別のプローブで確認しています"},
		{"shared_fault", "失敗しているプローブが同じプロバイダーまたはホストにあり、ほかからは到達できるため、停止のアラートを保留しています"},
		{"overruled", "別のプローブからは到達できるため、停止のアラートを保留しています"},
		{"dispute", "到達できるリージョンがあるため、失敗が続くかを確認しています"},
		{"pace", "同時のチェックが拒否されたため、間隔を空けて確認しています"},
		{"backoff", "追加のチェックでは確認できなかったため、次のチェックを待っています"},
		{"undetermined_after", "判定不能が続くと、アラートが発生します"},
		{"intermittent", "失敗が断続的なため、リージョンの障害ではなく、失敗したチェックの割合として数えています"},
		{"told_by_probes", "原因となったプローブのアラートで通知しています"},
		// clang-format on
	};
	const char *why = member_text(object, "why"), *until = member_text(object, "until");

	for (size_t i = 0; why && json_object_get(object, "words") && i < ARRAY_LEN(reasons); i++) {
		if (strcmp(why, reasons[i][0]) != 0)
			continue;
		char *words = until ? mem_printf("%s（%s まで）", reasons[i][1], until)
				    : mem_strdup(reasons[i][1]);
		replace(object, "words", words);
		return;
	}
}

/* An alert's reason has a sentence; a vote has a code only. */
static void translate_object(json_t *object)
{
	const char *code = member_text(object, "reason");
	enum reason reason = code ? reason_find(code) : REASON_COUNT;

	translate_wait_reason(object);
	if (json_object_get(object, "all_regions"))
		change_words_set(object, NOTIFICATION_JAPANESE);
	else if (member_text(object, "what") && member_text(object, "words"))
		replace(object, "words", facts_japanese(member_text(object, "words"), NULL));
	if (json_object_get(object, "stop"))
		paths_set_stop(object, NOTIFICATION_JAPANESE);
	if (json_object_get(object, "limit_us"))
		replace(object, "words",
			facts_japanese(member_text_or_empty(object, "words"), NULL));
	if (json_object_get(object, "text"))
		replace(object, "text", audience_reason_japanese(object));
	if (reason == REASON_OK)
		translate_success(object);
	else if (reason != REASON_COUNT)
		replace(object, "detail",
			with_facts(reason_text_ja(reason), code, member_text(object, "detail"),
				NULL, false));
}

void audience_translate_to_japanese(json_t *value)
{
	const char *name;
	json_t *inner;
	size_t i;

	if (json_is_object(value))
		translate_object(value);
	json_object_foreach (value, name, inner)
		audience_translate_to_japanese(inner);
	json_array_foreach (value, i, inner)
		audience_translate_to_japanese(inner);
}

json_t *audience_japanese(const json_t *document)
{
	json_t *out = json_deep_copy(document);

	audience_translate_to_japanese(out);
	return out;
}
