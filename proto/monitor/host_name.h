// SPDX-License-Identifier: MIT
/*
 * Internationalized host names (IDNA 2008 as in browsers, UTS #46). Users write them in Unicode.
 * DNS and certificates use the ASCII form, xn--…, and all other code stores and shows that form.
 */
#ifndef QUORATE_PROTO_HOST_NAME_H
#define QUORATE_PROTO_HOST_NAME_H

#include <stddef.h>

/* Whether the N bytes at HOST have letters beyond ASCII. */
bool host_name_is_international(const char *host, size_t n);
/* Converts the host name of N bytes at HOST (UTF-8) to ASCII. Labels with non-ASCII letters
 * become xn--…; the others stay, even "*" or "_dmarc". The caller frees the result. NULL: the
 * name is invalid. */
char *host_name_to_ascii(const char *host, size_t n);

#endif
