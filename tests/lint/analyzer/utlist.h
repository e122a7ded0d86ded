// SPDX-License-Identifier: MIT
/*
 * utlist as clang-tidy sees it; tests/lint/tidy.py puts this directory first in the include path.
 *
 * The analyzer does not know that the links of a list are consistent. It assumes, for example,
 * that a deleted element is still the head, and reports a use after free. So a deletion is a
 * call of an unknown function here, which uses the element and returns the new head.
 */
#ifndef QUORATE_ANALYZER_UTLIST_H
#define QUORATE_ANALYZER_UTLIST_H

#include_next <utlist.h>

void *analyzer_list_delete(void *head, void *element) __attribute__((nonnull(2)));

#undef DL_DELETE2
#define DL_DELETE2(head, element, prev, next) ((head) = analyzer_list_delete(head, element))

#endif
