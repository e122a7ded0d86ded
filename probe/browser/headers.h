// SPDX-License-Identifier: MIT
/*
 * Adds the headers of an order to the requests that may have them: the rule of
 * credentials_may_go(), as rules of Chromium's declarativeNetRequest API. Chromium applies those to
 * each hop of each request, also of frames and workers. The DevTools protocol can only add a header
 * to all requests, unless its client receives events, and ChromeDriver passes none on.
 *
 * Only an extension can use that API, so an empty one is loaded. The rules stay in the browser's
 * memory.
 *
 * Rules cannot depend on the hops before. So they block a downgrade, after which no header may be
 * sent.
 */
#ifndef QUORATE_PROBE_BROWSER_HEADERS_H
#define QUORATE_PROBE_BROWSER_HEADERS_H

#include "probe/browser/driver.h"
#include "proto/browser/message.h"

/* The error of a request that was blocked as a downgrade. */
#define HEADERS_BLOCKED "net::ERR_BLOCKED_BY_CLIENT"

/* Writes the extension, and returns its directory; or NULL with errno. */
char *headers_extension_new(void);
/* Removes the directory, which may be NULL. */
void headers_extension_free(char *directory);

/* Each leaves the present page, and returns 0 when the change is in effect, or -1. */
MUST_CHECK int headers_start(struct driver *d, const struct browser_order *order);
MUST_CHECK int headers_stop(struct driver *d);

#endif
