// SPDX-License-Identifier: MIT
/* Combines the changes (changes.h) that several voters, or several alerts, have found. Pure. */
#ifndef QUORATE_EXPLAIN_CHANGE_LISTS_H
#define QUORATE_EXPLAIN_CHANGE_LISTS_H

#include <jansson.h>

/* The changes that one voter has found. All is borrowed. */
struct regional_changes {
	const char *region;
	const json_t *changes;
	bool is_old; /* they count only if another voter has found them recently */
};
/*
 * Combines the changes of N voters, which are sorted by their regions, into the array of an alert.
 * Each change gains "regions", "all_regions", and its English "words". Returns a new reference.
 */
json_t *change_lists_combine(const struct regional_changes *voters, size_t n, size_t all_regions);

/*
 * Returns a text that is equal for changes that are the same, apart from the values that differ
 * between regions or monitors. The caller frees it.
 */
char *change_lists_key(const json_t *change);

#endif
