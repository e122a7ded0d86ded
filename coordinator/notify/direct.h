// SPDX-License-Identifier: MIT
/*
 * A direct mail goes through an email channel to one person who is no recipient of that channel,
 * such as a subscriber of a status page. The outbox stores it with an id instead of the address,
 * and resolves the id at each attempt. So no message or dead letter contains an address, and a
 * person who was removed gets nothing more. Direct mails never delay the alerts of their channel.
 */
#ifndef QUORATE_NOTIFY_DIRECT_H
#define QUORATE_NOTIFY_DIRECT_H

#include "coordinator/notify/notify.h"

struct direct_mail {
	const char *sender; /* the display name */
	const char *subject, *text;
	/* anybody may have entered the address, so its rejection is no dead letter */
	bool unconfirmed;
	const char *html; /* the same as `text`, as the content of <body>; NULL: there is none */
};

#define DIRECT_IMAGE "logo@quorate.invalid" /* a Content-ID */

/* The caller of a direct_resolve_fn frees all members. */
struct direct_recipient {
	char *address;
	char *unsubscribe_url;           /* for RFC 8058; may be NULL */
	char *footer;                    /* follows the text; it may contain a secret link */
	char *html_header, *html_footer; /* the HTML document before and after the mail's own */
	char *image; /* a base64 data URL, which the HTML shows as DIRECT_IMAGE; may be NULL */
};
/* Returns false if the person ID is not to get mail any more. */
typedef bool (*direct_resolve_fn)(
	void *arg, const struct id *id, bool unconfirmed, struct direct_recipient *out);
/* To be called before the loop runs. */
void direct_set_resolver(struct notify *notify, direct_resolve_fn fn, void *arg);

/* The wall time until which CHANNEL will have used more than half of its daily budget for direct
 * mails; 0: it has not. */
int64_t direct_budget_low_until(struct notify *notify, const char *channel);

/* Mails beyond that budget wait. */
struct direct_delay {
	int64_t mails;
	int64_t until_wall_ms; /* of the last one; UNSET: it will be given up before */
};
/* The mails of CHANNEL that wait for its budget, if it gets MORE than it has. */
struct direct_delay direct_delay(struct notify *notify, const char *channel, int64_t more);
/* The mails to the person TO that CHANNEL has not sent yet. */
int64_t direct_count_queued(const struct notify *notify, const char *channel, const struct id *to);

/* Commits B together with MAIL for each of the N persons TO, and then sends these mails. Takes
 * ownership of B. */
void direct_submit(struct notify *notify, struct store_batch *b, const char *channel,
	const struct direct_mail *mail, const struct id *to, size_t n);

#endif
