// SPDX-License-Identifier: MIT
/* Reads the sentences of quorate/sentence.h, and writes their Japanese and short forms. The caller frees each text. */
#ifndef QUORATE_FACTS_JA_H
#define QUORATE_FACTS_JA_H

#include "coordinator/explain/language.h"
#include "proto/alert.h"

/* The facts of ENGLISH, the text of a reason. NULL: its form is not known. */
char *facts_japanese(const char *english);
/* The same for a message, which has no English words of ours. Of an unknown form only quotations and addresses remain. NULL: nothing does. */
char *facts_only_japanese(const char *english);
/* A duration such as "3m 20s", a date, or a known term. NULL: ENGLISH is none of these. */
char *facts_japanese_term(const char *english);
/* The short form of REASON, which has a code and a text. NULL: it has none. */
char *facts_short(const struct alert_reason *reason, enum notification_language language);
/* The one of FORMS for LANGUAGE, filled with the values with which FORMAT has printed ENGLISH. NULL: it has not. */
char *facts_reword(const char *english, const char *format, const char *const *forms,
	enum notification_language language);

#endif
