// SPDX-License-Identifier: MIT
/* Carries out an order: starts the browser, performs the actions, and sends READY, OUTCOME and
 * PICTURE to the probe. It blocks, and so has a thread of its own beside the relay. */
#ifndef QUORATE_PROBE_BROWSER_VISIT_H
#define QUORATE_PROBE_BROWSER_VISIT_H

#include "probe/browser/driver.h"
#include "proto/browser/message.h"

void visit_run(
	const struct browser_order *order, struct driver *driver, int proxy_port, int probe_fd);
/* Sends the outcome of an order that cannot be carried out, and logs it. */
void visit_decline(int probe_fd, const char *format, ...) PRINTF_LIKE(2, 3);

#endif
