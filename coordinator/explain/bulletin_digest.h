// SPDX-License-Identifier: MIT
/* The bulletin of a digest, a message about many alerts that came within one window. */
#ifndef QUORATE_BULLETIN_DIGEST_H
#define QUORATE_BULLETIN_DIGEST_H

#include "coordinator/explain/bulletin_words.h"

#include <jansson.h>

/* Lists of mail and notifications on a phone show about so much of a subject. */
#define BULLETIN_SUBJECT_MAX_BYTES 120

/* Sets the mood, the texts and the rows of N, whose message has the type alerts.digest. */
void bulletin_describe_digest(struct bulletin *n, bool customer);

/* ---- bulletin.c: for all kinds of bulletins */
#define BULLETIN_TEXT_MAX_BYTES 262144 /* as long as a message of the outbox may be */
/* Takes TEXT. Its characters that control a terminal or a mail become blanks; LINES: line breaks stay. */
char *bulletin_clean(char *text, bool lines);
/* Adds a row, unless there is no TEXT. */
void bulletin_add_row(struct bulletin *n, enum bulletin_label label, const char *text);

/* ---- bulletin_alert.c */
extern const char *const bulletin_recovered_tags[BULLETIN_LANGUAGES];
/* Sets the mood, the texts and the rows of N, whose message is about ALERT. */
void bulletin_describe_alert(struct bulletin *n, const struct alert *alert, bool customer);
/* The severity of ALERT before its latest change. */
enum severity bulletin_severity_before(const struct alert *alert);
/* The headline of N, which lists no alerts, for receivers that show no rows. The caller frees it. */
char *bulletin_say_alone(const struct bulletin *n);

#endif
