// SPDX-License-Identifier: MIT
/* Resolves the address of another coordinator without blocking the loop. */
#ifndef QUORATE_PARTNER_H
#define QUORATE_PARTNER_H

#include "proto/base/loop.h"

#include <sys/socket.h>

struct addrinfo;
struct partner;
struct partner *partner_new(struct loop *loop);
void partner_free(struct partner *p);
/* Sets the ADDRESS to resolve, "HOST:PORT" or "[IPV6]:PORT"; "": none. */
void partner_set(struct partner *p, const char *address);
/* Returns false if no address is set, or its name is not resolved yet. */
bool partner_find(void *partner, struct sockaddr_storage *out, socklen_t *size_bytes);
/* The address that partner_find() returned at FOUND_AT_MS has failed. It returns the name's next
 * address from now on. */
void partner_failed(void *partner, int64_t found_at_ms);

/* Resolves ADDRESS, and blocks. The caller frees the result with freeaddrinfo(); NULL: it has
 * failed. */
struct addrinfo *partner_resolve(const char *address);

#endif
