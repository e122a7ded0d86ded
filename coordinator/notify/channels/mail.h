// SPDX-License-Identifier: MIT
/*
 * A notification as a mail: its headers, a part of plain text and one of HTML. Everything but the
 * addresses is encoded, so no name of a monitor can add a header or end the mail, and no server has
 * to know more than ASCII.
 */
#ifndef QUORATE_NOTIFY_MAIL_H
#define QUORATE_NOTIFY_MAIL_H

#include "coordinator/messages/notification.h"
#include "coordinator/notify/direct.h"

struct mail {
	const char *from;      /* an address that mail_is_address() accepts */
	const char *reply_to;  /* the same; NULL: replies go to the sender */
	const char *from_name; /* any string; NULL: "quorate" */
	const struct strings *to;
	const char *key; /* of the outbox: the same for each attempt, and so is the Message-ID */
	const char *subject, *html; /* templates; NULL: the defaults */
};

/* The mail as sent, with CRLF; the caller frees it. */
char *mail_compose(const struct mail *mail, const struct notification *notification);
/* The same for a direct mail. Of MAIL, `from`, `reply_to` and `key` are used. */
char *mail_compose_direct(const struct mail *mail, const struct direct_mail *direct,
	const struct direct_recipient *to);
/* Whether TEXT is a plain address, such as ops@example.com. */
bool mail_is_address(const char *text);

#endif
