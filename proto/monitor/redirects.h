// SPDX-License-Identifier: MIT
/* Where an address or a transport that a monitor has chosen still applies after a redirect. */
#ifndef QUORATE_MONITOR_REDIRECTS_H
#define QUORATE_MONITOR_REDIRECTS_H

#include "quorate/monitor.h"

/*
 * The port at the host of request.connect_to that serves URL for M; 0: M has no such option, or it
 * does not apply. It applies to the origin of the target. If it names port 80 for http://HOST, it
 * also applies to https://HOST, with port 443. Any other origin may be served elsewhere.
 */
int redirects_connect_port(const struct monitor *m, const char *url);

/* Whether M requests URL by HTTP/3. That holds for the origin of TARGET, because others need not
 * offer it. */
bool redirects_use_quic(const struct monitor *m, const char *target, const char *url);

/* The first or last request of a check. The address may have a port. Both members may be NULL. */
struct redirect_end {
	const char *url, *address;
};
/* Whether a check of M has left the address that connect_to, `addresses` or other_hosts chose. */
bool redirects_left_address(
	const struct monitor *m, struct redirect_end first, struct redirect_end last);

#endif
