// SPDX-License-Identifier: MIT
/* Decides which messages cause a phone call, and provides the spoken prompts. */
#ifndef QUORATE_NOTIFY_PHONE_WORDS_H
#define QUORATE_NOTIFY_PHONE_WORDS_H

#include "coordinator/messages/notification.h"
#include "coordinator/notify/notify.h"

enum phone_phrase {
	PHONE_ALERT,    /* the alert itself */
	PHONE_OUTDATED, /* precedes it */
	PHONE_KEY_ONE,  /* the parts of the menu */
	PHONE_KEY_ONE_ALL,
	PHONE_KEY_ONE_NO_ALERT,
	PHONE_KEY_TWO,
	PHONE_KEY_NINE,
	PHONE_THANKS,
	PHONE_COVERED,
	PHONE_NEXT,
	PHONE_SURE,
	PHONE_REQUESTED,
	PHONE_NO_ACTION,
	PHONE_PHRASES
};
extern const char *const phone_phrases[PHONE_PHRASES][NOTIFICATION_LANGUAGES],
	*const phone_languages[NOTIFICATION_LANGUAGES]; /* as Twilio names them */

/* What a call says before its menu. The caller frees it. */
char *phone_text(const struct notification *notification, bool names_caller);
/* The spoken menu of the available keys. The caller frees it. */
char *phone_menu(
	const struct call_offer *offer, bool has_next_number, enum notification_language language);
/* Whether the menu follows PHRASE; if not, the call ends. */
bool phone_has_menu(enum phone_phrase phrase);
/* Why people are called. */
enum phone_cause { PHONE_NO_CAUSE, PHONE_TEST, PHONE_ALARM };
/* Whether a message of this TYPE and EFFECT is one to call people for. */
enum phone_cause phone_cause_of(enum event_type type, enum message_effect effect);

#endif
