// SPDX-License-Identifier: MIT
/* Turns a browser monitor into an order for quorate-browser. */
#ifndef QUORATE_PROBE_BROWSER_ORDER_H
#define QUORATE_PROBE_BROWSER_ORDER_H

#include "proto/browser/message.h"
#include "quorate/monitor.h"

/* The first action opens the target, and action N is step N - 1. Returns 0, or -1 with a static
 * text in *WHY if a URL cannot be used. In both cases OUT needs browser_message_clear(). */
MUST_CHECK int browser_order_make(const struct monitor *m, enum browser_picture_wish picture,
	struct browser_message *out, const char **why);

#endif
