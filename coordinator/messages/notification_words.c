// SPDX-License-Identifier: MIT
#include "coordinator/messages/notification_words.h"

#include "coordinator/calendar/recurrence.h"
#include "coordinator/explain/facts_ja.h"
#include "coordinator/registry/registry.h"
#include "coordinator/messages/one_seat.h"
#include "coordinator/messages/outage_facts.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

const char *const notification_languages[] = {"en", "ja", NULL};
const char *const notification_audiences[] = {"operator", "customer", NULL};
const struct notification_style notification_for_programs = {
	.language = NOTIFICATION_ENGLISH, .audience = NOTIFICATION_FOR_OPERATORS};

// clang-format off
static const struct kind_words kinds[] = {
	[ALERT_DOWN] = {.lasts = {"has been down", "が停止しています"}, {"works again", "が復旧しました"}, {"down", "停止"}, .written = "is DOWN"},
	[ALERT_SLOW] = {.lasts = {"has been slow", "の応答が遅くなっています"}, {"is fast again", "の応答時間が正常に戻りました"}, {"slow", "応答遅延"}},
	[ALERT_CERTIFICATE] = {.lasts = {"has had a problem with its certificate", "の証明書に問題があります"},
		{"has a valid certificate again", "の証明書の問題が解消しました"}, {"certificate", "証明書"}},
	[ALERT_LOSS] = {.lasts = {"has lost packets", "でパケット損失が発生しています"}, {"no longer loses packets", "のパケット損失が解消しました"}, {"packet loss", "パケット損失"}},
	[ALERT_VALUE] = {.lasts = {"has had a value beyond its threshold", "の値がしきい値を超えています"},
		{"has its value within the threshold again", "の値が正常に戻りました"}, {"value", "値の異常"}},
	[ALERT_ADDRESSES] = {.lasts = {"has been failing at some of its addresses", "の一部のアドレスで障害が発生しています"},
		{"no longer fails at some of its addresses", "の一部のアドレスの障害が解消しました"}, {"some addresses fail", "一部のアドレスで障害"}},
	[ALERT_FAILURES] = {.lasts = {"has failed some of its checks", "のチェックが一部失敗しています"},
		{"passes its checks again", "のチェックが正常に戻りました"}, {"some checks fail", "一部のチェックが失敗"}},
	[ALERT_REGIONAL] = {.lasts = {"has been down in some regions", "が一部のリージョンから利用できません"},
		{"works again in all regions", "がすべてのリージョンから利用できるようになりました"}, {"down in some regions", "一部のリージョンで停止"}},
	[ALERT_UNDETERMINED] = {.lasts = {"has been in an unknown state", "の状態を判定できません"},
		{"is in a known state again", "の状態を判定できるようになりました"}, {"unknown state", "状態不明"}},
	[ALERT_FLAPPING] = {.lasts = {"has been flapping between up and down", "が停止と復旧を繰り返しています"},
		{"is stable again", "の状態が安定しました"}, {"flapping", "停止と復旧の繰り返し"}},
	[ALERT_PROBE] = {.lasts = {"has had a problem", "に問題があります"}, {"no longer has a problem", "の問題が解消しました"}, {"problem", "問題"}},
	[ALERT_OBJECTIVE] = {.lasts = {"has spent its error budget too fast", "がエラーバジェットを速く消費しすぎています"},
		{"no longer spends its error budget too fast", "のエラーバジェットの消費が正常に戻りました"}, {"error budget", "エラーバジェット"}},
	[ALERT_FORECAST] = {.lasts = {"will reach a threshold if its trend continues", "がこのままではしきい値に達します"},
		{"will not reach its threshold soon", "がしきい値に達する見込みはなくなりました"}, {"forecast", "予測"},
		{"was expected to reach a threshold", "がしきい値に達する見込みでした"}},
	[ALERT_DIFFERS] = {.lasts = {"has returned different values to different regions", "の値がリージョンによって異なります"},
		{"returns the same value to all regions again", "の値がすべてのリージョンで一致しました"}, {"regions differ", "リージョン間の不一致"}},
	[ALERT_CHANGED] = {.lasts = {"has returned a new value", "の値が変更されました"},
		{"returns its accepted value again", "の値が元に戻りました"}, {"value changed", "値の変更"}, .timeless = "returns a new value"},
};
static_assert(ARRAY_LEN(kinds) == ALERT_KIND_COUNT, "words for each kind");

static const struct kind_words blocked = {.lasts = {"has been down (the probes may be blocked)", "が停止しているか、プローブがブロックされている可能性があります"},
	{"works again", "が復旧しました"}, {"down, or probes blocked", "停止またはプローブのブロック"}};

static const struct kind_words seen_down = {.lasts = {"appears to be down, and has been in an unknown state", "が停止している可能性があり、状態を判定できません"},
	{"is in a known state again", "の状態を判定できるようになりました"}, {"unknown state, appears down", "状態不明、停止の可能性"},
	{"appeared to be down, and was in an unknown state", "が停止していた可能性があり、状態を判定できませんでした"}};

static const struct kind_words seen_failing = {.lasts = {"appears to be down, and has failed its checks", "が停止している可能性があり、チェックが失敗しています"},
	{"is in a known state again", "の状態を判定できるようになりました"}, {"unknown state, appears down", "状態不明、停止の可能性"}};

static const struct kind_words exhausted = {.lasts = {"has used up its error budget; its alert has been open", "がエラーバジェットを使い切りました"},
	{"has no recent downtime (its error budget stays used up)", "の停止は収まりましたが、エラーバジェットは残っていません"},
	{"error budget used up", "エラーバジェットの枯渇"}, {"had used up its error budget", "がエラーバジェットを使い切っていました"},
	.timeless = "has used up its error budget"};

static const struct kind_words some_hosts = {.lasts = {"has been failing at some of its hosts", "の一部のホストで障害が発生しています"},
	{"works at all of its hosts again", "の一部のホストの障害が解消しました"}, {"some hosts fail", "一部のホストで障害"}};

static const struct kind_words not_checked = {.lasts = {"has not been checked", "をチェックできていません"},
	{"is being checked again", "のチェックが再開されました"}, {"not checked", "未チェック"}, {"was not checked", "をチェックできませんでした"}};

static const struct kind_words flapping_down = {.lasts = {"has been down", "が停止しています"},
	{"is stable again", "の状態が安定しました"}, {"flapping, now down", "不安定、現在は停止"}, .written = "is DOWN"};

static const struct kind_words flapping_up = {.lasts = {"works again but has been flapping between up and down", "が復旧しましたが、停止と復旧を繰り返しています"},
	{"is stable again", "の状態が安定しました"}, {"flapping, works again", "不安定、現在は復旧"}, .timeless = "works again but is still flapping"};

#define STILL_FAILING_JA "の停止は収まりましたが、一部のリクエストは引き続き失敗しています"
static const struct kind_words flapping_failing = {.lasts = {"still fails some requests, and has been flapping between up and down", STILL_FAILING_JA},
	{"is stable again", "の状態が安定しました"}, {"flapping, some requests still fail", "不安定、一部のリクエストが失敗"},
	.timeless = "is no longer down, but some requests still fail"};

const char *const notification_unchecked[NOTIFICATION_LANGUAGES] = {"; no probe could recheck it", "。プローブによる再確認はできませんでした"};

/* The reasons for which the words of the kind would mislead. */
static const struct {
	enum alert_kind kind;
	const char *code;
	struct kind_words words;
} reasons[] = {
	{ALERT_VALUE, "domain.expires", {.lasts = {"has had a domain registration close to expiry", "のドメインの登録期限が近づいています"},
		{"has a domain registration that is no longer close to expiry", "のドメインの登録期限の問題が解消しました"}, {"domain expires", "ドメインの登録期限"},
		.timeless = "has a domain registration close to expiry"}},
	{ALERT_VALUE, "program.warning", {.lasts = {"has had a warning from its program", "のプログラムが警告を出しています"},
		{"no longer has a warning from its program", "のプログラムの警告が解消しました"}, {"program warning", "プログラムの警告"}}},
	{ALERT_SLOW, "slow.jitter", {.lasts = {"has had too much jitter", "のジッターがしきい値を超えています"},
		{"has normal jitter again", "のジッターが正常に戻りました"}, {"jitter", "ジッター"}}},
	{ALERT_SLOW, "slow.unusual", {.lasts = {"has been slower than usual", "の応答が通常より遅くなっています"},
		{"is as fast as usual again", "の応答時間が通常に戻りました"}, {"slower than usual", "通常より遅い応答"}}},
	{ALERT_DOWN, "tcp.open", {.lasts = {"has had an open port that must be closed", "の閉じているべきポートが開いています"},
		{"has its port closed again", "のポートが閉じられました"}, {"open port", "ポート開放"}, .timeless = "has an open port that must be closed"}},
	{ALERT_DOWN, "domain.unregistered", {.lasts = {"has had no domain registration", "のドメインが登録されていません"},
		{"has a domain registration again", "のドメインの登録が確認されました"}, {"domain not registered", "ドメイン未登録"}}},
	{ALERT_DOWN, "domain.on_hold", {.lasts = {"has had its domain on hold", "のドメインがレジストリにより停止されています"},
		{"has an active domain again", "のドメインの停止が解除されました"}, {"domain on hold", "ドメイン停止"}}},
	{ALERT_DOWN, "heartbeat.missing", {.lasts = {"has been overdue", "からの報告が期限までに届いていません"},
		{"works again", "が復旧しました"}, {"overdue", "報告なし"}}},
	{ALERT_DOWN, "heartbeat.failed", {.lasts = {"has been failing", "のジョブが失敗しています"},
		{"works again", "が復旧しました"}, {"job failed", "ジョブの失敗"}}},
	{ALERT_DOWN, "heartbeat.too_long", {.lasts = {"has been running for too long", "のジョブが時間内に終了していません"},
		{"works again", "が復旧しました"}, {"job runs too long", "ジョブの時間超過"}, .timeless = "is running for too long"}},
	{ALERT_PROBE, "probe.lost", {.lasts = {"has been silent", "から応答がありません"},
		{"is reporting again", "の応答が戻りました"}, {"silent", "応答なし"}}},
	{ALERT_PROBE, "probe.dissent", {.lasts = {"has been contradicting the quorum", "の結果が他のリージョンと矛盾しています"},
		{"agrees with the quorum again", "の結果が他のリージョンと一致するようになりました"}, {"contradicts the quorum", "結果の矛盾"}}},
	{ALERT_PROBE, "probe.quarantine", {.lasts = {"has been in quarantine", "が隔離されています"},
		{"is out of quarantine", "の隔離が解除されました"}, {"in quarantine", "隔離"}}},
	{ALERT_PROBE, "probe.excluded", {.lasts = {"has been unable to run checks", "がチェックを実行できません"},
		{"runs checks again", "がチェックを再開しました"}, {"cannot run checks", "チェック実行不可"}}},
	{ALERT_PROBE, "probe.twins", {.lasts = {"has been sharing its token with another process", "のトークンを2つのプロセスが使っています"},
		{"no longer shares its token", "のトークンの重複が解消しました"}, {"token used twice", "トークンの重複"}}},
	{ALERT_PROBE, "probe.flood", {.lasts = {"has been exceeding its rate limits", "の送信量が上限を超えています"},
		{"is within its rate limits again", "の送信量が正常に戻りました"}, {"rate limit exceeded", "送信量の超過"}}},
	{ALERT_PROBE, "probe.unproven", {.lasts = {"have been unable to reach some targets", "から到達できない対象があります"},
		{"no longer have unreachable targets", "から到達できない対象はなくなりました"}, {"targets unreachable", "到達できない対象"}}},
	{ALERT_PROBE, "probe.sight", {.lasts = {"have been silent", "から応答がありません"},
		{"are reporting again", "の応答が戻りました"}, {"silent", "応答なし"}}},
	{ALERT_PROBE, "probe.quorum", {.lasts = {"have had too few votes", "の投票が不足しています"},
		{"have enough votes again", "の投票の不足が解消しました"}, {"too few votes", "投票の不足"}}},
};

const char *const notification_labels[LABEL_COUNT][NOTIFICATION_LANGUAGES] = {
	[LABEL_TARGET] = {"Target", "対象"},
	[LABEL_SCHEDULE] = {"Schedule", "スケジュール"},
	[LABEL_CERTIFICATE] = {"Certificate", "証明書"},
	[LABEL_REASON] = {"Reason", "原因"},
	[LABEL_HOSTS] = {"Hosts", "ホスト"},
	[LABEL_ERROR] = {"Error", "エラー"},
	[LABEL_CHANGES] = {"What changed", "変化"},
	[LABEL_PAGE_TITLE] = {"Page title", "ページのタイトル"},
	[LABEL_ADDRESS] = {"Address", "アドレス"},
	[LABEL_PATH] = {"Where it stops", "途切れる場所"},
	[LABEL_REGIONS] = {"Seen from", "検知リージョン"},
	[LABEL_WORKING] = {"Works from", "正常なリージョン"},
	[LABEL_PENDING] = {"No result yet", "結果待ちのリージョン"},
	[LABEL_CONFIRMED] = {"Second probe fails", "別のプローブも失敗"},
	[LABEL_OVERRULED] = {"Second probe succeeds", "別のプローブは成功"},
	[LABEL_SEVERITY] = {"Severity", "重要度"},
	[LABEL_CASE] = {"Case", "ケース"},
	[LABEL_BY] = {"By", "担当"},
	[LABEL_COMMENT] = {"Comment", "コメント"},
	[LABEL_SERVICE] = {"Service", "サービス"},
	[LABEL_MONITORS] = {"Monitors", "モニター"},
	[LABEL_UNCHECKED] = {"Not checked", "チェックできなかったモニター"},
	[LABEL_ROUTING] = {"Routing", "ルーティング"},
	[LABEL_MEMO] = {"Memo", "メモ"},
	[LABEL_HEADERS] = {"Response headers", "応答ヘッダー"},
	[LABEL_RESPONSE] = {"Response", "応答の冒頭"},
	[LABEL_OUTPUT] = {"Output", "出力の末尾"},
	[LABEL_CHILDREN] = {"Also affected", "影響先"},
	[LABEL_REQUESTS] = {"Failed requests", "失敗したリクエスト"},
	[LABEL_LINK] = {"Link", "リンク"},
	[LABEL_ORGANIZATIONS] = {"Organizations", "組織"},
	[LABEL_CAUSES] = {"Causes", "原因別"},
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

const char *const notification_severities[][NOTIFICATION_LANGUAGES] = {
	{"none", "なし"}, {"unknown", "不明"}, {"warning", "警告"}, {"critical", "重大"}};

const char *const notification_repeated[NOTIFICATION_LANGUAGES] = {
	"This message may have reached you before: quorate was interrupted while sending it.",
	"このメッセージは送信中に中断されたため、重複して届いている可能性があります。"};
const char *const notification_from_memory[NOTIFICATION_LANGUAGES] = {
	"The database of quorate does not respond. This was reported from memory, and may be reported again.",
	"quorateのデータベースが応答しないため、メモリー上の情報から通知しています。同じ内容が再度届く可能性があります。"};
// clang-format on

static const struct kind_words *own_words(enum alert_kind kind, const char *code)
{
	for (size_t i = 0; i < ARRAY_LEN(reasons); i++)
		if (reasons[i].kind == kind && text_same(reasons[i].code, code))
			return &reasons[i].words;
	return NULL;
}

bool notification_has_own_words(enum alert_kind kind, const char *code)
{
	return own_words(kind, code) != NULL;
}

const struct kind_words *notification_words_of(const struct alert *alert)
{
	enum alert_kind kind = alert->kind == ALERT_KIND_COUNT ? ALERT_DOWN : alert->kind;
	const struct kind_words *own = own_words(kind, alert->reason.code);
	if (alert->objective.exhausted)
		return &exhausted;
	if (alert->reason.blocked)
		return &blocked;
	if (kind == ALERT_UNDETERMINED && alert->severity == SEVERITY_CRITICAL)
		return outage_facts_failing_wall_ms(alert) != UNSET ? &seen_failing : &seen_down;
	if (outage_facts_is_loss(alert))
		return &kinds[ALERT_LOSS];
	if (kind == ALERT_ADDRESSES && alert->monitor.other_hosts.n > 0)
		return &some_hosts;
	if (one_seat_is_silent(alert))
		return &not_checked;
	if (outage_facts_is_down_again(alert))
		return &flapping_down;
	if (outage_facts_works_again(alert))
		return alert->still_failing ? &flapping_failing : &flapping_up;
	return own ? own : &kinds[kind];
}

const char *notification_words_over(const struct alert *alert, enum notification_language language)
{
	if (!alert->still_failing)
		return notification_words_of(alert)->over[language];
	return language == NOTIFICATION_JAPANESE ? STILL_FAILING_JA : flapping_failing.timeless;
}

char *notification_past(const struct kind_words *words, enum notification_language language)
{
	static const char *const beginnings[][2] = {
		{"has been ", "was "}, {"have been ", "were "}, {"has ", ""}, {"have ", ""}};
	static const char *const endings[][2] = {{"ません", "ませんでした"}, {"ます", "ました"}};
	const char *lasts = words->lasts[language];

	if (words->was[language])
		return mem_strdup(words->was[language]);
	for (size_t i = 0; i < ARRAY_LEN(beginnings); i++) {
		size_t n = strlen(beginnings[i][0]);
		if (strncmp(lasts, beginnings[i][0], n) == 0)
			return mem_printf("%s%s", beginnings[i][1], lasts + n);
	}
	for (size_t i = 0; i < ARRAY_LEN(endings); i++) {
		int stem = (int)strlen(lasts) - (int)strlen(endings[i][0]);
		if (stem > 0 && strcmp(lasts + stem, endings[i][0]) == 0)
			return mem_printf("%.*s%s", stem, lasts, endings[i][1]);
	}
	return mem_strdup(lasts);
}

bool notification_is_about_fleet(const struct alert *alert)
{
	return text_same(alert->reason.code, "probe.sight") ||
	       text_same(alert->reason.code, "probe.unproven") ||
	       text_same(alert->reason.code, "probe.quorum");
}

bool notification_is_about_job(const struct alert *alert)
{
	return alert->reason.code &&
	       strncmp(alert->reason.code, "heartbeat.", strlen("heartbeat.")) == 0;
}

const char *notification_name_of(const struct alert *alert, enum notification_language language)
{
	if (language == NOTIFICATION_JAPANESE && notification_is_about_fleet(alert))
		return "複数のプローブ";
	if (alert->objective.title)
		return alert->objective.title;
	return notification_or_unknown(alert_subject_name(alert));
}

json_t *notification_with_zone(const json_t *data, struct registry *registry)
{
	const char *name = value_text(data, "organization", NULL);
	const struct organization *o =
		registry && name ? registry_organization(registry, name) : NULL;
	json_t *out = json_copy((json_t *)(uintptr_t)data);
	if (o && o->time_zone)
		json_object_set_new(out, "time_zone", json_string(o->time_zone));
	if (o && o->title)
		json_object_set_new(out, "organization_title", json_string(o->title));
	return out;
}

char *notification_time(char text[TEXT_SIZE], const char *zone, int64_t wall_ms)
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

int64_t notification_began_wall_ms(const struct alert *alert)
{
	return alert->started_wall_ms != UNSET ? alert->started_wall_ms : alert->opened_wall_ms;
}

int64_t notification_since_wall_ms(const struct alert *alert)
{
	int64_t failing_wall_ms = outage_facts_failing_wall_ms(alert);

	if (failing_wall_ms != UNSET)
		return failing_wall_ms;
	return outage_facts_is_down_again(alert) ? alert->down_since_wall_ms
						 : notification_began_wall_ms(alert);
}

int64_t notification_ended_wall_ms(const struct alert *alert)
{
	return alert->ended_wall_ms != UNSET ? alert->ended_wall_ms : alert->closed.wall_ms;
}

char *notification_lasted(
	char text[TEXT_SIZE], const struct alert *alert, enum notification_language language)
{
	int64_t from_ms = notification_began_wall_ms(alert),
		to_ms = notification_ended_wall_ms(alert);
	if (from_ms == UNSET || to_ms == UNSET)
		return NULL;
	text_duration(text, to_ms - from_ms);
	char *ja = language == NOTIFICATION_JAPANESE ? facts_japanese_term(text) : NULL;
	if (ja)
		snprintf(text, TEXT_SIZE, "%s", ja);
	free(ja);
	return text;
}
