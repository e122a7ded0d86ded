// SPDX-License-Identifier: MIT
/*
 * Makes Chromium consider itself online, although its network has only loopback.
 *
 * Chromium lists the interfaces with rtnetlink, and is offline if it finds only loopback. If it
 * cannot list them, it assumes that it is online. That holds for all its processes, whereas the
 * DevTools protocol would have to override the state in each frame and worker before its first
 * script runs. The browser gains no access by this.
 */
#ifndef QUORATE_PROBE_BROWSER_ONLINE_H
#define QUORATE_PROBE_BROWSER_ONLINE_H

#include "quorate/attr.h"

/* Denies rtnetlink sockets to this thread and to all that it starts, so getifaddrs() fails
 * afterwards. Returns 0, or -1 with errno. */
MUST_CHECK int online_hide_interfaces(void);

#endif
