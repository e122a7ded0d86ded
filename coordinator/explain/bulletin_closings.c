// SPDX-License-Identifier: MIT
/* Says why an alert has closed without a recovery. The command line links this file, so it needs no registry. */
#include "coordinator/explain/bulletin_words.h"

#include "proto/alert_view.h"
#include "proto/base/text.h"
#include "quorate/attr.h"

#include <string.h>

// clang-format off
#define BY_HAND                 "closed by hand"
#define ACCEPTED                "the new value was accepted"
#define ACCEPTED_IN_MAINTENANCE "a new value was accepted during maintenance"
static const char *const closings[][BULLETIN_LANGUAGES] = {
	{BY_HAND, "手動で終了しました"},
	{ACCEPTED, "新しい値が承認されました"},
	{CLOSED_WHILE_DOWN, "モニターが停止しています"},
	{CLOSED_IN_OUTAGE, "モニターが停止しているか不安定です"},
	{"the monitor was paused", "モニターが一時停止されました"},
	{"the monitor was deleted", "モニターが削除されました"},
	{"the monitor was moved to another organization", "モニターが別の組織に移動されました"},
	{"the monitor was changed", "モニターの設定が変更されました"},
	{ACCEPTED_IN_MAINTENANCE, "メンテナンス中に新しい値が承認されました"},
	{"the monitor does not look ahead any more", "モニターの予測が無効になりました"},
	{"responses are not faster, but the limit has risen", "応答時間は改善していませんが、学習したしきい値が上がりました"},
	{"the probe was removed", "プローブが削除されました"},
	{"the objective was removed", "目標が削除されました"},
};
// clang-format on

bool bulletin_is_withdrawn(const json_t *alert)
{
	return value_text(alert, "closed_because", NULL) != NULL;
}

/* A person accepts a value by closing its alert. */
static bool is_accepted_by_hand(const json_t *alert)
{
	return alert_view_of(alert).kind == ALERT_CHANGED &&
	       strcmp(value_text(alert, "closed_because", ""), BY_HAND) == 0;
}

bool closing_is_acceptance(enum alert_kind kind, const char *because)
{
	return (kind == ALERT_CHANGED && strcmp(because, BY_HAND) == 0) ||
	       strcmp(because, ACCEPTED_IN_MAINTENANCE) == 0;
}

bool bulletin_is_accepted(const json_t *alert)
{
	return closing_is_acceptance(
		alert_view_of(alert).kind, value_text(alert, "closed_because", ""));
}

const char *bulletin_closed_because(const json_t *alert, enum bulletin_language language)
{
	const char *because =
		is_accepted_by_hand(alert) ? ACCEPTED : value_text(alert, "closed_because", NULL);

	for (size_t i = 0; because && i < ARRAY_LEN(closings); i++)
		if (strcmp(closings[i][BULLETIN_ENGLISH], because) == 0)
			return closings[i][language];
	return because;
}
