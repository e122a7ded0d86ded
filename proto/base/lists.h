// SPDX-License-Identifier: MIT
/* Changes to the containers of quorate/list.h, which own their texts. */
#ifndef QUORATE_BASE_LISTS_H
#define QUORATE_BASE_LISTS_H

#include "quorate/list.h"

void strings_add(struct strings *list, char *take);
/* Replaces the texts of TO by copies of those in FROM. */
void strings_set(struct strings *to, const struct strings *from);
void strings_clear(struct strings *list);
/* How many texts of A are also in B. */
size_t strings_count_shared(const struct strings *a, const struct strings *b);
/* Whether B has all texts of A, in any order, and is as long. */
bool strings_same(const struct strings *a, const struct strings *b);
/* The caller frees the result. */
char *strings_join(const struct strings *list, const char *separator);

/* NAME is copied. */
void pairs_add(struct pairs *pairs, const char *name, char *take);
/* The value of NAME, borrowed, or NULL. PAIRS may be NULL. */
const char *pairs_value(const struct pairs *pairs, const char *name);
/* Whether a pair has NAME in any letter case, as the names of headers are compared. */
bool pairs_have_header(const struct pairs *pairs, const char *name);
/* Also overwrites the values, which may be credentials. */
void pairs_clear(struct pairs *pairs);

#endif
