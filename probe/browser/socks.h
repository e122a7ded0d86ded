// SPDX-License-Identifier: MIT
/* Parses what a SOCKS5 client sends (RFC 1928). Only CONNECT without authentication is accepted:
 * there is no UDP. */
#ifndef QUORATE_PROBE_BROWSER_SOCKS_H
#define QUORATE_PROBE_BROWSER_SOCKS_H

#include <stddef.h>

#define SOCKS_HOST_SIZE 255 /* a name with its final dot */

/* Each returns the length of the message at the beginning of DATA; 0: it is incomplete; -1: it is
 * not accepted. */
int socks_parse_greeting(const unsigned char *data, size_t size_bytes);
/* HOST is a name in lower case, or an address without brackets. */
int socks_parse_request(
	const unsigned char *data, size_t size_bytes, char host[SOCKS_HOST_SIZE], int *port);

#define SOCKS_WELCOME   "\5\0"
#define SOCKS_CONNECTED "\5\0\0\1\0\0\0\0\0\0"
#define SOCKS_REFUSED   "\5\2\0\1\0\0\0\0\0\0"

#endif
