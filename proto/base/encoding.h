// SPDX-License-Identifier: MIT
/* Bytes as text: base64 and hexadecimal digits (RFC 4648). */
#ifndef QUORATE_BASE_ENCODING_H
#define QUORATE_BASE_ENCODING_H

#include <stddef.h>
#include <sys/types.h>

/* The buffer size for N bytes in either form of base64, with the NUL. */
#define BASE64_SIZE(n) (((n) + 2) / 3 * 4 + 1)

/* Each writes a text with a NUL to OUT, and returns its length. base64 has "+", "/" and padding;
 * base64url has "-", "_" and no padding. */
size_t base64_encode(char *out, const void *data, size_t size_bytes);
size_t base64url_encode(char *out, const void *data, size_t size_bytes);
/* Each decodes LENGTH characters of its form to OUT, which has room for as many bytes. Returns the
 * size, or -1. */
ssize_t base64_decode(void *out, const char *text, size_t length);
ssize_t base64url_decode(void *out, const char *text, size_t length);
/* Decodes as much base64 as TEXT begins with, padded or not. Returns the size. */
size_t base64_decode_prefix(void *out, const char *text);

/* Writes two digits in lower case for each byte, and a NUL. */
void hex_encode(char *out, const void *data, size_t size_bytes);
/* The value of a hexadecimal digit in either case; -1 for any other character. */
int hex_digit(char c);

#endif
