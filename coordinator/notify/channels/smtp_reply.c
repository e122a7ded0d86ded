// SPDX-License-Identifier: MIT
#include "coordinator/notify/channels/smtp_reply.h"

#include "proto/base/utf8.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

int smtp_reply_status(const char *line, size_t n)
{
	int status = 0;
	for (size_t i = 0; i < 3; i++) {
		if (i == n || line[i] < '0' || line[i] > '9')
			return 0;
		status = 10 * status + line[i] - '0';
	}
	return status;
}

bool smtp_reply_read_refusal(const char *line, size_t n, char out[CHANNEL_WHY_SIZE])
{
	if (n < 4 || (line[0] != '4' && line[0] != '5'))
		return false;
	char *clean = utf8_clean(line, n, CHANNEL_WHY_SIZE - 1);
	clean[strcspn(clean, "\r\n")] = '\0';
	snprintf(out, CHANNEL_WHY_SIZE, "%s", utf8_replace_controls(clean, ' '));
	utf8_trim(out);
	free(clean);
	return true;
}

#define AT(stage) (1u << (stage))
#define ANYWHERE  (AT(SMTP_SESSION) | AT(SMTP_RECIPIENT) | AT(SMTP_CONTENT))

/*
 * The permanent errors that are known to concern one mail or one recipient. The first row with a
 * part of the reply applies. A full or disabled mailbox (5.2.2, 5.2.1) is not among them: RFC 3463
 * calls it transient, and after the content Microsoft 365 means the sender's. Neither is spam,
 * because providers block whole accounts with that word.
 */
static const struct {
	const char *part;
	unsigned stages;
	enum delivery_outcome outcome;
} known[] = {
	{" 5.3.4 ", ANYWHERE, DELIVERY_DEAD},                     /* the mail is too large */
	{" 5.2.3 ", ANYWHERE, DELIVERY_DEAD},                     /* the same, for a mailbox */
	{"message is too long", AT(SMTP_CONTENT), DELIVERY_DEAD}, /* Amazon SES */
	{" 5.6.0 ", AT(SMTP_CONTENT), DELIVERY_DEAD},             /* the content is malformed */
	/* Postfix and Exim reject a sender only after RCPT, with the same wording as for a
	 * recipient. */
	{"sender ", AT(SMTP_RECIPIENT), DELIVERY_DENIED},
	{" 5.1.1 ", AT(SMTP_RECIPIENT), DELIVERY_DEAD},  /* the mailbox does not exist */
	{" 5.1.2 ", AT(SMTP_RECIPIENT), DELIVERY_DEAD},  /* its domain does not exist */
	{" 5.1.3 ", AT(SMTP_RECIPIENT), DELIVERY_DEAD},  /* the address is malformed */
	{" 5.1.6 ", AT(SMTP_RECIPIENT), DELIVERY_DEAD},  /* the mailbox has moved */
	{" 5.1.10 ", AT(SMTP_RECIPIENT), DELIVERY_DEAD}, /* its domain accepts no mail */
	/* The same, from servers without enhanced status codes. */
	{"no such user", AT(SMTP_RECIPIENT), DELIVERY_DEAD},
	{"user unknown", AT(SMTP_RECIPIENT), DELIVERY_DEAD},
	{"unknown user", AT(SMTP_RECIPIENT), DELIVERY_DEAD},
	{"unrouteable address", AT(SMTP_RECIPIENT), DELIVERY_DEAD},
	{"mailbox unavailable", AT(SMTP_RECIPIENT), DELIVERY_DEAD},
};

/* Providers reject an account at any stage, and with changing wording. So a permanent error is
 * attributed to the account unless it is in `known`. */
enum delivery_outcome smtp_reply_classify(enum smtp_stage stage, const char *reply)
{
	/* Microsoft 365 has too many connections of this mailbox, which other programs may use,
	 * too. */
	if (strncmp(reply, "432 4.3.2", 9) == 0)
		return DELIVERY_BUSY;
	if (reply[0] != '5')
		return DELIVERY_FAILED;
	for (size_t i = 0; i < ARRAY_LEN(known); i++)
		if ((known[i].stages & AT(stage)) && strcasestr(reply, known[i].part))
			return known[i].outcome;
	return DELIVERY_DENIED;
}
