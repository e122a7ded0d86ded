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
/* Adds a row, unless there is no TEXT. */
void bulletin_add_row(struct bulletin *n, enum bulletin_label label, const char *text);
/* The headline of N, which lists no alerts, for receivers that show no rows. The caller frees it. */
char *bulletin_say_alone(const struct bulletin *n);

#endif
