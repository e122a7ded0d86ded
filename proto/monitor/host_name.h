// SPDX-License-Identifier: MIT
/*
 * International host names (IDNA 2008 as browsers have it, UTS #46): people write them in their own letters, the DNS and
 * certificates have them as xn--…, and that is how everything behind this file has and shows them.
 */
#ifndef QUORATE_PROTO_HOST_NAME_H
#define QUORATE_PROTO_HOST_NAME_H

#include <stdbool.h>
#include <stddef.h>

/* Whether the N bytes at HOST have letters beyond ASCII. */
bool host_name_is_international(const char *host, size_t n);
/* The host name of N bytes at HOST (UTF-8), with each label that has such letters as xn--…; the others stay, be they
 * "*" or "_dmarc". Owned by the caller; NULL: there is no such name. */
char *host_name_to_ascii(const char *host, size_t n);

#endif
