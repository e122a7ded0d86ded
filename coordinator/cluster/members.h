// SPDX-License-Identifier: MIT
/* The status of the coordinators that share a database, for display. No decision depends on it. */
#ifndef QUORATE_CLUSTER_MEMBERS_H
#define QUORATE_CLUSTER_MEMBERS_H

#include "coordinator/store/postgres/runs.h"

/* A coordinator, as the active one sees it. */
struct member_facts {
	struct runs_facts run;
	bool works;          /* it is active (owns slots); otherwise it is a standby */
	int64_t heard_at_ms; /* when its beat counter was last seen to change, on clock_boot_ms() */
	int64_t silent_ms;   /* how long ago this is, if it is too long; otherwise 0 */
};
struct members {
	int n;
	struct member_facts one[LEASE_RUNS_MAX];
};

/* Fills OUT with the runs of ANSWER, which L has recorded at NOW_MS. */
void members_from_response(struct members *out, const struct runs_response *answer,
	const struct lease *l, int64_t now_ms);

#endif
