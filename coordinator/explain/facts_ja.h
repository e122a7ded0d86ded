// SPDX-License-Identifier: MIT
/* The facts of frequent reasons in Japanese: status codes, times, days left, error budgets. */
#ifndef QUORATE_FACTS_JA_H
#define QUORATE_FACTS_JA_H

/* The facts of ENGLISH, the text of a reason. The caller frees them. NULL: its form is not known. */
char *facts_japanese(const char *english);

#endif
