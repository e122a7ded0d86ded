// SPDX-License-Identifier: MIT
/* Internal interface of the files that build notifications. The caller frees each returned string
 * that is not const. */
#ifndef QUORATE_NOTIFICATION_DIGEST_H
#define QUORATE_NOTIFICATION_DIGEST_H

#include "coordinator/messages/notification_words.h"

#include "proto/base/buf.h"

#include <jansson.h>

/* ---- notification_digest.c: a message about many alerts that came within one window */

/* Sets the mood, the texts and the rows of N, whose message has the type alerts.digest. */
void notification_describe_digest(struct notification *n);
/* The groups of a digest ("opened", "closed", …) in display order, NULL-terminated. The last is
 * "notices". */
const char *const *notification_groups(const struct notification *n);
const char *notification_group_of(const struct notification_item *item); /* NULL in a bundle */
long long notification_group_size(const struct notification *n, const char *group);
/* Whether the sentence about GROUP (NULL in a bundle) says that its alerts are outages. */
bool notification_group_is_down(const struct notification *n, const char *group);
/* Adds the sentence about GROUP: "3 monitors are down". */
void notification_put_group(const struct notification *n, struct buf *out, const char *group);
/* Appends the headlines of at most MAX messages that are not about an alert. FIRST precedes the
 * first one. */
void notification_put_notices(
	const struct notification *n, struct buf *out, const char *first, size_t max);

/* ---- notification_offline.c: the digest about a lost connection */

bool notification_is_offline(const struct notification *n);
void notification_describe_offline(struct notification *n);
/* Its short text, which names at most NAMES monitors. */
char *notification_format_offline(const struct notification *n, size_t names);

/* ---- notification_lists.c */

/* The subject of a digest or a bundle. */
char *notification_format_list_subject(const struct notification *n);
/* Adds the rows that name the organizations and the causes of a digest. */
void notification_add_causes(struct notification *n);
/* Adds "*.example.com expires in 6 days, on 4 January". */
void notification_put_expiry(
	const struct notification *n, struct buf *out, const struct alert_certificate *c);

/* ---- notification.c: for all kinds of notifications */
#define NOTIFICATION_TEXT_MAX_BYTES 262144 /* as long as a message of the outbox may be */
/* Replaces the control characters in TEXT by spaces, in place, and returns TEXT. With LINES, line
 * breaks are kept. */
char *notification_clean(char *text, bool lines);
/* Adds a row, unless there is no TEXT. */
void notification_add_row(struct notification *n, enum notification_label label, const char *text);
/* NULL: N has no such row. */
const char *notification_row_text(const struct notification *n, enum notification_label label);
/* What the text calls ORGANIZATION, which is that of N or of an alert that N lists: its title, if
 * it has one. */
const char *notification_owner(const struct notification *n, const char *organization);

/* ---- notification_alert.c */
extern const char *const notification_recovered_tags[NOTIFICATION_LANGUAGES];
/* Sets the mood, the texts and the rows of N, whose message is about ALERT. */
void notification_describe_alert(struct notification *n, const struct alert *alert);
/* The severity of ALERT before its latest change. */
enum severity notification_severity_before(const struct alert *alert);
bool notification_is_closed(const struct notification *n);
/* Whether N reports both the opening and the closing of an alert, because its recipient has not
 * received the opening. */
bool notification_is_brief(const struct notification *n);
/* Whether a sentence about ALERT, which is open, says when its cause began. */
bool notification_names_start(const struct alert *alert);

/* The parts of the sentence about the alert of N. */
char *notification_format_event(const struct notification *n); /* "Reminder: ", or "" */
/* "shop of acme". LEADING: it begins the sentence about its state. */
char *notification_format_subject(const struct notification *n, bool leading);
char *notification_format_person(const struct notification *n, const char *by);
/* The word for a seat in the texts of N about ALERT; see seat_noun_of_alert(). */
const char *notification_seat_noun(const struct notification *n, const struct alert *alert);
char *notification_format_reason(const struct notification *n); /* in a few words; may be NULL */
char *notification_list_regions(const struct notification *n);  /* "tokyo, paris", or "" */
/* "from 3 of 3 regions"; may be NULL */
char *notification_format_regions(const struct notification *n);
/* "; still down from tokyo", or "" */
char *notification_format_exceptions(const struct notification *n);
char *notification_format_expires(const struct notification *n, const char *subject);
/* What follows the name of ALERT in a list: a note if it is closed while N also lists an outage of
 * its monitor, or else "". */
const char *notification_relapse_note(const struct notification *n, const struct alert *alert);
char *notification_format_partial(const struct notification *n, const char *subject);
/* "shop works again, after LASTED". LASTED may be NULL. */
char *notification_format_ended(
	const struct notification *n, const char *subject, const char *lasted);
/* "shop was down PERIOD, and works again" */
char *notification_format_brief(
	const struct notification *n, const char *subject, const char *period);
/* "The alert about shop is closed". ALONE adds the kind and the reason, which other messages have
 * in their subject and rows. */
char *notification_format_withdrawn(const struct notification *n, bool alone);

/* ---- notification_short.c */

/* The text of N, which lists no alerts, for an SMS, or for a call if SPOKEN. */
char *notification_format_single(const struct notification *n, bool spoken);

#endif
