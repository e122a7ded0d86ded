// SPDX-License-Identifier: MIT
/* What the files that make bulletins share. The caller frees each text that is not const. */
#ifndef QUORATE_BULLETIN_DIGEST_H
#define QUORATE_BULLETIN_DIGEST_H

#include "coordinator/explain/bulletin_words.h"

#include "proto/base/buf.h"

#include <jansson.h>

/* ---- bulletin_digest.c: a message about many alerts that came within one window */

/* Sets the mood, the texts and the rows of N, whose message has the type alerts.digest. */
void bulletin_describe_digest(struct bulletin *n);
/* What has become of alerts, in the order in which a digest names them. The last group has the notices, and NULL follows it. */
extern const char *const bulletin_groups[];
const char *bulletin_group_of(const struct bulletin_item *item); /* NULL in a bundle */
long long bulletin_group_size(const struct bulletin *n, const char *group);
/* Whether the sentence about GROUP (NULL in a bundle) says that its alerts are outages. */
bool bulletin_group_is_down(const struct bulletin *n, const char *group);
/* Adds the sentence about GROUP: "3 monitors are down". */
void bulletin_put_group(const struct bulletin *n, struct buf *out, const char *group);
/* Adds at most MAX of the messages that are about no alert, in their own words. FIRST goes before the first one. */
void bulletin_put_notices(const struct bulletin *n, struct buf *out, const char *first, size_t max);

/* ---- bulletin_lists.c */

/* The subject of a digest or a bundle. */
char *bulletin_say_list_subject(const struct bulletin *n);
/* Adds the rows that name the organizations and the causes of a digest. */
void bulletin_add_causes(struct bulletin *n);
/* Adds "*.example.com expires in 6 days, on 4 January". */
void bulletin_put_expiry(
	const struct bulletin *n, struct buf *out, const struct alert_certificate *c);

/* ---- bulletin.c: for all kinds of bulletins */
#define BULLETIN_TEXT_MAX_BYTES 262144 /* as long as a message of the outbox may be */
/* Takes TEXT. Its characters that control a terminal or a mail become blanks; LINES: line breaks stay. */
char *bulletin_clean(char *text, bool lines);
/* Adds a row, unless there is no TEXT. */
void bulletin_add_row(struct bulletin *n, enum bulletin_label label, const char *text);
/* NULL: N has no such row. */
const char *bulletin_row_text(const struct bulletin *n, enum bulletin_label label);
/* What the text calls the ORGANIZATION of N. Customers know theirs by its title. */
const char *bulletin_owner(const struct bulletin *n, const char *organization);

/* ---- bulletin_alert.c */
extern const char *const bulletin_recovered_tags[BULLETIN_LANGUAGES];
/* Sets the mood, the texts and the rows of N, whose message is about ALERT. */
void bulletin_describe_alert(struct bulletin *n, const struct alert *alert);
/* The severity of ALERT before its latest change. */
enum severity bulletin_severity_before(const struct alert *alert);
bool bulletin_is_closed(const struct bulletin *n);
/* Whether N reports the whole of an alert, whose opening its recipient has not received. */
bool bulletin_is_brief(const struct bulletin *n);
/* Whether a sentence about ALERT, which is open, says when its cause began. */
bool bulletin_names_start(const struct alert *alert);

/* The parts of the sentence about the alert of N. */
char *bulletin_say_event(const struct bulletin *n); /* "Reminder: ", or "" */
/* "shop of acme". LEADING: it begins the sentence about its state. */
char *bulletin_say_subject(const struct bulletin *n, bool leading);
char *bulletin_say_person(const struct bulletin *n, const char *by);
char *bulletin_say_reason(const struct bulletin *n);     /* in a few words; may be NULL */
char *bulletin_say_regions(const struct bulletin *n);    /* "from 3 of 3 regions"; may be NULL */
char *bulletin_say_exceptions(const struct bulletin *n); /* "; still down from tokyo", or "" */
char *bulletin_say_expires(const struct bulletin *n, const char *subject);
/* "shop works again, after LASTED". LASTED may be NULL. */
char *bulletin_say_over(const struct bulletin *n, const char *subject, const char *lasted);
/* "shop was down PERIOD, and works again" */
char *bulletin_say_brief(const struct bulletin *n, const char *subject, const char *period);
/* "The alert about shop is closed". ALONE adds the kind and the reason, which other messages have in their subject and rows. */
char *bulletin_say_withdrawn(const struct bulletin *n, bool alone);

/* ---- bulletin_short.c */

/* The text of N, which lists no alerts, for an SMS, or for a call if it is SPOKEN. */
char *bulletin_say_alone(const struct bulletin *n, bool spoken);

#endif
