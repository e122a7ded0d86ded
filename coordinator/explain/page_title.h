// SPDX-License-Identifier: MIT
/*
 * Reads the title of an HTML page from the beginning of a failed response. Pure. It is no general
 * HTML parser: it gives up at anything that does not belong in a head, so that no other part of a
 * body is ever taken for the title.
 */
#ifndef QUORATE_EXPLAIN_PAGE_TITLE_H
#define QUORATE_EXPLAIN_PAGE_TITLE_H

#include <stdint.h>

#define PAGE_TITLE_MAX_BYTES 80

/*
 * The title in EXCERPT as one line of UTF-8 text, which the caller frees. NULL: EXCERPT has no
 * complete title, or one that only repeats the HTTP STATUS.
 */
char *page_title_find(const char *excerpt, int64_t status);

#endif
