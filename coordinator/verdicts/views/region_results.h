// SPDX-License-Identifier: MIT
/*
 * What each region finds about a monitor now, for display. No decision depends on it. Unlike the
 * quorum, it includes the results of a probe in quarantine: those show that its region fails.
 */
#ifndef QUORATE_VERDICTS_REGION_RESULTS_H
#define QUORATE_VERDICTS_REGION_RESULTS_H

#include "coordinator/verdicts/verdicts.h"

struct region_result {
	const char *region; /* borrowed until the next turn of the loop */
	/* DOWN: most of its probes fail. WARNING: some fail or warn. NONE: no result is current. */
	enum verdict verdict;
	bool counts;         /* the verdict comes from probes whose votes count */
	int64_t response_us; /* of its fastest successful check; UNSET: none */
	int64_t previous_us; /* of the check before that one; UNSET: none */
	/* DOWN: when its failures began. Otherwise: when its newest successful check began. */
	int64_t at_ms;
};

struct region_results {
	struct region_result item[VOTERS_MAX]; /* sorted by region */
	size_t n;                              /* 0 for a paused monitor and a heartbeat */
};

void region_results_read(
	const struct verdicts *v, const struct id *monitor, struct region_results *out);
/* False if no region of MONITOR fails. This is much faster than region_results_read(). */
bool region_results_may_fail(const struct verdicts *v, const struct id *monitor);
/* Whether some region fails, and no other one has worked since. */
bool region_results_may_fail_everywhere(const struct region_results *all);
/* The only region that fails, if another one has worked since its failure began; or NULL. */
const char *region_results_sole_failure(const struct region_results *all);
/* {"region", "verdict", "counts", "response_us"}, as a new reference. */
json_t *region_result_json(const struct region_result *r);

#endif
