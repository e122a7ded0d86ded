// SPDX-License-Identifier: MIT
/* The languages of explanations and notifications. */
#ifndef QUORATE_EXPLAIN_LANGUAGE_H
#define QUORATE_EXPLAIN_LANGUAGE_H

enum notification_language : int {
	NOTIFICATION_ENGLISH,
	NOTIFICATION_JAPANESE,
	NOTIFICATION_LANGUAGES
};

#endif
