// SPDX-License-Identifier: MIT
/* The escaping and length rules of each chat service. chat_text.h applies them to a
 * notification. */
#ifndef QUORATE_NOTIFY_CHAT_MARKUP_H
#define QUORATE_NOTIFY_CHAT_MARKUP_H

#include <stddef.h>
#include <stdint.h>

struct chat_markup {
	/* The longest message, in the unit of width(). */
	size_t max_chars;
	/*
	 * Returns the escape sequence that makes the chat display C literally. If the result or the
	 * function is NULL, C is not escaped.
	 */
	const char *(*escape)(char c);
	const char *(*escape_in_links)(char c);
	/* How much of max_chars the character C takes. NULL: as in UTF-16, 2 outside of the Basic
	 * Multilingual Plane, else 1. */
	size_t (*width)(uint32_t c);
	/* Inserted into an address to prevent automatic linking. NULL: a zero-width space. */
	const char *separator;
	/* Appended to truncated text. NULL: "…". */
	const char *ellipsis;
	/* An underscore between two letters or digits is no markup, and stays as it is. */
	bool has_plain_snake_case;
};

extern const struct chat_markup chat_slack, chat_markdown, chat_mattermost, chat_discord,
	chat_chatwork, chat_plain, chat_lineworks, chat_google, chat_telegram, chat_matrix,
	chat_ntfy, chat_html;

#endif
