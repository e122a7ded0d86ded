// SPDX-License-Identifier: MIT
/*
 * Finds the times in which all checks of one region failed while the quorum found the monitor
 * working. Pure. Alerts are no record of these: an alert about the probe replaces regional alerts.
 */
#ifndef QUORATE_EXPLAIN_REGIONAL_OUTAGES_H
#define QUORATE_EXPLAIN_REGIONAL_OUTAGES_H

#include "coordinator/core/availability/ledger.h"

/* The checks of one region in a minute or an hour. At least one has succeeded or failed. */
struct check_step {
	int64_t from_s, to_s;
	bool failed; /* none of them succeeded */
	int reason;  /* the most frequent enum reason */
};

struct regional_outage {
	int64_t from_s, to_s;
	int reason; /* of its first step */
};

struct outage_search {
	const struct span *ledger; /* resolved */
	size_t n_spans;
	int64_t interval_s, timeout_s, now_s;
	/* Called for each outage, the oldest first. One that continues ends at now_s. */
	void (*found)(void *arg, const struct regional_outage *outage);
	void *arg;
};

/* The N STEPS are in the order of time. Steps without a failure may be missing. */
void regional_outages_find(const struct outage_search *s, const struct check_step *steps, size_t n);

#endif
