// SPDX-License-Identifier: MIT
/*
 * Bytes that a string cannot contain, written with escapes as in C: \xHH is the byte with these two
 * hexadecimal digits, \0 a NUL, \r \n \t are line ends and tabulators, and \\ is a backslash.
 */
#ifndef QUORATE_BASE_ESCAPE_H
#define QUORATE_BASE_ESCAPE_H

#include "proto/base/buf.h"

/* Adds the bytes that TEXT stands for to OUT. Returns 0; or -1 when TEXT has another escape, or OUT
 * has no room. */
MUST_CHECK int escape_decode(const char *text, struct buf *out);
/* Returns the first escape in TEXT that is none of these; NULL: there is none. */
const char *escape_unknown(const char *text);

#endif
