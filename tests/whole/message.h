// SPDX-License-Identifier: MIT
/* What a recipient understands from a request: a webhook's JSON, the text in a chat, or an event of PagerDuty. */
#ifndef QUORATE_TESTS_WHOLE_MESSAGE_H
#define QUORATE_TESTS_WHOLE_MESSAGE_H

#include "tests/whole/world.h"

#include <jansson.h>

#define CASE_SIZE    8
#define MESSAGES_MAX 32 /* in one digest */

enum event_kind {
	EVENT_OPENING,
	EVENT_REMINDER,
	EVENT_UPDATE,
	EVENT_TRIGGER, /* of PagerDuty: an opening or an update */
	EVENT_ACKNOWLEDGED,
	EVENT_CLOSING,
	EVENT_BRIEF /* of a digest: an opening and a closing */
};
extern const char *const event_names[];

/* The texts are borrowed from the request. */
struct message {
	enum addressee to;
	int at_s, made_s; /* the latter is the earliest time at which it may have been made */
	enum event_kind event;
	enum kind kind;
	int subject; /* -1: PagerDuty's event does not name it */
	char case_id[CASE_SIZE];
	char name[NAME_SIZE]; /* of the subject; "": not given */
	const char *reason;   /* up to the end of the line; "": not given */
	int since_s, until_s; /* the start and the end of the cause; -1: not given */
	int opened_s;         /* -1: not given */
	int lasted_unit_s;    /* to which the next member is rounded down */
	int lasted_s;         /* -1: not given */
	enum level severity;  /* LEVEL_NONE: not given, or unknown */
	bool unconfirmed;     /* it says that only one seat has seen the certificate */
	bool unproven;        /* it lists monitors with seats that have never reached the target */
	bool exhausted;       /* it says that an error budget is spent */
	bool excluded;        /* it is about a probe whose results are no votes */
	bool acknowledged;    /* it says that the alert still is */
	bool lapsed;          /* it ends an acknowledgement */
	bool loud;            /* it is marked as critical, and as a message that wakes */
	bool informs;         /* it is marked as a message that does not wake */
	bool unknown;         /* it says that the state is not known */
	bool good_news;       /* it announces a recovery */
	bool repeated;
};

/* Reads the entry of the record into OUT. Returns the number of alerts that it is about. */
int message_read(const json_t *entry, struct message out[MESSAGES_MAX]);
/* Seconds since the start of the history; -1: TEXT is no time. */
int message_second(const char *rfc3339);

#endif
