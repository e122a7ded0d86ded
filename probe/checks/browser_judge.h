// SPDX-License-Identifier: MIT
/* Turns the outcome from quorate-browser into the result of a check. */
#ifndef QUORATE_PROBE_BROWSER_JUDGE_H
#define QUORATE_PROBE_BROWSER_JUDGE_H

#include "probe/checks/browser_connections.h"

/* Ends the check of CONNECTIONS. */
void browser_judge(
	const struct browser_connections *connections, const struct browser_outcome *outcome);

#endif
