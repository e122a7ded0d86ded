// SPDX-License-Identifier: MIT
/*
 * Words for people what a reason says about seats: they read "region" or "location", and nothing
 * about votes if there is only one seat. The forms are in quorate/sentence.h. Stored alerts and
 * messages for programs keep their text.
 */
#ifndef QUORATE_SEAT_WORDS_H
#define QUORATE_SEAT_WORDS_H

#include "coordinator/explain/language.h"
#include "proto/alert.h"

/* The word for a seat of the monitor that has VOTES. */
const char *seat_noun(const json_t *votes, enum notification_language language);
/* The same for the reasons of ALERT. NULL: they mention no seats. */
const char *seat_noun_of_alert(const struct alert *alert, enum notification_language language);

/* The reason of ALERT, an English document as its reader may see it. The caller frees it. NULL:
 * its usual text applies. */
char *seat_words_reason(const json_t *alert, enum notification_language language);
/* Takes ownership of such an ALERT, which may be NULL, and returns it with that text as
 * `reason.display`. Other references to ALERT see no change. */
json_t *seat_words_display(json_t *alert, enum notification_language language);
/* Adds `display` to the English findings of AGREEMENT in the same way. VOTES may be NULL. */
void seat_words_display_findings(
	json_t *agreement, const json_t *votes, int64_t seats, enum notification_language language);

#endif
