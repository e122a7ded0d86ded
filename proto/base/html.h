// SPDX-License-Identifier: MIT
/* Text inside of HTML and XML. & < > and " are always escaped. */
#ifndef QUORATE_BASE_HTML_H
#define QUORATE_BASE_HTML_H

#include "proto/base/buf.h"

enum html_flags {
	HTML_APOSTROPHES = 1, /* for attributes that may be in single quotes */
	HTML_LINE_BREAKS = 2, /* a line break becomes <br> */
};

/* What replaces C; NULL if it stays as it is. */
const char *html_replacement(char c, unsigned flags);
/* Adds TEXT so that nothing in it is markup. Returns 0, or -1 when OUT is full; then it has a part
 * of TEXT. */
MUST_CHECK int html_escape(struct buf *out, const char *text, unsigned flags);

#endif
