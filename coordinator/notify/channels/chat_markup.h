// SPDX-License-Identifier: MIT
/* How each chat reads and measures text. chat_text.h applies these rules to a bulletin. */
#ifndef QUORATE_NOTIFY_CHAT_MARKUP_H
#define QUORATE_NOTIFY_CHAT_MARKUP_H

#include <stddef.h>
#include <stdint.h>

struct chat_markup {
	/* The longest message, in the unit of width(). */
	size_t max_chars;
	/* What stands for the character C so that the chat shows C, and does not act upon it. NULL, as the result or as the
	 * function: C itself. */
	const char *(*escape)(char c);
	const char *(*escape_in_links)(char c);
	/* How much of max_chars the character C takes. NULL: as in UTF-16, 2 outside of the Basic Multilingual Plane, else 1. */
	size_t (*width)(uint32_t c);
	/* Splits an address so that it is no link. NULL: a space without width. */
	const char *separator;
	/* Ends a text that was cut. NULL: "…". */
	const char *ellipsis;
};

extern const struct chat_markup chat_slack, chat_markdown, chat_discord, chat_chatwork, chat_plain,
	chat_lineworks, chat_google, chat_telegram, chat_ntfy, chat_html;

#endif
