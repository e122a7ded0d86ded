// SPDX-License-Identifier: MIT
/*
 * The Markdown of incidents: paragraphs, lists, emphasis, and http, https and mailto links, by the
 * rules of CommonMark. Everything else stays visible as it was written, such as HTML, code, images,
 * headings and other links. A full parser would consume those, and would be one more library in
 * every build. Line breaks are kept, and bare http and https URLs become links. The time is almost
 * linear.
 */
#ifndef QUORATE_STATUSPAGES_MARKDOWN_H
#define QUORATE_STATUSPAGES_MARKDOWN_H

#include "proto/base/buf.h"

/* The HTML of a text of N bytes is never longer. */
#define MARKDOWN_HTML_MAX_BYTES(n) (32 * (size_t)(n) + 64)

/* Adds TEXT as HTML with the elements p, br, ul, ol, li, em, strong and a. */
void markdown_put(struct buf *out, const char *text);
/* The same, and adds TEXT to PLAIN as whole lines of plain text: without marks of emphasis and
 * escapes, and with links as "words <URL>". */
void markdown_put_both(struct buf *out, struct buf *plain, const char *text);
/* Adds TEXT, which is no Markdown, with br for its line breaks and with links for its URLs. */
void markdown_put_plain(struct buf *out, const char *text);

#endif
