// SPDX-License-Identifier: MIT
/*
 * Any bytes as a line of a mail server, at each stage of a session. The text of an error can be logged and stored, and keeps its
 * status. No error counts as a delivery, and only a permanent one gives up a mail or blames the account.
 */
#include "coordinator/notify/channels/smtp_reply.h"
#include "proto/base/mem.h"
#include "proto/base/utf8.h"

#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void check_outcome(enum smtp_stage stage, const char *reply)
{
	enum delivery_outcome outcome = smtp_reply_classify(stage, reply);

	if (reply[0] == '4')
		ensure(outcome == DELIVERY_FAILED || outcome == DELIVERY_BUSY);
	else
		ensure(outcome == DELIVERY_DEAD || outcome == DELIVERY_DENIED);
	/* Before there is a recipient, a mail can be refused only for its size. */
	if (stage == SMTP_SESSION && outcome == DELIVERY_DEAD)
		ensure(strstr(reply, " 5.3.4 ") || strstr(reply, " 5.2.3 "));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static const char earlier[] = "550 an earlier reply";
	const char *line = (const char *)data;
	char reply[CHANNEL_WHY_SIZE];
	int status = smtp_reply_status(line, size);

	ensure(status >= 0 && status <= 999);
	memcpy(reply, earlier, sizeof(earlier));
	if (!smtp_reply_read_refusal(line, size, reply)) {
		ensure(strcmp(reply, earlier) == 0);
		ensure(status < 400 || status > 599 || size == 3); /* a line has an end */
		return 0;
	}
	ensure(utf8_is_text(reply, strlen(reply)) && !utf8_has_control(reply));
	ensure(smtp_reply_status(reply, strlen(reply)) == status);
	check_outcome(SMTP_SESSION, reply);
	check_outcome(SMTP_RECIPIENT, reply);
	check_outcome(SMTP_CONTENT, reply);
	return 0;
}
