// SPDX-License-Identifier: MIT
/*
 * Performs the actions of an order, as a visitor would. Each part of an action is tried again until
 * it succeeds, until the deadline, or until the page has been idle for so long that nothing will
 * change any more.
 *
 * An action succeeds by what a visitor sees. A text that is expected may appear while the page
 * still loads. Everything else waits for the page's own requests: the next step, a text that must
 * not appear, and the rule that the page is not blank.
 */
#ifndef QUORATE_PROBE_BROWSER_ACTIONS_H
#define QUORATE_PROBE_BROWSER_ACTIONS_H

#include "probe/browser/page.h"

/* Sets the end, the detail, the actions and the measurements of OUT. */
void actions_perform(
	struct page *page, const struct browser_order *order, struct browser_outcome *out);

#endif
