// SPDX-License-Identifier: MIT
/* The HTTP proxy for a program's outgoing connections, as set in its configuration file. */
#ifndef QUORATE_PROTO_PROXY_H
#define QUORATE_PROTO_PROXY_H

#include <curl/curl.h>

struct proxy {
	char *address;  /* http://HOST:PORT or http://USER@HOST:PORT; NULL: there is no proxy */
	char *password; /* NULL: it needs none */
};
void proxy_copy(struct proxy *to, const struct proxy *from); /* TO is overwritten */
void proxy_clear(struct proxy *proxy);

/* A field validator that accepts http://HOST:PORT, http://USER@HOST:PORT, or none. A password is
 * rejected, because other users can read the file. */
int proxy_check(const void *value, const char **why);
/* Lets EASY use the proxy ADDRESS, or connect directly if that is "none", whatever the environment
 * says. PASSWORD may be NULL. */
void proxy_set(CURL *easy, const char *address, const char *password);

#endif
