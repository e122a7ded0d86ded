// SPDX-License-Identifier: MIT
/* Where an address that a monitor has chosen still applies after a redirect. */
#ifndef QUORATE_MONITOR_REDIRECTS_H
#define QUORATE_MONITOR_REDIRECTS_H

#include "quorate/monitor.h"

/*
 * The port at the host of request.connect_to that serves URL for M; 0: M has no such option, or it
 * does not apply. It applies to the origin of the target. If it names port 80 for http://HOST, it
 * also applies to https://HOST, with port 443. Any other origin may be served elsewhere.
 */
int redirects_connect_port(const struct monitor *m, const char *url);
/*
 * Whether a check of M has left the address that connect_to or `addresses: all` chose. It began at
 * FIRST_ADDRESS, and requested LAST_URL at LAST_ADDRESS. Both may have a port, and may be NULL.
 */
bool redirects_left_address(const struct monitor *m, const char *first_address,
	const char *last_url, const char *last_address);

#endif
