// SPDX-License-Identifier: MIT
/* The hosts that the page of a browser check may load from. The probe's address policy applies in
 * addition. */
#ifndef QUORATE_PROTO_BROWSER_H
#define QUORATE_PROTO_BROWSER_H

#include "quorate/monitor.h"

/* Whether HOST, an ASCII name or an address without brackets, is that of M's target. */
bool browser_is_own_host(const struct monitor *m, const char *host);
/* Whether HOST is that of M's target, with or without "www."; or request.hosts or
 * request.credential_hosts covers it. */
bool browser_allows_host(const struct monitor *m, const char *host);

#endif
