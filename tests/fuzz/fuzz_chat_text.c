// SPDX-License-Identifier: MIT
/*
 * A memo (the first line) and a text from a target (the rest) into chat_links.c and chat_text.c; the first byte chooses the chat.
 * A link is a part of the text, and the result is UTF-8 within the limit of the chat.
 */
#include "coordinator/messages/notification_words.h"
#include "coordinator/notify/channels/chat_links.h"
#include "coordinator/notify/channels/chat_text.h"
#include "proto/base/mem.h"
#include "proto/base/utf8.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes);

static const struct chat_markup *const markups[] = {&chat_slack, &chat_markdown, &chat_mattermost,
	&chat_discord, &chat_chatwork, &chat_plain, &chat_lineworks, &chat_google, &chat_telegram,
	&chat_ntfy, &chat_html, &chat_matrix};

static void check_and_free(const struct chat_markup *markup, char *result)
{
	size_t n = strlen(result);

	for (size_t i = 0, length; i < n; i += length) {
		length = utf8_length(result + i, n - i);
		ensure(length > 0);
	}
	ensure(chat_width(markup, result) <= markup->max_chars);
	free(result);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes)
{
	if (size_bytes < 1 || size_bytes > 8192)
		return 0;
	const struct chat_markup *markup = markups[data[0] % ARRAY_LEN(markups)];
	char *all = utf8_clean((const char *)data + 1, size_bytes - 1, 3 * size_bytes);
	char *memo = mem_strndup(all, strcspn(all, "\n"));
	struct notification b = {.n = 1,
		.row = {{.label = notification_labels[LABEL_MEMO][NOTIFICATION_ENGLISH],
			.text = memo}}};
	json_t *links = chat_links_new(&b);

	for (size_t i = 0, n = strlen(all); i < n; i++)
		ensure(chat_links_match(links, all + i) <= n - i);
	check_and_free(markup, chat_escape(&b, markup, all, CHAT_VALUE));
	check_and_free(markup, chat_escape(&b, markup, all, CHAT_TEMPLATE));
	json_decref(links);
	free(memo);
	free(all);
	return 0;
}
