// SPDX-License-Identifier: MIT
#include "coordinator/explain/bulletin_words.h"

#include "coordinator/calendar/recurrence.h"
#include "coordinator/registry/registry.h"
#include "proto/base/text.h"
#include "quorate/reason.h"

#include <stdio.h>
#include <time.h>

const char *const bulletin_languages[] = {"en", "ja", NULL};
const char *const bulletin_audiences[] = {"operator", "customer", NULL};
const struct bulletin_style bulletin_for_programs = {
	.language = BULLETIN_ENGLISH, .audience = BULLETIN_FOR_OPERATORS};

// clang-format off
static const struct kind_words kinds[] = {
	[ALERT_DOWN] = {{"has been down", "が停止しています"}, {"works again", "が復旧しました"}, {"down", "停止"}},
	[ALERT_SLOW] = {{"has been slow", "の応答が遅くなっています"}, {"is fast again", "の応答時間が正常に戻りました"}, {"slow", "応答遅延"}},
	[ALERT_CERTIFICATE] = {{"has had a problem with its certificate", "の証明書に問題があります"},
		{"has a valid certificate again", "の証明書の問題が解消しました"}, {"certificate", "証明書"}},
	[ALERT_LOSS] = {{"has lost packets", "でパケット損失が発生しています"}, {"no longer loses packets", "のパケット損失が解消しました"}, {"packet loss", "パケット損失"}},
	[ALERT_VALUE] = {{"has had a value beyond its threshold", "の値がしきい値を超えています"},
		{"has its value within the threshold again", "の値が正常に戻りました"}, {"value", "値の異常"}},
	[ALERT_ADDRESSES] = {{"has been failing at some of its addresses", "の一部のアドレスで障害が発生しています"},
		{"no longer fails at some of its addresses", "の一部のアドレスの障害が解消しました"}, {"some addresses fail", "一部のアドレスで障害"}},
	[ALERT_FAILURES] = {{"has failed some of its checks", "のチェックが一部失敗しています"},
		{"passes its checks again", "のチェックが正常に戻りました"}, {"some checks fail", "一部のチェックが失敗"}},
	[ALERT_REGIONAL] = {{"has been down in some regions", "が一部のリージョンから利用できません"},
		{"works again in all regions", "がすべてのリージョンから利用できるようになりました"}, {"down in some regions", "一部のリージョンで停止"}},
	[ALERT_UNDETERMINED] = {{"has been in an unknown state", "の状態を判定できません"},
		{"is in a known state again", "の状態を判定できるようになりました"}, {"unknown state", "状態不明"}},
	[ALERT_FLAPPING] = {{"has been flapping between up and down", "が停止と復旧を繰り返しています"},
		{"is stable again", "の状態が安定しました"}, {"flapping", "停止と復旧の繰り返し"}},
	[ALERT_PROBE] = {{"has had a problem", "に問題があります"}, {"no longer has a problem", "の問題が解消しました"}, {"problem", "問題"}},
	[ALERT_OBJECTIVE] = {{"has spent its error budget too fast", "がエラーバジェットを速く消費しすぎています"},
		{"no longer spends its error budget too fast", "のエラーバジェットの消費が正常に戻りました"}, {"error budget", "エラーバジェット"}},
	[ALERT_FORECAST] = {{"will reach a threshold if its trend continues", "がこのままではしきい値に達します"},
		{"will not reach its threshold soon", "がしきい値に達する見込みはなくなりました"}, {"forecast", "予測"}},
	[ALERT_DIFFERS] = {{"has returned different values to different regions", "の値がリージョンによって異なります"},
		{"returns the same value to all regions again", "の値がすべてのリージョンで一致しました"}, {"regions differ", "リージョン間の不一致"}},
	[ALERT_CHANGED] = {{"has returned a new value", "の値が変更されました"},
		{"returns its accepted value again", "の値が元に戻りました"}, {"value changed", "値の変更"}},
};
_Static_assert(ARRAY_LEN(kinds) == ALERT_KIND_COUNT, "words for each kind");

static const struct kind_words blocked = {{"has been down (the probes may be blocked)", "が停止しているか、プローブがブロックされている可能性があります"},
	{"works again", "が復旧しました"}, {"down, or probes blocked", "停止またはプローブのブロック"}};

static const struct kind_words exhausted = {{"has used up its error budget; its alert has been open", "がエラーバジェットを使い切りました"},
	{"has no recent downtime (its error budget stays used up)", "の停止は収まりましたが、エラーバジェットは残っていません"},
	{"error budget used up", "エラーバジェットの枯渇"}};

static const struct kind_words flapping_down = {{"is down, and has been flapping between up and down", "が停止と復旧を繰り返し、現在は停止しています"},
	{"is stable again", "の状態が安定しました"}, {"flapping", "停止と復旧の繰り返し"}};

/* The reasons for which the words of the kind would mislead. */
static const struct {
	enum alert_kind kind;
	enum reason reason;
	struct kind_words words;
} reasons[] = {
	{ALERT_VALUE, REASON_DOMAIN_EXPIRES, {{"has had a domain registration close to expiry", "のドメインの登録期限が近づいています"},
		{"has a domain registration that is no longer close to expiry", "のドメインの登録期限の問題が解消しました"}, {"domain expires", "ドメインの登録期限"}}},
	{ALERT_VALUE, REASON_PROGRAM_WARNING, {{"has had a warning from its program", "のプログラムが警告を出しています"},
		{"no longer has a warning from its program", "のプログラムの警告が解消しました"}, {"program warning", "プログラムの警告"}}},
	{ALERT_SLOW, REASON_SLOW_JITTER, {{"has had too much jitter", "のジッターがしきい値を超えています"},
		{"has normal jitter again", "のジッターが正常に戻りました"}, {"jitter", "ジッター"}}},
	{ALERT_SLOW, REASON_SLOW_UNUSUAL, {{"has been slower than usual", "の応答が通常より遅くなっています"},
		{"is as fast as usual again", "の応答時間が通常に戻りました"}, {"slower than usual", "通常より遅い応答"}}},
	{ALERT_DOWN, REASON_TCP_OPEN, {{"has had an open port that must be closed", "の閉じているべきポートが開いています"},
		{"has its port closed again", "のポートが閉じられました"}, {"open port", "ポート開放"}}},
	{ALERT_DOWN, REASON_DOMAIN_UNREGISTERED, {{"has had no domain registration", "のドメインが登録されていません"},
		{"has a domain registration again", "のドメインの登録が確認されました"}, {"domain not registered", "ドメイン未登録"}}},
	{ALERT_DOWN, REASON_DOMAIN_ON_HOLD, {{"has had its domain on hold", "のドメインがレジストリにより停止されています"},
		{"has an active domain again", "のドメインの停止が解除されました"}, {"domain on hold", "ドメイン停止"}}},
	{ALERT_DOWN, REASON_HEARTBEAT_MISSING, {{"has been overdue", "からの報告が期限までに届いていません"},
		{"works again", "が復旧しました"}, {"overdue", "報告なし"}}},
	{ALERT_DOWN, REASON_HEARTBEAT_FAILED, {{"has been failing", "のジョブが失敗しています"},
		{"works again", "が復旧しました"}, {"job failed", "ジョブの失敗"}}},
	{ALERT_DOWN, REASON_HEARTBEAT_TOO_LONG, {{"has been running for too long", "のジョブが時間内に終了していません"},
		{"works again", "が復旧しました"}, {"job runs too long", "ジョブの時間超過"}}},
};

const char *const bulletin_labels[LABEL_COUNT][BULLETIN_LANGUAGES] = {
	[LABEL_TARGET] = {"Target", "対象"},
	[LABEL_CERTIFICATE] = {"Certificate", "証明書"},
	[LABEL_REASON] = {"Reason", "原因"},
	[LABEL_REGIONS] = {"Seen from", "検知リージョン"},
	[LABEL_CONFIRMED] = {"Second probe fails", "別のプローブも失敗"},
	[LABEL_OVERRULED] = {"Second probe succeeds", "別のプローブは成功"},
	[LABEL_SEVERITY] = {"Severity", "重要度"},
	[LABEL_CASE] = {"Case", "ケース"},
	[LABEL_BY] = {"By", "担当"},
	[LABEL_COMMENT] = {"Comment", "コメント"},
	[LABEL_SERVICE] = {"Service", "サービス"},
	[LABEL_MONITORS] = {"Monitors", "モニター"},
	[LABEL_MEMO] = {"Memo", "メモ"},
	[LABEL_RESPONSE] = {"Response", "応答の冒頭"},
	[LABEL_REQUESTS] = {"Failed requests", "失敗したリクエスト"},
	[LABEL_LINK] = {"Link", "リンク"},
	[LABEL_COMMON] = {"In common", "共通点"},
	[LABEL_CRITICAL] = {"Critical", "重大"},
	[LABEL_NEW] = {"New", "新規"},
	[LABEL_WORSE] = {"Now critical", "重大に変更"},
	[LABEL_CHANGED] = {"Changed", "更新"},
	[LABEL_BRIEF] = {"Opened and closed", "発生・終了"},
	[LABEL_CLOSED] = {"Over", "終了"},
	[LABEL_WITHDRAWN] = {"Closed without recovery", "復旧未確認で終了"},
	[LABEL_NOTICES] = {"About quorate", "quorateについて"},
	[LABEL_LIST] = {"All of them", "一覧"},
	[LABEL_ACKNOWLEDGE] = {"Acknowledge", "対応を始める"},
};

const char *const bulletin_severities[][BULLETIN_LANGUAGES] = {
	{"none", "なし"}, {"unknown", "不明"}, {"warning", "警告"}, {"critical", "重大"}};

const char *const bulletin_repeated[BULLETIN_LANGUAGES] = {
	"This message may have reached you before: quorate was interrupted while sending it.",
	"このメッセージは送信中に中断されたため、重複して届いている可能性があります。"};
const char *const bulletin_from_memory[BULLETIN_LANGUAGES] = {
	"The database of quorate does not respond. This was reported from memory, and may be reported again.",
	"quorateのデータベースが応答しないため、メモリー上の情報から通知しています。同じ内容が再度届く可能性があります。"};
// clang-format on

const struct kind_words *bulletin_words_of(const struct alert *alert)
{
	enum alert_kind kind = alert->kind;
	enum reason reason = alert->reason.code ? reason_find(alert->reason.code) : REASON_COUNT;
	if (alert->objective.exhausted)
		return &exhausted;
	if (alert->reason.blocked)
		return &blocked;
	if (alert->down_since_wall_ms != UNSET)
		return &flapping_down;
	if (kind == ALERT_KIND_COUNT)
		kind = ALERT_DOWN;
	for (size_t i = 0; i < ARRAY_LEN(reasons); i++)
		if (reasons[i].kind == kind && reasons[i].reason == reason)
			return &reasons[i].words;
	return &kinds[kind];
}

const char *bulletin_zone(struct registry *registry, const char *organization)
{
	const struct organization *o =
		registry && organization ? registry_organization(registry, organization) : NULL;
	return o ? o->time_zone : NULL;
}

json_t *bulletin_with_zone(const json_t *data, struct registry *registry)
{
	const char *zone = bulletin_zone(registry, value_text(data, "organization", NULL));
	json_t *out = json_copy((json_t *)(uintptr_t)data);
	if (zone)
		json_object_set_new(out, "time_zone", json_string(zone));
	return out;
}

char *bulletin_time(char text[TEXT_SIZE], const char *zone, int64_t wall_ms)
{
	time_t seconds = (time_t)(wall_ms / 1000);
	struct tm tm;
	if (wall_ms != UNSET && zone) {
		struct wall_time t = wall_time(zone, wall_ms);
		snprintf(text, TEXT_SIZE, "%04d-%02d-%02d %02d:%02d:%02d %s", t.year, t.month,
			t.day, t.hour, t.minute, (int)(seconds % 60), t.zone);
	} else if (wall_ms == UNSET || !localtime_r(&seconds, &tm) ||
		   strftime(text, TEXT_SIZE, "%Y-%m-%d %H:%M:%S %Z", &tm) == 0) {
		snprintf(text, TEXT_SIZE, "-");
	}
	return text;
}

int64_t bulletin_began_wall_ms(const struct alert *alert)
{
	return alert->started_wall_ms != UNSET ? alert->started_wall_ms : alert->opened_wall_ms;
}

int64_t bulletin_ended_wall_ms(const struct alert *alert)
{
	return alert->ended_wall_ms != UNSET ? alert->ended_wall_ms : alert->closed.wall_ms;
}

char *bulletin_lasted(char text[TEXT_SIZE], const struct alert *alert)
{
	int64_t from_ms = bulletin_began_wall_ms(alert), to_ms = bulletin_ended_wall_ms(alert);
	return from_ms == UNSET || to_ms == UNSET ? NULL : text_duration(text, to_ms - from_ms);
}
