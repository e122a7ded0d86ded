// SPDX-License-Identifier: MIT
/*
 * The last step of the planner: what a channel sends about an alert at the moment when it is ready.
 * Pure. The outbox keeps the messages that the provider has not accepted yet. If people read the
 * channel, due_reduce_backlog() reduces this backlog to at most one message.
 */
#ifndef QUORATE_CORE_DUE_H
#define QUORATE_CORE_DUE_H

/* Whether the messages of a channel can inform or wake a recipient. */
enum planner_reach {
	REACH_PROGRAM, /* software reads it, as with a webhook; it gets every event, in order */
	REACH_INFORMS, /* chat and email */
	REACH_BOTH,    /* a push notification, which is quiet or loud */
	REACH_WAKES    /* a call, an SMS or a page, which is never quiet */
};

/* The messages about one alert that a recipient has not received. */
struct due_backlog {
	bool opens;     /* the first message is the opening of the alert */
	bool closes;    /* the last message is its closing */
	bool wakes;     /* one of them was planned to wake the recipient */
	bool informs;   /* the last one was not planned to wake */
	bool attempted; /* the recipient may have received the first one */
	bool delayed;   /* the channel has been failing */
};

/* How the history of the alert changes, because a planned message is not sent. */
enum due_retraction {
	RETRACT_NOTHING,
	RETRACT_WAKING, /* the page is planned again when the alert needs it */
	RETRACT_OPENING /* the recipient counts as not yet notified */
};

struct due {
	bool sends; /* false: the backlog ends without a message */
	bool wakes;
	bool brief; /* the alert has begun and ended since the recipient's last message */
	enum due_retraction retraction;
};

/*
 * Decides what to send for BACKLOG. NEEDED: the alert is open and unhandled, and the recipient is
 * on duty for it.
 */
struct due due_reduce_backlog(
	enum planner_reach reach, const struct due_backlog *backlog, bool needed);

#endif
