// SPDX-License-Identifier: MIT
/* Writes HTML, XML and SVG. What people and customers have written stays text, whatever it
 * contains. */
#ifndef QUORATE_STATUSPAGES_MARKUP_H
#define QUORATE_STATUSPAGES_MARKUP_H

#include "proto/base/buf.h"

/* Adds our own markup. The limit of OUT has to fit: what goes into a status page has limits of its
 * own. */
void markup_put(struct buf *out, const char *format, ...) PRINTF_LIKE(2, 3);
/*
 * Adds TEXT as the content of an element, or of an attribute in double quotes. Characters that
 * change the direction of the text around them are left out, and so are control characters, which
 * XML does not allow.
 */
void markup_text(struct buf *out, const char *text);
/* The same between two pieces of our own markup. */
void markup_between(struct buf *out, const char *before, const char *text, const char *after);
/* Adds FORMAT, a sentence of ours with up to two %s, in whose places FIRST and SECOND come. Nothing
 * is escaped. */
void markup_fill(struct buf *out, const char *format, const char *first, const char *second);

#endif
