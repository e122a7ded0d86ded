// SPDX-License-Identifier: MIT
/*
 * A bulletin as the text of a chat, as long as the chat accepts. Text from monitors and targets becomes no markup and no
 * mention, and no link except those of chat_links.h.
 */
#ifndef QUORATE_NOTIFY_CHAT_TEXT_H
#define QUORATE_NOTIFY_CHAT_TEXT_H

#include "coordinator/explain/bulletin.h"
#include "coordinator/notify/channels/chat_markup.h"

/* The text of BULLETIN; the caller frees it. If it is too long, its longest rows are cut, between characters and never
 * inside of a link. */
char *chat_text(const struct bulletin *bulletin, const struct chat_markup *markup);

enum chat_source {
	CHAT_VALUE, /* all of the text is escaped */
	CHAT_TEMPLATE /* the text is a template's result with BULLETIN_MARKED; its values are escaped */
};
/* TEXT, which is a part of BULLETIN, escaped and cut in the same way; the caller frees it. */
char *chat_escape(const struct bulletin *bulletin, const struct chat_markup *markup,
	const char *text, enum chat_source source);
/* How much of the max_chars of MARKUP TEXT takes as it is. */
size_t chat_width(const struct chat_markup *markup, const char *text);

#endif
