// SPDX-License-Identifier: MIT
/*
 * Determines from its results whether a connected probe takes part in the votes. Pure. A probe is
 * excluded when
 *
 *   - its self-test fails, even for a part of its checks, as its reports or its results say; or
 *   - it has no fresh vote on any monitor, and on at least one the cause is the probe itself: it
 *     reports a failure of its own, or its results are overdue.
 *
 * Failures that belong to one monitor, such as a program's exit status or a refused address,
 * exclude no probe.
 */
#ifndef QUORATE_CORE_PARTICIPATION_H
#define QUORATE_CORE_PARTICIPATION_H

#include "coordinator/core/watch.h"

/* The newest results of one probe, summed over its monitors. A zeroed struct has none. */
struct participation {
	int votes;
	/*
	 * Monitors without a fresh result, and those without one for twice the lifetime of a vote.
	 */
	int missing, overdue;
	enum reason failure; /* one failure of the probe itself; REASON_OK: there is none */
	/* The newest vote, and the newest result that the self-test discarded; 0: there is none.
	 * Index 1 has the monitors of host names, which need the resolver; index 0 the others. */
	int64_t voted_at_ms[2], discarded_at_ms[2];
};

/*
 * Adds the newest result of voter INDEX of W to P. BY_NAME: the target is a host name. The probe
 * has been connected and seated since SINCE_MS. Ages are measured at HEARD_AT_MS, its last message,
 * because a silent probe is reported separately, as lost.
 */
void participation_add(struct participation *p, const struct watch *w, int index, bool by_name,
	int64_t since_ms, int64_t heard_at_ms);
/* Why the probe is excluded; REASON_OK: it is not. Overdue results are REASON_INTERNAL_OVERLOAD. */
enum reason participation_exclusion_reason(
	const struct participation *p, bool self_test_failed, int64_t heard_at_ms);

#endif
