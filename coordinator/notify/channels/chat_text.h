// SPDX-License-Identifier: MIT
/*
 * Formats a notification as a chat message within the service's length limit. Strings from monitors
 * and targets never become markup, mentions or links, except for the links that chat_links.h
 * permits.
 */
#ifndef QUORATE_NOTIFY_CHAT_TEXT_H
#define QUORATE_NOTIFY_CHAT_TEXT_H

#include "coordinator/messages/notification.h"
#include "coordinator/notify/channels/chat_markup.h"

/* The text of NOTIFICATION; the caller frees it. If it is too long, its longest rows are cut,
 * between characters and never inside of a link. */
char *chat_text(const struct notification *notification, const struct chat_markup *markup);

enum chat_source {
	CHAT_VALUE, /* all of the text is escaped */
	/* The text is a template's result with NOTIFICATION_MARKED; its values are escaped. */
	CHAT_TEMPLATE
};
/* TEXT, which is a part of NOTIFICATION, escaped and cut in the same way; the caller frees it. */
char *chat_escape(const struct notification *notification, const struct chat_markup *markup,
	const char *text, enum chat_source source);
/* The title of NOTIFICATION for a push service, escaped and cut; the caller frees it. */
char *chat_title(const struct notification *notification, const struct chat_markup *markup);
/* The length of TEXT, without further escaping, in the unit of MARKUP's max_chars. */
size_t chat_width(const struct chat_markup *markup, const char *text);

#endif
