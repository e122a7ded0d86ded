// SPDX-License-Identifier: MIT
#include "coordinator/notify/channels/phone_words.h"

#include "proto/base/mem.h"
#include "proto/base/text.h"

const char *const phone_languages[] = {"en-US", "ja-JP"};

const char *const phone_phrases[PHONE_PHRASES][BULLETIN_LANGUAGES] = {
	[PHONE_ALERT] = {NULL, NULL},
	[PHONE_MENU] = {"Press 1 to acknowledge this. Press 2 to call the next person. Press 9 "
			"twice to request the action that is set up for it.",
		"対応中にするには1を、次の担当者に電話するには2を押してください。設定済みの操作を"
		"実行するには9を2回押してください。"},
	[PHONE_MENU_ALL] = {"Press 1 to acknowledge all of them. Press 2 to call the next person.",
		"すべて対応中にするには1を、次の担当者に電話するには2を押してください。"},
	[PHONE_THANKS] = {"Thank you. This is acknowledged.",
		"ありがとうございます。対応中にしました。"},
	[PHONE_NEXT] = {"The next person is called.", "次の担当者に電話します。"},
	[PHONE_SURE] = {"Press 9 again to request the action.",
		"操作を実行するには、もう一度9を押してください。"},
	[PHONE_REQUESTED] = {"The action is requested.", "操作を依頼しました。"},
};

bool phone_has_menu(enum phone_phrase phrase)
{
	return phrase != PHONE_THANKS && phrase != PHONE_NEXT;
}

enum phone_cause phone_cause_of(enum event_type type, enum message_effect effect)
{
	if (effect == EFFECT_INFORMS)
		return PHONE_NO_CAUSE;
	return type == EVENT_TEST ? PHONE_TEST : PHONE_ALARM;
}
