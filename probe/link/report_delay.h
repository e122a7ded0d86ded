// SPDX-License-Identifier: MIT
/* Decides how long a result may wait, so that others share its report, receipt and commit. Pure. */
#ifndef QUORATE_PROBE_REPORT_DELAY_H
#define QUORATE_PROBE_REPORT_DELAY_H

#include "quorate/result.h"

/* A new verdict. At this pace, a probe stays far below the coordinator's limit of messages. */
#define REPORT_DELAY_NEWS_MS  20
#define REPORT_DELAY_USUAL_MS 200
/* A repeated "up", counted from the start of its check. The vote before it is fresh for 5 s longer
 * than the interval and the timeout, of which the jitter may need 1.2 s. */
#define REPORT_DELAY_STEADY_MS 3000

/* The monitor's previous result. */
struct predecessor {
	const struct result *result; /* NULL: there is none */
	int64_t before_ms;           /* the time between the ends of the two checks */
	bool is_known;               /* it has reached the present coordinator without trouble */
};

/* The delay after the end of R's check. Failures and confirmations are sent sooner; see
 * backlog_urgent(). */
int64_t report_delay_ms(const struct result *r, const struct predecessor *previous);

#endif
