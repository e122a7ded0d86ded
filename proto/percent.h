// SPDX-License-Identifier: MIT
/* Percent-encoding (RFC 3986, section 2.1), by libcurl. The caller frees each result. No other copy
 * stays in memory, because passwords pass here. */
#ifndef QUORATE_PROTO_PERCENT_H
#define QUORATE_PROTO_PERCENT_H

#include <stddef.h>

/* TEXT as one component of a path, a query or a form. Letters, digits and "-._~" stay. */
char *percent_encode(const char *text);
/* The same for a value that may have been copied from a URL. It is returned as it is if it has
 * escapes, all of which an encoder could have written, and nothing that would end a component.
 * So is one that only has a ':' to encode, which a path and a query may contain. */
char *percent_encode_once(const char *text);
/* Decodes the N bytes at TEXT. A "+" and an invalid escape stay. The result has *OUT_BYTES and a
 * final NUL; it has further NULs if TEXT has "%00". */
char *percent_decode(const char *text, size_t n, size_t *out_bytes);

#endif
