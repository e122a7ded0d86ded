// SPDX-License-Identifier: MIT
/* Says why an alert has closed without a recovery. The command line links this file, so it needs no
 * registry. */
#include "coordinator/messages/notification_words.h"

#include "proto/alert_closing.h"
#include "proto/base/text.h"
#include "quorate/attr.h"

#include <string.h>

#define ACCEPTED "the new value was accepted"
/* CLOSED_IN_OUTAGE is in the present tense, but such an alert often closes when the outage ends. */
#define SUPERSEDED "it was superseded by an outage"

// clang-format off
static const char *const closings[][NOTIFICATION_LANGUAGES] = {
	{CLOSED_BY_HAND, "手動で終了しました"},
	{ACCEPTED, "新しい値が承認されました"},
	{CLOSED_WHILE_DOWN, "モニターが停止しています"},
	{SUPERSEDED, "停止のアラートに引き継がれました"},
	{CLOSED_MONITOR_PAUSED, "モニターが一時停止されました"},
	{CLOSED_MONITOR_DELETED, "モニターが削除されました"},
	{CLOSED_MONITOR_MOVED, "モニターが別の組織に移動されました"},
	{CLOSED_MONITOR_CHANGED, "モニターの設定が変更されました"},
	{CLOSED_ACCEPTED_IN_MAINTENANCE, "メンテナンス中に新しい値が承認されました"},
	{CLOSED_FORECAST_OFF, "モニターの予測が無効になりました"},
	{CLOSED_LIMIT_RISEN, "応答時間は改善していませんが、学習したしきい値が上がりました"},
	{CLOSED_PROBE_REMOVED, "プローブが削除されました"},
	{CLOSED_OBJECTIVE_REMOVED, "目標が削除されました"},
	{CLOSED_CAME_TRUE, "しきい値に達しました"},
	{CLOSED_NEW_MONTH, "新しい月が始まりました"},
	{CLOSED_OBJECTIVE_CHANGED, "目標の設定が変更されました"},
	{CLOSED_MORE_MONITORS, "目標の対象モニターが増えました"},
	{CLOSED_EXCLUDED, "停止時間が集計から除外されました"},
	{CLOSED_CUT_OFF, "停止中のモニターが一時停止、変更、または削除されました"},
	{CLOSED_MONITORS_CHANGED, "影響を受けていたモニターが一時停止、変更、または削除されました"},
	{CLOSED_PER_MONITOR, "判定できないモニターごとにアラートが発生します"},
	{CLOSED_BY_PROBE_ALERT, "失敗の原因はプローブのアラートで報告されています"},
	{CLOSED_INCIDENT_OVER, "このチャネルを呼び出した停止は終了しました"},
	{CLOSED_CHANNEL_REMOVED, "このチャネルが削除されました"},
	{CLOSED_OUT_OF_SERVICE, "プローブが運用から外されました"},
};
// clang-format on

/* A person accepts a value by closing its alert. */
static bool is_accepted_by_hand(const struct alert *alert)
{
	return alert_traits(alert->kind)->close_accepts &&
	       text_same(alert->closed_because, CLOSED_BY_HAND);
}

bool notification_is_withdrawn(const struct alert *alert)
{
	return alert->closed_because && !is_accepted_by_hand(alert) &&
	       !text_same(alert->closed_because, CLOSED_ACCEPTED_IN_MAINTENANCE);
}

const char *notification_closed_because(
	const struct alert *alert, enum notification_language language)
{
	const char *because = is_accepted_by_hand(alert) ? ACCEPTED : alert->closed_because;

	if (text_same(because, CLOSED_IN_OUTAGE))
		because = SUPERSEDED;
	for (size_t i = 0; because && i < ARRAY_LEN(closings); i++)
		if (strcmp(closings[i][NOTIFICATION_ENGLISH], because) == 0)
			return closings[i][language];
	return because;
}
