// SPDX-License-Identifier: MIT
/* Reads the replies of a mail server, and decides whether it rejects one mail or the whole account
 * (RFC 5321, 4.2; enhanced status codes: RFC 3463). */
#ifndef QUORATE_NOTIFY_SMTP_REPLY_H
#define QUORATE_NOTIFY_SMTP_REPLY_H

#include "coordinator/notify/channel.h"

/* What a reply responds to. */
enum smtp_stage {
	SMTP_SESSION,   /* the connection, the log-in, the sender, or the command DATA */
	SMTP_RECIPIENT, /* RCPT */
	SMTP_CONTENT    /* the final dot */
};

/* The status at the beginning of LINE, which has N bytes; 0: there is none. */
int smtp_reply_status(const char *line, size_t n);
/* If LINE, which has N bytes, is an error, writes it to OUT as printable UTF-8. Otherwise returns
 * false, and leaves OUT unchanged. */
bool smtp_reply_read_refusal(const char *line, size_t n, char out[CHANNEL_WHY_SIZE]);
/* What REPLY, a line that begins with 4 or 5, means for the mail. After RCPT, DELIVERY_DEAD
 * concerns that recipient only. */
enum delivery_outcome smtp_reply_classify(enum smtp_stage stage, const char *reply);

#endif
