// SPDX-License-Identifier: MIT
/* The facts of frequent reasons in Japanese: status codes, times, days left, error budgets. The caller frees each text. */
#ifndef QUORATE_FACTS_JA_H
#define QUORATE_FACTS_JA_H

/* The facts of ENGLISH, the text of a reason. NULL: its form is not known. */
char *facts_japanese(const char *english);
/* The same for a message, which has no English words of ours. Of an unknown form only quotations and addresses remain. NULL: nothing does. */
char *facts_only_japanese(const char *english);
/* A duration such as "3m 20s", a date, or a known term. NULL: ENGLISH is none of these. */
char *facts_japanese_term(const char *english);
/* Takes TEXT, which is Japanese, and outside of quotations translates "ms" and "(absent)" and removes the blanks around numbers. */
char *facts_tidy(char *text);

/*
 * In PATTERN, * stands for a value. In WORDS, $1 is the first value as it is, @1 its translation, and #1 a duration or a date in
 * English words. NULL: ENGLISH does not match, or a value has no translation.
 */
char *facts_rewrite(const char *english, const char *pattern, const char *words);

#endif
