// SPDX-License-Identifier: MIT
/* The words for a change (changes.h), in all languages. They are made from its data alone. */
#ifndef QUORATE_EXPLAIN_CHANGE_WORDS_H
#define QUORATE_EXPLAIN_CHANGE_WORDS_H

#include "coordinator/explain/language.h"

#include <jansson.h>

/*
 * "the address, from 203.0.113.12 to 203.0.113.99 (at least 2 of 3 regions)". The count is omitted
 * unless CHANGE has several "all_regions". The caller frees the text. NULL: the kind is unknown.
 */
char *change_words(const json_t *change, enum notification_language language);
/* Makes that text the member "words" of CHANGE. */
void change_words_set(json_t *change, enum notification_language language);

#endif
