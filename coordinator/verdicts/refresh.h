// SPDX-License-Identifier: MIT
/*
 * Brings the state of a monitor up to date after a manual check. The results of that check never
 * vote. If they differ from the votes, each voter runs one more check, and the usual rules decide.
 */
#ifndef QUORATE_VERDICTS_REFRESH_H
#define QUORATE_VERDICTS_REFRESH_H

#include "coordinator/core/refresh_outcome.h"
#include "coordinator/verdicts/verdicts.h"

/* The results of one manual check. It starts zeroed. */
struct refresh {
	int n_working, n_down;
	bool differs;  /* some result differs from the vote of its region */
	bool is_worse; /* some result has a failure or a severity that this vote lacks */
};

/* Adds R, the result of PROBE in a manual check of MONITOR. */
void refresh_add_result(struct refresh *refresh, const struct verdicts *v, const struct id *monitor,
	const struct probe *probe, const struct result *r);
/* Requests one round of votes if the results differ from the votes or from the confirmed state. */
enum refresh_outcome refresh_request(
	const struct refresh *refresh, struct verdicts *v, const struct id *monitor);
/* Requests one round only if MONITOR is down and most results succeeded, so it opens no outage. */
void refresh_request_if_repaired(
	const struct refresh *refresh, struct verdicts *v, const struct id *monitor);

#endif
