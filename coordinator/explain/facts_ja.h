// SPDX-License-Identifier: MIT
/*
 * Reads the sentences of quorate/sentence.h, and writes their other forms. Only the words of a form
 * change, never its values, which may be a user's text. NOUN is the word for a seat; NULL keeps the
 * form's own. The caller frees each text.
 */
#ifndef QUORATE_FACTS_JA_H
#define QUORATE_FACTS_JA_H

#include "coordinator/explain/language.h"
#include "proto/alert.h"

/* The facts of ENGLISH, the text of a reason. NULL: its form is not known. */
char *facts_japanese(const char *english, const char *noun);
/* Like facts_japanese(), for messages, which must contain no English prose. If the form is unknown,
 * only quotations and addresses are kept. NULL: nothing is left. */
char *facts_only_japanese(const char *english, const char *noun);
/* A duration such as "3m 20s", a date, or a known term. NULL: ENGLISH is none of these. */
char *facts_japanese_term(const char *english);
/* The short form of REASON, which has a code and a text. NULL: it has none. */
char *facts_short(
	const struct alert_reason *reason, const char *noun, enum notification_language language);
/* Parses ENGLISH as the output of FORMAT, and fills its values into FORMS[LANGUAGE]. NULL: ENGLISH
 * does not match FORMAT. */
char *facts_reword(const char *english, const char *format, const char *const *forms,
	enum notification_language language);
/* Whether the next two functions have a form for any reason with CODE, which may be NULL. */
bool facts_may_mention_seats(const char *code);
/* ENGLISH, the text of a reason with CODE, with NOUN for its seats. NULL: it mentions none. */
char *facts_with_noun(const char *code, const char *english, const char *noun);
/* The same text without seats and votes. NULL: it has no such form. */
char *facts_of_one_seat(const char *code, const char *english, enum notification_language language);

#endif
