// SPDX-License-Identifier: MIT
#include "coordinator/notify/channels/phone_words.h"

#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <stdlib.h>

const char *const phone_languages[] = {"en-US", "ja-JP"};

const char *const phone_phrases[PHONE_PHRASES][NOTIFICATION_LANGUAGES] = {
	[PHONE_ALERT] = {NULL, NULL},
	[PHONE_OUTDATED] = {"This problem has just ended, or is being handled. The message was: ",
		"この問題はすでに解消したか、対応中です。元のメッセージは次のとおりです。"},
	[PHONE_KEY_ONE] = {"Press 1 to acknowledge this.", "対応中にするには1を押してください。"},
	[PHONE_KEY_ONE_ALL] = {"Press 1 to acknowledge all of them.",
		"すべて対応中にするには1を押してください。"},
	[PHONE_KEY_ONE_NO_ALERT] = {"Press 1 to end the calls about this problem.",
		"この問題についての電話を止めるには1を押してください。"},
	[PHONE_KEY_TWO] = {" Press 2 to call the next person.",
		"次の担当者に電話するには2を押してください。"},
	[PHONE_KEY_NINE] = {" Press 9 twice to request the action that is set up for it.",
		"設定済みの操作を実行するには9を2回押してください。"},
	[PHONE_THANKS] = {"Thank you. The calls about this problem end. Open alerts still escalate.",
		"ありがとうございます。この問題についての電話を止めます。未対応のアラートのエスカレーションは続きます。"},
	[PHONE_COVERED] = {"Thank you. This is acknowledged, and so are your alerts with the same cause, now and in the next three minutes.",
		"ありがとうございます。対応中にしました。同じ原因のあなた宛てのアラートも、今後3分間に発生するものを含めて対応中になります。"},
	[PHONE_NEXT] = {"The next person is called.", "次の担当者に電話します。"},
	[PHONE_SURE] = {"Press 9 again to request the action.",
		"操作を実行するには、もう一度9を押してください。"},
	[PHONE_REQUESTED] = {"The action is requested.", "操作を依頼しました。"},
	[PHONE_NO_ACTION] = {"The request is recorded, but no channel has an action for it.",
		"依頼を記録しましたが、操作を実行するチャネルはありません。"},
};

/* Key 1 acts in all organizations of the call, so a template must not leave one of them unnamed. */
char *phone_text(const struct notification *notification, bool names_caller)
{
	static const char *const callers[NOTIFICATION_LANGUAGES] = {
		"This is quorate. ", "quorateです。"};

	if (!notification->own_text) {
		bool greets = names_caller && notification->event.type != EVENT_TEST;
		char *alert = phone_say_alert(notification),
		     *text = mem_printf(
			     "%s%s", greets ? callers[notification->language] : "", alert);
		free(alert);
		return text;
	}
	char *own = notification_text(notification);
	if (value_int(notification->event.data, "organizations", 0) <= 1)
		return own;
	char *text = phone_say_alert(notification);
	mem_append(&text, "\n%s", own);
	free(own);
	return text;
}

char *phone_menu(
	const struct call_offer *offer, bool has_next_number, enum notification_language language)
{
	enum phone_phrase one = offer->alerts > 1 ? PHONE_KEY_ONE_ALL : PHONE_KEY_ONE;

	return mem_printf("%s%s%s",
		phone_phrases[offer->alerts > 0 ? one : PHONE_KEY_ONE_NO_ALERT][language],
		has_next_number || offer->next_step ? phone_phrases[PHONE_KEY_TWO][language] : "",
		offer->action ? phone_phrases[PHONE_KEY_NINE][language] : "");
}

bool phone_has_menu(enum phone_phrase phrase)
{
	return phrase != PHONE_THANKS && phrase != PHONE_COVERED && phrase != PHONE_NEXT;
}

enum phone_cause phone_cause_of(enum event_type type, enum message_effect effect)
{
	if (effect == EFFECT_INFORMS)
		return PHONE_NO_CAUSE;
	return type == EVENT_TEST ? PHONE_TEST : PHONE_ALARM;
}
