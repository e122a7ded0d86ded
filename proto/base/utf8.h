// SPDX-License-Identifier: MIT
/* UTF-8 (RFC 3629) in data from outside: no overlong forms, no surrogates, nothing beyond
 * U+10FFFF. */
#ifndef QUORATE_BASE_UTF8_H
#define QUORATE_BASE_UTF8_H

#include <stddef.h>
#include <stdint.h>

/* The length of the valid character at S, of which LEFT bytes may be read; 0: there is none. */
size_t utf8_length(const char *s, size_t left);
/* Removes an incomplete character from the end of TEXT, for example after snprintf() into a small
 * buffer. Returns TEXT. */
char *utf8_trim(char *text);
/* The length of the N bytes at DATA without an incomplete character at their end. */
size_t utf8_whole(const char *data, size_t n);
/* Returns a copy of at most MAX_BYTES, with '?' for each NUL and each byte that is not UTF-8. The
 * caller frees it. */
char *utf8_clean(const char *data, size_t size_bytes, size_t max_bytes);
/* Whether the N bytes at DATA are UTF-8 without a NUL. */
bool utf8_is_text(const char *data, size_t n);
/* Whether TEXT has a control character (C0, DEL or C1). Line breaks count. */
bool utf8_has_control(const char *text);

#define UTF8_REPLACEMENT 0xfffd
/* Reads the first character of TEXT into *C: UTF8_REPLACEMENT for an invalid byte. Returns its
 * length in bytes. */
size_t utf8_decode(const char *text, uint32_t *c);
/* Whether a terminal acts upon C instead of showing it: control characters (C0, DEL, C1), line
 * separators, and marks that change the direction of the text. */
bool utf8_is_unsafe(uint32_t c);
/* Replaces each byte of such characters by BY. Returns TEXT. */
char *utf8_replace_controls(char *text, char by);

#endif
