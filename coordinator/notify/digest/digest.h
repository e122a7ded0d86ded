// SPDX-License-Identifier: MIT
/*
 * Makes one message out of many, for channels that people read. Each alert is named once, with its
 * newest state, however many messages there are about it. All functions are pure.
 */
#ifndef QUORATE_NOTIFY_DIGEST_H
#define QUORATE_NOTIFY_DIGEST_H

#include "coordinator/explain/language.h"
#include "coordinator/notify/digest/traits.h"

#include <stdint.h>

/* The event of a message, reduced to what a digest needs from each of its messages. */
enum digest_event {
	DIGEST_NOTICE, /* something that is no alert, such as trouble of the coordinator */
	DIGEST_OPENED,
	DIGEST_CLOSED,
	DIGEST_CHANGED /* anything else about an alert: a reminder, an acknowledgement, a comment */
};
struct digest_facts {
	enum digest_event event;
	bool down;                   /* the kind of the alert is "down" */
	bool is_outage, lacks_votes; /* see messages/cause.h */
	char *host;                  /* the same; NULL: it has none */
	bool acknowledged;
	bool withdrawn; /* the alert has closed without a recovery */
	bool brief;     /* the closing stands for the opening, too */
	enum severity severity;
	bool became_critical; /* the message reports that change */
	bool works_again;     /* the monitor of a flapping alert does */
	/* Of the certificate of an alert that is not closed; "": it has none. */
	char fingerprint[9];
	bool unconfirmed;
	int64_t expires_wall_ms;
	char case_id[8];           /* "K7F-2QX" */
	char *organization;        /* whose alert it is; NULL: the message is a notice */
	char *reason;              /* equal for alerts that a message describes in the same words */
	char *cause;               /* equal for alerts with the same host and reason */
	struct json_block changes; /* those of an alert that is not closed */
	struct list change_keys;   /* what is compared of each; see shared_changes.c */
	char *path_end[NOTIFICATION_LANGUAGES]; /* the same for its trace; NULL: it has none */
	struct traits traits;                   /* only those of DIGEST_OPENED are read */
};
/* Extracts the digest facts of MESSAGE. The caller owns OUT. */
void digest_facts_read(const struct alert_event *message, struct digest_facts *out);
void digest_facts_clear(struct digest_facts *facts);

/* An alert, with the first and the newest of its messages in the digest; or a notice. All is
 * borrowed. */
struct digest_item {
	const struct digest_facts *first, *last;
	const char *body; /* the text of the newest message */
	bool wakes;       /* the recipient is woken for it */
	int64_t number;   /* items of the same weight are listed in this order */
	/* An outage that wakes counts as down whatever its kind. */
	bool wakes_as_outage;
};

struct digest_frame {
	const char *id; /* names the digest */
	bool repeated;  /* the receiver may have it already */
	/* Whether a trait of the alerts is worth naming; NULL: it always is. */
	bool (*stands_out)(void *arg, const struct common_trait *trait);
	void *arg;
};
/*
 * The text of the digest, a message of the type EVENT_DIGEST; the caller frees it. The items are
 * put into the order in which the digest has them: new alerts first, and the most severe of these
 * first.
 */
char *digest_compose(struct digest_item *items, size_t n, const struct digest_frame *frame);

#endif
