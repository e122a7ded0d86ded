// SPDX-License-Identifier: MIT
/* "Did you mean …?" for mistyped names. */
#ifndef QUORATE_BASE_NEAREST_H
#define QUORATE_BASE_NEAREST_H

#include <stddef.h>

/* Returns the candidate that is most similar to NAME, or NULL. At most a third of its letters (at
 * least one) may be changed, missing, superfluous or swapped with their neighbour. */
const char *nearest_name(const char *name, const char *const *candidates, size_t n);
#define HINT_SIZE 96
/* Writes the end of a sentence to OUT: ", did you mean 'NEAR'?", or nothing when NEAR is NULL.
 * Returns OUT. */
const char *nearest_hint(const char *near, char out[HINT_SIZE]);
/* The URL that WORD would be without a typo in "http://" or "https://", or NULL. The caller frees
 * it. */
char *nearest_url(const char *word);

#endif
