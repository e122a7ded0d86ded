// SPDX-License-Identifier: MIT
/* Prepares stored results for a rehearsal of alert.unusual, in the coordinator and in `quorate
 * rehearse` alike. */
#ifndef QUORATE_EXPLAIN_USUAL_TIMES_H
#define QUORATE_EXPLAIN_USUAL_TIMES_H

#include "coordinator/core/availability/rehearsal.h"

#include <jansson.h>

/* The response time in the document of a result, as result_response_us() finds it; UNSET: it has
 * none. */
int64_t usual_times_response_us(const json_t *result);
/* Gives VOTE, which was cast in REGION, its limit under POLICY. REGIONS is the list of usual times
 * for its day. */
void usual_times_set_limit(struct rehearsal_vote *vote, const struct unusual_policy *policy,
	const json_t *regions, const char *region);

#endif
