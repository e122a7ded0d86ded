// SPDX-License-Identifier: MIT
/*
 * Character references in HTML. People expect the text that they see, such as "Don't" or "12
 * items", but the page may have "Don&#39;t" or "12&nbsp;items".
 */
#ifndef QUORATE_BASE_HTML_REFERENCES_H
#define QUORATE_BASE_HTML_REFERENCES_H

#include "proto/base/buf.h"

/* Whether a page may write TEXT differently. */
bool html_references_may_hide(const char *text);
/* The length of the N bytes at DATA without a reference or character at their end that may be
 * incomplete. */
size_t html_references_whole(const char *data, size_t n);
/* Adds the N bytes at DATA (UTF-8) to OUT, with characters in place of references, and plain blanks
 * in place of no-break spaces. "&lt;" and "&gt;" stay, because visible text must not look like
 * markup. The result never has more than N bytes. Returns whether anything has changed. */
bool html_references_undo(const char *data, size_t n, struct buf *out);
/* The same for the value of an attribute, as a browser sends it: every reference becomes its
 * character, and nothing else changes. */
bool html_references_decode(const char *data, size_t n, struct buf *out);

#endif
