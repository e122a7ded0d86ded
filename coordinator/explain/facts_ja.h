// SPDX-License-Identifier: MIT
/* Reads the sentences of quorate/sentence.h, and writes their Japanese and short forms. The caller
 * frees each text. */
#ifndef QUORATE_FACTS_JA_H
#define QUORATE_FACTS_JA_H

#include "coordinator/explain/language.h"
#include "proto/alert.h"

/* The facts of ENGLISH, the text of a reason. NULL: its form is not known. */
char *facts_japanese(const char *english);
/* Like facts_japanese(), for messages, which must contain no English prose. If the form is unknown,
 * only quotations and addresses are kept. NULL: nothing is left. */
char *facts_only_japanese(const char *english);
/* A duration such as "3m 20s", a date, or a known term. NULL: ENGLISH is none of these. */
char *facts_japanese_term(const char *english);
/* The short form of REASON, which has a code and a text. NULL: it has none. */
char *facts_short(const struct alert_reason *reason, enum notification_language language);
/* Parses ENGLISH as the output of FORMAT, and fills its values into FORMS[LANGUAGE]. NULL: ENGLISH
 * does not match FORMAT. */
char *facts_reword(const char *english, const char *format, const char *const *forms,
	enum notification_language language);

#endif
